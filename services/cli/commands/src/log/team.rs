//! How the log shows the commands for team settings, groups, custom emoji and retention.

use proto::v1::command::Body;
use serde_json::{Value, json};

pub(super) fn describe(body: &Body) -> Option<(&'static str, Value)> {
    Some(match body {
        Body::SetSignUpMode(c) => (
            "set_sign_up_mode",
            json!({"mode": c.mode().as_str_name(), "team": c.team, "public_rooms_readable": c.public_rooms_readable}),
        ),
        Body::CreateGroup(c) => (
            "create_group",
            json!({"name": c.name, "members": c.members}),
        ),
        Body::ChangeGroup(c) => (
            "change_group",
            json!({"group": c.group, "name": c.name, "add": c.add, "remove": c.remove}),
        ),
        Body::DeleteGroup(c) => ("delete_group", json!({"group": c.group})),
        // The address for calls may contain a secret.
        Body::ChangeTeam(c) => {
            let rooms = c.default_rooms.as_ref().map(|rooms| &rooms.ids);
            (
                "change_team",
                json!({"default_rooms": rooms, "device_history": c.device_history, "huddles": c.huddles}),
            )
        }
        Body::SetTeamLogo(c) => ("set_team_logo", json!({"file": c.file})),
        Body::AddEmoji(c) => ("add_emoji", json!({"name": c.name, "file": c.file})),
        Body::DeleteEmoji(c) => ("delete_emoji", json!({"name": c.name})),
        Body::EnableLinkPreviews(c) => ("enable_link_previews", json!({"enabled": c.enabled})),
        Body::SetRetention(c) => (
            "set_retention",
            json!({
                "room": c.room, "days": c.days, "hold": c.hold, "user": c.user,
                "hold_only": c.hold_only, "days_only": c.days_only,
            }),
        ),
        Body::ExpireMessages(c) => ("expire_messages", json!({"room": c.room})),
        Body::EraseAccount(c) => (
            "erase_account",
            json!({"user": c.user, "messages": c.messages, "rooms": c.rooms}),
        ),
        _ => return None,
    })
}
