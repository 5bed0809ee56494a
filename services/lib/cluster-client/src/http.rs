//! HTTP requests and sockets to gateways.

use std::net::IpAddr;
use std::time::Duration;

use anyhow::Context as _;
use reqwest::header::{AUTHORIZATION, HeaderValue, SEC_WEBSOCKET_PROTOCOL};
use reqwest::tls::TlsInfo;
use reqwest::{Client, ClientBuilder, Url};
use tokio::net::TcpStream;
use tokio_tungstenite::tungstenite::client::IntoClientRequest as _;
use tokio_tungstenite::{MaybeTlsStream, WebSocketStream, connect_async};

pub type Socket = WebSocketStream<MaybeTlsStream<TcpStream>>;

const SUBPROTOCOL: HeaderValue = HeaderValue::from_static("chatterbox.v1.json");

/// Timeout for a readiness check.
const READY_TIMEOUT: Duration = Duration::from_secs(1);

/// A client for requests to `url`. Requests to this machine bypass the proxy of the environment,
/// which would connect to its own `127.0.0.1`. For other addresses `http_proxy`, `https_proxy` and
/// `no_proxy` apply.
pub fn client(url: &str) -> ClientBuilder {
    let client = Client::builder();
    match is_this_machine(url) {
        true => client.no_proxy(),
        false => client,
    }
}

/// Like [`client`], but accepts any certificate, because processes are probed by addresses that
/// their certificates do not contain. Not for requests with secrets.
pub fn probe(url: &str) -> ClientBuilder {
    client(url)
        .danger_accept_invalid_certs(true)
        .tls_built_in_root_certs(false)
}

/// Opens a socket to the gateway at `url`, as the owner of `token`.
pub async fn open_socket(url: &str, token: &str) -> anyhow::Result<Socket> {
    let mut request = (url.replacen("http", "ws", 1) + "/ws").into_client_request()?;
    let headers = request.headers_mut();
    headers.insert(AUTHORIZATION, format!("Bearer {token}").parse()?);
    headers.insert(SEC_WEBSOCKET_PROTOCOL, SUBPROTOCOL);
    let (socket, _) = connect_async(request)
        .await
        .context("cannot open a WebSocket")?;
    Ok(socket)
}

/// Whether the gateway at `url` is ready for users.
pub async fn is_ready(url: &str) -> bool {
    readiness(url).await.is_ready
}

#[derive(Debug, Default)]
pub struct Readiness {
    pub is_ready: bool,
    /// Why it is not ready, if it responds.
    pub reason: Option<String>,
    /// Why users cannot send through it.
    pub cannot_send: Option<String>,
    /// Days until the public certificate expires, negative after that; `None` without HTTPS.
    pub certificate_days: Option<i64>,
}

/// The body of the response to `/health/ready`.
#[derive(Default, serde::Deserialize)]
struct Health {
    reason: Option<String>,
    cannot_send: Option<String>,
}

pub(crate) async fn readiness(url: &str) -> Readiness {
    let Ok(client) = probe(url).timeout(READY_TIMEOUT).tls_info(true).build() else {
        return Readiness::default();
    };
    let Ok(answer) = client.get(format!("{url}/health/ready")).send().await else {
        return Readiness::default();
    };
    let info = answer.extensions().get::<TlsInfo>();
    let certificate = info.and_then(TlsInfo::peer_certificate);
    let certificate_days = certificate.and_then(tls::certificate_days_left);
    let is_ready = answer.status().is_success();
    let health: Health = answer.json().await.unwrap_or_default();
    Readiness {
        is_ready,
        reason: health.reason,
        cannot_send: health.cannot_send,
        certificate_days,
    }
}

fn is_this_machine(url: &str) -> bool {
    let Ok(url) = Url::parse(url) else {
        return false;
    };
    let host = url.host_str().unwrap_or_default().trim_end_matches('.');
    let address = host.trim_start_matches('[').trim_end_matches(']');
    match address.parse::<IpAddr>() {
        Ok(address) => address.to_canonical().is_loopback() || address.is_unspecified(),
        Err(_) => host == "localhost" || host.ends_with(".localhost"),
    }
}

#[cfg(test)]
mod tests {
    use super::is_this_machine;

    #[test]
    fn recognises_this_machine() {
        for url in [
            "http://localhost:1050",
            "http://LOCALHOST.:1050/health/ready",
            "https://chat.localhost",
            "http://127.0.0.1:1050",
            "http://127.8.9.1",
            "http://0.0.0.0:1050",
            "http://[::1]:1050",
            "http://[::ffff:127.0.0.1]:1050",
        ] {
            assert!(is_this_machine(url), "{url}");
        }
        for url in [
            "https://chat.example.org",
            "http://localhost.example.org",
            "http://10.0.0.1:1050",
            "http://[fd00::1]",
            "nonsense",
        ] {
            assert!(!is_this_machine(url), "{url}");
        }
    }
}
