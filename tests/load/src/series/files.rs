//! Measures the transfer of large files, and what many small ones cost.

use std::cell::Cell as Flag;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use bytes::Bytes;
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use proto::v1::{PostMessage, command};
use serde_json::Value;
use tokio::time::{Instant, sleep};
use wire::Account;

use crate::client::{Client, Stream};
use crate::limits::SETUP_AT_ONCE;
use crate::proc::memory_kib;
use crate::record::{Cell, Record};
use crate::series::probes::{self, Disk, RoomSeqs};
use crate::system::{Chatterbox, Running};

/// Large files per direction, one after the other.
const TRANSFERS: usize = 3;
/// Between two messages beside a transfer.
const MESSAGE_PAUSE: Duration = Duration::from_millis(20);

/// Uploads and downloads files of `cell.level` bytes while other users chat.
pub async fn measure_transfers(running: &Running, cell: Cell, round: usize) -> Result<Record> {
    let chatterbox = running.chatterbox()?;
    let user = User::sign_up(chatterbox).await?;
    let chat = running.web_client(1, "chatter").await?;
    // No two chunks are equal, so each has to be stored.
    let content: Bytes = (0..cell.level / 8).flat_map(u64::to_le_bytes).collect();
    let megabytes = (content.len() * TRANSFERS) as f64 / 1e6;
    let mut record = Record::new(cell, round);
    let nothing = async {
        sleep(Duration::from_secs(2)).await;
        Ok(())
    };
    chat_during(chatterbox, &chat, &mut record, "alone", nothing).await?;

    let mut files = Vec::new();
    let uploads = async {
        for _ in 0..TRANSFERS {
            files.push(user.send(content.clone()).await?);
        }
        Ok(())
    };
    let took = chat_during(chatterbox, &chat, &mut record, "upload", uploads).await?;
    record.set("upload_mb_per_s", megabytes / took.as_secs_f64());

    let downloads = async {
        for file in files {
            user.download(file, &content).await?;
        }
        Ok(())
    };
    let took = chat_during(chatterbox, &chat, &mut record, "download", downloads).await?;
    record.set("download_mb_per_s", megabytes / took.as_secs_f64());
    Ok(record)
}

/// Sends messages until `work` ends. Records their latency and the most memory, and returns the time.
async fn chat_during(
    chatterbox: &Chatterbox,
    chat: &Client,
    record: &mut Record,
    stage: &str,
    work: impl Future<Output = Result<()>>,
) -> Result<Duration> {
    let (began, has_ended) = (Instant::now(), Flag::new(false));
    let (mut gateway_kib, mut replica_kib) = (0, 0);
    drop(chat.take_last());
    let working = async {
        work.await?;
        has_ended.set(true);
        anyhow::Ok(began.elapsed())
    };
    let chatting = async {
        while !has_ended.get() {
            chat.commit(0, 128).await?;
            sleep(MESSAGE_PAUSE).await;
            gateway_kib = memory_kib(&chatterbox.gateway_pids()).max(gateway_kib);
            for pid in chatterbox.replica_pids() {
                replica_kib = memory_kib(&[pid]).max(replica_kib);
            }
        }
        Ok(())
    };
    let (took, ()) = tokio::try_join!(working, chatting)?;
    let delivered = chat.take_last().context("the messages have readers")?;
    record.set_latencies(&format!("{stage}_"), &delivered);
    record.set(&format!("{stage}_gateway_mib"), gateway_kib as f64 / 1024.0);
    record.set(&format!("{stage}_replica_mib"), replica_kib as f64 / 1024.0);
    Ok(took)
}

/// Sends `cell.level` files of `cell.bytes` into one room, and measures what they could slow down.
pub async fn measure_many(chatterbox: &mut Chatterbox, cell: Cell) -> Result<Record> {
    let user = User::sign_up(chatterbox).await?;
    let content = Bytes::from(vec![b'x'; cell.bytes]);
    stream::iter(0..cell.level)
        .map(async |_| user.send(content.clone()).await.map(drop))
        .buffer_unordered(SETUP_AT_ONCE)
        .try_collect::<()>()
        .await?;
    let User {
        gateway,
        account,
        room,
        ..
    } = &user;
    probes::index_lag(gateway, account).await?;
    let mut record = Record::new(cell, 1);
    let sidebar = async || probes::connect(gateway, account, &RoomSeqs::new()).await;
    record.set_latencies("sidebar_", &probes::repeated(sidebar).await?);
    let url = format!("{gateway}/api/v1/rooms/{room}/files");
    record.set_latencies("list_", &probes::reads(account, &url, "events").await?);
    record.set_ms("backup_ms", probes::backup(chatterbox).await?);
    let cluster = &mut chatterbox.cluster;
    record.set_ms("restart_ms", probes::usual_restart(cluster).await?);
    record.set_ms("catch_up_ms", probes::restart(cluster, Disk::Empty).await?);
    Ok(record)
}

/// An account that sends files into a room.
struct User {
    http: reqwest::Client,
    gateway: String,
    leader: Stream,
    account: Account,
    room: u64,
}

impl User {
    async fn sign_up(chatterbox: &Chatterbox) -> Result<Self> {
        let (account, room) = chatterbox.sign_up("uploader").await?;
        Ok(Self {
            http: reqwest::Client::new(),
            gateway: chatterbox.gateway().to_owned(),
            leader: Stream::open(&chatterbox.leader().await?).await?,
            account,
            room,
        })
    }

    /// Returns the id of the file.
    async fn send(&self, content: Bytes) -> Result<u64> {
        let request = self
            .http
            .put(format!("{}/api/v1/files/data.bin", self.gateway));
        let request = request.bearer_auth(&self.account.token).body(content);
        let answer: Value = request.send().await?.json().await?;
        let id = answer["file"]["id"].as_str();
        let file = id.with_context(|| format!("upload: {answer}"))?.parse()?;
        let post = command::Body::PostMessage(PostMessage {
            room: self.room,
            files: vec![file],
            ..PostMessage::default()
        });
        self.leader.command(self.account.user, post).await?;
        Ok(file)
    }

    async fn download(&self, file: u64, mut expected: &[u8]) -> Result<()> {
        let request = self
            .http
            .get(format!("{}/api/v1/files/{file}", self.gateway));
        let answer = request.bearer_auth(&self.account.token).send().await?;
        let mut answer = answer.error_for_status()?;
        while let Some(piece) = answer.chunk().await? {
            expected = expected
                .strip_prefix(&piece[..])
                .context("the file has changed")?;
        }
        ensure!(expected.is_empty(), "the file is too short");
        Ok(())
    }
}
