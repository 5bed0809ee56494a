//! Checks the cluster regularly, and remembers how long each problem has lasted.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use ops::shutdown::Token;
use tokio::sync::Mutex;
use tokio::time::{Instant, sleep};

use super::announce::Announcer;
use super::check::{Checker, Findings};
use crate::limits::{PROBLEM_CHECK_INTERVAL_MAX, PROBLEM_CHECK_INTERVAL_MIN};
use frames::{Problem, ProblemLevel};
use gateway_config::Options;
use gateway_core::replicas::Replicas;
use gateway_shared::mailer::Mailer;

/// Clones share everything.
#[derive(Clone, Debug)]
pub struct Watch(Arc<Shared>);

#[derive(Debug)]
struct Shared {
    checker: Checker,
    replicas: Replicas,
    /// The latest check, and when it ended. It is locked while a check runs.
    latest: Mutex<Option<(Instant, Arc<Findings>)>>,
    is_failing: AtomicBool,
}

impl Watch {
    /// `program` is the `chatterbox` binary, if this process runs it.
    pub fn start(
        program: Option<PathBuf>,
        options: &Options,
        replicas: &Replicas,
        mailer: Option<Mailer>,
        stopping: &Token,
    ) -> Self {
        let can_check = program.is_some();
        let watch = Self(Arc::new(Shared {
            checker: Checker::new(program, options),
            replicas: replicas.clone(),
            latest: Mutex::default(),
            is_failing: AtomicBool::new(false),
        }));
        let delay = Duration::from_secs(options.problem_after_seconds.into());
        let announcer = Announcer::new(replicas.clone(), mailer, options.name.clone());
        let running = watch.clone().run(delay, announcer);
        if can_check {
            tokio::spawn(stopping.clone().run_until_cancelled_owned(running));
        }
        watch
    }

    pub(super) async fn current(&self) -> Vec<Problem> {
        self.check().await.problems.clone()
    }

    /// Whether there is an outage, or a warning that has lasted.
    pub(super) fn is_failing(&self) -> bool {
        // The gateway knows of an outage before the next check.
        let view = self.0.replicas.cluster.view();
        view.lasting_send_problem().is_some() || self.0.is_failing.load(Ordering::Relaxed)
    }

    async fn check(&self) -> Arc<Findings> {
        let mut latest = self.0.latest.lock().await;
        match &*latest {
            Some((at, findings)) if at.elapsed() < PROBLEM_CHECK_INTERVAL_MIN => {
                Arc::clone(findings)
            }
            _ => {
                let findings = Arc::new(self.0.checker.run().await);
                *latest = Some((Instant::now(), Arc::clone(&findings)));
                findings
            }
        }
    }

    async fn run(self, delay: Duration, mut announcer: Announcer) {
        let interval = (delay / 5).clamp(PROBLEM_CHECK_INTERVAL_MIN, PROBLEM_CHECK_INTERVAL_MAX);
        let mut history = History::default();
        announcer.prepare().await;
        loop {
            sleep(interval).await;
            let findings = self.check().await;
            history.add(&findings, Instant::now());
            let lasting = history.lasting(&findings, delay, Instant::now());
            // After a restart, the problems that the owners know of need not last again.
            let fails = |one: &Problem| match one.level {
                ProblemLevel::Outage => true,
                ProblemLevel::Warning => lasting.contains(&one) || announcer.knows(&one.id),
                ProblemLevel::Risk => false,
            };
            let is_failing = findings.problems.iter().any(fails);
            self.0.is_failing.store(is_failing, Ordering::Relaxed);
            announcer
                .update(&findings, &lasting, |id| history.has_ended(id))
                .await;
        }
    }
}

/// A problem ends when this many complete checks in a row lack it, so that one that comes and goes is told once.
const CHECKS_TO_END: u64 = 2;

#[derive(Debug, Default)]
struct History {
    complete_checks: u64,
    /// By id: when the problem began, and `complete_checks` when it was last seen.
    seen: BTreeMap<String, (Instant, u64)>,
}

impl History {
    fn add(&mut self, findings: &Findings, now: Instant) {
        self.complete_checks += u64::from(findings.is_complete);
        for problem in &findings.problems {
            self.seen.entry(problem.id.clone()).or_insert((now, 0)).1 = self.complete_checks;
        }
        self.seen
            .retain(|_, (_, last)| self.complete_checks < *last + CHECKS_TO_END);
    }

    fn lasting<'a>(
        &self,
        findings: &'a Findings,
        delay: Duration,
        now: Instant,
    ) -> Vec<&'a Problem> {
        let has_lasted = |problem: &&Problem| {
            let needed = match problem.level {
                ProblemLevel::Outage => delay / 5,
                ProblemLevel::Warning => delay,
                ProblemLevel::Risk => delay * 12,
            };
            self.seen
                .get(&problem.id)
                .is_some_and(|(since, _)| now - *since >= needed)
        };
        findings.problems.iter().filter(has_lasted).collect()
    }

    fn has_ended(&self, id: &str) -> bool {
        self.complete_checks >= CHECKS_TO_END && !self.seen.contains_key(id)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn findings(ids: &[&str], is_complete: bool) -> Findings {
        let problem = |id: &&str| Problem {
            id: (*id).to_owned(),
            level: ProblemLevel::Warning,
            message: String::new(),
            remedy: String::new(),
        };
        let problems = ids.iter().map(problem).collect();
        Findings {
            problems,
            is_complete,
            rank: 0,
        }
    }

    #[test]
    fn a_problem_lasts_through_a_gap_and_does_not_end_without_a_quorum() {
        let (mut history, start, minute) =
            (History::default(), Instant::now(), Duration::from_mins(1));
        let (with, without) = (findings(&["disk"], true), findings(&[], true));
        assert!(!history.has_ended("disk"), "nothing is known after a start");
        history.add(&with, start);
        assert!(history.lasting(&with, minute, start).is_empty());
        history.add(&without, start);
        history.add(&with, start + minute);
        assert_eq!(history.lasting(&with, minute, start + minute).len(), 1);
        for _ in 0..5 {
            history.add(&findings(&[], false), start + minute);
        }
        history.add(&without, start + minute);
        assert!(!history.has_ended("disk"));
        history.add(&without, start + minute);
        assert!(history.has_ended("disk"));
    }
}
