//! Turns the state of one cluster into the first state of a new one.
//!
//! Accounts, rooms and messages stay. Everything that identifies the old cluster is removed: its registered
//! nodes, its configuration and its job lease. Node ids stay unique, because they are slot numbers and the
//! new log continues after the old one.
//!
//! Tests: tests/suite/snapshot/restore.rs, archive/tests/suite/restore.rs.

mod access;
mod revocations;

use std::path::{Path, PathBuf};

use rusqlite::{Connection, OpenFlags};

pub use self::access::Access;
use crate::features::audit;
use crate::features::files::commands::forget_file;
use crate::limits;
use crate::model::applied::Applied;
use crate::model::error::{Error, StorageError};
use crate::model::ids::{FileId, RoomId, from_sql};
use crate::shared::job_lease;
use crate::snapshot::make::adopt;
use crate::snapshot::manifest::Manifest;
use crate::snapshot::verify::{Verified, verify};
use crate::storage::sql::Sql as _;
use crate::storage::{clock, damage, durable, fingerprints, migrate, open, restores, schema};

/// The time of the first election in the original cluster of this state, or 0 if none was reported yet.
/// Clusters restored from the state inherit this time. `state` is a copy of a snapshot.
pub fn origin_ms(state: &Path) -> Result<u64, Error> {
    let query = "SELECT created_ms FROM rooms WHERE id = ?1";
    let found = open::open_reader(state)?.find_value(query, [RoomId::CLUSTER]);
    let found = found.map_err(|source| Error::sqlite("read", state, source))?;
    Ok(found.map_or(0, from_sql))
}

/// The log's time in a state file, in milliseconds since 1970.
pub fn time_ms(state: &Path) -> Result<u64, Error> {
    let time = clock::read(&open::open_reader(state)?);
    let time = time.map_err(|source| Error::sqlite("read", state, source))?;
    Ok(time.now_ms)
}

/// What an operator changes when creating a new cluster. It must be the same for all replicas.
#[derive(Clone, Debug, Default)]
pub struct Changes {
    /// Revokes all sessions, tokens, invitations and password links, and suspends bots and webhooks.
    pub end_sessions: bool,
    /// A later state of the same team, in the current format. What it has revoked is revoked again.
    pub later: Option<PathBuf>,
    /// If set, the audit log records the restore at this time, and ids and slots continue in a new range.
    pub restored_ms: Option<u64>,
    /// The id of the old cluster if the new one replaces it, so that its archive may expire. `None` for a test copy.
    pub replaces: Option<String>,
    /// Files that the old cluster deleted before their content could be saved. The new cluster would
    /// otherwise report them as lost forever.
    pub deleted_files: Vec<FileId>,
}

/// Turns the copy of a snapshot into the first state of a new cluster, in place and durably. The
/// log hash and time stay, because the new cluster's log continues after them.
///
/// # Errors
///
/// [`Error::BadSnapshot`] if the copy does not match its manifest; it is unchanged then. After any
/// other error, make a new copy.
pub fn prepare_for_new_cluster(
    copy: &Path,
    manifest: &Manifest,
    changes: &Changes,
) -> Result<Verified, Error> {
    verify(copy, manifest)?;
    let mut connection = open_for_changes(copy)?;
    // The copy matches its manifest, so the replica that made it has accepted any events with bad checksums.
    // On an older format this query may fail, and then no bad checksum is accepted.
    let shared = damage::failing_events(&connection).ok();
    if schema::format(&connection, copy)? < limits::FORMAT_VERSION {
        migrate::migrate(connection, copy)?;
        connection = open_for_changes(copy)?;
    }
    let later = changes
        .later
        .as_deref()
        .map(open::open_reader)
        .transpose()?;
    if let Some(path) = &changes.later {
        let attached = connection.execute("ATTACH ?1 AS later", [path.to_string_lossy()]);
        attached.map_err(|source| Error::sqlite("open", path, source))?;
    }
    let changed = remove_cluster(&mut connection, later.as_ref(), changes);
    changed.map_err(|error| error.at("write", copy))?;
    connection
        .close()
        .map_err(|(_, source)| Error::sqlite("close", copy, source))?;
    durable::sync_file(copy)?;
    adopt(copy, shared)
}

fn open_for_changes(copy: &Path) -> Result<Connection, Error> {
    let flags = OpenFlags::SQLITE_OPEN_READ_WRITE | OpenFlags::SQLITE_OPEN_NO_MUTEX;
    let connection = Connection::open_with_flags(copy, flags)
        .map_err(|source| Error::sqlite("open", copy, source))?;
    // Deleted rows must not stay readable. Syncs are off because the caller syncs the whole file.
    connection
        .pragma_update(None, "secure_delete", true)
        .and_then(|()| connection.pragma_update(None, "synchronous", "OFF"))
        .map_err(|source| Error::sqlite("prepare", copy, source))?;
    Ok(connection)
}

fn remove_cluster(
    connection: &mut Connection,
    later: Option<&Connection>,
    changes: &Changes,
) -> Result<(), StorageError> {
    let transaction = connection.transaction()?;
    let mut applied = Applied {
        configuration: None,
        ..schema::read_applied(&transaction)?
    };
    let (restored, time_ms) = (applied.slot, clock::read(&transaction)?.now_ms);
    transaction.execute("DELETE FROM nodes", [])?;
    let now_ms = changes.restored_ms.unwrap_or(time_ms);
    job_lease::forget_cluster(&transaction, now_ms, changes.replaces.as_deref())?;
    if let Some(restored_ms) = changes.restored_ms {
        audit::record_restore(&transaction, &applied, restored_ms)?;
        applied.slot = restores::begin(
            &transaction,
            later.unwrap_or(&transaction),
            time_ms,
            restored_ms,
        )?;
    }
    for file in &changes.deleted_files {
        forget_file(&transaction, *file)?;
    }
    // A setup link in the backup may have been used since.
    transaction.execute(
        "UPDATE invitations SET uses_left = 0 WHERE created_by = 0",
        [],
    )?;
    if let Some(later) = later {
        applied.slot = revocations::repeat(&transaction, later, restored, applied.slot)?;
    }
    if changes.end_sessions {
        revocations::end_all(&transaction, applied.slot)?;
    }
    schema::write_applied(&transaction, &applied)?;
    fingerprints::recompute(&transaction)?;
    Ok(transaction.commit()?)
}
