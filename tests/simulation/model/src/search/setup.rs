//! Builds the first state of a search, and describes the steps that lead to a violation.
//!
//! The setup uses the same actions as the search, but they do not count against the limits of the
//! world.

use paxos::{Message, NodeId};

use crate::node::Node;
use crate::search::history::History;
use crate::search::system::{Action, ActionKind, Spent, State, System};
use crate::world::SetupStep;

impl System {
    /// The first state of the search.
    ///
    /// # Panics
    ///
    /// If the setup of the world is impossible.
    #[must_use]
    pub(crate) fn initial_state(&self) -> State {
        let mut state = self.started();
        for setup in self.world.setup {
            state = self.run_setup(state, setup);
            state.spent = Spent::default();
        }
        state
    }

    /// All nodes have started on empty disks.
    fn started(&self) -> State {
        let (mut nodes, mut network) = (Vec::new(), Vec::new());
        for (at, id) in (0_u8..).zip(self.world.nodes) {
            let effects = Node::first(NodeId(*id), &self.world);
            assert!(effects.violations.is_empty(), "{:?}", effects.violations);
            let result = self.intern_effects(at, effects);
            nodes.push(result.node);
            network.extend(result.sent);
        }
        network.retain(|message_id| self.world.carries(&self.messages.get(*message_id).message));
        network.sort_unstable();
        State {
            nodes,
            network,
            history: self.histories.intern(History::default()),
            spent: Spent::default(),
            violation: None,
        }
    }

    fn run_setup(&self, mut state: State, setup: &SetupStep) -> State {
        let (node, kind) = match setup {
            SetupStep::Campaign(node) => (node, ActionKind::Campaign),
            SetupStep::Propose(node) => (node, ActionKind::Propose),
            SetupStep::Reconfigure(node) => (node, ActionKind::Reconfigure),
            SetupStep::Compact(node) => (node, ActionKind::Compact),
            SetupStep::Crash(node) => (node, ActionKind::Crash(0, false)),
            SetupStep::Persist(node) => (node, ActionKind::Persisted),
            SetupStep::DropMessages => {
                state.network.clear();
                return state;
            }
            SetupStep::Settle(nodes) => return self.settled(state, nodes),
        };
        let at = self.index_of(NodeId(*node));
        let next = at.and_then(|at| self.after(&state, Action { at, kind }));
        assert!(next.is_some(), "the setup is possible: {setup:?}");
        next.unwrap_or(state)
    }

    /// Delivers all messages to these nodes, and completes the requests of their disks, until
    /// nothing changes.
    fn settled(&self, mut state: State, nodes: &[u64]) -> State {
        loop {
            let mut actions = Vec::new();
            self.allowed_actions(&state, &mut actions);
            let next = actions.into_iter().find_map(|next| {
                let among = nodes.contains(&self.id(next.at).0);
                let is_environment =
                    matches!(next.kind, ActionKind::Deliver(_) | ActionKind::Persisted);
                (among && is_environment).then(|| self.after(&state, next))?
            });
            let Some(next) = next else { return state };
            assert!(next.violation.is_none(), "{:?}", self.violation(&next));
            state = next;
        }
    }

    /// Describes an action and the node after it.
    #[must_use]
    pub(crate) fn describe(&self, state: &State, next: Option<Action>) -> String {
        let Some(next) = next else {
            return String::from("the violation");
        };
        let id = self.id(next.at);
        let what = match next.kind {
            ActionKind::Deliver(number) => {
                let envelope = self.messages.get(number);
                format!("<- {} {}", envelope.from, brief(&envelope.message))
            }
            ActionKind::Transfer(index) => format!("transfers leadership to {}", self.id(index)),
            ActionKind::Learn(index, what) => format!("learns from {}: {what:?}", self.id(index)),
            ActionKind::Crash(kept, state) => {
                format!("crashes; {kept} requests survive; state.db survives: {state}")
            }
            kind => format!("{kind:?}"),
        };
        let after = self.after(state, next);
        let node = after.and_then(|after| Some(self.node_at(&after, next.at)?.0));
        let node = node.map(|number| self.nodes.get(number));
        let became = node.map(|node| {
            let status = node.core.status();
            format!(
                "{:?} {} decided {} | disk {} decided {} rows {:?} | {} in flight",
                status.role,
                status.promised,
                status.decided,
                node.disk.promised,
                node.disk.decided,
                node.disk
                    .rows
                    .values()
                    .map(|row| format!("{}:{}", row.slot, row.ballot))
                    .collect::<Vec<_>>(),
                node.in_flight.len()
            )
        });
        format!("{id} {what}\n      => {}", became.unwrap_or_default())
    }
}

/// A message without the hashes of its rows.
fn brief(message: &Message) -> String {
    let rows = |entries: &[paxos::Entry]| {
        let row = |entry: &paxos::Entry| {
            format!(
                "{}:{} {:?} {}",
                entry.slot, entry.ballot, entry.kind, entry.chain
            )
        };
        entries.iter().map(row).collect::<Vec<_>>().join(", ")
    };
    match message {
        Message::Accept(accept) => format!(
            "Accept {} base {} first {} decided {} [{}]",
            accept.ballot,
            accept.base,
            accept.first,
            accept.decided,
            rows(&accept.entries)
        ),
        Message::Promise(promise) => format!(
            "Promise {} decided {} page {}/{} [{}]",
            promise.ballot,
            promise.decided,
            promise.page,
            promise.pages,
            rows(&promise.entries)
        ),
        Message::Rows(message) => format!(
            "Rows e{} decided {} compacted {} [{}]",
            message.epoch.0,
            message.decided,
            message.compacted_to,
            rows(&message.entries)
        ),
        other => format!("{other:?}"),
    }
}
