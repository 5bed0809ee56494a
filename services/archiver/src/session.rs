//! Archives one cluster: resumes from the listing, follows the log, and schedules base backups and pruning.

use std::sync::Arc;
use std::time::Duration;

use cluster_client::backup::record::ArchiveRecorder;
use ops::clock::now_ms;
use ops::shutdown::Token;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};

use crate::layout::names::BaseName;
use crate::layout::store::Store;
use crate::layout::timeline::Timeline;
use crate::log::{Follower, Position};
use crate::replicas::{Cluster, POLL_INTERVAL};
use crate::settings::Settings;
use crate::writer::Writer;
use crate::{base, prune};

const TICK: Duration = Duration::from_millis(250);
/// How long the next entry must be unavailable before the archiver accepts a gap. A replica that has
/// just installed a snapshot may report its status before the replicas that still have the entry.
const GAP_AFTER: Duration = Duration::from_secs(2);
/// The longest pause after a failed write of the log.
const WRITE_PAUSE_MAX: Duration = Duration::from_secs(1);
/// The longest pause after a failed job. Each base backup makes a replica copy its database.
const JOB_PAUSE_MAX: Duration = Duration::from_mins(5);
/// The minimum time between checks that a bucket still has the base backup. Each one is a paid request.
const CHECK_INTERVAL: Duration = Duration::from_mins(1);
/// The next segment waits for the check.
const CHECK_TIMEOUT: Duration = Duration::from_secs(2);
const WARNING_INTERVAL: Duration = Duration::from_mins(1);

/// Returns after `stop` is cancelled, once everything available is archived.
pub(crate) async fn run(settings: &Arc<Settings>, cluster: Cluster, stop: &Token) {
    let recorder = ArchiveRecorder::start(&settings.cluster, &cluster.id.to_string());
    let timeline = Timeline {
        store: settings.store.clone(),
        cluster_id: cluster.id,
        keys: settings.recipients.fingerprint(),
    };
    let mut listing = Retry::new("list the archive", WRITE_PAUSE_MAX);
    let (base, log) = loop {
        if listing.is_due()
            && let Some(decided) = cluster.decided()
            && let Some(found) = listing.note(resume(&timeline, decided).await)
        {
            break found;
        }
        sleep(TICK).await;
    };
    tracing::info!(
        after_slot = log.slot(),
        "archiving to {}/{timeline}",
        timeline.store
    );
    let mut session = Session {
        settings: Arc::clone(settings),
        writer: Writer {
            timeline,
            recipients: settings.recipients.clone(),
        },
        cluster,
        log,
        base,
        restorable: Position::default(),
        overtaken_since: None,
        check_at: Instant::now(),
        prune_at_ms: 0,
        job: JoinSet::new(),
        reads: Retry::new("read the log", Duration::ZERO),
        writes: Retry::new("archive the log", WRITE_PAUSE_MAX),
        bases: Retry::new("make a base backup", JOB_PAUSE_MAX),
        prunes: Retry::new("prune the archive", JOB_PAUSE_MAX),
    };
    while !stop.is_cancelled() {
        session.step(&recorder).await;
    }
    // Waits for statuses that are newer than the signal.
    sleep(POLL_INTERVAL + TICK).await;
    let last = session.cluster.decided().unwrap_or(u64::MAX);
    while !session.has_archived(last) {
        session.step(&recorder).await;
    }
}

/// Finds the newest base backup and the end of the unbroken log after it. Without a base backup, the
/// log starts after `decided`.
async fn resume(timeline: &Timeline, decided: u64) -> anyhow::Result<(Option<BaseName>, Follower)> {
    prune::interrupted_writes(timeline).await?;
    let mut bases = timeline.bases().await?;
    let Some(base) = bases.pop() else {
        return Ok((None, Follower::after(decided)));
    };
    // The log may have stopped short of this base backup. Skipping the rest would leave a gap.
    if let Some(previous) = bases.last() {
        let end = timeline.last_segment().await?.map_or(0, |last| last.last);
        if end < base.slot {
            let mut log = Follower::after(end.max(previous.slot));
            log.boundary = base.slot;
            return Ok((Some(base), log));
        }
    }
    let mut log = Follower::after(base.slot);
    let mut segments = timeline.segments_after(base.slot).await?;
    while let Some(segment) = segments.next().await?
        && segment.first <= log.written.slot + 1
    {
        log.written = log.written.max(Position {
            slot: segment.last,
            time_ms: segment.last_ms,
        });
    }
    Ok((Some(base), log))
}

enum Finished {
    Base(anyhow::Result<BaseName>),
    /// With the result of [`prune::run`].
    Prune(anyhow::Result<u64>),
}

struct Session {
    settings: Arc<Settings>,
    cluster: Cluster,
    writer: Writer,
    log: Follower,
    /// The newest base backup.
    base: Option<BaseName>,
    restorable: Position,
    overtaken_since: Option<Instant>,
    check_at: Instant,
    prune_at_ms: u64,
    /// At most one task, which is aborted when the session ends.
    job: JoinSet<Finished>,
    reads: Retry,
    writes: Retry,
    bases: Retry,
    prunes: Retry,
}

impl Session {
    async fn step(&mut self, recorder: &ArchiveRecorder) {
        self.finish_job();
        self.report(recorder);
        self.skip_gap();
        self.start_job();
        self.reads.note(self.log.read(&self.cluster).await);
        let was_full = self.log.is_full();
        if self.writes.is_due() {
            self.check_base().await;
            self.writes
                .note(self.log.write(&self.cluster, &self.writer).await);
        }
        let is_catching_up = was_full && !self.log.is_full();
        if !is_catching_up {
            sleep(TICK).await;
        }
    }

    /// Notices an emptied bucket or a replaced disk, where writes succeed but cannot be restored.
    async fn check_base(&mut self) {
        let is_due = self.log.has_changes() && Instant::now() >= self.check_at;
        let Some(base) = self.base.filter(|_| is_due) else {
            return;
        };
        let timeline = &self.writer.timeline;
        if matches!(timeline.store, Store::Bucket(_)) {
            self.check_at = Instant::now() + CHECK_INTERVAL;
        }
        // The write that follows reports an unreachable store.
        if let Ok(Ok(stored)) = timeout(CHECK_TIMEOUT, timeline.bases()).await
            && stored.iter().all(|stored| stored.slot < base.slot)
        {
            tracing::warn!(
                "the newest base backup has disappeared from {}, so the archiver makes a new one",
                timeline.store
            );
            (self.base, self.restorable) = (None, Position::default());
            // A base backup in progress may rely on files that are gone too.
            self.job = JoinSet::new();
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

    fn report(&mut self, recorder: &ArchiveRecorder) {
        if let Some(BaseName { slot, time_ms, .. }) = self.base {
            self.restorable = self.restorable.max(Position { slot, time_ms });
        }
        if self.log_has_base() {
            self.restorable = self.restorable.max(self.log.written);
        }
        recorder.archived(self.restorable.slot, self.restorable.time_ms);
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
            tracing::warn!(
                after_slot = self.log.written.slot,
                "the replicas no longer have the next log entries, so the archive continues from a new base backup"
            );
            self.log = Follower::after(slot);
        }
    }

    fn start_job(&mut self) {
        // Without a leader, a base backup could be stale, and the archive may be needed for a restore.
        let Some(leader) = self.cluster.leader().filter(|_| self.job.is_empty()) else {
            return;
        };
        let now_ms = now_ms();
        let is_old = |base: BaseName| now_ms.abs_diff(base.made_ms) >= self.settings.base_every_ms;
        if self.log_has_base() && now_ms >= self.prune_at_ms && self.prunes.is_due() {
            let (timeline, window_ms) = (self.writer.timeline.clone(), self.settings.window_ms);
            self.job.spawn(async move {
                Finished::Prune(prune::run(&timeline, now_ms, window_ms).await)
            });
        } else if (!self.log_has_base() || self.base.is_some_and(is_old)) && self.bases.is_due() {
            // A segment that spanned this slot would keep earlier texts for as long as the new base.
            self.log.boundary = leader.status.decided.max(self.log.slot());
            let job = base::Job {
                settings: Arc::clone(&self.settings),
                cluster: self.cluster.clone(),
                writer: self.writer.clone(),
                at_least: self.log.boundary,
                made_ms: leader.asked_ms,
            };
            self.job
                .spawn(async move { Finished::Base(job.run().await) });
        }
    }

    fn finish_job(&mut self) {
        match self.job.try_join_next() {
            Some(Ok(Finished::Base(result))) => {
                if let Some(base) = self.bases.note(result) {
                    (self.base, self.prune_at_ms) = (Some(base), 0);
                }
            }
            Some(Ok(Finished::Prune(result))) => {
                self.prune_at_ms = self.prunes.note(result).unwrap_or(0)
            }
            Some(Err(error)) => std::panic::resume_unwind(error.into_panic()),
            None => {}
        }
    }
}

/// Exponential backoff and rate-limited warnings for one kind of operation.
struct Retry {
    operation: &'static str,
    pause: Duration,
    pause_max: Duration,
    due: Instant,
    warned: Option<Instant>,
}

impl Retry {
    fn new(operation: &'static str, pause_max: Duration) -> Self {
        Self {
            operation,
            pause: Duration::ZERO,
            pause_max,
            due: Instant::now(),
            warned: None,
        }
    }

    fn is_due(&self) -> bool {
        Instant::now() >= self.due
    }

    fn note<T>(&mut self, result: anyhow::Result<T>) -> Option<T> {
        if let Err(error) = &result {
            self.pause = (self.pause * 2).max(TICK).min(self.pause_max);
            self.due = Instant::now() + self.pause;
            if self
                .warned
                .is_none_or(|at| at.elapsed() >= WARNING_INTERVAL)
            {
                self.warned = Some(Instant::now());
                tracing::warn!("cannot {}, will retry: {error:#}", self.operation);
            }
        } else {
            self.pause = Duration::ZERO;
            if self.warned.take().is_some() {
                tracing::info!("able to {} again", self.operation);
            }
        }
        result.ok()
    }
}
