//! Link previews in messages.

pub(crate) mod commands;
mod queries;
pub(crate) mod rows;
