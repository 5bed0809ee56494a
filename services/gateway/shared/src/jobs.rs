//! The job runner: work that one gateway does for all, such as sending mails.
//!
//! In: the tail, which announces that there may be work, and a [`Kind`] for each sort of it. Out:
//! attempts, and their progress in the log.
//! Must hold: every job is done at least once, whichever process dies. So jobs are not stored: they
//! follow from the state and from the progress that is reported after an attempt. A gateway starts
//! attempts only while it holds the one `lease`. Neither a quiet chat nor a message that makes no
//! work causes a read or a write.
//! Tests: tests/api/jobs and tests/api/features/delivery.

mod failed_reads;
mod freshness;
mod lease;
mod timer;
mod worker;

use std::fmt;
use std::hash::Hash;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use proto::v1::{JobKind, RoomEvent, TailResponse, effect, job_progress, room_event};
use tokio::sync::Notify;
use tokio_util::task::TaskTracker;

use crate::limits::JOB_UNEXAMINED_EVENTS_MAX;
use frames::ids::{Slot, UserId};
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_core::replicas::reads::Reads;
use gateway_core::replicas::tail::JobListener;

pub use crate::limits::Pace;
pub use freshness::Freshness;
use lease::Lease;

/// Work that is done or given up, as the log records it.
pub type Progress = job_progress::Kind;

/// How a kind follows the tail. Both methods run for every part of the log, so they must be cheap.
pub trait Subscriber: Send + Sync + 'static {
    /// Whether this part of the log may have made work. It is not called if `jobs_changed` is set,
    /// which concerns all kinds. Without `reach`, the replica may announce nothing at all.
    fn concerns(&self, _: &TailResponse) -> bool {
        false
    }

    /// Anything may have changed since the last [`Kind::find`].
    fn invalidate(&self) {}
}

/// One sort of jobs. Kinds share nothing but the lease, so none can delay another.
pub trait Kind: Subscriber {
    /// Whose work a job is, such as a user or a webhook. The attempts for one key never overlap,
    /// and go on until one returns [`Attempt::Idle`].
    type Key: Clone + Eq + Hash + Send + Sync + 'static;

    const KIND: JobKind;
    const PACE: Pace;

    /// Finds the keys that have work. Every gateway may call it, so it must not send anything.
    /// `is_announced`: the state may have new work since the last call that succeeded.
    fn find(
        &self,
        is_announced: bool,
    ) -> impl Future<Output = Result<Found<Self::Key>, Error>> + Send;

    /// Does the next job of a key. It reads rights and settings again, because the job may have
    /// waited for hours. An error: the replicas cannot answer at present, and the runner retries.
    fn attempt(&self, key: &Self::Key) -> impl Future<Output = Result<Attempt, Error>> + Send;

    /// The account of a key, if one account can have many keys with work. Accounts take turns then.
    fn account_of(&self, _: &Self::Key) -> Option<UserId> {
        None
    }

    /// Drops the work that was found so far, because another gateway may have done it.
    fn forget(&self) {}
}

/// The result of [`Kind::find`].
#[derive(Debug)]
pub struct Found<Key> {
    pub due: Vec<Key>,
    /// Progress that no single attempt stands for, such as events that concern no one. It replaces
    /// that of the previous call, and is reported with the next renewal of the lease.
    pub passed: Vec<Progress>,
    /// When to call again without an announcement, in milliseconds since 1970.
    pub next_ms: Option<u64>,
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
pub enum Attempt {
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

pub fn room_events(response: &TailResponse) -> impl Iterator<Item = &RoomEvent> {
    response.effects.iter().filter_map(|one| match &one.kind {
        Some(effect::Kind::Room(event)) => Some(event),
        _ => None,
    })
}

pub fn has_message(response: &TailResponse) -> bool {
    room_events(response).any(|event| matches!(event.kind, Some(room_event::Kind::Message(_))))
}

/// The runner of this gateway. Clones share its tasks.
#[derive(Clone, Debug)]
pub struct Jobs {
    lease: Arc<Lease>,
    kinds: Vec<Listener>,
    workers: TaskTracker,
    reads: Reads,
    /// Room events since all kinds were last made to read the state.
    unexamined: Arc<AtomicUsize>,
}

/// How the tail reaches the worker of a kind.
#[derive(Clone)]
struct Listener {
    subscriber: Arc<dyn Subscriber>,
    announced: Arc<Notify>,
}

impl fmt::Debug for Listener {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Listener").finish_non_exhaustive()
    }
}

impl Jobs {
    /// Starts a runner without kinds.
    pub fn start(replicas: Replicas) -> Self {
        Self {
            reads: replicas.reads.clone(),
            unexamined: Arc::default(),
            lease: Lease::start(replicas),
            kinds: Vec::new(),
            workers: TaskTracker::new(),
        }
    }

    /// Runs the jobs of a kind from the first announcement on.
    pub fn add<K: Kind>(&mut self, kind: K) {
        let (kind, announced) = (Arc::new(kind), Arc::new(Notify::new()));
        let lease = Arc::clone(&self.lease);
        self.workers.spawn(worker::run(
            Arc::clone(&kind),
            lease,
            Arc::clone(&announced),
        ));
        self.kinds.push(Listener {
            subscriber: kind,
            announced,
        });
    }

    /// Starts no further attempt, gives the running ones a moment, and frees the lease with a last
    /// report, so that another gateway continues at once.
    pub async fn stop(&self) {
        self.lease.stop();
        self.workers.close();
        self.workers.wait().await;
        self.lease.free().await;
    }
}

impl JobListener for Jobs {
    /// Announces a response of the tail to the kinds that it concerns.
    fn announce(&self, response: &TailResponse) {
        // Otherwise a replica that lags would show the kinds no work.
        self.reads.require(Slot(response.slot));
        let events = room_events(response).count();
        let unexamined = self.unexamined.fetch_add(events, Ordering::Relaxed) + events;
        if response.jobs_changed || unexamined >= JOB_UNEXAMINED_EVENTS_MAX {
            return self.announce_everything();
        }
        for kind in &self.kinds {
            if kind.subscriber.concerns(response) {
                kind.announced.notify_one();
            }
        }
    }

    /// Makes all kinds read the state: for a start, and for a part of the log that was missed.
    fn announce_everything(&self) {
        self.unexamined.store(0, Ordering::Relaxed);
        for kind in &self.kinds {
            kind.subscriber.invalidate();
            kind.announced.notify_one();
        }
        self.lease.announce();
    }
}
