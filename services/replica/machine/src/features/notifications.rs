//! Push and email notifications.

mod commands;
mod mail;
mod mail_queries;
mod queries;
mod reach;
