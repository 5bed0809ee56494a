//! Tells the cluster about the archive, for `chatterbox status`, Administration and the metrics.
//!
//! Heartbeats go to the memory of every replica, and show that the archiver is alive. Records go to the
//! log, so they outlast restarts. A record is sent only if something has changed.

use std::collections::BTreeMap;
use std::time::Duration;

use cluster_client::args::ClusterArgs;
use cluster_client::backup::record;
use proto::v1::admin_client::AdminClient;
use proto::v1::record_backup::Kind;
use proto::v1::{ArchiveSettings, ArchiverReport};
use tokio::time::{Instant, sleep, timeout};

use crate::health::Health;
use crate::replicas::{Cluster, POLL_INTERVAL};
use crate::retry::Retry;

/// The longest time between two heartbeats. A replica raises the alarm after 30 seconds without one.
const HEARTBEAT_INTERVAL: Duration = Duration::from_secs(5);
/// The minimum time between two records of the archiver's progress, each of which is a log entry.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(30);
const RETRY_PAUSE_MAX: Duration = Duration::from_secs(5);

/// Sends a heartbeat at once if it has news, or if a replica has just begun to respond.
pub(crate) async fn send_heartbeats(cluster: Cluster, health: Health) {
    // By address: the last report without the age of its verification, that age, and when it was sent.
    let mut sent: BTreeMap<String, (ArchiverReport, Option<u64>, Instant)> = BTreeMap::new();
    loop {
        let mut report = ArchiverReport {
            cluster_id: cluster.id.to_string(),
            ..health.report()
        };
        let verified_ago_ms = report.verified_ago_ms.take();
        let replicas = cluster.responding();
        sent.retain(|address, (last, last_ago_ms, at)| {
            let is_verified_anew =
                verified_ago_ms.unwrap_or(u64::MAX) < last_ago_ms.unwrap_or(u64::MAX);
            replicas.iter().any(|replica| replica.address == *address)
                && *last == report
                && !is_verified_anew
                && at.elapsed() < HEARTBEAT_INTERVAL
        });
        for replica in replicas {
            sent.entry(replica.address.clone()).or_insert_with(|| {
                let mut admin = AdminClient::new(replica.channel.clone());
                let heartbeat = ArchiverReport {
                    verified_ago_ms,
                    ..report.clone()
                };
                // The next heartbeat replaces one that fails.
                tokio::spawn(async move {
                    let _ = timeout(HEARTBEAT_INTERVAL, admin.report_archiver(heartbeat)).await;
                });
                (report.clone(), verified_ago_ms, Instant::now())
            });
        }
        sleep(POLL_INTERVAL).await;
    }
}

/// Records that archiving is on, so that an alert fires even if the store never responds, and then the
/// archiver's progress.
pub(crate) async fn record_progress(args: ClusterArgs, cluster: Cluster, health: Health) {
    let mut retry = Retry::new("record the archive's progress", RETRY_PAUSE_MAX, None);
    let (id, mut recorded) = (cluster.id.to_string(), None);
    loop {
        let position = health.report().position.filter(|_| recorded.is_some());
        let kind = position.map_or(Kind::Archiving(true), Kind::Archived);
        if recorded.as_ref() != Some(&kind)
            && retry.is_due()
            && retry
                .note(record::submit(&args, Some(&id), kind.clone()).await)
                .is_some()
        {
            recorded = Some(kind);
            if position.is_some_and(|position| position.slot > 0) {
                sleep(PROGRESS_INTERVAL).await;
            }
        }
        sleep(POLL_INTERVAL).await;
    }
}

/// Retries until it succeeds.
pub(crate) async fn record_settings(
    args: ClusterArgs,
    cluster: Cluster,
    settings: ArchiveSettings,
) {
    let mut retry = Retry::new("record the archive's settings", PROGRESS_INTERVAL, None);
    let (id, kind) = (cluster.id.to_string(), Kind::Settings(settings));
    while !retry.is_due()
        || retry
            .note(record::submit(&args, Some(&id), kind.clone()).await)
            .is_none()
    {
        sleep(POLL_INTERVAL).await;
    }
}
