//! Changes the number of replicas and of voters.

use std::time::Duration;

use anyhow::{Result, ensure};
use scenarios::cluster::status_at;
use tokio::time::{Instant, sleep, timeout};

use super::{Kubernetes, MEMBERSHIP, PACE, REPLICA_PORT, replica_name};
use crate::limits::SCALE_TIMEOUT;

/// The pause between two attempts of a command, each of which starts a process in a pod.
const RETRY_DELAY: Duration = Duration::from_secs(1);

impl Kubernetes {
    /// Scales the StatefulSet, waits for its pods and opens their ports. Addresses that were
    /// drained before are undrained.
    pub(super) async fn set_replicas(&mut self, count: usize) -> Result<()> {
        let wanted = format!("--replicas={count}");
        let words = ["scale", "statefulset/replica", &wanted];
        self.cluster.kubectl(&words, "").await?;
        for number in count..self.replicas {
            self.forwards.remove(&replica_name(number));
        }
        for number in self.replicas..count {
            self.forward(&replica_name(number), REPLICA_PORT)?;
        }
        self.replicas = count;
        for name in (0..count).map(replica_name) {
            self.wait_running(&name).await?;
            if let Some(node) = self.drained_nodes.remove(&name) {
                self.node_command("undrain", node).await?;
            }
        }
        Ok(())
    }

    /// Membership makes as many voters as the replicas allow. Before a smaller number, the replicas
    /// with the highest ordinals are drained, because the StatefulSet removes these.
    pub(super) async fn set_voters(&mut self, voters: usize) -> Result<()> {
        if voters >= self.voters {
            self.voters = voters;
            return self.set_replicas(self.replicas.max(voters)).await;
        }
        for name in (voters..self.replicas).map(replica_name) {
            let address = self.address(&name);
            let node = timeout(SCALE_TIMEOUT, status_at(&address)).await??.node;
            self.drained_nodes.insert(name, node);
            self.node_command("drain", node).await?;
        }
        self.wait_for_voters(voters).await?;
        self.voters = voters;
        self.set_replicas(voters + self.standbys).await
    }

    async fn wait_for_voters(&self, voters: usize) -> Result<()> {
        let deadline = Instant::now() + SCALE_TIMEOUT;
        loop {
            for name in (0..voters).map(replica_name) {
                let Some(status) = self.status(&name).await else {
                    continue;
                };
                let drained_votes = self
                    .drained_nodes
                    .values()
                    .any(|node| status.voters.contains(node));
                if status.voters.len() == voters && status.epoch_ready && !drained_votes {
                    return Ok(());
                }
            }
            ensure!(
                Instant::now() < deadline,
                "drained replicas still vote after {SCALE_TIMEOUT:?}"
            );
            sleep(PACE.interval).await;
        }
    }

    /// Runs `chatterbox node COMMAND` until membership, which may just have started, accepts it.
    async fn node_command(&self, command: &str, node: u64) -> Result<()> {
        let node = format!("r{node}");
        let words = [
            "exec",
            MEMBERSHIP,
            "--",
            "/usr/local/bin/chatterbox",
            "node",
            command,
            &node,
        ];
        let deadline = Instant::now() + SCALE_TIMEOUT;
        loop {
            let result = self.cluster.kubectl(&words, "").await;
            if result.is_ok() || Instant::now() >= deadline {
                return result.map(drop);
            }
            sleep(RETRY_DELAY).await;
        }
    }
}
