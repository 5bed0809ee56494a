//! Applies an action to a state, and checks the result. The core executes each distinct step of a
//! node only once.

use paxos::message::{CatchUp, EpochEnded};
use paxos::{Ballot, Message, ReadToken, Slot};

use crate::node::{Effects, Step};
use crate::search::history::{History, Value};
use crate::search::summary::{Context, Envelope};
use crate::search::system::{Action, ActionKind, LOST, Learned, State, StepResult, System};
use crate::violation::{Rule, Violation};
use crate::world::World;

impl System {
    /// The state after an action, or `None` if the action is impossible or changes nothing.
    pub(crate) fn after(&self, state: &State, next: Action) -> Option<State> {
        let at = usize::from(next.at);
        let number = *state.nodes.get(at)?;
        let mut after = state.clone();
        if next.kind == ActionKind::LoseDisk {
            after.spent.losses += 1;
            *after.nodes.get_mut(at)? = LOST;
            self.drop_futile(&mut after);
            return Some(after);
        }
        if let ActionKind::Learn(index, what) = next.kind {
            let message_id = self.learned_message(state, next.at, index, what)?;
            let kind = ActionKind::Deliver(message_id);
            return self.after(state, Action { kind, ..next });
        }
        let kind = next.kind;
        let result = self.step_result(next.at, number, kind);
        if result.refused
            || !self.is_within(kind, result)
            || (result.died && result.violation.is_none())
        {
            return None;
        }
        self.spend(&mut after, next.kind);
        let may_be_void = matches!(
            kind,
            ActionKind::Deliver(_) | ActionKind::ConnectionLost(_) | ActionKind::Probe
        );
        if may_be_void && self.changes_nothing(state, number, result) {
            return None;
        }
        self.merge(&mut after, next, result);
        self.finish_disks(&mut after)?;
        self.drop_futile(&mut after);
        Some(after)
    }

    /// Completes all requests of nodes that can no longer crash. Their durable data cannot be lost,
    /// and to other nodes a slow disk looks like a slow network, so this removes only states.
    /// Returns `None` if a core panics without a reported violation.
    fn finish_disks(&self, state: &mut State) -> Option<()> {
        for (at, _) in (0_u8..).zip(self.world.nodes) {
            while let Some((number, node)) = self.node_at(state, at)
                && node.in_flight > 0
                && state.violation.is_none()
                && !self.world.slow_disks
                && !self.may_crash(state, at)
            {
                let kind = ActionKind::Persisted;
                let result = self.step_result(at, number, kind);
                if result.died && result.violation.is_none() {
                    return None;
                }
                self.merge(state, Action { at, kind }, result);
            }
        }
        Some(())
    }

    /// The effect of an action on a node, from the table or from the core.
    fn step_result(&self, at: u8, number: u32, kind: ActionKind) -> &StepResult {
        self.steps.get_or_compute(number, (number, kind), || {
            let id = self.id(at);
            let node = self.nodes.get(number);
            let step = self.step_of(kind);
            let effects = step.map(|step| node.take(id, &step, &self.world));
            effects.map_or_else(
                || StepResult::refused(number),
                |effects| self.intern_effects(at, effects),
            )
        })
    }

    fn step_of(&self, kind: ActionKind) -> Option<Step> {
        Some(match kind {
            ActionKind::Deliver(number) => {
                let envelope = self.messages.get(number);
                Step::Deliver(envelope.from, envelope.message.clone())
            }
            ActionKind::Persisted => Step::Persisted,
            ActionKind::Crash(kept, state) => Step::Crash(usize::from(kept), state),
            ActionKind::Damage(slot) => Step::Damage(World::slot(u64::from(slot))),
            ActionKind::Campaign => Step::Campaign,
            ActionKind::Propose => Step::Propose,
            ActionKind::Reconfigure => Step::Reconfigure,
            ActionKind::Read(number) => Step::Read(ReadToken(u64::from(number))),
            ActionKind::Transfer(index) => Step::Transfer(self.id(index)),
            ActionKind::Compact => Step::Compact,
            ActionKind::Install(base, kept) => {
                let base = self.snapshots.get(base);
                Step::Install(base.clone(), usize::from(kept))
            }
            ActionKind::BackUp => Step::BackUp,
            ActionKind::RollBack => Step::RollBack,
            ActionKind::Wipe => Step::Wipe,
            ActionKind::Wait => Step::Wait,
            ActionKind::ConnectionLost(index) => Step::ConnectionLost(self.id(index)),
            ActionKind::Probe => Step::Probe,
            ActionKind::Learn(..) | ActionKind::LoseDisk => return None,
        })
    }

    /// Replaces the effects of a step by their ids.
    pub(crate) fn intern_effects(&self, at: u8, effects: Effects) -> StepResult {
        let from = self.id(at);
        let is_checked =
            |violation: &&Violation| self.world.checked_rules.contains(&violation.rule);
        let violation = effects.violations.iter().find(is_checked).cloned();
        let sent = effects
            .sent
            .into_iter()
            .map(|(to, message)| self.messages.intern(Envelope { from, to, message }));
        let learned = effects.learned.iter();
        StepResult {
            sent: sent.collect(),
            learned: learned
                .map(|entry| (Value::of(entry), entry.ballot.epoch))
                .collect(),
            read: effects.read,
            proposed: effects.proposed,
            refused: effects.refused,
            violation: violation.map(|violation| self.violations.intern(violation)),
            died: effects.died,
            applied: effects.node.applied.slot,
            node: self.nodes.intern(effects.node),
        }
    }

    /// Whether the slot of a new proposal is within the limits of the world.
    fn is_within(&self, kind: ActionKind, result: &StepResult) -> bool {
        let world = &self.world;
        let (first, last) = match kind {
            ActionKind::Reconfigure => (1, world.seal_slots),
            _ => (world.first_slot, world.slots),
        };
        let within = World::slot(first)..=World::slot(last);
        result.proposed.is_none_or(|slot| within.contains(&slot))
    }

    /// Whether a message or a hint has no effect: the node is unchanged, and its answers are in
    /// flight already or will be ignored.
    fn changes_nothing(&self, state: &State, before: u32, result: &StepResult) -> bool {
        result.node == before
            && result.violation.is_none()
            && result.learned.is_empty()
            && result.read.is_empty()
            && result.sent.iter().all(|sent| {
                let in_flight = state.network.binary_search(sent).is_ok();
                in_flight || !self.is_carried(*sent) || self.is_ignored(state, *sent)
            })
    }

    /// Whether the receiver will ignore a message for ever.
    fn is_ignored(&self, state: &State, message_id: u32) -> bool {
        if !self.is_futile(state, message_id) {
            return false;
        }
        let index = self.index_of(self.messages.derived(message_id).to);
        let node = index.and_then(|index| Some((index, self.node_at(state, index)?.0)));
        let Some((index, number)) = node else {
            return true;
        };
        // `is_futile` applies rules. The core itself must agree with them, or a wrong rule would
        // hide violations.
        let result = self.step_result(index, number, ActionKind::Deliver(message_id));
        let silent = |sent: &u32| {
            let in_flight = state.network.binary_search(sent).is_ok();
            in_flight || !self.is_carried(*sent) || self.is_futile(state, *sent)
        };
        let same = result.node == number && result.violation.is_none() && result.learned.is_empty();
        same && result.sent.iter().all(silent)
    }

    /// Whether the rules allow to remove a message, because its receiver will ignore it for ever.
    fn is_futile(&self, state: &State, message_id: u32) -> bool {
        let message_id = self.messages.derived(message_id);
        let index = self.index_of(message_id.to);
        let receiver = index.and_then(|index| Some((index, self.node_at(state, index)?.1)));
        let Some((index, receiver)) = receiver else {
            return true;
        };
        let (campaign_over, leadership_over) = message_id.ballot.map_or((false, false), |ballot| {
            let owner = self.index_of(ballot.node);
            let owner = owner.and_then(|owner| self.node_at(state, owner));
            owner.map_or((true, true), |(_, owner)| owner.is_done_with(ballot))
        });
        let epoch = message_id.ballot.map(|ballot| ballot.epoch);
        let catch_up_messages = self.world.catch_up_messages;
        let last = epoch.is_none_or(|epoch| self.world.voters_after(epoch).is_none());
        let may_crash = self.may_crash(state, index);
        let context = Context {
            may_crash,
            campaign_over,
            leadership_over,
            last: last || !catch_up_messages,
            catch_up_messages,
        };
        self.world.drop_futile && receiver.is_futile(message_id, context)
    }

    fn is_carried(&self, message_id: u32) -> bool {
        self.world.carries(&self.messages.get(message_id).message)
    }

    /// Whether the process of a node may still end in this world.
    fn may_crash(&self, state: &State, index: u8) -> bool {
        let (world, spent) = (&self.world, &state.spent);
        let crashes = spent.crashes < world.crashes && self.among(index, world.crashing);
        let faulty_disks = self.among(index, world.faulty_disks);
        let wiped = faulty_disks && (spent.wipes < world.wipes || spent.rollbacks < world.backups);
        let damaged = spent.damages < world.damages && self.among(index, world.crashing);
        crashes || damaged || wiped || spent.installs < world.installs
    }

    /// Removes all messages that will be ignored for ever.
    fn drop_futile(&self, state: &mut State) {
        let futile = |message_id: &u32| self.is_ignored(state, *message_id);
        if state.network.iter().any(futile) {
            let kept = state
                .network
                .iter()
                .filter(|message_id| !futile(message_id));
            state.network = kept.copied().collect();
        }
    }

    /// Merges the effects of a step into nodes, network and history, and checks the rules that
    /// concern several nodes.
    fn merge(&self, after: &mut State, next: Action, result: &StepResult) {
        if result.violation.is_some() {
            after.violation = result.violation;
            return;
        }
        if let Some(node) = after.nodes.get_mut(usize::from(next.at)) {
            *node = result.node;
        }
        let mut violations = Vec::new();
        for message_id in &result.sent {
            self.check_one_value(after, *message_id, &mut violations);
            if self.is_carried(*message_id)
                && !self.is_ignored(after, *message_id)
                && let Err(index) = after.network.binary_search(message_id)
            {
                after.network.insert(index, *message_id);
            }
        }
        let before = self.histories.get(after.history);
        let mut history = before.clone();
        if let ActionKind::Read(_) = next.kind {
            history.begin_read();
        }
        for (value, epoch) in &result.learned {
            history.decide(value, *epoch, &mut violations);
        }
        for (token, slot) in &result.read {
            history.answer(token.0, *slot, &mut violations);
        }
        history.acknowledged = history.acknowledged.max(result.applied);
        self.check_chosen(after, &history, &mut violations);
        if history != *before {
            after.history = self.histories.intern(history);
        }
        let is_checked = |violation: &Violation| self.world.checked_rules.contains(&violation.rule);
        if let Some(violation) = violations.into_iter().find(is_checked) {
            after.violation = Some(self.violations.intern(violation));
        }
    }

    /// I4: the owner of a ballot proposes one value per slot.
    fn check_one_value(&self, state: &State, message_id: u32, violations: &mut Vec<Violation>) {
        let sent = self.messages.derived(message_id);
        if sent.proposes.is_empty() {
            return;
        }
        for other in &state.network {
            for (ballot, slot, chain) in &self.messages.derived(*other).proposes {
                let other = (*ballot, *slot);
                let differs = |(ballot, slot, value): &&(Ballot, Slot, paxos::Chain)| {
                    (*ballot, *slot) == other && value != chain
                };
                if let Some((ballot, slot, _)) = sent.proposes.iter().find(differs) {
                    let text = format!("two values are proposed for {slot} at {ballot}");
                    violations.push(Violation::new(Rule::OneValue, text));
                }
            }
        }
    }

    /// I7: what is decided is on the disks of a quorum of its epoch. A lost disk counts as a
    /// holder.
    fn check_chosen(&self, state: &State, history: &History, violations: &mut Vec<Violation>) {
        for (value, voters) in history.with_voters(&self.genesis) {
            let holds = |id: &&paxos::NodeId| {
                let index = self.index_of(**id);
                let node = index.and_then(|index| self.node_at(state, index));
                node.is_none_or(|(_, node)| node.holds(value.slot, value.chain))
            };
            let holding = voters.iter().filter(holds).count();
            if holding <= voters.len() / 2 {
                let text = format!(
                    "{} is decided, but only {holding} disks have it",
                    value.slot
                );
                violations.push(Violation::new(Rule::Chosen, text));
            }
        }
    }

    /// The message with which node `at` learns from node `index` that its epoch has ended, or some
    /// of the decided rows that it lacks.
    fn learned_message(&self, state: &State, at: u8, index: u8, what: Learned) -> Option<u32> {
        let (receiver, sender) = (self.node_at(state, at)?.1, self.node_at(state, index)?);
        let (to, from) = (self.id(at), self.id(index));
        let message = match what {
            Learned::EpochEnded => Message::EpochEnded(EpochEnded {
                epoch: sender.1.epoch,
                voters: sender.1.voters.clone(),
                decided: sender.1.decided.0,
            }),
            Learned::Rows(count) => {
                let request = CatchUp {
                    epoch: receiver.epoch,
                    from: receiver.decided.0.next(),
                };
                let message = Message::CatchUp(request);
                let (from, to) = (to, from);
                let message_id = self.messages.intern(Envelope { from, to, message });
                let result = self.step_result(index, sender.0, ActionKind::Deliver(message_id));
                let answers = result
                    .sent
                    .iter()
                    .map(|sent| &self.messages.get(*sent).message);
                let mut rows = answers.into_iter().find_map(|message| match message {
                    Message::Rows(rows) => Some(rows.clone()),
                    _ => None,
                })?;
                if rows.entries.len() < usize::from(count) {
                    return None;
                }
                rows.entries.truncate(usize::from(count));
                Message::Rows(rows)
            }
        };
        Some(self.messages.intern(Envelope { from, to, message }))
    }

    fn spend(&self, state: &mut State, kind: ActionKind) {
        let spent = &mut state.spent;
        let which = match kind {
            ActionKind::Campaign => &mut spent.campaigns,
            // Without a limit there is nothing to count.
            ActionKind::Propose if self.world.proposals < u8::MAX => &mut spent.proposals,
            ActionKind::Crash(..) => &mut spent.crashes,
            ActionKind::Damage(_) => &mut spent.damages,
            ActionKind::Read(_) => &mut spent.reads,
            ActionKind::Transfer(_) => &mut spent.transfers,
            ActionKind::Compact => &mut spent.compactions,
            ActionKind::Install(..) => &mut spent.installs,
            ActionKind::BackUp => &mut spent.backups,
            ActionKind::RollBack => &mut spent.rollbacks,
            ActionKind::Wipe => &mut spent.wipes,
            ActionKind::Wait => &mut spent.waits,
            ActionKind::LoseDisk => &mut spent.losses,
            ActionKind::Deliver(_)
            | ActionKind::Persisted
            | ActionKind::Propose
            | ActionKind::Reconfigure
            | ActionKind::ConnectionLost(_)
            | ActionKind::Probe
            | ActionKind::Learn(..) => {
                return;
            }
        };
        *which = which.saturating_add(1);
    }
}

impl StepResult {
    /// An action that is impossible for the node.
    const fn refused(node: u32) -> Self {
        Self {
            node,
            sent: Vec::new(),
            learned: Vec::new(),
            read: Vec::new(),
            proposed: None,
            refused: true,
            violation: None,
            died: false,
            applied: Slot::GENESIS,
        }
    }
}
