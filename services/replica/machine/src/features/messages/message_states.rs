//! Messages in their current state: with edits, reactions, pins and replies.
//!
//! Must hold: the state that is added to a message is the result of all events up to its `rev`, the
//! `seq` of its latest change. A client that applies later events reaches the same state. Tests:
//! tests/suite/features/messages.rs.

use std::collections::BTreeMap;

use proto::names::has_at_sign;
use proto::v1::{
    ListMessagesResponse, MessageEvent, MessageState, Reaction, Reactor, RoomEvent, room_event,
};
use rusqlite::{Connection, params};

use crate::features::mentions::rows::WHOLE_ROOM;
use crate::features::polls::rows::PollId;
use crate::features::threads::thread_states::{ThreadId, add_following};
use crate::features::{link_previews, mentions};
use crate::limits;
use crate::model::error::{Error, StorageError};
use crate::model::fold::same_emoji;
use crate::model::ids::{RoomId, Seq, from_sql, to_sql, to_sql_saturating};
use crate::model::refusal::ReadRefusal;
use crate::shared::authorization::readable_head;
use crate::shared::reader::{Caller, Reader, View};
use crate::storage::event_kind::room_event_kind;
use crate::storage::lookup::{self, event_at};
use crate::storage::sql::Sql as _;
use crate::storage::{event_rows, losses};

/// Which messages of a room to read.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Related {
    /// The replies to the message with the first `seq`, starting after the second `seq`.
    Replies(Seq, Seq),
    /// The newest replies to the message with the first `seq`, below the second `seq`. Ascending, like `Replies`.
    NewestReplies(Seq, Seq),
    /// The original and the edits of the message with the first `seq`, starting after the second `seq`.
    Versions(Seq, Seq),
    /// Pinned messages, the latest pin first.
    Pinned,
    /// Messages with files below this `seq`, the latest first.
    WithFiles(Seq),
}

impl Reader {
    /// The messages that `which` selects. `limit` is capped at [`limits::HISTORY_EVENTS_MAX`]. `None` if
    /// `which` refers to a message that does not exist.
    pub fn related(
        &mut self,
        caller: Caller,
        room: RoomId,
        which: Related,
        limit: usize,
    ) -> Result<View<Result<Option<ListMessagesResponse>, ReadRefusal>>, Error> {
        self.read(|connection| {
            if let Err(refusal) = readable_head(connection, caller, room)? {
                return Ok(Err(refusal));
            }
            let limit = limit.min(limits::HISTORY_EVENTS_MAX);
            let mut page = related(connection, room, which, limit)?;
            add_to_replies(connection, caller, room, which, page.as_mut())?;
            if let Some(page) = &mut page {
                add_large_mentions(connection, caller, &mut page.events)?;
            }
            Ok(Ok(page))
        })
    }
}

/// If the event is a message or its newest edit, and may have mentions, returns the message's `seq`
/// and the event's two lists of mentioned users.
fn mentions_in<'e>(
    connection: &Connection,
    event: &'e mut RoomEvent,
) -> rusqlite::Result<Option<(Seq, event_rows::MentionLists<'e>)>> {
    let message = match &event.kind {
        Some(room_event::Kind::Message(message)) if has_at_sign(&message.body) => Some(event.seq),
        Some(room_event::Kind::Edited(edited)) if has_at_sign(&edited.body) => {
            let newest: Option<Option<i64>> = connection.find_value(
                "SELECT edit_seq FROM message_states WHERE room = ?1 AND seq = ?2",
                params![to_sql(event.room), to_sql(edited.target)],
            )?;
            (newest.flatten() == Some(to_sql(event.seq))).then_some(edited.target)
        }
        _ => None,
    };
    let lists = event.kind.as_mut().and_then(event_rows::mentions_of);
    Ok(message.map(Seq).zip(lists))
}

/// Adds the current mentions, which are stored apart from the event.
pub(crate) fn add_mentions(
    connection: &Connection,
    event: &mut RoomEvent,
) -> Result<(), StorageError> {
    let room = event.room;
    if let Some((message, [listed, _])) = mentions_in(connection, event)? {
        *listed = mentions::rows::of_message(connection, room, message.0)?;
    }
    Ok(())
}

/// Adds the recipients of a large mention (mentions/blocks.rs) to an event that is replayed to a
/// gateway.
pub(crate) fn add_audience(connection: &Connection, event: &mut RoomEvent) -> rusqlite::Result<()> {
    let room = RoomId(event.room);
    if let Some((message, [_, audience])) = mentions_in(connection, event)? {
        *audience = mentions::blocks::of_message(connection, room, message)?;
    }
    Ok(())
}

/// Shows a large mention (mentions/blocks.rs) as a mention of the whole room, if the caller is
/// among its recipients.
pub(crate) fn add_large_mentions(
    connection: &Connection,
    caller: Caller,
    events: &mut [RoomEvent],
) -> rusqlite::Result<()> {
    let Caller::User(user) = caller else {
        return Ok(());
    };
    for event in events {
        let room = RoomId(event.room);
        if let Some((message, [listed, _])) = mentions_in(connection, event)?
            && !listed.contains(&WHOLE_ROOM)
            && mentions::blocks::include(connection, room, message, user)?
        {
            listed.insert(0, WHOLE_ROOM);
        }
    }
    Ok(())
}

/// Marks the placeholder of a lost message, which is stored like a deleted message.
pub(crate) fn add_loss(connection: &Connection, event: &mut RoomEvent) -> rusqlite::Result<()> {
    if let Some(room_event::Kind::Message(message)) = &mut event.kind
        && message.deleted
    {
        message.lost = losses::is_lost_message(connection, RoomId(event.room), Seq(event.seq))?;
    }
    Ok(())
}

/// Replaces the message's text by that of its latest edit. If that edit is lost, so is the message: an older
/// text would pass for the current one.
fn apply_edit(
    connection: &Connection,
    room: RoomId,
    edit: Seq,
    message: &mut MessageEvent,
    state: &mut MessageState,
) -> Result<(), StorageError> {
    let event = event_at(connection, room, edit)?.unwrap_or_default();
    match event.kind {
        Some(room_event::Kind::Edited(edited))
            if !edited.body.is_empty() || !losses::is_lost(connection, room, edit)? =>
        {
            (state.edited_seq, state.edited_ms) = (edit.0, event.timestamp_ms);
            (message.body, message.blocks) = (edited.body, edited.blocks);
        }
        _ if losses::is_lost(connection, room, edit)? => {
            message.body.clear();
            message.blocks.clear();
            message.files.clear();
            (message.deleted, message.lost) = (true, true);
        }
        _ => {
            let found = format!("the edit {} of {room} is missing", edit.0);
            return Err(StorageError::Damaged(found));
        }
    }
    Ok(())
}

/// The `rev`, `edit_seq`, `pinned_seq` and `replies` of a message that has changed since it was posted.
pub(super) type StateRow = (i64, Option<i64>, Option<i64>, i64);

/// The rows in a range of `seq`s. Most messages have none.
pub(super) fn rows_between(
    connection: &Connection,
    room: RoomId,
    lowest: u64,
    highest: u64,
) -> rusqlite::Result<BTreeMap<u64, StateRow>> {
    let rows = connection.rows(
        "SELECT seq, rev, edit_seq, pinned_seq, replies FROM message_states
         WHERE room = ?1 AND seq BETWEEN ?2 AND ?3",
        params![room, to_sql_saturating(lowest), to_sql_saturating(highest)],
        |row| {
            let state = (row.get(1)?, row.get(2)?, row.get(3)?, row.get(4)?);
            Ok((from_sql(row.get(0)?), state))
        },
    )?;
    Ok(rows.into_iter().collect())
}

/// Adds the current state to a message, as readers of history get it.
pub(crate) fn add_current_state(
    connection: &Connection,
    event: &mut RoomEvent,
) -> Result<(), StorageError> {
    let mut rows = rows_between(connection, RoomId(event.room), event.seq, event.seq)?;
    add_state(connection, event, rows.remove(&event.seq))
}

/// As [`add_current_state`], if the event's row has been looked up.
pub(super) fn add_state(
    connection: &Connection,
    event: &mut RoomEvent,
    row: Option<StateRow>,
) -> Result<(), StorageError> {
    let (room, seq) = (RoomId(event.room), Seq(event.seq));
    add_loss(connection, event)?;
    let Some(room_event::Kind::Message(message)) = &mut event.kind else {
        return add_mentions(connection, event);
    };
    if let Some((rev, edit, pinned, replies)) = row {
        let (deleted, deleted_rev) = match replies {
            0 => (0, 0),
            _ => deleted_replies(connection, room, seq)?,
        };
        let mut state = MessageState {
            // Include the deletions of replies, so that a client does not subtract them again.
            rev: from_sql(rev.max(deleted_rev)),
            pinned_seq: pinned.map_or(0, from_sql),
            replies: from_sql(replies).saturating_sub(from_sql(deleted)),
            reactions: reactions(connection, room, seq)?,
            link_previews: link_previews::rows::read(connection, room, seq)?.shown,
            ..MessageState::default()
        };
        if let Some(edit) = edit.filter(|_| !message.deleted) {
            apply_edit(connection, room, Seq(from_sql(edit)), message, &mut state)?;
        }
        if message.poll.is_some() {
            state.poll = PollId { room, seq }.tally(connection)?.map(Box::new);
        }
        if message.deleted {
            state.taken_away_by = removed_by(connection, room, seq)?;
        }
        message.state = Some(state);
    }
    add_mentions(connection, event)
}

/// The number of deleted replies to a message, and their highest `rev`.
fn deleted_replies(
    connection: &Connection,
    room: RoomId,
    seq: Seq,
) -> rusqlite::Result<(i64, i64)> {
    connection.row(
        "SELECT count(*), ifnull(max(s.rev), 0) FROM events e INDEXED BY deleted_replies
         LEFT JOIN message_states s ON s.room = e.room AND s.seq = e.seq
         WHERE e.room = ?1 AND e.reply_to = ?2 AND e.kind = 1 AND e.deleted = 1",
        params![room, seq],
        |row| Ok((row.get(0)?, row.get(1)?)),
    )
}

/// The latest reply to a message, excluding deleted replies.
pub(crate) fn last_reply(
    connection: &Connection,
    room: RoomId,
    seq: Seq,
) -> Result<Option<RoomEvent>, StorageError> {
    let last: Option<i64> = connection.find_value(
        "SELECT seq FROM events INDEXED BY events_by_target
         WHERE room = ?1 AND reply_to = ?2 AND kind = 1 AND deleted = 0 ORDER BY seq DESC LIMIT 1",
        params![room, seq],
    )?;
    match last {
        Some(last) => event_at(connection, room, Seq(from_sql(last))),
        None => Ok(None),
    }
}

/// The user who removed another author's message; 0 if it was deleted in any other way.
fn removed_by(connection: &Connection, room: RoomId, seq: Seq) -> rusqlite::Result<u64> {
    let found: Option<i64> = connection.find_value(
        "SELECT user FROM removed_messages WHERE room = ?1 AND seq = ?2",
        params![room, seq],
    )?;
    Ok(found.map_or(0, from_sql))
}

fn reactions(
    connection: &Connection,
    room: RoomId,
    seq: Seq,
) -> Result<Vec<Reaction>, StorageError> {
    let mut statement = connection.prepare_cached(
        "SELECT r.emoji, r.user, a.name FROM reactions r CROSS JOIN accounts a ON a.id = r.user
         WHERE r.room = ?1 AND r.seq = ?2 ORDER BY r.added_seq",
    )?;
    let mut found = statement.query(params![room, seq])?;
    let mut reactions: Vec<Reaction> = Vec::new();
    while let Some(row) = found.next()? {
        let emoji: String = row.get(0)?;
        let person = Reactor {
            user: from_sql(row.get(1)?),
            name: row.get(2)?,
        };
        match reactions
            .iter_mut()
            .find(|known| same_emoji(&known.emoji, &emoji))
        {
            // The first release could store one user's reaction twice, with and without U+FE0F.
            Some(known) if known.people.iter().any(|one| one.user == person.user) => {}
            Some(known) => known.people.push(person),
            None => reactions.push(Reaction {
                emoji,
                people: vec![person],
            }),
        }
    }
    Ok(reactions)
}

/// The messages that `which` selects. `None` if it refers to a message that does not exist.
pub(crate) fn related(
    connection: &Connection,
    room: RoomId,
    which: Related,
    limit: usize,
) -> Result<Option<ListMessagesResponse>, StorageError> {
    if let Related::Replies(of, _) | Related::NewestReplies(of, _) | Related::Versions(of, _) =
        which
    {
        let message = event_at(connection, room, of)?;
        if !matches!(
            message.as_ref().and_then(|message| message.kind.as_ref()),
            Some(room_event::Kind::Message(_))
        ) {
            return Ok(None);
        }
        // An expired message may have been packed (storage/packed_events.rs). Its replies and edits
        // are then in no index, so they are not listed.
        if !lookup::is_message(connection, room, of)? {
            let is_listed = matches!(which, Related::Versions(_, after) if after < of);
            return Ok(Some(ListMessagesResponse {
                events: Vec::from_iter(message.filter(|_| is_listed)),
                ..ListMessagesResponse::default()
            }));
        }
    }
    let (query, of, after) = match which {
        Related::Replies(of, after) => (
            format!(
                "{} WHERE e.room = ?1 AND e.reply_to = ?2 AND e.kind = 1 AND e.seq > ?3
                 ORDER BY e.seq",
                event_rows::ROOM_EVENT_COLUMNS
            ),
            of,
            after,
        ),
        Related::NewestReplies(of, before) => (
            format!(
                "{} WHERE e.room = ?1 AND e.reply_to = ?2 AND e.kind = 1 AND e.seq < ?3
                 ORDER BY e.seq DESC",
                event_rows::ROOM_EVENT_COLUMNS
            ),
            of,
            before,
        ),
        // Two queries, each with its own index: with an OR, SQLite would read the whole room. The
        // third column is the `seq`.
        Related::Versions(of, after) => (
            format!(
                "{0} WHERE e.room = ?1 AND e.seq = ?2 AND e.seq > ?3
                 UNION ALL
                 {0} WHERE e.room = ?1 AND e.reply_to = ?2 AND e.kind = 70 AND e.seq > ?3
                 ORDER BY 3",
                event_rows::ROOM_EVENT_COLUMNS
            ),
            of,
            after,
        ),
        Related::WithFiles(before) => (
            format!(
                "{} WHERE e.room = ?1 AND ?2 = ?2 AND e.seq IN (
                   SELECT DISTINCT seq FROM files WHERE room = ?1 AND room > 0 AND seq < ?3
                   ORDER BY seq DESC LIMIT 201)
                 ORDER BY e.seq DESC",
                event_rows::ROOM_EVENT_COLUMNS
            ),
            Seq(0),
            before,
        ),
        Related::Pinned => (
            format!(
                "{} WHERE e.room = ?1 AND e.seq IN (
                   SELECT seq FROM message_states
                   WHERE room = ?1 AND pinned_seq IS NOT NULL AND ?2 = ?3)
                 ORDER BY (SELECT pinned_seq FROM message_states s
                           WHERE s.room = e.room AND s.seq = e.seq) DESC",
                event_rows::ROOM_EVENT_COLUMNS
            ),
            Seq(0),
            Seq(0),
        ),
    };
    let mut statement = connection.prepare_cached(&query)?;
    let after = i64::try_from(after.0).unwrap_or(i64::MAX);
    let mut found = statement.query(params![room, of, after])?;
    let (mut events, mut bytes_count, mut more) = (Vec::new(), 0, false);
    while let Some(row) = found.next()? {
        if events.len() >= limit || bytes_count >= limits::PAGE_BYTES_MAX {
            more = true;
            break;
        }
        let (_, mut event) = event_rows::room_event(row)?;
        if !matches!(which, Related::Versions(..)) {
            add_current_state(connection, &mut event)?;
        }
        bytes_count += prost::Message::encoded_len(&event);
        events.push(event);
    }
    if matches!(which, Related::NewestReplies(..)) {
        events.reverse();
    }
    Ok(Some(ListMessagesResponse {
        events,
        more,
        thread: None,
    }))
}

const _: () = assert!(
    room_event_kind::MESSAGE == 1 && room_event_kind::EDITED == 70,
    "as the queries above have it"
);

/// Adds the caller's view of the thread to a page of its replies.
pub(crate) fn add_to_replies(
    connection: &Connection,
    caller: Caller,
    room: RoomId,
    which: Related,
    page: Option<&mut ListMessagesResponse>,
) -> Result<(), StorageError> {
    if let (
        Caller::User(user),
        Related::Replies(thread, _) | Related::NewestReplies(thread, _),
        Some(page),
    ) = (caller, which, page)
        && lookup::is_message(connection, room, thread)?
    {
        page.thread = ThreadId { room, thread }.state(connection, user)?;
        add_following(connection, caller, &mut page.events)?;
    }
    Ok(())
}
