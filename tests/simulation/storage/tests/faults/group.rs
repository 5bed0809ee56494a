//! The writer's thread under power losses: group commit, checkpoints, and restarts of the WAL.
//!
//! The recording blocks a sync until more requests are queued. So groups form as they do on a slow
//! disk, and in the same way in every run.

use std::sync::{Arc, Condvar, Mutex};

use paxos::ids::PersistSeq;
use storage::{Disk, Event};
use wal::{AppliedState, Completion, Handle, Wal};

use crate::counters::Counters;
use crate::crash::CrashPoints;
use crate::model::{History, Request};
use crate::recording::execute;
use crate::verdict;
use crate::workload::{Payloads, Workload};

/// The progress of the requests. The test and the writer's thread share it.
#[derive(Debug, Default)]
struct Counts {
    requested: usize,
    acked: usize,
    groups: Vec<(usize, wal::DiskSeq)>,
    largest: usize,
    failed: Option<String>,
}

#[derive(Debug)]
struct Shared {
    disk: Disk,
    counts: Mutex<Counts>,
    changed: Condvar,
}

/// A writer on a recorded disk.
struct Group {
    shared: Arc<Shared>,
    handle: Handle,
    history: History,
    workload: Workload,
    /// Number of requests before the writer was started.
    first: usize,
}

impl Group {
    /// Queues a request. It is counted before the writer can receive it.
    fn submit(&mut self) {
        let acked = self.shared.counts.lock().unwrap().acked;
        // Skips addresses, which have no completion, and snapshots, which are installed before the
        // writer starts.
        let request = self.workload.next_request(&mut self.history, acked);
        let Request::Ops(ops) = request else {
            self.history.pop();
            return self.submit();
        };
        let mut counts = self.shared.counts.lock().unwrap();
        counts.requested = self.history.requested();
        self.shared.disk.mark(counts.requested, counts.acked);
        drop(counts);
        let seq = PersistSeq((self.history.requested() - self.first) as u64);
        self.handle.persist(seq, ops).unwrap();
    }

    /// Queues one request, and `others` more while it is being synced.
    fn burst(&mut self, others: usize) {
        self.shared.disk.block_syncs();
        self.submit();
        self.shared.disk.wait_for_sync();
        for _ in 0..others {
            self.submit();
        }
        self.shared.disk.release_syncs();
        let counts = self.shared.counts.lock().unwrap();
        let waits =
            |counts: &mut Counts| counts.acked < counts.requested && counts.failed.is_none();
        let counts = self.shared.changed.wait_while(counts, waits).unwrap();
        assert_eq!(counts.failed, None);
    }

    /// Waits until the writer is idle: it answers a read after its commits and checkpoints.
    fn wait_until_idle(&self) {
        let (sender, receiver) = std::sync::mpsc::sync_channel(1);
        let reply = Box::new(move |rows: Result<Vec<_>, wal::Error>| {
            let _ = sender.send(rows.map(|rows| rows.len()));
        });
        let first = self.history.last().compacted_to.next();
        self.handle.read(first, first, 1, reply).unwrap();
        // The result does not matter.
        let _ = receiver.recv().unwrap();
    }
}

/// Sends bursts of requests to the writer, and stops it.
fn run(seed: u64, bursts: usize) -> (Arc<Shared>, History) {
    let disk = Disk::empty().unwrap();
    let mut wal = Wal::open(disk.path()).unwrap();
    let found = verdict::start(&mut wal, &AppliedState::EMPTY).unwrap();
    disk.mark(0, 0);
    let mut history = History::new(found.state, &AppliedState::EMPTY);
    let mut workload = Workload::new(seed, Payloads::Large, &AppliedState::EMPTY);
    for number in 0..2 {
        let request = workload.next_request(&mut history, number);
        disk.mark(number + 1, number);
        execute(&mut wal, &request).unwrap();
    }
    let shared = Arc::new(Shared {
        disk,
        counts: Mutex::new(Counts {
            requested: 2,
            acked: 2,
            groups: vec![(2, wal.disk_seq())],
            ..Counts::default()
        }),
        changed: Condvar::new(),
    });
    shared.disk.mark(2, 2);
    let reports = Arc::clone(&shared);
    let writer = wal
        .spawn(Box::new(move |completion| reports.handle(completion)))
        .unwrap();
    let mut group = Group {
        shared: Arc::clone(&shared),
        handle: writer.handle(),
        history,
        workload,
        first: 2,
    };
    for number in 0..bursts {
        group.burst(number % 4);
        group.wait_until_idle();
    }
    writer.stop();
    shared.disk.verify().unwrap();
    let mut history = group.history;
    history.groups = Some(shared.counts.lock().unwrap().groups.clone());
    (shared, history)
}

impl Shared {
    fn handle(&self, completion: Completion) {
        let mut counts = self.counts.lock().unwrap();
        match completion {
            Completion::Persisted {
                seq,
                disk_seq,
                requests,
                ..
            } => {
                let acked = 2 + usize::try_from(seq.0).unwrap();
                counts.acked = acked;
                counts.groups.push((acked, disk_seq));
                counts.largest = counts.largest.max(requests);
                self.disk.mark(counts.requested, acked);
            }
            Completion::Fatal(error) => counts.failed = Some(error.to_string()),
        }
        self.changed.notify_all();
    }
}

/// How often the WAL started over, which writes its header again.
fn wal_restarts(events: &[Event]) -> usize {
    let headers = events.iter().filter(
        |event| matches!(event, Event::Wrote { offset: 0, bytes, .. } if bytes.len() == 32),
    );
    headers.count().saturating_sub(1)
}

/// Acknowledged requests survive a power loss during group commits, checkpoints and restarts of the
/// WAL (D1, D2).
#[test]
fn keeps_acknowledged_state_across_group_commits_and_checkpoints() {
    let mut counters = Counters::default();
    for seed in crate::seeds(0..2) {
        let (shared, history) = run(seed, 9);
        let events = shared.disk.events();
        counters.add("restarts of the WAL", wal_restarts(&events) as u64);
        let largest = shared.counts.lock().unwrap().largest;
        assert!(largest > 1, "several requests share a transaction");
        let points = CrashPoints {
            draws: 1,
            every: 71,
            ..CrashPoints::every(&shared.disk, &events, &history, seed)
        };
        points.check(&mut counters).unwrap();
    }
    counters.report(
        "group commit",
        &["restarts of the WAL", "lost", "torn", "reordered"],
    );
}
