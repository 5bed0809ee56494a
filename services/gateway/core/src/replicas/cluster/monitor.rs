//! Merges the status of each replica with the list of servers into a [`View`].

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use proto::v1::{GatewayInfo, GetServersResponse, GetStatusResponse, Server};
use proto::versions::require_supported;
use rand::seq::IteratorRandom as _;
use tls::tunnel::Tunnel;
use tokio::sync::{mpsc, watch};
use tokio::time::Instant;
use tokio_util::task::AbortOnDropHandle;

use crate::replicas::channels::{Channels, replica_endpoint};
use crate::telemetry::logs::LogThrottle;
use frames::ids::NodeId;

use super::pace::Pace;
use super::routes::{Route, Routes};
use super::status::{RoundTrip, StatusSource};
use super::view::{Node, View};

/// Something new about the cluster.
#[derive(Debug)]
pub(super) enum Update {
    /// The answer of the membership service; `None` if it did not answer.
    Servers(Option<Box<GetServersResponse>>),
    /// The result of a status request to a replica, or a change that it has reported.
    Polled {
        address: String,
        tunnel: Option<Tunnel>,
        result: PollResult,
    },
    /// Streams to the replica at this address get stuck, although it reports its status.
    StreamsStuck(String),
    /// Whether the latest test command failed: see `router/test_command.rs`.
    CommandsFail(bool),
}

/// The result of a status request.
#[derive(Debug)]
pub(super) enum PollResult {
    /// The replica's status, and the median round-trip time to it.
    Status(Box<GetStatusResponse>, Duration),
    /// The machine refused the connection: it is reachable, but no replica is running there.
    Refused,
    /// The connection or the request failed in another way.
    Failed,
    /// No answer in time: the replica is busy, paused or cut off.
    TimedOut,
}

/// A replica, with the tasks that follow its status.
struct PolledReplica {
    id: NodeId,
    suspected: bool,
    routes: Routes,
    /// The tunnel that [`Channels`] uses.
    tunnel: Option<Tunnel>,
}

impl PolledReplica {
    fn status(&self) -> Option<&GetStatusResponse> {
        self.routes.current().status.as_ref()
    }
}

/// Owns everything that the gateway knows about the cluster. Others get a [`View`] of it.
pub(super) struct Monitor {
    channels: Arc<Channels>,
    pace: Pace,
    updates: mpsc::Sender<Update>,
    view: watch::Sender<Arc<View>>,
    cluster_id: String,
    /// Higher after each restore from a backup. Like `cluster_id`, it is fixed when the cluster is
    /// created.
    restore_generation: u64,
    name: String,
    membership: bool,
    waiting_for: String,
    gateways: Vec<GatewayInfo>,
    commands_fail: bool,
    too_old_log: LogThrottle,
    /// The replicas by address, because an address can be known before the replica's id.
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
            commands_fail: false,
            too_old_log: LogThrottle::default(),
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
                Update::Polled {
                    address,
                    tunnel,
                    result,
                } => self.record(&address, tunnel.as_ref(), result),
                Update::StreamsStuck(address) => self.switch_route(&address),
                Update::CommandsFail(fail) => self.commands_fail = fail,
            }
            let mut view = self.current_view();
            if view.send_problem().is_some() {
                let since = self.view.borrow().send_problem_since;
                view.send_problem_since = since.or_else(|| Some(Instant::now()));
            }
            self.pace.set_leaderless(!view.quorum());
            if self.view.send(Arc::new(view)).is_err() {
                break;
            }
        }
    }

    /// Replaces the list of servers. The old list stays if there is no answer, or if the service
    /// has lost its data and knows no cluster: replicas do not vanish because the service does not
    /// list them.
    fn update_servers(&mut self, answer: Option<Box<GetServersResponse>>) {
        self.membership = answer.is_some();
        let Some(mut answer) = answer else { return };
        self.waiting_for = answer.waiting_for;
        self.gateways = answer.gateways;
        self.gateways
            .retain(|one| one.health.as_ref().is_none_or(|health| !health.stopping));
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
        for server in &mut answer.servers {
            if !server.is_address_current()
                && !self.responds_as(&server.address, server.node)
                && let Some(address) = self.known_address(server.node)
            {
                server.address = address;
            }
        }
        self.drop_unlisted(&answer.servers);
        for server in answer.servers {
            self.update_server(&server);
        }
    }

    /// Stops following the replicas that have left. The list of servers alone does not show which
    /// have left: an instance of the membership service knows only the replicas that send their
    /// heartbeats to it.
    fn drop_unlisted(&mut self, servers: &[Server]) {
        let responding = |server: &&Server| self.responds_as(&server.address, server.node);
        let found: Vec<u64> = servers.iter().filter(responding).map(|s| s.node).collect();
        // No listed server responds, so the seed addresses may be the only way to reach the cluster.
        if found.is_empty() {
            return;
        }
        let mut kept: BTreeSet<String> = servers.iter().map(|s| s.address.clone()).collect();
        for (address, replica) in &self.replicas {
            let Some(status) = replica.status() else {
                continue;
            };
            let peers = status.peers.iter().map(|peer| (peer.node, &peer.address));
            let named = peers.chain([(status.node, address)]);
            let missing = named.filter(|(node, _)| !found.contains(node));
            kept.extend(missing.map(|(_, address)| address.clone()));
        }
        self.replicas.retain(|address, _| kept.contains(address));
        self.channels.retain(|address| kept.contains(address));
    }

    fn responds_as(&self, address: &str, node: u64) -> bool {
        let status = self.replicas.get(address).and_then(PolledReplica::status);
        status.is_some_and(|status| status.node == node)
    }

    fn responding_address(&self, node: u64) -> Option<String> {
        self.replicas.iter().find_map(|(address, replica)| {
            (replica.status()?.node == node).then(|| address.clone())
        })
    }

    /// The address at which the node responds, or else the address that the other replicas have for it.
    fn known_address(&self, node: u64) -> Option<String> {
        let statuses = self.replicas.values().filter_map(PolledReplica::status);
        let mut peers = statuses.flat_map(|status| &status.peers);
        let expected = peers.find(|peer| peer.node == node && !peer.address.is_empty());
        let expected = expected.map(|peer| peer.address.clone());
        self.responding_address(node).or(expected)
    }

    fn update_server(&mut self, server: &Server) {
        self.poll_replica(&server.address);
        if let Some(replica) = self.replicas.get_mut(&server.address) {
            // The list may still name the node that was at this address before.
            if replica.status().is_some_and(|now| now.node != server.node) {
                return;
            }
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
        let Some(direct) = self.start_route(address, None) else {
            tracing::error!(address, "invalid replica address");
            return;
        };
        let replica = PolledReplica {
            id: NodeId(0),
            suspected: false,
            routes: Routes::new(direct),
            tunnel: None,
        };
        self.replicas.insert(address.to_owned(), replica);
    }

    /// Starts tracking a replica's status over one route. `None`: the address is invalid.
    fn start_route(&self, address: &str, tunnel: Option<Tunnel>) -> Option<Route> {
        let source = StatusSource {
            address: address.to_owned(),
            endpoint: replica_endpoint(address)?,
            tunnel: tunnel.clone(),
            channels: Arc::clone(&self.channels),
            demand: self.pace.watch(),
            updates: self.updates.clone(),
            round_trip: RoundTrip::default(),
        };
        let task = AbortOnDropHandle::new(tokio::spawn(source.run()));
        Some(Route::new(tunnel, task))
    }

    fn record(&mut self, address: &str, tunnel: Option<&Tunnel>, mut result: PollResult) {
        let Some(replica) = self.replicas.get_mut(address) else {
            return;
        };
        let was_reachable = replica.status().is_some();
        if let PollResult::Status(status, _) = &result
            && let Err(error) = require_supported(status.batch_version)
        {
            if self.too_old_log.due() {
                tracing::error!(address, %error, "ignoring a replica whose release is too old");
            }
            result = PollResult::Failed;
        }
        if let PollResult::Status(status, _) = &result {
            // A replica cannot report that it has gone silent. So poll all replicas when this one
            // reports a new leader or a lost peer.
            match replica.status() {
                Some(known) if known.leader != status.leader => self.pace.poll_now(),
                Some(known) if has_lost_peer(known, status) => self.pace.poll_once(),
                _ => {}
            }
            if self.cluster_id.is_empty() && !status.cluster_id.is_empty() {
                self.cluster_id.clone_from(&status.cluster_id);
                self.restore_generation = status.client_epoch;
                self.name.clone_from(&status.cluster_name);
            }
            // Under a known address, there may be a replica of another cluster, for example after
            // its disk was replaced. Its status must not be shown as part of this cluster.
            if status.cluster_id != self.cluster_id || self.cluster_id.is_empty() {
                result = PollResult::Failed;
            } else if tunnel.is_none_or(|tunnel| tunnel.node == status.node) {
                replica.id = NodeId(status.node);
            }
        }
        replica.routes.record(tunnel, result);
        let reachable = replica.status().is_some();
        let current = &replica.routes.current().tunnel;
        if was_reachable != reachable {
            tracing::info!(address, node = %replica.id, reachable, "polled a replica");
        }
        if *current != replica.tunnel {
            match current {
                Some(Tunnel { via, node }) => tracing::warn!(
                    address,
                    node,
                    via,
                    "the link to a replica does not work, so this gateway connects through another \
                     replica; see docs/runbooks/network.md"
                ),
                None => tracing::info!(address, "closed the tunnel to a replica"),
            }
        }
        // Reconnect, because after an outage the old connections may back off for a long time before they
        // retransmit.
        if *current != replica.tunnel || (reachable && !was_reachable) {
            replica.tunnel.clone_from(current);
            self.channels.set_route(address, current.clone());
        }
        // Only polls of the direct route start a tunnel, so the polling interval limits the attempts.
        if tunnel.is_none() {
            self.update_tunnel(address);
        }
        self.add_peers_of(address);
    }

    fn switch_route(&mut self, address: &str) {
        if let Some(replica) = self.replicas.get_mut(address) {
            replica.routes.switch();
            self.pace.poll_once();
        }
    }

    /// Opens a tunnel if the direct route fails and another replica can reach this one. Closes the tunnel
    /// when it is no longer needed.
    fn update_tunnel(&mut self, address: &str) {
        let Some(replica) = self.replicas.get(address) else {
            return;
        };
        let tunnelled = match (replica.routes.wants_tunnel(), &replica.routes.tunnelled) {
            (true, Some(_)) | (false, None) => return,
            (false, Some(_)) => None,
            (true, None) => self
                .find_tunnel(address, replica.id)
                .and_then(|tunnel| self.start_route(address, Some(tunnel))),
        };
        if let Some(replica) = self.replicas.get_mut(address) {
            replica.routes.tunnelled = tunnelled;
        }
    }

    /// Picks a tunnel to the replica at `address`, through a random other replica that hears from
    /// it. `id` is 0 if it is unknown.
    fn find_tunnel(&self, address: &str, id: NodeId) -> Option<Tunnel> {
        let others = || {
            let others = self.replicas.iter().filter(|(other, _)| *other != address);
            others.filter_map(|(other, replica)| {
                Some((other, replica.routes.direct.status.as_ref()?))
            })
        };
        let tunnels = others().filter_map(|(via, status)| {
            let mut heard = status.peers.iter().filter(|peer| peer.heard);
            let node = heard
                .find(|peer| peer.node == id.0 || peer.address == address)?
                .node;
            // No tunnel is needed if the replica responds directly at another address.
            others()
                .all(|(_, other)| other.node != node)
                .then(|| Tunnel {
                    via: via.clone(),
                    node,
                })
        });
        tunnels.choose(&mut rand::rng())
    }

    /// Starts polling the voters that a replica lists as its peers, because the membership service may be
    /// down or may not know them.
    fn add_peers_of(&mut self, address: &str) {
        let status = self.replicas.get(address).and_then(PolledReplica::status);
        let peers: Vec<String> = status
            .into_iter()
            .flat_map(|status| &status.peers)
            .filter(|peer| !peer.address.is_empty() && !self.replicas.contains_key(&peer.address))
            .filter(|peer| !self.membership || self.responding_address(peer.node).is_none())
            .map(|peer| peer.address.clone())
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
                status: replica.status().cloned(),
                round_trip: replica.routes.current().round_trip,
                tunnel: replica.tunnel.clone(),
                is_refused: replica.routes.direct.is_refused,
            })
            .collect();
        // A replica can be known under two addresses, such as a configured seed address and the
        // address that it advertises.
        nodes.sort_by_key(|node| (node.id, node.status.is_none(), node.tunnel.is_some()));
        nodes.dedup_by(|later, first| later.id == first.id && first.id != NodeId(0));
        let routes = self
            .replicas
            .values()
            .map(|replica| replica.routes.current());
        let reachable = routes.filter(|route| route.status.is_some());
        View {
            as_of: reachable.map(|route| route.reported_at).min(),
            cluster_id: self.cluster_id.clone(),
            restore_generation: self.restore_generation.max(1),
            name: self.name.clone(),
            membership: self.membership,
            waiting_for: self.waiting_for.clone(),
            gateways: self.gateways.iter().map(|one| one.name.clone()).collect(),
            sending_gateways: self
                .gateways
                .iter()
                .filter(|one| one.can_send() == Some(true))
                .map(|one| one.name.clone())
                .collect(),
            commands_fail: self.commands_fail,
            send_problem_since: None,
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
    use proto::versions::BATCH_VERSION_PREVIOUS;

    use super::*;

    #[tokio::test]
    async fn ignores_a_replica_that_is_too_old_until_it_is_upgraded() {
        let background = Background::start().expect("threads");
        let channels = Arc::new(Channels::new(tls::Mutual::plain(), background));
        let (updates, _inbox) = mpsc::channel(1);
        let (view, _reader) = watch::channel(Arc::new(View::empty()));
        let seeds = ["127.0.0.1:1".to_owned()];
        let mut monitor = Monitor::new(channels, Pace::default(), updates, view, &seeds);
        for (batch_version, is_used) in [(0, false), (13, false), (14, true), (13, false)] {
            let status = GetStatusResponse {
                cluster_id: "id".to_owned(),
                node: 1,
                batch_version,
                ..GetStatusResponse::default()
            };
            let result = PollResult::Status(Box::new(status), Duration::ZERO);
            monitor.record(&seeds[0], None, result);
            let view = monitor.current_view();
            assert_eq!(view.nodes[0].status.is_some(), is_used, "{batch_version}");
        }
    }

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
                batch_version: BATCH_VERSION_PREVIOUS,
                node: 1,
                ..GetStatusResponse::default()
            };
            monitor.record(
                seed,
                None,
                PollResult::Status(Box::new(status), Duration::ZERO),
            );
        }
        monitor.record("alias.invalid:1", None, PollResult::Refused);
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

    /// The membership service has a stale list: it has not heard from the replicas for days, and then hears
    /// from only one of them.
    #[tokio::test]
    async fn keeps_the_replicas_that_membership_does_not_know() {
        let background = Background::start().expect("threads");
        let channels = Arc::new(Channels::new(tls::Mutual::plain(), background));
        let (updates, _inbox) = mpsc::channel(1);
        let (view, _reader) = watch::channel(Arc::new(View::empty()));
        let address = |host: &str| format!("{host}.invalid:1");
        let seeds = ["a", "gone"].map(address);
        let mut monitor = Monitor::new(channels, Pace::default(), updates, view, &seeds);
        let list = |monitor: &mut Monitor, servers: &[(u64, &str, bool)]| {
            let servers = servers.iter().map(|(node, host, suspected)| Server {
                node: *node,
                address: address(host),
                suspected: *suspected,
                last_heard_ms: Some(0),
                ..Server::default()
            });
            monitor.update_servers(Some(Box::new(GetServersResponse {
                cluster_id: "id".to_owned(),
                formed: true,
                servers: servers.collect(),
                ..GetServersResponse::default()
            })));
        };
        let voters = [(1030, "a"), (1040, "b"), (1050, "c")];
        let respond = |monitor: &mut Monitor, (node, host): (u64, &str)| {
            let peers = voters.iter().filter(|(peer, _)| *peer != node);
            let peers = peers.map(|(node, host)| proto::v1::PeerStatus {
                node: *node,
                address: address(host),
                ..Default::default()
            });
            let status = GetStatusResponse {
                cluster_id: "id".to_owned(),
                batch_version: BATCH_VERSION_PREVIOUS,
                node,
                peers: peers.collect(),
                ..GetStatusResponse::default()
            };
            let result = PollResult::Status(Box::new(status), Duration::ZERO);
            monitor.record(&address(host), None, result);
        };

        list(&mut monitor, &[(1, "b", true)]);
        respond(&mut monitor, voters[0]);
        respond(&mut monitor, voters[1]);
        let stale = [(1030, "a", false), (1, "b", true), (1040, "old", true)];
        list(&mut monitor, &stale);
        let nodes = monitor.current_view().nodes;
        let nodes: Vec<_> = nodes.into_iter().map(|n| (n.id.0, n.address)).collect();
        let expected = [(0, "c"), (1030, "a"), (1040, "b")];
        assert_eq!(nodes, expected.map(|(node, host)| (node, address(host))));

        // A voter that is down must not move back to the address that it had at first.
        list(&mut monitor, &[(1030, "a", false), (1050, "first", true)]);
        let nodes = monitor.current_view().nodes;
        let last = nodes.iter().find(|node| node.id.0 == 1050);
        assert_eq!(last.map(|node| node.address.clone()), Some(address("c")));
    }
}
