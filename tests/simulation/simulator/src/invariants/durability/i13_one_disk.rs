//! I13: a node id belongs to one disk. A wiped disk never votes under its old id.
//!
//! In Chandra, Griesemer, Redstone, *Paxos Made Live* (2007), section 5.1, a replica that lost its
//! disk rejoins under its id after a while. Here it joins as a new node, because under the old id
//! it would deny votes that it gave.

use std::collections::BTreeMap;

use paxos::NodeId;

use crate::invariants::Identity;
use crate::state::DiskId;
use crate::violation::{Verdict, ensure};

const NAME: &str = "I13";

#[derive(Clone, Debug, Default)]
pub struct OneDisk {
    disks: BTreeMap<NodeId, DiskId>,
    ids: BTreeMap<DiskId, NodeId>,
}

impl OneDisk {
    /// A process has started from a disk.
    pub fn on_start(&mut self, identity: Identity) -> Verdict {
        let disk = *self.disks.entry(identity.id).or_insert(identity.disk);
        ensure!(
            NAME,
            disk == identity.disk,
            "{} runs from {:?} and from {disk:?}",
            identity.id,
            identity.disk
        );
        let id = *self.ids.entry(identity.disk).or_insert(identity.id);
        ensure!(
            NAME,
            id == identity.id,
            "{:?} runs as {} and as {id}",
            identity.disk,
            identity.id
        );
        Ok(())
    }

    /// A node votes. It must run from the disk that owns its id.
    pub fn on_vote(&self, identity: Identity) -> Verdict {
        let disk = self.disks.get(&identity.id);
        ensure!(
            NAME,
            disk == Some(&identity.disk),
            "{} votes from {:?}, which does not own its id",
            identity.id,
            identity.disk
        );
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::OneDisk;
    use crate::invariants::Identity;
    use crate::invariants::testing::{identity, violation};
    use crate::state::DiskId;

    #[test]
    fn detects_a_second_disk_under_one_id() {
        let mut disks = OneDisk::default();
        assert_eq!(disks.on_start(identity(1)), Ok(()));
        assert_eq!(disks.on_start(identity(1)), Ok(()), "a restart");
        assert_eq!(disks.on_vote(identity(1)), Ok(()));
        let wiped = Identity {
            disk: DiskId(999),
            ..identity(1)
        };
        assert_eq!(violation(disks.on_start(wiped)), Some("I13"));
        assert_eq!(violation(disks.on_vote(wiped)), Some("I13"));
        let renamed = Identity {
            disk: identity(1).disk,
            ..identity(2)
        };
        assert_eq!(violation(disks.on_start(renamed)), Some("I13"));
    }
}
