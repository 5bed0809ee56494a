//! Merges the status of each replica with the list of servers into a [`View`].

use std::collections::BTreeMap;
use std::sync::Arc;

use proto::v1::{GetServersResponse, GetStatusResponse, Server};
use tokio::sync::{mpsc, watch};
use tokio::task::AbortHandle;
use tokio::time::Instant;

use crate::limits::POLL_MISSES_MAX;
use crate::replicas::channels::Channels;
use frames::ids::NodeId;

use super::pace::Pace;
use super::status::StatusSource;
use super::view::{Node, View};

/// Something new about the cluster.
#[derive(Debug)]
pub(super) enum Update {
    /// The answer of the membership service; `None` if it did not answer.
    Servers(Option<Box<GetServersResponse>>),
    /// The result of a status request to a replica, or a change that it has reported.
    Polled { address: String, result: PollResult },
}

/// The result of a status request.
#[derive(Debug)]
pub(super) enum PollResult {
    Status(Box<GetStatusResponse>),
    /// The connection or the request was refused: no replica is running there.
    Refused,
    /// No answer in time: the replica is busy, paused or cut off.
    TimedOut,
}

/// A replica, with the task that follows its status.
struct PolledReplica {
    id: NodeId,
    suspected: bool,
    status: Option<GetStatusResponse>,
    reported_at: Instant,
    misses: u32,
    task: AbortHandle,
}

/// Owns everything that the gateway knows about the cluster. Others get a [`View`] of it.
pub(super) struct Monitor {
    channels: Arc<Channels>,
    pace: Pace,
    updates: mpsc::Sender<Update>,
    view: watch::Sender<Arc<View>>,
    cluster_id: String,
    /// Fixed for this cluster, since both ids come from its genesis record.
    restore_generation: u64,
    name: String,
    membership: bool,
    waiting_for: String,
    gateways: Vec<String>,
    /// By address, because a replica can be known before its id.
    replicas: BTreeMap<String, PolledReplica>,
}

impl Monitor {
    pub(super) fn new(
        channels: Arc<Channels>,
        pace: Pace,
        updates: mpsc::Sender<Update>,
        view: watch::Sender<Arc<View>>,
        seeds: &[String],
    ) -> Self {
        let mut monitor = Self {
            channels,
            pace,
            updates,
            view,
            cluster_id: String::new(),
            restore_generation: 0,
            name: String::new(),
            membership: false,
            waiting_for: View::empty().waiting_for,
            gateways: Vec::new(),
            replicas: BTreeMap::new(),
        };
        for seed in seeds {
            monitor.poll_replica(seed);
        }
        monitor
    }

    pub(super) async fn run(mut self, mut inbox: mpsc::Receiver<Update>) {
        self.pace.set_leaderless(true);
        while let Some(update) = inbox.recv().await {
            match update {
                Update::Servers(answer) => self.update_servers(answer),
                Update::Polled { address, result } => self.record(&address, result),
            }
            let view = self.current_view();
            self.pace.set_leaderless(!view.quorum());
            if self.view.send(Arc::new(view)).is_err() {
                break;
            }
        }
        for replica in self.replicas.values() {
            replica.task.abort();
        }
    }

    /// Replaces the list of servers. The old list stays if there is no answer, or if the service
    /// has lost its data and knows no cluster: replicas do not vanish because the service does not
    /// list them.
    fn update_servers(&mut self, answer: Option<Box<GetServersResponse>>) {
        self.membership = answer.is_some();
        let Some(mut answer) = answer else { return };
        self.waiting_for = answer.waiting_for;
        self.gateways = answer.gateways.into_iter().map(|one| one.name).collect();
        if answer.cluster_id.is_empty() || !answer.formed {
            return;
        }
        if self.cluster_id.is_empty() {
            tracing::info!(
                cluster = answer.cluster_name,
                id = answer.cluster_id,
                "found the cluster"
            );
            self.cluster_id = answer.cluster_id;
            self.restore_generation = answer.client_epoch;
        } else if self.cluster_id != answer.cluster_id {
            tracing::error!(
                ours = self.cluster_id,
                theirs = answer.cluster_id,
                "the membership service belongs to another cluster; ignoring it until a restart"
            );
            return;
        }
        self.name = answer.cluster_name;
        // Until a node has reported, a restarted service lists its address from the genesis, which
        // the node may have left long ago.
        for server in &mut answer.servers {
            if server.last_heard_ms.is_none()
                && let Some(address) = self.responding_address(server.node)
            {
                server.address = address;
            }
        }
        let listed = |address: &str| {
            answer
                .servers
                .iter()
                .any(|server| server.address == address)
        };
        self.replicas.retain(|address, replica| {
            let keep = listed(address);
            if !keep {
                replica.task.abort();
            }
            keep
        });
        self.channels.retain(listed);
        for server in answer.servers {
            self.update_server(&server);
        }
    }

    fn responding_address(&self, node: u64) -> Option<String> {
        self.replicas.iter().find_map(|(address, replica)| {
            (replica.status.as_ref()?.node == node).then(|| address.clone())
        })
    }

    fn update_server(&mut self, server: &Server) {
        self.poll_replica(&server.address);
        if let Some(replica) = self.replicas.get_mut(&server.address) {
            replica.id = NodeId(server.node);
            if replica.suspected != server.suspected {
                self.pace.poll_once();
            }
            replica.suspected = server.suspected;
        }
    }

    fn poll_replica(&mut self, address: &str) {
        if self.replicas.contains_key(address) {
            return;
        }
        let Some(channels) = self.channels.get(address) else {
            tracing::error!(address, "invalid replica address");
            return;
        };
        let source = StatusSource {
            address: address.to_owned(),
            channel: channels.status,
            demand: self.pace.watch(),
            updates: self.updates.clone(),
        };
        let task = tokio::spawn(source.run());
        let replica = PolledReplica {
            id: NodeId(0),
            suspected: false,
            status: None,
            reported_at: Instant::now(),
            misses: 0,
            task: task.abort_handle(),
        };
        self.replicas.insert(address.to_owned(), replica);
    }

    fn record(&mut self, address: &str, result: PollResult) {
        let Some(replica) = self.replicas.get_mut(address) else {
            return;
        };
        let before = replica.status.is_some();
        match result {
            PollResult::Status(status) => {
                replica.misses = 0;
                replica.reported_at = Instant::now();
                // A replica that has fallen silent cannot report that, but the others notice it.
                match &replica.status {
                    Some(known) if known.leader != status.leader => self.pace.poll_now(),
                    Some(known) if has_lost_peer(known, &status) => self.pace.poll_once(),
                    _ => {}
                }
                if self.cluster_id.is_empty() && !status.cluster_id.is_empty() {
                    self.cluster_id.clone_from(&status.cluster_id);
                    self.restore_generation = status.client_epoch;
                    self.name.clone_from(&status.cluster_name);
                }
                // Under a known address, there may be a replica of another cluster, for example
                // after its disk was replaced. Its state must not be shown as part of this one.
                let is_ours = status.cluster_id == self.cluster_id && !self.cluster_id.is_empty();
                if is_ours {
                    replica.id = NodeId(status.node);
                }
                replica.status = is_ours.then_some(*status);
            }
            PollResult::Refused => replica.status = None,
            PollResult::TimedOut => {
                replica.misses = replica.misses.saturating_add(1);
                if replica.misses >= POLL_MISSES_MAX {
                    replica.status = None;
                }
            }
        }
        let now = replica.status.is_some();
        if before != now {
            tracing::info!(address, node = %replica.id, reachable = now, "polled a replica");
        }
        self.add_peers_of(address);
    }

    /// While the membership service does not answer, the replicas report each other's addresses.
    fn add_peers_of(&mut self, address: &str) {
        if self.membership {
            return;
        }
        let status = self
            .replicas
            .get(address)
            .and_then(|replica| replica.status.as_ref());
        let peers: Vec<String> = status
            .into_iter()
            .flat_map(|status| &status.peers)
            .map(|peer| peer.address.clone())
            .filter(|peer| !peer.is_empty() && !self.replicas.contains_key(peer))
            .collect();
        for peer in peers {
            self.poll_replica(&peer);
        }
    }

    fn current_view(&self) -> View {
        let mut nodes: Vec<Node> = self
            .replicas
            .iter()
            .map(|(address, replica)| Node {
                address: address.clone(),
                id: replica.id,
                suspected: replica.suspected,
                status: replica.status.clone(),
            })
            .collect();
        // A replica can be known under two names, such as a seed and the one that it advertises.
        nodes.sort_by_key(|node| (node.id, node.status.is_none()));
        nodes.dedup_by(|later, first| later.id == first.id && first.id != NodeId(0));
        let reachable = self.replicas.values().filter(|one| one.status.is_some());
        View {
            as_of: reachable.map(|replica| replica.reported_at).min(),
            cluster_id: self.cluster_id.clone(),
            restore_generation: self.restore_generation.max(1),
            name: self.name.clone(),
            membership: self.membership,
            waiting_for: self.waiting_for.clone(),
            gateways: self.gateways.clone(),
            nodes,
        }
    }
}

/// Whether the replica has stopped hearing from a voter.
fn has_lost_peer(before: &GetStatusResponse, now: &GetStatusResponse) -> bool {
    let was_heard = |node| {
        before
            .peers
            .iter()
            .any(|peer| peer.node == node && peer.heard)
    };
    now.peers
        .iter()
        .any(|peer| !peer.heard && was_heard(peer.node))
}

#[cfg(test)]
mod tests {
    use ops::background::Background;

    use super::*;

    /// The test never yields, so no poller runs and no connection is opened.
    #[tokio::test]
    async fn lists_a_renamed_replica_once_at_an_address_that_responds() {
        let background = Background::start().expect("threads");
        let channels = Arc::new(Channels::new(tls::Mutual::plain(), background));
        let (updates, _inbox) = mpsc::channel(1);
        let (view, _reader) = watch::channel(Arc::new(View::empty()));
        let seeds = ["alias.invalid:1".to_owned(), "new.invalid:1".to_owned()];
        let mut monitor = Monitor::new(channels, Pace::default(), updates, view, &seeds);
        let addresses = |monitor: &Monitor| -> Vec<String> {
            let nodes = monitor.current_view().nodes;
            nodes.into_iter().map(|node| node.address).collect()
        };
        for seed in &seeds {
            let status = GetStatusResponse {
                cluster_id: "id".to_owned(),
                node: 1,
                ..GetStatusResponse::default()
            };
            monitor.record(seed, PollResult::Status(Box::new(status)));
        }
        monitor.record("alias.invalid:1", PollResult::Refused);
        assert_eq!(addresses(&monitor), ["new.invalid:1"]);
        let from_genesis = Server {
            node: 1,
            address: "old.invalid:1".to_owned(),
            ..Server::default()
        };
        monitor.update_servers(Some(Box::new(GetServersResponse {
            cluster_id: "id".to_owned(),
            formed: true,
            servers: vec![from_genesis],
            ..GetServersResponse::default()
        })));
        assert_eq!(addresses(&monitor), ["new.invalid:1"]);
    }
}
