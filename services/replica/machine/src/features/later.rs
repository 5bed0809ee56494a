//! Saved messages, scheduled messages and reminders.

mod lists;
pub(crate) mod queries;
mod reminders;
mod saved;
mod scheduled;
