//! The messages that mention a user, in all rooms. Tests: tests/suite/features/activity.rs.

use proto::v1::{ListMentionsResponse, SearchHit, SnippetPiece, room_event};
use rusqlite::{Connection, params};

use crate::features::activity::newest::{Entry, List, Newest, rooms_of};
use crate::features::mentions::parse::{name_ends, signs};
use crate::features::mentions::rows::WHOLE_ROOM;
use crate::features::messages::message_states::{add_current_state, add_large_mentions};
use crate::features::read_markers;
use crate::features::threads::thread_states::ThreadId;
use crate::limits;
use crate::model::error::{Error, StorageError};
use crate::model::fold::{fold_for_search, fold_name};
use crate::model::ids::{RoomId, Seq, UserId, from_sql, to_sql, to_sql_saturating};
use crate::names::is_keyword;
use crate::permissions::{Read, reader_role};
use crate::shared::blocking::is_silenced;
use crate::shared::reader::{Caller, Reader, View};
use crate::storage::lookup;
use crate::storage::sql::Sql as _;

const LISTED: &str =
    "SELECT e.eid, m.seq FROM mentions m CROSS JOIN events e ON e.room = m.room AND e.seq = m.seq
     WHERE m.user = ?1 AND m.room = ?2 AND m.seq < ?3 ORDER BY m.seq DESC LIMIT 1";
const IN_AUDIENCE: &str =
    "SELECT e.eid, m.seq FROM mention_blocks m CROSS JOIN events e ON e.room = m.room AND e.seq = m.seq
     WHERE m.block = ?1 >> 6 AND m.room = ?2 AND m.seq < ?3 AND m.bits >> (?1 & 63) & 1
     ORDER BY m.seq DESC LIMIT 1";

/// One list of mentions in a room. `query` selects the mentions of one user, or of the whole room.
struct InRoom<'r> {
    room: RoomId,
    name: &'r str,
    query: &'static str,
    mentioned: u64,
}

impl List for InRoom<'_> {
    fn room(&self) -> RoomId {
        self.room
    }

    fn entry_below(&self, connection: &Connection, seq: i64) -> rusqlite::Result<Option<Entry>> {
        connection.find_row(
            self.query,
            params![to_sql(self.mentioned), self.room, seq],
            |row| {
                let (eid, seq) = (row.get(0)?, row.get(1)?);
                Ok(Entry {
                    eid,
                    seq,
                    message: seq,
                })
            },
        )
    }
}

impl Reader {
    /// Other users' messages that mention the user or the whole room, in the user's rooms. `limit` is capped
    /// at [`limits::SEARCH_HITS_MAX`], and `cursor` is `next` of the previous page. The snippets highlight
    /// the mentions.
    pub fn mentions(
        &mut self,
        user: UserId,
        cursor: Option<u64>,
        limit: usize,
    ) -> Result<View<ListMentionsResponse>, Error> {
        self.mentions_in(user, None, cursor, limit)
    }

    /// Like [`Self::mentions`], in one room or in all.
    pub(super) fn mentions_in(
        &mut self,
        user: UserId,
        room: Option<RoomId>,
        cursor: Option<u64>,
        limit: usize,
    ) -> Result<View<ListMentionsResponse>, Error> {
        let limit = limit.min(limits::SEARCH_HITS_MAX);
        self.read(|connection| {
            if reader_role(connection, user, Read::Search)?.is_none() {
                return Ok(ListMentionsResponse::default());
            }
            mentions(connection, user, room, cursor, limit)
        })
    }
}

fn mentions(
    connection: &Connection,
    user: UserId,
    room: Option<RoomId>,
    cursor: Option<u64>,
    limit: usize,
) -> Result<ListMentionsResponse, StorageError> {
    let own_name: String = connection.value("SELECT name FROM accounts WHERE id = ?1", [user])?;
    let own_name = fold_for_search(&own_name);
    let rooms = match room {
        Some(room) => connection.rows(
            "SELECT r.name FROM members m CROSS JOIN rooms r ON r.id = m.room
             WHERE m.room = ?1 AND m.user = ?2 AND r.name_folded NOT LIKE '+!%'",
            params![room, user],
            |row| Ok((room, row.get(0)?)),
        )?,
        None => rooms_of(connection, user)?,
    };
    let lists = rooms.iter().flat_map(|(room, name)| {
        let kinds = [
            (LISTED, user.0),
            (LISTED, WHOLE_ROOM),
            (IN_AUDIENCE, user.0),
        ];
        kinds.map(|(query, mentioned)| InRoom {
            room: *room,
            name,
            query,
            mentioned,
        })
    });
    let before = cursor.map_or(i64::MAX, to_sql_saturating);
    let mut newest = Newest::start(connection, lists.collect(), before)?;
    let mut page = ListMentionsResponse::default();
    let mut last = None;
    for _ in 0..limits::PAGE_EXAMINED_MAX {
        let Some((entry, list)) = newest.next()? else {
            return Ok(page);
        };
        // A message that mentions both the user and the room appears in two lists.
        if last == Some(entry.eid) {
            continue;
        }
        if page.hits.len() == limit {
            break;
        }
        last = Some(entry.eid);
        let seq = Seq(from_sql(entry.seq));
        let Some(mut message) = lookup::event_at(connection, list.room, seq)? else {
            continue;
        };
        if message.author == user.0
            || is_silenced(connection, user, list.room, UserId(message.author))?
        {
            continue;
        }
        let Some(text) = lookup::newest_text(connection, list.room, seq)? else {
            continue;
        };
        let thread = ThreadId::of_reply(connection, list.room, seq)?;
        let unread = match thread {
            Some(thread) => thread.is_news_for(connection, user, seq)?,
            None => read_markers::is_unread_and_unanswered(connection, user, list.room, seq)?,
        };
        let reply_to = match &message.kind {
            Some(room_event::Kind::Message(message)) => message.reply_to,
            _ => 0,
        };
        add_current_state(connection, &mut message)?;
        add_large_mentions(
            connection,
            Caller::User(user),
            std::slice::from_mut(&mut message),
        )?;
        page.hits.push(SearchHit {
            room: list.room.0,
            room_name: list.name.to_owned(),
            seq: seq.0,
            timestamp_ms: message.timestamp_ms,
            author: message.author,
            author_name: message.author_name.clone(),
            snippet: snippet(&text, &own_name),
            reply_to,
            thread_only: thread.is_some(),
            unread,
            message: Some(message),
        });
    }
    page.next = last.map_or(0, from_sql);
    Ok(page)
}

/// The text around the first mention of the user or the room, or else its beginning. `own_name`: as
/// [`fold_for_search`] returns it.
fn snippet(text: &str, own_name: &str) -> Vec<SnippetPiece> {
    const BEFORE_MAX: usize = limits::SEARCH_SNIPPET_CHARS / 4;
    const AFTER_MAX: usize = limits::SEARCH_SNIPPET_CHARS - BEFORE_MAX;
    let (before, mention, after) = split(text, own_name).unwrap_or(("", "", text));
    let begin = before.char_indices().nth_back(BEFORE_MAX - 1);
    let begin = begin.map_or(0, |(at, _)| at);
    let end = after.char_indices().nth(AFTER_MAX);
    let mut start = before.get(begin..).unwrap_or_default().to_owned();
    if begin > 0 {
        start.insert(0, '…');
    }
    let mut rest = after
        .get(..end.map_or(after.len(), |(at, _)| at))
        .unwrap_or_default()
        .to_owned();
    if end.is_some() {
        rest.push('…');
    }
    let pieces = [(start, false), (mention.to_owned(), true), (rest, false)];
    let pieces = pieces.into_iter().filter(|(text, _)| !text.is_empty());
    pieces
        .map(|(text, hit)| SnippetPiece { text, hit })
        .collect()
}

/// Splits the text at the first mention of the user or the room: the text before it, the mention
/// with its `@`, and the text after it.
fn split<'t>(text: &'t str, own_name: &str) -> Option<(&'t str, &'t str, &'t str)> {
    for sign in signs(text, true).take(limits::MENTION_CANDIDATES_MAX) {
        let rest = text.get(sign.end..)?;
        let is_mentioned = |end: &usize| {
            let name = rest.get(..*end).unwrap_or_default();
            is_keyword(&fold_name(name)) || fold_for_search(name) == own_name
        };
        if let Some(end) = name_ends(rest).filter(is_mentioned).last() {
            let (at, end) = (sign.start, sign.end + end);
            return Some((text.get(..at)?, text.get(at..end)?, text.get(end..)?));
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(text: &str) -> String {
        let pieces = snippet(text, "ann lee");
        let marked = pieces.iter().map(|piece| match piece.hit {
            true => format!("[{}]", piece.text),
            false => piece.text.clone(),
        });
        marked.collect()
    }

    /// Property: a snippet shows the mention and what is around it.
    #[test]
    fn shows_the_mention() {
        assert_eq!(shown("hi @Ann  Lee, ok"), "hi [@Ann  Lee], ok");
        assert_eq!(shown("@annual @ROOM!"), "@annual [@ROOM]!");
        assert_eq!(shown("by another name"), "by another name");
        assert_eq!(shown(""), "");
        let long = format!("{}@room{}", "ä ".repeat(100), " ö".repeat(200));
        let found = shown(&long);
        assert!(found.contains("ä [@room] ö"), "{found}");
        assert!(found.starts_with('…') && found.ends_with('…'), "{found}");
        assert!(found.chars().count() < limits::SEARCH_SNIPPET_CHARS + 10);
    }
}
