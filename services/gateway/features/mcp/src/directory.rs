//! The rooms that a user can see, under the names by which a model asks for them: `#general`, and `@Ann`
//! for a direct room.

use std::collections::HashMap;

use proto::names::Target;
use proto::v1::ListPeopleRequest;
use serde::Deserialize;

use super::assistant::Assistant;
use frames::ids::{RoomId, UserId};
use frames::{RoomKind, RoomSummary};
use gateway_core::errors::Error;

#[cfg(feature = "openapi")]
use {
    schemars::{JsonSchema, Schema, SchemaGenerator, json_schema},
    std::borrow::Cow,
};

#[derive(Debug, Deserialize)]
#[serde(untagged, expecting = "must be a room id or name")]
pub(super) enum RoomName {
    Id(u64),
    Text(String),
}

/// One type, as for every argument.
#[cfg(feature = "openapi")]
impl JsonSchema for RoomName {
    fn schema_name() -> Cow<'static, str> {
        "RoomName".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        let about =
            "A room id or name, such as `#general`. Use `@Ann` for direct messages with Ann.";
        json_schema!({"type": "string", "description": about})
    }
}

impl RoomName {
    /// The replicas decide what the user may do with the id.
    pub(super) async fn resolve(&self, assistant: &Assistant) -> Result<RoomId, Error> {
        let text = match self {
            Self::Id(id) => return Ok(RoomId(*id)),
            Self::Text(text) => text.trim(),
        };
        match Target::room(text) {
            Target::Id(id) => Ok(RoomId(id)),
            _ => Directory::load(assistant).await?.find(text),
        }
    }
}

pub(super) struct Directory {
    pub(super) rooms: Vec<RoomSummary>,
    /// The index of each room in `rooms`.
    positions: HashMap<RoomId, usize>,
}

impl Directory {
    pub(super) async fn load(assistant: &Assistant) -> Result<Self, Error> {
        let user = assistant.user;
        let reads = &assistant.replicas().reads;
        let mut rooms = assistant.read(|| reads.rooms(user)).await?;
        // The stored name of a direct room has the names that its people had at first.
        let mut names: HashMap<UserId, String> = HashMap::new();
        if rooms.iter().any(|room| room.about.kind == RoomKind::Direct) {
            let request = ListPeopleRequest {
                user: user.0,
                ..Default::default()
            };
            let people = assistant.query(request).await?.people;
            let people = people.into_iter().map(frames::PersonEntry::from_wire);
            names.extend(people.map(|person| (person.id, person.name)));
        }
        for room in &mut rooms {
            room.name = if room.about.kind == RoomKind::Direct {
                let others = room.about.people.iter().filter(|person| **person != user);
                let others: Option<Vec<_>> = others.map(|id| names.get(id).cloned()).collect();
                let others = others.filter(|others| !others.is_empty());
                let others = others.map(|others| others.join(", @"));
                format!("@{}", others.as_ref().unwrap_or(&room.name))
            } else {
                format!("#{}", room.name)
            };
        }
        let positions = rooms.iter().map(|room| room.id).zip(0..).collect();
        Ok(Self { rooms, positions })
    }

    /// Empty for a room that the user has left a moment ago.
    pub(super) fn name(&self, id: RoomId) -> String {
        let room = self.positions.get(&id).map(|at| &self.rooms[*at]);
        room.map(|room| room.name.clone()).unwrap_or_default()
    }

    /// A name without `#` or `@` matches both rooms and direct rooms.
    fn find(&self, name: &str) -> Result<RoomId, Error> {
        let skipped = usize::from(!name.starts_with(['#', '@']));
        let found = Target::Name(name).resolve(&self.rooms, |room| {
            (room.id.0, room.name.get(skipped..).unwrap_or_default())
        });
        let found = found.map_err(|error| {
            Error::bad_request(format!(
                "room: {error}; if in doubt, ask the user which room they mean"
            ))
        })?;
        found
            .map(|room| room.id)
            .ok_or_else(|| Error::no_such("room"))
    }
}
