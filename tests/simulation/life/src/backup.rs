//! Takes a snapshot through a backup into a new cluster, as the operator's commands do.

use std::path::{Path, PathBuf};

use archive::{Audit, Backup, Manifest, PartialBackup, Plan, PlannedVoter};
use machine::snapshot::Snapshot;
use proto::v1::{BackupHeader, SnapshotChunk};

use crate::violation::Checked;

/// Returns the data directory of the new cluster's only voter, below `parent`.
pub(crate) fn back_up_and_restore(
    made: &Snapshot,
    parent: &Path,
    end_sessions: bool,
) -> Checked<PathBuf> {
    let mut source = back_up(made, &parent.join("backup"))?.source();
    source.changes.end_sessions = end_sessions;
    let directory = parent.join("restored");
    let plan = Plan {
        cluster_name: "restored".to_owned(),
        shard: 0,
        restore_generation: 2,
        voters: vec![PlannedVoter {
            directory: directory.clone(),
            address: "replica.invalid:1".to_owned(),
        }],
    };
    let audit = Audit {
        action: "restore",
        made_ms: 1,
        program: "life".to_owned(),
        user: "operator".to_owned(),
        host: "here".to_owned(),
        source: Default::default(),
        new_cluster: Default::default(),
    };
    archive::create_cluster(&source, &plan, &audit, |_| {})?;
    Ok(directory)
}

fn back_up(made: &Snapshot, target: &Path) -> Checked<Backup> {
    let header = BackupHeader {
        cluster_id: "00000000-0000-0000-0000-000000000001".to_owned(),
        cluster_name: "life".to_owned(),
        node: 1,
        snapshot: Some(made.manifest().to_wire()),
        ..Default::default()
    };
    let mut partial = PartialBackup::begin(target, Manifest::from_wire(&header, 1)?)?;
    while let Some(chunk) = made.chunk(partial.progress().0, usize::MAX)? {
        partial.append(SnapshotChunk {
            offset: chunk.offset,
            data: chunk.bytes,
            crc: chunk.crc,
            ..Default::default()
        })?;
    }
    // The state machine knows only the hashes of files, so a life has no content to back up.
    let mut files = partial.finish_state()?;
    let mut chunks = files.chunks(None)?;
    while let Some(last) = chunks.last().copied() {
        files.note_missing(chunks.iter().map(|chunk| chunk.file));
        chunks = files.chunks(Some(last))?;
    }
    Ok(files.publish()?)
}
