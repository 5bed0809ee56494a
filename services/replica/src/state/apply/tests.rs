//! The apply thread with a real state machine, and what readers see.

use std::time::Duration;

use bytes::Bytes;
use machine::Reader;
use ops::background::Background;
use paxos::entry::Chain;
use paxos::ids::{Ballot, NodeId, Slot, Timestamp};
use tokio::time::timeout;

use super::*;
use crate::files::Files;
use crate::files::storage::Storage;
use crate::genesis::{Cluster, tests::genesis};
use crate::state::reads::Reads;

struct Environment {
    directory: tempfile::TempDir,
    listeners: Listeners,
    reads: Reads,
    queue: Queue,
    thread: JoinHandle<()>,
    chain: Chain,
    slot: Slot,
}

impl Environment {
    fn new() -> Self {
        let directory = tempfile::tempdir().expect("directory");
        let state = directory.path().join("state.db");
        let machine = Machine::open(&state).expect("opens");
        let signals = Signals::new(Slot::GENESIS);
        let disks = [Uuid::from_u128(1)];
        let cluster = Cluster::of(genesis(&disks), disks[0]).expect("valid");
        let directory_of_nodes = Directory::new(&cluster, &[], &wal::Peers::new());
        let readers = vec![machine.reader().expect("opens")];
        let background = Background::start().expect("threads");
        let storage = Storage::open(directory.path(), "", cluster.cluster_id, background);
        let storage = storage.expect("a disk");
        let listeners = Listeners {
            signals: Arc::clone(&signals),
            tail_hub: Arc::new(TailHub::new(Slot::GENESIS)),
            pending_requests: Arc::new(PendingRequests::default()),
            directory: Arc::new(directory_of_nodes),
            reported_voters: Arc::new(ReportedVoters::new(machine.watched().expect("read"))),
            pinned_states: PinnedStates::new(state, Arc::clone(&signals)),
            traces: Arc::new(Traces::new(NodeId(1), Slot::GENESIS)),
            files: Arc::new(Files::new(directory.path(), storage)),
            findings: Arc::default(),
        };
        let flusher = machine.flusher().expect("opens");
        let (queue, thread) = start(machine, flusher, listeners.clone()).expect("starts");
        Self {
            directory,
            reads: Reads::new(readers, Vec::new(), signals),
            listeners,
            queue,
            thread,
            chain: Chain::GENESIS,
            slot: Slot::GENESIS,
        }
    }

    /// Passes one more entry to the thread.
    fn push(&mut self) -> Slot {
        self.slot = self.slot.next();
        let (kind, stamp) = (EntryKind::Noop, Timestamp(self.slot.0));
        let entry = Entry::new(
            self.chain,
            self.slot,
            Ballot::ZERO,
            kind,
            stamp,
            Bytes::new(),
        );
        let entries = Verified::new(self.chain, vec![entry]).expect("a chain");
        self.chain = entries.chain();
        self.queue.push(entries);
        self.slot
    }
}

/// Events are sent before the state is committed. A read that begins afterwards must see them all
/// the same, whatever slot it asks for.
#[tokio::test]
async fn reads_see_everything_acknowledged_before() {
    let mut environment = Environment::new();
    let mut live = environment
        .listeners
        .tail_hub
        .subscribe()
        .expect("below the limit");
    let mut ahead = 0;
    for _ in 0..50 {
        let slot = environment.push();
        let events = live.next().await.expect("in time").expect("live");
        assert_eq!(events.last().map(|event| event.slot), Some(slot.0));
        ahead += u32::from(environment.listeners.signals.applied() < slot);
        let read = environment
            .reads
            .read(0, Reader::applied)
            .await
            .expect("read");
        assert!(
            read >= slot,
            "slot {read} was read after {slot} was acknowledged"
        );
    }
    assert!(ahead > 0, "no event was ever sent before the commit");
}

#[tokio::test]
async fn commits_and_syncs_without_any_reader() {
    let mut environment = Environment::new();
    let slot = environment.push();
    let mut applied = environment.listeners.signals.watch_applied();
    let committed = applied.wait_for(|applied| *applied >= slot);
    timeout(Duration::from_secs(60), committed)
        .await
        .expect("committed without a reader")
        .expect("runs");
    while environment.listeners.signals.state_durable() < slot {
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
}

#[tokio::test]
async fn commits_before_the_thread_ends() {
    let mut environment = Environment::new();
    let mut live = environment
        .listeners
        .tail_hub
        .subscribe()
        .expect("below the limit");
    let slot = environment.push();
    let _events = live.next().await.expect("in time");
    drop(environment.queue);
    environment.thread.join().expect("no panic");
    let mut reader = Reader::open(environment.directory.path().join("state.db")).expect("opens");
    assert_eq!(reader.applied().expect("read"), slot);
}
