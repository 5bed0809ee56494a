//! Finds the services of a cluster, collects their status, judges it and formats it.

mod backups;
mod collect;
mod issues;
pub mod render;
pub mod view;

pub use self::collect::{Services, add_backups, collect, find_services};
pub use self::issues::explain;
