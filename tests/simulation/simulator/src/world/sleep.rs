//! What wakes a sleeping cluster from outside, and programs that never sleep.

use paxos::{Input, Message, NodeId};

use super::{Packet, World};
use crate::report::Mark;

impl World {
    /// Closes the connections from a node to all others. The notices travel like messages.
    pub fn close_connections(&mut self, node: usize) {
        for host in 0..self.hosts.len() {
            self.close_connection(node, self.hosts[host]);
        }
    }

    /// Closes the connection from one node to another.
    pub fn close_connection(&mut self, from: usize, to: usize) {
        let Some(id) = self.replicas[to].id().filter(|_| from != to) else {
            return;
        };
        if self.random.per_mille(self.knobs.unnoticed) {
            self.counters.hit(Mark::Unnoticed);
        } else {
            self.transmit(from, id, Packet::Closed);
        }
    }

    pub(super) fn notice_closed(&mut self, node: usize, peer: NodeId) {
        if !self.is_sleepless(node) {
            self.counters.hit(Mark::ConnectionsLost);
            self.step(node, Input::ConnectionLost { peer });
        }
    }

    /// Asks every replica for its status, as a gateway does whose commands get no answer.
    pub fn probe(&mut self) {
        self.counters.hit(Mark::Probes);
        for node in 0..self.replicas.len() {
            if self.replicas[node].is_up(self.now) && !self.is_sleepless(node) {
                self.step(node, Input::Probe);
            }
        }
    }

    /// Whether processes run, and all of them sleep. A node that was not healed does not count: on
    /// a rolled-back disk it runs on until its core halts.
    #[must_use]
    pub fn is_asleep(&self) -> bool {
        let replicas = self
            .replicas
            .iter()
            .filter(|replica| !replica.permanently_down);
        let mut processes = replicas.flat_map(|replica| &replica.process).peekable();
        processes.peek().is_some() && processes.all(|process| process.core.is_asleep())
    }

    /// Whether the node runs a program that never sleeps.
    #[must_use]
    pub fn is_sleepless(&self, node: usize) -> bool {
        let process = self.replicas[node].process.as_ref();
        process.is_some_and(|process| process.is_sleepless)
    }

    /// A message without the fields that the program of this node lacks.
    pub(super) fn as_known_to(&self, node: usize, mut message: Message) -> Message {
        match &mut message {
            Message::Ping(ping) => ping.calm &= !self.is_sleepless(node),
            Message::Pong(pong) => pong.calm &= !self.is_sleepless(node),
            _ => {}
        }
        message
    }
}
