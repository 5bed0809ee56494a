//! The writer's thread: order of requests, group commit, reads, reports, and how it stops.

use std::sync::mpsc::{Receiver, channel};
use std::time::Duration;

use crate::support::{ballot, entries, voter};
use paxos::entry::{Chain, Entry};
use paxos::ids::{NodeId, PersistSeq, Slot};
use paxos::output::PersistOp;
use wal::{AppliedState, Completion, Error, Handle, Peers, Wal, Writer};

fn spawn(wal: Wal) -> (Writer, Handle, Receiver<Completion>) {
    let (sender, completions) = channel();
    let report = move |completion| {
        // The test may have ended.
        let _ = sender.send(completion);
    };
    let writer = wal.spawn(Box::new(report)).unwrap();
    let handle = writer.handle();
    (writer, handle, completions)
}

fn next(completions: &Receiver<Completion>) -> Completion {
    completions.recv_timeout(Duration::from_secs(20)).unwrap()
}

/// Whether this reports the request `number`.
fn is_persisted(completion: &Completion, number: u64) -> bool {
    matches!(completion, Completion::Persisted { seq, .. } if seq.0 == number)
}

/// Reads rows through the handle.
fn read(handle: &Handle, from: Slot, up_to: Slot) -> Result<Vec<Entry>, Error> {
    let (sender, rows) = channel();
    let reply = move |found| sender.send(found).unwrap();
    handle
        .read(from, up_to, usize::MAX, Box::new(reply))
        .unwrap();
    rows.recv_timeout(Duration::from_secs(20)).unwrap()
}

/// Requests that are queued during a commit share the next one. Completions are cumulative and in
/// order. A read returns everything that was queued before it.
#[test]
fn groups_requests_and_reads_after_them() {
    let dir = tempfile::tempdir().unwrap();
    let wal = voter(dir.path());
    // The first completion blocks the thread until everything else is queued, so there is no race.
    let (sender, completions) = channel();
    let (release, blocked) = channel::<()>();
    let report = move |completion| {
        let first = matches!(
            completion,
            Completion::Persisted {
                seq: PersistSeq(1),
                ..
            }
        );
        sender.send(completion).unwrap();
        if first {
            blocked.recv().unwrap();
        }
    };
    let writer = wal.spawn(Box::new(report)).unwrap();
    let handle = writer.handle();
    let rows = entries(Chain::GENESIS, Slot::FIRST, 101, ballot(1, 1));
    for (row, number) in rows.iter().zip(1..) {
        handle
            .persist(
                PersistSeq(number),
                vec![PersistOp::Accept(vec![row.clone()])],
            )
            .unwrap();
        if number == 1 {
            assert!(matches!(
                next(&completions),
                Completion::Persisted { rows: 1, .. }
            ));
        }
    }
    release.send(()).unwrap();
    let Completion::Persisted {
        seq,
        disk_seq,
        requests,
        rows: written,
        ..
    } = next(&completions)
    else {
        panic!("a commit")
    };
    assert_eq!(
        (seq, requests, written),
        (PersistSeq(101), 100, 100),
        "one commit for 100"
    );
    assert_eq!(read(&handle, Slot::FIRST, rows[100].slot).unwrap(), rows);
    assert_eq!(handle.queued(), 0);
    writer.stop();
    let mut wal = Wal::open(dir.path()).unwrap();
    assert!(wal.disk_seq() >= disk_seq);
    assert_eq!(
        wal.restore(&AppliedState::EMPTY)
            .unwrap()
            .restored
            .undecided,
        rows
    );
}

/// A read that finds no row fails, and the writer continues.
#[test]
fn continues_after_failed_read() {
    let dir = tempfile::tempdir().unwrap();
    let (writer, handle, completions) = spawn(voter(dir.path()));
    assert!(matches!(
        read(&handle, Slot::FIRST, Slot(2000)),
        Err(Error::RowMissing { .. })
    ));
    handle
        .persist(PersistSeq(1), vec![PersistOp::Promise(ballot(1, 1))])
        .unwrap();
    assert!(matches!(next(&completions), Completion::Persisted { .. }));
    writer.stop();
}

/// Stopping executes all queued requests and releases the directory.
#[test]
fn executes_queued_requests_before_stopping() {
    let dir = tempfile::tempdir().unwrap();
    let (writer, handle, _completions) = spawn(voter(dir.path()));
    for number in 1..=50 {
        let promise = PersistOp::Promise(ballot(number, 1));
        handle.persist(PersistSeq(number), vec![promise]).unwrap();
    }
    let peers = Peers::from([(NodeId(3), "c:3".to_owned())]);
    handle.remember_peers(peers.clone()).unwrap();
    writer.stop();
    assert!(matches!(
        handle.persist(PersistSeq(51), Vec::new()),
        Err(Error::Stopped)
    ));
    let mut wal = Wal::open(dir.path()).unwrap();
    assert_eq!(
        wal.restore(&AppliedState::EMPTY).unwrap().restored.promised,
        ballot(50, 1)
    );
    assert_eq!(wal.peers().unwrap(), peers);
}

/// An error is reported once. Nothing is written or reported after it, not even requests of the
/// same group that were queued before the invalid one.
#[test]
fn stops_after_first_error() {
    for bad in [(PersistSeq(2), ballot(1, 1)), (PersistSeq(1), ballot(9, 1))] {
        let dir = tempfile::tempdir().unwrap();
        let (writer, handle, completions) = spawn(voter(dir.path()));
        handle
            .persist(PersistSeq(1), vec![PersistOp::Promise(ballot(5, 1))])
            .unwrap();
        assert!(matches!(next(&completions), Completion::Persisted { .. }));
        handle
            .persist(bad.0, vec![PersistOp::Promise(bad.1)])
            .unwrap();
        let fatal = next(&completions);
        assert!(
            matches!(fatal, Completion::Fatal(Error::Contract { .. })),
            "{fatal:?}"
        );
        assert!(
            completions.recv_timeout(Duration::from_secs(20)).is_err(),
            "no report follows the error"
        );
        while handle.persist(PersistSeq(3), Vec::new()).is_ok() {}
        writer.stop();
        let copy = crate::support::copy(dir.path());
        let restored = Wal::open(copy.path())
            .unwrap()
            .restore(&AppliedState::EMPTY)
            .unwrap()
            .restored;
        assert_eq!(restored.promised, ballot(5, 1));
    }
}

/// Before a pause the writer commits a marker, an empty transaction. So damage in the last
/// transaction with content is recognised, and not mistaken for a torn tail.
#[test]
fn commits_marker_when_idle() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("log.db-wal");
    let (sender, lengths) = std::sync::mpsc::channel();
    // The writer's thread reads the length, because the test's thread may wake up after the marker.
    let measured = path.clone();
    let report = move |_| {
        sender
            .send(std::fs::metadata(&measured).unwrap().len())
            .unwrap()
    };
    let writer = voter(dir.path()).spawn(Box::new(report)).unwrap();
    let handle = writer.handle();
    handle
        .persist(PersistSeq(1), vec![PersistOp::Promise(ballot(5, 1))])
        .unwrap();
    let length = lengths.recv_timeout(Duration::from_secs(20)).unwrap();
    // SQLite writes the header of a frame, 24 bytes, before its page.
    let has_marker = (0..1500).any(|_| {
        std::thread::sleep(Duration::from_millis(20));
        std::fs::metadata(&path).unwrap().len() > length + 24
    });
    assert!(has_marker, "a frame follows");
    let copy = crate::support::copy(dir.path());
    let mut bytes = std::fs::read(&path).unwrap();
    let last_frame_with_content = usize::try_from(length).unwrap() - 100;
    bytes[last_frame_with_content] ^= 1;
    std::fs::write(copy.path().join("log.db-wal"), bytes).unwrap();
    assert!(matches!(
        Wal::open(copy.path()),
        Err(Error::WalDamaged { .. })
    ));
    // There is only one marker, however long the pause.
    let length = std::fs::metadata(&path).unwrap().len();
    std::thread::sleep(Duration::from_millis(1200));
    assert_eq!(std::fs::metadata(&path).unwrap().len(), length);
    writer.stop();
}

/// Under load the WAL is checkpointed and reused, so it does not grow with the log. Frames that are
/// left over from before a checkpoint are not mistaken for damage.
#[test]
fn bounds_wal_size_under_load() {
    let dir = tempfile::tempdir().unwrap();
    let (writer, handle, completions) = spawn(voter(dir.path()));
    let mut chain = Chain::GENESIS;
    let megabyte = 1024 * 1024;
    let mut largest = 0;
    for number in 1..=300 {
        let slot = Slot(Slot::GENESIS.0 + number);
        let payload = vec![7; 200 * 1024].into();
        let kind = paxos::entry::EntryKind::Batch;
        let at = paxos::ids::Timestamp(number);
        let row = Entry::new(chain, slot, ballot(1, 1), kind, at, payload);
        chain = row.chain;
        handle
            .persist(PersistSeq(number), vec![PersistOp::Accept(vec![row])])
            .unwrap();
        if number % 10 == 0 {
            while !is_persisted(&next(&completions), number) {}
            let length = std::fs::metadata(dir.path().join("log.db-wal"))
                .unwrap()
                .len();
            largest = largest.max(length);
        }
    }
    assert!(
        largest <= 9 * megabyte,
        "{} MiB after 60 MiB of rows",
        largest / megabyte
    );
    // After a crash at this moment, stale frames from before a checkpoint follow the current ones.
    let copy = crate::support::copy(dir.path());
    let mut wal = Wal::open(copy.path()).unwrap();
    let restored = wal.restore(&AppliedState::EMPTY).unwrap().restored;
    assert_eq!(restored.undecided.len(), 300);
    writer.stop();
}

#[test]
fn stops_while_several_reads_are_pending() {
    let dir = tempfile::tempdir().unwrap();
    let (writer, handle, _completions) = spawn(voter(dir.path()));
    let (served, replies) = channel();
    let (release, released) = channel::<()>();
    // The first reply holds the thread until the other reads and the stop are queued.
    let first = served.clone();
    let hold = move |_| {
        first.send(()).unwrap();
        let _ = released.recv();
    };
    handle
        .read(Slot::FIRST, Slot::FIRST, 1, Box::new(hold))
        .unwrap();
    replies.recv().unwrap();
    for _ in 0..3 {
        let served = served.clone();
        let reply = Box::new(move |_| served.send(()).unwrap());
        handle.read(Slot::FIRST, Slot::FIRST, 1, reply).unwrap();
    }
    let (stopped, has_stopped) = channel();
    std::thread::spawn(move || {
        writer.stop();
        stopped.send(()).unwrap();
    });
    std::thread::sleep(Duration::from_millis(100));
    drop(release);
    has_stopped.recv_timeout(Duration::from_secs(20)).unwrap();
    assert_eq!(replies.try_iter().count(), 3);
}
