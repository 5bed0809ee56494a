//! The operator's client of a cluster: reads its data directory, connects to its services, collects their
//! status and downloads backups. The commands, the archiver and the supervisor use it.

pub mod args;
pub mod audit;
pub mod backup;
pub mod http;
pub mod leader;
pub mod local;
pub mod owner;
pub mod remote;
pub mod servers;
pub mod setup_link;
pub mod status;
pub mod terminal;
