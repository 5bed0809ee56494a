//! The settings of each service. Every test that starts a service as a process begins here.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::path::{Path, PathBuf};

/// The settings of a process, which it keeps over restarts. [`crate::Process::start`] starts it.
#[derive(Clone, Debug)]
pub struct Service {
    /// The name in error messages, and of the log file.
    pub(crate) name: String,
    pub(crate) binary: &'static str,
    /// A directory with the programs of another version; `None` for those of the workspace.
    pub(crate) programs: Option<PathBuf>,
    /// Additional environment variables.
    pub(crate) env: BTreeMap<String, String>,
}

impl Service {
    /// A membership service that creates the cluster with this number of first voters.
    pub fn membership(name: &str, port: u16, data: &Path, cluster: &str, voters: usize) -> Self {
        Self::new("membership", name)
            .env("CHATTERBOX_MEMBERSHIP_LISTEN", loopback(port))
            .env("CHATTERBOX_MEMBERSHIP_DATA", data.display())
            .env("CHATTERBOX_MEMBERSHIP_CLUSTER", cluster)
            .env("CHATTERBOX_MEMBERSHIP_REPLICAS", voters)
    }

    pub fn replica(name: &str, port: u16, data: &Path, membership_url: &str) -> Self {
        Self::new("replica", name)
            .env("CHATTERBOX_REPLICA_LISTEN", loopback(port))
            .env("CHATTERBOX_REPLICA_ADVERTISE", loopback(port))
            .env("CHATTERBOX_REPLICA_DATA", data.display())
            .env("CHATTERBOX_REPLICA_MEMBERSHIP", membership_url)
    }

    pub fn gateway(name: &str, port: u16, membership_url: &str) -> Self {
        Self::new("gateway", name)
            .env("CHATTERBOX_GATEWAY_LISTEN", loopback(port))
            .env("CHATTERBOX_GATEWAY_MEMBERSHIP", membership_url)
            .env("CHATTERBOX_GATEWAY_NAME", name)
            .env("CHATTERBOX_TRIAL", 1)
    }

    fn new(binary: &'static str, name: &str) -> Self {
        Self {
            name: name.to_owned(),
            binary,
            programs: None,
            env: BTreeMap::new(),
        }
    }

    /// Sets an environment variable, replacing any earlier value.
    #[must_use]
    pub fn env(mut self, key: &str, value: impl Display) -> Self {
        self.env.insert(key.to_owned(), value.to_string());
        self
    }

    #[must_use]
    pub fn envs(self, env: &[(&str, String)]) -> Self {
        let set = |service: Self, (key, value): &(&str, String)| service.env(key, value);
        env.iter().fold(self, set)
    }

    pub(crate) fn of_version(self, programs: Option<&Path>) -> Self {
        let programs = programs.map(Path::to_owned);
        Self { programs, ..self }
    }

    pub fn name(&self) -> &str {
        &self.name
    }
}

fn loopback(port: u16) -> String {
    format!("127.0.0.1:{port}")
}
