//! The cluster's key: a P-256 private key that all gateways share through the replicated state.
//!
//! It signs links and Web Push requests, and the keys of encrypted tokens are derived from it. Replicas
//! store it with `StartPush` and return it with any user's notification preferences.

use proto::v1::{GetNotificationPreferencesRequest, StartPush, command};
use uuid::Uuid;
use web_push_native::p256::ecdsa::signature::{Signer as _, Verifier as _};
use web_push_native::p256::ecdsa::{Signature, SigningKey};

use frames::ids::{Cid, Slot, UserId};
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;

/// Returns the key, and creates it on first use. The result is empty if the cluster has no key and
/// cannot store one at the moment.
pub async fn get(replicas: &Replicas) -> Result<Vec<u8>, Error> {
    let key = read(replicas, Slot(0)).await?;
    if !key.is_empty() {
        return Ok(key);
    }
    // This has no effect if another gateway was first.
    let body = command::Body::StartPush(StartPush {
        private_key: new_key(),
    });
    let cid = Cid(Uuid::now_v7());
    match replicas.router.execute(UserId(0), cid, body).await {
        Ok(outcome) => read(replicas, Slot(outcome.slot)).await,
        // For example, the cluster has no quorum.
        Err(_) => Ok(key),
    }
}

async fn read(replicas: &Replicas, min_slot: Slot) -> Result<Vec<u8>, Error> {
    let request = GetNotificationPreferencesRequest::default();
    let found = replicas.reads.query_at(min_slot, request).await?;
    Ok(found.private_key)
}

/// Generates a random key.
pub fn new_key() -> Vec<u8> {
    loop {
        let bytes: [u8; 32] = rand::random();
        // One in 2^32 is no valid key.
        if SigningKey::from_slice(&bytes).is_ok() {
            return bytes.to_vec();
        }
    }
}

/// Separates these signatures from those for push services.
const SIGNED: &[u8] = b"chatterbox link v1\0";

/// Signs a text of this cluster. `None`: the key is damaged.
pub fn sign(private_key: &[u8], text: &[u8]) -> Option<Vec<u8>> {
    let key = SigningKey::from_slice(private_key).ok()?;
    let signature: Signature = key.sign(&[SIGNED, text].concat());
    Some(signature.to_vec())
}

pub fn is_signed(private_key: &[u8], text: &[u8], signature: &[u8]) -> bool {
    let key = SigningKey::from_slice(private_key);
    let signature = Signature::from_slice(signature);
    let (Ok(key), Ok(signature)) = (key, signature) else {
        return false;
    };
    let text = [SIGNED, text].concat();
    key.verifying_key().verify(&text, &signature).is_ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn signs_texts() {
        let (key, other) = (new_key(), new_key());
        let signature = sign(&key, b"text").expect("a key");
        assert!(is_signed(&key, b"text", &signature));
        assert!(!is_signed(&key, b"test", &signature));
        assert!(!is_signed(&other, b"text", &signature));
        assert!(!is_signed(&key, b"text", b"short"));
    }
}
