//! The router's table of commands without an outcome, in order of arrival.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

use ops::traces::Live;
use proto::v1::not_accepted::Reason;
use proto::v1::{Command, Outcome, SubmitRequest};
use tokio::time::Instant;

use crate::errors::Error;
use crate::limits::SUBMIT_TIMEOUT;
use crate::replicas::cluster::SHARD;
use crate::telemetry::metrics::METRICS;
use crate::telemetry::traces;
use frames::SendState;
use frames::ids::Slot;

use super::{CommandKey, Reply, Requester, Submission};

pub(super) struct PendingCommand {
    pub(super) key: CommandKey,
    pub(super) command: Command,
    /// The receivers of the outcome, in order of arrival. There are several if a client loses its socket and
    /// resends the command on a new one.
    waiters: Vec<Waiter>,
    pub(super) deadline: Instant,
    /// When the command was sent on the current stream; `None`: not yet, or it was rejected since.
    pub(super) sent: Option<Instant>,
    /// Set when a replica rejects the command: it is not resent on the same stream before this
    /// time.
    pub(super) not_before: Option<Instant>,
    /// The reason and `retry_ms` of the latest rejection, which explain a timeout to the client.
    pub(super) rejection: Option<(Reason, u32)>,
    /// The span of the command, if it is traced. Repetitions share it.
    pub(super) trace: Option<Live>,
}

struct Waiter {
    requester: Arc<dyn Requester>,
    progress: bool,
}

impl PendingCommand {
    /// The message for the leader.
    pub(super) fn request(&self) -> SubmitRequest {
        let trace = self.trace.as_ref().map(Live::context);
        SubmitRequest {
            shard: SHARD,
            command: Some(self.command.clone()),
            progress: self.wants_progress(),
            traceparent: trace.map_or_else(String::new, |trace| trace.to_string()),
        }
    }

    pub(super) fn submitted_at(&self) -> Instant {
        self.deadline - SUBMIT_TIMEOUT
    }

    fn wants_progress(&self) -> bool {
        self.waiters.iter().any(|waiter| waiter.progress)
    }

    pub(super) fn progress(&self, state: SendState, slot: Slot) {
        let cid = self.key.1;
        for waiter in self.waiters.iter().filter(|waiter| waiter.progress) {
            waiter.requester.reply(Reply::Progress { cid, state, slot });
        }
    }

    /// Sends the outcome to all waiters. All but the first get it marked as a duplicate.
    pub(super) fn finish(self, result: &Result<Outcome, Error>) {
        traces::ended(self.trace.as_ref(), result);
        let cid = self.key.1;
        METRICS.request_finished(result, self.submitted_at().elapsed());
        for (index, waiter) in self.waiters.into_iter().enumerate() {
            let mut result = result.clone();
            if let (1.., Ok(outcome)) = (index, &mut result) {
                outcome.duplicate = true;
            }
            waiter.requester.reply(Reply::Final { cid, result });
        }
    }
}

/// All pending commands. Their indices grow with time, so the lowest one has the earliest deadline.
#[derive(Default)]
pub(super) struct PendingCommands {
    by_index: BTreeMap<u64, PendingCommand>,
    by_key: HashMap<CommandKey, u64>,
    next: u64,
}

impl PendingCommands {
    pub(super) fn len(&self) -> usize {
        self.by_index.len()
    }

    pub(super) fn is_empty(&self) -> bool {
        self.by_index.is_empty()
    }

    /// Adds a command. If the same command is already pending, the new requester waits for that
    /// command's outcome.
    pub(super) fn insert(&mut self, submit: Submission, now: Instant) {
        let waiter = Waiter {
            requester: submit.requester,
            progress: submit.progress,
        };
        if let Some(pending) = self
            .by_key
            .get(&submit.key)
            .and_then(|index| self.by_index.get_mut(index))
        {
            pending.waiters.push(waiter);
            return;
        }
        let index = self.next;
        self.next = self.next.saturating_add(1);
        self.by_key.insert(submit.key, index);
        self.by_index.insert(
            index,
            PendingCommand {
                key: submit.key,
                command: submit.command,
                waiters: vec![waiter],
                deadline: now + SUBMIT_TIMEOUT,
                sent: None,
                not_before: None,
                rejection: None,
                trace: submit.trace,
            },
        );
    }

    pub(super) fn get_mut(&mut self, key: &CommandKey) -> Option<&mut PendingCommand> {
        self.by_index.get_mut(self.by_key.get(key)?)
    }

    pub(super) fn remove(&mut self, key: &CommandKey) -> Option<PendingCommand> {
        let index = self.by_key.remove(key)?;
        self.by_index.remove(&index)
    }

    /// The commands from this index on, in order.
    pub(super) fn starting_at(
        &mut self,
        index: u64,
    ) -> impl Iterator<Item = (u64, &mut PendingCommand)> + '_ {
        self.by_index
            .range_mut(index..)
            .map(|(index, pending)| (*index, pending))
    }

    /// The oldest command.
    pub(super) fn first(&self) -> Option<&PendingCommand> {
        self.by_index.values().next()
    }

    /// Removes the oldest command if it has timed out.
    pub(super) fn pop_expired(&mut self, now: Instant) -> Option<PendingCommand> {
        let key = self.first().filter(|pending| pending.deadline <= now)?.key;
        self.remove(&key)
    }

    /// Marks all commands as not sent, because their stream is gone.
    pub(super) fn mark_all_unsent(&mut self) {
        for pending in self.by_index.values_mut() {
            pending.sent = None;
        }
    }
}
