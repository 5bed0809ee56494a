//! Team settings, including the sign-in policy.

mod commands;
mod queries;
pub(crate) mod rows;
