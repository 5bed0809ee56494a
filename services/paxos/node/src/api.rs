//! The types that an application implements, passes to a [`Node`](crate::Node), or gets from it.

use std::collections::BTreeSet;
use std::path::PathBuf;

use paxos::{HaltReason, NodeId, Rejection};

/// The state that the nodes replicate. `Default` is the state before the first command.
pub trait StateMachine: Default {
    /// What a command returns to the client that proposed it.
    type Response;

    /// Executes a decided command. It must be deterministic: no clock, no random numbers, and no
    /// iteration over a `HashMap`. It must not panic on invalid bytes, because every node would.
    ///
    /// After a restart, the node calls it again for the commands since the last snapshot.
    fn apply(&mut self, command: &[u8]) -> Self::Response;

    /// Encodes the whole state, in less than [`PACKET_BYTES_MAX`](crate::PACKET_BYTES_MAX).
    fn snapshot(&self) -> Vec<u8>;

    /// Decodes what [`snapshot`](Self::snapshot) returned, perhaps on another node.
    fn restore(snapshot: &[u8]) -> Option<Self>;
}

/// The settings of a node.
#[derive(Clone, Debug)]
pub struct Options {
    /// Any number. It belongs to one directory for ever, so a node that has lost its directory needs
    /// a new id.
    pub id: NodeId,
    /// The one to seven voters that the cluster began with. They must be the same on every node and at
    /// every start, also after the voters have changed. A node that is not among them starts as a
    /// *learner*, which follows the log without voting.
    pub first_voters: BTreeSet<NodeId>,
    /// Further nodes to ask for the log, if none of the voters that this node knows is left.
    pub contacts: BTreeSet<NodeId>,
    /// The number of log entries between two snapshots. The log keeps one to two times as many.
    pub snapshot_every: u64,
}

impl Options {
    /// No contacts, and a snapshot every 10,000 entries.
    #[must_use]
    pub fn new(id: NodeId, first_voters: impl IntoIterator<Item = NodeId>) -> Self {
        Self {
            id,
            first_voters: first_voters.into_iter().collect(),
            contacts: BTreeSet::new(),
            snapshot_every: 10_000,
        }
    }
}

/// Identifies a request to one node, until that node is dropped.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct RequestId(pub(crate) u64);

/// What a node asks of the application.
#[derive(Debug)]
pub enum Event<Response> {
    /// Deliver `packet` to [`Node::receive`](crate::Node::receive) of another node. It may be lost,
    /// delayed, reordered or duplicated. The receiver may be a learner or a removed voter.
    Send {
        /// The receiving node.
        to: NodeId,
        /// Opaque bytes.
        packet: Vec<u8>,
    },
    /// A problem for the operator. The node continues.
    Warning(String),
    /// A request has ended. An undecided command ends as [`Outcome::Unknown`] after 5 s. Other requests
    /// may wait as long as there is no quorum, so clients need a timeout.
    Done {
        /// As returned when the request was made.
        request: RequestId,
        /// How it ended.
        outcome: Outcome<Response>,
    },
}

/// How a request ended.
#[derive(Debug, PartialEq, Eq)]
pub enum Outcome<Response> {
    /// The command is on the disks of a majority, and was applied with this result.
    Applied(Response),
    /// [`Node::state`](crate::Node::state) now has every command that was acknowledged before the read
    /// began.
    Readable,
    /// The new voters have taken over.
    VotersChanged,
    /// The request had no effect. The reason tells whether to repeat it, and at which leader.
    Rejected(Rejection),
    /// The voters did not change, because these nodes are unreachable and the new voters would have
    /// no majority without them.
    Unreachable(BTreeSet<NodeId>),
    /// Another leader used the request's place in the log. It had no effect and can be repeated.
    Overwritten,
    /// The request may or may not have taken effect. Repeat it only if applying it twice is harmless.
    Unknown,
}

/// Why a node cannot continue. After an error, drop the node and keep its directory.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The log cannot be used.
    #[error("{0} (a node with an empty directory needs a new id)")]
    Log(#[from] wal::Error),
    /// The snapshot file cannot be read or written.
    #[error("cannot use the snapshot {path}: {source}")]
    Snapshot {
        /// The file.
        path: PathBuf,
        /// The cause.
        source: std::io::Error,
    },
    /// The options are invalid, or differ from those that the directory was created with.
    #[error("invalid options: {0}")]
    Options(String),
    /// Continuing could lose or change a decided command.
    #[error("the node must not continue ({0:?}): replace it with a node that has a new id")]
    Halted(HaltReason),
}
