//! Cuts links between pods, and checks that the cut takes effect.

use std::collections::BTreeSet;
use std::time::Duration;

use anyhow::{Result, ensure};
use tokio::time::{Instant, sleep};

use super::{Kubernetes, PACE, policies};
use crate::environment::{Link, Name};

/// How long the network plugin may take to apply policies, and the replicas to notice a cut.
const POLICY_TIMEOUT: Duration = Duration::from_secs(4);
/// As [`POLICY_TIMEOUT`], for a replica that has to start first.
const CUT_TIMEOUT: Duration = Duration::from_secs(15);

impl Kubernetes {
    /// Replaces the network policies by those that refuse new connections on these links.
    pub(super) async fn set_cut(&mut self, cut: &BTreeSet<Link>) -> Result<()> {
        if self.cut.as_ref() == Some(cut) {
            return Ok(());
        }
        self.cut = None;
        let ends: BTreeSet<&Name> = cut.iter().flat_map(|link| [&link.from, &link.to]).collect();
        for name in &ends {
            self.label(name).await?;
        }
        let component = |name: &Name| {
            let kind = name.split('-').next().unwrap_or_default();
            (name.clone(), kind.to_owned())
        };
        let components = ends.into_iter().map(component).collect();
        let policies = policies::cut(&self.base_policies, &components, cut);
        self.cluster.set_policies(&policies).await?;
        self.cut = Some(cut.clone());
        Ok(())
    }

    /// Gives a gateway's pod the label with its name, which the pods of a StatefulSet have already.
    pub(super) async fn label(&self, name: &str) -> Result<()> {
        if let Some((pod, found)) = self.pod(name)
            && found.component == "gateway"
            && found.running
        {
            let label = format!("{}={name}", policies::NAME_LABEL);
            let words = ["label", "pod", &pod, &label, "--overwrite"];
            self.cluster.kubectl(&words, "").await?;
        }
        Ok(())
    }

    /// Most network plugins apply a policy to new connections only. Then the pods of the targets
    /// are deleted one after the other, and their successors start behind the cut.
    pub(super) async fn end_connections(
        &mut self,
        targets: &[Name],
        cut: &BTreeSet<Link>,
    ) -> Result<()> {
        if self.becomes_cut(cut, POLICY_TIMEOUT).await {
            return Ok(());
        }
        for name in targets {
            self.delete(std::slice::from_ref(name), &["--grace-period=1"])
                .await?;
            self.wait_running(name).await?;
        }
        ensure!(
            self.becomes_cut(cut, CUT_TIMEOUT).await,
            "the replicas do not report the cut; does the network plugin enforce policies?"
        );
        Ok(())
    }

    async fn becomes_cut(&self, cut: &BTreeSet<Link>, within: Duration) -> bool {
        let is_between_replicas =
            |link: &&Link| link.from.starts_with("replica") && link.to.starts_with("replica");
        let links: Vec<&Link> = cut.iter().filter(is_between_replicas).collect();
        let deadline = Instant::now() + within;
        for link in links {
            while !self.is_cut(link).await {
                if Instant::now() >= deadline {
                    return false;
                }
                sleep(PACE.interval).await;
            }
        }
        true
    }

    /// Whether both replicas run, and the receiver does not hear the sender.
    async fn is_cut(&self, link: &Link) -> bool {
        let (Some(from), Some(to)) = (self.status(&link.from).await, self.status(&link.to).await)
        else {
            return false;
        };
        !to.peers
            .iter()
            .any(|peer| peer.node == from.node && peer.heard)
    }
}
