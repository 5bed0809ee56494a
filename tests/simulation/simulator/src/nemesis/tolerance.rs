//! Limits how much may be broken at once: in every configuration that may decide slots, at most a
//! minority. Beyond that no protocol keeps its guarantees, and a run would report false violations.
//!
//! A configuration may decide slots from its `Seal` until the first entry of a later epoch is
//! decided. From then on a quorum of later voters has the whole prefix on disk, and voters that
//! left may be switched off (R4).

use std::collections::BTreeSet;

use paxos::{Configuration, DiskSeq, Epoch, NodeId};

use crate::environment::disk::Image;
use crate::world::World;

impl World {
    /// The voters of every configuration that may decide slots now or soon: from the last one that
    /// is ready to the newest one, and those that are only proposed.
    pub fn in_force(&self) -> impl Iterator<Item = &BTreeSet<NodeId>> {
        let epochs = &self.invariants.epochs;
        let (ready, last) = (epochs.ready().0, epochs.last().epoch);
        let started = (ready..=last.0).filter_map(move |e| epochs.configuration(Epoch(e)));
        let proposed = self
            .proposed_voters
            .iter()
            .filter(move |(epoch, _)| *epoch > last);
        started
            .map(|configuration| &configuration.voters)
            .chain(proposed.map(|(_, v)| v))
    }

    /// The number of these nodes that cannot vote, not even after a restart.
    #[must_use]
    pub fn unable_to_vote(&self, voters: &BTreeSet<NodeId>) -> usize {
        let able = |id: &NodeId| {
            let node = self.replica_of(*id);
            node.is_some_and(|node| self.replicas[node].can_vote())
        };
        voters.iter().filter(|id| !able(id)).count()
    }

    /// Whether a node may lose its disk, or rows on it.
    #[must_use]
    pub fn may_lose_data(&self, node: usize) -> bool {
        let replica = &self.replicas[node];
        let (Some(id), true) = (replica.id(), replica.can_vote()) else {
            return false;
        };
        let tolerates = |voters: &BTreeSet<NodeId>| {
            let allowed = voters.len().saturating_sub(1) / 2;
            !voters.contains(&id) || self.unable_to_vote(voters) < allowed
        };
        self.in_force().all(tolerates)
    }

    /// Whether a node's disk may be rolled back to this image.
    ///
    /// The protocol detects a rolled-back disk only if a voter that answers its `Hello` has seen a
    /// later vote of that disk. Votes go to leaders and candidates only. With the voters r1, r2 and
    /// r3, let r1 vote for r2 and then be rolled back: r1 and r3 are a majority that has not seen
    /// this vote, so r1 may vote again. A run therefore rolls a disk back only if every majority
    /// contains a witness, and then requires that the node never votes again.
    ///
    /// That must hold in every epoch that may decide slots, and in every ended epoch from that of
    /// the image on. Voters that were all rolled back into an ended epoch, or never left it,
    /// continue it until they learn of a later one. A single voter does so alone.
    #[must_use]
    pub fn may_roll_back(&self, node: usize, image: &Image) -> bool {
        let Some(id) = self.replicas[node].id() else {
            return false;
        };
        let votes = self.in_force().any(|voters| voters.contains(&id));
        let witnessed = |voters| self.is_witnessed(id, image.disk_seq, voters);
        votes
            && self.may_lose_data(node)
            && self.in_force().all(witnessed)
            && self.is_refuted(id, image)
    }

    /// Whether every majority that contains voter `id` also contains another voter that has durably
    /// seen a later vote of its disk.
    fn is_witnessed(&self, id: NodeId, to: DiskSeq, voters: &BTreeSet<NodeId>) -> bool {
        let has_seen = |other: &NodeId| {
            let other = self.replica_of(*other).map(|node| &self.replicas[node]);
            other.is_some_and(|other| other.can_vote() && other.disk.image.has_seen(id, to))
        };
        let others = voters.iter().filter(|other| **other != id);
        let blind = others.filter(|other| !has_seen(other)).count();
        // Together with the voter itself, this many others are a majority.
        !voters.contains(&id) || blind < voters.len() / 2
    }

    /// Whether, in each epoch from that of the image on, the voter cannot find a majority that is
    /// still in that epoch and has seen no later vote of its disk.
    fn is_refuted(&self, id: NodeId, image: &Image) -> bool {
        let last = self.invariants.epochs.last().epoch;
        let past = image.configuration.epoch.0..=last.0;
        let mut past = past.filter_map(|epoch| self.invariants.epochs.configuration(Epoch(epoch)));
        past.all(|Configuration { epoch, voters, .. }| {
            let believes = |other: &NodeId| {
                let other = self.replica_of(*other).map(|node| &self.replicas[node]);
                other.is_some_and(|other| {
                    let log = &other.disk.image;
                    log.configuration.epoch <= *epoch && !log.has_seen(id, image.disk_seq)
                })
            };
            let others = voters.iter().filter(|other| **other != id);
            !voters.contains(&id)
                || others.filter(|other| believes(other)).count() < voters.len() / 2
        })
    }
}
