//! The tools `history` and `thread`.

use jiff::Timestamp;
use proto::v1::read_messages_request::Which;
use proto::v1::{MessageBound, MessageKey, ReadMessagesRequest, RoomEvent};
use serde::{Deserialize, Serialize};

use super::Tool;
use crate::assistant::Assistant;
use crate::directory::RoomName;
use crate::limits::{MESSAGES_DEFAULT, MESSAGES_MAX};
use crate::message::Message;
use crate::position::Position;
use frames::ErrorCode;
use frames::ids::{RoomId, Seq};
use gateway_core::errors::Error;
use gateway_shared::api::extract::Limit;

/// Reads a room's messages, newest first. Replies are not included. If a message has `replies`,
/// call `thread` to read them.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct History {
    room: RoomName,
    /// Returns only messages at or after this time, such as 2026-11-26T09:00:00Z.
    since: Option<String>,
    /// Returns only messages up to and including this time. Accepts a message's `time` value.
    until: Option<String>,
    /// The `next` value from the previous page.
    cursor: Option<Position>,
    /// The maximum number of messages to return.
    #[serde(default)]
    limit: Limit<MESSAGES_DEFAULT, MESSAGES_MAX>,
    /// Returns long messages in full. By default they are truncated and marked with `cut`.
    #[serde(default)]
    full_text: bool,
}

/// Reads a message and its replies, oldest first. If the message is itself a reply, returns the
/// thread that contains it.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct Thread {
    room: RoomName,
    /// The `seq` of the message.
    seq: Seq,
    /// The `next` value from the previous page.
    cursor: Option<Position>,
    /// The maximum number of messages to return.
    #[serde(default)]
    limit: Limit<MESSAGES_DEFAULT, MESSAGES_MAX>,
    /// Returns long messages in full. By default they are truncated and marked with `cut`.
    #[serde(default)]
    full_text: bool,
}

#[derive(Debug, Serialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub(super) struct Page {
    room: RoomId,
    messages: Vec<Message>,
    /// Pass this value as `cursor` to get the next page. Omitted on the last page.
    #[serde(skip_serializing_if = "Option::is_none")]
    next: Option<Position>,
}

impl Tool for History {
    const NAME: &'static str = "history";
    const TITLE: &'static str = "Read a room";

    type Answer = Page;

    async fn run(self, assistant: &Assistant) -> Result<Page, Error> {
        // Results have whole seconds, so a bound includes all of its second.
        let oldest = bound("since", self.since.as_deref(), 0)?;
        let latest = bound("until", self.until.as_deref(), 999_999)?;
        let request = ReadMessagesRequest {
            limit: self.limit.get()?,
            user: assistant.user.0,
            room: self.room.resolve(assistant).await?.0,
            which: Some(Which::InRoom(true)),
            oldest,
            latest,
            inclusive: true,
            oldest_first: false,
            with_public_rooms: false,
            cursor: self.cursor.unwrap_or_default().0,
        };
        page(assistant, request, self.full_text).await
    }
}

impl Tool for Thread {
    const NAME: &'static str = "thread";
    const TITLE: &'static str = "Read a thread";

    type Answer = Page;

    async fn run(self, assistant: &Assistant) -> Result<Page, Error> {
        let limit = self.limit.get()?;
        let room = self.room.resolve(assistant).await?;
        let request = ReadMessagesRequest {
            user: assistant.user.0,
            room: room.0,
            which: Some(Which::Thread(key(self.seq))),
            cursor: self.cursor.unwrap_or_default().0,
            limit,
            ..Default::default()
        };
        match page(assistant, request, self.full_text).await {
            Err(error) if error.code == ErrorCode::NotFound => {
                // A replica has one status for both, and fails this read only for the room.
                one_message(assistant, room, self.seq).await?;
                let message = "seq: there is no such message in this room";
                Err(Error::new(ErrorCode::NotFound, message))
            }
            result => result,
        }
    }
}

/// `None`: the room has no such message, or it is deleted.
pub(super) async fn one_message(
    assistant: &Assistant,
    room: RoomId,
    seq: Seq,
) -> Result<Option<RoomEvent>, Error> {
    let request = ReadMessagesRequest {
        user: assistant.user.0,
        room: room.0,
        which: Some(Which::One(key(seq))),
        limit: 1,
        ..Default::default()
    };
    let found = assistant.query(request).await?.messages;
    Ok(found.into_iter().find_map(|linked| linked.event))
}

async fn page(
    assistant: &Assistant,
    request: ReadMessagesRequest,
    full_text: bool,
) -> Result<Page, Error> {
    let room = RoomId(request.room);
    let found = assistant.query(request).await?;
    let mut messages = Vec::new();
    for linked in found.messages {
        messages.extend(Message::from_event(linked, full_text).map(|(_, message)| message));
    }
    Ok(Page {
        room,
        messages,
        next: Position::unless_last(found.next),
    })
}

fn key(seq: Seq) -> MessageKey {
    MessageKey {
        seq: seq.0,
        ..Default::default()
    }
}

fn bound(
    argument: &str,
    time: Option<&str>,
    microseconds: u32,
) -> Result<Option<MessageBound>, Error> {
    let Some(time) = time else {
        return Ok(None);
    };
    let time: Timestamp = time.parse().map_err(|_| {
        Error::bad_request(format!(
            "{argument}: must be a time with a UTC offset, such as 2026-11-26T09:00:00Z or \
             2026-11-26T10:00:00+01:00"
        ))
    })?;
    Ok(Some(MessageBound {
        second: u64::try_from(time.as_second()).unwrap_or(0),
        seq_digits: microseconds,
    }))
}
