//! Other programs: those that post into the chat, and those that the chat calls.

pub(crate) mod http;

pub(crate) mod incoming;
pub(crate) mod programs;
