//! Times single operations of a Chatterbox cluster, for the series that let it grow.

use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use scenarios::Cluster;
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::time::{Instant, sleep, timeout};
use tokio_tungstenite::tungstenite::Message;
use wire::{Account, Socket};

use crate::client::PAGE_SOCKET;
use crate::limits::{POLL_INTERVAL, START_TIMEOUT};
use crate::record::{Latencies, latencies};
use crate::system::Chatterbox;

/// The number of requests of each kind.
const REQUESTS: usize = 100;

/// The last `seq` that a client has of each room.
pub type RoomSeqs = BTreeMap<u64, u64>;

/// The latencies of a request that is made many times, one after the other.
pub async fn repeated<T>(request: impl AsyncFn() -> Result<T>) -> Result<Latencies> {
    let mut all = latencies()?;
    for _ in 0..REQUESTS {
        let began = Instant::now();
        request().await?;
        all.saturating_record(u64::try_from(began.elapsed().as_micros())?);
    }
    Ok(all)
}

/// The latencies of a GET request whose answer has a list of this name with at least one item.
pub async fn reads(account: &Account, url: &str, list: &str) -> Result<Latencies> {
    let http = reqwest::Client::new();
    repeated(async || {
        let answer: Value = serde_json::from_slice(&account.get(&http, url).await?)?;
        ensure!(answer[list].get(0).is_some(), "{url}: no {list}");
        Ok(())
    })
    .await
}

/// Waits until the search index is complete.
pub async fn index_lag(gateway: &str, account: &Account) -> Result<Duration> {
    let (http, began) = (reqwest::Client::new(), Instant::now());
    let url = format!("{gateway}/api/v1/search?q=0");
    loop {
        let answer: Value = serde_json::from_slice(&account.get(&http, &url).await?)?;
        if answer["lags"] == false {
            return Ok(began.elapsed());
        }
        ensure!(began.elapsed() < START_TIMEOUT, "the search index lags");
        sleep(POLL_INTERVAL).await;
    }
}

/// Connects as a page that has these events, and waits until all rooms of its sidebar are live. Returns
/// the socket and the events that the page has then.
pub async fn connect(
    gateway: &str,
    account: &Account,
    known: &RoomSeqs,
) -> Result<(Socket, RoomSeqs)> {
    let connecting = async {
        let mut socket = Socket::open_at(gateway, PAGE_SOCKET, account).await?;
        let start = json!({"t": "start", "useq": 0, "min_slot": 0, "rooms": known});
        socket.write(Message::text(start.to_string())).await?;
        let ready: Value = serde_json::from_str(&next_frame(&mut socket, "ready").await?)?;
        let mut heads = RoomSeqs::new();
        for room in ready["rooms"].as_array().context("`ready` has rooms")? {
            let head = room["id"].as_u64().zip(room["head"].as_u64());
            heads.extend([head.context("a room has an id and a head")?]);
            next_frame(&mut socket, "live").await?;
        }
        Ok((socket, heads))
    };
    let connected = timeout(START_TIMEOUT, connecting).await;
    connected.context("the rooms were not live in time")?
}

async fn next_frame(socket: &mut Socket, kind: &str) -> Result<String> {
    let beginning = format!(r#"{{"t":"{kind}""#);
    loop {
        let frame = socket.next().await?;
        ensure!(!frame.starts_with(r#"{"t":"lag""#), "the socket lags");
        if frame.starts_with(&beginning) {
            return Ok(frame);
        }
    }
}

/// What a follower finds when it starts again.
#[derive(Clone, Copy, Debug)]
pub enum Disk {
    Kept,
    Empty,
}

/// Kills a follower, and measures the time from its start until it has applied everything again.
pub async fn restart(cluster: &mut Cluster, disk: Disk) -> Result<Duration> {
    let leader = cluster.leader(START_TIMEOUT).await?;
    let victim = cluster.others(leader)[0];
    let goal = cluster.status(leader).await?.decided;
    match disk {
        Disk::Kept => cluster.replicas[victim].process.kill(),
        Disk::Empty => cluster.wipe(victim)?,
    }
    let began = Instant::now();
    cluster.replicas[victim].process.restart()?;
    cluster
        .until(victim, START_TIMEOUT, |status| status.applied >= goal)
        .await?;
    Ok(began.elapsed())
}

/// The median of several restarts: a single one depends on when the next heartbeat comes.
pub async fn usual_restart(cluster: &mut Cluster) -> Result<Duration> {
    let mut times = [Duration::ZERO; 5];
    for time in &mut times {
        *time = restart(cluster, Disk::Kept).await?;
    }
    times.sort();
    Ok(times[times.len() / 2])
}

/// Makes a backup into a new folder.
pub async fn backup(chatterbox: &Chatterbox) -> Result<Duration> {
    let (folder, began) = (TempDir::new()?, Instant::now());
    let target = folder.path().join("backup");
    chatterbox
        .ctl(&["backup", &target.to_string_lossy()])
        .await?;
    Ok(began.elapsed())
}
