//! The plan of a search: which conditions go into the index query.
//!
//! Each condition in the query costs a lookup in the table of every period (periods.rs), and a
//! prefix costs reading all its matches there. So a search starts with the cheap conditions and
//! checks the others message by message. Only when that discards many messages does it add the next
//! condition to the query.

use std::collections::VecDeque;

use crate::limits;
use crate::search::terms::{Lookup, any_of, quoted};

#[derive(Debug, Default)]
pub(super) struct Plan {
    required: Vec<String>,
    /// The conditions to add, the most promising first.
    unused: VecDeque<String>,
    /// Whether all required conditions are prefixes, for lack of a cheap one.
    is_costly: bool,
    exclusion: Option<String>,
    excludes: bool,
    rejected: usize,
}

impl Plan {
    pub(super) fn new(lookups: Vec<Lookup>, exclusion: Option<String>) -> Self {
        let (costly, cheap): (Vec<_>, Vec<_>) = lookups.into_iter().partition(|one| one.has_prefix);
        let mut plan = Self {
            required: cheap.into_iter().map(|one| one.expression).collect(),
            unused: costly.into_iter().map(|one| one.expression).collect(),
            exclusion,
            ..Self::default()
        };
        if plan.required.is_empty() {
            plan.required.extend(plan.unused.pop_front());
            plan.is_costly = !plan.required.is_empty();
        }
        plan
    }

    /// The query in FTS5 syntax. `None` means all messages.
    pub(super) fn expression(&self) -> Option<String> {
        let all = (!self.required.is_empty()).then(|| self.required.join(" AND "))?;
        Some(match &self.exclusion {
            Some(exclusion) if self.excludes => format!("({all}) NOT {exclusion}"),
            _ => all,
        })
    }

    pub(super) fn require(&mut self, lookup: Lookup) {
        if std::mem::take(&mut self.is_costly) {
            for prefix in self.required.drain(..).rev() {
                self.unused.push_front(prefix);
            }
        }
        self.required.push(lookup.expression);
    }

    pub(super) fn can_narrow(&self) -> bool {
        !self.unused.is_empty()
            || self.exclusion.is_some() && !self.excludes && !self.required.is_empty()
    }

    /// Counts a message that did not match. Returns whether the expression has changed.
    pub(super) fn note_rejected(&mut self) -> bool {
        self.rejected += 1;
        self.rejected >= limits::SEARCH_REJECTED_MAX && self.narrow()
    }

    /// Adds the next condition. Returns whether there was one.
    pub(super) fn narrow(&mut self) -> bool {
        if !self.can_narrow() {
            return false;
        }
        self.rejected = 0;
        match self.unused.pop_front() {
            Some(next) => self.required.push(next),
            None => self.excludes = true,
        }
        true
    }
}

/// A lookup for the messages with any of these filter marks (marks.rs). `None` if there are too
/// many marks.
pub(super) fn marked(marks: impl ExactSizeIterator<Item = String>) -> Option<Lookup> {
    (marks.len() <= limits::SEARCH_MARKS_MAX).then(|| Lookup {
        expression: any_of(marks.map(|mark| quoted(&mark))),
        has_prefix: false,
    })
}
