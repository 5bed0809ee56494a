//! Admits API reads by their delay, and delays newly opened web apps while reads wait.

mod line;

use std::sync::Arc;

use tokio::sync::{Mutex, Semaphore, SemaphorePermit};
use tokio::task::yield_now;
use tokio::time::sleep;

use super::task_group::TaskGroup;
use crate::limits::overload::{
    PACED_STARTS_MAX, READ_STARTS_PER_WORKER, START_PAUSE_MAX, START_PAUSE_PER_WAITING_READ,
};
use crate::port::connection_limiter::Client;
use line::Line;
pub use line::Rejected;

#[derive(Debug)]
pub struct ReadQueue {
    /// A turn lasts one round through `http`. Reads thus wait here, and the tasks that parse and reject
    /// requests stay quick.
    line: Line,
    http: TaskGroup,
    /// Held during the pause in `pace_start`, so that new web apps start one after another.
    start: Mutex<()>,
    paced_starts: Semaphore,
}

impl ReadQueue {
    pub fn new(http: TaskGroup, workers: usize, waiting_max: usize) -> Arc<Self> {
        Arc::new(Self {
            line: Line::new(workers * READ_STARTS_PER_WORKER, waiting_max),
            http,
            start: Mutex::default(),
            paced_starts: Semaphore::new(PACED_STARTS_MAX),
        })
    }

    /// Waits for a turn and for `permit`. For a read of history, `sockets` counts those in its room.
    pub async fn wait_for<P>(
        &self,
        client: Option<Client>,
        sockets: Option<usize>,
        permit: impl Future<Output = P>,
    ) -> Result<P, Rejected> {
        let turn = self.line.turn(client, sockets).await?;
        let permit = permit.await;
        if self.line.waiting() > 0 || !self.http.delay().is_zero() {
            tokio::spawn(self.http.run(async move {
                yield_now().await;
                drop(turn);
            }));
        }
        Ok(permit)
    }

    /// Delays a socket's `start` in proportion to the number of waiting reads. A newly opened web
    /// app sends about ten reads after `ready`. Without this pause, many such web apps would have
    /// the reads of connected users rejected.
    ///
    /// The caller keeps the permit until `Admission` has admitted the socket. Otherwise thousands
    /// of starts would pass before their first reads reach the queue.
    pub(crate) async fn pace_start(&self) -> Option<SemaphorePermit<'_>> {
        let permit = self.paced_starts.acquire().await.ok();
        let _turn = self.start.lock().await;
        let reads = START_PAUSE_PER_WAITING_READ.mul_f64(self.line.waiting() as f64);
        // Requests that are not parsed yet wait in the task group.
        let pause = reads + self.http.delay();
        if !pause.is_zero() {
            sleep(pause.min(START_PAUSE_MAX)).await;
        }
        permit
    }
}

#[cfg(test)]
mod tests {
    use std::future::pending;

    use futures_util::FutureExt as _;
    use tokio::task::unconstrained;

    use super::*;

    #[tokio::test]
    async fn delays_starts_only_while_reads_wait() {
        let queue = ReadQueue::new(TaskGroup::new(1), 1, 1000);
        let mut waiting: Vec<_> = (0..1000)
            .map(|_| Box::pin(queue.wait_for(None, None, pending::<()>())))
            .collect();
        assert!(waiting.iter_mut().all(|read| read.now_or_never().is_none()));
        assert!(queue.pace_start().now_or_never().is_none());
        drop(waiting);
        let start = || unconstrained(queue.pace_start()).now_or_never();
        let passed: Vec<_> = std::iter::from_fn(start)
            .take(2 * PACED_STARTS_MAX)
            .collect();
        assert_eq!(passed.len(), PACED_STARTS_MAX);
    }
}
