//! What several features need: the state of a running command or query, permission checks and
//! events.

pub(crate) mod authorization;
pub(crate) mod context;
pub(crate) mod events;
pub(crate) mod reader;
pub(crate) mod selection;
