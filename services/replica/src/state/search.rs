//! Keeps the full-text index up to date: before each search, and otherwise when `schedule.rs` says so.
//!
//! A search indexes the backlog itself, at a client's priority. A low-priority thread does the rest. Must
//! hold: a search finds everything that was applied before it began, or its response says that the index is
//! behind. Applying entries never waits for the index. A damaged index is deleted and rebuilt.
//! docs/adr/0013-the-index-works-in-large-batches.md has the reasons. Tests: apply/tests.rs, and search.rs of
//! `machine`.

mod schedule;

use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use machine::search::{Index, Progress};
use ops::background::lower_priority;
use ops::shutdown::Token;
use paxos::ids::Slot;
use tokio::runtime::Builder;
use tokio::sync::Notify;
use tokio::time::{sleep, sleep_until, timeout, timeout_at};

pub(crate) use self::schedule::Changes;
use self::schedule::{Round, Schedule};
use crate::driver::signals::Signals;
use crate::errors::RpcError;
use crate::failpoints;
use crate::limits::{
    SEARCH_BATCH_PAUSE, SEARCH_BATCH_TIMEOUT, SEARCH_CATCH_UP_TIMEOUT, SEARCH_RETRY_DELAY,
    WIPE_RETRY_DELAY,
};
use crate::metrics::METRICS;

/// The index of a member, shared by its thread, the searches and the apply thread.
#[derive(Debug)]
pub(crate) struct SearchIndex {
    /// The file of the state.
    state: PathBuf,
    signals: Arc<Signals>,
    /// Locked for one batch at a time. The lock is fair, so a waiting search gets it after the
    /// current batch.
    writer: Arc<tokio::sync::Mutex<Writer>>,
    /// The index has all events up to this slot. Written under the lock of `writer`.
    indexed: AtomicU64,
    /// A search has read a corrupt page, so the next batch starts a new index.
    is_damaged: AtomicBool,
    schedule: Mutex<Schedule>,
    /// Wakes the thread when its next indexing round becomes due earlier than planned.
    rescheduled: Notify,
}

/// How long this thread has waited for a core so far. Only Linux reports that.
fn waited_for_cpu() -> Duration {
    let statistics = std::fs::read_to_string("/proc/thread-self/schedstat").unwrap_or_default();
    let nanos = statistics.split(' ').nth(1).and_then(|ns| ns.parse().ok());
    Duration::from_nanos(nanos.unwrap_or(0))
}

#[derive(Debug, Default)]
struct Writer {
    /// `None` before the first batch, and after a failure.
    index: Option<Index>,
    /// Set once the replica has stopped using the state, which a snapshot may then replace.
    is_closed: bool,
}

impl SearchIndex {
    pub(crate) fn new(state: PathBuf, signals: Arc<Signals>) -> Arc<Self> {
        Arc::new(Self {
            state,
            signals,
            writer: Arc::default(),
            indexed: AtomicU64::new(0),
            is_damaged: AtomicBool::new(false),
            schedule: Mutex::new(Schedule::new(Instant::now())),
            rescheduled: Notify::new(),
        })
    }

    /// Starts the thread. When `stop` is cancelled, it closes the index after the current batch.
    pub(crate) fn start(self: Arc<Self>, stop: Token) -> std::io::Result<JoinHandle<()>> {
        // The runtime runs only this task, so the task may block.
        let runtime = Builder::new_current_thread().enable_time().build()?;
        std::thread::Builder::new()
            .name("search".to_owned())
            .spawn(move || {
                lower_priority();
                runtime.block_on(stop.run_until_cancelled(self.follow()));
                *self.writer.blocking_lock() = Writer {
                    index: None,
                    is_closed: true,
                };
            })
    }

    /// Schedules indexing for newly applied entries. Call it after [`Signals::applied`] has reached
    /// their last slot.
    pub(crate) fn note_applied(&self, changes: Changes) {
        self.reschedule(|schedule| schedule.note_applied(Instant::now(), changes));
    }

    /// Schedules a rebuild if a search has failed because of damage. The writer may never read that page.
    pub(super) fn note_error(&self, error: &RpcError) {
        if let RpcError::State(machine::Error::SearchIndex {
            is_damaged: true, ..
        }) = error
        {
            self.is_damaged.store(true, Ordering::Release);
            self.reschedule(Schedule::note_behind);
        }
    }

    /// Records a search and begins an indexing round for it. Call it before the search waits for
    /// its commit, so that the commit includes every message that the round counts.
    pub(super) fn begin_search(&self) -> Round {
        let now = Instant::now();
        self.reschedule(|schedule| schedule.note_search(now));
        self.schedule().begin(now)
    }

    /// Indexes what is committed. Starts no batch after [`SEARCH_CATCH_UP_TIMEOUT`], and leaves the rest to
    /// the thread. A batch that outlasts [`SEARCH_BATCH_TIMEOUT`] finishes in the background.
    pub(super) async fn catch_up_for_search(self: &Arc<Self>, round: Round) {
        let target = self.signals.committed();
        let deadline = tokio::time::Instant::now() + SEARCH_CATCH_UP_TIMEOUT;
        while self.indexed() < target && tokio::time::Instant::now() < deadline {
            let Ok(mut writer) = timeout_at(deadline, Arc::clone(&self.writer).lock_owned()).await
            else {
                break;
            };
            let this = Arc::clone(self);
            let batch = tokio::task::spawn_blocking(move || this.batch(&mut writer, target));
            if !matches!(timeout(SEARCH_BATCH_TIMEOUT, batch).await, Ok(Ok(true))) {
                break;
            }
        }
        match self.indexed() >= target {
            true => self.schedule().complete(Instant::now(), round),
            false => self.reschedule(Schedule::note_behind),
        }
    }

    async fn follow(&self) {
        let wipes = &self.signals.wipes;
        loop {
            self.wait_until_due().await;
            // Read `target` last, so that it includes the slots of both the round and the wipe.
            let (round, wipe) = (self.schedule().begin(Instant::now()), wipes.wanted());
            let target = self.signals.applied();
            self.signals.wait_for_commit(target).await;
            while self.indexed() < target {
                let waited = waited_for_cpu();
                let has_worked = self.batch(&mut *self.writer.lock().await, target);
                if !has_worked {
                    sleep(SEARCH_RETRY_DELAY).await;
                } else if self.indexed() < target {
                    self.pause(waited).await;
                }
            }
            self.schedule().complete(Instant::now(), round);
            if wipe > *wipes.search.borrow() {
                self.wipe(wipe).await;
            }
            self.merge().await;
        }
    }

    /// Merges the index's parts for past time periods, until the next round is due.
    async fn merge(&self) {
        let mut waited = waited_for_cpu();
        while self.schedule().due().is_none_or(|due| due > Instant::now())
            && self.with_index(&mut *self.writer.lock().await, Index::merge) == Some(true)
        {
            self.pause(waited).await;
            waited = waited_for_cpu();
        }
    }

    /// Pauses after a batch. `waited` is [`waited_for_cpu`] from before it.
    async fn pause(&self, waited: Duration) {
        let waited = waited_for_cpu().saturating_sub(waited);
        let pause = self.schedule().pause(Instant::now(), waited);
        sleep(pause).await;
    }

    async fn wait_until_due(&self) {
        let wipes = &self.signals.wipes;
        let (wiped, mut wanted) = (*wipes.search.borrow(), wipes.wanted.subscribe());
        loop {
            let due = self.schedule().due();
            let now = Instant::now();
            if due.is_some_and(|due| due <= now) {
                return;
            }
            // The loop checks again after the timer fires, because load may have postponed the round.
            tokio::select! {
                () = sleep_until(due.unwrap_or(now).into()), if due.is_some() => {}
                () = self.rescheduled.notified() => {}
                // This cannot fail, because `signals` holds the sender.
                _ = wanted.wait_for(|wanted| *wanted > wiped) => return,
            }
        }
    }

    /// Removes erased words from the index's files. The index must already include the deletions up to
    /// `slot`.
    async fn wipe(&self, slot: Slot) {
        // The lock is released between the steps, so that searches can index new messages.
        let is_wiped = loop {
            let mut writer = self.writer.lock().await;
            match self.with_index(&mut writer, Index::compact) {
                Some(true) => {
                    drop(writer);
                    failpoints::pass(failpoints::AFTER_INDEX_COMPACTED);
                }
                Some(false) => break self.with_index(&mut writer, Index::truncate_wal),
                None => break None,
            }
            sleep(SEARCH_BATCH_PAUSE).await;
        };
        match is_wiped {
            Some(true) => _ = self.signals.wipes.search.send_replace(slot),
            Some(false) => sleep(WIPE_RETRY_DELAY).await,
            None => sleep(SEARCH_RETRY_DELAY).await,
        }
    }

    /// Adds one batch, unless the index has reached `target`. Blocks. Returns `false` after a failure.
    fn batch(&self, writer: &mut Writer, target: Slot) -> bool {
        if self.indexed() >= target {
            return true;
        }
        let added = self.with_index(writer, |index| {
            let Progress {
                indexed, backlog, ..
            } = index.catch_up()?;
            failpoints::pass(failpoints::AFTER_INDEX_BATCH);
            METRICS.search_backlog(backlog);
            self.indexed.store(indexed.0, Ordering::Release);
            if indexed >= target {
                index.release_memory()?;
            }
            Ok(())
        });
        added.is_some()
    }

    /// Runs `work` on the index, opening it if necessary. Returns `None` if the index is closed or
    /// an error occurs.
    fn with_index<T>(
        &self,
        writer: &mut Writer,
        work: impl FnOnce(&mut Index) -> Result<T, machine::Error>,
    ) -> Option<T> {
        if writer.is_closed {
            return None;
        }
        let attempt = || -> Result<T, machine::Error> {
            if self.is_damaged.swap(false, Ordering::AcqRel) {
                tracing::warn!("the search index is damaged; rebuilding it");
                writer.index = None;
                self.indexed.store(0, Ordering::Release);
                self.reschedule(Schedule::note_behind);
                Index::discard(&self.state)?;
            }
            let mut index = match writer.index.take() {
                Some(index) => index,
                None => Index::open(&self.state)?,
            };
            let value = work(&mut index).inspect_err(|_| {
                // Discard the index so that it is rebuilt, because opening it does not find all damage.
                let _ = Index::discard(&self.state);
            })?;
            writer.index = Some(index);
            Ok(value)
        };
        let failed = |error: &machine::Error| {
            tracing::warn!(%error, "cannot update the search index, will retry");
            self.indexed.store(0, Ordering::Release);
            self.reschedule(Schedule::note_behind);
        };
        attempt().inspect_err(failed).ok()
    }

    fn indexed(&self) -> Slot {
        match self.is_damaged.load(Ordering::Acquire) {
            true => Slot(0),
            false => Slot(self.indexed.load(Ordering::Acquire)),
        }
    }

    fn reschedule(&self, change: impl FnOnce(&mut Schedule)) {
        let mut schedule = self.schedule();
        let before = schedule.due();
        change(&mut schedule);
        let is_earlier = |due| before.is_none_or(|before| due < before);
        if schedule.due().is_some_and(is_earlier) {
            self.rescheduled.notify_one();
        }
    }

    fn schedule(&self) -> MutexGuard<'_, Schedule> {
        // A poisoned lock is usable: every change is complete before its guard is dropped.
        self.schedule.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
