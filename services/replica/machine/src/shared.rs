//! What several features need: the state of a running command or query, permission checks and
//! events.
//!
//! `job_lease`, `scheduled_rows` and `suspended_hooks` each access the rows of one feature. They
//! are here to avoid a dependency cycle: that feature depends on other features that also use its
//! rows. For example, deactivating an account stops its scheduled messages.

pub(crate) mod authorization;
pub(crate) mod blocking;
pub(crate) mod context;
pub(crate) mod events;
pub(crate) mod holds;
pub(crate) mod hourly_limits;
pub(crate) mod job_lease;
pub(crate) mod managers;
pub(crate) mod reader;
pub(crate) mod room_controls;
pub(crate) mod scheduled_rows;
pub(crate) mod selection;
mod suspended_bots;
pub(crate) mod suspended_hooks;
pub(crate) mod validation;
