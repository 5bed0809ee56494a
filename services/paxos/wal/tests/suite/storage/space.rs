//! A disk that fills up: when rows are rejected, and that small requests still succeed then. Needs
//! root or a user namespace to mount a small disk. `disk_full_tests.rs` and `crash.rs` show what
//! happens if rows are not rejected.

use std::fs;
use std::path::Path;
use std::sync::mpsc::{Receiver, channel};
use std::time::Duration;

use crate::support::{activate, applied_at, ballot, decided, seal, voter, wait_for_rows};
use paxos::entry::{Chain, Entry, EntryKind};
use paxos::ids::{Ballot, DiskSeq, Epoch, NodeId, PersistSeq, Slot, Timestamp};
use paxos::output::PersistOp;
use testkit::SmallDisk;
use wal::limits::{BALLAST_BYTES, FREE_BYTES_CRITICAL, FREE_BYTES_LOW, FREE_BYTES_OK};
use wal::{AppliedState, Completion, Handle, Space, SpaceWatch, Wal};

const MIB: u64 = 1024 * 1024;

/// Fills the disk, as another program would, until `left` bytes are free.
fn leave_free(dir: &Path, watch: &mut SpaceWatch, left: u64) {
    let path = dir.join("other program");
    let taken = fs::metadata(&path).map_or(0, |file| file.len());
    let free = watch.check().unwrap().free_bytes;
    let length = (taken + free).saturating_sub(left);
    fs::write(&path, vec![1; usize::try_from(length).unwrap()]).unwrap();
}

/// Rows are rejected before the ballast (a reserve file) is deleted, and accepted again only once
/// the ballast is back. Between the two thresholds, the result does not flip back and forth.
#[test]
fn deletes_ballast_last_and_restores_it_first() {
    let test = concat!(
        module_path!(),
        "::deletes_ballast_last_and_restores_it_first"
    );
    let Some(disk) = SmallDisk::mount(128, test) else {
        return;
    };
    let dir = disk.path();
    let mut watch = SpaceWatch::new(dir);
    let has = |space: Space, low: bool, ballast: bool| {
        assert_eq!((space.low, space.ballast), (low, ballast), "{space:?}");
    };
    has(watch.check().unwrap(), false, true);
    assert_eq!(watch.check().unwrap().free_bytes, 128 * MIB - BALLAST_BYTES);
    for (left, low, ballast) in [
        (FREE_BYTES_LOW + MIB, false, true),
        (FREE_BYTES_LOW - MIB, true, true),
        (FREE_BYTES_OK - MIB, true, true),
        (FREE_BYTES_OK + MIB, false, true),
        (FREE_BYTES_CRITICAL + MIB, true, true),
        (FREE_BYTES_CRITICAL - MIB, true, false),
    ] {
        leave_free(dir, &mut watch, left);
        has(watch.check().unwrap(), low, ballast);
    }
    assert_eq!(
        watch.check().unwrap().free_bytes,
        FREE_BYTES_CRITICAL - MIB + BALLAST_BYTES,
        "its blocks are free again"
    );
    // The other program releases some space, then enough.
    leave_free(dir, &mut watch, FREE_BYTES_OK + MIB);
    has(watch.check().unwrap(), true, false);
    // A new process does not know that the ballast was deleted, and runs without it.
    has(SpaceWatch::new(dir).check().unwrap(), false, false);
    leave_free(dir, &mut watch, FREE_BYTES_OK + BALLAST_BYTES + MIB);
    has(watch.check().unwrap(), false, true);
    has(SpaceWatch::new(dir).check().unwrap(), false, true);
}

/// A writer, driven like a replica that stops writing rows when space is low.
struct Replica {
    handle: Handle,
    completions: Receiver<Completion>,
    seq: PersistSeq,
}

impl Replica {
    fn persist(&mut self, ops: Vec<PersistOp>) {
        self.seq.0 += 1;
        self.handle.persist(self.seq, ops).unwrap();
        match self
            .completions
            .recv_timeout(Duration::from_secs(60))
            .unwrap()
        {
            Completion::Persisted { seq, .. } => assert_eq!(seq, self.seq),
            Completion::Fatal(error) => panic!("{error}"),
        }
    }
}

/// Writes rows until the disk is low on space.
fn fill_with_rows(replica: &mut Replica, watch: &mut SpaceWatch) -> Vec<Entry> {
    let mut rows: Vec<Entry> = Vec::new();
    while !watch.check().unwrap().low {
        let (chain, slot) = match rows.last() {
            Some(row) => (row.chain, row.slot.next()),
            None => (Chain::GENESIS, Slot::FIRST),
        };
        let row = Entry::new(
            chain,
            slot,
            ballot(1, 1),
            EntryKind::Batch,
            Timestamp(slot.0),
            vec![slot.0.to_le_bytes()[0]; 100_000].into(),
        );
        rows.push(row.clone());
        replica.persist(vec![PersistOp::Accept(vec![row])]);
    }
    rows
}

/// After rows are rejected, another program fills the disk. Thousands of promises and transaction
/// counts of other nodes, several epoch activations and a compaction of all rows can still be
/// written.
#[test]
fn keeps_writing_small_requests_on_full_disk() {
    let test = concat!(
        module_path!(),
        "::keeps_writing_small_requests_on_full_disk"
    );
    let Some(disk) = SmallDisk::mount(160, test) else {
        return;
    };
    let dir = disk.path();
    let mut watch = SpaceWatch::new(dir);
    watch.check().unwrap();
    let (sender, completions) = channel();
    let report = move |completion| {
        // The test may have ended.
        let _ = sender.send(completion);
    };
    let writer = voter(dir).spawn(Box::new(report)).unwrap();
    let mut replica = Replica {
        handle: writer.handle(),
        completions,
        seq: PersistSeq(0),
    };
    let rows = fill_with_rows(&mut replica, &mut watch);
    assert!(rows.len() > 100, "{}", rows.len());
    leave_free(dir, &mut watch, FREE_BYTES_CRITICAL - MIB);
    assert!(!watch.check().unwrap().ballast, "it was deleted");
    // The other program takes most of that space, too.
    leave_free(dir, &mut watch, BALLAST_BYTES / 2);

    let mut last = rows.last().unwrap().clone();
    replica.persist(vec![decided(&last)]);
    for round in 2..3000 {
        replica.persist(vec![
            PersistOp::Promise(Ballot {
                epoch: Epoch(last.ballot.epoch.0),
                ..ballot(round, 1)
            }),
            PersistOp::Witness {
                node: NodeId(2),
                disk_seq: DiskSeq(round),
            },
        ]);
        if round % 500 == 0 {
            let epoch = round / 500 + 1;
            let under = Ballot {
                epoch: Epoch(epoch - 1),
                ..ballot(round, 2)
            };
            last = seal(&applied_at(&last), under, epoch, &[1, 2, 3]);
            replica.persist(vec![PersistOp::Accept(vec![last.clone()]), activate(&last)]);
        }
    }
    replica.persist(vec![PersistOp::Compact {
        up_to: rows.last().unwrap().slot,
    }]);
    // The compacted rows are deleted, which writes to the WAL. Only `Seal` rows remain.
    wait_for_rows(dir, last.slot.0 - rows.last().unwrap().slot.0);
    let free = watch.check().unwrap().free_bytes;
    assert!(free > MIB, "{free}");

    fs::remove_file(dir.join("other program")).unwrap();
    watch.check().unwrap();
    writer.stop();
    let mut wal = Wal::open(dir).unwrap();
    let compacted = applied_at(rows.last().unwrap());
    let restored = wal.restore(&compacted).unwrap().restored;
    assert_eq!(restored.decided, last.slot);
    assert_eq!(wal.configuration().unwrap().start, last.slot);
    assert!(matches!(
        wal.restore(&AppliedState::EMPTY),
        Err(wal::Error::SnapshotNeeded { .. })
    ));
}
