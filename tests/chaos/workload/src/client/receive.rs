//! Records the frames that a client receives, and reacts to them.

use std::time::Duration;

use anyhow::Result;
use checker::{Event, Range};
use frames::{ClientFrame, ErrorCode, ServerFrame};
use rand::Rng as _;
use tokio::time::Instant;
use uuid::Uuid;

use super::{Client, seqs};
use crate::history;
use crate::limits::RETRY_MS;

impl Client {
    pub(super) async fn on_frame(&mut self, frame: ServerFrame) -> Result<()> {
        if let Some(connection) = &mut self.connection {
            connection.last_received = Instant::now();
        }
        match frame {
            ServerFrame::RoomEvent { room, event } => self.on_event(room.0, &event),
            ServerFrame::Gap { room, from, to } => {
                let (room, from, to) = (room.0, from.0, to.0);
                self.recorder.record(Event::Skipped { room, from, to })?;
                self.last.insert(room, to);
                self.queue_page(room, Range::After(from.saturating_sub(1)));
                Ok(())
            }
            ServerFrame::Live { room, .. } => {
                if let Some(connection) = &mut self.connection {
                    connection.live.insert(room.0);
                }
                Ok(())
            }
            ServerFrame::UserEvent {
                joined, left, read, ..
            } => {
                if let Some(marker) = read {
                    let (room, read) = (marker.room.0, marker.seq.0);
                    self.recorder.record(Event::MarkerMoved { room, read })?;
                }
                if let Some(joined) = joined {
                    let room = joined.id.0;
                    self.recorder.record(Event::Joined { room })?;
                    self.joined.insert(room);
                    self.last.remove(&room);
                }
                if let Some(room) = left {
                    let room = room.0;
                    self.recorder.record(Event::Left { room })?;
                    self.joined.remove(&room);
                    self.last.remove(&room);
                }
                Ok(())
            }
            ServerFrame::Lag { .. } => self.on_lag().await,
            ServerFrame::Cluster(cluster) => {
                let available = cluster.quorum;
                if self.quorum.replace(available) != Some(available) {
                    self.recorder.record(Event::Quorum { available })?;
                }
                Ok(())
            }
            ServerFrame::Bye { .. } => self.disconnect("bye"),
            ServerFrame::Hello { .. }
            | ServerFrame::Ready { .. }
            | ServerFrame::State { .. }
            | ServerFrame::Pong { .. } => Ok(()),
            answer => self.on_answer(answer),
        }
    }

    fn on_event(&mut self, room: u64, event: &frames::Event) -> Result<()> {
        let row = history::row(event);
        let live = self
            .connection
            .as_ref()
            .is_some_and(|connection| connection.live.contains(&room));
        self.recorder.record(Event::Shown { room, row, live })?;
        self.min_slot = self.min_slot.max(row.slot);
        if self.joined.contains(&room) {
            let last = self.last.entry(room).or_insert(0);
            *last = row.seq.max(*last);
        }
        Ok(())
    }

    /// Resumes from the last known events. The gateway replays the missing ones, or reports a gap.
    async fn on_lag(&mut self) -> Result<()> {
        self.recorder.record(Event::Lagged)?;
        let rooms = self.last.clone();
        let frame = ClientFrame::Resume {
            rooms: seqs(&rooms),
        };
        self.recorder.record(Event::Resumed { rooms })?;
        if let Some(connection) = &mut self.connection {
            connection.live.clear();
        }
        self.send(&frame).await
    }

    fn on_answer(&mut self, frame: ServerFrame) -> Result<()> {
        match frame {
            ServerFrame::Ack {
                cid,
                room,
                seq,
                msg_no,
                slot,
                dup,
                ..
            } => {
                let at = self.recorder.record(Event::Acked {
                    cid: cid.0,
                    room: room.0,
                    seq: seq.0,
                    msg_no: msg_no.0,
                    slot: slot.0,
                    dup,
                })?;
                self.min_slot = self.min_slot.max(slot.0);
                if self.outbox.take(cid.0).is_some() {
                    self.shared.counter.acked(at);
                    if !std::mem::replace(&mut self.is_served, true) {
                        self.shared.counter.served();
                    }
                    self.requests.remember_own(room.0, seq.0);
                }
                Ok(())
            }
            ServerFrame::Done {
                cid, room, slot, ..
            } => {
                self.pending_visit = self
                    .pending_visit
                    .filter(|(pending_visit, _)| *pending_visit != cid.0);
                self.requests.complete(cid.0);
                self.min_slot = self.min_slot.max(slot.0);
                self.recorder.record(Event::Done {
                    cid: cid.0,
                    room: room.0,
                    slot: slot.0,
                })?;
                Ok(())
            }
            ServerFrame::Err {
                reference: Some(cid),
                code,
                temporary,
                retry_ms,
                ..
            } => self.on_refusal(cid.0, code, temporary, retry_ms),
            ServerFrame::Err { code, message, .. } => {
                self.disconnect(&format!("{code:?}: {message}"))
            }
            _ => Ok(()),
        }
    }

    fn on_refusal(
        &mut self,
        cid: Uuid,
        code: ErrorCode,
        temporary: bool,
        retry_ms: Option<u32>,
    ) -> Result<()> {
        let word = serde_json::to_value(code)?;
        self.recorder.record(Event::Refused {
            cid,
            code: word.as_str().unwrap_or_default().to_owned(),
            temporary,
        })?;
        self.pending_visit = self
            .pending_visit
            .filter(|(pending_visit, _)| *pending_visit != cid);
        if !temporary {
            self.requests.complete(cid);
            if self.outbox.take(cid).is_some() {
                self.shared.counter.refused();
            }
            return Ok(());
        }
        let pause = self.random.random_range(RETRY_MS) + u64::from(retry_ms.unwrap_or(0));
        if let Some(pending) = self.outbox.find(cid) {
            pending.in_flight = None;
            pending.not_before = Instant::now() + Duration::from_millis(pause);
        }
        self.requests.refused(cid, Duration::from_millis(pause));
        Ok(())
    }
}
