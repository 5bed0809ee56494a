//! Retention policies and account erasure. One background job carries out both.

pub(crate) mod commands;
pub(crate) mod erased_accounts;
mod queries;
mod traces;
