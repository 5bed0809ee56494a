//! An answer that arrives in pieces, and grows in place.
//!
//! Must hold: a piece is in the log when its call returns, so the next one may go to any gateway. But only some
//! pieces edit the message, because each edit stores the whole text again and reaches every reader.

use std::collections::HashSet;
use std::sync::{Mutex, MutexGuard, PoisonError};

use content::Dialect;
use content::payload::text;
use ops::clock::now_ms;
use proto::limits::MESSAGE_BYTES_MAX;
use proto::v1::read_messages_request::Which;
use proto::v1::{MessageKey, PostMessage, RefusalCode, WriteStream, command, outcome};
use serde_json::{Value, json};
use tokio::time::sleep;

use super::{Answer, Call};
use crate::actor::{Actor, retrying};
use crate::draft::{Content, Draft, NO_TEXT};
use crate::failure::{Failure, NO_CHANNEL};
use crate::ids;
use crate::ids::{Channel, Ts};
use crate::limits::{STREAM_EDIT_INTERVAL, WAITING_CALLS_MAX};
use crate::{objects, warnings};
use gateway_core::errors::Error;
use gateway_core::limits::writes::{Exemption, exempt};
use gateway_core::replicas::router::accepted;

const NOT_STREAMING: &str = "message_not_in_streaming_state";

/// The messages, by room and `seq`, whose last pieces this gateway will show in a moment.
#[derive(Default)]
pub(crate) struct LateEdits(Mutex<HashSet<(u64, u64)>>);

impl LateEdits {
    fn all(&self) -> MutexGuard<'_, HashSet<(u64, u64)>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// When a piece is shown.
#[derive(Clone, Debug, PartialEq)]
enum Showing {
    IfDue,
    Now,
    /// With these blocks below the text.
    Last(Vec<Value>),
}

pub(super) async fn start(call: &Call) -> Answer {
    let actor = &call.actor;
    let text = piece(call)?;
    let draft = draft(actor, text.clone(), Vec::new()).await?;
    let channel = Channel::of(
        &actor
            .destination(&call.arguments.required("channel")?)
            .await?,
    );
    let like = PostMessage {
        room: channel.room,
        reply_to: call.thread(channel.room).await?,
        ..PostMessage::default()
    };
    let posted = draft.post(actor, like).await?;
    let begin = WriteStream {
        room: posted.room,
        seq: posted.seq,
        begin: true,
        text,
        ..WriteStream::default()
    };
    actor.submit(command::Body::WriteStream(begin)).await?;
    let ts = Ts::new(posted.timestamp_ms, posted.seq).to_string();
    with_chunk_warning(call, json!({"channel": channel.id(), "ts": ts}))
}

pub(super) async fn append(call: &Call) -> Answer {
    let (channel, ts) = target(call).await?;
    let (seq, is_shown) = write(
        &call.actor,
        channel.room,
        ts.key(),
        &piece(call)?,
        Showing::IfDue,
    )
    .await?;
    if !is_shown && call.actor.slack.streams.all().insert((channel.room, seq)) {
        let show = show_later(call.actor.clone(), channel.room, seq);
        tokio::spawn(exempt(Exemption::StreamUpdate, show));
    }
    with_chunk_warning(call, json!({"channel": channel.id(), "ts": ts.to_string()}))
}

pub(super) async fn stop(call: &Call) -> Answer {
    let (channel, ts) = target(call).await?;
    let last = Showing::Last(Content::read(&call.arguments)?.blocks);
    let (seq, _) = write(&call.actor, channel.room, ts.key(), &piece(call)?, last).await?;
    with_chunk_warning(call, call.written(channel, seq, ts.to_string()).await)
}

fn with_chunk_warning(call: &Call, mut answer: Value) -> Answer {
    let chunks = call.arguments.objects("chunks", "invalid_chunks")?;
    if chunks.iter().any(|chunk| chunk["type"] != "markdown_text") {
        warnings::add(
            &mut answer,
            "chunks_ignored",
            "Only `markdown_text` chunks are shown.",
        );
    }
    Ok(answer)
}

async fn target(call: &Call) -> Result<(Channel, Ts), Failure> {
    let ts = call.arguments.ts("ts", "message_not_found")?;
    let ts = ts.ok_or_else(|| Failure::invalid("missing required field: ts"))?;
    Ok((Channel::of(&call.room().await?), ts))
}

fn piece(call: &Call) -> Result<String, Failure> {
    let chunks = call.arguments.objects("chunks", "invalid_chunks")?;
    let chunks = chunks
        .iter()
        .filter(|chunk| chunk["type"] == "markdown_text");
    let mut piece = call.arguments.text("markdown_text");
    piece.extend(chunks.map(|chunk| text(chunk, "text")));
    require_fits(piece.len()).map(|()| piece)
}

fn require_fits(bytes: usize) -> Result<(), Failure> {
    let remedy = || {
        format!("a stream can have at most {MESSAGE_BYTES_MAX} bytes: stop it and start a new one")
    };
    (bytes <= MESSAGE_BYTES_MAX)
        .then_some(())
        .ok_or_else(|| Failure::new("msg_too_long", remedy()))
}

/// For a bot that pauses after a piece which was not shown.
async fn show_later(bot: Actor, room: u64, seq: u64) {
    sleep(STREAM_EDIT_INTERVAL).await;
    bot.slack.streams.all().remove(&(room, seq));
    if let Err(failure) = write(&bot, room, ids::by_seq(seq), "", Showing::Now).await {
        tracing::debug!(?failure, "cannot show the last chunks of a stream");
    }
}

/// Returns the `seq` of the message, and whether it shows the whole stream.
async fn write(
    bot: &Actor,
    room: u64,
    key: MessageKey,
    piece: &str,
    showing: Showing,
) -> Result<(u64, bool), Failure> {
    let request = bot.reading(room, Which::One(key));
    for _ in 0..=WAITING_CALLS_MAX {
        // The leader answers, because the last piece may have passed another gateway.
        let found = retrying(|| bot.slack.replicas.reads.query_leader(request)).await?;
        let found = found
            .filter(|found| !found.messages.is_empty())
            .ok_or_else(Failure::no_message)?;
        let seq = found.messages.first().map_or(0, objects::seq);
        let stream = found
            .stream
            .ok_or_else(|| Failure::new(NOT_STREAMING, "the stream has stopped"))?;
        let mut command = WriteStream {
            room,
            seq,
            offset: stream.text.len() as u64,
            text: piece.to_owned(),
            end: matches!(showing, Showing::Last(_)),
            ..WriteStream::default()
        };
        if !command.end && piece.is_empty() && stream.shown == command.offset {
            return Ok((seq, true));
        }
        require_fits(stream.text.len() + piece.len())?;
        let is_due = now_ms() >= stream.shown_ms + STREAM_EDIT_INTERVAL.as_millis() as u64;
        let below = match &showing {
            Showing::IfDue if !is_due => None,
            Showing::IfDue | Showing::Now => Some(Vec::new()),
            Showing::Last(blocks) => Some(blocks.clone()),
        };
        if let Some(below) = below {
            let draft = draft(bot, stream.text + piece, below).await?;
            (command.body, command.blocks) = (Some(draft.body), draft.blocks);
        }
        let is_shown = command.body.is_some();
        let outcome = bot.execute(command::Body::WriteStream(command)).await?;
        let is_overtaken = matches!(
            &outcome.result,
            Some(outcome::Result::Refusal(refusal)) if refusal.code() == RefusalCode::FileOffset
        );
        if !is_overtaken {
            let done = accepted(outcome)
                .map_err(|error| Failure::from(error).renamed(NO_CHANNEL, NOT_STREAMING));
            return done.map(|_| (seq, is_shown));
        }
    }
    Err(Error::overloaded(
        "another request updated this stream first: send one chunk at a time",
        1000,
    )
    .into())
}

/// The whole text is converted each time, because a link or a mention can span two pieces.
async fn draft(bot: &Actor, text: String, mut blocks: Vec<Value>) -> Result<Draft, Failure> {
    let mut content = Content::default();
    match blocks.is_empty() {
        true => (content.text, content.dialect) = (text, Some(Dialect::Markdown)),
        false => blocks.insert(0, json!({"type": "markdown", "text": text})),
    }
    let draft = Draft::new(bot, Content { blocks, ..content }).await?;
    let empty = Draft {
        body: NO_TEXT.to_owned(),
        ..Draft::default()
    };
    draft.required().unwrap_or(empty).whole()
}
