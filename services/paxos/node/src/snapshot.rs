//! The state machine with its position in the log, and its snapshot file.

use std::fs::{self, File};
use std::io::{self, ErrorKind, Write as _};
use std::path::Path;

use bytes::Bytes;
use paxos::{Chain, Configuration, Entry, EntryKind, Seal, Slot, Timestamp};
use serde::{Deserialize, Serialize};
use wal::AppliedState;

use crate::api::{Error, StateMachine};
use crate::packet;

const FILE: &str = "snapshot";

/// A [`Machine`] as it is stored and sent.
#[derive(Serialize, Deserialize)]
pub(crate) struct Snapshot {
    slot: Slot,
    chain: Chain,
    timestamp: Timestamp,
    configuration: Option<Configuration>,
    state: Bytes,
}

/// The application's state after the entries up to `applied`.
#[derive(Debug)]
pub(crate) struct Machine<S> {
    pub(crate) state: S,
    pub(crate) applied: AppliedState,
}

impl<S: StateMachine> Machine<S> {
    /// Applies an entry and returns the command's response; `None` for the protocol's own entries.
    pub(crate) fn apply(&mut self, entry: &Entry) -> Option<S::Response> {
        self.applied.slot = entry.slot;
        self.applied.chain = entry.chain;
        self.applied.timestamp = entry.timestamp;
        if entry.kind == EntryKind::Seal {
            let seal = Seal::decode(&entry.payload);
            self.applied.configuration = seal.map(|seal| seal.configuration(entry.slot));
        }
        (entry.kind == EntryKind::Batch).then(|| self.state.apply(&entry.payload))
    }

    pub(crate) fn snapshot(&self) -> Snapshot {
        Snapshot {
            slot: self.applied.slot,
            chain: self.applied.chain,
            timestamp: self.applied.timestamp,
            configuration: self.applied.configuration.clone(),
            state: self.state.snapshot().into(),
        }
    }

    pub(crate) fn restore(snapshot: Snapshot) -> Option<Self> {
        Some(Self {
            state: S::restore(&snapshot.state)?,
            applied: AppliedState {
                slot: snapshot.slot,
                chain: snapshot.chain,
                timestamp: snapshot.timestamp,
                configuration: snapshot.configuration,
            },
        })
    }

    /// Loads the snapshot file. Without a file, returns the state before the first entry.
    pub(crate) fn load(directory: &Path) -> Result<Self, Error> {
        let path = directory.join(FILE);
        let loaded = match fs::read(&path) {
            Ok(bytes) => packet::decode(&bytes)
                .and_then(Self::restore)
                .ok_or_else(|| {
                    io::Error::other("it is damaged, or `restore` rejects it; replace the node")
                }),
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(Self {
                state: S::default(),
                applied: AppliedState::EMPTY,
            }),
            Err(error) => Err(error),
        };
        loaded.map_err(|source| Error::Snapshot { path, source })
    }

    /// Replaces the file atomically and durably.
    pub(crate) fn save(&self, directory: &Path) -> Result<(), Error> {
        let path = directory.join(FILE);
        let write = || {
            let temporary = path.with_extension("new");
            let mut file = File::create(&temporary)?;
            file.write_all(&packet::encode(&self.snapshot()))?;
            file.sync_all()?;
            fs::rename(temporary, &path)?;
            File::open(directory)?.sync_all()
        };
        write().map_err(|source| Error::Snapshot { path, source })
    }
}
