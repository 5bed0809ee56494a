//! The data directory of a local cluster: its planned and running processes, and its certificates.
//!
//! The commands and the supervisor communicate through files in this directory: `cluster.json`
//! describes the processes, and `supervisor.lock` is locked while the supervisor runs. In a cluster
//! of several servers, each server has such a directory, with a [`server_file`].

pub mod archiving;
pub mod ca;
pub mod kind;
pub mod lost_data;
pub mod plan;
mod rebuild;
pub mod roster;
pub mod running;
pub mod server_file;
pub mod state;
