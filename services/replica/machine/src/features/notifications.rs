//! Push and email notifications.

pub(crate) mod commands;
mod mail;
mod mail_queries;
mod queries;
mod reach;
