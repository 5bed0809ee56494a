//! The issues of parts that respond, but do not do their job. Pure.

use std::collections::BTreeSet;

use proto::versions::require_supported;

use crate::terminal::duration;
use proto::v1::GatewayInfo;

use super::issues::Issue;
use super::view::{Gateway, Replica, name};

const NETWORK: &str = "check the network between them: docs/runbooks/network.md";

fn warning(message: String, remedy: &str) -> Issue {
    Issue {
        message,
        remedy: remedy.to_owned(),
        severe: false,
    }
}

/// The replicas whose release is too old. They explain broken links better than the network does.
pub(super) fn of_releases(replicas: &[Replica]) -> Vec<Issue> {
    let issue = |replica: &Replica| {
        let error = require_supported(replica.status.as_ref()?.batch_version).err()?;
        Some(Issue {
            message: format!("{} at {}: {error}", replica.name, replica.address),
            remedy: "follow \"Upgrade from an older release\" in docs/operate/upgrade.md"
                .to_owned(),
            severe: true,
        })
    };
    replicas.iter().filter_map(issue).collect()
}

/// None of these is severe: if users cannot send because of them, the cluster is not `writable`.
pub(super) fn of_replicas(replicas: &[Replica], voters: &[u64]) -> Vec<Issue> {
    let mut issues = Vec::new();
    for replica in replicas {
        let label = format!("{} at {}", replica.name, replica.address);
        if replica.disk_stalled_ms > 0 {
            let time = duration(replica.disk_stalled_ms);
            issues.push(warning(
                format!("{label} counts as down: its disk has completed no write for {time}"),
                "check the disk: docs/runbooks/disk-stalled.md",
            ));
        }
        let mut peers = replicas
            .iter()
            .flat_map(|one| &one.status)
            .flat_map(|status| &status.peers);
        if !replica.is_reachable() && peers.any(|peer| peer.node == replica.node && peer.heard) {
            issues.push(warning(
                format!("{label} counts as down because it does not respond to this command, but other replicas hear it"),
                "run the command again, or from another machine: docs/runbooks/network.md",
            ));
        }
        if replica.stuck_ms > 0 {
            let time = duration(replica.stuck_ms);
            issues.push(warning(
                format!(
                    "{label} is behind the other replicas, and has received no entry for {time}"
                ),
                NETWORK,
            ));
        }
        if replica.clock_ahead_ms != 0 {
            let time = duration(replica.clock_ahead_ms.unsigned_abs());
            let direction = if replica.clock_ahead_ms > 0 {
                "ahead of"
            } else {
                "behind"
            };
            issues.push(warning(
                format!("the clock of {label} is {time} {direction} the other replicas' clocks"),
                "check the time service (NTP) on each machine: docs/runbooks/clock.md",
            ));
        }
    }
    let links = broken_links(replicas, voters).into_iter().map(|(a, b)| {
        let message = format!(
            "{} and {} are running, but cannot reach each other",
            name(a),
            name(b)
        );
        warning(message, NETWORK)
    });
    issues.extend(links);
    issues
}

/// The pairs of running voters that get no responses from each other, with the lower id first.
pub(super) fn broken_links(replicas: &[Replica], voters: &[u64]) -> BTreeSet<(u64, u64)> {
    let running = || {
        let voting = replicas
            .iter()
            .filter(|one| one.takes_part() && voters.contains(&one.node));
        voting
            .filter_map(|one| one.status.as_ref())
            .filter(|status| !status.peers.is_empty())
    };
    let mut links = BTreeSet::new();
    for status in running() {
        for peer in status.peers.iter().filter(|peer| peer.is_silent()) {
            if running().any(|other| other.node == peer.node) {
                links.insert((status.node.min(peer.node), status.node.max(peer.node)));
            }
        }
    }
    links
}

/// While the cluster is not `writable`, no gateway can send, and the summary says why.
pub(super) fn of_gateways(
    gateways: &[Gateway],
    replicas: &[Replica],
    writable: bool,
) -> Vec<Issue> {
    let remedy = match replicas.iter().any(|replica| replica.disk_slow) {
        true => "check the slow disks that are listed below: docs/runbooks/slow.md",
        false => "check its links to the replicas: docs/runbooks/network.md",
    };
    let mut issues = Vec::new();
    for gateway in gateways.iter().filter(|_| writable) {
        let name = &gateway.name;
        let problem = gateway.problem.as_deref().unwrap_or("it does not respond");
        if gateway.can_send == Some(false) {
            issues.push(Issue {
                message: format!("users of gateway {name} cannot send: {problem}"),
                remedy: remedy.to_owned(),
                severe: true,
            });
        } else if gateway.ready == Some(false) {
            issues.push(Issue {
                message: format!("gateway {name} is not ready: {problem}"),
                remedy: "docs/runbooks/cannot-connect.md".to_owned(),
                severe: gateways.iter().all(|other| other.ready == Some(false)),
            });
        }
        for replica in &gateway.tunnelled {
            let message = format!("gateway {name} reaches {replica} only through another replica");
            issues.push(warning(message, NETWORK));
        }
    }
    issues
}

/// Not severe, because a load balancer no longer uses a gateway that has crashed.
pub(super) fn silent_gateway(gateway: &GatewayInfo) -> Issue {
    let (name, time) = (&gateway.name, duration(gateway.last_heard_ms));
    warning(
        format!("gateway {name} has not reported for {time}: it has crashed or is cut off"),
        "check its process and its network: docs/runbooks/network.md",
    )
}

pub(super) fn unknown_backups(replica: &str, error: &anyhow::Error) -> Issue {
    warning(
        format!(
            "the state of backups and the archive is unknown, because {replica} cannot read it: {error:#}"
        ),
        "if this persists, check that replica's log and disk: docs/runbooks/slow.md",
    )
}

#[cfg(test)]
mod tests {
    use proto::v1::GetStatusResponse;

    use super::super::view::tests::status;
    use super::super::view::{Membership, View};
    use super::{Gateway, Replica};

    /// The verdict on three voters, led by r2, after `damage` to the status of r3.
    fn judged(damage: impl Fn(&mut GetStatusResponse), gateways: Vec<Gateway>) -> View {
        let replicas = (1..=3).map(|node| {
            let mut status = status(node, if node == 2 { "leader" } else { "follower" }, 5);
            if node == 3 {
                damage(&mut status);
            }
            Replica::new(format!("h:{node}"), None, Ok(status))
        });
        let mut view = View::judge(Membership::default(), replicas.collect(), gateways);
        view.conclude();
        view
    }

    #[test]
    fn names_each_half_broken_replica_and_fails_only_the_strict_check() {
        type Damage = fn(&mut GetStatusResponse);
        assert!(judged(|_| {}, Vec::new()).healthy);
        assert!(!judged(|r3| r3.disk_slow = true, Vec::new()).healthy);
        assert!(!judged(|r3| r3.unavailable_chunks = 1, Vec::new()).healthy);
        let cases: [(Damage, _, _); 4] = [
            (
                |r3| r3.disk_stalled_ms = 70_000,
                2,
                "r3 at h:3 counts as down: its disk has completed no write for 1m 10s",
            ),
            (
                |r3| r3.stuck_ms = 15_000,
                2,
                "has received no entry for 15s",
            ),
            (
                |r3| r3.clock_ahead_ms = -9000,
                3,
                "is 9s behind the other replicas' clocks",
            ),
            (
                |r3| (r3.peers[0].heard, r3.peers[0].silent_ms) = (false, 2000),
                3,
                "r1 and r3 are running, but cannot reach each other",
            ),
        ];
        for (damage, up, message) in cases {
            let view = judged(damage, Vec::new());
            assert_eq!(
                (view.up, view.is_well(), view.healthy),
                (up, true, false),
                "{message}"
            );
            assert!(
                view.issues[0].message.ends_with(message),
                "{:?}",
                view.issues
            );
        }
    }

    #[test]
    fn names_a_replica_that_only_this_command_cannot_reach() {
        let mut silent = Replica::new("h:3".to_owned(), None, Err(anyhow::anyhow!("timed out")));
        silent.node = 3;
        let replicas = [
            Replica::new("h:1".to_owned(), None, Ok(status(1, "leader", 5))),
            silent,
        ];
        let issues = super::of_replicas(&replicas, &[1, 2, 3]);
        assert_eq!(issues.len(), 1, "{issues:?}");
        assert!(issues[0].message.ends_with("but other replicas hear it"));
    }

    #[test]
    fn fails_if_the_users_of_a_gateway_cannot_send_or_no_gateway_is_ready() {
        let gateway = |ready, can_send| Gateway {
            ready: Some(ready),
            can_send,
            ..Gateway::default()
        };
        let (good, down) = (gateway(true, Some(true)), gateway(false, None));
        for (gateways, expected) in [
            (vec![good.clone()], (true, true)),
            (vec![good.clone(), down.clone()], (true, false)),
            (vec![good, gateway(true, Some(false))], (false, false)),
            (vec![down], (false, false)),
        ] {
            let view = judged(|_| {}, gateways);
            assert_eq!(
                (view.is_well(), view.healthy),
                expected,
                "{:?}",
                view.issues
            );
        }
    }

    #[test]
    fn a_replica_that_is_too_old_is_a_severe_issue() {
        let view = judged(|r3| r3.batch_version = 13, Vec::new());
        let [issue] = &view.issues[..] else {
            panic!("{:?}", view.issues);
        };
        assert!(issue.message.starts_with("r3 at "), "{issue:?}");
        assert!(issue.message.contains("older than 1.1.0"), "{issue:?}");
        assert!(!view.is_well());
    }
}
