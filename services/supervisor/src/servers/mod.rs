//! The part of the supervisor that connects its server with the others of a cluster.
//!
//! The servers share a roster ([`cluster_client::local::roster`]). [`Server`] runs these tasks:
//!
//! - `peers` exchanges the roster with each other server, and notices which servers are down.
//! - `addresses` finds a server whose address has changed.
//! - `rpc` answers those calls, and `admission` adds a server that has a token.
//! - `files` writes the trusted CAs and the HTTPS certificate for the services.
//! - `forwarder` leads the local services to the membership service that all servers use.
//! - `https` gets and renews the certificate for browsers.
//!
//! See docs/adr/0033-each-server-is-its-own-ca.md. Tests: tests/api/servers and tests/servers.

mod addresses;
mod admission;
mod archiver;
mod audit;
mod files;
mod forwarder;
mod https;
mod limits;
mod peers;
mod replaced;
mod rpc;
mod server;
mod shared;

pub(crate) use server::Server;
pub(crate) use shared::Processes;
