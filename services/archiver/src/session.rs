//! Archives one cluster: follows the log, repairs losses, and schedules base backups and pruning.

use std::sync::Arc;
use std::time::Duration;

use archive::CLOCK_TOLERANCE_MS;
use ops::clock::now_ms;
use ops::shutdown::Token;
use proto::v1::{ArchiveProblem, ArchiveSettings};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

use crate::health::Health;
use crate::inventory::{self, ChunkId, Loss};
use crate::layout::names::BaseName;
use crate::log::{Follower, Position};
use crate::replicas::{Cluster, POLL_INTERVAL};
use crate::resume::{self, Resumed};
use crate::retry::Retry;
use crate::settings::Settings;
use crate::window::Schedule;
use crate::writer::Writer;
use crate::{base, prune, reporter};

const TICK: Duration = Duration::from_millis(250);
/// How long the next entry must be unavailable before the archiver accepts a gap. A replica that has
/// just installed a snapshot may report its status before the replicas that still have the entry.
const GAP_AFTER: Duration = Duration::from_secs(2);
/// The longest pause after a failed write of the log.
const WRITE_PAUSE_MAX: Duration = Duration::from_secs(1);
/// The longest pause after a failure to open the archive.
const RESUME_PAUSE_MAX: Duration = Duration::from_secs(2);
/// How often the archiver checks that an archive directory is still mounted.
const ROOT_CHECK_INTERVAL: Duration = Duration::from_secs(5);
/// The longest pause after a failed job. Each base backup makes a replica copy its database.
const JOB_PAUSE_MAX: Duration = Duration::from_mins(5);
/// How long the cluster must stay behind the archive before the archiver suspects a rollback. A status is
/// up to half a second old, so it is often behind for a moment.
const ROLLBACK_AFTER: Duration = Duration::from_secs(3);
/// How long resuming may take before it begins to count as failing.
const SLOW_RESUME: Duration = Duration::from_secs(20);
const RESUME: &str = "open the archive";

/// Returns after `stop` is cancelled, once everything available is archived.
pub(crate) async fn run(settings: &Arc<Settings>, cluster: Cluster, stop: &Token) {
    let (health, mut reporters) = (Health::default(), JoinSet::new());
    reporters.spawn(reporter::send_heartbeats(cluster.clone(), health.clone()));
    reporters.spawn(reporter::record_progress(
        settings.cluster.clone(),
        cluster.clone(),
        health.clone(),
    ));
    loop {
        let resumed = Box::pin(resume_with_retries(settings, &cluster, &health)).await;
        let mut session = Session::start(settings, &cluster, resumed);
        match Box::pin(session.run(stop)).await {
            Ok(()) => return,
            Err(error) => tracing::warn!("opening the archive again: {error:#}"),
        }
    }
}

async fn resume_with_retries(settings: &Settings, cluster: &Cluster, health: &Health) -> Resumed {
    health.forget_failures();
    let mut retry = Retry::new(RESUME, RESUME_PAUSE_MAX, Some(health));
    loop {
        // `replicas` warns if none responds.
        if retry.is_due() && cluster.decided().is_some() {
            let mut attempt = Box::pin(resume::run(settings, cluster, health));
            let result = match tokio::time::timeout(SLOW_RESUME, &mut attempt).await {
                Ok(result) => result,
                Err(_) => {
                    let error = anyhow::anyhow!("{} does not respond", settings.store);
                    health.failed(RESUME, &error);
                    attempt.await
                }
            };
            if let Some(resumed) = retry.note(result) {
                return resumed;
            }
        }
        sleep(TICK).await;
    }
}

enum Finished {
    Base(anyhow::Result<(BaseName, Vec<ChunkId>)>),
    Files(anyhow::Result<()>),
    Retention(anyhow::Result<()>),
    /// With the result of [`prune::run`].
    Prune(anyhow::Result<u64>),
}

struct Session {
    settings: Arc<Settings>,
    schedule: Schedule,
    /// See [`Resumed::replaced`].
    replaced: Vec<String>,
    cluster: Cluster,
    writer: Writer,
    log: Follower,
    /// The newest base backup.
    base: Option<BaseName>,
    /// See [`Resumed::trusted_to`].
    trusted_to: u64,
    /// The files of an existing base backup are checked once the log has caught up to this slot.
    check_files_at: Option<u64>,
    /// The needed chunks were just determined, so their Object Lock retention can be extended.
    is_retention_due: bool,
    restorable: Position,
    overtaken_since: Option<Instant>,
    /// An archived slot that the cluster has not reached, and since when.
    ahead: Option<(u64, Instant)>,
    root_check_at: Instant,
    prune_at_ms: u64,
    /// At most one task, which is aborted when the session ends.
    job: JoinSet<Finished>,
    /// Also aborted when the session ends.
    _helpers: JoinSet<()>,
    reads: Retry,
    writes: Retry,
    bases: Retry,
    files: Retry,
    retentions: Retry,
    prunes: Retry,
}

impl Session {
    fn start(settings: &Arc<Settings>, cluster: &Cluster, resumed: Resumed) -> Self {
        let Resumed {
            writer,
            schedule,
            replaced,
            base,
            log,
            trusted_to,
        } = resumed;
        let timeline = &writer.timeline;
        tracing::info!(
            after_slot = log.slot(),
            "archiving to {}/{timeline}",
            timeline.store
        );
        let remembered = ArchiveSettings {
            location: timeline.store.location(),
            recipients: writer.recipients.to_string(),
            window_ms: schedule.window_ms,
            monthly: schedule.monthly,
            replaced_clusters: replaced.clone(),
        };
        let mut helpers = JoinSet::new();
        helpers.spawn(inventory::keep_checking(writer.clone()));
        helpers.spawn(reporter::record_settings(
            settings.cluster.clone(),
            cluster.clone(),
            remembered,
        ));
        let health = Some(&writer.health);
        Self {
            settings: Arc::clone(settings),
            schedule,
            replaced,
            cluster: cluster.clone(),
            log,
            base,
            trusted_to,
            check_files_at: base.map(|_| cluster.decided().unwrap_or(0)),
            is_retention_due: false,
            restorable: Position::default(),
            overtaken_since: None,
            ahead: None,
            root_check_at: Instant::now(),
            prune_at_ms: 0,
            job: JoinSet::new(),
            _helpers: helpers,
            reads: Retry::new("read the log", Duration::ZERO, health),
            writes: Retry::new("archive the log", WRITE_PAUSE_MAX, health),
            bases: Retry::new("make a base backup", JOB_PAUSE_MAX, health),
            files: Retry::new("check the archived files", JOB_PAUSE_MAX, health),
            retentions: Retry::new("extend the Object Lock retention", JOB_PAUSE_MAX, health),
            prunes: Retry::new("prune the archive", JOB_PAUSE_MAX, None),
            writer,
        }
    }

    /// Fails if the archive or the cluster is no longer the one that the session began with.
    async fn run(&mut self, stop: &Token) -> anyhow::Result<()> {
        while !stop.is_cancelled() {
            self.step().await?;
        }
        // Waits for statuses that are newer than the signal.
        sleep(POLL_INTERVAL + TICK).await;
        let last = self.cluster.decided().unwrap_or(u64::MAX);
        while !self.has_archived(last) {
            self.step().await?;
        }
        Ok(())
    }

    async fn step(&mut self) -> anyhow::Result<()> {
        self.require_same_history()?;
        let loss = self.writer.inventory.take_loss();
        if loss.is_some() || Instant::now() >= self.root_check_at {
            self.root_check_at = Instant::now() + ROOT_CHECK_INTERVAL;
            self.writer.require_same_root().await?;
        }
        if let Some(loss) = loss {
            self.repair(&loss);
        }
        self.finish_job();
        self.report();
        self.skip_gap();
        self.start_job();
        self.reads.note(self.log.read(&self.cluster).await);
        let was_full = self.log.is_full();
        if self.writes.is_due() {
            self.writes
                .note(self.log.write(&self.cluster, &self.writer).await);
            self.report();
        }
        let is_catching_up = was_full && !self.log.is_full();
        if !is_catching_up {
            sleep(TICK).await;
        }
        Ok(())
    }

    /// Notices a rollback under a running archiver. This is only a suspicion: [`resume`] decides.
    fn require_same_history(&mut self) -> anyhow::Result<()> {
        anyhow::ensure!(!self.log.has_diverged, "the cluster's log has changed");
        let archived = self.log.slot().max(self.restorable.slot);
        let decided = self.cluster.leader().and_then(|_| self.cluster.decided());
        let is_ahead = |slot: u64| decided.is_some_and(|decided| decided < slot);
        let still_ahead = self.ahead.filter(|(slot, _)| is_ahead(*slot));
        self.ahead = still_ahead.or_else(|| is_ahead(archived).then(|| (archived, Instant::now())));
        anyhow::ensure!(
            self.ahead
                .is_none_or(|(_, since)| since.elapsed() < ROLLBACK_AFTER),
            "the cluster's log ends before slot {archived}"
        );
        Ok(())
    }

    fn repair(&mut self, loss: &Loss) {
        let lost_to = std::mem::take(&mut self.restorable).slot;
        match (loss, self.base) {
            (Loss::LogAfter(position), Some(base)) => {
                // If the replicas have dropped these entries, `skip_gap` takes over.
                self.log = Follower::after(base.slot);
                (self.log.written, self.log.boundary) = (*position, lost_to);
            }
            _ => {
                self.base = None;
                // A base backup in progress may rely on files that are gone too.
                self.job = JoinSet::new();
            }
        }
    }

    /// Whether the segments that are being written continue a base backup.
    fn log_has_base(&self) -> bool {
        self.base.is_some_and(|base| base.slot >= self.log.start)
    }

    /// Whether every change up to `slot` that a replica still offers can be restored.
    fn has_archived(&self, slot: u64) -> bool {
        let is_read = self.log.slot() >= slot.min(self.cluster.decided().unwrap_or(0));
        self.log_has_base()
            && (self.log.written.slot >= slot || (is_read && !self.log.has_changes()))
    }

    fn report(&mut self) {
        if let Some(BaseName { slot, time_ms, .. }) = self.base {
            self.restorable = self.restorable.max(Position { slot, time_ms });
        }
        if self.log_has_base() {
            self.restorable = self.restorable.max(self.log.written);
        }
        let Writer {
            inventory, health, ..
        } = &self.writer;
        inventory.set_point(self.base, self.restorable, health);
    }

    /// Continues further ahead if the replicas have compacted their logs past the archive.
    fn skip_gap(&mut self) {
        if self.log.has_changes() || !self.log.is_overtaken(&self.cluster) {
            self.overtaken_since = None;
            return;
        }
        let since = *self.overtaken_since.get_or_insert_with(Instant::now);
        let base = self
            .base
            .map(|base| base.slot)
            .filter(|slot| *slot > self.log.slot());
        if since.elapsed() >= GAP_AFTER
            && let Some(slot) = base.or_else(|| self.cluster.decided())
        {
            let cause = format!(
                "the replicas no longer have the log entries after slot {}, so the archive continues \
                 from a new base backup",
                self.log.written.slot
            );
            match base {
                // That base backup exists already, so only earlier points are affected.
                Some(_) => tracing::warn!("{cause}"),
                None => self
                    .writer
                    .health
                    .found(ArchiveProblem::Incomplete, cause, slot),
            }
            self.log = Follower::after(slot);
        }
    }

    fn start_job(&mut self) {
        // Without a leader, a base backup could be stale, and the archive may be needed for a restore.
        let Some(leader) = self.cluster.leader().filter(|_| self.job.is_empty()) else {
            return;
        };
        // Pruning cannot be undone, and a needless base backup can displace an older one.
        let (own_ms, confirmed_ms) = (now_ms(), leader.status.confirmed_ms);
        let (now_ms, made_ms) = match own_ms.abs_diff(confirmed_ms) > CLOCK_TOLERANCE_MS {
            true if confirmed_ms > 0 => (confirmed_ms, confirmed_ms),
            _ => (own_ms, leader.asked_ms),
        };
        let is_old = |base: BaseName| {
            let age_ms = now_ms
                .abs_diff(base.made_ms)
                .min(own_ms.abs_diff(base.made_ms));
            age_ms >= self.schedule.base_every_ms
        };
        if self.log_has_base() && now_ms >= self.prune_at_ms && self.prunes.is_due() {
            let (timeline, schedule) = (self.writer.timeline.clone(), self.schedule);
            let replaced = self.replaced.clone();
            self.job.spawn(async move {
                Finished::Prune(prune::run(&timeline, now_ms, schedule, &replaced).await)
            });
        } else if (!self.log_has_base() || self.base.is_some_and(is_old)) && self.bases.is_due() {
            // A segment that spanned this slot would keep earlier texts for as long as the new base.
            self.log.boundary = leader.status.decided.max(self.log.slot());
            let job = self.base_job(self.log.boundary, made_ms);
            self.job
                .spawn(async move { Finished::Base(job.run().await) });
        } else if self
            .check_files_at
            .is_some_and(|slot| self.has_archived(slot))
            && self.files.is_due()
        {
            let job = self.base_job(leader.status.decided, made_ms);
            self.job
                .spawn(async move { Finished::Files(job.check_files().await) });
        } else if self.is_retention_due && self.retentions.is_due() {
            let extension = self.writer.clone().extend_retention();
            self.job
                .spawn(async move { Finished::Retention(extension.await) });
        }
    }

    fn base_job(&self, at_least: u64, made_ms: u64) -> base::Job {
        base::Job {
            settings: Arc::clone(&self.settings),
            cluster: self.cluster.clone(),
            writer: self.writer.clone(),
            at_least,
            made_ms,
            schedule: self.schedule,
            trusted_to: self.trusted_to,
        }
    }

    fn files_are_checked(&mut self) {
        (self.check_files_at, self.is_retention_due) = (None, true);
        self.files.note(Ok(()));
    }

    fn finish_job(&mut self) {
        match self.job.try_join_next() {
            Some(Ok(Finished::Base(result))) => {
                if let Some((base, needed)) = self.bases.note(result) {
                    self.writer.inventory.start_base(base, needed);
                    (self.base, self.prune_at_ms, self.trusted_to) = (Some(base), 0, u64::MAX);
                    self.files_are_checked();
                }
            }
            Some(Ok(Finished::Files(Ok(())))) => self.files_are_checked(),
            Some(Ok(Finished::Files(failure))) => _ = self.files.note(failure),
            Some(Ok(Finished::Retention(result))) => {
                self.is_retention_due = self.retentions.note(result).is_none();
            }
            Some(Ok(Finished::Prune(result))) => {
                self.prune_at_ms = self.prunes.note(result).unwrap_or(0)
            }
            Some(Err(error)) => std::panic::resume_unwind(error.into_panic()),
            None => {}
        }
    }
}
