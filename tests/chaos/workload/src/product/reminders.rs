//! Reminders: a due one arrives exactly once. A deleted one and one for next week never arrive.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use anyhow::{Context as _, Result};
use serde_json::{Value, json};
use wire::Account;

use super::Feature;
use super::api::{Api, NO_BODY};
use super::ledger::Ledger;

const REMINDERS: (&str, &str) = ("reminders", "reminders");

/// Long enough for a fault to begin between the creation of a reminder and its time.
const SOON: Duration = Duration::from_secs(3);
/// After the end of the longest run.
const NEVER: Duration = Duration::from_secs(8 * 24 * 60 * 60);
/// The text of the reminder that waits during the whole run.
const NEXT_WEEK: &str = "next week";

pub(super) struct Reminders {
    api: Api,
    user: Account,
    messages: Ledger,
    /// The message of the reminder that is due last.
    last: String,
}

impl Reminders {
    async fn add(&self, text: &str, after: Duration) -> Result<()> {
        let at = (SystemTime::now() + after).duration_since(UNIX_EPOCH)?;
        let reminder = json!({"at_ms": u64::try_from(at.as_millis())?, "text": text});
        self.api
            .succeed(&self.user.token, "POST reminders", reminder)
            .await?;
        Ok(())
    }
}

impl Feature for Reminders {
    const NAME: &'static str = "reminders";

    async fn prepare(api: Api) -> Result<Self> {
        let user = api.sign_up("Forgetful").await?;
        let reminders = Self {
            api,
            user,
            messages: Ledger::default(),
            last: String::new(),
        };
        reminders.add(NEXT_WEEK, NEVER).await?;
        Ok(reminders)
    }

    async fn round(&mut self, number: u64) -> Result<()> {
        let text = format!("task {number}");
        self.add(&text, SOON).await?;
        self.last = format!("⏰ {text}");
        self.messages.exactly_once(self.last.clone());

        let cancelled = format!("cancelled {number}");
        self.add(&cancelled, NEVER).await?;
        let find_id = move |reminders: &[Value]| {
            let entry = reminders.iter().find(|one| one["text"] == cancelled)?;
            entry["id"].as_str().map(str::to_owned)
        };
        let (api, token) = (&self.api, &self.user.token);
        let id = api.read_until(token, REMINDERS, find_id).await?;
        api.succeed(token, &format!("DELETE reminders/{id}"), NO_BODY)
            .await?;
        Ok(())
    }

    async fn judge(&mut self) -> Result<()> {
        let (api, token) = (&self.api, &self.user.token);
        let find_direct = |rooms: &[Value]| {
            let room = rooms.iter().find(|room| room["kind"] == "direct")?;
            room["id"].as_u64()
        };
        let room = api.read_until(token, ("rooms", "rooms"), find_direct).await;
        let room = room.context("no reminder has arrived")?;
        // Reminders are sent in the order of their times.
        let texts = api.texts_up_to(token, room, &self.last).await?;
        self.messages.judge(&texts)?;
        let only_one_waits = |reminders: &[Value]| {
            (reminders.len() == 1 && reminders[0]["text"] == NEXT_WEEK).then_some(())
        };
        api.read_until(token, REMINDERS, only_one_waits).await
    }
}
