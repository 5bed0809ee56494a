//! Push notifications: each mention reaches the browser of an absent user at least once, and no other
//! message does.
//!
//! A round waits for its notification, because a gateway merges those that wait for one browser.

use anyhow::{Context as _, Result, anyhow, ensure};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64;
use serde_json::{Value, json};
use testkit::http::{Response, Server};
use web_push_native::p256::SecretKey;
use web_push_native::p256::elliptic_curve::sec1::ToEncodedPoint as _;

use super::Feature;
use super::api::{Api, Deadline, NO_BODY};
use super::ledger::Ledger;

/// The user who is notified. The account opens no socket, so it never counts as present.
const USER: &str = "Absent";

pub(super) struct Push {
    api: Api,
    room: u64,
    service: Server,
    /// The keys of the browser.
    private_key: SecretKey,
    auth: [u8; 16],
    /// The texts of the notifications that have arrived.
    received: Vec<String>,
    mentions: Ledger,
}

impl Push {
    /// Decrypts the notifications that the push service has received.
    fn collect(&mut self) -> Result<()> {
        for request in self.service.take_requests() {
            ensure!(request.method == "POST", "{request:?}");
            let plain =
                web_push_native::decrypt(request.body, &self.private_key, &self.auth.into());
            let plain = plain.map_err(|error| anyhow!("decrypt a notification: {error}"))?;
            let payload: Value = serde_json::from_slice(&plain)?;
            let text = payload["body"]
                .as_str()
                .context("a notification has a text")?;
            self.received.push(text.to_owned());
        }
        Ok(())
    }
}

impl Feature for Push {
    const NAME: &'static str = "notifications";

    async fn prepare(api: Api) -> Result<Self> {
        let user = api.sign_up(USER).await?;
        let room = api.create_room("notifications", &[user.user]).await?;
        let service = Server::start(|_| Response::new(200, ""))?;
        let (private_key, auth): ([u8; 32], [u8; 16]) = (rand::random(), rand::random());
        let private_key = SecretKey::from_slice(&private_key).map_err(|_| anyhow!("no key"))?;
        let public_key = BASE64.encode(private_key.public_key().to_encoded_point(false).as_bytes());
        let subscription = json!({
            "endpoint": service.url(),
            "keys": {"p256dh": public_key, "auth": BASE64.encode(auth)},
        });
        // A browser asks for the key of the cluster before it subscribes.
        api.succeed(&user.token, "GET me/notifications", NO_BODY)
            .await?;
        api.succeed(&user.token, "PUT me/push", subscription)
            .await?;
        Ok(Self {
            api,
            room,
            service,
            private_key,
            auth,
            received: Vec::new(),
            mentions: Ledger::default(),
        })
    }

    async fn round(&mut self, number: u64) -> Result<()> {
        let mention = format!("@{USER} ping {number}");
        for text in [format!("small talk {number}"), mention.clone()] {
            let message = json!({"body": text});
            self.api
                .post(&self.api.owner.token, self.room, message)
                .await?;
        }
        let (deadline, problem) = (Deadline::start(), format!("no notification of `{mention}`"));
        while !self.received.contains(&mention) {
            deadline.retry(&problem).await?;
            self.collect()?;
        }
        self.mentions.at_least_once(mention);
        Ok(())
    }

    async fn judge(&mut self) -> Result<()> {
        self.collect()?;
        self.mentions.judge(&self.received)
    }
}
