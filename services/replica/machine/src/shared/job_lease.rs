//! The row that stores the results of background jobs, and the lease that lets one gateway run
//! them.

use prost::Message as _;
use proto::v1::{ArchivePosition, Jobs};
use rusqlite::Connection;

use crate::model::error::{CommandError, StorageError};
use crate::model::refusal::CommandRefusal;
use crate::shared::context::Context;
use crate::storage::encoded;
use crate::storage::sql::Sql as _;

pub(crate) fn read(connection: &Connection) -> Result<Jobs, StorageError> {
    let jobs = encoded::read(connection, "SELECT jobs FROM jobs WHERE id = 1", [])?;
    Ok(jobs.unwrap_or_default())
}

pub(crate) fn write(connection: &Connection, jobs: &Jobs) -> Result<(), StorageError> {
    connection.run(
        "INSERT OR REPLACE INTO jobs (id, jobs) VALUES (1, ?1)",
        [jobs.encode_to_vec()],
    )?;
    Ok(())
}

/// Prepares the state for a new cluster by dropping the old cluster's lease and archive position. If the old
/// cluster was archived, the new one counts as waiting for its first base backup since `now_ms`.
pub(crate) fn forget_cluster(
    connection: &Connection,
    now_ms: u64,
    replaces: Option<&str>,
) -> Result<(), StorageError> {
    let mut jobs = read(connection)?;
    if jobs.lease_until_ms == 0 && jobs.archived.is_none() && jobs.archive_settings.is_none() {
        return Ok(());
    }
    if let Some(archive) = &mut jobs.archive_settings {
        match replaces {
            Some(id) => archive.replaced_clusters.push(id.to_owned()),
            None => archive.replaced_clusters.clear(),
        }
    }
    jobs.lease_until_ms = 0;
    jobs.archived = jobs.archived.map(|_| ArchivePosition {
        slot: 0,
        time_ms: now_ms,
    });
    write(connection, &jobs)
}

impl Context<'_> {
    /// Rejects the command while a gateway holds the job lease. For the claims of notifications,
    /// emails and webhook deliveries, which only old logs contain.
    pub(crate) fn require_no_lease(&self) -> Result<(), CommandError> {
        if read(self.connection)?.lease_until_ms > self.timestamp.0 {
            return Err(CommandRefusal::LeaseHeld.into());
        }
        Ok(())
    }
}
