//! I12: each epoch has one configuration, decides slots only between its own start and its `Seal`,
//! begins with `Ready`, and counts only the votes of its own voters.
//!
//! Lamport, Malkhi, Zhou, *Stoppable Paxos* (2008) and *Reconfiguring a State Machine* (2010): no
//! command is chosen after a stop command, and the next configuration is a function of the prefix.
//! This covers the rules R2 to R5 and D7.

use std::collections::BTreeMap;

use paxos::{Ballot, Configuration, Entry, EntryKind, Epoch, NodeId, Round, Seal, Slot};

use crate::environment::disk::Image;
use crate::invariants::Identity;
use crate::violation::{Verdict, ensure};

const NAME: &str = "I12";

#[derive(Clone, Debug, Default)]
pub struct Epochs {
    /// In order; the first element is the first epoch.
    configurations: Vec<Configuration>,
    /// The node that each `Seal` allows to lead the next epoch without phase 1.
    starters: BTreeMap<Epoch, NodeId>,
    /// The node that did so.
    started: BTreeMap<Epoch, NodeId>,
    /// The highest epoch whose `Ready` was applied by any node.
    ready: Epoch,
}

impl Epochs {
    #[must_use]
    pub fn new(first: Configuration) -> Self {
        Self {
            configurations: vec![first],
            ready: Epoch::FIRST,
            ..Self::default()
        }
    }

    /// A node has entered an epoch, or learned its configuration from a `Seal` or a snapshot.
    pub fn on_configuration(&mut self, configuration: &Configuration) -> Verdict {
        let epoch = configuration.epoch;
        if let Some(known) = self.configuration(epoch) {
            ensure!(
                NAME,
                known == configuration,
                "{configuration:?} contradicts {known:?}"
            );
            return Ok(());
        }
        let last = self.last();
        let follows = epoch == last.epoch.next() && configuration.start > last.start;
        ensure!(NAME, follows, "{configuration:?} cannot follow {last:?}");
        self.configurations.push(configuration.clone());
        Ok(())
    }

    /// The configuration of an epoch, if any node knows it.
    #[must_use]
    pub fn configuration(&self, epoch: Epoch) -> Option<&Configuration> {
        let index = epoch.0.checked_sub(Epoch::FIRST.0)?;
        self.configurations.get(index as usize)
    }

    /// The newest epoch that any node knows.
    #[must_use]
    pub fn last(&self) -> &Configuration {
        self.configurations
            .last()
            .expect("the first epoch always exists")
    }

    /// The highest epoch whose `Ready` was applied by any node: a quorum of its voters has the
    /// whole prefix on disk.
    #[must_use]
    pub const fn ready(&self) -> Epoch {
        self.ready
    }

    /// A row is about to become durable. It must be above the start of its epoch.
    pub fn on_row(&self, identity: Identity, row: &Entry) -> Verdict {
        let (slot, epoch) = (row.slot, row.ballot.epoch);
        let start = self
            .configuration(epoch)
            .map(|configuration| configuration.start);
        ensure!(
            NAME,
            start.is_some_and(|start| slot > start),
            "{} stores {slot} of {epoch}, which starts after {start:?}",
            identity.id
        );
        Ok(())
    }

    pub fn on_applied(&mut self, entry: &Entry) -> Verdict {
        let (slot, epoch) = (entry.slot, entry.ballot.epoch);
        let (begins, ends) = (self.configuration(epoch), self.configuration(epoch.next()));
        let start = begins.map_or(Slot(u64::MAX), |configuration| configuration.start);
        let end = ends.map_or(Slot(u64::MAX), |configuration| configuration.start);
        ensure!(
            NAME,
            start < slot && slot <= end,
            "{slot} is decided in {epoch}, which covers ({start}, {end}]"
        );
        let is_first = epoch > Epoch::FIRST && slot == start.next();
        let is_ready = entry.kind == EntryKind::Ready;
        ensure!(
            NAME,
            is_first == is_ready,
            "{slot}, the first slot of {epoch}, holds a {:?}",
            entry.kind
        );
        if is_ready {
            self.ready = self.ready.max(epoch);
        }
        if entry.kind == EntryKind::Seal {
            let seal = Seal::decode(&entry.payload);
            let seal = seal.filter(|seal| seal.epoch == epoch.next());
            let Some(seal) = seal else {
                ensure!(
                    NAME,
                    false,
                    "the Seal at {slot} of {epoch} does not name the next epoch"
                );
                return Ok(());
            };
            self.on_configuration(&seal.configuration(slot))?;
            self.starters.insert(seal.epoch, seal.starter);
            return self.check_starter(seal.epoch);
        }
        Ok(())
    }

    /// A node has become leader. Only the starter that the `Seal` names may lead at round 0.
    pub fn on_leading(&mut self, ballot: Ballot) -> Verdict {
        if ballot.round != Round(0) {
            return Ok(());
        }
        ensure!(
            NAME,
            ballot.epoch > Epoch::FIRST,
            "{ballot} leads the first epoch without an election"
        );
        let other = self.started.insert(ballot.epoch, ballot.node);
        ensure!(
            NAME,
            other.is_none(),
            "{ballot} leads, but {other:?} did before"
        );
        self.check_starter(ballot.epoch)
    }

    fn check_starter(&self, epoch: Epoch) -> Verdict {
        if let (Some(named), Some(did)) = (self.starters.get(&epoch), self.started.get(&epoch)) {
            ensure!(
                NAME,
                named == did,
                "the starter of {epoch} is {named}, but {did} started it"
            );
        }
        Ok(())
    }

    /// A node reports that all epochs before this one have ended.
    pub fn on_ended(&self, identity: Identity, epoch: Epoch) -> Verdict {
        let last = self.last().epoch;
        ensure!(
            NAME,
            epoch <= last,
            "{} announces {epoch}, but the newest is {last}",
            identity.id
        );
        Ok(())
    }

    /// A node votes or proposes in an epoch. It must be a voter of the epoch that is active on its
    /// disk.
    pub fn on_vote(&self, identity: Identity, epoch: Epoch, image: &Image) -> Verdict {
        let active = &image.configuration;
        let may = active.epoch == epoch && active.voters.contains(&identity.id);
        ensure!(
            NAME,
            may,
            "{} votes in {epoch}; active on its disk is {active:?}",
            identity.id
        );
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::Epochs;
    use crate::invariants::testing::{at, ballot, entry, identity, image, three, violation};
    use bytes::Bytes;
    use paxos::{Ballot, Chain, Configuration, Entry, EntryKind, Epoch, NodeId, Round, Seal};

    fn row(number: u64, epoch: u64, kind: EntryKind, payload: Bytes) -> Entry {
        let ballot = Ballot {
            epoch: Epoch(epoch),
            ..ballot(1, 1)
        };
        let mut row = entry(Chain::GENESIS, number, ballot, payload);
        row.kind = kind;
        row
    }

    fn seal(number: u64, epoch: u64) -> Entry {
        let voters = (1..=2).map(NodeId).collect();
        let seal = Seal {
            epoch: Epoch(epoch + 1),
            starter: NodeId(2),
            voters,
        };
        row(number, epoch, EntryKind::Seal, seal.encode())
    }

    fn sealed() -> Epochs {
        let mut epochs = Epochs::new(three());
        epochs.on_applied(&seal(5, 1)).expect("a Seal");
        epochs
    }

    #[test]
    fn confines_each_epoch_to_its_slots() {
        let mut epochs = sealed();
        let batch = |number, epoch| row(number, epoch, EntryKind::Batch, Bytes::new());
        assert_eq!(epochs.on_applied(&batch(4, 1)), Ok(()));
        assert_eq!(
            violation(epochs.on_applied(&batch(6, 1))),
            Some("I12"),
            "above the Seal"
        );
        assert_eq!(
            violation(epochs.on_applied(&batch(5, 2))),
            Some("I12"),
            "at or below the Seal"
        );
        assert_eq!(
            violation(epochs.on_applied(&batch(6, 2))),
            Some("I12"),
            "the first entry is not Ready"
        );
        let ready = row(6, 2, EntryKind::Ready, Bytes::new());
        assert_eq!(epochs.on_applied(&ready), Ok(()));
        assert_eq!(epochs.ready(), Epoch(2));
        assert_eq!(epochs.on_applied(&batch(7, 2)), Ok(()));
    }

    #[test]
    fn detects_a_second_configuration_of_an_epoch() {
        let mut epochs = sealed();
        let other = Configuration {
            start: at(4),
            ..epochs.last().clone()
        };
        assert_eq!(violation(epochs.on_configuration(&other)), Some("I12"));
        let same = epochs.last().clone();
        assert_eq!(epochs.on_configuration(&same), Ok(()));
        let skipped = Configuration {
            epoch: Epoch(4),
            start: at(9),
            ..same
        };
        assert_eq!(violation(epochs.on_configuration(&skipped)), Some("I12"));
    }

    #[test]
    fn lets_only_the_starter_skip_phase_1_and_only_once() {
        let first = |node| Ballot {
            epoch: Epoch(2),
            round: Round(0),
            node: NodeId(node),
        };
        assert_eq!(violation(sealed().on_leading(first(1))), Some("I12"));
        let mut epochs = sealed();
        assert_eq!(epochs.on_leading(first(2)), Ok(()));
        assert_eq!(violation(epochs.on_leading(first(2))), Some("I12"));
    }

    #[test]
    fn lets_only_voters_of_the_active_epoch_vote() {
        let (epochs, held) = (sealed(), image(ballot(1, 1), &[]));
        assert_eq!(epochs.on_vote(identity(3), Epoch(1), &held), Ok(()));
        assert_eq!(
            violation(epochs.on_vote(identity(3), Epoch(2), &held)),
            Some("I12")
        );
        assert_eq!(
            violation(epochs.on_vote(identity(4), Epoch(1), &held)),
            Some("I12")
        );
        assert_eq!(epochs.on_ended(identity(1), Epoch(2)), Ok(()));
        assert_eq!(
            violation(epochs.on_ended(identity(1), Epoch(3))),
            Some("I12")
        );
    }
}
