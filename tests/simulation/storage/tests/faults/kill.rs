//! A process is killed, another one opens the log, and then the power fails. What the second
//! process found must be durable, because it votes by it.
//!
//! A process that is killed between a write and its sync leaves data that every reader sees but no
//! disk has. After a failed sync there is not even anything left to sync, because the kernel
//! considers the pages clean.

use fastrand::Rng;
use storage::{Disk, Event, Medium};
use wal::Wal;

use crate::counters::Counters;
use crate::crash::{CrashPoints, WAL};
use crate::model::History;
use crate::recording::Recording;
use crate::verdict;

/// What a log returns after it was opened survives a power loss (D1, D2).
#[test]
fn makes_restored_state_durable() {
    let mut counters = Counters::default();
    for seed in crate::seeds(0..2) {
        let mut run = Recording::new(seed);
        run.steps(12).unwrap();
        run.stop();
        let events = run.disk.events();
        let mut random = Rng::with_seed(seed);
        let mut medium = run.disk.initial().clone();
        let (mut requested, mut acked) = (0, None);
        for (number, event) in events.iter().enumerate() {
            medium.apply(event);
            if let Event::Marked {
                requested: a,
                acked: b,
            } = event
            {
                (requested, acked) = (*a, Some(*b));
            }
            let Some(acked) = acked.filter(|_| medium.has_unsynced_changes(WAL)) else {
                continue;
            };
            // A process spends most of its time waiting for the sync itself.
            let syncing = matches!(events.get(number + 1), Some(Event::Synced { .. }));
            if !syncing && random.u8(0..16) > 0 {
                continue;
            }
            let mut killed = medium.clone();
            if random.bool() {
                counters.count("killed after a failed sync");
                let file = killed.file(WAL).unwrap();
                killed.apply(&Event::SyncFailed { file });
            }
            let marks = (requested, acked);
            reopen(&killed, &run.history, marks, seed, &mut counters).unwrap();
        }
    }
    counters.report(
        "killed, restarted, power loss",
        &[
            "restarts",
            "unacknowledged request found",
            "killed after a failed sync",
        ],
    );
}

/// Opens the page cache of a killed process, and then loses power.
fn reopen(
    killed: &Medium,
    history: &History,
    (requested, acked): (usize, usize),
    seed: u64,
    counters: &mut Counters,
) -> Result<(), String> {
    let disk = Disk::after_kill(killed.clone()).unwrap();
    disk.mark(requested, acked);
    let applied = history.applied_states_after(acked, requested)[0];
    let mut wal = Wal::open(disk.path()).map_err(|error| error.to_string())?;
    let found = verdict::start(&mut wal, applied).map_err(|error| error.to_string())?;
    let number = verdict::matching(history, acked, requested, applied, &found)?;
    // From here on other replicas may learn what was found.
    disk.mark(number, number);
    counters.count("restarts");
    if number > acked {
        counters.count("unacknowledged request found");
    }
    let events = disk.events();
    let points = CrashPoints {
        applied: Some(applied),
        ..CrashPoints::every(&disk, &events, history, seed)
    };
    points.check(counters).map(drop)
}
