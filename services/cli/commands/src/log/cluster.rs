//! How the log shows the commands for the cluster's own events, jobs and backups.

use cluster_client::backup::record;
use proto::v1::Notice;
use proto::v1::command::Body;
use proto::v1::notice::Kind as ClusterEvent;
use serde_json::{Value, json};

pub(super) fn describe(body: &Body) -> Option<(&'static str, Value)> {
    Some(match body {
        Body::PostNotice(c) => ("post_notice", cluster_event(c.notice.as_ref())),
        // The error of a result may name the address of a program or a mailbox.
        Body::RenewLease(c) => (
            "renew_lease",
            json!({"for_ms": c.for_ms, "progress": c.progress.len(), "results": c.results.len()}),
        ),
        Body::RecordBackup(c) => ("record_backup", record::to_json(c.kind.as_ref())),
        Body::ReportProblem(c) => (
            "report_problem",
            json!({"owner": c.owner, "id": c.id, "has_ended": c.has_ended}),
        ),
        _ => return None,
    })
}

/// A cluster event that a leader posts.
fn cluster_event(event: Option<&Notice>) -> Value {
    match event.and_then(|event| event.kind.as_ref()) {
        None => Value::Null,
        Some(ClusterEvent::Elected(event)) => json!({
            "elected": event.node,
            "ballot": format!("{}.{}@r{}", event.epoch, event.round, event.node),
            "previous": event.previous,
            "gap_ms": event.gap_ms,
        }),
        Some(ClusterEvent::Silent(event)) => json!({"silent": event.node, "for_ms": event.for_ms}),
        Some(ClusterEvent::Heard(event)) => {
            json!({"heard": event.node, "after_ms": event.after_ms})
        }
        Some(ClusterEvent::Voters(event)) => json!({"epoch": event.epoch, "voters": event.voters}),
        Some(ClusterEvent::Skipped(step)) => json!({
            "skipped": step.slot,
            "part": step.part().as_str_name(),
            "index": step.index,
            "attempt": step.attempt,
        }),
        Some(ClusterEvent::Finding(finding)) => json!({"finding": finding.fingerprint}),
        Some(ClusterEvent::Outage(outage)) => json!({"outage_ms": outage.duration_ms}),
    }
}

#[cfg(test)]
mod tests {
    use proto::v1::{ApplyStep, SharedFinding, apply_step};

    use super::*;

    #[test]
    fn describes_skipped_steps_and_shared_findings() {
        let shown = |kind: ClusterEvent| cluster_event(Some(&Notice { kind: Some(kind) }));
        let step = ApplyStep {
            slot: 1030,
            part: apply_step::Part::Command.into(),
            index: 2,
            attempt: 1,
        };
        assert_eq!(
            shown(ClusterEvent::Skipped(step)),
            json!({"skipped": 1030, "part": "PART_COMMAND", "index": 2, "attempt": 1})
        );
        let finding = ClusterEvent::Finding(SharedFinding { fingerprint: 7 });
        assert_eq!(shown(finding), json!({"finding": 7}));
    }
}
