//! Formats the status for the terminal.

use crate::terminal::{bytes, counted, duration, table};
use proto::health::GATEWAY_REPORT_MS_MAX;

use super::servers;
use super::survival::Survival;
use super::view::{Gateway, Replica, View};

pub fn text(view: &View) -> String {
    let mut text = view.summary.clone();
    if let Some(leader) = &view.leader {
        text.push_str(&format!(" · {leader} leads"));
    }
    if !view.cluster_id.is_empty() {
        let name = &view.cluster_name;
        text.push_str(&format!(
            "\ncluster {name} {} · epoch {}",
            view.cluster_id, view.epoch
        ));
        if !view.voter_names.is_empty() {
            text.push_str(&format!(" · voters {}", view.voter_names.join(" ")));
        }
    }
    // Otherwise a risk says it, or the cluster is a trial.
    let is_news = |found: &&Survival| {
        found.servers > 1
            && !view
                .risks
                .iter()
                .any(|risk| risk.message.ends_with(&found.summary))
    };
    if let Some(survives) = view.survives.as_ref().filter(is_news) {
        text.push_str(&format!("\n{}", survives.summary));
    }
    // One bug may fail at many slots, and its remedy is shown once.
    let problems = [&view.issues[..], &view.risks].concat();
    for issues in problems.chunk_by(|one, next| one.remedy == next.remedy) {
        let mut gap = "\n\n";
        for issue in issues {
            // The summary may contain it already.
            if !text.ends_with(&issue.message) {
                text.push_str(&format!("{gap}{}", issue.message));
                gap = "\n";
            }
        }
        text.push_str(&format!("\n  to do: {}", issues[0].remedy));
    }
    if !view.servers.is_empty() {
        let servers = servers::text(&view.servers, view.https.as_ref());
        text.push_str(&format!("\n\n{servers}"));
    }
    if !view.replicas.is_empty() {
        let mut head = vec![
            "NODE",
            "ROLE",
            "BALLOT",
            "DECIDED",
            "APPLIED",
            "LAG",
            "LOG",
            "STATE",
            "COMMIT",
            "UPTIME",
            "SUSPECTED",
            "ADDRESS",
        ];
        let mut rows: Vec<Vec<String>> = view.replicas.iter().map(row).collect();
        if view.replicas.iter().any(|replica| replica.zone.is_some()) {
            head.push("ZONE");
            for (row, replica) in rows.iter_mut().zip(&view.replicas) {
                row.push(replica.zone.clone().unwrap_or_else(|| "-".to_owned()));
            }
        }
        text.push_str("\n\n");
        text.push_str(&table(&head, &rows, &[3, 4, 5, 6, 7, 8, 9]));
    }
    for note in view.replicas.iter().filter_map(fetching) {
        text.push_str(&format!("\n\n{note}"));
    }
    if !view.gateways.is_empty() {
        let rows: Vec<Vec<String>> = view.gateways.iter().map(gateway).collect();
        text.push_str("\n\n");
        text.push_str(&table(
            &["GATEWAY", "STATE", "CONNECTIONS", "ADDRESS"],
            &rows,
            &[2],
        ));
    }
    if let Some(backups) = &view.backups {
        text.push_str(&format!("\n\n{}", backups.text(ops::clock::now_ms())));
    }
    let membership = &view.membership;
    if !membership.address.is_empty() {
        let message = match (&membership.error, &membership.waiting_for) {
            (Some(error), _) if view.quorum => format!("{error} (messaging works without it)"),
            (Some(error), _) => error.clone(),
            // The summary of a cluster that does not exist yet.
            (None, Some(message)) if view.summary.ends_with(message) => "waiting".to_owned(),
            (None, Some(message)) => format!("waiting for {message}"),
            (None, None) => "up".to_owned(),
        };
        // Errors contain the address already.
        let address = membership
            .error
            .is_none()
            .then_some(membership.address.as_str());
        let address = address
            .map(|address| format!(" {address}"))
            .unwrap_or_default();
        text.push_str(&format!("\n\nmembership{address}: {message}"));
    }
    if view
        .replicas
        .iter()
        .flat_map(|one| &one.status)
        .any(|status| status.is_quick_build)
    {
        text.push_str(
            "\nThis is the quick build, which is mostly unoptimised and meant for trials.",
        );
    }
    if !view.metrics.is_empty() {
        let metrics = view.metrics.iter();
        let metrics: Vec<String> = metrics.map(|(name, at)| format!("{name} {at}")).collect();
        text.push_str(&format!("\nmetrics: {}", metrics.join(" · ")));
    }
    text
}

fn gateway(gateway: &Gateway) -> Vec<String> {
    let state = match gateway.ready {
        _ if gateway.can_send == Some(false) => "cannot send",
        Some(true) => "ready",
        Some(false) => "not ready",
        None if gateway.last_heard_ms > Some(GATEWAY_REPORT_MS_MAX) => "silent",
        None => "alive",
    };
    let connections = gateway.connections.map(|count| count.to_string());
    vec![
        gateway.name.clone(),
        state.to_owned(),
        connections.unwrap_or_else(|| "-".to_owned()),
        gateway.address.clone(),
    ]
}

/// Files that a replica is still fetching, which is no problem.
fn fetching(replica: &Replica) -> Option<String> {
    let count = replica.missing_chunks.filter(|count| *count > 0)?;
    Some(format!(
        "{} is fetching {}",
        replica.label(),
        counted(count, "file chunk", "file chunks")
    ))
}

fn row(replica: &Replica) -> Vec<String> {
    let number = |value: Option<u64>| value.map_or_else(|| "-".to_owned(), |v| v.to_string());
    let size = |value: Option<u64>| value.map_or_else(|| "-".to_owned(), bytes);
    // Shows tenths of a millisecond, which matter for disks.
    let latency = replica.commit_latency_us.map_or_else(
        || "-".to_owned(),
        |us| format!("{}.{} ms", us / 1000, us % 1000 / 100),
    );
    vec![
        replica.name.clone(),
        match replica.disk_stalled_ms {
            0 => replica.role.clone(),
            _ => "stalled".to_owned(),
        },
        replica.short_ballot().unwrap_or_else(|| "-".to_owned()),
        number(replica.decided),
        number(replica.applied),
        number(replica.lag),
        size(replica.log_bytes),
        size(replica.state_bytes),
        latency,
        replica.uptime_ms.map_or_else(|| "-".to_owned(), duration),
        if replica.suspected { "yes" } else { "-" }.to_owned(),
        replica.address.clone(),
    ]
}

#[cfg(test)]
mod tests {
    use super::super::view::tests::view;
    use super::text;

    #[test]
    fn formats_a_table() {
        let view = view([Some(("follower", 1030)), Some(("leader", 1032)), None]);
        let expected = "\
2 of 3 replicas · none may fail · r2 leads
cluster local 6b1f · epoch 1 · voters r1 r2 r3

NODE  ROLE         BALLOT  DECIDED  APPLIED  LAG      LOG  STATE  COMMIT  UPTIME  SUSPECTED  ADDRESS
r1    follower     7.2        1030     1030    2  1.5 KiB    0 B  0.0 ms   1m 1s  -          127.0.0.1:1061
r2    leader       7.2        1032     1032    0  1.5 KiB    0 B  0.0 ms   1m 1s  -          127.0.0.1:1062
r3    unreachable  -             -        -    -        -      -       -       -  yes        127.0.0.1:1063

GATEWAY    STATE  CONNECTIONS  ADDRESS
gateway-1  ready            2  127.0.0.1:1050";
        assert_eq!(text(&view), expected);
    }

    #[test]
    fn shows_the_remedy_of_many_bugs_once() {
        let mut view = view([Some(("follower", 1030)), Some(("leader", 1032)), None]);
        view.issues = ["slot 1", "slot 2"].map(super::super::issues::bug).into();
        let shown = text(&view);
        let expected = "\n\nbug: slot 1\nbug: slot 2\n  to do: please report it";
        assert!(shown.contains(expected), "{shown}");
        assert_eq!(shown.matches("docs/runbooks/bug.md").count(), 1, "{shown}");
    }

    #[test]
    fn shows_reasons_and_remedies() {
        let mut view = view([Some(("follower", 1030)), Some(("leader", 1032)), None]);
        view.replicas[0].no_space = true;
        view.replicas[2].why = Some("log.db is damaged".to_owned());
        view.replicas[2].remedy = Some("start on an empty directory".to_owned());
        view.issues = super::super::half_broken::of_replicas(&view.replicas, &[1, 2, 3]);
        let shown = text(&view);
        for message in [
            "nearly full",
            "log.db is damaged",
            "to do: start on an empty",
        ] {
            assert!(shown.contains(message), "{message}: {shown}");
        }
    }
}
