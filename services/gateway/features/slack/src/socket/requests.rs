//! The slash commands and clicks that reach a socket: their payloads, and the receipts for their users.

use std::collections::VecDeque;
use std::sync::{Mutex, MutexGuard, PoisonError};

use ops::clock::now_ms;
use proto::v1::whisper::Kind;
use proto::v1::{BotCall, BotReceipt};
use serde_json::{Value, json};
use tokio::sync::mpsc;
use tokio::time::timeout;

use super::Connection;
use crate::failure::Failure;
use crate::ids;
use crate::ids::{Channel, TEAM, Ts};
use crate::limits::{CALLS_REMEMBERED, RELAYED_BYTES_MAX};
use crate::objects;
use crate::responses::{Occasion, ResponseUrl};
use gateway_core::limits::SLASH_COMMAND_TIMEOUT;
use gateway_shared::team::team_domain;

const ENVELOPE_PREFIX: &str = "call-";

pub(super) struct Requests<'c> {
    connection: &'c Connection,
    /// Those of the latest calls, to be sent again for a repetition.
    receipts: Mutex<VecDeque<BotReceipt>>,
}

impl<'c> Requests<'c> {
    pub(super) fn new(connection: &'c Connection) -> Self {
        let receipts = Mutex::default();
        Self {
            connection,
            receipts,
        }
    }

    /// Turns each new call into an envelope for the session. It never returns while that runs.
    pub(super) async fn receive(
        &self,
        mut calls: mpsc::Receiver<BotCall>,
        session: mpsc::Sender<Value>,
    ) {
        while let Some(call) = calls.recv().await {
            if call.bot != self.connection.bot.id.0 || !self.confirm(call.id) {
                continue;
            }
            // The user has been told by then that the bot did not answer.
            match timeout(SLASH_COMMAND_TIMEOUT, self.envelope(&call)).await {
                Ok(Ok(envelope)) => drop(session.send(envelope).await),
                failed => tracing::info!(
                    bot = call.bot,
                    ?failed,
                    "cannot pass a command or click to a bot"
                ),
            }
        }
    }

    /// Sends the receipt, and returns whether the call is new.
    fn confirm(&self, id: u64) -> bool {
        let mut receipts = self.receipts();
        let known = receipts.iter().find(|receipt| receipt.id == id).cloned();
        let is_new = known.is_none();
        let receipt = known.unwrap_or_else(|| BotReceipt {
            id,
            ..BotReceipt::default()
        });
        if is_new {
            receipts.truncate(CALLS_REMEMBERED - 1);
            receipts.push_front(receipt.clone());
        }
        self.connection.bot.slack.pass(Kind::BotReceipt(receipt));
        is_new
    }

    /// Ignores an envelope that is no call of this socket.
    pub(super) fn acknowledge(&self, envelope: &str, payload: &Value) {
        let id = envelope
            .strip_prefix(ENVELOPE_PREFIX)
            .and_then(|id| id.parse().ok());
        let mut receipts = self.receipts();
        if let Some(receipt) = receipts
            .iter_mut()
            .find(|one| Some(one.id) == id && !one.acknowledged)
        {
            let payload = if payload.is_object() {
                payload.to_string()
            } else {
                String::new()
            };
            receipt.acknowledged = true;
            receipt.too_large = payload.len() > RELAYED_BYTES_MAX;
            if !receipt.too_large {
                receipt.payload = payload;
            }
            self.connection
                .bot
                .slack
                .pass(Kind::BotReceipt(receipt.clone()));
        }
    }

    fn receipts(&self) -> MutexGuard<'_, VecDeque<BotReceipt>> {
        self.receipts.lock().unwrap_or_else(PoisonError::into_inner)
    }

    async fn envelope(&self, call: &BotCall) -> Result<Value, Failure> {
        let Connection {
            bot,
            token_hash,
            addresses,
            ..
        } = self.connection;
        let channel = Channel::of(&bot.room(&format!("C{:08}", call.room)).await?).id();
        let (user, domain) = (
            ids::user(call.user),
            team_domain(&bot.slack.replicas).await?,
        );
        let (kind, mut payload) = match call.command.as_str() {
            "" => {
                let mut payload = self.action(call, &channel).await?;
                let name = &call.user_name;
                payload["team"] = json!({"id": TEAM, "domain": domain});
                payload["user"] =
                    json!({"id": user, "username": name, "name": name, "team_id": TEAM});
                payload["channel"] = json!({"id": channel, "name": call.room_name});
                ("interactive", payload)
            }
            command => {
                let payload = json!({
                    "command": command,
                    "text": call.text,
                    "team_id": TEAM,
                    "team_domain": domain,
                    "user_id": user,
                    "user_name": call.user_name,
                    "channel_id": channel,
                    "channel_name": call.room_name,
                    "is_enterprise_install": "false",
                });
                ("slash_commands", payload)
            }
        };
        let mut occasion = Occasion::of(call);
        occasion.ts = content::payload::text(&payload["message"], "ts");
        let token = bot
            .slack
            .key()
            .await?
            .seal(&ResponseUrl(*token_hash, occasion))?;
        payload["response_url"] = format!("{}slack/response/{token}", addresses.api).into();
        payload["trigger_id"] = call.id.to_string().into();
        payload["api_app_id"] = ids::app(bot.id.0).into();
        Ok(json!({
            "type": kind,
            "envelope_id": format!("{ENVELOPE_PREFIX}{}", call.id),
            "accepts_response_payload": !call.command.is_empty(),
            "payload": payload,
        }))
    }

    async fn action(&self, call: &BotCall, channel: &str) -> Result<Value, Failure> {
        let Connection { bot, addresses, .. } = self.connection;
        let mut payload: Value = serde_json::from_str(&call.text).unwrap_or_default();
        let action = payload
            .pointer_mut("/actions/0")
            .filter(|one| one.is_object());
        let action = action.ok_or_else(|| Failure::invalid("the click has no action"))?;
        action["action_ts"] = Ts::new(now_ms(), now_ms() % 1000 * 1000).to_string().into();
        payload["type"] = "block_actions".into();
        payload["is_enterprise_install"] = false.into();
        payload["container"] =
            json!({"type": "message", "channel_id": channel, "is_ephemeral": call.seq == 0});
        if call.seq == 0 {
            payload["container"]["message_ts"] = call.ephemeral.as_str().into();
            return Ok(payload);
        }
        let message = objects::message(
            &bot.message(call.room, ids::by_seq(call.seq)).await?,
            addresses,
        );
        payload["container"]["message_ts"] = message["ts"].clone();
        if let Some(thread) = message.get("thread_ts") {
            payload["container"]["thread_ts"] = thread.clone();
        }
        payload["message"] = message;
        Ok(payload)
    }
}
