//! The lease for all jobs, and the reports that travel with its renewals (`RenewLease`).
//!
//! The lease is taken when there is work, and renewed while there is. A gateway that finds it taken
//! waits for its end and then looks for work that was left.
//! Must hold: this gateway regards the lease as ended no later than the log does, so it counts from
//! before it sends a renewal. Progress is kept until the log has accepted it.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use ops::clock::now_ms;
use proto::v1::{GetJobsRequest, JobKind, JobProgress, JobResult, Jobs, RenewLease, command};
use tokio::sync::{Notify, oneshot, watch};
use tokio::time::{Instant, sleep, sleep_until};
use uuid::Uuid;

use crate::limits::{
    JOB_ERROR_CHARS_MAX, JOB_LEASE, JOB_LEASE_READ_PAUSE, JOB_OUTAGE_PAUSE_MAX,
    JOB_OUTAGE_PAUSE_MIN, JOB_PROGRESS_MAX, JOB_RENEWAL_INTERVAL,
};
use frames::ErrorCode;
use frames::ids::{Cid, UserId};
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_core::replicas::router::accepted;

use super::Progress;
use super::timer::{Timer, backoff};

/// What this gateway knows of the lease.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct State {
    /// Grows whenever another gateway may have done jobs. Work that was found in an earlier term
    /// must be found again. A lease that merely runs out, as in an election, starts no new term.
    pub(super) term: u64,
    /// Another gateway holds the lease, so this one need not look for work.
    pub(super) is_foreign: bool,
    pub(super) is_stopping: bool,
    held_until: Option<Instant>,
}

impl State {
    pub(super) fn is_held(&self) -> bool {
        self.held_until.is_some_and(|until| Instant::now() < until)
    }

    /// Whether the work that was found in `term` must be dropped.
    pub(super) fn has_ended(&self, term: u64) -> bool {
        self.term != term || self.is_stopping
    }
}

/// What waits for the next renewal.
#[derive(Debug, Default)]
struct Pending {
    /// The kinds that have keys with work, even if those only wait for a retry: another gateway
    /// would not know their pauses.
    busy: Vec<JobKind>,
    /// The progress of attempts. Each key waits for its sender to be dropped, which bounds the list.
    progress: Vec<(Progress, oneshot::Sender<()>)>,
    /// As in `Found::passed`.
    passed: BTreeMap<JobKind, Vec<Progress>>,
    /// `passed` covers attempts, which another gateway would repeat, so it must not wait.
    is_urgent: bool,
    /// The latest success and the latest failure of each kind.
    results: Vec<JobResult>,
}

#[derive(Debug)]
pub(super) struct Lease {
    replicas: Replicas,
    /// This gateway's id as lease holder.
    holder: [u8; 16],
    state: watch::Sender<State>,
    pending: Mutex<Pending>,
    /// Signals a change of `pending`.
    changed: Notify,
    /// Signals that the other gateway may have freed the lease.
    announced: Notify,
    /// Held during a renewal, so that none overtakes the report that frees the lease. `true`: it
    /// was freed.
    is_freed: tokio::sync::Mutex<bool>,
}

/// What the task of the lease remembers between its steps.
#[derive(Default)]
struct History {
    renewed: Option<Instant>,
    /// The log has named another holder since the last renewal that succeeded.
    had_other_holder: bool,
    /// The end of another holder's lease for which this gateway has waited. It counts as past even
    /// if this gateway's wall clock is behind the leader's.
    awaited_ms: u64,
}

impl Lease {
    pub(super) fn start(replicas: Replicas) -> Arc<Self> {
        let lease = Arc::new(Self {
            replicas,
            holder: rand::random(),
            state: watch::Sender::default(),
            pending: Mutex::default(),
            changed: Notify::new(),
            announced: Notify::new(),
            is_freed: tokio::sync::Mutex::default(),
        });
        tokio::spawn(Arc::clone(&lease).run());
        lease
    }

    pub(super) fn watch(&self) -> watch::Receiver<State> {
        self.state.subscribe()
    }

    pub(super) fn has_quorum(&self) -> bool {
        self.replicas.cluster.view().quorum_leader().is_some()
    }

    pub(super) fn announce(&self) {
        self.announced.notify_one();
    }

    pub(super) fn set_busy(&self, kind: JobKind, is_busy: bool) {
        self.change(|pending| {
            pending.busy.retain(|other| *other != kind);
            pending.busy.extend(is_busy.then_some(kind));
        });
    }

    /// Returns when the progress is in the log.
    pub(super) async fn report(&self, progress: Progress) {
        let (sender, reported) = oneshot::channel();
        self.change(|pending| pending.progress.push((progress, sender)));
        let _ = reported.await;
    }

    pub(super) fn report_passed(&self, kind: JobKind, passed: Vec<Progress>, is_urgent: bool) {
        if !passed.is_empty() {
            self.change(|pending| {
                pending.passed.insert(kind, passed);
                pending.is_urgent |= is_urgent;
            });
        }
    }

    /// `error`: empty for a success. Results cause no renewal ahead of its time.
    pub(super) fn report_result(&self, kind: JobKind, error: &str) {
        let plain = error.chars().map(|c| if c.is_control() { ' ' } else { c });
        let result = JobResult {
            kind: kind.into(),
            error: plain.take(JOB_ERROR_CHARS_MAX).collect(),
        };
        let is_replaced =
            |old: &JobResult| old.kind() == kind && old.error.is_empty() == error.is_empty();
        self.change(|pending| {
            pending.results.retain(|old| !is_replaced(old));
            pending.results.push(result);
        });
    }

    pub(super) fn stop(&self) {
        self.state.send_modify(|state| state.is_stopping = true);
    }

    /// Sends the last report. If that fails, the lease runs out and some jobs are repeated.
    pub(super) async fn free(&self) {
        let mut is_freed = self.is_freed.lock().await;
        *is_freed = true;
        let is_held = self.state.borrow().is_held();
        if is_held && let Err(error) = self.submit(0).await {
            tracing::info!(%error, "cannot release the job lease, will let it expire");
        }
    }

    async fn run(self: Arc<Self>) {
        let (mut history, mut failures) = (History::default(), 0);
        while !*self.is_freed.lock().await {
            let Err(error) = self.step(&mut history).await else {
                failures = 0;
                continue;
            };
            // Normal during an election.
            tracing::debug!(%error, "cannot renew the job lease, will retry");
            let pause = backoff(failures, JOB_OUTAGE_PAUSE_MIN, JOB_OUTAGE_PAUSE_MAX);
            sleep(pause).await;
            failures += 1;
        }
    }

    /// Renews the lease once, or waits once for that of another gateway.
    async fn step(&self, history: &mut History) -> Result<(), Error> {
        let was_foreign = self.state.borrow().is_foreign;
        if !was_foreign {
            self.wait_for_work(history.renewed).await;
        }
        let is_held = self.state.borrow().is_held();
        if !is_held {
            let jobs = self.read().await?;
            let (is_other, until_ms) = (jobs.holder[..] != self.holder, jobs.lease_until_ms);
            history.had_other_holder |= is_other;
            let is_foreign = is_other && until_ms > now_ms() && until_ms != history.awaited_ms;
            if is_foreign != was_foreign {
                self.set_foreign(is_foreign);
            }
            if is_foreign {
                let end = Timer::at(until_ms.min(Timer::after(JOB_LEASE).at_ms));
                tokio::select! {
                    () = end.wait() => history.awaited_ms = until_ms,
                    () = self.announced.notified() => sleep(JOB_LEASE_READ_PAUSE).await,
                }
            }
            if is_foreign || was_foreign {
                return Ok(());
            }
        }
        self.renew(history).await
    }

    /// Reads the lease at the leader.
    async fn read(&self) -> Result<Jobs, Error> {
        let response = self.replicas.reads.query_leader(GetJobsRequest::default());
        let jobs = response.await?.ok_or_else(Error::behind)?.jobs;
        Ok(jobs.unwrap_or_default())
    }

    /// Waits until a renewal is due.
    async fn wait_for_work(&self, renewed: Option<Instant>) {
        let due = renewed.map_or_else(Instant::now, |at| at + JOB_RENEWAL_INTERVAL);
        loop {
            let has_work = {
                let pending = self.lock();
                if pending.is_urgent || !pending.progress.is_empty() {
                    return;
                }
                !(pending.busy.is_empty()
                    && pending.passed.is_empty()
                    && pending.results.is_empty())
            };
            if has_work && due <= Instant::now() {
                return;
            }
            tokio::select! {
                () = self.changed.notified() => {}
                () = sleep_until(due), if has_work => {}
            }
        }
    }

    fn set_foreign(&self, is_foreign: bool) {
        // The other gateway finds the same progress, and has newer results.
        self.change(|pending| {
            pending.passed.clear();
            pending.results.clear();
            pending.is_urgent = false;
        });
        self.state.send_modify(|state| {
            state.term += 1;
            state.is_foreign = is_foreign;
        });
    }

    async fn renew(&self, history: &mut History) -> Result<(), Error> {
        let is_freed = self.is_freed.lock().await;
        if *is_freed {
            return Ok(());
        }
        let started = Instant::now();
        if let Err(error) = self.submit(JOB_LEASE.as_millis() as u32).await {
            if error.code == ErrorCode::Forbidden {
                self.state.send_modify(|state| state.held_until = None);
            }
            return Err(error);
        }
        history.renewed = Some(started);
        self.state.send_modify(|state| {
            state.term += u64::from(std::mem::take(&mut history.had_other_holder));
            state.held_until = Some(started + JOB_LEASE);
        });
        Ok(())
    }

    /// Sends what is pending, and removes it once the log has it.
    async fn submit(&self, for_ms: u32) -> Result<(), Error> {
        let (progress, attempts, passed, results) = {
            let pending = self.lock();
            let passed = pending.passed.clone();
            let mut progress: Vec<Progress> = passed.values().flatten().copied().collect();
            let room = JOB_PROGRESS_MAX.saturating_sub(progress.len());
            let attempts = pending.progress.len().min(room);
            progress.extend(pending.progress.iter().take(attempts).map(|(one, _)| *one));
            (progress, attempts, passed, pending.results.clone())
        };
        let progress = progress
            .into_iter()
            .map(|one| JobProgress { kind: Some(one) });
        let body = command::Body::RenewLease(RenewLease {
            holder: self.holder.to_vec(),
            for_ms,
            progress: progress.collect(),
            results: results.clone(),
        });
        let router = &self.replicas.router;
        accepted(router.execute(UserId(0), Cid(Uuid::now_v7()), body).await?)?;
        let mut pending = self.lock();
        pending.progress.drain(..attempts);
        pending
            .passed
            .retain(|kind, new| passed.get(kind) != Some(new));
        pending.is_urgent &= !pending.passed.is_empty();
        pending.results.retain(|new| !results.contains(new));
        Ok(())
    }

    fn change(&self, change: impl FnOnce(&mut Pending)) {
        change(&mut self.lock());
        self.changed.notify_one();
    }

    fn lock(&self) -> MutexGuard<'_, Pending> {
        self.pending.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
