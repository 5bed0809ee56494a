//! The queue of frames for one client. It is bounded, and drops its events when it overflows.
//!
//! In: serialised frames from the hub and the session. Out: batches for the writer.
//! Must hold: there are never more than 512 frames or 1 MiB, not counting the bytes of one `ready`
//! and one `lag` frame. If an event does not fit, all queued events are dropped and the client
//! *lags*: it is sent `lag`, and gets no events until it sends `resume`. Other frames, such as
//! answers to its requests, stay queued. If such a frame does not fit, the socket is closed. Typing
//! and presence wait separately, in a [`PresenceQueue`]: they never take space from other frames,
//! and are sent when nothing else waits.

use std::collections::{BTreeMap, VecDeque};
use std::pin::pin;
use std::sync::{Mutex, MutexGuard, PoisonError};

use axum::extract::ws::Utf8Bytes;
use tokio::sync::Notify;
use tokio::task::yield_now;
use tokio::time::{Instant, timeout_at};

use crate::limits::overload::{COALESCE_DELAY, IMMEDIATE_RECIPIENTS_MAX};
use crate::limits::{
    FLUSH_BYTES_MAX, FLUSH_FRAMES_MAX, OUTBOX_BACKLOG_AFTER, OUTBOX_BYTES_MAX, OUTBOX_FRAMES_KEPT,
    OUTBOX_FRAMES_MAX,
};
use crate::task_group::urgently;
use crate::telemetry::metrics::METRICS;
use frames::ids::{RoomId, UserId};
use frames::{PersonEntry, Presence, ServerFrame};

use super::CloseReason;
use super::presence_queue::PresenceQueue;

/// How important a frame is for a slow client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Class {
    /// Dropped when the client lags. It loads the events again later.
    Event,
    /// The cluster's state. Only the latest such frame is kept.
    Cluster,
    /// The frame must be delivered, or the socket is closed.
    Control,
    /// `ready` and `lag` list all of the user's rooms, so they can have any size. Only the latest of each is
    /// kept.
    Ready,
    Lag,
}

impl Class {
    /// How much of [`OUTBOX_BYTES_MAX`] a frame uses.
    fn bytes(self, text: &Utf8Bytes) -> usize {
        match self {
            Self::Ready | Self::Lag => 0,
            _ => text.len(),
        }
    }
}

/// When a frame is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Urgency {
    Now,
    /// With the next urgent frame, or after [`COALESCE_DELAY`].
    Soon,
}

impl Urgency {
    /// The urgency of a notice that no client waits for. It is delayed if it has many recipients.
    pub(super) const fn of_notice(recipients: usize) -> Self {
        if recipients > IMMEDIATE_RECIPIENTS_MAX {
            Self::Soon
        } else {
            Self::Now
        }
    }
}

/// What happened to an event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[must_use]
pub(crate) enum Pushed {
    /// It is queued, or dropped because the client lags and will load it.
    Queued,
    /// The queue overflowed: the client lags from now on and must be notified.
    Overflowed,
}

#[derive(Debug)]
struct Queue {
    frames: VecDeque<(Class, Utf8Bytes)>,
    bytes: usize,
    /// When the queue last became non-empty, or when its delayed frames are due.
    busy_since: Instant,
    /// No waiting frame is urgent, so the writer sleeps until `busy_since`.
    is_delayed: bool,
    presence: PresenceQueue,
    /// Set from an overflow until `resume`. Events are dropped meanwhile.
    lagging: bool,
    /// Set when the client must prove that it is still there.
    ping: bool,
    /// Set when the socket is to be closed. New frames are dropped, and the writer sends those that
    /// wait before it closes.
    close: Option<CloseReason>,
}

/// The outgoing frames of one connection.
#[derive(Debug)]
pub struct Outbox {
    queue: Mutex<Queue>,
    /// Wakes the writer.
    ready: Notify,
    /// Wakes replays when the queue is at most half full.
    half_empty: Notify,
    /// Wakes the socket's task when the user's session has been revoked.
    revoked: Notify,
}

/// What the writer does next.
#[derive(Debug, PartialEq, Eq)]
pub enum Next {
    /// Send these frames.
    Frames(Vec<Utf8Bytes>),
    /// Send a ping of the WebSocket protocol.
    Ping,
    /// Send a close frame and stop.
    Close(CloseReason),
}

impl Default for Outbox {
    fn default() -> Self {
        let queue = Queue {
            frames: VecDeque::new(),
            bytes: 0,
            busy_since: Instant::now(),
            presence: PresenceQueue::default(),
            is_delayed: false,
            lagging: false,
            ping: false,
            close: None,
        };
        Self {
            queue: Mutex::new(queue),
            ready: Notify::new(),
            half_empty: Notify::new(),
            revoked: Notify::new(),
        }
    }
}

impl Outbox {
    fn lock(&self) -> MutexGuard<'_, Queue> {
        self.queue.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Adds an event, or another frame of a replay.
    pub(crate) fn push_event(&self, text: Utf8Bytes) -> Pushed {
        self.push_event_with(text, Urgency::Now)
    }

    pub(super) fn push_event_with(&self, text: Utf8Bytes, urgency: Urgency) -> Pushed {
        let mut queue = self.lock();
        if queue.lagging || queue.close.is_some() {
            return Pushed::Queued;
        }
        if queue.fits(text.len()) {
            queue.push(Class::Event, text);
            self.wake(queue, urgency);
            METRICS.queued_events.inc();
            return Pushed::Queued;
        }
        METRICS.lagged_clients.inc();
        queue.lagging = true;
        queue.clear_events();
        Pushed::Overflowed
    }

    /// Makes the client lag because events are missing, as if the queue had overflowed. Returns `false` if
    /// the client was already lagging or the socket is closing.
    pub(crate) fn force_lag(&self) -> bool {
        let mut queue = self.lock();
        let is_new = !queue.lagging && queue.close.is_none();
        queue.lagging = true;
        queue.clear_events();
        is_new
    }

    /// Whether frames have been waiting for the client for [`OUTBOX_BACKLOG_AFTER`].
    pub(crate) fn has_backlog(&self) -> bool {
        let queue = self.lock();
        !queue.frames.is_empty() && queue.busy_since.elapsed() >= OUTBOX_BACKLOG_AFTER
    }

    /// Adds a frame that must be delivered. If it does not fit, the socket is closed.
    pub fn push(&self, frame: &ServerFrame) {
        let class = match frame {
            ServerFrame::Ready { .. } => Class::Ready,
            ServerFrame::Lag { .. } => Class::Lag,
            _ => Class::Control,
        };
        if let Some(text) = crate::convert::serialise(frame) {
            self.push_text(class, text, Urgency::Now);
        }
    }

    /// Adds the state of the cluster, and removes an older `cluster` frame that is still queued.
    pub(crate) fn push_cluster(&self, text: Utf8Bytes) {
        self.push_text(Class::Cluster, text, Urgency::Now);
    }

    /// Adds an ephemeral frame, unless it could crowd out the responses to the client's own requests.
    pub(crate) fn push_unless_busy(&self, text: Utf8Bytes) {
        if self.is_half_empty() {
            self.push_text(Class::Control, text, Urgency::Now);
        }
    }

    /// As [`Self::push`], for a frame that was serialised once for all sockets.
    pub(super) fn push_shared(&self, text: Utf8Bytes, urgency: Urgency) {
        self.push_text(Class::Control, text, urgency);
    }

    fn push_text(&self, class: Class, text: Utf8Bytes, urgency: Urgency) {
        let mut queue = self.lock();
        if queue.close.is_some() {
            return;
        }
        if class != Class::Control {
            queue.remove(class);
        }
        if queue.fits(class.bytes(&text)) {
            queue.push(class, text);
        } else {
            queue.frames.clear();
            queue.bytes = 0;
            METRICS.closed_slow_clients.inc();
            queue.close = Some(CloseReason::Slow);
        }
        self.wake(queue, urgency);
    }

    /// Wakes the writer if necessary. If an urgent frame is already queued, the writer is about to run
    /// anyway.
    fn wake(&self, mut queue: MutexGuard<'_, Queue>, urgency: Urgency) {
        let (is_first, was_delayed) = (queue.frames.len() <= 1, queue.is_delayed);
        queue.is_delayed = urgency == Urgency::Soon
            && (is_first || was_delayed)
            && queue.frames.len() < FLUSH_FRAMES_MAX;
        let wakes = is_first || was_delayed != queue.is_delayed;
        if wakes {
            queue.busy_since = Instant::now();
            if queue.is_delayed {
                queue.busy_since += COALESCE_DELAY;
            }
        }
        drop(queue);
        if wakes {
            self.ready.notify_one();
        }
    }

    /// Adds a typing notification, or drops it if too many wait.
    pub(crate) fn push_typing(&self, room: RoomId, user: UserId, text: Utf8Bytes) {
        let queued = self
            .lock()
            .presence
            .typing(room, user, text, Instant::now());
        if queued {
            self.ready.notify_one();
        } else {
            METRICS.dropped_typing.inc();
        }
    }

    /// Adds a change in the presence of a user that the client watches.
    pub(crate) fn push_presence(&self, user: UserId, presence: Presence) {
        self.lock().presence.presence(user, presence);
        self.ready.notify_one();
    }

    /// Adds the new profile of a user that the client watches.
    pub(crate) fn push_profile(&self, presence: Presence, profile: PersonEntry) {
        self.lock().presence.profile(presence, profile);
        self.ready.notify_one();
    }

    pub(super) fn forget_presence(&self, user: UserId) {
        self.lock().presence.forget(user);
    }

    /// Replaces the presence of all watched users.
    pub(crate) fn watch(&self, people: BTreeMap<UserId, Presence>) {
        self.lock().presence.watch(people);
        self.ready.notify_one();
    }

    /// Queues a WebSocket ping. Browsers answer it automatically, even while they throttle a hidden tab's
    /// timers.
    pub fn ping(&self) {
        self.lock().ping = true;
        self.ready.notify_one();
    }

    /// Closes the socket once the queued frames are sent. If this is called repeatedly, the first
    /// reason is sent. A revoked session does not get its queued events.
    pub fn close(&self, close: CloseReason) {
        let mut queue = self.lock();
        queue.close.get_or_insert(close);
        if matches!(close, CloseReason::Unauthenticated) {
            queue.clear_events();
        }
        drop(queue);
        self.ready.notify_one();
        self.half_empty.notify_waiters();
    }

    /// Closes the socket because the session has ended, even if it is already being closed for
    /// another reason.
    pub(crate) fn revoke(&self) {
        self.close(CloseReason::Unauthenticated);
        self.revoked.notify_one();
    }

    /// Waits for [`Outbox::revoke`].
    pub(crate) async fn revoked(&self) {
        self.revoked.notified().await;
    }

    /// Whether events are dropped until the client sends `resume`.
    pub(crate) fn is_lagging(&self) -> bool {
        self.lock().lagging
    }

    /// Accepts events again.
    pub(crate) fn resume(&self) {
        self.lock().lagging = false;
    }

    pub(super) fn is_half_empty(&self) -> bool {
        self.lock().is_half_empty()
    }

    /// Waits until the queue is at most half full, so that a replay goes at the client's pace.
    /// Returns at once if the client lags or the socket is closing, because events are then dropped
    /// anyway.
    pub(crate) async fn wait_until_half_empty(&self) {
        loop {
            let half_empty = self.half_empty.notified();
            tokio::pin!(half_empty);
            half_empty.as_mut().enable();
            if self.is_half_empty() {
                return;
            }
            half_empty.await;
        }
    }

    /// Waits for the next batch.
    pub async fn next(&self) -> Next {
        loop {
            if let Some(next) = self.take() {
                return next;
            }
            self.ready.notified().await;
            if let Some(due) = self.delayed_until() {
                // Boxed, because few of the open sockets need a timer.
                let _ = Box::pin(timeout_at(due, self.ready.notified())).await;
            }
            // A socket write costs more than all other work for a frame. Yielding lets other ready tasks
            // queue their frames first, so that an event, its acknowledgement and the next events share one
            // write. The writer has had its wait in its task group.
            urgently(pin!(yield_now())).await;
        }
    }

    fn delayed_until(&self) -> Option<Instant> {
        let queue = self.lock();
        (queue.is_delayed && queue.close.is_none()).then_some(queue.busy_since)
    }

    fn take(&self) -> Option<Next> {
        let mut queue = self.lock();
        queue.is_delayed = false;
        if std::mem::take(&mut queue.ping) {
            return Some(Next::Ping);
        }
        let mut batch = Vec::with_capacity(queue.frames.len().min(FLUSH_FRAMES_MAX));
        let mut bytes: usize = 0;
        while batch.len() < FLUSH_FRAMES_MAX && bytes < FLUSH_BYTES_MAX {
            let Some((class, text)) = queue.frames.pop_front() else {
                break;
            };
            queue.bytes -= class.bytes(&text);
            bytes += text.len();
            batch.push(text);
        }
        if queue.frames.is_empty() {
            // Free the memory left over from a burst, but keep enough for another batch like this one.
            if !batch.is_empty() {
                let kept = batch.len().next_power_of_two();
                queue.frames.shrink_to(kept.max(OUTBOX_FRAMES_KEPT));
            }
            if queue.close.is_none() {
                batch.extend(queue.presence.take(Instant::now()));
            }
        }
        let (half_empty, close) = (queue.is_half_empty(), queue.close);
        drop(queue);
        if half_empty {
            self.half_empty.notify_waiters();
        }
        if batch.is_empty() {
            close.map(Next::Close)
        } else {
            Some(Next::Frames(batch))
        }
    }

    #[cfg(test)]
    pub(crate) fn queued_presence(&self) -> Vec<(UserId, Presence)> {
        self.lock().presence.presences()
    }

    #[cfg(test)]
    fn size(&self) -> (usize, usize) {
        let queue = self.lock();
        (queue.frames.len(), queue.bytes)
    }
}

impl Queue {
    fn fits(&self, bytes: usize) -> bool {
        self.frames.len() < OUTBOX_FRAMES_MAX && self.bytes + bytes <= OUTBOX_BYTES_MAX
    }

    fn is_half_empty(&self) -> bool {
        let small =
            self.frames.len() <= OUTBOX_FRAMES_MAX / 2 && self.bytes <= OUTBOX_BYTES_MAX / 2;
        small || self.lagging || self.close.is_some()
    }

    fn push(&mut self, class: Class, text: Utf8Bytes) {
        self.bytes += class.bytes(&text);
        self.frames.push_back((class, text));
    }

    fn remove(&mut self, class: Class) {
        // There is at most one frame of this class, and usually none.
        if let Some(at) = self.frames.iter().position(|(other, _)| *other == class)
            && let Some((_, text)) = self.frames.remove(at)
        {
            self.bytes -= class.bytes(&text);
        }
    }

    fn clear_events(&mut self) {
        self.frames.retain(|(class, _)| *class != Class::Event);
        self.bytes = self
            .frames
            .iter()
            .map(|(class, text)| class.bytes(text))
            .sum();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use frames::ids::Slot;

    fn pong(n: u64) -> ServerFrame {
        ServerFrame::Pong {
            n,
            head_slot: Slot(1),
        }
    }

    fn fill(outbox: &Outbox) {
        for _ in 0..OUTBOX_FRAMES_MAX {
            assert_eq!(outbox.push_event("event".into()), Pushed::Queued);
        }
    }

    #[test]
    fn drops_events_but_keeps_answers_on_overflow() {
        let outbox = Outbox::default();
        assert_eq!(outbox.push_event("event".into()), Pushed::Queued);
        outbox.push(&pong(7));
        for _ in 2..OUTBOX_FRAMES_MAX {
            assert_eq!(outbox.push_event("event".into()), Pushed::Queued);
        }
        assert_eq!(outbox.push_event("too much".into()), Pushed::Overflowed);
        assert!(outbox.is_lagging());
        assert_eq!(outbox.size().0, 1, "only the answer is left");
        assert_eq!(outbox.push_event("while lagging".into()), Pushed::Queued);
        assert_eq!(
            outbox.size().0,
            1,
            "events are dropped until the client resumes"
        );
        outbox.resume();
        assert_eq!(outbox.push_event("again".into()), Pushed::Queued);
        assert_eq!(outbox.size().0, 2);
    }

    #[test]
    fn limits_the_size_in_bytes() {
        let outbox = Outbox::default();
        let big: Utf8Bytes = "x".repeat(OUTBOX_BYTES_MAX / 4).into();
        for _ in 0..4 {
            assert_eq!(outbox.push_event(big.clone()), Pushed::Queued);
        }
        assert_eq!(outbox.push_event(big), Pushed::Overflowed);
        assert_eq!(outbox.size(), (0, 0));
    }

    #[test]
    fn closes_the_socket_if_answers_do_not_fit() {
        let outbox = Outbox::default();
        fill(&outbox);
        outbox.push(&pong(1));
        assert_eq!(outbox.take(), Some(Next::Close(CloseReason::Slow)));
        assert_eq!(outbox.size(), (0, 0), "the memory is freed at once");
    }

    #[test]
    fn keeps_only_the_latest_cluster_state() {
        let outbox = Outbox::default();
        outbox.push_cluster("old".into());
        outbox.push(&pong(1));
        outbox.push_cluster("new".into());
        let Some(Next::Frames(frames)) = outbox.take() else {
            panic!("expected frames")
        };
        assert_eq!(frames.len(), 2);
        assert_eq!(frames.last().map(Utf8Bytes::as_str), Some("new"));
    }

    #[test]
    fn batches_frames_and_sends_the_close_frame_last() {
        let outbox = Outbox::default();
        fill(&outbox);
        outbox.close(CloseReason::Drain);
        let mut taken = 0;
        loop {
            match outbox.take() {
                Some(Next::Frames(frames)) => {
                    assert!(frames.len() <= FLUSH_FRAMES_MAX);
                    taken += frames.len();
                }
                Some(Next::Close(close)) => {
                    assert_eq!((taken, close), (OUTBOX_FRAMES_MAX, CloseReason::Drain));
                    return;
                }
                Some(Next::Ping) | None => panic!("expected a close frame"),
            }
        }
    }

    #[test]
    fn sends_typing_and_presence_last_without_using_space() {
        let outbox = Outbox::default();
        outbox.push_typing(RoomId(1), UserId(2), "writes".into());
        outbox.push_presence(UserId(2), Presence::Away);
        fill(&outbox);
        assert!(!outbox.is_lagging(), "the whole queue was available");
        let mut frames = Vec::new();
        while let Some(Next::Frames(more)) = outbox.take() {
            frames.extend(more.iter().map(|text| text.as_str().to_owned()));
        }
        assert_eq!(frames.len(), OUTBOX_FRAMES_MAX + 2);
        let last = &frames[OUTBOX_FRAMES_MAX..];
        assert_eq!(last[0], "writes");
        assert!(last[1].contains(r#""presence":"away""#), "{last:?}");
    }

    #[test]
    fn drops_typing_and_presence_when_closing() {
        let outbox = Outbox::default();
        outbox.push_presence(UserId(2), Presence::Away);
        outbox.close(CloseReason::Drain);
        assert_eq!(outbox.take(), Some(Next::Close(CloseReason::Drain)));
    }

    #[tokio::test]
    async fn paces_replays_by_the_queue() {
        let outbox = Outbox::default();
        fill(&outbox);
        let waits = tokio::time::timeout(
            std::time::Duration::from_millis(20),
            outbox.wait_until_half_empty(),
        );
        assert!(waits.await.is_err());
        while outbox.size().0 > OUTBOX_FRAMES_MAX / 2 {
            let _ = outbox.take();
        }
        outbox.wait_until_half_empty().await;
    }

    #[tokio::test]
    async fn delays_notices_until_a_message_or_their_timer() {
        let outbox = Outbox::default();
        for texts in [&["joined", "left", "message"][..], &["joined", "left"]] {
            let mut next = Box::pin(outbox.next());
            for text in texts {
                for _ in 0..3 {
                    assert!(futures_util::FutureExt::now_or_never(next.as_mut()).is_none());
                }
                let urgency = if *text == "message" {
                    Urgency::Now
                } else {
                    Urgency::Soon
                };
                assert_eq!(
                    outbox.push_event_with((*text).into(), urgency),
                    Pushed::Queued
                );
            }
            assert_eq!(outbox.delayed_until().is_none(), texts.contains(&"message"));
            assert_eq!(
                next.await,
                Next::Frames(texts.iter().map(|text| (*text).into()).collect())
            );
        }
    }
}
