//! The cluster of these tests, its users, and the servers that its gateway sends requests to.

pub(super) mod browser;
pub(super) mod chat;
pub(super) mod clock;
pub(super) mod program;
pub(super) mod receiver;
pub(super) mod smtp;
pub(super) mod user;
pub(super) mod wait;
