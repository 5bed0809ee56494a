//! Automatic HTTPS with ACME (RFC 8555) and its HTTP-01 challenge.
//!
//! `renewal` decides when and on which server an `order` runs. The challenge and the certificate travel
//! in the roster, so every server can answer the CA on its `port` 80. After a failed challenge,
//! `diagnosis` looks for the DNS record or the port that caused it. `renewal_info` asks the CA whether to
//! renew early.

mod diagnosis;
mod order;
pub(crate) mod port;
pub(crate) mod renewal;
pub(crate) mod renewal_info;

const CHALLENGE_PATH: &str = "/.well-known/acme-challenge/";
