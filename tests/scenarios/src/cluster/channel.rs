//! gRPC connections to the processes of a cluster.

use std::time::Duration;

use anyhow::Result;
use proto::v1::admin_client::AdminClient;
use proto::v1::{GetStatusRequest, GetStatusResponse};
use tonic::transport::{Channel, Endpoint};

/// Connects to host:port, with a timeout of half a second.
pub async fn channel_to(address: &str) -> Result<Channel> {
    let endpoint = Endpoint::from_shared(format!("http://{address}"))?;
    Ok(endpoint
        .connect_timeout(Duration::from_millis(500))
        .connect()
        .await?)
}

/// The status of the replica at host:port. A paused replica never answers, so callers need a
/// timeout.
pub async fn status_at(address: &str) -> Result<GetStatusResponse> {
    let mut admin = AdminClient::new(channel_to(address).await?);
    Ok(admin
        .get_status(GetStatusRequest::default())
        .await?
        .into_inner())
}
