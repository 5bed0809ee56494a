//! The part of `status` about the last backup, the last test restore and the archive.

use crate::backup::disk;
use crate::terminal::duration;
use proto::v1::{ArchiveProblem, ArchiveStatus, BackupStatus};
use serde::Serialize;

use super::issues::Issue;

/// A daily backup may fail once.
const BACKUP_AGE_MS_MAX: u64 = 2 * DAY_MS + DAY_MS / 12;
/// Allows for weekly copies.
const COPY_AGE_MS_MAX: u64 = 8 * DAY_MS;
const DAY_MS: u64 = 24 * 3600 * 1000;
const RUNBOOK: &str = "docs/operate/backup-reference.md#the-archive-is-behind-or-broken";

/// The field names are those of the JSON output. Times are Unix times in milliseconds.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Backups {
    last_backup_ms: Option<u64>,
    /// When a backup was last copied off the servers.
    off_site_ms: Option<u64>,
    restore_tested_ms: Option<u64>,
    /// `None` while archiving is off.
    archive: Option<Archive>,
    #[serde(skip_serializing_if = "Option::is_none")]
    log_ahead_ms: Option<u64>,
}

/// See [`ArchiveStatus`].
#[derive(Debug, Clone, PartialEq, Serialize)]
struct Archive {
    #[serde(skip)]
    is_off_site: bool,
    slot: u64,
    newest_ms: Option<u64>,
    lag_ms: u64,
    behind: bool,
    verified_ms: Option<u64>,
    window_ms: Option<u64>,
    /// How many monthly base backups stay beyond the window.
    keep_monthly: u32,
    /// When the cluster's disks were rolled back, if that was in the last day.
    rolled_back_ms: Option<u64>,
    /// Why the archive is broken.
    problem: Option<String>,
}

impl Backups {
    pub(super) fn new(status: BackupStatus) -> Self {
        let positive = |ms: u64| (ms > 0).then_some(ms);
        let settings = status.archive_settings.as_ref();
        let location = status
            .archive_settings
            .as_ref()
            .map(|settings| &settings.location);
        let is_off_site = location.is_none_or(|location| disk::is_off_site(location.as_ref()));
        Self {
            off_site_ms: positive(status.off_site_ms),
            last_backup_ms: status.last_backup.map(|backup| backup.finished_ms),
            restore_tested_ms: positive(status.restore_tested_ms),
            archive: status.archive.map(|archive| Archive {
                is_off_site,
                slot: archive.slot,
                newest_ms: positive(archive.newest_ms),
                lag_ms: archive.lag_ms,
                behind: archive.behind,
                verified_ms: positive(archive.verified_ms),
                window_ms: settings.map(|settings| settings.window_ms),
                keep_monthly: settings.map_or(0, |settings| settings.monthly),
                rolled_back_ms: positive(archive.rolled_back_ms),
                problem: problem(archive),
            }),
            log_ahead_ms: positive(status.log_ahead_ms),
        }
    }

    /// Whether archiving is off, or a running archiver has verified an archive with a base backup.
    pub fn is_archive_proven(&self) -> bool {
        let is_proven = |archive: &Archive| archive.slot > 0 && archive.verified_ms.is_some();
        self.archive.as_ref().is_none_or(is_proven)
    }

    /// None is severe, because the chat works and scripts wait for `status` to succeed.
    pub(super) fn issues(&self) -> Vec<Issue> {
        let mut issues = Vec::new();
        let mut add = |id: &str, message: String, remedy: String| {
            issues.push(Issue::new(id, message, remedy))
        };
        if let Some(archive) = &self.archive {
            let remedy = format!("check the archiver and its storage: {RUNBOOK}");
            if let Some(problem) = &archive.problem {
                add(
                    "archive-broken",
                    format!("the archive is broken: {problem}"),
                    remedy.clone(),
                );
            }
            if archive.behind {
                let lag = duration(archive.lag_ms);
                add(
                    "archive-behind",
                    format!("archiving is {lag} behind"),
                    remedy,
                );
            }
            if archive.rolled_back_ms.is_some() {
                add("rolled-back",
                    "the cluster's disks were rolled back in the last day, and the changes that this \
                     undid exist only in the archive"
                        .to_owned(),
                    format!("if that was a mistake, restore the earlier timeline: {RUNBOOK}"),
                );
            }
        }
        if let Some(ahead_ms) = self.log_ahead_ms {
            add(
                "log-time",
                format!(
                    "the log's time is {} ahead of the clock, so one of them is wrong",
                    duration(ahead_ms)
                ),
                "check the replicas' clocks: docs/runbooks/clock.md#the-logs-time-is-ahead"
                    .to_owned(),
            );
        }
        issues
    }

    /// Data that has no recent backup, or none off the servers. `is_server`: `up` or `join` runs the cluster.
    pub(super) fn risk(&self, is_server: bool, now_ms: u64) -> Option<Issue> {
        let age = |ms: Option<u64>| ms.map(|ms| now_ms.saturating_sub(ms));
        let has_copy = matches!(age(self.off_site_ms), Some(..COPY_AGE_MS_MAX));
        if let (None, Some(age_ms @ BACKUP_AGE_MS_MAX..)) =
            (&self.archive, age(self.last_backup_ms))
        {
            return Some(Issue::new(
                "no-backup",
                format!("the last backup is {} old", duration(age_ms)),
                "run `chatterbox backup` to see why: docs/operate/backup.md",
            ));
        }
        let remedy = match is_server {
            true => "run `chatterbox backup to s3://BUCKET/FOLDER` (docs/operate/backup.md)",
            false => "turn on off-site backups: docs/operate/backup.md",
        };
        (!has_copy && !self.archive.as_ref().is_some_and(|one| one.is_off_site)).then(|| {
            let message = "no recent backup is off the servers, so losing them loses every message";
            Issue::new("no-off-site-backup", message, remedy)
        })
    }

    pub(super) fn text(&self, now_ms: u64) -> String {
        let ago = |time: Option<u64>| match time {
            Some(ms) if self.log_ahead_ms.is_some() && ms > now_ms => {
                "dated in the future".to_owned()
            }
            Some(ms) => format!("{} ago", duration(now_ms.saturating_sub(ms))),
            None => "never".to_owned(),
        };
        let archive = match &self.archive {
            None => "off".to_owned(),
            Some(archive) if archive.slot == 0 => match archive.problem {
                Some(_) => "BROKEN · no base backup".to_owned(),
                None => "waiting for the first base backup".to_owned(),
            },
            Some(archive) => {
                let mut parts = vec![
                    archive.condition(),
                    format!("newest archived change {}", ago(archive.newest_ms)),
                ];
                if archive.problem.is_none() && archive.verified_ms.is_some() {
                    parts.push(format!("verified {}", ago(archive.verified_ms)));
                }
                let window = archive.window_ms.map(duration);
                parts.extend(window.map(|window| format!("window {window}")));
                if archive.keep_monthly > 0 {
                    parts.push(format!("monthly base backups: {}", archive.keep_monthly));
                }
                parts.join(" · ")
            }
        };
        format!(
            "last backup: {} · last test restore: {}\narchive: {archive}",
            ago(self.last_backup_ms),
            ago(self.restore_tested_ms)
        )
    }
}

impl Archive {
    fn condition(&self) -> String {
        match (&self.problem, self.verified_ms, self.lag_ms) {
            (Some(_), ..) => "BROKEN".to_owned(),
            (None, None, _) => "waiting for the archiver to verify it".to_owned(),
            (None, Some(_), 0) => "up to date".to_owned(),
            (None, Some(_), ms) => {
                format!("at most {} behind", duration(ms.next_multiple_of(1000)))
            }
        }
    }
}

fn problem(status: ArchiveStatus) -> Option<String> {
    match ArchiveProblem::try_from(status.problem) {
        Ok(ArchiveProblem::Unspecified) => None,
        Ok(ArchiveProblem::NoArchiver) => Some(
            "archiving is on, but no archiver is reporting to the cluster (start it, or run \
             `chatterbox archive off`)"
                .to_owned(),
        ),
        _ => Some(status.cause),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn calls_an_archive_up_to_date_only_if_an_archiver_has_verified_it() {
        let verified = ArchiveStatus {
            slot: 9,
            newest_ms: 1000,
            verified_ms: 3_599_000,
            ..ArchiveStatus::default()
        };
        let lagging = |lag_ms, behind| ArchiveStatus {
            lag_ms,
            behind,
            ..verified.clone()
        };
        let unverified = ArchiveStatus {
            verified_ms: 0,
            ..verified.clone()
        };
        let broken = ArchiveStatus {
            problem: ArchiveProblem::Incomplete.into(),
            cause: "slot 7 is missing".to_owned(),
            ..verified.clone()
        };
        for (archive, condition, issues) in [
            (verified.clone(), "up to date", &[][..]),
            (lagging(200, false), "at most 1s behind", &[]),
            (
                lagging(360_000, true),
                "at most 6m 0s behind",
                &["archiving is 6m 0s behind"],
            ),
            (unverified, "waiting for the archiver to verify it", &[]),
            (
                broken,
                "BROKEN",
                &["the archive is broken: slot 7 is missing"],
            ),
        ] {
            let backups = Backups::new(BackupStatus {
                restore_tested_ms: 3_600_000,
                archive: Some(archive),
                ..BackupStatus::default()
            });
            let expected = format!(
                "last backup: never · last test restore: 1s ago\n\
                 archive: {condition} · newest archived change 1h 0m ago"
            );
            let text = backups.text(3_601_000);
            assert!(text.starts_with(&expected), "{text}");
            assert_eq!(
                backups.is_archive_proven(),
                !condition.starts_with("waiting")
            );
            let found = backups.issues();
            assert!(
                found.iter().map(|issue| &issue.message).eq(issues),
                "{found:?}"
            );
            assert!(found.iter().all(|issue| !issue.severe));
        }
    }
}
