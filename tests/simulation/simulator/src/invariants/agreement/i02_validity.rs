//! I2 Validity: only requested values are decided.
//!
//! Lamport, *Paxos Made Simple* (2001), section 2.1: only a value that has been proposed may be
//! chosen. Clients request commands and client sessions, hosts request node ids, and the operator
//! requests changes of voters.

use std::collections::BTreeSet;

use paxos::{Entry, EntryKind, NodeId, Seal};

use crate::command::Command;
use crate::state::DiskId;
use crate::violation::{Verdict, ensure};

const NAME: &str = "I2";

/// Everything that was requested.
#[derive(Clone, Debug, Default)]
pub struct Validity {
    /// Per client, the lowest `cid` that was not sent yet.
    commands: Vec<u32>,
    disks: BTreeSet<DiskId>,
    voters: BTreeSet<BTreeSet<NodeId>>,
}

impl Validity {
    pub fn on_command(&mut self, command: &Command) {
        let client = usize::from(command.client);
        if self.commands.len() <= client {
            self.commands.resize(client + 1, 0);
        }
        self.commands[client] = self.commands[client].max(command.cid + 1);
    }

    /// A host requests a node id for its disk.
    pub fn on_registration(&mut self, disk: DiskId) {
        self.disks.insert(disk);
    }

    pub fn on_reconfiguration(&mut self, voters: &BTreeSet<NodeId>) {
        self.voters.insert(voters.clone());
    }

    pub fn on_applied(&self, entry: &Entry) -> Verdict {
        let payload = &entry.payload;
        let requested = match entry.kind {
            EntryKind::Batch | EntryKind::RegisterSession => {
                Command::decode(payload).is_some_and(|command| self.was_sent(&command))
            }
            EntryKind::RegisterNode => payload
                .first_chunk::<8>()
                .is_some_and(|bytes| self.disks.contains(&DiskId(u64::from_le_bytes(*bytes)))),
            EntryKind::Seal => {
                Seal::decode(payload).is_some_and(|seal| self.voters.contains(&seal.voters))
            }
            EntryKind::Ready | EntryKind::Noop => payload.is_empty(),
        };
        let (slot, kind) = (entry.slot, entry.kind);
        ensure!(
            NAME,
            requested,
            "the {kind:?} at {slot} was never requested"
        );
        Ok(())
    }

    fn was_sent(&self, command: &Command) -> bool {
        let below = self.commands.get(usize::from(command.client));
        below.is_some_and(|below| command.cid < *below)
    }
}

#[cfg(test)]
mod tests {
    use super::Validity;
    use crate::invariants::testing::{ballot, command, entry, violation};
    use paxos::Chain;

    #[test]
    fn detects_a_command_that_no_client_sent() {
        let mut validity = Validity::default();
        validity.on_command(&command(0));
        let applied = |cid| entry(Chain::GENESIS, 1, ballot(1, 1), command(cid).encode(0));
        assert_eq!(validity.on_applied(&applied(0)), Ok(()));
        assert_eq!(violation(validity.on_applied(&applied(1))), Some("I2"));
    }

    #[test]
    fn detects_voters_that_no_operator_requested() {
        let mut validity = Validity::default();
        let voters = [paxos::NodeId(1), paxos::NodeId(2)].into();
        let seal = paxos::Seal {
            epoch: paxos::Epoch(2),
            starter: paxos::NodeId(1),
            voters,
        };
        let mut sealed = entry(Chain::GENESIS, 1, ballot(1, 1), seal.encode());
        sealed.kind = paxos::EntryKind::Seal;
        assert_eq!(violation(validity.on_applied(&sealed)), Some("I2"));
        validity.on_reconfiguration(&seal.voters);
        assert_eq!(validity.on_applied(&sealed), Ok(()));
    }
}
