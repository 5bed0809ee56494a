//! Violations that concern nodes, quorums and answers, and missing evidence.

use checker::{Event, Kind};
use uuid::Uuid;

use super::{ack_of, check, sample};
use crate::edit::{Acked, acked, event, find, find_any, insert_after, is, log_rows, rows};

/// C7, and the order of real time.
#[test]
fn detects_answers_without_quorum_or_out_of_order() {
    check(&[
        (Kind::WithoutQuorum, "acknowledged during an outage", |h| {
            let of = sample(h);
            let mut outage = h.outages[0].clone();
            let sent = |e: &Event| matches!(e, Event::Sent { cid, .. } if *cid == of.cid);
            let line = find(h, of.client, sent).expect("it was sent");
            (outage.from_us, outage.to_us) = (h.clients[of.client].1[line].0, of.at);
            h.outages.push(outage);
        }),
        (Kind::WithoutQuorum, "on one of three nodes", |h| {
            for log in h.logs.iter_mut().skip(1) {
                log.decided -= 20;
                log.rows.truncate(log.rows.len() - 20);
            }
        }),
        (Kind::WithoutQuorum, "on two of five nodes", |h| {
            h.logs.pop();
            for log in &mut h.logs {
                log.voters = vec![1, 2, 3, 4, 5];
            }
        }),
        (
            Kind::RealTime,
            "acknowledged earlier, but in a higher slot",
            |h| {
                // The messages are in two rooms, so their `seq` does not reveal the order.
                let all = acked(h);
                let later =
                    |a: &Acked| all.iter().find(|b| b.room != a.room && b.slot > a.slot + 5);
                let (early, late) = all
                    .iter()
                    .find_map(|a| Some((*a, *later(a)?)))
                    .expect("messages in two rooms");
                *ack_of(h, early).2 = late.slot + 1;
            },
        ),
        (Kind::RealTime, "shown earlier, but in a higher slot", |h| {
            // The message has no acknowledgement, so only the shown event has its slot.
            let of = acked(h)[2];
            h.clients[of.client].1.remove(of.line);
            rows(h, |_, row| {
                if is(row, of.cid) {
                    row.slot += 40;
                }
                true
            });
        }),
    ]);
}

#[test]
fn detects_diverged_nodes() {
    check(&[
        (Kind::Diverged, "different chains", |h| {
            h.logs[2].rows[50].chain.push('0');
        }),
        (Kind::Diverged, "different commands", |h| {
            let of = sample(h);
            log_rows(h, of.slot).next().expect("there").commands.clear();
        }),
        (Kind::Diverged, "different states", |h| {
            h.states[1].hash.push('0');
        }),
        (Kind::Diverged, "a damaged state", |h| {
            h.states[1].damage = Some("a damaged page".to_owned());
        }),
    ]);
}

#[test]
fn detects_contradictory_answers() {
    fn refusal(cid: Uuid) -> Event {
        let (code, temporary) = ("not_member".to_owned(), false);
        Event::Refused {
            cid,
            code,
            temporary,
        }
    }
    check(&[
        (Kind::Contradicted, "acknowledged, then refused", |h| {
            let of = sample(h);
            insert_after(h, of.client, of.line, refusal(of.cid));
        }),
        (Kind::Contradicted, "refused, then acknowledged", |h| {
            let of = sample(h);
            insert_after(h, of.client, of.line - 1, refusal(of.cid));
        }),
        (Kind::Contradicted, "acknowledged in another room", |h| {
            let of = sample(h);
            *ack_of(h, of).0 += 1;
        }),
        (Kind::Contradicted, "sent for the first time twice", |h| {
            let (client, line) = find_any(h, |e| matches!(e, Event::Sent { .. }));
            let again = event(h, client, line).clone();
            insert_after(h, client, line, again);
        }),
    ]);
}

#[test]
fn detects_missing_evidence() {
    check(&[
        (Kind::Incomplete, "no message was sent", |h| {
            h.clients.clear()
        }),
        (Kind::Incomplete, "no logs", |h| h.logs.clear()),
        (Kind::Incomplete, "no states", |h| h.states.clear()),
        (Kind::Incomplete, "no two states at one slot", |h| {
            for state in &mut h.states {
                state.slot += state.node;
            }
        }),
        (Kind::Incomplete, "a room without a complete read", |h| {
            for (_, lines) in &mut h.clients {
                lines.retain(|line| !matches!(line.1, Event::FullRead { room: 2, .. }));
            }
        }),
        (Kind::Incomplete, "a complete read without its pages", |h| {
            let client = h.clients.len() - 1;
            let line = find(h, client, |e| matches!(e, Event::Page { .. })).expect("a page");
            h.clients[client].1.remove(line);
        }),
        (Kind::Incomplete, "a page without a request", |h| {
            let client = h.clients.len() - 1;
            let line = find(h, client, |e| matches!(e, Event::PageRequested { .. })).expect(
                "a page \
                                                                                      request",
            );
            h.clients[client].1.remove(line);
        }),
        (Kind::Incomplete, "a clock that goes back", |h| {
            h.clients[0].1[5].0 += 1_000_000_000;
        }),
        (Kind::Incomplete, "the first line is missing", |h| {
            h.clients[0].1.remove(0);
        }),
    ]);
}
