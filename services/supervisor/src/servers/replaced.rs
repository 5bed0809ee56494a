//! Stops this server if its domain leads to a cluster that was restored later than its own.
//!
//! A restore on one of the cluster's servers reaches the others through the roster. A restore on a new machine has no
//! key that they trust, but it has a certificate for the domain.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use cluster_client::local::roster;
use cluster_client::{http, remote};
use futures_util::future::join_all;
use proto::v1::SharedSettings;
use proto::v1::roster_server::State;
use tokio::net::lookup_host;
use tokio::time::{Instant, sleep};

use crate::servers::limits::{CALL_TIMEOUT, SYNC_INTERVAL};
use crate::servers::shared::Shared;

const INTERVAL_MAX: Duration = Duration::from_secs(60);

pub(crate) async fn watch(shared: Arc<Shared>) {
    let started = Instant::now();
    loop {
        // Most likely, the server has just regained power.
        sleep((started.elapsed() / 4).clamp(SYNC_INTERVAL, INTERVAL_MAX)).await;
        if is_replaced(&shared).await == Some(true) {
            tracing::warn!("the cluster was restored on another server, so this one stops");
            shared.update(|local| roster::advance(&mut local.roster, &local.own, State::Removed));
        }
    }
}

async fn is_replaced(shared: &Shared) -> Option<bool> {
    let settings =
        Some(roster::settings(&shared.local().roster)).filter(|one| !one.domain.is_empty())?;
    let port = *shared.observed().processes.replica_ports.first()?;
    let own = remote::status(&format!("127.0.0.1:{port}")).await.ok();
    let own = own.filter(|status| !status.cluster_id.is_empty())?;
    let addresses = lookup_host((settings.domain.as_str(), 443)).await.ok()?;
    let found = join_all(addresses.map(|address| generation_at(address, &settings))).await;
    Some(found.into_iter().flatten().max()? > own.client_epoch.max(1))
}

async fn generation_at(address: SocketAddr, settings: &SharedSettings) -> Option<u64> {
    let url = format!("https://{}/health/ready", settings.domain);
    let mut client = http::client(&url)
        .resolve(&settings.domain, address)
        .timeout(CALL_TIMEOUT);
    for root in reqwest::Certificate::from_pem_bundle(settings.acme_ca.as_bytes()).ok()? {
        client = client.add_root_certificate(root);
    }
    let response = client.build().ok()?.get(url).send().await.ok()?;
    response
        .headers()
        .get(proto::GENERATION_HEADER)?
        .to_str()
        .ok()?
        .parse()
        .ok()
}
