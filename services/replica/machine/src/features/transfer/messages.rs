//! Reads messages as they were at an earlier `seq` of their room (`head`), so that an export is
//! consistent without holding a transaction open. Later deletions still apply, because the text is
//! gone.

use prost::Message as _;
use proto::v1::{
    ExportMessagesRequest, ExportedMessage, ExportedMessages, ExportedReaction, RoomEvent,
    room_event,
};
use rusqlite::{Connection, params};

use crate::features::messages::exported_text::write_out;
use crate::limits;
use crate::model::error::StorageError;
use crate::model::fold::same_emoji;
use crate::model::ids::{RoomId, Seq, from_sql, to_sql, to_sql_saturating};
use crate::storage::event_kind::room_event_kind;
use crate::storage::sql::Sql as _;
use crate::storage::{event_rows, lookup};

pub(super) fn page(
    connection: &Connection,
    request: &ExportMessagesRequest,
) -> Result<ExportedMessages, StorageError> {
    let room = RoomId(request.room);
    let most = match request.author != 0 && !request.with_files {
        true => limits::EXPORT_SEARCHED_MAX,
        false => limits::EXPORTED_MESSAGES_MAX,
    };
    let [after, head] = [request.after, request.head].map(to_sql_saturating);
    let bounds = [to_sql(room.0), after, head, most as i64];
    let seq = |row: &rusqlite::Row<'_>| Ok((row.get::<_, i64>(0)?, row.get::<_, bool>(1)?));
    // The `seq` of each candidate, and whether it belongs in the page.
    let candidates = match request.replies_to {
        _ if request.with_files => connection.rows(
            "SELECT seq, 1 FROM files
             WHERE room = ?1 AND seq > ?2 AND seq <= ?3 AND room > 0 GROUP BY seq ORDER BY seq LIMIT ?4",
            bounds,
            seq,
        )?,
        _ if request.author != 0 => connection.rows(
            "SELECT seq, author = ?5 FROM events INDEXED BY messages_by_room
             WHERE room = ?1 AND seq > ?2 AND seq <= ?3 AND kind = 1 AND deleted = 0 ORDER BY seq LIMIT ?4",
            [bounds[0], after, head, bounds[3], to_sql(request.author)],
            seq,
        )?,
        0 => connection.rows(
            "SELECT seq, kind = 1 AND reply_to IS NULL FROM events
             WHERE room = ?1 AND seq > ?2 AND seq <= ?3 ORDER BY seq LIMIT ?4",
            bounds,
            seq,
        )?,
        root => connection.rows(
            "SELECT seq, 1 FROM events INDEXED BY events_by_target
             WHERE room = ?1 AND reply_to = ?5 AND kind = 1 AND seq > ?2 AND seq <= ?3 ORDER BY seq LIMIT ?4",
            [bounds[0], after, head, bounds[3], to_sql(root)],
            seq,
        )?,
    };
    let last = candidates.last().filter(|_| candidates.len() == most);
    let mut page = ExportedMessages {
        messages: Vec::new(),
        next: last.map_or(0, |(seq, _)| from_sql(*seq)),
    };
    let (mut bytes, mut count) = (0, 0);
    for (seq, _) in candidates.into_iter().filter(|(_, is_wanted)| *is_wanted) {
        let Some(event) = lookup::event_at(connection, room, Seq(from_sql(seq)))? else {
            continue;
        };
        let Some(mut message) = as_of(connection, event, head)? else {
            continue;
        };
        if request.with_replies && message.has_replies {
            let thread = ExportMessagesRequest {
                room: request.room,
                head: request.head,
                replies_to: message.seq,
                ..ExportMessagesRequest::default()
            };
            message.replies = Some(self::page(connection, &thread)?);
        }
        count += 1 + message
            .replies
            .as_ref()
            .map_or(0, |replies| replies.messages.len());
        bytes += message.encoded_len();
        // Leave a message that overfills the page to the next page. With its replies it can be as
        // large as a page itself, and a response cannot hold twice that.
        if let Some(last) = page
            .messages
            .last()
            .filter(|_| bytes > limits::PAGE_BYTES_MAX)
        {
            page.next = last.seq;
            break;
        }
        page.messages.push(message);
        if bytes >= limits::PAGE_BYTES_MAX || count >= limits::EXPORTED_MESSAGES_MAX {
            page.next = from_sql(seq);
            break;
        }
    }
    Ok(page)
}

fn as_of(
    connection: &Connection,
    mut event: RoomEvent,
    head: i64,
) -> Result<Option<ExportedMessage>, StorageError> {
    write_out(connection, &mut event)?;
    let Some(room_event::Kind::Message(written)) = event.kind else {
        return Ok(None);
    };
    let (room, seq) = (to_sql(event.room), to_sql(event.seq));
    let mut message = ExportedMessage {
        seq: event.seq,
        author: event.author,
        at_ms: event.timestamp_ms,
        body: written.body,
        reply_to: written.reply_to,
        deleted: written.deleted,
        also_in_room: written.also_in_room,
        shown_name: written.shown_name,
        files: written.files,
        missing_files: written.missing_files,
        ..ExportedMessage::default()
    };
    if !connection.exists(
        "SELECT 1 FROM message_states WHERE room = ?1 AND seq = ?2",
        [room, seq],
    )? {
        return Ok(Some(message));
    }
    let last_of = |kind: i64| -> rusqlite::Result<Option<i64>> {
        connection.value(
            "SELECT max(seq) FROM events INDEXED BY events_by_target
             WHERE room = ?1 AND reply_to = ?2 AND kind = ?3 AND seq <= ?4",
            [room, seq, kind, head],
        )
    };
    message.has_replies = last_of(room_event_kind::MESSAGE)?.is_some();
    if message.deleted {
        return Ok(Some(message));
    }
    message.pinned = last_of(room_event_kind::PINNED)? > last_of(room_event_kind::UNPINNED)?;
    if let Some(edit) = last_of(room_event_kind::EDITED)?
        && let Some(mut edit) =
            lookup::event_at(connection, RoomId(event.room), Seq(from_sql(edit)))?
    {
        write_out(connection, &mut edit)?;
        if let Some(room_event::Kind::Edited(edited)) = edit.kind {
            (message.body, message.edited_ms) = (edited.body, edit.timestamp_ms);
        }
    }
    let query = format!(
        "{} WHERE e.eid IN (SELECT eid FROM events INDEXED BY events_by_target
           WHERE room = ?1 AND reply_to = ?2 AND kind IN (?3, ?4) AND seq <= ?5) ORDER BY e.eid",
        event_rows::ROOM_EVENT_COLUMNS
    );
    let (added, removed) = (
        room_event_kind::REACTION_ADDED,
        room_event_kind::REACTION_REMOVED,
    );
    let mut statement = connection.prepare_cached(&query)?;
    let mut changes = statement.query(params![room, seq, added, removed, head])?;
    while let Some(row) = changes.next()? {
        let (_, change) = event_rows::room_event(row)?;
        let (user, at_ms) = (change.author, change.timestamp_ms);
        match change.kind {
            Some(room_event::Kind::ReactionAdded(reaction)) => {
                message.reactions.push(ExportedReaction {
                    user,
                    emoji: reaction.emoji,
                    at_ms,
                });
            }
            Some(room_event::Kind::ReactionRemoved(reaction)) => {
                message
                    .reactions
                    .retain(|one| one.user != user || !same_emoji(&one.emoji, &reaction.emoji));
            }
            _ => {}
        }
    }
    Ok(Some(message))
}
