//! The measured systems. Each is started on loopback for a measurement and keeps its data below the
//! same temporary directory.

mod bare;
mod chat;
mod chatterbox;
mod ejabberd;
mod etcd;
mod mosquitto;
mod nats;
mod peer;
mod postgres;
mod prosody;
mod rabbitmq;
mod synapse;

use std::path::PathBuf;

use anyhow::{Context, Result, bail};
use tempfile::TempDir;
use tokio::time::{Instant, sleep};

pub use chat::ChatServer;
pub use chatterbox::Chatterbox;

use crate::client::{Client, Kind};
use crate::limits::{POLL_INTERVAL, START_TIMEOUT};
use crate::proc::with_descendants;
use crate::record::Subject;

/// The programs that are not searched on the machine.
#[derive(Clone, Debug)]
pub struct Programs {
    /// An absolute path.
    pub chatterbox: PathBuf,
    /// The absolute path of the Python environment with Synapse.
    pub synapse: PathBuf,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, clap::ValueEnum)]
pub enum System {
    Chatterbox,
    /// With one replica, as the other chat servers have one copy; for the series `chat` only.
    ChatterboxOne,
    /// With its archive in PostgreSQL.
    Ejabberd,
    /// With its archive in files.
    Prosody,
    /// One process, with PostgreSQL.
    Synapse,
    /// A cluster.
    Etcd,
    /// A cluster with a quorum queue.
    Rabbitmq,
    /// A cluster with JetStream; for the fan-out, a plain server.
    Nats,
    /// A single broker, for the fan-out only.
    Mosquitto,
    /// Processes that only copy and sync each message.
    Bare,
}

/// The systems that replicate messages.
pub const REPLICATED: [System; 5] = [
    System::Chatterbox,
    System::Etcd,
    System::Rabbitmq,
    System::Nats,
    System::Bare,
];
/// The chat servers.
pub const CHAT: [System; 5] = [
    System::Chatterbox,
    System::ChatterboxOne,
    System::Ejabberd,
    System::Prosody,
    System::Synapse,
];
/// The systems that deliver each message to many clients.
pub const FANOUT: [System; 3] = [System::Chatterbox, System::Nats, System::Mosquitto];

impl System {
    /// Describes the system. Fails if it is not installed.
    pub fn subject(self, programs: &Programs) -> Result<Subject> {
        match self {
            Self::Chatterbox | Self::ChatterboxOne => {
                chatterbox::subject(&programs.chatterbox, self)
            }
            Self::Ejabberd => ejabberd::subject(),
            Self::Prosody => prosody::subject(),
            Self::Synapse => synapse::subject(&programs.synapse),
            Self::Etcd => etcd::subject(),
            Self::Rabbitmq => rabbitmq::subject(),
            Self::Nats => nats::subject(),
            Self::Mosquitto => mosquitto::subject(),
            Self::Bare => Ok(bare::subject()),
        }
    }

    /// The name in the tables.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Chatterbox => "Chatterbox",
            Self::ChatterboxOne => "Chatterbox, one replica",
            Self::Ejabberd => "ejabberd",
            Self::Prosody => "Prosody",
            Self::Synapse => "Synapse",
            Self::Etcd => "etcd",
            Self::Rabbitmq => "RabbitMQ",
            Self::Nats => "NATS",
            Self::Mosquitto => "mosquitto",
            Self::Bare => "bare log",
        }
    }
}

enum Inner {
    Chatterbox(Box<Chatterbox>),
    Etcd(etcd::Etcd),
    RabbitMq(rabbitmq::RabbitMq),
    Nats(nats::Nats),
    Mosquitto(mosquitto::Mosquitto),
    Bare(bare::Bare),
}

/// A running system. Dropping it ends the processes and deletes their data.
pub struct Running {
    // Declared first, so that the processes end before their directory is deleted.
    inner: Inner,
    _root: TempDir,
}

impl Running {
    /// Starts a system. [`Running::client`] waits until it is ready.
    pub async fn start(programs: &Programs, system: System, replicas: usize) -> Result<Self> {
        let root = tempfile::Builder::new().prefix("load-").tempdir()?;
        let path = root.path();
        let started = match system {
            System::Chatterbox => Chatterbox::start(&programs.chatterbox, replicas, path)
                .await
                .map(Box::new)
                .map(Inner::Chatterbox),
            System::Etcd => etcd::Etcd::start(replicas, path).await.map(Inner::Etcd),
            System::Rabbitmq => rabbitmq::RabbitMq::start(replicas, path)
                .await
                .map(Inner::RabbitMq),
            System::Nats => nats::Nats::start(replicas, path).await.map(Inner::Nats),
            System::Mosquitto => mosquitto::Mosquitto::start(path)
                .await
                .map(Inner::Mosquitto),
            System::Bare => bare::Bare::start(replicas, path).map(Inner::Bare),
            System::ChatterboxOne | System::Ejabberd | System::Prosody | System::Synapse => {
                bail!("{} takes part only in the series `chat`", system.name())
            }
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
            Inner::RabbitMq(rabbit) => ids(&rabbit.nodes),
            Inner::Nats(nats) => ids(&nats.nodes),
            Inner::Mosquitto(mosquitto) => vec![mosquitto.node.id()],
            Inner::Bare(bare) => ids(&bare.nodes),
        }
    }

    /// Opens this number of connections and waits until the system commits messages.
    pub async fn client(&self, connections: usize, prefix: &str) -> Result<Client> {
        let kind = match &self.inner {
            Inner::Chatterbox(chatterbox) => chatterbox.grpc(connections, prefix).await?,
            Inner::Etcd(etcd) => etcd.client(connections).await?,
            Inner::RabbitMq(rabbit) => rabbit.client(connections).await?,
            Inner::Nats(nats) => nats.client(connections).await?,
            Inner::Bare(bare) => bare.client(connections).await?,
            Inner::Mosquitto(_) => bail!("mosquitto replicates nothing"),
        };
        commits(kind).await
    }

    /// Opens a WebSocket for each of this number of users of Chatterbox.
    pub async fn web_client(&self, users: usize, prefix: &str) -> Result<Client> {
        commits(self.chatterbox()?.web(users, prefix).await?).await
    }

    /// The cluster, if this is Chatterbox.
    pub fn chatterbox(&self) -> Result<&Chatterbox> {
        match &self.inner {
            Inner::Chatterbox(chatterbox) => Ok(chatterbox),
            _ => bail!("this is not Chatterbox"),
        }
    }

    /// See [`Running::chatterbox`].
    pub fn chatterbox_mut(&mut self) -> Result<&mut Chatterbox> {
        match &mut self.inner {
            Inner::Chatterbox(chatterbox) => Ok(chatterbox),
            _ => bail!("this is not Chatterbox"),
        }
    }

    /// The port for subscribers: that of NATS for WebSockets, or that of mosquitto.
    #[must_use]
    pub fn fanout_port(&self) -> Option<u16> {
        match &self.inner {
            Inner::Nats(nats) => Some(nats.web_port),
            Inner::Mosquitto(mosquitto) => Some(mosquitto.port),
            _ => None,
        }
    }

    /// The URL of the first NATS server for plain TCP.
    #[must_use]
    pub fn nats_url(&self) -> Option<String> {
        match &self.inner {
            Inner::Nats(nats) => nats.urls.first().map(|(_, url)| url.clone()),
            _ => None,
        }
    }

    #[must_use]
    pub fn etcd_urls(&self) -> Vec<String> {
        match &self.inner {
            Inner::Etcd(etcd) => etcd.urls.clone(),
            _ => Vec::new(),
        }
    }

    pub async fn kill_etcd_leader(&mut self) -> Result<()> {
        let Inner::Etcd(etcd) = &mut self.inner else {
            bail!("this is not etcd");
        };
        let leader = etcd.leader().await?;
        etcd.nodes[leader].kill();
        Ok(())
    }
}

async fn commits(kind: Kind) -> Result<Client> {
    let client = Client::new(kind);
    let deadline = Instant::now() + START_TIMEOUT;
    while let Err(error) = client.commit(0, 128).await {
        if Instant::now() > deadline {
            return Err(error.context("the system does not commit messages"));
        }
        sleep(POLL_INTERVAL).await;
    }
    Ok(client)
}
