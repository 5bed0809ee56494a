//! The limits of fields in requests. Those that the state machine enforces are in `proto::limits`.
//!
//! JSON Schema counts characters. Where a limit is in bytes, a text beyond ASCII reaches it earlier than
//! its schema says.

pub use proto::limits::*;

/// The secret of a sign-up or an invitation. 32 random characters cannot be guessed.
pub const SECRET_CHARS: std::ops::RangeInclusive<usize> = 32..=128;
/// The minimum of NIST SP 800-63B, third revision. The fourth one asks for 15 where nothing but a
/// password protects an account, but the manual allows 8. The limits for attempts
/// per account and address make up for it.
pub const PASSWORD_CHARS_MIN: usize = 8;
/// Enough for a sentence in any script.
pub const PASSWORD_BYTES_MAX: usize = 512;

/// The regular expression for a secret that a client chooses.
#[cfg(feature = "openapi")]
pub(crate) fn secret_pattern() -> String {
    let (least, most) = SECRET_CHARS.into_inner();
    format!("^[A-Za-z0-9_-]{{{least},{most}}}$")
}
