//! All processes stop and start again.

use std::time::Duration;

use anyhow::{Result, ensure};
use scenarios::client::GENERAL;
use scenarios::{Client, Cluster};

const TIMEOUT: Duration = Duration::from_secs(30);

async fn fill(cluster: &Cluster) -> Result<Client> {
    let mut alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    let room = {
        alice.connect().await?;
        alice.create_room("plans").await?
    };
    for number in 0..30 {
        alice
            .send_until_acked(GENERAL, &format!("general {number}"), TIMEOUT)
            .await?;
        alice
            .send_until_acked(room, &format!("plans {number}"), TIMEOUT)
            .await?;
    }
    Ok(alice)
}

async fn check(cluster: &Cluster, alice: &Client) -> Result<()> {
    for (room, name) in [(GENERAL, "general"), (2, "plans")] {
        let history = alice.whole_history(room).await?;
        let bodies: Vec<String> = history
            .iter()
            .filter_map(|event| Some(event["body"].as_str()?.to_owned()))
            .collect();
        let sent: Vec<String> = (0..30).map(|number| format!("{name} {number}")).collect();
        ensure!(bodies == sent, "{name}: {bodies:?}");
    }
    cluster.equal_logs(&cluster.all(), TIMEOUT).await?;
    Ok(())
}

/// The history and the sessions must survive, and every process must stop with status 0.
#[tokio::test(flavor = "multi_thread")]
async fn keeps_everything_over_a_stop_of_all_processes() -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    let alice = fill(&cluster).await?;
    let replicas = cluster
        .replicas
        .iter_mut()
        .map(|replica| &mut replica.process);
    let processes: Vec<_> = cluster
        .gateways
        .iter_mut()
        .chain(replicas)
        .chain([&mut cluster.membership])
        .collect();
    for process in processes {
        let status = process.stop(TIMEOUT)?;
        ensure!(status.success(), "{status}: {}", process.output());
        process.restart()?;
    }
    cluster.ready(TIMEOUT).await?;
    check(&cluster, &alice).await
}

#[tokio::test(flavor = "multi_thread")]
async fn keeps_everything_over_a_kill_of_all_processes() -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    let alice = fill(&cluster).await?;
    for replica in &mut cluster.replicas {
        replica.process.kill();
    }
    cluster.gateways[0].kill();
    cluster.membership.kill();
    // Membership stays down at first: the replicas know each other from their disks.
    for replica in &mut cluster.replicas {
        replica.process.restart()?;
    }
    cluster.leader(TIMEOUT).await?;
    cluster.membership.restart()?;
    cluster.gateways[0].restart()?;
    cluster.ready(TIMEOUT).await?;
    check(&cluster, &alice).await
}

/// Users must not wait for an election after a planned stop.
#[tokio::test(flavor = "multi_thread")]
async fn a_stopping_leader_transfers_leadership() -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    let mut alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    alice.connect().await?;
    for number in 0..3 {
        let leader = cluster.leader(TIMEOUT).await?;
        // Only an admitted replica can take over.
        for index in cluster.others(leader) {
            cluster
                .until(index, TIMEOUT, |status| {
                    status.admitted && status.leader != 0
                })
                .await?;
        }
        cluster.replicas[leader].process.stop(TIMEOUT)?;
        let output = cluster.replicas[leader].process.output();
        ensure!(output.contains("transferred the leadership"), "{output}");
        alice
            .send_until_acked(GENERAL, &format!("after stop {number}"), TIMEOUT)
            .await?;
        ensure!(cluster.leader(TIMEOUT).await? != leader);
        cluster.replicas[leader].process.restart()?;
    }
    cluster.equal_chains(&cluster.all(), TIMEOUT).await?;
    Ok(())
}
