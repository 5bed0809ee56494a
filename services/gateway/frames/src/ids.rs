//! The numbers and ids of the client protocol. Each has its own type, so that a slot is never
//! mistaken for a `seq`.
//!
//! In: JSON numbers below 2⁵³ and hyphenated UUIDs. Out: the same.
//! Must hold: a `Cid` is a UUIDv7 in lower-case hyphenated form (docs/protocol.md, section 2.4).

use std::fmt;

use serde::de::{Error as _, Unexpected};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use uuid::Uuid;

/// JavaScript represents every whole number up to this one.
pub const NUMBER_MAX: u64 = (1 << 53) - 1;

/// Reads a number of a client. Clients get most of them back, and would read a larger one as another.
pub fn number<'de, D: Deserializer<'de>>(deserializer: D) -> Result<u64, D::Error> {
    match u64::deserialize(deserializer)? {
        number @ ..=NUMBER_MAX => Ok(number),
        large => Err(D::Error::invalid_value(
            Unexpected::Unsigned(large),
            &"a number below 2^53",
        )),
    }
}

macro_rules! number {
    ($(#[$doc:meta])* $name:ident) => {
        $(#[$doc])*
        #[derive(
            Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
        )]
        #[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
        pub struct $name(
            #[serde(deserialize_with = "number")]
            pub u64,
        );

        impl fmt::Display for $name {
            fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
                fmt::Display::fmt(&self.0, formatter)
            }
        }
    };
}

number! {
    /// The id of an account.
    UserId
}
number! {
    /// The id of a room.
    RoomId
}
number! {
    /// The sequence number of an event in a room: 1, 2, 3 … without gaps.
    Seq
}
number! {
    /// The sequence number of a message in a room: 1, 2, 3 …
    MsgNo
}
number! {
    /// The sequence number of a user event, such as joining a room: 1, 2, 3 …
    UserSeq
}
number! {
    /// A position in the replicated log.
    Slot
}
number! {
    /// The id of a replica.
    NodeId
}

/// A file id. It is a JSON string, because it can exceed JavaScript's safe integer range.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct FileId(
    #[cfg_attr(
        feature = "openapi",
        schemars(with = "String", regex(pattern = "^[0-9]{1,19}$"))
    )]
    pub u64,
);

impl fmt::Display for FileId {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&self.0, formatter)
    }
}

impl Serialize for FileId {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for FileId {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = std::borrow::Cow::<'_, str>::deserialize(deserializer)?;
        let id = text.parse().map(Self);
        id.map_err(|_| D::Error::custom("files: must be file ids, given as strings"))
    }
}

impl RoomId {
    /// The room with the cluster's events: docs/protocol.md, section 2.5.
    pub const CLUSTER: Self = Self(u32::MAX as u64);
}

impl Seq {
    /// Above every event: the newest page has no upper bound.
    pub const END: Self = Self(NUMBER_MAX + 1);

    pub fn next(self) -> Self {
        Self(self.0.saturating_add(1))
    }
}

/// A client-generated request id: a UUIDv7 that stays the same across retries.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct Cid(
    #[cfg_attr(feature = "openapi", schemars(with = "String", regex(pattern = CID)))] pub Uuid,
);

#[cfg(feature = "openapi")]
const CID: &str = "^[0-9a-f]{8}-[0-9a-f]{4}-7[0-9a-f]{3}-[0-9a-f]{4}-[0-9a-f]{12}$";

impl Cid {
    /// From the form that the replicas use.
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        Uuid::from_slice(bytes).ok().map(Self)
    }

    /// Accepts only the canonical form, so that equal ids are equal texts.
    pub fn parse(text: &str) -> Option<Self> {
        let uuid = Uuid::try_parse(text).ok()?;
        let mut buffer = Uuid::encode_buffer();
        let canonical = uuid.hyphenated().encode_lower(&mut buffer) == text;
        (canonical && uuid.get_version_num() == 7).then_some(Self(uuid))
    }
}

impl fmt::Display for Cid {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&self.0, formatter)
    }
}

impl Serialize for Cid {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut buffer = Uuid::encode_buffer();
        serializer.serialize_str(self.0.hyphenated().encode_lower(&mut buffer))
    }
}

impl<'de> Deserialize<'de> for Cid {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = std::borrow::Cow::<'_, str>::deserialize(deserializer)?;
        Self::parse(&text)
            .ok_or_else(|| D::Error::custom("cid: must be a UUIDv7 in lower-case hyphenated form"))
    }
}

#[cfg(test)]
mod tests {
    use super::Cid;

    #[test]
    fn accepts_only_the_canonical_form_of_a_cid() {
        let good = "019aaf3e-6b7c-7a00-8000-000000000001";
        assert_eq!(
            Cid::parse(good).map(|cid| cid.to_string()).as_deref(),
            Some(good)
        );
        for bad in [
            "",
            "019AAF3E-6B7C-7A00-8000-000000000001",
            "019aaf3e6b7c7a008000000000000001",
            "{019aaf3e-6b7c-7a00-8000-000000000001}",
            "019aaf3e-6b7c-4a00-8000-000000000001",
        ] {
            assert_eq!(Cid::parse(bad), None, "{bad:?}");
        }
    }
}
