//! A client: it sends messages and other requests, reads history, changes gateways and rooms, and
//! records everything for the checker.
//!
//! Each client is one task. It waits for a gateway only to open a connection and to write a frame,
//! both with a timeout. A separate task fetches pages of history. So the recorded times are those
//! at which frames and pages arrived.

mod pages;
mod receive;
mod requests;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result};
use checker::{Clock, Event, Marker, Range, Recorder, digest};
use frames::ids::{Cid, RoomId, Seq, Slot, UserSeq};
use frames::{ClientFrame, RoomSeqs, ServerFrame};
use rand::rngs::StdRng;
use rand::{Rng as _, SeedableRng as _};
use tokio::sync::watch;
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep_until, timeout};
use uuid::Uuid;
use wire::{Account, Socket};

use crate::figures::Counter;
use crate::history::Page;
use crate::limits::{
    ANSWER_TIMEOUT, BACKLOG_MAX, CONNECT_TIMEOUT, PING_INTERVAL, RECONNECT_MS, SILENCE_TIMEOUT,
    VISIT_TIMEOUT,
};
use crate::options::Options;
use crate::outbox::Outbox;
use crate::setup::encode;
use requests::Requests;

/// The state that all clients of a run share.
#[derive(Clone, Debug)]
pub(crate) struct Shared {
    pub(crate) options: Arc<Options>,
    pub(crate) rooms: Arc<Vec<u64>>,
    pub(crate) counter: Arc<Counter>,
    pub(crate) http: reqwest::Client,
    pub(crate) clock: Clock,
    /// `None` while the load is on. Then the time until which clients wait for outstanding answers.
    pub(crate) stop: watch::Receiver<Option<Instant>>,
}

type Seqs = BTreeMap<u64, u64>;

/// A page that is being fetched, and the number of its request.
type PageTask = (u64, JoinHandle<Result<Page>>);

#[derive(Debug)]
pub(crate) struct Client {
    shared: Shared,
    number: usize,
    account: Account,
    recorder: Recorder,
    random: StdRng,
    /// The rooms to which it sends messages.
    home_rooms: Vec<u64>,
    gateway: usize,
    connection: Option<Connection>,
    /// The last `seq` that it has of each room.
    last: BTreeMap<u64, u64>,
    /// The highest slot that it has seen. Later answers must not be older.
    min_slot: u64,
    joined: BTreeSet<u64>,
    outbox: Outbox,
    requests: Requests,
    quorum: Option<bool>,
    /// A join or leave without an answer, and the time at which the client gives it up.
    pending_visit: Option<(Uuid, Instant)>,
    pending_pages: VecDeque<(u64, Range)>,
    page_task: Option<PageTask>,
    page_requests: u64,
    written: u64,
    /// Whether one of its messages was acknowledged.
    is_served: bool,
    next_write: Instant,
    next_read: Instant,
    next_visit: Instant,
    next_reconnect: Instant,
}

#[derive(Debug)]
struct Connection {
    socket: Socket,
    /// Rooms whose replay is complete.
    live: BTreeSet<u64>,
    last_received: Instant,
    next_ping: Instant,
}

/// The state of a client at the end of the run.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ClientResult {
    /// The highest slot that it has seen.
    pub(crate) min_slot: u64,
    /// Messages and other requests without an answer.
    pub(crate) unknown: usize,
}

impl Client {
    pub(crate) fn new(
        shared: Shared,
        number: usize,
        account: Account,
        recorder: Recorder,
        home_rooms: Vec<u64>,
    ) -> Self {
        let now = Instant::now();
        let seed = shared.options.seed.wrapping_mul(1_000_003);
        let mut client = Self {
            number,
            account,
            recorder,
            random: StdRng::seed_from_u64(seed.wrapping_add(number as u64)),
            home_rooms,
            gateway: number % shared.options.gateways.len(),
            connection: None,
            last: BTreeMap::new(),
            min_slot: 0,
            joined: BTreeSet::new(),
            outbox: Outbox::default(),
            requests: Requests::default(),
            quorum: None,
            pending_visit: None,
            pending_pages: VecDeque::new(),
            page_task: None,
            page_requests: 0,
            written: 0,
            is_served: false,
            next_write: now,
            next_read: now,
            next_visit: now,
            next_reconnect: now,
            shared,
        };
        let options = Arc::clone(&client.shared.options);
        client.next_write = now + client.jitter(options.pace());
        client.next_read = now + client.jitter(options.read_every);
        client.next_visit = now + client.jitter(options.visit_every);
        client.next_reconnect = now + client.jitter(options.reconnect_every);
        client
    }

    /// A random duration between half and one and a half times `time`.
    fn jitter(&mut self, time: Duration) -> Duration {
        time.mul_f64(self.random.random_range(0.5..1.5))
    }

    /// Runs until the load has ended and everything sent has an answer, or until the time for that
    /// is over.
    ///
    /// # Errors
    ///
    /// If the history cannot be written. The run is void then.
    pub(crate) async fn run(mut self) -> Result<ClientResult> {
        loop {
            let stop = *self.shared.stop.borrow();
            if let Some(until) = stop {
                self.outbox.forget_unsent();
                self.requests.forget_unsent();
                let waits = self.outbox.len() > 0 || !self.requests.is_empty();
                if (!waits && self.page_task.is_none()) || Instant::now() >= until {
                    break;
                }
            }
            if self.connection.is_none() {
                self.connect().await?;
            }
            self.act(stop.is_some()).await?;
            self.wait().await?;
        }
        self.disconnect("the run has ended")?;
        self.recorder.flush()?;
        Ok(ClientResult {
            min_slot: self.min_slot,
            unknown: self.outbox.len() + self.requests.len(),
        })
    }

    /// Waits for a frame, a page, or the next action.
    async fn wait(&mut self) -> Result<()> {
        let wake = self.wake();
        let mut stop = self.shared.stop.clone();
        let stopping = stop.borrow().is_some();
        let incoming = {
            let socket = async {
                match &mut self.connection {
                    Some(connection) => connection.socket.next().await,
                    None => std::future::pending().await,
                }
            };
            let page = async {
                match &mut self.page_task {
                    Some((request, task)) => (*request, task.await),
                    None => std::future::pending().await,
                }
            };
            tokio::select! {
                biased;
                frame = socket => Some(Incoming::Frame(frame)),
                (request, page) = page => Some(Incoming::Page(request, page.map_err(Into::into).flatten())),
                _ = stop.changed(), if !stopping => None,
                () = sleep_until(wake) => None,
            }
        };
        match incoming {
            None => Ok(()),
            Some(Incoming::Page(request, page)) => {
                self.page_task = None;
                self.on_page(request, page)
            }
            Some(Incoming::Frame(Ok(text))) => {
                // A frame that is not part of the protocol ends the run, because nothing after it
                // could be judged.
                let frame: ServerFrame = serde_json::from_str(&text)
                    .with_context(|| format!("a gateway sent {text}"))?;
                self.on_frame(frame).await
            }
            Some(Incoming::Frame(Err(error))) => self.disconnect(&format!("{error:#}")),
        }
    }

    fn wake(&mut self) -> Instant {
        let mut wake = Instant::now() + PING_INTERVAL;
        if self.shared.stop.borrow().is_none() {
            wake = wake.min(self.next_write).min(self.next_reconnect);
        }
        for (_, front) in self.outbox.fronts() {
            let due = front
                .in_flight
                .map_or(front.not_before, |sent_at| sent_at + ANSWER_TIMEOUT);
            wake = wake.min(due);
        }
        wake = wake.min(self.requests.due().unwrap_or(wake));
        match &self.connection {
            Some(connection) => wake
                .min(connection.next_ping)
                .min(connection.last_received + SILENCE_TIMEOUT),
            // The next connection attempt is due at once.
            None => wake.min(Instant::now() + Duration::from_millis(RECONNECT_MS.start)),
        }
    }

    /// Does everything that is due.
    async fn act(&mut self, stopping: bool) -> Result<()> {
        let now = Instant::now();
        if !stopping {
            self.write_messages(now);
            if now >= self.next_reconnect {
                let every = self.shared.options.reconnect_every;
                self.next_reconnect = now + self.jitter(every);
                self.disconnect("another gateway")?;
            }
            if now >= self.next_read {
                let every = self.shared.options.read_every;
                self.next_read = now + self.jitter(every);
                self.queue_random_page();
            }
            self.request_next_page()?;
        }
        let Some(connection) = &self.connection else {
            return Ok(());
        };
        if now >= connection.last_received + SILENCE_TIMEOUT {
            return self.disconnect("silence");
        }
        let overdue = |sent_at: Instant| now >= sent_at + ANSWER_TIMEOUT;
        let mut fronts = self.outbox.fronts();
        let late = fronts.any(|(_, front)| front.in_flight.is_some_and(overdue));
        drop(fronts);
        if late || self.requests.in_flight().any(overdue) {
            return self.disconnect("no answer");
        }
        self.send_due(now, stopping).await
    }

    async fn send_due(&mut self, now: Instant, stopping: bool) -> Result<()> {
        self.send_messages(now).await?;
        self.send_requests(now).await?;
        if !stopping && now >= self.next_visit {
            let every = self.shared.options.visit_every;
            self.next_visit = now + self.jitter(every);
            self.visit(now).await?;
        }
        if let Some(connection) = &mut self.connection
            && now >= connection.next_ping
        {
            connection.next_ping = now + PING_INTERVAL;
            self.send(&ClientFrame::Ping { n: 1 }).await?;
        }
        Ok(())
    }

    /// Writes a frame. If that fails, the client disconnects.
    async fn send(&mut self, frame: &ClientFrame) -> Result<()> {
        let message = encode(frame)?;
        if let Some(connection) = &mut self.connection
            && let Err(error) = connection.socket.write(message).await
        {
            self.disconnect(&format!("{error:#}"))?;
        }
        Ok(())
    }

    fn write_messages(&mut self, now: Instant) {
        let pace = self.shared.options.pace();
        let earliest = now.checked_sub(BACKLOG_MAX).unwrap_or(now);
        self.next_write = self.next_write.max(earliest);
        while self.next_write <= now {
            let pause = self.jitter(pace);
            self.next_write += pause;
            if self.queue_other_request() {
                continue;
            }
            let stray = self.shared.options.stray_one_in;
            let stray = stray > 0 && self.random.random_range(0..stray) == 0;
            let among = if stray {
                &self.shared.rooms[..]
            } else {
                &self.home_rooms
            };
            let room = among[self.random.random_range(0..among.len())];
            self.written += 1;
            // Every text is unique, so a duplicate is detected even if all its numbers are new.
            let mut body = format!(
                "{}:{}:{}",
                self.number, self.written, self.shared.options.seed
            );
            let missing = self.shared.options.body_bytes.saturating_sub(body.len());
            body.extend(std::iter::repeat_n('.', missing));
            self.outbox.push(room, body);
        }
    }

    /// Sends the first message of each room, unless it is in flight.
    async fn send_messages(&mut self, now: Instant) -> Result<()> {
        let mut frames = Vec::new();
        for (room, front) in self.outbox.fronts() {
            if front.in_flight.is_some() || front.not_before > now {
                continue;
            }
            front.in_flight = Some(now);
            let cid = front.cid;
            if !front.sent {
                let body = digest(&front.body);
                self.recorder.record(Event::Sent { cid, room, body })?;
                front.sent = true;
                self.shared.counter.sent();
            } else {
                self.recorder.record(Event::Resent { cid })?;
            }
            frames.push(ClientFrame::Send {
                cid: Cid(cid),
                room: RoomId(room),
                body: front.body.clone(),
                reply_to: None,
                also_in_room: false,
                traceparent: None,
                files: Vec::new(),
            });
        }
        for frame in &frames {
            self.send(frame).await?;
        }
        Ok(())
    }

    /// Leaves the visited room, or joins a random one for a visit.
    async fn visit(&mut self, now: Instant) -> Result<()> {
        if self.pending_visit.is_some_and(|(_, until)| now < until) {
            return Ok(());
        }
        let cid = Uuid::now_v7();
        let visited = self
            .shared
            .rooms
            .iter()
            .find(|room| self.joined.contains(room) && !self.home_rooms.contains(room));
        let frame = if let Some(room) = visited.copied() {
            let (cid, room) = (Cid(cid), RoomId(room));
            ClientFrame::Leave { cid, room }
        } else {
            let index = self.random.random_range(0..self.shared.rooms.len());
            let room = self.shared.rooms[index];
            if self.home_rooms.contains(&room) {
                return Ok(());
            }
            let (cid, room) = (Cid(cid), RoomId(room));
            ClientFrame::Join { cid, room }
        };
        self.pending_visit = Some((cid, now + VISIT_TIMEOUT));
        self.send(&frame).await
    }

    /// Connects to another gateway. If that fails, the next attempt follows after a short pause.
    async fn connect(&mut self) -> Result<()> {
        let gateways = self.shared.options.gateways.len();
        self.gateway = if gateways > 1 {
            (self.gateway + self.random.random_range(1..gateways)) % gateways
        } else {
            0
        };
        let resume = self.last.clone();
        let attempt = timeout(CONNECT_TIMEOUT, self.open(&resume)).await;
        let Ok(Ok((connection, rooms, markers))) = attempt else {
            let pause = Duration::from_millis(self.random.random_range(RECONNECT_MS));
            let until = Instant::now() + pause;
            sleep_until(until).await;
            return Ok(());
        };
        self.joined = rooms.keys().copied().collect();
        self.last.retain(|room, _| rooms.contains_key(room));
        self.connection = Some(connection);
        self.shared.counter.connected();
        self.recorder.record(Event::Connected {
            gateway: self.shared.options.gateways[self.gateway].clone(),
            resume,
            heads: rooms,
            markers,
        })?;
        Ok(())
    }

    /// Opens a connection and waits for `ready`. Returns the head and the read marker of each room.
    async fn open(&self, resume: &Seqs) -> Result<(Connection, Seqs, BTreeMap<u64, Marker>)> {
        let gateway = &self.shared.options.gateways[self.gateway];
        let mut socket = Socket::open(gateway, &self.account).await?;
        let start = ClientFrame::Start {
            user_seq: UserSeq(0),
            min_slot: Slot(self.min_slot),
            rooms: seqs(resume),
            focus: None,
            changes: false,
            changes_since: None,
            lazy: false,
        };
        socket.write(encode(&start)?).await?;
        loop {
            if let ServerFrame::Ready { rooms, .. } = serde_json::from_str(&socket.next().await?)? {
                let heads = rooms.iter().map(|room| (room.id.0, room.head.0)).collect();
                let markers = rooms.iter().map(|room| {
                    let marker = Marker {
                        read: room.read.0,
                        unread: u64::from(room.unread),
                        more: room.unread_more,
                    };
                    (room.id.0, marker)
                });
                let markers = markers.collect();
                let now = Instant::now();
                let connection = Connection {
                    socket,
                    live: BTreeSet::new(),
                    last_received: now,
                    next_ping: now + PING_INTERVAL,
                };
                return Ok((connection, heads, markers));
            }
        }
    }

    fn disconnect(&mut self, why: &str) -> Result<()> {
        if self.connection.take().is_some() {
            let why = why.to_owned();
            self.recorder.record(Event::Disconnected { why })?;
        }
        self.outbox.disconnected();
        self.requests.disconnected();
        self.quorum = None;
        Ok(())
    }
}

enum Incoming {
    Frame(Result<String>),
    Page(u64, Result<Page>),
}

fn seqs(rooms: &BTreeMap<u64, u64>) -> RoomSeqs {
    let seqs = rooms.iter().map(|(room, seq)| (RoomId(*room), Seq(*seq)));
    RoomSeqs(seqs.collect())
}
