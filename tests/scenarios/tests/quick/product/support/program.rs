//! A program as teams write them for Slack or Mattermost: it receives slash commands and messages,
//! and checks that they come from the chat.

use anyhow::{Context as _, Result};
use reqwest::Url;
use ring::hmac;
use serde_json::{Value, json};

use super::chat::Chat;
use super::clock::MINUTE_MS;
use super::receiver::{Receiver, Request};
use super::user::secret;

pub(crate) struct Program {
    /// The account of its bot.
    pub(crate) id: u64,
    pub(crate) secret: String,
    pub(crate) receiver: Receiver,
}

/// A request whose signature is valid.
pub(crate) struct Call {
    /// The fields of the form, as a JSON object of strings.
    pub(crate) fields: Value,
    pub(crate) request: Request,
}

impl Program {
    /// Starts a program, and registers it as the owner with these fields of `POST outgoing-hooks`.
    pub(crate) async fn register(chat: &Chat, mut hook: Value) -> Result<Self> {
        let (receiver, secret) = (Receiver::start().await?, secret());
        hook["url"] = json!(format!("{}/chat/?team=größe", receiver.url));
        hook["secret"] = json!(secret);
        let created = chat.owner.expect(201, "POST outgoing-hooks", hook).await?;
        Ok(Self {
            id: created["id"].as_u64().context("an id")?,
            secret,
            receiver,
        })
    }

    /// Waits for a request, and verifies it in the ways of both Slack and Mattermost.
    pub(crate) async fn next(&mut self, chat: &Chat) -> Result<Call> {
        let request = self.receiver.next().await?;
        assert_eq!(request.path, "/chat/?team=gr%C3%B6%C3%9Fe");
        assert!(request.header("user-agent").starts_with("Chatterbox/"));
        let content_type = request.header("content-type");
        assert_eq!(content_type, "application/x-www-form-urlencoded");
        let form = std::str::from_utf8(&request.body)?;
        let mut fields = json!({});
        for (name, value) in Url::parse(&format!("form:?{form}"))?.query_pairs() {
            fields[&*name] = json!(value);
        }

        let seconds: u64 = request.header("x-slack-request-timestamp").parse()?;
        let age_ms = chat.clock.now_ms().abs_diff(seconds * 1000);
        assert!(age_ms < 5 * MINUTE_MS, "Slack's libraries see a replay");
        let key = hmac::Key::new(hmac::HMAC_SHA256, self.secret.as_bytes());
        let digest = hmac::sign(&key, format!("v0:{seconds}:{form}").as_bytes());
        let mut signature = "v0=".to_owned();
        signature.extend(digest.as_ref().iter().map(|byte| format!("{byte:02x}")));
        assert_eq!(request.header("x-slack-signature"), signature);
        let authorization = format!("Token {}", self.secret);
        assert_eq!(request.header("authorization"), authorization);
        assert_eq!(fields["token"], self.secret);
        Ok(Call { fields, request })
    }

    /// Like [`Program::next`], and fails unless the request has this text.
    pub(crate) async fn expect(&mut self, chat: &Chat, text: &str) -> Result<Call> {
        let call = self.next(chat).await?;
        assert_eq!(call.fields["text"], text);
        Ok(call)
    }
}

impl Call {
    pub(crate) fn reply(self, payload: &Value) -> Result<()> {
        let headers = [("content-type", "application/json")];
        self.request.respond(200, &headers, &payload.to_string())
    }
}
