//! Measures how log, state and memory grow with the history, on real processes:
//!
//! ```text
//! make programs && cargo run --release -p scenarios --features tools --bin million -- [MESSAGES] [BYTES]
//! ```
//!
//! Fills a room of a cluster of three with MESSAGES (1,000,000) of BYTES (128) each, and reports
//! the size of each replica on the way.

#![allow(clippy::print_stdout, reason = "the output of a command")]

use std::time::Duration;

use anyhow::{Context, Result};
use scenarios::bulk_load::BulkLoad;
use scenarios::client::GENERAL;
use scenarios::{Client, Cluster};
use tokio::time::Instant;

const TIMEOUT: Duration = Duration::from_secs(120);
const MIB: u64 = 1024 * 1024;
/// Sizes are reported after each part.
const PARTS: usize = 10;
/// The messages of one bulk load, which this program keeps in memory.
const PIECE: usize = 100_000;

#[tokio::main]
async fn main() -> Result<()> {
    let mut args = std::env::args().skip(1);
    let messages: usize = args.next().map_or(Ok(1_000_000), |arg| arg.parse())?;
    let bytes: usize = args.next().map_or(Ok(128), |arg| arg.parse())?;
    let cluster = Cluster::start(3).await?;
    let alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    let load = |count| BulkLoad {
        author: alice.user,
        room: GENERAL,
        count,
        bytes,
    };
    let started = Instant::now();
    for part in 1..=PARTS {
        let mut left = messages / PARTS;
        while left > 0 {
            let count = left.min(PIECE);
            load(count).run(&cluster, TIMEOUT).await?;
            left -= count;
        }
        println!(
            "{:>9} messages, {:>6.1} s:",
            messages / PARTS * part,
            started.elapsed().as_secs_f64()
        );
        for index in cluster.all() {
            println!("  {}", size(&cluster, index).await?);
        }
    }
    let took = started.elapsed().as_secs_f64();
    println!(
        "filled: {messages} messages of {bytes} bytes, {:.0} per second",
        messages as f64 / took
    );
    cluster.equal_chains(&cluster.all(), TIMEOUT).await
}

/// The size of a replica on disk and in memory.
async fn size(cluster: &Cluster, index: usize) -> Result<String> {
    let status = cluster.status(index).await?;
    let id = cluster.replicas[index].process.id();
    let id = id.context("the replica is running")?;
    let text = std::fs::read_to_string(format!("/proc/{id}/status"))?;
    let line = text.lines().find_map(|line| line.strip_prefix("VmRSS:"));
    let kib: u64 = line
        .and_then(|rest| rest.split_whitespace().next())
        .context("VmRSS")?
        .parse()?;
    Ok(format!(
        "r{}: log {} MiB, state {} MiB, memory {} MiB, log begins after {}, {} slots decided",
        status.node,
        status.log_bytes / MIB,
        status.state_bytes / MIB,
        kib / 1024,
        status.compacted_to,
        status.decided
    ))
}
