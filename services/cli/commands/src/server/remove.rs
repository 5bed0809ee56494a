//! `chatterbox server remove`.
//!
//! A running server is marked as leaving. The membership service then moves its voters, and the other
//! servers complete the removal, even if this command has ended. A server that does not respond loses its
//! access at once.

use std::time::{Duration, Instant};

use anyhow::{bail, ensure};
use clap::Args;
use cluster_client::args::DataArgs;
use cluster_client::local::roster;
use cluster_client::local::server_file::Local;
use cluster_client::remote;
use cluster_client::servers::{self, Leader};
use cluster_client::terminal::Output;
use futures_util::future::join_all;
use proto::placement::host_name;
use proto::v1::roster_server::State;
use proto::v1::{RosterServer, SyncRosterRequest};

use super::{POLL_INTERVAL, distribute};

/// An election or a change of voters must not be taken for a lost quorum.
const ELECTION_TIMEOUT: Duration = Duration::from_secs(5);

#[derive(Debug, Args)]
pub(crate) struct RemoveArgs {
    /// The server's name or address, as `status` shows it.
    server: String,
    /// Revoke its access at once, without moving its voters first. Use this for a stolen server.
    #[arg(long)]
    force: bool,
    /// With --force, remove it even if the cluster has no quorum without it. Only a restore
    /// may then bring the chat back.
    #[arg(long, requires = "force")]
    lose_quorum: bool,
    /// How long to wait for its voters to move.
    #[arg(long, default_value_t = 600, value_name = "SECONDS")]
    timeout: u64,
    #[command(flatten)]
    data: DataArgs,
}

pub(super) async fn run(args: &RemoveArgs, output: &mut Output) -> anyhow::Result<()> {
    let data = &args.data.data;
    let local = Local::require(data)?;
    local.require_member()?;
    let server = find(&local, &args.server)?;
    let name = &server.name;
    ensure!(
        roster::active(&local.roster)
            .iter()
            .any(|one| one.id != server.id),
        "{name} is the last server of the cluster: to delete the cluster, use `chatterbox down` and `chatterbox purge`"
    );
    remote::use_operator_certificate(data)?;
    let state = match args.lose_quorum {
        true => State::Removed,
        false => next_state(&local, &server, args.force).await?,
    };
    ensure!(
        state == State::Leaving || server.id != local.own,
        "{name} cannot revoke its own access: run this command on another server"
    );
    let local = Local::update(data, |local| {
        roster::advance(&mut local.roster, &server.id, state);
        Ok(local.clone())
    })?;
    if state == State::Leaving {
        distribute(data, &local).await?;
        output.line(&format!("Moving the voters of {name} to other servers …"))?;
        wait_until_removed(args, &server).await?;
    }
    output.line(&format!(
        "Removed {name}. It has no access to the cluster any more."
    ))?;
    let local = Local::require(data)?;
    if !local.is_removed() {
        for other in distribute(data, &local).await? {
            output.line(&format!(
                "WARNING: {other} does not respond, and trusts {name} until it has heard from another \
                 server."
            ))?;
        }
    }
    let domain = roster::settings(&local.roster).domain;
    if !domain.is_empty() {
        output.line(&format!("Delete its DNS record for {domain}."))?;
    }
    if roster::members(&local.roster).len() < 3 {
        output.line("With fewer than three servers, the cluster does not tolerate a failure.")?;
    }
    Ok(())
}

fn find(local: &Local, wanted: &str) -> anyhow::Result<RosterServer> {
    let members = roster::members(&local.roster);
    let is_meant =
        |one: &&&RosterServer| one.name == wanted || host_name(&one.host) == host_name(wanted);
    match members.iter().filter(is_meant).collect::<Vec<_>>()[..] {
        [server] => Ok((*server).clone()),
        _ => {
            let known = members
                .iter()
                .map(|one| format!("{} ({})", one.name, one.host));
            let known = known.collect::<Vec<_>>().join(", ");
            bail!("`{wanted}` does not name exactly one server: choose from {known}")
        }
    }
}

async fn next_state(local: &Local, server: &RosterServer, force: bool) -> anyhow::Result<State> {
    let members = roster::members(&local.roster);
    let asked = members
        .iter()
        .map(|one| servers::ask(one, SyncRosterRequest::default()));
    let (mut responds, mut replicas) = (false, Vec::new());
    for (member, response) in members.iter().zip(join_all(asked).await) {
        if let Some(report) = response.ok().and_then(|response| response.report) {
            responds |= member.id == server.id;
            let ports = report.replica_ports.iter();
            replicas.extend(ports.map(|port| format!("{}:{port}", member.host)));
        }
    }
    let deadline = Instant::now() + ELECTION_TIMEOUT;
    let mut leader = Leader::among(&replicas).await;
    while leader.is_none() && Instant::now() < deadline {
        tokio::time::sleep(POLL_INTERVAL).await;
        leader = Leader::among(&replicas).await;
    }
    match leader {
        Some(_) if responds && !force => Ok(State::Leaving),
        Some(leader) if leader.has_quorum_without(&server.host) => Ok(State::Removed),
        _ => bail!(
            "the cluster has no quorum without {}, so nothing was changed: see `chatterbox status`. If most \
             servers are lost for good, run `chatterbox restore`. If the server was stolen and must go anyway, add --force --lose-quorum",
            server.name
        ),
    }
}

async fn wait_until_removed(args: &RemoveArgs, server: &RosterServer) -> anyhow::Result<()> {
    let started = Instant::now();
    loop {
        let local = Local::require(&args.data.data)?;
        match roster::server(&local.roster, &server.id).map(RosterServer::state) {
            Some(State::Leaving) => {}
            Some(State::Active) => bail!(
                "{} stays, because the cluster was changed at the same time: see `chatterbox status`",
                server.name
            ),
            _ => return Ok(()),
        }
        ensure!(
            started.elapsed() < Duration::from_secs(args.timeout),
            "the voters of {} have not moved yet. The removal continues by itself, and `chatterbox \
             node list` shows what it waits for",
            server.name
        );
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}
