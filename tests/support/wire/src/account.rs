//! Sign-up and sign-in.

use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};
use uuid::Uuid;

use crate::{READ_TIMEOUT, http};

/// An account with a signed-in session.
#[derive(Clone, Debug)]
pub struct Account {
    /// The id of the account.
    pub user: u64,
    /// The token of the session.
    pub token: String,
}

impl Account {
    /// Creates an account at one of the gateways (`http://host:port`). Retries while the cluster
    /// cannot commit.
    ///
    /// # Errors
    ///
    /// If the name is refused, or nothing is committed in time.
    pub async fn sign_up(bases: &[String], name: &str, within: Duration) -> Result<Self> {
        let body = json!({"cid": Uuid::now_v7(), "name": name, "secret": secret()});
        Self::authenticate(bases, "sign-up", &body, within).await
    }

    /// As [`Account::sign_up`], with a password, so that the account can sign in again.
    ///
    /// # Errors
    ///
    /// As [`Account::sign_up`].
    pub async fn sign_up_with(
        bases: &[String],
        name: &str,
        password: &str,
        within: Duration,
    ) -> Result<Self> {
        Self::authenticate(bases, "sign-up", &credentials(name, password), within).await
    }

    /// Signs in to an existing account, which begins another session. Retries while the cluster
    /// cannot commit.
    ///
    /// # Errors
    ///
    /// If the password is refused, or nothing is committed in time.
    pub async fn sign_in(
        bases: &[String],
        name: &str,
        password: &str,
        within: Duration,
    ) -> Result<Self> {
        Self::authenticate(bases, "sign-in", &credentials(name, password), within).await
    }

    /// Posts `body` to `/api/v1/{how}` until it succeeds or is refused for good.
    async fn authenticate(
        bases: &[String],
        how: &str,
        body: &Value,
        within: Duration,
    ) -> Result<Self> {
        let deadline = Instant::now() + within;
        for base in bases.iter().cycle() {
            let request = http()
                .post(format!("{base}/api/v1/{how}"))
                .header("origin", base)
                .timeout(READ_TIMEOUT)
                .json(body);
            match request.send().await {
                Ok(response) if response.status().is_success() => {
                    return Self::from_answer(response).await;
                }
                Ok(response)
                    if !response.status().is_server_error() && response.status() != 429 =>
                {
                    bail!(
                        "{how} as {}: {} {}",
                        body["name"],
                        response.status(),
                        response.text().await?
                    );
                }
                result => {
                    ensure!(
                        Instant::now() < deadline,
                        "{how} as {}: {result:?}",
                        body["name"]
                    );
                    sleep(Duration::from_millis(50)).await;
                }
            }
        }
        bail!("the list of gateways is empty: cannot {how}")
    }

    async fn from_answer(response: reqwest::Response) -> Result<Self> {
        let cookie = response
            .headers()
            .get("set-cookie")
            .context("the response has no cookie")?;
        let token = cookie
            .to_str()?
            .split(';')
            .next()
            .and_then(|pair| pair.strip_prefix("chatterbox_session="))
            .context("the response has no cookie chatterbox_session")?
            .to_owned();
        let answer: Value = serde_json::from_slice(&response.bytes().await?)?;
        let user = answer["user"]["id"].as_u64().context("user.id")?;
        Ok(Self { user, token })
    }

    /// Sends an authenticated GET request, and returns the body.
    ///
    /// # Errors
    ///
    /// If the status is not 200.
    pub async fn get(&self, http: &reqwest::Client, url: &str) -> Result<Vec<u8>> {
        let request = http.get(url).bearer_auth(&self.token).timeout(READ_TIMEOUT);
        let response = request.send().await?;
        ensure!(response.status() == 200, "{url}: {}", response.status());
        Ok(response.bytes().await?.to_vec())
    }
}

fn credentials(name: &str, password: &str) -> Value {
    json!({"cid": Uuid::now_v7(), "name": name, "password": password, "secret": secret()})
}

/// A secret of the client, with which a retry gets the same session (`docs/protocol.md`, section
/// 1).
fn secret() -> String {
    format!("{}{}", Uuid::new_v4().simple(), Uuid::new_v4().simple())
}
