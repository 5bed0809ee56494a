//! Folders of messages whose channel is in none of the export's lists.
//!
//! Must hold: nothing says who could read such a channel, so its room is private, and has only the people whom the
//! folder itself shows as members.

use content::payload::text;
use proto::v1::Role;
use serde_json::Value;

use super::{Channel, FolderMatch, Reader};
use crate::source::json::string;
use crate::source::{Access, Room, RoomIndex, paths};

impl Reader<'_> {
    pub(super) fn unlisted_channel(&mut self, folder: &str, first_entry: &Value) -> Channel {
        let name = paths::split(folder.trim_end_matches('/')).1;
        let room = self.contents.list_room(Room {
            // In another export or workspace, a folder of this name can be another channel with other members.
            id: format!("folder {name} {}", text(first_entry, "ts")),
            name: name.to_owned(),
            access: Access::Private,
            is_archived: true,
            is_unlisted: true,
            ..Room::default()
        });
        let channel = Channel {
            id: format!("folder {name}"),
            room,
        };
        self.folders.insert(
            (FolderMatch::Name, folder.to_owned()),
            vec![channel.clone()],
        );
        channel
    }

    /// Entries arrive oldest first. Apps can post without being members, also in a user's name.
    pub(super) fn infer_membership(&mut self, room: RoomIndex, entry: &Value) {
        let contents = &mut *self.contents;
        let room = &mut contents.rooms[room];
        if room.is_unlisted
            && string(entry, "bot_id").is_empty()
            && let Some(person) = contents.people_by_id.get(string(entry, "user"))
            && contents.people[*person].is_listed
            && contents.people[*person].role != Role::Bot
        {
            match string(entry, "subtype") {
                "channel_leave" | "group_leave" => {
                    room.members.remove(person);
                }
                "" | "channel_join" | "group_join" | "thread_broadcast" | "file_share"
                | "me_message" => {
                    room.members.insert(*person);
                }
                _ => {}
            }
        }
    }
}
