//! Waits until a server has applied its roster and serves users, and reports progress.

mod network;

use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::bail;
use cluster_client::local::kind::Kind;
use cluster_client::local::plan::scheme;
use cluster_client::local::roster;
use cluster_client::local::server_file::Local;
use cluster_client::local::state::{Process, State};
use cluster_client::servers::Leader;
use cluster_client::terminal::Output;
use cluster_client::{http, remote};
use proto::v1::get_status_response::Phase;
use proto::v1::{GetStatusResponse, PeerStatus};

use crate::logs;

const POLL_INTERVAL: Duration = Duration::from_millis(40);

/// A process that exits this often during the start will not recover.
const RESTARTS_MAX: u32 = 3;

const STILL_RUNNING: &str = "Other processes are still running: chatterbox status, chatterbox down";

/// Progress of the start, in this order.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Progress {
    Starting,
    /// Too many voters are quarantined for a quorum. It has a line for each of them.
    Quarantined(String),
    /// How many replicas have joined the cluster, and how many there are.
    Joined(usize, usize),
    /// The gateways are ready, but a replica is missing or could not vote.
    Usable,
    /// This replica leads, and all others follow it.
    Led(String),
    /// The same, all gateways are ready, and `status` counts every voter.
    Ready(String),
}

impl Progress {
    fn message(&self) -> Option<String> {
        match self {
            Self::Starting | Self::Quarantined(_) | Self::Usable | Self::Joined(0, _) => None,
            Self::Joined(some, all) => Some(format!(
                "  replicas that have joined the cluster: {some} of {all}"
            )),
            Self::Led(name) => Some(format!("  {name} leads; the gateway is not ready yet")),
            Self::Ready(name) => Some(format!("  {name} leads; the gateway is ready")),
        }
    }
}

/// How long a usable cluster waits for missing replicas. A replica that lost its disk never returns
/// and must not block the start.
const MISSING_REPLICA_TIMEOUT: Duration = Duration::from_secs(5);

/// Waits until the server is ready. An error names the process that is not, with the end of its log.
///
/// `needs_certificate`: a failed order is an error, instead of a problem in `status`.
pub(crate) async fn wait(
    data: &Path,
    within: Duration,
    needs_certificate: bool,
    output: &mut Output,
    mut is_supervisor_alive: impl FnMut() -> bool,
) -> anyhow::Result<()> {
    let deadline = Instant::now() + within;
    let mut last_message = None;
    let mut usable_since = None;
    let mut network = network::Check::new(needs_certificate, deadline);
    let restarts_before = State::require(data)?.processes;
    loop {
        let (local, state) = (Local::require(data)?, State::require(data)?);
        local.require_member()?;
        let (progress, missing) = match local.discards_data || !state.follows(&local) {
            true => (Progress::Starting, "supervisor".to_owned()),
            false if !Box::pin(network.is_ready(data, &local, &state, output)).await? => continue,
            false => check(&state, &local).await,
        };
        let message = progress.message();
        if message.is_some() && message != last_message {
            output.line(message.as_deref().unwrap_or_default())?;
            last_message = message;
        }
        // The chat must start even if its archiver cannot.
        let services = || {
            state
                .processes
                .iter()
                .filter(|one| one.kind != Kind::Archiver)
        };
        match progress {
            Progress::Quarantined(reasons) => bail!(
                "the cluster has no quorum, because too many replicas are quarantined:\n{reasons}\
                 {STILL_RUNNING}"
            ),
            // Adopted processes are ready before the supervisor has found them.
            Progress::Ready(_) if services().all(|one| one.pid.is_some()) => {
                return Ok(());
            }
            Progress::Usable
                if usable_since.get_or_insert_with(Instant::now).elapsed()
                    > MISSING_REPLICA_TIMEOUT =>
            {
                output.line(&format!(
                    "  continuing without {missing}; see chatterbox status"
                ))?;
                return Ok(());
            }
            _ => {}
        }
        if !is_supervisor_alive() {
            bail!(
                "the supervisor has exited:\n{}",
                logs::tail(data, "supervisor", 8)
            );
        }
        let failing = services().find(|process| {
            let before = restarts_before.iter().find(|one| one.name == process.name);
            process.restarts >= before.map_or(0, |one| one.restarts) + RESTARTS_MAX
        });
        if let Some(Process { name, restarts, .. }) = failing {
            let log = logs::tail(data, name, 8);
            bail!("{name} exited {restarts} times; the end of its log:\n{log}\n{STILL_RUNNING}");
        }
        if Instant::now() > deadline {
            let log = logs::tail(data, &missing, 8);
            bail!(
                "not ready within {} s: waiting for {missing}; the end of its log:\n{log}\n\
                 {STILL_RUNNING}",
                within.as_secs()
            );
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// For a server that was already running. It does not wait, because scripts repeat `up`.
pub(crate) async fn is_ready(state: &State, local: &Local) -> bool {
    matches!(
        check(state, local).await.0,
        Progress::Ready(_) | Progress::Usable
    ) && has_leader(state).await
}

/// A replica still names its last leader after the quorum is lost, so this asks that leader.
async fn has_leader(state: &State) -> bool {
    let addresses: Vec<String> = state
        .processes_of(Kind::Replica)
        .map(|one| one.address.clone())
        .collect();
    Leader::among(&addresses).await.is_some()
}

/// The progress, and the name of a process that it waits for.
async fn check(state: &State, local: &Local) -> (Progress, String) {
    let is_alone = !roster::has_grown(&local.roster);
    let (mut statuses, mut quarantined) = (Vec::new(), Vec::new());
    let mut missing = "membership".to_owned();
    let mut uncounted = None;
    let mut all = state.processes_of(Kind::Replica).count();
    for replica in state.processes_of(Kind::Replica) {
        match remote::status(&replica.address).await {
            Ok(status) if status.phase() == Phase::Member => {
                if is_alone && is_uncounted_voter(&status) {
                    uncounted = Some(replica.name.clone());
                }
                statuses.push(status);
            }
            // A new replica may need hours to copy the data, and `status` shows its progress.
            Ok(status) if status.phase() == Phase::Restoring && !is_alone => all -= 1,
            Ok(status) if status.phase() == Phase::Quarantined && is_alone => {
                missing.clone_from(&replica.name);
                quarantined.push((replica, status));
            }
            Ok(_) | Err(_) => missing.clone_from(&replica.name),
        }
    }
    let lost = quarantined
        .iter()
        .map(|(replica, status)| (status.node, replica.address.as_str()));
    // A replica that has not answered yet may know of other voters.
    if statuses.len() + quarantined.len() == all && lacks_quorum(&statuses, &Vec::from_iter(lost)) {
        let reasons = quarantined.iter().map(|(replica, status)| {
            format!(
                "  {}: {}\n    What to do: {}\n",
                replica.name, status.why, status.remedy
            )
        });
        return (Progress::Quarantined(reasons.collect()), missing);
    }
    if all == 0 && unready_gateway(state).await.is_none() {
        return (Progress::Ready("another server".to_owned()), missing);
    } else if statuses.is_empty() {
        return (Progress::Starting, missing);
    }
    let Some(leader) = leader(&statuses, all) else {
        let leads = statuses.iter().any(knows_leader);
        let is_missing = statuses.len() < all;
        if leads && is_missing && has_leader(state).await && unready_gateway(state).await.is_none()
        {
            return (Progress::Usable, missing);
        }
        return (Progress::Joined(statuses.len(), all), missing);
    };
    match (unready_gateway(state).await, uncounted) {
        (Some(gateway), _) => (Progress::Led(format!("r{leader}")), gateway),
        (None, Some(replica)) => (Progress::Usable, replica),
        (None, None) => (Progress::Ready(format!("r{leader}")), missing),
    }
}

/// Whether no member can reach a quorum without the quarantined replicas. Each of these has its node id, or
/// 0 if it is unknown, and its address.
fn lacks_quorum(members: &[GetStatusResponse], quarantined: &[(u64, &str)]) -> bool {
    let is_blocked = |member: &GetStatusResponse| {
        let is_lost = |voter: &&u64| {
            let peer = member.peers.iter().find(|peer| peer.node == **voter);
            quarantined.iter().any(|&(node, address)| {
                node == **voter || peer.is_some_and(|peer| peer.address == address)
            })
        };
        let lost = member.voters.iter().filter(is_lost).count();
        lost > 0 && lost * 2 >= member.voters.len()
    };
    !quarantined.is_empty() && members.iter().all(is_blocked)
}

/// A voter follows its leader before it is admitted and connected to all others. A standby is never admitted.
fn is_uncounted_voter(status: &GetStatusResponse) -> bool {
    status.voter && (!status.could_vote() || status.peers.iter().any(PeerStatus::is_silent))
}

/// The name of a gateway that is not ready.
async fn unready_gateway(state: &State) -> Option<String> {
    for gateway in state.processes_of(Kind::Gateway) {
        let url = format!("{}://{}", scheme(state.is_https()), gateway.address);
        if !http::is_ready(&url).await {
            return Some(gateway.name.clone());
        }
    }
    None
}

/// A leader without a quorum still names itself.
fn knows_leader(status: &GetStatusResponse) -> bool {
    status.leader != 0 && (status.leader != status.node || status.quorum_connected)
}

/// The leader, if all replicas of this server follow it.
fn leader(statuses: &[GetStatusResponse], all: usize) -> Option<u64> {
    let leader = statuses.first()?.leader;
    let agreed = statuses
        .iter()
        .all(|status| status.leader == leader && knows_leader(status));
    (agreed && statuses.len() == all).then_some(leader)
}

#[cfg(test)]
mod tests {
    use super::{GetStatusResponse, PeerStatus, Phase, is_uncounted_voter, lacks_quorum, leader};

    fn status(node: u64, leader: u64) -> GetStatusResponse {
        let role = if node == leader { "leader" } else { "follower" };
        GetStatusResponse {
            node,
            leader,
            role: role.to_owned(),
            quorum_connected: true,
            ..Default::default()
        }
    }

    #[test]
    fn waits_for_the_admission_of_voters_only() {
        for (voter, admitted, waits) in [
            (true, false, true),
            (true, true, false),
            (false, false, false),
        ] {
            let status = GetStatusResponse {
                phase: Phase::Member.into(),
                voter,
                admitted,
                ..status(1, 2)
            };
            assert_eq!(is_uncounted_voter(&status), waits, "{status:?}");
        }
    }

    #[test]
    fn requires_all_replicas_to_agree_on_the_leader() {
        assert_eq!(
            leader(&[status(1, 2), status(2, 2), status(3, 2)], 3),
            Some(2)
        );
        assert_eq!(
            leader(&[status(1, 2), status(2, 2)], 3),
            None,
            "one is not there"
        );
        assert_eq!(leader(&[status(1, 0), status(2, 2), status(3, 2)], 3), None);
        let mut alone = status(2, 2);
        alone.quorum_connected = false;
        assert_eq!(leader(&[status(1, 2), alone, status(3, 2)], 3), None);
    }

    #[test]
    fn gives_up_only_if_the_other_voters_are_no_majority() {
        let peer = |node| PeerStatus {
            node,
            address: format!("host:{node}"),
            ..PeerStatus::default()
        };
        let r1 = [GetStatusResponse {
            voters: vec![1, 2, 3],
            peers: vec![peer(2), peer(3)],
            ..status(1, 0)
        }];
        assert!(lacks_quorum(&[], &[(1, "host:1")]));
        assert!(lacks_quorum(&r1, &[(2, "moved:2"), (0, "host:3")]));
        assert!(!lacks_quorum(&r1, &[(2, "host:2")]));
        assert!(!lacks_quorum(&r1, &[(2, "host:2"), (1030, "standby:1")]));
    }
}
