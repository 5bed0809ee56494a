//! Runs one server of a cluster: the same programs as in containers, as child processes. A local cluster is a cluster
//! of one server.
//!
//! [`up`] and [`join`] prepare the data directory, which [`cluster_client::local`] describes, and start the supervisor
//! ([`supervise`]). It derives its processes from the roster and the [`settings`], and `servers` exchanges those with
//! the other servers. All other commands change files in the directory, or signal a process.

mod archiving;
pub mod args;
mod backups;
mod children;
pub mod down;
mod entry;
pub mod first_owner;
mod identity;
pub mod join;
mod last_errors;
pub mod logs;
mod network;
mod process;
pub mod purge;
mod reach;
mod ready;
pub mod replace;
mod rollout;
mod rotate;
mod saved;
mod servers;
pub mod settings;
pub mod setup;
pub mod signal;
mod slots;
mod spec;
pub mod supervise;
pub mod token;
mod trial;
pub mod up;
