//! How the processes of a server differ from those of a local cluster.

use std::net::{IpAddr, SocketAddr, TcpListener};
use std::path::PathBuf;

use cluster_client::local::kind::Kind;
use cluster_client::local::plan::{Plan, PlannedProcess, REPLICAS_MAX};
use cluster_client::local::roster;
use cluster_client::local::server_file::{Environment, Local, https_directory};
use cluster_client::local::state::{Process, State};
use proto::v1::roster_server;

use crate::spec::Spec;

const HTTPS_PORT: u16 = 443;
/// Voters move one after the other when servers join, which should not take minutes.
const CHANGE_PAUSE_MS: &str = "10000";

/// What stays the same while the supervisor runs.
pub(crate) struct Machine {
    /// With the archiver's settings, if this server has its own or copied ones.
    pub(crate) plan: Plan,
    pub(crate) program: PathBuf,
    pub(crate) data: PathBuf,
    pub(crate) environment: Environment,
    /// See [`crate::servers::any_address`].
    pub(crate) any_address: IpAddr,
}

impl Machine {
    pub(crate) fn plan(&self, local: &Local) -> Plan {
        self.plan
            .clone()
            .host(local.server().public_host.parse().ok())
    }

    /// Why the gateway cannot move to the HTTPS port, if it should and is not there yet.
    pub(crate) fn https_error(&self, local: &Local, state: &State) -> Option<String> {
        let is_there = |one: &Process| one.address.ends_with(&format!(":{HTTPS_PORT}"));
        if https_url(local, &self.plan).is_none() || state.processes_of(Kind::Gateway).any(is_there)
        {
            return None;
        }
        let address = SocketAddr::new(
            crate::servers::public_host(local, self.any_address),
            HTTPS_PORT,
        );
        let error = TcpListener::bind(address).err()?;
        Some(crate::servers::describe_port_error(address, &error))
    }

    /// The processes in the order in which they restart. The membership service follows the replicas,
    /// so that it moves no voter to another server while some still listen only on loopback.
    /// `https`: the URL that the gateways serve with the automatic certificate.
    pub(crate) fn specs(
        &self,
        local: &Local,
        slots: &[u16],
        archives: bool,
        https: Option<&str>,
    ) -> Vec<Spec> {
        let is_wanted = |process: &PlannedProcess| match process.kind {
            Kind::Replica => slots.iter().any(|slot| process.name == format!("r{slot}")),
            Kind::Archiver => archives,
            Kind::Membership | Kind::Gateway => true,
        };
        let processes = self
            .plan(local)
            .processes_up_to(REPLICAS_MAX)
            .into_iter()
            .filter(is_wanted);
        let mut specs: Vec<Spec> = processes.map(|one| self.spec(&one, local, https)).collect();
        specs.sort_by_key(|spec| spec.process.kind != Kind::Replica);
        specs
    }

    fn spec(&self, process: &PlannedProcess, local: &Local, https: Option<&str>) -> Spec {
        let mut spec = Spec::new(process, &self.plan(local), &self.program, &self.data);
        // Repeating an inherited variable would make a running process look outdated.
        let is_needed = |name: &str| {
            let is_own = name.starts_with(process.kind.prefix()) || name.starts_with("AWS_");
            is_own && std::env::var_os(name).is_none()
        };
        for (name, value) in self.environment.iter().filter(|(name, _)| is_needed(name)) {
            spec.env
                .entry(name.clone())
                .or_insert_with(|| value.clone());
        }
        match process.kind {
            Kind::Membership => self.adapt_membership(&mut spec, local),
            Kind::Replica => self.adapt_replica(&mut spec, local),
            Kind::Gateway => self.adapt_gateway(&mut spec, local, https),
            Kind::Archiver => {}
        }
        spec
    }

    fn adapt_membership(&self, spec: &mut Spec, local: &Local) {
        // The supervisor's forwarder takes its usual port.
        spec.process.port = self.plan.server_port() - 1;
        spec.set("LISTEN", spec.process.address());
        if !roster::has_grown(&local.roster) {
            return;
        }
        spec.set(
            "LISTEN",
            SocketAddr::new(self.any_address, spec.process.port),
        );
        // It must never take this server's empty replica for the start of a new cluster.
        spec.set("REPLICAS", 0);
        if !spec.is_set("VOTERS") && !spec.is_set("VOTERS_AUTO") {
            spec.set("VOTERS", roster::voters(&local.roster));
        }
        if !spec.is_set("CHANGE_PAUSE_MS") {
            spec.set("CHANGE_PAUSE_MS", CHANGE_PAUSE_MS);
        }
        let members = roster::members(&local.roster).into_iter();
        let leaving = members.filter(|one| one.state() == roster_server::State::Leaving);
        let leaving: Vec<&str> = leaving.map(|one| one.host.as_str()).collect();
        spec.set("DRAINED_HOSTS", leaving.join(","));
        if !spec.is_set("LEADER_ZONE") {
            spec.set("LEADER_ZONE", roster::settings(&local.roster).leader_zone);
        }
    }

    fn adapt_replica(&self, spec: &mut Spec, local: &Local) {
        if !roster::has_grown(&local.roster) {
            return;
        }
        let server = local.server();
        spec.process.host = server.host;
        spec.set(
            "LISTEN",
            SocketAddr::new(self.any_address, spec.process.port),
        );
        spec.set("ADVERTISE", spec.process.address());
        if !spec.is_set("ZONE") {
            spec.set("ZONE", server.zone);
        }
    }

    fn adapt_gateway(&self, spec: &mut Spec, local: &Local, https: Option<&str>) {
        let is_first = spec.process.port == self.plan.port;
        let first = roster::gateway_name(&local.roster, &local.server());
        let name = match spec.process.name.strip_prefix("gateway") {
            _ if first == "gateway-1" => spec.process.name.clone(),
            Some(number) if !is_first => first + number,
            _ => first,
        };
        spec.set("NAME", &name);
        spec.process.label = Some(name).filter(|name| *name != spec.process.name);
        let Some(url) = https else {
            return;
        };
        if !spec.is_set("PUBLIC_URL") {
            spec.set("PUBLIC_URL", format!("{url}/"));
        }
        if !spec.is_set("DNS_FAILOVER") {
            spec.set("DNS_FAILOVER", true);
        }
        spec.set("PUBLIC_TLS", https_directory(&self.data).display());
        if is_first {
            spec.process.port = HTTPS_PORT;
            spec.set(
                "LISTEN",
                SocketAddr::new(
                    crate::servers::public_host(local, self.any_address),
                    HTTPS_PORT,
                ),
            );
        }
    }
}

/// `None` on a server with its own certificate, and until there is an automatic one. The gateway keeps its
/// port until then, so that a wrong DNS record does not take the chat offline.
pub(crate) fn https_url(local: &Local, plan: &Plan) -> Option<String> {
    let certificate = roster::served_certificate(&local.roster).filter(|_| !plan.https)?;
    Some(format!("https://{}", certificate.domain))
}

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;

    use proto::v1::{PublicCertificate, Roster, RosterServer, SharedSettings};

    use super::*;

    /// The gateway's address and public URL.
    fn gateway(domain: &str, certified: Option<&str>, has_own: bool) -> (String, Option<String>) {
        let machine = Machine {
            plan: Plan::new(None, None, None, None, None).https(has_own),
            program: PathBuf::new(),
            data: PathBuf::new(),
            environment: Environment::new(),
            any_address: Ipv4Addr::UNSPECIFIED.into(),
        };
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
        let local = Local {
            roster,
            ..Local::default()
        };
        let https = https_url(&local, &machine.plan);
        let mut specs = machine.specs(&local, &[1], false, https.as_deref());
        let mut env = specs.pop().expect("the gateway").env;
        let listen = env.remove("CHATTERBOX_GATEWAY_LISTEN").expect("an address");
        (listen, env.remove("CHATTERBOX_GATEWAY_PUBLIC_URL"))
    }

    #[test]
    fn keeps_the_old_url_until_the_new_one_has_a_certificate() {
        let plain = ("127.0.0.1:1050".to_owned(), None);
        let https = |name: &str| ("0.0.0.0:443".to_owned(), Some(format!("https://{name}/")));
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
