//! Do the reported unread counts match the messages (C5)?

use crate::changes::UnreadReport;
use crate::facts::{Facts, Seen};
use crate::violation::Kind;

pub(crate) fn judge(facts: &mut Facts) {
    let mut findings = std::mem::take(&mut facts.findings);
    let deletions = deletions(facts);
    let mut recomputed = 0;
    for report in &facts.changes.unread_reports {
        let Some(count) = count(facts, &deletions, report) else {
            continue;
        };
        recomputed += 1;
        let holds = if report.more {
            count >= report.unread
        } else {
            count == report.unread
        };
        if !holds {
            findings.add(Kind::Miscounted, || {
                format!(
                    "{} at {} us: room {} is reported with {} unread messages behind seq {} up \
                     to {}, but there are {count}",
                    facts.client(report.by),
                    report.at,
                    report.room,
                    report.unread,
                    report.read,
                    report.head
                )
            });
        }
    }
    facts.figures.recounted = recomputed;
    facts.findings = findings;
}

/// The `seq` of each deletion, by room and `seq` of the deleted message.
type Deletions = std::collections::HashMap<(u64, u64), u64>;

fn deletions(facts: &Facts) -> Deletions {
    let mut deletions = Deletions::new();
    for (&room, rows) in &facts.rooms {
        for seen in rows.values() {
            if let Some(change) = seen.row.change.filter(|change| change.deletes) {
                deletions.insert((room, change.of), seen.row.seq);
            }
        }
    }
    deletions
}

/// Counts the messages by others behind the read marker that were not deleted at the head. If the
/// report says that there may be more, counting stops at one more than reported. Returns `None` if
/// an event is unknown.
fn count(facts: &Facts, deletions: &Deletions, report: &UnreadReport) -> Option<u64> {
    let rows = facts.rooms.get(&report.room);
    let mut count = 0;
    for seq in report.read + 1..=report.head {
        if report.more && count > report.unread {
            break;
        }
        let Seen { row, .. } = rows?.get(&seq)?;
        let deleted = deletions
            .get(&(report.room, seq))
            .is_some_and(|by| *by <= report.head);
        let is_unread = row.message.is_some() && row.author != report.user && !deleted;
        count += u64::from(is_unread);
    }
    Some(count)
}
