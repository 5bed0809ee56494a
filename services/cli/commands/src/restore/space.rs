//! Keeps a restore from filling a disk that a running chat needs.

use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

use anyhow::ensure;
use archive::{CONTENT_DIRECTORY, Source};
use cluster_client::backup::disk;
use cluster_client::terminal::bytes;

use crate::backup::size::bytes_below;

/// The space that an empty log reserves.
const LOG_BYTES: u64 = 17 << 20;

/// A server that had one replica may lack the space for a copy of the files in each of three.
pub(super) fn fit(source: &mut Source, data: &Path, replicas: u64) -> anyhow::Result<()> {
    let absolute = std::path::absolute(data)?;
    let existing = absolute
        .ancestors()
        .find(|path| path.exists())
        .unwrap_or(&absolute);
    let Some((free, reserve)) = disk::free_and_reserve(existing) else {
        return Ok(());
    };
    let files = bytes_below(&source.files.join(CONTENT_DIRECTORY)).unwrap_or(0);
    // A state is copied once more while it is prepared, and gets a search index.
    let states = (replicas + 1) * (source.manifest.length + LOG_BYTES) + reserve;
    source.shares_files = free < states + replicas * files;
    let is_same_disk = source.files.metadata()?.dev() == existing.metadata()?.dev();
    let needed = states + if is_same_disk { 0 } else { files };
    ensure!(
        free >= needed,
        "the restored cluster needs {}, but the disk with {} has {}: free some space, or \
         enlarge it",
        // The reserve grows with the disk.
        bytes(needed + (needed - free).div_ceil(disk::RESERVE_PARTS - 1)),
        data.display(),
        bytes(free)
    );
    Ok(())
}
