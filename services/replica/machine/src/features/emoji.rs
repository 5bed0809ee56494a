//! Custom emoji.

mod commands;
mod queries;
