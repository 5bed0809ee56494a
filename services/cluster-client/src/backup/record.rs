//! Records backups, test restores and the archiver's progress in the cluster's log, for
//! `chatterbox status`, Administration and the metrics.

use std::time::Duration;

use anyhow::{Context as _, bail, ensure};
use bytes::Bytes;
use proto::v1::record_backup::Kind;
use proto::v1::{ArchivePosition, Command, RecordBackup, command};
use serde_json::{Value, json};
use terminal::Output;
use tokio::sync::watch;
use tokio::task::JoinHandle;
use tokio::time::{sleep, timeout};
use tonic::Code;
use uuid::Uuid;

use crate::args::ClusterArgs;
use crate::status::{Services, collect};
use crate::{leader, remote};

/// A cluster without a quorum must not hold up a backup script.
const TIMEOUT: Duration = Duration::from_secs(5);
/// The minimum time between two records of the archiver's progress, each of which is a log entry.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(30);
const RETRY_INTERVAL: Duration = Duration::from_secs(5);

/// Records a finished backup, or prints a warning.
pub async fn backup(cluster: &ClusterArgs, bytes: u64) {
    if let Err(error) = submit(cluster, None, Kind::Bytes(bytes)).await {
        Output::stderr_line(&format!(
            "warning: the backup is complete, but Administration may not show it: {error:#}"
        ));
    }
}

/// Records a successful test restore in the cluster that the data came from, or prints why not.
pub async fn restore_test(cluster: &ClusterArgs, cluster_id: &str) {
    let recorded = async {
        remote::use_configured_certificate()?;
        if Services::of(cluster)?.is_guess() {
            Output::stderr_line(
                "note: to show this test in `chatterbox status`, add --data or --membership",
            );
            return Ok(());
        }
        submit(cluster, Some(cluster_id), Kind::RestoreTested(true)).await
    };
    if let Err(error) = recorded.await {
        Output::stderr_line(&format!(
            "warning: the test restore succeeded, but `chatterbox status` may not show it: {error:#}"
        ));
    }
}

/// Tells the cluster to stop expecting an archiver.
pub async fn archive_off(cluster: &ClusterArgs) -> anyhow::Result<()> {
    let submitted = submit(cluster, None, Kind::Archiving(false)).await;
    submitted.context("cannot record that archiving is off")
}

/// Records the archiver's progress in the background until it is dropped. Without progress, it sends nothing.
pub struct ArchiveRecorder {
    latest: watch::Sender<Kind>,
    task: JoinHandle<()>,
}

impl ArchiveRecorder {
    /// Records that archiving is on, so that the alert fires even if the store never responds.
    pub fn start(cluster: &ClusterArgs, cluster_id: &str) -> Self {
        let (latest, changes) = watch::channel(Kind::Archiving(true));
        let task = tokio::spawn(record_changes(
            cluster.clone(),
            cluster_id.to_owned(),
            changes,
        ));
        Self { latest, task }
    }

    /// Reports the newest log entry that can be restored. Slot 0 means that there is no base backup.
    pub fn archived(&self, slot: u64, time_ms: u64) {
        let new = Kind::Archived(ArchivePosition { slot, time_ms });
        self.latest
            .send_if_modified(|latest| std::mem::replace(latest, new) != new);
    }
}

impl Drop for ArchiveRecorder {
    fn drop(&mut self) {
        self.task.abort();
    }
}

async fn record_changes(
    cluster: ClusterArgs,
    cluster_id: String,
    mut changes: watch::Receiver<Kind>,
) {
    let mut warned = false;
    loop {
        let kind = *changes.borrow_and_update();
        if let Err(error) = submit(&cluster, Some(&cluster_id), kind).await {
            if !warned {
                Output::stderr_line(&format!(
                    "warning: cannot record the archive's progress, will retry: {error:#}"
                ));
            }
            warned = true;
            sleep(RETRY_INTERVAL).await;
            continue;
        }
        warned = false;
        if matches!(kind, Kind::Archived(position) if position.slot > 0) {
            sleep(PROGRESS_INTERVAL).await;
        }
        if changes.changed().await.is_err() {
            return;
        }
    }
}

/// `cluster_id` guards against another cluster at the same address, such as a restored one.
async fn submit(cluster: &ClusterArgs, cluster_id: Option<&str>, kind: Kind) -> anyhow::Result<()> {
    let command = Command {
        cid: Bytes::copy_from_slice(Uuid::now_v7().as_bytes()),
        body: Some(command::Body::RecordBackup(RecordBackup {
            kind: Some(kind),
        })),
        ..Command::default()
    };
    let submitted = timeout(
        TIMEOUT,
        Box::pin(async {
            let view = collect(&Services::of(cluster)?).await;
            let mut leader = leader::connect_in(&view).await?;
            ensure!(
                cluster_id.is_none_or(|id| id == view.cluster_id),
                "the data does not come from the running cluster {}",
                view.cluster_id
            );
            anyhow::Ok(leader.submit_transfer(command).await)
        }),
    );
    match submitted.await.context("the leader did not respond")?? {
        Ok(outcome) => _ = transfer::accepted(outcome.into_inner())?,
        Err(status) if matches!(status.code(), Code::InvalidArgument | Code::Unimplemented) => {
            bail!("the leader runs an earlier release")
        }
        Err(status) => return Err(remote::describe(status)),
    }
    Ok(())
}

/// Describes a record for `chatterbox log`.
pub fn to_json(kind: Option<Kind>) -> Value {
    match kind {
        Some(Kind::Bytes(bytes)) => json!({"bytes": bytes}),
        Some(Kind::RestoreTested(_)) => json!({"restore_tested": true}),
        Some(Kind::Archiving(on)) => json!({"archiving": on}),
        Some(Kind::Archived(position)) => json!({"archived_slot": position.slot}),
        None => json!({}),
    }
}
