//! Collects the evidence of a run: logs, states, outages, and the traffic in the histories.

use std::collections::HashMap;
use std::fs::File;
use std::io::{BufRead as _, BufReader};
use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use checker::folder::CLIENTS;
use checker::{Event, Line, Outage};
use scenarios::cluster::status_at;
use tokio::time::{Instant, sleep};
use uuid::Uuid;

use crate::environment::{Endpoint, Environment};
use crate::figures::Traffic;
use crate::limits::STATUS_INTERVAL;

/// Stores the log and the state hash of every replica for the checker, and the times without a
/// majority. Waits up to `within` until all replicas have applied the same slot.
pub async fn keep<G: Environment>(
    environment: &G,
    outages: &[Outage],
    within: Duration,
    folder: &Path,
) -> Result<()> {
    let endpoints = environment.replicas();
    wait_until_equal(&endpoints, within).await?;
    for endpoint in &endpoints {
        let state_db = environment.data_dir(&endpoint.name).await?.join("state.db");
        let kept = checker::record_node(&endpoint.address, state_db, folder).await;
        kept.with_context(|| format!("log and state of {}", endpoint.name))?;
    }
    for outage in outages {
        outage.append(folder)?;
    }
    Ok(())
}

async fn wait_until_equal(endpoints: &[Endpoint], within: Duration) -> Result<()> {
    let deadline = Instant::now() + within;
    loop {
        let mut slots = Vec::new();
        for endpoint in endpoints {
            let status = status_at(&endpoint.address).await;
            slots.push(status.map(|status| (status.decided, status.applied)).ok());
        }
        let first = slots.first().copied().flatten();
        let rests = first.is_some_and(|(decided, applied)| decided == applied);
        if rests && slots.iter().all(|slot| *slot == first) {
            return Ok(());
        }
        ensure!(
            Instant::now() < deadline,
            "the replicas have not applied the same after {within:?}: {slots:?}"
        );
        sleep(STATUS_INTERVAL).await;
    }
}

/// When messages were sent and acknowledged, according to the histories of all clients.
pub fn traffic(folder: &Path) -> Result<Traffic> {
    let mut traffic = Traffic::default();
    for entry in std::fs::read_dir(folder.join(CLIENTS))? {
        let path = entry?.path();
        let file = File::open(&path).with_context(|| format!("read {}", path.display()))?;
        let mut waiting: HashMap<Uuid, (u64, u64)> = HashMap::new();
        // A client records a message when it first sends it, which it cannot do without a
        // connection. So the time without one is added to the wait of its next message.
        let mut disconnected_at = None;
        let mut offline_us = 0;
        for line in BufReader::new(file).lines() {
            let line = line?;
            // Most lines are events shown to a client, which need no parsing here.
            let kinds = ["\"sent\"", "\"acked\"", "connected\""];
            if !kinds.iter().any(|kind| line.contains(kind)) {
                continue;
            }
            match Line::parse(&line).with_context(|| path.display().to_string())? {
                Line(at, Event::Sent { cid, .. }) => {
                    traffic.sent.push(at);
                    let since = at.saturating_sub(std::mem::take(&mut offline_us));
                    waiting.insert(cid, (at, since));
                }
                Line(at, Event::Disconnected { .. }) => disconnected_at = Some(at),
                Line(at, Event::Connected { .. }) => {
                    let since = disconnected_at.take().unwrap_or(at);
                    offline_us += at.saturating_sub(since);
                }
                Line(at, Event::Acked { cid, .. }) => {
                    if let Some((sent, since)) = waiting.remove(&cid) {
                        traffic.acked.push((sent, at));
                        traffic.waits.push((since, at));
                    }
                }
                Line(..) => {}
            }
        }
    }
    Ok(traffic)
}
