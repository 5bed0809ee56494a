//! Leader election: failure detection, campaigns and Paxos phase 1.
//!
//! Heartbeats show whether the current leader works. If it does not, a node campaigns, and leads
//! once a quorum has promised its ballot. The modules are in reading order, and
//! `tests/simulation/scripts/election/cold-start.script` shows a first election as a trace.

// Whether this disk may vote. A disk that was restored from a copy has forgotten promises.
pub(crate) mod admission;

// Heartbeat rounds, and what they show about the leader.
pub(crate) mod election;

// When a healthy cluster slows its heartbeats down, and what wakes it.
pub(crate) mod sleep;

// When a node campaigns, gives up, or steps down.
pub(crate) mod campaign;

// The promises, and the rows that a new leader proposes again.
pub(crate) mod prepare;

// Hands leadership to another voter without waiting for a timeout.
pub(crate) mod transfer;
