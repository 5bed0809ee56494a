//! The binary of `make up` contains the failpoints. They must be inert unless a test turns them on.

use std::time::Duration;

use anyhow::{Result, ensure};
use proto::v1::SetFailpointRequest;
use proto::v1::failpoints_client::FailpointsClient;
use scenarios::client::GENERAL;
use scenarios::cluster::channel_to;
use scenarios::{Client, Cluster};

const TIMEOUT: Duration = Duration::from_secs(30);
/// The gRPC status code.
const UNIMPLEMENTED: i32 = 12;

#[tokio::test(flavor = "multi_thread")]
async fn cannot_be_set_without_the_environment_variable() -> Result<()> {
    let mut cluster = Cluster::start(1).await?;
    // With the variable, the same binary serves the call.
    cluster.failpoint(0, "before_propose", "off").await?;
    let replica = &mut cluster.replicas[0].process;
    replica.stop(TIMEOUT)?;
    replica.remove_env("FAILPOINTS");
    replica.restart()?;
    cluster.ready(TIMEOUT).await?;

    let mut failpoints = FailpointsClient::new(channel_to(&cluster.replicas[0].address).await?);
    let abort = SetFailpointRequest {
        name: "before_propose".to_owned(),
        actions: "return".to_owned(),
    };
    let answer = failpoints.set(abort).await;
    let code = answer.as_ref().err().map(|status| i32::from(status.code()));
    ensure!(code == Some(UNIMPLEMENTED), "{answer:?}");

    let mut alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    alice.send_until_acked(GENERAL, "hello", TIMEOUT).await?;
    cluster.stop()
}

#[tokio::test(flavor = "multi_thread")]
async fn names_an_invalid_entry_without_a_panic() -> Result<()> {
    let mut cluster = Cluster::start(1).await?;
    let replica = &mut cluster.replicas[0].process;
    replica.stop(TIMEOUT)?;
    replica.set_env("FAILPOINTS", "garbage");
    replica.restart()?;
    let status = replica.wait_exit(TIMEOUT)?;

    let log = std::fs::read_to_string(replica.log_path())?;
    ensure!(status.code() == Some(1), "{status}: {log}");
    for expected in [
        "quick build",
        "FAILPOINTS is set",
        "invalid entry 'garbage'",
    ] {
        ensure!(log.contains(expected), "{expected} is not in {log}");
    }
    replica.remove_env("FAILPOINTS");
    replica.restart()?;
    cluster.ready(TIMEOUT).await?;
    cluster.stop()
}
