//! Violations that concern edits, deletions, read markers and unread counts.

use checker::synthetic::History;
use checker::{Event, Kind, Line, Row, digest};

use super::check;
use crate::edit::{answered, edited_and_deleted, event, find_any, has_unread, insert_after, rows};

/// An acknowledged change: room, `seq` of the message, new text, and slot.
fn sample(h: &History) -> (u64, u64, Option<u64>, u64) {
    let (client, line) = answered(h);
    let Event::Done { cid, slot, .. } = h.clients[client].1[line].1 else {
        unreachable!("the line is of this kind");
    };
    let changing = |e: &Event| matches!(e, Event::ChangeSent { cid: of, .. } if *of == cid);
    let (client, line) = find_any(h, changing);
    match h.clients[client].1[line].1 {
        Event::ChangeSent { room, of, body, .. } => (room, of, body, slot),
        _ => unreachable!("the line is of this kind"),
    }
}

/// The first edit: room, `seq` of the message, and new text.
fn edit(h: &History) -> (u64, u64, u64) {
    let (client, line) = find_any(h, |e| matches!(e, Event::ChangeSent { body: Some(_), .. }));
    match h.clients[client].1[line].1 {
        Event::ChangeSent {
            room,
            of,
            body: Some(body),
            ..
        } => (room, of, body),
        _ => unreachable!("the line is of this kind"),
    }
}

/// Changes the rows that the last two clients have read.
fn at_the_end(h: &mut History, mut change: impl FnMut(&mut Row)) {
    for (_, lines) in h.clients.iter_mut().rev().take(2) {
        for Line(_, event) in lines {
            if let Event::Page { rows, .. } = event {
                rows.iter_mut().for_each(&mut change);
            }
        }
    }
}

#[test]
fn detects_lost_and_repeated_changes() {
    check(&[
        (
            Kind::Lost,
            "an acknowledged change that is never shown",
            |h| {
                let (room, of, ..) = sample(h);
                rows(h, |number, row| {
                    let is_it = number == room && row.change.is_some_and(|change| change.of == of);
                    if is_it {
                        row.change = None;
                    }
                    true
                });
            },
        ),
        (
            Kind::Lost,
            "an acknowledged change that is in no log",
            |h| {
                let (client, line) = answered(h);
                let Event::Done { cid, .. } = *event(h, client, line) else {
                    unreachable!("the line is of this kind");
                };
                let rows = h.logs.iter_mut().flat_map(|log| &mut log.rows);
                rows.for_each(|row| row.commands.retain(|command| command.cid != cid));
            },
        ),
        (Kind::Moved, "acknowledged with another slot", |h| {
            let (client, line) = answered(h);
            if let Event::Done { slot, .. } = event(h, client, line) {
                *slot += 1;
            }
        }),
        (Kind::Duplicated, "one change has two events", |h| {
            let (room, of, body) = edit(h);
            let author = std::cell::Cell::new(0);
            rows(h, |number, row| {
                if number == room
                    && row
                        .change
                        .is_some_and(|c| c.of == of && c.body == Some(body))
                {
                    author.set(row.author);
                }
                true
            });
            rows(h, |number, row| {
                let other = row.author == author.get() && number == room;
                if let Some(change) = row.change.as_mut().filter(|_| other) {
                    (change.of, change.body, change.deletes) = (of, Some(body), false);
                }
                true
            });
        }),
        (
            Kind::WithoutQuorum,
            "acknowledged while a majority was dead",
            |h| {
                let (client, line) = answered(h);
                let at = h.clients[client].1[line].0;
                (h.outages[0].from_us, h.outages[0].to_us) = (0, at);
            },
        ),
        (
            Kind::Contradicted,
            "acknowledged, then refused for good",
            |h| {
                let (client, line) = answered(h);
                let Event::Done { cid, .. } = *event(h, client, line) else {
                    unreachable!("the line is of this kind");
                };
                let (code, temporary) = ("forbidden".to_owned(), false);
                let refused = Event::Refused {
                    cid,
                    code,
                    temporary,
                };
                insert_after(h, client, line, refused);
            },
        ),
    ]);
}

#[test]
fn detects_texts_that_no_author_sent() {
    check(&[
        (Kind::Phantom, "an edit with a different text", |h| {
            let (_, _, body) = edit(h);
            rows(h, |_, row| {
                if let Some(message) = row.message.as_mut().filter(|m| m.body == body) {
                    message.body += 1;
                }
                if let Some(change) = row.change.as_mut().filter(|c| c.body == Some(body)) {
                    change.body = Some(body + 1);
                }
                true
            });
        }),
        (
            Kind::Phantom,
            "a message that was never deleted is shown as deleted",
            |h| {
                at_the_end(h, |row| {
                    if let Some(message) = &mut row.message {
                        (message.deleted, message.body) = (true, digest(""));
                    }
                });
            },
        ),
        (
            Kind::Phantom,
            "the text of an edit that does not exist",
            |h| {
                at_the_end(h, |row| {
                    if let Some(message) =
                        row.message.as_mut().filter(|message| message.edited == 0)
                    {
                        message.edited = row.seq + 1_000_000;
                    }
                });
            },
        ),
        (Kind::Phantom, "changed by another user", |h| {
            rows(h, |_, row| {
                if row.change.is_some() {
                    row.author = row.author % 4 + 1;
                }
                true
            });
        }),
        (Kind::Moved, "two texts for one edit", |h| {
            at_the_end(h, |row| {
                if let Some(message) = row.message.as_mut().filter(|message| message.edited != 0) {
                    message.body += 1;
                }
            });
        }),
        (Kind::WentBack, "an old text after an edit", |h| {
            let (_, _, body) = edit(h);
            at_the_end(h, |row| {
                if let Some(message) = row.message.as_mut().filter(|m| m.body == body) {
                    (message.body, message.edited) = (0, 0);
                }
            });
        }),
        (
            Kind::WentBack,
            "a deleted message has its text again",
            |h| {
                let (_, of) = edited_and_deleted(h);
                at_the_end(h, |row| {
                    if let Some(message) =
                        row.message.as_mut().filter(|m| m.deleted && row.seq == of)
                    {
                        message.deleted = false;
                    }
                });
            },
        ),
        (
            Kind::Reordered,
            "the later change takes effect first",
            |h| {
                let changing = |e: &Event| matches!(e, Event::ChangeSent { .. });
                let (client, first) = find_any(h, changing);
                let lines = &mut h.clients[client].1;
                let last = lines
                    .iter()
                    .rposition(|line| changing(&line.1))
                    .expect("two");
                let (earlier, later) = (lines[first].1.clone(), lines[last].1.clone());
                (lines[first].1, lines[last].1) = (later, earlier);
            },
        ),
    ]);
}

/// C5: read markers never move back, and unread counts follow from the messages.
#[test]
fn detects_wrong_markers_and_unread_counts() {
    check(&[
        (Kind::WentBack, "a read marker moves back", |h| {
            let marker_moved =
                |e: &Event| matches!(e, Event::MarkerMoved { read, .. } if *read > 0);
            let (client, line) = find_any(h, marker_moved);
            let mut again = event(h, client, line).clone();
            if let Event::MarkerMoved { read, .. } = &mut again {
                *read -= 1;
            }
            insert_after(h, client, line, again);
        }),
        (
            Kind::WentBack,
            "an acknowledged read marker is forgotten",
            |h| {
                for (_, lines) in &mut h.clients {
                    lines.retain(|line| !matches!(line.1, Event::MarkerMoved { .. }));
                    for Line(_, event) in lines {
                        if let Event::Connected { markers, .. } = event {
                            markers.values_mut().for_each(|marker| marker.read = 0);
                        }
                    }
                }
            },
        ),
        (Kind::Phantom, "a read marker beyond the head", |h| {
            let (client, line) = find_any(h, has_unread);
            if let Event::Connected { markers, heads, .. } = event(h, client, line) {
                for (room, marker) in markers {
                    marker.read = heads[room] + 1;
                }
            }
        }),
        (Kind::Miscounted, "one unread message too few", |h| {
            let (client, line) = find_any(h, has_unread);
            if let Event::Connected { markers, .. } = event(h, client, line) {
                for marker in markers.values_mut().filter(|marker| marker.unread > 0) {
                    (marker.unread, marker.more) = (marker.unread - 1, false);
                }
            }
        }),
        (
            Kind::Miscounted,
            "more unread messages than there are",
            |h| {
                let (client, line) = find_any(h, has_unread);
                if let Event::Connected { markers, .. } = event(h, client, line) {
                    for marker in markers.values_mut() {
                        (marker.unread, marker.more) = (marker.unread + 1, true);
                    }
                }
            },
        ),
    ]);
}
