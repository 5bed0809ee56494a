//! The events and requests that a driver passes to the core.

use alloc::collections::BTreeSet;

use bytes::Bytes;

use crate::entry::EntryKind;
use crate::ids::{DiskSeq, Epoch, NodeId, PersistSeq, ProposalToken, ReadToken, Slot, Timestamp};
use crate::message::Message;

/// An event that the driver reports, or a request.
#[derive(Clone, PartialEq, Eq, Hash, Debug)]
pub enum Input {
    /// Time has passed. Due at [`crate::Core::quiet_until`].
    Tick,
    /// A message has arrived. The driver has authenticated its sender and verified the CRC of each
    /// row.
    Message {
        /// The authenticated sender.
        from: NodeId,
        /// Not trusted: the core validates it.
        message: Message,
    },
    /// The connection from a node has broken. Only a hint that wakes failure detection: it may be
    /// missing, late or wrong.
    ConnectionLost {
        /// The node at the other end.
        peer: NodeId,
    },
    /// Requests a heartbeat round even if the cluster is asleep, because the caller suspects that a
    /// node has failed.
    Probe,
    /// Requests a slot for a batch of commands.
    Propose {
        /// Returned in `Proposed` or `Rejected`.
        token: ProposalToken,
        /// `Batch` for commands of clients; never `Seal` or `Ready`, which only the core proposes.
        kind: EntryKind,
        /// At most [`crate::limits::BATCH_BYTES_MAX`].
        payload: Bytes,
        /// The driver's wall clock, in milliseconds since 1970. It may stop or run backwards: the
        /// core makes timestamps strictly increasing along the log.
        wall_clock: Timestamp,
    },
    /// All persist requests up to `seq` are durable.
    Persisted {
        /// The last durable request. Numbers may be skipped.
        seq: PersistSeq,
        /// The disk's transaction count after that request.
        disk_seq: DiskSeq,
    },
    /// The state machine has applied all entries up to `slot`.
    Applied {
        /// The last applied slot. Numbers may be skipped.
        slot: Slot,
    },
    /// Requests a linearizable read, which must see everything that was acknowledged before this
    /// input (Ongaro's dissertation, section 6.4).
    Read {
        /// Returned in `ReadReady` or `ReadRejected`.
        token: ReadToken,
    },
    /// Requests a change of the voters, as a compare-and-swap on the epoch. The answer is
    /// `Proposed` or `Rejected`, as for `Propose`.
    Reconfigure {
        /// Returned in `Proposed` or `Rejected`.
        token: ProposalToken,
        /// The epoch that the caller wants to end. The change is rejected if another epoch is
        /// active.
        expected_epoch: Epoch,
        /// The next voters: 1 to [`crate::limits::VOTERS_MAX`] registered nodes.
        voters: BTreeSet<NodeId>,
        /// The driver's wall clock, in milliseconds since 1970.
        wall_clock: Timestamp,
    },
    /// Requests a leadership transfer to another voter, as soon as that voter has every row.
    /// Ignored unless this node leads.
    TransferLeadership {
        /// The next leader.
        to: NodeId,
    },
    /// Permits the log to drop rows whose effects the state machine has stored durably.
    Compact {
        /// The last slot to drop. Capped at the applied slot.
        up_to: Slot,
    },
    /// Reports a change of the free disk space.
    Space {
        /// True while the disk is nearly full.
        low: bool,
    },
    /// Replaces the contacts: nodes other than the voters that may have decided rows. A node that
    /// missed an epoch change finds the cluster through them.
    Contacts {
        /// At most [`crate::limits::CONTACTS_MAX`] are kept.
        nodes: BTreeSet<NodeId>,
    },
}
