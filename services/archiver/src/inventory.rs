//! Confirms by listings that the archive has every object that its newest point needs: the newest base
//! backup, the log after it, and the chunks of files. It reads no content; `archive check` does that.
//!
//! Each listing of a bucket is a paid request, so a bucket is checked only after something was written.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use anyhow::anyhow;
use proto::v1::{ArchivePosition, ArchiveProblem};
use tokio::time::{Instant, sleep};

use crate::health::Health;
use crate::layout::names::{BaseName, ChunkKind, group_of_file};
use crate::layout::store::Store;
use crate::log::Position;
use crate::replicas::POLL_INTERVAL;
use crate::retry::Retry;
use crate::writer::Writer;

/// The time between checks of a bucket that is written to, and of a directory that is not.
const INTERVAL: Duration = Duration::from_mins(1);
const BUSY_DIRECTORY_INTERVAL: Duration = Duration::from_secs(10);
/// A listing that takes longer begins to count as failing, but may still finish.
const SLOW_LISTING: Duration = Duration::from_secs(20);
/// How many folders of files one check lists besides the newest. The others follow in later checks.
const OLDER_FILE_GROUPS: usize = 8;
const OPERATION: &str = "verify the archive";

/// A chunk's file and its position in that file.
pub(crate) type ChunkId = (u64, u64);

/// What the archive lacks, and so how the session must repair it.
pub(crate) enum Loss {
    /// The base backup, or a file. A new base backup also copies the missing files.
    Base,
    /// The log after this position.
    LogAfter(Position),
}

/// What the session believes the archive to contain.
#[derive(Clone, Default)]
pub(crate) struct Inventory(Arc<Mutex<Expected>>);

#[derive(Default)]
struct Expected {
    /// The newest base backup, and the end of the log after it.
    point: Option<(BaseName, u64)>,
    /// Each with the slot for which it was written or needed.
    chunks: BTreeMap<ChunkId, u64>,
    /// Checks pause until the session has taken it.
    loss: Option<Loss>,
}

impl Inventory {
    fn expected(&self) -> MutexGuard<'_, Expected> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns what the last check has found missing.
    pub(crate) fn take_loss(&self) -> Option<Loss> {
        let mut expected = self.expected();
        let loss = expected.loss.take()?;
        expected.point = None;
        Some(loss)
    }

    /// Sets the point to check, and reports it, unless a check has just found it unrestorable.
    pub(crate) fn set_point(&self, base: Option<BaseName>, end: Position, health: &Health) {
        let mut expected = self.expected();
        if expected.loss.is_none() {
            expected.point = base.map(|base| (base, end.slot));
            health.set_position(end.into());
        }
    }

    pub(crate) fn add_chunk(&self, chunk: ChunkId, slot: u64) {
        let mut expected = self.expected();
        // For an earlier slot, the base backup has decided whether the chunk is still needed.
        if expected.point.is_none_or(|(base, _)| slot >= base.slot) {
            expected.chunks.insert(chunk, slot);
        }
    }

    pub(crate) fn chunks(&self) -> BTreeSet<ChunkId> {
        self.expected().chunks.keys().copied().collect()
    }

    /// From now on, pruning may delete the older chunks that the new base backup does not need.
    pub(crate) fn start_base(&self, base: BaseName, needed: Vec<ChunkId>) {
        let mut expected = self.expected();
        expected.point = Some((base, base.slot));
        expected.chunks.retain(|_, slot| *slot > base.slot);
        for chunk in needed {
            expected.chunks.entry(chunk).or_insert(base.slot);
        }
    }
}

/// Runs until the session ends.
pub(crate) async fn keep_checking(writer: Writer) {
    let is_directory = matches!(writer.timeline.store, Store::Directory(_));
    let mut retry = Retry::new(OPERATION, BUSY_DIRECTORY_INTERVAL, Some(&writer.health));
    let mut checker = Checker {
        writer,
        last_group: 0,
    };
    let mut last: Option<((BaseName, u64), Instant)> = None;
    loop {
        sleep(POLL_INTERVAL / 2).await;
        let point = {
            let expected = checker.writer.inventory.expected();
            expected.point.filter(|_| expected.loss.is_none())
        };
        let Some(point) = point else {
            // The next base backup shows whether the storage works.
            checker.writer.health.succeeded(OPERATION);
            continue;
        };
        let is_sound = !checker.writer.health.has_defect();
        let is_due =
            last.is_none_or(
                |(checked, at)| match (checked == point && is_sound, is_directory) {
                    _ if checked.0 != point.0 => true,
                    (false, true) => at.elapsed() >= BUSY_DIRECTORY_INTERVAL,
                    (false, false) | (true, true) => at.elapsed() >= INTERVAL,
                    (true, false) => false,
                },
            );
        if is_due && retry.is_due() {
            let began = Instant::now();
            if let Some(found) = retry.note(Box::pin(checker.check(point)).await) {
                last = Some((point, began));
                checker.conclude(point, found);
            }
        }
    }
}

struct Checker {
    writer: Writer,
    /// The last of the older folders of files that was listed.
    last_group: u64,
}

impl Checker {
    /// Returns what is missing, with a description.
    async fn check(
        &mut self,
        (base, end): (BaseName, u64),
    ) -> anyhow::Result<Option<(Loss, String)>> {
        let timeline = &self.writer.timeline;
        let bases = self.listing(timeline.bases()).await?;
        // A second archiver may have made a newer one, and a restore would use that.
        let Some(newest) = bases.last().filter(|newest| newest.slot >= base.slot) else {
            let cause = format!(
                "the newest base backup has disappeared from {}, so the archiver makes a new one",
                timeline.store
            );
            return Ok(Some((Loss::Base, cause)));
        };
        let mut reached = Position::of_base(newest);
        let mut segments = self.listing(timeline.segments_after(newest.slot)).await?;
        while let Some(segment) = self.listing(segments.next()).await?
            && segment.first <= reached.slot + 1
        {
            reached = reached.max(Position::end_of(&segment));
        }
        if reached.slot < end {
            return Ok(Some((
                Loss::LogAfter(reached),
                gap(&timeline.store, reached.slot),
            )));
        }
        let stored = self.listing(timeline.file_groups()).await?;
        for group in self.choose_groups(stored) {
            if let Some(file) = self.missing_file(group).await? {
                let cause = format!(
                    "a part of file {file} is missing from {}, so the archiver makes a new base backup",
                    self.writer.timeline.store
                );
                return Ok(Some((Loss::Base, cause)));
            }
        }
        Ok(None)
    }

    /// The newest folder of files, and the next older ones in turn.
    fn choose_groups(&mut self, stored: Vec<u64>) -> Vec<u64> {
        let mut groups = BTreeSet::from_iter(stored);
        let expected = self.writer.inventory.expected();
        groups.extend(expected.chunks.keys().map(|(file, _)| group_of_file(*file)));
        let newest = groups.pop_last();
        let (listed, unlisted): (Vec<u64>, Vec<u64>) = groups
            .into_iter()
            .partition(|group| *group <= self.last_group);
        let older = unlisted.into_iter().chain(listed).take(OLDER_FILE_GROUPS);
        let mut chosen: Vec<u64> = older.collect();
        self.last_group = chosen.last().copied().unwrap_or(0);
        chosen.extend(newest);
        chosen
    }

    async fn missing_file(&self, group: u64) -> anyhow::Result<Option<u64>> {
        let inventory = &self.writer.inventory;
        // Taken before the listing, which cannot contain chunks that are written later.
        let mut missing: BTreeSet<ChunkId> = {
            let expected = inventory.expected();
            let chunks = expected.chunks.keys().copied();
            chunks
                .filter(|(file, _)| group_of_file(*file) == group)
                .collect()
        };
        let listed = self.listing(self.writer.timeline.chunks(group)).await?;
        for name in listed.iter().filter(|name| name.kind != ChunkKind::Unused) {
            missing.remove(&(name.file, name.start));
        }
        Ok(missing.first().map(|(file, _)| *file))
    }

    async fn listing<T>(
        &self,
        listing: impl Future<Output = anyhow::Result<T>>,
    ) -> anyhow::Result<T> {
        let mut listing = std::pin::pin!(listing);
        if let Ok(listed) = tokio::time::timeout(SLOW_LISTING, &mut listing).await {
            return listed;
        }
        let error = anyhow!("{} does not respond", self.writer.timeline.store);
        self.writer.health.failed(OPERATION, &error);
        listing.await
    }

    fn conclude(&self, (base, end): (BaseName, u64), found: Option<(Loss, String)>) {
        let (mut expected, health) = (self.writer.inventory.expected(), &self.writer.health);
        // After a new base backup, pruning may have deleted what this check was looking for.
        if expected.point.is_none_or(|(current, _)| current != base) {
            return;
        }
        let Some((loss, cause)) = found else {
            health.verified(end);
            return;
        };
        health.found(ArchiveProblem::Incomplete, cause, end);
        health.set_position(match loss {
            Loss::Base => ArchivePosition::default(),
            Loss::LogAfter(position) => position.into(),
        });
        expected.loss = Some(loss);
    }
}

pub(crate) fn gap(store: &Store, after: u64) -> String {
    format!("the log in {store} has a gap after slot {after}, which the archiver is repairing")
}
