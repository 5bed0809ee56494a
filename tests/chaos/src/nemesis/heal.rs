//! After the load: ends all faults and waits until the cluster is healthy.

use std::collections::BTreeSet;

use anyhow::Result;
use checker::NodeState;
use proto::v1::get_status_response::Phase;
use tokio::task::spawn_blocking;
use tokio::time::{Instant, sleep};

use super::{End, Nemesis};
use crate::environment::{Environment, Name};
use crate::limits::{HEAL_TIMEOUT, POLL_INTERVAL};
use crate::record::Violation;
use crate::watch::View;

impl<G: Environment> Nemesis<G> {
    /// Ends every fault and waits until the cluster is healthy: the full number of voters, all
    /// caught up, and a leader. Returns whether it is. A failure to heal is a violation.
    pub async fn heal(&mut self) -> Result<bool> {
        let mut deadline = Instant::now() + HEAL_TIMEOUT;
        self.log.line("healing   ending all faults");
        for active in std::mem::take(&mut self.active) {
            if matches!(active.end, End::Replaced { .. } | End::Recovered) {
                // The cluster has to end these itself.
                self.active.push(active);
            } else {
                self.finish(active, false).await?;
            }
        }
        self.set_network().await?;
        self.exits.clear();
        // The view may be older than the end of the last fault.
        sleep(std::time::Duration::from_secs(1)).await;
        let mut verified = BTreeSet::new();
        loop {
            self.finish_due().await?;
            self.restart_exited().await?;
            self.replace_refused_disks().await?;
            let missing = self.missing();
            if missing.is_empty() && self.active.is_empty() {
                if self.replace_damaged_disks(&mut verified).await? {
                    deadline = Instant::now() + HEAL_TIMEOUT;
                    continue;
                }
                self.report_bugs();
                self.log.line("healed    all voters are healthy");
                return Ok(true);
            }
            if let Some(reason) = self.unrecoverable() {
                self.give_up(reason).await?;
                return Ok(false);
            }
            if Instant::now() > deadline {
                let words = format!("after {HEAL_TIMEOUT:?}: {}", missing.join("; "));
                self.give_up(words).await?;
                return Ok(false);
            }
            sleep(POLL_INTERVAL).await;
        }
    }

    /// The chat goes on when a command or a check fails alike on a majority, but the run must fail.
    fn report_bugs(&mut self) {
        let statuses = self.view().statuses.into_values();
        let bugs: BTreeSet<String> = statuses.flat_map(|status| status.bugs).collect();
        for words in bugs {
            self.done.violations.push(Violation {
                kind: "bug".to_owned(),
                words,
            });
        }
    }

    /// Verifies the states of replicas whose files were damaged, as an operator should after a disk
    /// fault, and gives a new disk to those with damage. Replicas check old messages on their disk
    /// all the time, but a run may end before they reach a flipped bit, and other values are found
    /// only by `chatterbox verify`. Returns whether a disk was replaced.
    async fn replace_damaged_disks(&mut self, verified: &mut BTreeSet<Name>) -> Result<bool> {
        let replicas = self
            .environment
            .replicas()
            .into_iter()
            .map(|endpoint| endpoint.name);
        let doubted = |name: &Name| self.suspect_disks.contains(name) && !verified.contains(name);
        let doubted: Vec<Name> = replicas.filter(doubted).collect();
        let mut replaced = false;
        for name in doubted {
            let path = self.environment.data_dir(&name).await?.join("state.db");
            let state = spawn_blocking(move || NodeState::read(0, &path)).await?;
            let damage = match state {
                Ok(state) => state.damage,
                Err(error) => Some(format!("{error:#}")),
            };
            verified.insert(name.clone());
            if let Some(damage) = damage {
                self.log.line(&format!(
                    "verified  {name} is damaged and gets a new disk: {damage}"
                ));
                self.replace_disk(&name).await?;
                replaced = true;
            }
        }
        if replaced {
            // Until the view shows the restart.
            sleep(std::time::Duration::from_secs(1)).await;
        }
        Ok(replaced)
    }

    /// Why the cluster cannot heal at all: most voters have lost their disks.
    fn unrecoverable(&self) -> Option<String> {
        let voters = self.view().voters;
        let gone = voters.iter().filter(|node| self.refused.contains(node));
        let gone = gone.count();
        (2 * gone >= voters.len() && gone > 0)
            .then(|| format!("{gone} of {} voters refused their disks", voters.len()))
    }

    async fn give_up(&mut self, words: String) -> Result<()> {
        self.log.line(&format!("not healed: {words}"));
        self.done.violations.push(Violation {
            kind: "not healed".to_owned(),
            words,
        });
        for active in std::mem::take(&mut self.active) {
            self.finish(active, false).await?;
        }
        Ok(())
    }

    /// What is missing for a healthy cluster.
    pub(super) fn missing(&self) -> Vec<String> {
        let view = self.view();
        let mut missing = Vec::new();
        if view.leader.is_none() {
            missing.push("there is no leader".to_owned());
        }
        if view.voters.len() != self.target_voters {
            missing.push(format!(
                "{} voters of {}",
                view.voters.len(),
                self.target_voters
            ));
        }
        if view.epoch > 1 && !view.epoch_ready {
            missing.push(format!("epoch {} is not ready", view.epoch));
        }
        for voter in &view.voters {
            if !view
                .name_of(*voter)
                .is_some_and(|name| view.is_healthy(name))
            {
                missing.push(format!(
                    "voter r{voter} is {}",
                    state(&view, view.name_of(*voter))
                ));
            }
        }
        for endpoint in self.environment.replicas() {
            if !view.is_healthy(&endpoint.name) {
                missing.push(format!(
                    "{} is {}",
                    endpoint.name,
                    state(&view, Some(&endpoint.name))
                ));
            }
        }
        missing
    }

    /// Replaces the disks of replicas in quarantine. Without damage or a power loss before, the
    /// quarantine is a violation.
    pub(super) async fn replace_refused_disks(&mut self) -> Result<()> {
        let view = self.view();
        let refuses = |name: &Name| {
            let status = view.statuses.get(name);
            status.is_some_and(|status| status.phase() == Phase::Quarantined)
        };
        let replicas = self
            .environment
            .replicas()
            .into_iter()
            .map(|endpoint| endpoint.name);
        let refused: Vec<Name> = replicas.filter(refuses).collect();
        for name in refused {
            let why = view.statuses.get(&name).map_or("", |status| &status.why);
            self.log
                .line(&format!("refused   {name} refused its disk: {why}"));
            if !self.suspect_disks.contains(&name) {
                self.done.violations.push(Violation {
                    kind: "refused".to_owned(),
                    words: format!("{name} refused an undamaged disk: {why}"),
                });
            }
            if let Some(node) = view.ids.get(&name) {
                self.refused.insert(*node);
            }
            self.replace_disk(&name).await?;
            // Until the view shows the restart.
            sleep(std::time::Duration::from_secs(1)).await;
        }
        Ok(())
    }
}

fn state(view: &View, name: Option<&Name>) -> String {
    let Some(name) = name else {
        return "unknown".to_owned();
    };
    let Some(status) = view.statuses.get(name) else {
        return "unreachable".to_owned();
    };
    // Only a member has trouble, and only other replicas have a `why`.
    let why = format!("{}{}", status.why, status.trouble);
    format!(
        "{} in epoch {}, slot {} of {}{}",
        status
            .phase()
            .as_str_name()
            .trim_start_matches("PHASE_")
            .to_lowercase(),
        status.epoch,
        status.decided,
        view.decided,
        if why.is_empty() {
            String::new()
        } else {
            format!(": {why}")
        }
    )
}
