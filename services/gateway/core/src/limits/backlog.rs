//! Rejects at once the commands that could not be answered in time.
//!
//! The limit on pending commands follows their delay. If a command with 3,000 others ahead of it took three times
//! [`TARGET_DELAY`], then 1,000 fit. Above the limit, the accounts that have asked for the least work go first:
//! an average one is admitted up to 1.5 times the limit, and a quiet one up to [`QUIET_SHARE_MAX`] times.
//!
//! Must hold: a pause, such as an election, rejects nothing. Its commands are late, but they finish together, and a
//! limit begins only after late commands have kept finishing for [`LATE_FOR`].

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use tokio::time::{Duration, Instant};

use crate::limits::overload::{
    COMMAND_COST, LATE_FOR, LIMIT_KEPT_FOR, LIMIT_MIN, QUIET_SHARE_MAX, TARGET_DELAY,
    TYPICAL_SAMPLES, USAGE_HALF_LIFE,
};
use crate::limits::prune;
use frames::ids::UserId;

/// Clones share the state.
#[derive(Clone, Debug, Default)]
pub(crate) struct Backlog(Arc<Mutex<State>>);

#[derive(Debug, Default)]
struct State {
    pending: usize,
    /// The first and the last of the late commands that have finished in a row.
    late: Option<(Instant, Instant)>,
    overload: Option<Overload>,
}

#[derive(Debug)]
struct Overload {
    limit: f64,
    /// When it ends, unless another command is late.
    until: Instant,
    /// The work that each account has recently asked for, admitted or not.
    usages: HashMap<UserId, Usage>,
    /// Moving averages over the commands: of their costs, and of the usages of their accounts.
    typical_cost: f64,
    typical_usage: f64,
}

#[derive(Debug)]
struct Usage {
    cost: f64,
    at: Instant,
}

/// Counts a command as pending until it is dropped.
#[derive(Debug)]
pub(crate) struct Ticket {
    state: Arc<Mutex<State>>,
    ahead: usize,
    since: Instant,
}

impl Backlog {
    /// Whether to admit a command. `recipients` counts the sockets that would get its event, if that is known.
    pub(crate) fn admits(&self, user: UserId, recipients: impl FnOnce() -> Option<usize>) -> bool {
        if lock(&self.0).overload.is_none() {
            return true;
        }
        let cost = recipients().map(|count| COMMAND_COST + count as f64);
        let (mut state, now) = (lock(&self.0), Instant::now());
        state.overload.take_if(|overload| overload.until < now);
        let pending = state.pending;
        let overload = state.overload.as_mut();
        overload.is_none_or(|overload| overload.admit(user, cost, pending, now))
    }

    pub(crate) fn enter(&self) -> Ticket {
        let mut state = lock(&self.0);
        state.pending += 1;
        Ticket {
            state: Arc::clone(&self.0),
            ahead: state.pending,
            since: Instant::now(),
        }
    }
}

impl Ticket {
    /// Reports the command's delay. A timeout during an outage is not reported, because it says nothing about the load.
    pub(crate) fn served(self) {
        let now = Instant::now();
        lock(&self.state).learn(self.ahead, now - self.since, now);
    }
}

impl Drop for Ticket {
    fn drop(&mut self) {
        lock(&self.state).pending -= 1;
    }
}

impl State {
    fn learn(&mut self, ahead: usize, delay: Duration, now: Instant) {
        let fitting = ahead as f64 * TARGET_DELAY.div_duration_f64(delay);
        if delay <= TARGET_DELAY {
            self.late = None;
            if let Some(overload) = &mut self.overload {
                overload.limit = overload.limit.max(fitting);
            }
            return;
        }
        let run = self.late.filter(|(_, last)| now - *last < LATE_FOR);
        let since = run.map_or(now, |(first, _)| first);
        self.late = Some((since, now));
        let (limit, until) = (fitting.max(LIMIT_MIN), now + LIMIT_KEPT_FOR);
        if let Some(overload) = &mut self.overload {
            (overload.limit, overload.until) = (limit, until);
        } else if now - since >= LATE_FOR {
            self.overload = Some(Overload {
                limit,
                until,
                usages: HashMap::new(),
                typical_cost: COMMAND_COST,
                typical_usage: 0.0,
            });
        }
    }
}

impl Overload {
    fn admit(&mut self, user: UserId, cost: Option<f64>, pending: usize, now: Instant) -> bool {
        let cost = cost.unwrap_or(self.typical_cost);
        prune(&mut self.usages, |one| one.decayed(now) >= 1.0);
        let usage = cost + self.usages.get(&user).map_or(0.0, |one| one.decayed(now));
        self.typical_cost += (cost - self.typical_cost) / TYPICAL_SAMPLES;
        self.typical_usage += (usage - self.typical_usage) / TYPICAL_SAMPLES;
        self.usages.insert(
            user,
            Usage {
                cost: usage,
                at: now,
            },
        );
        let share = 1.0 + self.typical_usage / usage / 2.0;
        (pending as f64) < self.limit * share.min(QUIET_SHARE_MAX)
    }
}

impl Usage {
    fn decayed(&self, now: Instant) -> f64 {
        self.cost * (-(now - self.at).div_duration_f64(USAGE_HALF_LIFE)).exp2()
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
        backlog.admits(UserId(user), || Some(recipients))
    }

    /// Requests with `ahead` others before them finish during `span`, each three times as late as the target.
    fn late(ahead: usize, span: Duration) -> Backlog {
        let (backlog, start) = (
            Backlog::default(),
            Instant::now() + Duration::from_secs(3600),
        );
        for tenth in 0..=10 {
            lock(&backlog.0).learn(ahead, 3 * TARGET_DELAY, start + span * tenth / 10);
        }
        backlog
    }

    /// 1,000 commands fit, and a crowd has written to large rooms.
    fn overloaded() -> Backlog {
        let backlog = late(3000, LATE_FOR);
        for turn in 0..2000 {
            assert!(admits(&backlog, 900, 100 + turn % 200, 100));
        }
        backlog
    }

    #[test]
    fn rejects_nothing_after_a_pause() {
        assert!(admits(&late(3000, LATE_FOR / 2), 10_000, 1, 100));
    }

    #[test]
    fn keeps_admitting_a_small_team_on_a_slow_disk() {
        assert!(admits(&late(1, LATE_FOR), 100, 1, 100));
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
        assert!(!admits(&backlog, 4001, 3, 2));
    }

    #[test]
    fn raises_the_limit_when_commands_are_quick_again() {
        let backlog = overloaded();
        lock(&backlog.0).learn(1000, TARGET_DELAY / 4, Instant::now());
        assert!(admits(&backlog, 3000, 100, 100));
        assert!(!admits(&backlog, 10_000, 100, 100));
        lock(&backlog.0).overload.as_mut().unwrap().until = Instant::now() - LATE_FOR;
        assert!(admits(&backlog, 10_000, 100, 100));
    }
}
