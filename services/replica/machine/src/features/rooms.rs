//! Rooms and their members.

pub(crate) mod blocks;
mod commands;
mod controls;
mod direct;
pub(crate) mod group_sync;
mod hidden;
mod management;
mod queries;
pub(crate) mod room_settings;
pub(crate) mod sections;
