//! A running chat server of any kind, with its database.

use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;

use anyhow::{Context as _, Result, bail};
use tempfile::TempDir;

use super::peer::Peer;
use super::postgres::Postgres;
use super::{System, chatterbox, ejabberd};
use crate::proc::with_descendants;

/// Dropping it ends the processes and deletes their data, in the order of the fields.
#[derive(Debug)]
pub struct ChatServer {
    /// For clients, on loopback.
    pub port: u16,
    server: Peer,
    database: Option<Postgres>,
    _root: TempDir,
}

impl ChatServer {
    /// Starts the server on an empty directory, and waits until it accepts clients.
    pub async fn start(program: &Path, system: System) -> Result<Self> {
        let root = tempfile::Builder::new().prefix("load-").tempdir()?;
        let path = root.path();
        // ejabberd and PostgreSQL run as another user.
        std::fs::set_permissions(path, Permissions::from_mode(0o711))?;
        let (started, database) = match system {
            System::Chatterbox => (chatterbox::up(program, path).await, None),
            System::Ejabberd => {
                let database = Postgres::start(path).await.context("start PostgreSQL")?;
                (ejabberd::start(&database, path).await, Some(database))
            }
            System::Etcd | System::Nats => bail!("{} is not a chat server", system.name()),
        };
        let (server, port) = started.with_context(|| format!("start {}", system.name()))?;
        Ok(Self {
            port,
            server,
            database,
            _root: root,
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
        match &self.database {
            Some(database) => database.count(ejabberd::MESSAGES).await.map(Some),
            None => Ok(None),
        }
    }
}
