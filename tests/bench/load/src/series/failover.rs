//! Kills the leader under load, and measures how long no client receives an acknowledgement.

use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use anyhow::{Result, ensure};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};

use crate::client::{Client, Kind};
use crate::limits::RETRY;
use crate::record::Record;
use crate::system::{Running, System};

/// Each waits for an acknowledgement before it sends the next message.
const WRITERS: usize = 16;
/// Load before the kill.
const BEFORE: Duration = Duration::from_secs(1);
/// Load after the kill: longer than any working election.
const AFTER: Duration = Duration::from_secs(5);
/// After this time without an answer, a client of etcd tries another member. For Chatterbox, the
/// gateway does that.
const TRY: Duration = Duration::from_millis(300);

/// Starts a cluster and kills its leader once.
pub async fn measure(program: &Path, system: System, round: u32) -> Result<Record> {
    let mut running = Running::start(program, system).await?;
    let clients = match system {
        System::Chatterbox => vec![running.web_client(WRITERS, "failing").await?],
        _ => etcd_clients(&running).await?,
    };
    let acknowledged = Arc::new(Mutex::new(Vec::new()));
    let until = Instant::now() + BEFORE + AFTER;
    let mut writers = JoinSet::new();
    for lane in 0..WRITERS {
        let (clients, acknowledged) = (clients.clone(), Arc::clone(&acknowledged));
        writers.spawn(async move {
            let mut member = lane;
            while Instant::now() < until {
                let client = &clients[member % clients.len()];
                // The gateway finds the new leader itself; a client of etcd may be connected to a
                // dead member.
                let limit = if clients.len() == 1 { AFTER } else { TRY };
                let sent = timeout(limit, client.commit(lane)).await;
                if matches!(sent, Ok(Ok(()))) {
                    let mut times = acknowledged.lock().unwrap_or_else(PoisonError::into_inner);
                    times.push(Instant::now());
                } else {
                    member += 1;
                    sleep(RETRY).await;
                }
            }
        });
    }
    sleep(BEFORE).await;
    let killed = running.kill_leader().await?;
    while let Some(writer) = writers.join_next().await {
        writer?;
    }
    let times = acknowledged.lock().unwrap_or_else(PoisonError::into_inner);
    let mut record = Record::new("failover", system, round);
    record.set("pause_us", longest_gap(&times, killed)?.as_micros() as f64);
    Ok(record)
}

/// The longest time without an acknowledgement that ended after the kill.
fn longest_gap(times: &[Instant], killed: Instant) -> Result<Duration> {
    let mut times = times.to_vec();
    times.sort_unstable();
    // Acknowledgements that were already on their way do not show that the cluster has recovered.
    ensure!(
        times.last().is_some_and(|last| *last > killed + TRY),
        "the cluster did not recover after the leader was killed"
    );
    let pairs = times.windows(2).filter(|pair| pair[1] > killed);
    let gaps = pairs.map(|pair| pair[1] - pair[0]);
    Ok(gaps.max().unwrap_or_default())
}

/// One client per member, so that a writer can switch to the next.
async fn etcd_clients(running: &Running) -> Result<Vec<Client>> {
    // Once the cluster commits, every member is available.
    running.client(1, "failing").await?;
    let mut clients = Vec::new();
    for url in running.etcd_urls() {
        let client = etcd_client::Client::connect([url], None).await?;
        clients.push(Client::new(Kind::Etcd(vec![client.kv_client()])));
    }
    Ok(clients)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A pause that ended before the kill has another cause.
    #[tokio::test]
    async fn measures_the_gap_around_the_kill() {
        let began = Instant::now();
        let at = |ms: u64| began + Duration::from_millis(ms);
        let times: Vec<Instant> = [0, 900, 1000, 1400, 1500].map(at).to_vec();
        let gap = longest_gap(&times, at(1010)).unwrap();
        assert_eq!(gap, Duration::from_millis(400));
        assert!(longest_gap(&times, at(1600)).is_err());
        assert!(longest_gap(&times, at(1499)).is_err());
    }
}
