//! The Kubernetes mode: the overlay `dev` in a namespace of its own.
//!
//! It injects what happens to a cluster on Kubernetes: it deletes pods with or without their
//! claims, evicts them, scales and restarts workloads, and cuts links with network policies.
//! Kubernetes replaces deleted pods at once, and nothing here prevents that. A deleted pod has one
//! second to stop, in which a leader may transfer leadership. With no grace period the API would
//! report a pod as deleted while it may still run; the other modes have `kill -9`.

mod backup;
mod cluster;
mod drain;
mod forward;
mod links;
mod manifests;
mod pods;
mod policies;
mod scale;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Result, bail, ensure};
use proto::v1::GetStatusResponse;
use scenarios::cluster::status_at;
use serde_json::Value;
use tokio::task::block_in_place;
use tokio::time::{Instant, sleep, timeout};

use self::cluster::Cluster;
use self::forward::{Assignments, Forward, Target};
use self::manifests::Manifests;
use self::pods::{Pod, Watch};
use crate::environment::{Damage, Endpoint, Environment, FAST_CLIENTS, Impairment, Link, Name};
use crate::kind::Kind;
use crate::limits::POLL_INTERVAL;
use crate::options::Options;
use crate::watch::Pace;

/// The volume of a pod has to be attached first, possibly to another machine.
const START_TIMEOUT: Duration = Duration::from_secs(120);
const DELETE_TIMEOUT: Duration = Duration::from_secs(60);
/// Every request passes through kubectl, the API server and a kubelet.
const PACE: Pace = Pace {
    interval: Duration::from_millis(300),
    timeout: Duration::from_secs(2),
};
/// The most voters that membership makes.
const VOTERS_MAX: usize = 7;

const REPLICA_PORT: u16 = 1061;
const MEMBERSHIP_PORT: u16 = 1051;
const GATEWAY_PORT: u16 = 1050;
const MEMBERSHIP: &str = "membership-0";

/// A cluster in a namespace of its own. Dropping it deletes the namespace.
#[derive(Debug)]
pub struct Kubernetes {
    cluster: Cluster,
    watch: Watch,
    /// Local ports to replicas, membership and gateways.
    forwards: BTreeMap<Name, Forward>,
    assignments: Assignments,
    replicas: usize,
    voters: usize,
    standbys: usize,
    /// Retired replicas, whose names the next new ones take.
    retired: Vec<Name>,
    /// The uid of the pod that was last deleted under each pod name, to recognise its successor.
    deleted: BTreeMap<Name, String>,
    restarts: BTreeMap<String, u32>,
    base_policies: Vec<Value>,
    /// `None` after a change of the policies has failed, so that the next one is not skipped.
    cut: Option<BTreeSet<Link>>,
    /// The node that was drained at each replica's address, which stays drained for its successors.
    drained_nodes: BTreeMap<Name, u64>,
    folder: PathBuf,
    keep: bool,
}

impl Kubernetes {
    /// Applies the manifests and waits until all pods run. Does not wait for a leader.
    pub async fn start(
        folder: &Path,
        options: &Options,
        membership_env: &[(&str, String)],
    ) -> Result<Self> {
        let (voters, gateways) = (options.replicas, options.gateways);
        ensure!(
            matches!(voters, 3 | 5 | 7),
            "REPLICAS={voters}: must be 3, 5 or 7 on Kubernetes"
        );
        let cluster = Cluster::find().await?;
        let manifests = Manifests {
            namespace: &cluster.namespace,
            image: &options.image,
            pull_secrets: &options.pull_secrets,
            replicas: voters,
            gateways,
            membership_env,
            gateway_env: &FAST_CLIENTS,
        };
        let objects = manifests.render(&folder.join("manifests")).await?;
        let watch = Watch::start(&cluster.namespace);
        let mut kubernetes = Self {
            cluster,
            watch,
            forwards: BTreeMap::new(),
            assignments: Assignments::default(),
            replicas: voters,
            voters,
            standbys: 0,
            retired: Vec::new(),
            deleted: BTreeMap::new(),
            restarts: BTreeMap::new(),
            base_policies: Vec::new(),
            cut: Some(BTreeSet::new()),
            drained_nodes: BTreeMap::new(),
            folder: folder.to_owned(),
            keep: false,
        };
        kubernetes.cluster.up(&objects).await?;
        kubernetes.base_policies = kubernetes.cluster.policies().await?;
        kubernetes.forward(MEMBERSHIP, MEMBERSHIP_PORT)?;
        for number in 0..voters {
            kubernetes.forward(&replica_name(number), REPLICA_PORT)?;
        }
        for number in 1..=gateways {
            let name = format!("gateway-{number}");
            let target = Target::Gateway(name.clone(), Assignments::clone(&kubernetes.assignments));
            let forward = kubernetes.open(target, GATEWAY_PORT)?;
            kubernetes.forwards.insert(name, forward);
        }
        for name in kubernetes.gateways() {
            kubernetes.wait_running(&name).await?;
        }
        Ok(kubernetes)
    }

    fn open(&self, target: Target, port: u16) -> Result<Forward> {
        Forward::open(
            &self.cluster.namespace,
            target,
            port,
            self.watch.pods.clone(),
        )
    }

    fn forward(&mut self, pod: &str, port: u16) -> Result<()> {
        let forward = self.open(Target::Pod(pod.to_owned()), port)?;
        self.forwards.insert(pod.to_owned(), forward);
        Ok(())
    }

    fn address(&self, name: &str) -> String {
        let forward = self.forwards.get(name);
        forward.map_or_else(String::new, |forward| forward.address.clone())
    }

    /// The current pod of a replica, of membership or of a gateway, whose pods have generated
    /// names.
    fn pod_name(&self, name: &str) -> String {
        // Every change is complete before the guard is dropped.
        let assignments = self.assignments.lock();
        let assignments = assignments.unwrap_or_else(std::sync::PoisonError::into_inner);
        assignments
            .get(name)
            .map_or(name, String::as_str)
            .to_owned()
    }

    fn pod(&self, name: &str) -> Option<(String, Pod)> {
        let name = self.pod_name(name);
        let pod = self.watch.pod(&name)?;
        Some((name, pod))
    }

    /// `None` if the replica does not answer.
    async fn status(&self, name: &str) -> Option<GetStatusResponse> {
        let address = self.address(name);
        timeout(PACE.timeout, status_at(&address)).await.ok()?.ok()
    }

    async fn delete(&mut self, names: &[Name], words: &[&str]) -> Result<()> {
        // A gateway has no pod until the successor of its last one runs.
        for name in names {
            if name.starts_with("gateway") {
                self.wait_running(name).await?;
            }
        }
        let found: Vec<(String, Pod)> = names.iter().filter_map(|name| self.pod(name)).collect();
        if found.is_empty() {
            return Ok(());
        }
        let mut args = vec!["delete", "pod", "--wait=false", "--ignore-not-found"];
        args.extend(words);
        args.extend(found.iter().map(|(name, _)| name.as_str()));
        self.cluster.kubectl(&args, "").await?;
        self.wait_gone(found).await
    }

    async fn wait_gone(&mut self, pods: Vec<(String, Pod)>) -> Result<()> {
        for (name, old) in pods {
            let other = |pod: Option<&Pod>| pod.is_none_or(|pod| pod.uid != old.uid);
            self.watch
                .until(&name, DELETE_TIMEOUT, "was gone", other)
                .await?;
            self.deleted.insert(name, old.uid);
        }
        Ok(())
    }

    /// Waits until a pod that was not deleted runs under this name. It polls, because a gateway's
    /// pod is assigned by its forward, some time after the change of the pod.
    async fn wait_running(&self, name: &str) -> Result<()> {
        let deadline = Instant::now() + START_TIMEOUT;
        loop {
            let found = self.pod(name);
            if let Some((pod_name, pod)) = &found
                && pod.running
                && self.deleted.get(pod_name) != Some(&pod.uid)
            {
                return Ok(());
            }
            ensure!(
                Instant::now() < deadline,
                "{name} did not start within {START_TIMEOUT:?}: {found:?}"
            );
            sleep(POLL_INTERVAL).await;
        }
    }

    async fn wait_all_running(&self) -> Result<()> {
        for name in self.forwards.keys() {
            self.wait_running(name).await?;
        }
        Ok(())
    }
}

fn replica_name(number: usize) -> Name {
    format!("replica-{number}")
}

impl Environment for Kubernetes {
    fn mode(&self) -> &'static str {
        "k8s"
    }

    fn unsupported(&self, kind: Kind) -> Option<String> {
        let why = match kind {
            Kind::Pause | Kind::PauseLeader => "the Kubernetes API cannot pause a pod",
            Kind::Scale if self.voters >= VOTERS_MAX => {
                return Some(format!(
                    "there are at most {VOTERS_MAX} voters; lower REPLICAS"
                ));
            }
            Kind::Link | Kind::GatewayLink | Kind::IsolateGateway => {
                "a new network policy leaves established connections open"
            }
            Kind::OneWay | Kind::LinkOneWay => {
                "a network policy cuts both directions of a connection"
            }
            Kind::Delay | Kind::Loss => "a network policy cannot delay or drop packets",
            Kind::DiskFull => "a claim cannot be filled from outside",
            Kind::BitFlip | Kind::Truncate => "the files of a deleted pod are out of reach",
            Kind::Clock => "pods share the clock of their machine",
            Kind::PowerOne | Kind::PowerAll => "unsynced writes of a volume cannot be dropped",
            _ => kind.needs_processes()?,
        };
        Some(format!("{why}; use the local mode"))
    }

    fn restarts_automatically(&self) -> bool {
        true
    }

    fn pace(&self) -> Pace {
        PACE
    }

    fn replicas(&self) -> Vec<Endpoint> {
        let endpoint = |number| Endpoint {
            name: replica_name(number),
            address: self.address(&replica_name(number)),
        };
        (0..self.replicas).map(endpoint).collect()
    }

    fn gateways(&self) -> Vec<Name> {
        let names = self.forwards.keys();
        names
            .filter(|name| name.starts_with("gateway"))
            .cloned()
            .collect()
    }

    fn gateway_urls(&self) -> Vec<String> {
        let address = |name: &Name| format!("http://{}", self.address(name));
        self.gateways().iter().map(address).collect()
    }

    fn membership(&self) -> Name {
        MEMBERSHIP.to_owned()
    }

    fn membership_url(&self) -> String {
        format!("http://{}", self.address(MEMBERSHIP))
    }

    fn exited(&mut self) -> Vec<Name> {
        // A kubelet has already restarted them, but an unexpected exit is still a finding.
        let mut exited = Vec::new();
        for (name, pod) in self.watch.pods.borrow().iter() {
            let known = self.restarts.entry(pod.uid.clone()).or_default();
            if pod.restarts > *known {
                *known = pod.restarts;
                exited.push(name.clone());
            }
        }
        exited
    }

    fn tail(&self, name: &str) -> String {
        let pod = self.pod_name(name);
        let logs = block_in_place(|| self.cluster.logs(&pod, "5"));
        logs.unwrap_or_else(|error| format!("{error:#}"))
    }

    async fn kill(&mut self, names: &[Name]) -> Result<()> {
        self.delete(names, &["--grace-period=1"]).await
    }

    async fn power_off(&mut self, _names: &[Name], _seed: u64) -> Result<String> {
        bail!("unsynced writes of a volume cannot be dropped")
    }

    async fn stop(&mut self, name: &str) -> Result<()> {
        self.delete(&[name.to_owned()], &[]).await
    }

    async fn start(&mut self, name: &str) -> Result<()> {
        self.wait_running(name).await?;
        self.label(name).await
    }

    async fn pause(&mut self, _name: &str) -> Result<()> {
        bail!("the Kubernetes API cannot pause a pod")
    }

    async fn resume(&mut self, _name: &str) -> Result<()> {
        Ok(())
    }

    async fn set_network(&mut self, cut: &BTreeSet<Link>, _weather: Impairment) -> Result<()> {
        self.set_cut(cut).await
    }

    async fn enforce_cut(&mut self, targets: &[Name], cut: &BTreeSet<Link>) -> Result<()> {
        self.end_connections(targets, cut).await
    }

    async fn erase(&mut self, name: &str) -> Result<()> {
        if let Some((_, pod)) = self.pod(name) {
            self.deleted.insert(name.to_owned(), pod.uid);
        }
        self.cluster.delete_with_claim(name, START_TIMEOUT).await
    }

    async fn retire(&mut self, name: &str) -> Result<()> {
        self.erase(name).await?;
        self.retired.push(name.to_owned());
        Ok(())
    }

    /// After a retirement, the StatefulSet has already created the new node; otherwise it is scaled
    /// up.
    async fn add_replica(&mut self) -> Result<Name> {
        if let Some(name) = self.retired.pop() {
            self.wait_running(&name).await?;
            return Ok(name);
        }
        self.standbys += 1;
        let name = replica_name(self.replicas);
        self.set_replicas(self.replicas + 1).await?;
        Ok(name)
    }

    async fn fill_disk(&mut self, _name: &str) -> Result<()> {
        bail!("a claim cannot be filled from outside")
    }

    async fn free_disk(&mut self, _name: &str) -> Result<()> {
        Ok(())
    }

    async fn damage(&mut self, _name: &str, _damage: Damage, _seed: u64) -> Result<String> {
        bail!("the files of a deleted pod are out of reach")
    }

    async fn shift_clock(&mut self, _name: &str, _ms: i64) -> Result<()> {
        bail!("pods share the clock of their machine")
    }

    async fn drain(&mut self, name: &str) -> Result<String> {
        self.evict_machine(name).await
    }

    async fn end_drain(&mut self) -> Result<()> {
        self.wait_all_running().await
    }

    async fn scale(&mut self, voters: usize) -> Result<()> {
        self.set_voters(voters).await
    }

    async fn roll(&mut self) -> Result<Option<String>> {
        self.cluster.roll().await?;
        self.wait_all_running().await?;
        Ok(Some("restarted by `kubectl rollout restart`".to_owned()))
    }

    fn keep_data(&mut self, keep: bool) {
        self.keep = keep;
    }

    /// A backup made by the replica, because the files of a pod are out of reach.
    async fn data_dir(&self, name: &str) -> Result<PathBuf> {
        let copies = self.folder.join("copies");
        std::fs::create_dir_all(&copies)?;
        let number = std::fs::read_dir(&copies)?.count();
        let target = copies.join(format!("{name}-{number}"));
        self.back_up(name, &target).await?;
        Ok(target)
    }
}

impl Drop for Kubernetes {
    fn drop(&mut self) {
        let output = self.folder.join("output");
        let pods = self.watch.pods.borrow().clone();
        for name in pods.keys() {
            let kept = std::fs::create_dir_all(&output)
                .map_err(Into::into)
                .and_then(|()| self.cluster.logs(name, "-1"))
                .and_then(|text| Ok(std::fs::write(output.join(format!("{name}.log")), text)?));
            if let Err(error) = kept {
                eprintln!("the log of {name} could not be stored: {error:#}");
            }
        }
        if self.keep {
            eprintln!(
                "namespace {} is kept for the analysis; remove it with: kubectl delete namespace {0}",
                self.cluster.namespace
            );
        } else {
            self.cluster.remove();
        }
    }
}
