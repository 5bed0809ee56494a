//! Invitations to sign up.

pub(crate) mod commands;
