//! Injects the scheduled faults as far as the cluster tolerates them, and ends them again.
//!
//! In: steps drawn from the seed, and the newest view of the cluster. Out: operations on an
//! [`Environment`], and a fault in the record for each step. Must hold: at most a minority is
//! broken at once, unless the kind requires more; every fault ends; a step that is not possible
//! within [`STEP_TIMEOUT`] is skipped with a reason.

mod finish;
mod heal;
mod install;
mod partition;
mod restart;
mod storm;
mod tolerance;

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use anyhow::Result;
use checker::Outage;
use tokio::sync::watch;
use tokio::time::{Instant, sleep};

use crate::clock::RunStart;
use crate::environment::{Environment, Impairment, Link, Name};
use crate::limits::{POLL_INTERVAL, STEP_TIMEOUT};
use crate::progress::RunLog;
use crate::record::{Fault, Outcome, Violation};
use crate::schedule::Step;
use crate::soak::Soak;
use crate::watch::{View, Watched};

/// How a fault ends.
#[derive(Clone, PartialEq, Eq, Debug)]
enum End {
    /// Its targets are started.
    Start,
    /// Its targets are started, and have to recover: see `Recovered`.
    Recover,
    /// Its targets have recovered. Those that have not within a time limit get a new disk.
    Recovered,
    /// Its targets are resumed.
    Resume,
    /// Its links are restored.
    Network,
    /// The disks of its targets are freed.
    FreeDisk,
    /// The clocks of its targets are set right.
    Clock,
    /// The evicted pods run again.
    Drain,
    /// This node was removed from the voters, or the time limit has passed.
    Replaced { node: u64, was_voter: bool },
    /// It had already ended when the step returned.
    Nothing,
}

#[derive(Debug)]
struct Active {
    fault: Fault,
    /// The processes that it breaks.
    targets: BTreeSet<Name>,
    until: Instant,
    end: End,
    cut: BTreeSet<Link>,
    impairment: Impairment,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct LeaderKill {
    /// When the kill was requested.
    pub at_ms: u64,
    /// When the process was dead: a container engine may take a while.
    pub dead_ms: u64,
}

/// The results of the nemesis.
#[derive(Debug, Default)]
pub struct Done {
    /// All steps in the order in which they ended.
    pub faults: Vec<Fault>,
    /// Unexpected behaviour of processes.
    pub violations: Vec<Violation>,
    /// Times in which a majority was certainly dead.
    pub outages: Vec<Outage>,
    /// Kills of the leader while a quorum was left.
    pub leader_kills: Vec<LeaderKill>,
    /// Nodes that lost their disk for good and were replaced.
    pub replaced: u32,
    /// The voters among them.
    pub voters_replaced: u32,
    /// Processes that a fault has killed.
    pub killed: usize,
}

#[derive(Debug)]
pub struct Nemesis<G> {
    environment: G,
    watched: Watched,
    start: RunStart,
    /// The number of voters at the start.
    target_voters: usize,
    steps: VecDeque<Step>,
    storm: storm::Storm,
    soak: Soak,
    /// Since when the first step has been waiting.
    waiting: Option<Instant>,
    active: Vec<Active>,
    /// Replicas whose fault has just ended: the view may be older than that.
    settling: Vec<(Instant, Name)>,
    /// How often each process ended unexpectedly.
    exits: BTreeMap<Name, u32>,
    /// Replicas with damaged files or a power loss: they may refuse their disks.
    suspect_disks: BTreeSet<Name>,
    /// Nodes that refused their disks.
    refused: BTreeSet<u64>,
    current: watch::Sender<Vec<String>>,
    log: RunLog,
    done: Done,
}

impl<G: Environment> Nemesis<G> {
    /// Expects a healthy cluster. The active faults are published to `current`.
    pub fn new(
        environment: G,
        watched: Watched,
        start: RunStart,
        steps: Vec<Step>,
        current: watch::Sender<Vec<String>>,
        log: RunLog,
    ) -> Self {
        let target_voters = watched.view.borrow().voters.len();
        Self {
            environment,
            watched,
            start,
            target_voters,
            steps: steps.into(),
            waiting: None,
            active: Vec::new(),
            settling: Vec::new(),
            exits: BTreeMap::new(),
            storm: storm::Storm::default(),
            soak: Soak::default(),
            suspect_disks: BTreeSet::new(),
            refused: BTreeSet::new(),
            current,
            log,
            done: Done::default(),
        }
    }

    #[must_use]
    pub fn with_soak(self, soak: Soak) -> Self {
        Self { soak, ..self }
    }

    /// Injects faults until `end_ms`. Fails if the environment cannot carry out a necessary
    /// operation.
    pub async fn run(&mut self, end_ms: u64) -> Result<()> {
        let spare_until_ms = self.start.ms().saturating_add(self.soak.spare_ms);
        while self.start.ms() < end_ms {
            if self.start.ms() >= spare_until_ms {
                self.soak.spare.clear();
            }
            // Over hours, damage that is found late would put one replica after another in quarantine.
            if self.soak.attached && self.under_fault().is_empty() {
                self.replace_refused_disks().await?;
            }
            self.finish_due().await?;
            self.restart_exited().await?;
            self.next_step().await?;
            sleep(POLL_INTERVAL).await;
        }
        for step in std::mem::take(&mut self.steps) {
            self.skip(&step, "the load had ended".to_owned());
        }
        Ok(())
    }

    /// The environment and the results, after the end of the run.
    pub fn into_parts(mut self) -> (G, Done) {
        self.done.faults.sort_by_key(|fault| fault.from_ms);
        (self.environment, self.done)
    }

    fn view(&self) -> View {
        self.watched.view.borrow().clone()
    }

    /// Installs the next step if it is due and the cluster tolerates it.
    async fn next_step(&mut self) -> Result<()> {
        let Some(step) = self.steps.front().copied() else {
            return Ok(());
        };
        let now = Instant::now();
        let due = self.start.at(step.at_ms);
        if now < due {
            return Ok(());
        }
        // Steps wait for each other, but each has its own timeout.
        let since = *self.waiting.get_or_insert(now);
        let (reason, is_permanent) = match self.obstacle(&step) {
            Some(obstacle) => obstacle,
            None => match self.install(&step).await? {
                None => {
                    self.steps.pop_front();
                    self.waiting = None;
                    return Ok(());
                }
                Some(reason) => (reason, false),
            },
        };
        if is_permanent || now > since + STEP_TIMEOUT {
            self.steps.pop_front();
            self.waiting = None;
            self.skip(&step, reason);
        }
        Ok(())
    }

    /// Why a step cannot begin yet, and whether this is permanent.
    fn obstacle(&self, step: &Step) -> Option<(String, bool)> {
        if let Some(reason) = self.environment.unsupported(step.kind) {
            return Some((reason, true));
        }
        let requirement = tolerance::requirement(step.kind);
        let faults = self.active.len();
        let reason = tolerance::must_wait(requirement, &self.view(), &self.under_fault(), faults);
        reason.map(|reason| (reason, false))
    }

    fn skip(&mut self, step: &Step, reason: String) {
        let now = self.start.ms();
        self.log
            .line(&format!("skipped   {:<18} {reason}", step.kind.name()));
        self.done.faults.push(Fault {
            kind: step.kind.name().to_owned(),
            target: String::new(),
            from_ms: now,
            to_ms: now,
            outcome: Outcome::Skipped,
            words: reason,
        });
    }

    /// Replicas with an active fault, or one that has just ended.
    fn under_fault(&self) -> BTreeSet<Name> {
        let now = Instant::now();
        let active = self.active.iter().flat_map(|active| active.targets.clone());
        let settling = self.settling.iter().filter(|(until, _)| *until > now);
        active
            .chain(settling.map(|(_, name)| name.clone()))
            .collect()
    }

    /// Publishes the active faults, and the one that is being installed, which may take a while.
    fn publish_current(&self, beginning: Option<String>) {
        let words = |active: &Active| format!("{} {}", active.fault.kind, active.fault.target);
        let all = self.active.iter().map(words).chain(beginning);
        let all = all.map(|words| words.trim_end().to_owned()).collect();
        self.current.send_replace(all);
    }

    /// Applies the combined network conditions of all active faults.
    async fn set_network(&mut self) -> Result<()> {
        let mut cut = BTreeSet::new();
        let mut impairment = Impairment::default();
        for active in &self.active {
            cut.extend(active.cut.iter().cloned());
            let worse = active.impairment;
            impairment.delay_ms = impairment.delay_ms.max(worse.delay_ms);
            impairment.jitter_ms = impairment.jitter_ms.max(worse.jitter_ms);
            impairment.lost_per_mille = impairment.lost_per_mille.max(worse.lost_per_mille);
            impairment.broken_per_100k = impairment.broken_per_100k.max(worse.broken_per_100k);
        }
        self.environment.set_network(&cut, impairment).await
    }

    /// Informs the watcher which replicas to poll.
    fn update_endpoints(&self) {
        self.watched
            .endpoints
            .send_replace(self.environment.replicas());
    }
}
