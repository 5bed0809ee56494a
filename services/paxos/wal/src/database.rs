//! The file log.db: creating it, recognising it, and opening it with the right SQLite settings.
//!
//! Must hold: log.db exists completely or not at all; nothing is changed before the file is known
//! to be a log, of a known format, and free of damage that opening it would hide.

use std::fs::{self, File};
use std::io::Read as _;
use std::path::{Path, PathBuf};

use paxos::ids::DiskSeq;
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
use crate::recovery::preflight;

/// Name of the log in the data directory.
pub(crate) const FILE: &str = "log.db";

const SCHEMA: &str = include_str!("schema.sql");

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

/// Opens the log in `dir`, or creates it.
pub(crate) fn open(dir: &Path) -> Result<Connection, Error> {
    if rusqlite::version_number() < SQLITE_VERSION_MIN {
        return Err(Error::SqliteTooOld {
            found: rusqlite::version(),
        });
    }
    let path = dir.join(FILE);
    let wal = with_suffix(&path, "-wal");
    if !path.try_exists().map_err(io("check for", &path))? {
        // A WAL without log.db means that the promises are lost. A new log under the same identity
        // could break those promises.
        for leftover in [wal.clone(), with_suffix(&path, "-journal")] {
            if leftover.try_exists().map_err(io("check for", &leftover))? {
                return Err(Error::LogMissing { path, leftover });
            }
        }
        create(dir, &path)?;
    }
    check_header(&path)?;
    let committed_bytes = preflight::check(&wal, &path)?;
    preflight::rewrite_wal(&wal, committed_bytes)?;
    let connection = connect(&path)?;
    configure(&connection, &path)?;
    // SQLite has created the WAL file by now, but ignores errors when it syncs the directory at the
    // first commit. A killed process may also have left directory entries that are not durable.
    File::open(dir)
        .and_then(|file| file.sync_all())
        .map_err(io("sync", dir))?;
    Ok(connection)
}

/// Creates the log under a temporary name and renames it. So a log.db without an identity is always
/// damage, never an interrupted creation.
fn create(dir: &Path, path: &Path) -> Result<(), Error> {
    let temporary = dir.join("log.db.new");
    for stale in [temporary.clone(), with_suffix(&temporary, "-journal")] {
        match fs::remove_file(&stale) {
            Err(error) if error.kind() != std::io::ErrorKind::NotFound => {
                return Err(io("remove", &stale)(error));
            }
            _ => {}
        }
    }
    let initialize = || -> rusqlite::Result<()> {
        let mut connection = Connection::open(&temporary)?;
        connection.pragma_update(None, "page_size", PAGE_BYTES)?;
        connection.pragma_update(None, "synchronous", "EXTRA")?;
        let transaction = connection.transaction()?;
        transaction.execute_batch(SCHEMA)?;
        transaction.pragma_update(None, "application_id", APPLICATION_ID)?;
        transaction.pragma_update(None, "user_version", FORMAT_VERSION)?;
        identity::store(&transaction, &Meta::new(Uuid::new_v4()))?;
        for disk_seq in [0, 1] {
            progress::store(
                &transaction,
                &Progress {
                    disk_seq: DiskSeq(disk_seq),
                    ..Progress::NEW
                },
            )?;
        }
        transaction.commit()?;
        connection.close().map_err(|(_, error)| error)
    };
    initialize().map_err(|source| Error::sqlite("create", &temporary, source))?;
    File::open(&temporary)
        .and_then(|file| file.sync_all())
        .map_err(io("sync", &temporary))?;
    fs::rename(&temporary, path).map_err(io("create", path))?;
    File::open(dir)
        .and_then(|file| file.sync_all())
        .map_err(io("sync", dir))
}

/// Checks the file's header before SQLite opens it, because SQLite modifies what it opens: it rolls
/// back, recovers and checkpoints. The file must not be open elsewhere in this process, because
/// closing any descriptor of it releases SQLite's locks.
fn check_header(path: &Path) -> Result<(), Error> {
    let mut header = [0_u8; 100];
    let not_a_log = |found: String| Error::NotALog {
        path: path.to_path_buf(),
        found,
    };
    let mut file = File::open(path).map_err(io("open", path))?;
    if let Err(error) = file.read_exact(&mut header) {
        return Err(match error.kind() {
            std::io::ErrorKind::UnexpectedEof => not_a_log("it is empty or truncated".to_owned()),
            _ => io("read", path)(error),
        });
    }
    if !header.starts_with(b"SQLite format 3\0") {
        return Err(not_a_log("it is not an SQLite file".to_owned()));
    }
    let number = |at: usize| {
        let bytes = header.get(at..).and_then(|rest| rest.first_chunk::<4>());
        bytes.map_or(0, |bytes| i32::from_be_bytes(*bytes))
    };
    // Offsets 68 and 60: https://www.sqlite.org/fileformat.html#the_database_header
    check_format(path, number(68), number(60))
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
fn configure(connection: &Connection, path: &Path) -> Result<(), Error> {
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
    checkpoint::count_frames(connection);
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

/// Checks the structure of the whole file. Repairing damage overwrites or deletes rows, which would
/// destroy intact rows as well if the B-tree had wrong pointers.
pub(crate) fn check_structure(connection: &Connection, path: &Path) -> Result<(), Error> {
    let found: String = connection
        .pragma_query_value(None, "quick_check", |row| row.get(0))
        .map_err(|source| Error::sqlite("check", path, source))?;
    if found == "ok" {
        return Ok(());
    }
    Err(Error::malformed(path, found))
}
