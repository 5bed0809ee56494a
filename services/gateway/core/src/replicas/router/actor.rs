//! The router's task: owns the pending commands and the stream to the leader.

use std::pin::pin;
use std::sync::Arc;

use proto::v1::not_accepted::Reason;
use proto::v1::progress::Stage;
use proto::v1::submit_response::Kind;
use proto::v1::{Command, NotAccepted, Outcome, Progress, SubmitRequest, SubmitResponse};
use proto::versions::{BATCH_VERSION_PREVIOUS, batch_version_needed};
use tokio::sync::mpsc::error::TrySendError;
use tokio::sync::{Notify, mpsc};
use tokio::time::{Duration, Instant, sleep};

use crate::errors::Error;
use crate::limits::overload::{BATCH_PAUSE_MAX, BATCH_PAUSE_MIN, BATCH_PAUSE_SHARE};
use crate::limits::{
    LINK_BACKOFF, OVERLOADED_BACKOFF, PENDING_MAX, PROGRESS_PENDING_MAX, ROUTER_TICK,
    ROUTER_TURN_MAX, SUBMIT_SLOW_AFTER,
};
use crate::replicas::channels::{Channels, Purpose};
use crate::replicas::cluster::{Cluster, Node};
use crate::replicas::seen::SeenSlot;
use crate::telemetry::metrics::METRICS;
use crate::telemetry::overload::Queue;
use frames::SendState;
use frames::ids::{Cid, NodeId, Slot, UserId};

use super::alerts::Alerts;
use super::link::{Failure, Link, Received};
use super::pending::PendingCommands;
use super::{CommandKey, Reply, SocketQueues, Submission};

pub(super) struct Actor {
    cluster: Cluster,
    channels: Arc<Channels>,
    seen: Arc<SeenSlot>,
    queues: Arc<dyn SocketQueues>,
    pending: PendingCommands,
    link: Option<Link>,
    alerts: Alerts,
    /// All pending commands below this index were sent on the current stream.
    cursor: u64,
    /// The queue of the stream is full.
    blocked: bool,
    /// New commands are collected until then. See [`Self::pause`].
    paused_until: Option<Instant>,
    /// The leader hint: the replica that a rejection named as the leader.
    hint: Option<NodeId>,
    /// Whether a hint may be followed. Only one is followed until the next outcome arrives, so that
    /// two replicas that name each other do not cause a busy loop.
    hint_allowed: bool,
    /// No new stream is opened before this time.
    retry_at: Instant,
    /// Whether a temporarily rejected command may be waiting to be resent.
    has_rejected: bool,
    /// The command that was the oldest pending one when a stream last got stuck or failed to open.
    stuck_at: Option<CommandKey>,
    /// Triggers a test command. Notified when a command gets stuck twice, or times out for a reason
    /// other than overload or full disks.
    timed_out: Arc<Notify>,
}

impl Actor {
    pub(super) fn new(
        cluster: Cluster,
        channels: Arc<Channels>,
        seen: Arc<SeenSlot>,
        queues: Arc<dyn SocketQueues>,
        timed_out: Arc<Notify>,
    ) -> Self {
        Self {
            cluster,
            channels,
            seen,
            queues,
            pending: PendingCommands::default(),
            link: None,
            alerts: Alerts::default(),
            cursor: 0,
            blocked: false,
            paused_until: None,
            hint: None,
            hint_allowed: true,
            retry_at: Instant::now(),
            has_rejected: false,
            stuck_at: None,
            timed_out,
        }
    }

    pub(super) async fn run(mut self, mut submissions: mpsc::Receiver<Submission>) {
        let mut view = self.cluster.watch();
        let mut timer = pin!(sleep(ROUTER_TICK));
        let mut is_timer_set = false;
        let mut received = Vec::with_capacity(ROUTER_TURN_MAX);
        loop {
            let blocked = self.link.as_ref().filter(|_| self.blocked);
            let blocked = blocked.map(|link| link.requests.clone());
            tokio::select! {
                responses = receive(&mut self.link) => {
                    for response in responses {
                        match response {
                            Ok(response) => self.response(response),
                            Err(failure) => self.link_failed(failure),
                        }
                    }
                }
                count = submissions.recv_many(&mut received, ROUTER_TURN_MAX) => {
                    if count == 0 {
                        return;
                    }
                    for submit in received.drain(..) {
                        self.add(submit);
                    }
                }
                changed = view.changed() => {
                    if changed.is_err() {
                        return;
                    }
                    self.view_changed();
                }
                outcome = self.alerts.outcome() => self.outcome(outcome),
                () = timer.as_mut(), if is_timer_set => {
                    is_timer_set = false;
                    self.tick();
                }
                () = has_capacity(blocked) => self.blocked = false,
            }
            self.send_pending();
            METRICS.set_pending_commands(self.pending.len());
            // Resetting a timer may cost a system call, so a timer that fires too early is left alone.
            if let Some(due) = self.next_tick()
                && (!is_timer_set || due < timer.deadline())
            {
                timer.as_mut().reset(due);
                is_timer_set = true;
            }
        }
    }

    /// When the next tick is due. While the leader responds, that is when the oldest command becomes slow.
    fn next_tick(&self) -> Option<Instant> {
        let oldest = self.pending.first()?;
        let soon = Instant::now() + ROUTER_TICK;
        let sent = oldest.sent.filter(|_| !self.has_rejected);
        let slow_at = sent.map(|sent| (sent + SUBMIT_SLOW_AFTER).min(oldest.deadline));
        let due = slow_at.map_or(soon, |at| at.max(soon));
        Some(self.paused_until.map_or(due, |until| until.min(due)))
    }

    fn add(&mut self, mut submit: Submission) {
        if self.pending.len() >= PENDING_MAX {
            submit.requester.reply(Reply::Final {
                cid: submit.key.1,
                result: Err(Error::queue_full(Queue::Commands)),
            });
            return;
        }
        submit.progress &= self.pending.len() < PROGRESS_PENDING_MAX;
        self.pending.insert(submit, Instant::now());
    }

    /// Sends all commands that are not on the stream yet, in order, until its queue is full.
    fn send_pending(&mut self) {
        let now = Instant::now();
        self.paused_until.take_if(|until| *until <= now);
        if self.link.is_none() {
            self.connect();
        }
        let (Some(link), None) = (self.link.as_ref(), self.paused_until) else {
            return;
        };
        let (mut closed, mut too_new, cursor) = (false, Vec::new(), self.cursor);
        for (index, pending) in self.pending.starting_at(self.cursor) {
            if self.blocked {
                break;
            }
            if is_too_new(&pending.command, &self.cluster, link.node.id) {
                too_new.push(pending.key);
                continue;
            }
            match link.requests.try_send(pending.request()) {
                Ok(()) => {
                    pending.sent = Some(now);
                    pending.not_before = None;
                    self.cursor = index.saturating_add(1);
                }
                Err(TrySendError::Full(_)) => self.blocked = true,
                Err(TrySendError::Closed(_)) => {
                    closed = true;
                    break;
                }
            }
        }
        if self.cursor > cursor && !self.blocked {
            self.paused_until = self.pause().map(|pause| now + pause);
        }
        for key in too_new {
            self.give_up(&key, Reason::Upgrading);
        }
        if closed {
            self.drop_link("the stream ended", LINK_BACKOFF);
        }
    }

    /// While events have to wait for the writers anyway, commands are sent in fewer and larger batches, which
    /// cost the replicas less.
    fn pause(&self) -> Option<Duration> {
        let pause = self.queues.write_delay().mul_f64(BATCH_PAUSE_SHARE);
        (pause >= BATCH_PAUSE_MIN).then(|| pause.min(BATCH_PAUSE_MAX))
    }

    /// Fails a command that an immediate retry cannot help.
    fn give_up(&mut self, key: &CommandKey, reason: Reason) {
        if let Some(pending) = self.pending.remove(key) {
            pending.finish(&Err(Error::from_rejection(Some(reason), 0, true)));
        }
    }

    fn connect(&mut self) {
        if self.pending.is_empty() || Instant::now() < self.retry_at {
            return;
        }
        let view = self.cluster.view();
        let hinted = self.hint.take().and_then(|node| view.node(node));
        let Some(node) = hinted.or_else(|| view.quorum_leader()) else {
            return;
        };
        let Some(replica) = self.channels.get(&node.address) else {
            return;
        };
        tracing::debug!(node = %node.id, "submitting commands to a new leader");
        self.link = Some(Link::new(node.clone(), replica.stream));
        self.cursor = 0;
        self.blocked = false;
    }

    fn link_failed(&mut self, failure: Failure) {
        let Some(node) = self.link.as_ref().map(|link| link.node.clone()) else {
            return;
        };
        let is_reachable = self.cluster.view().node(node.id).is_some_and(Node::serves);
        let reason = match failure {
            Failure::Ended(status) => return self.drop_link(status.message(), LINK_BACKOFF),
            // A new connection would not help, and the leader may only be paused.
            Failure::Stuck if !is_reachable => return,
            Failure::Stuck => "the connection is stuck",
            Failure::NotOpened => "the stream did not open in time",
        };
        self.channels.reopen(&node.address, Purpose::Stream);
        self.drop_link(reason, Duration::ZERO);
        let oldest = self.pending.first().map(|pending| pending.key);
        let is_repeated = std::mem::replace(&mut self.stuck_at, oldest) == oldest;
        if is_repeated
            && is_reachable
            && let Some(key) = oldest
        {
            // The same command got stuck twice. Switch routes and fail the command: on a link that
            // loses large packets, one long message would otherwise block every new stream.
            self.cluster.switch_route(node.address);
            self.give_up(&key, Reason::Unspecified);
            self.timed_out.notify_one();
        }
    }

    /// Drops the stream. It is unknown which of the pending commands were committed, so all of them
    /// are sent again on the next stream, with the same `cid`s and in the same order.
    fn drop_link(&mut self, reason: &str, wait: Duration) {
        let Some(link) = self.link.take() else { return };
        tracing::info!(
            node = %link.node.id,
            pending = self.pending.len(),
            reason,
            "closed the stream to the leader"
        );
        self.pending.mark_all_unsent();
        self.cursor = 0;
        self.blocked = false;
        self.retry_at = Instant::now() + wait;
        self.cluster.poll_now();
    }

    /// Handles a response. An earlier response in the same batch may have dropped the stream. Outcomes are
    /// still final then, but a rejection says nothing about the next leader.
    fn response(&mut self, response: SubmitResponse) {
        match response.kind {
            Some(Kind::Outcome(outcome)) => self.outcome(outcome),
            Some(Kind::Progress(progress)) => self.progress(&progress),
            Some(Kind::NotAccepted(rejection)) if self.link.is_some() => self.rejected(&rejection),
            Some(Kind::NotAccepted(_)) | None => {}
        }
    }

    fn outcome(&mut self, outcome: Outcome) {
        let Some(key) = command_key(outcome.author, &outcome.cid) else {
            return;
        };
        self.seen.raise(Slot(outcome.slot));
        self.hint_allowed = true;
        if let Some(pending) = self.pending.remove(&key) {
            pending.finish(&Ok(outcome));
        }
    }

    fn progress(&mut self, progress: &Progress) {
        let state = match progress.stage() {
            Stage::Proposed => SendState::Proposed,
            Stage::Chosen => SendState::Chosen,
            Stage::Unspecified => return,
        };
        let pending =
            command_key(progress.author, &progress.cid).and_then(|key| self.pending.get_mut(&key));
        if let Some(pending) = pending {
            pending.progress(state, Slot(progress.slot));
        }
    }

    fn rejected(&mut self, rejection: &NotAccepted) {
        let Some(key) = command_key(rejection.author, &rejection.cid) else {
            return;
        };
        let reason = rejection.reason();
        let wait = Duration::from_millis(rejection.retry_ms.into()).max(OVERLOADED_BACKOFF);
        if let Some(pending) = self.pending.get_mut(&key) {
            pending.rejection = Some((reason, rejection.retry_ms));
            pending.sent = None;
            pending.not_before = Some(Instant::now() + wait);
            self.has_rejected = true;
        }
        match reason {
            Reason::TooLarge | Reason::Upgrading => self.give_up(&key, reason),
            Reason::Overloaded | Reason::NoSpace => {}
            Reason::NotLeader | Reason::Unspecified | Reason::ShuttingDown => {
                let asked = self.link.as_ref().map(|link| link.node.id);
                let named = Some(NodeId(rejection.leader)).filter(|node| node.0 > 0);
                let follow = named.filter(|_| self.hint_allowed && named != asked);
                let wait = if follow.is_some() {
                    Duration::ZERO
                } else {
                    LINK_BACKOFF
                };
                self.drop_link("the replica is not the leader", wait);
                self.hint_allowed &= follow.is_none();
                self.hint = follow;
            }
            Reason::NoQuorum => self.drop_link("the leader has no quorum", wait),
        }
    }

    fn view_changed(&mut self) {
        let view = self.cluster.view();
        let Some(link) = self.link.as_ref() else {
            return;
        };
        let other = view
            .quorum_leader()
            .filter(|leader| leader.id != link.node.id);
        let now = view.node(link.node.id).filter(|node| node.serves());
        // Switch only if another replica leads: a single missed poll does not mean that this one has failed.
        if let Some(other) = other {
            let reason = format!("r{} is the leader", other.id);
            self.drop_link(&reason, Duration::ZERO);
        } else if now.is_some_and(|now| now.tunnel != link.node.tunnel) {
            self.drop_link("the route to the leader has changed", Duration::ZERO);
        }
    }

    fn tick(&mut self) {
        let now = Instant::now();
        while let Some(pending) = self.pending.pop_expired(now) {
            let quorum = self.cluster.view().quorum();
            let (reason, retry_ms) = pending
                .rejection
                .map_or((None, 0), |(reason, ms)| (Some(reason), ms));
            // Logged within the span, if there is one, so that the line carries the trace id.
            let within = pending.trace.as_ref().map(|trace| trace.span().enter());
            tracing::warn!(cid = %pending.key.1, ?reason, quorum, "a command timed out");
            drop(within);
            if !matches!(reason, Some(Reason::Overloaded | Reason::NoSpace)) {
                self.timed_out.notify_one();
            }
            pending.finish(&Err(Error::from_rejection(reason, retry_ms, quorum)));
        }
        self.check_leader(now);
        let cursor = self.cursor;
        let due: Vec<u64> = self
            .pending
            .starting_at(0)
            .take_while(|(index, _)| *index < cursor)
            .filter(|(_, pending)| pending.not_before.is_some_and(|at| at <= now))
            .map(|(index, _)| index)
            .take(ROUTER_TURN_MAX)
            .collect();
        for index in due {
            self.resend(index);
        }
        let mut pending = self.pending.starting_at(0);
        self.has_rejected = pending.any(|(_, pending)| pending.not_before.is_some());
    }

    /// If the oldest command is slow, the leader may have failed unnoticed. Polls the replicas, pings the
    /// connection and alerts the other voters.
    fn check_leader(&mut self, now: Instant) {
        let Some(oldest) = self.pending.first() else {
            return;
        };
        let waits_since = match self.link {
            Some(_) => oldest.sent,
            None => Some(oldest.submitted_at()),
        };
        let view = self.cluster.view();
        let asked = self.link.as_ref().map(|link| link.node.id);
        let node = asked.and_then(|id| view.node(id));
        let slow_after = SUBMIT_SLOW_AFTER + node.map_or(Duration::ZERO, |node| node.round_trip);
        if waits_since.is_none_or(|since| now < since + slow_after) {
            return;
        }
        self.cluster.poll_now();
        if let (Some(link), Some(node)) = (&mut self.link, node) {
            link.ping(node.stream_timeout());
        }
        if !self.alerts.are_due() {
            return;
        }
        let leader = asked.or_else(|| view.leader().map(|node| node.id));
        let others = view
            .voters()
            .filter(|node| node.serves() && Some(node.id) != leader);
        let channels = others.filter_map(|node| Some(self.channels.get(&node.address)?.unary));
        self.alerts.send(&oldest.request(), channels);
    }

    /// Resends a command that the replica rejected temporarily.
    fn resend(&mut self, index: u64) {
        let Some(link) = self.link.as_ref() else {
            return;
        };
        let Some((_, pending)) = self.pending.starting_at(index).next() else {
            return;
        };
        if link.requests.try_send(pending.request()).is_ok() {
            pending.sent = Some(Instant::now());
            pending.not_before = None;
        } else {
            pending.not_before = Some(Instant::now() + OVERLOADED_BACKOFF);
        }
    }
}

/// Whether the leader's version is too old to know the command. Such a leader would drop a new field.
/// At a new kind of command it would close the stream, which carries the commands of all users of this
/// gateway. A leader that knows the command checks the versions of the other voters itself.
fn is_too_new(command: &Command, cluster: &Cluster, leader: NodeId) -> bool {
    let needed = batch_version_needed(command);
    if needed <= BATCH_VERSION_PREVIOUS {
        return false;
    }
    let view = cluster.view();
    let status = view.node(leader).and_then(|node| node.status.as_ref());
    status.is_some_and(|status| status.batch_version < needed)
}

fn command_key(author: u64, cid: &[u8]) -> Option<CommandKey> {
    Some((UserId(author), Cid::from_bytes(cid)?))
}

async fn receive(link: &mut Option<Link>) -> Vec<Received> {
    match link {
        Some(link) => link.receive().await,
        None => std::future::pending().await,
    }
}

async fn has_capacity(requests: Option<mpsc::Sender<SubmitRequest>>) {
    match requests {
        Some(requests) => drop(requests.reserve().await),
        None => std::future::pending().await,
    }
}
