//! The closed loop: each sender waits for an acknowledgement before it sends the next message. It
//! measures the throughput of a system; the latencies are only valid for that load.

use std::time::Duration;

use anyhow::Result;
use tokio::task::JoinSet;
use tokio::time::Instant;

use crate::client::Client;
use crate::record::{Latencies, latencies};

#[derive(Debug)]
pub struct Closed {
    /// Messages acknowledged during the measurement.
    pub count: u64,
    /// The length of the measurement.
    pub took: Duration,
    pub latencies: Latencies,
}

/// Runs `lanes` senders, first for `warm` without measuring and then for `lasting`. `begun` is
/// called in between.
pub async fn run(
    client: &Client,
    lanes: usize,
    bytes: usize,
    (warm, lasting): (Duration, Duration),
    begun: impl FnOnce() -> Result<()>,
) -> Result<Closed> {
    let from = Instant::now() + warm;
    let until = from + lasting;
    let mut senders = JoinSet::new();
    for lane in 0..lanes {
        let client = client.clone();
        senders.spawn(async move {
            let mut latencies = latencies()?;
            loop {
                let sent = Instant::now();
                if sent >= until {
                    return anyhow::Ok(latencies);
                }
                client.commit(lane, bytes).await?;
                let now = Instant::now();
                if (from..=until).contains(&now) {
                    let took = u64::try_from((now - sent).as_micros())?;
                    latencies.saturating_record(took.max(1));
                }
            }
        });
    }
    tokio::time::sleep_until(from).await;
    begun()?;
    let mut all = latencies()?;
    while let Some(sender) = senders.join_next().await {
        all.add(sender??)?;
    }
    Ok(Closed {
        count: all.len(),
        took: lasting,
        latencies: all,
    })
}
