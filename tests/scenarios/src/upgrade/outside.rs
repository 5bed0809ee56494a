//! The servers that a gateway calls, on loopback: a program with webhooks and slash commands, a push
//! service, a site with images, an identity provider's discovery document and a mail server.

use std::io::ErrorKind;
use std::net::SocketAddr;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use testkit::http::{Request, Response, Server};
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};

/// The address of the page in links. Tests replace it by that of their gateway. Without HTTPS,
/// passkeys need a name below `localhost`.
const PUBLIC_URL: &str = "http://chat.localhost";
/// An image of one pixel, served at every path that ends with `.gif`.
pub(super) const GIF: &[u8] =
    b"GIF89a\x01\0\x01\0\x80\0\0\0\0\0\xff\xff\xff,\0\0\0\0\x01\0\x01\0\0\x02\x02D\x01\0;";
/// The setting that lets a gateway fetch link previews from these servers.
pub(super) const PREVIEW_NETWORKS: &str = "CHATTERBOX_GATEWAY_LINK_PREVIEW_NETWORKS";
/// The generator of P-256, which is a valid public key of a browser.
const BROWSER_KEY: &str =
    "BGsX0fLhLEJH-Lzm5WOkQPJ3A32BLeszoPShOUXYmMKWT-NC4v4af5uO5-tKfA-eFivOM1drMV7Oy7ZAaDe_UfU";
const WITHIN: Duration = Duration::from_secs(30);
/// How long another test may need a fixed address.
const TURN_TIMEOUT: Duration = Duration::from_secs(120);
const UNREAD_MAX: usize = 64;

/// Answers each webhook with the text "answer of PATH", and accepts each mail, until it is
/// dropped.
#[derive(Debug)]
pub struct Outside {
    http: SocketAddr,
    smtp: SocketAddr,
    server: Server,
    /// Received, but at another path than the test was waiting for.
    passed_over: Vec<Request>,
    mails: mpsc::Receiver<String>,
    _smtp_server: JoinSet<()>,
}

impl Outside {
    /// Serves HTTP at host:port. Tests that need the same port take turns.
    ///
    /// # Errors
    /// When the address is not on loopback, or stays in use.
    pub async fn at(address: &str) -> Result<Self> {
        let address: SocketAddr = address.parse()?;
        ensure!(address.ip().is_loopback(), "{address} is not on loopback");
        let deadline = Instant::now() + TURN_TIMEOUT;
        let http = loop {
            match std::net::TcpListener::bind(address) {
                Err(error) if error.kind() == ErrorKind::AddrInUse && Instant::now() < deadline => {
                    sleep(Duration::from_millis(50)).await;
                }
                bound => break bound.with_context(|| format!("listen at {address}"))?,
            }
        };
        let smtp = TcpListener::bind("127.0.0.1:0").await?;
        let addresses = (http.local_addr()?, smtp.local_addr()?);
        let server = Server::start_on(http, move |request| respond(request, addresses.0))?;
        let (mail_sender, mails) = mpsc::channel(UNREAD_MAX);
        let mut smtp_server = JoinSet::new();
        // A connection that breaks shows in the test as an email that does not arrive.
        smtp_server.spawn(async move {
            let mut connections = JoinSet::new();
            while let Ok((stream, _)) = smtp.accept().await {
                connections.spawn(serve_smtp(stream, mail_sender.clone()));
            }
        });
        Ok(Self {
            http: addresses.0,
            smtp: addresses.1,
            server,
            passed_over: Vec::new(),
            mails,
            _smtp_server: smtp_server,
        })
    }

    /// The variables with which a gateway may call these servers.
    pub fn gateway_settings(&self) -> Vec<(&'static str, String)> {
        vec![
            (
                "CHATTERBOX_GATEWAY_OUTGOING_NETWORKS",
                format!("{}/32", self.http.ip()),
            ),
            (
                "CHATTERBOX_GATEWAY_SMTP_URL",
                format!("smtp://{}", self.smtp),
            ),
            (
                "CHATTERBOX_GATEWAY_MAIL_FROM",
                "chat@chat.invalid".to_owned(),
            ),
            ("CHATTERBOX_GATEWAY_PUBLIC_URL", PUBLIC_URL.to_owned()),
        ]
    }

    pub fn url(&self, path: &str) -> String {
        format!("http://{}{path}", self.http)
    }

    /// The body of `PUT /me/push` for a browser whose notifications arrive at this path.
    pub fn subscription(&self, path: &str) -> Value {
        let keys = json!({"p256dh": BROWSER_KEY, "auth": "A".repeat(22)});
        json!({"endpoint": self.url(path), "keys": keys})
    }

    /// Waits for the next request at a path.
    ///
    /// # Errors
    /// When none arrives.
    pub async fn request(&mut self, path: &str) -> Result<Request> {
        let deadline = Instant::now() + WITHIN;
        loop {
            self.passed_over.extend(self.server.take_requests());
            if let Some(index) = self.passed_over.iter().position(|one| one.target == path) {
                return Ok(self.passed_over.remove(index));
            }
            ensure!(Instant::now() < deadline, "no request arrives at {path}");
            sleep(Duration::from_millis(10)).await;
        }
    }

    /// Waits for the next mail, and returns the path of its link.
    ///
    /// # Errors
    /// When no mail with a link arrives.
    pub async fn mailed_link(&mut self) -> Result<String> {
        let mail = timeout(WITHIN, self.mails.recv()).await.ok().flatten();
        // Quoted-printable breaks long lines with an equals sign.
        path_of_link(&mail.context("no mail arrives")?.replace("=\n", ""))
    }
}

/// The path of the first link to the page in a text.
fn path_of_link(text: &str) -> Result<String> {
    let rest = text.split_once(PUBLIC_URL).map(|(_, rest)| rest);
    let path = rest.and_then(|rest| rest.split_whitespace().next());
    Ok(path
        .with_context(|| format!("no link in {text}"))?
        .to_owned())
}

fn respond(request: &Request, address: SocketAddr) -> Response {
    let path = &request.target;
    if path.ends_with(".gif") {
        return Response::ok("image/gif", GIF);
    }
    let answer = if path == "/.well-known/openid-configuration" {
        let url = format!("http://{address}");
        json!({"issuer": url, "authorization_endpoint": url, "token_endpoint": url, "jwks_uri": url})
    } else {
        json!({"text": format!("answer of {path}")})
    };
    Response::ok("application/json", answer.to_string())
}

async fn serve_smtp(stream: TcpStream, mails: mpsc::Sender<String>) -> Result<()> {
    let (reader, mut writer) = stream.into_split();
    let mut lines = BufReader::new(reader).lines();
    writer.write_all(b"220 ready\r\n").await?;
    while let Some(command) = lines.next_line().await? {
        if command == "QUIT" {
            writer.write_all(b"221 bye\r\n").await?;
            break;
        }
        if command == "DATA" {
            writer.write_all(b"354 go on\r\n").await?;
            let mut mail = String::new();
            while let Some(line) = lines.next_line().await?.filter(|line| line != ".") {
                mail.push_str(&line);
                mail.push('\n');
            }
            mails.send(mail).await?;
        }
        writer.write_all(b"250 ok\r\n").await?;
    }
    Ok(())
}
