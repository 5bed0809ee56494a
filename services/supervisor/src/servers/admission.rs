//! Decides whether a server may join, and adds it to the roster. Each error tells the operator of that
//! server what to do.

use std::time::Duration;

use cluster_client::local::roster::{self, SERVERS_MAX};
use cluster_client::local::server_file::Local;
use cluster_client::servers;
use proto::v1::roster_server::State;
use proto::v1::{AddServerRequest, AddServerResponse, RosterServer, SyncRosterRequest};
use tokio::io::AsyncReadExt as _;
use tokio::net::TcpStream;
use tokio::time::timeout;
use tonic::Status;

use crate::entry;
use crate::servers::limits::{CALL_TIMEOUT, CLOCK_SKEW_MAX};
use crate::servers::shared::{Shared, shared_settings};

pub(crate) async fn add(
    shared: &Shared,
    request: AddServerRequest,
) -> Result<AddServerResponse, Status> {
    // Reads the file, because the token may have been created or revoked a moment ago.
    let local = shared.update(|local| local.clone());
    check_token(&local, &request.secret)?;
    check_clock(&local, request.time_ms)?;
    let mut server = request.server.unwrap_or_default();
    entry::check(&server).map_err(|error| Status::invalid_argument(error.to_string()))?;
    if !request.former_roster.is_empty() && request.former_roster != local.roster.id {
        return Err(Status::failed_precondition(
            "this server still has the data of another cluster: delete the data with `chatterbox down` and \
             `chatterbox purge`",
        ));
    }
    let (address, authority) = (roster::address(&server), &request.listening_authority);
    if authority.is_empty()
        || servers::probe(&address, authority, &local.own)
            .await
            .is_none()
    {
        check_reachable(&local, &server).await?;
    }
    let Some(leader) = shared.leader().await else {
        return Err(Status::unavailable(
            "the cluster has no leader: see `chatterbox status` on one of its servers",
        ));
    };
    let conflicts = conflicts(&local, &server);
    for old in &conflicts {
        let responds = servers::ask(old, SyncRosterRequest::default());
        if old.id == local.own || responds.await.is_ok() || !leader.has_quorum_without(&old.host) {
            return Err(in_use(old, &server));
        }
    }
    shared.update(|local| {
        check_token(local, &request.secret)?;
        // Another server with this name may have joined during the checks.
        let is_new = |one: &RosterServer| conflicts.iter().all(|old| old.id != one.id);
        if let Some(other) = self::conflicts(local, &server).into_iter().find(is_new) {
            return Err(in_use(&other, &server));
        }
        let members = roster::members(&local.roster);
        if members.len() >= SERVERS_MAX + conflicts.len() {
            return Err(Status::failed_precondition(format!(
                "a cluster can have at most {SERVERS_MAX} servers: remove one first"
            )));
        }
        let last = members.iter().map(|one| one.position).max();
        server.position = last.unwrap_or_default().saturating_add(1);
        server.set_state(State::Active);
        for old in &conflicts {
            roster::advance(&mut local.roster, &old.id, State::Removed);
        }
        tracing::info!(server = server.name, host = server.host, "added a server");
        local.roster.servers.push(server);
        Ok(())
    })?;
    Ok(AddServerResponse {
        roster: Some(shared.local().roster),
        environment: shared_settings(&shared.local()).collect(),
        replaced: conflicts.into_iter().map(|old| old.name).collect(),
    })
}

fn check_token(local: &Local, secret: &[u8]) -> Result<(), Status> {
    // The comparison of hashes may take any time: that reveals nothing about a secret.
    let hash = roster::sha256(secret);
    let mut tokens = local.roster.tokens.iter();
    let own = local.server();
    let problem = match tokens.find(|one| one.hash == hash && one.server == own.id) {
        None => "the token is not valid",
        Some(token) if token.revoked => "the token was revoked",
        Some(token) if token.expires_ms <= ops::clock::now_ms() => "the token has expired",
        Some(_) if own.state() != State::Active => "the token's server is leaving the cluster",
        Some(_) => return Ok(()),
    };
    Err(Status::permission_denied(format!(
        "{problem}: create a new one with `chatterbox server token` on a server of the cluster"
    )))
}

fn check_clock(local: &Local, time_ms: u64) -> Result<(), Status> {
    let now_ms = ops::clock::now_ms();
    if Duration::from_millis(time_ms.abs_diff(now_ms)) <= CLOCK_SKEW_MAX {
        return Ok(());
    }
    Err(Status::failed_precondition(format!(
        "this server's clock is {} {} that of {}: synchronise both clocks, for example with \
         `timedatectl set-ntp true`",
        cluster_client::terminal::duration(time_ms.abs_diff(now_ms)),
        if time_ms > now_ms {
            "ahead of"
        } else {
            "behind"
        },
        local.server().name,
    )))
}

/// While it joins, a server answers on its port with its id.
async fn check_reachable(local: &Local, server: &RosterServer) -> Result<(), Status> {
    let address = roster::address(server);
    let read_id = async {
        let mut id = vec![0; server.id.len()];
        let mut connection = TcpStream::connect(&address).await?;
        let read = timeout(CALL_TIMEOUT / 2, connection.read_exact(&mut id)).await;
        Ok::<_, std::io::Error>(read.is_ok() && id == server.id.as_bytes())
    };
    let why = match timeout(CALL_TIMEOUT, read_id).await {
        Ok(Ok(true)) => return Ok(()),
        Ok(Ok(false)) => "another machine or process answers there".to_owned(),
        Ok(Err(error)) => error.to_string(),
        Err(_) => "no response".to_owned(),
    };
    Err(Status::failed_precondition(format!(
        "{} cannot connect to this server at {address} ({why}): open that TCP port in the firewall, \
         or give this server's address with --advertise",
        local.server().name
    )))
}

/// The other members with the name or the host of `server`.
fn conflicts(local: &Local, server: &RosterServer) -> Vec<RosterServer> {
    let members = roster::members(&local.roster).into_iter();
    let others = members.filter(|one| one.id != server.id);
    let same = others.filter(|one| one.name == server.name || one.host == server.host);
    same.cloned().collect()
}

fn in_use(old: &RosterServer, new: &RosterServer) -> Status {
    let (what, option) = match old.host == new.host {
        true => (format!("address {}", old.host), "--advertise"),
        false => (format!("name {}", old.name), "--name"),
    };
    Status::already_exists(format!(
        "a running server of the cluster already has the {what}: choose another one with {option}, \
         or run `chatterbox server remove {}` first",
        old.name
    ))
}
