//! Finds the services of a cluster, collects their status, judges it and formats it.

mod backups;
mod collect;
mod half_broken;
mod issues;
pub mod losses;
pub mod machine;
mod overall;
pub mod remedies;
pub mod render;
pub mod servers;
pub mod survival;
pub mod view;

pub use self::collect::{Services, collect, examine, find_services};
pub use self::issues::{Issue, explain};
