//! Adds related data to an event, such as its thread and mentions, so that a gateway can translate it for
//! Slack's API without further reads.

use paxos::ids::Slot;
use proto::names::AT_SIGNS;
use proto::v1::{LinkedEvent, MentionSpan, RoomEvent, mention_span, room_event};
use rusqlite::{Connection, params};

use crate::features::mentions::parse::{Mention, Mentionable};
use crate::features::messages::message_states;
use crate::limits;
use crate::model::error::StorageError;
use crate::model::ids::{EventId, RoomId, Seq, UserId, from_sql};
use crate::model::roles::Role;
use crate::model::rules::Rules;
use crate::permissions::bots::sees_everyone;
use crate::permissions::share_a_room;
use crate::storage::lookup;
use crate::storage::sql::Sql as _;

/// An event that another row refers to, as it was written.
pub(super) fn known_event(
    connection: &Connection,
    room: RoomId,
    seq: Seq,
) -> Result<RoomEvent, StorageError> {
    lookup::event_at(connection, room, seq)?
        .ok_or_else(|| StorageError::Damaged(format!("the event {} of {room} is missing", seq.0)))
}

/// A message in its current state.
pub(super) fn current(
    connection: &Connection,
    room: RoomId,
    seq: Seq,
) -> Result<LinkedEvent, StorageError> {
    let mut event = known_event(connection, room, seq)?;
    message_states::add_current_state(connection, &mut event)?;
    let state = match &event.kind {
        Some(room_event::Kind::Message(message)) => message.state.as_ref(),
        _ => None,
    };
    let (edit, replies) = state.map_or((0, 0), |state| (state.edited_seq, state.replies));
    let written = match edit {
        0 => event.slot,
        edit => known_event(connection, room, Seq(edit))?.slot,
    };
    let mut linked = link(connection, event, Slot(written))?;
    if replies > 0
        && let Some(last) = message_states::last_reply(connection, room, seq)?
    {
        (linked.last_reply_seq, linked.last_reply_ms) = (last.seq, last.timestamp_ms);
        let authors = connection.rows(
            "SELECT author FROM events INDEXED BY events_by_target
             WHERE room = ?1 AND reply_to = ?2 AND kind = 1 AND deleted = 0 ORDER BY seq LIMIT ?3",
            params![room, seq, limits::BOT_PAGE_MAX as i64],
            |row| Ok(from_sql(row.get(0)?)),
        )?;
        for author in authors {
            if !linked.reply_authors.contains(&author) {
                linked.reply_authors.push(author);
            }
        }
    }
    Ok(linked)
}

/// Adds the thread's first message to a reply that was also sent to the room.
pub(super) fn with_root(
    connection: &Connection,
    mut linked: LinkedEvent,
) -> Result<LinkedEvent, StorageError> {
    if let Some(event) = &linked.event
        && let Some(room_event::Kind::Message(reply)) = &event.kind
        && reply.also_in_room
        && reply.reply_to > 0
    {
        let root = current(connection, RoomId(event.room), Seq(reply.reply_to))?;
        linked.root = Some(Box::new(root));
    }
    Ok(linked)
}

/// Adds the mentions and thread of an event. `written` is the slot in which its text was written or
/// last edited. The text can mention only accounts that existed in that slot.
pub(super) fn link(
    connection: &Connection,
    event: RoomEvent,
    written: Slot,
) -> Result<LinkedEvent, StorageError> {
    let author = UserId(event.author);
    let role = role_of(connection, author)?;
    let (body, reply_to) = match &event.kind {
        Some(room_event::Kind::Message(message)) => (message.body.as_str(), message.reply_to),
        Some(room_event::Kind::Edited(edited)) => (edited.body.as_str(), 0),
        _ => ("", 0),
    };
    let sees_all = match role {
        Some(role) if body.contains(AT_SIGNS) => sees_everyone(connection, author, role)?,
        _ => false,
    };
    let mentionable = Mentionable {
        connection,
        event: EventId::last_of(written),
        only_shared_with: (!sees_all).then_some(author),
        rules: Rules::CURRENT,
    };
    let mentions = spans(&mentionable, body)?;
    let (thread_ms, thread_author) = match reply_to {
        0 => (0, 0),
        root => {
            let root = known_event(connection, RoomId(event.room), Seq(root))?;
            (root.timestamp_ms, root.author)
        }
    };
    Ok(LinkedEvent {
        event: Some(event),
        mentions,
        by_bot: role == Some(Role::Bot),
        thread_ms,
        thread_author,
        ..LinkedEvent::default()
    })
}

/// Removes the mentions in a bot's message that name accounts that `reader` cannot see. The reader
/// may have written the text, as with a reminder, and must not learn from it who shares a room with
/// the bot.
pub(super) fn hide_unseen_mentions(
    connection: &Connection,
    reader: UserId,
    linked: &mut LinkedEvent,
) -> Result<(), StorageError> {
    if let Some(root) = &mut linked.root {
        hide_unseen_mentions(connection, reader, root)?;
    }
    if !linked.by_bot || linked.mentions.is_empty() {
        return Ok(());
    }
    if let Some(role) = role_of(connection, reader)?
        && sees_everyone(connection, reader, role)?
    {
        return Ok(());
    }
    for span in std::mem::take(&mut linked.mentions) {
        let is_visible = match span.of {
            Some(mention_span::Of::User(user)) => share_a_room(connection, reader, UserId(user))?,
            _ => true,
        };
        linked.mentions.extend(is_visible.then_some(span));
    }
    Ok(())
}

fn role_of(connection: &Connection, user: UserId) -> rusqlite::Result<Option<Role>> {
    let role = connection.find_value("SELECT role FROM accounts WHERE id = ?1", [user])?;
    Ok(role.and_then(Role::from_number))
}

fn spans(mentionable: &Mentionable<'_>, body: &str) -> rusqlite::Result<Vec<MentionSpan>> {
    if !body.contains(AT_SIGNS) {
        return Ok(Vec::new());
    }
    let found = mentionable.spans(body)?.into_iter();
    let spans = found.filter_map(|(span, mention)| {
        let of = match mention {
            Mention::Account(user) => mention_span::Of::User(user),
            Mention::Room => mention_span::Of::Room(true),
            Mention::Here => mention_span::Of::Here(true),
            Mention::Group(_) => return None,
        };
        Some(MentionSpan {
            start: u32::try_from(span.start).ok()?,
            end: u32::try_from(span.end).ok()?,
            of: Some(of),
        })
    });
    Ok(spans.collect())
}
