//! Thread followers and unread replies.

pub(crate) mod commands;
pub(crate) mod thread_states;
