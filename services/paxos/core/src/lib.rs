//! The Multi-Paxos protocol, without I/O.
//!
#![doc = include_str!("../README.md")]
//!
//! # The contract between driver and core
//!
//! 1. The driver executes the outputs of a step in order, and before those of the next step. It
//!    may drop or delay a `Send`, but no other output.
//! 2. The driver makes `Persist` requests durable in the order of `seq`, and reports the last
//!    durable one with `Persisted`. It may skip numbers. Messages that depend on a write are held
//!    inside the core until then, so the driver never has to delay one.
//! 3. `Apply` carries entries that are decided and durable here, each once, in slot order. When
//!    the state machine has applied them, the driver reports the last one with `Applied`. It may
//!    skip numbers.
//! 4. A `Tick` is due at [`Core::quiet_until`], which every input may change, but no sooner than
//!    [`limits::TICK_MS`] after the last one. Further ticks do no harm.
//! 5. After a storage error or a `Halt` the process must end, and its files must be kept.
//! 6. At a start, the driver applies everything up to the commit index and then passes the durable
//!    state to [`Core::new`] as [`Restored`]. `PersistSeq` begins at 1 again.
//!
//! # More terms in the comments
//!
//! - A *heartbeat round* is one `Ping` to every voter and the wait for the answers. It is unrelated
//!   to the round of a ballot.
//! - A node is *happy* while it has a working leader. It is *calm* if it has seen no trouble
//!   lately, and may then *sleep*, which slows its heartbeats down.
//! - The *base* of a ballot is the first slot that its leader proposes.
//! - The *window* is the limit on a leader's undecided slots.
//! - The *starter* is the node that a `Seal` names to lead the next epoch without phase 1.
//! - Examples call the replicas r1, r2 and so on.

#![no_std]
#![warn(missing_docs)]
#![cfg_attr(
    not(test),
    warn(
        clippy::arithmetic_side_effects,
        clippy::indexing_slicing,
        clippy::wildcard_enum_match_arm
    )
)]

extern crate alloc;

// Inputs, outputs and their types.
pub mod config;
pub mod entry;
pub mod ids;
pub mod input;
pub mod limits;
pub mod message;
pub mod output;
pub mod restored;
pub mod status;

// The protocol, in reading order: the state and its inputs first.
mod core;
pub mod quorum;
mod random;

// Phase 1: who leads.
mod leadership;

// Phase 2: how slots are decided and applied.
mod replication;

// How the voters change.
mod epoch;

// Safety checks: invariants of one node, and logs that have diverged.
mod check;
mod divergence;

#[cfg(feature = "model")]
mod model;
#[cfg(test)]
mod testing;

pub use crate::config::{Configuration, Seal};
pub use crate::core::Core;
pub use crate::entry::{Chain, Entry, EntryKind, Verified};
pub use crate::ids::{
    Ballot, DiskSeq, Epoch, Millis, NodeId, PersistSeq, ProposalToken, ReadToken, Round, Slot,
    Timestamp,
};
pub use crate::input::Input;
pub use crate::message::Message;
pub use crate::output::{Event, HaltReason, Output, PersistOp, Rejection};
pub use crate::restored::{Options, Restored};
pub use crate::status::{PeerStatus, RoleName, Status};
