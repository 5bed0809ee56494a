//! The data directory of a server: its processes, its copy of the roster, its settings and its certificates. A local
//! cluster is a cluster of one server.
//!
//! The commands and the supervisor communicate through files in this directory: `cluster.json` describes the
//! processes, [`server_file`] has the roster and the settings, and `supervisor.lock` is locked while the supervisor
//! runs.

pub mod ca;
pub mod kind;
pub mod lost_data;
pub mod plan;
mod rebuild;
pub mod roster;
pub mod running;
pub mod server_file;
pub mod settings;
pub mod state;
