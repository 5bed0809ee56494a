//! The part of `status` about the last backup, the last test restore and the archive.

use proto::v1::BackupStatus;
use serde::Serialize;
use terminal::duration;

use super::issues::Issue;

/// The field names are those of the JSON output. Times are Unix times in milliseconds.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Backups {
    last_backup_ms: Option<u64>,
    restore_tested_ms: Option<u64>,
    /// `None` while archiving is off.
    archive: Option<Archive>,
}

/// See [`proto::v1::ArchiveStatus`].
#[derive(Debug, Clone, PartialEq, Serialize)]
struct Archive {
    slot: u64,
    newest_ms: Option<u64>,
    lag_ms: u64,
    behind: bool,
}

impl Backups {
    pub(super) fn new(status: BackupStatus) -> Self {
        let time = |ms: u64| (ms > 0).then_some(ms);
        Self {
            last_backup_ms: status.last_backup.map(|backup| backup.finished_ms),
            restore_tested_ms: time(status.restore_tested_ms),
            archive: status.archive.map(|archive| Archive {
                slot: archive.slot,
                newest_ms: time(archive.newest_ms),
                lag_ms: archive.lag_ms,
                behind: archive.behind,
            }),
        }
    }

    /// Not severe, because the chat works and scripts wait for `status` to succeed.
    pub(super) fn issue(&self) -> Option<Issue> {
        let archive = self.archive.as_ref().filter(|archive| archive.behind)?;
        Some(Issue {
            message: format!("archiving is {} behind", duration(archive.lag_ms)),
            remedy: "check the archiver and its storage: docs/runbooks/archive-behind.md"
                .to_owned(),
            severe: false,
        })
    }

    pub(super) fn text(&self, now_ms: u64) -> String {
        let ago = |time: Option<u64>| match time {
            Some(ms) => format!("{} ago", duration(now_ms.saturating_sub(ms))),
            None => "never".to_owned(),
        };
        let archive = match &self.archive {
            None => "off".to_owned(),
            Some(archive) if archive.slot == 0 => "waiting for the first base backup".to_owned(),
            Some(archive) => {
                let lag = match archive.lag_ms {
                    0 => "up to date".to_owned(),
                    ms => format!("at most {} behind", duration(ms.next_multiple_of(1000))),
                };
                format!("{lag} · newest archived change {}", ago(archive.newest_ms))
            }
        };
        format!(
            "last backup: {} · last test restore: {}\narchive: {archive}",
            ago(self.last_backup_ms),
            ago(self.restore_tested_ms)
        )
    }
}

#[cfg(test)]
mod tests {
    use proto::v1::ArchiveStatus;

    use super::*;

    #[test]
    fn reports_an_issue_only_if_the_archive_is_behind() {
        for (lag_ms, lag, issue) in [
            (0, "up to date", None),
            (200, "at most 1s behind", None),
            (
                360_000,
                "at most 6m 0s behind",
                Some("archiving is 6m 0s behind"),
            ),
        ] {
            let backups = Backups::new(BackupStatus {
                last_backup: None,
                restore_tested_ms: 3_600_000,
                archive: Some(ArchiveStatus {
                    slot: 9,
                    newest_ms: 1000,
                    lag_ms,
                    behind: issue.is_some(),
                }),
            });
            let expected = format!(
                "last backup: never · last test restore: 1s ago\n\
                 archive: {lag} · newest archived change 1h 0m ago"
            );
            assert_eq!(backups.text(3_601_000), expected);
            assert_eq!(backups.issue().map(|issue| issue.message).as_deref(), issue);
        }
    }
}
