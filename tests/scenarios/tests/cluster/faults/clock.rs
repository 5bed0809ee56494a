//! The clock of a replica jumps, in real processes.

use std::fs;
use std::path::Path;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use anyhow::{Context, Result, ensure};
use scenarios::client::GENERAL;
use scenarios::process::interpose_library;
use scenarios::{Client, Cluster};

const TIMEOUT: Duration = Duration::from_secs(20);
const YEAR_MS: i64 = 365 * 24 * 3600 * 1000;

/// Shifts the clock of the process that uses this file. It maps the file, so it is written in place.
fn shift(file: &Path, offset_ms: i64) -> Result<()> {
    use std::os::unix::fs::FileExt as _;
    let file = fs::File::options()
        .create(true)
        .truncate(false)
        .write(true)
        .open(file)?;
    Ok(file.write_all_at(&offset_ms.to_le_bytes(), 0)?)
}

/// Restarts a replica with a clock that `file` shifts.
fn use_clock(cluster: &mut Cluster, index: usize, file: &Path) -> Result<()> {
    let library = interpose_library()?;
    let replica = &mut cluster.replicas[index].process;
    replica.stop(TIMEOUT)?;
    for (name, path) in [("LD_PRELOAD", &*library), ("INTERPOSE_CLOCK", file)] {
        replica.set_env(name, path.to_str().context("a UTF-8 path")?);
    }
    replica.restart()
}

/// All events must be of the last minute.
async fn check_times(reader: &Client) -> Result<()> {
    let now = SystemTime::now().duration_since(UNIX_EPOCH)?.as_millis();
    let now = u64::try_from(now)?;
    for event in reader.whole_history(GENERAL).await? {
        let time = event["ts"].as_u64().context("an event has a time")?;
        ensure!(now.abs_diff(time) < 60_000, "{now}: {event}");
    }
    Ok(())
}

/// A leader whose clock is in the wrong century must not date messages there, and none after them.
#[tokio::test(flavor = "multi_thread")]
async fn a_leader_with_a_wrong_clock_dates_messages_right() -> Result<()> {
    let mut cluster = Cluster::start(3).await?;
    let mut alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    let file = cluster.directory().join("clock");
    shift(&file, 0)?;
    let wrong = cluster.others(cluster.leader(TIMEOUT).await?)[0];
    use_clock(&mut cluster, wrong, &file)?;
    cluster.transfer_leadership(wrong, TIMEOUT).await?;

    for (offset, text) in [
        (74 * YEAR_MS, "ahead"),
        (-40 * YEAR_MS, "behind"),
        (0, "right"),
    ] {
        shift(&file, offset)?;
        alice.send_until_acked(GENERAL, text, TIMEOUT).await?;
    }
    ensure!(cluster.leader(TIMEOUT).await? == wrong, "it still leads");
    check_times(&alice).await?;
    shift(&file, 3600 * 1000)?;
    cluster
        .until_shown(TIMEOUT, &["ahead of the other replicas' clocks"])
        .await?;
    let log = cluster.replicas[wrong].process.output();
    ensure!(log.contains("this machine's clock differs"), "{log}");
    Ok(())
}

/// On a single machine all replicas have the same clock. If that is in the wrong century for a moment,
/// messages must not stay there.
#[tokio::test(flavor = "multi_thread")]
async fn a_moment_with_a_wrong_clock_dates_no_message() -> Result<()> {
    let mut cluster = Cluster::start(1).await?;
    let mut alice = Client::sign_up(&cluster.gateway_urls[0], "alice").await?;
    let file = cluster.directory().join("clock");
    shift(&file, 0)?;
    use_clock(&mut cluster, 0, &file)?;
    for (offset, text) in [(0, "before"), (74 * YEAR_MS, "wrong"), (0, "after")] {
        shift(&file, offset)?;
        alice.send_until_acked(GENERAL, text, TIMEOUT).await?;
    }
    check_times(&alice).await
}
