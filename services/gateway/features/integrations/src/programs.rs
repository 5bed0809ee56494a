//! Requests to other programs: for slash commands, and for the messages of a room.
//!
//! In: an `OutgoingHook` and what happened. Out: a form and proofs as Slack and Mattermost send them, and the
//! program's answer as a message.
//! Must hold: every request goes through [`Outgoing`](gateway_shared::outgoing::Outgoing), and a slow program delays
//! nothing but its own answers.

pub(crate) mod answer;
pub mod delivery;
pub(crate) mod late_answers;
mod posts;
#[cfg(any(test, fuzzing))]
pub(crate) mod properties;
mod request;
pub(crate) mod slash_commands;

use proto::v1::{ListOutgoingHooksRequest, OutgoingHook};
use uuid::Uuid;

use frames::ids::{Cid, UserId};
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;

/// Slash commands and outgoing webhooks, the newest first. `UserId(0)`: with their secrets.
pub async fn hooks(replicas: &Replicas, user: UserId) -> Result<Vec<OutgoingHook>, Error> {
    let request = ListOutgoingHooksRequest { user: user.0 };
    Ok(replicas.reads.query(request).await?.hooks)
}

/// The same for the same content, so that a repeated command has no second effect.
fn derived_cid(at_ms: u64, content: &[u8]) -> Cid {
    use sha2::{Digest as _, Sha256};
    let digest = Sha256::digest(content);
    let mut random = [0; 10];
    random.copy_from_slice(&digest[..10]);
    Cid(uuid::Builder::from_unix_timestamp_millis(at_ms, &random).into_uuid())
}

fn new_cid() -> Cid {
    Cid(Uuid::now_v7())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn derives_valid_cids() {
        let cid = derived_cid(1_700_000_000_000, b"one");
        assert_eq!(Cid::parse(&cid.to_string()), Some(cid));
        assert_eq!(cid, derived_cid(1_700_000_000_000, b"one"));
        assert_ne!(cid, derived_cid(1_700_000_000_000, b"two"));
    }
}
