//! The gateway: the only public service. It speaks HTTP and WebSocket to browsers, and gRPC to the
//! replicas.
//!
//! It authenticates users, enforces limits, submits commands to the leader, and passes the events
//! of the replicated log on to the clients that may see them. It keeps nothing that must survive a
//! restart, and never decides the order of messages. docs/protocol.md describes what clients see.
//!
//! This crate wires the crates in `features/` to `gateway-core`, adds the HTTP middleware and embeds
//! the web app. ARCHITECTURE.md describes the layers.

mod features;
mod jobs;
mod limits;
mod openapi;
mod server;
mod service;

pub use gateway_config as config;
pub use service::{Error, main, run};

#[cfg(test)]
mod tests {
    #[test]
    fn config_manual_is_up_to_date() -> std::io::Result<()> {
        ops::config::check_manual::<super::config::Options>()
    }
}
