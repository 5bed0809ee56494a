//! Sessions, their expiry, and the revocation of access.

pub(crate) mod commands;
mod queries;
pub(crate) mod revocation;
pub(crate) mod terms;
pub(crate) mod token_parents;
pub(crate) mod unverified;
