//! The connection for reading, and what does not belong to one subject: how far the state is, and
//! whether it is whole.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use paxos::config::Configuration;
use paxos::ids::{NodeId, Slot};
use rusqlite::Connection;
use uuid::Uuid;

use crate::features::cluster::nodes::Node;
use crate::features::cluster::{nodes, skipped};
use crate::features::integrity::pinned_state::PinnedState;
use crate::model::error::{Error, StorageError};
use crate::model::failure::Step;
use crate::model::ids::UserId;
use crate::search::Searcher;
use crate::storage::damage::CheckCursor;
use crate::storage::hash::StateHash;
use crate::storage::interrupt::Interrupter;
use crate::storage::{damage, hash, open, schema};

/// A connection for reading. It blocks its thread, so use one per thread.
#[derive(Debug)]
pub struct Reader {
    connection: Connection,
    pub(crate) path: PathBuf,
    /// Opened by the first search.
    pub(crate) searcher: Option<Searcher>,
    pub(crate) interrupter: Interrupter,
}

/// A result, and the state that it describes.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct View<T> {
    /// The last applied slot of that state.
    pub applied: Slot,
    pub value: T,
}

/// On whose behalf a read is made.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Caller {
    /// The gateway itself, which can read every room.
    Gateway,
    /// Can read the rooms that the user is in.
    User(UserId),
}

impl Caller {
    /// From the wire, where 0 is the gateway.
    #[must_use]
    pub const fn from_wire(user: u64) -> Self {
        if user == 0 {
            Self::Gateway
        } else {
            Self::User(UserId(user))
        }
    }
}

impl Reader {
    /// Opens an existing `state.db`.
    pub fn open(path: impl AsRef<Path>) -> Result<Self, Error> {
        let path = path.as_ref().to_path_buf();
        let connection = open::open_reader(&path)?;
        Ok(Self {
            interrupter: Interrupter::new(&connection),
            connection,
            path,
            searcher: None,
        })
    }

    /// Cancels this reader's queries from another thread.
    #[must_use]
    pub fn interrupter(&self) -> Interrupter {
        self.interrupter.clone()
    }

    /// Frees the cached pages, and closes the connection to the search index.
    pub fn release_memory(&mut self) -> Result<(), Error> {
        self.searcher = None;
        let released = self.connection.release_memory();
        released.map_err(|source| Error::sqlite("release the cache of", &self.path, source))
    }

    /// Keeps the present state readable while the machine keeps running.
    pub fn pin(self) -> Result<PinnedState, Error> {
        PinnedState::new(self.connection, self.path)
    }

    pub fn applied(&mut self) -> Result<Slot, Error> {
        Ok(self.read(|_| Ok(()))?.applied)
    }

    /// The configuration that the latest `Seal` started. `None` before the first `Seal`, when the
    /// genesis configuration is active.
    pub fn configuration(&mut self) -> Result<View<Option<Configuration>>, Error> {
        self.read(|connection| Ok(schema::read_applied(connection)?.configuration))
    }

    /// All registered nodes, by id; at most [`crate::limits::NODES_MAX`]. The first voters are not
    /// among them: the genesis names them.
    pub fn nodes(&mut self) -> Result<View<Vec<Node>>, Error> {
        self.read(|connection| Ok(nodes::all(connection)?))
    }

    pub fn node_by_disk(&mut self, disk: Uuid) -> Result<View<Option<Node>>, Error> {
        self.read(|connection| Ok(nodes::by_disk(connection, disk)?))
    }

    /// The nodes that are neither registered nor can be first voters (only the genesis knows
    /// whether one of those exists). A leader checks this before it proposes a `Seal`: a voter that
    /// does not exist would count for the quorum for ever.
    pub fn unknown_nodes(
        &mut self,
        nodes: &BTreeSet<NodeId>,
    ) -> Result<View<BTreeSet<NodeId>>, Error> {
        self.read(|connection| Ok(nodes::unknown(connection, nodes)?))
    }

    /// A hash of the whole state, equal on all replicas at the same slot. Reads everything.
    pub fn state_hash(&mut self) -> Result<View<StateHash>, Error> {
        self.read(hash::state_hash)
    }

    /// Checks the next events, at most `rows`: the checksum of each, its entry in the index, and
    /// the stored answer to its command. Costs about 5 µs per row. Returns where to continue; after
    /// the last event that is [`CheckCursor::default`].
    pub fn check_events(&mut self, from: CheckCursor, rows: u32) -> Result<CheckCursor, Error> {
        let view = self.read(|connection| damage::check_rows(connection, from, rows))?;
        Ok(view.value)
    }

    /// Checks the whole file: the structure, every index against its table, and every event against
    /// its checksum. Takes about 1.5 s per million messages.
    pub fn check(&mut self) -> Result<(), Error> {
        damage::check_all(&self.connection, &self.path)
    }

    /// Checks only what SQLite itself guarantees, so no bug in a rule of ours can make it fail.
    pub fn check_structure(&mut self) -> Result<(), Error> {
        damage::check_structure(&self.connection, &self.path)
    }

    /// The steps of the entry at this slot that were skipped because of a bug.
    pub fn skipped_at(&mut self, slot: Slot) -> Result<View<Vec<Step>>, Error> {
        self.read(|connection| skipped::skipped_at(connection, slot))
    }

    pub(crate) fn read<T>(
        &mut self,
        query: impl FnOnce(&Connection) -> Result<T, StorageError>,
    ) -> Result<View<T>, Error> {
        let view = || {
            if !self.connection.is_autocommit() {
                // An interrupt can hit the end of the previous read.
                self.connection.execute_batch("ROLLBACK")?;
            }
            let transaction = self.connection.transaction()?;
            // The first read of a transaction determines the state that all others see.
            let applied = schema::read_applied(&transaction)?.slot;
            let value = query(&transaction)?;
            Ok(View { applied, value })
        };
        view().map_err(|error: StorageError| error.at("read", &self.path))
    }
}
