//! Installing a snapshot in place of rows.

use std::path::Path;

use crate::support::{activate, applied_at, ballot, decided, entries, named_by, seal, voter};
use paxos::entry::{Chain, Entry};
use paxos::ids::Slot;
use paxos::output::PersistOp;
use wal::{AppliedState, Error, Wal};

/// A log with ten rows, four of them decided; and the rows that other replicas have after the first
/// six, as the source of snapshots.
fn lagging_log(dir: &Path) -> (Wal, Vec<Entry>, Vec<Entry>) {
    let mut wal = voter(dir);
    let rows = entries(Chain::GENESIS, Slot::FIRST, 10, ballot(3, 2));
    wal.commit(&[PersistOp::Accept(rows.clone()), decided(&rows[3])])
        .unwrap();
    let others = entries(rows[5].chain, rows[6].slot, 20, ballot(7, 1));
    (wal, rows, others)
}

/// After the installation the log continues above the snapshot, with its old promise. Installing
/// the same snapshot again changes nothing.
#[test]
fn replaces_all_rows_below_snapshot() {
    let dir = tempfile::tempdir().unwrap();
    let (mut wal, _, others) = lagging_log(dir.path());
    wal.commit(&[PersistOp::Promise(ballot(9, 3))]).unwrap();
    let snapshot = applied_at(&others[14]);
    wal.announce_snapshot(&snapshot).unwrap();
    assert!(wal.has_pending_install(&snapshot));
    for _ in 0..2 {
        wal.install_snapshot(&snapshot).unwrap();
        assert!(!wal.has_pending_install(&snapshot));
        assert_eq!(
            (wal.decided(), wal.compacted_to()),
            (snapshot.slot, snapshot.slot)
        );
        let restored = wal.restore(&snapshot).unwrap().restored;
        assert_eq!(
            (restored.decided, restored.chain, restored.timestamp),
            (snapshot.slot, snapshot.chain, snapshot.timestamp)
        );
        assert_eq!(restored.promised, ballot(9, 3));
        assert!(restored.undecided.is_empty());
        drop(wal);
        wal = Wal::open(dir.path()).unwrap();
    }
    wal.commit(&[PersistOp::Accept(others[15..].to_vec())])
        .unwrap();
    drop(wal);
    let mut wal = Wal::open(dir.path()).unwrap();
    let restored = wal.restore(&snapshot).unwrap().restored;
    assert_eq!(restored.undecided, others[15..]);
}

/// Rows above a snapshot of the same epoch are kept, because they may be votes.
#[test]
fn keeps_accepted_rows_above_snapshot() {
    let dir = tempfile::tempdir().unwrap();
    let (mut wal, rows, _) = lagging_log(dir.path());
    let snapshot = applied_at(&rows[6]);
    wal.announce_snapshot(&snapshot).unwrap();
    wal.install_snapshot(&snapshot).unwrap();
    drop(wal);
    let mut wal = Wal::open(dir.path()).unwrap();
    let restored = wal.restore(&snapshot).unwrap().restored;
    assert_eq!(restored.decided, rows[6].slot);
    assert_eq!(restored.undecided, rows[7..]);
}

/// A snapshot of a later epoch activates that epoch and deletes the rows of earlier ones, even if
/// it skips epochs.
#[test]
fn enters_epoch_of_snapshot() {
    let dir = tempfile::tempdir().unwrap();
    let (mut wal, rows, _) = lagging_log(dir.path());
    let end = seal(&applied_at(&rows[6]), ballot(3, 2), 4, &[5, 6, 7]);
    let mut snapshot = applied_at(&end);
    snapshot.configuration = Some(named_by(&end));
    wal.announce_snapshot(&snapshot).unwrap();
    wal.install_snapshot(&snapshot).unwrap();
    drop(wal);
    let mut wal = Wal::open(dir.path()).unwrap();
    assert_eq!(wal.configuration(), Some(&named_by(&end)));
    let restored = wal.restore(&snapshot).unwrap().restored;
    assert!(restored.undecided.is_empty());
    assert_eq!(restored.decided, end.slot);
    let next = seal(&applied_at(&end), ballot(3, 2), 5, &[5, 6]);
    wal.commit(&[PersistOp::Accept(vec![next.clone()]), activate(&next)])
        .unwrap();
    // A snapshot of an earlier epoch is refused.
    let mut older = applied_at(&entries(next.chain, next.slot.next(), 1, ballot(3, 2))[0]);
    older.configuration = Some(named_by(&end));
    wal.announce_snapshot(&older).unwrap();
    let refused = wal.install_snapshot(&older);
    assert!(
        matches!(refused, Err(Error::Contract { .. })),
        "{refused:?}"
    );
}

/// A snapshot at or below the commit index only compacts the log.
#[test]
fn compacts_when_snapshot_is_already_decided() {
    for at in [1, 3] {
        let dir = tempfile::tempdir().unwrap();
        let (mut wal, rows, _) = lagging_log(dir.path());
        wal.install_snapshot(&applied_at(&rows[at])).unwrap();
        assert_eq!(
            (wal.decided(), wal.compacted_to()),
            (rows[3].slot, rows[at].slot)
        );
        wal.install_snapshot(&applied_at(&rows[0])).unwrap();
        assert_eq!(wal.compacted_to(), rows[at].slot, "never decreases");
        drop(wal);
        let mut wal = Wal::open(dir.path()).unwrap();
        let restored = wal.restore(&applied_at(&rows[at])).unwrap().restored;
        assert_eq!(restored.decided, rows[3].slot);
        assert_eq!(restored.undecided, rows[4..]);
    }
}

/// A snapshot with another history is refused, and nothing changes.
#[test]
fn refuses_diverged_snapshot() {
    for at in [1, 3] {
        let dir = tempfile::tempdir().unwrap();
        let (mut wal, rows, _) = lagging_log(dir.path());
        let mut other = applied_at(&rows[at]);
        other.chain = Chain([7; 32]);
        wal.announce_snapshot(&other).unwrap();
        let refused = wal.install_snapshot(&other);
        assert!(
            matches!(refused, Err(Error::Diverged { .. })),
            "{refused:?}"
        );
        let restored = wal.restore(&AppliedState::EMPTY).unwrap().restored;
        assert_eq!(restored.undecided, rows[4..]);
    }
}

/// If the state machine is ahead of the log, either an announced installation was interrupted, and
/// is completed; or the log has lost rows, and is refused.
#[test]
fn distinguishes_interrupted_install_from_lost_rows() {
    let dir = tempfile::tempdir().unwrap();
    let (mut wal, rows, others) = lagging_log(dir.path());
    let (snapshot, other) = (applied_at(&others[14]), applied_at(&others[15]));
    assert!(!wal.has_pending_install(&snapshot));
    let refused = wal.restore(&snapshot);
    assert!(
        matches!(refused, Err(Error::RowMissing { .. })),
        "{refused:?}"
    );

    wal.announce_snapshot(&snapshot).unwrap();
    // The process ended before the state was replaced: the old state is still valid.
    drop(wal);
    let mut wal = Wal::open(dir.path()).unwrap();
    assert!(!wal.has_pending_install(&applied_at(&rows[2])));
    let restored = wal.restore(&applied_at(&rows[2])).unwrap().restored;
    assert_eq!(restored.undecided, rows[4..]);
    // It ended afterwards: only the announced snapshot is accepted.
    assert!(wal.has_pending_install(&snapshot) && !wal.has_pending_install(&other));
    let refused = wal.restore(&other);
    assert!(
        matches!(refused, Err(Error::RowMissing { .. })),
        "{refused:?}"
    );
    wal.install_snapshot(&snapshot).unwrap();
    assert_eq!(
        wal.restore(&snapshot).unwrap().restored.decided,
        snapshot.slot
    );
    let refused = wal.install_snapshot(&other);
    assert!(
        matches!(refused, Err(Error::Contract { .. })),
        "{refused:?}"
    );
}

/// An installation removes damaged rows up to its slot. Those above are still reported.
#[test]
fn repairs_damaged_rows_below_snapshot() {
    let dir = tempfile::tempdir().unwrap();
    let (wal, rows, _) = lagging_log(dir.path());
    drop(wal);
    for at in [2, 5, 8] {
        crate::support::tamper(
            dir.path(),
            &format!(
                "UPDATE log SET crc = crc + 1 WHERE slot = {}",
                rows[at].slot.0
            ),
        );
    }
    let mut wal = Wal::open(dir.path()).unwrap();
    let damaged = wal.restore(&AppliedState::EMPTY).unwrap().restored.damaged;
    assert!(damaged.into_iter().eq([2, 5, 8].map(|at| rows[at].slot)));
    let snapshot = applied_at(&rows[6]);
    wal.announce_snapshot(&snapshot).unwrap();
    wal.install_snapshot(&snapshot).unwrap();
    for _ in 0..2 {
        let restored = wal.restore(&snapshot).unwrap().restored;
        assert!(restored.damaged.into_iter().eq([rows[8].slot]));
        assert_eq!(restored.undecided, [rows[7].clone(), rows[9].clone()]);
        drop(wal);
        wal = Wal::open(dir.path()).unwrap();
    }
}
