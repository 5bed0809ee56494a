//! A replicated key-value store. Read `store`, `server` and `network`, in that order. See README.md.

pub mod cluster;
pub mod network;
pub mod server;
mod store;
