//! Removes extension outputs from a new passkey's attestation object.
//!
//! We request no extensions, but browsers and authenticators may add some. `webauthn_rp` rejects those it
//! does not know, and `hmac-secret` from a key without a PIN. Removing them invalidates the attestation
//! statement, so that goes too. This loses nothing: we request and accept the format `none` anyway.

use webauthn_rp::response::register::AuthenticatorData;

/// The start of a CBOR map with three keys: `{"fmt": "none", "attStmt": {},`.
const NO_ATTESTATION: &[u8] = b"\xa3\x63fmt\x64none\x67attStmt\xa0";
/// The last key of that map.
const AUTH_DATA: &[u8] = b"\x68authData";
// CBOR byte strings whose length takes one and two bytes.
const BYTES_8: u8 = 0x58;
const BYTES_16: u8 = 0x59;

/// The flags follow the SHA-256 hash of the host name.
const FLAGS_AT: usize = 32;
const HAS_EXTENSIONS: u8 = 0x80;
/// Fits the longest credential id (1,023 bytes) together with an RSA key of 16,384 bits.
const AUTH_DATA_BYTES_MAX: u16 = 4096;

/// `None`: the object has no extensions, or is malformed.
pub(super) fn strip(object: &[u8]) -> Option<Vec<u8>> {
    let key_at = object
        .windows(AUTH_DATA.len())
        .position(|bytes| bytes == AUTH_DATA)?;
    let mut data = match &object[key_at + AUTH_DATA.len()..] {
        [BYTES_8, _, data @ ..] | [BYTES_16, _, _, data @ ..] => data.to_vec(),
        _ => return None,
    };
    let flags = data
        .get_mut(FLAGS_AT)
        .filter(|flags| **flags & HAS_EXTENSIONS != 0)?;
    *flags &= !HAS_EXTENSIONS;
    // Extensions follow the public key, which has no length field. Only the prefix that ends with it parses.
    let length = (0..=AUTH_DATA_BYTES_MAX).find(|&length| {
        data.get(..usize::from(length))
            .is_some_and(|prefix| AuthenticatorData::try_from(prefix).is_ok())
    })?;
    data.truncate(length.into());
    let head = match length.to_be_bytes() {
        [0, low] => vec![BYTES_8, low],
        [high, low] => vec![BYTES_16, high, low],
    };
    Some([NO_ATTESTATION, AUTH_DATA, &head[..], &data[..]].concat())
}
