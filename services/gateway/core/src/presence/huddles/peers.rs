//! The ids of browser tabs in a huddle.
//!
//! An id is bound to a session, so that a participant can ask whether another one's session has ended. It reveals
//! nothing about the session's token.

use sha2::{Digest as _, Sha256};

const SALT_DIGITS: usize = 8;

pub fn new(token_hash: &[u8]) -> String {
    with_salt(
        &format!("{:0SALT_DIGITS$x}", rand::random::<u32>()),
        token_hash,
    )
}

pub fn belongs_to(peer: &str, token_hash: &[u8]) -> bool {
    peer.get(..SALT_DIGITS)
        .is_some_and(|salt| peer == with_salt(salt, token_hash))
}

fn with_salt(salt: &str, token_hash: &[u8]) -> String {
    let digest = Sha256::digest([b"huddle peer\0", salt.as_bytes(), token_hash].concat());
    let proof = digest[..8]
        .iter()
        .fold(0, |sum, byte| sum << 8 | u64::from(*byte));
    format!("{salt}{proof:016x}")
}
