//! Snapshots: a verified copy of `state.db` at a slot, for a replica that the log alone cannot
//! bring up to date.
//!
//! The lifecycle of a snapshot:
//!
//! 1. A replica [`make`](fn@make)s one while its machine keeps running, and keeps at most one per
//!    directory. After a restart, [`Snapshot::open`] finds it again.
//! 2. It offers the [`Manifest`] and serves [`Snapshot::chunk`]s.
//! 3. The replica that lacks slots appends them to a [`Receiver`]. An interrupted download resumes,
//!    as long as the manifest is the same.
//! 4. [`Receiver::finish`] verifies the whole file. Only a [`Verified`] file can be installed.
//! 5. With the machine and all its readers closed, [`install()`] replaces `state.db`. Then
//!    [`crate::Machine::open`] continues at the snapshot's slot.
//!
//! Must hold: a crash at any point leaves the old state or the new one, whole. Only an old state
//! that was damaged may be missing. See Chandra et al., *Paxos Made Live*, section 5.5. Tests:
//! tests/suite/snapshot, and in install.rs.

mod manifest;

mod make;
mod receive;
mod verify;

mod install;
mod new_cluster;
mod reinstate;

pub use crate::features::files::queries::chunks_of_copy;
pub use crate::storage::condemned::{condemn, is_condemned, set_aside};
pub use install::install;
pub(crate) use make::adopt;
pub use make::{
    Chunk, NAME, Snapshot, copied_bytes, discard, has_earlier_format, make, make_despite,
    make_unmigrated,
};
pub use manifest::Manifest;
pub use new_cluster::{Access, Changes, origin_ms, prepare_for_new_cluster, time_ms};
pub use receive::Receiver;
pub use reinstate::reinstate;
pub use verify::{Verified, verify};
