//! Describes what a restore to an earlier point leaves out.

use archive::{Additions, slot_of_audit_entry};
use proto::v1::{AuditAction, AuditEntry};

use crate::archiving::list::audit_table;
use crate::archiving::recovery::replay::Replayed;
use crate::archiving::recovery::target::Point;

pub(super) fn describe(latest: &Replayed, point: Point) -> anyhow::Result<String> {
    let Additions {
        messages,
        files,
        audit_entries,
    } = latest.state.additions_after(point.slot)?;
    let mut text = format!(
        "Left out:\n  messages: {messages}\n  files: {files}\n  audit entries: {audit_entries}"
    );
    if let Some(problem) = &latest.problem {
        text.push_str(&format!(
            "\n  and everything after {}, which cannot be counted because {problem}",
            latest.point
        ));
    }
    let limit = audit_entries.try_into().unwrap_or(u32::MAX);
    let mut entries = latest.state.audit_up_to(u64::MAX, limit)?;
    entries.retain(|entry| slot_of_audit_entry(entry.id).0 > point.slot && is_change(entry));
    entries.reverse();
    if !entries.is_empty() {
        text.push_str(&format!(
            "\nThese audited changes came later. Repeat those that you still want:\n{}",
            audit_table(&entries)
        ));
    }
    Ok(text)
}

/// Sign-ins are most of the audit log, and leave nothing to repeat.
fn is_change(entry: &AuditEntry) -> bool {
    let action = entry.record.as_ref().map(proto::v1::AuditRecord::action);
    !matches!(
        action,
        Some(AuditAction::SignedIn | AuditAction::SignInFailed)
    )
}
