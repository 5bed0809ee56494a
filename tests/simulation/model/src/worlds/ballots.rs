//! Worlds with one epoch: competing ballots, slow disks, crashes, transfers of leadership, and
//! reads.

use crate::world::{Goal, SetupStep, World};

pub(super) fn small() -> Vec<World> {
    vec![
        World {
            slots: 1,
            slow_disks: true,
            catch_up_messages: true,
            nacks: true,
            gaps: true,
            doubts: true,
            goals: &[Goal::Everywhere(1)],
            ..World::base(
                "one-slot",
                "two candidates, one slot, every disk slow, every kind of message",
            )
        },
        World {
            goals: &[Goal::Everywhere(2)],
            ..World::base("two-slots", "two candidates, two slots")
        },
        World {
            slots: 1,
            crashes: 1,
            goals: &[Goal::AfterCrashes(1)],
            ..World::base("crash", "two candidates, one slot, one crash of any node")
        },
        with_a_crash_of(
            &[1],
            "crash-1",
            "two candidates, two slots, one crash of node 1",
        ),
        with_a_crash_of(
            &[2],
            "crash-2",
            "two candidates, two slots, one crash of node 2",
        ),
        with_a_crash_of(
            &[3],
            "crash-3",
            "two candidates, two slots, one crash of node 3",
        ),
        World {
            campaigns: 1,
            transfers: 1,
            waits: 1,
            doubts: true,
            slots: 1,
            proposers: &[1],
            goals: &[Goal::Everywhere(1)],
            ..World::base(
                "transfer",
                "leadership is transferred, and the old leader resumes after a timeout",
            )
        },
        World {
            slots: 1,
            reads: 1,
            doubts: true,
            goals: &[Goal::Read, Goal::Everywhere(1)],
            ..World::base("read", "two candidates, one slot, one linearizable read")
        },
        World {
            campaigns: 1,
            proposers: &[3],
            setup: OLD_ROW,
            goals: &[Goal::Everywhere(2)],
            ..World::base(
                "old-row",
                "a node has a row that was not chosen, below the base of the next ballot",
            )
        },
        World {
            nodes: &[1, 2, 3, 4],
            slots: 1,
            proposers: &[1, 4],
            goals: &[Goal::Everywhere(1)],
            ..World::base("learner", "two candidates and a learner")
        },
        World {
            voters: &[1, 2, 3, 4, 5],
            nodes: &[1, 2, 3, 4, 5],
            campaigns: 0,
            setup: CUT_OFF,
            goals: &[Goal::Decided(1), Goal::Everywhere(1)],
            ..World::base(
                "cut-off",
                "a leader continues with one follower, while three others have decided another \
                 value",
            )
        },
    ]
}

/// A crash of any node is a crash of node 1, 2 or 3. Each of these worlds is small enough for a
/// complete search, because only the disk of the node that may crash is slow.
fn with_a_crash_of(crashing: &'static [u64], name: &'static str, about: &'static str) -> World {
    World {
        crashes: 1,
        crashing,
        goals: &[Goal::AfterCrashes(2)],
        ..World::base(name, about)
    }
}

/// Node 1 has a row that no other node has. The others have decided another value in its slot.
const OLD_ROW: &[SetupStep] = &[
    SetupStep::Campaign(1),
    SetupStep::Settle(&[1, 2]),
    SetupStep::Propose(1),
    SetupStep::DropMessages,
    SetupStep::Campaign(2),
    SetupStep::Settle(&[2, 3]),
    SetupStep::Propose(2),
    SetupStep::Settle(&[2, 3]),
    SetupStep::DropMessages,
];

/// Nodes 1 and 2 have a row of node 1. Nodes 3 to 5 have decided another value in its slot, and
/// node 1 does not know that.
const CUT_OFF: &[SetupStep] = &[
    SetupStep::Campaign(1),
    SetupStep::Settle(&[1, 2, 3]),
    SetupStep::Propose(1),
    SetupStep::Settle(&[2]),
    SetupStep::DropMessages,
    SetupStep::Campaign(4),
    SetupStep::Settle(&[3, 4, 5]),
    SetupStep::Propose(4),
    SetupStep::Settle(&[3, 4, 5]),
    SetupStep::DropMessages,
];

pub(super) fn large() -> Vec<World> {
    vec![
        World {
            slow_disks: true,
            catch_up_messages: true,
            goals: &[Goal::Everywhere(2)],
            ..World::base(
                "two-slots-slow",
                "two candidates, two slots, every disk slow",
            )
        },
        World {
            crashes: 2,
            slots: 1,
            goals: &[Goal::AfterCrashes(1)],
            ..World::base("two-crashes", "two candidates, one slot, two crashes")
        },
        World {
            slots: 1,
            campaigns: 3,
            proposers: &[1, 2, 3],
            goals: &[Goal::Everywhere(1)],
            ..World::base("three-candidates", "three candidates, one slot")
        },
        World {
            campaigns: 3,
            goals: &[Goal::Everywhere(2)],
            ..World::base(
                "three-campaigns",
                "two candidates, three campaigns, two slots",
            )
        },
        World {
            campaigns: 3,
            proposers: &[1, 2, 3],
            goals: &[Goal::Everywhere(2)],
            ..World::base("three-candidates-two", "three candidates, two slots")
        },
        World {
            slots: 1,
            campaigns: 3,
            crashes: 1,
            goals: &[Goal::AfterCrashes(1)],
            ..World::base(
                "three-campaigns-crash",
                "two candidates, three campaigns, one slot, one crash",
            )
        },
        World {
            voters: &[1, 2, 3, 4, 5],
            nodes: &[1, 2, 3, 4, 5],
            slots: 1,
            goals: &[Goal::Everywhere(1)],
            ..World::base("five", "five acceptors, two candidates, one slot")
        },
        World {
            reads: 2,
            goals: &[Goal::Read, Goal::Everywhere(2)],
            ..World::base(
                "read-two-slots",
                "two candidates, two slots, two linearizable reads",
            )
        },
        World {
            campaigns: 2,
            transfers: 1,
            waits: 1,
            goals: &[Goal::Everywhere(2)],
            ..World::base(
                "transfer-candidates",
                "transfer of leadership, two candidates, two slots",
            )
        },
    ]
}
