//! Replaces a log.db that has damaged pages with a new file, at startup or while the log is in use.
//!
//! The new file has the same identity, promise and progress, the rows that `salvage.rs` could keep,
//! and tombstones for the others. So the node continues as it would with damaged rows. Compacted rows
//! are not copied, and the old file is deleted, because it may contain data that the application has
//! deleted.
//!
//! Must hold: a crash leaves the old log or the new one; a failed write or fsync never leads to a
//! rebuild. Tests: `tests/suite/faults/pages.rs`, and `rebuild.rs` in `tests/simulation/storage`.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};

use paxos::ids::Slot;
use rusqlite::{Connection, params_from_iter};

use crate::error::Error;
use crate::limits::FREE_BYTES_MIN;
use crate::log::Wal;
use crate::progress::Progress;
use crate::raw::image::Image;
use crate::recovery::examine::{Count, Known, Tables};
use crate::recovery::salvage::{self, Place};
use crate::recovery::{damage, preflight, structure};
use crate::{database, identity, peers, progress, rows, space, witness};

static REBUILDS: AtomicU64 = AtomicU64::new(0);

/// How often this process has rebuilt a log because of a damaged page. For metrics.
#[must_use]
pub fn rebuilds() -> u64 {
    REBUILDS.load(Ordering::Relaxed)
}

/// Whether an error of a file that is known to be a log means that a page is damaged.
pub(crate) const fn helps_with(error: &Error) -> bool {
    matches!(
        error,
        Error::Corrupt { .. } | Error::NotALog { .. } | Error::IdentityLost { .. }
    )
}

/// The content of a new file.
struct Content {
    image: Image,
    tables: Tables,
    known: Known,
    rows: BTreeMap<Slot, Option<Place>>,
}

impl Content {
    fn salvage(image: Image, tables: Tables, known: Known, path: &Path) -> Result<Self, Error> {
        // Damage in the WAL of a running log hides the transactions after it.
        let is_current = tables.progress().is_none_or(|(stored, has_both)| {
            stored.disk_seq.0.saturating_add(u64::from(!has_both)) >= known.progress.disk_seq.0
        });
        let mut rows = salvage::choose_rows(&image, &known, is_current, path)?;
        for slot in tables.suspects() {
            rows.entry(slot).and_modify(|place| *place = None);
        }
        Ok(Self {
            image,
            tables,
            known,
            rows,
        })
    }

    fn write(&self, connection: &Connection) -> rusqlite::Result<()> {
        let known = &self.known;
        identity::store(connection, &known.meta)?;
        let progress = Progress {
            rows: self.rows.len() as u64,
            ..known.progress
        };
        progress::store_both(connection, &progress)?;
        peers::store(connection, &self.tables.peers())?;
        let nodes = known.witnessed.keys().copied().collect();
        witness::store(connection, &known.witnessed, &nodes)?;
        let mut statement = rows::prepare_write(connection)?;
        for (slot, place) in &self.rows {
            let entry = place.and_then(|place| place.read(&self.image));
            match entry.filter(|entry| entry.slot == *slot) {
                Some(entry) => rows::write(&mut statement, &entry)?,
                None => damage::bury(connection, *slot)?,
            }
        }
        Ok(())
    }
}

/// The pages and small tables of a log, with as much of its WAL as is valid.
fn read(path: &Path) -> Result<(Image, Tables), Error> {
    let wal = preflight::check(&database::wal_of(path), path)?;
    let image = Image::open(path, wal.committed_bytes)?;
    let tables = Tables::read(&image, path)?;
    Ok((image, tables))
}

/// Rebuilds the closed log at `path`. `cause` is the error that revealed the damage.
pub(crate) fn rebuild(path: &Path, known: Known, cause: &Error) -> Result<(), Error> {
    let file_bytes = std::fs::metadata(path).map_or(0, |file| file.len());
    let needed_bytes = file_bytes.saturating_add(FREE_BYTES_MIN);
    space::check(database::directory_of(path), needed_bytes)?;
    let (image, tables) = read(path)?;
    let content = Content::salvage(image, tables, known, path)?;
    database::replace(path, |connection| content.write(connection))?;
    let lost_rows = content.rows.values().filter(|row| row.is_none()).count();
    REBUILDS.fetch_add(1, Ordering::Relaxed);
    let found = match cause {
        Error::Corrupt { source, .. } => source.to_string(),
        Error::NotALog { found: why, .. } | Error::IdentityLost { why, .. } => why.clone(),
        other => other.to_string(),
    };
    tracing::error!(
        path = %path.display(), found, kept_rows = content.rows.len() - lost_rows, lost_rows,
        "log.db had a damaged page and was rebuilt; check the disk"
    );
    Ok(())
}

/// A copy in memory of what is left of a log that has lost writes.
pub(crate) fn remains(path: &Path) -> Result<Connection, Error> {
    let (mut image, mut tables) = read(path)?;
    // A checkpoint may have copied more transactions than are left in the WAL.
    let bare = Image::open(path, 0)?;
    let checkpointed = Tables::read(&bare, path)?;
    let disk_seq = |tables: &Tables| tables.progress().map(|(progress, _)| progress.disk_seq);
    if disk_seq(&checkpointed) > disk_seq(&tables) {
        (image, tables) = (bare, checkpointed);
    }
    let no_progress = || Error::malformed(path, "its progress is lost".to_owned());
    let known = Known {
        meta: tables.meta(path)?,
        progress: tables.progress().ok_or_else(no_progress)?.0,
        count: Count::Ignored,
        witnessed: BTreeMap::new(),
    };
    let content = Content::salvage(image, tables, known, path)?;
    database::in_memory()
        .and_then(|copy| content.write(&copy).map(|()| copy))
        .map_err(|source| Error::sqlite("copy", path, source))
}

fn copy_tables(from: &Connection, to: &Connection) -> rusqlite::Result<()> {
    let mut names = to.prepare("SELECT name FROM sqlite_schema WHERE type = 'table'")?;
    for name in names.query_map([], |row| row.get::<_, String>(0))? {
        let name = name?;
        let mut select = from.prepare(&format!("SELECT * FROM {name}"))?;
        let columns = select.column_count();
        let values = vec!["?"; columns].join(", ");
        let mut insert = to.prepare(&format!("INSERT INTO {name} VALUES ({values})"))?;
        let mut rows = select.query([])?;
        while let Some(row) = rows.next()? {
            let values = (0..columns).map(|column| row.get_ref_unwrap(column));
            insert.execute(params_from_iter(values))?;
        }
    }
    Ok(())
}

impl Wal {
    /// Runs a write, and once more after a rebuild if a damaged page made it fail. After an error the
    /// log is abandoned.
    pub(crate) fn write_repairing<T>(
        &mut self,
        write: impl Fn(&mut Self) -> Result<T, Error>,
    ) -> Result<T, Error> {
        let written = write(self).or_else(|error| match self.repair(&error)? {
            true => write(self),
            false => Err(error),
        });
        written.inspect_err(|_| self.abandon())
    }

    /// Runs a read, and once more after a rebuild if a damaged page made it fail. The outer error
    /// means that the rebuild failed, which is fatal.
    pub(crate) fn read_repairing<T>(
        &mut self,
        mut read: impl FnMut(&Self) -> Result<T, Error>,
    ) -> Result<Result<T, Error>, Error> {
        Ok(match read(self) {
            Err(error) if self.repair(&error)? => read(self),
            other => other,
        })
    }

    /// Rebuilds the file if a damaged page caused this error. Returns whether it did.
    pub(crate) fn repair(&mut self, error: &Error) -> Result<bool, Error> {
        let checked = match error {
            _ if !self.may_rebuild => return Ok(false),
            _ if helps_with(error) => return self.rebuild(error).map(|()| true),
            // Deleting a damaged row follows its pointers, so they must be right. Check once per
            // finding, however often a peer asks for the row.
            Error::Damaged { slot, .. } | Error::RowMissing { slot, .. }
                if *slot > self.examined && *slot <= self.state().last =>
            {
                self.examined = *slot;
                self.check_pages()
            }
            // A request seems wrong if a damaged page hides the row that it refers to.
            Error::Contract { .. } => self.check_pages(),
            _ => return Ok(false),
        };
        match checked {
            Err(found) if helps_with(&found) => self.rebuild(&found).map(|()| true),
            _ => Ok(false),
        }
    }

    /// Writes the log again from the open connection if one of its files has been deleted. Otherwise all votes since
    /// then would disappear with this process. The outer error is fatal.
    pub(crate) fn restore_if_deleted(&mut self) -> Result<Result<(), Error>, Error> {
        let path = self.path();
        let is_deleted = |file: &Path| matches!(file.try_exists(), Ok(false));
        if !self.may_rebuild || !(is_deleted(path) || is_deleted(&database::wal_of(path))) {
            return Ok(Ok(()));
        }
        // The new file starts without a WAL, which must not look like a loss.
        self.store_mark(None)?;
        let open = self.connection()?;
        if let Err(error) = database::replace(path, |new| copy_tables(open, new)) {
            return Ok(Err(error));
        }
        REBUILDS.fetch_add(1, Ordering::Relaxed);
        tracing::error!(path = %path.display(), "log.db or its WAL was deleted while in use, and was written again");
        self.reopen(|_| Ok(())).map(Ok)
    }

    fn check_pages(&self) -> Result<(), Error> {
        let (connection, path) = (self.connection()?, self.path());
        if !connection.is_autocommit() {
            connection
                .execute_batch("ROLLBACK")
                .map_err(|source| Error::sqlite("roll back", path, source))?;
        }
        structure::check_file(connection, path)
    }

    /// Takes everything except the rows from memory, so the damage may be in any number of pages.
    fn rebuild(&mut self, cause: &Error) -> Result<(), Error> {
        let state = self.state();
        let known = Known {
            meta: state.meta.clone(),
            progress: state.progress,
            count: Count::Exact {
                last: Some(state.last),
            },
            witnessed: state.witnessed.clone(),
        };
        self.examined = Slot::GENESIS;
        self.reopen(|path| rebuild(path, known, cause))
    }
}
