//! Slack's legacy RTM API: the events of Socket Mode without envelopes, and messages that a bot sends on its socket.
//!
//! RTM has no acknowledgements. The session therefore sends a WebSocket ping after each event, and the pong proves
//! that the client has read the event.

use proto::v1::BotEventKind;
use serde_json::{Value, json};
use tokio::sync::mpsc;

use super::Connection;
use crate::actor::{Actor, retrying};
use crate::address::Addresses;
use crate::arguments::Arguments;
use crate::failure::Failure;
use crate::limits::RTM_FRAMES_QUEUED_MAX;
use crate::methods::{Answer, Call, chat};
use crate::recipient::events::Event;
use crate::{Slack, ids};

/// The code in Slack's example of a rejected message. Clients read `msg`.
const ERROR_CODE: u32 = 2;

/// Queues a bot's frames, which a task executes in order.
pub(super) struct Rtm(mpsc::Sender<Value>);

impl Rtm {
    /// The task outlives the socket, because a script may send a message and disconnect at once.
    pub(super) fn start(connection: &Connection, replies: mpsc::Sender<Value>) -> Self {
        let (queue, mut frames) = mpsc::channel::<Value>(RTM_FRAMES_QUEUED_MAX);
        let (slack, addresses) = (connection.bot.slack.clone(), connection.addresses.clone());
        let token_hash = connection.token_hash;
        tokio::spawn(async move {
            while let Some(frame) = frames.recv().await {
                let reply = match execute(&slack, token_hash, &addresses, &frame).await {
                    Ok(_) if frame["type"] == "typing" => continue,
                    Ok(posted) => {
                        json!({"ok": true, "reply_to": frame["id"], "ts": posted["ts"], "text": posted["message"]["text"]})
                    }
                    Err(failure) => error(&frame["id"], failure.word),
                };
                drop(replies.send(reply).await);
            }
        });
        Self(queue)
    }

    /// Returns the reply if it needs no replica. Frames of other types, such as `presence_sub`, are ignored.
    pub(super) fn receive(&self, mut frame: Value) -> Option<Value> {
        let id = frame["id"].clone();
        match frame["type"].as_str()? {
            "ping" => {
                frame.as_object_mut()?.remove("id");
                (frame["type"], frame["reply_to"]) = ("pong".into(), id);
                Some(frame)
            }
            "message" | "typing" => self
                .0
                .try_send(frame)
                .err()
                .map(|_| error(&id, "ratelimited")),
            _ => None,
        }
    }
}

/// The frame for an event, unless RTM omits it. RTM has no `app_mention`, and a bot that replies to every message
/// on its socket does not expect to get its replies back.
pub(super) fn frame(event: &Event, bot: u64) -> Option<&Value> {
    let inner = &event.payload["event"];
    let is_own_message = inner["type"] == "message" && inner["bot_id"] == ids::bot(bot);
    (event.kind != BotEventKind::Mention && !is_own_message).then_some(inner)
}

/// Calls the equivalent Web API method, so that the same permissions and rate limit apply. `rtm.connect` has
/// checked that the token may write.
async fn execute(
    slack: &Slack,
    token_hash: [u8; 32],
    addresses: &Addresses,
    frame: &Value,
) -> Answer {
    let is_typing = frame["type"] == "typing";
    let arguments = if is_typing {
        json!({"channel_id": frame["channel"], "status": "typing"})
    } else {
        frame.clone()
    };
    let caller = retrying(|| slack.auth.identify(token_hash)).await?;
    let caller = caller.ok_or_else(|| Failure::new("invalid_auth", "the token is revoked"))?;
    let call = Call {
        actor: Actor::new(slack, &caller.user),
        caller,
        arguments: Arguments::of(arguments),
        addresses: addresses.clone(),
    };
    call.actor.take_turn().await?;
    if is_typing {
        chat::set_status(&call).await
    } else {
        chat::post(&call).await
    }
}

fn error(id: &Value, message: &str) -> Value {
    json!({"ok": false, "reply_to": id, "error": {"code": ERROR_CODE, "msg": message}})
}
