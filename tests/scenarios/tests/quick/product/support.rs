//! The cluster of these tests, its users, and the servers that its gateway sends requests to.

pub(crate) mod browser;
pub(crate) mod chat;
pub(crate) mod clock;
pub(crate) mod disk;
pub(crate) mod program;
pub(crate) mod receiver;
pub(crate) mod smtp;
pub(crate) mod user;
pub(crate) mod wait;
