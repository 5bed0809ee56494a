//! Tells whether a backup or an archive shares a disk or a machine with the data that it should protect.

use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

/// A warning if the archive at `location` is a directory on the file system of `data`.
pub fn shared_disk_warning(location: &str, data: &Path) -> Option<String> {
    if location.contains("://") {
        return None;
    }
    // The archiver may not have created the directory yet.
    let archive = std::path::absolute(location).ok()?;
    let existing = archive.ancestors().find_map(|path| path.metadata().ok())?;
    (existing.dev() == data.metadata().ok()?.dev()).then(|| {
        format!(
            "the archive {location} is on the same file system as the data in {}, so one disk \
             failure would destroy both. Mount another disk there, or use a bucket.",
            data.display()
        )
    })
}

/// The `f_type` of NFS, SMB, SMB 2, CIFS, Ceph and FUSE.
const NETWORK_FILE_SYSTEMS: [u32; 6] = [
    0x6969,
    0x517B,
    0xFE53_4D42,
    0xFF53_4D42,
    0x00C3_6400,
    0x6573_5546,
];

/// Whether a location outlives this machine. A directory that this machine does not have is taken to.
pub fn is_off_site(location: &Path) -> bool {
    let is_network = |found: rustix::fs::StatFs| {
        NETWORK_FILE_SYSTEMS
            .map(i128::from)
            .contains(&i128::from(found.f_type))
    };
    rustix::fs::statfs(location).map_or(true, is_network)
}

/// One part in this many of a small disk must stay free.
pub const RESERVE_PARTS: u64 = 20;

/// The free bytes of the disk with `path`, and how many must be free so that `status` reports no problem.
pub fn free_and_reserve(path: &Path) -> Option<(u64, u64)> {
    let disk = rustix::fs::statvfs(path).ok()?;
    let [free, size] =
        [disk.f_bavail, disk.f_blocks].map(|blocks| blocks.saturating_mul(disk.f_frsize));
    Some((free, (size / RESERVE_PARTS).min(5 << 30)))
}
