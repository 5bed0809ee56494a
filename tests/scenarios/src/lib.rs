//! Real clusters for tests: the programs run as child processes on loopback, each with its own data
//! directory, and clients use the public protocol.
//!
//! The program is the one beside the test in the target directory.
//!
//! [`Cluster`] starts each [`Service`] as a [`Process`] of its own, so that a test can reach and kill
//! it. [`Local`] runs `chatterbox up`, for tests of that command and of what it sets up.

pub mod authenticator;
pub mod bulk_load;
pub mod callers;
pub mod client;
pub mod cluster;
pub mod flow;
pub mod links;
pub mod local;
pub mod log;
pub mod many_files;
pub mod process;
pub mod replacement;
mod service;
pub mod slack_bot;
mod slack_export;
pub mod upgrade;

pub use client::{Client, Reply};
pub use cluster::Cluster;
pub use local::Local;
pub use process::Process;
pub use service::Service;
pub use testkit::ports;

use sqlite as _;
