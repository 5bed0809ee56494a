//! The checks of a start and of a snapshot, on request and for a state that may be in use.
//!
//! Together with [`Reader::check_events`] they are all that `storage/damage.rs` knows. Tests:
//! verify.rs in tests/scenarios.

use crate::queries::reader::Reader;
use crate::storage::{damage, schema};
use crate::{Error, limits};

impl Reader {
    /// Runs the checks of [`crate::Machine::open`] and of [`Reader::check`] on one version of the
    /// state. The file must have the [current format](Reader::has_current_format).
    pub fn check_as_at_start(&mut self) -> Result<(), Error> {
        let path = self.path.clone();
        let checked = self.read(|connection| {
            // The file without its WAL can be read only before any connection is open.
            let at_open = damage::check_at_open(connection, &path, None);
            Ok(at_open.and_then(|()| damage::check_all(connection, &path)))
        });
        checked?.value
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
