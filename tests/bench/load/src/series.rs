//! The measurements.

pub mod chat;
pub mod commit;
pub mod failover;
