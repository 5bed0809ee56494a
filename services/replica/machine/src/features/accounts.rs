//! Accounts: sign-up, profiles, roles, deactivation and access tokens.

mod authors;
pub(crate) mod profiles;
pub(crate) mod queries;
pub(crate) mod requests;
mod sign_up;
mod tokens;
