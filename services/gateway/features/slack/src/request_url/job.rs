//! The background job that sends events to request URLs. Each bot is a key, so a slow bot delays no other.
//!
//! Must hold: a bot that is down misses nothing, and an event that a bot cannot handle does not block the
//! rest. A status cannot tell these cases apart, because a proxy may respond for the bot. So after any failure,
//! nothing is sent until the bot responds to a URL verification, and only then does a retry count.

use std::collections::HashMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use futures_util::FutureExt as _;
use ops::clock::now_ms;
use proto::v1::bot_trouble::Kind as Trouble;
use proto::v1::record_bot::Step;
use proto::v1::{BotProgress, BotUrls, JobKind, ListNewsResponse, TailResponse};
use reqwest::{Response, StatusCode};
use tokio::time::Instant;

use super::endpoint::{Endpoint, describe};
use super::outbox::{HTTP_ERROR, Outbox, Pending};
use crate::Slack;
use crate::actor::Actor;
use crate::limits::{BOT_JOB_PACE, EVENTS_PER_READ, PROGRESS_INTERVAL};
use crate::recipient::echoes::Echoes;
use frames::ids::UserId;
use gateway_core::errors::Error;
use gateway_core::replicas::wakeups::Sleeper;
use gateway_shared::bots;
use gateway_shared::jobs::{Attempt, Found, Freshness, Kind, Pace, Subscriber};
use gateway_shared::signed::{self, Failure};

/// Continues at once, and reports no result to admins.
const CONTINUE: Attempt = Attempt::Wait(Duration::ZERO);

#[derive(Debug)]
pub struct BotJob {
    slack: Slack,
    /// The bots that have an events URL, by id.
    targets: Mutex<HashMap<u64, Arc<Target>>>,
    freshness: Freshness,
}

#[derive(Debug)]
struct Target {
    bot: Actor,
    sleeper: Sleeper,
    /// Whether the log may have had something for the bot since the last `find`.
    is_concerned: AtomicBool,
    delivery: tokio::sync::Mutex<Delivery>,
}

#[derive(Debug)]
struct Delivery {
    outbox: Outbox,
    echoes: Echoes,
    /// The settings with which the bot passed the URL verification. Any failure resets it.
    verified: Option<BotUrls>,
    /// The position of the last item that was read. Other positions are not worth a write to the log.
    last_news: u64,
    next_save: Instant,
}

impl BotJob {
    pub fn new(slack: &Slack) -> Self {
        Self {
            slack: slack.clone(),
            targets: Mutex::default(),
            freshness: Freshness::default(),
        }
    }

    fn targets(&self) -> MutexGuard<'_, HashMap<u64, Arc<Target>>> {
        self.targets.lock().unwrap_or_else(PoisonError::into_inner)
    }

    async fn reload(&self) -> Result<(), Error> {
        let reading = self.freshness.begin();
        let mut bots = bots::list(&self.slack.replicas, UserId(0)).await?;
        bots.retain(|bot| bot.state.as_ref().and_then(events_urls).is_some());
        let mut targets = self.targets();
        targets.retain(|id, _| bots.iter().any(|bot| bot.bot == *id));
        for bot in bots {
            let target = targets.entry(bot.bot);
            let target =
                target.or_insert_with(|| Target::new(Actor::bot(&self.slack, bot.bot, bot.name)));
            target.is_concerned.store(true, Ordering::SeqCst);
        }
        self.freshness.confirm(reading);
        Ok(())
    }
}

fn events_urls(state: &proto::v1::BotState) -> Option<&BotUrls> {
    state.urls.as_ref().filter(|urls| !urls.events.is_empty())
}

impl Subscriber for BotJob {
    fn concerns(&self, response: &TailResponse) -> bool {
        let mut has_work = false;
        for target in self.targets().values() {
            if target.sleeper.is_concerned(response) {
                target.is_concerned.store(true, Ordering::SeqCst);
                has_work = true;
            }
        }
        has_work
    }

    fn invalidate(&self) {
        self.freshness.invalidate();
    }
}

impl Kind for BotJob {
    type Key = u64;

    const KIND: JobKind = JobKind::Bot;
    const PACE: Pace = BOT_JOB_PACE;

    async fn find(&self, _: bool) -> Result<Found<u64>, Error> {
        if !self.freshness.is_current() {
            self.reload().await?;
        }
        let mut found = Found::default();
        for (id, target) in &*self.targets() {
            if target.is_concerned.swap(false, Ordering::SeqCst) {
                found.due.push(*id);
            }
        }
        Ok(found)
    }

    async fn attempt(&self, id: &u64) -> Result<Attempt, Error> {
        let Some(target) = self.targets().get(id).cloned() else {
            return Ok(Attempt::Idle);
        };
        let mut delivery = target.delivery.lock().await;
        match target.step(&mut delivery).await {
            // The bot is deactivated.
            Err(error) if !error.is_temporary() => Ok(Attempt::Idle),
            attempt => attempt,
        }
    }

    fn forget(&self) {
        self.targets().clear();
        self.freshness.invalidate();
    }
}

impl Target {
    fn new(bot: Actor) -> Arc<Self> {
        Arc::new(Self {
            sleeper: Sleeper::new(bot.id),
            is_concerned: AtomicBool::default(),
            delivery: tokio::sync::Mutex::new(Delivery {
                outbox: Outbox::default(),
                echoes: Echoes::new(now_ms()),
                verified: None,
                last_news: 0,
                next_save: Instant::now(),
            }),
            bot,
        })
    }

    /// Saves the position, sends one event or reads the next ones.
    async fn step(&self, delivery: &mut Delivery) -> Result<Attempt, Error> {
        let (now, outbox) = (Instant::now(), &mut delivery.outbox);
        let due = outbox.due(now);
        let request = match &due {
            Some(event) => self.bot.news_request(Some(event.position - 1), 1),
            None => self
                .bot
                .news_request((outbox.read > 0).then_some(outbox.read), EVENTS_PER_READ),
        };
        let mut news = self.bot.slack.replicas.reads.query(request).await?;
        self.sleeper.follow(&news.rooms, news.has_directory);
        let state = news.bot.clone().unwrap_or_default();
        let Some(urls) = events_urls(&state) else {
            return Ok(Attempt::Idle);
        };
        // At the start, and after the bot has used Socket Mode in between.
        if outbox.position() < state.position {
            *outbox = Outbox::default();
            outbox.read = state.position;
            return Ok(CONTINUE);
        }
        if news.too_old {
            self.bot.report_trouble(Trouble::MissedEvents);
            delivery.last_news = delivery.last_news.max(news.through);
        }
        let position = outbox.position();
        let is_unsaved = state.position < position.min(delivery.last_news);
        if is_unsaved && delivery.next_save <= now {
            let progress = BotProgress {
                position,
                closed: 0,
            };
            if let Err(failure) = self.bot.record(Step::Progress(progress)).await {
                tracing::info!(bot = %self.bot.id, ?failure, "cannot save a bot's position in the event stream");
            }
            delivery.next_save = Instant::now() + PROGRESS_INTERVAL;
            return Ok(CONTINUE);
        }
        if due.is_none() && outbox.is_full() {
            (news.items, news.more, news.through) = (Vec::new(), false, outbox.read);
        }
        if due.is_none() && news.items.is_empty() {
            outbox.read = news.through;
            // If the rooms have changed, an event in a new one may have passed unnoticed.
            if news.more || self.sleeper.sleep().now_or_never().is_some() {
                return Ok(CONTINUE);
            }
            let save = is_unsaved.then_some(delivery.next_save);
            let next = outbox.next_due().into_iter().chain(save).min();
            return Ok(next.map_or(Attempt::Idle, |at| Attempt::Wait(at - now)));
        }
        let Some(endpoint) = Endpoint::of(&self.bot, urls.clone()).await? else {
            return Ok(Attempt::Idle);
        };
        match due {
            Some(event) => Ok(delivery.send(&endpoint, &event, news).await),
            None => {
                delivery.queue(&endpoint, news).await;
                Ok(CONTINUE)
            }
        }
    }
}

impl Delivery {
    async fn queue(&mut self, endpoint: &Endpoint, news: ListNewsResponse) {
        let (recipient, state) = (&endpoint.recipient, news.bot.unwrap_or_default());
        for item in &news.items {
            let events = recipient.events(item, &state).await;
            if !recipient.is_withheld(item, &mut self.echoes) {
                for event in events {
                    self.outbox
                        .push(item.position, event.id().clone(), Instant::now());
                }
            }
            (self.outbox.read, self.last_news) = (item.position, item.position);
        }
        self.outbox.read = news.through;
    }

    /// `news` starts with the event's item, unless the bot may no longer receive it.
    async fn send(
        &mut self,
        endpoint: &Endpoint,
        due: &Pending,
        news: ListNewsResponse,
    ) -> Attempt {
        let (bot, state) = (&endpoint.recipient.bot, news.bot.unwrap_or_default());
        let events = match news.items.first() {
            Some(item) => endpoint.recipient.events(item, &state).await,
            None => Vec::new(),
        };
        let Some(event) = events.into_iter().find(|event| *event.id() == due.id) else {
            self.outbox.remove(&due.id);
            return CONTINUE;
        };
        let after = Duration::ZERO;
        if self.verified.as_ref() != Some(&endpoint.urls) {
            if let Err(error) = endpoint.verify().await {
                bot.report_trouble(Trouble::Unreachable);
                self.outbox.note_outage();
                // The bot will answer its backlog in one go, which is no reply loop.
                self.echoes = Echoes::new(now_ms());
                return Attempt::Retry { error, after };
            }
            self.verified = Some(endpoint.urls.clone());
            return CONTINUE;
        }
        let outcome = match endpoint.post_event(event.payload, due.retry()).await {
            Ok(response) => require_accepted(response).await,
            Err(failure) => Err(failure),
        };
        let Err(failure) = outcome else {
            self.outbox.remove(&due.id);
            return Attempt::Done(None);
        };
        self.verified = None;
        let error = format!("The events URL of “{}” {}.", bot.name, describe(&failure));
        let reason = match failure {
            // Not a retry, because many bots ignore every request that has the retry headers.
            Failure::Unreachable => return Attempt::Retry { error, after },
            Failure::TimedOut => "http_timeout",
            Failure::Status(..) => HTTP_ERROR,
            Failure::Broken | Failure::Unreadable => "connection_failed",
        };
        if self.outbox.retry(&due.id, reason, Instant::now()) {
            return CONTINUE;
        }
        bot.report_trouble(Trouble::RejectsEvents);
        Attempt::GiveUp {
            error,
            progress: None,
        }
    }
}

/// An error status also counts if it shows that the bot itself has declined the event.
async fn require_accepted(response: Response) -> Result<(), Failure> {
    /// The body with which Bolt for Python responds to an event that has no listener.
    const UNHANDLED: &[u8] = br#"{"error": "unhandled request"}"#;
    let outcome = signed::require_success(&response);
    let no_retry = response.headers().get("x-slack-no-retry");
    let is_declined = no_retry.is_some_and(|value| value == "1")
        || response.status() == StatusCode::NOT_FOUND
            && signed::read(response, UNHANDLED.len())
                .await
                .is_ok_and(|reply| reply.body == UNHANDLED);
    if is_declined { Ok(()) } else { outcome }
}
