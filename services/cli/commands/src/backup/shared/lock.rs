//! Makes backups wait while unused chunks are being deleted.
//!
//! A lock is a lease: its owner rewrites it regularly, and stops working if that fails. A backup ignores
//! a lock that it has seen unchanged for longer, so the machines' clocks need not agree.

use std::time::Duration;

use anyhow::anyhow;
use bucket::Bucket;
use bytes::Bytes;
use cluster_client::terminal::Output;
use futures_util::future::try_join_all;
use tokio::time::{Instant, sleep, timeout_at};
use uuid::Uuid;

const RENEWAL_INTERVAL: Duration = Duration::from_secs(5);
/// How long the owner works after it began its last successful write of the lock.
const LEASE: Duration = Duration::from_secs(30);
/// Longer than [`LEASE`], so that the owner's last requests have ended too.
const STALE_AFTER: Duration = Duration::from_secs(60);
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// Runs `work` with a lock. It must not block its task for long, which also renews the lock.
pub(super) async fn with_lock<T>(
    locks: &Bucket,
    work: impl Future<Output = anyhow::Result<T>>,
) -> anyhow::Result<T> {
    let name = Uuid::new_v4().to_string();
    let expires = Instant::now() + LEASE;
    let locked = async {
        let expires = write(locks, &name, expires).await?;
        tokio::select! {
            biased;
            error = keep_renewing(locks, &name, expires) => Err(error),
            result = work => result,
        }
    };
    let result = locked.await;
    // After an error, requests to delete may still be on their way, so the lock has to expire.
    if result.is_ok() {
        locks.delete(&name).await?;
    }
    result
}

async fn keep_renewing(locks: &Bucket, name: &str, mut expires: Instant) -> anyhow::Error {
    loop {
        sleep(RENEWAL_INTERVAL).await;
        match write(locks, name, expires).await {
            Ok(later) => expires = later,
            Err(error) => return error,
        }
    }
}

/// Returns when the new lease expires.
async fn write(locks: &Bucket, name: &str, deadline: Instant) -> anyhow::Result<Instant> {
    let began = Instant::now();
    let content = Bytes::from(format!("{}\n", Uuid::new_v4()));
    let written = timeout_at(deadline, locks.put(name, content)).await;
    written.map_err(|_| anyhow!("timed out writing the lock {}/{name}", locks.url()))??;
    Ok(began + LEASE)
}

/// Waits until the locks that exist now are released or stale.
pub(super) async fn await_release(locks: &Bucket, output: &mut Output) -> anyhow::Result<()> {
    let names = locks.list("").await?;
    if let Some(name) = names.first() {
        output.line(&format!(
            "Waiting for another backup that is deleting unused files (lock: {}/{name}) …",
            locks.url()
        ))?;
    }
    // Failed backups can leave many locks, so all of them share one waiting period.
    try_join_all(names.iter().map(|name| await_one(locks, name))).await?;
    Ok(())
}

async fn await_one(locks: &Bucket, name: &str) -> anyhow::Result<()> {
    let (mut seen, mut since) = (None, Instant::now());
    loop {
        let asked = Instant::now();
        let Some(content) = locks.find(name).await? else {
            return Ok(());
        };
        if seen.as_ref() != Some(&content) {
            (seen, since) = (Some(content), Instant::now());
        } else if asked >= since + STALE_AFTER {
            // Without permission to delete, the next backup waits again.
            let _ = locks.delete(name).await;
            return Ok(());
        }
        sleep(POLL_INTERVAL).await;
    }
}
