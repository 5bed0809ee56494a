//! The audit log.

mod log;
mod queries;

pub(crate) use log::{about, in_room};
