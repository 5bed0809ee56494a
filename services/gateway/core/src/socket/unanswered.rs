//! A socket's requests that wait for their outcome.
//!
//! The router writes replies straight into the socket's outbox. Passing them through the session would cost each a
//! task switch, and under overload a wait behind all other sessions.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use tokio::sync::Notify;

use crate::limits::backlog::Ticket;
use crate::replicas::router::{Reply, Requester, SocketQueues};
use frames::ServerFrame;
use frames::ids::Cid;

use super::connection::Connection;
use super::requests;

#[derive(Debug)]
pub(super) struct Unanswered {
    connection: Arc<Connection>,
    queues: Arc<dyn SocketQueues>,
    requests: Mutex<Requests>,
    /// Notified after each final reply.
    pub(super) answered: Notify,
}

#[derive(Debug, Default)]
pub(super) struct Requests {
    /// All except for `markers`.
    pub(super) commands: Vec<(Cid, Ticket)>,
    /// The read markers that were allowed to wait.
    pub(super) markers: Vec<Cid>,
}

impl Unanswered {
    pub(super) fn new(connection: Arc<Connection>, queues: Arc<dyn SocketQueues>) -> Arc<Self> {
        Arc::new(Self {
            connection,
            queues,
            requests: Mutex::default(),
            answered: Notify::new(),
        })
    }

    /// Add a request before it is submitted, because its reply may come at once.
    pub(super) fn requests(&self) -> MutexGuard<'_, Requests> {
        self.requests.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn is_empty(&self) -> bool {
        let requests = self.requests();
        requests.commands.is_empty() && requests.markers.is_empty()
    }
}

impl Requester for Unanswered {
    fn reply(&self, reply: Reply) {
        let outbox = &self.connection.outbox;
        let (cid, result) = match reply {
            Reply::Progress { cid, state, slot } => {
                return outbox.push(&ServerFrame::State { cid, state, slot });
            }
            Reply::Final { cid, result } => (cid, result),
        };
        // Locked until the frame is queued, so that a draining session does not close before that.
        let mut requests = self.requests();
        if let Some(at) = requests.markers.iter().position(|marker| *marker == cid) {
            requests.markers.swap_remove(at);
        } else if let Some(at) = requests.commands.iter().position(|(one, _)| *one == cid) {
            let (_, ticket) = requests.commands.swap_remove(at);
            if result.is_ok() {
                ticket.served(self.queues.socket_delay());
            }
        }
        outbox.push(&requests::reply(cid, result));
        self.answered.notify_one();
    }
}
