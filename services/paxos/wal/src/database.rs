//! The file log.db: creating or replacing it, recognising it, and opening it with the right SQLite settings.
//!
//! Must hold: log.db exists completely or not at all; nothing is changed before the file is known
//! to be a log, of a known format, and free of damage that opening it would hide.

use std::fs::{self, File};
use std::path::{Path, PathBuf};

use paxos::ids::DiskSeq;
use rusqlite::config::DbConfig;
use rusqlite::{Connection, OpenFlags};
use uuid::Uuid;

use crate::checkpoint;
use crate::error::Error;
use crate::identity;
use crate::identity::Meta;
use crate::limits::{
    APPLICATION_ID, CACHE_KIB, FORMAT_VERSION, PAGE_BYTES, SPILL_PAGES, SQLITE_VERSION_MIN,
    STATEMENTS_MAX, WAL_FILE_BYTES_MAX,
};
use crate::progress;
use crate::progress::Progress;
use crate::watermark;

/// Name of the log in the data directory.
pub(crate) const FILE: &str = "log.db";

pub(crate) const SCHEMA: &str = include_str!("schema.sql");

/// The suffix of a file that is still being written.
const NEW: &str = ".new";
/// The suffix of a complete file that has yet to replace log.db and its WAL.
const REBUILT: &str = ".rebuilt";

/// `path` with `suffix` appended to its name.
fn with_suffix(path: &Path, suffix: &str) -> PathBuf {
    let mut name = path.as_os_str().to_owned();
    name.push(suffix);
    PathBuf::from(name)
}

fn io(doing: &'static str, path: &Path) -> impl FnOnce(std::io::Error) -> Error {
    let path = path.to_path_buf();
    move |source| Error::Io {
        doing,
        path,
        source,
    }
}

/// The WAL of the log at `path`.
pub(crate) fn wal_of(path: &Path) -> PathBuf {
    with_suffix(path, "-wal")
}

/// Makes sure that the log at `path` exists: completes an interrupted rebuild, or creates a new log.
pub(crate) fn prepare(path: &Path) -> Result<(), Error> {
    if rusqlite::version_number() < SQLITE_VERSION_MIN {
        return Err(Error::SqliteTooOld {
            found: rusqlite::version(),
        });
    }
    let exists = |path: &Path| path.try_exists().map_err(io("check for", path));
    if exists(&with_suffix(path, REBUILT))? {
        finish_replacement(path)?;
    }
    if exists(path)? {
        // An incomplete rebuild has rows that may be deleted later.
        return remove_new(path);
    }
    // These files without log.db mean that the promises are lost. A new log under the same identity
    // could break those promises.
    let journal = with_suffix(path, "-journal");
    for leftover in [wal_of(path), journal, watermark::path_of(path)] {
        if exists(&leftover)? {
            let path = path.to_path_buf();
            return Err(Error::LogMissing { path, leftover });
        }
    }
    create(path)
}

/// Creates the log under a temporary name and renames it. So a log.db without an identity is always
/// damage, never an interrupted creation.
fn create(path: &Path) -> Result<(), Error> {
    let temporary = write_new(path, |connection| {
        identity::store(connection, &Meta::new(Uuid::new_v4()))?;
        let first = Progress {
            disk_seq: DiskSeq(1),
            ..Progress::NEW
        };
        progress::store_both(connection, &first)
    })?;
    fs::rename(&temporary, path).map_err(io("create", path))?;
    sync_directory(path)
}

/// Replaces the closed log and its WAL with a file that `fill` writes. After a crash, the next start
/// finds the old files or the new one.
pub(crate) fn replace(
    path: &Path,
    fill: impl FnOnce(&Connection) -> rusqlite::Result<()>,
) -> Result<(), Error> {
    let (temporary, rebuilt) = (write_new(path, fill)?, with_suffix(path, REBUILT));
    fs::rename(temporary, &rebuilt).map_err(io("create", &rebuilt))?;
    finish_replacement(path)
}

/// Each step is durable before the next, because SQLite must never apply the old WAL to the new file.
fn finish_replacement(path: &Path) -> Result<(), Error> {
    sync_directory(path)?;
    remove(&wal_of(path))?;
    remove(&with_suffix(path, "-journal"))?;
    sync_directory(path)?;
    fs::rename(with_suffix(path, REBUILT), path).map_err(io("replace", path))?;
    sync_directory(path)
}

/// Writes a complete, synced log under a temporary name, which it returns.
fn write_new(
    path: &Path,
    fill: impl FnOnce(&Connection) -> rusqlite::Result<()>,
) -> Result<PathBuf, Error> {
    remove_new(path)?;
    let temporary = with_suffix(path, NEW);
    let initialize = || -> rusqlite::Result<()> {
        let mut connection = Connection::open(&temporary)?;
        connection.pragma_update(None, "page_size", PAGE_BYTES)?;
        connection.pragma_update(None, "synchronous", "EXTRA")?;
        // Otherwise SQLite leaves copies of the rows that it moves between pages.
        run_to_end(&connection, "PRAGMA secure_delete = 1")?;
        let transaction = connection.transaction()?;
        transaction.execute_batch(SCHEMA)?;
        transaction.pragma_update(None, "application_id", APPLICATION_ID)?;
        transaction.pragma_update(None, "user_version", FORMAT_VERSION)?;
        fill(&transaction)?;
        transaction.commit()?;
        connection.close().map_err(|(_, error)| error)
    };
    initialize().map_err(|source| Error::sqlite("create", &temporary, source))?;
    File::open(&temporary)
        .and_then(|file| file.sync_all())
        .map_err(io("sync", &temporary))?;
    Ok(temporary)
}

fn remove_new(path: &Path) -> Result<(), Error> {
    let temporary = with_suffix(path, NEW);
    remove(&temporary)?;
    remove(&with_suffix(&temporary, "-journal"))
}

fn remove(path: &Path) -> Result<(), Error> {
    match fs::remove_file(path) {
        Err(error) if error.kind() != std::io::ErrorKind::NotFound => {
            Err(io("remove", path)(error))
        }
        _ => Ok(()),
    }
}

/// The directory of the log at `path`.
pub(crate) fn directory_of(path: &Path) -> &Path {
    path.parent().unwrap_or(path)
}

fn sync_directory(path: &Path) -> Result<(), Error> {
    let dir = directory_of(path);
    File::open(dir)
        .and_then(|file| file.sync_all())
        .map_err(io("sync", dir))
}

/// A log with empty tables, in memory.
pub(crate) fn in_memory() -> rusqlite::Result<Connection> {
    let connection = Connection::open_in_memory()?;
    connection.execute_batch(SCHEMA)?;
    Ok(connection)
}

/// Opens a log that `recovery/examine.rs` has accepted. No other descriptor of the file may be closed
/// in this process afterwards, because that releases SQLite's locks.
pub(crate) fn open(path: &Path) -> Result<Connection, Error> {
    let mut connection = connect(path)?;
    checkpoint_on_close(&connection, false)
        .map_err(|source| Error::sqlite("open", path, source))?;
    configure(&mut connection, path)?;
    // SQLite has created the WAL file by now, but ignores errors when it syncs the directory at the
    // first commit. A killed process may also have left directory entries that are not durable.
    sync_directory(path)?;
    Ok(connection)
}

/// Sets whether closing copies the WAL into log.db and deletes it. Only a clean stop may do that.
pub(crate) fn checkpoint_on_close(connection: &Connection, is_on: bool) -> rusqlite::Result<()> {
    let option = DbConfig::SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE;
    connection.set_db_config(option, !is_on).map(drop)
}

/// Checks the first 100 bytes of a file: <https://www.sqlite.org/fileformat.html#the_database_header>
pub(crate) fn check_header(path: &Path, header: &[u8; 100]) -> Result<(), Error> {
    if !header.starts_with(b"SQLite format 3\0") {
        return Err(Error::NotALog {
            path: path.to_path_buf(),
            found: "it is not an SQLite file".to_owned(),
        });
    }
    let number = |at: usize| {
        let bytes = header.get(at..).and_then(|rest| rest.first_chunk::<4>());
        bytes.map_or(0, |bytes| i32::from_be_bytes(*bytes))
    };
    check_format(path, number(68), number(60))?;
    // The page size, the journal mode and the layout of a page; then the schema format, the default
    // cache size, auto-vacuum and the text encoding. SQLite would obey a wrong value.
    let has_layout = matches!(
        header[16..24],
        [16, 0, 1, 1, 0, 64, 32, 32] | [16, 0, 2, 2, 0, 64, 32, 32]
    );
    if has_layout && [44, 48, 52, 56, 64].map(number) == [4, 0, 0, 1, 0] {
        return Ok(());
    }
    Err(Error::malformed(path, "its header is damaged".to_owned()))
}

/// Refuses files of other applications and of formats that this program does not know.
fn check_format(path: &Path, application_id: i32, format_version: i32) -> Result<(), Error> {
    let path = path.to_path_buf();
    if application_id != APPLICATION_ID {
        let found = format!("it is an SQLite file with application id {application_id:#010x}");
        return Err(Error::NotALog { path, found });
    }
    if format_version < FORMAT_VERSION {
        let found = format!("it has format {format_version}, which no release wrote");
        return Err(Error::NotALog { path, found });
    }
    if format_version > FORMAT_VERSION {
        return Err(Error::NewerFormat {
            path,
            found: format_version,
            known: FORMAT_VERSION,
        });
    }
    Ok(())
}

fn connect(path: &Path) -> Result<Connection, Error> {
    let flags = OpenFlags::SQLITE_OPEN_READ_WRITE | OpenFlags::SQLITE_OPEN_NO_MUTEX;
    Connection::open_with_flags(path, flags).map_err(|source| Error::sqlite("open", path, source))
}

/// Applies the settings and verifies them. `locking_mode` has to come first: set before the first
/// access, it keeps the WAL index in memory (no -shm file) and locks out all other processes.
fn configure(connection: &mut Connection, path: &Path) -> Result<(), Error> {
    let failed = |source| Error::sqlite("open", path, source);
    connection.set_prepared_statement_cache_capacity(STATEMENTS_MAX);
    // No other process can hold a lock, so there is nothing to wait for.
    connection
        .busy_timeout(std::time::Duration::ZERO)
        .map_err(failed)?;
    for (pragma, value) in [
        ("locking_mode", "exclusive"),
        ("journal_mode", "wal"),
        // 2 is FULL: an fsync of the WAL in every commit.
        ("synchronous", "2"),
        // A failing disk must cause an error, not SIGBUS.
        ("mmap_size", "0"),
        ("cell_size_check", "1"),
        // Compacted rows may contain data that the application has deleted, which must not stay in
        // free pages.
        ("secure_delete", "1"),
        // The writer makes checkpoints between commits: see checkpoint.rs.
        ("wal_autocheckpoint", "0"),
    ] {
        run_to_end(connection, &format!("PRAGMA {pragma} = {value}")).map_err(failed)?;
        let found: String = connection
            .pragma_query_value(None, pragma, |row| {
                Ok(match row.get_ref(0)? {
                    rusqlite::types::ValueRef::Integer(number) => number.to_string(),
                    other => other.as_str()?.to_owned(),
                })
            })
            .map_err(failed)?;
        if found != value {
            return Err(Error::Contract {
                path: path.to_path_buf(),
                what: format!("SQLite set {pragma} to {found} instead of {value}"),
            });
        }
    }
    checkpoint::count_frames(connection).map_err(failed)?;
    connection
        .pragma_update(None, "cache_size", CACHE_KIB)
        .and_then(|()| connection.pragma_update(None, "cache_spill", SPILL_PAGES))
        .map_err(failed)?;
    connection
        .execute_batch(&format!("PRAGMA journal_size_limit = {WAL_FILE_BYTES_MAX}"))
        .map_err(failed)?;
    let number = |pragma| connection.pragma_query_value(None, pragma, |row| row.get(0));
    // Check again now that SQLite has read the WAL, where a newer version may have changed the
    // format.
    check_format(
        path,
        number("application_id").map_err(failed)?,
        number("user_version").map_err(failed)?,
    )
}

/// Executes a statement and reads all its rows. Some statements commit only at the end: when the
/// log is switched to WAL mode, a disk error is reported after the row with the result "wal".
fn run_to_end(connection: &Connection, sql: &str) -> rusqlite::Result<()> {
    let mut statement = connection.prepare(sql)?;
    let mut rows = statement.query([])?;
    while rows.next()?.is_some() {}
    Ok(())
}
