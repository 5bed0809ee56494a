//! Team settings, including the sign-in policy.

pub(crate) mod commands;
