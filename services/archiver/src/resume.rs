//! Finds out where archiving continues, from the archive's listing and from what the cluster remembers.
//!
//! Must hold: nothing is added to a timeline whose newest entry is known to be from another history. For
//! example, the archive reaches slot 180, and then the cluster's disks are rolled back to slot 100. The
//! cluster's new slot 181 must not follow the abandoned slot 180, so it goes into a new timeline.

use std::time::Duration;

use anyhow::{Context as _, anyhow, ensure};
use bytes::Bytes;
use cluster_client::backup::history::{self, Ancestry};
use cluster_client::remote;
use proto::v1::admin_client::AdminClient;
use proto::v1::{ArchiveProblem, BackupStatus, GetBackupStatusRequest};
use tokio::time::timeout;

use crate::health::Health;
use crate::inventory::{self, Inventory};
use crate::layout::names::{BaseName, WindowName};
use crate::layout::store::Store;
use crate::layout::timeline::Timeline;
use crate::log::{Follower, Position};
use crate::prune;
use crate::replicas::Cluster;
use crate::settings::Settings;
use crate::window::Schedule;
use crate::writer::Writer;

const REPLICA_TIMEOUT: Duration = Duration::from_secs(5);

pub(crate) struct Resumed {
    pub(crate) writer: Writer,
    pub(crate) schedule: Schedule,
    /// The ids of the clusters that this one has replaced.
    pub(crate) replaced: Vec<String>,
    /// The newest base backup, if the cluster's log continues it.
    pub(crate) base: Option<BaseName>,
    pub(crate) log: Follower,
    /// Chunks that were archived for a later slot may belong to another history's file with the same id.
    pub(crate) trusted_to: u64,
}

pub(crate) async fn run(
    settings: &Settings,
    cluster: &Cluster,
    health: &Health,
) -> anyhow::Result<Resumed> {
    let (store, decided) = (
        &settings.store,
        cluster.decided().context("no replica responds")?,
    );
    let memory = remembered(cluster).await?;
    let recorded = Position::from(memory.recorded.unwrap_or_default());
    let earlier = memory.archive_settings.as_ref();
    // The slot that the cluster believes this location to reach.
    let promised = match earlier.is_some_and(|earlier| earlier.location == store.location()) {
        true => recorded.slot.min(decided),
        false => 0,
    };
    let root = store.root_id().await?;
    let timelines = Timeline::all(store).await?;
    ensure!(
        promised == 0 || !timelines.is_empty() || matches!(store, Store::Bucket(_)),
        "{store} no longer contains the archive: mount its disk again. To start a new archive there, \
         run `chatterbox archive off`"
    );
    let own = timelines
        .iter()
        .filter(|other| other.cluster_id == cluster.id);
    let mut timeline = Timeline {
        store: store.clone(),
        cluster_id: cluster.id,
        keys: settings.recipients.fingerprint(),
        rollbacks: own.map(|other| other.rollbacks).max().unwrap_or(0),
    };
    prune::interrupted_writes(&timeline).await?;
    let mut bases = timeline.bases().await?;
    let stated = timeline.windows().await?.into_iter();
    let longest = stated
        .map(|name| (name.window_ms, name.monthly))
        .chain(earlier.map(|earlier| (earlier.window_ms, earlier.monthly)))
        .filter(|(window_ms, _)| *window_ms > 0)
        .reduce(|one, other| (one.0.max(other.0), one.1.max(other.1)));
    let schedule = settings.window.schedule(longest, &bases);
    let replaced = earlier.map_or_else(Vec::new, |earlier| earlier.replaced_clusters.clone());

    let last_segment = timeline
        .last_segment()
        .await?
        .as_ref()
        .map(Position::end_of);
    let tip = last_segment.max(bases.last().map(Position::of_base));
    let mut ancestry = Ancestry::Same;
    if let Some(tip) = tip {
        ancestry = match compare(cluster, tip).await? {
            // The record is part of the cluster's own history, so it vouches for the archive up to there.
            Ancestry::Unknown if tip == recorded || tip.slot < promised => Ancestry::Same,
            ancestry => ancestry,
        };
    }
    let tip = tip.unwrap_or_default().slot;
    if ancestry == Ancestry::Other {
        let abandoned = timeline.to_string();
        timeline.rollbacks += 1;
        bases.clear();
        let cause = format!(
            "slot {tip} of timeline {abandoned} is not in the cluster's log, so the cluster's disks \
             were rolled back. The archiver starts the timeline {timeline}"
        );
        health.found(ArchiveProblem::OtherHistory, cause, 0);
    }
    // Once the earlier timeline has expired, there is nothing left to recover from it.
    let is_earlier =
        |other: &Timeline| other.cluster_id == cluster.id && other.rollbacks < timeline.rollbacks;
    let began_ms = bases
        .first()
        .map_or_else(ops::clock::now_ms, |base| base.made_ms);
    health.set_rolled_back(if timelines.iter().any(is_earlier) {
        began_ms
    } else {
        0
    });
    let mut log = follow(&timeline, &bases, last_segment, decided).await?;
    let mut base = bases.pop();
    let reached = log.written.slot.max(base.map_or(0, |base| base.slot));
    let until = promised.max(tip);
    match ancestry {
        Ancestry::Other => {}
        Ancestry::Unknown => {
            base = None;
            let cause = format!(
                "the replicas cannot confirm that slot {tip} in {store} is from their log, so the \
                 archive continues from a new base backup"
            );
            health.found(ArchiveProblem::Incomplete, cause, 0);
        }
        Ancestry::Same if base.is_some() && reached < until => {
            health.found(
                ArchiveProblem::Incomplete,
                inventory::gap(store, reached),
                until,
            );
            log.boundary = until;
        }
        Ancestry::Same => {}
    }
    let writer = Writer {
        timeline,
        recipients: settings.recipients.clone(),
        root,
        health: health.clone(),
        inventory: Inventory::default(),
    };
    state_window(&writer, schedule).await?;
    Ok(Resumed {
        writer,
        schedule,
        replaced,
        base,
        log,
        trusted_to: match ancestry {
            Ancestry::Unknown => recorded.slot,
            Ancestry::Same | Ancestry::Other => u64::MAX,
        },
    })
}

/// Asks the replicas in turn, beginning with the one that has decided the most.
async fn remembered(cluster: &Cluster) -> anyhow::Result<BackupStatus> {
    let mut failure = anyhow!("no replica responds");
    for replica in cluster.responding() {
        let mut admin = AdminClient::new(replica.channel.clone());
        match timeout(
            REPLICA_TIMEOUT,
            admin.get_backup_status(GetBackupStatusRequest {}),
        )
        .await
        {
            Ok(Ok(status)) => return Ok(status.into_inner()),
            Ok(Err(status)) => failure = remote::describe(status),
            Err(_) => {}
        }
    }
    Err(failure)
}

/// The first definite answer of a replica.
async fn compare(cluster: &Cluster, tip: Position) -> anyhow::Result<Ancestry> {
    let mut result = Err(anyhow!("no replica responds"));
    for replica in cluster.responding() {
        match history::compare(AdminClient::new(replica.channel.clone()), tip.into()).await {
            Ok(Ancestry::Unknown) => result = Ok(Ancestry::Unknown),
            Ok(definite) => return Ok(definite),
            Err(error) => result = result.or(Err(error)),
        }
    }
    result.with_context(|| {
        format!(
            "cannot compare the archived slot {} with the cluster's log",
            tip.slot
        )
    })
}

/// Finds the end of the unbroken log after the newest base backup. Without a base backup, the log starts
/// after `decided`.
async fn follow(
    timeline: &Timeline,
    bases: &[BaseName],
    last_segment: Option<Position>,
    decided: u64,
) -> anyhow::Result<Follower> {
    let end = last_segment.unwrap_or_default().slot;
    match bases {
        [] => Ok(Follower::after(decided)),
        // The log has stopped short of the newest base backup. Skipping the rest would leave a gap.
        [.., previous, base] if end < base.slot => {
            let mut log = Follower::after(end.max(previous.slot));
            log.boundary = base.slot;
            Ok(log)
        }
        [.., base] => {
            let mut log = Follower::after(base.slot);
            if let Some(segment) = timeline.end_of_log_after(base.slot).await? {
                log.written = Position::end_of(&segment);
            }
            Ok(log)
        }
    }
}

/// Makes sure that the timeline states this window and no other.
pub(crate) async fn state_window(writer: &Writer, schedule: Schedule) -> anyhow::Result<()> {
    let (window_ms, monthly) = (schedule.window_ms, schedule.monthly);
    let is_other = |name: &WindowName| (name.window_ms, name.monthly) != (window_ms, monthly);
    let mut stated = writer.timeline.windows().await?;
    if stated.iter().all(is_other) {
        let name = |checksum| WindowName {
            window_ms,
            monthly,
            checksum,
        };
        writer.put(Bytes::new(), name).await?;
    }
    stated.retain(is_other);
    // Archiving must go on if the credentials cannot delete. The longest stated window counts.
    if let Err(error) = prune::delete(&writer.timeline, stated).await {
        tracing::warn!("cannot delete the timeline's earlier window: {error:#}");
    }
    Ok(())
}
