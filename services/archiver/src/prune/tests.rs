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
const DAY: u64 = 24 * 3600 * 1000;
const SCHEDULE: Schedule = Schedule {
    window_ms: WINDOW,
    base_every_ms: u64::MAX,
    monthly: 0,
};

/// A new cluster's timeline with base backups at these slots. In these tests, a slot is also its time.
async fn timeline(root: &TempDir, slots: &[u64]) -> Timeline {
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
                origin_ms: 1,
                generation: 1,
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
        monthly: 0,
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
        monthly: 0,
    };
    super::run(timeline, now_ms, schedule, &[]).await.unwrap()
}

async fn prune_after(
    replaced: &[&Timeline],
    own: &Timeline,
    now_ms: u64,
    schedule: Schedule,
) -> u64 {
    let ids: Vec<_> = replaced
        .iter()
        .map(|old| old.cluster_id.to_string())
        .collect();
    super::run(own, now_ms, schedule, &ids).await.unwrap()
}

#[tokio::test]
async fn keeps_exactly_what_the_remaining_bases_need_even_after_an_interrupted_run() {
    for slots in [&[10, 50, 90][..], &[50, 90]] {
        let root = TempDir::new().unwrap();
        let own = timeline(&root, slots).await;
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
    let own = timeline(&root, &[10, 50]).await;
    put(&own, &[segment(51, 60)]).await;
    assert_eq!(prune(&own, 9000).await, u64::MAX);
    assert_eq!(bases(&own).await, [50]);
    assert_eq!(own.segments(0).await.unwrap(), [segment(51, 60)]);
}

#[tokio::test]
async fn deletes_a_predecessor_one_window_after_its_successor_began() {
    let root = TempDir::new().unwrap();
    let first = timeline(&root, &[10, 50]).await;
    put(&first, &[segment(51, 60)]).await;
    put(&first, &[chunk(1, 5, Data)]).await;
    let second = timeline(&root, &[500]).await;
    let own = timeline(&root, &[550]).await;
    prune_after(&[&first, &second], &own, 599, SCHEDULE).await;
    assert_eq!(bases(&first).await, [50]);
    prune_after(&[&first, &second], &own, 600, SCHEDULE).await;
    assert!(!root.path().join(first.to_string()).exists());
    assert_eq!(bases(&second).await, [500]);
    prune_after(&[&first, &second], &own, 650, SCHEDULE).await;
    assert_eq!(own.store.folders("").await.unwrap(), [own.to_string()]);
}

#[tokio::test]
async fn spares_the_original_of_a_test_copy_and_a_replaced_cluster_that_still_runs() {
    let root = TempDir::new().unwrap();
    let original = timeline(&root, &[10, 50]).await;
    let running = timeline(&root, &[10, 50]).await;
    put(&running, &[segment(51, 8990)]).await;
    prune_after(&[&running], &timeline(&root, &[500]).await, 9000, SCHEDULE).await;
    for other in [original, running] {
        assert_eq!(bases(&other).await, [10, 50]);
    }
}

#[tokio::test]
async fn keeps_the_first_base_of_recent_months_with_its_files_also_after_a_restore() {
    let root = TempDir::new().unwrap();
    let schedule = Schedule {
        window_ms: 14 * DAY,
        base_every_ms: DAY,
        monthly: 2,
    };
    let days = |days: &[u64]| Vec::from_iter(days.iter().map(|day| day * DAY));
    let daily = |range: std::ops::RangeInclusive<u64>| days(&Vec::from_iter(range));
    // February 1970 begins on day 31, March on day 59 and April on day 90.
    let old = timeline(&root, &daily(1..=100)).await;
    super::delete(&old, vec![window(WINDOW)]).await.unwrap();
    put(&old, &[window(14 * DAY)]).await;
    put(&old, &[segment(31 * DAY + 1, 31 * DAY + 2)]).await;
    let file = |day: u64| (day * DAY) << proto::EVENT_ORDINAL_BITS;
    for (created, deleted) in [(2, 31), (30, 32), (32, 59), (58, 70)] {
        let data = chunk(file(created), created * DAY, Data);
        put(&old, &[data, chunk(data.file, deleted * DAY, Unused)]).await;
    }
    put(&old, &[chunk(file(99), 99 * DAY, Data)]).await;
    let files = async || {
        let groups = old.file_groups().await.unwrap();
        Vec::from_iter(groups.iter().map(|group| group / DAY))
    };
    for _ in 0..2 {
        assert_eq!(
            prune_after(&[], &old, 100 * DAY + 5, schedule).await,
            101 * DAY
        );
        assert_eq!(
            bases(&old).await,
            [days(&[31, 59]), daily(87..=100)].concat()
        );
        assert_eq!(files().await, [30, 58, 99]);
        assert_eq!(old.last_segment().await.unwrap(), None);
    }

    let own = timeline(&root, &daily(101..=116)).await;
    prune_after(&[&old], &own, 116 * DAY, schedule).await;
    assert_eq!(bases(&old).await, days(&[59, 90]));
    assert_eq!(files().await, [58]);
    assert_eq!(bases(&own).await, daily(103..=116));
}

#[tokio::test]
async fn a_clock_that_jumps_ahead_expires_only_the_oldest_history() {
    let root = TempDir::new().unwrap();
    let own = timeline(&root, &[10, 30, 50, 70, 90]).await;
    assert_eq!(prune_with(&own, 9000, WINDOW, 20).await, u64::MAX);
    assert_eq!(bases(&own).await, [50, 70, 90]);
}

#[tokio::test]
async fn deletes_an_abandoned_history_one_window_after_the_rollback() {
    let root = TempDir::new().unwrap();
    let abandoned = timeline(&root, &[10, 50]).await;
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
