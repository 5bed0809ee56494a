//! The tools `rooms` and `unread`.

use serde::{Deserialize, Serialize};

use super::Tool;
use crate::assistant::Assistant;
use crate::directory::Directory;
use crate::limits::{ROOMS_DEFAULT, ROOMS_MAX};
use crate::position::Position;
use frames::ids::{RoomId, Seq, Slot};
use frames::{RoomKind, UnreadCounts};
use gateway_core::errors::Error;
use gateway_shared::api::extract::Limit;

/// Lists the user's rooms, followed by the public rooms that the user can join. The other tools
/// work only in rooms with `joined: true`.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct Rooms {
    /// Only rooms whose name contains this text.
    name: Option<String>,
    /// The `next` value from the previous page.
    cursor: Option<Position>,
    /// The maximum number of rooms to return.
    #[serde(default)]
    limit: Limit<ROOMS_DEFAULT, ROOMS_MAX>,
}

#[derive(Debug, Serialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub(super) struct RoomList {
    rooms: Vec<Room>,
    /// Pass this value as `cursor` to get the next page. Omitted on the last page.
    #[serde(skip_serializing_if = "Option::is_none")]
    next: Option<Position>,
}

#[derive(Debug, Serialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
struct Room {
    id: RoomId,
    name: String,
    kind: RoomKind,
    joined: bool,
    members: u64,
    #[serde(skip_serializing_if = "String::is_empty")]
    topic: String,
    /// The room is read-only.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    archived: bool,
}

impl Tool for Rooms {
    const NAME: &'static str = "rooms";
    const TITLE: &'static str = "List rooms";

    type Answer = RoomList;

    async fn run(self, assistant: &Assistant) -> Result<RoomList, Error> {
        let limit = self.limit.get()? as usize;
        let first = usize::try_from(self.cursor.unwrap_or_default().0).unwrap_or(usize::MAX);
        let part = self.name.unwrap_or_default().to_lowercase();
        let mut rooms = Directory::load(assistant).await?.rooms;
        rooms.retain(|room| room.name.to_lowercase().contains(&part));
        rooms.sort_by_key(|room| !room.joined);
        let end = first.saturating_add(limit);
        let next = (end < rooms.len()).then_some(Position(end as u64));
        let page = rooms.into_iter().skip(first).take(limit);
        let rooms = page.map(|room| Room {
            id: room.id,
            name: room.name,
            kind: room.about.kind,
            joined: room.joined,
            members: room.members,
            topic: room.about.topic,
            archived: room.about.archived,
        });
        let rooms = rooms.collect();
        Ok(RoomList { rooms, next })
    }
}

/// Lists rooms and followed threads that have unread messages, with mentions first. A message is
/// unread if another user wrote it and its `seq` is greater than `read`. Fetch the messages with
/// `history` and `thread`. Counts are capped at 100.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct Unread {}

#[derive(Debug, Serialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub(super) struct UnreadList {
    rooms: Vec<UnreadRoom>,
    /// How many further rooms are unread but not listed.
    #[serde(skip_serializing_if = "is_zero")]
    more_rooms: usize,
}

#[derive(Debug, Serialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
struct UnreadRoom {
    room: RoomId,
    room_name: String,
    #[serde(flatten)]
    counts: Counts,
    /// Threads with unread replies. These replies are not included in the room's counts.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    threads: Vec<UnreadThread>,
    /// There is more to read than the counts and threads show.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    more: bool,
}

#[derive(Debug, Serialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
struct UnreadThread {
    /// The first message of the thread.
    seq: Seq,
    #[serde(flatten)]
    counts: Counts,
}

#[derive(Debug, Serialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
struct Counts {
    unread: u32,
    /// How many of the unread messages mention the user.
    mentions: u32,
    /// The user has read up to this `seq`.
    read: Seq,
}

#[allow(
    clippy::trivially_copy_pass_by_ref,
    reason = "serde passes a reference"
)]
const fn is_zero(count: &usize) -> bool {
    *count == 0
}

impl Tool for Unread {
    const NAME: &'static str = "unread";
    const TITLE: &'static str = "List unread rooms and threads";

    type Answer = UnreadList;

    async fn run(self, assistant: &Assistant) -> Result<UnreadList, Error> {
        let markers = &assistant.replicas().router.markers;
        markers.settle(assistant.user).await;
        let read = || {
            assistant
                .replicas()
                .reads
                .user_state(assistant.user, Slot(0))
        };
        let mut joined = assistant.read(read).await?.rooms;
        joined.retain(|room| !room.system);
        joined.sort_by_key(|room| room.mentions == 0);
        let directory = Directory::load(assistant).await?;
        let mut rooms = joined.into_iter().filter_map(|room| {
            let counts = room.without_threads.unwrap_or(UnreadCounts {
                unread: room.unread,
                unread_more: room.unread_more,
                mentions: room.mentions,
            });
            let threads = room.threads.iter().map(|thread| UnreadThread {
                seq: thread.thread,
                counts: Counts {
                    unread: thread.unread,
                    mentions: thread.mentions,
                    read: thread.read,
                },
            });
            (counts.unread > 0 || !room.threads.is_empty()).then(|| UnreadRoom {
                room: room.id,
                room_name: directory.name(room.id),
                counts: Counts {
                    unread: counts.unread,
                    mentions: counts.mentions,
                    read: room.read,
                },
                threads: threads.collect(),
                more: counts.unread_more || room.threads_more,
            })
        });
        Ok(UnreadList {
            rooms: rooms.by_ref().take(ROOMS_MAX as usize).collect(),
            more_rooms: rooms.count(),
        })
    }
}
