//! Read markers and unread counts. A marker is the `seq` up to which a user has read a room.
//!
//! Must hold: a marker moves back only when its user asks, and never to before the user joined. An
//! unread count is never stored, so it always equals a recount (claim C5 in docs/consensus.md). It
//! is the number of undeleted messages by others after the marker, without imported ones. It is
//! computed twice: over all messages, as older clients expect, and without the replies that appear
//! only in their threads, which have their own markers (threads.rs). The second count also leaves
//! out the mentions that the user has answered, because the marker cannot pass such a mention while
//! earlier messages are unread.
//! Tests: tests/suite/features/messages.rs.

use proto::v1::{JoinedRoom, MarkRead, ReadMarker, RoomKind, UnreadCounts, user_event};
use rusqlite::{Connection, params};

use crate::limits;
use crate::model::applied::Answer;
use crate::model::error::CommandError;
use crate::model::ids::{RoomId, Seq, UserId, from_sql, to_sql};
use crate::model::rules::Rule;
use crate::shared::blocking::has_blocks;
use crate::shared::context::Context;
use crate::storage::import_runs;
use crate::storage::sql::Sql as _;

/// Parameters: the room, its marker, the user, the highest count, and `with_threads`. Each part of the union repeats
/// the last condition, because query_plans.rs can check only a statement that is one literal.
const COUNT_MENTIONS: &str = "SELECT count(*) FROM (
       SELECT m.seq FROM mentions m CROSS JOIN events e ON e.room = m.room AND e.seq = m.seq
       WHERE m.user = ?3 AND m.room = ?1 AND m.seq > ?2 AND e.author <> ?3
         AND (?5 OR NOT EXISTS (SELECT 1 FROM thread_replies r WHERE r.room = ?1 AND r.seq = m.seq)
           AND NOT EXISTS (SELECT 1 FROM events a INDEXED BY replies_by_author WHERE a.room = ?1
             AND a.reply_to = m.thread AND a.author = ?3 AND a.kind = 1 AND a.seq > m.seq))
       UNION
       SELECT m.seq FROM mentions m CROSS JOIN events e ON e.room = m.room AND e.seq = m.seq
       WHERE m.user = 0 AND m.room = ?1 AND m.seq > ?2 AND e.author <> ?3
         AND (?5 OR NOT EXISTS (SELECT 1 FROM thread_replies r WHERE r.room = ?1 AND r.seq = m.seq)
           AND NOT EXISTS (SELECT 1 FROM events a INDEXED BY replies_by_author WHERE a.room = ?1
             AND a.reply_to = m.thread AND a.author = ?3 AND a.kind = 1 AND a.seq > m.seq))
       UNION
       SELECT m.seq FROM mention_blocks m
       WHERE m.block = ?3 >> 6 AND m.room = ?1 AND m.seq > ?2 AND m.bits >> (?3 & 63) & 1
         AND (?5 OR NOT EXISTS (SELECT 1 FROM thread_replies r WHERE r.room = ?1 AND r.seq = m.seq)
           AND NOT EXISTS (SELECT 1 FROM events a INDEXED BY replies_by_author WHERE a.room = ?1
             AND a.reply_to = m.thread AND a.author = ?3 AND a.kind = 1 AND a.seq > m.seq))
       ORDER BY 1 LIMIT ?4)";

impl Context<'_> {
    pub(crate) fn mark_read(
        &mut self,
        author: UserId,
        command: &MarkRead,
    ) -> Result<Answer, CommandError> {
        let room = self.permitted_room(author, command.room)?;
        // The first release ignores the `unread` field.
        let unread = command.unread && self.rules.has(Rule::MARK_UNREAD);
        let moved = if unread {
            self.move_marker_back(author, room, command.seq)?
        } else {
            let head = self.cache.known_room(self.connection, room)?.head;
            self.move_marker_forward(author, room, command.seq.min(head))?
        };
        let Some(seq) = moved else {
            return Ok(Answer::room_changed(room));
        };
        let marker = ReadMarker {
            room: room.0,
            seq,
            unread,
        };
        self.emit_user_event(author, user_event::Kind::Read(marker))?;
        Ok(Answer::room_changed(room))
    }

    /// Returns the new marker, or `None` if the marker was already that far. This runs for every
    /// reader of every message, so one statement both compares and writes.
    fn move_marker_forward(
        &self,
        user: UserId,
        room: RoomId,
        seq: u64,
    ) -> rusqlite::Result<Option<u64>> {
        // A missing row already means 0.
        if seq == 0 {
            return Ok(None);
        }
        let mut statement = self.connection.prepare_cached(
            "INSERT INTO read_markers (user, room, seq) VALUES (?1, ?2, ?3)
             ON CONFLICT (user, room) DO UPDATE SET seq = excluded.seq WHERE excluded.seq > seq",
        )?;
        let changed = statement.execute(params![user, room, Seq(seq)])?;
        Ok((changed > 0).then_some(seq))
    }

    /// The new marker, or `None` if it cannot move back.
    fn move_marker_back(
        &self,
        user: UserId,
        room: RoomId,
        seq: u64,
    ) -> rusqlite::Result<Option<u64>> {
        let seq = seq.max(self.joined_seq(user, room)?);
        if seq >= marker(self.connection, user, room)?.0 {
            return Ok(None);
        }
        self.set_read_marker(user, room, Seq(seq))?;
        Ok(Some(seq))
    }

    /// The `seq` of the author's latest join. The author must be a member.
    pub(super) fn joined_seq(&self, author: UserId, room: RoomId) -> rusqlite::Result<u64> {
        self.connection.row(
            "SELECT joined_seq FROM members WHERE room = ?1 AND user = ?2",
            params![room, author],
            |row| row.get(0).map(from_sql),
        )
    }

    /// Sets the marker, forwards or back. A new member's marker is set to the join event, so that
    /// earlier messages do not count as unread.
    pub(crate) fn set_read_marker(
        &self,
        user: UserId,
        room: RoomId,
        seq: Seq,
    ) -> rusqlite::Result<()> {
        self.connection.run(
            "INSERT INTO read_markers (user, room, seq) VALUES (?1, ?2, ?3)
             ON CONFLICT (user, room) DO UPDATE SET seq = excluded.seq",
            params![user, room, seq],
        )
    }

    pub(crate) fn delete_read_marker(&self, user: UserId, room: RoomId) -> rusqlite::Result<()> {
        self.connection.run(
            "DELETE FROM read_markers WHERE user = ?1 AND room = ?2",
            params![user, room],
        )
    }
}

pub(crate) fn marker(connection: &Connection, user: UserId, room: RoomId) -> rusqlite::Result<Seq> {
    let found: Option<i64> = connection.find_value(
        "SELECT seq FROM read_markers WHERE user = ?1 AND room = ?2",
        params![user, room],
    )?;
    Ok(Seq(found.map_or(0, from_sql)))
}

/// Whether the room's marker has not reached the message, and the user has not replied in its thread
/// since. A reply counts even if it was deleted later.
pub(crate) fn is_unread_and_unanswered(
    connection: &Connection,
    user: UserId,
    room: RoomId,
    message: Seq,
) -> rusqlite::Result<bool> {
    Ok(marker(connection, user, room)? < message
        && !connection.exists(
            "SELECT 1 FROM events m CROSS JOIN events a INDEXED BY replies_by_author
             WHERE m.room = ?1 AND m.seq = ?2 AND a.room = ?1 AND a.reply_to = ifnull(m.reply_to, m.seq)
               AND a.author = ?3 AND a.kind = 1 AND a.seq > ?2",
            params![room, message, user],
        )?)
}

/// Adds the marker and the unread counts to a room in the list of the user's rooms.
pub(crate) fn add_unread(
    connection: &Connection,
    user: UserId,
    room: &mut JoinedRoom,
) -> rusqlite::Result<()> {
    let mut read = marker(connection, user, RoomId(room.room))?;
    if read.0 < room.head {
        read = import_runs::skipped(connection, RoomId(room.room), read)?;
    }
    room.read_seq = read.0;
    if read.0 >= room.head {
        return Ok(());
    }
    let all = count(connection, user, room, true)?;
    (room.unread, room.unread_more, room.mentions) = (all.unread, all.unread_more, all.mentions);
    let has_replies = connection.exists(
        "SELECT 1 FROM thread_replies WHERE room = ?1 AND seq > ?2",
        params![to_sql(room.room), read],
    )?;
    if has_replies || all.mentions > 0 {
        let counts = count(connection, user, room, false)?;
        room.without_threads = (counts != all).then_some(counts);
    }
    Ok(())
}

/// Counts unread messages and mentions. `with_threads` includes the replies that appear only in
/// their threads, and the mentions that the user has answered.
fn count(
    connection: &Connection,
    user: UserId,
    room: &JoinedRoom,
    with_threads: bool,
) -> rusqlite::Result<UnreadCounts> {
    let (id, read) = (RoomId(room.room), Seq(room.read_seq));
    let (unread, unread_more) = unread_messages(connection, user, id, read, with_threads, true)?;
    let mentions = if room.kind() == RoomKind::Direct {
        // In a direct room, every message counts as a mention unless its author is blocked.
        if unread > 0 && has_blocks(connection, user)? {
            unread_messages(connection, user, id, read, with_threads, false)?.0
        } else {
            unread
        }
    } else {
        connection.value(
            COUNT_MENTIONS,
            params![id, read, user, limits::UNREAD_MAX, with_threads],
        )?
    };
    Ok(UnreadCounts {
        unread,
        unread_more,
        mentions,
    })
}

/// How many messages by others follow the marker, and whether there may be more. Reads an index that has only
/// messages, so edits and reactions cost nothing.
fn unread_messages(
    connection: &Connection,
    user: UserId,
    room: RoomId,
    read: Seq,
    with_threads: bool,
    with_blocked: bool,
) -> rusqlite::Result<(u32, bool)> {
    let mut statement = connection.prepare_cached(
        "SELECT CASE WHEN author = ?4 THEN 0
           WHEN NOT ?7 AND EXISTS (
             SELECT 1 FROM blocked_accounts b WHERE b.user = ?4 AND b.blocked = author) THEN 0
           WHEN ?5 THEN 1 ELSE NOT EXISTS (
           SELECT 1 FROM thread_replies r WHERE r.room = ?1 AND r.seq = events.seq) END
         FROM events INDEXED BY messages_by_room
         WHERE room = ?1 AND seq > ?2 AND seq < ?6 AND kind = 1 AND deleted = 0 ORDER BY seq LIMIT ?3",
    )?;
    let scanned_max = limits::UNREAD_MESSAGES_MAX;
    let (mut unread, mut scanned) = (0, 0);
    for (above, below) in import_runs::gaps(connection, room, read)? {
        let limit = scanned_max - scanned;
        let mut messages = statement.query(params![
            room,
            above,
            limit,
            user,
            with_threads,
            below,
            with_blocked
        ])?;
        while let Some(row) = messages.next()? {
            scanned += 1;
            unread += row.get::<_, u32>(0)?;
            if unread == limits::UNREAD_MAX {
                return Ok((unread, true));
            }
        }
    }
    Ok((unread, scanned == scanned_max))
}
