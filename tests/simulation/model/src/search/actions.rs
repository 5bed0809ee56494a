//! Determines which actions are possible in a state. The limits of the world exclude some, and
//! others would change nothing. They are always listed in the same order.

use crate::search::summary::NodeSummary;
use crate::search::system::{Action, ActionKind, Learned, State, System};

impl System {
    pub(crate) fn allowed_actions(&self, state: &State, actions: &mut Vec<Action>) {
        if state.violation.is_some() {
            return;
        }
        for number in &state.network {
            let to = self.messages.derived(*number).to;
            if let Some(at) = self.index_of(to) {
                let kind = ActionKind::Deliver(*number);
                actions.push(Action { at, kind });
            }
        }
        let mut kinds = Vec::new();
        for (at, _) in (0_u8..).zip(&state.nodes) {
            let Some((_, summary)) = self.node_at(state, at) else {
                continue;
            };
            self.disk_actions(state, at, summary, &mut kinds);
            self.leader_actions(state, summary, &mut kinds);
            self.rare_actions(state, at, summary, &mut kinds);
            self.doubts(summary, &mut kinds);
            actions.extend(kinds.drain(..).map(|kind| Action { at, kind }));
        }
    }

    pub(crate) fn among(&self, at: u8, nodes: &[u64]) -> bool {
        let id = self.world.nodes.get(usize::from(at));
        id.is_some_and(|id| nodes.contains(id))
    }

    /// Completed requests, crashes, damage and campaigns.
    fn disk_actions(
        &self,
        state: &State,
        at: u8,
        summary: &NodeSummary,
        kinds: &mut Vec<ActionKind>,
    ) {
        let (world, spent) = (&self.world, &state.spent);
        if summary.in_flight > 0 {
            kinds.push(ActionKind::Persisted);
        }
        if spent.crashes < world.crashes && self.among(at, world.crashing) {
            let in_flight = u8::try_from(summary.in_flight).unwrap_or(u8::MAX);
            for kept in 0..=in_flight {
                kinds.push(ActionKind::Crash(kept, false));
                if summary.may_lose_state {
                    kinds.push(ActionKind::Crash(kept, true));
                }
            }
        }
        if spent.damages < world.damages && self.among(at, world.crashing) {
            let last = u8::try_from(world.slots.max(world.seal_slots)).unwrap_or(u8::MAX);
            kinds.extend((1..=last).map(ActionKind::Damage));
        }
        let may = summary.may_campaign && self.among(at, world.proposers);
        if may && spent.campaigns < world.campaigns {
            kinds.push(ActionKind::Campaign);
        }
    }

    /// The hints that wake failure detection. They need no limit: as long as they change only when a
    /// node campaigns, which it may do at any time here, they lead to no new state.
    fn doubts(&self, summary: &NodeSummary, kinds: &mut Vec<ActionKind>) {
        if self.world.doubts {
            let indices = summary.peers.iter().filter_map(|peer| self.index_of(*peer));
            kinds.extend(indices.map(ActionKind::ConnectionLost));
            kinds.push(ActionKind::Probe);
        }
    }

    /// Requests of clients and operators to a leader.
    fn leader_actions(&self, state: &State, summary: &NodeSummary, kinds: &mut Vec<ActionKind>) {
        let (world, spent) = (&self.world, &state.spent);
        if (summary.leads || summary.waits) && spent.waits < world.waits {
            kinds.push(ActionKind::Wait);
        }
        if !summary.leads {
            return;
        }
        if spent.proposals < world.proposals {
            kinds.push(ActionKind::Propose);
        }
        if world.voters_after(summary.epoch).is_some() {
            kinds.push(ActionKind::Reconfigure);
        }
        if spent.reads < world.reads {
            kinds.push(ActionKind::Read(spent.reads.saturating_add(1)));
        }
        if spent.transfers < world.transfers {
            let indices = summary.peers.iter().filter_map(|peer| self.index_of(*peer));
            kinds.extend(indices.map(ActionKind::Transfer));
        }
    }

    /// Compactions, snapshots, and lost, rolled-back or wiped disks.
    fn rare_actions(
        &self,
        state: &State,
        at: u8,
        summary: &NodeSummary,
        kinds: &mut Vec<ActionKind>,
    ) {
        let (world, spent) = (&self.world, &state.spent);
        if spent.compactions < world.compactions {
            kinds.push(ActionKind::Compact);
        }
        self.learning_actions(state, at, summary, kinds);
        let faulty_disks = self.among(at, world.faulty_disks);
        if spent.backups < world.backups && faulty_disks && !summary.has_backup {
            kinds.push(ActionKind::BackUp);
        }
        if spent.rollbacks < world.backups && summary.has_backup {
            kinds.push(ActionKind::RollBack);
        }
        if spent.wipes < world.wipes && faulty_disks {
            kinds.push(ActionKind::Wipe);
        }
        if spent.losses < world.losses && faulty_disks {
            kinds.push(ActionKind::LoseDisk);
        }
    }

    /// What a node may get from others without a message: snapshots, decided rows, and the end of
    /// an epoch.
    fn learning_actions(
        &self,
        state: &State,
        at: u8,
        summary: &NodeSummary,
        kinds: &mut Vec<ActionKind>,
    ) {
        let (world, spent) = (&self.world, &state.spent);
        for (index, _) in (0_u8..).zip(&state.nodes) {
            let Some((number, other)) = self.node_at(state, index).filter(|_| index != at) else {
                continue;
            };
            let of_use = summary
                .needed_snapshot
                .is_some_and(|needed_snapshot| other.applied >= needed_snapshot);
            if of_use && spent.installs < world.installs && other.applied > summary.decided.0 {
                let base = self.snapshot_of(number);
                let in_flight = u8::try_from(summary.in_flight).unwrap_or(u8::MAX);
                kinds.extend((0..=in_flight).map(|kept| ActionKind::Install(base, kept)));
            }
            if !world.catch_up_messages && other.epoch > summary.epoch {
                kinds.push(ActionKind::Learn(index, Learned::EpochEnded));
            }
            let ahead = other.durable.distance_above(summary.decided.0);
            for count in 1..=u8::try_from(ahead).unwrap_or(u8::MAX) {
                if !world.catch_up_messages {
                    kinds.push(ActionKind::Learn(index, Learned::Rows(count)));
                }
            }
        }
    }
}
