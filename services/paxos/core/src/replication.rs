//! Phase 2: how a slot is proposed, accepted, decided and applied, and how replicas catch up.
//!
//! The modules are in reading order. `tests/simulation/scripts/replication/life-of-a-slot.script`
//! shows the same path as a trace.

// The rows in memory, and their states: undecided, decided, durable, applied.
pub(crate) mod log;

// Writes, and the messages that are held back until these are durable.
pub(crate) mod persist;

// Writes that no message waits for, and how long they may be postponed.
pub(crate) mod deferred;

// The leader proposes rows and counts votes.
pub(crate) mod lead;

// Which rows the leader sends to each acceptor.
pub(crate) mod progress;

// The acceptors store the rows in slot order.
pub(crate) mod accept;

// The other replicas learn what was decided, and fetch what they lack.
pub(crate) mod learn;

// The leader serves linearizable reads.
pub(crate) mod reads;
