//! The other requests of a client: edits, deletions and read markers. Only one change and one
//! marker are in flight at a time. Each is repeated with the same `cid` until there is an answer.

use std::collections::VecDeque;
use std::time::Duration;

use anyhow::Result;
use checker::{Event, digest};
use frames::ClientFrame;
use frames::ids::{Cid, RoomId, Seq};
use rand::Rng as _;
use tokio::time::Instant;
use uuid::Uuid;

use super::Client;
use crate::limits::{ANSWER_TIMEOUT, OWN_MESSAGES_MAX};

#[derive(Clone, Debug)]
struct Request {
    cid: Uuid,
    frame: ClientFrame,
    /// The event to record when the request is sent for the first time; `None` afterwards.
    first: Option<Event>,
    in_flight: Option<Instant>,
    not_before: Instant,
}

#[derive(Debug, Default)]
pub(super) struct Requests {
    change: Option<Request>,
    marker: Option<Request>,
    /// Own messages that were not deleted, by room and `seq`.
    own: VecDeque<(u64, u64)>,
}

impl Requests {
    fn all(&self) -> impl Iterator<Item = &Request> {
        self.change.iter().chain(&self.marker)
    }

    fn all_mut(&mut self) -> impl Iterator<Item = &mut Request> {
        self.change.iter_mut().chain(&mut self.marker)
    }

    /// Remembers an own message, and drops the oldest one if there are too many.
    pub(super) fn remember_own(&mut self, room: u64, seq: u64) {
        if self.own.len() == OWN_MESSAGES_MAX {
            self.own.pop_front();
        }
        self.own.push_back((room, seq));
    }

    /// The earliest time at which a request has to be sent, or is overdue.
    pub(super) fn due(&self) -> Option<Instant> {
        let due = |request: &Request| {
            let overdue_at = request.in_flight.map(|sent_at| sent_at + ANSWER_TIMEOUT);
            overdue_at.unwrap_or(request.not_before)
        };
        self.all().map(due).min()
    }

    /// When the requests in flight were sent.
    pub(super) fn in_flight(&self) -> impl Iterator<Item = Instant> {
        self.all().filter_map(|request| request.in_flight)
    }

    /// The request succeeded, or was refused for good.
    pub(super) fn complete(&mut self, cid: Uuid) {
        for request in [&mut self.change, &mut self.marker] {
            if request.as_ref().is_some_and(|request| request.cid == cid) {
                *request = None;
            }
        }
    }

    /// The request was refused temporarily.
    pub(super) fn refused(&mut self, cid: Uuid, pause: Duration) {
        for request in self.all_mut().filter(|request| request.cid == cid) {
            request.in_flight = None;
            request.not_before = Instant::now() + pause;
        }
    }

    /// After the connection is lost, all requests in flight have to be sent again.
    pub(super) fn disconnected(&mut self) {
        self.all_mut().for_each(|request| request.in_flight = None);
    }

    /// Drops all requests that were never sent.
    pub(super) fn forget_unsent(&mut self) {
        for request in [&mut self.change, &mut self.marker] {
            *request = request.take().filter(|request| request.first.is_none());
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.len() == 0
    }

    pub(super) fn len(&self) -> usize {
        self.all().count()
    }
}

impl Request {
    fn new(make: impl FnOnce(Uuid) -> (ClientFrame, Event)) -> Self {
        let cid = Uuid::now_v7();
        let (frame, first) = make(cid);
        Self {
            cid,
            frame,
            first: Some(first),
            in_flight: None,
            not_before: Instant::now(),
        }
    }
}

impl Client {
    /// Queues a request in place of a message, as often as the options demand. Returns whether it
    /// did.
    pub(super) fn queue_other_request(&mut self) -> bool {
        let options = &self.shared.options;
        let (change, mark) = (options.change_one_in, options.mark_one_in);
        if change > 0 && self.random.random_range(0..change) == 0 {
            self.queue_change()
        } else if mark > 0 && self.random.random_range(0..mark) == 0 {
            self.queue_marker()
        } else {
            false
        }
    }

    /// Edits one of the remembered messages, or deletes it in one of four cases.
    fn queue_change(&mut self) -> bool {
        if self.requests.change.is_some() || self.requests.own.is_empty() {
            return false;
        }
        let index = self.random.random_range(0..self.requests.own.len());
        let delete = self.random.random_range(0..4) == 0;
        let place = if delete {
            self.requests.own.remove(index)
        } else {
            self.requests.own.get(index).copied()
        };
        let Some((room, seq)) = place else {
            return false;
        };
        self.written += 1;
        // Every text is unique, as those of messages are.
        let seed = self.shared.options.seed;
        let body = format!("{}:{}:{seed} edited", self.number, self.written);
        self.requests.change = Some(Request::new(|id| {
            let (cid, of) = (Cid(id), Seq(seq));
            let changing = |body| Event::ChangeSent {
                cid: id,
                room,
                of: seq,
                body,
            };
            let room = RoomId(room);
            if delete {
                let frame = ClientFrame::Delete { cid, room, seq: of };
                (frame, changing(None))
            } else {
                let event = changing(Some(digest(&body)));
                let seq = of;
                let frame = ClientFrame::Edit {
                    cid,
                    room,
                    seq,
                    body,
                };
                (frame, event)
            }
        }));
        true
    }

    /// Marks one of the client's rooms as read up to the last event that it has.
    fn queue_marker(&mut self) -> bool {
        let room = self.home_rooms[self.random.random_range(0..self.home_rooms.len())];
        let last = self.last.get(&room).copied();
        let (Some(seq), None) = (last, &self.requests.marker) else {
            return false;
        };
        self.requests.marker = Some(Request::new(|cid| {
            let frame = ClientFrame::Read {
                cid: Cid(cid),
                room: RoomId(room),
                seq: Seq(seq),
                unread: false,
            };
            (frame, Event::MarkerSent { cid, room, seq })
        }));
        true
    }

    /// Sends all requests that are due.
    pub(super) async fn send_requests(&mut self, now: Instant) -> Result<()> {
        let mut frames = Vec::new();
        for request in self.requests.all_mut() {
            if request.in_flight.is_some() || request.not_before > now {
                continue;
            }
            request.in_flight = Some(now);
            let again = Event::Resent { cid: request.cid };
            let event = request.first.take().unwrap_or(again);
            self.recorder.record(event)?;
            frames.push(request.frame.clone());
        }
        for frame in &frames {
            self.send(frame).await?;
        }
        Ok(())
    }
}
