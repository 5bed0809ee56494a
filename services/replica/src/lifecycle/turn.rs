//! Delays a voter's shutdown until the quorum can spare it.
//!
//! In Kubernetes, a node drain and a rolling update are not coordinated, and each may stop a voter. So a
//! voter that is told to stop announces that in its health service, and keeps running until enough other
//! voters are ready to form a majority. Only availability depends on this. Tests: below, and
//! tests/suite/health.rs.

use futures_util::future::join_all;
use paxos::ids::NodeId;
use paxos::quorum::Quorum;
use tokio::time::{sleep, timeout};
use tonic_health::pb::HealthCheckRequest;
use tonic_health::pb::health_check_response::ServingStatus;
use tonic_health::pb::health_client::HealthClient;

use crate::lifecycle::stage::{Member, Shared};
use crate::limits::{HEALTH_VOTERS_MIN, PEER_CONNECT_TIMEOUT_MIN, TURN_POLL_INTERVAL};
use crate::log_throttle::LogThrottle;
use crate::rpc::health::{READY, STAYING};

/// Another voter that answers.
#[derive(Clone, Copy, Debug)]
struct Voter {
    node: NodeId,
    is_ready: bool,
    /// The voter has received no signal to stop.
    is_staying: bool,
}

/// Returns when this replica can stop without breaking the quorum, or when waiting cannot help.
pub(super) async fn await_turn(shared: &Shared) {
    let mut log_throttle = LogThrottle::default();
    while let Ok(member) = shared.member() {
        let status = member.driver.status();
        let voters = status.configuration.voters.len();
        if !status.is_voter || voters < HEALTH_VOTERS_MIN {
            return;
        }
        // The pause comes first, so that two voters that are signalled together see each other's state.
        sleep(TURN_POLL_INTERVAL).await;
        let asked = status.peers.keys();
        let limit = |node| member.peers.timeout(node, PEER_CONNECT_TIMEOUT_MIN);
        let asked = asked.map(|node| timeout(limit(*node), ask(&member, *node)));
        let answers = join_all(asked).await;
        let others: Vec<Voter> = answers.into_iter().flatten().flatten().collect();
        if is_turn(status.node, voters, &others) {
            return;
        }
        if log_throttle.should_log() {
            tracing::warn!(
                "the quorum depends on this replica; waiting for another voter to become ready \
                 before stopping"
            );
        }
    }
}

/// Whether the voter `own` may stop. If two voters wait, the one with the lower id stops first. If
/// all voters that answer are waiting too, the whole cluster is being stopped, so each may stop.
fn is_turn(own: NodeId, voters: usize, others: &[Voter]) -> bool {
    let remains = |other: &&Voter| other.is_ready && (other.is_staying || other.node > own);
    others.iter().filter(remains).count() >= Quorum::new(voters).majority()
        || others.iter().all(|other| !other.is_staying)
}

async fn ask(member: &Member, node: NodeId) -> Option<Voter> {
    let mut client = HealthClient::new(member.connect(node).await.ok()?);
    let mut serves = [false; 2];
    for (service, serves) in [STAYING, READY].into_iter().zip(&mut serves) {
        let service = service.to_owned();
        let answer = client.check(HealthCheckRequest { service }).await.ok()?;
        *serves = answer.into_inner().status() == ServingStatus::Serving;
    }
    let [is_staying, is_ready] = serves;
    Some(Voter {
        node,
        is_ready,
        is_staying,
    })
}

#[cfg(test)]
mod tests {
    use super::{NodeId, Voter, is_turn};

    /// One letter per voter: `r` is ready, `s` starts, `w` waits for its turn, `-` does not answer, and
    /// `!` is the one that asks.
    fn may_stop(cluster: &str) -> bool {
        let letters = || (1..).map(NodeId).zip(cluster.chars());
        let (own, _) = letters()
            .find(|(_, letter)| *letter == '!')
            .expect("one asks");
        let answers = letters().filter(|(_, letter)| "rsw".contains(*letter));
        let voter = |(node, letter)| Voter {
            node,
            is_ready: letter != 's',
            is_staying: letter != 'w',
        };
        is_turn(own, cluster.len(), &answers.map(voter).collect::<Vec<_>>())
    }

    #[test]
    fn stops_only_while_a_majority_remains() {
        for (cluster, expected) in [
            ("!rr", true),
            ("!r-", false),
            ("!rs", false),
            ("!rrr-", true),
            ("!rr--", false),
            ("!rr-", false),
        ] {
            assert_eq!(may_stop(cluster), expected, "{cluster}");
        }
    }

    #[test]
    fn lets_one_of_two_go_first() {
        assert!(may_stop("!wr"));
        assert!(!may_stop("w!r"));
    }

    #[test]
    fn does_not_delay_the_stop_of_the_whole_cluster() {
        for cluster in ["ww!", "-w!", "--!"] {
            assert!(may_stop(cluster), "{cluster}");
        }
    }
}
