//! Import and export.

mod access;
pub(crate) mod commands;
mod entries;
mod local_changes;
mod messages;
mod outline;
mod queries;
