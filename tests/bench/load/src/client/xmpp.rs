//! The part of XMPP that a member of a group chat needs, over plain TCP.
//!
//! It searches the stream for a few marks instead of parsing XML, so that the generator costs as little
//! per delivery as it does for Chatterbox.

use std::sync::Arc;

use anyhow::{Context as _, Result, ensure};
use base64::prelude::{BASE64_STANDARD, Engine as _};
use memchr::memmem;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::task::JoinSet;
use tokio::time::timeout;

use crate::board::Board;
use crate::limits::CHAT_TIMEOUT;

/// The domain of the accounts.
pub const XMPP_HOST: &str = "localhost";
/// The domain of the rooms.
pub const XMPP_ROOMS: &str = "rooms.localhost";

const PASSWORD: &str = "benchmark";
const MUC: &str = "http://jabber.org/protocol/muc";
const READ_BYTES: usize = 16 * 1024;
const BODY: (&[u8], &[u8]) = (b"<body>", b"</body>");

#[derive(Debug)]
struct Stream {
    /// A task takes it when the client begins to listen.
    reader: Option<OwnedReadHalf>,
    writer: OwnedWriteHalf,
}

impl Stream {
    async fn open(port: u16) -> Result<Self> {
        let socket = TcpStream::connect(("127.0.0.1", port)).await?;
        socket.set_nodelay(true)?;
        let (reader, writer) = socket.into_split();
        let reader = Some(reader);
        let mut stream = Self { reader, writer };
        stream.begin().await?;
        Ok(stream)
    }

    async fn begin(&mut self) -> Result<()> {
        let header = format!(
            "<stream:stream xmlns='jabber:client' xmlns:stream='http://etherx.jabber.org/streams' \
             version='1.0' to='{XMPP_HOST}'>"
        );
        self.request(&header, "</stream:features>").await
    }

    /// Writes a request, and reads until the response contains `mark`.
    async fn request(&mut self, request: &str, mark: &str) -> Result<()> {
        self.writer.write_all(request.as_bytes()).await?;
        let reader = self.reader.as_mut().context("the client listens already")?;
        let mut response = Vec::new();
        loop {
            response.reserve(READ_BYTES);
            let read = timeout(CHAT_TIMEOUT, reader.read_buf(&mut response)).await;
            let read = read.with_context(|| format!("no response to {request}"))??;
            if is_complete(&response, mark)? {
                return Ok(());
            }
            ensure!(read > 0, "the server closed the connection after {request}");
        }
    }

    /// `attributes` may name a receiver other than the user's account.
    async fn set(&mut self, attributes: &str, content: &str) -> Result<()> {
        let request = format!("<iq id='set' type='set' {attributes}>{content}</iq>");
        self.request(&request, "id='set'").await
    }
}

/// Whether the response contains `mark`. Fails if it is an error.
fn is_complete(response: &[u8], mark: &str) -> Result<bool> {
    let text = String::from_utf8_lossy(response).replace('"', "'");
    let errors = ["type='error'", "<failure", "<stream:error"];
    ensure!(
        !errors.iter().any(|error| text.contains(error)),
        "refused: {text}"
    );
    Ok(text.contains(mark) && text.ends_with('>'))
}

pub(super) async fn register(port: u16, name: &str) -> Result<()> {
    let account = format!(
        "<query xmlns='jabber:iq:register'><username>{name}</username>\
         <password>{PASSWORD}</password></query>"
    );
    let mut stream = Stream::open(port).await?;
    stream.set(&format!("to='{XMPP_HOST}'"), &account).await
}

#[derive(Debug)]
pub struct Xmpp {
    stream: Stream,
    name: String,
    room: String,
    board: Arc<Board>,
    /// Dropping the set ends the task.
    listening: JoinSet<()>,
}

impl Xmpp {
    pub(super) async fn connect(port: u16, name: &str, board: Arc<Board>) -> Result<Self> {
        let mut stream = Stream::open(port).await?;
        let credentials = BASE64_STANDARD.encode(format!("\0{name}\0{PASSWORD}"));
        let auth = format!(
            "<auth mechanism='PLAIN' xmlns='urn:ietf:params:xml:ns:xmpp-sasl'>{credentials}</auth>"
        );
        stream.request(&auth, "<success").await?;
        stream.begin().await?;
        stream
            .set("", "<bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'/>")
            .await?;
        stream.writer.write_all(b"<presence/>").await?;
        Ok(Self {
            stream,
            name: name.to_owned(),
            room: String::new(),
            board,
            listening: JoinSet::new(),
        })
    }

    pub(super) async fn create(&mut self, name: &str) -> Result<String> {
        let room = format!("{name}@{XMPP_ROOMS}");
        self.join(&room).await?;
        // By default a room sends the presence of each member to each other one.
        let settings = format!(
            "<query xmlns='{MUC}#owner'><x type='submit' xmlns='jabber:x:data'>\
             <field var='FORM_TYPE'><value>{MUC}#roomconfig</value></field>\
             <field var='muc#roomconfig_presencebroadcast'><value>moderator</value></field>\
             </x></query>"
        );
        self.stream.set(&format!("to='{room}'"), &settings).await?;
        Ok(room)
    }

    pub(super) async fn join(&mut self, room: &str) -> Result<()> {
        room.clone_into(&mut self.room);
        let name = &self.name;
        let presence = format!(
            "<presence to='{room}/{name}'><x xmlns='{MUC}'><history maxchars='0'/></x></presence>"
        );
        // This status marks the user's own presence, which completes the join.
        self.stream.request(&presence, "code='110'").await
    }

    pub(super) fn listen(&mut self) -> Result<()> {
        let mut reader = self
            .stream
            .reader
            .take()
            .context("the client listens already")?;
        let board = Arc::clone(&self.board);
        self.listening.spawn(async move {
            let mut bytes = Vec::with_capacity(READ_BYTES);
            while let Ok(1..) = reader.read_buf(&mut bytes).await {
                take_bodies(&mut bytes, |body| board.receive(body));
            }
        });
        Ok(())
    }

    /// XMPP has no acknowledgement other than the sender's own copy of the message.
    pub(super) async fn send(&mut self, text: &str) -> Result<()> {
        let room = &self.room;
        let message =
            format!("<message type='groupchat' to='{room}'><body>{text}</body></message>");
        Ok(self.stream.writer.write_all(message.as_bytes()).await?)
    }
}

/// Passes on the text of each complete message, and keeps only what may belong to the next one.
fn take_bodies(bytes: &mut Vec<u8>, mut receive: impl FnMut(&[u8])) {
    let mut rest = &bytes[..];
    let kept = loop {
        let Some(start) = memmem::find(rest, BODY.0) else {
            break rest.len().min(BODY.0.len() - 1);
        };
        let body = &rest[start + BODY.0.len()..];
        let Some(length) = memmem::find(body, BODY.1) else {
            break rest.len() - start;
        };
        receive(&body[..length]);
        rest = &body[length + BODY.1.len()..];
    };
    bytes.drain(..bytes.len() - kept);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn finds_each_text_once_wherever_the_stream_is_cut() {
        let stream = "<presence affiliation='none'/><message><body>n=1 a</body></message> \
                      <message id='x'><body>n=22 b</body></message>";
        for size in 1..=stream.len() {
            let (mut bytes, mut bodies) = (Vec::new(), Vec::new());
            for read in stream.as_bytes().chunks(size) {
                bytes.extend(read);
                take_bodies(&mut bytes, |body| bodies.push(body.to_vec()));
            }
            assert_eq!(bodies, [&b"n=1 a"[..], b"n=22 b"], "reads of {size} bytes");
            assert!(bytes.len() < BODY.0.len());
        }
    }

    #[test]
    fn tells_results_from_errors_and_from_parts() {
        let complete = |response: &str| is_complete(response.as_bytes(), "id='set'").ok();
        assert_eq!(complete(r#"<iq id="set" type="result"/>"#), Some(true));
        assert_eq!(complete("<iq id='set' ty"), Some(false));
        assert_eq!(complete("<presence/>"), Some(false));
        assert_eq!(complete("<iq id='set' type='error'>"), None);
    }
}
