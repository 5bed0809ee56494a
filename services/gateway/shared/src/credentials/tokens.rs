//! How long the access lasts that an access token creates.
//!
//! Must hold: an access token with an end creates no access to its account that is valid after it.

use frames::{ErrorCode, Me};
use gateway_core::auth::Identity;
use gateway_core::errors::Error;
use proto::Reason;

/// The parent of a token that the caller creates: the caller's access token, or empty for a device.
pub fn parent_hash(caller: &Identity) -> Vec<u8> {
    match caller.user.scope {
        Some(_) => caller.token_hash.to_vec(),
        None => Vec::new(),
    }
}

/// The end of a new token: as requested, but not after that of the caller's token. 0 means never.
/// Replicas enforce this only once all of them know the parents of tokens.
pub fn end_of_new_token(caller: &Me, requested_ms: u64) -> u64 {
    let ends = [caller.until_ms, requested_ms].into_iter();
    ends.filter(|end| *end != 0).min().unwrap_or(0)
}

/// Rejects a caller whose token has an end, for a request that gives access without one. `action`
/// completes "cannot …".
pub fn require_no_end(caller: &Me, action: &str) -> Result<(), Error> {
    if caller.until_ms == 0 {
        return Ok(());
    }
    let message = format!(
        "an access token with an expiry date cannot {action}: sign in, or use a \
            token that never expires"
    );
    Err(Error::new(ErrorCode::Forbidden, message).because(Reason::EXPIRING_TOKEN))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ends_a_new_token_at_the_earlier_time() {
        for (own_ms, requested_ms, expected) in
            [(0, 0, 0), (0, 7, 7), (5, 0, 5), (5, 7, 5), (5, 3, 3)]
        {
            let caller = Me {
                until_ms: own_ms,
                ..Me::from_wire(1, "Ann".to_owned(), None)
            };
            assert_eq!(end_of_new_token(&caller, requested_ms), expected);
        }
    }
}
