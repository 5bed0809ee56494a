//! Backs up a stopped replica before an upgrade migrates its state.

use std::fs;
use std::path::Path;

use machine::snapshot;
use wal::Wal;

use crate::backup::STATE;
use crate::durable::{self, io};
use crate::partial::{create_partial, write_manifest};
use crate::survivor::read_genesis;
use crate::{Backup, Error, Manifest, PartialFiles, chunk_path};

/// Makes a backup that the version of the replica in `directory` can restore. Its files are hard links if possible.
/// Files that are missing from the replica's disk are listed as lost.
///
/// # Errors
/// When the replica is running or damaged; when a disk fails.
pub fn back_up_unmigrated(directory: &Path, target: &Path, made_ms: u64) -> Result<Backup, Error> {
    let wal = Wal::open(directory)?;
    let genesis = read_genesis(&wal).map_err(|why| Error::NotRescuable {
        directory: directory.to_owned(),
        why,
    })?;
    let partial = create_partial(target)?;
    let stored = wal.identity().genesis.as_ref();
    let manifest = Manifest {
        cluster_id: stored.map(|one| one.cluster_id).unwrap_or_default(),
        cluster_name: genesis.cluster_name,
        shard: genesis.shard,
        node: stored.map_or(0, |one| one.node_id.0),
        restore_generation: genesis.client_epoch.max(1),
        version: "before an upgrade".to_owned(),
        made_ms,
        snapshot: snapshot::make_unmigrated(&directory.join(STATE), &partial.join(STATE))?,
    };
    durable::restrict_to_owner(&partial.join(STATE))?;
    write_manifest(&partial, &manifest)?;
    let (mut files, mut after) = (PartialFiles::new(target.to_owned(), partial.clone()), None);
    loop {
        let chunks = files.chunks(after)?;
        let Some(last) = chunks.last() else {
            return files.publish();
        };
        after = Some(*last);
        for chunk in chunks {
            let [from, to] =
                [directory, &partial].map(|root| chunk_path(root, chunk.file, &chunk.hash));
            if !from.exists() {
                files.note_lost(chunk.file);
            } else if !to.exists() {
                durable::create_directory(durable::parent(&to))?;
                let linked = fs::hard_link(&from, &to).or_else(|_| fs::copy(&from, &to).map(drop));
                linked.map_err(io("copy", &from))?;
            }
        }
    }
}
