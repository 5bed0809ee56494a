//! `chatterbox archive run`: copies a cluster's log, files and base backups to the archive.
//!
//! The archiver is an ordinary client of the replicas and has no state of its own. `replicas` tracks
//! the cluster, `resume` finds where its archive ends, and a `session` continues from there: `log` writes
//! segments, while `base` and `prune` take turns in the background. [`layout`] names and reads what they
//! store. `inventory` confirms that it is still there, and `reporter` tells the cluster the resulting
//! `health`. Tests: tests/api/archive.

mod base;
mod chunks;
mod health;
mod inventory;
pub mod layout;
mod log;
mod prune;
mod replicas;
mod reporter;
mod resume;
mod retry;
mod session;
mod settings;
mod window;
mod writer;

use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;

use anyhow::bail;
use cluster_client::backup::disk::shared_disk_warning;
use ops::shutdown::Token;

use self::replicas::Replicas;
use self::settings::Settings;

pub use self::settings::{RunArgs, check_environment};

/// How long the last writes may take after SIGTERM. Docker kills a process after ten seconds.
const STOP_TIMEOUT: Duration = Duration::from_secs(7);

pub async fn run(args: RunArgs) -> anyhow::Result<ExitCode> {
    ops::process::unmap_large_blocks();
    let settings = Arc::new(Settings::load(args)?);
    let _telemetry = ops::telemetry::start("archiver")?;
    if let Some(warning) =
        shared_disk_warning(&settings.store.location(), &settings.cluster.data.data)
    {
        tracing::warn!("{warning}");
    }
    let stop = ops::shutdown::on_signals()?;
    let replicas = Replicas::watch(settings.cluster.clone());
    let deadline = async {
        stop.cancelled().await;
        tokio::time::sleep(STOP_TIMEOUT).await;
    };
    tokio::select! {
        () = archive_clusters(&settings, &replicas, &stop) => Ok(ExitCode::SUCCESS),
        () = deadline => bail!("stopped before the latest changes were archived: the next start continues from here"),
    }
}

/// Starts a new session whenever another cluster, such as a restored one, takes over the addresses.
async fn archive_clusters(settings: &Arc<Settings>, replicas: &Replicas, stop: &Token) {
    while let Some(cluster) = stop
        .run_until_cancelled(replicas.cluster_other_than(None))
        .await
    {
        let id = cluster.id;
        tokio::select! {
            () = Box::pin(session::run(settings, cluster, stop)) => return,
            _ = replicas.cluster_other_than(Some(id)) => {}
        }
    }
}
