//! Checks the real Paxos core exhaustively in small worlds.
//!
//! The simulator draws long histories at random. This crate runs *every* history of a small
//! cluster: every order, loss and duplication of messages, and every moment at which a disk
//! completes a request or a process crashes. A *world* bounds how often nodes campaign, propose and
//! crash. `cargo run --profile model -p model -- list` lists the worlds.
//!
//! The model executes `paxos::Core` itself, and not a specification of it.

pub mod node;
pub mod search;
pub mod violation;
pub mod world;
pub mod worlds;
