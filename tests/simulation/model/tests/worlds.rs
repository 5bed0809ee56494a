//! Searches the quickest worlds completely. No schedule of messages, disks and crashes may violate
//! a rule, and each world must reach its goals. `make model` searches the others.

use anyhow::{Context, Result, ensure};
use model::search::{Bounds, check};
use model::world::World;
use model::worlds;

/// These take half a minute on two cores.
const QUICK: [&str; 12] = [
    "one-slot",
    "two-slots",
    "crash",
    "transfer",
    "read",
    "old-row",
    "learner",
    "cut-off",
    "seal-slow",
    "seal",
    "seal-below-a-row",
    "late-newcomer",
];

#[test]
fn finds_no_violation_in_the_quick_worlds() -> Result<()> {
    let bounds = Bounds {
        threads: 2,
        steps: 0,
        depth_first: false,
    };
    for name in QUICK {
        let world = worlds::named(name).context(name)?;
        let (name, expected_violation) = (world.name, world.expected_violation);
        let report = check(world, bounds);
        println!(
            "{name}: {} states, {:.1} s",
            report.states,
            report.took.as_secs_f64()
        );
        let found = report
            .violation
            .as_ref()
            .map(|(violation, path)| (violation.rule, path));
        ensure!(
            found.map(|(rule, _)| rule) == expected_violation,
            "{name}: found {found:?}, expected {expected_violation:?}"
        );
        ensure!(
            expected_violation.is_some() || (report.complete && report.missed.is_empty()),
            "{name}: complete: {}, goals not reached: {:?}",
            report.complete,
            report.missed
        );
    }
    Ok(())
}

/// Removing futile messages saves states. This test searches some worlds also without that, and
/// compares the results.
#[test]
fn reaches_the_same_verdict_with_and_without_futile_messages() -> Result<()> {
    for name in ["transfer", "learner", "old-row", "pages"] {
        let world = World {
            // Large batches only serve to fill pages, and they take time.
            payload_bytes: 4,
            ..worlds::named(name).context(name)?
        };
        let whole = World {
            drop_futile: false,
            ..world.clone()
        };
        let (some, all) = (
            check(world, Bounds::default()),
            check(whole, Bounds::default()),
        );
        println!(
            "{name}: {} states, {} with futile messages",
            some.states, all.states
        );
        ensure!(
            some.complete && all.complete,
            "{name}: both searches are complete"
        );
        ensure!(
            some.violation.is_none() && all.violation.is_none(),
            "{name}: {:?}",
            all.violation
        );
        ensure!(some.missed == all.missed, "{name}: {:?}", all.missed);
        let (nodes, _, _) = some.sizes;
        let (without, _, _) = all.sizes;
        // The first search may reach more node states, because it tries whether a node ignores a
        // message.
        ensure!(
            nodes >= without,
            "{name}: {nodes} node states, but {without} with futile messages"
        );
    }
    Ok(())
}
