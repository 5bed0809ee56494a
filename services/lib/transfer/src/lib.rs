//! Moves a team's history in and out, for the operator's commands and for gateways.
//!
//! In: an export of Slack or Mattermost, and a [`Cluster`]. Out: the steps of import.proto; or an archive in
//! Mattermost's bulk format. Everything here blocks, so callers give it a thread.
//! Must hold: memory grows with the number of people, rooms and files, but not with that of messages. An export
//! is read to its end before the first step is submitted. Tests: tests/api/import-export, and below.

mod cluster;
mod error;
pub mod export;
pub mod import;
pub mod limits;
mod progress;
mod source;

pub use cluster::{Cluster, PictureKind, accepted, outline, unclaimed};
pub use error::Error;
pub use progress::Watcher;
pub use source::Format;
