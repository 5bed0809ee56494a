//! The measured systems. Each is started on loopback for a measurement and keeps its data below the
//! same temporary directory.

mod chat;
mod chatterbox;
mod ejabberd;
mod etcd;
mod nats;
mod peer;
mod postgres;

use std::path::Path;

use anyhow::{Context, Result, bail};
use tempfile::TempDir;
use tokio::time::{Instant, sleep};

pub use chat::ChatServer;

use crate::client::{Client, Kind};
use crate::limits::{POLL_INTERVAL, REPLICAS, START_TIMEOUT};
use crate::proc::with_descendants;
use chatterbox::Chatterbox;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, clap::ValueEnum)]
pub enum System {
    Chatterbox,
    /// With its archive in PostgreSQL.
    Ejabberd,
    Etcd,
    /// With JetStream.
    Nats,
}

impl System {
    /// Fails if the system is not installed. `program` is the Chatterbox binary.
    pub fn version(self, program: &Path) -> Result<String> {
        match self {
            Self::Chatterbox => peer::version(program),
            Self::Ejabberd => ejabberd::version(),
            Self::Etcd => etcd::version(),
            Self::Nats => nats::version_and_durability(),
        }
    }

    /// The name in the tables.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Chatterbox => "Chatterbox",
            Self::Ejabberd => "ejabberd",
            Self::Etcd => "etcd",
            Self::Nats => "NATS",
        }
    }
}

enum Inner {
    Chatterbox(Box<Chatterbox>),
    Etcd(etcd::Etcd),
    Nats(nats::Nats),
}

/// A running system. Dropping it ends the processes and deletes their data.
pub struct Running {
    // Declared first, so that the processes end before their directory is deleted.
    inner: Inner,
    _root: TempDir,
}

impl Running {
    /// Starts a system. [`Running::client`] waits until it is ready.
    pub async fn start(program: &Path, system: System) -> Result<Self> {
        let root = tempfile::Builder::new().prefix("load-").tempdir()?;
        let path = root.path();
        let started = match system {
            System::Chatterbox => Chatterbox::start(program, REPLICAS, path)
                .await
                .map(Box::new)
                .map(Inner::Chatterbox),
            System::Etcd => etcd::Etcd::start(REPLICAS, path).await.map(Inner::Etcd),
            System::Nats => nats::Nats::start(REPLICAS, path).await.map(Inner::Nats),
            System::Ejabberd => bail!("ejabberd takes part only in the series `chat`"),
        };
        let inner = started.with_context(|| format!("start {}", system.name()))?;
        Ok(Self { inner, _root: root })
    }

    #[must_use]
    pub fn pids(&self) -> Vec<u32> {
        let ids =
            |nodes: &[peer::Peer]| with_descendants(nodes.iter().map(peer::Peer::id).collect());
        match &self.inner {
            Inner::Chatterbox(chatterbox) => chatterbox.pids(),
            Inner::Etcd(etcd) => ids(&etcd.nodes),
            Inner::Nats(nats) => ids(&nats.nodes),
        }
    }

    /// Opens this number of connections and waits until the system commits messages.
    pub async fn client(&self, connections: usize, prefix: &str) -> Result<Client> {
        let kind = match &self.inner {
            Inner::Chatterbox(chatterbox) => chatterbox.grpc(connections, prefix).await?,
            Inner::Etcd(etcd) => etcd.client(connections).await?,
            Inner::Nats(nats) => nats.client(connections).await?,
        };
        commits(kind).await
    }

    /// Opens a WebSocket for each of this number of users of Chatterbox.
    pub async fn web_client(&self, users: usize, prefix: &str) -> Result<Client> {
        let Inner::Chatterbox(chatterbox) = &self.inner else {
            bail!("this is not Chatterbox");
        };
        commits(chatterbox.web(users, prefix).await?).await
    }

    #[must_use]
    pub fn etcd_urls(&self) -> Vec<String> {
        match &self.inner {
            Inner::Etcd(etcd) => etcd.urls.clone(),
            _ => Vec::new(),
        }
    }

    /// Returns the time of the kill.
    pub async fn kill_leader(&mut self) -> Result<Instant> {
        let killed;
        match &mut self.inner {
            Inner::Chatterbox(chatterbox) => {
                let leader = chatterbox.cluster.leader(START_TIMEOUT).await?;
                killed = Instant::now();
                chatterbox.cluster.replicas[leader].process.kill();
            }
            Inner::Etcd(etcd) => {
                let leader = etcd.leader().await?;
                killed = Instant::now();
                etcd.nodes[leader].kill();
            }
            Inner::Nats(_) => bail!("NATS takes part only in the series `commit`"),
        }
        Ok(killed)
    }
}

async fn commits(kind: Kind) -> Result<Client> {
    let client = Client::new(kind);
    let deadline = Instant::now() + START_TIMEOUT;
    while let Err(error) = client.commit(0).await {
        if Instant::now() > deadline {
            return Err(error.context("the system does not commit messages"));
        }
        sleep(POLL_INTERVAL).await;
    }
    Ok(client)
}
