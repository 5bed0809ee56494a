//! Messages, with their edits, reactions and pins, and the history of a room.

pub(crate) mod commands;
pub(crate) mod deletions;
pub(crate) mod erasure;
pub(crate) mod exported_text;
mod first_message;
pub(crate) mod history;
pub(crate) mod message_states;
pub(crate) mod queries;
mod retries;
pub(crate) mod streams;
