//! The job runner: work that one gateway does for all, such as sending mails.
//!
//! In: the tail, which announces that there may be work, and a [`Kind`] for each sort of it. Out:
//! attempts, and their progress in the log.
//! Must hold: every job is done at least once, whichever process dies. So jobs are not stored: they
//! follow from the state and from the progress that is reported after an attempt. A gateway starts
//! attempts only while it holds the one [`lease`]. A quiet chat causes no reads and no writes.
//! Tests: the modules `jobs` of tests/scenarios.

mod lease;
mod timer;
mod worker;

use std::hash::Hash;
use std::sync::Arc;
use std::time::Duration;

use proto::v1::{JobKind, TailResponse, effect, job_progress, room_event};
use tokio::sync::Notify;
use tokio_util::task::TaskTracker;

use crate::shared::errors::Error;
use crate::shared::replicas::Replicas;

use lease::Lease;

/// Work that is done or given up, as the log records it.
pub(crate) type Progress = job_progress::Kind;

/// One sort of jobs. Kinds share nothing but the lease, so none can delay another.
pub(crate) trait Kind: Send + Sync + 'static {
    /// Whose work a job is, such as a user or a webhook. The attempts for one key never overlap,
    /// and go on until one returns [`Attempt::Idle`].
    type Key: Clone + Eq + Hash + Send + Sync + 'static;

    const KIND: JobKind;
    const PACE: Pace;

    /// Whether this effect may make work. It runs for every event, so it must be cheap. Changes
    /// without an effect are announced to all kinds by `TailResponse.jobs_changed`.
    fn concerns(effect: &effect::Kind) -> bool;

    /// Finds the keys that have work. Every gateway may call it, so it must not send anything.
    /// `is_announced`: the state may have new work since the last call that succeeded.
    fn find(
        &self,
        is_announced: bool,
    ) -> impl Future<Output = Result<Found<Self::Key>, Error>> + Send;

    /// Does the next job of a key. It reads rights and settings again, because the job may have
    /// waited for hours. An error: the replicas cannot answer at present, and the runner retries.
    fn attempt(&self, key: &Self::Key) -> impl Future<Output = Result<Attempt, Error>> + Send;

    /// Drops the work that was found so far, because another gateway may have done it.
    fn forget(&self) {}
}

/// The limits of a kind.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Pace {
    /// Announcements within this time share one [`Kind::find`].
    pub(crate) find_pause: Duration,
    /// Attempts at the same time.
    pub(crate) parallel_max: usize,
    /// An attempt that takes longer is cancelled and retried.
    pub(crate) timeout: Duration,
    /// From the start of a failed attempt to the next one. It doubles up to `retry_pause_max`.
    pub(crate) retry_pause_min: Duration,
    pub(crate) retry_pause_max: Duration,
}

/// The result of [`Kind::find`].
#[derive(Debug)]
pub(crate) struct Found<Key> {
    pub(crate) due: Vec<Key>,
    /// Progress that no single attempt stands for, such as events that concern no one. It replaces
    /// that of the previous call, and is reported with the next renewal of the lease.
    pub(crate) passed: Vec<Progress>,
    /// When to call again without an announcement, in milliseconds since 1970.
    pub(crate) next_ms: Option<u64>,
}

impl<Key> Default for Found<Key> {
    fn default() -> Self {
        Self {
            due: Vec::new(),
            passed: Vec::new(),
            next_ms: None,
        }
    }
}

/// How an attempt has ended. Admins read the errors, so these contain no secret and no message.
#[derive(Debug)]
pub(crate) enum Attempt {
    /// The key has no work.
    Idle,
    /// The key has work that is not due yet. Finding the key again ends the pause early.
    Wait(Duration),
    /// The next attempt for the key starts once this progress is in the log.
    Done(Option<Progress>),
    /// `after`: the pause that the other side has asked for, or zero.
    Retry { error: String, after: Duration },
    /// Another attempt would fail, too. The progress counts as with `Done`.
    GiveUp {
        error: String,
        progress: Option<Progress>,
    },
}

/// Whether an effect is a new message, for [`Kind::concerns`].
pub(crate) fn is_message(effect: &effect::Kind) -> bool {
    matches!(effect, effect::Kind::Room(event) if matches!(event.kind, Some(room_event::Kind::Message(_))))
}

/// The runner of this gateway. Clones share its tasks.
#[derive(Clone, Debug)]
pub(crate) struct Jobs {
    lease: Arc<Lease>,
    kinds: Vec<Listener>,
    workers: TaskTracker,
}

/// How the tail reaches the worker of a kind.
#[derive(Clone, Debug)]
struct Listener {
    concerns: fn(&effect::Kind) -> bool,
    announced: Arc<Notify>,
}

impl Jobs {
    /// Starts a runner without kinds.
    pub(crate) fn start(replicas: Replicas) -> Self {
        Self {
            lease: Lease::start(replicas),
            kinds: Vec::new(),
            workers: TaskTracker::new(),
        }
    }

    /// Runs the jobs of a kind from the first announcement on.
    pub(crate) fn add<K: Kind>(&mut self, kind: K) {
        let announced = Arc::new(Notify::new());
        let lease = Arc::clone(&self.lease);
        self.workers
            .spawn(worker::run(kind, lease, Arc::clone(&announced)));
        self.kinds.push(Listener {
            concerns: K::concerns,
            announced,
        });
    }

    /// Announces a part of the log to the kinds that it concerns. Call it when reads already ask
    /// for its slot, or a replica that lags would show them no work.
    pub(crate) fn announce(&self, news: News) {
        let News(concerned) = news;
        for (index, kind) in self.kinds.iter().enumerate() {
            if concerned & (1 << index) != 0 {
                kind.announced.notify_one();
            }
        }
        if news == News::EVERYTHING {
            self.lease.announce();
        }
    }

    /// What to [`announce`](Self::announce) for a response of the tail.
    pub(crate) fn news(&self, response: &TailResponse) -> News {
        if response.jobs_changed {
            return News::EVERYTHING;
        }
        let effects = || response.effects.iter().filter_map(|one| one.kind.as_ref());
        let kinds = self.kinds.iter().enumerate();
        let concerned = kinds.filter(|(_, kind)| effects().any(kind.concerns));
        News(concerned.map(|(index, _)| 1 << index).sum())
    }

    /// Starts no further attempt, gives the running ones a moment, and frees the lease with a last
    /// report, so that another gateway continues at once.
    pub(crate) async fn stop(&self) {
        self.lease.stop();
        self.workers.close();
        self.workers.wait().await;
        self.lease.free().await;
    }
}

/// The kinds that may have new work, one bit for each.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct News(u64);

impl News {
    /// For a start, and for a part of the log that was missed.
    pub(crate) const EVERYTHING: Self = Self(u64::MAX);
}
