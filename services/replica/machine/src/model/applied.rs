//! How far the log is applied, and what applying an entry did.

use bytes::Bytes;
use paxos::config::Configuration;
use paxos::entry::Chain;
use paxos::ids::{NodeId, Slot, Timestamp};
use proto::v1::{Done, Effect, Outcome, Reach, RoomChanged, TeamChanges, outcome};

use crate::model::ids::{EventId, FileId, RoomId};
use crate::model::refusal::RegistrationRefusal;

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

/// The result of a `RegisterNode` entry, the same on every replica.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Registration {
    /// As in the entry: 16 bytes, unless that is why it was refused.
    pub disk_id: Bytes,
    pub result: Result<Registered, RegistrationRefusal>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Registered {
    /// The slot of the disk's first registration.
    pub node: NodeId,
    /// Whether this entry is the first registration.
    pub is_new: bool,
}

/// The successful result of a command.
#[derive(Debug)]
pub(crate) struct Answer {
    pub(crate) result: outcome::Result,
    /// The event of a posted message. The answer to a retry is read from it.
    pub(crate) event: Option<EventId>,
}

impl Answer {
    pub(crate) fn done() -> Self {
        outcome::Result::Done(Done {}).into()
    }

    pub(crate) fn room_changed(room: RoomId) -> Self {
        outcome::Result::RoomChanged(RoomChanged { room: room.0 }).into()
    }
}

impl From<outcome::Result> for Answer {
    fn from(result: outcome::Result) -> Self {
        Self {
            result,
            event: None,
        }
    }
}
