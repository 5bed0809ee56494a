//! The audit log.

mod log;
mod queries;
pub(crate) mod recovery;

pub(crate) use log::{about, in_room, record_restore};
