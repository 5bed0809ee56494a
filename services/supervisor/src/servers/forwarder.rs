//! Forwards a loopback port to the membership service that all servers use.
//!
//! Every server runs a membership service, but only the first live one gets heartbeats. Replicas,
//! gateways and commands always connect to this port, so a failover changes none of their settings. TLS
//! passes through unchanged.

use std::sync::Arc;

use anyhow::Context as _;
use cluster_client::local::roster;
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinSet;
use tokio::time::{interval, sleep, timeout};

use crate::servers::limits::{CALL_TIMEOUT, SYNC_INTERVAL};
use crate::servers::shared::Shared;

pub(crate) async fn run(shared: Arc<Shared>) {
    loop {
        let forwarded = forward_until_failure(&shared).await;
        shared.log_once("forward to the membership service", forwarded);
        sleep(SYNC_INTERVAL / 4).await;
    }
}

async fn forward_until_failure(shared: &Shared) -> anyhow::Result<()> {
    let address = &shared.membership;
    let listener = TcpListener::bind(address).await;
    let listener = listener.with_context(|| format!("cannot listen on {address}"))?;
    let mut checks = interval(SYNC_INTERVAL / 2);
    checks.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    let mut connections = JoinSet::new();
    let mut target = String::new();
    loop {
        let accepted = tokio::select! {
            accepted = listener.accept() => Some(accepted?.0),
            _ = checks.tick() => None,
        };
        let own = || shared.local().server();
        let server = shared.membership_server().unwrap_or_else(own);
        let port = roster::membership_port(&server);
        let chosen = format!("{}:{port}", shared.host_of(&server));
        if chosen != target {
            tracing::info!(
                server = server.name,
                "using this server's membership service"
            );
            connections.abort_all();
            target = chosen;
        }
        while connections.try_join_next().is_some() {}
        if let Some(connection) = accepted {
            connections.spawn(forward(connection, target.clone()));
        }
    }
}

/// The client notices a failure, and connects again.
async fn forward(mut client: TcpStream, target: String) -> std::io::Result<()> {
    let mut service = timeout(CALL_TIMEOUT, TcpStream::connect(target)).await??;
    client.set_nodelay(true)?;
    service.set_nodelay(true)?;
    tokio::io::copy_bidirectional(&mut client, &mut service).await?;
    Ok(())
}
