//! How far the log is applied, and what applying an entry did.

use paxos::config::Configuration;
use paxos::entry::Chain;
use paxos::ids::{Slot, Timestamp};
use proto::v1::{Effect, Outcome, Reach, TeamChanges};

use crate::features::cluster::nodes::Registration;
use crate::model::ids::FileId;

/// The prefix of the log that a state contains.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Applied {
    /// The last applied slot; [`Slot::GENESIS`] in a new file.
    pub slot: Slot,
    /// The chain of the prefix up to and including `slot`.
    pub chain: Chain,
    /// The leader's clock in the entry at `slot`, milliseconds since 1970; 0 in a new file.
    pub timestamp: Timestamp,
    /// The configuration that the latest `Seal` of the prefix started. `None` before the first
    /// `Seal`: the genesis configuration is active then, and the log does not contain it.
    pub configuration: Option<Configuration>,
}

impl Applied {
    /// The state of a new file.
    pub const GENESIS: Self = Self {
        slot: Slot::GENESIS,
        chain: Chain::GENESIS,
        timestamp: Timestamp(0),
        configuration: None,
    };
}

/// What applying one entry did.
#[derive(Clone, PartialEq, Debug)]
pub struct AppliedEntry {
    pub slot: Slot,
    pub timestamp: Timestamp,
    /// One per command of a batch, in order; empty for other kinds of entries.
    pub outcomes: Vec<Outcome>,
    /// The events, in order. A command that was refused, or had been applied before, has none.
    pub effects: Vec<Effect>,
    /// The result of a `RegisterNode` entry; `None` for other kinds of entries.
    pub registration: Option<Registration>,
    /// What the entry changes beside the state: the content of files.
    pub file_changes: Vec<FileChange>,
    /// Whether the entry may have made work for the job runner, has freed its lease, or has changed
    /// the holder or the settings of a bot.
    pub jobs_changed: bool,
    /// Whether its messages may cause a push notification or a mail; `None`: unknown.
    pub reach: Option<Reach>,
    /// What open pages have to load again.
    pub team_changes: TeamChanges,
}

/// The state has the hashes of a file's content, and the replica has the content itself.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum FileChange {
    /// The file has this chunk. Other replicas have it if this one does not.
    Added(FileId, ChunkHash),
    /// No read returns the file any more, and its id is never used again.
    Deleted(FileId),
}

/// SHA-256 of a chunk.
pub type ChunkHash = [u8; 32];
