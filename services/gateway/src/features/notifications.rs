//! Notifies people whose page is closed, by the push services of their browsers.
//!
//! One gateway does it for all: it claims the messages in the log before it notifies of them
//! (`ClaimNotifications`), and reports when it is done. The others watch these reports, and one of them
//! takes over when they end. The state machine says whom a message notifies
//! (services/replica/machine/src/queries/notifications.rs); pauses, quiet hours and the presence of people
//! are applied here.

pub(crate) mod http;

mod due;
pub(crate) mod mail;
mod outbox;
pub(crate) mod preferences;
pub(crate) mod push;
pub(crate) mod schedule;

use std::collections::VecDeque;
use std::sync::Arc;

use proto::v1::{
    ClaimNotifications, ListNotificationsRequest, ListNotificationsResponse, Notification, command,
};
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep, timeout};
use uuid::Uuid;

use crate::features::presence::PresenceService;
use crate::shared::errors::Error;
use crate::shared::limits::{
    NOTIFICATION_BATCH_TIMEOUT, NOTIFICATION_BATCHES_MAX, NOTIFICATION_DELAY,
    NOTIFICATION_PRESENT_MAX, NOTIFICATION_PRESENT_PAUSE, NOTIFICATION_PRESENT_TIMEOUT,
    NOTIFICATION_REPORT_INTERVAL, NOTIFICATION_TAKEOVER, NOTIFICATION_WATCH_INTERVAL,
};
use crate::shared::outgoing::Outgoing;
use crate::shared::replicas::cluster::SHARD;
use crate::shared::replicas::reads::Reads;
use crate::shared::replicas::router::{Router, accepted};
use crate::transport::socket::hub::Hub;
use frames::ids::{Cid, Slot, UserId};

use outbox::{Item, Outbox};
use push::Push;

/// An event above all others: asks only who sends.
const NO_EVENT: u64 = i64::MAX as u64;

pub(crate) struct Notifier {
    pub(crate) reads: Reads,
    pub(crate) router: Router,
    pub(crate) hub: Arc<Hub>,
    pub(crate) presence: Arc<PresenceService>,
    pub(crate) outgoing: Outgoing,
    pub(crate) contact: String,
}

/// Messages whose notifications are on their way.
struct Batch {
    /// Up to this event.
    through: u64,
    /// Closed when all are sent.
    pending: mpsc::Receiver<()>,
    until: Instant,
}

/// Someone who is at the page now, and gets no notification yet.
struct Present {
    event: u64,
    user: u64,
    next: Instant,
    until: Instant,
}

/// The gateway that notifies.
struct Sender {
    id: [u8; 16],
    outbox: Arc<Outbox>,
    /// Messages up to this event were examined.
    cursor: u64,
    /// The notifications up to this event are sent or given up.
    done: u64,
    /// The same, as last reported.
    reported: u64,
    reported_at: Instant,
    batches: VecDeque<Batch>,
    /// Whether notifications were sent since the last report.
    has_sent: bool,
    present: Vec<Present>,
}

impl Notifier {
    /// Runs as long as the gateway.
    pub(crate) async fn run(self) {
        let id: [u8; 16] = rand::random();
        let mut positions = self.hub.watch_position();
        loop {
            let Some(mut sender) = self.take_over(id).await else {
                return;
            };
            while self.notify(&mut sender).await.is_ok() {
                let has_work = sender.has_news() || !sender.present.is_empty();
                tokio::select! {
                    changed = positions.changed() => match changed {
                        // Some messages share their claim.
                        Ok(()) => sleep(NOTIFICATION_DELAY).await,
                        Err(_) => return,
                    },
                    () = sender.next_sent() => {}
                    () = sleep(NOTIFICATION_WATCH_INTERVAL), if has_work => {}
                }
            }
        }
    }

    /// Waits until no other gateway notifies. `None`: this one ends.
    async fn take_over(&self, id: [u8; 16]) -> Option<Sender> {
        let mut positions = self.hub.watch_position();
        let (mut last, mut since) = ((Vec::new(), 0, 0, 0), Instant::now());
        // Messages from before the start may wait for their notifications.
        let mut watched_until = Instant::now() + NOTIFICATION_TAKEOVER * 2;
        loop {
            if let Ok(Some(found)) = self.list(NO_EVENT).await {
                let row = (
                    found.sender.clone(),
                    found.done,
                    found.claimed,
                    found.claimed_ms,
                );
                if row != last {
                    (last, since) = (row, Instant::now());
                }
                let is_free = found.sender.is_empty() || since.elapsed() >= NOTIFICATION_TAKEOVER;
                let push = Push::new(
                    self.outgoing.clone(),
                    &found.private_key,
                    self.contact.clone(),
                );
                if let Some(push) = push.filter(|_| is_free) {
                    let outbox = Outbox::new(push, self.reads.clone(), self.router.clone());
                    return Some(Sender::new(id, found.done, outbox));
                }
            }
            let changed = positions.changed();
            if Instant::now() < watched_until {
                match timeout(NOTIFICATION_WATCH_INTERVAL, changed).await {
                    Ok(changed) => changed.ok()?,
                    Err(_) => continue,
                }
                sleep(NOTIFICATION_WATCH_INTERVAL).await;
            } else {
                // Nothing happened for a while, so there was nothing to report.
                changed.await.ok()?;
                since = Instant::now();
            }
            watched_until = Instant::now() + NOTIFICATION_TAKEOVER * 2;
        }
    }

    /// Notifies of all messages so far. An error: another gateway does it now, or none can.
    async fn notify(&self, sender: &mut Sender) -> Result<(), Error> {
        loop {
            let Some(page) = self.list(sender.cursor).await? else {
                return Ok(());
            };
            if !page.notifications.is_empty() {
                self.claim(sender, page.through).await?;
                let (pending, batch) = mpsc::channel(1);
                for notification in page.notifications {
                    self.pass_on(sender, notification, &pending);
                }
                sender.batches.push_back(Batch {
                    through: page.through,
                    pending: batch,
                    until: Instant::now() + NOTIFICATION_BATCH_TIMEOUT,
                });
            }
            let has_more = page.through > sender.cursor;
            sender.cursor = page.through;
            if !has_more {
                break;
            }
        }
        self.check_present(sender).await?;
        // At once after notifications, which another gateway would send again.
        let is_due = sender.reported_at.elapsed() >= NOTIFICATION_REPORT_INTERVAL;
        if sender.has_news() && (is_due || sender.has_sent) {
            self.claim(sender, sender.cursor).await?;
        }
        Ok(())
    }

    fn pass_on(&self, sender: &mut Sender, notification: Notification, pending: &mpsc::Sender<()>) {
        let Some(notification) = due::at_present(notification) else {
            return;
        };
        let user = UserId(notification.user);
        if self.presence.is_active(user) {
            if sender.present.len() < NOTIFICATION_PRESENT_MAX {
                let now = Instant::now();
                sender.present.push(Present {
                    event: notification.event,
                    user: notification.user,
                    next: now + NOTIFICATION_PRESENT_PAUSE,
                    until: now + NOTIFICATION_PRESENT_TIMEOUT,
                });
            }
            return;
        }
        for to in &notification.subscriptions {
            sender.outbox.add(Item::new(&notification, to, pending));
        }
    }

    /// Notifies people who were at the page, left, and have not read the message.
    async fn check_present(&self, sender: &mut Sender) -> Result<(), Error> {
        let now = Instant::now();
        let (due, rest) = std::mem::take(&mut sender.present)
            .into_iter()
            .partition(|one| one.next <= now);
        sender.present = rest;
        for mut one in due {
            if self.presence.is_active(UserId(one.user)) {
                one.next = now + NOTIFICATION_PRESENT_PAUSE;
                if one.next < one.until {
                    sender.present.push(one);
                }
                continue;
            }
            let unread = due::read(&self.reads, UserId(one.user), one.event).await?;
            if let Some(notification) = unread {
                let (pending, _) = mpsc::channel(1);
                self.pass_on(sender, notification, &pending);
            }
        }
        Ok(())
    }

    async fn list(&self, after: u64) -> Result<Option<ListNotificationsResponse>, Error> {
        let min_slot = self.reads.at_least(Slot(0));
        let request = ListNotificationsRequest {
            shard: SHARD,
            min_slot: min_slot.0,
            after,
            user: 0,
        };
        self.reads.notifications(min_slot, request).await
    }

    /// Reports what is done, and takes the messages up to an event.
    async fn claim(&self, sender: &mut Sender, claimed: u64) -> Result<(), Error> {
        let done = sender.done();
        let body = command::Body::ClaimNotifications(ClaimNotifications {
            sender: sender.id.to_vec(),
            done,
            claimed: claimed.max(done),
        });
        let answer = self.router.execute(UserId(0), Cid(Uuid::now_v7()), body);
        accepted(answer.await?)?;
        (sender.reported, sender.reported_at) = (done, Instant::now());
        sender.has_sent = false;
        Ok(())
    }
}

impl Sender {
    fn new(id: [u8; 16], done: u64, outbox: Arc<Outbox>) -> Self {
        Self {
            id,
            outbox,
            cursor: done,
            done,
            reported: done,
            reported_at: Instant::now(),
            batches: VecDeque::new(),
            has_sent: false,
            present: Vec::new(),
        }
    }

    /// Waits until the oldest notifications are sent; for ever if there are none.
    async fn next_sent(&mut self) {
        match self.batches.front_mut() {
            Some(batch) => while batch.pending.recv().await.is_some() {},
            None => std::future::pending().await,
        }
    }

    /// Whether the others wait for a report.
    fn has_news(&mut self) -> bool {
        self.done() > self.reported || !self.batches.is_empty()
    }

    /// The event up to which all notifications are sent or given up.
    fn done(&mut self) -> u64 {
        let now = Instant::now();
        loop {
            let is_full = self.batches.len() > NOTIFICATION_BATCHES_MAX;
            let Some(batch) = self.batches.front_mut() else {
                // The messages since then notify no one.
                self.done = self.cursor;
                return self.done;
            };
            let is_sent = matches!(
                batch.pending.try_recv(),
                Err(mpsc::error::TryRecvError::Disconnected)
            );
            if !is_sent && !is_full && batch.until > now {
                return self.done;
            }
            self.done = batch.through;
            self.has_sent = true;
            self.batches.pop_front();
        }
    }
}
