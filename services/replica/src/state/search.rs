//! The thread that updates the full-text index after entries are applied.
//!
//! In: the applied slot. Out: the index, in a file beside the state. Must hold: nothing waits for
//! this thread; but it must not starve, because while it reads, the write-ahead log of `state.db` cannot
//! start over. Under load it takes in many messages at once, because the cost of a batch hardly
//! depends on its size (docs/adr/0013-the-index-works-in-large-batches.md). A damaged index is
//! deleted and rebuilt. Tests: queries/search.rs of `machine`, tests/browser/search.test.mjs.

mod schedule;

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::thread::JoinHandle;
use std::time::Instant;

use machine::search::Index;
use ops::background::lower_priority;
use ops::shutdown::Token;
use paxos::ids::Slot;
use tokio::runtime::Builder;
use tokio::time::sleep;

use self::schedule::Schedule;
use crate::driver::signals::Signals;
use crate::limits::{
    SEARCH_BATCH_INTERVAL, SEARCH_BATCH_PAUSE, SEARCH_LOAD_INTERVAL, SEARCH_RETRY_DELAY,
};

/// Starts the thread. When `stop` is cancelled, it ends after its present batch.
pub(crate) fn start(
    state: PathBuf,
    signals: Arc<Signals>,
    stop: Token,
) -> std::io::Result<JoinHandle<()>> {
    // A runtime for this one task, which may therefore block.
    let runtime = Builder::new_current_thread().enable_time().build()?;
    std::thread::Builder::new()
        .name("search".to_owned())
        .spawn(move || {
            lower_priority();
            let following = async {
                while let Err(error) = follow(&state, &signals).await {
                    tracing::warn!(%error, "updating the search index failed; trying again");
                    sleep(SEARCH_RETRY_DELAY).await;
                }
            };
            runtime.block_on(async {
                tokio::select! {
                    biased;
                    () = stop.cancelled() => {}
                    () = following => {}
                }
            });
        })
}

async fn follow(state: &Path, signals: &Signals) -> Result<(), machine::Error> {
    let mut index = Index::open(state)?;
    let mut schedule = Schedule::new(Instant::now(), signals.activity());
    let mut applied = signals.watch_applied();
    let mut indexed = Slot::GENESIS;
    let (wipes, mut wanted) = (&signals.wipes, signals.wipes.wanted.subscribe());
    loop {
        let wiped = *wipes.search.borrow();
        // Neither can fail, because `signals` holds the senders.
        tokio::select! {
            _ = applied.wait_for(|applied| *applied > indexed) => {}
            _ = wanted.wait_for(|wanted| *wanted > wiped) => {}
        }
        while !schedule.may_work(Instant::now(), signals.activity()) {
            sleep(SEARCH_LOAD_INTERVAL).await;
        }
        let caught_up = index.catch_up().inspect_err(|_| {
            // Opening the index does not find all damage. It will be rebuilt.
            let _ = Index::discard(state);
        });
        let progress = caught_up?;
        indexed = progress.indexed;
        let due = wipes.wanted();
        if due > wiped && indexed >= due && index.truncate_wal()? {
            wipes.search.send_replace(due);
        }
        if progress.is_complete() {
            // Lets new messages accumulate.
            sleep(SEARCH_BATCH_INTERVAL).await;
        } else {
            sleep(SEARCH_BATCH_PAUSE).await;
        }
    }
}
