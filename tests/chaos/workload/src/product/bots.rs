//! Bots: one posts in its room, and nothing more once its deactivation is acknowledged.

use anyhow::{Context as _, Result, ensure};
use serde_json::json;

use super::Feature;
use super::api::{Api, NO_BODY, secret};
use super::ledger::Ledger;

pub(super) struct Bots {
    api: Api,
    room: u64,
    /// The tokens of the deactivated bots.
    ended: Vec<String>,
    messages: Ledger,
}

impl Feature for Bots {
    const NAME: &'static str = "bots";

    async fn prepare(api: Api) -> Result<Self> {
        let room = api.create_room("bots", &[]).await?;
        Ok(Self {
            api,
            room,
            ended: Vec::new(),
            messages: Ledger::default(),
        })
    }

    async fn round(&mut self, number: u64) -> Result<()> {
        let (api, room) = (&self.api, self.room);
        let owner = &api.owner.token;
        let request = json!({"name": format!("Bot {number}"), "secret": secret()});
        let created = api.succeed(owner, "POST bots", request).await?;
        let token = created["token"].as_str().context("a token")?.to_owned();
        let me = api.succeed(&token, "GET me", NO_BODY).await?;
        let bot = me["user"]["id"].as_u64().context("the id of the bot")?;
        api.invite(room, bot).await?;
        let text = format!("report {number}");
        api.post(&token, room, json!({"body": text})).await?;
        self.messages.exactly_once(text);

        let route = format!("PATCH people/{bot}");
        api.succeed(owner, &route, json!({"active": false})).await?;
        let route = format!("POST rooms/{room}/messages");
        let late = api
            .call(&token, &route, json!({"body": "too late"}))
            .await?;
        ensure!(late.status >= 400, "a deactivated bot has posted: {late:?}");
        self.ended.push(token);
        Ok(())
    }

    async fn judge(&mut self) -> Result<()> {
        let api = &self.api;
        for token in &self.ended {
            api.require_refused(token).await?;
        }
        let texts = api.texts(&api.owner.token, self.room).await?;
        self.messages.judge(&texts)
    }
}
