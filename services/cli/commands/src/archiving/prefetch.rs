//! Downloads log segments ahead of their use.
//!
//! Small segments need many parallel requests to hide a bucket's latency, but as many full segments
//! would only fill the memory. Names contain no sizes, so each segment predicts the size of the next ones.

use std::collections::VecDeque;

use archiver::layout::names::SegmentName;
use archiver::layout::timeline::{Segments, Timeline};
use bytes::Bytes;
use tokio::task::JoinHandle;

/// The most objects that are downloaded at once.
pub(super) const PREFETCH: usize = 16;
/// Two full segments.
const PREFETCH_BYTES: usize = 8 * 1024 * 1024;

/// The result of [`Timeline::fetch`].
type Fetched = anyhow::Result<Bytes>;

/// Segments fragment the heap unless the command has called [`ops::process::unmap_large_blocks`].
pub(super) struct Prefetcher {
    timeline: Timeline,
    names: Segments,
    downloads: VecDeque<(SegmentName, JoinHandle<Fetched>)>,
    window: usize,
}

impl Prefetcher {
    /// See [`Timeline::segments_after`].
    pub(super) async fn after(timeline: &Timeline, slot: u64) -> anyhow::Result<Self> {
        Ok(Self {
            timeline: timeline.clone(),
            names: timeline.segments_after(slot).await?,
            downloads: VecDeque::new(),
            window: 1,
        })
    }

    pub(super) async fn next(&mut self) -> anyhow::Result<Option<(SegmentName, Fetched)>> {
        while self.downloads.len() < self.window
            && let Some(name) = self.names.next().await?
        {
            let timeline = self.timeline.clone();
            let download = tokio::spawn(async move { timeline.fetch(&name).await });
            self.downloads.push_back((name, download));
        }
        let Some((name, download)) = self.downloads.pop_front() else {
            return Ok(None);
        };
        let fetched = download.await?;
        self.window = next_window(self.window, fetched.as_ref().map_or(0, Bytes::len));
        Ok(Some((name, fetched)))
    }
}

impl Drop for Prefetcher {
    fn drop(&mut self) {
        for (_, download) in &self.downloads {
            download.abort();
        }
    }
}

/// Grows slowly, because a single small segment is common among large ones.
fn next_window(window: usize, segment_bytes: usize) -> usize {
    let fitting = PREFETCH_BYTES / segment_bytes.max(1);
    fitting.min(window + 1).clamp(2, PREFETCH)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_window_grows_slowly_and_shrinks_at_once() {
        assert_eq!(next_window(2, 0), 3);
        assert_eq!(next_window(PREFETCH, 500), PREFETCH);
        assert_eq!(next_window(PREFETCH, PREFETCH_BYTES / 4), 4);
        assert_eq!(next_window(PREFETCH, PREFETCH_BYTES + 1), 2);
    }
}
