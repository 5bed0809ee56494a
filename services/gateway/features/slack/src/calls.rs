//! Relays a call (a slash command or another interaction) to the gateway with the bot's socket, and its receipt back.
//!
//! Must hold: a call reaches the bot at most once, and only while its user waits. So calls are not in the log: a
//! deploy that someone asked for must not start an hour later. They are relayed until there is a receipt, and the
//! socket recognises repetitions.

mod fragments;
pub(super) mod receipts;

use std::collections::HashMap;
use std::sync::{Mutex, MutexGuard, PoisonError};

use content::body::lenient_json;
use futures_util::future::BoxFuture;
use proto::v1::record_bot::Step;
use proto::v1::whisper::Kind;
use proto::v1::{BotCall, BotInfo, BotProgress, BotReceipt, BotState};
use tokio::sync::{broadcast, mpsc};
use tokio::time::{interval, timeout};

use super::Slack;
use super::actor::Actor;
use super::arguments::Arguments;
use super::escaping::escape_command;
use super::responses::{Occasion, Responded};
use crate::limits::{CALL_REPEAT_INTERVAL, CALLS_QUEUED_MAX};
use frames::{CommandAnswer, Me, ProgramFailure, RoomSummary};
use gateway_core::errors::Error;
use gateway_shared::bots::{BotCommands, channel_name, commands};
use gateway_shared::limits::SLASH_COMMAND_TIMEOUT;

pub(super) struct Switchboard {
    /// The inbox among `sockets` that sends calls to request URLs.
    pub(super) courier: u64,
    /// The sockets of this gateway.
    pub(super) sockets: Inboxes<BotCall>,
    /// The calls whose users wait at this gateway.
    waiting: Inboxes<BotReceipt>,
}

/// Queues by a random id. One is forgotten after its receiver is dropped.
#[derive(Default)]
pub(super) struct Inboxes<T>(Mutex<HashMap<u64, mpsc::Sender<T>>>);

impl<T> Inboxes<T> {
    pub(super) fn open(&self, id: u64) -> mpsc::Receiver<T> {
        let (sender, receiver) = mpsc::channel(CALLS_QUEUED_MAX);
        let mut all = self.all();
        all.retain(|_, sender| !sender.is_closed());
        all.insert(id, sender);
        receiver
    }

    /// Returns the message if there is no such queue here. A full queue drops it, and it is sent again.
    fn deliver(&self, id: u64, message: T) -> Option<T> {
        // A user may retry at another gateway, so the queue of a finished call must not swallow the receipt.
        let sender = self.all().get(&id).cloned();
        let Some(sender) = sender.filter(|sender| !sender.is_closed()) else {
            return Some(message);
        };
        drop(sender.try_send(message));
        None
    }

    fn all(&self) -> MutexGuard<'_, HashMap<u64, mpsc::Sender<T>>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Switchboard {
    pub(super) fn new() -> Self {
        Self {
            courier: rand::random_range(1..=u64::MAX),
            sockets: Inboxes::default(),
            waiting: Inboxes::default(),
        }
    }

    /// The inbox for a bot's calls; 0: the bot is offline.
    pub(super) fn inbox(&self, state: &BotState) -> u64 {
        match state.has_request_url() {
            true => self.courier,
            false => state.holder,
        }
    }

    /// Returns what is for another gateway.
    fn deliver(&self, message: Kind) -> Option<Kind> {
        match message {
            Kind::BotCall(call) => self.sockets.deliver(call.socket, call).map(Kind::BotCall),
            Kind::BotReceipt(receipt) => self
                .waiting
                .deliver(receipt.id, receipt)
                .map(Kind::BotReceipt),
            _ => None,
        }
    }
}

/// A call of a user in a room, without its command or action.
pub(super) fn call_of(slack: &Slack, bot: &BotInfo, user: &Me, room: &RoomSummary) -> BotCall {
    BotCall {
        id: rand::random(),
        bot: bot.bot,
        socket: bot
            .state
            .as_ref()
            .map_or(0, |state| slack.calls.inbox(state)),
        user: user.id.0,
        user_name: user.name.clone(),
        room: room.id.0,
        room_name: channel_name(room),
        ..BotCall::default()
    }
}

/// A call outside any room. `payload` is Slack's JSON without the fields that all interactions share.
pub(super) fn interaction(
    bot: &Actor,
    socket: u64,
    user: &Actor,
    tab: u32,
    payload: &serde_json::Value,
) -> BotCall {
    BotCall {
        id: rand::random(),
        bot: bot.id.0,
        socket,
        user: user.id.0,
        user_name: user.name.clone(),
        text: payload.to_string(),
        interaction: true,
        tab,
        ..BotCall::default()
    }
}

impl Slack {
    pub(super) async fn receive_relayed(self, mut relayed: broadcast::Receiver<Kind>) {
        let mut partial = fragments::Reassembly::default();
        loop {
            match relayed.recv().await {
                Ok(Kind::BotFragment(fragment)) => {
                    if let Some(message) = partial.add(fragment) {
                        self.calls.deliver(message);
                    }
                }
                Ok(message) => drop(self.calls.deliver(message)),
                Err(broadcast::error::RecvError::Lagged(_)) => {}
                Err(broadcast::error::RecvError::Closed) => return,
            }
        }
    }

    pub(super) fn pass(&self, message: Kind) {
        if let Some(message) = self.calls.deliver(message) {
            for part in fragments::split(message) {
                self.presence.relay_for_bots(part);
            }
        }
    }

    /// Runs a slash command of a bot for a user who can write in the room.
    async fn run_command(
        &self,
        bot: BotInfo,
        user: &Me,
        room: &RoomSummary,
        name: &str,
        text: String,
        tab: u32,
    ) -> Result<CommandAnswer, Error> {
        let text = match commands(&bot).any(|one| one.name == name && one.should_escape) {
            true => escape_command(&Actor::new(self, user), &text).await?,
            false => text,
        };
        let call = BotCall {
            command: format!("/{name}"),
            text,
            tab,
            ..call_of(self, &bot, user, room)
        };
        let bot = Actor::bot(self, bot.bot, bot.name);
        let mut answer = CommandAnswer {
            name: bot.name.clone(),
            emoji: String::new(),
            text: String::new(),
            not_posted: None,
            failure: None,
            status: None,
            ephemeral: None,
        };
        let occasion = Occasion::of(&call);
        let shown = match bot.call(call).await? {
            Ok(receipt) if receipt.too_large => Err(ProgramFailure::Unreadable),
            Ok(receipt) => bot.answer(&occasion, &receipt.payload).await,
            Err(failure) => Err(failure),
        };
        match shown {
            Ok(message) => {
                answer.text = message
                    .as_ref()
                    .map(|one| one.body.clone())
                    .unwrap_or_default();
                answer.ephemeral = message;
            }
            Err(failure) => answer.failure = Some(failure),
        }
        Ok(answer)
    }
}

impl BotCommands for Slack {
    fn run<'a>(
        &'a self,
        bot: BotInfo,
        user: &'a Me,
        room: &'a RoomSummary,
        name: &'a str,
        text: String,
        tab: u32,
    ) -> BoxFuture<'a, Result<CommandAnswer, Error>> {
        Box::pin(self.run_command(bot, user, room, name, text, tab))
    }
}

impl Actor {
    /// Waits for the acknowledgement of this bot.
    pub(super) async fn call(
        &self,
        mut call: BotCall,
    ) -> Result<Result<BotReceipt, ProgramFailure>, Error> {
        if call.room != 0 && !self.is_member(self.id.0, call.room).await? {
            return Ok(Err(ProgramFailure::NotInRoom));
        }
        if call.socket == 0 {
            return Ok(Err(ProgramFailure::Unreachable));
        }
        let mut receipts = self.slack.calls.waiting.open(call.id);
        let mut has_arrived = false;
        let acknowledged = timeout(SLASH_COMMAND_TIMEOUT, async {
            let mut repeat = interval(CALL_REPEAT_INTERVAL);
            loop {
                tokio::select! {
                    _ = repeat.tick() => self.slack.pass(Kind::BotCall(call.clone())),
                    Some(receipt) = receipts.recv() => match receipt.acknowledged {
                        true => return receipt,
                        false => {
                            has_arrived = true;
                            // Repetitions now only ask for the receipt, and a view can be large.
                            if call.interaction {
                                call.text.clear();
                            }
                        }
                    },
                }
            }
        });
        Ok(match acknowledged.await {
            Ok(receipt) if receipt.unreachable => Err(ProgramFailure::Unreachable),
            Ok(receipt) if receipt.error_status != 0 => Err(ProgramFailure::Refused),
            Ok(receipt) => Ok(receipt),
            Err(_) if has_arrived => Err(ProgramFailure::TimedOut),
            Err(_) => {
                // The socket's gateway may have died. Any socket of the bot that lives takes over then.
                let (bot, position, closed) = (self.clone(), 0, call.socket);
                tokio::spawn(async move {
                    bot.record(Step::Progress(BotProgress { position, closed }))
                        .await
                });
                Err(ProgramFailure::Unreachable)
            }
        })
    }

    /// Acts on the payload of an acknowledgement. Returns what the user alone sees.
    async fn answer(
        &self,
        occasion: &Occasion,
        payload: &str,
    ) -> Result<Option<frames::Ephemeral>, ProgramFailure> {
        let Ok(payload) = lenient_json(payload) else {
            return Ok(None);
        };
        let answered = async {
            match occasion.respond(self, &Arguments::of(payload)).await? {
                Responded::Done => Ok(None),
                Responded::Privately(place, draft) => self.ephemeral(place, draft).await.map(Some),
            }
        };
        answered.await.or_else(|failure| {
            if failure.word == "no_text" {
                return Ok(None);
            }
            tracing::info!(bot = %self.id, ?failure, "cannot show a bot's response to a slash command");
            Err(ProgramFailure::Unreadable)
        })
    }
}
