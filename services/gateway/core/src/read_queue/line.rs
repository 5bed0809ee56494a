//! Gives a few API reads a turn at a time.
//!
//! Reads draw lots, because any fixed order would starve the most active users. The history of quiet rooms goes
//! first. The chances of other reads fall with the recent reads of their room and their client, so neither a crowd
//! in some rooms nor one client takes all turns.
//!
//! Must hold: unless the line is full, a read is rejected only while others get their turns. So a pause of the
//! replicas rejects nothing.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard, PoisonError};

use tokio::sync::oneshot;
use tokio::time::{Instant, timeout};

use crate::limits::overload::{QUIET_READS, READ_WAIT, READS_KEPT};
use crate::limits::usage::Usages;
use crate::port::connection_limiter::Client;
use frames::ids::RoomId;

#[derive(Debug)]
pub(super) struct Line(Mutex<State>);

/// The bits of a read's [`position`], which sort as the positive number does, and a serial number.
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

/// A read got no turn in time.
#[derive(Clone, Copy, Debug)]
pub struct Rejected {
    pub is_quiet: bool,
}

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

    /// `room` is set for a read of history.
    pub(super) async fn turn(
        &self,
        client: Option<Client>,
        room: Option<RoomId>,
    ) -> Result<Turn<'_>, Rejected> {
        let (rank, rejected, mut called) = {
            let mut state = self.lock();
            if state.free_turns > 0 {
                state.free_turns -= 1;
                return Ok(Turn(self, None));
            }
            let position = state.draw(client, room);
            let rejected = Rejected {
                is_quiet: position < 1.0,
            };
            let (rank, called) = state.enter(position);
            (rank, rejected, called)
        };
        let turn = Turn(self, Some(rank));
        loop {
            let passed = self.lock().passed;
            if timeout(READ_WAIT, &mut called).await.is_ok() {
                let is_displaced = self.lock().displaced.contains(&rank);
                return (!is_displaced).then_some(turn).ok_or(rejected);
            }
            let state = self.lock();
            if state.passed > passed && state.waiting.len() > READS_KEPT {
                return Err(rejected);
            }
        }
    }
}

impl State {
    fn draw(&mut self, client: Option<Client>, room: Option<RoomId>) -> f64 {
        let now = Instant::now();
        let of_room = room.map(|room| self.rooms.charge(room, 1.0, now));
        position(self.clients.charge(client, 1.0, now), of_room)
    }

    fn enter(&mut self, position: f64) -> (Rank, oneshot::Receiver<()>) {
        self.entered += 1;
        let (rank, (call, called)) = ((position.to_bits(), self.entered), oneshot::channel());
        self.waiting.insert(rank, call);
        if self.waiting.len() > self.waiting_max {
            let last = self.waiting.pop_last();
            self.displaced.extend(last.map(|(rank, _)| rank));
        }
        (rank, called)
    }
}

/// Lower goes first, and below 1 is quiet. The arguments are usages.
fn position(of_client: f64, of_room: Option<f64>) -> f64 {
    let usage = of_room.unwrap_or(2.0 * QUIET_READS) + (of_client - QUIET_READS).max(0.0);
    let lot = rand::random::<f64>();
    match usage <= QUIET_READS {
        true => lot,
        false => 1.0 + lot * (usage - QUIET_READS),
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
    use futures_util::future::join_all;
    use tokio::task::unconstrained;
    use tokio::time::sleep;

    use super::*;

    type Read<'l> = Pin<Box<dyn Future<Output = Result<Turn<'l>, Rejected>> + 'l>>;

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
        drop(crowd.chain(flood).collect::<Vec<_>>());
        let mut others = vec![waits(&line, 99, 1), waits(&line, 1, 99)];
        let quiet = waits(&line, 2, 2);
        drop(first);
        let turn = quiet.now_or_never().unwrap();
        assert!(others.iter_mut().all(|read| read.now_or_never().is_none()));
        drop((turn, others));
        assert_eq!((line.waiting(), line.lock().free_turns), (0, 1));
    }

    #[test]
    fn starves_neither_an_active_user_nor_a_busy_room() {
        assert!(position(QUIET_READS, Some(3.0)) < position(1.0, None));
        assert!((0..10_000).any(|_| position(9.0, Some(9.0)) < position(1.0, Some(1.0))));
        assert!((0..10_000).any(|_| position(1.0, Some(200.0)) < position(1.0, None)));
        assert!((0..10_000).any(|_| position(1.0, None) < position(1.0, Some(QUIET_READS + 1.0))));
    }

    #[tokio::test]
    async fn displaces_the_busiest_read_from_a_full_line() {
        let line = Line::new(1, 2);
        let first = line.turn(None, None).await;
        (0..100).for_each(|_| drop(waits(&line, 3, 3)));
        let (busy, quiet) = (waits(&line, 3, 3), [waits(&line, 1, 1), waits(&line, 2, 2)]);
        assert!(busy.await.is_err());
        drop(first);
        let turns = join_all(quiet.map(|read| read.map(|turn| turn.is_ok()))).await;
        assert_eq!(turns, [true, true]);
        assert_eq!(line.lock().free_turns, 1);
    }

    #[tokio::test]
    async fn rejects_only_from_a_long_line_that_moves() {
        let line = Line::new(1, 1000);
        let first = line.turn(None, None).await;
        let mut reads: Vec<_> = (0..READS_KEPT as u64 + 11)
            .map(|id| waits(&line, id, id))
            .collect();
        sleep(READ_WAIT).await;
        assert!(reads.iter_mut().all(|read| read.now_or_never().is_none()));
        drop(first);
        sleep(READ_WAIT).await;
        let ended: Vec<_> = reads
            .iter_mut()
            .filter_map(|read| read.now_or_never())
            .collect();
        assert_eq!(ended.iter().flatten().count(), 1);
        assert_eq!((ended.len(), line.waiting()), (11, READS_KEPT));
    }
}
