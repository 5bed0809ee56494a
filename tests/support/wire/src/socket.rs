//! A WebSocket to a gateway.

use std::fmt;
use std::time::Duration;

use anyhow::{Context as _, Result, bail};
use futures_util::{SinkExt as _, StreamExt as _};
use reqwest::header::HeaderMap;
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_tungstenite::tungstenite::client::IntoClientRequest as _;
use tokio_tungstenite::tungstenite::protocol::{CloseFrame, WebSocketConfig};
use tokio_tungstenite::tungstenite::{Message, Utf8Bytes};
use tokio_tungstenite::{MaybeTlsStream, WebSocketStream, connect_async_with_config};

use crate::Account;

const WRITE_TIMEOUT: Duration = Duration::from_secs(5);

pub type Stream = WebSocketStream<MaybeTlsStream<TcpStream>>;

/// The read buffer is cleared before each read. At its default of 128 KiB, that is a third of the load
/// generator's work.
fn socket_config() -> WebSocketConfig {
    WebSocketConfig::default().read_buffer_size(16 * 1024)
}

/// The error of a read after the gateway has closed the socket, with the close code and reason.
#[derive(Debug)]
pub struct Closed(pub Option<CloseFrame>);

impl fmt::Display for Closed {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "closed: {:?}", self.0)
    }
}

impl std::error::Error for Closed {}

#[derive(Debug)]
pub struct Socket {
    /// For tests that need frames other than text.
    pub stream: Stream,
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
        let mut headers = HeaderMap::new();
        headers.insert(
            "authorization",
            format!("Bearer {}", account.token).parse()?,
        );
        headers.insert("sec-websocket-protocol", "chatterbox.v1.json".parse()?);
        Self::connect(&format!("{base}{path}"), headers).await
    }

    /// Connects to an `http` or `ws` URL, and adds only these headers to the handshake.
    pub async fn connect(url: &str, headers: HeaderMap) -> Result<Self> {
        let mut request = match url.strip_prefix("http") {
            Some(rest) => format!("ws{rest}").into_client_request()?,
            None => url.into_client_request()?,
        };
        request.headers_mut().extend(headers);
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
    /// If the connection is lost, or with [`Closed`] if the gateway closes it.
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
                Some(Ok(Message::Close(reason))) => return Err(Closed(reason).into()),
                Some(Ok(_)) => {}
                Some(Err(error)) => return Err(error.into()),
                None => bail!("the connection was lost"),
            }
        }
    }
}
