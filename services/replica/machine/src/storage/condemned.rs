//! Marks damaged state files ("condemns" them), moves them aside, and removes the files they leave behind.
//!
//! SQLite must never open a database with the WAL or journal of another database: it would write
//! foreign pages into it. So a file is always moved or removed *before* its WAL. A WAL without a
//! file is recognised and deleted ([`remove_orphans`]), while a file without its WAL may look
//! intact but be inconsistent.

use std::path::{Path, PathBuf};

use crate::model::error::Error;
use crate::storage::durable::with_suffix;
use crate::storage::{durable, steps};

/// The files that SQLite keeps next to a database.
pub(crate) const SIDE_FILES: [&str; 3] = ["-wal", "-shm", "-journal"];

/// The suffix of the file that marks a database as damaged.
const CONDEMNED: &str = ".condemned";

/// The file that marks a database as condemned.
pub(crate) fn mark(database: &Path) -> PathBuf {
    with_suffix(database, CONDEMNED)
}

/// Marks a state whose content is wrong although its checksums are valid. The next [`crate::Machine::open`]
/// reports it, and no salvage uses it. The state itself is not touched and may stay open.
pub fn condemn(state: &Path, why: &Error) -> Result<(), Error> {
    let why = why.to_string();
    // This first mark survives [`set_aside`] and stops [`crate::snapshot::reinstate()`] from restoring the
    // file. The release with the bug that `reinstate` repairs does not write this mark.
    durable::write_checked(&mark(&aside(state)), why.as_bytes())?;
    durable::write_checked(&mark(state), why.as_bytes())
}

/// Whether [`condemn`] has marked the state.
#[must_use]
pub fn is_condemned(state: &Path) -> bool {
    mark(state).exists()
}

/// Returns [`Error::Damaged`] if [`condemn`] has marked the state.
pub(crate) fn require_not_condemned(state: &Path) -> Result<(), Error> {
    let mark = mark(state);
    if !durable::exists(&mark)? {
        return Ok(());
    }
    let found = durable::read_checked(&mark)?
        .and_then(|bytes| String::from_utf8(bytes).ok())
        .unwrap_or_else(|| "the reason cannot be read".to_owned());
    Err(Error::damaged(
        state,
        format!("marked as damaged earlier: {found}"),
    ))
}

/// Where [`set_aside`] puts a state.
pub(crate) fn aside(state: &Path) -> PathBuf {
    with_suffix(state, ".damaged")
}

/// Moves a damaged or outdated state (see [`Error::is_replaceable`]) aside for analysis, with its
/// WAL, and returns the new path. Only the latest one is kept. No process may have the state open.
pub fn set_aside(state: &Path) -> Result<PathBuf, Error> {
    let aside = aside(state);
    remove_aside(state)?;
    if !is_condemned(state) {
        durable::remove(&mark(&aside))?;
    }
    // Move the file before its WAL: see the module's documentation.
    if durable::exists(state)? {
        durable::rename(state, &aside)?;
    }
    durable::sync_directory(durable::directory(state))?;
    for suffix in SIDE_FILES {
        let from = with_suffix(state, suffix);
        if durable::exists(&from)? {
            durable::rename(&from, &with_suffix(&aside, suffix))?;
        }
    }
    durable::remove(&mark(state))?;
    // Forget the recorded panics, which the damage may have caused.
    durable::remove(&steps::panics_file(state))?;
    durable::sync_directory(durable::directory(state))?;
    Ok(aside)
}

/// Removes the state that was moved aside earlier, with its WAL.
pub(crate) fn remove_aside(state: &Path) -> Result<(), Error> {
    let mut suffixes = [""].into_iter().chain(SIDE_FILES);
    suffixes.try_for_each(|suffix| durable::remove(&with_suffix(&aside(state), suffix)))
}

/// Removes the WAL, the journal and the damage mark of a database that is missing or empty.
pub(crate) fn remove_orphans(state: &Path) -> Result<(), Error> {
    let exists = match std::fs::metadata(state) {
        Ok(found) => found.len() > 0,
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => false,
        Err(source) => return Err(Error::io("check", state, source)),
    };
    if exists {
        return Ok(());
    }
    for suffix in SIDE_FILES {
        durable::remove(&with_suffix(state, suffix))?;
    }
    durable::remove(&mark(state))
}
