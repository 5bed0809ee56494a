//! The history of a client: one line of JSON per event.
//!
//! The lines of a file are in the order of their times, and all files of a run share one monotonic
//! clock. A client records a request before it sends it, and an answer after it has received it. So
//! if event A is recorded before a request B, A really happened before B.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use uuid::Uuid;

/// One line of a client's file: `[12,{"sent":{…}}]`. It is an array because serde parses that
/// without buffering the line, and a history has millions of lines.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Line(
    /// Microseconds since the run began.
    pub u64,
    pub Event,
);

impl Line {
    /// Parses a line. A line of an unknown kind becomes [`Event::Other`].
    ///
    /// # Errors
    ///
    /// If the line is malformed.
    pub fn parse(text: &str) -> serde_json::Result<Self> {
        serde_json::from_str(text).or_else(|error| {
            // Only unknown kinds may be skipped. A known kind with wrong fields means that the
            // history is damaged.
            let known = |kind: &String| KINDS.contains(&kind.as_str());
            match serde_json::from_str::<(u64, BTreeMap<String, serde_json::Value>)>(text) {
                Ok((at, event)) if event.len() == 1 && !event.keys().any(known) => {
                    Ok(Self(at, Event::Other))
                }
                _ => Err(error),
            }
        })
    }
}

/// The kinds of lines that this version knows.
const KINDS: [&str; 21] = [
    "client",
    "sent",
    "resent",
    "acked",
    "refused",
    "done",
    "connected",
    "disconnected",
    "joined",
    "left",
    "shown",
    "skipped",
    "lagged",
    "resumed",
    "page_requested",
    "page",
    "full_read",
    "quorum",
    "change_sent",
    "marker_sent",
    "marker_moved",
];

/// An event of a client.
///
/// Unknown kinds are counted, but not judged, so an older checker can read the histories of a newer
/// recorder.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Event {
    /// The first line of each history.
    Client {
        /// The name of the account.
        name: String,
        /// The id of the account.
        user: u64,
    },
    /// A message is about to be sent for the first time. A client has only one message in flight
    /// per room, so the author's order is the order of these lines.
    Sent {
        cid: Uuid,
        room: u64,
        /// The [`digest`] of the text.
        body: u64,
    },
    /// A request is sent again, on this or another connection.
    Resent {
        cid: Uuid,
    },
    /// A message was acknowledged.
    Acked {
        cid: Uuid,
        room: u64,
        /// The number of its event in the room.
        seq: u64,
        /// Its number among the messages of the room.
        msg_no: u64,
        slot: u64,
        /// Whether it was a retry of a message that was committed before.
        dup: bool,
    },
    /// An edit or deletion of an own message is about to be sent. A client sends one at a time, so
    /// the author's order is the order of these lines.
    ChangeSent {
        cid: Uuid,
        room: u64,
        /// The `seq` of the message.
        of: u64,
        /// The [`digest`] of the new text; `None` for a deletion.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        body: Option<u64>,
    },
    /// A read marker is about to be sent.
    MarkerSent {
        cid: Uuid,
        room: u64,
        /// The last event that was read.
        seq: u64,
    },
    /// A request was refused, or its outcome is unknown.
    Refused {
        cid: Uuid,
        /// The error code, such as `no_quorum` or `not_member`.
        code: String,
        /// Whether a retry may succeed. If not, the request must never take effect.
        temporary: bool,
    },
    /// A request other than a message was carried out.
    Done {
        cid: Uuid,
        room: u64,
        slot: u64,
    },
    /// A new connection is ready.
    Connected {
        /// The address of the gateway.
        gateway: String,
        /// The last `seq` per room that the client has sent in `start`.
        resume: BTreeMap<u64, u64>,
        /// The head of each room, as `ready` reports it.
        heads: BTreeMap<u64, u64>,
        /// The read marker and unread count of each room, as `ready` reports them.
        #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
        markers: BTreeMap<u64, Marker>,
    },
    /// The user's event stream reported a new read marker.
    MarkerMoved {
        room: u64,
        /// The last event that was read.
        read: u64,
    },
    Disconnected {
        why: String,
    },
    /// The user's event stream reported that the user has joined the room. A replay from its
    /// beginning follows.
    Joined {
        room: u64,
    },
    /// The user's event stream reported that the user has left the room.
    Left {
        room: u64,
    },
    /// The client received an event, live or in a replay.
    Shown {
        room: u64,
        row: Row,
        /// Whether the replay of the room was complete.
        live: bool,
    },
    /// The gateway announced that these events are not replayed.
    Skipped {
        room: u64,
        /// The first skipped `seq`.
        from: u64,
        /// The last skipped `seq`.
        to: u64,
    },
    /// The gateway reported a slow connection. It sends no events until `Resumed`.
    Lagged,
    /// The client has asked the gateway to continue after `Lagged`.
    Resumed {
        /// The last `seq` per room that the client has.
        rooms: BTreeMap<u64, u64>,
    },
    /// A page of history is about to be requested over HTTP.
    PageRequested {
        /// The number of the request in this file.
        request: u64,
        /// The address of the gateway.
        gateway: String,
        room: u64,
        range: Range,
        /// The largest number of events in the page.
        limit: u64,
    },
    /// The answer to a `PageRequested`.
    Page {
        /// The number of the request in this file.
        request: u64,
        /// The highest `seq` of the room at that moment.
        head: u64,
        rows: Vec<Row>,
    },
    /// After the run, the pages of this client have covered a whole room of one gateway. A message
    /// that is missing there is lost.
    FullRead {
        /// The address of the gateway.
        gateway: String,
        room: u64,
        /// The highest `seq` of the room.
        head: u64,
    },
    /// The gateway reported whether messages can be committed at present.
    Quorum {
        available: bool,
    },
    /// A line of an unknown kind.
    Other,
}

/// The range of a page.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Range {
    /// The oldest events above this `seq`.
    After(u64),
    /// The newest events below this `seq`.
    Before(u64),
}

/// How far a client has read a room, according to the gateway.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Marker {
    /// The last event that was read.
    pub read: u64,
    /// The number of later messages by others that are not deleted, up to the limit of the server.
    pub unread: u64,
    /// Whether the limit was reached, so that there may be more.
    pub more: bool,
}

/// An event of a room, as a client received it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Row {
    /// The number of the event in the room.
    pub seq: u64,
    pub slot: u64,
    pub author: u64,
    /// Present if the event is a message.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub message: Option<MessageRow>,
    /// Present if the event edits or deletes a message.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub change: Option<ChangeRow>,
    /// The [`digest`] of everything else that all clients must agree on, such as the kind and the
    /// time.
    pub rest: u64,
}

impl Row {
    /// The event without texts. These may change later, and everything else must not.
    #[must_use]
    pub fn without_texts(mut self) -> Self {
        if let Some(message) = &mut self.message {
            (message.body, message.edited, message.deleted) = (0, 0, false);
        }
        if let Some(ChangeRow { body, .. }) = &mut self.change {
            *body = None;
        }
        self
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MessageRow {
    /// The author's id for the message.
    pub cid: Uuid,
    /// Its number among the messages of the room.
    pub msg_no: u64,
    /// The [`digest`] of the current text.
    pub body: u64,
    /// The `seq` of the edit that set the text; 0 for the original one.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub edited: u64,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub deleted: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChangeRow {
    /// The `seq` of the message.
    pub of: u64,
    /// Whether the message is deleted, and not edited.
    pub deletes: bool,
    /// The [`digest`] of the new text; `None` if the message was deleted later.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub body: Option<u64>,
}

fn is_zero(number: &u64) -> bool {
    *number == 0
}

/// The first 64 bits of the SHA-256 of a text. Histories contain no texts.
#[must_use]
pub fn digest(text: &str) -> u64 {
    let hash: [u8; 32] = Sha256::digest(text.as_bytes()).into();
    let (first, _) = hash.split_at(8);
    first
        .iter()
        .fold(0, |sum, byte| sum << 8 | u64::from(*byte))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Lines of unknown kinds must not stop the checker, but damaged lines must.
    #[test]
    fn parses_the_lines_that_it_writes() -> serde_json::Result<()> {
        let message = MessageRow {
            cid: Uuid::from_u128(7),
            msg_no: 3,
            body: digest("hello"),
            edited: 0,
            deleted: false,
        };
        let row = Row {
            seq: 4,
            slot: 1040,
            author: 2,
            message: Some(message),
            change: None,
            rest: digest("message 17"),
        };
        let edited = Row {
            message: None,
            change: Some(ChangeRow {
                of: 4,
                deletes: false,
                body: Some(7),
            }),
            ..row
        };
        let events = [
            Event::Shown {
                room: 9,
                row,
                live: true,
            },
            Event::Page {
                request: 1,
                head: 4,
                rows: vec![row, edited],
            },
            Event::Connected {
                gateway: "http://127.0.0.1:1050".to_owned(),
                resume: BTreeMap::from([(1, 5)]),
                heads: BTreeMap::new(),
                markers: BTreeMap::from([(
                    1,
                    Marker {
                        read: 4,
                        unread: 1,
                        more: false,
                    },
                )]),
            },
            Event::ChangeSent {
                cid: Uuid::from_u128(8),
                room: 9,
                of: 4,
                body: None,
            },
            Event::Lagged,
        ];
        for event in events {
            let line = Line(12, event);
            let text = serde_json::to_string(&line)?;
            assert_eq!(Line::parse(&text)?, line, "{text}");
        }
        let newer = Line::parse(r#"[1,{"waved":{"room":1,"seq":2}}]"#)?;
        assert_eq!(newer, Line(1, Event::Other));
        assert!(Line::parse(r#"[1,{"sent":{"room":1}}]"#).is_err());
        assert!(Line::parse(r#"[1,{"sent":"#).is_err());
        Ok(())
    }
}
