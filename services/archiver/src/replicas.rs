//! Tracks which replicas respond, and how far their logs reach.
//!
//! Each address has its own task, so a hung replica delays no other. Replicas report their peers, so
//! the archiver finds new voters even while the membership service is down.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use anyhow::Context as _;
use cluster_client::args::ClusterArgs;
use cluster_client::remote;
use cluster_client::status::Services;
use ops::clock::now_ms;
use proto::v1::admin_client::AdminClient;
use proto::v1::get_status_response::Phase;
use proto::v1::{GetStatusRequest, GetStatusResponse};
use tokio::time::{Instant, sleep, timeout};
use tonic::transport::Channel;
use uuid::Uuid;

pub(crate) const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// A replica that takes longer to report its status is not used until it responds again.
const STATUS_TIMEOUT: Duration = Duration::from_millis(1500);
/// How often the membership service is asked while there is a leader.
const DISCOVERY_INTERVAL: Duration = Duration::from_secs(30);
/// An address is forgotten if a working cluster has not mentioned it for this long.
const FORGET_AFTER: Duration = Duration::from_mins(10);
/// Longer than an election or a normal start.
const WARN_AFTER: Duration = Duration::from_secs(10);

/// A replica that responded to the latest request for its status.
pub(crate) struct Replica {
    pub(crate) address: String,
    pub(crate) channel: Channel,
    pub(crate) status: GetStatusResponse,
    /// When that request was sent.
    pub(crate) asked_ms: u64,
}

impl Replica {
    pub(crate) fn leads(&self) -> bool {
        self.status.role == "leader" && self.status.quorum_connected
    }
}

#[derive(Default)]
struct Known {
    cluster_id: Option<Uuid>,
    /// The addresses that are polled, and when each was last mentioned.
    addresses: BTreeMap<String, Instant>,
    responding: BTreeMap<String, Arc<Replica>>,
    last_error: String,
}

#[derive(Clone, Default)]
pub(crate) struct Replicas(Arc<Mutex<Known>>);

impl Replicas {
    /// Starts tasks that run as long as the process.
    pub(crate) fn watch(args: ClusterArgs) -> Self {
        let replicas = Self::default();
        tokio::spawn(replicas.clone().keep_discovering(args));
        replicas
    }

    /// Waits until the options lead to a cluster with another id.
    pub(crate) async fn cluster_other_than(&self, id: Option<Uuid>) -> Cluster {
        loop {
            if let Some(cluster) = self.cluster().filter(|cluster| Some(cluster.id) != id) {
                return cluster;
            }
            sleep(POLL_INTERVAL / 2).await;
        }
    }

    fn cluster(&self) -> Option<Cluster> {
        let id = self.known().cluster_id?;
        Some(Cluster {
            id,
            replicas: self.clone(),
        })
    }

    fn known(&self) -> MutexGuard<'_, Known> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn has_leader(&self) -> bool {
        self.cluster()
            .is_some_and(|cluster| cluster.leader().is_some())
    }

    async fn keep_discovering(self, args: ClusterArgs) {
        let (mut discover_at, mut warn_at) = (Instant::now(), Some(Instant::now() + WARN_AFTER));
        loop {
            let (now, has_leader) = (Instant::now(), self.has_leader());
            if has_leader {
                warn_at = Some(now + WARN_AFTER);
            } else if warn_at.take_if(|at| *at <= now).is_some() {
                let last_error = self.known().last_error.clone();
                tracing::warn!(last_error, "cannot reach the cluster's leader, will retry");
            }
            if !has_leader || now >= discover_at {
                discover_at = now + DISCOVERY_INTERVAL;
                if let Err(error) = self.discover(&args).await {
                    self.known().last_error = format!("{error:#}");
                }
            }
            sleep(POLL_INTERVAL).await;
        }
    }

    /// Only configured addresses determine the cluster, because another team's replica may have taken
    /// over a remembered address.
    async fn discover(&self, args: &ClusterArgs) -> anyhow::Result<()> {
        let services = Services::of(args)?;
        if services.stopped {
            anyhow::bail!("the local cluster is stopped");
        }
        services
            .replicas
            .iter()
            .for_each(|address| self.mention(address));
        if self
            .cluster()
            .is_none_or(|cluster| cluster.responding().is_empty())
        {
            let mut known = self.known();
            let configured = services
                .replicas
                .iter()
                .filter_map(|address| known.responding.get(address));
            let newest = configured.max_by_key(|replica| replica.status.client_epoch);
            known.cluster_id = newest
                .and_then(|replica| replica.status.cluster_id.parse().ok())
                .or(known.cluster_id);
        }
        if let Some(membership) = &services.membership {
            let listed = remote::servers(membership).await?;
            listed
                .servers
                .iter()
                .for_each(|server| self.mention(&server.address));
            if let (true, Ok(id)) = (listed.formed, listed.cluster_id.parse()) {
                self.known().cluster_id = Some(id);
            }
        }
        Ok(())
    }

    fn mention(&self, address: &str) {
        if !address.is_empty()
            && self
                .known()
                .addresses
                .insert(address.to_owned(), Instant::now())
                .is_none()
        {
            tokio::spawn(self.clone().keep_polling(address.to_owned()));
        }
    }

    async fn keep_polling(self, address: String) {
        loop {
            if let Err(error) = self.poll(&address).await {
                let has_leader = self.has_leader();
                let mut known = self.known();
                known.responding.remove(&address);
                known.last_error = format!("{error:#}");
                if has_leader
                    && known
                        .addresses
                        .get(&address)
                        .is_some_and(|at| at.elapsed() > FORGET_AFTER)
                {
                    known.addresses.remove(&address);
                    return;
                }
            }
            sleep(POLL_INTERVAL).await;
        }
    }

    async fn poll(&self, address: &str) -> anyhow::Result<()> {
        let open = self
            .known()
            .responding
            .get(address)
            .map(|replica| replica.channel.clone());
        let channel = match open {
            Some(channel) => channel,
            None => remote::channel(address).await?,
        };
        let (mut admin, asked_ms) = (AdminClient::new(channel.clone()), now_ms());
        let response = timeout(
            STATUS_TIMEOUT,
            admin.get_status(GetStatusRequest::default()),
        )
        .await;
        let response = response.with_context(|| format!("{address} does not respond"))?;
        let status = response.map_err(remote::describe)?.into_inner();
        anyhow::ensure!(status.phase() == Phase::Member, "{address} is not ready");
        if self
            .cluster()
            .is_some_and(|cluster| cluster.contains(&status))
        {
            let voters = status.peers.iter().map(|peer| peer.address.as_str());
            let learners = status
                .learners
                .iter()
                .map(|learner| learner.address.as_str());
            voters
                .chain(learners)
                .chain([address])
                .for_each(|address| self.mention(address));
        }
        let replica = Replica {
            address: address.to_owned(),
            channel,
            status,
            asked_ms,
        };
        self.known()
            .responding
            .insert(address.to_owned(), Arc::new(replica));
        Ok(())
    }
}

/// The replicas with one cluster id.
#[derive(Clone)]
pub(crate) struct Cluster {
    pub(crate) id: Uuid,
    replicas: Replicas,
}

impl Cluster {
    fn contains(&self, status: &GetStatusResponse) -> bool {
        status.cluster_id.parse() == Ok(self.id)
    }

    /// Sorted by commit index, highest first. A partitioned replica thus drops to the end, even if it
    /// still considers itself the leader.
    pub(crate) fn responding(&self) -> Vec<Arc<Replica>> {
        let mut replicas: Vec<_> = self.replicas.known().responding.values().cloned().collect();
        replicas.retain(|replica| self.contains(&replica.status));
        replicas.sort_by_key(|replica| (Reverse(replica.status.decided), replica.leads()));
        replicas
    }

    /// The highest commit index of a responding replica.
    pub(crate) fn decided(&self) -> Option<u64> {
        Some(self.responding().first()?.status.decided)
    }

    pub(crate) fn leader(&self) -> Option<Arc<Replica>> {
        self.responding()
            .into_iter()
            .find(|replica| replica.leads())
    }

    /// Completes once a replica has not responded for `duration`.
    pub(crate) async fn silent(&self, address: &str, duration: Duration) {
        let mut heard = Instant::now();
        loop {
            sleep(POLL_INTERVAL / 5).await;
            if self.replicas.known().responding.contains_key(address) {
                heard = Instant::now();
            } else if heard.elapsed() >= duration {
                return;
            }
        }
    }
}
