//! A running chat server of any kind, with its database.

use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt as _;

use anyhow::{Context as _, Result, bail};
use tempfile::TempDir;

use super::peer::Peer;
use super::postgres::Postgres;
use super::{Programs, System, chatterbox, ejabberd, prosody, synapse};
use crate::client::Protocol;
use crate::proc::with_descendants;

/// Dropping it ends the processes and deletes their data, in the order of the fields.
#[derive(Debug)]
pub struct ChatServer {
    pub system: System,
    pub protocol: Protocol,
    /// For clients, on loopback.
    pub port: u16,
    server: Peer,
    database: Option<Postgres>,
    root: TempDir,
}

impl ChatServer {
    /// Starts the server on an empty directory, and waits until it accepts clients.
    pub async fn start(programs: &Programs, system: System) -> Result<Self> {
        let root = tempfile::Builder::new().prefix("load-").tempdir()?;
        let path = root.path();
        // Some servers run as another user.
        std::fs::set_permissions(path, Permissions::from_mode(0o711))?;
        let database = match system {
            System::Ejabberd | System::Synapse => {
                Some(Postgres::start(path).await.context("start PostgreSQL")?)
            }
            _ => None,
        };
        let up = |replicas| chatterbox::up(&programs.chatterbox, replicas, path);
        let (protocol, started) = match (system, &database) {
            (System::Chatterbox, _) => (Protocol::Chatterbox, up(3).await),
            (System::ChatterboxOne, _) => (Protocol::Chatterbox, up(1).await),
            (System::Prosody, _) => (Protocol::Xmpp, prosody::start(path).await),
            (System::Ejabberd, Some(database)) => {
                (Protocol::Xmpp, ejabberd::start(database, path).await)
            }
            (System::Synapse, Some(database)) => (
                Protocol::Matrix,
                synapse::start(&programs.synapse, database, path).await,
            ),
            _ => bail!("{} is no chat server", system.name()),
        };
        let (server, port) = started.with_context(|| format!("start {}", system.name()))?;
        Ok(Self {
            system,
            protocol,
            port,
            server,
            database,
            root,
        })
    }

    /// All processes: supervisor, services and database.
    #[must_use]
    pub fn pids(&self) -> Vec<u32> {
        let database = self.database.as_ref().map(|database| database.server.id());
        with_descendants(database.into_iter().chain([self.server.id()]).collect())
    }

    /// The number of stored messages; `None` for Chatterbox, which cannot deliver without storing.
    pub async fn archived(&self) -> Result<Option<u64>> {
        Ok(Some(match (self.system, &self.database) {
            (System::Ejabberd, Some(database)) => database.count(ejabberd::MESSAGES).await?,
            (System::Synapse, Some(database)) => database.count(synapse::MESSAGES).await?,
            (System::Prosody, _) => prosody::archived(self.root.path())?,
            _ => return Ok(None),
        }))
    }
}
