//! Which objects pruning deletes, and which it keeps.

use bytes::Bytes;
use tempfile::TempDir;
use uuid::Uuid;

use crate::layout::names::ChunkKind::{self, Data, Unused};
use crate::layout::names::{BaseName, ChunkName, Name, SegmentName, WindowName};
use crate::layout::store::Store;
use crate::layout::timeline::Timeline;
use crate::window::Schedule;

const WINDOW: u64 = 100;
const TEAM: u64 = 7;

/// A new cluster's timeline with base backups at these slots. In these tests, a slot is also its time.
async fn timeline(root: &TempDir, origin_ms: u64, generation: u64, slots: &[u64]) -> Timeline {
    let timeline = Timeline {
        store: Store::Directory(root.path().to_owned()),
        cluster_id: Uuid::new_v4(),
        keys: "a".to_owned(),
        rollbacks: 0,
    };
    put(&timeline, &[window(WINDOW)]).await;
    for &slot in slots {
        put(
            &timeline,
            &[BaseName {
                slot,
                time_ms: slot,
                made_ms: slot,
                origin_ms,
                generation,
                checksum: 0,
            }],
        )
        .await;
    }
    timeline
}

async fn put(timeline: &Timeline, names: &[impl Name]) {
    for name in names {
        timeline
            .store
            .put(&timeline.path(name), Bytes::new())
            .await
            .unwrap();
    }
}

fn window(window_ms: u64) -> WindowName {
    WindowName {
        window_ms,
        checksum: 0,
    }
}

fn segment(first: u64, last: u64) -> SegmentName {
    SegmentName {
        first,
        last,
        first_ms: first,
        last_ms: last,
        checksum: 0,
    }
}

fn chunk(file: u64, slot: u64, kind: ChunkKind) -> ChunkName {
    ChunkName {
        file,
        start: 0,
        slot,
        kind,
        checksum: 0,
    }
}

async fn bases(timeline: &Timeline) -> Vec<u64> {
    timeline
        .bases()
        .await
        .unwrap()
        .iter()
        .map(|base| base.slot)
        .collect()
}

async fn prune(timeline: &Timeline, now_ms: u64) -> u64 {
    prune_with(timeline, now_ms, WINDOW, u64::MAX).await
}

async fn prune_with(timeline: &Timeline, now_ms: u64, window_ms: u64, base_every_ms: u64) -> u64 {
    let schedule = Schedule {
        window_ms,
        base_every_ms,
    };
    super::run(timeline, now_ms, schedule).await.unwrap()
}

#[tokio::test]
async fn keeps_exactly_what_the_remaining_bases_need_even_after_an_interrupted_run() {
    for slots in [&[10, 50, 90][..], &[50, 90]] {
        let root = TempDir::new().unwrap();
        let own = timeline(&root, TEAM, 1, slots).await;
        let segments = [segment(11, 50), segment(49, 51), segment(52, 95)];
        let kept = [
            chunk(1, 5, Data),
            chunk(2, 20, Data),
            chunk(2, 90, Unused),
            chunk(3, 60, Data),
        ];
        put(&own, &segments).await;
        put(&own, &kept).await;
        put(&own, &[chunk(3, 20, Data), chunk(3, 50, Unused)]).await;
        assert_eq!(prune(&own, 110).await, 150);
        assert_eq!(bases(&own).await, [50, 90]);
        assert_eq!(own.segments(0).await.unwrap(), segments[1..]);
        assert_eq!(own.chunks(0).await.unwrap(), kept);
    }
}

#[tokio::test]
async fn keeps_the_newest_base_and_its_log_however_old_they_are() {
    let root = TempDir::new().unwrap();
    let own = timeline(&root, TEAM, 1, &[10, 50]).await;
    put(&own, &[segment(51, 60)]).await;
    assert_eq!(prune(&own, 9000).await, u64::MAX);
    assert_eq!(bases(&own).await, [50]);
    assert_eq!(own.segments(0).await.unwrap(), [segment(51, 60)]);
}

#[tokio::test]
async fn deletes_a_predecessor_one_window_after_its_successor_began() {
    let root = TempDir::new().unwrap();
    let first = timeline(&root, TEAM, 1, &[10, 50]).await;
    put(&first, &[segment(51, 60)]).await;
    put(&first, &[chunk(1, 5, Data)]).await;
    let second = timeline(&root, TEAM, 2, &[500]).await;
    let own = timeline(&root, TEAM, 3, &[550]).await;
    prune(&own, 599).await;
    assert_eq!(bases(&first).await, [50]);
    prune(&own, 600).await;
    assert!(!root.path().join(first.to_string()).exists());
    assert_eq!(bases(&second).await, [500]);
    prune(&own, 650).await;
    assert_eq!(own.store.folders("").await.unwrap(), [own.to_string()]);
}

#[tokio::test]
async fn spares_other_teams_later_restores_and_clusters_that_still_run() {
    let root = TempDir::new().unwrap();
    let unrelated = timeline(&root, TEAM + 1, 1, &[10, 50]).await;
    let unknown = timeline(&root, 0, 1, &[10, 50]).await;
    let later = timeline(&root, TEAM, 3, &[10, 50]).await;
    let running = timeline(&root, TEAM, 1, &[10, 50]).await;
    put(&running, &[segment(51, 590)]).await;
    prune(&timeline(&root, TEAM, 4, &[]).await, 600).await;
    prune(&timeline(&root, 0, 2, &[500]).await, 600).await;
    prune(&timeline(&root, TEAM, 2, &[500]).await, 600).await;
    for other in [unrelated, unknown, later, running] {
        assert_eq!(bases(&other).await, [10, 50]);
    }
}

#[tokio::test]
async fn a_test_copy_with_a_short_window_keeps_the_original_for_its_own_window() {
    let root = TempDir::new().unwrap();
    let original = timeline(&root, TEAM, 1, &[10, 50]).await;
    let copy = timeline(&root, TEAM, 2, &[60, 70]).await;
    prune_with(&copy, 100, 5, u64::MAX).await;
    assert_eq!(bases(&copy).await, [70]);
    assert_eq!(bases(&original).await, [10, 50]);
    // Version 1.0.0 stated no window.
    super::delete(&original, vec![window(WINDOW)])
        .await
        .unwrap();
    prune_with(&copy, 9000, 5, u64::MAX).await;
    assert_eq!(bases(&original).await, [10, 50]);
}

#[tokio::test]
async fn a_clock_that_jumps_ahead_expires_only_the_oldest_history() {
    let root = TempDir::new().unwrap();
    let own = timeline(&root, TEAM, 1, &[10, 30, 50, 70, 90]).await;
    assert_eq!(prune_with(&own, 9000, WINDOW, 20).await, u64::MAX);
    assert_eq!(bases(&own).await, [50, 70, 90]);
}

#[tokio::test]
async fn deletes_an_abandoned_history_one_window_after_the_rollback() {
    let root = TempDir::new().unwrap();
    let abandoned = timeline(&root, TEAM, 1, &[10, 50]).await;
    let own = Timeline {
        rollbacks: 1,
        ..abandoned.clone()
    };
    let first = abandoned.bases().await.unwrap()[0];
    put(
        &own,
        &[BaseName {
            made_ms: 500,
            ..first
        }],
    )
    .await;
    prune(&own, 599).await;
    assert_eq!(bases(&abandoned).await, [50]);
    prune(&own, 600).await;
    assert_eq!(own.store.folders("").await.unwrap(), [own.to_string()]);
}
