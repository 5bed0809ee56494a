//! The content of `status`, and whether there is a quorum. Pure.

use std::collections::{BTreeMap, BTreeSet};

use proto::health::{WRITE_AGE_MS_MAX, failures_tolerated};
use proto::v1;
use serde::Serialize;

use super::backups::Backups;
use super::half_broken;
use super::issues::{self, Issue};
use super::servers::{Https, Server};
use super::survival::Survival;

/// A replica remembers a standby that has left. One that it has not heard for this long is not listed
/// on its word.
const STANDBY_SILENCE_MS_MAX: u64 = 5000;

/// The field names are those of the JSON output, unless renamed.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct View {
    pub cluster_id: String,
    pub cluster_name: String,
    pub shard: u32,
    /// Whether a leader reaches a majority.
    pub quorum: bool,
    /// Whether messages can be sent: there is a quorum whose disks work and have space.
    pub writable: bool,
    /// Whether messages can be sent, all voters are up and there is no issue. `--strict` checks this.
    pub healthy: bool,
    /// Summary for the operator.
    #[serde(rename = "words")]
    pub summary: String,
    /// Name of the leader, such as `r1`.
    pub leader: Option<String>,
    pub epoch: u64,
    /// Names of the voters of this epoch.
    pub voter_names: Vec<String>,
    /// Number of voters in the configuration, and how many of them are up. With a quorum, only those
    /// count that could vote now.
    pub voters: usize,
    pub up: usize,
    /// How many more voters may fail without stopping the cluster.
    pub may_fail: usize,
    /// Which loss of a server or a zone the cluster survives; `None` unless it is `writable`.
    pub survives: Option<Survival>,
    /// Empty unless `up` and `join` have set up the cluster, and this is one of its servers.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub servers: Vec<Server>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub https: Option<Https>,
    pub membership: Membership,
    pub replicas: Vec<Replica>,
    pub gateways: Vec<Gateway>,
    /// `None` if no replica was asked or could tell.
    pub backups: Option<Backups>,
    /// What has failed, or is about to.
    pub issues: Vec<Issue>,
    /// What one failure would destroy or stop. These do not count for `healthy`.
    pub risks: Vec<Issue>,
    /// host:port of the metrics by process, of a local cluster.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub metrics: BTreeMap<String, String>,
    /// Whether the last issue is why nothing is known about the cluster.
    #[serde(skip)]
    unknown: bool,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize)]
pub struct Membership {
    pub address: String,
    pub reachable: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub error: Option<String>,
    pub formed: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub waiting_for: Option<String>,
}

#[derive(Debug, Clone, Default, PartialEq, Serialize)]
pub struct Replica {
    /// 0: no node id yet, or unknown.
    pub node: u64,
    /// Such as `r1`.
    pub name: String,
    pub address: String,
    /// The name of its server, if this command runs on one of the cluster's servers.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub server: Option<String>,
    /// `None` if it names none.
    pub zone: Option<String>,
    /// leader, follower, candidate; standby, which does not vote; unformed, starting, restoring,
    /// quarantined, stopping; unreachable.
    pub role: String,
    /// `1.7@r2`.
    pub ballot: Option<String>,
    pub decided: Option<u64>,
    pub applied: Option<u64>,
    /// Slots between its applied slot and the highest decided slot of all replicas.
    pub lag: Option<u64>,
    pub log_bytes: Option<u64>,
    pub state_bytes: Option<u64>,
    pub uptime_ms: Option<u64>,
    pub commit_latency_us: Option<u64>,
    /// Time since its disk completed a write.
    pub last_write_ms: Option<u64>,
    /// How long its disk has been stalled; 0: it is not.
    pub disk_stalled_ms: u64,
    pub disk_slow: bool,
    /// How long it has been behind without receiving an entry; 0: it is not stuck.
    pub stuck_ms: u64,
    /// How far its clock is ahead of the other replicas' clocks; 0: it is close.
    pub clock_ahead_ms: i64,
    /// Whether membership suspects it.
    pub suspected: bool,
    /// Its disk is nearly full, so it accepts no new entries.
    pub no_space: bool,
    /// Damaged undecided rows that are not repaired yet.
    pub damaged_slots: u64,
    /// A failure or damage that it has not resolved yet.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trouble: Option<String>,
    /// Chunks of files that it still has to fetch; `None` until it has counted them.
    pub missing_chunks: Option<u64>,
    /// Missing chunks that only an unreachable voter may have.
    pub doubtful_chunks: u64,
    /// Chunks that it and all voters lack.
    pub lost_chunks: u64,
    /// Its disk has space for the log, but not for more files.
    pub no_space_for_files: bool,
    /// Why it does not take part, and what the operator should do.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub why: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub remedy: Option<String>,
    pub version: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub error: Option<String>,
    #[serde(skip)]
    detail: Detail,
    /// Its whole response.
    #[serde(skip)]
    pub(super) status: Option<v1::GetStatusResponse>,
}

/// Further status fields, needed to judge the cluster.
#[derive(Debug, Clone, Default, PartialEq)]
struct Detail {
    cluster_id: String,
    cluster_name: String,
    shard: u32,
    epoch: u64,
    voters: Vec<u64>,
    quorum_connected: bool,
    /// What it has lately found to fail alike on a majority.
    bugs: Vec<String>,
    /// Ids and addresses of other replicas.
    peers: Vec<(u64, String)>,
    /// (epoch, round, node), for ordering.
    ballot: (u64, u64, u64),
}

#[derive(Debug, Clone, Default, PartialEq, Serialize)]
pub struct Gateway {
    pub name: String,
    pub address: String,
    pub connections: Option<u32>,
    pub last_heard_ms: Option<u64>,
    /// `None` if it cannot be asked from here.
    pub ready: Option<bool>,
    /// Whether it can get a command decided; `None` if it has not said so recently.
    pub can_send: Option<bool>,
    /// Why it cannot send, or is not ready.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub problem: Option<String>,
    /// Names of the replicas that it reaches only through another replica.
    pub tunnelled: Vec<String>,
}

impl Replica {
    /// The ballot as the page writes it, `round.node`. The head of the status has the epoch.
    pub(super) fn short_ballot(&self) -> Option<String> {
        let (_, round, node) = self.detail.ballot;
        self.ballot.is_some().then(|| format!("{round}.{node}"))
    }

    pub fn new(
        address: String,
        known: Option<&v1::Server>,
        response: anyhow::Result<v1::GetStatusResponse>,
    ) -> Self {
        let suspected = known.is_some_and(|server| server.suspected);
        let node = known.map_or(0, |server| server.node);
        let non_empty = |text: String| Some(text).filter(|text| !text.is_empty());
        let status = match response {
            Ok(status) => status,
            Err(error) => {
                let error = Some(format!("{error:#}"));
                let role = "unreachable".to_owned();
                let name = name(node);
                return Self {
                    node,
                    name,
                    address,
                    zone: known.and_then(|server| non_empty(server.zone.clone())),
                    role,
                    suspected,
                    error,
                    ..Self::default()
                };
            }
        };
        let (role, whole) = (role(&status), status.clone());
        let member = status.phase() == v1::get_status_response::Phase::Member;
        let node = if status.node == 0 { node } else { status.node };
        Self {
            node,
            name: name(node),
            address,
            server: None,
            zone: non_empty(status.zone),
            role,
            ballot: status.ballot.as_ref().map(ballot),
            decided: member.then_some(status.decided),
            applied: member.then_some(status.applied),
            lag: None,
            log_bytes: Some(status.log_bytes),
            state_bytes: Some(status.state_bytes),
            uptime_ms: Some(status.uptime_ms),
            commit_latency_us: Some(status.commit_latency_us),
            last_write_ms: status.last_write_ms,
            disk_stalled_ms: status.disk_stalled_ms,
            disk_slow: status.disk_slow,
            stuck_ms: status.stuck_ms,
            clock_ahead_ms: status.clock_ahead_ms,
            status: Some(whole),
            suspected,
            no_space: status.no_space,
            damaged_slots: status.damaged_slots,
            trouble: non_empty(status.trouble),
            missing_chunks: Some(status.missing_chunks).filter(|count| member && *count < u64::MAX),
            doubtful_chunks: status.doubtful_chunks,
            lost_chunks: status.lost_chunks,
            no_space_for_files: status.no_space_for_files,
            why: non_empty(status.why),
            remedy: non_empty(status.remedy),
            version: Some(status.version),
            error: None,
            detail: Detail {
                cluster_id: status.cluster_id,
                cluster_name: status.cluster_name,
                shard: status.shard,
                epoch: status.epoch,
                voters: status.voters,
                quorum_connected: status.quorum_connected,
                bugs: status.bugs,
                peers: {
                    let peers = status
                        .peers
                        .into_iter()
                        .map(|peer| (peer.node, peer.address));
                    let learners = status
                        .learners
                        .into_iter()
                        .filter(|learner| learner.last_heard_ms <= STANDBY_SILENCE_MS_MAX)
                        .map(|learner| (learner.node, learner.address));
                    peers
                        .chain(learners)
                        .filter(|(_, address)| !address.is_empty())
                        .collect()
                },
                ballot: status
                    .ballot
                    .map(|b| (b.epoch, b.round, b.node))
                    .unwrap_or_default(),
            },
        }
    }

    /// Ids and addresses of the other replicas, as far as it knows them.
    pub fn peers(&self) -> &[(u64, String)] {
        &self.detail.peers
    }

    /// Sets the name of a replica whose node id is unknown.
    pub(crate) fn name_if_unknown(&mut self, name: Option<&String>) {
        if let Some(name) = name.filter(|_| self.node == 0 && !self.is_reachable()) {
            self.name.clone_from(name);
        }
    }

    /// Gives a nameless replica that does not respond the id that its peers know at its address.
    pub(crate) fn identify(&mut self, peers: &[(u64, String)]) {
        let known = peers.iter().find(|(_, address)| *address == self.address);
        if let Some((node, _)) = known
            && !self.is_reachable()
            && self.name == name(0)
        {
            self.node = *node;
            self.name = name(*node);
        }
    }

    /// How a problem names it.
    pub(super) fn label(&self) -> String {
        match &self.server {
            Some(server) => format!("the replica on {server}"),
            None => format!("{} at {}", self.name, self.address),
        }
    }

    /// The id of one of its problems.
    pub(super) fn id(&self, kind: &str) -> String {
        format!("{kind}:{}", self.server.as_ref().unwrap_or(&self.address))
    }

    pub fn is_reachable(&self) -> bool {
        self.error.is_none()
    }

    /// Whether it responds and takes part in the protocol.
    pub(super) fn takes_part(&self) -> bool {
        self.is_reachable() && self.why.is_none() && self.disk_stalled_ms == 0
    }

    /// Whether its disk has neither completed a write recently, nor been found to be stalled.
    pub(super) fn is_disk_unproven(&self) -> bool {
        self.disk_stalled_ms == 0 && self.last_write_ms.is_some_and(|ms| ms > WRITE_AGE_MS_MAX)
    }
}

fn role(status: &v1::GetStatusResponse) -> String {
    use v1::get_status_response::Phase;
    let role = match status.phase() {
        Phase::Unformed => "unformed",
        Phase::Stopping => "stopping",
        Phase::Starting => "starting",
        Phase::Restoring => "restoring",
        Phase::Quarantined => "quarantined",
        // Operators know learners as standbys.
        Phase::Member | Phase::Unspecified if status.role == "learner" => "standby",
        Phase::Member | Phase::Unspecified => &status.role,
    };
    role.to_owned()
}

pub(super) fn name(node: u64) -> String {
    if node == 0 {
        "-".to_owned()
    } else {
        format!("r{node}")
    }
}

/// Formats a ballot as `1.7@r2`.
pub fn ballot(ballot: &v1::Ballot) -> String {
    format!("{}.{}@r{}", ballot.epoch, ballot.round, ballot.node)
}

impl View {
    /// The server whose replica is furthest among those that respond, and its slot.
    pub fn newest_server(&self) -> Option<(&str, u64)> {
        let rank = |one: &&Replica| (one.decided, self.voter_names.contains(&one.name));
        let newest = self.replicas.iter().max_by_key(rank)?;
        newest.server.as_deref().zip(newest.decided)
    }

    /// What has failed in the same way on a majority of the replicas.
    pub fn bugs(&self) -> BTreeSet<&String> {
        let replicas = self.replicas.iter();
        replicas.flat_map(|one| &one.detail.bugs).collect()
    }

    /// Replaces the summary if nothing responds because the local cluster was stopped.
    pub fn stopped(mut self, stopped: bool) -> Self {
        if stopped && self.replicas.iter().all(|replica| !replica.is_reachable()) {
            self.summary = "stopped; start it with `chatterbox up`".to_owned();
        }
        self
    }

    /// Adds issues. `unknown` replaces the summary, because nothing was found out about the cluster.
    pub(crate) fn with_issues(mut self, issues: Vec<Issue>, unknown: Option<Issue>) -> Self {
        if let Some(unknown) = &unknown {
            self.summary = format!("unknown: {}", unknown.message);
            self.unknown = true;
        }
        self.issues.extend(issues.into_iter().chain(unknown));
        self
    }

    /// The summary for an error, with the remedy if this command was called in the wrong way.
    pub fn reason(&self) -> String {
        match self.issues.last().filter(|_| self.unknown) {
            Some(issue) => format!("{}: {}", self.summary, issue.remedy),
            None => self.summary.clone(),
        }
    }

    pub(crate) fn with_metrics(self, metrics: BTreeMap<String, String>) -> Self {
        Self { metrics, ..self }
    }

    /// Whether a link between voters is down, or a gateway that responds has a problem.
    pub(super) fn has_connection_issue(&self) -> bool {
        let names = &self.voter_names;
        let voters = self.replicas.iter().filter(|one| names.contains(&one.name));
        let voters: Vec<u64> = voters.map(|one| one.node).collect();
        let has_problem = |one: &Gateway| one.problem.is_some() || !one.tunnelled.is_empty();
        self.gateways.iter().any(has_problem)
            || !half_broken::broken_links(&self.replicas, &voters).is_empty()
    }

    /// Whether nothing was found out about the cluster.
    pub(super) const fn is_unknown(&self) -> bool {
        self.unknown
    }

    /// Sets `healthy`, once all issues are known.
    pub(super) fn conclude(&mut self) {
        // A server and its replica may both report its full disk.
        let mut seen = BTreeSet::new();
        self.issues.retain(|issue| seen.insert(issue.id.clone()));
        self.healthy = self.writable
            && self.up == self.voters
            && self.issues.is_empty()
            && self.membership.error.is_none()
            && self.backups.as_ref().is_none_or(Backups::is_archive_proven);
    }

    // COMPAT(1.1): delete this method, and its use in `audit::record_read`.
    pub(crate) fn has_previous_release(&self) -> bool {
        let mut statuses = self.replicas.iter().flat_map(|one| &one.status);
        statuses.any(|status| status.batch_version <= proto::versions::BATCH_VERSION_PREVIOUS)
    }

    /// Whether messages can be sent, and nothing needs an operator now.
    pub fn is_well(&self) -> bool {
        self.writable && !self.issues.iter().any(|issue| issue.severe)
    }

    /// Judges the cluster by the replicas' own status. Membership only helps to find them.
    pub(crate) fn judge(
        membership: Membership,
        mut replicas: Vec<Replica>,
        gateways: Vec<Gateway>,
    ) -> Self {
        let highest = replicas.iter().filter_map(|replica| replica.decided).max();
        for replica in &mut replicas {
            let behind = |applied: u64| highest.unwrap_or_default().saturating_sub(applied);
            replica.lag = replica.applied.map(behind);
        }
        replicas.sort_by_key(|replica| (replica.node == 0, replica.node));
        let newest = replicas
            .iter()
            .filter(|replica| replica.is_reachable())
            .max_by_key(|replica| (replica.detail.epoch, replica.detail.ballot));
        let detail = newest
            .map(|replica| replica.detail.clone())
            .unwrap_or_default();
        // A leader that was cut off may not know of its successor, so the highest ballot counts.
        let leader = replicas
            .iter()
            .filter(|r| r.role == "leader" && r.detail.quorum_connected)
            .max_by_key(|r| r.detail.ballot);
        let named = replicas
            .iter()
            .filter(|replica| detail.voters.contains(&replica.node));
        let mut taking_part: Vec<_> = named.filter(|replica| replica.takes_part()).collect();
        // A replica can answer at two addresses, such as its own and that of a proxy.
        taking_part.dedup_by_key(|replica| replica.node);
        // Without a quorum no replica can be admitted, and the operator needs to know which ones run.
        let up = match leader {
            Some(_) => taking_part
                .iter()
                .filter(|one| {
                    one.status
                        .as_ref()
                        .is_some_and(|status| status.could_vote())
                })
                .count(),
            None => taking_part.len(),
        };
        let bugs: BTreeSet<&String> = replicas.iter().flat_map(|one| &one.detail.bugs).collect();
        let mut issues: Vec<_> = bugs.into_iter().map(|text| issues::bug(text)).collect();
        issues.extend(match half_broken::of_releases(&replicas) {
            too_old if too_old.is_empty() => half_broken::of_replicas(&replicas, &detail.voters),
            too_old => too_old,
        });
        let full = taking_part.iter().filter(|one| one.no_space).count();
        let voter_names = detail.voters.iter().map(|node| name(*node)).collect();
        let voters = match detail.voters.len() {
            0 => replicas.len(),
            count => count,
        };
        let quorum = leader.is_some();
        // Replicas that only this program cannot reach may have space.
        let is_stalled = leader.is_some_and(|leader| leader.disk_stalled_ms > 0);
        let stalled = replicas
            .iter()
            .filter(|one| one.disk_stalled_ms > 0 && detail.voters.contains(&one.node));
        let is_damaged = up == 0 && leader.is_some_and(|leader| leader.trouble.is_some());
        let writable = quorum
            && !is_stalled
            && !is_damaged
            && voters.saturating_sub(full + stalled.count()) > voters / 2;
        issues.extend(half_broken::of_gateways(&gateways, &replicas, writable));
        let statuses: Vec<_> = taking_part
            .iter()
            .filter_map(|one| one.status.as_ref())
            .collect();
        let is_down = |node| statuses.iter().all(|status| status.node != node);
        let may_fail = match writable {
            true => failures_tolerated(&detail.voters, &statuses, is_down),
            false => 0,
        };
        let is_quarantined = |one: &Replica| one.role == "quarantined";
        let summary = if is_damaged {
            "messages may fail: no replica has a working state".to_owned()
        } else if detail.voters.is_empty() && replicas.iter().any(is_quarantined) {
            "no quorum: the replicas that respond are quarantined".to_owned()
        } else if quorum && !writable && (is_stalled || full == 0) {
            "cannot send: too many disks are stalled".to_owned()
        } else if quorum && !writable {
            format!("read-only: the disks of {full} of {voters} replicas are nearly full")
        } else {
            summarise(
                quorum,
                up,
                voters,
                may_fail,
                !detail.voters.is_empty(),
                &membership,
            )
        };
        Self {
            cluster_id: detail.cluster_id,
            cluster_name: detail.cluster_name,
            shard: detail.shard,
            quorum,
            writable,
            healthy: false,
            summary,
            leader: leader.map(|replica| replica.name.clone()),
            epoch: detail.epoch,
            voter_names,
            voters,
            up,
            may_fail,
            survives: writable.then(|| Survival::judge(&replicas, &detail.voters)),
            membership,
            replicas,
            gateways,
            servers: Vec::new(),
            https: None,
            backups: None,
            issues,
            risks: Vec::new(),
            metrics: BTreeMap::new(),
            unknown: false,
        }
    }
}

fn summarise(
    quorum: bool,
    up: usize,
    voters: usize,
    may_fail: usize,
    formed: bool,
    membership: &Membership,
) -> String {
    if !formed {
        return match &membership.waiting_for {
            Some(missing) => format!("bootstrapping: waiting for {missing}"),
            None if voters == 0 && membership.error.is_some() => {
                "no replica responds, and the membership service is unreachable; \
                 if replicas are running, name one with --replica"
                    .to_owned()
            }
            None if voters == 0 => "no replica responds".to_owned(),
            None => "no quorum: no replica of the cluster responds".to_owned(),
        };
    }
    let down = voters - up;
    if !quorum && up > voters / 2 {
        return format!("no leader: {up} of {voters} replicas are up, an election is in progress");
    }
    if !quorum {
        let verb = if down == 1 { "is" } else { "are" };
        return format!("no quorum: {down} of {voters} replicas {verb} down");
    }
    let tolerance = match may_fail {
        0 => "none may fail".to_owned(),
        1 => "one may fail".to_owned(),
        2 => "two may fail".to_owned(),
        more => format!("{more} may fail"),
    };
    format!("{up} of {voters} replicas · {tolerance}")
}

#[cfg(test)]
pub(super) mod tests {
    use super::{Gateway, Membership, Replica, View, v1};

    pub(in crate::status) fn status(node: u64, role: &str, applied: u64) -> v1::GetStatusResponse {
        v1::GetStatusResponse {
            cluster_id: "6b1f".to_owned(),
            cluster_name: "local".to_owned(),
            batch_version: proto::versions::BATCH_VERSION_PREVIOUS,
            node,
            phase: v1::get_status_response::Phase::Member.into(),
            role: role.to_owned(),
            ballot: Some(v1::Ballot {
                epoch: 1,
                round: 7,
                node: 2,
            }),
            leader: 2,
            epoch: 1,
            voters: vec![1, 2, 3],
            decided: applied,
            applied,
            quorum_connected: true,
            admitted: true,
            peers: (1..=3)
                .filter(|peer| *peer != node)
                .map(|node| v1::PeerStatus {
                    node,
                    heard: true,
                    ..Default::default()
                })
                .collect(),
            uptime_ms: 61_000,
            log_bytes: 1536,
            version: "1.0.0".to_owned(),
            ..Default::default()
        }
    }

    /// Roles and applied slots of r1 to r3; `None`: unreachable.
    pub(in crate::status) fn view(roles: [Option<(&str, u64)>; 3]) -> View {
        let replicas = (1..).zip(roles).map(|(node, role)| {
            let known = v1::Server {
                node,
                suspected: role.is_none(),
                ..Default::default()
            };
            let mut response = role.map(|(role, applied)| status(node, role, applied));
            for peer in response.iter_mut().flat_map(|status| &mut status.peers) {
                peer.heard = (1..)
                    .zip(roles)
                    .any(|(node, role)| node == peer.node && role.is_some());
            }
            let response = response.ok_or_else(|| anyhow::anyhow!("does not respond"));
            Replica::new(format!("127.0.0.1:106{node}"), Some(&known), response)
        });
        let membership = Membership {
            reachable: true,
            formed: true,
            ..Membership::default()
        };
        let gateway = Gateway {
            name: "gateway-1".to_owned(),
            address: "127.0.0.1:1050".to_owned(),
            connections: Some(2),
            last_heard_ms: Some(120),
            ready: Some(true),
            ..Gateway::default()
        };
        View::judge(membership, replicas.collect(), vec![gateway])
    }

    #[test]
    fn reports_how_many_replicas_may_fail() {
        let follower = Some(("follower", 10));
        let leader = Some(("leader", 12));
        for (roles, quorum, expected) in [
            (
                [follower, leader, follower],
                true,
                "3 of 3 replicas · one may fail",
            ),
            (
                [None, leader, follower],
                true,
                "2 of 3 replicas · none may fail",
            ),
            (
                [None, None, follower],
                false,
                "no quorum: 2 of 3 replicas are down",
            ),
            (
                [follower, None, follower],
                false,
                "no leader: 2 of 3 replicas are up, an election is in progress",
            ),
            (
                [None, None, None],
                false,
                "no quorum: no replica of the cluster responds",
            ),
        ] {
            let view = view(roles);
            assert_eq!((view.quorum, view.summary.as_str()), (quorum, expected));
        }
    }

    #[test]
    fn reports_that_the_disks_of_a_majority_are_full() {
        for (full, summary, writable) in [
            (1, "2 of 3 replicas · none may fail", true),
            (
                2,
                "read-only: the disks of 2 of 3 replicas are nearly full",
                false,
            ),
        ] {
            let replicas = (1..=3).map(|node| {
                let role = if node == 2 { "leader" } else { "follower" };
                let response = v1::GetStatusResponse {
                    no_space: node <= full,
                    ..status(node, role, 5)
                };
                Replica::new(String::new(), None, Ok(response))
            });
            let view = View::judge(Membership::default(), replicas.collect(), Vec::new());
            assert_eq!((view.summary.as_str(), view.writable), (summary, writable));
            assert!(view.quorum);
        }
        // The leader reaches a majority, but this program reaches only the leader.
        let view = view([None, Some(("leader", 5)), None]);
        assert!(view.writable, "{}", view.summary);
    }

    #[test]
    fn fails_while_every_replica_is_damaged() {
        for (damaged, is_well) in [(2, true), (3, false)] {
            let replicas = [(1, "follower"), (2, "leader"), (3, "follower")].map(|(node, role)| {
                let mut response = status(node, role, 5);
                if node <= damaged {
                    response.trouble = "state.db seems damaged".to_owned();
                }
                Replica::new(String::new(), None, Ok(response))
            });
            let view = View::judge(Membership::default(), replicas.into(), Vec::new());
            assert_eq!(view.is_well(), is_well, "{view:?}");
        }
    }

    #[test]
    fn counts_a_replica_with_two_addresses_once() {
        for (nodes, summary) in [
            ([1, 2, 1, 2], "2 of 3 replicas · none may fail"),
            ([1, 2, 3, 1], "3 of 3 replicas · one may fail"),
        ] {
            let replicas = nodes.map(|node| {
                let role = if node == 2 { "leader" } else { "follower" };
                Replica::new(String::new(), None, Ok(status(node, role, 5)))
            });
            let view = View::judge(Membership::default(), replicas.into(), Vec::new());
            assert_eq!(view.summary, summary);
        }
    }

    #[test]
    fn counts_only_replicas_that_could_vote() {
        let changes: [fn(&mut v1::GetStatusResponse); 5] = [
            |status| status.set_phase(v1::get_status_response::Phase::Starting),
            |status| status.set_phase(v1::get_status_response::Phase::Stopping),
            |status| status.admitted = false,
            |status| status.damaged_slots = 1,
            |status| status.trouble = "state.db seems damaged".to_owned(),
        ];
        for change in changes {
            let mut all = [(1, "follower"), (2, "leader"), (3, "follower")]
                .map(|(node, role)| status(node, role, 5));
            change(&mut all[2]);
            let replicas = all.map(|status| Replica::new(String::new(), None, Ok(status)));
            let view = View::judge(Membership::default(), replicas.into(), Vec::new());
            assert_eq!(view.summary, "2 of 3 replicas · none may fail", "{view:?}");
        }
    }

    #[test]
    fn reports_why_a_replica_is_quarantined() {
        let mut odd = status(3, "", 0);
        odd.phase = v1::get_status_response::Phase::Quarantined.into();
        odd.why = "log.db is damaged".to_owned();
        odd.remedy = "start on an empty directory".to_owned();
        odd.voters = Vec::new();
        let replicas = [
            status(1, "follower", 5),
            status(2, "leader", 5),
            odd,
            v1::GetStatusResponse {
                voters: vec![1, 2, 3],
                ..status(1030, "learner", 4)
            },
        ];
        let replicas = replicas.into_iter().enumerate();
        let replicas = replicas.map(|(i, status)| Replica::new(format!("h:{i}"), None, Ok(status)));
        let view = View::judge(Membership::default(), replicas.collect(), Vec::new());
        assert_eq!(view.summary, "2 of 3 replicas · none may fail");
        assert_eq!(view.voter_names, ["r1", "r2", "r3"]);
        let roles: Vec<_> = view.replicas.iter().map(|r| r.role.as_str()).collect();
        assert_eq!(roles, ["follower", "leader", "quarantined", "standby"]);
        assert_eq!(view.replicas[2].why.as_deref(), Some("log.db is damaged"));
        assert_eq!(view.replicas[2].lag, None, "it applies nothing");
        assert_eq!(view.replicas[3].lag, Some(1));
    }

    #[test]
    fn ignores_leaders_without_a_quorum() {
        let mut alone = status(2, "leader", 5);
        alone.quorum_connected = false;
        let replica = Replica::new("h:1".to_owned(), None, Ok(alone));
        let view = View::judge(Membership::default(), vec![replica], Vec::new());
        assert!(!view.quorum && view.leader.is_none());
        assert_eq!(view.summary, "no quorum: 2 of 3 replicas are down");
    }

    #[test]
    fn serialises_documented_fields() {
        let json = serde_json::to_value(view([Some(("follower", 10)), Some(("leader", 12)), None]))
            .expect("json");
        assert_eq!(json["quorum"], true);
        assert_eq!(json["leader"], "r2");
        assert_eq!(json["replicas"][0]["name"], "r1");
        assert_eq!(json["replicas"][0]["lag"], 2);
        assert_eq!(json["replicas"][0]["ballot"], "1.7@r2");
        assert_eq!(json["replicas"][1]["role"], "leader");
        assert_eq!(json["replicas"][2]["role"], "unreachable");
        assert_eq!(json["replicas"][2]["suspected"], true);
        assert_eq!(json["replicas"][2]["applied"], serde_json::Value::Null);
        assert_eq!(json["gateways"][0]["connections"], 2);
    }

    #[test]
    fn suggests_naming_a_replica_when_membership_is_down() {
        let membership = Membership {
            error: Some("connection refused".to_owned()),
            ..Membership::default()
        };
        let view = View::judge(membership, Vec::new(), Vec::new());
        assert!(view.summary.contains("--replica"), "{}", view.summary);
    }

    #[test]
    fn reports_the_progress_of_bootstrapping() {
        let waiting_for = Some("1 more of 3 replicas to register".to_owned());
        let membership = Membership {
            reachable: true,
            waiting_for,
            ..Membership::default()
        };
        let view = View::judge(membership, Vec::new(), Vec::new());
        assert_eq!(
            view.summary,
            "bootstrapping: waiting for 1 more of 3 replicas to register"
        );
    }
}
