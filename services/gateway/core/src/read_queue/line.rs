//! Gives a few API reads a turn at a time.
//!
//! The client with the lowest usage goes first. Only reads that got a turn count, so the usage of a rejected client
//! falls until it is served. The history of a small conversation counts less, because it cannot draw a crowd, and
//! somebody is more likely to wait for an answer there.
//!
//! Must hold: unless the line is full, a read is rejected only while others get their turns. So a pause of the
//! replicas rejects nothing.

use std::collections::{BTreeMap, BTreeSet};
use std::pin::pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use tokio::sync::oneshot;
use tokio::time::{Instant, timeout};

use crate::limits::overload::{READ_WAIT, READ_WEIGHTS, READS_KEPT};
use crate::limits::usage::Usages;
use crate::port::connection_limiter::Client;
use crate::task_group::urgently;

/// Clones share the state.
#[derive(Clone, Debug)]
pub(super) struct Line(Arc<Mutex<State>>);

/// The bits of the client's usage with this read, which sort as the positive number does, and a serial number.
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
}

/// A turn, or the place of a read that waits for one. It is freed on drop.
#[derive(Debug)]
pub(super) struct Turn(Line, Option<Rank>);

/// A read got no turn in time.
#[derive(Clone, Copy, Debug)]
pub struct Rejected;

impl Line {
    pub(super) fn new(turns: usize, waiting_max: usize) -> Self {
        Self(Arc::new(Mutex::new(State {
            free_turns: turns,
            waiting_max,
            ..State::default()
        })))
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn waiting(&self) -> usize {
        self.lock().waiting.len()
    }

    /// For a read of history, `sockets` counts those in its room.
    pub(super) async fn turn(
        &self,
        client: Option<Client>,
        sockets: Option<usize>,
    ) -> Result<Turn, Rejected> {
        let (least, most) = READ_WEIGHTS.into_inner();
        let weight = sockets.unwrap_or(most).clamp(least, most) as f64;
        let usage = self.lock().clients.of(&client, Instant::now());
        let turn = self.wait(usage + weight).await?;
        self.lock().clients.charge(client, weight, Instant::now());
        Ok(turn)
    }

    async fn wait(&self, usage: f64) -> Result<Turn, Rejected> {
        let (rank, mut called) = {
            let mut state = self.lock();
            if state.free_turns > 0 {
                state.free_turns -= 1;
                return Ok(Turn(self.clone(), None));
            }
            state.enter(usage)
        };
        let turn = Turn(self.clone(), Some(rank));
        loop {
            let passed = self.lock().passed;
            if urgently(pin!(timeout(READ_WAIT, &mut called)))
                .await
                .is_ok()
            {
                let is_displaced = self.lock().displaced.contains(&rank);
                return (!is_displaced).then_some(turn).ok_or(Rejected);
            }
            let state = self.lock();
            if state.passed > passed && state.waiting.len() > READS_KEPT {
                return Err(Rejected);
            }
        }
    }
}

impl State {
    fn enter(&mut self, usage: f64) -> (Rank, oneshot::Receiver<()>) {
        self.entered += 1;
        let (rank, (call, called)) = ((usage.to_bits(), self.entered), oneshot::channel());
        self.waiting.insert(rank, call);
        if self.waiting.len() > self.waiting_max {
            let last = self.waiting.pop_last();
            self.displaced.extend(last.map(|(rank, _)| rank));
        }
        (rank, called)
    }
}

impl Drop for Turn {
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

    type Read<'l> = Pin<Box<dyn Future<Output = Result<Turn, Rejected>> + 'l>>;

    fn waits(line: &Line, user: u64, sockets: usize) -> Read<'_> {
        let turn = line.turn(Some(Client::Account(UserId(user))), Some(sockets));
        let mut read = Box::pin(unconstrained(turn));
        assert!(read.as_mut().now_or_never().is_none());
        read
    }

    /// Whether the read that arrives second gets the next turn.
    fn overtakes(line: &Line, first: (u64, usize), second: (u64, usize)) -> bool {
        let running = line.turn(None, None).now_or_never();
        let (_first, second) = (
            waits(line, first.0, first.1),
            waits(line, second.0, second.1),
        );
        drop(running);
        second.now_or_never().is_some()
    }

    #[tokio::test]
    async fn serves_quiet_clients_and_small_conversations_first() {
        let line = Line::new(1, 1000);
        for (user, sockets) in [(1, 100), (2, 2), (2, 2), (2, 2)] {
            let client = Some(Client::Account(UserId(user)));
            line.turn(client, Some(sockets)).await.unwrap();
        }
        assert!(overtakes(&line, (1, 100), (3, 5000)));
        assert!(overtakes(&line, (4, 100), (2, 2)));
        assert!(!overtakes(&line, (5, 5000), (6, 100)));
        assert_eq!((line.waiting(), line.lock().free_turns), (0, 1));
    }

    #[tokio::test]
    async fn does_not_hold_failed_attempts_against_a_client() {
        let line = Line::new(1, 1000);
        let running = line.turn(None, None).await;
        (0..100).for_each(|_| drop(waits(&line, 1, 100)));
        drop(running);
        assert!(!overtakes(&line, (1, 100), (2, 100)));
    }

    #[tokio::test]
    async fn displaces_the_busiest_read_from_a_full_line() {
        let line = Line::new(1, 2);
        let first = line.turn(None, None).await;
        let (busy, quiet) = (waits(&line, 3, 9), [waits(&line, 1, 2), waits(&line, 2, 2)]);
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
            .map(|id| waits(&line, id, 2))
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
