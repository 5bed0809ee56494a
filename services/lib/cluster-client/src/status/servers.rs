//! The servers of a cluster that `up` and `join` have set up, and its automatic HTTPS.

use std::collections::BTreeSet;

use crate::local::roster;
use crate::local::server_file::Local;
use crate::terminal::{duration, table};
use futures_util::future::join_all;
use proto::v1::roster_server::State;
use proto::v1::{Roster, RosterServer, ServerReport, SyncRosterRequest};
use serde::Serialize;

use super::issues::Issue;
use super::view::{Replica, View};
use crate::servers::{ask, host_of};

const DAY_MS: u64 = 24 * 60 * 60 * 1000;

/// The field names are those of the JSON output.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Server {
    pub name: String,
    pub address: String,
    pub zone: Option<String>,
    /// up, down or leaving.
    pub state: &'static str,
    /// Names of the voters on this server.
    pub voters: Vec<String>,
    /// Whether other servers use its membership service.
    pub membership: bool,
    pub archiver: bool,
    pub version: Option<String>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Https {
    pub domain: String,
    /// `None` until there is a certificate. Negative after its expiry.
    pub days_left: Option<i64>,
    #[serde(skip)]
    left_ms: u64,
    /// Why the last order failed.
    pub error: Option<String>,
}

/// What each member said about itself, or why it did not.
pub(super) struct Reports {
    own: String,
    roster: Roster,
    members: Vec<(RosterServer, Result<ServerReport, String>)>,
}

impl Reports {
    pub(super) async fn collect(local: &Local) -> Self {
        let request = SyncRosterRequest {
            digest: roster::digest(&local.roster),
            check_ports: true,
            ..SyncRosterRequest::default()
        };
        let members = roster::members(&local.roster);
        let responses = join_all(members.iter().map(|one| ask(one, request.clone()))).await;
        let mut roster = local.roster.clone();
        let mut reports = Vec::new();
        for (server, response) in members.into_iter().zip(responses) {
            let response = response.map_err(|error| format!("{error:#}"));
            if let Ok(Some(newer)) = response.as_ref().map(|one| &one.roster) {
                roster::merge(&mut roster, newer);
            }
            let report = response.map(|one| one.report.unwrap_or_default());
            reports.push((server.clone(), report));
        }
        Self {
            own: local.own.clone(),
            roster,
            members: reports,
        }
    }

    pub(super) fn add_to(&self, view: &mut View) {
        let voters = &view.voter_names;
        let is_listed = |one: &Replica| {
            one.is_reachable() || voters.contains(&one.name) || self.expects(&one.address)
        };
        view.replicas.retain(is_listed);
        for gateway in &mut view.gateways {
            // The membership service sees its own server's gateway at a loopback address.
            let server = self
                .members
                .iter()
                .find(|(one, _)| roster::gateway_name(&self.roster, one) == gateway.name);
            if let Some(((server, _), (_, port))) = server.zip(gateway.address.rsplit_once(':'))
                && gateway.ready.is_none()
            {
                gateway.address = format!("{}:{port}", server.host);
            }
        }
        let servers = self.members.iter();
        let servers =
            servers.map(|(server, report)| self.describe(server, report.as_ref().ok(), view));
        view.servers = servers.collect();
        view.https = self.https();
        let issues = self
            .members
            .iter()
            .flat_map(|(server, report)| match report {
                Ok(report) => self.issues_of(server, report, view),
                Err(error) => vec![down(server, error, server.id == self.own, view)],
            });
        let issues: Vec<Issue> = issues.collect();
        view.issues.extend(issues);
        // A server that is down explains the silence of its gateway.
        for (server, _) in self.members.iter().filter(|(_, report)| report.is_err()) {
            let id = format!("gateway:{}", roster::gateway_name(&self.roster, server));
            view.issues
                .retain(|issue| issue.id != id || server.id == self.own);
        }
        view.issues.extend(self.different_settings());
        view.issues
            .extend(self.failed_order().or_else(|| self.overdue_renewal()));
    }

    /// Whether a replica should run there. The membership service remembers stopped ones for minutes.
    fn expects(&self, address: &str) -> bool {
        self.members.iter().any(|(server, report)| match report {
            Ok(report) => {
                let mut ports = report.replica_ports.iter();
                ports.any(|port| address == format!("{}:{port}", server.host))
            }
            Err(_) => host_of(address) == server.host,
        })
    }

    fn responding(&self) -> impl Iterator<Item = (&RosterServer, &ServerReport)> {
        let members = self.members.iter();
        members.filter_map(|(server, report)| Some((server, report.as_ref().ok()?)))
    }

    fn describe(
        &self,
        server: &RosterServer,
        report: Option<&ServerReport>,
        view: &View,
    ) -> Server {
        let is_alone = !roster::has_grown(&self.roster);
        let here = view.replicas.iter();
        let here = here.filter(|one| is_alone || host_of(&one.address) == server.host);
        let voters = here.filter(|one| view.voter_names.contains(&one.name));
        Server {
            name: server.name.clone(),
            address: server.host.clone(),
            zone: Some(server.zone.clone()).filter(|zone| !zone.is_empty()),
            state: match (report, server.state()) {
                (None, _) => "down",
                (_, State::Leaving) => "leaving",
                _ => "up",
            },
            voters: voters.map(|one| one.name.clone()).collect(),
            membership: self
                .responding()
                .any(|(_, one)| one.membership == server.id),
            archiver: report.is_some_and(|one| one.archives),
            version: report.map(|one| one.version.clone()),
        }
    }

    fn issues_of(&self, server: &RosterServer, report: &ServerReport, view: &View) -> Vec<Issue> {
        let name = &server.name;
        // A replica that its server has just stopped is no longer in that server's report.
        let should_listen = |address: &&String| {
            self.responding().any(|(other, report)| {
                let own_ports = [other.port, roster::membership_port(other)];
                let mut ports = report.replica_ports.iter().chain(&own_ports);
                ports.any(|port| **address == format!("{}:{port}", other.host))
                    && !report.closed_ports.contains(address)
            })
        };
        let closed = report.closed_ports.iter().filter(should_listen);
        let closed = closed.map(|address| {
            let message = format!("{name} cannot connect to {address}");
            Issue::new(
                format!("port:{name}:{address}"),
                message,
                "open that TCP port in the firewall",
            )
        });
        let ports = report.port_errors.iter().zip(1..).map(|(error, number)| {
            let remedy = "HTTPS needs the ports 80 and 443 on every server (docs/operate/tls.md)";
            Issue::new(
                format!("https-port:{name}:{number}"),
                format!("{name} {error}"),
                remedy,
            )
        });
        let gateway = roster::gateway_name(&self.roster, server);
        let has_gateway = view.gateways.iter().any(|one| one.name == gateway);
        let gateway = (view.membership.reachable && view.quorum && !has_gateway).then(|| {
            let remedy = format!("run `chatterbox logs gateway-1` on {name}");
            Issue::new(
                format!("gateway:{gateway}"),
                format!("the gateway of {name} does not run"),
                remedy,
            )
        });
        let applying = (!report.applying.is_empty()).then(|| {
            let message = format!(
                "{name} has not applied the settings to its {} yet",
                report.applying.join(" and ")
            );
            let remedy = format!(
                "if this lasts, see the other problems, or run `chatterbox logs` on {name}"
            );
            Issue::new(format!("applying:{name}"), message, remedy)
        });
        let local: Vec<Issue> = serde_json::from_str(&report.problems).unwrap_or_default();
        // This command has looked at its own machine just now.
        let local = local.into_iter().filter(|_| server.id != self.own);
        closed
            .chain(ports)
            .chain(gateway)
            .chain(applying)
            .chain(local)
            .collect()
    }

    /// Users would otherwise get email from some gateways only, or the archiver would not fail over.
    fn different_settings(&self) -> Option<Issue> {
        let (first, expected) = self.responding().next()?;
        self.responding().find_map(|(other, found)| {
            let names: BTreeSet<&String> = expected
                .settings
                .keys()
                .chain(found.settings.keys())
                .collect();
            let differs =
                |name: &&String| expected.settings.get(*name) != found.settings.get(*name);
            let different: Vec<&str> = names
                .into_iter()
                .filter(differs)
                .map(String::as_str)
                .collect();
            (!different.is_empty()).then(|| {
                let (first, other, names) = (&first.name, &other.name, different.join(", "));
                Issue::new(
                    "different-settings",
                    format!("{first} and {other} have different settings: {names}"),
                    "give each one value for all servers with `chatterbox set NAME=VALUE`",
                )
            })
        })
    }

    fn https(&self) -> Option<Https> {
        let domain = Some(roster::settings(&self.roster).domain).filter(|one| !one.is_empty())?;
        let certificate = roster::certificate(&self.roster);
        let validity = certificate.and_then(|one| tls::validity(&one.chain));
        let left_ms = |end: u64| i128::from(end) - i128::from(ops::clock::now_ms());
        let end_ms = validity.as_ref().map_or(0, |valid| valid.end);
        let days = validity.map(|valid| left_ms(valid.end).div_euclid(DAY_MS.into()));
        let error = self.roster.order.as_ref().map(|one| one.error.clone());
        Some(Https {
            domain,
            days_left: days.and_then(|days| days.try_into().ok()),
            left_ms: end_ms.saturating_sub(ops::clock::now_ms()),
            error: error.filter(|error| !error.is_empty()),
        })
    }

    /// The renewal begins with a third of the lifetime left.
    fn overdue_renewal(&self) -> Option<Issue> {
        let certificate = roster::certificate(&self.roster)?;
        let valid = tls::validity(&certificate.chain)?;
        let left_ms = valid.end.saturating_sub(ops::clock::now_ms());
        (left_ms < valid.end.saturating_sub(valid.start) / 5).then(|| {
            Issue::new(
                "https-certificate",
                format!(
                    "the renewal of the certificate for {} is overdue",
                    certificate.domain
                ),
                "check the servers' clocks, and run `chatterbox server renew`".to_owned(),
            )
        })
    }

    fn failed_order(&self) -> Option<Issue> {
        let (https, order) = (self.https()?, self.roster.order.as_ref()?);
        let next_ms = order.at_ms.saturating_add(order.wait_ms);
        let wait = duration(next_ms.saturating_sub(ops::clock::now_ms()));
        Some(Issue::new(
            "https-certificate",
            format!(
                "cannot get a certificate for {}: {}",
                https.domain, https.error?
            ),
            format!(
                "remove the cause, and run `chatterbox server renew`, or wait {wait} for the next attempt"
            ),
        ))
    }
}

/// The name of the server of a replica at `address`.
pub(super) fn server_at(local: &Local, address: &str) -> Option<String> {
    let members = roster::members(&local.roster).into_iter();
    let mut found = members.filter(|one| one.host == host_of(address));
    found.next().map(|one| one.name.clone())
}

/// Whether the name is that of a removed server's gateway, or one that a gateway no longer has.
pub(super) fn is_former_gateway(roster: &Roster, name: &str) -> bool {
    let members = roster::members(roster);
    let is_in_use = members
        .iter()
        .any(|one| roster::gateway_name(roster, one) == name);
    !is_in_use && (name == "gateway-1" || roster.servers.iter().any(|one| one.name == name))
}

fn down(server: &RosterServer, error: &str, is_own: bool, view: &View) -> Issue {
    let (name, address) = (&server.name, roster::address(server));
    let responds = |one: &Replica| one.is_reachable() && host_of(&one.address) == server.host;
    let remedy = if error.to_lowercase().contains("expired") {
        format!("check that the clocks of this server and of {name} are right")
    } else if view.replicas.iter().any(responds) {
        format!(
            "its replica responds, so check the supervisor on {name}, and that port in the firewall"
        )
    } else if is_own {
        "run `chatterbox logs supervisor`".to_owned()
    } else if !view.quorum {
        super::overall::without_quorum(view)
    } else {
        format!(
            "start it, or run `chatterbox server remove {name}` if it is gone for good \
             (docs/runbooks/server-lost.md)"
        )
    };
    Issue::new(
        format!("server-down:{name}"),
        format!("the server {name} does not respond at {address}: {error}"),
        remedy,
    )
}

/// The table of servers, and the line about HTTPS.
pub(super) fn text(servers: &[Server], https: Option<&Https>) -> String {
    let or_dash = |text: String| {
        if text.is_empty() {
            "-".to_owned()
        } else {
            text
        }
    };
    let row = |server: &Server| {
        let duties = [
            ("membership", server.membership),
            ("archiver", server.archiver),
        ];
        let duties = duties
            .iter()
            .filter(|(_, runs)| *runs)
            .map(|(name, _)| *name);
        let cells = [
            server.name.clone(),
            server.state.to_owned(),
            server.address.clone(),
            server.zone.clone().unwrap_or_default(),
            server.voters.join(" "),
            duties.collect::<Vec<_>>().join(", "),
            server.version.clone().unwrap_or_default(),
        ];
        cells.map(or_dash).to_vec()
    };
    let head = [
        "SERVER",
        "STATE",
        "ADDRESS",
        "ZONE",
        "VOTERS",
        "ALSO RUNS",
        "VERSION",
    ];
    let mut text = table(&head, &servers.iter().map(row).collect::<Vec<_>>(), &[]);
    if let Some(https) = https {
        let state = match https.days_left {
            None => "no certificate yet".to_owned(),
            Some(..0) => "the certificate has expired".to_owned(),
            Some(_) => format!("the certificate expires in {}", duration(https.left_ms)),
        };
        let domain = &https.domain;
        text.push_str(&format!("\n\nhttps://{domain}: {state}"));
    }
    text
}
