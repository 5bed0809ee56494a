//! Sends commands to the leader, over one stream for all sockets. A command is repeated with the
//! same `cid` until it has an outcome or times out.
//!
//! In: [`Submission`]. Out: [`Reply`], exactly one final one per submission.
//! Must hold: success is reported only with an `Outcome` of the state machine. A command whose fate
//! is unknown is sent again with its `cid`, never as a new one: it may have been committed. Every
//! command counts towards the write limit at most once, however often it is sent. During an
//! upgrade, a command that some voter is too old for fails at once, and delays no other command.
//! Tests: send.rs, upgrade.rs and quiet.rs in services/gateway/tests/faults

mod actor;
mod alerts;
mod client_address;
mod hourly_limits;
mod link;
mod pending;
mod test_command;

use std::sync::Arc;

use ops::traces::Live;
use proto::v1::{Command, HourlyLimits, Outcome, command, outcome};
use tokio::sync::{Notify, mpsc};
use tokio::time::{Duration, Instant};

use crate::errors::Error;
use crate::limits::backlog::Backlog;
use crate::limits::retries::Retries;
use crate::limits::writes::WriteLimiter;
use crate::limits::{COMMAND_RETRY_PAUSE, SUBMIT_QUEUE_MAX};
use crate::replicas::channels::Channels;
use crate::replicas::cluster::Cluster;
use crate::replicas::markers::{Marker, Markers};
use crate::replicas::online::Online;
use crate::replicas::seen::SeenSlot;
use crate::replicas::with_retries;
use crate::telemetry::overload::Queue;
use frames::SendState;
use frames::ids::{Cid, Slot, UserId};
use gateway_config::Options;

pub use client_address::for_client;

/// Identifies a command: the state machine executes one command per author and `cid`.
pub type CommandKey = (UserId, Cid);

/// A client's command on its way to the leader.
#[derive(Debug)]
pub struct Submission {
    pub key: CommandKey,
    pub command: Command,
    /// Whether to report when the command is proposed and when it is chosen.
    pub progress: bool,
    pub requester: Arc<dyn Requester>,
    /// The span of the command, if it is traced. It ends with the outcome.
    pub trace: Option<Live>,
}

/// A reply to a [`Submission`].
#[derive(Debug)]
pub enum Reply {
    Progress {
        cid: Cid,
        state: SendState,
        slot: Slot,
    },
    /// The last reply: the outcome, or why there is none.
    Final {
        cid: Cid,
        result: Result<Outcome, Error>,
    },
}

/// Receives the replies to a [`Submission`]. The router calls it, so it must not wait.
pub trait Requester: std::fmt::Debug + Send + Sync {
    fn reply(&self, reply: Reply);
}

/// For a submission without progress reports, which gets one reply.
impl Requester for mpsc::Sender<Reply> {
    fn reply(&self, reply: Reply) {
        // This fails only if the receiver has given up.
        let _ = self.try_send(reply);
    }
}

/// How long the tasks of sockets currently wait for the CPU.
pub(crate) trait SocketQueues: std::fmt::Debug + Send + Sync {
    /// How long a frame waits to be written.
    fn write_delay(&self) -> Duration;
    /// How much all queues add to the time from a client's request until its event is written.
    fn socket_delay(&self) -> Duration;
}

/// A handle on the router. Clones share it.
#[derive(Clone, Debug)]
pub struct Router {
    /// Holds the delayed read markers. Every command passes through it, and waiting markers are
    /// submitted with the command.
    pub markers: Arc<Markers>,
    pub online: Online,
    pub(crate) backlog: Backlog,
    retries: Arc<Retries<UserId>>,
    pub(crate) queues: Arc<dyn SocketQueues>,
    pub writes: Arc<WriteLimiter>,
    hourly_limits: HourlyLimits,
}

impl Router {
    /// Starts the router's task, which runs until the runtime shuts down.
    pub(crate) fn start(
        options: &Options,
        cluster: Cluster,
        channels: Arc<Channels>,
        seen: Arc<SeenSlot>,
        queues: Arc<dyn SocketQueues>,
    ) -> Self {
        let (submissions, inbox) = mpsc::channel(SUBMIT_QUEUE_MAX);
        let markers = Markers::new(submissions, cluster.clone());
        let timed_out = Arc::new(Notify::new());
        let actor = actor::Actor::new(
            cluster.clone(),
            channels,
            seen,
            Arc::clone(&queues),
            Arc::clone(&timed_out),
        );
        tokio::spawn(actor.run(inbox));
        let router = Self {
            markers,
            backlog: Backlog::default(),
            retries: Arc::default(),
            queues,
            online: Online::default(),
            writes: Arc::new(WriteLimiter::new(options)),
            hourly_limits: hourly_limits::configured(options),
        };
        tokio::spawn(test_command::run(router.clone(), cluster, timed_out));
        router
    }

    /// Rejects a request that could not be committed in time. Call it once, before the request's first command,
    /// so that it never fails between two of them. `recipients` is as in `Backlog::admit`.
    pub fn admit(
        &self,
        user: UserId,
        recipients: impl FnOnce() -> Option<usize>,
    ) -> Result<(), Error> {
        match self
            .backlog
            .admits(user, || self.queues.socket_delay(), recipients)
        {
            true => Ok(()),
            false => Err(self.retries.reject(user, Queue::Commands)),
        }
    }

    /// Submits a command. If this returns an error, the submission gets no replies.
    pub fn submit(&self, submit: Submission) -> Result<(), Error> {
        if let Some(body) = &submit.command.body {
            self.writes.count(submit.key.0, body)?;
        }
        self.submit_counted(submit)
    }

    /// Delays a read marker until the next command. If this returns an error, the marker gets no
    /// replies.
    pub(crate) fn submit_marker(&self, marker: Marker) -> Result<(), Error> {
        self.writes.count(marker.user, &marker.body)?;
        self.markers.hold(marker);
        Ok(())
    }

    fn submit_counted(&self, mut submit: Submission) -> Result<(), Error> {
        self.online.add_to(&mut submit.command);
        hourly_limits::add_to(&mut submit.command, self.hourly_limits);
        self.markers.submit_with(submit)
    }

    /// Submits a command and waits for its outcome.
    pub async fn execute(
        &self,
        author: UserId,
        cid: Cid,
        body: command::Body,
    ) -> Result<Outcome, Error> {
        self.writes.count(author, &body)?;
        self.execute_counted(author, cid, body).await
    }

    async fn execute_counted(
        &self,
        author: UserId,
        cid: Cid,
        body: command::Body,
    ) -> Result<Outcome, Error> {
        let (replies, mut inbox) = mpsc::channel(1);
        self.submit_counted(Submission {
            key: (author, cid),
            command: command(author, cid, body),
            progress: false,
            requester: Arc::new(replies),
            trace: None,
        })?;
        let ticket = self.backlog.enter();
        let Some(Reply::Final { result, .. }) = inbox.recv().await else {
            return Err(Error::shutting_down());
        };
        result.inspect(|_| ticket.served(self.queues.socket_delay()))
    }

    /// Like `execute`, but retries transient errors with the same `cid` until the deadline. It also waits for
    /// the write limit instead of failing.
    pub async fn execute_until(
        &self,
        author: UserId,
        cid: Cid,
        body: command::Body,
        until: Instant,
    ) -> Result<Outcome, Error> {
        self.writes.count_by(author, &body, until).await?;
        let attempt = || self.execute_counted(author, cid, body.clone());
        with_retries(until, COMMAND_RETRY_PAUSE, attempt).await
    }
}

/// Unwraps a command's result, and turns a rejection by the state machine into an error.
pub fn accepted(outcome: Outcome) -> Result<outcome::Result, Error> {
    match outcome.result {
        Some(outcome::Result::Refusal(refusal)) => Err(Error::from_refusal(&refusal)),
        Some(result) => Ok(result),
        None => Err(Error::internal("a replica responded without a result")),
    }
}

/// Builds a command for the log.
pub(crate) fn command(author: UserId, cid: Cid, body: command::Body) -> Command {
    Command {
        cid: bytes::Bytes::copy_from_slice(cid.0.as_bytes()),
        author: author.0,
        address: client_address::address_for(&body),
        body: Some(body),
        ..Command::default()
    }
}
