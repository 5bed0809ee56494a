//! The state space of a world, and the search through it.

pub mod actions;
pub mod checker;
pub mod history;
pub mod setup;
pub mod step;
pub mod summary;
pub mod system;
pub mod tables;

pub use checker::{Bounds, Report, check};
