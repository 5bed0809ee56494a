//! The checks of `storage/damage.rs`, on request and for a state that may be in use.
//!
//! Tests: tests/suite/storage/damage.rs, and verify.rs in tests/scenarios.

use std::path::Path;

use rusqlite::Connection;

use crate::limits;
use crate::model::error::Error;
use crate::shared::reader::Reader;
use crate::storage::damage::FailingEvents;
use crate::storage::{damage, schema};

impl Reader {
    /// Runs the checks of [`crate::Machine::open`] and of [`Reader::check`] on one version of the
    /// state. The file must have the [current format](Reader::has_current_format).
    pub fn check_as_at_start(&mut self) -> Result<(), Error> {
        self.check_one_version(damage::check_as_at_start)
    }

    /// [`Reader::check_as_at_start`], and [`Reader::check_events`] for all events. A caller that has
    /// to stop in between calls those two itself.
    pub fn check_deeply(&mut self) -> Result<(), Error> {
        self.check_one_version(damage::check_deeply)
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
}

impl Error {
    /// What a check has found, without the advice for a replica that cannot start.
    #[must_use]
    pub fn finding(&self) -> String {
        match self {
            Self::Damaged { found, .. } => found.clone(),
            other => other.to_string(),
        }
    }
}
