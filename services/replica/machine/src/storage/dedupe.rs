//! Stores the answers to commands, so that each `(author, cid)` takes effect once (claim C2 in
//! docs/consensus.md).
//!
//! **The first answer is final, even if it is an error.** Example: a gateway sends a message and times out,
//! so it sends the command again. The first copy is rejected with `not_member`, and the user joins the room.
//! If the second copy now took effect, a message that the user saw fail would appear, perhaps next to the
//! user's own second attempt. So a rejected cid stays rejected, and the user can safely send the same text
//! under a new cid. Clients reuse a cid only while they have no answer.
//!
//! A different message under a message's cid is an error (features/messages/retries.rs). Any other command
//! that reuses a cid gets the first answer.
//!
//! By default, answers are kept forever; a message's answer takes about 32 bytes. For two groups of commands
//! this would only fill the disk ([`Retention`]):
//!
//! - Commands that are harmless to repeat, such as moving a read marker forward or adding a chunk to a file.
//!   Nothing is stored, and a late copy is executed again.
//! - Frequent commands whose late copy could undo the next change, such as personal settings and moving a
//!   read marker back. The latest [`limits::RECENT_ANSWERS_MAX`] answers are stored.

use paxos::ids::Slot;
use proto::v1::{
    AccountCreated, Done, FileCreated, GroupCreated, InvitationCreated, MessageEvent,
    MessagePosted, RoomChanged, RoomEvent, outcome, room_event,
};
use rusqlite::{Connection, OptionalExtension as _, params};

use crate::limits;
use crate::model::applied::Answer;
use crate::model::error::StorageError;
use crate::model::ids::{EventId, RoomId, Seq, UserId, from_sql, to_sql};
use crate::model::refusal::CommandRefusal;
use crate::storage::sql::Sql as _;
use crate::storage::statements::HotStatements;
use crate::storage::{event_rows, packed_events};

/// Values of `dedupe.kind`. A number never changes its meaning.
mod kind {
    pub(super) const MESSAGE_POSTED: i64 = 1;
    pub(super) const ACCOUNT_CREATED: i64 = 2;
    pub(super) const DONE: i64 = 3;
    pub(super) const ROOM_CHANGED: i64 = 4;
    pub(super) const REFUSAL: i64 = 5;
    // 6 is reserved.
    pub(super) const MESSAGE_PACKED: i64 = 7;
    pub(super) const INVITATION_CREATED: i64 = 40;
    pub(super) const FILE_CREATED: i64 = 41;
    pub(super) const GROUP_CREATED: i64 = 90;
}

/// How long the answer to a command is stored.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Retention {
    Forever,
    /// Until the author has [`limits::RECENT_ANSWERS_MAX`] newer answers with this retention.
    Recent,
    /// Not stored, because executing the command again changes nothing.
    None,
}

/// The result of a command when it was first applied.
#[derive(Debug)]
pub(crate) struct FirstAnswer {
    pub(crate) slot: Slot,
    pub(crate) result: outcome::Result,
    /// The message that the command posted. Edits do not change it, but a deletion erases its content.
    pub(crate) message: Option<MessageEvent>,
}

impl FirstAnswer {
    pub(crate) fn is_deleted(&self) -> bool {
        self.message.as_ref().is_some_and(|message| message.deleted)
    }
}

/// The first answer to a command, if there is one.
pub(crate) fn find_answer<'a>(
    connection: &'a Connection,
    statements: &mut HotStatements<'a>,
    cid: &[u8],
    author: UserId,
) -> Result<Option<FirstAnswer>, StorageError> {
    let row: Option<(i64, i64, Option<i64>)> = statements
        .find_answer
        .prepared(
            connection,
            "SELECT kind, place, number FROM dedupe WHERE cid = ?1 AND author = ?2",
        )?
        .query_row(params![cid, author], |row| {
            Ok((row.get(0)?, row.get(1)?, row.get(2)?))
        })
        .optional()?;
    let Some((kind, place, number)) = row else {
        return Ok(None);
    };
    let number = number.map(from_sql);
    let result = match (kind, number) {
        (kind::MESSAGE_POSTED, None) => {
            let query = format!("{} WHERE e.eid = ?1", event_rows::ROOM_EVENT_COLUMNS);
            let row =
                connection.find_row(&query, [place], |row| Ok(event_rows::room_event(row)))?;
            return message_posted(row.transpose()?.as_ref(), place).map(Some);
        }
        (kind::MESSAGE_PACKED, Some(room)) => {
            let mut packed = packed_events::Finder::default();
            let event = packed.find(connection, RoomId(room), Seq(from_sql(place)))?;
            return message_posted(event, place).map(Some);
        }
        (kind::ACCOUNT_CREATED, Some(user)) => {
            // Differs from the original answer if a later command of the same batch renamed the account.
            let created = EventId::last_of(Slot(from_sql(place)));
            let name = event_rows::name_at(connection, UserId(user), created)?;
            outcome::Result::AccountCreated(AccountCreated { user, name })
        }
        (kind::DONE, None) => outcome::Result::Done(Done {}),
        (kind::ROOM_CHANGED, Some(room)) => outcome::Result::RoomChanged(RoomChanged { room }),
        (kind::INVITATION_CREATED, Some(invitation)) => {
            outcome::Result::InvitationCreated(InvitationCreated { invitation })
        }
        (kind::FILE_CREATED, Some(file)) => outcome::Result::FileCreated(FileCreated { file }),
        (kind::GROUP_CREATED, Some(group)) => outcome::Result::GroupCreated(GroupCreated { group }),
        (kind::REFUSAL, Some(number)) => {
            let refusal = CommandRefusal::from_number(number)
                .ok_or_else(|| StorageError::Damaged(format!("unknown refusal {number}")))?;
            outcome::Result::Refusal(refusal.to_wire())
        }
        other => {
            return Err(StorageError::Damaged(format!(
                "unknown answer {other:?} in dedupe"
            )));
        }
    };
    Ok(Some(FirstAnswer {
        slot: Slot(from_sql(place)),
        result,
        message: None,
    }))
}

/// Stores the answer "posted as `event`" before the message is posted. Returns `false` if the
/// command already has an answer. Nearly all messages are new and succeed, so this saves one table
/// lookup. If the message is then rejected, the caller must call [`delete_answer`].
pub(crate) fn store_expected<'a>(
    connection: &'a Connection,
    statements: &mut HotStatements<'a>,
    cid: &[u8],
    author: UserId,
    event: EventId,
) -> rusqlite::Result<bool> {
    let stored = statements
        .store_expected
        .prepared(
            connection,
            "INSERT INTO dedupe (cid, author, kind, place) VALUES (?1, ?2, ?3, ?4)
             ON CONFLICT DO NOTHING",
        )?
        .execute(params![cid, author, kind::MESSAGE_POSTED, event.to_sql()])?;
    Ok(stored > 0)
}

pub(crate) fn delete_answer(
    connection: &Connection,
    cid: &[u8],
    author: UserId,
) -> rusqlite::Result<()> {
    connection.run(
        "DELETE FROM dedupe WHERE cid = ?1 AND author = ?2",
        params![cid, author],
    )
}

pub(crate) fn store_answer<'a>(
    connection: &'a Connection,
    statements: &mut HotStatements<'a>,
    cid: &[u8],
    author: UserId,
    slot: Slot,
    answer: &Answer,
) -> Result<(), StorageError> {
    let at_slot = to_sql(slot.0);
    let (kind, place, number) = match (&answer.result, answer.event) {
        (outcome::Result::MessagePosted(_), Some(event)) => {
            assert_eq!(
                event.slot(),
                slot,
                "a message's event belongs to the applied slot"
            );
            (kind::MESSAGE_POSTED, event.to_sql(), None)
        }
        (outcome::Result::AccountCreated(created), None) => {
            (kind::ACCOUNT_CREATED, at_slot, Some(created.user))
        }
        (outcome::Result::Done(_), None) => (kind::DONE, at_slot, None),
        (outcome::Result::RoomChanged(changed), None) => {
            (kind::ROOM_CHANGED, at_slot, Some(changed.room))
        }
        (outcome::Result::InvitationCreated(created), None) => {
            (kind::INVITATION_CREATED, at_slot, Some(created.invitation))
        }
        (outcome::Result::GroupCreated(created), None) => {
            (kind::GROUP_CREATED, at_slot, Some(created.group))
        }
        (outcome::Result::FileCreated(created), None) => {
            (kind::FILE_CREATED, at_slot, Some(created.file))
        }
        other => unreachable!("no command answers {other:?}"),
    };
    insert(connection, statements, cid, author, (kind, place, number))
}

pub(crate) fn store_refusal<'a>(
    connection: &'a Connection,
    statements: &mut HotStatements<'a>,
    cid: &[u8],
    author: UserId,
    slot: Slot,
    refusal: CommandRefusal,
) -> Result<(), StorageError> {
    insert(
        connection,
        statements,
        cid,
        author,
        (kind::REFUSAL, to_sql(slot.0), Some(refusal.number())),
    )
}

/// Records an answer as one of the author's recent ones, and deletes the oldest if there are too
/// many. `command`: the command's position in the log.
pub(crate) fn evict_older_answers(
    connection: &Connection,
    cid: &[u8],
    author: UserId,
    command: EventId,
) -> rusqlite::Result<()> {
    connection.run(
        "INSERT INTO recent_answers (author, place, cid) VALUES (?1, ?2, ?3)",
        params![author, command.to_sql(), cid],
    )?;
    let surplus: Vec<(i64, Vec<u8>)> = connection.rows(
        "SELECT place, cid FROM recent_answers WHERE author = ?1
         ORDER BY place DESC LIMIT -1 OFFSET ?2",
        params![author, limits::RECENT_ANSWERS_MAX as i64],
        |row| Ok((row.get(0)?, row.get(1)?)),
    )?;
    for (place, cid) in surplus {
        delete_answer(connection, &cid, author)?;
        connection.run(
            "DELETE FROM recent_answers WHERE author = ?1 AND place = ?2",
            params![author, place],
        )?;
    }
    Ok(())
}

fn insert<'a>(
    connection: &'a Connection,
    statements: &mut HotStatements<'a>,
    cid: &[u8],
    author: UserId,
    (kind, place, number): (i64, i64, Option<u64>),
) -> Result<(), StorageError> {
    statements
        .store_answer
        .prepared(
            connection,
            "INSERT INTO dedupe (cid, author, kind, place, number) VALUES (?1, ?2, ?3, ?4, ?5)",
        )?
        .execute(params![
            cid,
            to_sql(author.0),
            kind,
            place,
            number.map(to_sql)
        ])?;
    Ok(())
}

/// Points a message's stored answer at its room and `seq`, because a packed event cannot be found by `eid`.
pub(crate) fn note_packed(
    connection: &Connection,
    cid: &[u8],
    id: EventId,
    message: &RoomEvent,
) -> rusqlite::Result<()> {
    // Also match author 0: a gateway sends the commands for reminders and scheduled messages.
    connection.run(
        "UPDATE dedupe SET kind = ?4, place = ?5, number = ?6
         WHERE cid = ?1 AND author IN (?2, 0) AND place = ?3 AND kind = 1",
        params![
            cid,
            UserId(message.author),
            id.to_sql(),
            kind::MESSAGE_PACKED,
            Seq(message.seq),
            RoomId(message.room)
        ],
    )
}

fn message_posted(
    event: Option<&(EventId, RoomEvent)>,
    place: i64,
) -> Result<FirstAnswer, StorageError> {
    let Some((
        id,
        posted @ RoomEvent {
            kind: Some(room_event::Kind::Message(message)),
            ..
        },
    )) = event
    else {
        return Err(StorageError::Damaged(format!(
            "the message {place} is missing, but its command has an answer"
        )));
    };
    Ok(FirstAnswer {
        slot: id.slot(),
        message: Some(message.clone()),
        result: outcome::Result::MessagePosted(MessagePosted {
            room: posted.room,
            seq: posted.seq,
            msg_no: message.msg_no,
            timestamp_ms: posted.timestamp_ms,
        }),
    })
}
