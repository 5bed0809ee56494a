//! Holds an account to its rate limit, and tells admins what a bot does wrong.
//!
//! Must hold: a bot that floods occupies a bounded number of requests, and causes a bounded number of reports.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::time::Duration;

use proto::v1::record_bot::Step;
use proto::v1::{BotTrouble, bot_trouble};
use tokio::time::{Instant, sleep, timeout};

use super::actor::Actor;
use super::failure::Failure;
use crate::limits::{REPORT_INTERVAL, REPORTS_PER_BOT_MAX, TURN_WAIT_MAX, WAITING_CALLS_MAX};
use frames::ids::UserId;
use gateway_core::errors::Error;
use gateway_core::limits::HTTP_RETRY_MS;

/// The calls of an account that wait. Tokio's mutex is fair, so they keep their order.
type Line = tokio::sync::Mutex<()>;

#[derive(Default)]
pub(super) struct Pace {
    lines: Mutex<HashMap<UserId, Weak<Line>>>,
    /// What was reported of each bot, and when.
    reports: Mutex<HashMap<UserId, Vec<(Step, Instant)>>>,
}

impl Pace {
    fn has_line(&self, user: UserId) -> bool {
        let lines = self.lines.lock().unwrap_or_else(PoisonError::into_inner);
        lines.get(&user).is_some_and(|line| line.strong_count() > 0)
    }

    /// `None`: the line is full.
    fn join(&self, user: UserId) -> Option<Arc<Line>> {
        let mut lines = self.lines.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(line) = lines.get(&user).and_then(Weak::upgrade) {
            return (Arc::strong_count(&line) <= WAITING_CALLS_MAX).then_some(line);
        }
        lines.retain(|_, line| line.strong_count() > 0);
        let line = Arc::default();
        lines.insert(user, Arc::downgrade(&line));
        Some(line)
    }

    fn is_report_due(&self, bot: UserId, report: &Step, now: Instant) -> bool {
        let mut reports = self.reports.lock().unwrap_or_else(PoisonError::into_inner);
        let recent = reports.entry(bot).or_default();
        recent.retain(|(_, at)| now < *at + REPORT_INTERVAL);
        let is_known = recent.iter().any(|(known, _)| known == report);
        let is_due = !is_known && recent.len() < REPORTS_PER_BOT_MAX;
        if is_due {
            recent.push((report.clone(), now));
        }
        is_due
    }
}

impl Actor {
    /// Waits until the account may write. A burst waits, because one SDK loses a call that is refused.
    pub(super) async fn take_turn(&self) -> Result<(), Failure> {
        // Concurrent calls within the limit must not fill the line while they wait for its lock.
        let limiter = &self.slack.replicas.router.writes;
        if !self.slack.pace.has_line(self.id) && limiter.admit(self.id).is_ok() {
            return Ok(());
        }
        if let Some(line) = self.slack.pace.join(self.id) {
            let turn = async {
                let _first = line.lock().await;
                while let Err(error) = limiter.admit(self.id) {
                    let wait_ms = error.retry_ms.unwrap_or(HTTP_RETRY_MS).max(1);
                    sleep(Duration::from_millis(wait_ms.into())).await;
                }
            };
            if timeout(TURN_WAIT_MAX, turn).await.is_ok() {
                return Ok(());
            }
        }
        self.report_trouble(bot_trouble::Kind::Floods);
        let rate = self.slack.config.sends_per_second;
        let message =
            format!("an account can make {rate} write calls per second: send fewer calls at once");
        Err(Error::rate_limited(message, HTTP_RETRY_MS).into())
    }

    pub(super) fn report_trouble(&self, kind: bot_trouble::Kind) {
        let (kind, at_ms) = (kind.into(), 0);
        drop(self.report(Step::Trouble(BotTrouble { kind, at_ms })));
    }

    /// Records something for admins, unless that was done recently. It goes on without the returned task.
    pub(super) fn report(&self, report: Step) -> Option<tokio::task::JoinHandle<()>> {
        let is_due = self.is_bot
            && self
                .slack
                .pace
                .is_report_due(self.id, &report, Instant::now());
        let actor = self.clone();
        is_due.then(|| {
            tokio::spawn(async move {
                tracing::info!(bot = %actor.id, ?report, "a bot has a problem: see Bots and tokens");
                if let Err(failure) = actor.record(report).await {
                    tracing::info!(bot = %actor.id, ?failure, "cannot record a bot's problem");
                }
            })
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bounds_the_line_of_each_account() {
        let pace = Pace::default();
        let mut waiting: Vec<_> = std::iter::from_fn(|| pace.join(UserId(1)))
            .take(100)
            .collect();
        assert_eq!(waiting.len(), WAITING_CALLS_MAX);
        assert!(pace.join(UserId(2)).is_some());
        waiting.pop();
        assert!(pace.join(UserId(1)).is_some());
        assert!(pace.has_line(UserId(1)) && !pace.has_line(UserId(2)));
    }

    #[test]
    fn bounds_the_reports_of_each_bot() {
        let (pace, now) = (Pace::default(), Instant::now());
        let is_due = |bot, number: usize, at| {
            pace.is_report_due(UserId(bot), &Step::UnknownMethod(number.to_string()), at)
        };
        let due = (0..1000).filter(|number| is_due(1, number / 2, now));
        assert_eq!(due.count(), REPORTS_PER_BOT_MAX);
        assert!(is_due(2, 0, now));
        assert!(is_due(1, 0, now + REPORT_INTERVAL));
    }
}
