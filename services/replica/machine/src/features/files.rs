//! Uploaded files and their disk usage.

pub(crate) mod commands;
pub(crate) mod queries;
pub(crate) mod rows;
mod usage;
