//! The gateway's core: the public port, WebSockets, fan-out, routing to replicas, authentication and
//! settings.
//!
//! `make up` optimises this crate but not the features. Code that runs for every message belongs here,
//! and so does the `tokio::spawn` of its task: generic and `async` functions are compiled in the crate
//! that calls them.

pub mod app;
pub mod auth;
pub mod blocks;
pub mod cluster_key;
pub mod config;
pub mod convert;
#[cfg(feature = "openapi")]
pub mod describe;
pub mod errors;
pub mod extract;
pub mod jobs;
pub mod limits;
pub mod port;
pub mod presence;
pub mod proxies;
pub mod read_queue;
pub mod replicas;
pub mod routes;
mod scheduler;
pub mod smtp;
pub mod socket;
pub mod state;
pub mod task_group;
pub mod telemetry;
pub mod validate;
