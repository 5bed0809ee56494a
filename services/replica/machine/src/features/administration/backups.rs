//! Records backups, test restores and the archiver's progress, and derives the archive's lag.
//!
//! The lag is the age of the oldest room event or audit entry that is not archived. It therefore
//! grows when the archiver is dead, and stays 0 for a quiet team. The state cannot tell whether the
//! archiver is alive or the archive is intact. The replica adds that from the archiver's reports.

use paxos::ids::Slot;
use proto::v1::record_backup::Kind;
use proto::v1::{
    ArchivePosition, ArchiveStatus, AuditAction, AuditRecord, BackupStatus, FinishedBackup, Jobs,
    RecordBackup,
};
use rusqlite::Connection;

use crate::limits::{ARCHIVE_LAG_MS_MAX, CLOCK_TOLERANCE_MS, SERVER_SETTINGS_BYTES_MAX};
use crate::model::applied::Answer;
use crate::model::error::{CommandError, Error, StorageError};
use crate::model::ids::{EventId, UserId, from_sql};
use crate::model::rules::Rule;
use crate::shared::authorization::require_gateway;
use crate::shared::context::Context;
use crate::shared::job_lease;
use crate::shared::reader::{Reader, latest_time};
use crate::storage::sql::Sql as _;

impl Context<'_> {
    pub(crate) fn record_backup(
        &self,
        author: UserId,
        command: RecordBackup,
    ) -> Result<Answer, CommandError> {
        require_gateway(author)?;
        // The log's time may be ahead after a wrong clock, so prefer the sender's clock if it is earlier.
        let now_ms = match command.clock_ms {
            clock_ms @ 1.. if self.rules.has(Rule::BACKUP_CLOCK) => clock_ms.min(self.timestamp.0),
            _ => self.timestamp.0,
        };
        let mut jobs = job_lease::read(self.connection)?;
        let no_base = ArchivePosition {
            slot: 0,
            time_ms: now_ms,
        };
        let location = |jobs: &Jobs| {
            let settings = jobs.archived.and(jobs.archive_settings.as_ref());
            settings.map(|settings| settings.location.clone())
        };
        let location_before = location(&jobs);
        // The archiver does not archive its own progress at once, so that must add no audit entry.
        let is_progress = matches!(command.kind, Some(Kind::Archived(_)));
        match command.kind {
            Some(Kind::Bytes(bytes)) => {
                jobs.last_backup = Some(FinishedBackup {
                    finished_ms: now_ms,
                    bytes,
                });
            }
            Some(Kind::OffSite(_)) => jobs.off_site_ms = now_ms,
            Some(Kind::RestoreTested(_)) => jobs.restore_tested_ms = now_ms,
            Some(Kind::Archiving(on)) => {
                jobs.archived = on.then_some(jobs.archived.unwrap_or(no_base));
            }
            Some(Kind::Archived(new)) => {
                let old = jobs.archived.unwrap_or(no_base);
                jobs.archived = Some(if new.slot > old.slot {
                    new
                } else if new.slot == 0 && old.slot > 0 {
                    no_base
                } else {
                    // An archiver that keeps restarting must not reset the lag.
                    old
                });
            }
            Some(Kind::Settings(mut new)) => {
                if !self.rules.has(Rule::ARCHIVE_RETENTION) {
                    (new.monthly, new.replaced_clusters) = (0, Vec::new());
                }
                let has_moved = jobs
                    .archive_settings
                    .is_some_and(|old| old.location != new.location);
                let kept = jobs.archived.filter(|old| old.slot == 0 || !has_moved);
                jobs.archived = Some(kept.unwrap_or(no_base));
                jobs.archive_settings = Some(new);
            }
            Some(Kind::ServerSettings(new)) if new.len() <= SERVER_SETTINGS_BYTES_MAX => {
                jobs.server_settings = new;
            }
            Some(Kind::ServerSettings(_)) | None => {}
        }
        job_lease::write(self.connection, &jobs)?;
        let has_started = location(&jobs).is_some_and(|now| Some(now) != location_before);
        if has_started && !is_progress && self.rules.has(Rule::AUDITED_COPIES) {
            let by_operator = AuditRecord {
                by_operator: true,
                ..AuditRecord::default()
            };
            self.record(author, AuditAction::ArchiveStarted, by_operator)?;
        }
        Ok(Answer::done())
    }
}

impl Reader {
    /// The encoded `SavedSettings` of the servers, or nothing.
    pub fn server_settings(&mut self) -> Result<Vec<u8>, Error> {
        let view = self.read(|connection| Ok(job_lease::read(connection)?.server_settings));
        Ok(view?.value)
    }

    /// The backup status for operators, and the slot of the newest room event or audit entry. `now_ms` is the
    /// caller's clock, because the log's time does not advance while it is idle. `reported` is the position
    /// from a running archiver, which overrides the recorded one.
    pub fn backup_status(
        &mut self,
        now_ms: u64,
        reported: Option<ArchivePosition>,
    ) -> Result<(BackupStatus, Slot), Error> {
        let view = self.read(|connection| {
            Ok((
                status(connection, now_ms, reported)?,
                last_change(connection)?,
            ))
        });
        Ok(view?.value)
    }
}

pub(super) fn status(
    connection: &Connection,
    now_ms: u64,
    reported: Option<ArchivePosition>,
) -> Result<BackupStatus, StorageError> {
    let jobs = job_lease::read(connection)?;
    let archive = jobs.archived.map(|recorded| {
        let position = match reported {
            Some(reported) if reported.slot > 0 => reported,
            // The archiver reports that the base backup is gone, which the state has not recorded yet.
            Some(_) if recorded.slot > 0 => ArchivePosition {
                slot: 0,
                time_ms: now_ms,
            },
            _ => recorded,
        };
        archive_status(connection, position, now_ms)
    });
    // A backup or test that is dated in the future would count as recent for too long.
    let is_past = |time_ms: &u64| time_ms.saturating_sub(now_ms) <= CLOCK_TOLERANCE_MS;
    let log_ms = latest_time(connection, now_ms)?;
    Ok(BackupStatus {
        last_backup: jobs.last_backup.filter(|last| is_past(&last.finished_ms)),
        restore_tested_ms: Some(jobs.restore_tested_ms).filter(is_past).unwrap_or(0),
        archive: archive.transpose()?,
        archive_settings: jobs.archive_settings,
        log_ahead_ms: if is_past(&log_ms) { 0 } else { log_ms - now_ms },
        recorded: jobs.archived,
        off_site_ms: Some(jobs.off_site_ms).filter(is_past).unwrap_or(0),
        losses: None,
    })
}

fn archive_status(
    connection: &Connection,
    ArchivePosition { slot, time_ms }: ArchivePosition,
    now_ms: u64,
) -> rusqlite::Result<ArchiveStatus> {
    let (newest_ms, waiting_since_ms) = match slot {
        0 => (0, Some(time_ms)),
        _ => (time_ms, first_change_after(connection, Slot(slot))?),
    };
    // An imported message keeps its original time, but has not been waiting that long. A change that
    // is dated in the future is waiting too, so its lag is not 0.
    let lag_ms = waiting_since_ms.map_or(0, |since_ms| {
        now_ms.saturating_sub(since_ms.max(time_ms)).max(1)
    });
    Ok(ArchiveStatus {
        slot,
        newest_ms,
        lag_ms,
        behind: lag_ms > ARCHIVE_LAG_MS_MAX,
        ..ArchiveStatus::default()
    })
}

/// The time of the first room event or audit entry after `slot`.
fn first_change_after(connection: &Connection, slot: Slot) -> rusqlite::Result<Option<u64>> {
    let after = [EventId::last_of(slot).to_sql()];
    let event: Option<i64> = connection.find_value(
        "SELECT ts FROM events WHERE eid > ?1 ORDER BY eid LIMIT 1",
        after,
    )?;
    let audit: Option<i64> = connection.find_value(
        "SELECT at_ms FROM audit WHERE id > ?1 ORDER BY id LIMIT 1",
        after,
    )?;
    Ok(event.into_iter().chain(audit).min().map(from_sql))
}

fn last_change(connection: &Connection) -> rusqlite::Result<Slot> {
    let id = connection.value(
        "SELECT max(ifnull((SELECT max(eid) FROM events), 0), ifnull((SELECT max(id) FROM audit), 0))",
        [],
    )?;
    Ok(EventId::from_sql(id).slot())
}
