//! Reads the history of one client from its first line to its last. The events that it was shown
//! must be contiguous (C3) and must never go back, and each answer must match its request.

mod changes;

use std::collections::{HashMap, VecDeque};

use uuid::Uuid;

use crate::event::{Event, Line, Range, Row};
use crate::facts::{Ack, Facts, Message, RoomRead};
use crate::limits::PAGE_REQUESTS_MAX;
use crate::violation::Kind;

#[derive(Debug)]
pub(crate) struct ClientHistory {
    /// Index into [`Facts::clients`].
    client: usize,
    user: u64,
    at: u64,
    /// Per room, the last `seq` that this connection has shown or skipped. Rooms without an entry
    /// are not open on the connection.
    position: HashMap<u64, u64>,
    /// Per room, the highest `seq` that the client has seen on any connection or page.
    highest_seen: HashMap<u64, u64>,
    page_requests: VecDeque<PageRequest>,
    /// Unanswered read markers: room and `seq`, by `cid`.
    pending_markers: HashMap<Uuid, (u64, u64)>,
    /// Per room, the highest read marker that was acknowledged.
    acknowledged_markers: HashMap<u64, u64>,
    /// Per room, the last read marker that a gateway has reported. The event stream may lag behind
    /// the acknowledgements.
    reported_markers: HashMap<u64, u64>,
    /// Per gateway and room, how far contiguous pages from the first event on have reached.
    read_progress: HashMap<(String, u64), ReadProgress>,
}

#[derive(Debug)]
struct PageRequest {
    number: u64,
    gateway: String,
    room: u64,
    range: Range,
    limit: u64,
    sent_at: u64,
    /// The highest `seq` that the client had seen when it sent the request.
    known: u64,
}

#[derive(Clone, Copy, Debug)]
struct ReadProgress {
    seq: u64,
    began_at: u64,
}

impl ClientHistory {
    pub(crate) fn new(client: usize) -> Self {
        Self {
            client,
            user: 0,
            at: 0,
            position: HashMap::new(),
            highest_seen: HashMap::new(),
            page_requests: VecDeque::new(),
            pending_markers: HashMap::new(),
            acknowledged_markers: HashMap::new(),
            reported_markers: HashMap::new(),
            read_progress: HashMap::new(),
        }
    }

    pub(crate) fn on_line(&mut self, facts: &mut Facts, Line(at, event): Line) {
        facts.figures.lines += 1;
        if at < self.at {
            let before = self.at;
            self.report(facts, Kind::Incomplete, || {
                format!(
                    "a line of {at} us follows one of {before} us: the clock is not \
                         monotonic"
                )
            });
        }
        self.at = at;
        match event {
            Event::Client { user, .. } => self.user = user,
            Event::Sent { .. }
            | Event::Resent { .. }
            | Event::Acked { .. }
            | Event::Refused { .. } => self.on_message_event(facts, event),
            Event::ChangeSent { .. }
            | Event::MarkerSent { .. }
            | Event::Done { .. }
            | Event::MarkerMoved { .. } => self.on_change_event(facts, event),
            Event::Connected {
                resume,
                heads,
                markers,
                ..
            } => {
                facts.figures.connections += 1;
                self.position.clear();
                for (&room, &head) in &heads {
                    let from = resume.get(&room).copied().unwrap_or(0);
                    self.position.insert(room, from);
                    self.check_not_behind(facts, room, head, "the head in `ready`");
                }
                for (room, marker) in markers {
                    let head = heads.get(&room).copied().unwrap_or(0);
                    self.on_marker(facts, room, head, marker);
                }
            }
            Event::Disconnected { .. } | Event::Lagged => self.position.clear(),
            Event::Resumed { rooms } => self.position = rooms.into_iter().collect(),
            Event::Joined { room } => {
                self.position.insert(room, 0);
            }
            Event::Left { room } => {
                self.position.remove(&room);
            }
            Event::Shown { room, row, .. } => self.on_shown(facts, room, &row),
            Event::Skipped { room, from, to } => self.on_skipped(facts, room, from, to),
            Event::PageRequested {
                request,
                gateway,
                room,
                range,
                limit,
            } => self.on_page_request(request, gateway, room, range, limit),
            Event::Page {
                request,
                head,
                rows,
            } => self.on_page(facts, request, head, &rows),
            Event::FullRead {
                gateway,
                room,
                head,
            } => self.on_full_read(facts, gateway, room, head),
            Event::Quorum { available: false } => facts.figures.no_quorum_reports += 1,
            Event::Quorum { available: true } => {}
            Event::Other => facts.figures.not_judged += 1,
        }
    }

    /// Called after the last line.
    pub(crate) fn end(&self, facts: &mut Facts) {
        if self.user == 0 {
            self.report(facts, Kind::Incomplete, || {
                "the first line, which names the client, is missing".to_owned()
            });
        }
    }

    fn report(&self, facts: &mut Facts, kind: Kind, description: impl FnOnce() -> String) {
        let (client, at) = (facts.client(self.client).to_owned(), self.at);
        facts
            .findings
            .add(kind, || format!("{client} at {at} us: {}", description()));
    }

    fn on_message_event(&mut self, facts: &mut Facts, event: Event) {
        match event {
            Event::Sent { cid, room, body } => {
                facts.figures.sent += 1;
                let index = facts.messages.len();
                if facts.by_cid.insert((self.user, cid), index).is_some() {
                    self.report(facts, Kind::Contradicted, || {
                        format!("{cid} was sent for the first time twice: the recorder is wrong")
                    });
                }
                facts.written.insert(room);
                facts.messages.push(Message {
                    author: self.user,
                    cid,
                    room,
                    body,
                    sent_at: self.at,
                    ack: None,
                    refused_at: None,
                });
            }
            Event::Resent { .. } => facts.figures.resent += 1,
            Event::Acked {
                cid,
                room,
                seq,
                msg_no,
                slot,
                dup,
            } => {
                facts.figures.dups += u64::from(dup);
                let at = self.at;
                let ack = Ack {
                    at,
                    seq,
                    msg_no,
                    slot,
                };
                self.on_ack(facts, cid, room, ack);
                self.remember(room, seq);
            }
            Event::Refused {
                cid,
                code,
                temporary,
            } => {
                facts.figures.no_quorum_reports += u64::from(code == "no_quorum");
                if !temporary {
                    self.pending_markers.remove(&cid);
                    self.on_refused_change(facts, cid, &code);
                }
                let message = facts.by_cid.get(&(self.user, cid)).copied();
                let message = message.and_then(|index| facts.messages.get_mut(index));
                let Some(message) = message.filter(|_| !temporary) else {
                    return;
                };
                message.refused_at.get_or_insert(self.at);
                if message.ack.is_some() {
                    self.report(facts, Kind::Contradicted, || {
                        format!("{cid} was acknowledged, then refused for good: {code}")
                    });
                }
            }
            _ => {}
        }
    }

    fn on_ack(&self, facts: &mut Facts, cid: Uuid, room: u64, ack: Ack) {
        let index = facts.by_cid.get(&(self.user, cid)).copied();
        let Some(message) = index.and_then(|index| facts.messages.get_mut(index)) else {
            self.report(facts, Kind::Phantom, || {
                format!("{cid} is acknowledged, but was never sent")
            });
            return;
        };
        let (first, refused, wanted) = (message.ack, message.refused_at, message.room);
        message.ack.get_or_insert(ack);
        if wanted != room {
            self.report(facts, Kind::Contradicted, || {
                format!("{cid} was sent to room {wanted}, but is acknowledged in room {room}")
            });
        }
        if let Some(refused) = refused {
            self.report(facts, Kind::Contradicted, || {
                format!("{cid} was refused for good at {refused} us, but is acknowledged")
            });
        }
        if let Some(first) = first
            && (first.seq, first.msg_no, first.slot) != (ack.seq, ack.msg_no, ack.slot)
        {
            self.report(facts, Kind::Duplicated, || {
                format!("{cid} is acknowledged as {first:?} and as {ack:?}")
            });
        }
    }

    fn remember(&mut self, room: u64, seq: u64) {
        let known = self.highest_seen.entry(room).or_insert(seq);
        *known = seq.max(*known);
    }

    /// Monotonic reads: a gateway must not be behind what the client has seen.
    fn check_not_behind(&mut self, facts: &mut Facts, room: u64, head: u64, what: &str) {
        let known = self.highest_seen.get(&room).copied().unwrap_or(0);
        if head < known {
            self.report(facts, Kind::WentBack, || {
                format!("room {room}: {what} is {head}, but the client had seen {known}")
            });
        }
    }

    fn on_shown(&mut self, facts: &mut Facts, room: u64, row: &Row) {
        facts.show(self.client, self.at, room, row, 0);
        self.remember(room, row.seq);
        // Events of a room that the client has just left may still arrive.
        let Some(last) = self.position.get(&room).copied() else {
            return;
        };
        if row.seq <= last {
            self.report(facts, Kind::Reordered, || {
                format!("room {room}: seq {} came after {last}", row.seq)
            });
        } else if row.seq > last + 1 {
            self.report(facts, Kind::Gap, || {
                format!("room {room}: seq {} came after {last}", row.seq)
            });
        }
        self.position.insert(room, last.max(row.seq));
    }

    fn on_skipped(&mut self, facts: &mut Facts, room: u64, from: u64, to: u64) {
        let Some(last) = self.position.get(&room).copied() else {
            return;
        };
        if from != last + 1 || to < from {
            self.report(facts, Kind::Gap, || {
                format!(
                    "room {room}: {from} to {to} are skipped, but the connection is at \
                         {last}"
                )
            });
        }
        self.position.insert(room, last.max(to));
    }

    fn on_page_request(
        &mut self,
        number: u64,
        gateway: String,
        room: u64,
        range: Range,
        limit: u64,
    ) {
        if self.page_requests.len() == PAGE_REQUESTS_MAX {
            self.page_requests.pop_front();
        }
        self.page_requests.push_back(PageRequest {
            number,
            gateway,
            room,
            range,
            limit,
            sent_at: self.at,
            known: self.highest_seen.get(&room).copied().unwrap_or(0),
        });
    }

    fn on_page(&mut self, facts: &mut Facts, number: u64, head: u64, rows: &[Row]) {
        facts.figures.pages += 1;
        let index = self
            .page_requests
            .iter()
            .position(|request| request.number == number);
        let Some(request) = index.and_then(|index| self.page_requests.remove(index)) else {
            self.report(facts, Kind::Incomplete, || {
                format!("a page answers request {number}, which was never sent")
            });
            return;
        };
        let room = request.room;
        for row in rows {
            facts.show(self.client, self.at, room, row, head);
            self.remember(room, row.seq);
        }
        if head < request.known {
            self.report(facts, Kind::WentBack, || {
                format!(
                    "room {room}: a page of {} has the head {head}, but the client had seen {} \
                     when it sent the request",
                    request.gateway, request.known
                )
            });
        }
        if let Some(description) = page_violation(&request, head, rows) {
            self.report(facts, Kind::Gap, || description);
        }
        self.remember(room, head);
        self.track_progress(request, rows);
    }

    /// Tracks how far contiguous pages from the first event on have reached.
    fn track_progress(&mut self, request: PageRequest, rows: &[Row]) {
        let Range::After(after) = request.range else {
            return;
        };
        let began = ReadProgress {
            seq: 0,
            began_at: request.sent_at,
        };
        let key = (request.gateway, request.room);
        let progress = self.read_progress.entry(key).or_insert(began);
        if after == 0 {
            *progress = began;
        }
        // Otherwise there is a gap between this page and the ones before.
        if after <= progress.seq {
            progress.seq = rows
                .last()
                .map_or(progress.seq, |row| row.seq.max(progress.seq));
        }
    }

    fn on_full_read(&mut self, facts: &mut Facts, gateway: String, room: u64, head: u64) {
        let progress = self.read_progress.get(&(gateway.clone(), room)).copied();
        let reached = progress.map_or(0, |progress| progress.seq);
        if reached < head {
            self.report(facts, Kind::Incomplete, || {
                format!("room {room} of {gateway} was read up to {reached}, and not up to {head}")
            });
        }
        facts.figures.full_reads += 1;
        facts.full_reads.push(RoomRead {
            gateway,
            room,
            head,
            began_at: progress.map_or(self.at, |progress| progress.began_at),
        });
    }
}

/// Why a page is not the contiguous range that was requested (C3).
fn page_violation(request: &PageRequest, head: u64, rows: &[Row]) -> Option<String> {
    let room = request.room;
    let (Some(first), Some(last)) = (rows.first(), rows.last()) else {
        let empty = match request.range {
            Range::After(after) => head <= after,
            Range::Before(before) => head == 0 || before <= 1,
        };
        return (!empty).then(|| {
            format!(
                "room {room}: an empty page {:?}, but the head of the room is {head}",
                request.range
            )
        });
    };
    if rows.len() as u64 > request.limit || last.seq > head {
        return Some(format!(
            "room {room}: {} events up to {} with the head {head}; the limit was {}",
            rows.len(),
            last.seq,
            request.limit
        ));
    }
    if let Some(pair) = rows.windows(2).find(|pair| pair[1].seq != pair[0].seq + 1) {
        return Some(format!(
            "room {room}: seq {} follows {} in a page",
            pair[1].seq, pair[0].seq
        ));
    }
    let matches_event = match request.range {
        Range::After(after) => first.seq == after + 1,
        Range::Before(before) => last.seq == before.saturating_sub(1).min(head),
    };
    (!matches_event).then(|| {
        format!(
            "room {room}: the page {:?} contains {} to {}, with the head {head}",
            request.range, first.seq, last.seq
        )
    })
}
