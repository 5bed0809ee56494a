//! Sends the messages of rooms to outgoing webhooks.
//!
//! Every gateway checks for new messages when the log grows. The log decides which one sends those of a webhook
//! (`ClaimDelivery`), one after the other; the claims also report what is sent.
//! Must hold: no message is skipped, whichever process dies. So a message counts as sent only after the program
//! has answered. If its report is missing, the next gateway sends it again, with the same `post_id`.

mod message;

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use ops::clock::now_ms;
use proto::v1::{ClaimDelivery, OutgoingHook, command};
use tokio::sync::watch;
use tokio::time::{Instant, sleep};

use crate::app::App;
use crate::shared::errors::Error;
use crate::shared::limits::{
    DELIVERY_CLAIM, DELIVERY_DELAY, DELIVERY_PAGE, DELIVERY_PAUSE_MAX, DELIVERY_PAUSE_MIN,
    DELIVERY_REPORT_EVENTS, DELIVERY_RETRIED_FOR, DELIVERY_TIMEOUT, DELIVERY_WATCH_INTERVAL,
    HISTORY_PAGE_MAX,
};
use crate::shared::replicas::reads::Page;
use crate::shared::replicas::router::accepted;
use frames::ErrorCode;
use frames::ids::{RoomId, Seq, Slot, UserId};

use super::answer::{Answer, to_message};
use super::request::{Failure, send};
use super::{derived_cid, hooks, new_cid, posts, team_domain};

use message::Message;

/// Runs as long as the gateway. Each webhook has a task, so that a slow program delays no other.
pub(crate) async fn run(app: Arc<App>) {
    let sender: [u8; 16] = rand::random();
    let mut positions = app.hub.watch_position();
    let mut tasks: HashMap<u64, watch::Sender<OutgoingHook>> = HashMap::new();
    loop {
        let found = hooks(&app.replicas, UserId(0)).await;
        let is_unknown = found.is_err();
        if let Ok(mut found) = found {
            found.retain(|hook| hook.command.is_empty());
            // The task of a deleted webhook ends.
            tasks.retain(|id, _| found.iter().any(|hook| hook.hook == *id));
            for hook in found {
                let task = tasks.entry(hook.hook).or_insert_with(|| {
                    let (task, changes) = watch::channel(hook.clone());
                    tokio::spawn(follow(Arc::clone(&app), sender, changes));
                    task
                });
                task.send_if_modified(|known| {
                    let is_new = *known != hook;
                    *known = hook;
                    is_new
                });
            }
        }
        tokio::select! {
            changed = positions.changed() => if changed.is_err() {
                return;
            },
            () = sleep(DELIVERY_WATCH_INTERVAL), if is_unknown => {}
        }
        // Some messages share a read.
        sleep(DELIVERY_DELAY).await;
    }
}

/// Sends the messages of a webhook until it is deleted.
async fn follow(app: Arc<App>, sender: [u8; 16], mut changes: watch::Receiver<OutgoingHook>) {
    let hook = changes.borrow_and_update().clone();
    let mut delivery = Delivery {
        app,
        sender,
        cursor: hook.done,
        hook,
        has_news: false,
    };
    loop {
        let sent = delivery.send_new().await;
        if let Err(error) = &sent {
            tracing::debug!(program = delivery.hook.name, %error, "messages wait");
        }
        tokio::select! {
            changed = changes.changed() => if changed.is_err() {
                return;
            },
            () = sleep(DELIVERY_WATCH_INTERVAL), if sent.is_err() => {}
        }
        delivery.hook = changes.borrow_and_update().clone();
    }
}

struct Delivery {
    app: Arc<App>,
    /// Of this process, in claims.
    sender: [u8; 16],
    hook: OutgoingHook,
    /// Events up to this `seq` are sent, or are nothing for the program.
    cursor: u64,
    /// Messages were sent since the last report.
    has_news: bool,
}

impl Delivery {
    /// An error: another gateway sends them, or they cannot be sent for now.
    async fn send_new(&mut self) -> Result<(), Error> {
        self.cursor = self.cursor.max(self.hook.done);
        if self.hook.head <= self.cursor && !self.has_news {
            return Ok(());
        }
        if self.hook.sender != self.sender && self.hook.claimed_until_ms > now_ms() {
            return Err(Error::new(
                ErrorCode::Forbidden,
                "another gateway sends them",
            ));
        }
        let mut attempts = 0;
        while let Some(message) = self.next().await? {
            self.claim(DELIVERY_CLAIM).await?;
            self.reload().await?;
            if self.hook.done >= message.seq.0 {
                self.cursor = self.hook.done;
                continue;
            }
            match self.send(&message).await? {
                None => {
                    (self.cursor, self.has_news) = (message.seq.0, true);
                    attempts = 0;
                }
                Some(pause) => {
                    attempts += 1;
                    self.wait(pause.max(growing(attempts))).await?;
                }
            }
        }
        if self.has_news || self.cursor.saturating_sub(self.hook.done) > DELIVERY_REPORT_EVENTS {
            // Still claimed for the next messages: the other gateways then need not try.
            self.claim(DELIVERY_CLAIM).await?;
        }
        Ok(())
    }

    /// The next message for the program, as it is now. The cursor moves to the event before it.
    async fn next(&mut self) -> Result<Option<Message>, Error> {
        let room = RoomId(self.hook.room);
        let mut limit = DELIVERY_PAGE;
        loop {
            let page = Page::After(Seq(self.cursor));
            let reads = &self.app.reads;
            let found = reads.history(UserId(0), room, page, limit, Slot(0)).await?;
            if found.events.is_empty() {
                return Ok(None);
            }
            for event in found.events {
                let seq = event.seq.0;
                if let Some(message) = Message::new(event, &self.hook.words) {
                    return Ok(Some(message));
                }
                self.cursor = seq;
            }
            limit = HISTORY_PAGE_MAX;
        }
    }

    /// Reports what is sent, and keeps the next messages from other gateways.
    async fn claim(&mut self, lasts: Duration) -> Result<(), Error> {
        let body = command::Body::ClaimDelivery(ClaimDelivery {
            hook: self.hook.hook,
            sender: self.sender.to_vec(),
            done: self.cursor,
            for_ms: u32::try_from(lasts.as_millis()).unwrap_or(u32::MAX),
        });
        accepted(self.app.router.execute(UserId(0), new_cid(), body).await?)?;
        self.has_news = false;
        Ok(())
    }

    /// Another gateway may have sent messages since.
    async fn reload(&mut self) -> Result<(), Error> {
        let hooks = hooks(&self.app.replicas, UserId(0)).await?;
        let found = hooks.into_iter().find(|hook| hook.hook == self.hook.hook);
        self.hook = found.ok_or_else(|| Error::new(ErrorCode::NotFound, "it was deleted"))?;
        Ok(())
    }

    /// Keeps the claim until the next attempt. An error: the webhook was deleted, for example.
    async fn wait(&mut self, pause: Duration) -> Result<(), Error> {
        let until = Instant::now() + pause;
        while Instant::now() < until {
            let part = DELIVERY_CLAIM.min(until - Instant::now());
            self.claim(part + DELIVERY_CLAIM).await?;
            sleep(part).await;
        }
        Ok(())
    }

    /// Returns when to try again at the earliest; `None`: the message is sent or given up.
    async fn send(&self, message: &Message) -> Result<Option<Duration>, Error> {
        let Some(outgoing) = &self.app.outgoing else {
            return Err(Error::internal("this gateway has no certificates for TLS"));
        };
        let mut fields = message.fields(&self.hook);
        fields.extend([
            ("team_id", self.app.cluster.view().cluster_id.clone()),
            ("team_domain", team_domain(&self.app.replicas).await?),
        ]);
        let failure = match send(outgoing, &self.hook, &fields, DELIVERY_TIMEOUT).await {
            Ok(reply) => {
                if let Some(answer) = to_message(&reply) {
                    self.post(answer, message).await;
                }
                return Ok(None);
            }
            Err(failure) => failure,
        };
        let age = Duration::from_millis(now_ms().saturating_sub(message.timestamp_ms));
        let left = DELIVERY_RETRIED_FOR.saturating_sub(age);
        let again = again_after(&failure).filter(|pause| *pause < left);
        if again.is_none() {
            let (program, seq) = (&self.hook.name, message.seq);
            tracing::warn!(program, %seq, ?failure, "a program did not accept a message");
        }
        Ok(again)
    }

    /// Once, whichever gateway received the answer.
    async fn post(&self, answer: Answer, message: &Message) {
        let (hook, room) = (&self.hook, RoomId(self.hook.room));
        let mut posts = answer.message.posts(&hook.name, room, false);
        if answer.is_comment {
            posts
                .iter_mut()
                .for_each(|post| post.reply_to = message.thread().0);
        }
        let cid = |part: usize| {
            let content = format!(
                "answer to a message\0{}\0{}\0{part}",
                hook.hook, message.seq
            );
            derived_cid(message.timestamp_ms, content.as_bytes())
        };
        let until = Instant::now() + DELIVERY_RETRIED_FOR;
        if let Err(error) = posts::post(&self.app.replicas, hook, posts, cid, until).await {
            tracing::info!(program = hook.name, %error, "the answer of a program was not posted");
        }
    }
}

/// How long a program must not be asked again; `None`: it has received the message, or never will.
fn again_after(failure: &Failure) -> Option<Duration> {
    match failure {
        Failure::Unreachable | Failure::Broken => Some(Duration::ZERO),
        Failure::Status(status, after) => {
            let is_temporary = status.is_server_error() || matches!(status.as_u16(), 408 | 429);
            is_temporary.then(|| after.unwrap_or_default())
        }
        // A program that is slow would do its work again.
        Failure::TimedOut | Failure::Unreadable => None,
    }
}

fn growing(attempts: u32) -> Duration {
    let factor = 1 << attempts.saturating_sub(1).min(16);
    DELIVERY_PAUSE_MAX.min(DELIVERY_PAUSE_MIN * factor)
}

#[cfg(test)]
mod tests {
    use axum::http::StatusCode;

    use super::*;

    #[test]
    fn tries_again_only_what_may_succeed() {
        let status =
            |status: u16, after| Failure::Status(StatusCode::from_u16(status).unwrap(), after);
        let minute = Duration::from_secs(60);
        for (failure, expected) in [
            (Failure::Unreachable, Some(Duration::ZERO)),
            (status(502, None), Some(Duration::ZERO)),
            (status(408, None), Some(Duration::ZERO)),
            (status(429, Some(minute)), Some(minute)),
            (status(404, None), None),
            (status(302, None), None),
            (Failure::TimedOut, None),
        ] {
            assert_eq!(again_after(&failure), expected, "{failure:?}");
        }
    }

    #[test]
    fn waits_longer_each_time() {
        let pauses: Vec<u64> = (1..9).map(|attempts| growing(attempts).as_secs()).collect();
        assert_eq!(pauses, [1, 2, 4, 8, 16, 32, 60, 60]);
        assert_eq!(growing(u32::MAX), DELIVERY_PAUSE_MAX);
    }
}
