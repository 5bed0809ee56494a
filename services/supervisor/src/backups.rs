//! Starts this server's backups: one a day, and one before an upgrade migrates the state.

use std::path::Path;
use std::process::Stdio;
use std::time::{Duration, SystemTime};

use archive::Backup;
use cluster_client::backup::{daily, disk};
use cluster_client::local::plan::{PACKAGE_DATA, REPLICAS_MAX, trial_file};
use cluster_client::local::server_file::Local;
use cluster_client::terminal::Output;
use tokio::process::Command;

use crate::slots;

/// The package makes a backup just before it restarts the server.
const RESTART_TIME: Duration = Duration::from_secs(60);

/// Runs `chatterbox backup` if today's is due. `copies`: this server uploads it to `copy_to`, which one server does.
pub(crate) async fn make_if_due(data: &Path, copies: bool) -> anyhow::Result<()> {
    if trial_file(data).exists() {
        return Ok(());
    }
    // The binary may have been replaced by an upgrade.
    let mut command = Command::new("/proc/self/exe");
    command
        .arg0("chatterbox")
        .args(["backup", "--daily", "--once", "--data"])
        .arg(data);
    command.args((!copies).then_some("--copy-to="));
    let ended = command
        .stdin(Stdio::null())
        .kill_on_drop(true)
        .output()
        .await?;
    anyhow::ensure!(
        ended.status.success(),
        "{}",
        String::from_utf8_lossy(&ended.stderr).trim()
    );
    Ok(())
}

/// For a stopped server. A failure does not stop the upgrade, because that would keep the chat down.
pub(crate) fn before_migration(
    data: &Path,
    local: &Local,
    output: &mut Output,
) -> anyhow::Result<()> {
    let replicas = (1..=REPLICAS_MAX).map(|slot| slots::directory(data, slot));
    let mut old: Vec<_> = replicas
        .filter(|one| archive::has_earlier_format(&one.join("state.db")))
        .collect();
    let (directory, now_ms) = (daily::directory(data, Some(local)), ops::clock::now_ms());
    let is_recent = |entry: std::fs::DirEntry| {
        let finished = entry
            .path()
            .join(Backup::SUMS)
            .metadata()
            .and_then(|file| file.modified());
        finished.is_ok_and(|at| at.elapsed().is_ok_and(|age| age < RESTART_TIME))
    };
    let has_recent = || {
        data == Path::new(PACKAGE_DATA)
            && directory
                .read_dir()
                .into_iter()
                .flatten()
                .flatten()
                .any(is_recent)
    };
    if old.is_empty() || daily::keep(Some(local))? == 0 || has_recent() {
        return Ok(());
    }
    // The replica that was written last is the furthest.
    old.sort_by_key(|one| {
        one.join("state.db")
            .metadata()
            .and_then(|file| file.modified())
            .ok()
    });
    let target = directory.join(daily::name(SystemTime::now()));
    output.line(&format!(
        "Backing up to {} before the upgrade …",
        target.display()
    ))?;
    while let Some(replica) = old.pop() {
        match back_up(&replica, &target, now_ms) {
            Ok(()) => return Ok(()),
            Err(error) => output.line(&format!(
                "WARNING: cannot back up {}: {error:#}",
                replica.display()
            ))?,
        }
        let _ = std::fs::remove_dir_all(target.with_extension("partial"));
    }
    Ok(())
}

fn back_up(replica: &Path, target: &Path, now_ms: u64) -> anyhow::Result<()> {
    // The migration needs as much again.
    let needed = 2 * replica.join("state.db").metadata()?.len();
    let is_full =
        disk::free_and_reserve(replica).is_some_and(|(free, reserve)| free < reserve + needed);
    anyhow::ensure!(!is_full, "the disk has too little space");
    archive::back_up_unmigrated(replica, target, now_ms)?;
    Ok(())
}
