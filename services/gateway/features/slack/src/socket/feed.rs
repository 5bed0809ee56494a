//! The socket's side of the replicas: reads the events of a bot, writes its position, and watches its token.

use std::time::Duration;

use ops::clock::now_ms;
use proto::v1::bot_trouble::Kind as Trouble;
use proto::v1::record_bot::Step;
use proto::v1::{BotProgress, BotState, ListNewsResponse, NewsItem};
use tokio::sync::{mpsc, oneshot, watch};
use tokio::time::{Instant, sleep, timeout, timeout_at};

use super::Connection;
use crate::limits::{EVENTS_PER_READ, PROGRESS_INTERVAL, READ_RETRY_PAUSE, TAKE_OVER_AFTER};
use crate::recipient::echoes::Echoes;
use crate::recipient::events::Event;
use frames::ids::Slot;
use gateway_core::replicas::wakeups::Sleeper;

pub(super) enum Fed {
    /// An event is waiting. The session replies when the window opens.
    Waiting(oneshot::Sender<()>),
    /// Follows that reply, and is sent to the bot at once.
    Event(Event),
    /// All events up to this position are fed. `is_news`: there was one since the last position.
    Position { position: u64, is_news: bool },
}

impl Connection {
    /// Returns when the bot or the session has ended.
    pub(super) async fn feed(&self, session: mpsc::Sender<Fed>) -> Option<()> {
        let sleeper = self.bot.slack.wakeups.add(self.bot.id);
        let (mut position, mut echoes) = (0, Echoes::new(now_ms()));
        loop {
            position = self.wait_for_turn(&sleeper).await?.max(position);
            loop {
                let read_at = self.bot.slack.replicas.reads.seen();
                let news = self.news(&sleeper, Some(position), EVENTS_PER_READ).await?;
                let state = news.bot.unwrap_or_default();
                if state.holder != self.id {
                    break;
                }
                if news.too_old {
                    self.bot.report_trouble(Trouble::MissedEvents);
                }
                for item in &news.items {
                    let events = match self.is_withheld(item, &mut echoes) {
                        true => Vec::new(),
                        false => self.events(item, &state).await,
                    };
                    for event in events {
                        let (reply, window_open) = oneshot::channel();
                        session.send(Fed::Waiting(reply)).await.ok()?;
                        window_open.await.ok()?;
                        // A slow bot can take minutes for one page. By now the message may be deleted,
                        // or the bot removed from the room.
                        let current = if self.bot.slack.replicas.reads.seen() == read_at {
                            Some(event)
                        } else {
                            let events = self.read_again(&sleeper, item).await?;
                            events.into_iter().find(|one| one.id() == event.id())
                        };
                        if let Some(event) = current {
                            self.require_token().await?;
                            session.send(Fed::Event(event)).await.ok()?;
                        }
                    }
                    let (position, is_news) = (item.position, true);
                    session
                        .send(Fed::Position { position, is_news })
                        .await
                        .ok()?;
                }
                position = news.through;
                let is_news = news.too_old;
                session
                    .send(Fed::Position { position, is_news })
                    .await
                    .ok()?;
                if !news.more {
                    sleeper.sleep().await;
                }
            }
        }
    }

    /// The events of an item that the bot may still receive. `None`: the bot is deactivated.
    async fn read_again(&self, sleeper: &Sleeper, item: &NewsItem) -> Option<Vec<Event>> {
        let before = item.position.saturating_sub(1);
        let news = self.news(sleeper, Some(before), 1).await?;
        let same = news.items.iter().find(|one| one.position == item.position);
        Some(match same {
            Some(item) => self.events(item, &news.bot.unwrap_or_default()).await,
            None => Vec::new(),
        })
    }

    /// `None`: the token is revoked. [`Self::watch_token`] needs two reads to notice that, and a backlog
    /// would keep flowing meanwhile.
    async fn require_token(&self) -> Option<()> {
        let auth = &self.bot.slack.auth;
        while auth.sessions.get(&self.token_hash).is_none() {
            match auth.find_session(self.token_hash, Slot(0)).await {
                Ok(bot) => return bot.map(drop),
                Err(_) => sleep(READ_RETRY_PAUSE).await,
            }
        }
        Some(())
    }

    /// Stands by until this socket is the holder, and returns the position of the bot.
    async fn wait_for_turn(&self, sleeper: &Sleeper) -> Option<u64> {
        // What the holder was last seen at, how far that has no event, and when one has waited too long.
        let (mut seen, mut examined, mut deadline) = ((0, 0), None, None);
        loop {
            let news = self.news(sleeper, examined, 1).await?;
            let BotState {
                holder, position, ..
            } = news.bot.unwrap_or_default();
            if holder == self.id {
                return Some(position);
            }
            if holder == 0
                || seen == (holder, position) && deadline.is_some_and(|at| at <= Instant::now())
            {
                if self.bot.record(Step::TakeOver(self.id)).await.is_err() {
                    sleep(READ_RETRY_PAUSE).await;
                }
            } else if seen != (holder, position) {
                (seen, examined, deadline) = ((holder, position), Some(position), None);
            } else if !news.items.is_empty() {
                let deadline = *deadline.get_or_insert_with(|| Instant::now() + TAKE_OVER_AFTER);
                drop(timeout_at(deadline, sleeper.sleep()).await);
            } else {
                examined = Some(news.through);
                if !news.more {
                    sleeper.sleep().await;
                }
            }
        }
    }

    /// Waits through any outage. `None`: the bot is deactivated, or now has a request URL.
    async fn news(
        &self,
        sleeper: &Sleeper,
        after: Option<u64>,
        limit: u32,
    ) -> Option<ListNewsResponse> {
        loop {
            match self.bot.query(self.bot.news_request(after, limit)).await {
                Ok(news) if news.bot.as_ref().is_some_and(BotState::has_request_url) => {
                    return None;
                }
                Ok(news) => {
                    sleeper.follow(&news.rooms, news.has_directory);
                    return Some(news);
                }
                Err(error) if error.is_temporary() => {}
                Err(_) => return None,
            }
        }
    }

    /// Writes the latest position that the session announces. It never returns while the session runs.
    pub(super) async fn save_positions(&self, mut positions: watch::Receiver<u64>) {
        while positions.changed().await.is_ok() {
            let position = *positions.borrow_and_update();
            if !self.save(position, 0).await {
                positions.mark_changed();
            }
            sleep(PROGRESS_INTERVAL).await;
        }
    }

    /// Returns whether it succeeded. `closed`: as in `BotProgress`.
    pub(super) async fn save(&self, position: u64, closed: u64) -> bool {
        let saved = self
            .bot
            .record(Step::Progress(BotProgress { position, closed }))
            .await;
        let bot = self.bot.id;
        saved
            .inspect_err(
                |failure| tracing::info!(%bot, ?failure, "cannot save a bot's position in the event stream"),
            )
            .is_ok()
    }

    /// Returns when the token has ended.
    pub(super) async fn watch_token(&self) {
        let sleeper = self.bot.slack.wakeups.add(self.bot.id);
        loop {
            let pause = match self
                .bot
                .slack
                .auth
                .find_session(self.token_hash, Slot(0))
                .await
            {
                Ok(Some(bot)) => bot.ends_in(now_ms()).unwrap_or(Duration::MAX),
                Ok(None) => return,
                Err(_) => READ_RETRY_PAUSE,
            };
            drop(timeout(pause, sleeper.sleep()).await);
        }
    }
}
