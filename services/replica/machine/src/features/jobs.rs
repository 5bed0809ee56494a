//! Background jobs: which gateway runs them, and their progress.

pub(crate) mod commands;
mod queries;
