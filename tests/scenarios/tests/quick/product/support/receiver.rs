//! An HTTP server on loopback that hands each request to the test, which chooses the response.

use std::net::TcpListener as StdListener;

use anyhow::{Context as _, Result};
use axum::Router;
use axum::body::Bytes;
use axum::extract::State;
use axum::http::{HeaderMap, HeaderName, HeaderValue, StatusCode, Uri};
use axum::response::{IntoResponse as _, Response};
use axum::routing::post;
use tokio::net::TcpListener;
use tokio::sync::{mpsc, oneshot};
use tokio::time::timeout;

use super::wait::TIMEOUT;

/// More requests than any test leaves unread.
const WAITING_MAX: usize = 64;

/// Runs until the runtime of the test ends.
pub(crate) struct Receiver {
    /// `http://127.0.0.1:port`.
    pub(crate) url: String,
    requests: mpsc::Receiver<Request>,
}

/// A POST request. It stays unanswered while the test keeps it; dropping it responds with an empty 200.
pub(crate) struct Request {
    /// With the query.
    pub(crate) path: String,
    pub(crate) body: Bytes,
    headers: HeaderMap,
    response: oneshot::Sender<Response>,
}

impl Receiver {
    pub(crate) async fn start() -> Result<Self> {
        let listener = TcpListener::bind("127.0.0.1:0").await?;
        let url = format!("http://{}", listener.local_addr()?);
        let (sender, requests) = mpsc::channel(WAITING_MAX);
        let router = Router::new().fallback(post(receive)).with_state(sender);
        tokio::spawn(axum::serve(listener, router).into_future());
        Ok(Self { url, requests })
    }

    pub(crate) async fn next(&mut self) -> Result<Request> {
        let request = timeout(TIMEOUT, self.requests.recv()).await;
        request.ok().flatten().context("no request has arrived")
    }

    /// Whether the test has taken all requests that have arrived.
    pub(crate) fn is_empty(&self) -> bool {
        self.requests.is_empty()
    }
}

async fn receive(
    State(requests): State<mpsc::Sender<Request>>,
    uri: Uri,
    headers: HeaderMap,
    body: Bytes,
) -> Response {
    let (response, chosen) = oneshot::channel();
    let request = Request {
        path: uri.to_string(),
        body,
        headers,
        response,
    };
    // An error means that the test has ended.
    let _ = requests.send(request).await;
    chosen.await.unwrap_or_default()
}

impl Request {
    /// Empty if the request has no such header.
    pub(crate) fn header(&self, name: &str) -> &str {
        let value = self.headers.get(name).and_then(|value| value.to_str().ok());
        value.unwrap_or_default()
    }

    /// Whether the gateway has hung up, so that it cannot know of the request's success.
    #[allow(
        dead_code,
        reason = "only the cluster tier, which shares this file, kills senders"
    )]
    pub(crate) fn is_abandoned(&self) -> bool {
        self.response.is_closed()
    }

    pub(crate) fn respond(
        self,
        status: u16,
        headers: &[(&'static str, &'static str)],
        body: &str,
    ) -> Result<()> {
        let mut response = (StatusCode::from_u16(status)?, body.to_owned()).into_response();
        for (name, value) in headers {
            let (name, value) = (
                HeaderName::from_static(name),
                HeaderValue::from_static(value),
            );
            response.headers_mut().insert(name, value);
        }
        // An error means that the gateway has stopped waiting, which the test then notices.
        let _ = self.response.send(response);
        Ok(())
    }
}

/// Addresses that the gateway must refuse to send to. They lead to ports of the test, so a gateway
/// that accepts one still reaches nothing else.
pub(crate) struct ForbiddenUrls {
    pub(crate) urls: [String; 4],
    _ports: [StdListener; 2],
}

impl ForbiddenUrls {
    pub(crate) fn new() -> Result<Self> {
        // The setting `outgoing_networks` allows the first address only.
        let allowed = StdListener::bind("127.0.0.1:0")?;
        let internal = StdListener::bind("127.0.0.2:0")?;
        let urls = [
            format!("https://{}/", internal.local_addr()?),
            format!("http://{}/", internal.local_addr()?),
            format!("ftp://{}/", allowed.local_addr()?),
            "x".to_owned(),
        ];
        let _ports = [allowed, internal];
        Ok(Self { urls, _ports })
    }
}
