//! The overview and tables that admins see, the activity and backup records behind them, the team logo,
//! and the messages to owners about problems.
//!
//! Tests: tests/suite/features/administration.rs.

mod backups;
mod commands;
pub(crate) mod last_activity;
mod problems;
mod queries;
mod room_table;
