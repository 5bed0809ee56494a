//! Access tokens: a new one works at once on every gateway, and a revoked one never works again.

use anyhow::{Context as _, Result};
use serde_json::{Value, json};
use wire::Account;

use super::Feature;
use super::api::{Api, NO_BODY, secret};
use super::ledger::Ledger;

const SESSIONS: (&str, &str) = ("me/sessions", "sessions");

pub(super) struct Tokens {
    api: Api,
    holder: Account,
    room: u64,
    /// The name and the text of the newest token, which the next round revokes.
    valid: Option<(String, String)>,
    revoked: Vec<String>,
    messages: Ledger,
}

impl Feature for Tokens {
    const NAME: &'static str = "tokens";

    async fn prepare(api: Api) -> Result<Self> {
        let holder = api.sign_up("Holder").await?;
        let room = api.create_room("tokens", &[holder.user]).await?;
        Ok(Self {
            api,
            holder,
            room,
            valid: None,
            revoked: Vec::new(),
            messages: Ledger::default(),
        })
    }

    async fn round(&mut self, number: u64) -> Result<()> {
        let (api, session) = (&self.api, &self.holder.token);
        let name = format!("token {number}");
        let request = json!({"name": name, "scope": "write", "secret": secret()});
        let created = api.succeed(session, "POST me/tokens", request).await?;
        let token = created["token"].as_str().context("a token")?.to_owned();
        api.post(&token, self.room, json!({"body": name})).await?;
        self.messages.exactly_once(name.clone());

        let Some((old_name, old)) = self.valid.replace((name, token)) else {
            return Ok(());
        };
        let find_id = move |sessions: &[Value]| {
            let entry = sessions.iter().find(|one| one["device"] == old_name)?;
            entry["id"].as_str().map(str::to_owned)
        };
        let id = api.read_until(session, SESSIONS, find_id).await?;
        // The answer to a repeated request may be that the token is gone. Its refusal decides.
        api.call(session, &format!("DELETE me/sessions/{id}"), NO_BODY)
            .await?;
        api.require_refused(&old).await?;
        self.revoked.push(old);
        Ok(())
    }

    async fn judge(&mut self) -> Result<()> {
        let api = &self.api;
        for token in &self.revoked {
            api.require_refused(token).await?;
        }
        let (name, token) = self.valid.clone().context("no token was created")?;
        self.messages.judge(&api.texts(&token, self.room).await?)?;
        let lists_only_it = move |sessions: &[Value]| {
            let is_token = |one: &&Value| !one["scope"].is_null();
            let tokens: Vec<&Value> = sessions.iter().filter(is_token).collect();
            (tokens.len() == 1 && tokens[0]["device"] == name).then_some(())
        };
        api.read_until(&self.holder.token, SESSIONS, lists_only_it)
            .await
    }
}
