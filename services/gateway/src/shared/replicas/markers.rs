//! Collects read markers, so that they share a slot with each other and with the next command.
//!
//! In: markers that move forward, and every other command of this gateway. Out: submissions for the
//! router, and for each request the outcome of the marker that stood for it.
//! Must hold: a marker is answered only with an outcome of the log or an error, and within
//! [`SUBMIT_TIMEOUT`] of its arrival. No command of its user overtakes it. No command waits for it.
//! Tests: tests/faults/markers.rs

use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use proto::v1::command::Body;
use tokio::sync::mpsc;
use tokio::task::AbortHandle;
use tokio::time::{Instant, sleep, timeout, timeout_at};
use tokio_util::sync::CancellationToken;

use crate::shared::errors::Error;
use crate::shared::limits::{
    MARKER_DELAY, MARKER_SETTLE_TIMEOUT, MARKERS_WAITING_MAX, SUBMIT_TIMEOUT,
};
use crate::shared::replicas::cluster::Cluster;
use crate::shared::replicas::router::{Reply, Submission, command, overloaded};
use frames::ids::{Cid, RoomId, Seq, UserId};

/// Where a marker moves forward to.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Position {
    pub(crate) room: RoomId,
    thread: Option<Seq>,
    pub(crate) seq: Seq,
}

impl Position {
    /// `None` for all other commands, including markers that move back.
    pub(crate) fn of(body: &Body) -> Option<Self> {
        let (room, thread, seq) = match body {
            Body::MarkRead(read) if !read.unread => (read.room, None, read.seq),
            Body::MarkThreadRead(read) if !read.unread => {
                (read.room, Some(Seq(read.thread)), read.seq)
            }
            _ => return None,
        };
        let (room, seq) = (RoomId(room), Seq(seq));
        Some(Self { room, thread, seq })
    }
}

/// A request that moves a marker forward.
#[derive(Debug)]
pub(crate) struct Marker {
    pub(crate) user: UserId,
    pub(crate) cid: Cid,
    pub(crate) position: Position,
    pub(crate) body: Body,
    /// As in [`Submission`].
    pub(crate) replies: mpsc::Sender<Reply>,
}

/// The markers that wait together.
#[derive(Debug)]
struct Batch {
    /// By user, room and thread. Of each list only the highest is submitted.
    markers: BTreeMap<(UserId, RoomId, Option<Seq>), Vec<Marker>>,
    count: usize,
    /// When the first of them arrived.
    began: Instant,
    /// Submits them after [`MARKER_DELAY`].
    timer: AbortHandle,
}

/// The requests that one submitted marker stands for, and its reply.
type Submitted = (Vec<Marker>, mpsc::Receiver<Reply>);

#[derive(Debug, Default)]
struct State {
    waiting: Option<Batch>,
    /// The users with submitted markers. The token is cancelled when their last batch is answered.
    unanswered: HashMap<UserId, CancellationToken>,
}

/// The entrance of the router.
#[derive(Debug)]
pub(crate) struct Markers {
    submissions: mpsc::Sender<Submission>,
    cluster: Cluster,
    /// Held while anything is submitted, so that no command passes markers on their way to the router.
    state: Mutex<State>,
}

impl Markers {
    pub(super) fn new(submissions: mpsc::Sender<Submission>, cluster: Cluster) -> Arc<Self> {
        Arc::new(Self {
            submissions,
            cluster,
            state: Mutex::default(),
        })
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Lets a marker wait for the next command. It gets exactly one final reply.
    pub(crate) fn hold(self: &Arc<Self>, marker: Marker) {
        let mut state = self.lock();
        let batch = state.waiting.get_or_insert_with(|| {
            let markers = Arc::clone(self);
            let timer = tokio::spawn(async move {
                sleep(MARKER_DELAY).await;
                markers.flush();
            });
            Batch {
                markers: BTreeMap::new(),
                count: 0,
                began: Instant::now(),
                timer: timer.abort_handle(),
            }
        });
        let key = (marker.user, marker.position.room, marker.position.thread);
        batch.markers.entry(key).or_default().push(marker);
        batch.count += 1;
        if batch.count >= MARKERS_WAITING_MAX {
            self.submit_waiting(&mut state, |_| true, || ());
        }
    }

    /// Submits all markers that wait.
    pub(crate) fn flush(self: &Arc<Self>) {
        self.submit_waiting(&mut self.lock(), |_| true, || ());
    }

    /// Submits a command together with all markers that wait.
    pub(super) fn submit_with(self: &Arc<Self>, submission: Submission) -> Result<(), Error> {
        // The router reports no progress for a message behind many commands. Markers of other
        // users can follow it, because a message changes nothing that they depend on.
        let (author, is_message) = (submission.key.0, submission.progress);
        let comes_first = |user| user == author || !is_message;
        let submit = || self.submissions.try_send(submission).is_ok();
        let is_submitted = self.submit_waiting(&mut self.lock(), comes_first, submit);
        is_submitted.then_some(()).ok_or_else(overloaded)
    }

    /// Waits until reads show the markers that the user has sent to this gateway. It gives up if
    /// nothing can be committed, because reads must work without a quorum.
    pub(crate) async fn settle(self: &Arc<Self>, user: UserId) {
        let unanswered = {
            let mut state = self.lock();
            let mut waiting = state.waiting.iter().flat_map(|batch| batch.markers.keys());
            if waiting.any(|(of, ..)| *of == user) {
                self.submit_waiting(&mut state, |_| true, || ());
            }
            state.unanswered.get(&user).cloned()
        };
        if let Some(answered) = unanswered
            && self.cluster.view().quorum()
        {
            let _ = timeout(MARKER_SETTLE_TIMEOUT, answered.cancelled()).await;
        }
    }

    /// Submits the markers of the users who come first, calls `between`, and submits the others.
    fn submit_waiting<T>(
        self: &Arc<Self>,
        state: &mut State,
        comes_first: impl Fn(UserId) -> bool,
        between: impl FnOnce() -> T,
    ) -> T {
        let Some(batch) = state.waiting.take() else {
            return between();
        };
        batch.timer.abort();
        let answered = CancellationToken::new();
        let users = batch
            .markers
            .keys()
            .map(|(user, ..)| (*user, answered.clone()));
        state.unanswered.extend(users);
        let markers = batch.markers.into_iter();
        let (first, last): (Vec<_>, Vec<_>) =
            markers.partition(|((user, ..), _)| comes_first(*user));
        let submit = |(_, markers)| self.submit_highest(markers);
        let mut submitted: Vec<Submitted> = first.into_iter().map(submit).collect();
        let result = between();
        submitted.extend(last.into_iter().map(submit));
        let deadline = batch.began + SUBMIT_TIMEOUT;
        tokio::spawn(Arc::clone(self).answer(submitted, deadline, answered));
        result
    }

    fn submit_highest(&self, markers: Vec<Marker>) -> Submitted {
        let (replies, reply) = mpsc::channel(1);
        if let Some(highest) = markers.iter().max_by_key(|marker| marker.position.seq) {
            // If the router's queue is full, `reply` ends without a value.
            let _ = self.submissions.try_send(Submission {
                key: (highest.user, highest.cid),
                command: command(highest.user, highest.cid, highest.body.clone()),
                progress: false,
                replies,
                trace: None,
            });
        }
        (markers, reply)
    }

    async fn answer(
        self: Arc<Self>,
        submitted: Vec<Submitted>,
        deadline: Instant,
        answered: CancellationToken,
    ) {
        for (markers, mut reply) in submitted {
            let result = match timeout_at(deadline, reply.recv()).await {
                Ok(Some(Reply::Final { result, .. })) => result,
                Ok(_) => Err(overloaded()),
                Err(_) => Err(Error::from_rejection(None, 0, self.cluster.view().quorum())),
            };
            for Marker { cid, replies, .. } in markers {
                let result = result.clone();
                // It fails only if the socket has closed.
                let _ = replies.try_send(Reply::Final { cid, result });
            }
        }
        answered.cancel();
        let mut state = self.lock();
        state.unanswered.retain(|_, batch| !batch.is_cancelled());
    }
}
