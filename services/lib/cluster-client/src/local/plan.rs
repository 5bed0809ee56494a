//! The processes and ports of a local cluster. Pure.

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv4Addr};
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use crate::local::kind::Kind;
use crate::local::server_file::Local;

/// Default port of the first gateway.
pub const PORT: u16 = 1050;
const REPLICAS: u16 = 3;
pub const REPLICAS_MAX: u16 = 7;
pub const LOCAL_CLUSTER: &str = "local";
/// The data directory of the Debian package.
pub const PACKAGE_DATA: &str = "/var/lib/chatterbox";
/// Name of the archiver's process, log and work directory.
pub const ARCHIVER: &str = "archiver";

/// The operator's choices. Stored in `cluster.json`, so that the next `up` needs no flags.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Plan {
    /// Port of the first gateway.
    pub port: u16,
    /// Port of the first replica.
    pub base_port: u16,
    pub replicas: u16,
    pub gateways: u16,
    /// Where the gateways listen.
    #[serde(default = "loopback")]
    host: IpAddr,
    /// Plain text instead of TLS between the services.
    #[serde(default)]
    pub plain: bool,
    /// HTTPS with the operator's own certificate.
    #[serde(default)]
    pub https: bool,
    /// First port for metrics, from `--metrics`. Each process has its own.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    metrics_port: Option<u16>,
    /// Address for the metrics of the first process of a kind, from the setting that all processes
    /// inherit. The others count the port up.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    metrics: BTreeMap<Kind, String>,
    /// Only in a file of version 1.1.0 or earlier. `up` moves it into the stored settings.
    #[serde(default, skip_serializing)]
    pub archiving: Option<Archiving>,
}

#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
pub struct Archiving {
    pub to: String,
    pub recipients: String,
}

fn loopback() -> IpAddr {
    Ipv4Addr::LOCALHOST.into()
}

/// URL scheme of the gateways.
pub fn scheme(https: bool) -> &'static str {
    if https { "https" } else { "http" }
}

/// Exists while the cluster is a trial.
pub fn trial_file(data: &Path) -> PathBuf {
    data.join("trial")
}

pub fn log_file(data: &Path, name: &str) -> PathBuf {
    data.join("logs").join(format!("{name}.log"))
}

/// Directory of the authority and the certificates.
pub fn certificates(data: &Path) -> PathBuf {
    data.join("tls")
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PlannedProcess {
    pub name: String,
    pub kind: Kind,
    /// On a server: the name under which `status` shows it, such as `r1029` for the process `r1`.
    pub label: Option<String>,
    /// Where this machine reaches it. An IPv6 address is in brackets.
    pub host: String,
    /// 0 for the archiver, which does not listen.
    pub port: u16,
    /// host:port of its metrics.
    pub metrics: Option<String>,
}

impl Plan {
    /// Takes missing values from `before`, else from the defaults.
    pub fn new(
        port: Option<u16>,
        base_port: Option<u16>,
        replicas: Option<u16>,
        gateways: Option<u16>,
        before: Option<&Self>,
    ) -> Self {
        let moved = port.is_some();
        let default = Self {
            port: PORT,
            base_port: PORT + 11,
            replicas: REPLICAS,
            gateways: 1,
            host: loopback(),
            plain: false,
            https: false,
            metrics_port: None,
            metrics: BTreeMap::new(),
            archiving: None,
        };
        let before = before.unwrap_or(&default);
        let port = port.unwrap_or(before.port);
        let derived = if moved {
            port.saturating_add(11)
        } else {
            before.base_port
        };
        Self {
            port,
            base_port: base_port.unwrap_or(derived),
            replicas: replicas.unwrap_or(before.replicas),
            gateways: gateways.unwrap_or(before.gateways),
            host: before.host,
            plain: false,
            https: false,
            metrics_port: before.metrics_port,
            metrics: BTreeMap::new(),
            archiving: None,
        }
    }

    /// Sets plain text between the services. It is not inherited from `before`.
    pub fn plain(self, plain: bool) -> Self {
        Self { plain, ..self }
    }

    /// Sets where the gateways listen; `None`: as before.
    pub fn host(self, host: Option<IpAddr>) -> Self {
        let host = host.unwrap_or(self.host);
        Self { host, ..self }
    }

    /// Sets the first port for metrics. `None`: as before. 0 turns them off.
    pub fn metrics(self, port: Option<u16>) -> Self {
        let metrics_port = port.or(self.metrics_port).filter(|port| *port > 0);
        Self {
            metrics_port,
            ..self
        }
    }

    /// Takes over what the roster and the settings decide.
    pub fn following(self, local: &Local) -> Self {
        let metrics = |kind: Kind| Some((kind, local.look_up(kind, "metrics")?));
        Self {
            https: local.look_up(Kind::Gateway, "public_tls").is_some(),
            metrics: Kind::SERVICES.into_iter().filter_map(metrics).collect(),
            ..self.host(local.server().public_host.parse().ok())
        }
    }

    /// The port from `--metrics`, or 0.
    pub fn metrics_port(&self) -> u16 {
        self.metrics_port.unwrap_or(0)
    }

    /// URL of the page.
    pub fn url(&self) -> String {
        let host = match self.gateway_host() {
            host if host.is_loopback() => "localhost".to_owned(),
            IpAddr::V6(host) => format!("[{host}]"),
            IpAddr::V4(host) => host.to_string(),
        };
        format!("{}://{host}:{}", scheme(self.https), self.port)
    }

    /// The address on which the gateways listen.
    pub const fn listens_on(&self) -> IpAddr {
        self.host
    }

    /// Where this machine reaches the gateways.
    fn gateway_host(&self) -> IpAddr {
        match self.host {
            host if host.is_unspecified() => loopback(),
            host => host,
        }
    }

    /// host:port of membership.
    pub fn membership(&self) -> String {
        format!("127.0.0.1:{}", self.port.saturating_add(1))
    }

    /// Port on which the supervisor talks to other servers.
    pub const fn server_port(&self) -> u16 {
        self.port.saturating_add(10)
    }

    /// `number` counts from 1.
    pub const fn replica_port(&self, number: u16) -> u16 {
        self.base_port.saturating_add(number - 1)
    }

    /// All services, in start order.
    pub fn processes(&self) -> Vec<PlannedProcess> {
        self.processes_up_to(self.replicas)
    }

    /// Like [`Self::processes`], with replicas up to the number `highest`. The additional ones follow the
    /// gateways, so that no other process gets another port for its metrics.
    pub fn processes_up_to(&self, highest: u16) -> Vec<PlannedProcess> {
        let port = self.port.saturating_add(1);
        let membership = PlannedProcess::new("membership", Kind::Membership, loopback(), port);
        let replica = |number| {
            let (name, port) = (format!("r{number}"), self.replica_port(number));
            PlannedProcess::new(&name, Kind::Replica, loopback(), port)
        };
        let replicas = (1..=self.replicas).map(replica);
        let gateways = (1..=self.gateways).map(|number| {
            // The second gateway skips the port of membership.
            let offset = if number == 1 { 0 } else { number };
            let (name, port) = (
                format!("gateway-{number}"),
                self.port.saturating_add(offset),
            );
            PlannedProcess::new(&name, Kind::Gateway, self.gateway_host(), port)
        });
        let processes = std::iter::once(membership).chain(replicas).chain(gateways);
        let processes = processes.chain((self.replicas + 1..=highest).map(replica));
        let mut counts = BTreeMap::new();
        let with_metrics = |(index, process): (u16, PlannedProcess)| {
            let count: &mut u16 = counts.entry(process.kind).or_default();
            let setting = self.metrics.get(&process.kind);
            let counted_up = setting.and_then(|address| {
                let (host, port) = address.rsplit_once(':')?;
                let port = port.parse::<u16>().ok()?.saturating_add(*count);
                Some(format!("{host}:{port}"))
            });
            *count += 1;
            let port = self.metrics_port.map(|first| first.saturating_add(index));
            let metrics = counted_up.or_else(|| Some(format!("127.0.0.1:{}", port?)));
            PlannedProcess { metrics, ..process }
        };
        (0..).zip(processes).map(with_metrics).collect()
    }

    /// The options of `up` that lead to this plan.
    pub fn options(&self) -> String {
        let Self {
            port,
            base_port,
            replicas,
            gateways,
            host,
            plain,
            metrics_port,
            ..
        } = self;
        let mut options = format!(
            "--port {port} --base-port {base_port} --replicas {replicas} --gateways {gateways}"
        );
        if *host != loopback() {
            options.push_str(&format!(" --host {host}"));
        }
        if let Some(port) = metrics_port {
            options.push_str(&format!(" --metrics {port}"));
        }
        if *plain {
            options.push_str(" --plain");
        }
        options
    }
}

impl PlannedProcess {
    fn new(name: &str, kind: Kind, host: IpAddr, port: u16) -> Self {
        Self {
            name: name.to_owned(),
            label: None,
            kind,
            host: match host {
                IpAddr::V4(host) => host.to_string(),
                IpAddr::V6(host) => format!("[{host}]"),
            },
            port,
            metrics: None,
        }
    }

    pub fn archiver() -> Self {
        Self::new(ARCHIVER, Kind::Archiver, loopback(), 0)
    }

    /// host:port, for this machine.
    pub fn address(&self) -> String {
        format!("{}:{}", self.host, self.port)
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used, reason = "tests: a panic is the report")]

    use std::net::SocketAddr;

    use super::{BTreeMap, Kind, Plan};

    fn ports(plan: &Plan) -> Vec<(String, u16)> {
        plan.processes()
            .into_iter()
            .map(|part| (part.name, part.port))
            .collect()
    }

    #[test]
    fn uses_the_documented_ports() {
        let plan = Plan::new(None, None, None, None, None);
        let expected = [
            ("membership", 1051),
            ("r1", 1061),
            ("r2", 1062),
            ("r3", 1063),
            ("gateway-1", 1050),
        ];
        let expected = expected.map(|(name, port)| (name.to_owned(), port));
        assert_eq!(ports(&plan), expected);
    }

    /// Only gateways leave the machine, and commands on it still reach them.
    #[test]
    fn opens_the_page_to_others() {
        let listen = |host: &str| {
            let plan = Plan::new(None, None, None, None, None);
            let plan = plan.host(Some(host.parse().unwrap()));
            let process = plan.processes().pop().unwrap();
            (
                SocketAddr::new(plan.host, process.port).to_string(),
                process.address(),
                plan.url(),
            )
        };
        let expect = |a: &str, b: &str, c: &str| (a.to_owned(), b.to_owned(), c.to_owned());
        let open = expect("0.0.0.0:1050", "127.0.0.1:1050", "http://localhost:1050");
        assert_eq!(listen("0.0.0.0"), open);
        let one = expect("[fd00::5]:1050", "[fd00::5]:1050", "http://[fd00::5]:1050");
        assert_eq!(listen("fd00::5"), one);
        let plan = Plan::new(None, None, None, None, None).host(Some("0.0.0.0".parse().unwrap()));
        let next = Plan::new(None, None, None, None, Some(&plan)).host(None);
        assert_eq!(next.host, plan.host);
        assert!(next.options().contains("--host 0.0.0.0"));
    }

    #[test]
    fn derives_distinct_ports() {
        let plan = Plan::new(Some(2050), None, Some(7), Some(8), None);
        let mut all: Vec<u16> = ports(&plan).into_iter().map(|(_, port)| port).collect();
        let count = all.len();
        all.sort_unstable();
        all.dedup();
        assert_eq!(all.len(), count, "{all:?}");
        assert!(
            all.iter().all(|port| (2050..2070).contains(port)),
            "{all:?}"
        );
    }

    #[test]
    fn gives_each_process_its_own_port_for_metrics() {
        let metrics = |plan: &Plan| -> Vec<String> {
            let processes = plan.processes().into_iter();
            let port = |address: String| address.rsplit_once(':').map(|(_, port)| port.to_owned());
            processes
                .filter_map(|process| process.metrics.and_then(port))
                .collect()
        };
        let plan = Plan::new(None, None, None, Some(2), None);
        assert!(metrics(&plan).is_empty());
        let plan = plan.metrics(Some(9000));
        assert_eq!(
            metrics(&plan),
            ["9000", "9001", "9002", "9003", "9004", "9005"]
        );
        let more = plan.processes_up_to(4);
        assert_eq!(more[..6], plan.processes());
        assert_eq!(more[6].metrics.as_deref(), Some("127.0.0.1:9006"));
        // The setting of one kind wins, and `--metrics` is kept without it.
        let setting = [(Kind::Replica, "0.0.0.0:1090".to_owned())];
        let again = Plan::new(None, None, None, None, Some(&plan));
        let again = Plan {
            metrics: BTreeMap::from(setting),
            ..again.metrics(None)
        };
        assert_eq!(
            metrics(&again),
            ["9000", "1090", "1091", "1092", "9004", "9005"]
        );
        let off = again.metrics(Some(0));
        assert_eq!(metrics(&off), ["1090", "1091", "1092"]);
        assert!(off.processes()[1].metrics.as_deref() == Some("0.0.0.0:1090"));
    }

    #[test]
    fn keeps_previous_values() {
        let before = Plan::new(Some(2050), Some(3000), Some(5), None, None);
        assert_eq!(Plan::new(None, None, None, None, Some(&before)), before);
        let moved = Plan::new(Some(4000), None, None, None, Some(&before));
        assert_eq!(
            (moved.port, moved.base_port, moved.replicas),
            (4000, 4011, 5)
        );
    }
}
