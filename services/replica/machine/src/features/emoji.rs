//! Custom emoji.

mod commands;
