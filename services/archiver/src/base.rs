//! Makes a base backup: copies a replica's state, adds the files that the archive lacks, and marks the
//! files that the state no longer has.
//!
//! Must hold: the base backup is written last, so a listed one is complete.

use std::collections::BTreeSet;
use std::fs::File;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, anyhow, ensure};
use archive::encryption::Recipients;
use archive::{Backup, Chunk, Manifest, PartialBackup, PartialFiles};
use bytes::Bytes;
use cluster_client::backup::download::Download;
use cluster_client::backup::work::WorkDirectory;
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use tokio::task::spawn_blocking;

use crate::inventory::ChunkId;
use crate::layout::names::{BaseName, Checksum, ChunkKind, ChunkName, checksum, group_of_file};
use crate::replicas::{Cluster, POLL_INTERVAL};
use crate::settings::Settings;
use crate::window::Schedule;
use crate::writer::Writer;
use crate::{chunks, prune, resume};

/// A large copy takes minutes to start, so a hung replica is recognised by its missing status instead.
const SILENCE_MAX: Duration = Duration::from_secs(3);

pub(crate) struct Job {
    pub(crate) settings: Arc<Settings>,
    pub(crate) cluster: Cluster,
    pub(crate) writer: Writer,
    /// No lower than the cluster's commit index at `made_ms`.
    pub(crate) at_least: u64,
    pub(crate) made_ms: u64,
    pub(crate) schedule: Schedule,
    /// See [`resume::Resumed::trusted_to`].
    pub(crate) trusted_to: u64,
}

/// A verified, unencrypted copy of the state, which is deleted when dropped.
struct State {
    files: PartialFiles,
    manifest: Manifest,
    work: WorkDirectory,
}

impl Job {
    /// Returns the base backup, and the chunks that it needs.
    pub(crate) async fn run(mut self) -> anyhow::Result<(BaseName, Vec<ChunkId>)> {
        // This comes first so that no replica copies its state for an unreachable store.
        let groups = self.writer.timeline.file_groups().await?;
        // The archive may have been emptied.
        resume::state_window(&self.writer, self.schedule).await?;
        let mut state = self.download().await?;
        if state.files.origin_ms()? == 0 {
            // A new cluster is about to report its first election.
            tokio::time::sleep(POLL_INTERVAL * 2).await;
            self.at_least = self.at_least.max(self.cluster.decided().unwrap_or(0));
            state = self.download().await?;
        }
        let State {
            files,
            manifest,
            work,
        } = state;
        let applied = &manifest.snapshot.applied;
        let needed = self
            .update_files(&files, applied.slot.0, groups.into_iter().collect())
            .await?;
        let (origin_ms, time_ms) = (files.origin_ms()?, files.time_ms()?);
        let packed = work.path().join("base.age");
        let (recipients, target) = (self.writer.recipients.clone(), packed.clone());
        let checksum =
            spawn_blocking(move || pack(files.directory(), &recipients, &target)).await?;
        let name = BaseName {
            slot: applied.slot.0,
            time_ms,
            made_ms: self.made_ms,
            origin_ms,
            generation: manifest.restore_generation,
            checksum: checksum.with_context(|| format!("cannot write {}", packed.display()))?,
        };
        let (timeline, bytes) = (&self.writer.timeline, packed.metadata()?.len());
        self.writer.require_same_root().await?;
        timeline
            .store
            .put_file(&timeline.path(&name), &packed)
            .await?;
        ensure!(
            timeline.bases().await?.contains(&name),
            "{} accepted the base backup, but does not list it",
            timeline.store
        );
        tracing::info!(slot = name.slot, bytes, "stored a base backup");
        Ok((name, needed))
    }

    /// Only the part about files. After a restart, this is how the archiver learns which chunks the archive
    /// must have, because it cannot decrypt its base backup.
    pub(crate) async fn check_files(self) -> anyhow::Result<()> {
        let groups = self.writer.timeline.file_groups().await?;
        let state = self.download().await?;
        let slot = state.manifest.snapshot.applied.slot.0;
        for chunk in self
            .update_files(&state.files, slot, groups.into_iter().collect())
            .await?
        {
            self.writer.inventory.add_chunk(chunk, slot);
        }
        Ok(())
    }

    async fn download(&self) -> anyhow::Result<State> {
        let mut replicas = self.cluster.responding();
        // Connected followers first, to keep the load off the leader.
        replicas.sort_by_key(|replica| (!replica.status.quorum_connected, replica.leads()));
        let mut failure = anyhow!("no replica responds");
        for replica in replicas {
            let result = tokio::select! {
                result = self.download_from(&replica.address) => result,
                () = self.cluster.silent(&replica.address, SILENCE_MAX) => Err(anyhow!("no response")),
            };
            match result {
                Ok(state) => return Ok(state),
                Err(error) => {
                    failure = error.context(format!("cannot copy the state of {}", replica.address))
                }
            }
        }
        Err(failure)
    }

    async fn download_from(&self, address: &str) -> anyhow::Result<State> {
        let work = WorkDirectory::create(self.settings.work.as_deref())?;
        let download = Download::begin(address, self.at_least, |progress| {
            tracing::info!("waiting for a base backup: {address} is {progress}")
        })
        .await?;
        let manifest = Manifest::from_wire(download.header(), self.made_ms)?;
        ensure!(
            manifest.cluster_id == self.cluster.id,
            "it belongs to another cluster"
        );
        let mut draft = PartialBackup::begin(&work.path().join("base"), manifest.clone())?;
        download.receive(&mut draft, |_, _| {}).await?;
        let files = spawn_blocking(move || draft.finish_state()).await??;
        Ok(State {
            files,
            manifest,
            work,
        })
    }

    /// Visits every group that has files in the state or in the archive. Returns the state's chunks.
    async fn update_files(
        &self,
        state: &PartialFiles,
        slot: u64,
        mut groups: BTreeSet<u64>,
    ) -> anyhow::Result<Vec<ChunkId>> {
        let (mut unvisited, mut needed) = (state.chunks(None)?, Vec::new());
        while let Some(group) = unvisited.first().map(|chunk| group_of_file(chunk.file.0)) {
            let count = unvisited.partition_point(|chunk| group_of_file(chunk.file.0) == group);
            if count == unvisited.len() {
                let next_page = state.chunks(unvisited.last().copied())?;
                if !next_page.is_empty() {
                    unvisited.extend(next_page);
                    continue;
                }
            }
            self.update_group(group, &unvisited[..count], slot).await?;
            needed.extend(
                unvisited
                    .drain(..count)
                    .map(|chunk| (chunk.file.0, chunk.start)),
            );
            groups.remove(&group);
        }
        for group in groups {
            self.update_group(group, &[], slot).await?;
        }
        Ok(needed)
    }

    async fn update_group(&self, group: u64, needed: &[Chunk], slot: u64) -> anyhow::Result<()> {
        let mut stored = self.writer.timeline.chunks(group).await?;
        // The state knows nothing about later objects.
        stored.retain(|name| name.slot <= slot);
        prune::retain_used(&mut stored, slot);
        let mut unused: BTreeSet<u64> = stored.iter().map(|name| name.file).collect();
        let present: BTreeSet<(u64, u64)> = stored
            .iter()
            .filter(|name| name.kind == ChunkKind::Data && name.slot <= self.trusted_to)
            .map(|name| (name.file, name.start))
            .collect();
        let mut missing = Vec::new();
        for chunk in needed {
            unused.remove(&chunk.file.0);
            if !present.contains(&(chunk.file.0, chunk.start)) {
                missing.push((*chunk, slot));
            }
        }
        chunks::copy(&self.cluster, &self.writer, &mut missing).await?;
        let marks = stream::iter(unused).map(|file| {
            self.writer.put(Bytes::new(), move |checksum| ChunkName {
                file,
                start: 0,
                slot,
                kind: ChunkKind::Unused,
                checksum,
            })
        });
        marks.buffer_unordered(prune::PARALLEL).try_collect().await
    }
}

/// Writes a backup's own files as an encrypted tar file.
fn pack(backup: &Path, recipients: &Recipients, target: &Path) -> std::io::Result<Checksum> {
    let mut tar = tar::Builder::new(recipients.writer(File::create(target)?)?);
    for name in Backup::FILES {
        tar.append_path_with_name(backup.join(name), name)?;
    }
    tar.into_inner()?.finish()?;
    checksum(File::open(target)?)
}
