//! Runs a local cluster: the same programs as in containers, as child processes on loopback.
//!
//! [`up`] starts the supervisor ([`supervise`]), which starts and restarts the services. The other
//! commands find the processes through the data directory, which [`cluster_client::local`] describes.
//!
//! Once the directory has a roster, from [`server_setup`] or [`join`], the machine is one server of a
//! cluster. `server_mode` then derives the processes from the roster, and `servers` talks to the
//! other servers.

mod archiving;
pub mod args;
mod children;
pub mod down;
mod environment;
pub mod first_owner;
pub mod join;
pub mod logs;
mod process;
pub mod purge;
mod reach;
mod ready;
mod rotate;
mod server_mode;
pub mod server_ready;
pub mod server_setup;
mod server_specs;
mod servers;
pub mod signal;
mod slots;
mod spec;
pub mod supervise;
mod trial;
pub mod up;

pub use self::archiving::CheckArchive;
