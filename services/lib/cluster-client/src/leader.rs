//! Connects to the leader, for requests that change the cluster.

use std::time::Duration;

use anyhow::Context;
use proto::v1::admin_client::AdminClient;
use tonic::transport::Channel;

use crate::args::ClusterArgs;
use crate::remote;
use crate::status::view::View;
use crate::status::{Services, collect};

/// Timeout of a change. The leader itself gives up after 10 s.
pub const CHANGE_TIMEOUT: Duration = Duration::from_secs(12);

/// Connects to the leader, which must have a quorum.
pub async fn connect(cluster: &ClusterArgs) -> anyhow::Result<AdminClient<Channel>> {
    let services = Services::of(cluster)?;
    connect_in(&collect(&services).await).await
}

/// Connects to the leader that `view` names.
pub async fn connect_in(view: &View) -> anyhow::Result<AdminClient<Channel>> {
    let name = view.leader.clone().with_context(|| {
        let message = view.reason();
        format!("this requires a leader, and there is none: {message}")
    })?;
    let leader = view.replicas.iter().find(|replica| replica.name == name);
    let leader = leader.context("the leader has no address")?;
    let endpoint = remote::endpoint(&leader.address)?.timeout(CHANGE_TIMEOUT);
    Ok(AdminClient::new(
        remote::connect(&leader.address, &endpoint).await?,
    ))
}
