//! Calls the supervisors of a cluster's servers, and finds the leader among their replicas.

use std::time::Duration;

use crate::local::plan::LOCAL_CLUSTER;
use crate::local::roster;
use anyhow::{Context as _, ensure};
use futures_util::future::join_all;
use proto::v1::servers_client::ServersClient;
use proto::v1::{
    GetStatusResponse, IsRemovedRequest, IsRemovedResponse, RosterServer, SyncRosterRequest,
    SyncRosterResponse,
};
use tls::{Pin, Role};
use tokio::net::TcpStream;

use crate::remote;

/// Enough for a new connection to another continent, and for the server's own check of its ports.
const CALL_TIMEOUT: Duration = Duration::from_secs(4);

/// Calls `SyncRoster` on a new connection.
pub async fn ask(
    server: &RosterServer,
    request: SyncRosterRequest,
) -> anyhow::Result<SyncRosterResponse> {
    let address = roster::address(server);
    let call = async {
        let endpoint = remote::endpoint(&address)?;
        let channel = remote::mutual().connect_lazy(&endpoint, &[Role::Operator]);
        let response = ServersClient::new(channel).sync_roster(request).await;
        response.map_err(|status| anyhow::anyhow!(remote::innermost_cause(&status)))
    };
    let response = tokio::time::timeout(CALL_TIMEOUT, call).await;
    let response = response.ok().context("no response")??.into_inner();
    let is_expected = response.report.as_ref().map(|one| &one.id) == Some(&server.id);
    ensure!(is_expected, "another server is at its address");
    Ok(response)
}

/// Asks the server with this `authority` whether it has removed the one with this `id`. `None`: that server is not at
/// `address`. The call uses no certificate, because a removed server's is rejected.
pub async fn probe(address: &str, authority: &str, id: &str) -> Option<IsRemovedResponse> {
    probe_pinned(address, Pin::of_authorities(authority), id).await
}

/// Like [`probe`], for a server of which only a pin is known.
pub async fn probe_pinned(address: &str, pins: Vec<Pin>, id: &str) -> Option<IsRemovedResponse> {
    let call = async {
        let connection = TcpStream::connect(address).await.ok()?;
        let channel = tls::connect_pinned(connection, LOCAL_CLUSTER, pins)
            .await
            .ok()?;
        let request = IsRemovedRequest { id: id.to_owned() };
        Some(
            ServersClient::new(channel)
                .is_removed(request)
                .await
                .ok()?
                .into_inner(),
        )
    };
    tokio::time::timeout(CALL_TIMEOUT, call).await.ok()?
}

/// The leader of an epoch that has begun, with the host that it runs on.
#[derive(Debug, Clone)]
pub struct Leader {
    /// As `host:port`.
    pub address: String,
    pub status: GetStatusResponse,
}

impl Leader {
    /// Asks the replicas at these `host:port` addresses, and then the leader that they name. `None`: no
    /// replica leads a majority.
    pub async fn among(addresses: &[String]) -> Option<Self> {
        let ask = async |address: &String| {
            let (address, status) = (address.clone(), remote::status(address).await.ok()?);
            Some(Self { address, status })
        };
        let replicas = join_all(addresses.iter().map(ask)).await;
        // A leader that was cut off may not know of its successor yet.
        let term = |one: &Self| {
            let ballot = one.status.ballot.map(|ballot| (ballot.epoch, ballot.round));
            (one.status.leader != 0, ballot, one.status.role == "leader")
        };
        let newest = replicas.into_iter().flatten().max_by_key(term)?;
        let mut peers = newest.status.peers.iter();
        let found = match peers.find(|peer| peer.node == newest.status.leader) {
            Some(named) => ask(&named.address).await?,
            None => newest,
        };
        let status = &found.status;
        (status.role == "leader" && status.quorum_connected && status.epoch_ready).then_some(found)
    }

    /// The host of each voter, and whether the leader reaches that voter.
    pub fn voters(&self) -> impl Iterator<Item = (&str, bool)> {
        let peers = self.status.peers.iter();
        let peers = peers.map(|peer| (host_of(&peer.address), !peer.is_silent()));
        peers.chain([(host_of(&self.address), true)])
    }

    /// Whether a majority of the voters works without those on `host`.
    pub fn has_quorum_without(&self, host: &str) -> bool {
        let others = self.voters().filter(|(at, is_up)| *is_up && *at != host);
        others.count() * 2 > self.status.voters.len()
    }
}

pub fn host_of(address: &str) -> &str {
    address.rsplit_once(':').map_or(address, |(host, _)| host)
}
