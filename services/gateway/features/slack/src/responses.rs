//! What a bot responds to a command or a click: with its acknowledgement, or later at its `response_url`.
//!
//! Must hold: the address works at any gateway, and only while the bot's token does.

use std::time::Duration;

use axum::Json;
use axum::body::Bytes;
use axum::extract::{Path, State};
use axum::http::{HeaderMap, header};
use axum::response::{IntoResponse as _, Response};
use content::body;
use proto::v1::{BotCall, DeleteMessage, PostMessage, command};
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::actor::{Actor, retrying};
use super::arguments::Arguments;
use super::draft::{Content, Draft};
use super::ephemeral::Place;
use super::failure::{EXPIRED, Failure, NO_CHANNEL};
use super::ids::Ts;
use super::{Slack, objects};
use gateway_shared::limits::LATE_ANSWER_VALIDITY;
use gateway_shared::sealed;

/// What a bot responds to.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct Occasion {
    pub(super) room: u64,
    user: u64,
    /// That of a stored message which was clicked. After a restore, its `seq` alone may be that of another one.
    pub(super) ts: String,
    /// As in `BotCall`.
    ephemeral: String,
    thread: u64,
    /// The default of `replace_original`.
    #[serde(default)]
    pub(super) replaces: bool,
}

/// The end of a `response_url`.
#[derive(Serialize, Deserialize)]
pub(super) struct ResponseUrl(pub(super) [u8; 32], pub(super) Occasion);

impl sealed::Content for ResponseUrl {
    const PURPOSE: &'static str = "response_url";
    const VALID_FOR: Duration = LATE_ANSWER_VALIDITY;
}

/// What is left to do after a response.
pub(super) enum Responded {
    Done,
    /// The user alone is to see it.
    Privately(Place, Draft),
}

impl Occasion {
    pub(super) fn of(call: &BotCall) -> Self {
        Self {
            room: call.room,
            user: call.user,
            ts: String::new(),
            ephemeral: call.ephemeral.clone(),
            thread: call.thread,
            replaces: false,
        }
    }

    pub(super) async fn respond(
        &self,
        bot: &Actor,
        response: &Arguments,
    ) -> Result<Responded, Failure> {
        let room = self.room;
        let deletes = response.is_set("delete_original");
        // Unlike in Slack, the default never publishes a response that is marked as ephemeral.
        let would_publish =
            response.text("response_type") == "ephemeral" && self.ephemeral.is_empty();
        let requested = response.flag("replace_original");
        let replaces = requested.unwrap_or(self.replaces && !would_publish);
        let is_for_room = response.text("response_type") == "in_channel";
        let draft = Draft::new(bot, Content::read(response)?).await?;
        let original = (!self.ephemeral.is_empty()).then(|| Place {
            id: self.ephemeral.clone(),
            ..Place::new(room, self.user, self.thread)
        });
        if let Some(ts) = Ts::parse(&self.ts).filter(|_| deletes || replaces) {
            let seq = bot.message(room, ts.key()).await;
            let seq = seq.map(|message| objects::seq(&message));
            if !deletes {
                let replaced = async {
                    let result = draft.replace(bot, room, seq?).await;
                    result.map_err(|failure| failure.renamed(NO_CHANNEL, "message_not_found"))
                };
                return match replaced.await {
                    // Some bots respond to every click, even while they delete its message, and crash on an error.
                    Err(failure) if requested.is_none() && failure.word == "message_not_found" => {
                        Ok(Responded::Done)
                    }
                    other => other.map(|()| Responded::Done),
                };
            }
            let seq = seq?;
            let deletion = command::Body::DeleteMessage(DeleteMessage { room, seq });
            bot.submit(deletion).await?;
        } else if let Some(place) = original.filter(|_| deletes || replaces) {
            if !deletes && !is_for_room {
                return Ok(Responded::Privately(place, draft.required()?));
            }
            bot.show(place, Draft::default()).await?;
        }
        if deletes && draft.body.is_empty() {
            return Ok(Responded::Done);
        }
        let draft = draft.required()?;
        let thread = bot
            .thread(room, response.ts("thread_ts", "thread_not_found")?)
            .await?;
        if !is_for_room {
            let thread = if thread > 0 { thread } else { self.thread };
            return Ok(Responded::Privately(
                Place::new(room, self.user, thread),
                draft,
            ));
        }
        let like = PostMessage {
            room,
            reply_to: thread,
            ..PostMessage::default()
        };
        draft.post(bot, like).await.map(|_| Responded::Done)
    }
}

/// `POST /slack/response/{token}`. Clients tell a failure by the status here.
pub(super) async fn receive(
    State(slack): State<Slack>,
    Path(token): Path<String>,
    headers: HeaderMap,
    content: Bytes,
) -> Response {
    match respond(&slack, &token, &headers, &content).await {
        Ok(()) => Json(json!({"ok": true})).into_response(),
        Err(failure) => failure.with_status(),
    }
}

async fn respond(
    slack: &Slack,
    token: &str,
    headers: &HeaderMap,
    content: &[u8],
) -> Result<(), Failure> {
    let expired = || {
        Failure::new(
            EXPIRED,
            "a response_url expires after 30 minutes, or when its token expires or is revoked",
        )
    };
    let opened = retrying(|| slack.key()).await?.open(token);
    let (ResponseUrl(token_hash, occasion), _) = opened.ok_or_else(expired)?;
    let caller = retrying(|| slack.auth.identify(token_hash)).await?;
    let bot = Actor::new(slack, &caller.ok_or_else(expired)?.user);
    bot.require_bot()?;
    bot.take_turn().await?;
    let content_type = headers
        .get(header::CONTENT_TYPE)
        .and_then(|value| value.to_str().ok());
    let payload = body::json(content_type.unwrap_or_default(), content);
    let payload =
        payload.ok_or_else(|| Failure::new("invalid_payload", "the body must be a JSON object"))?;
    match occasion.respond(&bot, &Arguments::of(payload)).await? {
        Responded::Done => Ok(()),
        Responded::Privately(place, draft) => bot.show(place, draft).await,
    }
}
