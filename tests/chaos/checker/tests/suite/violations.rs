//! Each kind of violation in several variants. The checker must report exactly that kind.

mod changes;
mod messages;
mod nodes;
mod order;

use checker::synthetic::History;
use checker::{Event, Kind, Line};
use uuid::Uuid;

use crate::correct;
use crate::edit::{Acked, acked, event, find, find_any};

type Case = (Kind, &'static str, fn(&mut History));

fn check(cases: &[Case]) {
    for (kind, name, tamper) in cases {
        let mut history = correct();
        tamper(&mut history);
        let report = history.check();
        assert!(
            report.found(*kind),
            "{name}: {kind} is not detected: {report}"
        );
        let described = report.violations.iter().any(|one| one.kind == *kind);
        assert!(described, "{name}: {kind} is counted, but not described");
    }
}

/// A message that all nodes still have in their logs.
fn sample(history: &History) -> Acked {
    let all = acked(history);
    all[all.len() * 3 / 4]
}

fn ack_of(history: &mut History, of: Acked) -> (&mut u64, &mut u64, &mut u64) {
    match event(history, of.client, of.line) {
        Event::Acked {
            room, seq, slot, ..
        } => (room, seq, slot),
        other => unreachable!("{other:?} is not an acknowledgement"),
    }
}

/// The [`checker::digest`] of a message's text.
fn body(history: &History, wanted: Uuid) -> u64 {
    let sent = |e: &Event| matches!(e, Event::Sent { cid, .. } if *cid == wanted);
    let (client, line) = find_any(history, sent);
    match history.clients[client].1[line].1 {
        Event::Sent { body, .. } => body,
        _ => unreachable!("the line is of this kind"),
    }
}

/// Two events of one room that follow each other on a connection, as indices of the client and the
/// first line.
fn shown_twice(history: &History) -> (usize, usize) {
    let shown = |line: &Line| match line.1 {
        Event::Shown { room, .. } => Some(room),
        _ => None,
    };
    let found = history
        .clients
        .iter()
        .enumerate()
        .find_map(|(client, (_, lines))| {
            let follows = |pair: &[Line]| {
                pair[0].0 == pair[1].0
                    && shown(&pair[0]).is_some()
                    && shown(&pair[0]) == shown(&pair[1])
            };
            Some((client, lines.windows(2).position(follows)?))
        });
    found.expect("a replay contains two events")
}

/// A page of the last client, which has read every room completely.
fn long_page(history: &History) -> (usize, usize) {
    let client = history.clients.len() - 1;
    let long = |e: &Event| matches!(e, Event::Page { rows, .. } if rows.len() > 5);
    (
        client,
        find(history, client, long).expect("a room has more than five events"),
    )
}

/// Otherwise every case below would be detected, whatever it changes.
#[test]
fn accepts_the_unmodified_history() {
    let report = correct().check();
    assert!(report.holds(), "{report}");
}
