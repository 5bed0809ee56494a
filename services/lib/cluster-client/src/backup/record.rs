//! Records backups, test restores and the archiver's progress in the cluster's log, for
//! `chatterbox status`, Administration and the metrics.

use std::time::Duration;

use crate::terminal::Output;
use anyhow::{Context as _, ensure};
use bytes::Bytes;
use proto::v1::record_backup::Kind;
use proto::v1::{Command, RecordBackup, command};
use serde_json::{Value, json};
use tokio::time::timeout;
use uuid::Uuid;

use crate::args::ClusterArgs;
use crate::status::{Services, collect};
use crate::{leader, remote};

/// A cluster without a quorum must not hold up a backup script.
const TIMEOUT: Duration = Duration::from_secs(5);

/// Records a finished backup, or prints a warning.
pub async fn backup(cluster: &ClusterArgs, bytes: u64, is_off_site: bool) {
    if is_off_site {
        // A cluster of the previous version rejects it, and any other error occurs again below.
        let _ = submit(cluster, None, Kind::OffSite(true)).await;
    }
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

/// Tells the cluster whether to expect an archiver.
pub async fn archiving(cluster: &ClusterArgs, is_on: bool) -> anyhow::Result<()> {
    let submitted = submit(cluster, None, Kind::Archiving(is_on)).await;
    let state = if is_on { "on" } else { "off" };
    submitted.with_context(|| format!("cannot record that archiving is {state}"))
}

/// Without a `kind`, the command changes nothing.
pub(super) fn command(kind: Option<Kind>) -> Command {
    Command {
        cid: Bytes::copy_from_slice(Uuid::now_v7().as_bytes()),
        body: Some(command::Body::RecordBackup(RecordBackup {
            kind,
            clock_ms: ops::clock::now_ms(),
        })),
        ..Command::default()
    }
}

/// `cluster_id` guards against another cluster at the same address, such as a restored one.
pub async fn submit(
    cluster: &ClusterArgs,
    cluster_id: Option<&str>,
    kind: Kind,
) -> anyhow::Result<()> {
    let command = command(Some(kind));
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
    let outcome = submitted.await.context("the leader did not respond")??;
    transfer::accepted(outcome.map_err(remote::describe)?.into_inner())?;
    Ok(())
}

/// Describes a record for `chatterbox log`.
pub fn to_json(kind: Option<&Kind>) -> Value {
    match kind {
        Some(Kind::Bytes(bytes)) => json!({"bytes": bytes}),
        Some(Kind::OffSite(_)) => json!({"off_site": true}),
        Some(Kind::RestoreTested(_)) => json!({"restore_tested": true}),
        Some(Kind::Archiving(on)) => json!({"archiving": on}),
        Some(Kind::Archived(position)) => json!({"archived_slot": position.slot}),
        Some(Kind::Settings(settings)) => {
            json!({"location": settings.location, "window_ms": settings.window_ms})
        }
        Some(Kind::ServerSettings(settings)) => json!({"settings_bytes": settings.len()}),
        None => json!({}),
    }
}
