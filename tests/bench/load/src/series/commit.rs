//! The closed loop: each sender waits for an acknowledgement before it sends the next message. It
//! measures the throughput of a system; the latencies are only valid for that load.

use std::path::Path;
use std::time::Duration;

use anyhow::Result;
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use tokio::task::JoinSet;
use tokio::time::Instant;

use crate::client::Client;
use crate::limits::{CONNECTIONS_MAX, IDLE_MESSAGES};
use crate::proc::{own, usage, wait_until_idle};
use crate::record::{Record, latencies};
use crate::system::{Running, System};

const IN_FLIGHT: [usize; 3] = [1, 256, 1000];
const WARM_UP: Duration = Duration::from_millis(500);
const WINDOW: Duration = Duration::from_secs(2);

/// Starts a cluster, gives it a history, and returns a record for each number of messages in flight.
pub async fn measure(program: &Path, system: System, round: u32) -> Result<Vec<Record>> {
    let running = Running::start(program, system).await?;
    let client = running.client(CONNECTIONS_MAX, "sender").await?;
    stream::iter(0..usize::try_from(IDLE_MESSAGES)?)
        .map(|lane| client.commit(lane))
        .buffer_unordered(256)
        .try_collect::<()>()
        .await?;
    let pids = running.pids();
    wait_until_idle(&pids).await;
    let mut records = Vec::new();
    for lanes in IN_FLIGHT {
        let record = Record::new(&format!("{lanes} in flight"), system, round);
        records.push(send(&client, lanes, &pids, record).await?);
    }
    Ok(records)
}

async fn send(client: &Client, lanes: usize, pids: &[u32], mut record: Record) -> Result<Record> {
    let from = Instant::now() + WARM_UP;
    let until = from + WINDOW;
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
                client.commit(lane).await?;
                let now = Instant::now();
                if (from..=until).contains(&now) {
                    let took = u64::try_from((now - sent).as_micros())?;
                    latencies.saturating_record(took.max(1));
                }
            }
        });
    }
    tokio::time::sleep_until(from).await;
    let before = (usage(pids), own()?);
    let mut all = latencies()?;
    while let Some(sender) = senders.join_next().await {
        all.add(sender??)?;
    }
    let (mut servers, generator) = (usage(pids).since(before.0), own()?.since(before.1));
    // Deferred work counts too, except for the share of the warm-up.
    let share = WINDOW.div_duration_f64(WARM_UP + WINDOW);
    servers.cpu_us += (wait_until_idle(pids).await.cpu_us as f64 * share) as u64;
    record.set("per_s", all.len() as f64 / WINDOW.as_secs_f64());
    record.set_latencies(&all);
    record.set_usage(servers, generator, all.len());
    Ok(record)
}
