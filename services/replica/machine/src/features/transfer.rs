//! Import and export.

mod access;
mod commands;
mod corrections;
mod entries;
mod local_changes;
mod messages;
mod notes;
mod outline;
mod queries;
mod selection;
