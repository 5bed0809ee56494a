//! A full disk, simulated with SQLite's page limit. These tests are in the crate because the public
//! interface does not give access to the connection.

#![allow(clippy::unwrap_used, reason = "tests")]

use std::path::Path;
use std::sync::mpsc::channel;

use bytes::Bytes;
use paxos::entry::{Chain, Entry, EntryKind};
use paxos::ids::{Ballot, Epoch, NodeId, PersistSeq, Round, Slot, Timestamp};
use paxos::output::PersistOp;
use uuid::Uuid;

use crate::{AppliedState, Completion, Error, Genesis, Wal, space};

const BALLOT: Ballot = Ballot {
    epoch: Epoch::FIRST,
    round: Round(1),
    node: NodeId(1),
};

/// A log of a voter that may grow to about 1 MiB.
fn limited_log(dir: &Path) -> Wal {
    let mut wal = Wal::open(dir).unwrap();
    wal.install_genesis(&Genesis {
        cluster_id: Uuid::new_v4(),
        cluster_name: "test".to_owned(),
        node_id: NodeId(1),
        bytes: Bytes::new(),
    })
    .unwrap();
    wal.confirm_genesis().unwrap();
    wal.connection()
        .unwrap()
        .execute_batch("PRAGMA max_page_count = 256")
        .unwrap();
    wal
}

fn row(previous: Chain, slot: Slot) -> Entry {
    let payload = vec![slot.0.to_le_bytes()[0]; 50_000].into();
    Entry::new(
        previous,
        slot,
        BALLOT,
        EntryKind::Batch,
        Timestamp(slot.0),
        payload,
    )
}

/// A full disk is reported once, as `NoSpace`, and nothing is written after it. A restart finds all
/// acknowledged rows and no others.
#[test]
fn reports_full_disk_once_and_keeps_acknowledged_rows() {
    let dir = tempfile::tempdir().unwrap();
    let (sender, completions) = channel();
    let writer = limited_log(dir.path())
        .spawn(Box::new(move |completion| sender.send(completion).unwrap()))
        .unwrap();
    let handle = writer.handle();
    let mut rows: Vec<Entry> = Vec::new();
    let error = loop {
        let (chain, slot) = rows.last().map_or((Chain::GENESIS, Slot::FIRST), |row| {
            (row.chain, row.slot.next())
        });
        let next = row(chain, slot);
        let seq = PersistSeq(slot.0);
        handle
            .persist(seq, vec![PersistOp::Accept(vec![next.clone()])])
            .unwrap();
        match completions.recv().unwrap() {
            Completion::Persisted { .. } => rows.push(next),
            Completion::Fatal(error) => break error,
        }
    };
    assert!(matches!(error, Error::NoSpace { .. }), "{error}");
    assert!(rows.len() > 10, "{}", rows.len());
    assert!(
        completions.recv().is_err(),
        "nothing is reported after the error"
    );
    writer.stop();

    let copy = tempfile::tempdir().unwrap();
    for name in ["log.db", "log.db-wal"] {
        std::fs::copy(dir.path().join(name), copy.path().join(name)).unwrap();
    }
    let mut wal = Wal::open(copy.path()).unwrap();
    let restored = wal.restore(&AppliedState::EMPTY).unwrap().restored;
    assert_eq!((restored.promised, &restored.undecided), (BALLOT, &rows));
    // Without the limit the log continues.
    let last = rows.last().unwrap();
    wal.commit(&[PersistOp::Accept(vec![row(last.chain, last.slot.next())])])
        .unwrap();
}

/// A replica does not start if its first checkpoint might not fit.
#[test]
fn refuses_to_start_without_free_space() {
    let dir = tempfile::tempdir().unwrap();
    space::check(dir.path(), 1).unwrap();
    let error = space::check(dir.path(), u64::MAX).unwrap_err();
    assert!(matches!(error, Error::LowSpace { .. }), "{error}");
}
