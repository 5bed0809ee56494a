//! Judges a run by the claims C1 to C9 of `docs/consensus.md`.
//!
//! It reads the history of each client (what it sent, received and displayed, timed by one
//! monotonic clock), the log and a hash of the state of each node, and the times in which a
//! majority of the voters was dead. [`health`] adds samples of `status` and of the alerts. It reports
//! figures, and each violation with the places that show it.
//!
//! The checker does not know how the product works. It compares only what users can see and what
//! operators can read.
//!
//! Missing evidence is a violation as well ([`Kind::Incomplete`]): a run without it proves nothing.

// What a run records.
pub mod event;
pub mod folder;
pub mod health;
pub mod log;
pub mod recorder;

pub mod limits;
pub mod synthetic;

// What follows from it.
mod changes;
mod client_history;
mod facts;
mod judges;

// The verdict.
mod report;
mod violation;

pub use event::{ChangeRow, Event, Line, Marker, MessageRow, Range, Row, digest};
pub use facts::Checker;
pub use folder::{Outage, check, check_histories};
pub use log::{CommandId, LogRow, NodeLog, NodeState, commit_state, record_node};
pub use recorder::{Clock, Recorder};
pub use report::{Figures, Report};
pub use violation::{Kind, Violation};
