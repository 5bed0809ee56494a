//! Accounts: sign-up, profiles, roles, deactivation and access tokens.

mod authors;
pub(crate) mod erased;
pub(crate) mod guests;
pub(crate) mod profiles;
pub(crate) mod queries;
mod sign_up;
mod tokens;
