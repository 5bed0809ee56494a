//! Which objects pruning deletes, and which it keeps.

use bytes::Bytes;
use tempfile::TempDir;
use uuid::Uuid;

use crate::layout::names::ChunkKind::{self, Data, Unused};
use crate::layout::names::{BaseName, ChunkName, Name, SegmentName};
use crate::layout::store::Store;
use crate::layout::timeline::Timeline;

const WINDOW: u64 = 100;
const TEAM: u64 = 7;

/// A new cluster's timeline with base backups at these slots. In these tests, a slot is also its time.
async fn timeline(root: &TempDir, origin_ms: u64, generation: u64, slots: &[u64]) -> Timeline {
    let timeline = Timeline {
        store: Store::Directory(root.path().to_owned()),
        cluster_id: Uuid::new_v4(),
        keys: "a".to_owned(),
    };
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
    super::run(timeline, now_ms, WINDOW).await.unwrap()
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
