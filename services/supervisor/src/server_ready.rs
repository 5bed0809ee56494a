//! Waits until a server has applied its roster and serves users, and says what to do next.

use std::path::Path;
use std::time::{Duration, Instant};

use crate::servers::token::{self, Token};
use anyhow::bail;
use cluster_client::local::kind::Kind;
use cluster_client::local::plan::{LOCAL_CLUSTER, certificates, scheme};
use cluster_client::local::server_file::Local;
use cluster_client::local::state::State;
use cluster_client::local::{ca, roster};
use cluster_client::terminal::Output;
use cluster_client::{http, remote, servers as peers};
use futures_util::future::join_all;
use proto::v1::get_status_response::Phase;
use proto::v1::{RosterServer, ServerReport, SyncRosterRequest};
use tls::authority::Authority;

use crate::logs;

const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// A port of another server is closed for a moment while its replica restarts.
const CLOSED_PORT_TIMEOUT: Duration = Duration::from_secs(20);
/// The default port of `join`.
pub(crate) const SERVER_PORT: u16 = 1060;

/// `needs_certificate`: a failed order is an error, instead of a warning in `status`.
pub(crate) async fn wait(
    data: &Path,
    within: Duration,
    needs_certificate: bool,
    output: &mut Output,
) -> anyhow::Result<()> {
    let started = Instant::now();
    let mut shown = Vec::new();
    loop {
        let (local, state) = (Local::require(data)?, State::require(data)?);
        let Some(pending) = pending(data, &local, &state, needs_certificate).await? else {
            return Ok(());
        };
        let timeout = match pending {
            Pending::Port(_) => within.min(CLOSED_PORT_TIMEOUT),
            Pending::Process(_) | Pending::Certificate(_) => within,
        };
        let is_late = started.elapsed() > timeout;
        match pending {
            Pending::Port(problem) if is_late => bail!(
                "{problem}: open the TCP ports {} to {} between all servers. This server stays in \
                 the cluster, and continues by itself once they are open",
                state.plan.server_port() - 1,
                state
                    .plan
                    .replica_port(cluster_client::local::plan::REPLICAS_MAX)
            ),
            Pending::Process(name) if is_late => bail!(
                "not ready within {} s: waiting for {name}; the end of its log:\n{}\nSee \
                 `chatterbox status`",
                within.as_secs(),
                logs::tail(data, &name, 8)
            ),
            Pending::Certificate(domain) if is_late => {
                bail!("no certificate for {domain} yet: see `chatterbox status`")
            }
            Pending::Certificate(domain) if !shown.contains(&domain) => {
                output.line(&format!("  ordering a certificate for {domain} …"))?;
                shown.push(domain);
            }
            _ => {}
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

enum Pending {
    Process(String),
    Port(String),
    Certificate(String),
}

async fn pending(
    data: &Path,
    local: &Local,
    state: &State,
    needs_certificate: bool,
) -> anyhow::Result<Option<Pending>> {
    require_member(local)?;
    if local.discards_data || !state.follows(&local.roster) {
        return Ok(Some(Pending::Process("supervisor".to_owned())));
    }
    remote::use_operator_certificate(data)?;
    let (domain, order) = (roster::settings(&local.roster).domain, &local.roster.order);
    let order = order.clone().unwrap_or_default();
    let is_ordering = roster::certificate(&local.roster).is_none() || order.requested;
    if needs_certificate && !domain.is_empty() && is_ordering {
        if order.error.is_empty() {
            return Ok(Some(Pending::Certificate(domain)));
        }
        bail!(
            "cannot get a certificate for {domain}: {}\nChatterbox runs at {} and keeps trying. \
             Repeat this command to try at once",
            order.error,
            state.url
        );
    }
    let reports = reports(local).await;
    let own = reports.iter().filter(|(server, _)| server.id == local.own);
    if let Some(error) = own.flat_map(|(_, report)| &report.port_errors).next() {
        bail!(
            "this server {error}. It runs at {}, and keeps trying",
            state.url
        );
    }
    if let Some(problem) = closed_port(&local.server(), &reports) {
        return Ok(Some(Pending::Port(problem)));
    }
    Ok(unready_process(state).await.map(Pending::Process))
}

/// A replica still names its last leader after the quorum is lost, so that leader is asked, too.
pub(crate) async fn is_ready(state: &State) -> bool {
    let replicas = state.processes_of(Kind::Replica);
    let addresses: Vec<_> = replicas.map(|one| one.address.clone()).collect();
    unready_process(state).await.is_none() && peers::Leader::among(&addresses).await.is_some()
}

/// The name of a process on this server that is not ready.
async fn unready_process(state: &State) -> Option<String> {
    for process in &state.processes {
        let is_ready = match process.kind {
            // A new replica may need hours to copy the data, and `status` shows its progress.
            Kind::Replica => {
                let status = remote::status(&process.address).await;
                status.is_ok_and(|status| status.leader != 0 || status.phase() == Phase::Restoring)
            }
            Kind::Gateway => {
                let scheme = scheme(state.is_https());
                http::is_ready(&format!("{scheme}://{}", process.address)).await
            }
            Kind::Membership | Kind::Archiver => true,
        };
        if !is_ready {
            return Some(process.name.clone());
        }
    }
    None
}

pub(crate) fn require_member(local: &Local) -> anyhow::Result<()> {
    if local.is_removed() {
        bail!(
            "this server was removed from its cluster: add it again with `chatterbox join`, or stop \
             it and delete its data with `chatterbox purge`"
        );
    }
    Ok(())
}

/// The reports of the servers that respond.
async fn reports(local: &Local) -> Vec<(RosterServer, ServerReport)> {
    let request = SyncRosterRequest {
        check_ports: true,
        ..SyncRosterRequest::default()
    };
    let report = async |server: &RosterServer| {
        let response = peers::ask(server, request.clone()).await.ok()?;
        Some((server.clone(), response.report?))
    };
    let members = roster::members(&local.roster).into_iter();
    join_all(members.map(report))
        .await
        .into_iter()
        .flatten()
        .collect()
}

/// A port that is closed between this server and another one that responds.
fn closed_port(own: &RosterServer, reports: &[(RosterServer, ServerReport)]) -> Option<String> {
    reports.iter().find_map(|(server, report)| {
        let matters = |address: &&String| {
            let host = peers::host_of(address);
            let responds = reports.iter().any(|(other, _)| other.host == host);
            host == own.host || (server.id == own.id && responds)
        };
        let address = report.closed_ports.iter().find(matters)?;
        Some(format!("{} cannot connect to {address}", server.name))
    })
}

/// Creates a token, and returns the command that uses it.
pub fn join_command(data: &Path, lifetime: Duration) -> anyhow::Result<String> {
    Local::update(data, |local| {
        anyhow::ensure!(
            roster::active(&local.roster)
                .iter()
                .any(|one| one.id == local.own),
            "this server is leaving its cluster, or has left it: use another server"
        );
        let authority = certificates(data).join(ca::AUTHORITY);
        let pin = Authority::open_or_create(&authority, LOCAL_CLUSTER)?.pin();
        let token = Token::create(local, pin, lifetime)?.encode();
        let server = local.server();
        let address = match server.port == u32::from(SERVER_PORT) {
            true => server.host,
            false => roster::address(&server),
        };
        let address = cluster_client::terminal::shell_word(address);
        Ok(format!("chatterbox join {address} {token}"))
    })
}

/// `invites`: adds the command for further servers, with a new token, unless there are three already.
pub(crate) fn welcome(data: &Path, invites: bool) -> anyhow::Result<String> {
    let (local, state) = (Local::require(data)?, State::require(data)?);
    let count = roster::members(&local.roster).len();
    let mut text = format!("Ready:  {}\n\n", state.url);
    text.push_str(&match count {
        1 => "The cluster has one server.".to_owned(),
        2 => "The cluster has two servers, which do not yet tolerate a failure. Add a third one."
            .to_owned(),
        _ => format!(
            "The cluster has {count} servers. Its voters move by themselves, and `chatterbox status` \
             shows which failure it tolerates."
        ),
    });
    let domain = roster::settings(&local.roster).domain;
    if count > 1 && !domain.is_empty() {
        text.push_str(&format!(
            "\nGive {domain} one DNS record for each server's public IP address."
        ));
    }
    if invites && count < 3 {
        text.push_str(&format!(
            "\n\nTo add a server, run this on it within an hour:\n\n  {}",
            join_command(data, token::LIFETIME)?
        ));
    }
    Ok(text)
}
