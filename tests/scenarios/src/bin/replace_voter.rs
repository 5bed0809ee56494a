//! Compares the replacement of a dead voter with a backup of the same files, on real processes:
//!
//! ```text
//! make programs && cargo run --release -p scenarios --features tools --bin replace_voter -- [FILES] [BYTES]
//! ```
//!
//! Sends FILES (100,000) of BYTES (4096) each to a cluster of three, makes a backup, freezes a voter
//! and starts a standby. Fails if the standby needs more than twice the time of the backup to become a
//! voter. With few files, the fixed seconds of joining and of the heartbeats dominate.

#![allow(clippy::print_stdout, reason = "the output of a command")]

use std::time::Duration;

use anyhow::{Result, ensure};
use scenarios::many_files::{cluster_with_files, replace_frozen_voter};
use tokio::time::Instant;

const TIMEOUT: Duration = Duration::from_secs(60 * 60);

#[tokio::main]
async fn main() -> Result<()> {
    let mut args = std::env::args().skip(1);
    let files: usize = args.next().map_or(Ok(100_000), |arg| arg.parse())?;
    let bytes: usize = args.next().map_or(Ok(4096), |arg| arg.parse())?;
    ensure!(files > 0 && bytes > 0, "FILES and BYTES must be at least 1");
    println!("sending {files} files …");
    let mut cluster = Box::pin(cluster_with_files(files, bytes)).await?;
    println!("sent {files} files of {bytes} bytes");

    let target = cluster.directory().join("backup").display().to_string();
    let started = Instant::now();
    let (output, succeeded) = cluster.ctl(&["backup", &target]).await?;
    let backup = started.elapsed().as_secs_f64();
    ensure!(succeeded, "{output}");
    println!("backup: {backup:.1} s");

    let replacement = Box::pin(replace_frozen_voter(&mut cluster, files, TIMEOUT)).await?;
    let replacement = replacement.as_secs_f64();
    let ratio = replacement / backup;
    println!("replacement: {replacement:.1} s, {ratio:.2} times the backup");
    ensure!(ratio <= 2.0, "the replacement took more than twice as long");
    Ok(())
}
