//! The simulated disk of one replica: a queue of requests that are committed in groups.
//!
//! Commits may be slow or fail. If the process crashes or loses power during a commit, any number
//! of requests from its front become durable, and the others are lost. A single request is never
//! torn. Damage to rows that were already written is modelled in `disk/image.rs`.

pub mod image;

use std::collections::VecDeque;

use paxos::{Configuration, PersistOp, PersistSeq};

use crate::environment::network::Micros;
use crate::environment::random::Random;
use crate::state::DiskId;
pub use image::Image;

/// The shortest and longest commit of a healthy disk, in microseconds.
pub const LATENCY_US: (Micros, Micros) = (200, 2_000);

/// Requests that arrive during a commit join the next one.
#[derive(Clone, Debug)]
pub struct Disk {
    /// Changes when the disk is replaced.
    pub id: DiskId,
    /// The durable content.
    pub image: Image,
    queue: VecDeque<(PersistSeq, Vec<PersistOp>)>,
    /// The number of requests at the front of the queue that the running commit contains.
    committing: usize,
    /// The shortest and longest commit, in microseconds.
    pub latency_us: (Micros, Micros),
    /// The next commit reports an error, which ends the process.
    pub next_commit_fails: bool,
}

/// The result of a commit.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Completion {
    /// Everything up to this request is durable. If more requests are queued, the next commit has
    /// started and takes this long.
    Done(PersistSeq, Option<Micros>),
    /// The disk reported an error. What is durable is unknown, so the process must end.
    Failed,
}

impl Disk {
    /// An empty disk of a cluster with these first voters.
    #[must_use]
    pub fn new(id: DiskId, configuration: Configuration) -> Self {
        Self {
            id,
            image: Image::new(configuration),
            queue: VecDeque::new(),
            committing: 0,
            latency_us: LATENCY_US,
            next_commit_fails: false,
        }
    }

    /// Queues a request. If no commit was running, one starts, and its duration is returned.
    ///
    /// # Panics
    ///
    /// If requests are not numbered in order, which breaks the contract of the core.
    pub fn submit(
        &mut self,
        random: &mut Random,
        seq: PersistSeq,
        ops: Vec<PersistOp>,
    ) -> Option<Micros> {
        if let Some((last, _)) = self.queue.back() {
            assert!(*last < seq, "requests are numbered in order");
        }
        self.queue.push_back((seq, ops));
        self.start(random)
    }

    /// The number of requests that are not durable yet.
    #[must_use]
    pub fn queued(&self) -> usize {
        self.queue.len()
    }

    fn start(&mut self, random: &mut Random) -> Option<Micros> {
        if self.committing > 0 || self.queue.is_empty() {
            return None;
        }
        self.committing = self.queue.len();
        Some(random.between(self.latency_us.0, self.latency_us.1))
    }

    /// Ends the running commit. `on_op` receives each change before it is in the image.
    ///
    /// # Panics
    ///
    /// If no commit is running.
    pub fn complete(
        &mut self,
        random: &mut Random,
        on_op: impl FnMut(&Image, &PersistOp),
    ) -> Completion {
        assert!(self.committing > 0, "a commit is running");
        if std::mem::take(&mut self.next_commit_fails) {
            return Completion::Failed;
        }
        let count = std::mem::take(&mut self.committing);
        let last = self.commit(count, on_op);
        Completion::Done(last, self.start(random))
    }

    /// Makes the first `count` requests durable in one transaction.
    fn commit(&mut self, count: usize, mut on_op: impl FnMut(&Image, &PersistOp)) -> PersistSeq {
        let mut last = PersistSeq(0);
        for (seq, ops) in self.queue.drain(..count) {
            for op in ops {
                on_op(&self.image, &op);
                self.image.write(op);
            }
            last = seq;
        }
        self.image.disk_seq.0 += 1;
        last
    }

    /// Ends the process. Any number of requests from the front of the running commit become
    /// durable.
    pub fn crash(&mut self, random: &mut Random, on_op: impl FnMut(&Image, &PersistOp)) {
        let survivors = random.index(self.committing + 1);
        if survivors > 0 {
            self.commit(survivors, on_op);
        }
        self.queue.clear();
        self.committing = 0;
    }
}

#[cfg(test)]
mod tests {
    use super::{Completion, Disk};
    use crate::environment::random::Random;
    use crate::state::DiskId;
    use paxos::{Ballot, Configuration, Epoch, NodeId, PersistOp, PersistSeq, Round};

    fn promise(round: u64) -> Vec<PersistOp> {
        let (epoch, round) = (Epoch::FIRST, Round(round));
        vec![PersistOp::Promise(Ballot {
            epoch,
            round,
            node: NodeId(1),
        })]
    }

    #[test]
    fn batches_requests_that_arrive_during_a_commit() {
        let (mut random, first) = (Random::new(1), Configuration::first([NodeId(1)].into()));
        let mut disk = Disk::new(DiskId(1), first);
        assert!(
            disk.submit(&mut random, PersistSeq(1), promise(1))
                .is_some()
        );
        assert!(
            disk.submit(&mut random, PersistSeq(2), promise(2))
                .is_none()
        );
        assert!(
            disk.submit(&mut random, PersistSeq(3), promise(3))
                .is_none()
        );
        let done = disk.complete(&mut random, |_, _| {});
        assert!(matches!(done, Completion::Done(PersistSeq(1), Some(_))));
        assert_eq!(disk.image.promised.round, Round(1));
        let done = disk.complete(&mut random, |_, _| {});
        assert!(matches!(done, Completion::Done(PersistSeq(3), None)));
        assert_eq!(disk.image.disk_seq.0, 2, "one count per transaction");
    }

    #[test]
    fn keeps_a_prefix_of_the_running_commit_after_a_crash() {
        let mut seen = std::collections::BTreeSet::new();
        for seed in 0..60 {
            let (mut random, voters) = (Random::new(seed), [NodeId(1)].into());
            let mut disk = Disk::new(DiskId(1), Configuration::first(voters));
            disk.submit(&mut random, PersistSeq(1), promise(1));
            for seq in 2..=4 {
                disk.submit(&mut random, PersistSeq(seq), promise(seq));
            }
            disk.complete(&mut random, |_, _| {});
            disk.crash(&mut random, |_, _| {});
            seen.insert(disk.image.promised.round.0);
            assert_eq!(disk.queued(), 0);
        }
        assert_eq!(seen.into_iter().collect::<Vec<_>>(), [1, 2, 3, 4]);
    }
}
