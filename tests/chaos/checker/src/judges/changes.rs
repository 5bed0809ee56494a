//! Does each acknowledged edit or deletion appear in its room exactly once, and is each message
//! shown with its current text?

use std::collections::{BTreeMap, HashMap};

use crate::changes::{Change, DELETED, ShownText, Version};
use crate::event::ChangeRow;
use crate::facts::{Facts, Seen};
use crate::violation::{Findings, Kind};

pub(crate) fn judge(facts: &mut Facts) {
    let mut findings = std::mem::take(&mut facts.findings);
    let events = events(facts);
    let positions = positions(facts, &events, &mut findings);
    let mut done = 0;
    for (index, change) in facts.changes.requested.iter().enumerate() {
        done += u64::from(change.done.is_some());
        check_answer(change, positions.get(&index), &mut findings);
    }
    check_order(facts, &positions, &mut findings);
    check_texts(facts, &events, &mut findings);
    facts.figures.changed = done;
    facts.findings = findings;
}

/// The changes of each message in the order of the room, by room and `seq` of the message.
type Events<'a> = HashMap<(u64, u64), BTreeMap<u64, (&'a Seen, ChangeRow)>>;

fn events(facts: &Facts) -> Events<'_> {
    let mut events = Events::new();
    for (&room, rows) in &facts.rooms {
        for seen in rows.values() {
            if let Some(change) = seen.row.change {
                let of = events.entry((room, change.of)).or_default();
                of.insert(seen.row.seq, (seen, change));
            }
        }
    }
    events
}

/// The event of each requested change, by the index of the change. A second event for one change,
/// and an event without a request, are violations.
fn positions<'a>(
    facts: &Facts,
    events: &Events<'a>,
    findings: &mut Findings,
) -> HashMap<usize, &'a Seen> {
    let mut by_target: HashMap<(u64, u64), Vec<usize>> = HashMap::new();
    for (index, change) in facts.changes.requested.iter().enumerate() {
        let of = by_target.entry((change.room, change.of)).or_default();
        of.push(index);
    }
    let mut positions = HashMap::new();
    for (&(room, of), those) in events {
        let requested = by_target.get(&(room, of)).map_or(&[][..], Vec::as_slice);
        for (&seq, (seen, event)) in those {
            let text = facts.changes.shown_texts.get(&(room, of, seq));
            let is_it = |index: &&usize| {
                let change = facts.changes.requested.get(**index);
                change.is_some_and(|change| matches_event(change, seen, *event, text))
            };
            let Some(index) = requested.iter().find(is_it) else {
                // If a message was deleted before any client was shown an edit, the text of that
                // edit is unknown. Then only the slot in the acknowledgement identifies it.
                let is_seen = event.deletes || text.is_some();
                if facts.is_written(room) && (is_seen || requested.is_empty()) {
                    findings.add(Kind::Phantom, || {
                        format!(
                            "room {room} seq {seq}: account {} never requested {event:?}",
                            seen.row.author
                        )
                    });
                }
                continue;
            };
            if let Some(other) = positions.insert(*index, *seen) {
                findings.add(Kind::Duplicated, || {
                    format!(
                        "room {room}: one change of seq {of} is seq {seq} and seq {}",
                        other.row.seq
                    )
                });
            }
        }
    }
    positions
}

fn matches_event(change: &Change, seen: &Seen, event: ChangeRow, text: Option<&ShownText>) -> bool {
    if change.author != seen.row.author || change.body.is_none() != event.deletes {
        return false;
    }
    match (change.body, text) {
        (Some(sent_text), Some(shown_text)) => shown_text.body == sent_text,
        (Some(_), None) => change.done.is_some_and(|(_, slot)| slot == seen.row.slot),
        (None, _) => true,
    }
}

fn check_answer(change: &Change, position: Option<&&Seen>, findings: &mut Findings) {
    let (cid, room, of) = (change.cid, change.room, change.of);
    match (change.done, position) {
        (Some((at, slot)), None) => findings.add(Kind::Lost, || {
            format!(
                "{cid}, a change of seq {of} in room {room}, was acknowledged in slot {slot} at \
                 {at} us, but there is no such event"
            )
        }),
        (Some((_, slot)), Some(seen)) if seen.row.slot != slot => findings.add(Kind::Moved, || {
            format!(
                "{cid}, a change of seq {of} in room {room}, was acknowledged in slot {slot}, \
                 but shown as {:?}",
                seen.row
            )
        }),
        _ => {}
    }
    let Some(seen) = position else { return };
    if seen.at < change.sent_at {
        findings.add(Kind::Phantom, || {
            format!(
                "{cid}, a change of seq {of} in room {room}, was shown at {} us, but sent at {} \
                 us",
                seen.at, change.sent_at
            )
        });
    }
    if let Some(refused) = change.refused_at {
        findings.add(Kind::Phantom, || {
            format!(
                "{cid}, a change of seq {of} in room {room}, was refused for good at {refused} \
                 us, but is seq {}",
                seen.row.seq
            )
        });
    }
}

/// A client sends one change at a time, so its changes take effect in that order.
fn check_order(facts: &Facts, positions: &HashMap<usize, &Seen>, findings: &mut Findings) {
    let mut last: HashMap<u64, (u64, u64)> = HashMap::new();
    for (index, change) in facts.changes.requested.iter().enumerate() {
        // A change without an acknowledgement may take effect after the next one.
        let (Some(seen), Some(_)) = (positions.get(&index), change.done) else {
            continue;
        };
        let before = last.insert(change.author, (change.sent_at, seen.row.slot));
        if let Some((sent_at, slot)) =
            before.filter(|(sent_at, slot)| *sent_at <= change.sent_at && *slot > seen.row.slot)
        {
            findings.add(Kind::Reordered, || {
                format!(
                    "account {} sent the change in slot {slot} at {sent_at} us, and later {}, \
                     which is in slot {}",
                    change.author, change.cid, seen.row.slot
                )
            });
        }
    }
}

/// A message must be shown with a text that it had at that time.
fn check_texts(facts: &Facts, events: &Events<'_>, findings: &mut Findings) {
    for (&(room, seq, version), shown_text) in &facts.changes.shown_texts {
        let of = events.get(&(room, seq));
        if let Some(description) = impossible_version(version, of).filter(|_| facts.is_whole(room))
        {
            findings.add(Kind::Phantom, || {
                let client = facts.client(shown_text.by);
                format!(
                    "room {room} seq {seq}: shown to {client} at {} us {description}",
                    shown_text.at
                )
            });
        }
        let later = of.and_then(|of| {
            let mut later = of.range(version.saturating_add(1)..);
            later.find(|(change, _)| **change <= shown_text.head && version != DELETED)
        });
        if let Some((change, _)) = later {
            findings.add(Kind::WentBack, || {
                let client = facts.client(shown_text.by);
                format!(
                    "room {room} seq {seq}: a page with the head {} shows its version \
                     {version}, but seq {change} had changed it; that version was first shown \
                     to {client}",
                    shown_text.head
                )
            });
        }
    }
}

/// Why a message cannot have had this version.
fn impossible_version(
    version: Version,
    of: Option<&BTreeMap<u64, (&Seen, ChangeRow)>>,
) -> Option<&'static str> {
    let mut changes = of.into_iter().flat_map(BTreeMap::iter);
    match version {
        0 => None,
        DELETED => {
            let deleted = changes.any(|(_, (_, change))| change.deletes);
            (!deleted).then_some("as deleted, but it was never deleted")
        }
        _ => {
            let edited = changes.any(|(seq, (_, change))| *seq == version && !change.deletes);
            (!edited).then_some("with the text of an edit that does not exist")
        }
    }
}
