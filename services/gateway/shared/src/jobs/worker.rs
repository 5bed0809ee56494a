//! Runs the jobs of one kind: one task finds the keys that have work, and each of those has a task
//! for its attempts.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use tokio::sync::{Notify, Semaphore, watch};
use tokio::task::JoinSet;
use tokio::time::{Instant, timeout};

use crate::limits::{
    JOB_ATTEMPTS_PER_ACCOUNT_MAX, JOB_KEYS_MAX, JOB_LOG_INTERVAL, JOB_OUTAGE_PAUSE_MAX,
    JOB_OUTAGE_PAUSE_MIN, JOB_STOP_TIMEOUT,
};
use gateway_core::errors::Error;
use gateway_core::limits::shares::Shares;
use gateway_core::telemetry::metrics::{METRICS, job_name};

use super::failed_reads::FailedReads;
use super::lease::Lease;
use super::timer::{Timer, backoff};
use super::{Attempt, Kind};

/// What the tasks of a kind share.
struct Shared<K> {
    kind: Arc<K>,
    lease: Arc<Lease>,
    permits: Semaphore,
    /// Bounds how many of the permits one account holds or waits for.
    accounts: Shares,
    /// Signals that a job was done or given up.
    advanced: Notify,
    /// The last failure in the log, and its time.
    logged: Mutex<Option<(String, Instant)>>,
}

/// The term in which a key was last found.
type FoundIn = watch::Receiver<u64>;

struct Worker<K: Kind> {
    shared: Arc<Shared<K>>,
    /// The keys that have a task. The worker signals each time that it finds one again.
    keys: HashMap<K::Key, watch::Sender<u64>>,
    tasks: JoinSet<(K::Key, FoundIn)>,
    term: u64,
    /// These two are about the time since the last `find`.
    is_announced: bool,
    has_advanced: bool,
}

/// Runs until the gateway stops.
pub(super) async fn run<K: Kind>(kind: Arc<K>, lease: Arc<Lease>, announced: Arc<Notify>) {
    let mut states = lease.watch();
    let shared = Arc::new(Shared {
        kind,
        lease,
        permits: Semaphore::new(K::PACE.parallel_max),
        accounts: Shares::new(K::PACE.parallel_max, JOB_ATTEMPTS_PER_ACCOUNT_MAX),
        advanced: Notify::new(),
        logged: Mutex::default(),
    });
    let mut worker = Worker {
        shared: Arc::clone(&shared),
        keys: HashMap::new(),
        tasks: JoinSet::new(),
        term: 0,
        is_announced: false,
        has_advanced: false,
    };
    // When the next `find` may run, and when it will.
    let (mut earliest, mut next) = (Timer::after(Duration::ZERO), None);
    let (mut failures, mut reads) = (0, FailedReads::default());
    loop {
        let state = *states.borrow_and_update();
        if state.is_stopping {
            return worker.stop().await;
        }
        if state.term != worker.term {
            shared.kind.forget();
            (worker.term, worker.is_announced) = (state.term, true);
            earliest = Timer::after(Duration::ZERO);
            next = Some(earliest);
        }
        tokio::select! {
            _ = states.changed() => {}
            () = announced.notified() => (worker.is_announced, next) = (true, Some(earliest)),
            () = shared.advanced.notified() => (worker.has_advanced, next) = (true, Some(earliest)),
            Some(Ok((key, found_in))) = worker.tasks.join_next() => {
                worker.task_ended(key, found_in);
                next = Some(earliest);
            }
            () = next.unwrap_or(earliest).wait(), if next.is_some() && !state.is_foreign => {
                earliest = Timer::after(K::PACE.find_pause);
                let found = worker.find().await;
                shared.record_read(&mut reads, found.as_ref().err());
                match found {
                    Ok(next_ms) => {
                        failures = 0;
                        next = next_ms.map(|at_ms| Timer::at(at_ms.max(earliest.at_ms)));
                    }
                    Err(error) => {
                        let kind = job_name(K::KIND);
                        tracing::debug!(kind, %error, "cannot find the due jobs, will retry");
                        earliest = outage_pause(&mut failures);
                        next = Some(earliest);
                    }
                }
            }
        }
    }
}

fn outage_pause(failures: &mut u32) -> Timer {
    let pause = backoff(*failures, JOB_OUTAGE_PAUSE_MIN, JOB_OUTAGE_PAUSE_MAX);
    *failures += 1;
    Timer::after(pause)
}

impl<K: Kind> Worker<K> {
    /// Starts tasks for the keys that have work. Returns when to look again.
    async fn find(&mut self) -> Result<Option<u64>, Error> {
        let found = self.shared.kind.find(self.is_announced).await?;
        self.is_announced = false;
        let is_urgent = std::mem::take(&mut self.has_advanced);
        let lease = &self.shared.lease;
        lease.report_passed(K::KIND, found.passed, is_urgent);
        for key in found.due {
            if let Some(known) = self.keys.get(&key) {
                known.send_replace(self.term);
            } else if self.keys.len() < JOB_KEYS_MAX {
                // Further keys are found again when a task ends.
                let (sender, found_in) = watch::channel(self.term);
                self.keys.insert(key.clone(), sender);
                self.spawn(key, found_in);
            }
        }
        self.publish_keys();
        Ok(found.next_ms)
    }

    fn spawn(&mut self, key: K::Key, mut found_in: FoundIn) {
        let shared = Arc::clone(&self.shared);
        self.tasks.spawn(async move {
            shared.work(&key, &mut found_in).await;
            (key, found_in)
        });
    }

    fn task_ended(&mut self, key: K::Key, found_in: FoundIn) {
        // The key may have got new work after its last attempt had read the state.
        if found_in.has_changed().unwrap_or(false) {
            self.spawn(key, found_in);
        } else {
            self.keys.remove(&key);
            self.publish_keys();
        }
    }

    fn publish_keys(&self) {
        METRICS.set_waiting_jobs(K::KIND, self.keys.len());
        self.shared.lease.set_busy(K::KIND, !self.keys.is_empty());
    }

    /// Waits for the running attempts, and collects the progress for the last report.
    async fn stop(mut self) {
        let ended = async { while self.tasks.join_next().await.is_some() {} };
        let _ = timeout(JOB_STOP_TIMEOUT, ended).await;
        let Shared { kind, lease, .. } = &*self.shared;
        let is_held = lease.watch().borrow().is_held();
        if is_held && let Ok(found) = kind.find(false).await {
            lease.report_passed(K::KIND, found.passed, false);
        }
    }
}

impl<K: Kind> Shared<K> {
    /// Makes attempts for a key until it has no work, or its term ends.
    async fn work(&self, key: &K::Key, found_in: &mut FoundIn) {
        let (pace, mut states) = (K::PACE, self.lease.watch());
        let (mut failures, mut outages, mut reads) = (0, 0, FailedReads::default());
        loop {
            let share = match self.kind.account_of(key) {
                Some(account) => Some(self.accounts.acquire(account).await),
                None => None,
            };
            // The permit comes first, because the lease may run out during the wait for one.
            let permit = self.permits.acquire().await;
            let term = *found_in.borrow_and_update();
            let state = states.wait_for(|state| state.is_held() || state.has_ended(term));
            if !state.await.is_ok_and(|state| !state.has_ended(term)) {
                return;
            }
            let retry = backoff(failures, pace.retry_pause_min, pace.retry_pause_max);
            let retry = Timer::after(retry);
            let attempt = self.attempt(key).await;
            drop((permit, share));
            match &attempt {
                Ok(Attempt::Idle) => self.record_read(&mut reads, None),
                Ok(Attempt::Wait(_)) => {}
                // The attempt has reported its own result.
                Ok(_) => reads = FailedReads::default(),
                Err(error) => self.record_read(&mut reads, Some(error)),
            }
            if attempt.is_ok() {
                outages = 0;
            }
            let is_wait = matches!(attempt, Ok(Attempt::Wait(_)));
            let until = match attempt {
                Ok(Attempt::Idle) => return,
                Ok(Attempt::Done(progress) | Attempt::GiveUp { progress, .. }) => {
                    if let Some(progress) = progress {
                        self.lease.report(progress).await;
                    }
                    self.advanced.notify_one();
                    failures = 0;
                    continue;
                }
                Ok(Attempt::Wait(pause)) => [Timer::after(pause); 2],
                Ok(Attempt::Retry { after, .. }) => {
                    failures += 1;
                    [retry, Timer::after(after)]
                }
                Err(_) => [outage_pause(&mut outages); 2],
            };
            tokio::select! {
                _ = async { tokio::join!(until[0].wait(), until[1].wait()) } => {}
                _ = found_in.changed(), if is_wait => {}
                () = async { drop(states.wait_for(|state| state.has_ended(term)).await) } => {}
            }
        }
    }

    /// Makes one attempt, and records its result for operators and admins.
    async fn attempt(&self, key: &K::Key) -> Result<Attempt, Error> {
        let (kind, limit) = (job_name(K::KIND), K::PACE.timeout);
        let attempt = timeout(limit, self.kind.attempt(key)).await;
        let attempt = attempt.unwrap_or_else(|_| {
            Ok(Attempt::Retry {
                error: format!("The attempt did not finish within {} s.", limit.as_secs()),
                after: Duration::ZERO,
            })
        });
        let (result, error) = match &attempt {
            Ok(Attempt::Idle | Attempt::Wait(_)) => return attempt,
            Ok(Attempt::Done(_)) => ("done", ""),
            Ok(Attempt::Retry { error, .. }) => ("retried", error.as_str()),
            Ok(Attempt::GiveUp { error, .. }) => ("given_up", error.as_str()),
            Err(error) => {
                tracing::debug!(kind, %error, "cannot prepare a job, will retry");
                return attempt;
            }
        };
        METRICS.job_attempted(K::KIND, result);
        self.lease.report_result(K::KIND, error);
        if !error.is_empty() && self.is_worth_logging(error) {
            tracing::warn!(kind, result, error, "a job failed");
        }
        attempt
    }

    fn record_read(&self, reads: &mut FailedReads, error: Option<&Error>) {
        if let Some(error) = reads.record(error, self.lease.has_quorum()) {
            self.lease.report_result(K::KIND, &error);
            if !error.is_empty() && self.is_worth_logging(&error) {
                tracing::warn!(kind = job_name(K::KIND), error, "a job failed");
            }
        }
    }

    /// One outage fails thousands of jobs with the same error.
    fn is_worth_logging(&self, error: &str) -> bool {
        let mut logged = self.logged.lock().unwrap_or_else(PoisonError::into_inner);
        let is_repeated = logged
            .as_ref()
            .is_some_and(|(last, at)| last == error && at.elapsed() < JOB_LOG_INTERVAL);
        if !is_repeated {
            *logged = Some((error.to_owned(), Instant::now()));
        }
        !is_repeated
    }
}
