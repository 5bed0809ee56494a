//! Deletes the history that is older than the window, using only the names of objects.
//!
//! Must hold: the newest base backup of the running cluster stays. A base backup is deleted before the
//! objects that it needs, and a marker after the objects that it marks. An interrupted run therefore
//! leaves a restorable archive, and the next run completes it.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

use futures_util::{StreamExt as _, TryStreamExt as _, stream};

use crate::layout::names::{BaseName, ChunkKind, ChunkName, Name};
use crate::layout::store::{PARTIAL, Store};
use crate::layout::timeline::Timeline;
use crate::window::{self, Schedule};

/// Concurrent requests that carry almost no data.
pub(crate) const PARALLEL: usize = 16;

/// Prunes a timeline and its predecessors. Returns the time at which the next base backup expires.
pub(crate) async fn run(own: &Timeline, now_ms: u64, schedule: Schedule) -> anyhow::Result<u64> {
    let own_bases = own.bases().await?;
    let mut timelines = predecessors(own, &own_bases).await?;
    timelines.push((own.clone(), own_bases));
    let first_made: Vec<Option<u64>> = timelines
        .iter()
        .map(|(_, bases)| bases.first().map(|base| base.made_ms))
        .collect();
    let bases = timelines.iter().flat_map(|(_, bases)| bases);
    let made: Vec<u64> = bases.map(|base| base.made_ms).collect();
    let step_max_ms = schedule.base_every_ms.saturating_mul(2);
    let mut next_ms = u64::MAX;
    for (index, (timeline, bases)) in timelines.into_iter().enumerate() {
        let window_ms = match timeline.cluster_id == own.cluster_id {
            true => schedule.window_ms,
            // This cluster may be a test copy, whose window says nothing about the original's.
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
        if successors.any(|made_ms| *made_ms <= cutoff_ms)
            && last_change_ms(&timeline, &bases).await? <= cutoff_ms
        {
            delete_timeline(&timeline, bases).await?;
        } else {
            trim(&timeline, bases, cutoff_ms).await?;
        }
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
        time_ms = time_ms.min(*made_ms);
        if step_ms >= left_ms {
            return time_ms + (step_ms - left_ms);
        }
        left_ms -= step_ms;
    }
    time_ms.saturating_sub(left_ms)
}

/// The timelines of the same team that ended before this one, oldest first, with their base backups.
async fn predecessors(
    own: &Timeline,
    own_bases: &[BaseName],
) -> anyhow::Result<Vec<(Timeline, Vec<BaseName>)>> {
    let mut found = Vec::new();
    let (Some(oldest), Some(newest)) = (own_bases.first(), own_bases.last()) else {
        return Ok(found);
    };
    for other in Timeline::all(&own.store).await? {
        let bases = other.bases().await?;
        let is_related = match other.cluster_id == own.cluster_id {
            true => other.keys != own.keys || other.rollbacks < own.rollbacks,
            false => bases.last().is_some_and(|base| {
                base.origin_ms != 0
                    && base.origin_ms == newest.origin_ms
                    && base.generation < newest.generation
            }),
        };
        if is_related && last_change_ms(&other, &bases).await? < oldest.made_ms {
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

/// Deletes the expired base backups except for the newest one, and what only they needed.
async fn trim(timeline: &Timeline, mut bases: Vec<BaseName>, cutoff_ms: u64) -> anyhow::Result<()> {
    let Some(newest) = bases.len().checked_sub(1) else {
        return Ok(());
    };
    // Searches from the end, so that one base backup with a time in the future cannot stop pruning.
    let last_expired = bases[..newest]
        .iter()
        .rposition(|base| base.made_ms <= cutoff_ms);
    let expired = last_expired.map_or(0, |index| index + 1);
    let slot = bases[expired].slot;
    bases.truncate(expired);
    delete(timeline, bases).await?;
    delete_log(timeline, slot).await?;
    for group in timeline.file_groups().await? {
        if group > slot {
            break;
        }
        let (unused, _) = split_unused(timeline.chunks(group).await?, slot);
        let (markers, chunks) = unused
            .into_iter()
            .partition(|name| name.kind == ChunkKind::Unused);
        delete(timeline, chunks).await?;
        delete(timeline, markers).await?;
    }
    if expired > 0 {
        tracing::info!(%timeline, "deleted the history before slot {slot}");
    }
    Ok(())
}

/// Separates the objects that no state from `slot` on needs, including their markers, from the rest.
pub(crate) fn split_unused(names: Vec<ChunkName>, slot: u64) -> (Vec<ChunkName>, Vec<ChunkName>) {
    let markers = names
        .iter()
        .filter(|name| name.kind == ChunkKind::Unused && name.slot <= slot);
    // The names are sorted, so each file's latest marker wins.
    let marked: BTreeMap<u64, u64> = markers.map(|name| (name.file, name.slot)).collect();
    names.into_iter().partition(|name| {
        marked
            .get(&name.file)
            .is_some_and(|marked| name.slot <= *marked)
    })
}

/// Here the base backups go last, because their names identify the timeline as a predecessor.
async fn delete_timeline(timeline: &Timeline, bases: Vec<BaseName>) -> anyhow::Result<()> {
    interrupted_writes(timeline).await?;
    delete_log(timeline, u64::MAX).await?;
    for group in timeline.file_groups().await? {
        delete(timeline, timeline.chunks(group).await?).await?;
    }
    delete(timeline, timeline.windows().await?).await?;
    delete(timeline, bases).await?;
    tracing::info!(%timeline, "deleted a timeline that ended before the window");
    Ok(())
}

async fn delete_log(timeline: &Timeline, up_to: u64) -> anyhow::Result<()> {
    for group in timeline.log_groups().await? {
        if group > up_to {
            break;
        }
        let mut segments = timeline.segments(group).await?;
        segments.retain(|segment| segment.last <= up_to);
        delete(timeline, segments).await?;
    }
    Ok(())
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

pub(crate) async fn delete<N: Name>(timeline: &Timeline, names: Vec<N>) -> anyhow::Result<()> {
    let deletions = stream::iter(names)
        .map(|name| async move { timeline.store.delete(&timeline.path(&name)).await });
    deletions.buffer_unordered(PARALLEL).try_collect().await
}
