//! A mail server on loopback that hands every mail to the test.
//!
//! It greylists the recipient `greylisted@example.org`: the first mail to it that has a link to stop
//! such mails is refused with 451, and the test receives it all the same. It offers no TLS, and
//! refuses every password with a reply that quotes it.

use std::collections::BTreeMap;
use std::sync::Arc;

use anyhow::{Context as _, Result};
use serde_json::json;
use tokio::io::{AsyncBufReadExt as _, AsyncWriteExt as _, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{Mutex, OwnedMutexGuard, mpsc};
use tokio::time::timeout;

use super::chat::Chat;
use super::user::User;
use super::wait::TIMEOUT;

/// More mails than any test leaves unread.
const WAITING_MAX: usize = 64;

/// Runs until the runtime of the test ends.
pub(crate) struct MailServer {
    /// `smtp://127.0.0.1:port`.
    pub(crate) url: String,
    /// The recipient of the envelope, and the undecoded mail.
    mails: mpsc::Receiver<(String, String)>,
    /// Whether the greylisted recipient has had its refusal.
    has_refused: Arc<Mutex<bool>>,
}

#[derive(Debug)]
pub(crate) struct Mail {
    /// The recipient of the envelope.
    pub(crate) recipient: String,
    /// Decoded, with `\n` at the end of a line.
    pub(crate) body: String,
    /// One header per line.
    headers: String,
}

impl MailServer {
    pub(crate) async fn start() -> Result<Self> {
        let listener = TcpListener::bind("127.0.0.1:0").await?;
        let url = format!("smtp://{}", listener.local_addr()?);
        let (sender, mails) = mpsc::channel(WAITING_MAX);
        let has_refused = Arc::new(Mutex::new(false));
        let shared = Arc::clone(&has_refused);
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                tokio::spawn(serve(stream, sender.clone(), Arc::clone(&shared)));
            }
        });
        Ok(Self {
            url,
            mails,
            has_refused,
        })
    }

    /// Delays the answer to a mail for the greylisted recipient until the guard is dropped.
    pub(crate) async fn delay_refusal(&self) -> OwnedMutexGuard<bool> {
        Arc::clone(&self.has_refused).lock_owned().await
    }

    /// The settings of a gateway that sends to this server.
    pub(crate) fn settings(&self) -> [(&'static str, &str); 2] {
        [
            ("CHATTERBOX_GATEWAY_SMTP_URL", &self.url),
            ("CHATTERBOX_GATEWAY_MAIL_FROM", "Chat <chat@example.org>"),
        ]
    }

    /// Creates a member with the confirmed address `NAME@example.org`.
    pub(crate) async fn member(&mut self, chat: &Chat, name: &str) -> Result<User> {
        let user = chat.member(name).await?;
        let address = json!({"email": format!("{name}@example.org")});
        user.expect(204, "PUT me/email", address).await?;
        let link = chat.local_url(self.next().await?.link()?);
        let confirmed = chat.gateway.http.post(link).send().await?;
        assert_eq!(confirmed.status(), 200);
        Ok(user)
    }

    /// Takes one mail for each of these names, in any order, and fails on any other mail.
    pub(crate) async fn expect<const N: usize>(&mut self, names: [&str; N]) -> Result<[Mail; N]> {
        let mut mails = BTreeMap::new();
        while mails.len() < N {
            let mail = self.next().await?;
            let is_recipient = |name: &&str| mail.recipient == format!("{name}@example.org");
            let index = names.iter().position(is_recipient);
            let index = index.with_context(|| format!("an unexpected mail: {mail:?}"))?;
            let earlier = mails.insert(index, mail);
            assert!(earlier.is_none(), "a second mail after {earlier:?}");
        }
        let mails: Vec<Mail> = mails.into_values().collect();
        mails.try_into().ok().context("a mail for each name")
    }

    pub(crate) async fn next(&mut self) -> Result<Mail> {
        let mail = timeout(TIMEOUT, self.mails.recv()).await;
        let (recipient, text) = mail.ok().flatten().context("no mail has arrived")?;
        let (headers, body) = text.split_once("\n\n").context("a body")?;
        let mut mail = Mail {
            recipient,
            body: body.to_owned(),
            headers: headers.replace("\n ", " "),
        };
        if mail.header("Content-Transfer-Encoding") == "quoted-printable" {
            mail.body = decode_quoted_printable(body)?;
        }
        Ok(mail)
    }
}

impl Mail {
    /// Empty if the mail has no such header.
    pub(crate) fn header(&self, name: &str) -> &str {
        let mut lines = self.headers.lines();
        let value = lines.find_map(|line| line.strip_prefix(name)?.strip_prefix(':'));
        value.unwrap_or_default().trim()
    }

    /// The last link in the body.
    pub(crate) fn link(&self) -> Result<&str> {
        let mut words = self.body.split_whitespace();
        words
            .rfind(|word| word.starts_with("http"))
            .context("a link")
    }
}

async fn serve(
    stream: TcpStream,
    mails: mpsc::Sender<(String, String)>,
    has_refused: Arc<Mutex<bool>>,
) -> Result<()> {
    let (reader, mut writer) = stream.into_split();
    let mut lines = BufReader::new(reader).lines();
    let mut recipient = String::new();
    writer.write_all(b"220 test\r\n").await?;
    while let Some(command) = lines.next_line().await? {
        if let Some(address) = command.strip_prefix("RCPT TO:") {
            address.trim_matches(['<', '>']).clone_into(&mut recipient);
        } else if command.starts_with("EHLO") {
            writer.write_all(b"250-test\r\n250 AUTH PLAIN\r\n").await?;
            continue;
        } else if command.starts_with("AUTH") {
            let refusal = format!("535 rejected: {command}\r\n");
            writer.write_all(refusal.as_bytes()).await?;
            continue;
        } else if command == "DATA" {
            writer.write_all(b"354 continue\r\n").await?;
            let mut text = String::new();
            while let Some(line) = lines.next_line().await?.filter(|line| line != ".") {
                // The client doubles a dot at the beginning of a line.
                text.push_str(line.strip_prefix('.').unwrap_or(&line));
                text.push('\n');
            }
            let is_greylisted =
                recipient == "greylisted@example.org" && text.contains("List-Unsubscribe");
            mails.send((recipient.clone(), text)).await?;
            if is_greylisted && !std::mem::replace(&mut *has_refused.lock().await, true) {
                writer.write_all(b"451 try again later\r\n").await?;
                continue;
            }
        } else if command == "QUIT" {
            return Ok(writer.write_all(b"221 bye\r\n").await?);
        }
        writer.write_all(b"250 ok\r\n").await?;
    }
    Ok(())
}

fn decode_quoted_printable(text: &str) -> Result<String> {
    let text = text.replace("=\n", "");
    let mut parts = text.split('=');
    let mut bytes = parts.next().unwrap_or_default().as_bytes().to_vec();
    for part in parts {
        let (digits, rest) = part.split_at_checked(2).context("two digits after =")?;
        bytes.push(u8::from_str_radix(digits, 16)?);
        bytes.extend_from_slice(rest.as_bytes());
    }
    Ok(String::from_utf8(bytes)?)
}
