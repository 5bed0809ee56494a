//! Evicts the pods of this run from a machine.
//!
//! `kubectl drain` would cordon the machine, which affects every namespace. Without a cordon an
//! evicted pod may return to the same machine at once, as one with a local volume has to anyway.

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use tokio::time::{Instant, sleep};

use super::Kubernetes;
use super::pods::Pod;

/// A drain evicts as many pods as the disruption budgets allow within this time.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(20);
/// The pause before an eviction that a budget has refused is requested again.
const RETRY_DELAY: Duration = Duration::from_secs(2);

impl Kubernetes {
    /// Evicts the pods on the machine of a replica, and describes the result.
    pub(super) async fn evict_machine(&mut self, replica: &str) -> Result<String> {
        let (_, pod) = self
            .pod(replica)
            .with_context(|| format!("{replica} has no pod"))?;
        let machine = pod.machine;
        ensure!(!machine.is_empty(), "{replica} has no machine");
        let pods = self.watch.pods.borrow().clone();
        let mut left: Vec<(String, Pod)> = pods
            .into_iter()
            .filter(|(_, pod)| pod.machine == machine && pod.running)
            .collect();
        // The budget allows one replica at a time, and the nemesis expects it to be this one.
        left.sort_by_key(|(name, _)| name != replica);
        let mut evicted = Vec::new();
        let deadline = Instant::now() + DRAIN_TIMEOUT;
        loop {
            for (name, pod) in std::mem::take(&mut left) {
                if self.cluster.evict(&name).await? {
                    evicted.push((name, pod));
                } else {
                    left.push((name, pod));
                }
            }
            if left.is_empty() || Instant::now() >= deadline {
                break;
            }
            sleep(RETRY_DELAY).await;
        }
        let (gone, protected) = (evicted.len(), left.len());
        ensure!(
            gone > 0,
            "the disruption budgets protect all {protected} pods on {machine}"
        );
        self.wait_gone(evicted).await?;
        Ok(format!(
            "evicted {gone} pods from machine {machine}; disruption budgets protected {protected}"
        ))
    }
}
