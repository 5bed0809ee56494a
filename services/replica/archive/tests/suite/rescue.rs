//! What is recovered from a survivor, and when it is rejected.

use std::fs;
use std::path::{Path, PathBuf};

use archive::{Error, LogDamage, Survivor, create_cluster};
use machine::Machine;
use paxos::limits::ACCEPT_AHEAD_SLOTS_MAX;
use wal::Wal;

use crate::support::{audit, entries, plan, replica, unrelated};

fn refusal(directory: &Path) -> String {
    match Survivor::open(directory) {
        Err(error @ Error::NotRescuable { .. }) => error.to_string(),
        other => panic!("{other:?}"),
    }
}

/// All rows that continue the decided prefix are recovered, even if the state has not applied them.
/// The survivor's own files stay unchanged and usable.
#[test]
fn recovers_every_row_that_continues_the_log() {
    let root = tempfile::tempdir().unwrap();
    let survivor = root.path().join("r1");
    let mut rows = entries(10);
    let last = rows[9].clone();
    rows.push(unrelated(last.slot.next()));
    replica(&survivor, &rows, 4, 7);
    let opened = Survivor::open(&survivor).unwrap();
    let report = opened.report().clone();
    assert_eq!(
        (report.decided, report.taken_up_to),
        (rows[6].slot.0, last.slot.0)
    );
    assert_eq!((report.undecided_taken, report.left_out), (3, 1));
    assert_eq!((report.node, report.epoch, report.voters.len()), (1, 1, 3));
    assert_eq!(report.last_row_ms, last.timestamp.0);
    let scratch = root.path().join("scratch");
    let (source, skipped) = opened.export_state(&scratch).unwrap();
    assert!(skipped.is_empty(), "{skipped:?}");
    let target = root.path().join("new");
    create_cluster(&source, &plan(&target, 1), &audit(), |_| {}).unwrap();
    let made = Machine::open(target.join("r1/state.db")).unwrap();
    assert_eq!(
        (made.applied().slot, made.applied().chain),
        (last.slot, last.chain)
    );
    drop(opened);
    let same = Survivor::open(&survivor).unwrap();
    assert_eq!(*same.report(), report);
    let state = Machine::open(survivor.join("state.db")).unwrap();
    assert_eq!(
        state.applied().slot,
        rows[3].slot,
        "its own state stays as it was"
    );
}

/// A running replica, one without a cluster, and a damaged one are rejected with the reason.
#[test]
fn refuses_running_and_damaged_replicas() {
    let root = tempfile::tempdir().unwrap();
    assert!(refusal(root.path()).contains("log.db"));
    let runs = root.path().join("runs");
    replica(&runs, &entries(3), 3, 3);
    let running = Wal::open(&runs).unwrap();
    assert!(refusal(&runs).contains("stop the replica first"));
    drop(running);
    Survivor::open(&runs).unwrap();

    let blank = root.path().join("blank");
    drop(Wal::open(&blank).unwrap());
    drop(Machine::open(blank.join("state.db")).unwrap());
    assert!(refusal(&blank).contains("belongs to no cluster"));

    let error = refusal(&damaged(root.path(), "log.db"));
    assert!(error.contains("chatterbox restore"), "{error}");
}

/// A replica with 300 applied rows, in which the end of one file is overwritten.
fn damaged(root: &Path, name: &str) -> PathBuf {
    let directory = root.join(format!("damaged-{name}"));
    replica(&directory, &entries(300), 300, 300);
    let mut bytes = fs::read(directory.join(name)).unwrap();
    // A log survives the loss of its second half, but not that of its identity.
    let from = if name == "log.db" {
        4096
    } else {
        bytes.len() / 2
    };
    bytes[from..].iter_mut().for_each(|byte| *byte ^= 0x5a);
    fs::write(directory.join(name), bytes).unwrap();
    directory
}

#[test]
fn rebuilds_a_damaged_state_from_the_log() {
    let root = tempfile::tempdir().unwrap();
    let whole = root.path().join("whole");
    replica(&whole, &entries(300), 300, 300);
    let hashes = [damaged(root.path(), "state.db"), whole].map(|directory| {
        let survivor = Survivor::open(&directory).unwrap();
        assert_eq!(
            survivor.report().is_state_damaged,
            !directory.ends_with("whole")
        );
        let (source, _) = survivor
            .export_state(&directory.with_extension("scratch"))
            .unwrap();
        drop(survivor);
        assert!(!directory.join("salvage").exists());
        Machine::open(&source.state).unwrap().state_hash().unwrap()
    });
    assert_eq!(hashes[0], hashes[1]);
}

/// The state has entries that the log has lost with its WAL.
#[test]
fn recovers_what_is_left_of_a_replica_that_lost_writes() {
    let root = tempfile::tempdir().unwrap();
    let (survivor, rows) = (root.path(), entries(10));
    replica(survivor, &rows[..4], 4, 4);
    let older = fs::read(survivor.join("log.db")).unwrap();
    let accept = paxos::PersistOp::Accept(rows[4..].to_vec());
    Wal::open(survivor).unwrap().commit(&[accept]).unwrap();
    let mut machine = Machine::open(survivor.join("state.db")).unwrap();
    machine.apply(&rows[4..7]).unwrap();
    machine.checkpoint_durable().unwrap();
    drop(machine);
    fs::write(survivor.join("log.db"), older).unwrap();

    let report = Survivor::open(survivor).unwrap().report().clone();
    assert_eq!(report.taken_up_to, rows[6].slot.0);
    assert!(report.lost_writes.unwrap().contains("has lost writes"));
    assert!(Wal::open(survivor).unwrap_err().is_lost_write());
}

/// The damaged row is decided, undecided, or followed by more rows than a replica could start with.
#[test]
fn recovers_the_rows_before_a_damaged_one_and_names_the_rest() {
    let many = ACCEPT_AHEAD_SLOTS_MAX as usize + 20;
    for (count, decided) in [(12, 10), (12, 5), (many, many - 2)] {
        let root = tempfile::tempdir().unwrap();
        let (survivor, rows) = (root.path().join("r1"), entries(count as u64));
        replica(&survivor, &rows, 3, decided);
        let mut bytes = fs::read(survivor.join("log.db")).unwrap();
        let chain = rows[7].chain.0;
        while let Some(at) = bytes.windows(chain.len()).position(|found| found == chain) {
            bytes[at] ^= 1;
        }
        fs::write(survivor.join("log.db"), bytes).unwrap();

        let report = Survivor::open(&survivor).unwrap().report().clone();
        let damage = LogDamage {
            slot: rows[7].slot.0,
            last_slot: rows[count - 1].slot.0,
            decided: rows[decided - 1].slot.0,
        };
        assert_eq!(report.log_damage, Some(damage));
        assert_eq!(
            (report.taken_up_to, report.left_out),
            (rows[6].slot.0, count as u64 - 7)
        );
        let opened = Survivor::open(&survivor).unwrap();
        assert_eq!(*opened.report(), report);
        let (source, _) = opened.export_state(&root.path().join("scratch")).unwrap();
        assert_eq!(source.manifest.applied.chain, rows[6].chain);
    }
}
