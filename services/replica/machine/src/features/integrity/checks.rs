//! Runs the corruption checks of `storage/damage.rs` on request, on a state that may be in use.
//!
//! Tests: tests/suite/storage/damage.rs, and verify.rs in tests/scenarios.

use std::path::Path;

use rusqlite::Connection;

use crate::features::threads;
use crate::limits;
use crate::model::error::Error;
use crate::shared::reader::{Reader, View};
use crate::storage::damage::{CheckCursor, FailingEvents, check_all, check_at_open, check_rows};
use crate::storage::hash::StateHash;
use crate::storage::{damage, fingerprints, hash, schema};

impl Reader {
    /// Runs the checks of [`crate::Machine::open`] and of [`Reader::check`] on one version of the
    /// state. The file must have the [current format](Reader::has_current_format).
    pub fn check_as_at_start(&mut self) -> Result<(), Error> {
        self.check_one_version(check_as_at_start)
    }

    /// Runs [`Reader::check_as_at_start`], and [`Reader::check_events`] for all events. A caller
    /// that must be able to stop partway calls those two methods itself.
    pub fn check_deeply(&mut self) -> Result<(), Error> {
        self.check_one_version(check_deeply)
    }

    /// Reads all events, and identifies those that do not match their checksums.
    pub fn failing_events(&mut self) -> Result<FailingEvents, Error> {
        Ok(self.read(damage::failing_events)?.value)
    }

    fn check_one_version(
        &mut self,
        check: fn(&Connection, &Path) -> Result<(), Error>,
    ) -> Result<(), Error> {
        let path = self.path.clone();
        self.read(|connection| Ok(check(connection, &path)))?.value
    }

    /// Whether the file needs no migration. Readers also open older formats.
    pub fn has_current_format(&mut self) -> Result<bool, Error> {
        let path = self.path.clone();
        let format = self.read(|connection| Ok(schema::format(connection, &path)))?;
        Ok(format.value? == limits::FORMAT_VERSION)
    }

    /// A hash of the whole state, equal on all replicas at the same slot. Reads everything.
    pub fn state_hash(&mut self) -> Result<View<StateHash>, Error> {
        self.read(hash::state_hash)
    }

    /// Checks the next events, at most `rows`: the checksum of each, its entry in the index, and
    /// the stored answer to its command. Costs about 5 µs per row. Returns where to continue; after
    /// the last event that is [`CheckCursor::default`].
    pub fn check_events(&mut self, from: CheckCursor, rows: u32) -> Result<CheckCursor, Error> {
        let view = self.read(|connection| damage::check_rows(connection, from, rows))?;
        Ok(view.value)
    }

    /// Checks the whole file: the structure, every index against its table, and every event against
    /// its checksum. Takes about 1.5 s per million messages.
    pub fn check(&mut self) -> Result<(), Error> {
        self.check_one_version(check_all)
    }

    /// Reads every page that is in use, and checks each table against its fingerprint. This finds all damage that
    /// the disk has done to a table, several times faster than [`Reader::check_structure`].
    pub fn check_pages(&mut self) -> Result<(), Error> {
        self.check_one_version(|connection, path| {
            schema::check(connection, path, "PRAGMA quick_check(1)")?;
            fingerprints::require_true(connection, path)
        })
    }

    /// Checks the tables that do not grow with the history, such as accounts, rooms and members.
    pub fn check_without_history(&mut self) -> Result<(), Error> {
        self.check_one_version(damage::check_without_history)
    }

    /// Checks only SQLite's own structure and the fingerprints, so a bug in our rules cannot make it fail.
    pub fn check_structure(&mut self) -> Result<(), Error> {
        self.check_one_version(damage::check_structure)
    }
}

/// The startup checks, the full check, and a check of the threads' unread flags.
pub(crate) fn check_as_at_start(connection: &Connection, path: &Path) -> Result<(), Error> {
    check_at_open(connection, path)?;
    check_all(connection, path)?;
    threads::commands::require_true_news(connection).map_err(|error| error.at("check", path))
}

/// Runs [`check_as_at_start`], and then the checks of `Reader::check_events` for all events.
pub(crate) fn check_deeply(connection: &Connection, path: &Path) -> Result<(), Error> {
    check_as_at_start(connection, path)?;
    let mut from = CheckCursor::default();
    loop {
        from = check_rows(connection, from, u32::MAX).map_err(|error| error.at("check", path))?;
        if from == CheckCursor::default() {
            return Ok(());
        }
    }
}
