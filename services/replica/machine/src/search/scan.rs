//! Scans the candidates from the index, newest first, and keeps the messages that match.
//!
//! Must hold: a cursor is derived from the key (key.rs) of a message that the user can read, or
//! from the end of a period (periods.rs). Otherwise it would reveal when a hidden message with the
//! searched words was written.

use std::collections::BTreeSet;
use std::ops::{ControlFlow, Range};
use std::time::Instant;

use proto::v1::SearchFilter;
use rusqlite::types::Value;
use rusqlite::{CachedStatement, Connection, OptionalExtension as _, params, params_from_iter};

use crate::limits;
use crate::model::error::StorageError;
use crate::model::ids::{UserId, to_sql};
use crate::model::room_kind::DIRECT;
use crate::search::document::searched_text;
use crate::search::filters::Filters;
use crate::search::plan::{Plan, marked};
use crate::search::request::Search;
use crate::search::terms::{Lookup, Terms, Text};
use crate::search::{conversations, key, marks, names};
use crate::storage::sql::Sql as _;

/// A message that matches.
#[derive(Debug)]
pub(super) struct Found {
    pub(super) key: i64,
    pub(super) eid: i64,
    pub(super) relevance: f64,
}

/// Where a scan has ended.
enum Stop {
    /// The plan has changed. The scan goes on below this key.
    Narrowed(i64),
    /// The next page has the messages below this key.
    Page(i64),
}

pub(super) struct Scan<'a> {
    connection: &'a Connection,
    user: UserId,
    request: &'a Search,
    terms: &'a Terms,
    filters: Filters,
    check: CachedStatement<'a>,
    plan: Plan,
    wanted: usize,
    deadline: Option<Instant>,
    /// Counts candidates that the user cannot read, or that are outside direct rooms in an `is:dm` search.
    elsewhere: usize,
    /// The condition for the user's rooms and their number, from when they are listed until the plan has it.
    own_rooms: Option<(Lookup, usize)>,
    /// Counts the periods that the scan has begun.
    periods: usize,
    /// Counts candidates that the user can read but that fail the filters.
    filtered: usize,
    /// Keys and `eid`s to examine besides those that the plan finds.
    listed: BTreeSet<(i64, i64)>,
    /// The key of the last readable message.
    previous: Option<i64>,
    pub(super) found: Vec<Found>,
}

impl<'a> Scan<'a> {
    pub(super) fn new(
        connection: &'a Connection,
        user: UserId,
        request: &'a Search,
        terms: &'a Terms,
        mut filters: Filters,
    ) -> rusqlite::Result<Self> {
        let conditions = &filters.conditions;
        let scope = match filters.only_direct {
            true => format!("AND r.kind = {DIRECT}"),
            false => String::new(),
        };
        let check = connection.prepare_cached(&format!(
            "SELECT e.room, e.seq, CASE WHEN 1 {conditions} THEN 1 ELSE 0 END
             FROM state.events e CROSS JOIN state.rooms r ON r.id = e.room
             WHERE e.eid = ?1 AND e.deleted = 0 AND r.name_folded NOT LIKE '+!%' {scope}
               AND (?2 AND r.kind = 1
                    OR EXISTS (SELECT 1 FROM state.members WHERE room = r.id AND user = ?3))"
        ))?;
        let mut lookups = std::mem::take(&mut filters.lookups);
        lookups.extend(terms.lookups());
        Ok(Self {
            connection,
            user,
            request,
            terms,
            filters,
            check,
            plan: Plan::new(lookups, terms.exclusion()),
            wanted: 0,
            deadline: None,
            elsewhere: 0,
            own_rooms: None,
            periods: 0,
            filtered: 0,
            listed: BTreeSet::new(),
            previous: None,
            found: Vec::new(),
        })
    }

    /// Finds `wanted` messages among these keys, or fewer at the deadline. Returns the key below which
    /// more may follow. For a search by relevance, that is the start of a millisecond.
    pub(super) fn run(
        &mut self,
        mut keys: Range<i64>,
        wanted: usize,
        deadline: Option<Instant>,
    ) -> Result<Option<i64>, StorageError> {
        (self.wanted, self.deadline) = (wanted, deadline);
        if self.request.filters.contains(&SearchFilter::Saved) {
            return self.run_on_saved(&keys);
        }
        let mut has_begun = false;
        while let Some(period) = self.newest_period(&keys)? {
            let own = key::keys_of(period);
            if has_begun && own.end <= keys.end && self.is_late() {
                return Ok(Some(own.end));
            }
            has_begun = true;
            self.periods += 1;
            let start = keys.start.max(own.start);
            keys.end = match self.run_on_period(period, start..keys.end.min(own.end))? {
                ControlFlow::Continue(()) => start,
                ControlFlow::Break(Stop::Narrowed(key)) => key,
                ControlFlow::Break(Stop::Page(key)) => return Ok(Some(key)),
            };
        }
        Ok(None)
    }

    fn newest_period(&self, keys: &Range<i64>) -> rusqlite::Result<Option<i64>> {
        if keys.is_empty() {
            return Ok(None);
        }
        self.connection.find_value(
            "SELECT id FROM periods WHERE id BETWEEN ?1 AND ?2 ORDER BY id DESC LIMIT 1",
            [keys.start, keys.end - 1].map(key::period_of),
        )
    }

    /// Scans the user's saved messages directly. There are so few that the index would only add work.
    fn run_on_saved(&mut self, keys: &Range<i64>) -> Result<Option<i64>, StorageError> {
        let mut saved: Vec<(i64, i64)> = self.connection.rows(
            "SELECT m.key, m.eid FROM state.saved_messages s
             CROSS JOIN state.events e ON e.room = s.room AND e.seq = s.seq
             CROSS JOIN messages m ON m.eid = e.eid WHERE s.user = ?1",
            [self.user],
            |row| row.try_into(),
        )?;
        saved.retain(|(key, _)| keys.contains(key));
        saved.sort_unstable();
        for (key, eid) in saved.into_iter().rev() {
            if let ControlFlow::Break(Stop::Page(key)) = self.examine(key, eid)? {
                return Ok(Some(key));
            }
        }
        Ok(None)
    }

    fn run_on_period(
        &mut self,
        period: i64,
        Range { start, end }: Range<i64>,
    ) -> Result<ControlFlow<Stop>, StorageError> {
        let (connection, expression) = (self.connection, self.plan.expression());
        let mut statement = match &expression {
            Some(_) => connection.prepare_cached(&format!(
                "SELECT m.key, m.eid FROM texts_{period} t CROSS JOIN messages m ON m.key = t.rowid
                 WHERE t.rowid >= ?1 AND t.rowid <= ?2 AND texts_{period} MATCH ?3
                 ORDER BY t.rowid DESC"
            )),
            None => connection.prepare_cached(
                "SELECT key, eid FROM messages WHERE key >= ?1 AND key <= ?2 ORDER BY key DESC",
            ),
        }?;
        let mut offered = match &expression {
            Some(expression) => statement.query(params![start, end - 1, expression]),
            None => statement.query([start, end - 1]),
        }?;
        let (mut next, mut end) = (None::<(i64, i64)>, end);
        loop {
            if next.is_none() {
                next = offered.next()?.map(TryInto::try_into).transpose()?;
            }
            let listed = self
                .listed
                .range((start, i64::MIN)..(end, i64::MIN))
                .next_back();
            let Some((key, eid)) = next.max(listed.copied()) else {
                return Ok(ControlFlow::Continue(()));
            };
            (next, end) = (next.filter(|next| next.0 != key), key);
            if let stop @ ControlFlow::Break(_) = self.examine(key, eid)? {
                return Ok(stop);
            }
        }
    }

    fn examine(&mut self, key: i64, eid: i64) -> Result<ControlFlow<Stop>, StorageError> {
        let narrowed = |has_changed: bool| match has_changed {
            true => ControlFlow::Break(Stop::Narrowed(key)),
            false => ControlFlow::Continue(()),
        };
        let user = to_sql(self.user.0);
        let common: [Value; 3] = [eid.into(), self.filters.with_public.into(), user.into()];
        let values = params_from_iter(common.iter().chain(&self.filters.values));
        let checked = self.check.query_row(values, |row| row.try_into());
        let Some((room, seq, passes)): Option<(i64, i64, bool)> = checked.optional()? else {
            return Ok(narrowed(self.note_elsewhere()?));
        };
        let end = key::next_ms(key);
        let begins_ms = self.previous.replace(key).is_some_and(|last| last >= end);
        // The next page would start over with the initial plan, so do not stop at the deadline while the plan
        // can still be narrowed.
        let will_list = !self.filters.people.is_empty()
            && (1..limits::SEARCH_WITH_REJECTED_MAX).contains(&self.filtered);
        let gives_up = !self.plan.can_narrow() && !will_list && self.is_late();
        let is_full = self.found.len() >= self.wanted;
        if begins_ms && (gives_up || is_full && self.request.by_relevance) {
            return Ok(ControlFlow::Break(Stop::Page(end)));
        }
        let relevance = match passes {
            true => self.relevance(room, seq)?,
            false => None,
        };
        let Some(relevance) = relevance else {
            let has_listed = !passes && self.note_filtered()?;
            return Ok(narrowed(has_listed || self.plan.note_rejected()));
        };
        if is_full && !self.request.by_relevance {
            return Ok(ControlFlow::Break(Stop::Page(key + 1)));
        }
        self.found.push(Found {
            key,
            eid,
            relevance,
        });
        Ok(ControlFlow::Continue(()))
    }

    fn relevance(&self, room: i64, seq: i64) -> Result<Option<f64>, StorageError> {
        let needs_link = self.request.filters.contains(&SearchFilter::Link);
        if self.terms.is_empty() && !needs_link {
            return Ok(Some(0.0));
        }
        let text = searched_text(self.connection, room, seq)?;
        let relevance = self.terms.matches(&Text::new(&text));
        Ok(relevance.filter(|_| !needs_link || marks::has_link(&text)))
    }

    /// Counts a candidate outside the user's rooms. Once checking such candidates has cost more than looking up
    /// those rooms in each period would have, narrows the index query and returns `true`.
    /// Another word comes before many rooms.
    fn note_elsewhere(&mut self) -> rusqlite::Result<bool> {
        self.elsewhere += 1;
        if self.elsewhere == limits::SEARCH_REJECTED_MAX {
            let only_direct = self.filters.only_direct;
            let with_public = self.filters.with_public && !only_direct;
            let mut rooms = names::rooms_of(self.connection, self.user, with_public, only_direct)?;
            // FTS5 rejects an empty list, so add an id that no room has.
            rooms.push(0);
            let count = rooms.len();
            self.own_rooms = marked(rooms.into_iter().map(marks::room)).zip(Some(count));
        }
        let lookups_paid = self.elsewhere / limits::SEARCH_CHECKS_PER_LOOKUP;
        let is_cheaper = |(_, count): &mut (_, usize)| *count * self.periods <= lookups_paid;
        let Some((lookup, count)) = self.own_rooms.take_if(is_cheaper) else {
            return Ok(false);
        };
        match count > limits::SEARCH_LOOKUPS_PER_PREFIX && self.plan.narrow() {
            true => self.elsewhere = 0,
            false => self.plan.require(lookup),
        }
        Ok(true)
    }

    /// Lists the conversations for `with:` once many messages have failed the filters. Returns whether it did.
    fn note_filtered(&mut self) -> rusqlite::Result<bool> {
        self.filtered += 1;
        if self.filtered != limits::SEARCH_WITH_REJECTED_MAX || self.filters.people.is_empty() {
            return Ok(false);
        }
        let began = Instant::now();
        let found = conversations::with(self.connection, self.user, &self.filters.people)?;
        // Extend the deadline, so that this page makes use of the list. The next page has to build
        // it again.
        self.deadline = self.deadline.map(|at| at + 4 * began.elapsed());
        let Some(found) = found else {
            return Ok(false);
        };
        self.plan.require(found.rooms);
        self.listed = found.in_threads;
        Ok(true)
    }

    fn is_late(&self) -> bool {
        self.deadline.is_some_and(|at| Instant::now() >= at)
    }
}
