//! What is known after all histories were read: every sent message, and every event that any client
//! was shown. A million events take some hundred megabytes as text, but only some ten megabytes
//! here.

use std::collections::{HashMap, HashSet};

use uuid::Uuid;

use crate::changes::Changes;
use crate::client_history::ClientHistory;
use crate::event::{Line, Row};
use crate::folder::Outage;
use crate::health::{self, Coverage, Observations};
use crate::log::{NodeLog, NodeState};
use crate::report::{Figures, Report};
use crate::violation::{Findings, Kind};

/// A message that a client has sent.
#[derive(Debug)]
pub(crate) struct Message {
    pub(crate) author: u64,
    pub(crate) cid: Uuid,
    pub(crate) room: u64,
    /// The [`crate::digest`] of the text.
    pub(crate) body: u64,
    pub(crate) sent_at: u64,
    pub(crate) ack: Option<Ack>,
    /// The time at which it was refused for good.
    pub(crate) refused_at: Option<u64>,
}

/// The first acknowledgement of a message.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Ack {
    pub(crate) at: u64,
    pub(crate) seq: u64,
    pub(crate) msg_no: u64,
    pub(crate) slot: u64,
}

/// An event of a room, and when it was first shown.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Seen {
    pub(crate) row: Row,
    pub(crate) at: u64,
    /// The client, as an index into [`Facts::clients`].
    pub(crate) by: usize,
}

/// A complete read of a room from one gateway, after the run.
#[derive(Debug)]
pub(crate) struct RoomRead {
    pub(crate) gateway: String,
    pub(crate) room: u64,
    pub(crate) head: u64,
    /// The time of the first request. All messages acknowledged before it must be included.
    pub(crate) began_at: u64,
}

#[derive(Debug, Default)]
pub(crate) struct Facts {
    /// The names of the clients.
    pub(crate) clients: Vec<String>,
    /// All sent messages. The messages of one author and room are in the author's order.
    pub(crate) messages: Vec<Message>,
    /// Indices into `messages`, by author and `cid`.
    pub(crate) by_cid: HashMap<(u64, Uuid), usize>,
    /// The rooms to which recorded clients have sent messages.
    pub(crate) written: HashSet<u64>,
    /// All events that were shown, by room and `seq`.
    pub(crate) rooms: HashMap<u64, HashMap<u64, Seen>>,
    pub(crate) changes: Changes,
    pub(crate) full_reads: Vec<RoomRead>,
    pub(crate) logs: Vec<NodeLog>,
    pub(crate) states: Vec<NodeState>,
    pub(crate) outages: Vec<Outage>,
    pub(crate) health: Coverage,
    pub(crate) figures: Figures,
    pub(crate) findings: Findings,
}

impl Facts {
    pub(crate) fn client(&self, index: usize) -> &str {
        self.clients.get(index).map_or("?", String::as_str)
    }

    /// Whether a recorded client has sent messages to the room. Other rooms may contain messages of
    /// unrecorded users.
    pub(crate) fn is_written(&self, room: u64) -> bool {
        self.written.contains(&room)
    }

    /// Whether any client has read the room completely.
    pub(crate) fn is_whole(&self, room: u64) -> bool {
        self.full_reads.iter().any(|read| read.room == room)
    }

    /// Records that a client was shown a row, and compares it with what other clients were shown.
    /// `head` is that of the page with the row, or 0 for a live event.
    pub(crate) fn show(&mut self, by: usize, at: u64, room: u64, row: &Row, head: u64) {
        self.figures.shown += 1;
        if let Some(other) = self.changes.show(room, row, head, (by, at)) {
            let (client, first) = (self.client(by).to_owned(), self.client(other.by).to_owned());
            self.findings.add(Kind::Moved, || {
                format!(
                    "room {room} seq {}: {client} was shown {row:?} at {at} us, but {first} a \
                     different text of it at {} us",
                    row.seq, other.at
                )
            });
        }
        let rows = self.rooms.entry(room).or_default();
        let seen = rows.entry(row.seq).or_insert(Seen { row: *row, at, by });
        if seen.row.without_texts() != row.without_texts() {
            let (first, client) = (*seen, self.client(by).to_owned());
            let other = self.client(first.by).to_owned();
            self.findings.add(Kind::Moved, || {
                format!(
                    "room {room} seq {}: {client} was shown {row:?} at {at} us, but {other} was \
                     shown {:?} at {} us",
                    row.seq, first.row, first.at
                )
            });
        }
        // Clients are read one after the other, so a later one may have been shown the event
        // earlier.
        if let Some(seen) = self
            .rooms
            .get_mut(&room)
            .and_then(|rows| rows.get_mut(&row.seq))
            && at < seen.at
        {
            (seen.at, seen.by) = (at, by);
        }
    }
}

/// Collects the records of a run and judges them.
#[derive(Debug, Default)]
pub struct Checker {
    facts: Facts,
}

impl Checker {
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// Reads the history of one client. The lines must be in the order of its file.
    pub fn client(&mut self, name: &str, lines: impl IntoIterator<Item = Line>) {
        let mut client_history = self.begin(name);
        for line in lines {
            client_history.on_line(&mut self.facts, line);
        }
        client_history.end(&mut self.facts);
    }

    /// As [`Checker::client`], for a source that may fail.
    ///
    /// # Errors
    ///
    /// The first error of the source.
    pub fn try_client<E>(
        &mut self,
        name: &str,
        lines: impl IntoIterator<Item = Result<Line, E>>,
    ) -> Result<(), E> {
        let mut client_history = self.begin(name);
        for line in lines {
            client_history.on_line(&mut self.facts, line?);
        }
        client_history.end(&mut self.facts);
        Ok(())
    }

    fn begin(&mut self, name: &str) -> ClientHistory {
        self.facts.clients.push(name.to_owned());
        ClientHistory::new(self.facts.clients.len() - 1)
    }

    pub fn log(&mut self, log: NodeLog) {
        self.facts.logs.push(log);
    }

    pub fn state(&mut self, state: NodeState) {
        self.facts.states.push(state);
    }

    pub fn outage(&mut self, outage: Outage) {
        self.facts.outages.push(outage);
    }

    /// Judges the health signals, which need no other records.
    pub fn health(&mut self, observed: &Observations) {
        self.facts.health = health::judge(observed, &mut self.facts.findings);
    }

    /// Checks the claims that need no log and no state.
    pub(crate) fn finish_histories(mut self) -> Report {
        crate::judges::judge_histories(&mut self.facts);
        Report::new(self.facts)
    }

    /// Checks all claims.
    #[must_use]
    pub fn finish(mut self) -> Report {
        crate::judges::judge(&mut self.facts);
        Report::new(self.facts)
    }
}
