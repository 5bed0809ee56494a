//! Kills the leader, under load or after an idle time, and measures how long no client receives an
//! acknowledgement.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use anyhow::{Result, ensure};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};

use crate::client::{Client, Kind};
use crate::limits::RETRY;
use crate::record::{Cell, Latencies, Record, latencies};
use crate::system::{Programs, Running, System};

/// Each waits for an acknowledgement before it sends the next message.
const WRITERS: usize = 16;
/// Load before the kill.
const BEFORE: Duration = Duration::from_secs(1);
/// Load after the kill: longer than any working election.
const AFTER: Duration = Duration::from_secs(5);
/// After this time without an answer, a client of etcd tries another member. For Chatterbox, the
/// gateway does that.
const TRY: Duration = Duration::from_millis(300);

/// Kills the leader `kills` times, each time in a new cluster, and records the gaps.
/// With `idle` above zero, each cluster has had no request for that long. The writers then begin right
/// after the kill, and the gap lasts from the kill to the first acknowledgement.
pub async fn measure(
    programs: &Programs,
    idle: Duration,
    system: System,
    kills: u64,
    mut cell: Cell,
) -> Result<Record> {
    cell.level = kills;
    let mut gaps = latencies()?;
    for _ in 0..kills {
        let gap = measure_gap(programs, system, cell.replicas, idle).await?;
        gaps.saturating_record(u64::try_from(gap.as_micros())?);
    }
    let mut record = Record::new(cell, 1);
    record.set_latencies("gap_", &gaps);
    record.set("gap_min_us", min(&gaps));
    Ok(record)
}

fn min(gaps: &Latencies) -> f64 {
    gaps.min() as f64
}

async fn measure_gap(
    programs: &Programs,
    system: System,
    replicas: usize,
    idle: Duration,
) -> Result<Duration> {
    let mut running = Running::start(programs, system, replicas).await?;
    let clients = match system {
        System::Chatterbox => vec![running.web_client(WRITERS, "failing").await?],
        _ => etcd_clients(&running).await?,
    };
    let killed_while_idle = if idle.is_zero() {
        None
    } else {
        Some(kill_leader(&mut running, system, idle).await?)
    };
    // After an idle time, the kill takes the place of the last acknowledgement.
    let acknowledged = Arc::new(Mutex::new(Vec::from_iter(killed_while_idle)));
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
                let sent = timeout(limit, client.commit(lane, 128)).await;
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
    let killed = match killed_while_idle {
        Some(killed) => killed,
        None => {
            sleep(BEFORE).await;
            kill_leader(&mut running, system, Duration::ZERO).await?
        }
    };
    while let Some(writer) = writers.join_next().await {
        writer?;
    }
    let times = acknowledged.lock().unwrap_or_else(PoisonError::into_inner);
    longest_gap(&times, killed)
}

/// Kills the leader after `idle`, and returns when that was.
async fn kill_leader(running: &mut Running, system: System, idle: Duration) -> Result<Instant> {
    if !matches!(system, System::Chatterbox) {
        sleep(idle).await;
        let killed = Instant::now();
        running.kill_etcd_leader().await?;
        return Ok(killed);
    }
    // The leader is looked up first, because a request for its status wakes a replica.
    let cluster = &mut running.chatterbox_mut()?.cluster;
    let leader = cluster.leader(BEFORE).await?;
    sleep(idle).await;
    let killed = Instant::now();
    cluster.replicas[leader].process.kill();
    Ok(killed)
}

/// The longest time without an acknowledgement that ended after the kill.
fn longest_gap(times: &[Instant], killed: Instant) -> Result<Duration> {
    let mut times = times.to_vec();
    times.sort_unstable();
    let after = times.iter().filter(|time| **time > killed).count();
    ensure!(
        after > 0,
        "nothing was acknowledged after the leader was killed"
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
    }
}
