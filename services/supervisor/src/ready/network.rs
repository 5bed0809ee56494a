//! What a server with a domain or with other servers needs besides its processes: a certificate and open ports.

use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{bail, ensure};
use cluster_client::local::plan::REPLICAS_MAX;
use cluster_client::local::roster;
use cluster_client::local::server_file::Local;
use cluster_client::local::state::State;
use cluster_client::terminal::Output;
use cluster_client::{remote, servers};
use futures_util::future::join_all;
use proto::v1::{RosterServer, ServerReport, SyncRosterRequest};

const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// A port may be closed for this long after its service has started.
const CLOSED_PORT_TIMEOUT: Duration = Duration::from_secs(20);

pub(super) struct Check {
    needs_certificate: bool,
    deadline: Instant,
    has_announced_order: bool,
    /// Since when a port has been closed although no server was restarting its services.
    closed_since: Option<Instant>,
}

impl Check {
    pub(super) const fn new(needs_certificate: bool, deadline: Instant) -> Self {
        Self {
            needs_certificate,
            deadline,
            has_announced_order: false,
            closed_since: None,
        }
    }

    /// Pauses before it returns `false`, and fails when waiting is no use.
    pub(super) async fn is_ready(
        &mut self,
        data: &Path,
        local: &Local,
        state: &State,
        output: &mut Output,
    ) -> anyhow::Result<bool> {
        if !roster::is_shared(&local.roster) {
            return Ok(true);
        }
        remote::use_operator_certificate(data)?;
        // A server that has just joined learns the ports of the others late, so one success proves nothing.
        let is_ready = self.has_certificate(local, state, output)?
            && self.has_open_ports(local, state).await?;
        if !is_ready {
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        Ok(is_ready)
    }

    fn has_certificate(
        &mut self,
        local: &Local,
        state: &State,
        output: &mut Output,
    ) -> anyhow::Result<bool> {
        let (domain, order) = (
            roster::settings(&local.roster).domain,
            local.roster.order.clone().unwrap_or_default(),
        );
        let is_ordering = roster::certificate(&local.roster).is_none() || order.requested;
        if !self.needs_certificate || domain.is_empty() || !is_ordering {
            return Ok(true);
        }
        ensure!(
            order.error.is_empty(),
            "cannot get a certificate for {domain}: {}\nChatterbox runs at {} and keeps trying. Repeat this command \
             to try at once",
            order.error,
            state.url
        );
        ensure!(
            Instant::now() < self.deadline,
            "no certificate for {domain} yet: see `chatterbox status`"
        );
        if !std::mem::replace(&mut self.has_announced_order, true) {
            output.line(&format!("  ordering a certificate for {domain} …"))?;
        }
        Ok(false)
    }

    async fn has_open_ports(&mut self, local: &Local, state: &State) -> anyhow::Result<bool> {
        let reports = reports(local).await;
        let own = reports.iter().filter(|(server, _)| server.id == local.own);
        if let Some(error) = own.flat_map(|(_, report)| &report.port_errors).next() {
            bail!(
                "this server {error}. It runs at {}, and keeps trying",
                state.url
            );
        }
        let Some(problem) = closed_port(&local.server(), &reports) else {
            self.closed_since = None;
            return Ok(true);
        };
        // The first server's replicas listen only on loopback until each has restarted.
        if let Some((server, _)) = reports
            .iter()
            .find(|(_, report)| !report.applying.is_empty())
        {
            self.closed_since = None;
            ensure!(
                Instant::now() < self.deadline,
                "{} is still restarting its services. This server continues by itself: see `chatterbox status`",
                server.name
            );
            return Ok(false);
        }
        let since = *self.closed_since.get_or_insert_with(Instant::now);
        ensure!(
            since.elapsed() < CLOSED_PORT_TIMEOUT && Instant::now() < self.deadline,
            "{problem}: open the TCP ports {} to {} between all servers. This server stays in the cluster, and \
             continues by itself once they are open",
            state.plan.server_port() - 1,
            state.plan.replica_port(REPLICAS_MAX)
        );
        Ok(false)
    }
}

/// The reports of the servers that respond.
async fn reports(local: &Local) -> Vec<(RosterServer, ServerReport)> {
    let request = SyncRosterRequest {
        check_ports: true,
        ..SyncRosterRequest::default()
    };
    let report = async |server: &RosterServer| {
        let response = servers::ask(server, request.clone()).await.ok()?;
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
            let host = servers::host_of(address);
            // A port that is closed on its own server belongs to a service that does not run.
            let listens = |(other, its): &(RosterServer, ServerReport)| {
                other.host == host && !its.closed_ports.contains(address)
            };
            (host == own.host || server.id == own.id) && reports.iter().any(listens)
        };
        let address = report.closed_ports.iter().find(matters)?;
        Some(format!("{} cannot connect to {address}", server.name))
    })
}
