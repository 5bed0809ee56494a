//! The chat as a deterministic state machine on `state.db`.
//!
//! `state = f(log)`: nothing here reads a clock, draws a random number or depends on the order of
//! an unordered collection. The replica that drives it keeps six rules:
//!
//! 1. One [`Machine`] per file, in one thread, applies entries in slot order, each once, and only
//!    entries that are decided **and** durable in `log.db` (rule D5 in `docs/consensus.md`).
//! 2. A command is acknowledged only after [`Machine::apply`] or [`Machine::advance`] has returned.
//!    After `advance`, a read that must see the result waits for [`Machine::commit`].
//! 3. An [`Error`] of the machine stops the replica, and no call is applied in part. The exception is
//!    a [`Failure`] that a majority shares: all replicas [`Machine::skip`] that step.
//! 4. Log rows up to a slot are deleted only once the state of that slot is durable: after
//!    [`Machine::checkpoint_durable`], or after a [`Flusher::sync`] that began after the
//!    [`Machine::commit`] of that slot.
//! 5. A leader proposes only commands that it [`understands`], encoded by [`encode_batch_for`] and
//!    [`encode_register_node`]. A `Seal`, the entry that changes the voters, must name no node that
//!    [`Reader::unknown_nodes`] returns: the state machine accepts any `Seal` that was chosen.
//! 6. A file for which [`Error::is_replaceable`] holds is moved away ([`snapshot::set_aside`]). The
//!    log, another replica's [`snapshot`] or a [`salvage`] of damaged copies rebuilds it.
//!
//! Any number of [`Reader`]s read while the machine writes. Each sees the result of whole `apply`
//! calls only.
//!
//! To learn the crate, read [`Machine`], then `apply.rs`, `features.rs` and `storage/schema.sql`.

pub mod limits;
mod model;
mod storage;

mod names;
mod permissions;
mod policy;
pub mod search;
mod shared;

mod features;

mod apply;
mod machine;
mod query;
pub mod salvage;
pub mod snapshot;
mod suspect;

#[cfg(test)]
mod query_plans;

pub use apply::{encode_batch, encode_batch_for, understands, with_time};
pub use features::audit::recovery::{Additions, slot_of_audit_entry};
pub use features::cluster::events::command as cluster_event_command;
pub use features::cluster::nodes::{Node, encode_register_node};
pub use features::files::queries::{Chunk, FinalContent};
pub use features::integrity::pinned_state::PinnedState;
pub use features::messages::deletions::Deletions;
pub use features::messages::history::{History, HistoryRange};
pub use features::messages::message_states::Related;
pub use features::sign_in::queries::{AccountKey, Credentials};
pub use features::sync::replay::EffectsPage;
pub use machine::Machine;
pub use model::applied::{Applied, AppliedEntry, ChunkHash, FileChange};
pub use model::applied::{Registered, Registration};
pub use model::entry_codec;
pub use model::error::QueryError;
pub use model::error::{DamageKind, Error};
pub use model::failure::{Failure, Part, Step};
pub use model::ids::{FileId, RoomId, Seq, UserId};
pub use model::refusal::{ReadRefusal, RegistrationRefusal, all_refusals};
pub use model::roles::Role;
pub use model::time::LogTime;
pub use proto::versions::batch_version_needed;
pub use shared::reader::{Caller, Reader, View};
pub use storage::damage::{CheckCursor, FailingEvents};
pub use storage::durable::with_suffix;
pub use storage::flusher::Flusher;
pub use storage::hash::StateHash;
pub use storage::holes::{DiskSpace, HolePuncher, occupied_bytes};
pub use storage::interrupt::Interrupter;
pub use storage::steps::note_panic;
pub use suspect::Suspect;
