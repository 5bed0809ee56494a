//! The middle floor: one folder per feature, with its routes and jobs.

pub(crate) mod accounts;
pub(crate) mod activity;
pub(crate) mod audit;
pub(crate) mod bots;
pub(crate) mod chat;
pub(crate) mod cluster;
pub(crate) mod files;
pub(crate) mod integrations;
pub(crate) mod jobs;
pub(crate) mod later;
pub(crate) mod link_previews;
pub(crate) mod mcp;
pub(crate) mod notifications;
pub(crate) mod pictures;
pub(crate) mod presence;
pub(crate) mod reminders;
pub(crate) mod retention;
pub(crate) mod rooms;
mod sealed;
pub(crate) mod search;
pub(crate) mod sign_in;
pub(crate) mod slack;
pub(crate) mod team;
pub(crate) mod tokens;
pub(crate) mod transfer;
