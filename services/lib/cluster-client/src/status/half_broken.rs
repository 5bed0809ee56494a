//! The issues of parts that respond, but do not do their job. Pure.

use std::collections::BTreeSet;

use proto::versions::require_supported;

use crate::terminal::{counted, duration};
use proto::v1::GatewayInfo;

use super::issues::Issue;
use super::machine::FREE_SPACE;
use super::view::{Gateway, Replica, name};

const NETWORK: &str = "check the network between them: docs/runbooks/network.md";

/// The replicas whose release is too old. They explain broken links better than the network does.
pub(super) fn of_releases(replicas: &[Replica]) -> Vec<Issue> {
    let issue = |replica: &Replica| {
        let error = require_supported(replica.status.as_ref()?.batch_version).err()?;
        let remedy = "follow \"Upgrade from an older release\" in docs/operate/upgrade.md";
        Some(
            Issue::new(
                replica.id("release"),
                format!("{}: {error}", replica.label()),
                remedy,
            )
            .severe(true),
        )
    };
    replicas.iter().filter_map(issue).collect()
}

/// None of these is severe: if users cannot send because of them, the cluster is not `writable`.
pub(super) fn of_replicas(replicas: &[Replica], voters: &[u64]) -> Vec<Issue> {
    let mut issues = Vec::new();
    for replica in replicas {
        let label = replica.label();
        let mut add = |kind: &str, message: String, remedy: &str| {
            issues.push(Issue::new(replica.id(kind), message, remedy))
        };
        if replica.disk_stalled_ms > 0 {
            let time = duration(replica.disk_stalled_ms);
            let message =
                format!("{label} counts as down: its disk has completed no write for {time}");
            add(
                "disk-stalled",
                message,
                "check the disk: docs/runbooks/disk-stalled.md",
            );
        }
        let mut peers = replicas
            .iter()
            .flat_map(|one| &one.status)
            .flat_map(|status| &status.peers);
        if !replica.is_reachable() && peers.any(|peer| peer.node == replica.node && peer.heard) {
            add(
                "replica-down",
                format!(
                    "{label} counts as down because it does not respond to this command, but other replicas hear it"
                ),
                "run the command again, or from another machine: docs/runbooks/network.md",
            );
        }
        if replica.stuck_ms > 0 {
            let time = duration(replica.stuck_ms);
            let message = format!(
                "{label} is behind the other replicas, and has received no entry for {time}"
            );
            add("stuck", message, NETWORK);
        }
        if replica.clock_ahead_ms != 0 {
            let time = duration(replica.clock_ahead_ms.unsigned_abs());
            let direction = if replica.clock_ahead_ms > 0 {
                "ahead of"
            } else {
                "behind"
            };
            add(
                "clock",
                format!("the clock of {label} is {time} {direction} the other replicas' clocks"),
                "check the time service (NTP) on each machine: docs/runbooks/clock.md",
            );
        }
        issues.extend(of_storage(replica));
    }
    let place = |node: u64| {
        let server = replicas
            .iter()
            .find(|one| one.node == node)
            .and_then(|one| one.server.clone());
        server.unwrap_or_else(|| name(node))
    };
    for (a, b) in broken_links(replicas, voters) {
        let (a, b) = match (place(a), place(b)) {
            (one, other) if one == other => (name(a), name(b)),
            places => places,
        };
        let message = format!("{a} and {b} are running, but cannot reach each other");
        issues.push(Issue::new(format!("link:{a}:{b}"), message, NETWORK));
    }
    issues
}

/// What a replica says about its own disk and data.
fn of_storage(replica: &Replica) -> Vec<Issue> {
    let (label, mut issues) = (replica.label(), Vec::new());
    let mut add = |kind: &str, message: String, remedy: &str| {
        issues.push(Issue::new(
            replica.id(kind),
            format!("{label}{message}"),
            remedy,
        ));
    };
    if let Some(why) = &replica.why {
        let remedy = replica
            .remedy
            .as_deref()
            .unwrap_or("wait, and check its log if this lasts");
        add(
            &replica.role,
            format!(" is {}: {why}", replica.role),
            remedy,
        );
    }
    if let Some(trouble) = &replica.trouble {
        add(
            "trouble",
            format!(": {trouble}"),
            match trouble.contains("docs/runbooks/") {
                true => "if this persists, follow that runbook",
                false => "if this persists, see docs/runbooks/bug.md",
            },
        );
    }
    if replica.no_space {
        add(
            "disk-full",
            ": its disk is nearly full, so it rejects new writes".to_owned(),
            FREE_SPACE,
        );
    }
    if replica.disk_slow && replica.disk_stalled_ms == 0 {
        let message =
            ": its disk is slow, which delays messages whenever the cluster needs its vote";
        add(
            "disk-slow",
            message.to_owned(),
            "check the disk (docs/runbooks/slow.md)",
        );
    }
    if replica.damaged_slots > 0 {
        let entries = counted(
            replica.damaged_slots,
            "undecided log entry is",
            "undecided log entries are",
        );
        let message = format!(
            ": {entries} corrupt on its disk; it cannot vote in elections until its log is repaired from other replicas"
        );
        add("damaged-log", message, "check the disk");
    }
    let chunks = |count: u64| counted(count, "file chunk is", "file chunks are");
    let missing = replica.missing_chunks.unwrap_or(0);
    if missing > 0 && replica.no_space_for_files {
        let remedy = "its disk has no space for them: free some space, or enlarge the volume";
        add(
            "missing-files",
            format!(": {} missing", chunks(missing)),
            remedy,
        );
    } else if missing > 0 && replica.doubtful_chunks > 0 {
        let remedy = "start the unreachable voter, which may have the only copy of some chunks (docs/runbooks/node-dead.md)";
        add(
            "missing-files",
            format!(": {} missing", chunks(missing)),
            remedy,
        );
    } else if let Some(status) = &replica.status
        && status.unavailable_chunks > status.lost_chunks
    {
        let count = chunks(status.unavailable_chunks - status.lost_chunks);
        let remedy = match status.shares_files {
            true => {
                "check the bucket and its credentials: the replica's log has the error (docs/operate/s3.md)"
            }
            false => "if the number does not fall, check its log",
        };
        add("missing-files", format!(": {count} missing"), remedy);
    }
    if replica.lost_chunks > 0 {
        let message = format!(": {} missing from all voters", chunks(replica.lost_chunks));
        add(
            "lost-files",
            message,
            "copy them from a backup (docs/runbooks/data-lost.md)",
        );
    }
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
        true => "check the slow disks: docs/runbooks/slow.md",
        false => "check its links to the replicas: docs/runbooks/network.md",
    };
    let mut issues = Vec::new();
    for gateway in gateways.iter().filter(|_| writable) {
        let name = &gateway.name;
        let problem = gateway.problem.as_deref().unwrap_or("it does not respond");
        let id = format!("gateway:{name}");
        if gateway.can_send == Some(false) {
            let message = format!("users of gateway {name} cannot send: {problem}");
            issues.push(Issue::new(id, message, remedy).severe(true));
        } else if gateway.ready == Some(false) {
            let message = format!("gateway {name} is not ready: {problem}");
            let is_last = gateways.iter().all(|other| other.ready == Some(false));
            issues.push(
                Issue::new(id, message, "see docs/runbooks/cannot-connect.md").severe(is_last),
            );
        }
        for tunnelled in &gateway.tunnelled {
            let server = replicas
                .iter()
                .find(|one| one.name == *tunnelled)
                .and_then(|one| one.server.as_ref());
            let replica = server.unwrap_or(tunnelled);
            let message = format!("gateway {name} reaches {replica} only through another replica");
            issues.push(Issue::new(
                format!("tunnel:{name}:{replica}"),
                message,
                NETWORK,
            ));
        }
    }
    issues
}

/// Not severe, because a load balancer no longer uses a gateway that has crashed.
pub(super) fn silent_gateway(gateway: &GatewayInfo) -> Issue {
    let (name, time) = (&gateway.name, duration(gateway.last_heard_ms));
    Issue::new(
        format!("gateway:{name}"),
        format!("gateway {name} has not reported for {time}: it has crashed or is cut off"),
        "check its process and its network: docs/runbooks/network.md",
    )
}

pub(super) fn unknown_backups(replica: &str, error: &anyhow::Error) -> Issue {
    Issue::new(
        "backups-unknown",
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
