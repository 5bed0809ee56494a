//! The gRPC services, one file each, and the server that offers them.

// The server, and who may call it.
pub(crate) mod access;
mod protocols;
pub(crate) mod server;

// For gateways.
mod chat;
mod fault_injection;
mod files;
mod relay;
mod tunnel;

// For other replicas.
mod peer;

// For operators, the membership service and probes.
mod admin;
#[cfg(feature = "failpoints")]
mod failpoints;
pub(crate) mod health;
pub(crate) mod status;

pub(crate) use admin::Admin;
pub(crate) use chat::Chat;
#[cfg(feature = "failpoints")]
pub(crate) use failpoints::Failpoints;
pub(crate) use fault_injection::FaultInjection;
pub(crate) use files::Files;
pub(crate) use peer::Peer;
pub(crate) use relay::Relay;
