//! The open loop: sends messages at a fixed rate, whether or not earlier ones were acknowledged.
//! Latencies begin when a message was due, so a paused system is charged for every message that
//! would have waited (no coordinated omission).

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use anyhow::{Context, Result};
use tokio::sync::mpsc;
use tokio::task::JoinSet;

use crate::client::Client;
use crate::limits::{OUTSTANDING_MAX, TICKS_MAX};
use crate::record::{Latencies, latencies};

#[derive(Debug)]
pub struct Open {
    /// The number of acknowledged messages.
    pub count: u64,
    /// From the time at which each message was due.
    pub latencies: Latencies,
    /// Whether the run was ended because the system fell too far behind.
    pub overrun: bool,
}

/// Sends `per_second` messages for `lasting` through `lanes` senders.
pub async fn run(
    client: &Client,
    lanes: usize,
    bytes: usize,
    per_second: u64,
    lasting: Duration,
) -> Result<Open> {
    let (ticks, mut due) = mpsc::channel(TICKS_MAX);
    let clock = std::thread::Builder::new().name("open-loop".to_owned());
    // A separate thread, because the timer of the runtime has a resolution of a millisecond.
    let clock = clock.spawn(move || tick(&ticks, per_second, lasting))?;
    let outstanding = Arc::new(AtomicUsize::new(0));
    let mut sends = JoinSet::new();
    let (mut all, mut overrun) = (latencies()?, false);
    let mut lane = 0;
    while let Some(at) = due.recv().await {
        if outstanding.load(Ordering::Relaxed) >= OUTSTANDING_MAX {
            overrun = true;
            break;
        }
        lane = (lane + 1) % lanes;
        outstanding.fetch_add(1, Ordering::Relaxed);
        let (client, outstanding) = (client.clone(), Arc::clone(&outstanding));
        sends.spawn(async move {
            let sent = client.commit(lane, bytes).await;
            outstanding.fetch_sub(1, Ordering::Relaxed);
            sent.map(|()| at.elapsed())
        });
        while let Some(done) = sends.try_join_next() {
            note(&mut all, done??)?;
        }
    }
    // The clock stops when its receiver is dropped.
    drop(due);
    while let Some(done) = sends.join_next().await {
        note(&mut all, done??)?;
    }
    clock.join().ok().context("the clock of the open loop")?;
    Ok(Open {
        count: all.len(),
        latencies: all,
        overrun,
    })
}

fn note(all: &mut Latencies, took: Duration) -> Result<()> {
    all.saturating_record(u64::try_from(took.as_micros())?.max(1));
    Ok(())
}

/// Sends the due time of each message when it is reached.
fn tick(ticks: &mpsc::Sender<Instant>, per_second: u64, lasting: Duration) {
    let began = Instant::now();
    for number in 0.. {
        let at = Duration::from_nanos(number * 1_000_000_000 / per_second.max(1));
        if at >= lasting {
            return;
        }
        if let Some(wait) = at.checked_sub(began.elapsed()) {
            std::thread::sleep(wait);
        }
        if ticks.blocking_send(began + at).is_err() {
            return;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Otherwise latencies would not include the delay, which is coordinated omission.
    #[test]
    fn delayed_ticks_keep_their_due_time() {
        let (ticks, mut due) = mpsc::channel(4);
        let clock = std::thread::spawn(move || tick(&ticks, 1000, Duration::from_millis(50)));
        std::thread::sleep(Duration::from_millis(100));
        let mut moments = Vec::new();
        while let Some(at) = due.blocking_recv() {
            moments.push(at);
        }
        clock.join().unwrap();
        assert_eq!(moments.len(), 50);
        for pair in moments.windows(2) {
            assert_eq!(pair[1] - pair[0], Duration::from_millis(1));
        }
    }
}
