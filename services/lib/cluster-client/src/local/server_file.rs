//! `server/roster.pb`: this server's copy of the roster, and what it stores about its machine.
//!
//! Commands change the file, and the supervisor passes their changes on to the other servers. The file
//! contains private keys, so it is never part of a backup.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use anyhow::Context as _;
use ops::checksum;
use prost::Message as _;
use proto::v1::roster_server::State;
use proto::v1::{Machine, Roster, RosterServer, ServerFile};

use crate::local::roster;

/// Makes the checksum a protobuf field: number 15, eight bytes long.
const CHECKSUM_PREFIX: &[u8] = &[(15 << 3) | 2, 8];

/// The content of the file. `roster` has an entry for `own`.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Local {
    /// This server's id.
    pub own: String,
    pub roster: Roster,
    /// See [`ServerFile`] for these two.
    pub discards_data: bool,
    pub machine: Machine,
}

/// Has the file, the ACME account and the HTTPS certificate.
pub fn directory(data: &Path) -> PathBuf {
    data.join("server")
}

/// The gateways' `public_tls`.
pub fn https_directory(data: &Path) -> PathBuf {
    directory(data).join("https")
}

fn path(data: &Path) -> PathBuf {
    directory(data).join("roster.pb")
}

/// Keeps other processes from changing the file, until the result is dropped.
pub fn lock(data: &Path) -> Option<std::fs::File> {
    tls::lock(&directory(data))
}

impl Local {
    /// `None` until this version has started in `data`.
    pub fn load(data: &Path) -> anyhow::Result<Option<Self>> {
        let path = path(data);
        let bytes = match std::fs::read(&path) {
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
            read => read.with_context(|| format!("cannot read {}", path.display()))?,
        };
        let bytes = checksum::verify(CHECKSUM_PREFIX, bytes).unwrap_or_default();
        let file = ServerFile::decode(bytes.as_slice()).unwrap_or_default();
        let mut local = Self {
            own: file.own,
            roster: file.roster.unwrap_or_default(),
            discards_data: file.discards_data,
            machine: file.machine.unwrap_or_default(),
        };
        local.add_old_values(file.environment);
        anyhow::ensure!(
            roster::server(&local.roster, &local.own).is_some(),
            "{} is corrupt: see docs/runbooks/server-lost.md",
            path.display()
        );
        Ok(Some(local))
    }

    pub fn require(data: &Path) -> anyhow::Result<Self> {
        Self::load(data)?.with_context(|| {
            format!(
                "this version has not started in {} yet: run `chatterbox up` first, or choose another \
                 directory with --data",
                data.display()
            )
        })
    }

    /// The caller holds the [`lock`], unless the file is new.
    pub fn save(&self, data: &Path) -> anyhow::Result<()> {
        let file = ServerFile {
            own: self.own.clone(),
            roster: Some(self.roster.clone()),
            discards_data: self.discards_data,
            machine: Some(self.machine.clone()),
            ..ServerFile::default()
        };
        let path = path(data);
        let bytes = checksum::add(CHECKSUM_PREFIX, &file.encode_to_vec());
        tls::create_directory(&directory(data))
            .and_then(|()| tls::replace(&path, bytes, 0o600))
            .with_context(|| format!("cannot write {}", path.display()))
    }

    /// Loads, changes and saves the file. Nothing is saved if `change` fails or changes nothing.
    pub fn update<T>(
        data: &Path,
        change: impl FnOnce(&mut Self) -> anyhow::Result<T>,
    ) -> anyhow::Result<T> {
        let _lock = lock(data);
        let mut local = Self::require(data)?;
        let before = local.clone();
        let result = change(&mut local)?;
        local.normalise();
        if local != before {
            local.save(data)?;
        }
        Ok(result)
    }

    /// Saves the file again as it was loaded.
    pub fn rewrite(data: &Path) -> anyhow::Result<()> {
        let _lock = lock(data);
        Self::require(data)?.save(data)
    }

    /// Puts new entries in the order that all servers use.
    pub fn normalise(&mut self) {
        let copy = self.roster.clone();
        roster::merge(&mut self.roster, &copy);
    }

    /// This server's entry.
    pub fn server(&self) -> RosterServer {
        let found = roster::server(&self.roster, &self.own);
        found.cloned().unwrap_or_default()
    }

    /// Changes this server's entry, and increases its version if it differs afterwards.
    pub fn change_server(&mut self, change: impl FnOnce(&mut RosterServer)) {
        let mut servers = self.roster.servers.iter_mut();
        let found = servers.find(|one| one.id == self.own && one.state() != State::Removed);
        if let Some(server) = found {
            let before = server.clone();
            change(server);
            server.version += u64::from(*server != before);
        }
    }

    /// Like [`Self::change_server`], for what is not shared.
    pub fn change_machine(&mut self, change: impl FnOnce(&mut Machine)) {
        let before = self.machine.clone();
        change(&mut self.machine);
        self.machine.version += u64::from(self.machine != before);
    }

    /// Identifies all that the processes of this server depend on.
    pub fn digest(&self) -> String {
        let mut bytes = self.roster.encode_to_vec();
        bytes.extend(
            self.machine
                .values
                .iter()
                .flat_map(prost::Message::encode_to_vec),
        );
        roster::hex(&roster::sha256(&bytes))
    }

    pub fn is_removed(&self) -> bool {
        self.server().state() == State::Removed
    }

    /// Why this server runs no services, and the remedy.
    pub fn exclusion(&self) -> Option<(String, String)> {
        let join = "add it as a new server with the command that `chatterbox server token` prints on another \
                    one, or delete its data with `chatterbox down` and `chatterbox purge`";
        if self.is_removed() {
            return Some((
                "this server was removed from its cluster, or the cluster was restored without it"
                    .to_owned(),
                join.to_owned(),
            ));
        }
        let RosterServer { name, host, .. } = self.server();
        self.machine.is_copy.then(|| {
            (
                format!("this machine is a copy of the server {name} at {host}"),
                format!("{join}. If the original is gone for good, take its place with `chatterbox up --advertise HOST`"),
            )
        })
    }

    pub fn require_member(&self) -> anyhow::Result<()> {
        match self.exclusion() {
            Some((why, remedy)) => anyhow::bail!("{why}: {remedy}"),
            None => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn never_loads_a_roster_that_differs_from_the_saved_one() {
        let directory = tempfile::tempdir().expect("directory");
        let data = directory.path();
        let mut local = Local {
            own: "one".to_owned(),
            ..Local::default()
        };
        local.roster.servers.push(RosterServer {
            id: "one".to_owned(),
            host: "127.0.0.1".to_owned(),
            ..RosterServer::default()
        });
        local.set("CHATTERBOX_COPY_TO", "value", "a test");
        local.save(data).expect("save");
        let saved = std::fs::read(path(data)).expect("read");
        for at in 0..saved.len() {
            let mut damaged = saved.clone();
            damaged[at] ^= 1 << (at % 8);
            std::fs::write(path(data), damaged).expect("write");
            assert_eq!(
                Local::load(data).expect("load"),
                Some(local.clone()),
                "{at}"
            );
            std::fs::write(path(data), &saved[..at]).expect("write");
            assert!(Local::load(data).is_err(), "{at} bytes");
        }
    }
}
