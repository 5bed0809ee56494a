//! Opens `state.db` for its writer, a [`crate::Flusher`] or a reader.

use std::cell::Cell;
use std::ffi::c_int;
use std::path::Path;
use std::time::Duration;

use rusqlite::hooks::Wal;
use rusqlite::{Connection, ErrorCode, OpenFlags};

use crate::limits;
use crate::model::error::{Error, StorageError};
use crate::storage::{condemned, damage, durable, migrate, schema, wal_rewrite};

const WRITER_FLAGS: OpenFlags = OpenFlags::SQLITE_OPEN_READ_WRITE
    .union(OpenFlags::SQLITE_OPEN_CREATE)
    .union(OpenFlags::SQLITE_OPEN_NO_MUTEX);

/// Opens and checks the file for its only writer. Creates it if it is missing or empty, and migrates an older
/// format.
pub(crate) fn open_writer(path: &Path) -> Result<Connection, Error> {
    require_sqlite_version()?;
    condemned::remove_orphans(path)?;
    condemned::require_not_condemned(path)?;
    wal_rewrite::rewrite_wal(path)?;
    let without_wal = damage::slot_without_wal(path);
    let connection = connect_writer(path)?;
    if let Some(error) = damage::find_mixed_versions(&connection, path, without_wal) {
        // Each page has a valid checksum, so only this mark keeps a salvage from using them.
        condemned::condemn(path, &error)?;
        return Err(error);
    }
    let connection = match schema::format(&connection, path)? {
        limits::FORMAT_VERSION => connection,
        _ => migrate::migrate(connection, path).and_then(|()| connect_writer(path))?,
    };
    damage::check_at_open(&connection, path)?;
    Ok(connection)
}

/// Opens the file for its only writer, without checking or migrating it.
pub(crate) fn connect_writer(path: &Path) -> Result<Connection, Error> {
    let mut connection = open(path, WRITER_FLAGS)?;
    let failed = |source| Error::sqlite("prepare", path, source);
    if schema::is_blank(&connection, path)? {
        set_page_layout(&connection).map_err(failed)?;
        connection
            .pragma_update(None, "journal_mode", "WAL")
            .map_err(failed)?;
        schema::create(&mut connection).map_err(|error| error.at("prepare", path))?;
    }
    schema::require_format(&connection, path)?;
    let mode: String = connection
        .pragma_update_and_check(None, "journal_mode", "WAL", |row| row.get(0))
        .map_err(failed)?;
    if mode != "wal" {
        // Reading while the machine writes needs WAL mode, which some network file systems lack.
        let found = format!("journal mode {mode} instead of wal: not a local file system?");
        return Err(Error::NotOurs {
            path: path.to_path_buf(),
            found,
        });
    }
    connection
        .pragma_update(None, "synchronous", "NORMAL")
        .map_err(failed)?;
    // Without `secure_delete`, the texts of deleted messages would stay in free parts of the file.
    // It costs little: most deleted rows are overwritten in a page that is written anyway.
    connection
        .pragma_update(None, "secure_delete", true)
        .map_err(failed)?;
    connection
        .wal_hook(Some(checkpoint_when_long))
        .map_err(failed)?;
    connection
        .pragma_update(None, "journal_size_limit", limits::WAL_BYTES_KEPT)
        .map_err(failed)?;
    // A negative number means KiB, a positive one pages.
    connection
        .pragma_update(None, "cache_size", -limits::SQLITE_CACHE_KIB)
        .map_err(failed)?;
    connection
        .pragma_update(None, "cell_size_check", true)
        .map_err(failed)?;
    Ok(connection)
}

/// Creates a file with empty tables, to be filled in one go. It has no journal, and the caller syncs it.
pub(crate) fn create_scratch(path: &Path) -> Result<Connection, Error> {
    durable::remove(path)?;
    let mut connection = open(path, WRITER_FLAGS)?;
    let mut create = || -> Result<(), StorageError> {
        set_page_layout(&connection)?;
        connection.pragma_update(None, "journal_mode", "OFF")?;
        connection.pragma_update(None, "synchronous", "OFF")?;
        connection.pragma_update(None, "secure_delete", true)?;
        connection.pragma_update(None, "cache_size", -limits::SQLITE_CACHE_KIB)?;
        schema::create(&mut connection)?;
        Ok(connection.execute_batch("DELETE FROM applied")?)
    };
    create().map_err(|error| error.at("create", path))?;
    Ok(connection)
}

/// Possible only while the file is empty, and before WAL mode.
fn set_page_layout(connection: &Connection) -> rusqlite::Result<()> {
    connection.pragma_update(None, "page_size", limits::SQLITE_PAGE_BYTES)?;
    sqlite::enable_checksums(connection)
}

thread_local! {
    /// The WAL's length in pages after the last commit. It is a thread-local because SQLite's WAL
    /// hook cannot capture state.
    static WAL_PAGES: Cell<Option<u32>> = const { Cell::new(None) };
}

/// The length of the WAL after the commit that this thread has just made.
pub(crate) fn take_wal_pages() -> Option<u32> {
    WAL_PAGES.take()
}

/// Runs a checkpoint after a commit if the WAL has become too long. It replaces SQLite's own
/// `wal_autocheckpoint`, which would hide a failed sync; the next sync would then succeed without
/// writing anything.
fn checkpoint_when_long(wal: &mut Wal, pages: c_int) -> rusqlite::Result<()> {
    let pages = u32::try_from(pages).unwrap_or(0);
    WAL_PAGES.set(Some(pages));
    if pages < limits::CHECKPOINT_PAGES_MAX {
        return Ok(());
    }
    match wal.checkpoint() {
        // The `Flusher` is already running a checkpoint.
        Err(error) if error.sqlite_error_code() == Some(ErrorCode::DatabaseBusy) => Ok(()),
        done => done,
    }
}

pub(crate) fn open_flusher(path: &Path) -> Result<Connection, Error> {
    let connection = open_existing(path, OpenFlags::SQLITE_OPEN_READ_WRITE)?;
    connection
        .pragma_update(None, "wal_autocheckpoint", 0)
        .and_then(|()| connection.pragma_update(None, "journal_size_limit", limits::WAL_BYTES_KEPT))
        .map_err(|source| Error::sqlite("prepare", path, source))?;
    Ok(connection)
}

pub(crate) fn open_reader(path: &Path) -> Result<Connection, Error> {
    let connection = open_existing(path, OpenFlags::SQLITE_OPEN_READ_ONLY)?;
    connection
        .pragma_update(None, "cell_size_check", true)
        .map_err(|source| Error::sqlite("prepare", path, source))?;
    Ok(connection)
}

/// Opens a reader that ignores the checksums of pages.
pub(crate) fn open_unchecked(path: &Path) -> Result<Connection, Error> {
    let connection = open_with_option(path, "checksums=off")?;
    connection
        .pragma_update(None, "cell_size_check", true)
        .map_err(|source| Error::sqlite("prepare", path, source))?;
    Ok(connection)
}

/// Opens a reader with a parameter of SQLite's URI file names.
pub(crate) fn open_with_option(path: &Path, option: &str) -> Result<Connection, Error> {
    let name = path.to_string_lossy().replace('%', "%25");
    let name = name.replace('?', "%3f").replace('#', "%23");
    let flags = OpenFlags::SQLITE_OPEN_READ_ONLY
        | OpenFlags::SQLITE_OPEN_URI
        | OpenFlags::SQLITE_OPEN_NO_MUTEX;
    Connection::open_with_flags(format!("file:{name}?{option}"), flags)
        .map_err(|source| Error::sqlite("open", path, source))
}

/// Opens one more connection to an existing state file.
fn open_existing(path: &Path, access: OpenFlags) -> Result<Connection, Error> {
    require_sqlite_version()?;
    let connection = open(path, access | OpenFlags::SQLITE_OPEN_NO_MUTEX)?;
    schema::require_format(&connection, path)?;
    Ok(connection)
}

fn open(path: &Path, flags: OpenFlags) -> Result<Connection, Error> {
    let failed = |source| Error::sqlite("open", path, source);
    let connection = Connection::open_with_flags(path, flags).map_err(failed)?;
    connection
        .busy_timeout(Duration::from_millis(limits::BUSY_TIMEOUT_MS))
        .map_err(failed)?;
    connection.set_prepared_statement_cache_capacity(limits::STATEMENTS_CACHED_MAX);
    Ok(connection)
}

fn require_sqlite_version() -> Result<(), Error> {
    if rusqlite::version_number() < limits::SQLITE_VERSION_MIN {
        return Err(Error::SqliteTooOld {
            found: rusqlite::version(),
        });
    }
    Ok(())
}
