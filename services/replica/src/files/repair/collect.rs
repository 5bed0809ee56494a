//! Deletes content that the log can never name: deleted files, and the other chunks of complete ones.
//!
//! Must hold: no chunk of an incomplete file is deleted, however old it is (`arrivals` says why).

use std::collections::BTreeSet;

use machine::{ChunkHash, FileId, FinalContent};

use super::Repair;
use crate::files::storage::ChunkKey;
use crate::limits::FILE_CHUNKS_PAGE;

impl Repair<'_> {
    pub(super) async fn delete(&mut self, file: FileId) {
        self.backlog.keep_only(file, &BTreeSet::new());
        if let Err(error) = self.storage().delete(file).await {
            // The next comparison deletes it.
            tracing::warn!(file = file.0, %error, "cannot delete the content of a file");
        }
    }

    /// Collects the unreferenced chunks of uploads that have ended, and of `files`. A read
    /// that races with a deletion puts such a chunk into the backlog, where it would count as lost.
    pub(super) async fn collect_ended(&mut self, mut files: BTreeSet<FileId>) {
        let member = self.member;
        files.extend(member.files.arrivals.files());
        let files: Vec<FileId> = files.into_iter().collect();
        for page in files.chunks(FILE_CHUNKS_PAGE as usize) {
            // After a failed read, the next round or the next comparison collects them.
            let Ok(ended) = self.final_contents(page.to_vec()).await else {
                return;
            };
            for (file, content) in ended {
                let arrived = member.files.arrivals.take(file);
                match content {
                    FinalContent::Deleted => self.delete(file).await,
                    FinalContent::Chunks(named) => self.keep_only(file, &named, arrived).await,
                }
            }
        }
    }

    /// Collects in the whole storage. `in_bucket`: the chunks in the bucket, if there is one.
    pub(super) async fn collect_all(
        &mut self,
        in_bucket: Option<&BTreeSet<ChunkKey>>,
    ) -> Result<(), String> {
        let mut files = self.backlog.files();
        match in_bucket {
            Some(chunks) => files.extend(chunks.iter().map(|chunk| chunk.0)),
            None => match self.storage().files_on_disk().await {
                Ok(found) => files.extend(found),
                // The comparison goes on, and counts the chunks that it cannot find as missing.
                Err(error) => tracing::warn!(%error, "cannot list the files on the disk"),
            },
        }
        let files: Vec<FileId> = files.into_iter().collect();
        for page in files.chunks(FILE_CHUNKS_PAGE as usize) {
            let mut complete = Vec::new();
            for (file, content) in self.final_contents(page.to_vec()).await? {
                match content {
                    FinalContent::Deleted => self.delete(file).await,
                    FinalContent::Chunks(named) => complete.push((file, named)),
                }
            }
            let Some(chunks) = in_bucket else {
                for (file, named) in &complete {
                    self.backlog.keep_only(*file, named);
                }
                if let Err(error) = self.storage().tidy_disk(complete).await {
                    tracing::warn!(%error, "cannot delete unreferenced chunks");
                }
                continue;
            };
            for (file, named) in complete {
                self.keep_only(file, &named, hashes_of(chunks, file)).await;
            }
        }
        Ok(())
    }

    async fn keep_only(
        &mut self,
        file: FileId,
        named: &BTreeSet<ChunkHash>,
        stored: BTreeSet<ChunkHash>,
    ) {
        self.backlog.keep_only(file, named);
        for hash in &stored - named {
            if let Err(error) = self.storage().delete_chunk(file, hash).await {
                // The next comparison deletes it.
                tracing::warn!(file = file.0, %error, "cannot delete an unreferenced chunk");
            }
        }
    }

    async fn final_contents(
        &self,
        files: Vec<FileId>,
    ) -> Result<Vec<(FileId, FinalContent)>, String> {
        let read = move |reader: &mut machine::Reader| reader.final_contents(&files);
        let found = self.member.reads.read_without_deadline(0, read).await;
        found.map_err(|error| error.to_string())
    }
}

fn hashes_of(chunks: &BTreeSet<ChunkKey>, file: FileId) -> BTreeSet<ChunkHash> {
    let of_file = chunks.range((file, [0_u8; 32])..=(file, [u8::MAX; 32]));
    of_file.map(|chunk| chunk.1).collect()
}
