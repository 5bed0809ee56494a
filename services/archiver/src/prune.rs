//! Deletes the history that is older than the window, except for some monthly base backups and their
//! files. It uses only the names of objects.
//!
//! Must hold: the newest base backup of the running cluster stays, and another cluster's timeline is
//! touched only if a restore has replaced that cluster. A base backup is deleted before the objects that it
//! needs, and a marker after the objects that it marks. A run that is interrupted, or that a bucket lock
//! stops, therefore leaves a restorable archive, and a later run completes it.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use archive::FileId;
use bucket::RETENTION_RECORD;
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use jiff::{Timestamp, tz::Offset};

use crate::layout::names::{BaseName, ChunkKind, ChunkName, Name};
use crate::layout::store::{PARTIAL, Store};
use crate::layout::timeline::Timeline;
use crate::window::{self, Schedule};

/// Concurrent requests that carry almost no data.
pub(crate) const PARALLEL: usize = 16;

/// Prunes a timeline and its predecessors. Returns the time at which the next base backup expires.
/// `replaced`: the ids of the clusters that this one has replaced.
pub(crate) async fn run(
    own: &Timeline,
    now_ms: u64,
    schedule: Schedule,
    replaced: &[String],
) -> anyhow::Result<u64> {
    let own_bases = own.bases().await?;
    let step_max_ms = schedule.base_every_ms.saturating_mul(2);
    let made: Vec<u64> = own_bases.iter().map(|base| base.made_ms).collect();
    let Some(oldest_ms) = made.first() else {
        return Ok(u64::MAX);
    };
    let began_ms = cutoff_ms(&made, now_ms, schedule.window_ms, step_max_ms).max(*oldest_ms);
    let mut timelines = predecessors(own, began_ms, replaced).await?;
    timelines.push((own.clone(), own_bases));
    let first_made: Vec<Option<u64>> = timelines
        .iter()
        .map(|(_, bases)| bases.first().map(|base| base.made_ms))
        .collect();
    let bases = timelines.iter().flat_map(|(_, bases)| bases);
    let made: Vec<u64> = bases.map(|base| base.made_ms).collect();
    let expired_ms = cutoff_ms(&made, now_ms, schedule.window_ms, step_max_ms);
    let monthly = monthly(&made, expired_ms, schedule.monthly);
    let mut next_ms = u64::MAX;
    for (index, (timeline, bases)) in timelines.into_iter().enumerate() {
        let window_ms = match timeline.cluster_id == own.cluster_id {
            true => schedule.window_ms,
            // A restore to an earlier point may have forgotten that the window was lengthened.
            false => match timeline.windows().await?.last() {
                Some(stated) => stated.window_ms,
                None => window::unstated_ms(&bases).max(schedule.window_ms),
            },
        };
        let cutoff_ms = cutoff_ms(&made, now_ms, window_ms, step_max_ms);
        if let Some(made_ms) = made.iter().filter(|made_ms| **made_ms > cutoff_ms).min() {
            next_ms = next_ms.min(now_ms.saturating_add(made_ms - cutoff_ms));
        }
        // A timeline stays for a whole window after its successor began, so that a restore can be redone.
        let mut successors = first_made[index + 1..].iter().flatten();
        let has_ended = successors.any(|made_ms| *made_ms <= cutoff_ms)
            && last_change_ms(&timeline, &bases).await? <= cutoff_ms;
        let is_monthly = |base: &BaseName| monthly.contains(&base.made_ms);
        if has_ended && !bases.iter().any(is_monthly) {
            delete_timeline(&timeline, bases).await?;
            continue;
        }
        // Searches from the end, so that one base backup with a time in the future cannot stop pruning.
        let last_expired = bases[..bases.len().saturating_sub(usize::from(!has_ended))]
            .iter()
            .rposition(|base| has_ended || base.made_ms <= cutoff_ms);
        let expired = last_expired.map_or(0, |index| index + 1);
        trim(&timeline, &bases, expired, is_monthly).await?;
    }
    // Nothing more expires until the overdue base backup is made.
    let is_overdue = made
        .last()
        .is_none_or(|made_ms| now_ms.saturating_sub(*made_ms) >= step_max_ms);
    Ok(if is_overdue { u64::MAX } else { next_ms })
}

/// The time before which history has expired. `made`: the times of all base backups, oldest first.
///
/// The time from one base backup to the next counts as at most `step_max_ms`. With daily base backups, a
/// clock that jumps a month ahead thus expires two days of history instead of all of it.
fn cutoff_ms(made: &[u64], now_ms: u64, window_ms: u64, step_max_ms: u64) -> u64 {
    let (mut time_ms, mut left_ms) = (now_ms, window_ms);
    for made_ms in made.iter().rev() {
        let step_ms = time_ms.saturating_sub(*made_ms).min(step_max_ms);
        if step_ms >= left_ms {
            break;
        }
        (time_ms, left_ms) = (time_ms.min(*made_ms), left_ms - step_ms);
    }
    time_ms.saturating_sub(left_ms)
}

/// The times of the newest `count` expired base backups that are the first of their month, in UTC. They
/// are counted instead of dated, so that a wrong clock cannot expire them all.
fn monthly(made: &[u64], cutoff_ms: u64, count: u32) -> Vec<u64> {
    let mut firsts = BTreeMap::new();
    for made_ms in made.iter().filter(|made_ms| **made_ms <= cutoff_ms) {
        let time = Timestamp::from_millisecond(made_ms.cast_signed()).unwrap_or_default();
        let month = Offset::UTC.to_datetime(time).date().first_of_month();
        firsts.entry(month).or_insert(*made_ms);
    }
    firsts.into_values().rev().take(count as usize).collect()
}

/// The timelines that this one succeeds and that ended before `began_ms`, oldest first, with their base
/// backups.
async fn predecessors(
    own: &Timeline,
    began_ms: u64,
    replaced: &[String],
) -> anyhow::Result<Vec<(Timeline, Vec<BaseName>)>> {
    let mut found = Vec::new();
    for other in Timeline::all(&own.store).await? {
        let is_succeeded = match other.cluster_id == own.cluster_id {
            true => other.keys != own.keys || other.rollbacks < own.rollbacks,
            false => replaced.contains(&other.cluster_id.to_string()),
        };
        if !is_succeeded {
            continue;
        }
        let bases = other.bases().await?;
        if last_change_ms(&other, &bases).await? < began_ms {
            found.push((other, bases));
        }
    }
    found.sort_by_key(|(_, bases)| bases.last().map(|base| base.made_ms));
    Ok(found)
}

async fn last_change_ms(timeline: &Timeline, bases: &[BaseName]) -> anyhow::Result<u64> {
    let logged = timeline
        .last_segment()
        .await?
        .map(|segment| segment.last_ms);
    Ok(logged
        .max(bases.last().map(|base| base.made_ms))
        .unwrap_or(0))
}

/// Deletes the first `expired` base backups except for the monthly ones, and what only they needed.
async fn trim(
    timeline: &Timeline,
    bases: &[BaseName],
    mut expired: usize,
    is_monthly: impl Fn(&BaseName) -> bool,
) -> anyhow::Result<()> {
    if bases.is_empty() {
        return Ok(());
    }
    let mut monthly_slots = Vec::new();
    for (index, base) in bases[..expired].iter().enumerate() {
        if is_monthly(base) {
            monthly_slots.push(base.slot);
        } else if delete(timeline, vec![*base]).await? {
            tracing::info!(%timeline, "deleted the base backup at slot {}", base.slot);
        } else {
            // While a bucket lock keeps this base backup, the history from there on stays restorable.
            expired = index;
            break;
        }
    }
    // `None`: the timeline has ended, and only its monthly base backups stay.
    let start = bases.get(expired).map(|base| base.slot);
    let slot = start.unwrap_or(u64::MAX);
    delete_log(timeline, slot).await?;
    for group in timeline.file_groups().await? {
        if group > slot {
            break;
        }
        let names = timeline.chunks(group).await?;
        let marked = marked(&names, slot);
        let is_unused = |name: &ChunkName| {
            let ended = start.is_none().then_some(slot);
            marked
                .get(&name.file)
                .copied()
                .or(ended)
                .is_some_and(|end| {
                    let life = FileId(name.file).created_at().0..end;
                    name.slot <= end && !monthly_slots.iter().any(|slot| life.contains(slot))
                })
        };
        let unused = names.into_iter().filter(is_unused);
        let (markers, chunks) = unused.partition(|name| name.kind == ChunkKind::Unused);
        if delete(timeline, chunks).await? {
            delete(timeline, markers).await?;
        }
    }
    Ok(())
}

/// For each file that no state from `slot` on needs, the slot of its latest marker.
fn marked(names: &[ChunkName], slot: u64) -> BTreeMap<u64, u64> {
    let markers = names
        .iter()
        .filter(|name| name.kind == ChunkKind::Unused && name.slot <= slot);
    // The names are sorted, so each file's latest marker wins.
    markers.map(|name| (name.file, name.slot)).collect()
}

/// Removes the objects that no state from `slot` on needs, including their markers.
pub(crate) fn retain_used(names: &mut Vec<ChunkName>, slot: u64) {
    let marked = marked(names, slot);
    names.retain(|name| marked.get(&name.file).is_none_or(|end| name.slot > *end));
}

/// The window goes last, because it decides when the rest expires.
async fn delete_timeline(timeline: &Timeline, bases: Vec<BaseName>) -> anyhow::Result<()> {
    interrupted_writes(timeline).await?;
    let mut is_deleted = delete(timeline, bases).await? && delete_log(timeline, u64::MAX).await?;
    for group in timeline.file_groups().await? {
        is_deleted = is_deleted && delete(timeline, timeline.chunks(group).await?).await?;
    }
    let record = format!("{timeline}/{RETENTION_RECORD}");
    if is_deleted
        && timeline.store.delete(&record).await?
        && delete(timeline, timeline.windows().await?).await?
    {
        tracing::info!(%timeline, "deleted a timeline that ended before the window");
    }
    Ok(())
}

/// Returns whether all of these segments are deleted.
async fn delete_log(timeline: &Timeline, up_to: u64) -> anyhow::Result<bool> {
    let mut is_deleted = true;
    for group in timeline.log_groups().await? {
        if group > up_to {
            break;
        }
        let mut segments = timeline.segments(group).await?;
        segments.retain(|segment| segment.last <= up_to);
        is_deleted &= delete(timeline, segments).await?;
    }
    Ok(is_deleted)
}

/// Deletes the temporary files that a killed archiver left in a directory.
pub(crate) async fn interrupted_writes(timeline: &Timeline) -> anyhow::Result<()> {
    if let store @ Store::Directory(_) = &timeline.store {
        let folder = format!("{timeline}/{PARTIAL}");
        for name in store.objects(&folder).await? {
            store.delete(&format!("{folder}/{name}")).await?;
        }
    }
    Ok(())
}

/// Returns `false` if a bucket lock still protects one of the objects.
pub(crate) async fn delete<N: Name>(timeline: &Timeline, names: Vec<N>) -> anyhow::Result<bool> {
    let deletions = stream::iter(names)
        .map(|name| async move { timeline.store.delete(&timeline.path(&name)).await });
    let deleted: Vec<bool> = deletions.buffer_unordered(PARALLEL).try_collect().await?;
    Ok(!deleted.contains(&false))
}
