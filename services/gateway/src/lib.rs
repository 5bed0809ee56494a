//! The gateway: the only public service. It speaks HTTP and WebSocket to browsers, and gRPC to the
//! replicas.
//!
//! It authenticates users, enforces limits, submits commands to the leader, and passes the events
//! of the replicated log on to the clients that may see them. It keeps nothing that must survive a
//! restart, and never decides the order of messages. docs/protocol.md describes what clients see.
//!
//! To learn the code, follow a request: it arrives at `server`, is handled by `http` or `socket`,
//! and reaches the cluster through `replicas`.

mod app;
mod service;

mod features;
mod shared;
mod transport;

#[cfg(any(test, fuzzing))]
pub mod fuzzing;

pub use service::{Error, main, run};
pub use shared::config;
