//! Accounts and WebSockets for all tests that need a client.

use std::sync::LazyLock;
use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use futures_util::{SinkExt as _, StreamExt as _};
use serde_json::{Value, json};
use tokio::net::TcpStream;
use tokio::time::{Instant, sleep, timeout};
use tokio_tungstenite::tungstenite::client::IntoClientRequest as _;
use tokio_tungstenite::tungstenite::http::HeaderValue;
use tokio_tungstenite::tungstenite::protocol::WebSocketConfig;
use tokio_tungstenite::tungstenite::{Message, Utf8Bytes};
use tokio_tungstenite::{MaybeTlsStream, WebSocketStream, connect_async_with_config};
use uuid::Uuid;

/// For the whole answer to a request.
pub const READ_TIMEOUT: Duration = Duration::from_secs(5);
const WRITE_TIMEOUT: Duration = Duration::from_secs(5);

/// An account with a signed-in session.
#[derive(Clone, Debug)]
pub struct Account {
    /// The id of the account.
    pub user: u64,
    /// The token of the session.
    pub token: String,
}

/// Shared, because every new client parses the system's root certificates. It keeps no connections,
/// which would belong to the runtime of one test.
fn http_client() -> Result<&'static reqwest::Client> {
    static CLIENT: LazyLock<reqwest::Result<reqwest::Client>> =
        LazyLock::new(|| reqwest::Client::builder().pool_max_idle_per_host(0).build());
    Ok(CLIENT.as_ref()?)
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
            let request = http_client()?
                .post(format!("{base}/api/v1/{how}"))
                .header("origin", base)
                .header("content-type", "application/json")
                .timeout(READ_TIMEOUT)
                .body(body.to_string());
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
        let request = http
            .get(url)
            .header("authorization", format!("Bearer {}", self.token))
            .timeout(READ_TIMEOUT);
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

/// The read buffer is cleared before each read. At its default of 128 KiB, that is a third of the load
/// generator's work.
fn socket_config() -> WebSocketConfig {
    WebSocketConfig::default().read_buffer_size(16 * 1024)
}

#[derive(Debug)]
pub struct Socket {
    stream: WebSocketStream<MaybeTlsStream<TcpStream>>,
}

impl Socket {
    /// Connects to the gateway `base`, without sending `start`.
    ///
    /// # Errors
    ///
    /// If the gateway refuses or cannot be reached.
    pub async fn open(base: &str, account: &Account) -> Result<Self> {
        Self::open_at(base, "/ws?markers=wait", account).await
    }

    /// As [`Socket::open`], with a path that may have a query.
    ///
    /// # Errors
    ///
    /// As [`Socket::open`].
    pub async fn open_at(base: &str, path: &str, account: &Account) -> Result<Self> {
        let url = format!("{}{path}", base.replacen("http", "ws", 1));
        let mut request = url.into_client_request()?;
        let headers = request.headers_mut();
        let bearer = format!("Bearer {}", account.token);
        headers.insert("authorization", HeaderValue::from_str(&bearer)?);
        headers.insert(
            "sec-websocket-protocol",
            HeaderValue::from_static("chatterbox.v1.json"),
        );
        // On the heap: the handshake has 16 KiB, which the future of every caller would contain.
        let handshake = connect_async_with_config(request, Some(socket_config()), false);
        let (stream, _) = Box::pin(handshake).await?;
        Ok(Self { stream })
    }

    /// Writes a message.
    ///
    /// # Errors
    ///
    /// If the connection is lost, or does not accept the message within 5 s.
    pub async fn write(&mut self, message: Message) -> Result<()> {
        timeout(WRITE_TIMEOUT, self.stream.send(message))
            .await
            .context("the connection accepts no data")??;
        Ok(())
    }

    /// Waits for the next text frame. Dropping the future loses no frame.
    ///
    /// # Errors
    ///
    /// If the connection is lost or closed. The error contains the close code.
    pub async fn next(&mut self) -> Result<String> {
        Ok(self.next_shared().await?.as_str().to_owned())
    }

    /// As [`Socket::next`], but without copying the text, for tests with thousands of sockets.
    ///
    /// # Errors
    ///
    /// As [`Socket::next`].
    pub async fn next_shared(&mut self) -> Result<Utf8Bytes> {
        loop {
            match self.stream.next().await {
                Some(Ok(Message::Text(text))) => return Ok(text),
                Some(Ok(Message::Close(reason))) => bail!("closed: {reason:?}"),
                Some(Ok(_)) => {}
                Some(Err(error)) => return Err(error.into()),
                None => bail!("the connection was lost"),
            }
        }
    }
}
