//! Remembers the latest calls, so that a repeated call gets its receipt again and does not reach the bot twice.

use std::collections::VecDeque;
use std::sync::{Mutex, MutexGuard, PoisonError};

use proto::v1::BotReceipt;
use proto::v1::whisper::Kind;
use serde_json::Value;

use crate::Slack;
use crate::limits::{CALLS_REMEMBERED, RESPONSE_BYTES_MAX, RESPONSES_REMEMBERED};

pub(crate) struct Receipts {
    slack: Slack,
    /// The newest first.
    latest: Mutex<VecDeque<BotReceipt>>,
}

/// The receipt for a bot's response. Only an object counts as a payload.
pub(crate) fn acknowledgement(id: u64, payload: &Value) -> BotReceipt {
    let payload = payload.is_object().then(|| payload.to_string());
    let too_large = payload.iter().any(|text| text.len() > RESPONSE_BYTES_MAX);
    BotReceipt {
        id,
        acknowledged: true,
        too_large,
        payload: payload.filter(|_| !too_large).unwrap_or_default(),
        ..BotReceipt::default()
    }
}

impl Receipts {
    pub(crate) fn new(slack: &Slack) -> Self {
        Self {
            slack: slack.clone(),
            latest: Mutex::default(),
        }
    }

    /// Sends the receipt, and returns whether the call is new.
    pub(crate) fn confirm(&self, id: u64) -> bool {
        let mut receipts = self.latest();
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
        self.slack.pass(Kind::BotReceipt(receipt));
        is_new
    }

    /// Stores and sends the final receipt, unless the call is unknown or already has one.
    pub(crate) fn complete(&self, receipt: BotReceipt) {
        let mut receipts = self.latest();
        let mut open = receipts.iter_mut().filter(|one| !one.acknowledged);
        if let Some(stored) = open.find(|one| one.id == receipt.id) {
            stored.clone_from(&receipt);
            self.slack.pass(Kind::BotReceipt(receipt));
        }
    }

    fn latest(&self) -> MutexGuard<'_, VecDeque<BotReceipt>> {
        self.latest.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
