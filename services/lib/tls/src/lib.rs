//! Certificates of the services, mutual TLS between them, and access control by role. Knows nothing
//! of chat, Paxos or the messages that it protects.
//!
//! Every service has a directory with `ca.crt`, `tls.crt` and `tls.key`, the layout of a
//! cert-manager Secret. Its certificate names a cluster and a role:
//! `spiffe://chatterbox/CLUSTER/ROLE`. Both ends of a connection verify each other's certificate,
//! and the server checks that the client's role may call the method. A renewed certificate is used
//! within seconds, without a restart.
//!
//! Read in this order: [`Role`] and [`Identity`], [`Mutual`] (the handle of a process), [`access`]
//! (permissions per method), `trust` (rotation), `incoming` and `connector` (server and client
//! side). [`Public`] is the certificate of the public port, whose users have none. [`check_alive`]
//! probes a process without a certificate, and [`connect_pinned`] lets a new server ask to join.

pub mod access;
mod connector;
mod directory;
mod expiry;
mod identity;
mod incoming;
mod limits;
mod material;
mod mutual;
mod own_host;
mod persistent_error;
mod pin;
mod probe;
mod public;
mod revocable;
mod server_verifier;
mod stamps;
mod trust;

pub mod authority;
pub mod tunnel;

pub use directory::{create_directory, lock, replace};
pub use expiry::{Expiry, certificate_days_left, expiry, first_certificate, validity};
pub use identity::{Identity, IdentityError, Role};
pub use incoming::{Connection, Incoming, Peer, Transport};
pub use material::{CA_FILE, CERTIFICATE_FILE, Error, KEY_FILE};
pub use mutual::{CertificateInfo, Mutual, inspect};
pub use own_host::{OWN_HOST_VARIABLE, connect_tcp, set_own_host};
pub use pin::{Pin, connect_pinned};
pub use probe::{check_alive, uses_tls};
pub use public::Public;
