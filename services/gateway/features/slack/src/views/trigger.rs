//! A `trigger_id` lets one bot open one view in the browser tab where a user has just interacted with it.

use std::time::Duration;

use ops::clock::now_ms;
use proto::v1::{BotCall, WriteView};
use serde::{Deserialize, Serialize};

use crate::actor::{Actor, retrying};
use crate::failure::Failure;
use crate::limits::TRIGGER_VALIDITY;
use gateway_shared::sealed;

#[derive(Serialize, Deserialize)]
pub(crate) struct Trigger {
    bot: u64,
    user: u64,
    tab: u32,
    until_ms: u64,
    #[serde(default)]
    room: u64,
}

impl sealed::Content for Trigger {
    const PURPOSE: &'static str = "trigger_id";
    /// Longer than `until_ms`, so that a slow bot learns that its trigger has expired.
    const VALID_FOR: Duration = Duration::from_secs(60 * 60);
}

impl Trigger {
    pub(crate) fn of(call: &BotCall) -> Self {
        Self {
            bot: call.bot,
            user: call.user,
            tab: call.tab,
            room: call.room,
            until_ms: now_ms() + TRIGGER_VALIDITY.as_millis() as u64,
        }
    }

    /// Returns a command with the user, the tab, and the nonce that makes the trigger single-use.
    /// Also returns the room of the interaction, or 0.
    pub(crate) async fn exchange(bot: &Actor, id: &str) -> Result<(WriteView, u64), Failure> {
        let opened = retrying(|| bot.slack.key()).await?.open::<Self>(id);
        let own = opened.filter(|(trigger, _)| trigger.bot == bot.id.0);
        let remedy = "use the trigger_id of an interaction that this bot has just received";
        let (trigger, nonce) = own.ok_or_else(|| Failure::new("invalid_trigger_id", remedy))?;
        trigger.require_unexpired(now_ms())?;
        let target = WriteView {
            user: trigger.user,
            tab: trigger.tab,
            trigger: Some(nonce),
            ..WriteView::default()
        };
        Ok((target, trigger.room))
    }

    fn require_unexpired(&self, now_ms: u64) -> Result<(), Failure> {
        if now_ms <= self.until_ms {
            return Ok(());
        }
        let remedy = format!(
            "a trigger_id expires after {} seconds: open a view first and update it later",
            TRIGGER_VALIDITY.as_secs()
        );
        Err(Failure::new("expired_trigger_id", remedy))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_trigger_expires_after_30_seconds() {
        let (before, trigger) = (now_ms(), Trigger::of(&BotCall::default()));
        assert!(trigger.require_unexpired(before + 30_000).is_ok());
        let late = trigger.require_unexpired(now_ms() + 30_001);
        assert_eq!(late.unwrap_err().word, "expired_trigger_id");
    }
}
