//! Retention policies, legal holds, room deletion and account erasure. One background job does the deleting.

mod commands;
mod deleted_rooms;
mod erased_accounts;
pub(crate) mod hold_lists;
pub(crate) mod holds;
mod packing;
mod purges;
mod queries;
mod releases;
pub(crate) mod removals;
pub(crate) mod rows;
mod traces;
