//! Edits, deletions and read markers of synthetic clients.

use super::{Chat, CommandId, Event, Row, digest};
use crate::event::ChangeRow;

impl Chat {
    pub(super) fn edit(&mut self, index: usize) {
        self.change(index, false);
    }

    pub(super) fn delete(&mut self, index: usize) {
        self.change(index, true);
    }

    fn change(&mut self, index: usize, deletes: bool) {
        let author = self.clients[index].user;
        let nth = self.random.below(self.clients[index].rooms.len());
        let room = self.clients[index].rooms[nth];
        let is_own = |row: &&Row| {
            row.author == author && row.message.is_some_and(|message| !message.deleted)
        };
        let own: Vec<u64> = self.rooms[room]
            .iter()
            .filter(is_own)
            .map(|row| row.seq)
            .collect();
        if own.is_empty() {
            return;
        }
        let of = own[self.random.below(own.len())];
        let (cid, at, number) = (self.cid(), self.tick(), room as u64 + 1);
        let body = (!deletes).then(|| digest(&format!("other text {cid}")));
        self.clients[index].write(
            at,
            Event::ChangeSent {
                cid,
                room: number,
                of,
                body,
            },
        );
        let slot = self.decide(vec![CommandId { author, cid }]);
        let seq = self.append(room, slot, author, None).seq;
        self.take_effect(room, seq, of, body);
        self.show(room);
        let at = self.tick();
        self.clients[index].write(
            at,
            Event::Done {
                cid,
                room: number,
                slot,
            },
        );
    }

    /// Applies an edit or deletion. From now on clients are shown the message as it is after event
    /// `seq`.
    fn take_effect(&mut self, room: usize, seq: u64, of: u64, body: Option<u64>) {
        let deletes = body.is_none();
        for row in &mut self.rooms[room] {
            if row.seq == seq {
                row.change = Some(ChangeRow { of, deletes, body });
            } else if let Some(message) = row.message.as_mut().filter(|_| row.seq == of) {
                message.body = body.unwrap_or_else(|| digest(""));
                message.edited = if deletes { 0 } else { seq };
                message.deleted = deletes;
            } else if let Some(change) = row.change.as_mut().filter(|change| change.of == of) {
                // A deletion removes the texts of all earlier edits as well.
                change.body = change.body.filter(|_| !deletes);
            }
        }
    }

    /// Moves the client's read marker to the last event that it was shown.
    pub(super) fn mark(&mut self, index: usize) {
        let room = self.clients[index].rooms[0];
        let (author, seq) = (self.clients[index].user, self.clients[index].seen(room));
        let (cid, at, room) = (self.cid(), self.tick(), room as u64 + 1);
        self.clients[index].write(at, Event::MarkerSent { cid, room, seq });
        let slot = self.decide(vec![CommandId { author, cid }]);
        let at = self.tick();
        let client = &mut self.clients[index];
        if client.is_connected() {
            client.write(at, Event::MarkerMoved { room, read: seq });
        }
        client.write(at, Event::Done { cid, room, slot });
        client.read.insert(room, seq);
    }
}
