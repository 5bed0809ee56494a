//! The problems and risks of the cluster as a whole. Pure.

use super::issues::Issue;
use super::view::{Replica, View};
use crate::servers::host_of;

/// What the other problems do not say yet.
pub(super) fn issues(view: &View) -> Vec<Issue> {
    let mut issues = Vec::new();
    if !view.writable {
        let remedy = match view.quorum {
            true => "see the problems of the disks and replicas".to_owned(),
            false => without_quorum(view),
        };
        issues.push(Issue::new("cannot-send", view.summary.clone(), remedy).severe(true));
    }
    let is_server_down = |replica: &Replica| {
        let mut servers = view.servers.iter();
        servers.any(|one| one.state == "down" && one.address == host_of(&replica.address))
    };
    let voters = view
        .replicas
        .iter()
        .filter(|one| view.voter_names.contains(&one.name));
    for voter in voters.filter(|one| !one.is_reachable() && !is_server_down(one)) {
        let remedy = match &voter.server {
            Some(server) => {
                format!("run `chatterbox logs` on {server} to see why it does not start")
            }
            None => "start it, or replace it: docs/runbooks/node-dead.md".to_owned(),
        };
        issues.push(Issue::new(
            voter.id("replica-down"),
            format!("{} does not respond", voter.label()),
            remedy,
        ));
    }
    if view.membership.error.is_some() && view.quorum {
        issues.push(Issue::new(
            "membership",
            "the membership service does not respond, so a failed voter is not replaced",
            "check its log, and start it. On a server, run `chatterbox logs membership`",
        ));
    }
    issues
}

pub(super) fn without_quorum(view: &View) -> String {
    let place = view
        .newest_server()
        .map(|(server, _)| format!(" on {server}"));
    format!(
        "start the servers or replicas that are down. If most of them are lost for good, or were rolled back, run \
         `chatterbox restore`{} (docs/operate/restore.md)",
        place.unwrap_or_default()
    )
}

/// A cluster that works, but that one failure would stop.
pub(super) fn single_point_of_failure(view: &View) -> Option<Issue> {
    let survives = view
        .survives
        .as_ref()
        .filter(|one| !one.any_server && view.up == view.voters)?;
    Some(Issue::new(
        "single-machine",
        format!(
            "one machine is a single point of failure: {}",
            survives.summary
        ),
        "use three servers: `chatterbox server token` prints the command that adds one \
         (docs/operate/high-availability.md)",
    ))
}
