//! Rooms and their members.

mod commands;
mod direct;
mod management;
pub(crate) mod queries;
pub(crate) mod room_settings;
