//! The measurements.

pub mod chat;
pub mod closed;
pub mod failover;
pub mod fanout;
pub mod files;
pub mod growth;
pub mod memory;
pub mod open;
pub mod probes;
pub mod team;
