//! Runs the chat: transports frames between client and gateway, and text between client and
//! terminal.

use std::time::Duration;

use anyhow::{Context, bail};
use cluster_client::http::{Socket, open_socket};
use cluster_client::terminal::Output;
use frames::ids::{RoomId, Seq};
use frames::{ClientFrame, RoomSummary, ServerFrame};
use futures_util::{SinkExt, StreamExt};
use ops::backoff::Backoff;
use tokio::sync::mpsc::Receiver;
use tokio::time::{Instant, sleep_until, timeout};
use tokio_tungstenite::tungstenite::{Error as WsError, Message};

use super::api::{Api, Failure};
use super::command::{Command, HELP, parse};
use super::decode;
use super::room::{Client, Step, format_event};
use super::room_name::find_room;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// A connection without any frame for this long is dead (docs/protocol.md).
const SILENCE_MAX: Duration = Duration::from_secs(35);
const PAUSE_MIN: Duration = Duration::from_millis(500);
const PAUSE_MAX: Duration = Duration::from_secs(30);
/// Events shown when a room is opened.
const HISTORY: u64 = 20;
/// Deadline of a timer that is not set.
const NEVER: Duration = Duration::from_secs(365 * 86_400);

enum ConnectionEnd {
    /// The user quits.
    Quit,
    /// Reconnect, after at least this many milliseconds.
    Lost(u64),
}

/// The state of the chat across connections.
struct Chat<'a> {
    api: &'a Api,
    client: Client,
    lines: Receiver<String>,
    /// A message that was typed before its room was known.
    pending_message: Option<String>,
    /// Whether stdin has ended. The chat then ends once everything is sent.
    input_closed: bool,
    output: &'a mut Output,
}

/// Runs until the user quits.
pub(super) async fn run(
    api: &Api,
    client: Client,
    lines: Receiver<String>,
    output: &mut Output,
) -> anyhow::Result<()> {
    let mut chat = Chat {
        api,
        client,
        lines,
        pending_message: None,
        input_closed: false,
        output,
    };
    let token = api.token.as_deref().unwrap_or_default();
    let mut backoff = Backoff::new(PAUSE_MIN, PAUSE_MAX);
    let mut lost = false;
    loop {
        let mut wait_ms = 0;
        if let Ok(Ok(socket)) = timeout(CONNECT_TIMEOUT, open_socket(&api.url, token)).await {
            backoff.reset();
            if lost {
                chat.output.line("— reconnected —")?;
                lost = false;
            }
            match chat.run_connection(socket).await? {
                ConnectionEnd::Quit => return Ok(()),
                ConnectionEnd::Lost(after_ms) => wait_ms = after_ms,
            }
        }
        if !lost {
            chat.output
                .line("— reconnecting … messages will be sent later —")?;
            lost = true;
        }
        // Full jitter, so that the clients of a failed gateway do not all reconnect at once.
        let pause = Duration::from_millis(wait_ms) + backoff.next_pause().mul_f64(rand::random());
        if chat.wait_disconnected(Instant::now() + pause).await? {
            return Ok(());
        }
    }
}

impl Chat<'_> {
    /// Whether to read more input. A message that waits for its room blocks later lines.
    fn accepts_input(&self) -> bool {
        !self.input_closed && self.pending_message.is_none()
    }

    /// Whether the input has ended and everything is sent.
    fn is_done(&self) -> bool {
        self.input_closed && self.pending_message.is_none() && self.client.unsent() == 0
    }

    /// Sends a message, or keeps it until its room is known.
    fn send_message(&mut self, body: String) -> Vec<Step> {
        if self.client.is_settled() {
            return self.client.send_message(body);
        }
        self.pending_message = Some(body);
        Vec::new()
    }

    /// Sends the kept message once its room is known.
    fn send_pending(&mut self) -> Vec<Step> {
        self.pending_message
            .take_if(|_| self.client.is_settled())
            .map(|body| self.client.send_message(body))
            .unwrap_or_default()
    }

    /// Reads input until `until`, while disconnected. Returns whether the user quits.
    async fn wait_disconnected(&mut self, until: Instant) -> anyhow::Result<bool> {
        loop {
            tokio::select! {
                () = sleep_until(until) => return Ok(false),
                line = self.lines.recv(), if self.accepts_input() => match line.as_deref().map(parse) {
                    Some(Command::Quit) => return Ok(true),
                    Some(Command::Send(body)) => {
                        // Only output matters, because nothing can be sent now.
                        for step in self.send_message(body) {
                            if let Step::Show(text) = step {
                                self.output.line(&text)?;
                            }
                        }
                    }
                    Some(Command::Empty) => {}
                    Some(_) => self.output.line("! not connected; try again in a moment")?,
                    None => self.input_closed = true,
                },
            }
            if self.is_done() {
                return Ok(true);
            }
        }
    }

    async fn run_connection(&mut self, mut socket: Socket) -> anyhow::Result<ConnectionEnd> {
        let mut heartbeat = Duration::from_secs(15);
        let mut last_ping = Instant::now();
        let mut last_received = Instant::now();
        let mut retry = Instant::now() + NEVER;
        let start = self.client.start();
        if send(&mut socket, &start).await.is_err() {
            return Ok(ConnectionEnd::Lost(0));
        }
        loop {
            let mut steps = Vec::new();
            tokio::select! {
                message = socket.next() => match message {
                    Some(Ok(Message::Text(text))) => {
                        last_received = Instant::now();
                        let frame = decode::frame(&text)
                            .with_context(|| format!("the gateway sent {text}"))?;
                        if let Some(ServerFrame::Hello { heartbeat_ms, .. }) = frame {
                            heartbeat = Duration::from_millis(heartbeat_ms.into());
                        }
                        steps.extend(frame.into_iter().flat_map(|frame| self.client.on(frame)));
                    }
                    Some(Ok(Message::Close(close))) => {
                        let code = close.as_ref().map_or(1005, |close| u16::from(close.code));
                        let reason = close.map(|close| close.reason.to_string());
                        return on_close(code, &reason.unwrap_or_default());
                    }
                    Some(Ok(_)) => last_received = Instant::now(),
                    Some(Err(_)) | None => return Ok(ConnectionEnd::Lost(0)),
                },
                line = self.lines.recv(), if self.accepts_input() => match line {
                    Some(line) => match self.execute_line(&line).await? {
                        Some(made) => steps = made,
                        None => return quit(socket).await,
                    },
                    None => self.input_closed = true,
                },
                () = sleep_until(last_ping + heartbeat) => {
                    last_ping = Instant::now();
                    steps.push(Step::Send(ClientFrame::Ping { n: 0 }));
                }
                () = sleep_until(retry) => {
                    retry = Instant::now() + NEVER;
                    steps = self.client.push();
                }
                () = sleep_until(last_received + SILENCE_MAX) => return Ok(ConnectionEnd::Lost(0)),
            }
            steps.extend(self.send_pending());
            for step in steps {
                match step {
                    Step::RetryIn(ms) => retry = Instant::now() + Duration::from_millis(ms),
                    Step::Reconnect(after_ms) => return Ok(ConnectionEnd::Lost(after_ms)),
                    Step::Send(frame) if send(&mut socket, &frame).await.is_err() => {
                        return Ok(ConnectionEnd::Lost(0));
                    }
                    Step::Send(_) => {}
                    Step::Resume if send(&mut socket, &self.client.resume()).await.is_err() => {
                        return Ok(ConnectionEnd::Lost(0));
                    }
                    Step::Resume => {}
                    Step::Show(text) => self.output.line(&text)?,
                    Step::Fetch(heads) => self.fetch(heads).await?,
                    Step::History(room, last) => self.history(room, last).await?,
                }
            }
            if self.is_done() {
                return quit(socket).await;
            }
        }
    }

    /// Executes a typed line. Returns `None` to quit.
    async fn execute_line(&mut self, text: &str) -> anyhow::Result<Option<Vec<Step>>> {
        let show = |text: String| Ok(Some(vec![Step::Show(text)]));
        match parse(text) {
            Command::Empty => Ok(Some(Vec::new())),
            Command::Send(body) => Ok(Some(self.send_message(body))),
            Command::Help => show(HELP.to_owned()),
            Command::Invalid(text) => show(format!("! {text}")),
            Command::Quit => Ok(None),
            Command::Create(name) => Ok(Some(self.client.request(|cid| ClientFrame::Create {
                cid,
                name,
                private: false,
            }))),
            Command::Leave => match self.client.current().map(|(room, _)| room) {
                Some(room) => Ok(Some(
                    self.client.request(|cid| ClientFrame::Leave { cid, room }),
                )),
                None => show("! you are not in a room".to_owned()),
            },
            Command::Rooms => match self.api.rooms().await {
                Ok(rooms) => show(room_list(&rooms)),
                Err(failure) => show(format!("! {failure}")),
            },
            Command::Who => match self.client.current().map(|(room, _)| room) {
                Some(room) => match self.api.members(room).await {
                    Ok(people) => {
                        let names: Vec<String> = people.into_iter().map(|p| p.name).collect();
                        show(names.join(", "))
                    }
                    Err(failure) => show(format!("! {failure}")),
                },
                None => show("! you are not in a room".to_owned()),
            },
            Command::Join(name) => self.join(&name).await.map(Some),
        }
    }

    async fn join(&mut self, name: &str) -> anyhow::Result<Vec<Step>> {
        let rooms = match self.api.rooms().await {
            Ok(rooms) => rooms,
            Err(failure) => return Ok(vec![Step::Show(format!("! {failure}"))]),
        };
        match find_room(name, rooms, |room| (room.id.0, &room.name)) {
            Err(error) => Ok(vec![Step::Show(format!("! {name}: {error}"))]),
            Ok(Some(room)) if self.client.last(room.id).is_some() => Ok(self.client.open(room.id)),
            Ok(Some(room)) => {
                let room = room.id;
                Ok(self.client.request(|cid| ClientFrame::Join { cid, room }))
            }
            Ok(None) => {
                let text = format!("! there is no room {name}; /create {name} creates it");
                Ok(vec![Step::Show(text)])
            }
        }
    }

    /// Loads missing events page by page.
    async fn fetch(&mut self, heads: Vec<(RoomId, Seq)>) -> anyhow::Result<()> {
        for (room, head) in heads {
            while let Some(last) = self.client.last(room).filter(|last| *last < head) {
                let events = match self.api.events_after(room, last).await {
                    Ok(events) if !events.is_empty() => events,
                    // The next event that arrives detects the gap again.
                    Ok(_) | Err(Failure::Unreachable(_) | Failure::Refused { .. }) => break,
                };
                for step in self.client.page(room, events) {
                    if let Step::Show(text) = step {
                        self.output.line(&text)?;
                    }
                }
            }
        }
        Ok(())
    }

    async fn history(&mut self, room: RoomId, last: Seq) -> anyhow::Result<()> {
        match self.api.events_up_to(room, last, HISTORY).await {
            Ok(events) => {
                for text in events.iter().filter_map(format_event) {
                    self.output.line(&text)?;
                }
            }
            Err(failure) => self.output.line(&format!("! {failure}"))?,
        }
        Ok(())
    }
}

fn room_list(rooms: &[RoomSummary]) -> String {
    let lines: Vec<String> = rooms
        .iter()
        .map(|room| {
            let mark = if room.joined { "*" } else { " " };
            format!("{mark} #{} ({}) · id {}", room.name, room.members, room.id)
        })
        .collect();
    lines.join("\n")
}

async fn send(socket: &mut Socket, frame: &ClientFrame) -> Result<(), WsError> {
    // Cannot fail: frames contain only strings and numbers.
    let text = serde_json::to_string(frame).unwrap_or_default();
    socket.send(Message::text(text)).await
}

async fn quit(mut socket: Socket) -> anyhow::Result<ConnectionEnd> {
    let _ = timeout(Duration::from_secs(1), socket.close(None)).await;
    Ok(ConnectionEnd::Quit)
}

/// From close code 4500 on, reconnecting is useless.
fn on_close(code: u16, reason: &str) -> anyhow::Result<ConnectionEnd> {
    match code {
        4501 => bail!("the session has expired or was revoked; start `chatterbox chat` again"),
        4500.. => bail!("the gateway closed the connection: {reason} ({code})"),
        _ => Ok(ConnectionEnd::Lost(0)),
    }
}
