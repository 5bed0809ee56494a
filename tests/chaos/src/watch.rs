//! Observes the cluster during a run: leader, voters and health.
//!
//! Every replica is polled at an address that no injected network fault affects, because the state
//! of a node matters here, not whether others can reach it. Out: a [`View`] several times per
//! second, and the events of the report.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use anyhow::Result;
use proto::v1::admin_client::AdminClient;
use proto::v1::get_status_response::Phase;
use proto::v1::membership_client::MembershipClient;
use proto::v1::{GetServersRequest, GetStatusRequest, GetStatusResponse};
use scenarios::cluster::channel_to;
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::{interval, timeout};
use tonic::transport::Channel;

use crate::clock::RunStart;
use crate::environment::{Endpoint, Name};
use crate::limits::CAUGHT_UP_SLOTS;
use crate::record::Mark;

/// How the replicas are polled.
#[derive(Clone, Copy, Debug)]
pub struct Pace {
    pub interval: Duration,
    /// A replica that does not answer within this time counts as down.
    pub timeout: Duration,
}

/// The state of the cluster at one moment.
#[derive(Clone, Default, Debug)]
pub struct View {
    /// Replicas that do not answer are missing.
    pub statuses: BTreeMap<Name, GetStatusResponse>,
    /// The last known node id of each replica.
    pub ids: BTreeMap<Name, u64>,
    /// The newest epoch that a replica reports.
    pub epoch: u64,
    /// The voters of this epoch.
    pub voters: Vec<u64>,
    /// Whether the epoch's first entry is decided, so that removed voters may be switched off.
    pub epoch_ready: bool,
    /// The leader, if it has a quorum and a majority of the voters follows it.
    pub leader: Option<Name>,
    /// The leader's ballot, such as `4.1@r3`.
    pub ballot: String,
    /// The highest commit index.
    pub decided: u64,
}

impl View {
    /// Combines the statuses of all replicas.
    fn of(statuses: BTreeMap<Name, GetStatusResponse>, mut ids: BTreeMap<Name, u64>) -> Self {
        for (name, status) in &statuses {
            if status.node != 0 {
                ids.insert(name.clone(), status.node);
            }
        }
        let newest = statuses.values().max_by_key(|status| status.epoch);
        let mut view = Self {
            epoch: newest.map_or(0, |status| status.epoch),
            voters: newest.map_or_else(Vec::new, |status| status.voters.clone()),
            decided: statuses.values().map(|s| s.decided).max().unwrap_or(0),
            ids,
            ..Self::default()
        };
        let current = |status: &&GetStatusResponse| status.epoch == view.epoch;
        view.epoch_ready = statuses.values().filter(current).any(|s| s.epoch_ready);
        let leads = |status: &GetStatusResponse| {
            let voters = statuses.values().filter(current).filter(|s| s.voter);
            let follow = voters.filter(|other| other.leader == status.node).count();
            status.role == "leader" && status.quorum_connected && follow * 2 > view.voters.len()
        };
        let leader = statuses.iter().find(|(_, s)| current(s) && leads(s));
        if let Some((name, status)) = leader {
            view.leader = Some(name.clone());
            let ballot = status.ballot.unwrap_or_default();
            view.ballot = format!("{}.{}@r{}", ballot.epoch, ballot.round, ballot.node);
        }
        view.statuses = statuses;
        view
    }

    /// Whether a replica takes part fully: admitted, undamaged, with free space, and not far
    /// behind.
    #[must_use]
    pub fn is_healthy(&self, name: &str) -> bool {
        self.statuses.get(name).is_some_and(|status| {
            status.phase() == Phase::Member
                && (status.admitted || !status.voter)
                && status.damaged_slots == 0
                && !status.no_space
                && status.trouble.is_empty()
                && status.epoch == self.epoch
                && status.decided + CAUGHT_UP_SLOTS >= self.decided
        })
    }

    /// Whether a replica is a voter of the newest epoch.
    #[must_use]
    pub fn votes(&self, name: &str) -> bool {
        self.ids
            .get(name)
            .is_some_and(|id| self.voters.contains(id))
    }

    /// The replica that is currently this node.
    #[must_use]
    pub fn name_of(&self, node: u64) -> Option<&Name> {
        let mut ids = self.ids.iter();
        ids.find(|(_, id)| **id == node).map(|(name, _)| name)
    }

    /// The node name, such as `r3`, or the name of the process until the node id is known.
    #[must_use]
    pub fn title(&self, name: &str) -> String {
        let id = self.ids.get(name);
        id.map_or_else(|| name.to_owned(), |id| format!("r{id}"))
    }
}

#[derive(Clone, Debug)]
pub struct Watched {
    pub view: watch::Receiver<View>,
    pub marks: Arc<Mutex<Vec<Mark>>>,
    /// The replicas to poll; the nemesis updates them.
    pub endpoints: watch::Sender<Vec<Endpoint>>,
}

impl Watched {
    pub fn mark(&self, mark: Mark) {
        // Every change is complete before the guard is dropped.
        let marks = self.marks.lock();
        marks.unwrap_or_else(PoisonError::into_inner).push(mark);
    }

    /// All events in the order of their time.
    #[must_use]
    pub fn marks(&self) -> Vec<Mark> {
        let marks = self.marks.lock();
        let mut marks = marks.unwrap_or_else(PoisonError::into_inner).clone();
        marks.sort_by_key(|mark| mark.at_ms);
        marks
    }
}

/// Observes the cluster until the returned task is aborted.
#[must_use]
pub fn watch_cluster(
    endpoints: Vec<Endpoint>,
    membership_url: String,
    pace: Pace,
    start: RunStart,
) -> (Watched, tokio::task::JoinHandle<()>) {
    let (show, view) = watch::channel(View::default());
    let (endpoints, places_seen) = watch::channel(endpoints);
    let watched = Watched {
        view,
        marks: Arc::default(),
        endpoints,
    };
    let mut marker = Marker {
        watched: watched.clone(),
        start,
        leader: String::new(),
        voters: Vec::new(),
        suspected: BTreeSet::new(),
        membership: None,
    };
    let task = tokio::spawn(async move {
        let mut turn = interval(pace.interval);
        turn.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        let mut ids = BTreeMap::new();
        let mut channels = BTreeMap::new();
        loop {
            turn.tick().await;
            let endpoints = places_seen.borrow().clone();
            let statuses = poll_statuses(endpoints, &mut channels, pace.timeout).await;
            let view = View::of(statuses, std::mem::take(&mut ids));
            ids.clone_from(&view.ids);
            marker.compare(&view);
            marker.check_suspicions(&membership_url, pace.timeout).await;
            show.send_replace(view);
        }
    });
    (watched, task)
}

/// Keeps the connections that have answered in `channels`, because a new one through
/// `kubectl port-forward` is costly.
async fn poll_statuses(
    endpoints: Vec<Endpoint>,
    channels: &mut BTreeMap<Name, Channel>,
    within: Duration,
) -> BTreeMap<Name, GetStatusResponse> {
    let mut kept = std::mem::take(channels);
    let mut asked = JoinSet::new();
    for endpoint in endpoints {
        let channel = kept.remove(&endpoint.name);
        asked.spawn(async move {
            let answer = timeout(within, poll_status(&endpoint.address, channel)).await;
            (endpoint.name, answer.ok().and_then(Result::ok))
        });
    }
    let mut statuses = BTreeMap::new();
    for (name, answer) in asked.join_all().await {
        if let Some((status, channel)) = answer {
            channels.insert(name.clone(), channel);
            statuses.insert(name, status);
        }
    }
    statuses
}

async fn poll_status(
    address: &str,
    channel: Option<Channel>,
) -> Result<(GetStatusResponse, Channel)> {
    let channel = match channel {
        Some(channel) => channel,
        None => channel_to(address).await?,
    };
    let mut admin = AdminClient::new(channel.clone());
    let status = admin
        .get_status(GetStatusRequest::default())
        .await?
        .into_inner();
    Ok((status, channel))
}

/// Derives the events of the report from the differences between views.
struct Marker {
    watched: Watched,
    start: RunStart,
    /// The ballot of the last known leader.
    leader: String,
    voters: Vec<u64>,
    suspected: BTreeSet<u64>,
    /// The connection that has answered last time.
    membership: Option<MembershipClient<Channel>>,
}

impl Marker {
    fn mark(&self, kind: &str, words: String) {
        self.watched.mark(Mark {
            at_ms: self.start.ms(),
            kind: kind.to_owned(),
            words,
        });
    }

    fn compare(&mut self, view: &View) {
        if let Some(leader) = &view.leader
            && view.ballot != self.leader
        {
            let title = view.title(leader);
            self.mark(
                "election",
                format!("{title} leads with ballot {}", view.ballot),
            );
            self.leader.clone_from(&view.ballot);
        }
        if !view.voters.is_empty() && view.voters != self.voters {
            if !self.voters.is_empty() {
                let names = |voters: &[u64]| {
                    let names: Vec<String> = voters.iter().map(|id| format!("r{id}")).collect();
                    names.join(" ")
                };
                let (before, after) = (names(&self.voters), names(&view.voters));
                let words = format!("epoch {}: {before} replaced by {after}", view.epoch);
                self.mark("replacement", words);
            }
            self.voters.clone_from(&view.voters);
        }
    }

    async fn check_suspicions(&mut self, url: &str, within: Duration) {
        let answer = timeout(within, suspected_nodes(url, &mut self.membership)).await;
        let Ok(Ok(suspected)) = answer else {
            return;
        };
        for node in suspected.difference(&self.suspected) {
            self.mark("suspicion", format!("membership suspects r{node}"));
        }
        self.suspected = suspected;
    }
}

async fn suspected_nodes(
    url: &str,
    kept: &mut Option<MembershipClient<Channel>>,
) -> Result<BTreeSet<u64>> {
    let mut client = match kept.take() {
        Some(client) => client,
        None => MembershipClient::connect(url.to_owned()).await?,
    };
    let answer = client.get_servers(GetServersRequest {}).await?.into_inner();
    *kept = Some(client);
    let suspected = answer.servers.iter().filter(|server| server.suspected);
    Ok(suspected
        .map(|server| server.node)
        .filter(|node| *node != 0)
        .collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn status(node: u64, role: &str, leader: u64) -> GetStatusResponse {
        GetStatusResponse {
            node,
            role: role.to_owned(),
            leader,
            epoch: 1,
            voters: vec![1, 2, 3],
            voter: node <= 3,
            admitted: true,
            decided: 2000,
            quorum_connected: role == "leader",
            phase: Phase::Member as i32,
            ..GetStatusResponse::default()
        }
    }

    fn view(statuses: &[GetStatusResponse]) -> View {
        let named =
            |status: &GetStatusResponse| (format!("replica{}", status.node), status.clone());
        View::of(statuses.iter().map(named).collect(), BTreeMap::new())
    }

    /// A replica that calls itself leader may be cut off from its followers.
    #[test]
    fn a_leader_needs_a_majority_of_followers() {
        let alone = view(&[status(1, "leader", 1), status(4, "learner", 1)]);
        assert_eq!(alone.leader, None);
        let followed = view(&[status(1, "leader", 1), status(2, "follower", 1)]);
        assert_eq!(followed.leader.as_deref(), Some("replica1"));
    }

    #[test]
    fn replicas_that_lag_or_are_damaged_or_silent_are_not_healthy() {
        let mut behind = status(1, "follower", 3);
        behind.decided = 100;
        let mut damaged = status(2, "follower", 3);
        damaged.damaged_slots = 1;
        let mut old = status(3, "leader", 3);
        (old.epoch, old.voters) = (0, vec![]);
        let mut waits = status(5, "follower", 3);
        waits.phase = Phase::Quarantined as i32;
        let view = view(&[behind, damaged, old, waits, status(4, "learner", 3)]);
        for name in ["replica1", "replica2", "replica3", "replica5", "replica9"] {
            assert!(!view.is_healthy(name), "{name}");
        }
        assert!(view.is_healthy("replica4"));
        assert!(view.votes("replica1") && !view.votes("replica4"));
    }
}
