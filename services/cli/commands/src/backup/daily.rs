//! A server's own backups: when the next one is due, and the space that they may take.
//!
//! Must hold: a backup never takes the free space that the chat needs, and the newest one is never deleted.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::bail;
use archive::{Backup, StoredBackup};
use cluster_client::backup::{daily, disk};
use cluster_client::leader;
use cluster_client::local::server_file::Local;
use cluster_client::status::{Services, collect};
use cluster_client::terminal::{Output, bytes};
use ops::clock::now_ms;
use proto::v1::ListUsersRequest;
use tokio::time::sleep;

use super::args::BackupArgs;
use super::series;

const DAY_MS: u64 = 24 * 3600 * 1000;
const CHECK_INTERVAL: Duration = Duration::from_mins(10);
/// Each attempt makes a replica copy its database.
const RETRY_AFTER: Duration = Duration::from_hours(1);

/// A backup in the series.
struct Stored {
    made_ms: u64,
    path: PathBuf,
    is_own: bool,
}

/// Makes a backup among this server's own: now, or with `--daily` whenever one is due.
pub(super) async fn run(mut args: BackupArgs, output: &mut Output) -> anyhow::Result<()> {
    let local = Local::load(&args.cluster.data.data)?;
    let keep = args.keep.map_or_else(|| daily::keep(local.as_ref()), Ok)?;
    let directory = args
        .into
        .take()
        .unwrap_or_else(|| daily::directory(&args.cluster.data.data, local.as_ref()));
    let error_file = daily::error_file(&args.cluster.data.data);
    (args.into, args.keep) = (Some(directory.clone()), Some(keep).filter(|keep| *keep > 0));
    loop {
        let failed = error_file.metadata().and_then(|file| file.modified());
        let has_just_failed =
            failed.is_ok_and(|at| at.elapsed().is_ok_and(|age| age < RETRY_AFTER));
        let result = match keep {
            0 if args.daily => Ok(true),
            _ => Box::pin(check(&args, &directory, has_just_failed, output)).await,
        };
        // Only a server has the directory for this file.
        let _ = match &result {
            Ok(false) => Ok(()),
            Ok(true) => fs::remove_file(&error_file),
            Err(error) => fs::write(&error_file, format!("{error:#}")),
        };
        match result {
            _ if !args.daily || args.once => return result.map(drop),
            Ok(_) => sleep(CHECK_INTERVAL).await,
            Err(error) => {
                Output::stderr_line(&format!("error: {error:#}"));
                sleep(RETRY_AFTER).await;
            }
        }
    }
}

/// Returns whether it has made a backup.
async fn check(
    args: &BackupArgs,
    directory: &Path,
    has_just_failed: bool,
    output: &mut Output,
) -> anyhow::Result<bool> {
    let services = Services::of(&args.cluster)?;
    let view = match args.daily {
        true => super::await_leader(&services, Duration::from_secs(args.wait.into())).await,
        false => collect(&services).await,
    };
    let mut stored = list(directory, &view.cluster_id);
    let is_recent = |one: &Stored| one.is_own && now_ms().abs_diff(one.made_ms) < DAY_MS;
    let mut is_due = !args.daily;
    // Without a quorum, the old backups may be all that is left. An empty cluster may be about to be restored.
    if args.daily && view.quorum && !has_just_failed && !stored.iter().any(is_recent) {
        let users = leader::connect_in(&view)
            .await?
            .list_users(ListUsersRequest::default())
            .await?;
        is_due = !users.into_inner().people.is_empty();
    }
    if view.quorum {
        delete_of_former_clusters(&mut stored, args.keep, output)?;
        // The replica makes a copy too.
        let state_bytes = view.replicas.iter().filter_map(|one| one.state_bytes).max();
        make_room(
            &stored,
            2 * state_bytes.filter(|_| is_due).unwrap_or(0),
            output,
        )?;
    }
    if is_due {
        Box::pin(super::make_within_reserve(args, output)).await?;
    }
    Ok(is_due)
}

/// Oldest first.
fn list(directory: &Path, cluster_id: &str) -> Vec<Stored> {
    let describe = |entry: fs::DirEntry| {
        let path =
            Some(entry.path()).filter(|_| series::is_ours(&entry.file_name().to_string_lossy()))?;
        let (cluster, _, made_ms, _) =
            StoredBackup::describe(&fs::read(path.join(Backup::MANIFEST)).ok()?)?;
        let is_own = cluster.to_string() == cluster_id;
        Some(Stored {
            made_ms,
            path,
            is_own,
        })
    };
    let mut stored: Vec<Stored> = directory
        .read_dir()
        .into_iter()
        .flatten()
        .flatten()
        .filter_map(describe)
        .collect();
    stored.sort_by_key(|one| one.made_ms);
    stored
}

/// The backups from before a restore or a `join` go once this cluster has its full number.
fn delete_of_former_clusters(
    stored: &mut Vec<Stored>,
    keep: Option<usize>,
    output: &mut Output,
) -> anyhow::Result<()> {
    let own: Vec<u64> = stored
        .iter()
        .filter(|one| one.is_own)
        .map(|one| one.made_ms)
        .collect();
    let Some((first_ms, keep)) = own.first().zip(keep.filter(|keep| own.len() >= *keep)) else {
        return Ok(());
    };
    let expired_ms = now_ms().saturating_sub(keep as u64 * DAY_MS).min(*first_ms);
    stored
        .extract_if(.., |one| !one.is_own && one.made_ms < expired_ms)
        .try_for_each(|one| series::remove(&one.path, "a backup of an earlier cluster", output))
}

/// Leaves twice the reserve, so that the chat can grow until the next check.
fn make_room(stored: &[Stored], needed: u64, output: &mut Output) -> anyhow::Result<()> {
    let mut own: Vec<&Stored> = stored.iter().filter(|one| one.is_own).collect();
    own.pop();
    for one in own {
        if disk::free_and_reserve(&one.path)
            .is_some_and(|(free, reserve)| free < 2 * reserve + needed)
        {
            series::remove(&one.path, "an old backup, to make room", output)?;
        }
    }
    Ok(())
}

/// Fails when the disk with `path` has no more free space than the chat needs.
pub(super) async fn watch_reserve(path: &Path) -> anyhow::Result<()> {
    loop {
        if let Some((free, reserve)) =
            disk::free_and_reserve(path).filter(|(free, reserve)| free < reserve)
        {
            bail!(
                "the disk with {} has only {} left, and the chat needs {}: free some space, or back up to another \
                 disk with `chatterbox set backups=DIR`",
                path.display(),
                bytes(free),
                bytes(reserve)
            );
        }
        sleep(Duration::from_millis(50)).await;
    }
}
