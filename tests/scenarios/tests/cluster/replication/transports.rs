//! Replicas reach each other by direct connections, and by gRPC where nothing else passes.

use std::time::Duration;

use anyhow::{Result, ensure};
use proto::v1::GetStatusResponse;
use scenarios::client::GENERAL;
use scenarios::{Client, Cluster, Reply};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _, copy_bidirectional};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::timeout;

const TIMEOUT: Duration = Duration::from_secs(30);
const PREFACE: &[u8] = b"chatterbox-peer/1\n";

fn reaches_all(status: &GetStatusResponse) -> bool {
    let reached = status
        .peers
        .iter()
        .filter(|peer| peer.connected && peer.heard);
    reached.count() == 2
}

/// Waits until all replicas reach each other, and checks that all store a new message.
async fn replicate(cluster: &Cluster) -> Result<()> {
    for index in cluster.all() {
        cluster.until(index, TIMEOUT, reaches_all).await?;
    }
    let mut user = Client::sign_up(&cluster.gateway_urls[0], "user").await?;
    let reply = user.send_until_acked(GENERAL, "hello", TIMEOUT).await?;
    ensure!(matches!(reply, Reply::Ack { .. }), "{reply:?}");
    cluster.equal_chains(&cluster.all(), TIMEOUT).await
}

/// How many streams the replica has opened by gRPC, and how many directly.
fn streams(cluster: &Cluster, index: usize) -> (usize, usize) {
    let log = cluster.replicas[index].process.output();
    let opened = || {
        log.lines()
            .filter(|line| line.contains("connected to a peer"))
    };
    let by = |transport| opened().filter(|line| line.contains(transport)).count();
    (by("Grpc"), by("Direct"))
}

#[tokio::test(flavor = "multi_thread")]
async fn a_replica_that_is_set_to_grpc_works_with_the_others() -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    let process = &mut cluster.replicas[0].process;
    process.kill();
    process.set_env("CHATTERBOX_REPLICA_GRPC_PEERS", "true");
    process.restart()?;
    replicate(&cluster).await?;
    ensure!(streams(&cluster, 0).0 >= 2, "{}", cluster.tails());
    ensure!(streams(&cluster, 1).1 >= 2, "{}", cluster.tails());
    Ok(())
}

/// Passes HTTP/2 on and closes every other connection, as a service mesh or an older release does.
async fn pass_only_http2(listener: TcpListener, target: String) -> Result<()> {
    loop {
        let (mut client, _) = listener.accept().await?;
        let target = target.clone();
        tokio::spawn(async move {
            let mut first = [0];
            client.peek(&mut first).await?;
            ensure!(first == *b"P", "not HTTP/2");
            copy_bidirectional(&mut client, &mut TcpStream::connect(target).await?).await?;
            Ok(())
        });
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn falls_back_to_grpc_behind_a_proxy_that_passes_nothing_else() -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    let listener = TcpListener::bind("127.0.0.1:0").await?;
    let proxy = listener.local_addr()?.to_string();
    let replica = &mut cluster.replicas[0];
    replica.process.kill();
    replica
        .process
        .set_env("CHATTERBOX_REPLICA_ADVERTISE", &proxy);
    // Nothing listens at the old address, so the others have to use the proxy.
    replica.address = format!("127.0.0.1:{}", testkit::ports::free());
    replica
        .process
        .set_env("CHATTERBOX_REPLICA_LISTEN", &replica.address);
    tokio::spawn(pass_only_http2(listener, replica.address.clone()));
    replica.process.restart()?;
    replicate(&cluster).await?;
    for index in [1, 2] {
        ensure!(streams(&cluster, index).0 >= 1, "{}", cluster.tails());
    }
    Ok(())
}

/// The kernel of a frozen process still takes data, so only an unanswered probe shows it.
#[tokio::test(flavor = "multi_thread")]
async fn gives_up_the_connection_to_a_frozen_replica_and_opens_it_again() -> Result<()> {
    let cluster = Cluster::start(3).await?;
    let leader = cluster.leader(TIMEOUT).await?;
    cluster.until(leader, TIMEOUT, reaches_all).await?;
    let frozen = &cluster.replicas[cluster.others(leader)[0]].process;
    frozen.pause()?;
    let has_lost_one = |status: &GetStatusResponse| status.peers.iter().any(|peer| !peer.connected);
    cluster.until(leader, TIMEOUT, has_lost_one).await?;
    frozen.resume()?;
    replicate(&cluster).await
}

#[tokio::test(flavor = "multi_thread")]
async fn closes_a_direct_connection_that_sends_no_valid_hello() -> Result<()> {
    let cluster = Cluster::start(3).await?;
    let cases: [(&[u8], &str); 4] = [
        (&[], "no hello has arrived"),
        (&[0, 0, 0, 0], "the first frame must be a hello"),
        (&[0, 0, 0, 2, 0x0a, 0], "unknown version 0"),
        (&[0xff; 4], "frame size too big"),
    ];
    let refuse = async |(bytes, reason): (&[u8], &str)| {
        let mut connection = TcpStream::connect(&cluster.replicas[0].address).await?;
        connection.write_all(&[PREFACE, bytes].concat()).await?;
        let mut answer = Vec::new();
        timeout(TIMEOUT, connection.read_to_end(&mut answer)).await??;
        let text = String::from_utf8_lossy(&answer);
        ensure!(
            answer.starts_with(PREFACE) && text.contains(reason),
            "{text}"
        );
        Ok(())
    };
    futures_util::future::try_join_all(cases.map(&refuse)).await?;
    replicate(&cluster).await
}

#[tokio::test(flavor = "multi_thread")]
async fn repeats_a_connection_warning_only_for_a_voter() -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    let (gone, gone_node) = cluster.warm_standby(TIMEOUT).await?;
    cluster.replicas[gone].process.kill();
    let (standby, _) = cluster.warm_standby(TIMEOUT).await?;
    // Otherwise the dead voter could be replaced.
    cluster.membership.kill();
    let warnings = |cluster: &Cluster, node: u64| {
        let text = format!("no stream to a peer; trying again node=r{node} ");
        let log = cluster.replicas[standby].process.output();
        log.matches(&text).count()
    };
    cluster
        .until(standby, TIMEOUT, |_| warnings(&cluster, gone_node) > 0)
        .await?;
    cluster.replicas[0].process.kill();
    cluster
        .until(standby, TIMEOUT, |_| warnings(&cluster, 1) >= 3)
        .await?;
    assert_eq!(warnings(&cluster, gone_node), 1);
    Ok(())
}
