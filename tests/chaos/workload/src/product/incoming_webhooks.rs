//! Incoming webhooks: an accepted message is in the room, and a deleted webhook posts nothing.
//!
//! A program sends no `cid`, so each attempt whose answer was lost may have posted a copy.

use anyhow::{Context as _, Result, ensure};
use serde_json::json;

use super::Feature;
use super::api::{Api, Deadline, NO_BODY, secret};
use super::ledger::Ledger;

pub(super) struct IncomingWebhooks {
    api: Api,
    room: u64,
    messages: Ledger,
}

impl Feature for IncomingWebhooks {
    const NAME: &'static str = "incoming webhooks";

    async fn prepare(api: Api) -> Result<Self> {
        let room = api.create_room("incoming", &[]).await?;
        Ok(Self {
            api,
            room,
            messages: Ledger::default(),
        })
    }

    async fn round(&mut self, number: u64) -> Result<()> {
        let (api, secret) = (&self.api, secret());
        let owner = &api.owner.token;
        let hook = json!({"name": format!("Hook {number}"), "room": self.room, "secret": secret});
        let created = api.succeed(owner, "POST hooks", hook).await?;
        let id = created["id"].as_u64().context("the id of the webhook")?;

        let (route, text) = (format!("POST /hooks/{secret}"), format!("alert {number}"));
        let payload = json!({"text": text});
        let (deadline, mut uncertain) = (Deadline::start(), 0);
        loop {
            let answer = api.send(None, &route, &payload).await?;
            uncertain += answer.attempts - 1;
            if answer.status == 200 {
                break;
            }
            // A gateway may ask a leader that has just been replaced, which lacks the webhook.
            ensure!(answer.status == 404, "the webhook refuses: {answer:?}");
            deadline.retry("a new webhook is unknown").await?;
        }
        self.messages.at_most(text, uncertain + 1);

        api.succeed(owner, &format!("DELETE hooks/{id}"), NO_BODY)
            .await?;
        let late = api.send(None, &route, &json!({"text": "too late"})).await?;
        ensure!(late.status >= 400, "a deleted webhook has posted: {late:?}");
        Ok(())
    }

    async fn judge(&mut self) -> Result<()> {
        let texts = self.api.texts(&self.api.owner.token, self.room).await?;
        self.messages.judge(&texts)
    }
}
