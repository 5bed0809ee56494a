//! The stages of a replica process: start, recovery, membership in a cluster, removal, quarantine
//! and stop.

// The whole life, and the stages that a replica passes through.

pub(crate) mod service;

pub(crate) mod stage;

pub(crate) mod rebuilds;

// How it ends.
pub(crate) mod fatal;
pub(crate) mod quarantine;
pub(crate) mod retire;
pub(crate) mod shutdown;
mod turn;
