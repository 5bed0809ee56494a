//! Code that several gateway features need and that is not on the path of a message.

pub mod api;
pub mod audit;
pub mod bots;
pub mod cluster_key;
pub mod command_names;
pub mod cooldown;
pub mod credentials;
pub mod fetch;
pub mod files;
#[cfg(any(test, fuzzing))]
pub mod fuzzing;
pub mod gzip;
pub mod i18n;
pub mod jobs;
pub mod later;
pub mod limits;
pub mod mailer;
pub mod outgoing;
pub mod rooms;
pub mod sealed;
pub mod search;
pub mod sections;
pub mod signed;
pub mod team;
