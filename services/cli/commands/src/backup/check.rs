//! `chatterbox backup check`: proves that a backup can be restored, by restoring it and starting a
//! cluster of one replica from it.

use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::{Duration, Instant};

use anyhow::{Context, bail, ensure};
use archive::{Backup, CONTENT_DIRECTORY, LOST_LIST, StoredBackup};
use clap::Args;
use cluster_client::args::{ClusterArgs, DataArgs};
use cluster_client::backup::keys::IdentityArgs;
use cluster_client::backup::record;
use cluster_client::backup::work::WorkDirectory;
use cluster_client::local::state::Lock;
use cluster_client::remote;
use cluster_client::terminal::{Output, counted};
use ops::shutdown::Token;
use serde_json::json;
use supervisor::args::{ServerArgs, UpArgs};

use crate::interrupt::require_no_signal;
use crate::restore::new_cluster::{NewCluster, NewClusterArgs, OldCluster, audit};

/// Time until the restored cluster is ready. The restore is complete by then, and a start does not grow
/// with the history.
const READY_SECONDS: u64 = 600;

#[derive(Debug, Args)]
pub(crate) struct CheckArgs {
    /// Backup directory.
    #[arg(value_name = "BACKUP")]
    pub(crate) backup: PathBuf,
    #[command(flatten)]
    pub(crate) identity: IdentityArgs,
    /// Directory for the test restore. Needs enough space for the restored data [default: the
    /// backup's parent directory; for an encrypted backup, TMPDIR or /var/tmp].
    #[arg(long, value_name = "DIR")]
    pub(crate) work: Option<PathBuf>,
    #[command(flatten)]
    pub(crate) cluster: ClusterArgs,
}

pub(crate) async fn run(args: &CheckArgs, output: &mut Output) -> anyhow::Result<ExitCode> {
    let started = Instant::now();
    // Without a handler, a signal would leave the decrypted data and the restored cluster behind.
    let stop = ops::shutdown::on_signals()?;
    if let StoredBackup::Encrypted(backup) = StoredBackup::open(&args.backup)? {
        backup.check().context("the backup is corrupt")?;
        require_no_signal(&stop)?;
        if args.identity.identity.is_empty() {
            require_complete(&args.backup)?;
            output.line(&format!(
                "{}: encrypted; all checksums match, up to slot {}. To test a restore, add --identity FILE.",
                args.backup.display(),
                backup.label().slot
            ))?;
            return Ok(ExitCode::SUCCESS);
        }
    }
    let (backup, _decrypted) = super::readable::open(
        &args.backup,
        args.identity.load()?.as_ref(),
        args.work.as_deref(),
    )?;
    require_no_signal(&stop)?;
    backup.check().context("the backup is corrupt")?;
    let slot = backup.manifest().snapshot.applied.slot.0;
    // Beside the plain backup by default, because that disk holds a state of this size already.
    let plain = backup.directory().canonicalize()?;
    let work = WorkDirectory::create(args.work.as_deref().or_else(|| plain.parent()))?;
    start_restored(&backup, work.path(), &stop).await?;
    let access = archive::Access::of(&work.path().join("data/r1/state.db"))?;
    output.line(&format!(
        "{}: restored and started in {:.1} s; {}, everything up to slot {slot}",
        args.backup.display(),
        started.elapsed().as_secs_f64(),
        counted(access.accounts, "account", "accounts")
    ))?;
    require_complete(&args.backup)?;
    record::restore_test(&args.cluster, &backup.manifest().cluster_id.to_string()).await;
    Ok(ExitCode::SUCCESS)
}

/// Fails if the cluster had already lost files when the backup was made.
fn require_complete(backup: &Path) -> anyhow::Result<()> {
    let list = backup.join(CONTENT_DIRECTORY).join(LOST_LIST);
    let lost = super::retention::parse_ids(&std::fs::read(&list).unwrap_or_default());
    ensure!(
        lost.is_empty(),
        "the backup is intact but incomplete: it lacks {}, listed in {}",
        counted(lost.len(), "file", "files"),
        list.display()
    );
    Ok(())
}

/// Restores a backup in `work`, starts the cluster, and stops it again, also if `stop` is cancelled.
pub(crate) async fn start_restored(
    backup: &Backup,
    work: &Path,
    stop: &Token,
) -> anyhow::Result<()> {
    require_no_signal(stop)?;
    let slot = backup.manifest().snapshot.applied.slot.0;
    let data = work.join("data");
    let port = restore(backup, &data)?;
    require_no_signal(stop)?;

    let mut quiet = Output::discard();
    let data = DataArgs { data };
    let up = UpArgs {
        server: ServerArgs::default(),
        host: None,
        archive_to: None,
        recipients: Default::default(),
        data: data.clone(),
        replicas: None,
        port: None,
        base_port: None,
        // A gateway would send the backup's pending notifications and webhooks to their real recipients.
        gateways: Some(0),
        metrics: Some(0),
        plain: true,
        trial: false,
        is_test_copy: true,
        just_started: false,
        foreground: false,
        timeout: READY_SECONDS,
    };
    // A supervisor that has just been spawned is not yet visible to `down`.
    let interrupted = async {
        stop.cancelled().await;
        while !Lock::is_held(&data.data).unwrap_or(false) {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    };
    let started_cluster = tokio::select! {
        started = supervisor::up::run(up, &mut quiet) => started,
        () = interrupted => Err(anyhow::anyhow!("interrupted")),
    };
    let answered = match &started_cluster {
        Ok(_) => remote::status(&format!("127.0.0.1:{}", port + REPLICA_OFFSET)).await,
        Err(_) => Err(anyhow::anyhow!("not asked")),
    };
    // Stops it before anything is reported, so that an error leaves no process behind.
    let stopped = supervisor::down::run(&data, &mut quiet).await;
    require_no_signal(stop)?;
    started_cluster.context("the restored cluster failed to start")?;
    let applied = answered
        .context("the restored replica does not respond")?
        .applied;
    stopped?;
    ensure!(
        applied >= slot,
        "the restored replica is at slot {applied}, but the backup goes up to slot {slot}"
    );
    Ok(())
}

/// Port of the first replica after that of the gateway, as [`cluster_client::local::plan::Plan`] has it.
const REPLICA_OFFSET: u16 = 11;

/// Above the ephemeral ports of Linux, which any outgoing connection could take during the restore.
const PORTS: std::ops::Range<u16> = 61_000..65_000;

/// Creates the data of a local cluster, and returns the port of its gateway.
fn restore(backup: &Backup, data: &Path) -> anyhow::Result<u16> {
    let manifest = backup.manifest();
    let port = free_ports()?;
    let new = NewClusterArgs {
        data: Some(data.to_path_buf()),
        replicas: Some(1),
        port: Some(port),
        ..NewClusterArgs::default()
    };
    let old = OldCluster::of(manifest);
    let audit = audit("check", json!({ "backup": backup.directory() }));
    NewCluster::new(&new, &old)?.create(backup.source(), &audit, &mut Output::discard())?;
    Ok(port)
}

/// Finds a port for the gateway whose neighbours, which the other processes use, are free, too.
fn free_ports() -> anyhow::Result<u16> {
    for _ in 0..100 {
        let random = TcpListener::bind(("127.0.0.1", 0))?.local_addr()?.port();
        let port = PORTS.start + random % (PORTS.end - PORTS.start);
        let is_free = |offset| TcpListener::bind(("127.0.0.1", port + offset)).is_ok();
        if [0, 1, REPLICA_OFFSET].into_iter().all(is_free) {
            return Ok(port);
        }
    }
    bail!("cannot find three free ports for the restored cluster");
}

#[cfg(test)]
mod tests {
    #[test]
    fn avoids_the_default_ephemeral_ports() {
        assert!(super::free_ports().expect("free ports") > 60_999);
    }
}
