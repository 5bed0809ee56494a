//! Delays and batches read markers (the point up to which a user has read a room or thread), so
//! that they share a log slot with each other and with the next command.
//!
//! In: markers that move forward, and every other command of this gateway. Out: submissions for the
//! router. Only the highest marker per user, room and thread is submitted, and the lower ones share
//! its outcome.
//! Must hold: a marker is answered only with an outcome from the log or an error, and within
//! [`SUBMIT_TIMEOUT`] of its arrival. No command overtakes a marker of the same user, and no
//! command waits for a marker's outcome.
//! Tests: services/gateway/tests/faults/markers.rs

use std::collections::{BTreeMap, HashMap};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use proto::v1::command::Body;
use tokio::sync::mpsc;
use tokio::task::AbortHandle;
use tokio::time::{Instant, sleep, timeout, timeout_at};
use tokio_util::sync::CancellationToken;

use crate::errors::Error;
use crate::limits::overload::{MARKERS_IN_FLIGHT_MAX, SUBMIT_QUEUE_RESERVE};
use crate::limits::{MARKER_DELAY, MARKER_SETTLE_TIMEOUT, MARKERS_WAITING_MAX, SUBMIT_TIMEOUT};
use crate::replicas::cluster::Cluster;
use crate::replicas::router::{Reply, Requester, Submission, command};
use crate::telemetry::overload::Queue;
use frames::ids::{Cid, RoomId, Seq, UserId};

/// The position to which a read marker advances.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Position {
    pub(crate) room: RoomId,
    thread: Option<Seq>,
    pub(crate) seq: Seq,
}

impl Position {
    /// The position of a marker that moves forward. `None` for any other command.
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
    pub(crate) requester: Arc<dyn Requester>,
}

type Key = (UserId, RoomId, Option<Seq>);

/// The markers that are submitted even beyond [`MARKERS_IN_FLIGHT_MAX`].
#[derive(Clone, Copy)]
enum Priority {
    None,
    Of(UserId),
    All,
}

/// The markers that are waiting to be submitted.
#[derive(Debug)]
struct Batch {
    /// The markers by user, room and thread. Only the highest marker of each list is submitted.
    markers: BTreeMap<Key, Vec<Marker>>,
    count: usize,
    /// When the first of these markers arrived.
    began: Instant,
    /// The task that submits these markers after [`MARKER_DELAY`].
    timer: AbortHandle,
    /// Set if [`MARKERS_IN_FLIGHT_MAX`] held some markers back. They are submitted when earlier
    /// markers get their replies.
    is_due: bool,
}

impl Batch {
    fn first_of(&self, user: UserId) -> Option<Key> {
        let (key, _) = self.markers.range((user, RoomId(0), None)..).next()?;
        (key.0 == user).then_some(*key)
    }

    /// Removes and returns the markers of the first `room` keys, and all markers that have
    /// priority. `room` is the free capacity, not a chat room.
    fn take(&mut self, priority: Priority, room: usize) -> BTreeMap<Key, Vec<Marker>> {
        let room = if matches!(priority, Priority::All) {
            usize::MAX
        } else {
            room
        };
        let mut taken: BTreeMap<_, _> = std::iter::from_fn(|| self.markers.pop_first())
            .take(room)
            .collect();
        while let Priority::Of(user) = priority
            && let Some(key) = self.first_of(user)
        {
            taken.extend(self.markers.remove_entry(&key));
        }
        self.is_due = true;
        taken
    }
}

/// The requests that were merged into one submitted marker, and the receiver for its reply.
type Submitted = (Vec<Marker>, mpsc::Receiver<Reply>);

#[derive(Debug, Default)]
struct State {
    waiting: Option<Batch>,
    in_flight: usize,
    /// The users with submitted markers. A user's token is cancelled when the latest batch with
    /// their markers is answered.
    unanswered: HashMap<UserId, CancellationToken>,
}

/// Holds the waiting markers in front of the router's queue. Every command passes through here, and
/// waiting markers are submitted with it.
#[derive(Debug)]
pub struct Markers {
    submissions: mpsc::Sender<Submission>,
    cluster: Cluster,
    /// Locked during each submission, so that no command overtakes markers on their way to the router.
    state: Mutex<State>,
}

impl Markers {
    pub fn new(submissions: mpsc::Sender<Submission>, cluster: Cluster) -> Arc<Self> {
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
    pub(super) fn hold(self: &Arc<Self>, marker: Marker) {
        let mut state = self.lock();
        let batch = state.waiting.get_or_insert_with(|| {
            let markers = Arc::clone(self);
            let timer = tokio::spawn(async move {
                sleep(MARKER_DELAY).await;
                markers.submit_waiting(&mut markers.lock(), Priority::All, |_| true, || ());
            });
            Batch {
                markers: BTreeMap::new(),
                count: 0,
                is_due: false,
                began: Instant::now(),
                timer: timer.abort_handle(),
            }
        });
        let key = (marker.user, marker.position.room, marker.position.thread);
        batch.markers.entry(key).or_default().push(marker);
        batch.count += 1;
        if batch.count >= MARKERS_WAITING_MAX {
            self.submit_waiting(&mut state, Priority::None, |_| true, || ());
        }
    }

    /// Submits the waiting markers. Any beyond `MARKERS_IN_FLIGHT_MAX` follow when earlier ones are
    /// answered.
    pub fn flush(self: &Arc<Self>) {
        self.submit_waiting(&mut self.lock(), Priority::None, |_| true, || ());
    }

    /// Submits a command together with all waiting markers of its author, and as many markers of
    /// other users as `MARKERS_IN_FLIGHT_MAX` allows.
    pub(super) fn submit_with(self: &Arc<Self>, submission: Submission) -> Result<(), Error> {
        // The router reports no progress for a message that is queued behind many commands. So
        // other users' markers go after the message. That is safe, because they do not depend on
        // it.
        let (author, is_message) = (submission.key.0, submission.progress);
        let comes_first = |user| user == author || !is_message;
        let submit = || self.submissions.try_send(submission).is_ok();
        let is_submitted =
            self.submit_waiting(&mut self.lock(), Priority::Of(author), comes_first, submit);
        is_submitted
            .then_some(())
            .ok_or_else(|| Error::queue_full(Queue::Commands))
    }

    /// Submits the user's waiting markers, and waits until reads show them. It gives up after
    /// `MARKER_SETTLE_TIMEOUT`, or at once if there is no quorum, because reads must work without a
    /// quorum.
    pub async fn settle(self: &Arc<Self>, user: UserId) {
        let unanswered = {
            let mut state = self.lock();
            if state
                .waiting
                .as_ref()
                .is_some_and(|batch| batch.first_of(user).is_some())
            {
                self.submit_waiting(&mut state, Priority::Of(user), |_| true, || ());
            }
            state.unanswered.get(&user).cloned()
        };
        if let Some(answered) = unanswered
            && self.cluster.view().quorum()
        {
            let _ = timeout(MARKER_SETTLE_TIMEOUT, answered.cancelled()).await;
        }
    }

    /// Submits the markers of the users that `comes_first` selects, calls `between`, and then submits the
    /// rest.
    fn submit_waiting<T>(
        self: &Arc<Self>,
        state: &mut State,
        priority: Priority,
        comes_first: impl Fn(UserId) -> bool,
        between: impl FnOnce() -> T,
    ) -> T {
        let Some(batch) = &mut state.waiting else {
            return between();
        };
        let markers = batch.take(
            priority,
            MARKERS_IN_FLIGHT_MAX.saturating_sub(state.in_flight),
        );
        let deadline = batch.began + SUBMIT_TIMEOUT;
        if batch.markers.is_empty() {
            batch.timer.abort();
            state.waiting = None;
        }
        if markers.is_empty() {
            return between();
        }
        state.in_flight += markers.len();
        let answered = CancellationToken::new();
        let users = markers.keys().map(|(user, ..)| (*user, answered.clone()));
        state.unanswered.extend(users);
        let markers = markers.into_iter();
        let (first, last): (Vec<_>, Vec<_>) =
            markers.partition(|((user, ..), _)| comes_first(*user));
        let submit = |(_, markers)| self.submit_highest(markers);
        let mut submitted: Vec<Submitted> = first.into_iter().map(submit).collect();
        let result = between();
        submitted.extend(last.into_iter().map(submit));
        tokio::spawn(Arc::clone(self).answer(submitted, deadline, answered));
        result
    }

    fn submit_highest(&self, markers: Vec<Marker>) -> Submitted {
        let (replies, reply) = mpsc::channel(1);
        // If the router's queue is too full, the sender is dropped and `reply` yields `None`.
        if let Some(highest) = markers.iter().max_by_key(|marker| marker.position.seq)
            && self.submissions.capacity() > SUBMIT_QUEUE_RESERVE
        {
            let _ = self.submissions.try_send(Submission {
                key: (highest.user, highest.cid),
                command: command(highest.user, highest.cid, highest.body.clone()),
                progress: false,
                requester: Arc::new(replies),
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
        let count = submitted.len();
        for (markers, mut reply) in submitted {
            let result = match timeout_at(deadline, reply.recv()).await {
                Ok(Some(Reply::Final { result, .. })) => result,
                Ok(_) => Err(Error::queue_full(Queue::Commands)),
                Err(_) => Err(Error::from_rejection(None, 0, self.cluster.view().quorum())),
            };
            for Marker { cid, requester, .. } in markers {
                let result = result.clone();
                requester.reply(Reply::Final { cid, result });
            }
        }
        answered.cancel();
        let mut state = self.lock();
        state.unanswered.retain(|_, batch| !batch.is_cancelled());
        state.in_flight -= count;
        if state.waiting.as_ref().is_some_and(|batch| batch.is_due) {
            self.submit_waiting(&mut state, Priority::None, |_| true, || ());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn takes_the_markers_of_an_author_beyond_the_limit() {
        let keys = [(1, 1), (2, 1), (3, 1), (3, 2), (4, 1)];
        let mut batch = Batch {
            markers: keys
                .map(|(user, room)| ((UserId(user), RoomId(room), None), Vec::new()))
                .into(),
            count: keys.len(),
            began: Instant::now(),
            timer: tokio::spawn(async {}).abort_handle(),
            is_due: false,
        };
        let mut users =
            |priority, room| Vec::from_iter(batch.take(priority, room).keys().map(|key| key.0.0));
        assert_eq!(users(Priority::Of(UserId(3)), 1), [1, 3, 3]);
        assert!(users(Priority::None, 0).is_empty());
        assert_eq!(users(Priority::All, 0), [2, 4]);
    }
}
