//! Creates and verifies credentials: passwords, access tokens, tickets and the secrets in URLs.
//!
//! `gateway_core::auth` finds the user of a session token.

pub mod known_devices;
pub mod passwords;
pub mod tickets;
pub mod tokens;

use sha2::{Digest as _, Sha256};

use crate::api::validate;
use gateway_core::errors::Error;

/// What the replicas store of the secret at the end of an address. `purpose`: so that no address serves as
/// another.
pub fn secret_hash(purpose: &str, secret: &str) -> Result<Vec<u8>, Error> {
    validate::secret(secret)?;
    let digest = Sha256::new()
        .chain_update(format!("chatterbox {purpose} v1\0"))
        .chain_update(secret.as_bytes())
        .finalize();
    Ok(digest.to_vec())
}
