//! Makes backups wait while unused chunks are being deleted.
//!
//! A lock is a lease: its owner renews it regularly, and stops working if that fails. A backup ignores
//! a lock that it has seen unchanged for longer, so the machines' clocks need not agree.
//!
//! A bucket lock forbids overwriting and deleting young objects. So each renewal is a new object, `ID.RANDOM`,
//! and a lock that cannot be deleted yet is released by the object `ID.released`.

use std::collections::BTreeSet;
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
const RELEASED: &str = ".released";

/// Runs `work` with a lock. It must not block its task for long, which also renews the lock.
pub(super) async fn with_lock<T>(
    locks: &Bucket,
    work: impl Future<Output = anyhow::Result<T>>,
) -> anyhow::Result<T> {
    let id = Uuid::now_v7().to_string();
    let expires = Instant::now() + LEASE;
    let locked = async {
        let expires = write(locks, &id, expires).await?;
        tokio::select! {
            biased;
            error = keep_renewing(locks, &id, expires) => Err(error),
            result = work => result,
        }
    };
    let result = locked.await;
    // After an error, requests to delete may still be on their way, so the lock has to expire.
    if result.is_ok() {
        release(locks, &id).await?;
    }
    result
}

async fn keep_renewing(locks: &Bucket, id: &str, mut expires: Instant) -> anyhow::Error {
    loop {
        sleep(RENEWAL_INTERVAL).await;
        match write(locks, id, expires).await {
            Ok(later) => expires = later,
            Err(error) => return error,
        }
    }
}

/// Returns when the new lease expires.
async fn write(locks: &Bucket, id: &str, deadline: Instant) -> anyhow::Result<Instant> {
    let (began, name) = (Instant::now(), format!("{id}.{}", Uuid::new_v4().simple()));
    let written = timeout_at(deadline, locks.put(&name, Bytes::from("locked\n"))).await;
    written.map_err(|_| anyhow!("timed out writing the lock {}/{id}", locks.url()))??;
    Ok(began + LEASE)
}

/// Returns whether the lock's objects are deleted.
async fn release(locks: &Bucket, id: &str) -> Result<bool, bucket::Error> {
    let (mut names, released) = (locks.list(id).await?, format!("{id}{RELEASED}"));
    names.sort_by_key(|name| *name == released);
    for name in &names {
        if !locks.delete_unless_locked(name).await? {
            if !names.contains(&released) {
                locks.put(&released, Bytes::from("released\n")).await?;
            }
            return Ok(false);
        }
    }
    Ok(true)
}

/// Waits until the locks that exist now are released or stale.
pub(super) async fn await_release(locks: &Bucket, output: &mut Output) -> anyhow::Result<()> {
    let names = locks.list("").await?;
    let ids: BTreeSet<&str> = names
        .iter()
        .filter_map(|name| name.split('.').next())
        .collect();
    let is_released = |id: &&str| names.contains(&format!("{id}{RELEASED}"));
    let (released, held): (Vec<&str>, Vec<&str>) = ids.into_iter().partition(is_released);
    // The ids sort by time, so the later ones cannot be deleted either.
    for id in released {
        if !release(locks, id).await.unwrap_or(false) {
            break;
        }
    }
    if let Some(id) = held.first() {
        output.line(&format!(
            "Waiting for another backup that is deleting unused files (lock: {}/{id}) …",
            locks.url()
        ))?;
    }
    // Failed backups can leave many locks, so all of them share one waiting period.
    try_join_all(held.iter().map(|id| await_one(locks, id))).await?;
    Ok(())
}

async fn await_one(locks: &Bucket, id: &str) -> anyhow::Result<()> {
    let (mut seen, mut since) = (0, Instant::now());
    loop {
        let (asked, names) = (Instant::now(), locks.list(id).await?);
        if names.is_empty() || names.iter().any(|name| name.ends_with(RELEASED)) {
            return Ok(());
        }
        if names.len() != seen {
            (seen, since) = (names.len(), Instant::now());
        } else if asked >= since + STALE_AFTER {
            // Without permission to delete, the next backup waits again.
            let _ = release(locks, id).await;
            return Ok(());
        }
        sleep(POLL_INTERVAL).await;
    }
}
