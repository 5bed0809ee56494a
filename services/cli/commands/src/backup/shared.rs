//! The chunks that all of a cluster's copies in a bucket folder share.
//!
//! ```text
//! NAME/shared-files.txt                the chunks that one copy needs
//! shared-files/CLUSTER/chunks/ID-SUM   a chunk of the file ID, with the SHA-256 of the stored bytes
//! shared-files/CLUSTER/locks/ID.*      exists while unused chunks are being deleted
//! shared-files/CLUSTER/retention.txt   how far Object Lock protects the chunks
//! ```
//!
//! An encrypted chunk is named after its ciphertext. So its name reveals no content, and chunks for
//! different recipients never replace each other.
//!
//! Must hold: no chunk is deleted that a copy lists, even an unfinished one. A backup writes its list and
//! then waits for all locks. A [`sweep`] writes its lock and then reads all lists. So either the sweep sees
//! the list, or the backup looks at the chunks after the sweep.

mod list;
mod lock;
mod sweep;
mod upload;

use archive::FileId;
use bucket::Bucket;
use data_encoding::HEXLOWER;
use uuid::Uuid;

pub(super) use self::sweep::sweep;
pub(super) use self::upload::{Previous, extend_retention, read_chunk, report_corrupt, upload};

pub(super) const FOLDER: &str = "shared-files";
const CHUNKS: &str = "chunks";
/// The object of a copy that lists its chunks.
pub(super) const LIST: &str = "shared-files.txt";

pub(super) struct Store {
    root: Bucket,
    pub(super) chunks: Bucket,
    locks: Bucket,
}

impl Store {
    /// `folder`: contains the copies.
    pub(super) fn new(folder: &Bucket, cluster: Uuid) -> Self {
        let root = folder.subfolder(&format!("{FOLDER}/{cluster}"));
        Self {
            chunks: root.subfolder(CHUNKS),
            locks: root.subfolder("locks"),
            root,
        }
    }

    /// Whether the credentials may list the store, without which they cannot share its chunks.
    pub(super) async fn is_listable(&self) -> Result<bool, bucket::Error> {
        match self.locks.list("").await {
            Err(error) if error.is_denied() => Ok(false),
            listed => listed.map(|_| true),
        }
    }
}

/// The id has a fixed length, so that a listing has the files in the same order as a backup.
pub(super) fn object_name(file: FileId, sha256: &[u8; 32]) -> String {
    format!("{:020}-{}", file.0, HEXLOWER.encode(sha256))
}

fn is_object_name(name: &str) -> bool {
    name.split_once('-').is_some_and(|(file, sum)| {
        file.len() == 20 && file.parse::<u64>().is_ok() && sum.len() == 64
    })
}
