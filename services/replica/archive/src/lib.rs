//! A cluster's state outside of the cluster: backups, and new clusters created from them.
//!
//! 1. [`PartialBackup`] receives a snapshot from a running replica and turns it into a [`Backup`]:
//!    a directory with a copy of state.db, a manifest, and the content of all files. See
//!    [`encrypted`] for its encrypted form.
//! 2. [`create_cluster`] creates the data directories of a **new** cluster from such a copy. Its
//!    log begins after the slot of the copy, as it does in a replica that installed a snapshot.
//! 3. [`Survivor`] is the directory of a stopped replica whose cluster has lost its quorum for
//!    good. It provides the copy if there is no better backup.
//!
//! Must hold: a state is used only after it was verified against its manifest; no disk belongs to
//! both the old and the new cluster; a backup or a restore never overwrites an existing backup or
//! data directory. Why a restore creates a new cluster:
//! docs/adr/0009-a-restore-is-a-new-cluster.md.

pub mod encryption;
mod error;
pub mod limits;

// Backups.
mod backup;
mod content;
pub mod encrypted;
mod manifest;
mod partial;
pub mod segment;
mod stored;
mod unmigrated;

// New clusters.
mod audit;
mod create;
mod rehearsal;
mod replay;
mod survivor;

// The files of a stopped replica.
mod compaction;
mod inspection;

mod durable;
mod losses;

pub use audit::Audit;
pub use backup::Backup;
pub use compaction::compact;
pub use content::{
    Gaps, LOST as LOST_LIST, MISSING as MISSING_LIST, chunk_path, is_intact_list, read_list,
};
pub use create::{
    CreatedCluster, Plan, PlannedVoter, Progress, Source, create_cluster, next_restore_generation,
};
pub use error::Error;
pub use files::{
    BUCKET_FILE, ChunkStore, Content, DIRECTORY as CONTENT_DIRECTORY, chunk_name,
    create_private_directory,
};
pub use inspection::{Digest, Inspection, NotInspected, inspect};
pub use losses::Losses;
pub use machine::limits::{CLOCK_STEP_BACK_MS, CLOCK_TOLERANCE_MS, PANICS_KEPT_MAX};
pub use machine::snapshot::{Access, Changes, has_earlier_format, origin_ms};
pub use machine::{Additions, Chunk, FileId, Reader as StateReader, slot_of_audit_entry};
pub use manifest::Manifest;
pub use partial::{PartialBackup, PartialCopy, PartialFiles};
pub use paxos::entry::{Chain, Entry, EntryKind};
pub use rehearsal::{find_panics, recording_panics, rehearse};
pub use replay::{BatchOutcome, Replay, apply_batch};
pub use stored::{StoredBackup, StoredChunk};
pub use survivor::{LogDamage, Report, Survivor, Voter};
pub use unmigrated::back_up_unmigrated;
