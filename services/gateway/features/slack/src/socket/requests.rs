//! Passes each call to the bot once, and sends its receipts.

use futures_util::stream::{FuturesOrdered, StreamExt as _};
use proto::v1::BotCall;
use serde_json::Value;
use tokio::sync::mpsc;
use tokio::time::{Instant, timeout_at};

use super::Connection;
use crate::calls::receipts::{Receipts, acknowledgement};
use crate::limits::CALLS_PENDING_MAX;
use crate::recipient::envelopes;
use gateway_shared::limits::SLASH_COMMAND_TIMEOUT;

pub(super) struct Requests<'c> {
    connection: &'c Connection,
    receipts: Receipts,
}

impl<'c> Requests<'c> {
    pub(super) fn new(connection: &'c Connection) -> Self {
        let receipts = Receipts::new(&connection.bot.slack);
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
                    if call.bot == self.connection.bot.id.0 && self.receipts.confirm(call.id) {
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

    /// Ignores an envelope that is no call of this socket.
    pub(super) fn acknowledge(&self, envelope: &str, payload: &Value) {
        let id = envelope.strip_prefix(envelopes::ID_PREFIX);
        if let Some(id) = id.and_then(|id| id.parse().ok()) {
            self.receipts.complete(acknowledgement(id, payload));
        }
    }
}
