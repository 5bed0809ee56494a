//! The chat client without I/O: rooms, the last event seen in each, and the outbox.
//!
//! Input: frames, pages of history, user commands. Output: [`Step`]s. Must hold: each room's events
//! are shown in the order of `seq`, without gaps or repetitions, except for gaps that are reported;
//! one request is in flight, and it keeps its cid until it is answered.

use std::collections::{BTreeMap, VecDeque};

use frames::ids::{Cid, RoomId, Seq, Slot, UserSeq};
use frames::{ClientFrame, Cluster, Event, EventKind, Joined, RoomSeqs, ServerFrame};
use uuid::Uuid;

use super::room_name::find_room;

/// Waiting requests. A user types too slowly to reach this during an outage.
const OUTBOX_MAX: usize = 1000;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Step {
    Show(String),
    Send(ClientFrame),
    /// Load the missing events of these rooms, up to the given `seq`.
    Fetch(Vec<(RoomId, Seq)>),
    /// Notify the gateway that the client has caught up.
    Resume,
    /// Show the latest events of a room, up to this `seq`.
    History(RoomId, Seq),
    /// Send the first request again after this many milliseconds.
    RetryIn(u64),
    /// The gateway is stopping: reconnect after this many milliseconds.
    Reconnect(u64),
}

#[derive(Debug)]
struct Room {
    name: String,
    /// The last `seq` that was shown or skipped.
    last: Seq,
    /// Whether its initial history is complete. Events replayed after a reconnect count as new.
    live: bool,
}

#[derive(Debug)]
pub(super) struct Client {
    user_name: String,
    /// Name or id of the room to open first.
    initial_room: String,
    /// Whether the gateway has sent the user's rooms.
    knows_rooms: bool,
    user_seq: UserSeq,
    min_slot: Slot,
    rooms: BTreeMap<RoomId, Room>,
    current: Option<RoomId>,
    /// The room to open as soon as it is known.
    destination: Option<RoomId>,
    outbox: VecDeque<ClientFrame>,
    in_flight: bool,
    /// So that only changes are shown.
    health: Health,
    /// Why the first request waits, so that each reason is shown once.
    waiting: String,
    message_bytes_max: usize,
}

impl Client {
    pub(super) fn new(user_name: String, initial_room: String) -> Self {
        Self {
            user_name,
            initial_room,
            knows_rooms: false,
            user_seq: UserSeq(0),
            min_slot: Slot(0),
            rooms: BTreeMap::new(),
            current: None,
            destination: None,
            outbox: VecDeque::new(),
            in_flight: false,
            health: Health::Led,
            waiting: String::new(),
            message_bytes_max: 16 * 1024,
        }
    }

    pub(super) fn start(&mut self) -> ClientFrame {
        self.in_flight = false;
        ClientFrame::Start {
            user_seq: self.user_seq,
            min_slot: self.min_slot,
            rooms: self.seen(),
            focus: self.current,
            changes: false,
            changes_since: None,
            lazy: false,
        }
    }

    /// Sent after `lag`, once the missed events are loaded.
    pub(super) fn resume(&self) -> ClientFrame {
        ClientFrame::Resume { rooms: self.seen() }
    }

    fn seen(&self) -> RoomSeqs {
        let known = self.rooms.iter().filter(|(_, room)| room.last > Seq(0));
        RoomSeqs(known.map(|(id, room)| (*id, room.last)).collect())
    }

    /// Number of unanswered requests.
    pub(super) fn unsent(&self) -> usize {
        self.outbox.len()
    }

    /// Id and name of the open room.
    pub(super) fn current(&self) -> Option<(RoomId, &str)> {
        let id = self.current?;
        self.rooms.get(&id).map(|room| (id, room.name.as_str()))
    }

    /// Finds a room of the user by name or id.
    fn joined(&self, text: &str) -> Result<Option<RoomId>, String> {
        let found = find_room(text, &self.rooms, |(id, room)| (id.0, &room.name))?;
        Ok(found.map(|(id, _)| *id))
    }

    /// The last `seq` seen in a room.
    pub(super) fn last(&self, room: RoomId) -> Option<Seq> {
        self.rooms.get(&room).map(|room| room.last)
    }

    /// Whether the target room of a message is certain. It is not before the first `ready`, nor
    /// while another room is being opened.
    pub(super) fn is_settled(&self) -> bool {
        let moves = |frame: &ClientFrame| !matches!(frame, ClientFrame::Send { .. });
        self.knows_rooms && self.destination.is_none() && !self.outbox.iter().any(moves)
    }

    /// Sends a message to the open room.
    pub(super) fn send_message(&mut self, body: String) -> Vec<Step> {
        let Some(room) = self.current else {
            return vec![Step::Show(
                "You are not in a room; use /join ROOM".to_owned(),
            )];
        };
        if body.len() > self.message_bytes_max {
            let text = format!(
                "Message too long: the limit is {} bytes",
                self.message_bytes_max
            );
            return vec![Step::Show(text)];
        }
        self.request(|cid| ClientFrame::Send {
            cid,
            room,
            body,
            reply_to: None,
            also_in_room: false,
            traceparent: None,
            files: Vec::new(),
        })
    }

    /// Adds a request with a new cid to the outbox.
    pub(super) fn request(&mut self, make: impl FnOnce(Cid) -> ClientFrame) -> Vec<Step> {
        if self.outbox.len() >= OUTBOX_MAX {
            return vec![Step::Show(
                "Too many messages are waiting to be sent".to_owned(),
            )];
        }
        self.outbox.push_back(make(Cid(Uuid::now_v7())));
        self.push()
    }

    /// Sends the first request, if none is in flight.
    pub(super) fn push(&mut self) -> Vec<Step> {
        match self.outbox.front() {
            Some(front) if !self.in_flight => {
                self.in_flight = true;
                vec![Step::Send(front.clone())]
            }
            _ => Vec::new(),
        }
    }

    /// Opens a room.
    pub(super) fn open(&mut self, room: RoomId) -> Vec<Step> {
        self.destination = None;
        let Some(found) = self.rooms.get(&room) else {
            self.destination = Some(room);
            return Vec::new();
        };
        self.current = Some(room);
        let title = Step::Show(format!("— #{} —", found.name));
        // A room without its history shows it on arrival.
        if found.live {
            vec![title, Step::History(room, found.last)]
        } else {
            vec![title]
        }
    }

    /// Handles a frame.
    pub(super) fn on(&mut self, frame: ServerFrame) -> Vec<Step> {
        match frame {
            ServerFrame::Hello { max_message, .. } => {
                self.message_bytes_max = max_message as usize;
                Vec::new()
            }
            ServerFrame::Ready {
                user_seq, rooms, ..
            } => self.ready(user_seq, rooms),
            ServerFrame::RoomEvent { room, event } => self.event(room, event),
            ServerFrame::Gap { room, from, to } => self.gap(room, from, to),
            ServerFrame::Live { room, .. } => {
                if let Some(room) = self.rooms.get_mut(&room) {
                    room.live = true;
                }
                Vec::new()
            }
            ServerFrame::UserEvent {
                user_seq,
                joined,
                left,
                ..
            } => {
                self.user_seq = self.user_seq.max(user_seq);
                self.own(joined, left)
            }
            ServerFrame::Ack { cid, slot, .. } => {
                self.min_slot = self.min_slot.max(slot);
                self.answered(cid)
            }
            ServerFrame::Done {
                cid, room, slot, ..
            } => {
                self.min_slot = self.min_slot.max(slot);
                let leaving = matches!(self.outbox.front(), Some(ClientFrame::Leave { .. }));
                let mut steps = self.answered(cid);
                if !leaving {
                    steps.extend(self.open(room));
                }
                steps
            }
            ServerFrame::Err {
                reference,
                message,
                temporary,
                retry_ms,
                ..
            } => self.failed(reference, message, temporary, retry_ms),
            ServerFrame::Lag { rooms } => {
                vec![Step::Fetch(rooms.0.into_iter().collect()), Step::Resume]
            }
            ServerFrame::Cluster(Cluster {
                quorum, up, voters, ..
            }) => self.cluster(quorum, up, voters),
            ServerFrame::Bye { after_ms, .. } => vec![Step::Reconnect(after_ms.into())],
            _ => Vec::new(),
        }
    }

    /// Handles a page of loaded events.
    pub(super) fn page(&mut self, room: RoomId, events: Vec<Event>) -> Vec<Step> {
        events
            .into_iter()
            .flat_map(|event| self.event(room, event))
            .collect()
    }

    fn ready(&mut self, user_seq: UserSeq, joined: Vec<Joined>) -> Vec<Step> {
        self.user_seq = self.user_seq.max(user_seq);
        self.knows_rooms = true;
        self.rooms
            .retain(|id, _| joined.iter().any(|room| room.id == *id));
        for Joined { id, name, .. } in joined {
            self.rooms.entry(id).or_insert(Room {
                name,
                last: Seq(0),
                live: false,
            });
        }
        let mut steps = Vec::new();
        // The connection was lost after the response. If the room exists, it is listed now.
        if let Some(room) = self.destination.take()
            && self.rooms.contains_key(&room)
        {
            steps.extend(self.open(room));
        }
        if self
            .current
            .is_none_or(|room| !self.rooms.contains_key(&room))
        {
            let wanted = &self.initial_room;
            // Piped input must not go to a room other than the requested one.
            self.current = match self.joined(wanted) {
                Ok(None) if wanted == "general" => self.rooms.keys().next().copied(),
                Ok(found) => found,
                Err(error) => {
                    steps.push(Step::Show(format!("! {wanted}: {error}")));
                    None
                }
            };
            let name = &self.user_name;
            steps.push(Step::Show(match self.current() {
                Some((_, room)) => format!("— #{room} · you are {name} · /help —"),
                None => format!("— you are {name}, in no room yet · /rooms · /join ROOM —"),
            }));
        }
        steps.extend(self.push());
        steps
    }

    fn event(&mut self, id: RoomId, event: Event) -> Vec<Step> {
        let shown = self.current == Some(id);
        let Some(room) = self.rooms.get_mut(&id) else {
            return Vec::new();
        };
        if event.seq <= room.last {
            return Vec::new();
        }
        if event.seq > room.last.next() && room.last > Seq(0) {
            return vec![Step::Fetch(vec![(id, event.seq)])];
        }
        room.last = event.seq;
        self.min_slot = self.min_slot.max(event.slot);
        // Shows old events only in the open room, new messages of all rooms.
        match (shown, room.live) {
            (true, _) => format_event(&event).map(Step::Show).into_iter().collect(),
            (false, true) if matches!(event.kind, EventKind::Message { .. }) => {
                let text = format_event(&event).unwrap_or_default();
                vec![Step::Show(format!("#{} {text}", room.name))]
            }
            _ => Vec::new(),
        }
    }

    fn gap(&mut self, id: RoomId, from: Seq, to: Seq) -> Vec<Step> {
        let shown = self.current == Some(id);
        let Some(room) = self.rooms.get_mut(&id) else {
            return Vec::new();
        };
        room.last = room.last.max(to);
        if !shown {
            return Vec::new();
        }
        vec![Step::Show(format!(
            "… {} not shown …",
            cluster_client::terminal::counted(
                to.next().0.saturating_sub(from.0),
                "older event is",
                "older events are"
            )
        ))]
    }

    fn own(&mut self, joined: Option<Joined>, left: Option<RoomId>) -> Vec<Step> {
        let mut steps = Vec::new();
        if let Some(Joined { id, name, .. }) = joined {
            self.rooms.entry(id).or_insert(Room {
                name,
                last: Seq(0),
                live: false,
            });
            if self.destination == Some(id) || self.current.is_none() && self.rooms.len() == 1 {
                steps.extend(self.open(id));
            }
        }
        if let Some(room) = left.and_then(|left| self.rooms.remove(&left)) {
            steps.push(Step::Show(format!("— you left #{} —", room.name)));
            if self.current == left {
                self.current = None;
                let next = self
                    .joined("general")
                    .unwrap_or_default()
                    .or_else(|| self.rooms.keys().next().copied());
                steps.extend(next.map(|next| self.open(next)).unwrap_or_default());
            }
        }
        steps
    }

    fn answered(&mut self, cid: Cid) -> Vec<Step> {
        if self.outbox.front().and_then(cid_of) != Some(cid) {
            return Vec::new();
        }
        self.outbox.pop_front();
        self.in_flight = false;
        self.waiting.clear();
        self.push()
    }

    fn failed(
        &mut self,
        about: Option<Cid>,
        message: String,
        temporary: bool,
        retry_ms: Option<u32>,
    ) -> Vec<Step> {
        if about.is_none() || self.outbox.front().and_then(cid_of) != about {
            return vec![Step::Show(format!("! {message}"))];
        }
        if !temporary {
            self.outbox.pop_front();
            self.in_flight = false;
            let mut steps = vec![Step::Show(format!("! not sent: {message}"))];
            steps.extend(self.push());
            return steps;
        }
        self.in_flight = false;
        let mut steps = vec![Step::RetryIn(retry_ms.map_or(1000, u64::from))];
        if self.waiting != message {
            steps.push(Step::Show(format!("… waiting: {message}")));
            self.waiting = message;
        }
        steps
    }

    fn cluster(&mut self, quorum: bool, up: u32, voters: u32) -> Vec<Step> {
        let health = match quorum {
            true => Health::Led,
            false if up > voters / 2 => Health::Electing,
            false => Health::NoQuorum,
        };
        if self.health == health {
            return Vec::new();
        }
        self.health = health;
        let waiting = cluster_client::terminal::counted(
            self.outbox.len(),
            "unsent message",
            "unsent messages",
        );
        let verb = if up == 1 { "is" } else { "are" };
        let replicas = format!("{up} of {voters} replicas {verb} up");
        let text = match health {
            Health::Led => format!("— the cluster has a leader again: {replicas} —"),
            Health::Electing => "— the cluster has no leader; electing one —".to_owned(),
            Health::NoQuorum => format!("— no quorum: {replicas}; {waiting} —"),
        };
        vec![Step::Show(text)]
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Health {
    Led,
    /// A majority is up, so the election will succeed.
    Electing,
    NoQuorum,
}

fn cid_of(frame: &ClientFrame) -> Option<Cid> {
    match frame {
        ClientFrame::Send { cid, .. }
        | ClientFrame::Create { cid, .. }
        | ClientFrame::Join { cid, .. }
        | ClientFrame::Leave { cid, .. } => Some(*cid),
        _ => None,
    }
}

/// Formats an event. Removes control characters, so that other users cannot manipulate the
/// terminal.
pub(super) fn format_event(event: &Event) -> Option<String> {
    let clean = |text: &str| -> String {
        let keep = |c: char| {
            if c.is_control() && c != '\n' {
                '\u{fffd}'
            } else {
                c
            }
        };
        text.chars().map(keep).collect()
    };
    let name = clean(&event.author.name);
    match &event.kind {
        EventKind::Message { body, .. } => {
            Some(format!("{name}: {}", clean(body).replace('\n', "\n    ")))
        }
        EventKind::Created => Some(format!("— {name} created this room —")),
        EventKind::Joined => Some(format!("— {name} joined —")),
        EventKind::Left => Some(format!("— {name} left —")),
        _ => None,
    }
}

#[cfg(test)]
#[path = "room_tests.rs"]
mod tests;
