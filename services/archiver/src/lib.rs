//! `chatterbox archive run`: copies a cluster's log, files and base backups to the archive.
//!
//! The archiver is an ordinary client of the replicas and has no state of its own. `replicas` tracks
//! the cluster, and a `session` archives it: `log` writes segments, while `base` and `prune` take turns
//! in the background. [`layout`] names and reads what they store. Tests: tests/api/archive.

mod base;
mod chunks;
pub mod layout;
mod log;
mod prune;
mod replicas;
mod session;
mod settings;
mod writer;

use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;

use anyhow::bail;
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
