//! How the log shows the commands for rooms, their members and the sidebar.

use proto::v1::command::Body;
use serde_json::{Value, json};

pub(super) fn describe(body: &Body) -> Option<(&'static str, Value)> {
    Some(match body {
        Body::CreateRoom(c) => ("create_room", json!({"name": c.name})),
        Body::JoinRoom(c) => ("join_room", json!({"room": c.room})),
        Body::LeaveRoom(c) => ("leave_room", json!({"room": c.room})),
        Body::OpenDirectRoom(c) => ("open_direct_room", json!({"people": c.people})),
        Body::AddMember(c) => ("add_member", json!({"room": c.room, "user": c.user})),
        Body::AddMembers(c) => ("add_members", json!({"room": c.room, "users": c.users})),
        Body::SetManager(c) => (
            "set_manager",
            json!({"room": c.room, "user": c.user, "manager": c.manager}),
        ),
        Body::RemoveMember(c) => ("remove_member", json!({"room": c.room, "user": c.user})),
        Body::RenameRoom(c) => ("rename_room", json!({"room": c.room, "name": c.name})),
        Body::SetTopic(c) => ("set_topic", json!({"room": c.room, "topic": c.topic})),
        Body::ArchiveRoom(c) => (
            "archive_room",
            json!({"room": c.room, "archived": c.archived}),
        ),
        Body::ChangeRoomControls(c) => (
            "change_room_controls",
            json!({"room": c.room, "announcement": c.announcement, "group": c.group}),
        ),
        Body::ConvertToPrivate(c) => ("convert_to_private", json!({"room": c.room})),
        Body::DeleteRoom(c) => ("delete_room", json!({"room": c.room})),
        Body::SetRoomWishes(c) => (
            "set_room_wishes",
            json!({"room": c.room, "level": c.level().as_str_name(), "favourite": c.favourite}),
        ),
        Body::HideRoom(c) => ("hide_room", json!({"room": c.room, "hidden": c.hidden})),
        Body::SetSections(_) => ("set_sections", json!({})),
        _ => return None,
    })
}
