//! Notifications on their way to browsers.
//!
//! Must hold: a push service that is slow or refuses delays no other browser. So each browser has at most
//! one request in flight, and what arrives meanwhile becomes one notification for each room.
//! A notification that has waited is read again before it is sent: the message may have been deleted
//! or the browser signed out in the meantime, and a push service can ask for an hour's pause.

use std::collections::{HashMap, VecDeque};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use proto::v1::notification::Reason;
use proto::v1::{Notification, PushSubscription, SubscribePush, command};
use serde::Serialize;
use tokio::sync::{Semaphore, mpsc};
use tokio::time::{Instant, sleep};
use uuid::Uuid;

use super::due;
use super::push::{Answer, Push};
use crate::shared::errors::Error;
use crate::shared::limits::{
    PUSH_ATTEMPTS_MAX, PUSH_EVENTS_MAX, PUSH_FRESH_FOR, PUSH_PAUSE_MAX, PUSH_PAUSE_MIN,
    PUSH_REQUESTS_MAX, PUSH_ROOMS_MAX, PUSH_WAITING_MAX,
};
use crate::shared::replicas::reads::Reads;
use crate::shared::replicas::router::Router;
use crate::shared::telemetry::metrics::METRICS;
use frames::ids::{Cid, UserId};

/// What the service worker of the page reads.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
struct Payload {
    room: u64,
    seq: u64,
    /// Empty if the user hides texts.
    title: String,
    body: String,
    /// The number of messages that this notification stands for.
    count: u32,
}

impl Payload {
    fn new(notification: &Notification, count: u32) -> Self {
        let author = &notification.author_name;
        let title = match notification.room_name.as_str() {
            "" => author.clone(),
            room => format!("{author} · #{room}"),
        };
        let preferences = notification.preferences.as_ref();
        let hide_text = preferences.is_some_and(|preferences| preferences.hide_text);
        let shown = |text: String| if hide_text { String::new() } else { text };
        Self {
            room: notification.room,
            seq: notification.seq,
            title: shown(title),
            body: shown(notification.text.clone()),
            count,
        }
    }
}

/// A notification for one browser, about one room.
#[derive(Debug)]
pub(super) struct Item {
    user: UserId,
    to: PushSubscription,
    payload: Payload,
    is_urgent: bool,
    /// The events of the newest messages that it stands for, the oldest first.
    events: Vec<u64>,
    /// Until then it can be sent as it is. `None`: it has waited, and must be read again.
    fresh_until: Option<Instant>,
    /// Dropped when the notification is sent or given up.
    _pending: mpsc::Sender<()>,
}

impl Item {
    pub(super) fn new(
        notification: &Notification,
        to: &PushSubscription,
        pending: &mpsc::Sender<()>,
    ) -> Self {
        Self {
            user: UserId(notification.user),
            to: to.clone(),
            payload: Payload::new(notification, 1),
            is_urgent: matches!(notification.reason(), Reason::Direct | Reason::Mention),
            events: vec![notification.event],
            fresh_until: Some(Instant::now() + PUSH_FRESH_FOR),
            _pending: pending.clone(),
        }
    }

    /// Lets a waiting notification stand for another message of its room, too.
    fn add(&mut self, other: Self) {
        self.payload.count = self.payload.count.saturating_add(other.payload.count);
        self.is_urgent |= other.is_urgent;
        self.events.extend(other.events);
        // A user who has left the page is notified of older messages after newer ones.
        self.events.sort_unstable();
        let surplus = self.events.len().saturating_sub(PUSH_EVENTS_MAX);
        self.events.drain(..surplus);
    }

    /// Makes it show the newest of its messages that is still due at this browser. Returns whether
    /// there is one.
    async fn refresh(&mut self, reads: &Reads) -> Result<bool, Error> {
        while let Some(event) = self.events.last().copied() {
            if let Some(found) = due::read(reads, self.user, event).await? {
                let mut subscriptions = found.subscriptions.iter();
                let Some(to) = subscriptions.find(|to| to.token_hash == self.to.token_hash) else {
                    return Ok(false);
                };
                self.to = to.clone();
                self.payload = Payload::new(&found, self.payload.count);
                return Ok(true);
            }
            self.events.pop();
            self.payload.count = self.payload.count.saturating_sub(1);
        }
        Ok(false)
    }
}

#[derive(Debug)]
pub(super) struct Outbox {
    push: Push,
    reads: Reads,
    router: Router,
    requests: Semaphore,
    /// By the session of each browser with a request in flight: what waits behind that request.
    browsers: Mutex<HashMap<Vec<u8>, VecDeque<Item>>>,
}

impl Outbox {
    pub(super) fn new(push: Push, reads: Reads, router: Router) -> Arc<Self> {
        Arc::new(Self {
            push,
            reads,
            router,
            requests: Semaphore::new(PUSH_REQUESTS_MAX),
            browsers: Mutex::default(),
        })
    }

    pub(super) fn add(self: &Arc<Self>, mut item: Item) {
        let mut browsers = self.lock();
        if let Some(waiting) = browsers.get_mut(&item.to.token_hash) {
            let room = item.payload.room;
            if let Some(same) = waiting.iter_mut().find(|one| one.payload.room == room) {
                same.add(item);
            } else if waiting.len() < PUSH_ROOMS_MAX {
                item.fresh_until = None;
                waiting.push_back(item);
            } else {
                METRICS.notification("dropped");
            }
        } else if browsers.len() < PUSH_WAITING_MAX {
            browsers.insert(item.to.token_hash.clone(), VecDeque::new());
            tokio::spawn(Arc::clone(self).run(item));
        } else {
            METRICS.notification("dropped");
        }
    }

    async fn run(self: Arc<Self>, first: Item) {
        let key = first.to.token_hash.clone();
        let mut next = Some(first);
        while let Some(item) = next {
            self.deliver(item).await;
            let mut browsers = self.lock();
            next = browsers.get_mut(&key).and_then(VecDeque::pop_front);
            if next.is_none() {
                browsers.remove(&key);
            }
        }
    }

    async fn deliver(&self, mut item: Item) {
        let mut pause = PUSH_PAUSE_MIN;
        for _ in 0..PUSH_ATTEMPTS_MAX {
            let Some(answer) = self.attempt(&mut item).await else {
                return;
            };
            match answer {
                Answer::Accepted => return METRICS.notification("sent"),
                Answer::Gone => {
                    METRICS.notification("gone");
                    return self.unsubscribe(&item).await;
                }
                Answer::Refused(status) => {
                    METRICS.notification("refused");
                    tracing::warn!(%status, "a push service refuses a notification");
                    return;
                }
                Answer::Later(after) => {
                    let jitter = Duration::from_millis(rand::random_range(0..1000));
                    sleep(after.unwrap_or(pause).min(PUSH_PAUSE_MAX) + jitter).await;
                    pause *= 2;
                }
            }
        }
        METRICS.notification("dropped");
    }

    /// `None`: the notification is not due any more.
    async fn attempt(&self, item: &mut Item) -> Option<Answer> {
        // The semaphore is never closed.
        let _permit = self.requests.acquire().await;
        let fresh_until = item.fresh_until.take();
        if fresh_until.is_none_or(|until| until <= Instant::now()) {
            match item.refresh(&self.reads).await {
                Ok(true) => {}
                Ok(false) => return None,
                Err(error) => {
                    tracing::debug!(%error, "cannot check a notification, will retry");
                    return Some(Answer::Later(None));
                }
            }
        }
        let payload = serde_json::to_vec(&item.payload).ok()?;
        let topic = item.payload.room.to_string();
        let sent = self.push.send(&item.to, &payload, &topic, item.is_urgent);
        Some(sent.await)
    }

    async fn unsubscribe(&self, item: &Item) {
        let body = command::Body::SubscribePush(SubscribePush {
            token_hash: item.to.token_hash.clone(),
            ..SubscribePush::default()
        });
        // If it fails, the next notification tries again.
        let _ = self
            .router
            .execute(item.user, Cid(Uuid::now_v7()), body)
            .await;
    }

    fn lock(&self) -> std::sync::MutexGuard<'_, HashMap<Vec<u8>, VecDeque<Item>>> {
        self.browsers.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
