//! Do the logs of all nodes agree, does each message have the slot that clients were shown, and
//! does a majority have everything that was acknowledged?

use std::collections::{BTreeMap, HashMap};

use uuid::Uuid;

use crate::facts::{Facts, Message, Seen};
use crate::log::{LogRow, NodeLog};
use crate::violation::{Findings, Kind};

pub(crate) fn judge(facts: &mut Facts) {
    let mut findings = std::mem::take(&mut facts.findings);
    let logs = std::mem::take(&mut facts.logs);
    if logs.is_empty() {
        findings.add(Kind::Incomplete, || "no log was recorded".to_owned());
    } else {
        facts.figures.rows = logs.iter().map(|log| log.rows.len() as u64).sum();
        let merged = merge(&logs, &mut findings);
        let first = first_positions(&merged);
        facts.figures.located = locate(facts, &merged, &first, &mut findings);
        majority(facts, &logs, &mut findings);
    }
    facts.logs = logs;
    facts.findings = findings;
}

/// Merges the logs of all nodes. For each log, the first row that differs is a violation.
fn merge<'a>(logs: &'a [NodeLog], findings: &mut Findings) -> BTreeMap<u64, (u64, &'a LogRow)> {
    let mut merged: BTreeMap<u64, (u64, &LogRow)> = BTreeMap::new();
    for log in logs {
        let mut differs = false;
        for row in &log.rows {
            let (node, other) = merged.entry(row.slot).or_insert((log.node, row));
            if !differs && (&other.chain, &other.commands) != (&row.chain, &row.commands) {
                differs = true;
                findings.add(Kind::Diverged, || {
                    format!(
                        "the log of r{node} has {other:?}, but that of r{} has {row:?}",
                        log.node
                    )
                });
            }
        }
    }
    merged
}

/// The slot of the first occurrence of each command, which is the one that takes effect, and the
/// index within the slot.
type Positions = HashMap<(u64, Uuid), (u64, usize)>;

fn first_positions(merged: &BTreeMap<u64, (u64, &LogRow)>) -> Positions {
    let mut positions = Positions::new();
    for (slot, (_, row)) in merged {
        for (index, command) in row.commands.iter().enumerate() {
            let key = (command.author, command.cid);
            positions.entry(key).or_insert((*slot, index));
        }
    }
    positions
}

/// Compares the slots in acknowledgements with the logs. Returns the number of matches.
fn locate(
    facts: &Facts,
    merged: &BTreeMap<u64, (u64, &LogRow)>,
    first: &Positions,
    findings: &mut Findings,
) -> u64 {
    let from = merged.keys().next().copied().unwrap_or(u64::MAX);
    let up_to = merged.keys().next_back().copied().unwrap_or(0);
    let mut located = 0;
    let messages = facts.messages.iter().filter_map(|message| {
        let ack = message.ack?;
        Some((message.author, message.cid, ack.slot))
    });
    let changes = facts.changes.requested.iter().filter_map(|change| {
        let (_, slot) = change.done?;
        Some((change.author, change.cid, slot))
    });
    for (author, cid, acknowledged) in messages.chain(changes).filter(|(.., slot)| *slot >= from) {
        match first.get(&(author, cid)) {
            Some((slot, _)) if *slot == acknowledged => located += 1,
            Some((slot, _)) => findings.add(Kind::Reordered, || {
                format!(
                    "{cid} is acknowledged in slot {acknowledged}, but the log has it first \
                         in slot {slot}"
                )
            }),
            None => findings.add(Kind::Lost, || {
                format!(
                    "{cid} is acknowledged in slot {acknowledged}, but no log has it; the logs \
                     end at {up_to}"
                )
            }),
        }
    }
    for (room, rows) in &facts.rooms {
        let mut rows: Vec<&Seen> = rows.values().filter(|seen| seen.row.slot >= from).collect();
        rows.sort_unstable_by_key(|seen| seen.row.seq);
        check_order(*room, &rows, first, findings);
    }
    located
}

/// The messages of a room must be in the order of the log.
fn check_order(room: u64, rows: &[&Seen], first: &Positions, findings: &mut Findings) {
    let mut last: Option<(u64, (u64, usize))> = None;
    for seen in rows {
        let Some(message) = seen.row.message else {
            continue;
        };
        let Some(position) = first.get(&(seen.row.author, message.cid)).copied() else {
            findings.add(Kind::Phantom, || {
                format!(
                    "room {room} seq {}: {} of account {} is shown in slot {}, but no log has it",
                    seen.row.seq, message.cid, seen.row.author, seen.row.slot
                )
            });
            continue;
        };
        if let Some((seq, before)) = last.filter(|(_, before)| *before >= position) {
            findings.add(Kind::Reordered, || {
                format!(
                    "room {room}: seq {seq} is at {before:?} in the log, but seq {} at \
                     {position:?}",
                    seen.row.seq
                )
            });
        }
        if position.0 != seen.row.slot {
            findings.add(Kind::Reordered, || {
                format!(
                    "room {room} seq {}: shown in slot {}, but the log has it first in slot {}",
                    seen.row.seq, seen.row.slot, position.0
                )
            });
        }
        last = Some((seen.row.seq, position));
    }
}

/// More than half of the voters of the newest epoch must have everything that was acknowledged.
/// Compacted rows count, because their effects are in the state.
fn majority(facts: &Facts, logs: &[NodeLog], findings: &mut Findings) {
    let Some(newest) = logs.iter().max_by_key(|log| log.epoch) else {
        return;
    };
    let needed = newest.voters.len() / 2 + 1;
    let voters = logs.iter().filter(|log| newest.voters.contains(&log.node));
    let mut ends: Vec<u64> = voters.map(|log| log.decided).collect();
    ends.sort_unstable_by(|a, b| b.cmp(a));
    let held_up_to = ends.get(needed - 1).copied().unwrap_or(0);
    let beyond = |message: &&Message| message.ack.is_some_and(|ack| ack.slot > held_up_to);
    for message in facts.messages.iter().filter(beyond) {
        findings.add(Kind::WithoutQuorum, || {
            format!(
                "{} is acknowledged as {:?}, but {needed} of the voters {:?} have the log only \
                 up to {held_up_to}",
                message.cid, message.ack, newest.voters
            )
        });
    }
}
