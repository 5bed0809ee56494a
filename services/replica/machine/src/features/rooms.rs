//! Rooms and their members.

pub(crate) mod blocks;
mod commands;
mod controls;
mod direct;
mod former_names;
pub(crate) mod group_sync;
mod hidden;
mod management;
mod managers;
mod members;
pub(crate) mod queries;
pub(crate) mod room_settings;
pub(crate) mod sections;
