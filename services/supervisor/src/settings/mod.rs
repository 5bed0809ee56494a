//! `chatterbox set` and `chatterbox settings`. [`cluster_client::local::settings`] stores the values.

pub(crate) mod check;
pub mod names;
pub mod set;
pub mod show;
