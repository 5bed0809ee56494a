//! The gateway: the only public service. It speaks HTTP and WebSocket to browsers, and gRPC to the
//! replicas.
//!
//! It authenticates users, enforces limits, submits commands to the leader, and passes the events
//! of the replicated log on to the clients that may see them. It keeps nothing that must survive a
//! restart, and never decides the order of messages. docs/protocol.md describes what clients see.
//!
//! The code has three floors, and each imports only those below it: `transport` receives a request, one
//! of the `features` handles it, and `shared` takes it to the replicas. `app`, `jobs` and `service`
//! wire them.

mod app;
mod jobs;
mod service;
mod wiring;

mod features;
mod shared;
mod transport;

#[cfg(any(test, fuzzing))]
pub mod fuzzing;

pub use service::{Error, main, run};
pub use shared::config;
