//! The router's task: owns the pending commands and the stream to the leader.

use std::sync::Arc;

use proto::v1::not_accepted::Reason;
use proto::v1::progress::Stage;
use proto::v1::submit_response::Kind;
use proto::v1::{Command, NotAccepted, Outcome, Progress, SubmitRequest, SubmitResponse};
use proto::versions::{BATCH_VERSION_GUARDED, batch_version_needed};
use tokio::sync::mpsc;
use tokio::sync::mpsc::error::TrySendError;
use tokio::time::{Duration, Instant, MissedTickBehavior, interval};

use crate::shared::errors::Error;
use crate::shared::limits::{
    LINK_BACKOFF, OVERLOADED_BACKOFF, PENDING_MAX, PROGRESS_PENDING_MAX, ROUTER_TICK,
    ROUTER_TURN_MAX, SUBMIT_SLOW_AFTER,
};
use crate::shared::replicas::channels::Channels;
use crate::shared::replicas::cluster::Cluster;
use crate::shared::replicas::seen::SeenSlot;
use crate::shared::telemetry::metrics::METRICS;
use frames::SendState;
use frames::ids::{Cid, NodeId, Slot, UserId};

use super::link::{self, Link, LinkEvent};
use super::pending::PendingCommands;
use super::{CommandKey, Reply, Submission};

pub(super) struct Actor {
    cluster: Cluster,
    channels: Arc<Channels>,
    seen: Arc<SeenSlot>,
    pending: PendingCommands,
    link: Option<Link>,
    link_number: u64,
    /// All pending commands below this index were sent on the current stream.
    cursor: u64,
    /// The queue of the stream is full.
    blocked: bool,
    /// The replica that another one named as the leader.
    hint: Option<NodeId>,
    /// Hints are followed only once per outcome, so that two replicas that name each other do not
    /// cause a busy loop.
    hint_allowed: bool,
    /// No new stream is opened before this time.
    retry_at: Instant,
    events: mpsc::Sender<LinkEvent>,
    inbox: Option<mpsc::Receiver<LinkEvent>>,
}

impl Actor {
    pub(super) fn new(cluster: Cluster, channels: Arc<Channels>, seen: Arc<SeenSlot>) -> Self {
        let (events, inbox) = link::events();
        Self {
            cluster,
            channels,
            seen,
            pending: PendingCommands::default(),
            link: None,
            link_number: 0,
            cursor: 0,
            blocked: false,
            hint: None,
            hint_allowed: true,
            retry_at: Instant::now(),
            events,
            inbox: Some(inbox),
        }
    }

    pub(super) async fn run(mut self, mut submissions: mpsc::Receiver<Submission>) {
        let Some(mut inbox) = self.inbox.take() else {
            return;
        };
        let mut view = self.cluster.watch();
        let mut tick = interval(ROUTER_TICK);
        tick.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let mut received = Vec::with_capacity(ROUTER_TURN_MAX);
        let mut link_events = Vec::with_capacity(ROUTER_TURN_MAX);
        loop {
            let requests = self.link.as_ref().map(|link| link.requests.clone());
            tokio::select! {
                _ = inbox.recv_many(&mut link_events, ROUTER_TURN_MAX) => {
                    for event in link_events.drain(..) {
                        self.event(event);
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
                _ = tick.tick(), if !self.pending.is_empty() => self.tick(),
                () = has_capacity(requests), if self.blocked => self.blocked = false,
            }
            self.send_pending();
            METRICS.set_pending_commands(self.pending.len());
        }
    }

    fn add(&mut self, mut submit: Submission) {
        if self.pending.len() >= PENDING_MAX {
            let error = Error::overloaded("this gateway has too many commands in flight", 200);
            let _ = submit.replies.try_send(Reply::Final {
                cid: submit.key.1,
                result: Err(error),
            });
            return;
        }
        submit.progress &= self.pending.len() < PROGRESS_PENDING_MAX;
        self.pending.insert(submit, Instant::now());
    }

    /// Sends all commands that are not on the stream yet, in order, until its queue is full.
    fn send_pending(&mut self) {
        if self.link.is_none() {
            self.connect();
        }
        let Some(link) = self.link.as_ref() else {
            return;
        };
        let now = Instant::now();
        let (mut closed, mut too_new) = (false, Vec::new());
        for (index, pending) in self.pending.starting_at(self.cursor) {
            if self.blocked {
                break;
            }
            if is_too_new(&pending.command, &self.cluster, link.node) {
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
        for key in too_new {
            self.give_up(&key, Reason::Upgrading);
        }
        if closed {
            self.drop_link("the stream ended", LINK_BACKOFF);
        }
    }

    /// Ends a command that no quick repetition can help.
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
        self.link_number = self.link_number.saturating_add(1);
        tracing::debug!(node = %node.id, "submitting commands to a new leader");
        self.link = Some(Link::open(
            self.link_number,
            node.id,
            replica.stream,
            self.events.clone(),
        ));
        self.cursor = 0;
        self.blocked = false;
    }

    /// Drops the stream. It is unknown which of its commands were committed, so all of them are
    /// sent again on the next one, with the same `cid`s and in the same order.
    fn drop_link(&mut self, reason: &str, wait: Duration) {
        let Some(link) = self.link.take() else { return };
        tracing::info!(
            node = %link.node,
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

    fn event(&mut self, event: LinkEvent) {
        let current = self.link.as_ref().map(|link| link.number);
        match event {
            LinkEvent::Response(number, response) => {
                // Outcomes are final, whichever stream they come from. A rejection on an old stream
                // says nothing about the current leader.
                self.response(response, current == Some(number));
            }
            LinkEvent::Closed(number, reason) if current == Some(number) => {
                self.drop_link(&reason, LINK_BACKOFF);
            }
            LinkEvent::Closed(..) => {}
        }
    }

    fn response(&mut self, response: SubmitResponse, current: bool) {
        match response.kind {
            Some(Kind::Outcome(outcome)) => self.outcome(outcome),
            Some(Kind::Progress(progress)) => self.progress(&progress),
            Some(Kind::NotAccepted(rejection)) if current => self.rejected(&rejection),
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
        }
        match reason {
            Reason::TooLarge | Reason::Upgrading => self.give_up(&key, reason),
            Reason::Overloaded | Reason::NoSpace => {}
            Reason::NotLeader | Reason::Unspecified | Reason::ShuttingDown => {
                let asked = self.link.as_ref().map(|link| link.node);
                let named = Some(NodeId(rejection.leader)).filter(|node| node.0 > 0);
                let follow = named.filter(|_| self.hint_allowed && named != asked);
                let wait = if follow.is_some() {
                    Duration::ZERO
                } else {
                    LINK_BACKOFF
                };
                self.drop_link("the replica does not lead", wait);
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
        let other = view.quorum_leader().filter(|leader| leader.id != link.node);
        // Leave only for another leader: a single missed poll does not mean that this one failed.
        if let Some(other) = other {
            let reason = format!("r{} leads", other.id);
            self.drop_link(&reason, Duration::ZERO);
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
            tracing::warn!(cid = %pending.key.1, ?reason, quorum, "no outcome in time");
            drop(within);
            pending.finish(&Err(Error::from_rejection(reason, retry_ms, quorum)));
        }
        let oldest = self.pending.first().and_then(|pending| pending.sent);
        if oldest.is_some_and(|sent| now.duration_since(sent) > SUBMIT_SLOW_AFTER) {
            self.cluster.poll_now();
        }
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
    }

    /// Sends a command again that the replica rejected for the moment.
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

/// Whether the leader's program does not know the command. It would end the stream, which carries the
/// commands of all users of this gateway. A leader that knows the command checks the other voters.
fn is_too_new(command: &Command, cluster: &Cluster, leader: NodeId) -> bool {
    let needed = batch_version_needed(command);
    if needed < BATCH_VERSION_GUARDED {
        return false;
    }
    let view = cluster.view();
    let status = view.node(leader).and_then(|node| node.status.as_ref());
    status.is_some_and(|status| status.batch_version < needed)
}

fn command_key(author: u64, cid: &[u8]) -> Option<CommandKey> {
    Some((UserId(author), Cid::from_bytes(cid)?))
}

async fn has_capacity(requests: Option<mpsc::Sender<SubmitRequest>>) {
    match requests {
        Some(requests) => drop(requests.reserve().await),
        None => std::future::pending().await,
    }
}
