//! How the log shows the commands for reminders, saved messages and scheduled messages.

use proto::v1::command::Body;
use serde_json::{Value, json};

pub(super) fn describe(body: &Body) -> Option<(&'static str, Value)> {
    Some(match body {
        Body::AddReminder(c) => ("add_reminder", json!({"at_ms": c.at_ms, "text": c.text})),
        Body::DeleteReminder(c) => ("delete_reminder", json!({"reminder": c.reminder})),
        Body::SendReminder(c) => ("send_reminder", json!({"reminder": c.reminder})),
        Body::SaveMessage(c) => (
            "save_message",
            json!({"room": c.room, "seq": c.seq, "saved": c.saved}),
        ),
        Body::RemindOfMessage(c) => (
            "remind_of_message",
            json!({"at_ms": c.at_ms, "text": c.text, "room": c.room, "seq": c.seq}),
        ),
        Body::MoveReminder(c) => (
            "move_reminder",
            json!({"reminder": c.reminder, "at_ms": c.at_ms}),
        ),
        Body::ScheduleMessage(c) => (
            "schedule_message",
            json!({"room": c.room, "at_ms": c.at_ms, "body": c.body}),
        ),
        Body::ChangeScheduled(c) => (
            "change_scheduled",
            json!({"id": scheduled(&c.id), "at_ms": c.at_ms, "body": c.body}),
        ),
        Body::DeleteScheduled(c) => ("delete_scheduled", json!({"id": scheduled(&c.id)})),
        Body::SendScheduledNow(c) => ("send_scheduled_now", json!({"id": scheduled(&c.id)})),
        Body::SendScheduled(c) => (
            "send_scheduled",
            json!({"user": c.user, "id": scheduled(&c.id)}),
        ),
        _ => return None,
    })
}

/// The id of a scheduled message, which is the `cid` of the command that scheduled it.
fn scheduled(id: &[u8]) -> Option<uuid::Uuid> {
    uuid::Uuid::from_slice(id).ok()
}
