//! Downloads the uploaded files that a recovered state names, and verifies them against its hashes.

use anyhow::{Context as _, bail};
use archive::{Backup, Chunk, ChunkStore, Content, FileId};
use archiver::layout::names::{ChunkKind, ChunkName, FILES, group_folder, group_of_file};
use archiver::layout::objects::BadObject;
use cluster_client::terminal::Output;
use futures_util::{StreamExt as _, TryStreamExt as _, stream};

use super::inputs::Recovery;
use crate::archiving::prefetch::PREFETCH;

enum Found {
    Content(Content),
    /// The file was deleted before the archiver could copy the chunk. The archive itself is intact.
    Deleted,
    /// The same for a chunk that the cluster had lost.
    Lost,
    Problem(String),
}

impl Recovery<'_> {
    /// Returns the files that were deleted before they could be archived.
    pub(super) async fn fetch_files(
        &self,
        backup: &Backup,
        allow_missing: bool,
    ) -> anyhow::Result<Vec<FileId>> {
        let store = ChunkStore::for_copy(backup.directory());
        let group = |chunk: &Chunk| group_of_file(chunk.file.0);
        let (mut listed, mut names) = (None, Vec::new());
        let (mut first_bad, mut deleted) = (None, Vec::new());
        let mut page = backup.chunks(None)?;
        while !page.is_empty() {
            for chunks in page.chunk_by(|one, next| group(one) == group(next)) {
                let current = group(&chunks[0]);
                if listed.replace(current) != Some(current) {
                    names = self.history.timeline.chunks(current).await?;
                }
                let bad = Box::pin(self.fetch_group(chunks, &names, &store, &mut deleted)).await?;
                first_bad = first_bad.or(bad);
            }
            page = backup.chunks(page.last().copied())?;
        }
        let Some(file) = first_bad.filter(|_| !allow_missing) else {
            deleted.dedup();
            return Ok(deleted);
        };
        let earlier = match file.created_at().0.saturating_sub(1) {
            slot if slot < self.history.oldest.slot => String::new(),
            slot => format!(" To restore the last point before their upload, use --to-slot {slot}"),
        };
        bail!(
            "uploaded files are missing, unreadable or damaged, starting with file {}.\nTo restore everything \
             else, use --allow-missing-files.{earlier}",
            file.0
        )
    }

    /// Returns the first file with a missing or damaged object.
    async fn fetch_group(
        &self,
        chunks: &[Chunk],
        names: &[ChunkName],
        store: &ChunkStore,
        deleted: &mut Vec<FileId>,
    ) -> anyhow::Result<Option<FileId>> {
        let mut reads = stream::iter(chunks)
            .map(|chunk| async move { anyhow::Ok((chunk.file, self.find(chunk, names).await?)) })
            .buffered(PREFETCH);
        let (mut first_bad, mut reported) = (None, None);
        while let Some((file, found)) = reads.try_next().await? {
            let reason = match &found {
                Found::Content(content) => {
                    let stored = store.put(file, content);
                    stored.with_context(|| format!("cannot write to {}", self.work.display()))?;
                    continue;
                }
                Found::Deleted => {
                    deleted.push(file);
                    "it was deleted before it could be archived"
                }
                Found::Lost => "the cluster lost it before it could be archived",
                Found::Problem(problem) => {
                    first_bad.get_or_insert(file);
                    problem.as_str()
                }
            };
            if reported.replace(file) != Some(file) {
                Output::stderr_line(&format!(
                    "warning: cannot restore file {}: {reason}",
                    file.0
                ));
            }
        }
        Ok(first_bad)
    }

    /// `names`: the sorted listing of the chunk's group.
    async fn find(&self, chunk: &Chunk, names: &[ChunkName]) -> anyhow::Result<Found> {
        let timeline = &self.history.timeline;
        let position @ (file, start) = (chunk.file.0, chunk.start);
        let rest = &names[names.partition_point(|name| (name.file, name.start) < position)..];
        let (mut problem, mut marker) = (None, None);
        for name in rest
            .iter()
            .take_while(|name| (name.file, name.start) == position)
        {
            match name.kind {
                ChunkKind::Data => {
                    match timeline.read(name, self.identities).await.map(Content::new) {
                        Ok(content) if *content.hash() == chunk.hash => {
                            return Ok(Found::Content(content));
                        }
                        Ok(_) => {
                            let path = timeline.path(name);
                            problem =
                                Some(format!("{path} is foreign: it has another file's content"));
                        }
                        Err(error) if error.is::<BadObject>() => problem = Some(error.to_string()),
                        Err(error) => return Err(error),
                    }
                }
                ChunkKind::Deleted => marker = Some(Found::Deleted),
                ChunkKind::Lost => marker = Some(Found::Lost),
                ChunkKind::Unused => {}
            }
        }
        Ok(match (problem, marker) {
            (Some(problem), _) => Found::Problem(problem),
            (None, Some(marker)) => marker,
            (None, None) => {
                let folder = group_folder(FILES, group_of_file(file));
                Found::Problem(format!("{timeline}/{folder}/{file}-{start}-* is missing"))
            }
        })
    }
}
