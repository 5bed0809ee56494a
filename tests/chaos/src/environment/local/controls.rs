//! The files through which `tests/support/interpose` takes its orders while a process runs.

use std::fs::File;
use std::os::unix::fs::FileExt as _;
use std::path::Path;

use anyhow::{Context as _, Result};

use crate::environment::Disk;

pub(super) const CLOCK: &str = "clock";
pub(super) const DISK: &str = "disk";
pub(super) const HANDSHAKES: &str = "handshakes";

/// What a new connection to one port meets.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub(super) struct Handshake {
    pub(super) round_trip_ms: u64,
    pub(super) lost_per_mille: u64,
}

/// Creates the files in the directory of a process. Zeros mean that there is no fault.
pub(super) fn create(home: &Path) -> Result<()> {
    for (name, values) in [(CLOCK, 1), (DISK, 1), (HANDSHAKES, 2 << 16)] {
        File::create(home.join(name))?.set_len(8 * values)?;
    }
    Ok(())
}

pub(super) fn set_clock(home: &Path, offset_ms: i64) -> Result<()> {
    write(&home.join(CLOCK), 0, &offset_ms.to_le_bytes())
}

pub(super) fn set_disk(home: &Path, disk: Disk) -> Result<()> {
    let value = match disk {
        Disk::Healthy => 0,
        Disk::Slow { sync_ms } => i64::from(sync_ms),
        Disk::Hung => -1,
        Disk::Rejecting => -2,
    };
    write(&home.join(DISK), 0, &value.to_le_bytes())
}

pub(super) fn set_handshake(home: &Path, port: u16, handshake: Handshake) -> Result<()> {
    let values = [handshake.round_trip_ms, handshake.lost_per_mille].map(u64::to_le_bytes);
    write(
        &home.join(HANDSHAKES),
        2 * u64::from(port),
        values.as_flattened(),
    )
}

/// Writes in place, because the process has the file mapped.
fn write(path: &Path, index: u64, bytes: &[u8]) -> Result<()> {
    let file = File::options().write(true).open(path);
    file.and_then(|file| file.write_all_at(bytes, 8 * index))
        .with_context(|| format!("write {}", path.display()))
}
