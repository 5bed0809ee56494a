//! Invitations to sign up.

mod commands;
mod queries;
mod rows;
