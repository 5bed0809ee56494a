//! Roles: from the moment that a change is acknowledged, the account may remove the messages of
//! others exactly while it is a moderator.

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use wire::Account;

use super::Feature;
use super::api::Api;
use super::ledger::Ledger;

pub(super) struct Roles {
    api: Api,
    subject: Account,
    /// The role that the subject has.
    role: &'static str,
    room: u64,
    messages: Ledger,
}

impl Feature for Roles {
    const NAME: &'static str = "roles";

    async fn prepare(api: Api) -> Result<Self> {
        let subject = api.sign_up("Deputy").await?;
        let room = api.create_room("roles", &[subject.user]).await?;
        Ok(Self {
            api,
            subject,
            role: "member",
            room,
            messages: Ledger::default(),
        })
    }

    async fn round(&mut self, number: u64) -> Result<()> {
        let (api, room) = (&self.api, self.room);
        let is_moderator = self.role != "moderator";
        self.role = if is_moderator { "moderator" } else { "member" };
        let route = format!("PATCH people/{}", self.subject.user);
        let change = json!({"role": self.role});
        api.succeed(&api.owner.token, &route, change).await?;

        let message = json!({"body": format!("notice {number}")});
        let seq = api.post(&api.owner.token, room, message).await?;
        let remove = json!({"t": "take_away", "room": room, "seq": seq});
        let is_removed = api.try_change(&self.subject, remove).await?;
        ensure!(
            is_removed == is_moderator,
            "a {} tried to remove message {seq}, with the result: {}",
            self.role,
            entry(seq, is_removed)
        );
        self.messages.exactly_once(entry(seq, is_removed));
        Ok(())
    }

    async fn judge(&mut self) -> Result<()> {
        let api = &self.api;
        let mut found = Vec::new();
        for event in api.events(&api.owner.token, self.room).await? {
            if event["kind"] == "message" {
                let seq = event["seq"].as_u64().unwrap_or_default();
                found.push(entry(seq, event["deleted"] == true));
            }
        }
        self.messages.judge(&found)?;
        let (user, role) = (self.subject.user, self.role);
        let has_role = move |people: &[Value]| {
            let subject = people.iter().find(|person| person["id"] == user)?;
            (subject["role"] == role).then_some(())
        };
        let people = ("people", "people");
        api.read_until(&api.owner.token, people, has_role).await
    }
}

fn entry(seq: u64, is_removed: bool) -> String {
    let state = if is_removed { "removed" } else { "kept" };
    format!("message {seq} is {state}")
}
