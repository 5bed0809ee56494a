//! Worlds with lost, rolled-back, wiped and damaged disks, with snapshots, and with promises of
//! several pages.

use crate::violation::Rule;
use crate::world::{Goal, SetupStep, World};

/// Three batches of this size fill a page of a promise.
const LARGE_BATCH_BYTES: usize = 256 * 1024;

pub(super) fn small() -> Vec<World> {
    vec![
        World {
            nodes: &[1, 2, 3, 4],
            seals: &[&[1, 2, 4]],
            slots: 1,
            campaigns: 1,
            faulty_disks: &[2, 3],
            losses: 1,
            goals: &[Goal::Ready(2), Goal::Lost(3)],
            ..World::base(
                "lost-disk",
                "one candidate, a disk is lost, and a new node replaces it",
            )
        },
        World {
            campaigns: 1,
            proposers: &[2, 3],
            installs: 1,
            catch_up_messages: true,
            fetching: true,
            setup: SNAPSHOT,
            goals: &[Goal::Installed, Goal::Everywhere(2)],
            ..World::base(
                "snapshot",
                "a node without rows needs a snapshot, because the logs are compacted",
            )
        },
        World {
            campaigns: 1,
            proposers: &[3],
            proposals: 1,
            slots: 4,
            payload_bytes: LARGE_BATCH_BYTES,
            setup: PAGES,
            goals: &[Goal::Everywhere(4)],
            ..World::base("pages", "the decisive promise has two pages")
        },
        World {
            slots: 1,
            damages: 1,
            goals: &[Goal::AfterDamage(1)],
            ..World::base("damage", "two candidates, one slot, one damaged row")
        },
        World {
            campaigns: 2,
            proposers: &[1, 3],
            slots: 1,
            faulty_disks: &[2],
            wipes: 1,
            expected_violation: Some(Rule::Agreement),
            checked_rules: vec![Rule::Agreement],
            ..World::base(
                "amnesia",
                "an empty disk under an old id, which the protocol forbids",
            )
        },
        World {
            campaigns: 2,
            proposers: &[1, 3],
            slots: 1,
            faulty_disks: &[1],
            backups: 1,
            hello: true,
            setup: ADMITTED,
            expected_violation: Some(Rule::Agreement),
            checked_rules: vec![Rule::Agreement],
            ..World::base(
                "turned-back",
                "a disk is rolled back, which Hello cannot always detect",
            )
        },
        World {
            slots: 1,
            campaigns: 1,
            crashes: 1,
            waits: 1,
            hello: true,
            setup: ADMITTED,
            goals: &[Goal::AfterCrashes(1)],
            ..World::base(
                "hello",
                "a crash, after which no disk is mistaken for a rolled-back one",
            )
        },
    ]
}

/// All nodes were admitted after their `Hello`.
const ADMITTED: &[SetupStep] = &[SetupStep::Settle(&[1, 2, 3]), SetupStep::DropMessages];

/// Nodes 1 and 2 have decided a slot and compacted it. Node 1 leads, and node 3 has an empty log.
const SNAPSHOT: &[SetupStep] = &[
    SetupStep::Campaign(1),
    SetupStep::Settle(&[1, 2]),
    SetupStep::Propose(1),
    SetupStep::Settle(&[1, 2]),
    SetupStep::Compact(1),
    SetupStep::Compact(2),
    SetupStep::Settle(&[1, 2]),
    SetupStep::DropMessages,
];

/// Node 1 has decided four rows. Node 2 has them on disk, but does not know that they are decided.
/// Node 3 has an empty log.
const PAGES: &[SetupStep] = &[
    SetupStep::Campaign(1),
    SetupStep::Settle(&[1, 2]),
    SetupStep::Propose(1),
    SetupStep::Propose(1),
    SetupStep::Propose(1),
    SetupStep::Propose(1),
    SetupStep::Settle(&[2]),
    SetupStep::Settle(&[1]),
    SetupStep::DropMessages,
];

/// As `PAGES`, with six rows. After two more are decided, the remaining ones still need two pages.
const LONG_PROMISE: &[SetupStep] = &[
    SetupStep::Campaign(1),
    SetupStep::Settle(&[1, 2]),
    SetupStep::Propose(1),
    SetupStep::Propose(1),
    SetupStep::Propose(1),
    SetupStep::Propose(1),
    SetupStep::Propose(1),
    SetupStep::Propose(1),
    SetupStep::Settle(&[2]),
    SetupStep::Settle(&[1]),
    SetupStep::DropMessages,
];

pub(super) fn large() -> Vec<World> {
    vec![
        World {
            slots: 1,
            compactions: 1,
            installs: 1,
            crashes: 1,
            crashing: &[3],
            catch_up_messages: true,
            fetching: true,
            goals: &[Goal::Installed, Goal::Everywhere(1), Goal::AfterCrashes(1)],
            ..World::base(
                "snapshot-crash",
                "compaction at any time, a snapshot, a crash",
            )
        },
        World {
            campaigns: 1,
            proposers: &[3],
            proposals: 1,
            slots: 6,
            payload_bytes: LARGE_BATCH_BYTES,
            setup: LONG_PROMISE,
            goals: &[Goal::Everywhere(6)],
            ..World::base(
                "pages-views",
                "a promise of several pages, some of which are sent after more slots were \
                 decided",
            )
        },
    ]
}
