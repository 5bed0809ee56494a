//! The cluster's own records: registered nodes, epochs, cluster events and skipped steps.

pub(crate) mod epochs;
pub(crate) mod events;
pub(crate) mod nodes;
mod queries;
mod skipped;
