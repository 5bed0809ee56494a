//! Records an operator's bulk reads, and changes of the servers, in the audit log.

use std::time::Duration;

use crate::terminal::Output;
use anyhow::Context as _;
use bytes::Bytes;
use proto::v1::admin_client::AdminClient;
use proto::v1::record_transfer::Kind;
use proto::v1::{Command, RecordTransfer, command};
use sha2::{Digest as _, Sha256};
use tokio::time::timeout;
use tonic::transport::Channel;
use uuid::Uuid;

use crate::servers::Leader;
use crate::status::view::View;
use crate::{leader, remote};

const TIMEOUT: Duration = Duration::from_secs(5);

/// Records a read that is about to begin, or prints a warning: a cluster without a quorum cannot record
/// anything, and that is when a backup matters most.
pub async fn record_read(view: &View, kind: Kind) {
    let recorded = async {
        let leader = leader::connect_in(view).await?;
        record(leader, Uuid::now_v7(), kind, "").await
    };
    if let Err(error) = Box::pin(recorded).await {
        let why = match view.has_previous_release() {
            true => "not all replicas are upgraded yet".to_owned(),
            false => format!("{error:#}"),
        };
        Output::stderr_line(&format!(
            "warning: cannot record this in the audit log: {why}"
        ));
    }
}

/// Records that a server has joined or was removed. Any number of calls add one entry.
pub async fn record_server(
    leader: &Leader,
    kind: Kind,
    id: &str,
    name: &str,
) -> anyhow::Result<()> {
    let digest = Sha256::digest(format!("{} {id}", kind.as_str_name()));
    let leader = AdminClient::new(remote::channel(&leader.address).await?);
    record(leader, Uuid::from_slice(&digest[..16])?, kind, name).await
}

async fn record(
    mut leader: AdminClient<Channel>,
    cid: Uuid,
    kind: Kind,
    detail: &str,
) -> anyhow::Result<()> {
    let command = Command {
        cid: Bytes::copy_from_slice(cid.as_bytes()),
        body: Some(command::Body::RecordTransfer(RecordTransfer {
            kind: kind.into(),
            detail: detail.to_owned(),
            room: 0,
        })),
        ..Command::default()
    };
    let outcome = timeout(TIMEOUT, leader.submit_transfer(command)).await;
    let outcome = outcome.context("the leader did not respond")?;
    transfer::accepted(outcome.map_err(remote::describe)?.into_inner())?;
    Ok(())
}
