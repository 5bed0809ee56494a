//! The program, arguments and environment with which each process starts.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use cluster_client::local::ca;
use cluster_client::local::kind::Kind;
use cluster_client::local::plan::{LOCAL_CLUSTER, Plan, PlannedProcess, certificates, log_file};

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Spec {
    pub(crate) process: PlannedProcess,
    pub(crate) program: PathBuf,
    pub(crate) args: Vec<String>,
    pub(crate) env: BTreeMap<String, String>,
    /// Receives stdout and stderr.
    pub(crate) log: PathBuf,
    /// Directory of the cluster's certificates; `None`: plain text.
    pub(crate) certificates: Option<PathBuf>,
}

impl Spec {
    /// The command of `program` that starts `process`. `data` must be absolute, because a process may
    /// change its directory.
    pub(crate) fn new(process: &PlannedProcess, plan: &Plan, program: &Path, data: &Path) -> Self {
        let directory = data.join(&process.name).display().to_string();
        let membership = format!("http://{}", plan.membership());
        let mut args = match process.kind {
            Kind::Archiver => vec!["archive".to_owned(), "run".to_owned()],
            service => vec![service.program().to_owned()],
        };
        let env: Vec<(&str, String)> = match process.kind {
            Kind::Membership => vec![
                ("CHATTERBOX_MEMBERSHIP_LISTEN", process.address()),
                ("CHATTERBOX_MEMBERSHIP_DATA", directory),
                ("CHATTERBOX_MEMBERSHIP_CLUSTER", LOCAL_CLUSTER.to_owned()),
                ("CHATTERBOX_MEMBERSHIP_REPLICAS", plan.replicas.to_string()),
            ],
            Kind::Replica => vec![
                ("CHATTERBOX_REPLICA_LISTEN", process.address()),
                ("CHATTERBOX_REPLICA_ADVERTISE", process.address()),
                ("CHATTERBOX_REPLICA_DATA", directory),
                ("CHATTERBOX_REPLICA_MEMBERSHIP", membership),
            ],
            Kind::Gateway => vec![
                (
                    "CHATTERBOX_GATEWAY_LISTEN",
                    SocketAddr::new(plan.listens_on(), process.port).to_string(),
                ),
                ("CHATTERBOX_GATEWAY_MEMBERSHIP", membership),
                ("CHATTERBOX_GATEWAY_NAME", process.name.clone()),
            ],
            Kind::Archiver => {
                args.extend(plan.archiving.iter().flat_map(|one| one.options("--to")));
                args.extend(["--work".to_owned(), directory]);
                vec![("CHATTERBOX_DATA", data.display().to_string())]
            }
        };
        let certificate = ca::role_directory(&certificates(data), process.kind.role());
        let setting = |key: &str, value: String| (format!("{}{key}", process.kind.prefix()), value);
        let tls = (!plan.plain).then(|| setting("TLS", certificate.display().to_string()));
        let metrics = process
            .metrics
            .clone()
            .map(|address| setting("METRICS", address));
        Self {
            process: process.clone(),
            program: program.to_owned(),
            args,
            env: env
                .into_iter()
                .map(|(key, value)| (key.to_owned(), value))
                .chain(tls)
                .chain(metrics)
                .collect(),
            log: log_file(data, &process.name),
            certificates: (!plan.plain).then(|| certificates(data)),
        }
    }

    /// Sets one of the service's settings, such as `LISTEN`.
    pub(crate) fn set(&mut self, setting: &str, value: impl ToString) {
        let name = format!("{}{setting}", self.process.kind.prefix());
        self.env.insert(name, value.to_string());
    }

    /// Whether the operator has chosen a value for one of the service's settings.
    pub(crate) fn is_set(&self, setting: &str) -> bool {
        let prefix = self.process.kind.prefix();
        self.env.contains_key(&format!("{prefix}{setting}"))
            || ops::config::inherited(prefix, &setting.to_lowercase()).is_some()
    }
}
