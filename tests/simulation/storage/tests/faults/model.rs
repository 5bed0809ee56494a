//! The expected durable state of an acceptor after each request, derived from the protocol's rules
//! only. Nothing here reads a file.

use std::collections::{BTreeMap, BTreeSet};

use paxos::config::Configuration;
use paxos::entry::{Chain, Entry};
use paxos::ids::{Ballot, DiskSeq, Epoch, NodeId, Slot};
use paxos::output::PersistOp;
use wal::{AppliedState, Genesis, Identity, Peers};

/// A request to the log. Executed alone, it is one transaction.
#[derive(Clone, Debug)]
pub(crate) enum Request {
    /// Operations of the core.
    Ops(Vec<PersistOp>),
    Genesis(Genesis),
    Confirm,
    Peers(Peers),
    Announce(AppliedState),
    /// Installs a snapshot that state.db holds by now.
    Install(AppliedState),
}

/// The durable state of an acceptor.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct State {
    pub(crate) identity: Identity,
    pub(crate) peers: Peers,
    pub(crate) disk_seq: DiskSeq,
    pub(crate) promised: Ballot,
    pub(crate) configuration: Option<Configuration>,
    /// The stored commit index.
    pub(crate) decided: Slot,
    /// The chain at `decided`.
    pub(crate) chain: Chain,
    pub(crate) compacted_to: Slot,
    /// All rows above `compacted_to`, decided or not.
    pub(crate) rows: BTreeMap<Slot, Entry>,
    pub(crate) witnessed: BTreeMap<NodeId, DiskSeq>,
    /// The announced snapshot. The log does not return it, but opening the log depends on it.
    pub(crate) incoming: Option<(Slot, Chain)>,
}

impl State {
    /// The epoch in which this node votes if it is a voter.
    pub(crate) fn active_epoch(&self) -> Epoch {
        let active = self.configuration.as_ref();
        active.map_or(Epoch::FIRST, |configuration| configuration.epoch)
    }

    /// The state after a request that is its own transaction.
    pub(crate) fn after(&self, request: &Request) -> Self {
        let mut state = self.clone();
        state.disk_seq.0 += 1;
        match request {
            Request::Ops(ops) => ops.iter().for_each(|op| state.execute(op)),
            Request::Genesis(genesis) => state.identity.genesis = Some(genesis.clone()),
            Request::Confirm => state.identity.confirmed = true,
            Request::Peers(peers) => state.peers = peers.clone(),
            Request::Announce(snapshot) => state.incoming = Some((snapshot.slot, snapshot.chain)),
            Request::Install(snapshot) => state.install(snapshot),
        }
        state
    }

    fn execute(&mut self, op: &PersistOp) {
        match op {
            PersistOp::Promise(ballot) => self.promised = self.promised.max(*ballot),
            PersistOp::Accept(entries) => {
                for entry in entries {
                    self.promised = self.promised.max(entry.ballot);
                    self.rows.insert(entry.slot, entry.clone());
                }
            }
            PersistOp::Decided { slot, chain } => self.decide(*slot, *chain),
            PersistOp::Activate {
                configuration,
                chain,
            } => {
                self.decide(configuration.start, *chain);
                self.begin_epoch(configuration);
            }
            PersistOp::Compact { up_to } => self.compact((*up_to).min(self.decided)),
            PersistOp::Witness { node, disk_seq } => {
                let seen = self.witnessed.entry(*node).or_default();
                *seen = (*seen).max(*disk_seq);
            }
        }
    }

    fn decide(&mut self, slot: Slot, chain: Chain) {
        if slot > self.decided {
            (self.decided, self.chain) = (slot, chain);
        }
    }

    /// Begins the next epoch (R4).
    fn begin_epoch(&mut self, configuration: &Configuration) {
        let decided = self.decided;
        self.rows.retain(|slot, _| *slot <= decided);
        self.witnessed
            .retain(|node, _| configuration.voters.contains(node));
        self.configuration = Some(configuration.clone());
    }

    fn compact(&mut self, up_to: Slot) {
        self.compacted_to = self.compacted_to.max(up_to);
        self.rows.retain(|slot, _| *slot > up_to);
    }

    fn install(&mut self, snapshot: &AppliedState) {
        self.decide(snapshot.slot, snapshot.chain);
        self.compact(snapshot.slot);
        self.begin_newer(snapshot);
        self.incoming = None;
    }

    fn begin_newer(&mut self, applied: &AppliedState) -> bool {
        let newer = applied.configuration.as_ref();
        let newer = newer.filter(|next| next.epoch > self.active_epoch());
        if let Some(next) = newer {
            self.begin_epoch(next);
        }
        newer.is_some()
    }

    /// The state after a start with a state machine at `applied`.
    pub(crate) fn opened_with(&self, applied: &AppliedState) -> Self {
        let mut state = self.clone();
        if state.incoming == Some((applied.slot, applied.chain)) {
            state = state.after(&Request::Install(applied.clone()));
        }
        // D4: an applied slot is decided.
        state.decide(applied.slot, applied.chain);
        if state.begin_newer(applied) {
            state.disk_seq.0 += 1;
        }
        state
    }

    /// Describes the fields that differ, briefly enough for a failed assertion.
    pub(crate) fn difference(&self, found: &Self) -> String {
        let mut differences = Vec::new();
        let mut compare = |name: &str, expected: String, found: String| {
            if expected != found {
                differences.push(format!("{name} {expected}, found {found}"));
            }
        };
        macro_rules! fields {
            ($($field:ident),*) => {$(
                let texts = (format!("{:?}", self.$field), format!("{:?}", found.$field));
                compare(stringify!($field), texts.0, texts.1);
            )*};
        }
        fields!(disk_seq, promised, configuration, decided, chain);
        fields!(compacted_to, witnessed, peers, identity);
        let slots: BTreeSet<Slot> = self.rows.keys().chain(found.rows.keys()).copied().collect();
        for slot in slots {
            let row = |state: &Self| {
                let row = state.rows.get(&slot);
                row.map_or_else(
                    || "none".to_owned(),
                    |row| format!("{} {} ({} bytes)", row.ballot, row.chain, row.payload.len()),
                )
            };
            compare(&format!("row {slot}"), row(self), row(found));
        }
        differences.join("; ")
    }
}

/// All requests in order, and the expected state after each.
#[derive(Clone, Debug)]
pub(crate) struct History {
    /// `states[i]` is the state after `i` requests.
    pub(crate) states: Vec<State>,
    /// For each number of requests, the lowest and the highest slot that state.db may hold.
    applied: Vec<(Slot, Slot)>,
    /// The state machine at every chosen slot.
    applied_states: BTreeMap<Slot, AppliedState>,
    /// With group commit a transaction holds several requests. For each transaction: its last
    /// request and the reported `disk_seq`. `None` if every request is its own transaction.
    pub(crate) groups: Option<Vec<(usize, DiskSeq)>>,
}

impl History {
    /// Begins with a log in `state` and a state machine at `applied`.
    pub(crate) fn new(state: State, applied: &AppliedState) -> Self {
        Self {
            states: vec![state],
            applied: vec![(applied.slot, applied.slot)],
            applied_states: BTreeMap::from([(applied.slot, applied.clone())]),
            groups: None,
        }
    }

    /// The state after all requests.
    pub(crate) fn last(&self) -> &State {
        self.states.last().unwrap()
    }

    /// Number of requests.
    pub(crate) fn requested(&self) -> usize {
        self.states.len() - 1
    }

    /// Records a chosen slot.
    pub(crate) fn choose(&mut self, applied: &AppliedState) {
        self.applied_states.insert(applied.slot, applied.clone());
    }

    /// Adds a request. By now state.db durably holds at least `applied_min`. Once the request is
    /// acknowledged, it may hold anything up to `applied_max`.
    pub(crate) fn push(&mut self, request: &Request, applied_min: Slot, applied_max: Slot) {
        let next = self.last().after(request);
        self.states.push(next);
        self.applied.push((applied_min, applied_max));
    }

    /// Removes the last request, which was not sent.
    pub(crate) fn pop(&mut self) {
        self.states.pop();
        self.applied.pop();
    }

    /// The state machine at a chosen slot.
    pub(crate) fn applied_at(&self, slot: Slot) -> &AppliedState {
        &self.applied_states[&slot]
    }

    /// The positions that state.db may have after a crash: the extremes, and an announced snapshot.
    pub(crate) fn applied_states_after(
        &self,
        acked: usize,
        requested: usize,
    ) -> Vec<&AppliedState> {
        let (lowest, highest) = (self.applied[requested].0, self.applied[acked].1);
        let announced = self.states[acked].incoming;
        let mut slots = BTreeSet::from([lowest, highest.max(lowest)]);
        slots.extend(announced.map(|(slot, _)| slot));
        slots.iter().map(|slot| self.applied_at(*slot)).collect()
    }

    /// The lowest and the highest `disk_seq` that may be found after request `number`, when `acked`
    /// requests were acknowledged.
    pub(crate) fn disk_seqs(&self, number: usize, acked: usize) -> (DiskSeq, DiskSeq) {
        let alone = self.states[number].disk_seq;
        let Some(groups) = &self.groups else {
            return (alone, alone);
        };
        let before = groups.iter().rev().find(|(last, _)| *last <= acked);
        let (last, lowest) = before.map_or((0, self.states[0].disk_seq), |group| *group);
        // Each later request may have been its own transaction. And whenever the test was slow, the
        // writer has committed markers and deleted rows in transactions of its own.
        let highest = lowest.0 + (number - last) as u64 + 100;
        (lowest, DiskSeq(highest))
    }
}
