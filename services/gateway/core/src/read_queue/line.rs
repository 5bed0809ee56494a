//! Gives a few API reads a turn at a time, the quietest first.
//!
//! A read is as busy as its client or its room, whichever has recently asked for more reads. So neither one client
//! nor a crowd in some rooms delays the others.
//!
//! Must hold: unless the line is full, a read is rejected only while others get their turns. So a pause of the
//! replicas rejects nothing.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard, PoisonError};

use tokio::sync::oneshot;
use tokio::time::{Instant, timeout};

use crate::limits::overload::{READ_WAIT, READS_KEPT};
use crate::limits::usage::Usages;
use crate::port::connection_limiter::Client;
use frames::ids::RoomId;

#[derive(Debug)]
pub(super) struct Line(Mutex<State>);

/// The bits of a read's usage, which sort as the positive number does, and a serial number.
type Rank = (u64, u64);

#[derive(Debug, Default)]
struct State {
    free_turns: usize,
    waiting_max: usize,
    /// Dropping a sender wakes its read, which then has a turn or is displaced.
    waiting: BTreeMap<Rank, oneshot::Sender<()>>,
    /// Reads that were pushed out of the full line, and have not noticed yet.
    displaced: BTreeSet<Rank>,
    entered: u64,
    passed: u64,
    clients: Usages<Option<Client>>,
    rooms: Usages<RoomId>,
}

/// A turn, or the place of a read that waits for one. It is freed on drop.
#[derive(Debug)]
pub(super) struct Turn<'l>(&'l Line, Option<Rank>);

impl Line {
    pub(super) fn new(turns: usize, waiting_max: usize) -> Self {
        Self(Mutex::new(State {
            free_turns: turns,
            waiting_max,
            ..State::default()
        }))
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn waiting(&self) -> usize {
        self.lock().waiting.len()
    }

    /// `None`: the read got no turn in time.
    pub(super) async fn turn(
        &self,
        client: Option<Client>,
        room: Option<RoomId>,
    ) -> Option<Turn<'_>> {
        let Some((rank, mut called)) = self.lock().enter(client, room) else {
            return Some(Turn(self, None));
        };
        let turn = Turn(self, Some(rank));
        loop {
            let passed = self.lock().passed;
            let is_called = timeout(READ_WAIT, &mut called).await.is_ok();
            if is_called {
                let is_displaced = self.lock().displaced.contains(&rank);
                return (!is_displaced).then_some(turn);
            }
            let state = self.lock();
            if state.passed > passed && state.waiting.len() > READS_KEPT {
                return None;
            }
        }
    }
}

impl State {
    /// Takes a free turn, or else returns a place in the line.
    fn enter(
        &mut self,
        client: Option<Client>,
        room: Option<RoomId>,
    ) -> Option<(Rank, oneshot::Receiver<()>)> {
        if self.free_turns > 0 {
            self.free_turns -= 1;
            return None;
        }
        let now = Instant::now();
        let of_room = room.map_or(0.0, |room| self.rooms.charge(room, 1.0, now));
        let usage = self.clients.charge(client, 1.0, now).max(of_room);
        self.entered += 1;
        let (rank, (call, called)) = ((usage.to_bits(), self.entered), oneshot::channel());
        self.waiting.insert(rank, call);
        if self.waiting.len() > self.waiting_max {
            let busiest = self.waiting.pop_last();
            self.displaced.extend(busiest.map(|(rank, _)| rank));
        }
        Some((rank, called))
    }
}

impl Drop for Turn<'_> {
    fn drop(&mut self) {
        let mut state = self.0.lock();
        if let Some(rank) = self.1
            && (state.waiting.remove(&rank).is_some() || state.displaced.remove(&rank))
        {
            return;
        }
        state.passed += 1;
        if state.waiting.pop_first().is_none() {
            state.free_turns += 1;
        }
    }
}

#[cfg(test)]
mod tests {
    use std::pin::Pin;

    use frames::ids::UserId;
    use futures_util::FutureExt as _;
    use tokio::task::unconstrained;
    use tokio::time::sleep;

    use super::*;

    type Read<'l> = Pin<Box<dyn Future<Output = Option<Turn<'l>>> + 'l>>;

    fn waits(line: &Line, user: u64, room: u64) -> Read<'_> {
        let turn = line.turn(Some(Client::Account(UserId(user))), Some(RoomId(room)));
        let mut read = Box::pin(unconstrained(turn));
        assert!(read.as_mut().now_or_never().is_none());
        read
    }

    #[tokio::test]
    async fn serves_a_quiet_reader_before_a_crowd_and_a_flood() {
        let line = Line::new(1, 1000);
        let first = line.turn(None, None).await;
        let crowd = (0..100).map(|user| waits(&line, 100 + user, 1));
        let flood = (0..100).map(|room| waits(&line, 1, 100 + room));
        let mut others: Vec<_> = crowd.chain(flood).collect();
        let quiet = waits(&line, 2, 2);
        // The first read of each is as quiet.
        drop((others.remove(100), others.remove(0), first));
        let turn = quiet.now_or_never().unwrap();
        assert!(others.iter_mut().all(|read| read.now_or_never().is_none()));
        drop((turn, others));
        assert_eq!((line.waiting(), line.lock().free_turns), (0, 1));
    }

    #[tokio::test]
    async fn displaces_the_busiest_read_from_a_full_line() {
        let line = Line::new(1, 2);
        let first = line.turn(None, None).await;
        let (earlier, later, quiet) = (waits(&line, 1, 1), waits(&line, 1, 1), waits(&line, 2, 2));
        assert!(later.await.is_none());
        drop(first);
        assert!(earlier.await.is_some());
        assert!(quiet.await.is_some());
        assert_eq!(line.lock().free_turns, 1);
    }

    #[tokio::test]
    async fn rejects_only_from_a_long_line_that_moves() {
        let line = Line::new(1, 1000);
        let first = line.turn(None, None).await;
        let mut reads: Vec<_> = (0..READS_KEPT + 11).map(|_| waits(&line, 1, 1)).collect();
        sleep(READ_WAIT).await;
        assert!(reads.iter_mut().all(|read| read.now_or_never().is_none()));
        drop(first);
        let _second = reads.remove(0).await;
        sleep(READ_WAIT).await;
        reads.retain_mut(|read| read.now_or_never().is_none());
        assert_eq!((reads.len(), line.waiting()), (READS_KEPT, READS_KEPT));
    }
}
