//! An archive that ends with a change of the nodes is not taken for the archive of a cluster that was rolled back.

use std::time::Duration;

use anyhow::{Context, Result, anyhow, ensure};
use archive::segment;
use cluster_client::backup::history::{Ancestry, compare};
use proto::v1::admin_client::AdminClient;
use proto::v1::{ArchivePosition, ReadLogRequest};
use scenarios::cluster::channel_to;
use scenarios::{Client, Cluster};

const TIMEOUT: Duration = Duration::from_secs(40);

#[tokio::test(flavor = "multi_thread")]
async fn every_archived_entry_can_belong_to_the_cluster_and_no_other_one() -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    let leader = cluster.leader(TIMEOUT).await?;
    let from = cluster.status(leader).await?.decided;
    let (_, registered) = cluster.warm_standby(TIMEOUT).await?;
    let mut admin = AdminClient::new(channel_to(&cluster.replicas[leader].address).await?);
    // A new node's id is the slot of its registration.
    let request = ReadLogRequest {
        from,
        upto: registered,
    };
    let mut rows = admin.read_log(request).await?.into_inner();
    let (mut time_ms, mut last) = (0, Ancestry::Other);
    while let Some(row) = rows.message().await? {
        let entry = segment::decode_entry(row.entry.context("an entry")?)
            .map_err(|error| anyhow!(error))?;
        time_ms = segment::time_ms(&entry, time_ms);
        let at = |time_ms| ArchivePosition {
            slot: entry.slot.0,
            time_ms,
        };
        last = compare(admin.clone(), at(time_ms)).await?;
        ensure!(last != Ancestry::Other, "{entry:?}");
        ensure!(compare(admin.clone(), at(time_ms - 60_000)).await? == Ancestry::Other);
    }
    ensure!(
        last == Ancestry::Unknown,
        "the registration is no batch: {last:?}"
    );
    Ok(())
}
