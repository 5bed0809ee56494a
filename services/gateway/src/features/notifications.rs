//! Notifies users whose page is closed: by the push services of their browsers, and by mail.

pub(crate) mod http;

mod due;
pub(crate) mod job;
pub(crate) mod mail;
mod outbox;
pub(crate) mod preferences;
pub(crate) mod push;
pub(crate) mod schedule;
