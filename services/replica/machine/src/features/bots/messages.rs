//! Pages through a room's messages as Slack's API does: by time, and without other events.
//!
//! Must hold: each message appears on exactly one page. A page examines a bounded number of messages, so it
//! can be short or empty even though more follow.

use std::collections::BTreeMap;

use prost::Message as _;
use proto::v1::read_messages_request::Which;
use proto::v1::{MessageKey, ReadMessagesRequest, ReadMessagesResponse, room_event};
use rusqlite::{Connection, Row, params};

use crate::features::bots::times::{Bound, Period, Place};
use crate::features::bots::{linked, mentions, times};
use crate::features::messages::streams;
use crate::limits;
use crate::model::error::{QueryError, StorageError};
use crate::model::ids::{RoomId, Seq, UserId, from_sql, to_sql_saturating};
use crate::model::room_kind;
use crate::shared::authorization::{joined_head, readable_head};
use crate::shared::reader::{Caller, Reader};
use crate::shared::validation::page_limit;
use crate::storage::sql::Sql as _;
use crate::storage::{event_rows, import_runs};

impl Reader {
    /// Reads messages. See `ReadMessagesRequest`.
    pub fn messages(
        &mut self,
        request: &ReadMessagesRequest,
    ) -> Result<ReadMessagesResponse, QueryError> {
        let (which, limit) = validate(request)?;
        let (user, room) = (UserId(request.user), RoomId(request.room));
        let view = self.read(|connection| {
            let head = match request.with_public_rooms {
                true => readable_head(connection, Caller::User(user), room)?,
                false => joined_head(connection, Caller::User(user), room)?,
            };
            let head = match head {
                Ok(head) => head,
                Err(refusal) => return Ok(Err(refusal.into())),
            };
            let bound = |bound| Bound::of(connection, (room, head), bound);
            let period = Period {
                oldest: request.oldest.map(bound).transpose()?,
                latest: request.latest.map(bound).transpose()?,
                inclusive: request.inclusive,
            };
            let mut page = Page::new(connection, room, limit)?;
            // Clamp the cursor to just above the room's newest `seq`, so that it fits into an SQL
            // parameter.
            let end = Seq(head.0 + 1);
            let cursor = (request.cursor > 0).then(|| Seq(request.cursor).min(end));
            match which {
                Which::One(key) => page.add_one(user, head, key)?,
                Which::InRoom(_) if request.oldest_first => {
                    page.add_oldest(period, head, cursor)?
                }
                Which::InRoom(_) => page.add_shown(period, cursor.unwrap_or(end))?,
                Which::Thread(key) => {
                    let Some(named) = times::find(connection, (room, head), key)? else {
                        return Ok(Err(QueryError::NotFound("message")));
                    };
                    page.add_thread(named.reply_to.unwrap_or(named.place.seq), period, cursor)?;
                }
                Which::Pinned(_) => page.add_pinned(cursor.unwrap_or(end))?,
            }
            for message in &mut page.response.messages {
                mentions::hide_unseen_mentions(connection, user, message)?;
            }
            Ok(Ok(page.response))
        })?;
        view.value
    }
}

fn validate(request: &ReadMessagesRequest) -> Result<(Which, usize), QueryError> {
    let (which, key) = match request.which {
        Some(which @ (Which::One(key) | Which::Thread(key))) => (which, Some(key)),
        Some(which @ (Which::InRoom(true) | Which::Pinned(true))) => (which, None),
        _ => {
            let why = "the `which` field is missing: specify one message, the room, a thread or pinned messages";
            return Err(QueryError::Invalid(why.to_owned()));
        }
    };
    let bounds = [request.oldest, request.latest].into_iter().flatten();
    let mut digits = (bounds.map(|bound| bound.seq_digits)).chain(key.map(|key| key.seq_digits));
    if let Some(wrong) = digits.find(|digits| u64::from(*digits) >= limits::TS_SEQ_MODULUS) {
        let why = format!("seq_digits is {wrong}, but must have at most six digits");
        return Err(QueryError::Invalid(why));
    }
    Ok(match which {
        Which::One(_) => (which, 1),
        _ => (which, page_limit(request.limit, limits::BOT_PAGE_MAX)?),
    })
}

struct Page<'c> {
    connection: &'c Connection,
    room: RoomId,
    limit: usize,
    bytes_count: usize,
    examined: usize,
    response: ReadMessagesResponse,
}

impl<'c> Page<'c> {
    fn new(connection: &'c Connection, room: RoomId, limit: usize) -> Result<Self, StorageError> {
        // The cluster room has no row before its first event.
        let kind = connection.find_value("SELECT kind FROM rooms WHERE id = ?1", [room])?;
        let response = ReadMessagesResponse {
            room_kind: room_kind::to_wire(kind.unwrap_or(room_kind::SYSTEM))?.into(),
            ..ReadMessagesResponse::default()
        };
        Ok(Self {
            connection,
            room,
            limit,
            bytes_count: 0,
            examined: 0,
            response,
        })
    }

    /// Adds a message. Returns `false` if the page is full, so that the message belongs to the next page.
    fn add(&mut self, seq: Seq) -> Result<bool, StorageError> {
        let messages = &mut self.response.messages;
        if messages.len() >= self.limit || self.bytes_count >= limits::PAGE_BYTES_MAX {
            return Ok(false);
        }
        let message = linked::current(self.connection, self.room, seq)?;
        let message = linked::with_root(self.connection, message)?;
        self.bytes_count += message.encoded_len();
        messages.push(message);
        Ok(true)
    }

    fn add_one(&mut self, user: UserId, head: Seq, key: MessageKey) -> Result<(), StorageError> {
        let named = times::find(self.connection, (self.room, head), key)?;
        let Some(seq) = named.filter(|one| !one.deleted).map(|one| one.place.seq) else {
            return Ok(());
        };
        self.add(seq)?;
        let mut events = self.response.messages.iter().flat_map(|one| &one.event);
        if events.any(|event| event.author == user.0) {
            self.response.stream = streams::of_message(self.connection, self.room, seq)?;
        }
        Ok(())
    }

    /// Adds the messages that the room shows within `period`, newest first. Timestamps are in order
    /// only within a *stretch*: a run of imported events, or the events between two such runs. So
    /// in each stretch, skip ahead to the period and stop at the first message that is too old.
    fn add_shown(&mut self, period: Period, mut below: Seq) -> Result<(), StorageError> {
        while self.examined < limits::BOT_EXAMINED_MAX {
            let Some((place, is_shown)) = self.message_below(below)? else {
                return Ok(());
            };
            below = if period.begins_after(place) {
                import_runs::ordered_from(self.connection, self.room, place.seq)?
            } else if period.ends_before(place) {
                self.first_after(period, place.seq)?
            } else if !is_shown || self.add(place.seq)? {
                place.seq
            } else {
                break;
            };
        }
        self.response.next = below.0;
        Ok(())
    }

    /// Binary search for the first `seq` in the stretch of `after` from which all messages are later than the
    /// period. The message at `after` is known to be later.
    fn first_after(&mut self, period: Period, mut after: Seq) -> Result<Seq, StorageError> {
        let mut low = import_runs::ordered_from(self.connection, self.room, after)?;
        while low < after {
            let above_middle = Seq(low.0.midpoint(after.0) + 1);
            match self.message_below(above_middle)? {
                Some((place, _)) if place.seq >= low && period.ends_before(place) => {
                    after = place.seq;
                }
                _ => low = above_middle,
            }
        }
        Ok(after)
    }

    /// Adds the messages that the room shows within `period`, oldest first. An import appends old
    /// messages to newer ones, so this merges the stretches by time. The cursor is the `seq` of the
    /// page's first message.
    fn add_oldest(
        &mut self,
        period: Period,
        head: Seq,
        cursor: Option<Seq>,
    ) -> Result<(), StorageError> {
        let mut start = None;
        if let Some(cursor) = cursor {
            start = match times::message_at(self.connection, self.room, cursor)? {
                Some(named) => Some(named.place),
                // The message has expired since the previous page.
                None => self.message_from(cursor, head)?.map(|(place, _)| place),
            };
            if start.is_none() {
                return Ok(());
            }
        }
        let is_early = |at_ms, seq| {
            let place = Place { at_ms, seq };
            period.begins_after(place) || Some(place) < start
        };
        // The next message of each stretch, with the last `seq` of that stretch.
        let mut next = BTreeMap::new();
        for (low, last) in import_runs::ordered_ranges(self.connection, self.room, head, is_early)?
        {
            let first = self.message_from(low, last)?;
            next.extend(first.map(|(place, is_shown)| (place, (is_shown, last))));
        }
        while let Some((place, (is_shown, last))) = next.pop_first()
            && !period.ends_before(place)
        {
            if self.examined >= limits::BOT_EXAMINED_MAX || is_shown && !self.add(place.seq)? {
                self.response.next = place.seq.0;
                break;
            }
            self.examined += 1;
            let following = self.message_from(Seq(place.seq.0 + 1), last)?;
            next.extend(following.map(|(place, is_shown)| (place, (is_shown, last))));
        }
        Ok(())
    }

    /// Like [`Self::message_below`], for the first message from `first` to `last`.
    fn message_from(&self, first: Seq, last: Seq) -> Result<Option<(Place, bool)>, StorageError> {
        let mut statement = self.connection.prepare_cached(
            "SELECT seq, ts, reply_to IS NULL, iif(reply_to IS NULL, x'', event)
             FROM events INDEXED BY messages_by_room
             WHERE room = ?1 AND seq BETWEEN ?2 AND ?3 AND kind = 1 AND deleted = 0
             ORDER BY seq LIMIT 1",
        )?;
        let mut found = statement.query(params![self.room, first, last])?;
        found.next()?.map(place_and_visibility).transpose()
    }

    /// The nearest undeleted message below `seq`, and whether it is shown in the room and not only in a
    /// thread.
    fn message_below(&mut self, seq: Seq) -> Result<Option<(Place, bool)>, StorageError> {
        self.examined += 1;
        let mut statement = self.connection.prepare_cached(
            "SELECT seq, ts, reply_to IS NULL, iif(reply_to IS NULL, x'', event)
             FROM events INDEXED BY messages_by_room
             WHERE room = ?1 AND seq < ?2 AND kind = 1 AND deleted = 0 ORDER BY seq DESC LIMIT 1",
        )?;
        let mut found = statement.query(params![self.room, seq])?;
        found.next()?.map(place_and_visibility).transpose()
    }

    fn add_thread(
        &mut self,
        root: Seq,
        period: Period,
        cursor: Option<Seq>,
    ) -> Result<(), StorageError> {
        if cursor.is_none() {
            self.add(root)?;
        }
        let mut above = cursor.unwrap_or(root);
        let mut statement = self.connection.prepare_cached(
            "SELECT seq, ts, deleted FROM events INDEXED BY events_by_target
             WHERE room = ?1 AND reply_to = ?2 AND kind = 1 AND seq > ?3 ORDER BY seq",
        )?;
        let mut replies = statement.query(params![self.room, root, above])?;
        for _ in 0..limits::BOT_EXAMINED_MAX {
            let Some(row) = replies.next()? else {
                return Ok(());
            };
            let place = place_of(row)?;
            let is_left_out =
                row.get(2)? || period.begins_after(place) || period.ends_before(place);
            if !is_left_out && !self.add(place.seq)? {
                break;
            }
            above = place.seq;
        }
        self.response.next = above.0;
        Ok(())
    }

    /// Adds the messages whose pin event has a `seq` below `below`, latest pin first.
    fn add_pinned(&mut self, mut below: Seq) -> Result<(), StorageError> {
        let pins: Vec<(i64, i64)> = self.connection.rows(
            "SELECT seq, pinned_seq FROM message_states
             WHERE room = ?1 AND pinned_seq < ?2 ORDER BY pinned_seq DESC LIMIT ?3",
            params![self.room, below, to_sql_saturating(self.limit as u64 + 1)],
            |row| Ok((row.get(0)?, row.get(1)?)),
        )?;
        for (seq, pin) in pins {
            if !self.add(Seq(from_sql(seq)))? {
                self.response.next = below.0;
                break;
            }
            below = Seq(from_sql(pin));
        }
        Ok(())
    }
}

/// Reads the columns `seq, ts`.
fn place_of(row: &Row<'_>) -> rusqlite::Result<Place> {
    let (seq, at_ms) = (Seq(from_sql(row.get(0)?)), from_sql(row.get(1)?));
    Ok(Place { at_ms, seq })
}

/// Reads the columns `seq, ts, reply_to IS NULL, event`.
fn place_and_visibility(row: &Row<'_>) -> Result<(Place, bool), StorageError> {
    let is_shown = row.get(2)?
        || matches!(event_rows::kind_of(row.get_ref(3)?)?,
                    Some(room_event::Kind::Message(reply)) if reply.also_in_room);
    Ok((place_of(row)?, is_shown))
}
