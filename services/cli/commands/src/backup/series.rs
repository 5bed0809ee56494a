//! Regular backups in one directory: each is named after its time, and the newest are kept.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use anyhow::{Context, ensure};
use archive::{Backup, LOST_LIST, StoredBackup};
use cluster_client::backup::daily::name;
use cluster_client::terminal::Output;

use super::retention::{self, Fate};

/// An interrupted backup that has not grown for this long is deleted. A running one grows all the
/// time.
const ABANDONED_AFTER: Duration = Duration::from_secs(24 * 3600);
/// How far names get ahead of the clock when backups follow each other within a second. A name further
/// ahead comes from a wrong clock, and is not followed.
pub(super) const AHEAD_MAX: Duration = Duration::from_secs(60);
/// A backup that is dated later than a new one by more than this did not just run at the same time.
const CLOCK_ERROR_MIN: Duration = Duration::from_secs(24 * 3600);
/// The Kubernetes job of release 2925fb2b writes a backup under this name, and then renames it after
/// its time, without the `Z`. An interrupted job leaves it behind.
const UNNAMED: &str = "new";

/// The directory for a backup that is made at this time. A second one in the same second gets the
/// next. A name that `--keep` has freed is not used again, because a bucket may still have its copy.
pub(crate) fn next(parent: &Path, mut time: SystemTime) -> PathBuf {
    let newest = newest(parent).and_then(|path| time_of(path.file_name()?.to_str()?));
    if let Some(newest) = newest.filter(|newest| (time..time + AHEAD_MAX).contains(newest)) {
        time = newest;
    }
    loop {
        let path = parent.join(name(time));
        if path.symlink_metadata().is_err() {
            return path;
        }
        time += Duration::from_secs(1);
    }
}

/// The newest backup in a directory, apart from those that a wrong clock has dated in the future.
pub(crate) fn newest(parent: &Path) -> Option<PathBuf> {
    let entries = fs::read_dir(parent).ok()?.flatten();
    let names = entries.filter_map(|entry| entry.file_name().into_string().ok());
    let now = name(SystemTime::now());
    let ours = names.filter(|name| is_ours(name));
    let newest = ours.max_by_key(|name| (!is_long_after(name, &now), name.clone()))?;
    Some(parent.join(newest))
}

/// Whether [`name`] made this name.
pub(crate) fn is_ours(name: &str) -> bool {
    time_of(name).is_some()
}

/// Whether the run that began the backup `name` must have ended by the time of the backup `new`.
pub(crate) fn is_long_before(name: &str, new: &str) -> bool {
    let times = time_of(name).zip(time_of(new));
    let age = times.and_then(|(old, new)| new.duration_since(old).ok());
    age.is_some_and(|age| age > ABANDONED_AFTER)
}

/// Whether the backup `name` is dated so much later than `new` that one of them had a wrong clock. Such a
/// backup counts as the oldest, or it would displace the later ones until its time has come.
pub(crate) fn is_long_after(name: &str, new: &str) -> bool {
    let times = time_of(name).zip(time_of(new));
    let lead = times.and_then(|(other, new)| other.duration_since(new).ok());
    lead.is_some_and(|lead| lead > CLOCK_ERROR_MIN)
}

/// Whether `--keep` counts a backup of this name on the disk. Other files are never touched.
fn is_counted(name: &str) -> bool {
    is_ours(name) || is_ours(&format!("{name}Z")) || name == UNNAMED
}

/// The name by which a backup is ordered. [`UNNAMED`] gets the one of the time when it was written.
fn sort_name(path: &Path) -> PathBuf {
    let written = path.join(Backup::MANIFEST).metadata();
    match written.and_then(|manifest| manifest.modified()) {
        Ok(time) if path.ends_with(UNNAMED) => path.with_file_name(name(time)),
        _ => path.to_owned(),
    }
}

pub(super) fn time_of(name: &str) -> Option<SystemTime> {
    let (day, time) = name.split_once('T')?;
    humantime::parse_rfc3339(&format!("{day}T{}", time.replace('-', ":"))).ok()
}

/// Deletes the oldest backups of the same cluster until `keep` are left, and abandoned partial ones.
/// The new backup is always kept, and so are the ones that [`retention`] spares.
pub(crate) fn prune(new: &StoredBackup, keep: usize, output: &mut Output) -> anyhow::Result<()> {
    ensure!(keep > 0, "--keep must be at least 1");
    let directory = new
        .directory()
        .parent()
        .context("cannot find the directory of the backup")?;
    let mut backups = Vec::new();
    let entries =
        fs::read_dir(directory).with_context(|| format!("cannot read {}", directory.display()))?;
    for entry in entries {
        let path = entry?.path();
        let name = path.file_name().and_then(|name| name.to_str());
        let Some(name) = name else { continue };
        if let Some(partial) = name.strip_suffix(".partial") {
            if is_counted(partial) && is_abandoned(&path) {
                remove(&path, "an interrupted backup", output)?;
            }
        } else if is_counted(name)
            && StoredBackup::open(&path).is_ok_and(|backup| backup.cluster_id() == new.cluster_id())
        {
            let lost =
                archive::read_list(&path, LOST_LIST)?.map(|list| retention::parse_ids(&list));
            backups.push((path, lost));
        }
    }
    let name_of = |path: &Path| {
        let name = sort_name(path).file_name().map(ToOwned::to_owned);
        name.unwrap_or_default().to_string_lossy().into_owned()
    };
    let new_name = name_of(new.directory());
    backups.sort_by_cached_key(|(path, _)| {
        let name = name_of(path);
        (!is_long_after(&name, &new_name), name)
    });
    for (path, fate) in retention::surplus(&backups, &new.directory().to_path_buf(), keep) {
        match fate {
            Fate::Deleted => remove(path, "an old backup", output)?,
            Fate::Spared => output.line(&retention::spared_line(&path.to_string_lossy()))?,
        }
    }
    Ok(())
}

fn is_abandoned(directory: &Path) -> bool {
    let newest = fs::read_dir(directory).ok().and_then(|entries| {
        let files = entries.filter_map(|entry| entry.ok()?.metadata().ok()?.modified().ok());
        files.max()
    });
    newest
        .or_else(|| directory.metadata().ok()?.modified().ok())
        .and_then(|newest| newest.elapsed().ok())
        .is_some_and(|age| age > ABANDONED_AFTER)
}

pub(super) fn remove(path: &Path, what: &str, output: &mut Output) -> anyhow::Result<()> {
    fs::remove_dir_all(path)
        .with_context(|| format!("cannot delete {what}, {}", path.display()))?;
    output.line(&format!("deleted {what}: {}", path.display()))?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::time::{Duration, SystemTime};

    use super::{Backup, is_counted, is_ours, name, next, sort_name};

    #[test]
    fn recognises_its_own_names() {
        let time = SystemTime::UNIX_EPOCH + Duration::from_secs(1_797_735_600);
        assert_eq!(name(time), "2026-12-20T03-00-00Z");
        assert!(is_ours(&name(time)));
        let directory = tempfile::tempdir().expect("directory");
        let first = next(directory.path(), time);
        std::fs::create_dir(&first).expect("create");
        let second = next(directory.path(), time);
        assert_eq!(second.file_name().expect("a name"), "2026-12-20T03-00-01Z");
        std::fs::rename(&first, &second).expect("rename");
        let third = next(directory.path(), time);
        assert_eq!(third.file_name().expect("a name"), "2026-12-20T03-00-02Z");
        for other in [
            "latest",
            "2026-12-20",
            "2026-12-20T03-00-00Z.old",
            "Tuesday",
            "",
        ] {
            assert!(!is_ours(other), "{other}");
        }
    }

    #[test]
    fn counts_what_the_released_kubernetes_job_left() {
        for counted in ["2026-12-20T03-00-00Z", "2026-12-20T03-00-00", "new"] {
            assert!(is_counted(counted), "{counted}");
        }
        for other in ["lost+found", "before-restore-2026-12-20T03-00-00", "newest"] {
            assert!(!is_counted(other), "{other}");
        }
        let directory = tempfile::tempdir().expect("directory");
        let unnamed = directory.path().join("new");
        std::fs::create_dir(&unnamed).expect("create");
        let manifest = std::fs::File::create(unnamed.join(Backup::MANIFEST)).expect("create");
        let time = SystemTime::UNIX_EPOCH + Duration::from_secs(1_797_735_600);
        manifest.set_modified(time).expect("dated");
        assert_eq!(sort_name(&unnamed), directory.path().join(name(time)));
    }
}
