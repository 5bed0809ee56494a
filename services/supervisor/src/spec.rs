//! Which processes a server runs, and the program, arguments and environment of each.

use std::net::{SocketAddr, TcpListener};
use std::path::{Path, PathBuf};

use cluster_client::local::kind::Kind;
use cluster_client::local::plan::{
    LOCAL_CLUSTER, Plan, PlannedProcess, REPLICAS_MAX, certificates, log_file,
};
use cluster_client::local::server_file::{Local, https_directory};
use cluster_client::local::settings::{AWS_IDENTITY, Environment, RECIPIENTS, variables};
use cluster_client::local::state::{Process, State};
use cluster_client::local::{ca, roster};
use proto::v1::roster_server;
use tokio::process::Command;

use crate::network::{any_address, describe_port_error, is_own_address, public_host};

const HTTPS_PORT: u16 = 443;
/// Voters move one after the other when servers join, which should not take minutes.
const CHANGE_PAUSE_MS: &str = "10000";

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Spec {
    pub(crate) process: PlannedProcess,
    pub(crate) program: PathBuf,
    pub(crate) args: Vec<String>,
    /// Overrides the supervisor's environment. An empty value unsets a variable.
    pub(crate) env: Environment,
    /// Receives stdout and stderr.
    pub(crate) log: PathBuf,
    /// Directory of the cluster's certificates; `None`: plain text.
    pub(crate) certificates: Option<PathBuf>,
}

impl Spec {
    pub(crate) fn command(&self) -> Command {
        let mut command = Command::new(&self.program);
        command.args(&self.args);
        let is_stored = |name: &&str| self.env.get(*name).is_some_and(|value| !value.is_empty());
        if AWS_IDENTITY.iter().any(is_stored) {
            // An inherited token or endpoint does not belong to these credentials.
            for name in variables().keys().filter(|name| name.starts_with("AWS_")) {
                command.env_remove(name);
            }
        }
        for (name, value) in &self.env {
            match value.as_str() {
                "" => command.env_remove(name),
                _ => command.env(name, value),
            };
        }
        command
    }

    /// Sets one of the service's settings, such as `LISTEN`.
    fn set(&mut self, setting: &str, value: impl ToString) {
        let name = format!("{}{setting}", self.process.kind.prefix());
        self.env.insert(name, value.to_string());
    }
}

/// Derives the processes from the roster and the settings.
pub(crate) struct Planner<'a> {
    pub(crate) plan: Plan,
    local: &'a Local,
    program: &'a Path,
    /// Absolute, because a process may change its directory.
    data: &'a Path,
    /// The URL that the gateways serve with the automatic certificate. They keep their port until there is one, so
    /// that a wrong DNS record does not take the chat offline.
    https: Option<String>,
}

impl<'a> Planner<'a> {
    pub(crate) fn new(plan: &Plan, local: &'a Local, program: &'a Path, data: &'a Path) -> Self {
        let plan = plan.clone().following(local);
        let certificate = roster::served_certificate(&local.roster).filter(|_| !plan.https);
        let https = certificate.map(|one| format!("https://{}", one.domain));
        Self {
            plan,
            local,
            program,
            data,
            https,
        }
    }

    /// Keeps the gateway on its old port if it cannot move to the HTTPS port, and returns why.
    pub(crate) fn check_https_port(&mut self, state: &State) -> Option<String> {
        let is_there = |one: &Process| one.address.ends_with(&format!(":{HTTPS_PORT}"));
        if self.https.is_none() || state.processes_of(Kind::Gateway).any(is_there) {
            return None;
        }
        let address = SocketAddr::new(public_host(self.local, any_address()), HTTPS_PORT);
        let error = TcpListener::bind(address).err()?;
        self.https = None;
        Some(describe_port_error(address, &error))
    }

    pub(crate) fn url(&self) -> String {
        self.https.clone().unwrap_or_else(|| self.plan.url())
    }

    /// The processes with the replicas in these `slots`.
    pub(crate) fn specs(&self, slots: &[u16], archives: bool) -> Vec<Spec> {
        let mut processes = self.plan.processes_up_to(REPLICAS_MAX);
        processes.retain(|one| {
            one.kind != Kind::Replica || slots.iter().any(|slot| one.name == format!("r{slot}"))
        });
        processes.extend(archives.then(PlannedProcess::archiver));
        processes
            .into_iter()
            .map(|process| self.spec(process))
            .collect()
    }

    fn spec(&self, process: PlannedProcess) -> Spec {
        let (kind, directory) = (
            process.kind,
            self.data.join(&process.name).display().to_string(),
        );
        let mut spec = Spec {
            program: self.program.to_owned(),
            args: vec![kind.program().to_owned()],
            env: self.settings_of(kind),
            log: log_file(self.data, &process.name),
            certificates: (!self.plan.plain).then(|| certificates(self.data)),
            process,
        };
        if let Some(certificates) = &spec.certificates {
            spec.set(
                "TLS",
                ca::role_directory(certificates, kind.role()).display(),
            );
        }
        if let Some(address) = spec.process.metrics.clone() {
            spec.set("METRICS", address);
        }
        match kind {
            Kind::Membership => self.membership(&mut spec, &directory),
            Kind::Replica => self.replica(&mut spec, &directory),
            Kind::Gateway => self.gateway(&mut spec),
            Kind::Archiver => {
                spec.args = ["archive", "run", "--work", &directory]
                    .map(str::to_owned)
                    .into();
                spec.set("DATA", self.data.display());
            }
        }
        // A gateway's restart would disconnect its users. It needs the host only if its server cannot reach that.
        let host = self.local.server().host;
        if roster::has_grown(&self.local.roster)
            && (kind != Kind::Gateway || !is_own_address(&host))
        {
            spec.env.insert(tls::OWN_HOST_VARIABLE.to_owned(), host);
        }
        spec
    }

    /// Only what a process uses, so that a change restarts no other.
    fn settings_of(&self, kind: Kind) -> Environment {
        let uses_s3 =
            kind == Kind::Archiver || (kind == Kind::Replica && self.is_set(kind, "file_storage"));
        let mut settings = self.local.environment();
        settings.retain(|name, _| match kind {
            _ if name.starts_with("AWS_") => uses_s3,
            Kind::Archiver => name.starts_with("CHATTERBOX_ARCHIVE_") || name == RECIPIENTS,
            service => name.starts_with(service.prefix()),
        });
        settings
    }

    /// Whether the operator has chosen a value for one of a service's settings.
    fn is_set(&self, kind: Kind, key: &str) -> bool {
        self.local.look_up(kind, key).is_some()
    }

    fn set_default(&self, spec: &mut Spec, key: &str, value: impl ToString) {
        if !self.is_set(spec.process.kind, key) {
            spec.set(&key.to_uppercase(), value);
        }
    }

    fn membership(&self, spec: &mut Spec, directory: &str) {
        let roster = &self.local.roster;
        if roster::is_shared(roster) {
            // The supervisor's forwarder takes its usual port.
            spec.process.port = self.plan.server_port() - 1;
        }
        spec.set("LISTEN", spec.process.address());
        spec.set("DATA", directory);
        spec.set("CLUSTER", LOCAL_CLUSTER);
        spec.set("REPLICAS", self.plan.replicas);
        if !roster::has_grown(roster) {
            return;
        }
        spec.set("LISTEN", SocketAddr::new(any_address(), spec.process.port));
        // It must never take this server's empty replica for the start of a new cluster.
        spec.set("REPLICAS", 0);
        if !self.is_set(Kind::Membership, "voters_auto") {
            self.set_default(spec, "voters", roster::voters(roster));
        }
        self.set_default(spec, "change_pause_ms", CHANGE_PAUSE_MS);
        self.set_default(spec, "leader_zone", roster::settings(roster).leader_zone);
        let members = roster::members(roster).into_iter();
        let leaving = members.filter(|one| one.state() == roster_server::State::Leaving);
        let leaving: Vec<&str> = leaving.map(|one| one.host.as_str()).collect();
        spec.set("DRAINED_HOSTS", leaving.join(","));
    }

    fn replica(&self, spec: &mut Spec, directory: &str) {
        spec.set("LISTEN", spec.process.address());
        spec.set("DATA", directory);
        spec.set("MEMBERSHIP", format!("http://{}", self.plan.membership()));
        if roster::has_grown(&self.local.roster) {
            let server = self.local.server();
            spec.process.host = server.host;
            spec.set("LISTEN", SocketAddr::new(any_address(), spec.process.port));
            self.set_default(spec, "zone", server.zone);
        }
        spec.set("ADVERTISE", spec.process.address());
    }

    fn gateway(&self, spec: &mut Spec) {
        let is_first = spec.process.port == self.plan.port;
        let first = roster::gateway_name(&self.local.roster, &self.local.server());
        let name = match spec.process.name.strip_prefix("gateway") {
            _ if first == "gateway-1" => spec.process.name.clone(),
            Some(number) if !is_first => first + number,
            _ => first,
        };
        spec.set("NAME", &name);
        spec.process.label = Some(name).filter(|name| *name != spec.process.name);
        spec.set(
            "LISTEN",
            SocketAddr::new(self.plan.listens_on(), spec.process.port),
        );
        spec.set("MEMBERSHIP", format!("http://{}", self.plan.membership()));
        // For its checks of the cluster.
        spec.env.insert(
            "CHATTERBOX_SERVER_DATA".to_owned(),
            self.data.display().to_string(),
        );
        let Some(url) = &self.https else {
            // Email needs a URL, also while the first certificate is being ordered.
            let domain = roster::settings(&self.local.roster).domain;
            if !domain.is_empty() && self.is_set(Kind::Gateway, "smtp_url") {
                self.set_default(spec, "public_url", format!("https://{domain}/"));
            }
            return;
        };
        self.set_default(spec, "public_url", format!("{url}/"));
        self.set_default(spec, "dns_failover", true);
        spec.set("PUBLIC_TLS", https_directory(self.data).display());
        if is_first {
            spec.process.port = HTTPS_PORT;
            spec.set(
                "LISTEN",
                SocketAddr::new(public_host(self.local, any_address()), HTTPS_PORT),
            );
        }
    }
}

#[cfg(test)]
mod tests {
    use proto::v1::{PublicCertificate, Roster, RosterServer, SharedSettings};

    use super::*;

    /// The gateway's address and public URL.
    fn gateway(domain: &str, certified: Option<&str>, has_own: bool) -> (String, Option<String>) {
        let roster = Roster {
            servers: vec![RosterServer::default()],
            settings: Some(SharedSettings {
                domain: domain.to_owned(),
                ..SharedSettings::default()
            }),
            certificate: certified.map(|domain| PublicCertificate {
                domain: domain.to_owned(),
                chain: "a chain".to_owned(),
                ..PublicCertificate::default()
            }),
            ..Roster::default()
        };
        let mut local = Local {
            roster,
            ..Local::default()
        };
        local.set(
            "CHATTERBOX_GATEWAY_PUBLIC_TLS",
            if has_own { "/own" } else { "" },
            "a test",
        );
        let (plan, path) = (Plan::new(None, None, None, None, None), Path::new(""));
        let mut specs = Planner::new(&plan, &local, path, path).specs(&[1], false);
        let mut env = specs.pop().expect("the gateway").env;
        let listen = env.remove("CHATTERBOX_GATEWAY_LISTEN").expect("an address");
        (listen, env.remove("CHATTERBOX_GATEWAY_PUBLIC_URL"))
    }

    #[test]
    fn keeps_the_old_url_until_the_new_one_has_a_certificate() {
        let plain = ("127.0.0.1:1050".to_owned(), None);
        let https = |name: &str| {
            (
                SocketAddr::new(any_address(), 443).to_string(),
                Some(format!("https://{name}/")),
            )
        };
        assert_eq!(gateway("a.test", None, false), plain);
        assert_eq!(gateway("a.test", Some("a.test"), false), https("a.test"));
        assert_eq!(gateway("b.test", Some("a.test"), false), https("a.test"));
        assert_eq!(gateway("", Some("a.test"), false), plain);
        assert_eq!(
            gateway("a.test", Some("a.test"), true),
            plain,
            "its own wins"
        );
    }
}
