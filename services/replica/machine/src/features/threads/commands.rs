//! Updates the followers of threads, and their read markers: how far each user has read a thread.
//!
//! A thread gets its followers with its first reply under [`Rule::THREAD_MARKERS`]: the users who wrote in it
//! or are mentioned in it by name, and in a direct room all members, unless they have unfollowed the thread.
//! From then on, a user starts following only by replying, by being mentioned by name in a new reply, or by a
//! command. A new follower starts with the earlier replies read.
//!
//! Must hold: unread counts are computed at each read and never stored (claim C5 in
//! docs/consensus.md). The flag `has_news` only tells which threads have unread replies to count
//! when a client connects, and [`require_true_news`] verifies it. Tests:
//! tests/suite/features/threads.rs.
//!
//! [`Rule::THREAD_MARKERS`]: crate::model::rules::Rule::THREAD_MARKERS

use std::collections::BTreeSet;

use proto::v1::{FollowThread, MarkRead, MarkRoomsRead, MarkThreadRead, user_event};
use rusqlite::{Connection, params};

use crate::features::threads::thread_states::{Marker, ThreadId, add_followers, with_news};
use crate::limits;
use crate::model::applied::Answer;
use crate::model::error::{CommandError, StorageError};
use crate::model::ids::{RoomId, Seq, UserId, from_sql, to_sql};
use crate::model::refusal::CommandRefusal;
use crate::shared::context::Context;
use crate::storage::sql::Sql as _;

/// A reply that has just been emitted.
pub(crate) struct Reply<'a> {
    pub(crate) seq: Seq,
    pub(crate) author: UserId,
    pub(crate) mentioned: &'a [u64],
    pub(crate) thread_only: bool,
}

impl Context<'_> {
    /// Updates a thread's followers and their unread flags, and lists the followers in the reply's effect.
    /// Must run before the reply is counted in `message_states`.
    pub(crate) fn add_to_thread(
        &mut self,
        id: ThreadId,
        reply: &Reply<'_>,
    ) -> Result<(), StorageError> {
        let (connection, ThreadId { room, thread }) = (self.connection, id);
        let earlier = Seq(reply.seq.0 - 1);
        if !id.has_stored_followers(connection)? {
            store_participants(connection, id, earlier)?;
        }
        // `mentioned` may contain `WHOLE_ROOM`. That id is not a member, so it inserts no row.
        for user in reply.mentioned.iter().chain([&reply.author.0]) {
            connection.run(
                "INSERT INTO thread_markers (user, room, thread, seq, following, has_news)
                 SELECT user, room, ?3, ?4, 1, 0 FROM members WHERE room = ?2 AND user = ?1
                 ON CONFLICT (user, room, thread) DO UPDATE
                 SET seq = excluded.seq, following = 1 WHERE following = 0",
                params![to_sql(*user), room, thread, earlier],
            )?;
        }
        // Mark the reply as read for its author, unless the author has unread replies in the
        // thread: an integration or a scheduled message replies without reading the thread.
        connection.run(
            "UPDATE thread_markers SET seq = ?4
             WHERE user = ?1 AND room = ?2 AND thread = ?3 AND has_news = 0",
            params![reply.author, room, thread, reply.seq],
        )?;
        if reply.thread_only {
            connection.run(
                "INSERT INTO thread_replies (room, seq, thread, author) VALUES (?1, ?2, ?3, ?4)",
                params![room, reply.seq, thread, reply.author],
            )?;
            connection.run(
                "UPDATE thread_markers INDEXED BY followers_by_thread SET has_news = 1
                 WHERE room = ?1 AND thread = ?2 AND following = 1 AND has_news = 0 AND user <> ?3",
                params![room, thread, reply.author],
            )?;
        }
        // Search backwards for the reply's effect, because other events may have been emitted after it.
        for effect in self.effects.iter_mut().rev() {
            if let Some(proto::v1::effect::Kind::Room(event)) = &mut effect.kind
                && (event.room, event.seq) == (room.0, reply.seq.0)
            {
                add_followers(connection, event)?;
                break;
            }
        }
        Ok(())
    }

    /// Makes the participants of a thread without stored followers follow it, with everything marked as read.
    pub(crate) fn store_first_followers(&self, id: ThreadId) -> rusqlite::Result<()> {
        store_participants(self.connection, id, id.last_seq(self.connection)?)
    }

    /// Removes a deleted reply from its followers' unread replies. Does nothing for other messages.
    pub(crate) fn remove_from_thread(&self, room: RoomId, reply: Seq) -> rusqlite::Result<()> {
        let Some(ThreadId { thread, .. }) = ThreadId::of_reply(self.connection, room, reply)?
        else {
            return Ok(());
        };
        self.connection.run(
            "DELETE FROM thread_replies WHERE room = ?1 AND seq = ?2",
            params![room, reply],
        )?;
        self.connection.run(
            "UPDATE thread_markers INDEXED BY followers_by_thread SET has_news = 0
             WHERE room = ?1 AND thread = ?2 AND following = 1 AND has_news = 1 AND NOT EXISTS (
               SELECT 1 FROM thread_replies r INDEXED BY replies_by_thread
               WHERE r.room = ?1 AND r.thread = ?2 AND r.seq > thread_markers.seq
                 AND r.author <> thread_markers.user)",
            params![room, thread],
        )
    }

    pub(crate) fn mark_thread_read(
        &mut self,
        author: UserId,
        command: MarkThreadRead,
    ) -> Result<Answer, CommandError> {
        let id = self.permitted_thread(author, command.room, command.thread)?;
        let stored = id.stored_marker(self.connection, author)?;
        let last = id.last_seq(self.connection)?;
        let marker = if command.unread {
            let before = stored.filter(|marker| marker.following);
            let wanted = command.seq.max(self.joined_seq(author, id.room)?);
            // Marking a thread as unread also follows it, because only followed threads show unread replies.
            Marker {
                seq: before.map_or(last, |marker| marker.seq).min(Seq(wanted)),
                following: true,
            }
        } else {
            let before = stored.map_or(id.thread, |marker| marker.seq);
            Marker {
                seq: Seq(command.seq).min(last).max(before),
                following: id.is_followed_by(self.connection, author)?,
            }
        };
        self.change_thread_marker(author, id, stored, marker)
    }

    /// Marks the newest unread threads of a room as read.
    pub(crate) fn mark_threads_read(
        &mut self,
        user: UserId,
        room: RoomId,
    ) -> Result<(), CommandError> {
        let threads = with_news(self.connection, user, room)?;
        for (id, stored) in threads.into_iter().take(limits::HIDDEN_THREADS_MAX) {
            let seq = id.last_seq(self.connection)?.max(stored.seq);
            self.change_thread_marker(user, id, Some(stored), Marker { seq, ..stored })?;
        }
        Ok(())
    }

    /// Stops at the limit of events per command, and then answers with the room at which to continue.
    pub(crate) fn mark_rooms_read(
        &mut self,
        author: UserId,
        command: &MarkRoomsRead,
    ) -> Result<Answer, CommandError> {
        let effects_max = self.effects.len() + limits::COMMAND_EFFECTS_MAX;
        for (index, wanted) in command.rooms.iter().enumerate() {
            let room = RoomId(wanted.room);
            if index == limits::MARKED_ROOMS_MAX || self.effects.len() == effects_max {
                return Ok(Answer::room_changed(room));
            }
            // The user may have left the room since the client made its list.
            if !self.cache.is_member(self.connection, room, author)? {
                continue;
            }
            let seq = Seq(wanted
                .seq
                .min(self.cache.known_room(self.connection, room)?.head));
            let marker = MarkRead {
                room: room.0,
                seq: seq.0,
                unread: false,
            };
            self.mark_read(author, &marker)?;
            while let Some((id, stored)) = first_unread_before(self.connection, author, room, seq)?
            {
                if self.effects.len() == effects_max {
                    return Ok(Answer::room_changed(room));
                }
                self.change_thread_marker(author, id, Some(stored), Marker { seq, ..stored })?;
            }
        }
        Ok(Answer::done())
    }

    pub(crate) fn follow_thread(
        &mut self,
        author: UserId,
        command: FollowThread,
    ) -> Result<Answer, CommandError> {
        let id = self.permitted_thread(author, command.room, command.thread)?;
        let stored = id.stored_marker(self.connection, author)?;
        let following = command.following;
        let seq = match stored {
            Some(marker) if marker.following || !following => marker.seq,
            _ => id.last_seq(self.connection)?,
        };
        self.change_thread_marker(author, id, stored, Marker { seq, following })
    }

    pub(crate) fn delete_thread_markers(&self, user: UserId, room: RoomId) -> rusqlite::Result<()> {
        self.connection.run(
            "DELETE FROM thread_markers WHERE user = ?1 AND room = ?2",
            params![user, room],
        )
    }

    /// The thread that a command refers to, if the author may use the command in its room. The
    /// thread's first message may be deleted, since replies can still be unread.
    fn permitted_thread(
        &mut self,
        author: UserId,
        room: u64,
        thread: u64,
    ) -> Result<ThreadId, CommandError> {
        let (room, thread) = (self.permitted_room(author, room)?, Seq(thread));
        if !self.is_message(room, thread)? {
            return Err(CommandRefusal::NoSuchMessage.into());
        }
        Ok(ThreadId { room, thread })
    }

    /// Stores the marker if it has changed, and notifies the user's devices.
    fn change_thread_marker(
        &mut self,
        user: UserId,
        id: ThreadId,
        stored: Option<Marker>,
        marker: Marker,
    ) -> Result<Answer, CommandError> {
        if stored == Some(marker) {
            return Ok(Answer::room_changed(id.room));
        }
        self.connection.run(
            "INSERT OR REPLACE INTO thread_markers (user, room, thread, seq, following, has_news)
             VALUES (?1, ?2, ?3, ?4, ?5, ?5 AND EXISTS (
               SELECT 1 FROM thread_replies INDEXED BY replies_by_thread
               WHERE room = ?2 AND thread = ?3 AND seq > ?4 AND author <> ?1))",
            params![user, id.room, id.thread, marker.seq, marker.following],
        )?;
        let head = Seq(self.cache.known_room(self.connection, id.room)?.head);
        let state = id.count(self.connection, user, marker, head)?;
        self.emit_user_event(user, user_event::Kind::Thread(state))?;
        Ok(Answer::room_changed(id.room))
    }
}

/// A followed thread with unread replies whose marker is below `seq`.
fn first_unread_before(
    connection: &Connection,
    user: UserId,
    room: RoomId,
    seq: Seq,
) -> rusqlite::Result<Option<(ThreadId, Marker)>> {
    connection.find_row(
        "SELECT thread, seq FROM thread_markers INDEXED BY threads_with_news
         WHERE user = ?1 AND room = ?2 AND has_news = 1 AND seq < ?3 ORDER BY thread LIMIT 1",
        params![user, room, seq],
        |row| {
            let (thread, seq) = (Seq(from_sql(row.get(0)?)), Seq(from_sql(row.get(1)?)));
            let following = true;
            Ok((ThreadId { room, thread }, Marker { seq, following }))
        },
    )
}

fn store_participants(connection: &Connection, id: ThreadId, read: Seq) -> rusqlite::Result<()> {
    for user in participants(connection, id)? {
        store_follower(connection, id, user, read)?;
    }
    Ok(())
}

/// Makes a member follow the thread, unless that user has a marker in it already.
pub(crate) fn store_follower(
    connection: &Connection,
    id: ThreadId,
    user: UserId,
    read: Seq,
) -> rusqlite::Result<()> {
    connection.run(
        "INSERT OR IGNORE INTO thread_markers (user, room, thread, seq, following, has_news)
         SELECT user, room, ?3, ?4, 1, 0 FROM members WHERE room = ?2 AND user = ?1",
        params![user, id.room, id.thread, read],
    )
}

/// The implicit followers of a thread that has no stored followers yet, as in
/// [`ThreadId::is_followed_by`]. It reads all replies, but is needed only until the followers are
/// stored.
fn participants(connection: &Connection, id: ThreadId) -> rusqlite::Result<BTreeSet<UserId>> {
    let mut users = BTreeSet::new();
    for query in [
        "SELECT author FROM events WHERE room = ?1 AND seq = ?2",
        "SELECT user FROM mentions WHERE room = ?1 AND seq = ?2",
        "SELECT author FROM events WHERE room = ?1 AND reply_to = ?2 AND kind = 1",
        "SELECT m.user FROM events e CROSS JOIN mentions m ON m.room = e.room AND m.seq = e.seq
         WHERE e.room = ?1 AND e.reply_to = ?2 AND e.kind = 1",
    ] {
        users.extend(connection.rows(query, params![id.room, id.thread], user_of)?);
    }
    if id.is_in_direct_room(connection)? {
        let members = "SELECT user FROM members WHERE room = ?1";
        users.extend(connection.rows(members, [id.room], user_of)?);
    }
    Ok(users)
}

fn user_of(row: &rusqlite::Row<'_>) -> rusqlite::Result<UserId> {
    Ok(UserId(from_sql(row.get(0)?)))
}

/// Checks that each marker's `has_news` flag is set exactly if its user follows the thread and has
/// unread replies there.
pub(crate) fn require_true_news(connection: &Connection) -> Result<(), StorageError> {
    let wrong: Option<(i64, i64, i64)> = connection.find_row(
        "SELECT k.user, k.room, k.thread FROM thread_markers k
         WHERE k.has_news <> (k.following AND EXISTS (
           SELECT 1 FROM thread_replies r INDEXED BY replies_by_thread
           WHERE r.room = k.room AND r.thread = k.thread AND r.seq > k.seq AND r.author <> k.user))",
        [],
        |row| Ok((row.get(0)?, row.get(1)?, row.get(2)?)),
    )?;
    match wrong {
        None => Ok(()),
        Some((user, room, thread)) => Err(StorageError::Damaged(format!(
            "the marker of user {user} in thread {thread} of room {room} contradicts its replies"
        ))),
    }
}
