//! Reads of the state, on separate connections.
//!
//! Each query is a method of [`Reader`](reader::Reader). It runs in one transaction and returns the
//! slot of the state that it saw. Reads on behalf of a user return what `permissions.rs` allows.

pub(crate) mod answer;
pub(crate) mod reader;

pub(crate) mod audit;
pub(crate) mod bots;
pub(crate) mod directory;
pub(crate) mod groups;
pub(crate) mod history;
pub(crate) mod jobs;
pub(crate) mod later;
pub(crate) mod mail;
pub(crate) mod mentions;
pub(crate) mod message_states;
pub(crate) mod newest;
pub(crate) mod notifications;
pub(crate) mod pictures;
pub(crate) mod replay;
pub(crate) mod retention;
pub(crate) mod rooms;
pub(crate) mod search;
pub(crate) mod selection;
pub(crate) mod sign_in;
pub(crate) mod storage;
pub(crate) mod thread_states;
pub(crate) mod threads;
pub(crate) mod transfer;
pub(crate) mod user_state;

pub(crate) mod deep_check;
pub(crate) mod deletions;
pub(crate) mod files;
pub(crate) mod hash;
pub(crate) mod integrations;
pub(crate) mod interrupt;
pub(crate) mod pinned_state;

#[cfg(test)]
mod plans;
