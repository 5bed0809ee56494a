//! The network: messages in flight, and links that are cut.
//!
//! In: messages that cores send. Out: messages that a script delivers, drops or duplicates.
//! Invariants: the messages of a link stay in order unless a script picks others. Tests: below

use std::collections::VecDeque;

use paxos::{Message, NodeId};

use crate::show;

/// Which of several matching messages a command applies to.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Pick {
    #[default]
    Every,
    First,
    Last,
}

/// The messages that a command applies to. `None` matches all.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Route {
    pub(crate) from: Option<NodeId>,
    pub(crate) to: Option<NodeId>,
    /// Whether both directions match.
    pub(crate) both: bool,
    pub(crate) kind: Option<&'static str>,
    pub(crate) pick: Pick,
}

impl Route {
    fn links(&self, from: NodeId, to: NodeId) -> bool {
        let matches = |a: NodeId, b: NodeId| {
            self.from.is_none_or(|node| node == a) && self.to.is_none_or(|node| node == b)
        };
        matches(from, to) || (self.both && matches(to, from))
    }

    pub(crate) fn covers(&self, envelope: &Envelope) -> bool {
        let kind = show::kind(&envelope.message);
        self.links(envelope.from, envelope.to) && self.kind.is_none_or(|wanted| wanted == kind)
    }
}

/// A message in flight.
#[derive(Clone, Debug)]
pub(crate) struct Envelope {
    pub(crate) from: NodeId,
    pub(crate) to: NodeId,
    pub(crate) message: Message,
}

#[derive(Debug, Default)]
pub(crate) struct Wire {
    pub(crate) envelopes: VecDeque<Envelope>,
    cuts: Vec<Route>,
}

impl Wire {
    /// Whether the link of a message is cut.
    pub(crate) fn is_cut(&self, envelope: &Envelope) -> bool {
        self.cuts.iter().any(|cut| cut.covers(envelope))
    }

    /// Cuts links. Their messages in flight are lost.
    pub(crate) fn cut(&mut self, route: Route) {
        self.envelopes.retain(|envelope| !route.covers(envelope));
        self.cuts.push(route);
    }

    /// Removes the cut that was made with the same arguments, or all cuts for the default route.
    /// Returns whether there was one.
    pub(crate) fn heal(&mut self, route: &Route) -> bool {
        let before = self.cuts.len();
        let all = *route == Route::default();
        self.cuts.retain(|cut| !all && cut != route);
        self.cuts.len() < before
    }

    /// Removes and returns the matching messages in flight.
    pub(crate) fn take(&mut self, route: &Route) -> Vec<Envelope> {
        let covered: Vec<usize> = (0..self.envelopes.len())
            .filter(|index| self.envelopes.get(*index).is_some_and(|l| route.covers(l)))
            .collect();
        let wanted: Vec<usize> = match route.pick {
            Pick::Every => covered,
            Pick::First => covered.into_iter().take(1).collect(),
            Pick::Last => covered.into_iter().next_back().into_iter().collect(),
        };
        let mut taken: Vec<Envelope> = Vec::new();
        for index in wanted.into_iter().rev() {
            taken.extend(self.envelopes.remove(index));
        }
        taken.reverse();
        taken
    }
}

#[cfg(test)]
mod tests {
    use super::{Envelope, Pick, Route, Wire};
    use paxos::message::Ping;
    use paxos::{Epoch, Message, NodeId, Slot};

    fn envelope(from: u64, to: u64, round: u64) -> Envelope {
        let message = Message::Ping(Ping {
            epoch: Epoch::FIRST,
            round,
            decided: Slot::GENESIS,
            disk_seq: paxos::DiskSeq(0),
            calm: false,
        });
        let (from, to) = (NodeId(from), NodeId(to));
        Envelope { from, to, message }
    }

    #[test]
    fn routes_match_messages_of_one_link_in_order() {
        let mut wire = Wire::default();
        wire.envelopes.extend([
            envelope(1, 2, 1),
            envelope(1, 3, 2),
            envelope(1, 2, 3),
            envelope(2, 1, 4),
        ]);
        let route = |pick| Route {
            from: Some(NodeId(1)),
            to: Some(NodeId(2)),
            pick,
            ..Route::default()
        };
        let rounds = |envelopes: Vec<Envelope>| -> Vec<u64> {
            let round = |envelope: &Envelope| match envelope.message {
                Message::Ping(ping) => ping.round,
                _ => 0,
            };
            envelopes.iter().map(round).collect()
        };
        assert_eq!(rounds(wire.take(&route(Pick::Last))), [3]);
        wire.envelopes.push_back(envelope(1, 2, 5));
        assert_eq!(rounds(wire.take(&route(Pick::Every))), [1, 5]);
        assert_eq!(wire.envelopes.len(), 2, "messages of other links stay");
    }

    #[test]
    fn cuts_one_direction_unless_both_are_named() {
        let mut wire = Wire::default();
        let one_way = Route {
            from: Some(NodeId(1)),
            to: Some(NodeId(2)),
            ..Route::default()
        };
        wire.cut(one_way.clone());
        assert!(wire.is_cut(&envelope(1, 2, 0)) && !wire.is_cut(&envelope(2, 1, 0)));
        assert!(wire.heal(&one_way) && !wire.is_cut(&envelope(1, 2, 0)));
        wire.cut(Route {
            both: true,
            ..one_way
        });
        assert!(wire.is_cut(&envelope(2, 1, 0)));
        assert!(wire.heal(&Route::default()) && !wire.is_cut(&envelope(2, 1, 0)));
    }
}
