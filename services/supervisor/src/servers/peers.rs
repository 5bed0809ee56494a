//! Calls each server once a second: exchanges rosters, and checks its membership service.

use std::collections::BTreeMap;
use std::sync::Arc;

use anyhow::Context as _;
use cluster_client::local::roster;
use cluster_client::remote;
use cluster_client::servers::probe;
use proto::v1::roster_server::State;
use proto::v1::servers_client::ServersClient;
use proto::v1::{RosterServer, SyncRosterRequest};
use tls::Role;
use tokio::task::{AbortHandle, JoinSet};
use tokio::time::{Instant, sleep, timeout};
use tonic::transport::Channel;
use tonic_health::pb::HealthCheckRequest;
use tonic_health::pb::health_client::HealthClient;

use crate::servers::addresses;
use crate::servers::limits::{CALL_TIMEOUT, SYNC_INTERVAL};
use crate::servers::shared::{Peer, Shared};

/// Runs one task for each member, and restarts it when the member's entry changes.
pub(crate) async fn follow(shared: Arc<Shared>) {
    let mut changes = shared.local.subscribe();
    let mut tasks = JoinSet::new();
    let mut running: BTreeMap<String, (RosterServer, AbortHandle)> = BTreeMap::new();
    loop {
        let local = changes.borrow_and_update().clone();
        let members = roster::members(&local.roster);
        for (id, (server, task)) in
            running.extract_if(.., |_, (known, _)| !members.contains(&&*known))
        {
            task.abort();
            if members.iter().all(|one| one.id != id) {
                tracing::info!(server = server.name, "a server was removed");
                shared.observed().peers.remove(&id);
            }
        }
        for server in members {
            running.entry(server.id.clone()).or_insert_with(|| {
                tracing::info!(
                    server = server.name,
                    host = server.host,
                    "trusting a server"
                );
                let task = tasks.spawn(watch(Arc::clone(&shared), server.clone()));
                (server.clone(), task)
            });
        }
        while tasks.try_join_next().is_some() {}
        let _ = changes.changed().await;
    }
}

async fn watch(shared: Arc<Shared>, server: RosterServer) {
    note(&shared, &server, |_| {});
    tokio::join!(sync(&shared, &server), check_membership(&shared, &server));
}

fn note(shared: &Shared, server: &RosterServer, change: impl FnOnce(&mut Peer)) {
    let mut observed = shared.observed();
    change(
        observed
            .peers
            .entry(server.id.clone())
            .or_insert_with(|| Peer {
                heard: Instant::now(),
                membership_heard: Instant::now(),
                report: None,
                digest: Vec::new(),
                last_call: None,
            }),
    );
}

fn connect(
    shared: &Shared,
    server: &RosterServer,
    port: u32,
    role: &'static [Role],
) -> anyhow::Result<Channel> {
    let endpoint = remote::endpoint(&format!("{}:{port}", shared.host_of(server)))?;
    Ok(shared.tls.connect_lazy(&endpoint, role))
}

/// Opens a new connection after each failure, because the old one may be stuck.
async fn sync(shared: &Shared, server: &RosterServer) {
    while server.id == shared.local().own {
        let report = shared.report();
        note(shared, server, |peer| {
            peer.heard = Instant::now();
            peer.report = Some(report);
        });
        sleep(SYNC_INTERVAL).await;
    }
    let mut is_down = false;
    loop {
        let Err(error) = sync_until_failure(shared, server, &mut is_down).await;
        if !std::mem::replace(&mut is_down, true) {
            let error = remote::innermost_cause(&*error);
            tracing::warn!(
                server = server.name,
                error,
                "cannot reach a server, will retry"
            );
        }
        match probe(
            &roster::address(server),
            &server.authority,
            &shared.local().own,
        )
        .await
        {
            Some(answer) if answer.removed => {
                shared
                    .update(|local| roster::advance(&mut local.roster, &local.own, State::Removed));
            }
            Some(_) => {}
            None => {
                let heard = shared
                    .observed()
                    .peers
                    .get(&server.id)
                    .map(|peer| peer.heard);
                addresses::search(
                    shared,
                    server,
                    heard.map(|at| at.elapsed()).unwrap_or_default(),
                )
                .await;
            }
        }
        sleep(SYNC_INTERVAL).await;
    }
}

async fn sync_until_failure(
    shared: &Shared,
    server: &RosterServer,
    is_down: &mut bool,
) -> anyhow::Result<std::convert::Infallible> {
    let mut client = ServersClient::new(connect(shared, server, server.port, &[Role::Operator])?);
    let mut changes = shared.local.subscribe();
    let mut theirs = None;
    loop {
        let roster = changes.borrow_and_update().roster.clone();
        let digest = roster::digest(&roster);
        let request = SyncRosterRequest {
            roster: theirs.is_some_and(|one| one != digest).then_some(roster),
            digest,
            check_ports: false,
            caller: shared.local.borrow().own.clone(),
        };
        let response = timeout(CALL_TIMEOUT, client.sync_roster(request)).await;
        let response = response.ok().context("no response")??.into_inner();
        if let Some(other) = &response.roster {
            shared.update(|local| roster::merge(&mut local.roster, other));
        }
        let report = response.report.filter(|report| report.id == server.id);
        let report = report.context("another server is at its address")?;
        if std::mem::take(is_down) {
            tracing::info!(server = server.name, "the server responds again");
        }
        theirs = Some(response.digest.clone());
        note(shared, server, |peer| {
            peer.heard = Instant::now();
            peer.report = Some(report);
            peer.digest = response.digest;
        });
        let _ = timeout(SYNC_INTERVAL, changes.changed()).await;
    }
}

async fn check_membership(shared: &Shared, server: &RosterServer) {
    let port = roster::membership_port(server);
    while let Ok(channel) = connect(shared, server, port, &[Role::Membership]) {
        let mut client = HealthClient::new(channel);
        let request = HealthCheckRequest::default;
        while let Ok(Ok(_)) = timeout(CALL_TIMEOUT, client.check(request())).await {
            note(shared, server, |peer| {
                peer.membership_heard = Instant::now()
            });
            sleep(SYNC_INTERVAL).await;
        }
        sleep(SYNC_INTERVAL).await;
    }
}

/// Removes the leaving servers once all voters are on servers that stay. A leaving server never does
/// this itself, because it might stop before it has told the others.
pub(crate) async fn complete_removals(shared: Arc<Shared>) {
    loop {
        sleep(SYNC_INTERVAL).await;
        let local = shared.local();
        let (staying, leaving): (Vec<_>, Vec<_>) = roster::members(&local.roster)
            .into_iter()
            .partition(|one| one.state() == State::Active);
        // Servers that remove each other at the same moment would leave none.
        if staying.is_empty() && leaving.first().is_some_and(|one| one.id == local.own) {
            shared.update(|local| local.change_server(|own| own.set_state(State::Active)));
        }
        if leaving.is_empty() || local.server().state() != State::Active {
            continue;
        }
        let stays = |host: &str| staying.iter().any(|one| one.host == host);
        let leader = shared.leader().await;
        if leader.is_some_and(|leader| leader.voters().all(|(host, _)| stays(host))) {
            for server in leaving {
                shared
                    .update(|local| roster::advance(&mut local.roster, &server.id, State::Removed));
            }
        }
    }
}
