//! Builds one whole state from damaged copies of it (docs/adr/0036-damaged-copies-make-a-whole-state.md).
//!
//! Replicas lay out their pages differently, so copies are merged by rows. Older copies first apply the log up to
//! the slot of a newer one. Rows from a copy that remains at another slot are used only if a fingerprint proves them.
//!
//! Must hold: every row of the result has passed a checksum. If a row has no good copy, [`Salvage::whole`] fails,
//! and [`Salvage::with_losses`] records the loss in the result. Tests: tests/suite/storage/salvage.rs.

mod copy;
mod losses;
mod lost_tables;
mod merge;
mod rows;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use paxos::entry::{Chain, Entry};
use paxos::ids::Slot;

use self::copy::DamagedCopy;
pub use self::copy::{keep_copy, kept_copy};
pub use self::losses::Tolerance;
use crate::model::error::Error;
use crate::snapshot::Verified;
use crate::storage::{durable, open};

/// The scratch directory in a replica's data directory. It contains whole copies of the state.
#[must_use]
pub fn directory(data: &Path) -> PathBuf {
    data.join("salvage")
}

/// Reads log entries from the first slot up to at most the second. Returns none if the log lacks the first slot.
pub type ReadLog<'a> = &'a dyn Fn(Slot, Slot) -> Vec<Entry>;

/// The copies that have been collected in a scratch directory.
#[derive(Debug)]
pub struct Salvage {
    directory: PathBuf,
    copies: Vec<DamagedCopy>,
    /// The bytes of an empty state.
    template: Vec<u8>,
}

impl Salvage {
    /// Empties `directory`, which must be in the file system of the state. The caller removes it afterwards.
    pub fn begin(directory: &Path) -> Result<Self, Error> {
        if durable::exists(directory)? {
            std::fs::remove_dir_all(directory)
                .map_err(|source| Error::io("remove", directory, source))?;
        }
        durable::make_directory(directory)?;
        let empty = directory.join("empty.db");
        drop(open::open_writer(&empty)?);
        let template = std::fs::read(&empty).map_err(|source| Error::io("read", &empty, source))?;
        let mut salvage = Self {
            directory: directory.to_path_buf(),
            copies: Vec::new(),
            template,
        };
        // A complete log turns the empty state into a good copy.
        salvage.add(&empty)?;
        Ok(salvage)
    }

    /// Adds a database file and its WAL, both of which the salvage will change. Returns the slot of that state,
    /// or `None` if the slot cannot be read, which makes the copy useless.
    pub fn add(&mut self, file: &Path) -> Result<Option<Slot>, Error> {
        let copy = DamagedCopy::prepare(file, &self.template)?;
        let slot = copy.as_ref().map(|copy| copy.slot);
        self.copies.extend(copy);
        Ok(slot)
    }

    /// Like [`Self::add`], but leaves the files unchanged. A missing file is a useless copy.
    pub fn add_copy_of(&mut self, file: &Path) -> Result<Option<Slot>, Error> {
        let copy = self
            .directory
            .join(format!("local-{}.db", self.copies.len()));
        for suffix in ["", "-wal"] {
            let [from, to] = [file, &copy].map(|path| durable::with_suffix(path, suffix));
            durable::remove(&to)?;
            if durable::exists(&from)? {
                std::fs::copy(&from, &to).map_err(|source| Error::io("copy", &from, source))?;
            }
        }
        self.add(&copy)
    }

    /// Merges the copies into a complete state at the slot `at_least` or later.
    ///
    /// # Errors
    ///
    /// [`Error::Damaged`] names a table of which some rows have no good copy.
    pub fn whole(&mut self, log: ReadLog<'_>, at_least: Slot) -> Result<Verified, Error> {
        let positions = self.copies.iter().map(|copy| (copy.slot, copy.chain));
        let positions: BTreeMap<Slot, Chain> = positions.collect();
        let mut result = Err(self.no_copy());
        // The oldest slot comes first, because a copy cannot go back.
        for (slot, chain) in positions.range(at_least..) {
            for copy in &mut self.copies {
                copy.advance(log, *slot, *chain);
            }
            result = merge::merge(&self.directory, &self.copies, *slot, Tolerance::Nothing);
            if !matches!(result, Err(Error::Damaged { .. })) {
                break;
            }
        }
        result
    }

    /// Merges the copies at the latest slot, without the rows that have no good copy. Call [`Self::whole`] first.
    ///
    /// # Errors
    ///
    /// [`Error::Damaged`] names a table whose loss `tolerance` does not allow.
    pub fn with_losses(&self, at_least: Slot, tolerance: Tolerance) -> Result<Verified, Error> {
        let latest = self.copies.iter().map(|copy| copy.slot).max();
        let slot = latest.filter(|slot| *slot >= at_least);
        let slot = slot.ok_or_else(|| self.no_copy())?;
        merge::merge(&self.directory, &self.copies, slot, tolerance)
    }

    fn no_copy(&self) -> Error {
        Error::damaged(
            &self.directory,
            "no readable copy is recent enough for the log",
        )
    }
}
