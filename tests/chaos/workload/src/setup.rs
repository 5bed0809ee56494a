//! Prepares a run: creates rooms, and lets accounts join them.

use std::time::Duration;

use anyhow::{Context as _, Result, bail, ensure};
use frames::ids::{Cid, RoomId, Slot, UserSeq};
use frames::{ClientFrame, RoomSeqs, ServerFrame};
use tokio::time::{Instant, sleep, timeout};
use tokio_tungstenite::tungstenite::Message;
use uuid::Uuid;
use wire::{Account, Socket};

use crate::limits::{CONNECT_TIMEOUT, SETUP_TIMEOUT};

/// Creates a room and returns its id.
pub(crate) async fn create_room(gateways: &[String], account: &Account, name: &str) -> Result<u64> {
    let cid = Cid(Uuid::now_v7());
    let frame = ClientFrame::Create {
        cid,
        name: name.to_owned(),
        private: false,
    };
    let done = request(gateways, account, cid, &frame).await;
    done.with_context(|| format!("create the room {name}"))
}

pub(crate) async fn join(gateways: &[String], account: &Account, room: u64) -> Result<()> {
    let cid = Cid(Uuid::now_v7());
    let frame = ClientFrame::Join {
        cid,
        room: RoomId(room),
    };
    let done = request(gateways, account, cid, &frame).await;
    done.with_context(|| format!("join room {room}"))?;
    Ok(())
}

/// Repeats a request on new connections until it succeeds, and returns the room that the answer
/// names.
async fn request(
    gateways: &[String],
    account: &Account,
    cid: Cid,
    frame: &ClientFrame,
) -> Result<u64> {
    let deadline = Instant::now() + SETUP_TIMEOUT;
    for gateway in gateways.iter().cycle() {
        let result = timeout(CONNECT_TIMEOUT, attempt(gateway, account, cid, frame)).await;
        match result {
            Ok(Ok(Some(room))) => return Ok(room),
            Ok(Ok(None)) => bail!("refused for good: {frame:?}"),
            other => ensure!(Instant::now() < deadline, "{other:?}"),
        }
        sleep(Duration::from_millis(50)).await;
    }
    bail!("the list of gateways is empty")
}

/// The room that `done` names, or `None` if the request was refused for good.
pub(crate) async fn attempt(
    gateway: &str,
    account: &Account,
    cid: Cid,
    frame: &ClientFrame,
) -> Result<Option<u64>> {
    let mut socket = Socket::open(gateway, account).await?;
    let start = ClientFrame::Start {
        user_seq: UserSeq(0),
        min_slot: Slot(0),
        rooms: RoomSeqs::default(),
        focus: None,
        changes: false,
        changes_since: None,
        lazy: false,
    };
    socket.write(encode(&start)?).await?;
    loop {
        match serde_json::from_str(&socket.next().await?)? {
            ServerFrame::Ready { .. } => socket.write(encode(frame)?).await?,
            ServerFrame::Done {
                cid: done, room, ..
            } if done == cid => return Ok(Some(room.0)),
            ServerFrame::Err {
                reference,
                temporary,
                message,
                ..
            } if reference == Some(cid) => {
                ensure!(!temporary, "{message}");
                return Ok(None);
            }
            _ => {}
        }
    }
}

pub(crate) fn encode(frame: &ClientFrame) -> Result<Message> {
    Ok(Message::text(serde_json::to_string(frame)?))
}
