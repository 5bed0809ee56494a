//! The changes and read markers of a client, and the answers to them.

use uuid::Uuid;

use super::ClientHistory;
use crate::changes::{Change, UnreadReport};
use crate::event::{Event, Marker};
use crate::facts::Facts;
use crate::violation::Kind;

impl ClientHistory {
    pub(super) fn on_change_event(&mut self, facts: &mut Facts, event: Event) {
        match event {
            Event::ChangeSent {
                cid,
                room,
                of,
                body,
            } => self.on_change(facts, (cid, room, of, body)),
            Event::MarkerSent { cid, room, seq } => {
                self.pending_markers.insert(cid, (room, seq));
            }
            Event::Done { cid, slot, .. } => self.on_done(facts, cid, slot),
            Event::MarkerMoved { room, read } => self.on_marker_moved(facts, room, read),
            _ => {}
        }
    }

    fn on_change(
        &mut self,
        facts: &mut Facts,
        (cid, room, of, body): (Uuid, u64, u64, Option<u64>),
    ) {
        let changes = &mut facts.changes;
        let index = changes.requested.len();
        let known = changes.by_cid.insert((self.user, cid), index);
        changes.requested.push(Change {
            author: self.user,
            cid,
            room,
            of,
            body,
            sent_at: self.at,
            done: None,
            refused_at: None,
        });
        if known.is_some() {
            self.report(facts, Kind::Contradicted, || {
                format!("{cid} was sent for the first time twice: the recorder is wrong")
            });
        }
    }

    fn change<'a>(&self, facts: &'a mut Facts, cid: Uuid) -> Option<&'a mut Change> {
        let index = facts.changes.by_cid.get(&(self.user, cid)).copied()?;
        facts.changes.requested.get_mut(index)
    }

    fn on_done(&mut self, facts: &mut Facts, cid: Uuid, slot: u64) {
        if let Some((room, seq)) = self.pending_markers.remove(&cid) {
            let read = self.acknowledged_markers.entry(room).or_default();
            *read = seq.max(*read);
        }
        let at = self.at;
        let Some(change) = self.change(facts, cid) else {
            return;
        };
        let (_, first) = *change.done.get_or_insert((at, slot));
        let refused = change.refused_at;
        if first != slot || refused.is_some() {
            self.report(facts, Kind::Contradicted, || {
                format!(
                    "{cid} is acknowledged in slot {slot}, but before in slot {first}; refused \
                     for good: {refused:?}"
                )
            });
        }
    }

    pub(super) fn on_refused_change(&self, facts: &mut Facts, cid: Uuid, code: &str) {
        let at = self.at;
        let Some(change) = self.change(facts, cid) else {
            return;
        };
        change.refused_at.get_or_insert(at);
        if change.done.is_some() {
            self.report(facts, Kind::Contradicted, || {
                format!("{cid} was acknowledged, then refused for good: {code}")
            });
        }
    }

    pub(super) fn on_marker(&mut self, facts: &mut Facts, room: u64, head: u64, marker: Marker) {
        let Marker { read, unread, more } = marker;
        if read > head {
            self.report(facts, Kind::Phantom, || {
                format!("room {room}: the read marker is {read}, but the head is {head}")
            });
        }
        facts.changes.unread_reports.push(UnreadReport {
            by: self.client,
            user: self.user,
            at: self.at,
            room,
            head,
            read,
            unread,
            more,
        });
        let answered = self.acknowledged_markers.get(&room).copied().unwrap_or(0);
        if read < answered {
            self.report(facts, Kind::WentBack, || {
                format!(
                    "room {room}: the read marker in `ready` is {read}, but {answered} was \
                         acknowledged"
                )
            });
        }
        self.on_marker_moved(facts, room, read);
    }

    /// Read markers only move forward.
    fn on_marker_moved(&mut self, facts: &mut Facts, room: u64, read: u64) {
        let before = self.reported_markers.insert(room, read).unwrap_or(0);
        if read < before {
            self.report(facts, Kind::WentBack, || {
                format!("room {room}: the read marker {read} is reported after {before}")
            });
        }
    }
}
