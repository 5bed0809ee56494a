//! Runs a local cluster: the same programs as in containers, as child processes on loopback.
//!
//! [`up`] starts the supervisor ([`supervise`]), which starts and restarts the services. The other
//! commands find the processes through the data directory, which [`local_cluster`] describes.

mod archiving;
pub mod args;
pub mod down;
pub mod logs;
mod process;
pub mod purge;
mod reach;
mod ready;
mod rotate;
pub mod signal;
mod spec;
pub mod supervise;
pub mod up;

pub use self::archiving::CheckArchive;
