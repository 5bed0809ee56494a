//! HTTP requests to a gateway.

use std::sync::LazyLock;
use std::time::Duration;

use anyhow::{Result, ensure};
use reqwest::{Client, RequestBuilder};
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};
use uuid::Uuid;

/// For the whole answer to a request.
pub const READ_TIMEOUT: Duration = Duration::from_secs(5);
/// How long [`ask`] retries.
const RETRY_TIMEOUT: Duration = Duration::from_secs(20);

/// Shared, because every new client parses the system's root certificates. It keeps no connections,
/// which would belong to the runtime of one test.
#[allow(clippy::expect_used, reason = "`Client::new` panics, too")]
pub fn http() -> &'static Client {
    static CLIENT: LazyLock<Client> = LazyLock::new(|| {
        let builder = Client::builder().no_proxy().pool_max_idle_per_host(0);
        builder.build().expect("an HTTP client")
    });
    &CLIENT
}

/// Begins an authenticated request for a path below `/api/v1` of the gateway `base`.
pub fn request(base: &str, token: &str, method: &str, path: &str) -> Result<RequestBuilder> {
    let request = http().request(method.parse()?, format!("{base}/api/v1/{path}"));
    Ok(request.bearer_auth(token))
}

/// Sends a request once. Returns the status and the body.
pub async fn exchange(request: RequestBuilder) -> Result<(u16, String)> {
    let response = request.send().await?;
    Ok((response.status().as_u16(), response.text().await?))
}

/// Sends a [`request`] under a new `cid`, and retries it on transient errors. Returns the JSON of the
/// response, or null if it has no body. Fails if the request is rejected.
pub async fn ask(
    base: &str,
    token: &str,
    method: &str,
    path: &str,
    mut body: Value,
) -> Result<Value> {
    body["cid"] = json!(Uuid::now_v7());
    let deadline = Instant::now() + RETRY_TIMEOUT;
    loop {
        match exchange(request(base, token, method, path)?.json(&body)).await? {
            (200..300, text) if text.is_empty() => return Ok(Value::Null),
            (200..300, text) => return Ok(serde_json::from_str(&text)?),
            (status, text) => ensure!(
                matches!(status, 429 | 503) && Instant::now() < deadline,
                "{method} {path}: {status} {text}"
            ),
        }
        sleep(Duration::from_millis(100)).await;
    }
}
