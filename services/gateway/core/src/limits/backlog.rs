//! Rejects at once the commands that could not be answered in time.
//!
//! While commands take longer than [`TARGET_DELAY`], the limit on pending commands is the number that the cluster
//! has recently served in that time. Above the limit, the accounts that have asked for the least work go first: an
//! average one is admitted up to 1.5 times the limit, and a quiet one up to [`QUIET_SHARE_MAX`] times.
//!
//! Must hold: a pause, such as an election, rejects nothing. Its commands are late, but they finish together, and a
//! limit begins only after late commands have kept finishing for [`LATE_FOR`].

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use tokio::time::{Duration, Instant};

use crate::limits::overload::{
    COMMAND_COST_FIRST, COMMAND_COST_MIN, LATE_FOR, LIMIT_KEPT_FOR, LIMIT_MIN, QUIET_SHARE_MAX,
    TARGET_DELAY, THROUGHPUT_HALF_LIVES, TYPICAL_SAMPLES,
};
use crate::limits::usage::{Recent, Usages};
use frames::ids::UserId;

/// Clones share the state.
#[derive(Clone, Debug)]
pub(crate) struct Backlog(Arc<Mutex<State>>);

#[derive(Debug)]
struct State {
    pending: usize,
    /// When the commands were answered whose events may still wait in the gateway's queues.
    leaving: VecDeque<Instant>,
    served: [Recent; 2],
    /// The first and the last of the late commands that have finished in a row.
    late: Option<(Instant, Instant)>,
    overload: Option<Overload>,
}

#[derive(Debug)]
struct Overload {
    /// When it ends, unless another command is late.
    until: Instant,
    usages: Usages<UserId>,
    /// Moving averages over the commands: of their costs, and of the usages of their accounts.
    typical_cost: f64,
    typical_usage: f64,
}

/// Counts a command as pending until it is dropped.
#[derive(Debug)]
pub(crate) struct Ticket {
    state: Arc<Mutex<State>>,
    since: Instant,
}

impl Default for Backlog {
    fn default() -> Self {
        Self(Arc::new(Mutex::new(State {
            pending: 0,
            leaving: VecDeque::new(),
            served: THROUGHPUT_HALF_LIVES.map(|half_life| Recent::new(half_life, Instant::now())),
            late: None,
            overload: None,
        })))
    }
}

impl Backlog {
    /// `recipients` counts the sockets that would get the command's event, if that is known. `queued` is
    /// as in [`Ticket::served`].
    pub(crate) fn admits(
        &self,
        user: UserId,
        queued: impl FnOnce() -> Duration,
        recipients: impl FnOnce() -> Option<usize>,
    ) -> bool {
        if lock(&self.0).overload.is_none() {
            return true;
        }
        let queued = queued();
        let cost = recipients().map(|count| count.max(COMMAND_COST_MIN) as f64);
        let (mut state, now) = (lock(&self.0), Instant::now());
        state.overload.take_if(|overload| overload.until < now);
        state.forget_left(queued, now);
        let load = state.count() as f64 / state.limit();
        let overload = state.overload.as_mut();
        overload.is_none_or(|overload| load < overload.share(user, cost, now))
    }

    pub(crate) fn enter(&self) -> Ticket {
        lock(&self.0).pending += 1;
        Ticket {
            state: Arc::clone(&self.0),
            since: Instant::now(),
        }
    }
}

impl Ticket {
    /// Reports the command's delay. `queued` is the current wait in the gateway's task queues. The command counts
    /// as pending until it is older than that wait, so the limit also works when those queues are the bottleneck.
    ///
    /// A timeout during an outage is not reported, because it says nothing about the load.
    pub(crate) fn served(self, queued: Duration) {
        let (mut state, now) = (lock(&self.state), Instant::now());
        state.leaving.push_back(now);
        state.forget_left(queued, now);
        state.learn(now - self.since + queued, now);
    }
}

impl Drop for Ticket {
    fn drop(&mut self) {
        lock(&self.state).pending -= 1;
    }
}

impl State {
    fn forget_left(&mut self, queued: Duration, now: Instant) {
        let left = self.leaving.partition_point(|at| now - *at >= queued);
        self.leaving.drain(..left);
    }

    fn count(&self) -> usize {
        self.pending + self.leaving.len()
    }

    fn limit(&self) -> f64 {
        let fitting = self.served.iter().map(|served| served.per(TARGET_DELAY));
        fitting.fold(LIMIT_MIN, f64::max)
    }

    fn learn(&mut self, delay: Duration, now: Instant) {
        for served in &mut self.served {
            served.add(1.0, now);
        }
        if delay <= TARGET_DELAY {
            self.late = None;
            return;
        }
        let run = self.late.filter(|(_, last)| now - *last < LATE_FOR);
        let since = run.map_or(now, |(first, _)| first);
        self.late = Some((since, now));
        let until = now + LIMIT_KEPT_FOR;
        if let Some(overload) = &mut self.overload {
            overload.until = until;
        } else if now - since >= LATE_FOR {
            self.overload = Some(Overload {
                until,
                usages: Usages::default(),
                typical_cost: COMMAND_COST_FIRST,
                typical_usage: COMMAND_COST_FIRST,
            });
        }
    }
}

impl Overload {
    /// The multiple of the limit up to which this command is admitted.
    fn share(&mut self, user: UserId, cost: Option<f64>, now: Instant) -> f64 {
        let cost = cost.unwrap_or(self.typical_cost);
        let usage = self.usages.charge(user, cost, now);
        self.typical_cost += (cost - self.typical_cost) / TYPICAL_SAMPLES;
        self.typical_usage += (usage - self.typical_usage) / TYPICAL_SAMPLES;
        (1.0 + (self.typical_usage / usage).powi(2) / 2.0).min(QUIET_SHARE_MAX)
    }
}

fn lock(state: &Mutex<State>) -> MutexGuard<'_, State> {
    state.lock().unwrap_or_else(PoisonError::into_inner)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn admits(backlog: &Backlog, pending: usize, user: u64, recipients: usize) -> bool {
        lock(&backlog.0).pending = pending;
        backlog.admits(UserId(user), Duration::default, || Some(recipients))
    }

    /// Late commands finish during `span`, `fitting` of them in each `TARGET_DELAY`.
    fn late(fitting: u32, span: Duration) -> Backlog {
        let (backlog, step) = (Backlog::default(), TARGET_DELAY / fitting);
        let start = Instant::now() + Duration::from_secs(3600);
        for turn in (0..).take_while(|turn| step * *turn <= span) {
            lock(&backlog.0).learn(3 * TARGET_DELAY, start + step * turn);
        }
        backlog
    }

    /// 1,000 commands fit, and a crowd has written to large rooms.
    fn overloaded() -> Backlog {
        let backlog = late(1000, 10 * THROUGHPUT_HALF_LIVES[0]);
        for turn in 0..2000 {
            assert!(admits(&backlog, 900, 100 + turn % 200, 100));
        }
        backlog
    }

    #[test]
    fn rejects_nothing_after_a_pause() {
        assert!(admits(&late(1000, LATE_FOR / 2), 10_000, 1, 100));
    }

    #[test]
    fn keeps_admitting_a_small_team_on_a_slow_disk() {
        let backlog = late(4, 10 * LATE_FOR);
        assert!(admits(&backlog, 100, 1, 100));
        assert!(!admits(&backlog, 1000, 1, 100));
    }

    #[test]
    fn admits_a_quiet_account_before_the_crowd() {
        let backlog = overloaded();
        assert!(admits(&backlog, 1200, 100, 100));
        assert!(!admits(&backlog, 1700, 101, 100));
        assert!(admits(&backlog, 1700, 1, 100), "a first message");
        assert!(
            (0..10).all(|_| admits(&backlog, 1700, 2, 2)),
            "a direct conversation"
        );
        assert!(!admits(&backlog, 7000, 3, 2));
    }

    #[test]
    fn admits_everything_once_commands_are_quick_again() {
        let backlog = overloaded();
        assert!(!admits(&backlog, 10_000, 100, 100));
        lock(&backlog.0).overload.as_mut().unwrap().until = Instant::now() - LATE_FOR;
        assert!(admits(&backlog, 10_000, 100, 100));
    }

    #[test]
    fn counts_a_command_until_its_event_has_left_the_queues() {
        let backlog = Backlog::default();
        backlog.enter().served(Duration::ZERO);
        backlog.enter().served(Duration::from_secs(3600));
        assert_eq!(lock(&backlog.0).count(), 1);
        assert!(lock(&backlog.0).late.is_some());
    }
}
