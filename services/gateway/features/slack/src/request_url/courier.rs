//! Sends slash commands and other calls to request URLs.
//!
//! Must hold: a call reaches the bot at most once. Each gateway's courier has an inbox as a socket does, so a
//! submission that a browser retries at another gateway gets the first response again.

use std::sync::Arc;

use content::body;
use content::payload::text;
use proto::v1::{BotCall, BotReceipt};
use serde_json::{Value, json};
use tokio::time::timeout;

use super::endpoint::Endpoint;
use crate::Slack;
use crate::actor::Actor;
use crate::calls::receipts::{Receipts, acknowledgement};
use crate::limits::RESPONSE_BYTES_MAX;
use crate::recipient::envelopes;
use frames::ids::UserId;
use gateway_shared::bots;
use gateway_shared::limits::SLASH_COMMAND_TIMEOUT;
use gateway_shared::signed::{self, Failure};

/// Runs for as long as the gateway does. A user's request waits for each call, which bounds their number.
pub(crate) async fn run(slack: Slack) {
    let mut calls = slack.calls.sockets.open(slack.calls.courier);
    let receipts = Arc::new(Receipts::new(&slack));
    while let Some(call) = calls.recv().await {
        if !receipts.confirm(call.id) {
            continue;
        }
        let (slack, receipts) = (slack.clone(), Arc::clone(&receipts));
        tokio::spawn(async move {
            let empty = acknowledgement(call.id, &Value::Null);
            receipts.complete(match deliver(&slack, &call).await {
                Ok(response) => acknowledgement(call.id, &response),
                Err(Failure::TimedOut | Failure::Broken) => return,
                Err(Failure::Unreachable) => BotReceipt {
                    unreachable: true,
                    ..empty
                },
                Err(Failure::Unreadable) => BotReceipt {
                    too_large: true,
                    ..empty
                },
                Err(Failure::Status(status, _)) => BotReceipt {
                    error_status: status.as_u16().into(),
                    ..empty
                },
            });
        });
    }
}

async fn deliver(slack: &Slack, call: &BotCall) -> Result<Value, Failure> {
    // After this time, the user has been told that the bot did not respond.
    let prepared = timeout(SLASH_COMMAND_TIMEOUT, prepare(slack, call)).await;
    let (endpoint, mut envelope) = prepared.ok().flatten().ok_or(Failure::Unreachable)?;
    let (urls, mut payload) = (&endpoint.urls, envelope["payload"].take());
    payload["token"] = endpoint.secrets.verification_token.as_str().into();
    let response = match envelope["type"].as_str() {
        // As in Socket Mode, a bot need not handle an event.
        Some("events_api") => {
            return endpoint
                .post_event(payload, None)
                .await
                .map(|_| Value::Null);
        }
        Some("slash_commands") => {
            let name = call.command.trim_start_matches('/');
            let own = urls.command_urls.iter().find(|one| one.name == name);
            let url = own.map_or(&urls.commands, |one| &one.url);
            endpoint.post(url, |request| request.form(&payload)).await?
        }
        _ => {
            let wants_options = text(&payload, "type").ends_with("_suggestion");
            let url = match wants_options && !urls.options.is_empty() {
                true => &urls.options,
                false => &urls.interactions,
            };
            let form = [("payload", payload.to_string())];
            endpoint.post(url, |request| request.form(&form)).await?
        }
    };
    signed::require_success(&response)?;
    if envelope["accepts_response_payload"] != true {
        return Ok(Value::Null);
    }
    // Escapes and indentation can make the body much longer than its compact JSON.
    let reply = signed::read(response, 4 * RESPONSE_BYTES_MAX).await?;
    let text = body::text(&reply.content_type, &reply.body);
    Ok(match body::json(&reply.content_type, &reply.body) {
        Some(object) if text.trim_start().starts_with('{') => object,
        _ if call.command.is_empty() || text.trim().is_empty() => Value::Null,
        _ => json!({"text": text}),
    })
}

/// The bot's endpoint, and the envelope of the call.
async fn prepare(slack: &Slack, call: &BotCall) -> Option<(Endpoint, Value)> {
    let bots = bots::list(&slack.replicas, UserId(0)).await.ok()?;
    let info = bots.into_iter().find(|info| info.bot == call.bot)?;
    let bot = Actor::bot(slack, info.bot, info.name);
    let endpoint = Endpoint::of(&bot, info.state?.urls?).await.ok()??;
    let envelope = envelopes::of(&endpoint.recipient, call).await;
    let envelope = envelope.inspect_err(|failure| {
        tracing::info!(
            bot = call.bot,
            ?failure,
            "cannot pass a command or click to a bot"
        );
    });
    Some((endpoint, envelope.ok()?))
}
