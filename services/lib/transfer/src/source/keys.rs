//! The keys by which the state recognises what it has imported.
//!
//! Must hold: the same entry has the same key in every later export and in every later release. Otherwise the next
//! import doubles it.

use data_encoding::HEXLOWER;
use ring::digest::{Context, SHA256};
use serde::{Deserialize, Serialize};

/// The key of an entry of a room. It is a UUIDv7, so the state's index grows at its edge.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Key(uuid::Uuid);

impl Key {
    pub(crate) fn new(at_ms: u64, parts: &[&[u8]]) -> Self {
        let hash = hash(parts);
        let random = std::array::from_fn(|at| hash[at]);
        Self(uuid::Builder::from_unix_timestamp_millis(at_ms, &random).into_uuid())
    }

    pub(crate) fn of_slack_message(channel: &str, at_us: u64) -> Self {
        Self::new(at_us / 1000, &[channel.as_bytes(), &at_us.to_be_bytes()])
    }

    /// The key of something that belongs to this entry.
    pub(crate) fn child(self, parts: &[&[u8]]) -> Self {
        let at_ms = (self.0.as_u128() >> 80) as u64;
        Self::new(at_ms, &[&[self.0.as_bytes().as_slice()], parts].concat())
    }

    /// The key of a long message's part. The first part has the message's own key.
    pub(crate) fn part(self, index: usize) -> Self {
        match index {
            0 => self,
            _ => self.child(&[b"part", &(index as u64).to_be_bytes()]),
        }
    }

    pub(crate) fn to_vec(self) -> Vec<u8> {
        self.0.as_bytes().to_vec()
    }
}

/// The key of a person, a room or a picture. It is a hash, because the id may be a name that is erased later.
pub(crate) fn named(source: &str, kind: &str, id: &str) -> String {
    format!(
        "{source}/{}",
        HEXLOWER.encode(&hash(&[kind.as_bytes(), id.as_bytes()])[..16])
    )
}

/// A short hash of a message's text.
pub(super) fn fingerprint(key: Key, text: &str) -> u32 {
    let hash = hash(&[key.0.as_bytes(), text.as_bytes()]);
    u32::from_be_bytes(std::array::from_fn(|at| hash[at]))
}

fn hash(parts: &[&[u8]]) -> Vec<u8> {
    let mut hash = Context::new(&SHA256);
    for part in parts {
        hash.update(&(part.len() as u64).to_be_bytes());
        hash.update(part);
    }
    hash.finish().as_ref().to_vec()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn never_changes() {
        let key = Key::new(1_773_052_800_000, &[b"C1", b"100"]);
        assert_eq!(key.0.to_string(), "019cd22e-ac00-7f95-ab80-9df71b6dab16");
        assert_eq!(
            key.child(&[b"pin"]).0.to_string(),
            "019cd22e-ac00-7b90-9fe1-6d540d28168e"
        );
        assert_eq!(
            named("slack", "person", "U1"),
            "slack/f43dc2db746d927d7ce99227fbbb9b3a"
        );
    }
}
