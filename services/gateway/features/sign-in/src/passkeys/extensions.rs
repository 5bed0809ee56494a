//! Removes extension outputs from a new passkey's attestation object.
//!
//! We request no extensions, but browsers and authenticators may add some. `webauthn_rp` rejects those it
//! does not know, and `hmac-secret` from a key without a PIN. Removing them invalidates the attestation
//! statement, so that goes too. This loses nothing: we request and accept the format `none` anyway.

use ciborium::Value;

/// Offsets in the authenticator data (WebAuthn, section 6.1).
const FLAGS_AT: usize = 32;
const CREDENTIAL_ID_LENGTH_AT: usize = 53;
const HAS_EXTENSIONS: u8 = 0x80;
/// Attestation statements, the deepest part, have a few levels.
const NESTING_MAX: usize = 16;

/// `None`: the object has no extensions, or is malformed.
pub(super) fn strip(mut object: &[u8]) -> Option<Vec<u8>> {
    let mut fields = read(&mut object)?.into_map().ok()?.into_iter();
    let (_, data) = fields.find(|(name, _)| name.as_text() == Some("authData"))?;
    let mut data = data.into_bytes().ok()?;
    let flags = data
        .get_mut(FLAGS_AT)
        .filter(|flags| **flags & HAS_EXTENSIONS != 0)?;
    *flags &= !HAS_EXTENSIONS;

    // The credential id is followed by the public key, which has no length field, and then the extensions.
    let (id_length, rest) = data.get(CREDENTIAL_ID_LENGTH_AT..)?.split_first_chunk()?;
    let mut rest = rest.get(usize::from(u16::from_be_bytes(*id_length))..)?;
    read(&mut rest)?;
    data.truncate(data.len() - rest.len());

    let object = Value::Map(vec![
        ("fmt".into(), "none".into()),
        ("attStmt".into(), Value::Map(Vec::new())),
        ("authData".into(), Value::Bytes(data)),
    ]);
    let mut stripped = Vec::new();
    ciborium::into_writer(&object, &mut stripped).ok()?;
    Some(stripped)
}

/// Reads one CBOR value, and advances `bytes` to its end.
fn read(bytes: &mut &[u8]) -> Option<Value> {
    ciborium::de::from_reader_with_recursion_limit(bytes, NESTING_MAX).ok()
}
