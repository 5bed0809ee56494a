//! However the leader changes, a client that keeps to the protocol never waits for ever, and is not
//! refused while a majority is up.

use std::cell::Cell;
use std::collections::BTreeSet;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use futures_util::future::try_join_all;
use proto::v1::chat_client::ChatClient;
use proto::v1::submit_response::Kind;
use proto::v1::{Command, PostMessage, SubmitRequest, command};
use reqwest::StatusCode;
use scenarios::client::{GENERAL, Reply};
use scenarios::{Client, Cluster};
use serde_json::json;
use tokio::sync::mpsc;
use tokio::time::{sleep, timeout};
use tokio_stream::wrappers::ReceiverStream;
use uuid::Uuid;

const TIMEOUT: Duration = Duration::from_secs(30);
const IN_FLIGHT: usize = 256;
const ROUNDS: usize = 4;

/// No client here reconnects or repeats a request, so a single missing answer fails the test.
#[tokio::test(flavor = "multi_thread")]
async fn answers_every_request_while_leaders_stall_and_change() -> Result<()> {
    let cluster = Cluster::start(3).await?;
    let mut bot = Client::sign_up(&cluster.gateway_urls[0], "bot").await?;
    bot.connect().await?;
    let room = bot.create_room("load").await?;
    let mut user = Client::sign_up(&cluster.gateway_urls[0], "user").await?;
    user.connect().await?;
    let has_ended = Cell::new(false);
    let replicas = cluster.replicas.iter();
    let streams = replicas.map(|replica| submit(&replica.address, bot.user, room, &has_ended));
    let faults = async {
        for _ in 0..ROUNDS {
            change_leader_twice(&cluster).await?;
        }
        has_ended.set(true);
        Ok(())
    };
    let (committed, (), ()) =
        tokio::try_join!(try_join_all(streams), chat(user, &has_ended), faults)?;
    ensure!(committed.iter().sum::<usize>() > 0, "nothing was committed");
    Ok(())
}

/// Only the leader answers these requests, and a gateway learns of a new one with its next poll.
#[tokio::test(flavor = "multi_thread")]
async fn reads_follow_a_transfer_of_leadership() -> Result<()> {
    let cluster = Cluster::start(3).await?;
    let api = format!("{}/api/v1", cluster.gateway_urls[0]);
    let user = Client::sign_up(&cluster.gateway_urls[0], "user").await?;
    let http = reqwest::Client::new();
    let credentials =
        json!({"cid": Uuid::now_v7(), "name": "stranger", "password": "a wrong password"});
    let unknown_token = "x".repeat(user.token().len());
    let upload = http
        .head(format!("{api}/uploads/1"))
        .bearer_auth(user.token());
    let requests = [
        (
            http.post(format!("{api}/sign-in")).json(&credentials),
            StatusCode::UNAUTHORIZED,
        ),
        (
            http.get(format!("{api}/me")).bearer_auth(unknown_token),
            StatusCode::UNAUTHORIZED,
        ),
        (
            upload.header("Tus-Resumable", "1.0.0"),
            StatusCode::NOT_FOUND,
        ),
    ];
    // Several times, because a poll may come just in time.
    for (request, expected) in requests.iter().cycle().take(3 * requests.len()) {
        let request = request.try_clone().context("the request can be repeated")?;
        let follower = cluster.others(cluster.leader(TIMEOUT).await?)[0];
        cluster.transfer_leadership(follower, TIMEOUT).await?;
        let answer = request.send().await?;
        ensure!(answer.status() == *expected, "{answer:?}");
    }
    Ok(())
}

/// The leader stalls as on an overloaded machine, and later leads again.
async fn change_leader_twice(cluster: &Cluster) -> Result<()> {
    let old = cluster.leader(TIMEOUT).await?;
    let node = cluster.status(old).await?.node;
    cluster.replicas[old].process.pause()?;
    let other = cluster.others(old)[0];
    cluster
        .until(other, TIMEOUT, |status| ![0, node].contains(&status.leader))
        .await?;
    cluster.replicas[old].process.resume()?;
    cluster.ready(TIMEOUT).await?;
    cluster.transfer_leadership(old, TIMEOUT).await
}

/// Keeps commands in flight on one stream, whether its replica leads or not. Returns how many were committed.
async fn submit(address: &str, author: u64, room: u64, has_ended: &Cell<bool>) -> Result<usize> {
    let mut client = ChatClient::connect(format!("http://{address}")).await?;
    let (requests, outgoing) = mpsc::channel(IN_FLIGHT);
    let answers = client.submit(ReceiverStream::new(outgoing)).await?;
    let mut answers = answers.into_inner();
    let (mut unanswered, mut committed) = (BTreeSet::new(), 0);
    loop {
        while unanswered.len() < IN_FLIGHT && !has_ended.get() {
            let cid = Uuid::now_v7().into_bytes().to_vec();
            requests.send(message(&cid, author, room)).await?;
            unanswered.insert(cid);
        }
        if unanswered.is_empty() {
            return Ok(committed);
        }
        let answer = timeout(TIMEOUT, answers.message()).await;
        let answer = answer.with_context(|| format!("{} have no answer", unanswered.len()))??;
        let cid = match answer.and_then(|answer| answer.kind) {
            Some(Kind::Outcome(outcome)) => {
                committed += 1;
                outcome.cid
            }
            Some(Kind::NotAccepted(refusal)) => {
                sleep(Duration::from_millis(1)).await;
                refusal.cid
            }
            other => anyhow::bail!("{address} answered {other:?}"),
        };
        ensure!(unanswered.remove(&cid), "a command was answered twice");
    }
}

fn message(cid: &[u8], author: u64, room: u64) -> SubmitRequest {
    let post = PostMessage {
        room,
        body: "load".to_owned(),
        ..PostMessage::default()
    };
    SubmitRequest {
        command: Some(Command {
            cid: cid.to_vec().into(),
            author,
            body: Some(command::Body::PostMessage(post)),
            ..Command::default()
        }),
        ..SubmitRequest::default()
    }
}

/// Each message gets an answer on the same socket, and its event if it was committed.
async fn chat(mut user: Client, has_ended: &Cell<bool>) -> Result<()> {
    while !has_ended.get() {
        match user.send(GENERAL, Uuid::now_v7(), "hello", TIMEOUT).await? {
            Reply::Ack { seq, .. } => user.read_to(GENERAL, seq, TIMEOUT).await?,
            Reply::Err { code, temporary } => ensure!(temporary, "refused: {code}"),
        }
        sleep(Duration::from_millis(100)).await;
    }
    Ok(())
}
