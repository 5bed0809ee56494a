//! Queries across all rooms of a user: mentions, followed threads and search results.

mod mentions;
mod newest;
pub(crate) mod queries;
mod search;
mod threads;
