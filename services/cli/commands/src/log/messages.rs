//! How the log shows the commands for messages, threads, read markers and link previews.

use proto::v1::command::Body;
use serde_json::{Value, json};

pub(super) fn describe(body: &Body) -> Option<(&'static str, Value)> {
    Some(match body {
        Body::PostMessage(c) => (
            "post_message",
            json!({"room": c.room, "body": c.body, "reply_to": c.reply_to}),
        ),
        Body::EditMessage(c) => (
            "edit_message",
            json!({"room": c.room, "seq": c.seq, "body": c.body}),
        ),
        Body::DeleteMessage(c) => ("delete_message", json!({"room": c.room, "seq": c.seq})),
        Body::AddReaction(c) => (
            "add_reaction",
            json!({"room": c.room, "seq": c.seq, "emoji": c.emoji}),
        ),
        Body::RemoveReaction(c) => (
            "remove_reaction",
            json!({"room": c.room, "seq": c.seq, "emoji": c.emoji}),
        ),
        Body::PinMessage(c) => ("pin_message", json!({"room": c.room, "seq": c.seq})),
        Body::UnpinMessage(c) => ("unpin_message", json!({"room": c.room, "seq": c.seq})),
        Body::MarkRead(c) => (
            "mark_read",
            json!({"room": c.room, "seq": c.seq, "unread": c.unread}),
        ),
        Body::MarkRoomsRead(c) => {
            let rooms = c
                .rooms
                .iter()
                .map(|one| json!({"room": one.room, "seq": one.seq}));
            ("mark_rooms_read", json!({"rooms": Vec::from_iter(rooms)}))
        }
        Body::MarkThreadRead(c) => (
            "mark_thread_read",
            json!({"room": c.room, "thread": c.thread, "seq": c.seq, "unread": c.unread}),
        ),
        Body::FollowThread(c) => (
            "follow_thread",
            json!({"room": c.room, "thread": c.thread, "following": c.following}),
        ),
        Body::TakeAwayMessage(c) => ("take_away_message", json!({"room": c.room, "seq": c.seq})),
        // The choices are left out, because the poll may be anonymous.
        Body::VoteInPoll(c) => ("vote_in_poll", json!({"room": c.room, "seq": c.seq})),
        Body::ClosePoll(c) => ("close_poll", json!({"room": c.room, "seq": c.seq})),
        Body::JoinHuddle(c) => ("join_huddle", json!({"room": c.room})),
        Body::EndHuddle(c) => ("end_huddle", json!({"room": c.room, "seq": c.seq})),
        // Links are parts of messages.
        Body::StoreLinkPreviews(c) => (
            "store_link_previews",
            json!({"room": c.room, "seq": c.seq, "previews": c.previews.len()}),
        ),
        Body::RemoveLinkPreview(c) => {
            ("remove_link_preview", json!({"room": c.room, "seq": c.seq}))
        }
        _ => return None,
    })
}
