//! WebSocket connections of users, as browsers open them.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

use anyhow::{Context, Result, anyhow, bail, ensure};
use serde::Deserialize;
use tokio::sync::{mpsc, oneshot, watch};
use tokio::time::{MissedTickBehavior, interval, sleep, timeout};
use tokio_tungstenite::tungstenite::{Message, Utf8Bytes};
use uuid::Uuid;
use wire::{Account, Socket};

use crate::board::Board;
use crate::limits::{COMMIT_TIMEOUT, PING_EVERY, RETRY, SOCKET_QUEUE_MAX};

/// Where the page connects while its cluster panel is closed.
const PAGE_SOCKET: &str = "/ws?cluster=changes&markers=wait";

/// An open socket, served by a task of its own.
#[derive(Debug)]
pub struct Connection {
    frames: mpsc::Sender<String>,
    inbox: Arc<Inbox>,
    /// The room into which [`Connection::send`] writes.
    pub(super) room: u64,
}

/// What the task of a socket passes to its owner.
#[derive(Debug, Default)]
struct Inbox {
    /// A request gets the room of its answer, or `None` after a temporary error.
    waiting: Mutex<BTreeMap<Uuid, oneshot::Sender<Option<u64>>>>,
    /// Frames other than the answers to pings.
    received: AtomicU64,
    /// The latest `ev` frame, while the owner follows the events.
    latest: watch::Sender<Utf8Bytes>,
    /// Why the socket was closed.
    failure: OnceLock<String>,
}

/// The fields that associate an answer with its request.
#[derive(Deserialize)]
struct Answer {
    cid: Option<Uuid>,
    #[serde(rename = "ref")]
    reference: Option<Uuid>,
    #[serde(default)]
    room: u64,
    #[serde(default)]
    temporary: bool,
    #[serde(default)]
    message: String,
}

impl Connection {
    /// Opens a socket for the account and waits until the room is live. Later messages are reported
    /// to the board.
    pub async fn open(
        base: &str,
        account: &Account,
        room: u64,
        board: Option<Arc<Board>>,
    ) -> Result<Self> {
        let mut socket = Socket::open_at(base, PAGE_SOCKET, account).await?;
        let start = format!(
            r#"{{"t":"start","useq":0,"min_slot":0,"rooms":{{}},"changes":true,"lazy":true,"focus":{room}}}"#
        );
        socket.write(Message::text(start)).await?;
        // Waits for `live` instead of `ready`: messages sent before it may be replayed or left out
        // as a gap.
        let live = format!(r#"{{"t":"live","room":{room},"#);
        let room_is_live = async {
            while !socket.next_shared().await?.starts_with(&live) {}
            anyhow::Ok(())
        };
        timeout(COMMIT_TIMEOUT, room_is_live)
            .await
            .context("the room was not live in time")??;
        let (frames, outgoing) = mpsc::channel(SOCKET_QUEUE_MAX);
        let inbox = Arc::new(Inbox::default());
        let filled = Arc::clone(&inbox);
        tokio::spawn(async move {
            if let Err(error) = serve(socket, outgoing, &filled, board).await {
                drop(filled.failure.set(format!("{error:#}")));
            }
            // Closes the channels, which wakes the waiting requests with an error.
            filled.waiting().clear();
        });
        Ok(Self {
            frames,
            inbox,
            room,
        })
    }

    /// Sends a message repeatedly until it is acknowledged.
    pub async fn send(&self, body: &str) -> Result<()> {
        // The text contains no characters that JSON would escape.
        let room = self.room;
        let fields = format!(r#""t":"send","room":{room},"body":"{body}""#);
        self.request(&fields).await.map(drop)
    }

    /// Sends a frame with these fields and a `cid` until it succeeds. Returns the room of the answer.
    pub(super) async fn request(&self, fields: &str) -> Result<u64> {
        let cid = Uuid::now_v7();
        let frame = format!(r#"{{{fields},"cid":"{cid}"}}"#);
        loop {
            let (answer, answered) = oneshot::channel();
            self.inbox.waiting().insert(cid, answer);
            let sent = self.frames.send(frame.clone()).await;
            sent.map_err(|_| self.closed())?;
            if let Some(room) = answered.await.map_err(|_| self.closed())? {
                return Ok(room);
            }
            sleep(RETRY).await;
        }
    }

    /// Follows the `ev` frames from now on.
    pub(super) fn latest(&self) -> watch::Receiver<Utf8Bytes> {
        self.inbox.latest.subscribe()
    }

    /// Moves the read marker to the event in this frame.
    pub(super) async fn mark_read(&self, frame: &str) -> Result<()> {
        let frame: serde_json::Value = serde_json::from_str(frame)?;
        let (room, seq) = (&frame["room"], &frame["ev"]["seq"]);
        let fields = format!(r#""t":"read","room":{room},"seq":{seq}"#);
        self.request(&fields).await.map(drop)
    }

    /// The frames so far, without the answers to pings. Fails if the socket is closed.
    pub(super) fn received(&self) -> Result<u64> {
        ensure!(!self.frames.is_closed(), self.closed());
        Ok(self.inbox.received.load(Ordering::Relaxed))
    }

    fn closed(&self) -> anyhow::Error {
        let reason = self.inbox.failure.get().map_or("", String::as_str);
        anyhow!("the socket is closed: {reason}")
    }
}

impl Inbox {
    fn waiting(&self) -> MutexGuard<'_, BTreeMap<Uuid, oneshot::Sender<Option<u64>>>> {
        self.waiting.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Serves a socket until its owner is dropped or an error occurs.
async fn serve(
    mut socket: Socket,
    mut outgoing: mpsc::Receiver<String>,
    inbox: &Inbox,
    board: Option<Arc<Board>>,
) -> Result<()> {
    let mut pings = interval(PING_EVERY);
    pings.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        tokio::select! {
            text = socket.next_shared() => handle(text?, inbox, board.as_deref())?,
            frame = outgoing.recv() => match frame {
                Some(frame) => socket.write(Message::text(frame)).await?,
                None => return Ok(()),
            },
            _ = pings.tick() => socket.write(Message::text(r#"{"t":"ping","n":1}"#)).await?,
        }
    }
}

fn handle(text: Utf8Bytes, inbox: &Inbox, board: Option<&Board>) -> Result<()> {
    if text.starts_with(r#"{"t":"pong""#) {
        return Ok(());
    }
    inbox.received.fetch_add(1, Ordering::Relaxed);
    if text.starts_with(r#"{"t":"ev""#) {
        if let Some(board) = board {
            board.receive(text.as_bytes());
        }
        // An error means that nobody follows the events.
        drop(inbox.latest.send(text));
        return Ok(());
    }
    if text.starts_with(r#"{"t":"lag""#) {
        bail!("the gateway reported that this socket is too slow");
    }
    let succeeded = text.starts_with(r#"{"t":"ack""#) || text.starts_with(r#"{"t":"done""#);
    if succeeded || text.starts_with(r#"{"t":"err""#) {
        let answer: Answer = serde_json::from_str(&text)?;
        ensure!(succeeded || answer.temporary, "{}", answer.message);
        let cid = answer
            .cid
            .or(answer.reference)
            .context("an answer without a reference")?;
        if let Some(waiter) = inbox.waiting().remove(&cid) {
            // The measurement may have ended before the answer.
            let _ = waiter.send(succeeded.then_some(answer.room));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counts_every_frame_but_heartbeats() {
        let inbox = Inbox::default();
        for frame in [
            r#"{"t":"pong","n":1,"head_slot":7}"#,
            r#"{"t":"cluster","quorum":true}"#,
            r#"{"t":"of a later version"}"#,
        ] {
            handle(frame.into(), &inbox, None).unwrap();
        }
        assert_eq!(inbox.received.into_inner(), 2);
    }
}
