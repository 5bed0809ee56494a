//! Runs searches on the index, and filters the results by the present state.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use paxos::ids::Slot;
use proto::names::slack_id;
use proto::v1::{RoomEvent, SearchFilter, SearchHit};
use rusqlite::types::Value;
use rusqlite::{Connection, OpenFlags, Row, params, params_from_iter};

use crate::model::error::{Error, StorageError};
use crate::model::fold::fold_for_search;
use crate::model::ids::{RoomId, Seq, UserId, from_sql, to_sql};
use crate::model::room_kind;
use crate::permissions::reads_public_rooms;
use crate::search::filters;
use crate::search::index::{FILE_MARK, attach, failed, file_names, path_of, room_mark};
use crate::search::snippet::{Phrase, snippet};
use crate::search::words::words;
use crate::storage::interrupt::Interrupter;
use crate::storage::sql::Sql as _;
use crate::storage::{lookup, schema};
use crate::{limits, names};

/// The rooms of user `?1`, and the other public rooms if `?3` is true. The ranges skip the keys of private
/// and direct rooms, which begin with `+` and `@`.
const SEARCHED_ROOMS: &str = "SELECT r.id, r.name, r.kind, r.name_folded
     FROM state.members m CROSS JOIN state.rooms r ON r.id = m.room WHERE m.user = ?1
       AND r.name_folded NOT LIKE '+!%'
     UNION ALL
     SELECT id, name, kind, name_folded FROM state.rooms r
     WHERE (name_folded BETWEEN '' AND '+' OR name_folded BETWEEN ',' AND '@'
            OR name_folded BETWEEN 'A' AND x'') AND kind = 1 AND ?3
       AND NOT EXISTS (SELECT 1 FROM state.members WHERE room = r.id AND user = ?1)
     LIMIT ?2";

/// All conditions must hold.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Search {
    /// Words or phrases in the text. The last one may be the beginning of a word. Without any, one
    /// of the filters below is needed.
    pub words: Vec<String>,
    /// Words or phrases that are not in the text.
    pub without: Vec<String>,
    /// Only messages with files.
    pub has_file: bool,
    pub filters: BTreeSet<SearchFilter>,
    /// The name of a person in the direct room or thread, or a part of it.
    pub with: Option<String>,
    /// An emoji with which someone reacted.
    pub reaction: Option<String>,
    /// The author's name, or a part of it.
    pub from: Option<String>,
    /// The room's name as the user sees it, or a part of it.
    pub in_room: Option<String>,
    /// Also searches the public rooms that the user may read without joining.
    pub with_public_rooms: bool,
    /// Written before this time, milliseconds since 1970.
    pub before_ms: Option<u64>,
    /// Written at or after this time, milliseconds since 1970.
    pub after_ms: Option<u64>,
    /// [`Hits::next`] of the previous page.
    pub cursor: Option<u64>,
}

/// Adds edits, reactions and replies to a message, within the transaction of the search.
type AddState = fn(&Connection, &mut RoomEvent) -> Result<(), StorageError>;

/// A page of results, the newest first. It can be short or empty although more results follow.
#[derive(Clone, PartialEq, Debug)]
pub struct Hits {
    pub hits: Vec<SearchHit>,
    /// The cursor of the next page, if there is one.
    pub next: Option<u64>,
    /// The results cover all messages up to this slot.
    pub indexed: Slot,
    /// The last applied slot.
    pub applied: Slot,
}

/// A connection for searching. It blocks its thread, so use one per thread.
#[derive(Debug)]
pub(crate) struct Searcher {
    connection: Connection,
    path: PathBuf,
}

impl Searcher {
    /// Opens the index next to a state; `None` if there is none yet. `interrupter`: cancels this
    /// connection's queries, too.
    pub(crate) fn open(state: &Path, interrupter: &Interrupter) -> Result<Option<Self>, Error> {
        let path = path_of(state);
        if !path.exists() {
            return Ok(None);
        }
        let flags = OpenFlags::SQLITE_OPEN_READ_ONLY
            | OpenFlags::SQLITE_OPEN_URI
            | OpenFlags::SQLITE_OPEN_NO_MUTEX;
        let wrong = |source: rusqlite::Error| failed(source.into(), &path);
        let connection = Connection::open_with_flags(&path, flags).map_err(wrong)?;
        connection
            .busy_timeout(std::time::Duration::from_millis(limits::BUSY_TIMEOUT_MS))
            .map_err(wrong)?;
        connection.set_prepared_statement_cache_capacity(limits::STATEMENTS_CACHED_MAX);
        attach(&connection, state).map_err(|error| failed(error, &path))?;
        interrupter.include(&connection);
        Ok(Some(Self { connection, path }))
    }

    /// The messages that the user can see, at most `limit` and [`limits::SEARCH_HITS_MAX`]. After
    /// an error, open a new searcher: the index may be rebuilt.
    pub(crate) fn search(
        &mut self,
        user: UserId,
        request: &Search,
        limit: usize,
        add_state: AddState,
    ) -> Result<Hits, Error> {
        let limit = limit.min(limits::SEARCH_HITS_MAX);
        let mut found = || {
            let transaction = self.connection.transaction()?;
            search(&transaction, user, request, limit, add_state)
        };
        found().map_err(|error: StorageError| failed(error, &self.path))
    }
}

fn search(
    connection: &Connection,
    user: UserId,
    request: &Search,
    limit: usize,
    add_state: AddState,
) -> Result<Hits, StorageError> {
    let indexed: i64 = connection.value("SELECT slot FROM progress WHERE id = 1", [])?;
    let applied = schema::read_applied(connection)?.slot;
    let mut page = Hits {
        hits: Vec::new(),
        next: None,
        indexed: Slot(from_sql(indexed)).min(applied),
        applied,
    };
    let mut phrases = phrases(&request.words, true);
    let marks = request.filters.iter().copied().filter_map(filters::mark);
    for mark in marks.chain(request.has_file.then_some(FILE_MARK)) {
        phrases.push(Phrase {
            words: vec![mark.to_owned()],
            is_prefix: false,
        });
    }
    let mut budget = limit * limits::SEARCH_EXAMINED_PER_HIT;
    let Some((query, values)) = statement(connection, user, request, &phrases, budget)? else {
        return Ok(page);
    };
    let mut statement = connection.prepare_cached(&query)?;
    let mut found = statement.query(params_from_iter(values))?;
    let mut last = None;
    while let Some(row) = found.next()? {
        let is_match: bool = row.get(8)?;
        if budget == 0 || is_match && page.hits.len() == limit {
            page.next = last;
            break;
        }
        last = Some(from_sql(row.get(0)?));
        budget -= 1;
        if is_match {
            page.hits.push(hit(connection, row, &phrases, add_state)?);
        }
    }
    Ok(page)
}

/// The SQL query and its parameters; `None` if nothing can match.
fn statement(
    connection: &Connection,
    user: UserId,
    request: &Search,
    phrases: &[Phrase],
    limit: usize,
) -> Result<Option<(String, Vec<Value>)>, StorageError> {
    let with_public = request.with_public_rooms && reads_public_rooms(connection, user)?;
    let rooms = match &request.in_room {
        Some(name) => rooms_named(connection, user, with_public, name)?,
        // With a phrase, `expression` only needs to know whether there are too many rooms to name.
        None if !phrases.is_empty() => rooms_of(
            connection,
            user,
            with_public,
            limits::SEARCH_ROOMS_MAX as i64 + 1,
        )?,
        None => rooms_of(connection, user, with_public, i64::MAX)?,
    };
    let Some(expression) = expression(request, phrases, &rooms) else {
        return Ok(None);
    };
    let number = |number: u64| i64::try_from(number).unwrap_or(i64::MAX);
    let mut values: Vec<Value> = vec![
        expression.into(),
        request.cursor.map_or(i64::MAX, number).into(),
        to_sql(user.0).into(),
        (limit as i64 + 1).into(),
        with_public.into(),
    ];
    let mut conditions = String::new();
    let mut require = |condition: &str, value: i64| {
        values.push(value.into());
        conditions.push_str(&format!(" AND {condition} ?{}", values.len()));
    };
    if let Some(before_ms) = request.before_ms {
        require("e.ts <", number(before_ms));
    }
    if let Some(after_ms) = request.after_ms {
        require("e.ts >=", number(after_ms));
    }
    let authors = match &request.from {
        Some(name) => Some(("author", accounts_named(connection, user, name)?)),
        None => None,
    };
    let rooms = request.in_room.is_some().then_some(("room", rooms));
    for (column, ids) in authors.into_iter().chain(rooms) {
        if ids.is_empty() {
            return Ok(None);
        }
        conditions.push_str(&format!(" AND e.{column} IN ({})", filters::id_list(&ids)));
    }
    // Released clients expect a full page for the conditions above, so only these can end it early.
    let mut counted = String::new();
    for condition in request
        .filters
        .iter()
        .copied()
        .filter_map(filters::condition)
    {
        counted.push_str(&format!(" AND {condition}"));
    }
    if let Some(emoji) = &request.reaction {
        values.push(emoji.clone().into());
        counted.push_str(&format!(" AND {}", filters::has_reaction(values.len())));
    }
    if let Some(name) = &request.with {
        let mut people = accounts_named(connection, user, name)?;
        if people.is_empty() {
            return Ok(None);
        }
        people.truncate(limits::SEARCH_PEOPLE_MAX);
        counted.push_str(&format!(" AND {}", filters::is_with(&people)));
    }
    // In the order of the keys, so that SQLite stops when the page is full. `counted` is a column,
    // so that the caller can count the rows that it rejects. The access check is not: a cursor must
    // never point to a message that the user cannot read.
    let query = format!(
        "SELECT t.rowid, e.room, r.name, e.seq, e.ts, e.author, a.name, ifnull(e.reply_to, 0),
           CASE WHEN 1 {counted} THEN 1 ELSE 0 END
         FROM texts t
         CROSS JOIN state.events e ON e.eid = t.rowid
         CROSS JOIN state.rooms r ON r.id = e.room
         CROSS JOIN state.accounts a ON a.id = e.author
         WHERE texts MATCH ?1 AND t.rowid < ?2 AND e.deleted = 0 {conditions}
           AND (?5 AND r.kind = 1
                OR EXISTS (SELECT 1 FROM state.members WHERE room = r.id AND user = ?3))
           AND r.name_folded NOT LIKE '+!%'
         ORDER BY t.rowid DESC LIMIT ?4"
    );
    Ok(Some((query, values)))
}

fn rooms_of(
    connection: &Connection,
    user: UserId,
    with_public: bool,
    limit: i64,
) -> rusqlite::Result<Vec<i64>> {
    connection.rows(SEARCHED_ROOMS, params![user, limit, with_public], |row| {
        row.get(0)
    })
}

fn hit(
    connection: &Connection,
    row: &Row<'_>,
    phrases: &[Phrase],
    add_state: AddState,
) -> Result<SearchHit, StorageError> {
    let (room, seq) = (RoomId(from_sql(row.get(1)?)), Seq(from_sql(row.get(3)?)));
    // May be newer than the indexed text, which has the words alone.
    let mut text = lookup::newest_text(connection, room, seq)?.unwrap_or_default();
    for name in file_names(connection, to_sql(room.0), to_sql(seq.0))? {
        text.push_str(if text.is_empty() { "" } else { "\n" });
        text.push_str(&name);
    }
    let mut message = lookup::event_at(connection, room, seq)?;
    if let Some(message) = &mut message {
        add_state(connection, message)?;
    }
    Ok(SearchHit {
        message,
        room: room.0,
        room_name: row.get(2)?,
        seq: seq.0,
        timestamp_ms: from_sql(row.get(4)?),
        author: from_sql(row.get(5)?),
        author_name: row.get(6)?,
        snippet: snippet(&text, phrases),
        reply_to: from_sql(row.get(7)?),
        thread_only: lookup::thread_of_reply(connection, room, seq)?.is_some(),
        unread: false,
    })
}

/// The user for `me`, the account with this id or name, or else all whose names contain it.
fn accounts_named(
    connection: &Connection,
    user: UserId,
    name: &str,
) -> Result<Vec<i64>, StorageError> {
    let own = name.eq_ignore_ascii_case("me").then_some(user.0);
    if let Some(id) = own.or_else(|| slack_id(name, "U")) {
        return Ok(vec![to_sql(id)]);
    }
    let exact: Option<i64> = connection.find_value(
        "SELECT id FROM state.accounts WHERE name_folded IN (?1, ?2)
         ORDER BY name_folded = ?1 DESC",
        names::keys(name),
    )?;
    if let Some(exact) = exact {
        return Ok(vec![exact]);
    }
    let mut closest = Closest::to(name);
    let mut statement = connection.prepare_cached("SELECT id, name FROM state.accounts")?;
    let mut found = statement.query([])?;
    while let Some(row) = found.next()? {
        closest.consider(row.get(0)?, &row.get::<_, String>(1)?);
    }
    Ok(closest.ids)
}

/// The searched rooms with this id or name, or else those whose names contain it. Several private rooms may
/// share one. A direct room has the names of its other members, as on the page.
fn rooms_named(
    connection: &Connection,
    user: UserId,
    with_public: bool,
    name: &str,
) -> Result<Vec<i64>, StorageError> {
    // The search statement checks access.
    if let Some(id) = slack_id(name, "CD") {
        return Ok(vec![to_sql(id)]);
    }
    let mut closest = Closest::to(name.trim_start_matches('@'));
    let mut statement = connection.prepare_cached(SEARCHED_ROOMS)?;
    let mut found = statement.query(params![user, i64::MAX, with_public])?;
    while let Some(row) = found.next()? {
        let (id, kind): (i64, i64) = (row.get(0)?, row.get(2)?);
        let people = room_kind::people_of(kind, &row.get::<_, String>(3)?)?;
        let called = if people.is_empty() {
            row.get(1)?
        } else {
            names_of_others(connection, user, &people)?
        };
        closest.consider(id, &called);
    }
    Ok(closest.ids)
}

/// Collects what matches a name best: the whole name, then words of it, then parts of words.
struct Closest {
    /// With a space on both sides, as every name that it is compared with.
    wanted: String,
    distance: usize,
    ids: Vec<i64>,
}

impl Closest {
    fn to(name: &str) -> Self {
        Self {
            wanted: Self::spaced(name),
            distance: usize::MAX,
            ids: Vec::new(),
        }
    }

    fn spaced(name: &str) -> String {
        let words = fold_for_search(name).replace(['-', '_', ','], " ");
        format!(" {} ", words.trim())
    }

    fn consider(&mut self, id: i64, name: &str) {
        let name = Self::spaced(name);
        let wanted = self.wanted.as_str();
        let is_blank = wanted.trim().is_empty();
        let distance = [
            name == wanted,
            name.contains(wanted),
            name.contains(wanted.trim_end()),
            name.contains(wanted.trim()),
        ];
        let Some(distance) = distance.iter().position(|matches| *matches && !is_blank) else {
            return;
        };
        if distance < self.distance {
            self.distance = distance;
            self.ids.clear();
        }
        if distance == self.distance {
            self.ids.push(id);
        }
    }
}

fn names_of_others(
    connection: &Connection,
    user: UserId,
    people: &[u64],
) -> Result<String, StorageError> {
    let mut statement =
        connection.prepare_cached("SELECT name FROM state.accounts WHERE id = ?1")?;
    let others = people.iter().filter(|person| **person != user.0);
    let names: Vec<String> = others
        .map(|person| statement.query_row([to_sql(*person)], |row| row.get(0)))
        .collect::<rusqlite::Result<_>>()?;
    Ok(names.join(", "))
}

/// What to look for, without texts that have no words. `is_typing`: the user may still be typing the
/// last word.
fn phrases(texts: &[String], is_typing: bool) -> Vec<Phrase> {
    let mut phrases: Vec<Phrase> = texts
        .iter()
        .map(|text| Phrase {
            words: words(text).into_iter().map(|word| word.folded).collect(),
            is_prefix: false,
        })
        .filter(|phrase| !phrase.words.is_empty())
        .take(limits::SEARCH_WORDS_MAX)
        .collect();
    if let Some(last) = phrases.last_mut() {
        last.is_prefix = is_typing;
    }
    phrases
}

/// The search in the syntax of FTS5, with every phrase quoted; `None` if nothing can match.
fn expression(request: &Search, wanted: &[Phrase], rooms: &[i64]) -> Option<String> {
    let has_filter = request.from.is_some()
        || request.in_room.is_some()
        || request.with.is_some()
        || request.reaction.is_some()
        || !request.filters.is_empty()
        || request.before_ms.or(request.after_ms).is_some();
    let is_filter_alone = has_filter && request.words.is_empty();
    if rooms.is_empty() || wanted.is_empty() && !is_filter_alone {
        return None;
    }
    let mut required: Vec<String> = wanted.iter().map(quoted).collect();
    // The marks of the rooms let the index skip the messages of other rooms, and they are all that
    // a search without words can ask it for. The statement checks access in any case.
    if wanted.is_empty() || rooms.len() <= limits::SEARCH_ROOMS_MAX {
        let marks: Vec<String> = rooms.iter().copied().map(room_mark).collect();
        required.push(format!("({})", marks.join(" OR ")));
    }
    let mut expression = required.join(" AND ");
    for phrase in phrases(&request.without, false) {
        expression = format!("({expression}) NOT {}", quoted(&phrase));
    }
    Some(expression)
}

fn quoted(phrase: &Phrase) -> String {
    let words = phrase.words.join(" ").replace('"', "\"\"");
    let star = if phrase.is_prefix { "*" } else { "" };
    format!("\"{words}\"{star}")
}
