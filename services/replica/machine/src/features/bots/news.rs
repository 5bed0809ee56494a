//! A bot's event feed ("news"): the events of all its rooms, in log order.
//!
//! Nothing is queued for a bot. Its position in the feed is an event id (`eid`), and later events
//! are read from the history. The log of a restored cluster continues after the slot of its backup,
//! so a stored position stays valid.
//!
//! Must hold: paging from any position returns each event once, and only from rooms that the user
//! is in at the time of reading. The feed also reports new accounts and changed rooms
//! (directory.rs). These items can concern other rooms, but contain only ids.

use std::collections::BTreeMap;

use paxos::ids::Slot;
use prost::Message as _;
use proto::v1::{
    LinkedEvent, ListNewsRequest, ListNewsResponse, NewsItem, RoomEvent, room_event::Kind,
};
use rusqlite::{Connection, params};

use crate::features::bots::linked::{known_event, link, with_root};
use crate::features::bots::mentions::hide_unseen_mentions;
use crate::features::bots::{directory, queries, rows};
use crate::features::messages::message_states;
use crate::limits;
use crate::model::error::{QueryError, StorageError};
use crate::model::ids::{RoomId, Seq, UserId, from_sql, to_sql_saturating};
use crate::model::roles::Role;
use crate::model::room_kind;
use crate::permissions::bot_admins::is_suspended;
use crate::permissions::{Read, reader_role};
use crate::shared::reader::Reader;
use crate::shared::validation::page_limit;
use crate::storage::event_kind::room_event_kind;
use crate::storage::import_runs;
use crate::storage::sql::Sql as _;

/// The rooms of a user, each with the `seq` of the user's latest join.
type Joined = BTreeMap<RoomId, Seq>;

impl Reader {
    /// Reads a page of the feed. See `ListNewsRequest`.
    pub fn news(&mut self, request: &ListNewsRequest) -> Result<ListNewsResponse, QueryError> {
        let limit = page_limit(request.limit, limits::BOT_PAGE_MAX)?;
        let user = UserId(request.user);
        let view = self.read(|connection| {
            let Some(role) = reader_role(connection, user, Read::Search)? else {
                return Ok(None);
            };
            if is_suspended(connection, user)? {
                return Ok(None);
            }
            let joined = connection.rows(
                "SELECT m.room, m.joined_seq FROM members m CROSS JOIN rooms r ON r.id = m.room
                 WHERE m.user = ?1 AND r.name_folded NOT LIKE '+!%'",
                [user],
                |row| Ok((RoomId(from_sql(row.get(0)?)), Seq(from_sql(row.get(1)?)))),
            )?;
            let joined: Joined = joined.into_iter().collect();
            let access = directory::Access::of(connection, user, role)?;
            let mut page = match request.after {
                Some(after) if access.is_some() || !joined.is_empty() => {
                    examine(connection, &joined, access, after, request.since_ms, limit)?
                }
                _ => ListNewsResponse::default(),
            };
            for item in &mut page.items {
                for linked in item.event.iter_mut().chain(&mut item.target) {
                    hide_unseen_mentions(connection, user, linked)?;
                }
            }
            if !page.more {
                let after = request.after.unwrap_or_default();
                page.through = rows::newest_position(connection)?.max(after);
            }
            page.has_directory = access.is_some();
            page.rooms = joined.keys().map(|room| room.0).collect();
            if role == Role::Bot {
                page.bot = Some(queries::without_tickets(rows::state(connection, user)?));
            }
            Ok(Some(page))
        })?;
        view.value.ok_or(QueryError::NotFound("person"))
    }
}

/// Builds a page from the events after the position `after`. Stops at a page limit or at the last
/// event.
fn examine(
    connection: &Connection,
    joined: &Joined,
    access: Option<directory::Access>,
    after: u64,
    since_ms: u64,
    limit: usize,
) -> Result<ListNewsResponse, StorageError> {
    let mut statement = connection.prepare_cached(
        "SELECT eid, room, seq, ts, kind, author FROM events WHERE eid > ?1 ORDER BY eid",
    )?;
    let mut events = statement.query([to_sql_saturating(after)])?;
    let mut page = ListNewsResponse::default();
    let (mut examined, mut bytes_count) = (0, 0);
    while let Some(row) = events.next()? {
        if page.items.len() >= limit
            || bytes_count >= limits::PAGE_BYTES_MAX
            || examined >= limits::BOT_EXAMINED_MAX
        {
            page.more = true;
            break;
        }
        examined += 1;
        page.through = from_sql(row.get(0)?);
        let (room, seq) = (RoomId(from_sql(row.get(1)?)), Seq(from_sql(row.get(2)?)));
        let is_old = from_sql(row.get(3)?) < since_ms;
        let was_member = joined.get(&room).is_some_and(|joined| seq >= *joined);
        let change = match access {
            Some(access) if !is_old => directory::change(connection, access, row, was_member)?,
            _ => None,
        };
        let is_skipped =
            !was_member || is_old && page.too_old || import_runs::contain(connection, room, seq)?;
        let news = match is_skipped {
            true => None,
            false => news_at(connection, room, seq)?,
        };
        let mut item = match news {
            Some(_) if is_old => {
                page.too_old = true;
                continue;
            }
            Some((event, target)) => item(connection, event, target)?,
            None if change.is_some() => NewsItem::default(),
            None => continue,
        };
        (item.position, item.change) = (page.through, change);
        bytes_count += item.encoded_len();
        page.items.push(item);
    }
    Ok(page)
}

/// The event at `seq`, and the message that it changes, if any. `None` if bots are not told about
/// this event.
fn news_at(
    connection: &Connection,
    room: RoomId,
    seq: Seq,
) -> Result<Option<(RoomEvent, Option<RoomEvent>)>, StorageError> {
    let is_deleted =
        |event: &RoomEvent| matches!(&event.kind, Some(Kind::Message(one)) if one.deleted);
    let event = known_event(connection, room, seq)?;
    let target = match &event.kind {
        Some(Kind::Message(message)) if !message.deleted => None,
        Some(Kind::Joined(_) | Kind::Added(_) | Kind::Left(_) | Kind::Removed(_)) => None,
        Some(Kind::Topic(topic)) if topic.controls.is_none() && !topic.made_private => None,
        Some(Kind::Edited(edited)) => Some(edited.target),
        Some(Kind::Deleted(deleted)) if deleted.expired.is_empty() => Some(deleted.target),
        // A reaction event without an emoji only signals another change, such as new link previews.
        Some(Kind::ReactionAdded(one) | Kind::ReactionRemoved(one)) if !one.emoji.is_empty() => {
            Some(one.target)
        }
        _ => return Ok(None),
    };
    let target = target.map(|seq| known_event(connection, room, Seq(seq)));
    let target = target.transpose()?;
    let is_deletion = matches!(event.kind, Some(Kind::Deleted(_)));
    Ok((is_deletion || !target.as_ref().is_some_and(is_deleted)).then_some((event, target)))
}

fn item(
    connection: &Connection,
    mut event: RoomEvent,
    target: Option<RoomEvent>,
) -> Result<NewsItem, StorageError> {
    let (kind, members) = connection.row(
        "SELECT kind, members FROM rooms WHERE id = ?1",
        [RoomId(event.room)],
        |row| Ok((row.get(0)?, from_sql(row.get(1)?))),
    )?;
    let (seq, written) = (Seq(event.seq), Slot(event.slot));
    let target = target.map(|message| as_before(connection, message, seq));
    message_states::add_mentions(connection, &mut event)?;
    Ok(NewsItem {
        room_kind: room_kind::to_wire(kind)?.into(),
        members,
        event: Some(with_root(connection, link(connection, event, written)?)?),

        target: target.transpose()?,
        ..NewsItem::default()
    })
}

/// The message with the text that it had before the event `change`.
fn as_before(
    connection: &Connection,
    mut message: RoomEvent,
    change: Seq,
) -> Result<LinkedEvent, StorageError> {
    let (room, mut written) = (RoomId(message.room), message.slot);
    let edit: Option<i64> = connection.find_value(
        "SELECT seq FROM events INDEXED BY events_by_target
         WHERE room = ?1 AND reply_to = ?2 AND kind = ?3 AND seq < ?4 ORDER BY seq DESC LIMIT 1",
        params![room, Seq(message.seq), room_event_kind::EDITED, change],
    )?;
    if let Some(edit) = edit {
        let edit = known_event(connection, room, Seq(from_sql(edit)))?;
        if let (Some(Kind::Message(first)), Some(Kind::Edited(edited))) =
            (&mut message.kind, edit.kind)
        {
            (first.body, first.blocks, written) = (edited.body, edited.blocks, edit.slot);
        }
    }
    with_root(connection, link(connection, message, Slot(written))?)
}
