//! Passes each call to the bot once, and sends its receipts.

use std::collections::VecDeque;
use std::sync::{Mutex, MutexGuard, PoisonError};

use futures_util::stream::{FuturesOrdered, StreamExt as _};
use proto::v1::whisper::Kind;
use proto::v1::{BotCall, BotReceipt};
use serde_json::Value;
use tokio::sync::mpsc;
use tokio::time::{Instant, timeout_at};

use super::{Connection, envelopes};
use crate::limits::{
    CALLS_PENDING_MAX, CALLS_REMEMBERED, RESPONSE_BYTES_MAX, RESPONSES_REMEMBERED,
};
use gateway_shared::limits::SLASH_COMMAND_TIMEOUT;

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
        // Each envelope needs reads. If receipts waited for those, a busy bot would seem to be offline.
        let mut pending = FuturesOrdered::new();
        loop {
            tokio::select! {
                Some(call) = calls.recv(), if pending.len() < CALLS_PENDING_MAX => {
                    if call.bot == self.connection.bot.id.0 && self.confirm(call.id) {
                        pending.push_back(self.envelope(call, Instant::now() + SLASH_COMMAND_TIMEOUT));
                    }
                }
                Some(built) = pending.next() => {
                    if let Some((envelope, deadline)) = built && Instant::now() < deadline {
                        drop(timeout_at(deadline, session.send(envelope)).await);
                    }
                }
                else => return,
            }
        }
    }

    /// By the deadline, the user has been told that the bot did not respond.
    async fn envelope(&self, call: BotCall, deadline: Instant) -> Option<(Value, Instant)> {
        match timeout_at(deadline, envelopes::of(self.connection, &call)).await {
            Ok(Ok(envelope)) => Some((envelope, deadline)),
            failed => {
                tracing::info!(
                    bot = call.bot,
                    ?failed,
                    "cannot pass a command or click to a bot"
                );
                None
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
            if let Some(old) = receipts.get_mut(RESPONSES_REMEMBERED)
                && !old.payload.is_empty()
            {
                // An empty acknowledgement would mean success, so a very late retry times out instead.
                (old.acknowledged, old.payload) = (false, String::new());
            }
        }
        self.connection.bot.slack.pass(Kind::BotReceipt(receipt));
        is_new
    }

    /// Ignores an envelope that is no call of this socket.
    pub(super) fn acknowledge(&self, envelope: &str, payload: &Value) {
        let id = envelope
            .strip_prefix(envelopes::ID_PREFIX)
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
            receipt.too_large = payload.len() > RESPONSE_BYTES_MAX;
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
}
