//! Shares the CPU between HTTP requests, sessions and socket writers.

use std::sync::Arc;

use tokio::runtime::Handle;
use tokio::time::Duration;

use super::read_queue::ReadQueue;
use super::task_group::TaskGroup;
use crate::limits::overload::{
    CONNECTIONS_PER_WAITING_REQUEST, HTTP_TASKS_PER_WORKER, SESSION_TASKS_PER_WORKER,
    WRITER_TASKS_PER_WORKER,
};
use crate::limits::shares::Shares;
use crate::port::connection_limiter::Client;
use crate::replicas::router::SocketQueues;

/// The task groups for client work. Busy groups are polled in proportion to their share of the run queue, so
/// none can starve another.
#[derive(Clone, Debug)]
pub struct Scheduler {
    pub http: TaskGroup,
    pub sessions: TaskGroup,
    pub(crate) writers: TaskGroup,
    pub reads: Arc<ReadQueue>,
    /// A permit for each request that may wait outside `reads`. It occupies a connection that a WebSocket may need.
    pub waiting: Arc<Shares<Option<Client>>>,
}

impl Scheduler {
    pub(crate) fn new(connections: u32) -> Self {
        let waiting_max = (connections as usize).div_ceil(CONNECTIONS_PER_WAITING_REQUEST);
        let workers = Handle::current().metrics().num_workers();
        let http = TaskGroup::new(workers * HTTP_TASKS_PER_WORKER);
        Self {
            reads: ReadQueue::new(http.clone(), workers, waiting_max),
            waiting: Arc::new(Shares::new(waiting_max, waiting_max.div_ceil(3))),
            http,
            sessions: TaskGroup::quiet_first(workers * SESSION_TASKS_PER_WORKER),
            writers: TaskGroup::quiet_first(workers * WRITER_TASKS_PER_WORKER),
        }
    }
}

impl SocketQueues for Scheduler {
    fn write_delay(&self) -> Duration {
        self.writers.delay()
    }

    fn socket_delay(&self) -> Duration {
        self.sessions.delay() + self.write_delay()
    }
}
