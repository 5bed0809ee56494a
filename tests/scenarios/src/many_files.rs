//! A cluster with many small files, and the replacement of one of its voters.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use futures_util::future::try_join_all;
use reqwest::StatusCode;
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};
use uuid::Uuid;

use crate::client::GENERAL;
use crate::replacement::QUICK_REPLACEMENT;
use crate::{Client, Cluster, Reply};

const FILES_PER_MESSAGE: usize = 10;
/// Uploads at the same time: the share of an account at a gateway. More would wait, and may be refused.
const ROUND: usize = 16;
const TIMEOUT: Duration = Duration::from_secs(60);
const RETRY_PAUSE: Duration = Duration::from_millis(100);

/// Starts three voters, and sends this many files of `bytes` each through the gateway.
pub async fn cluster_with_files(count: usize, bytes: usize) -> Result<Cluster> {
    let unlimited = [
        "CHATTERBOX_GATEWAY_SENDS_PER_SECOND",
        "CHATTERBOX_GATEWAY_SENDS_BURST",
        "CHATTERBOX_GATEWAY_REQUESTS_PER_SECOND_ADDRESS",
    ]
    .map(|name| (name, "100000".to_owned()));
    let cluster = Box::pin(Cluster::start_tuned(3, &[], &unlimited)).await?;
    let gateway = cluster.gateway_urls[0].clone();
    let mut alice = Client::sign_up(&gateway, "alice").await?;
    alice.connect().await?;
    let (http, token) = (reqwest::Client::new(), alice.token().to_owned());
    for first in (0..count).step_by(ROUND) {
        let mut uploads = Vec::new();
        for number in first..count.min(first + ROUND) {
            let mut content = number.to_string().into_bytes();
            content.resize(bytes, b' ');
            let request = http.put(format!("{gateway}/api/v1/files/{number}.txt"));
            uploads.push(upload(request.bearer_auth(&token).body(content)));
        }
        let ids = try_join_all(uploads).await?;
        for files in ids.chunks(FILES_PER_MESSAGE) {
            let cid = Uuid::now_v7();
            let frame =
                json!({"t": "send", "cid": cid, "room": GENERAL, "body": "", "files": files});
            let deadline = Instant::now() + TIMEOUT;
            loop {
                match alice.request(frame.clone(), cid, TIMEOUT).await? {
                    Reply::Ack { .. } => break,
                    Reply::Err { code, temporary } => {
                        ensure!(temporary && Instant::now() < deadline, "send: {code}");
                    }
                }
                sleep(RETRY_PAUSE).await;
            }
        }
    }
    Ok(cluster)
}

/// Returns the id of the file. An election on a busy machine must not end a long run, so a temporary
/// refusal is repeated; the gateway deletes what it had stored.
async fn upload(request: reqwest::RequestBuilder) -> Result<String> {
    let deadline = Instant::now() + TIMEOUT;
    let response = loop {
        let attempt = request.try_clone().context("the body is a stream")?;
        let response = attempt.send().await?;
        if response.status() != StatusCode::SERVICE_UNAVAILABLE || Instant::now() >= deadline {
            break response;
        }
        sleep(RETRY_PAUSE).await;
    };
    let created: Value = response.error_for_status()?.json().await?;
    Ok(created["file"]["id"].as_str().context("no id")?.to_owned())
}

/// Freezes r1, as if its machine had died, and lets membership replace it by a new replica. Fails unless
/// that has all `count` files when it votes.
pub async fn replace_frozen_voter(
    cluster: &mut Cluster,
    count: usize,
    within: Duration,
) -> Result<()> {
    cluster.set_membership(&QUICK_REPLACEMENT)?;
    cluster.replicas[0].process.pause()?;
    cluster
        .until_planned(TIMEOUT, "there is no standby")
        .await?;
    let standby = cluster.add_standby()?;
    cluster
        .until(standby, within, |status| status.voter)
        .await?;
    let mut chunks = 0;
    for file in std::fs::read_dir(cluster.replicas[standby].data.join("files"))? {
        chunks += std::fs::read_dir(file?.path())?.count();
    }
    ensure!(chunks == count, "it votes with {chunks} of {count} files");
    Ok(())
}
