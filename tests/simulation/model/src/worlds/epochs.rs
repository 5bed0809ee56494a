//! Worlds with several epochs: `Seal`s, new voters, and voters that leave and return.

use crate::world::{Goal, SetupStep, World};

pub(super) fn small() -> Vec<World> {
    vec![
        World {
            nodes: &[1, 2, 3, 4],
            seals: &[&[1, 2, 4]],
            slots: 0,
            seal_slots: 1,
            campaigns: 1,
            slow_disks: true,
            early: true,
            goals: &[Goal::Ready(2), Goal::Everywhere(1), Goal::Everywhere(2)],
            ..World::base(
                "seal-slow",
                "one candidate, one voter replaced, every disk slow",
            )
        },
        World {
            nodes: &[1, 2, 3, 4],
            seals: &[&[1, 2, 4]],
            slots: 2,
            seal_slots: 1,
            goals: &[Goal::Ready(2), Goal::Decided(2), Goal::Everywhere(2)],
            ..World::base("seal", "two candidates, one voter replaced")
        },
        World {
            nodes: &[1, 2, 3, 4],
            seals: &[&[1, 2, 4]],
            first_slot: 3,
            slots: 3,
            seal_slots: 1,
            goals: &[Goal::Ready(2), Goal::Decided(3), Goal::Everywhere(3)],
            ..World::base(
                "seal-next",
                "two candidates, a Seal in the first slot, and slots of the next epoch",
            )
        },
        World {
            nodes: &[1, 2, 3, 4, 5],
            seals: &[&[1, 2, 4], &[1, 4, 5]],
            slots: 0,
            campaigns: 1,
            seal_slots: 3,
            goals: &[Goal::Ready(2), Goal::Ready(3), Goal::Everywhere(4)],
            ..World::base("two-seals", "one candidate, two Seals")
        },
        World {
            nodes: &[1, 2, 3, 4],
            seals: &[&[2, 3, 4]],
            slots: 0,
            seal_slots: 1,
            reads: 1,
            campaigns: 1,
            goals: &[Goal::Ready(2), Goal::Read],
            ..World::base(
                "read-seal",
                "one candidate, which is replaced, and one read",
            )
        },
        World {
            nodes: &[1, 2, 3, 4],
            seals: &[&[1, 2, 4]],
            slots: 3,
            seal_slots: 1,
            campaigns: 1,
            proposers: &[3],
            setup: SEAL_BELOW_A_ROW,
            goals: &[Goal::Ready(2), Goal::Everywhere(2)],
            ..World::base(
                "seal-below-a-row",
                "phase 1 finds a Seal, and above it a row that was not chosen",
            )
        },
        World {
            nodes: &[1, 2, 3, 4, 5],
            seals: &[&[1, 2, 4], &[1, 4, 5]],
            slots: 0,
            seal_slots: 3,
            campaigns: 0,
            slow_disks: true,
            setup: TWO_SEALS,
            goals: &[Goal::Returned(5, 3), Goal::Everywhere(3)],
            ..World::base(
                "late-newcomer",
                "a new node on a slow disk learns of two Seals that the others have passed",
            )
        },
    ]
}

/// Nodes 1 to 4 have passed two `Seal`s. Node 5 has an empty log.
const TWO_SEALS: &[SetupStep] = &[
    SetupStep::Campaign(1),
    SetupStep::Settle(&[1, 2, 3, 4]),
    SetupStep::Reconfigure(1),
    SetupStep::Settle(&[1, 2, 3, 4]),
    SetupStep::Reconfigure(1),
    SetupStep::Settle(&[1, 2, 3, 4]),
    SetupStep::DropMessages,
];

/// Node 1 has two rows that no other node has. Nodes 2 and 3 have a `Seal` in the slot of the first
/// one, but no node knows that it is decided.
const SEAL_BELOW_A_ROW: &[SetupStep] = &[
    SetupStep::Campaign(1),
    SetupStep::Settle(&[1, 2]),
    SetupStep::Propose(1),
    SetupStep::Propose(1),
    SetupStep::DropMessages,
    SetupStep::Campaign(2),
    SetupStep::Settle(&[2, 3]),
    SetupStep::Reconfigure(2),
    SetupStep::Settle(&[3]),
    SetupStep::DropMessages,
];

pub(super) fn large() -> Vec<World> {
    vec![
        World {
            nodes: &[1, 2, 3, 4],
            seals: &[&[1, 2, 4]],
            slots: 3,
            seal_slots: 2,
            goals: &[Goal::Ready(2), Goal::Decided(3), Goal::Everywhere(3)],
            ..World::base(
                "seal-slots",
                "two candidates, one voter replaced, three slots",
            )
        },
        World {
            nodes: &[1, 2, 3, 4],
            seals: &[&[1, 2, 4]],
            seal_slots: 1,
            campaigns: 3,
            goals: &[Goal::Ready(2), Goal::Decided(2)],
            ..World::base(
                "seal-old-rows",
                "two candidates, three campaigns, one voter replaced",
            )
        },
        World {
            nodes: &[1, 2, 3, 4],
            seals: &[&[1, 2, 4]],
            first_slot: 3,
            slots: 3,
            seal_slots: 1,
            crashes: 1,
            crashing: &[1, 4],
            goals: &[Goal::Ready(2), Goal::Decided(3), Goal::AfterCrashes(3)],
            ..World::base(
                "seal-next-crash",
                "as seal-next, and the starter or the new voter crashes",
            )
        },
        World {
            nodes: &[1, 2, 3, 4],
            seals: &[&[2, 3, 4]],
            slots: 0,
            seal_slots: 1,
            reads: 1,
            goals: &[Goal::Ready(2), Goal::Read],
            ..World::base(
                "read-seal-candidates",
                "two candidates, one of which is replaced, and one read",
            )
        },
        World {
            nodes: &[1, 2, 3, 4, 5, 6],
            proposers: &[1, 4],
            seals: &[&[4, 5, 6]],
            slots: 0,
            seal_slots: 1,
            goals: &[Goal::Ready(2), Goal::Everywhere(1), Goal::Everywhere(2)],
            ..World::base("disjoint", "two candidates, all voters replaced")
        },
        World {
            nodes: &[1, 2, 3, 4],
            seals: &[&[1, 2, 4]],
            slots: 0,
            seal_slots: 1,
            crashes: 1,
            goals: &[Goal::Ready(2), Goal::AfterCrashes(2)],
            ..World::base(
                "seal-crash",
                "two candidates, one voter replaced, one crash",
            )
        },
        World {
            nodes: &[1, 2, 3, 4, 5],
            seals: &[&[1, 2, 4], &[1, 4, 5]],
            slots: 0,
            campaigns: 1,
            seal_slots: 3,
            slow_disks: true,
            goals: &[Goal::Ready(2), Goal::Ready(3), Goal::Everywhere(4)],
            ..World::base(
                "two-seals-slow",
                "one candidate, two Seals, every disk slow",
            )
        },
        World {
            nodes: &[1, 2, 3, 4, 5],
            seals: &[&[1, 2, 4], &[1, 4, 5]],
            slots: 0,
            seal_slots: 3,
            goals: &[Goal::Ready(2), Goal::Ready(3), Goal::Everywhere(4)],
            ..World::base("two-seals-candidates", "two candidates, two Seals")
        },
        World {
            nodes: &[1, 2, 3, 4],
            proposers: &[1, 3],
            seals: &[&[1, 2, 4], &[1, 2, 3]],
            slots: 0,
            seal_slots: 3,
            crashes: 1,
            crashing: &[3],
            goals: &[
                Goal::Ready(2),
                Goal::Ready(3),
                Goal::Returned(3, 3),
                Goal::AfterCrashes(4),
            ],
            ..World::base(
                "return",
                "a voter is removed, crashes, and is added again with its old disk",
            )
        },
    ]
}
