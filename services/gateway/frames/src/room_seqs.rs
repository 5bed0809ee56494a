//! Positions in rooms, by `seq`.

use std::collections::BTreeMap;
use std::fmt;

use serde::de::{MapAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize};

use crate::ids::{RoomId, Seq};

/// Maps room ids to a `seq`. The ids are strings, because they are JSON keys.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct RoomSeqs(pub BTreeMap<RoomId, Seq>);

impl<'de> Deserialize<'de> for RoomSeqs {
    /// By hand, because inside a tagged enum serde passes keys on as strings and rejects them as
    /// numbers.
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct Rooms;
        impl<'de> Visitor<'de> for Rooms {
            type Value = RoomSeqs;
            fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
                formatter.write_str("an object of room ids and their last seq")
            }
            fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<RoomSeqs, A::Error> {
                let mut rooms = BTreeMap::new();
                while let Some((key, seq)) = map.next_entry::<String, Seq>()? {
                    let room = key.parse().map_err(|_| {
                        serde::de::Error::custom(format!("rooms: {key:?} is not a room id"))
                    })?;
                    rooms.insert(RoomId(room), seq);
                }
                Ok(RoomSeqs(rooms))
            }
        }
        deserializer.deserialize_map(Rooms)
    }
}

/// How far a user has read a room.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ReadMarker {
    pub room: RoomId,
    /// The last event that the user has read.
    pub seq: Seq,
    /// The user marked later events as unread: the marker moved back.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub unread: bool,
}
