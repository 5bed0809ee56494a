//! A small driver that replicates a state machine.
//!
#![doc = include_str!("../README.md")]
#![warn(missing_docs)]

mod api;
mod node;
mod packet;
mod snapshot;
mod storage;

pub use paxos::{Configuration, HaltReason, NodeId, Rejection, RoleName, Slot, Status};

pub use crate::api::{Error, Event, Options, Outcome, RequestId, StateMachine};
pub use crate::node::Node;
pub use crate::packet::PACKET_BYTES_MAX;
