//! Bots that use Slack's API: their settings, slash commands and the events that they receive.

mod adoption;
mod commands;
mod directory;
mod files;
pub(crate) mod imported;
mod linked;
mod mentions;
mod messages;
mod news;
mod oauth;
mod permissions;
mod queries;
pub(crate) mod rows;
pub(crate) mod slash_commands;
mod times;
mod urls;
