//! The tool `news`.

use proto::v1::ListNewsRequest;
use serde::{Deserialize, Serialize};

use super::Tool;
use crate::assistant::Assistant;
use crate::directory::Directory;
use crate::limits::{MESSAGES_DEFAULT, MESSAGES_MAX, NEWS_READS_MAX};
use crate::message::{Kind, Message};
use crate::position::LogPosition;
use frames::ids::RoomId;
use gateway_core::errors::Error;
use gateway_shared::api::extract::Limit;

/// Lists events in all of the user's rooms after a given position, in order: messages, edits,
/// deletions, reactions, joins and leaves. Without `after`, returns only the current position as
/// `next`. To get every event exactly once, pass each `next` as `after` in the following call.
/// While `more` is true, call again immediately.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct News {
    /// The `next` value from an earlier call.
    after: Option<LogPosition>,
    /// The maximum number of events to return.
    #[serde(default)]
    limit: Limit<MESSAGES_DEFAULT, MESSAGES_MAX>,
    /// Returns long messages in full. By default they are truncated and marked with `cut`.
    #[serde(default)]
    full_text: bool,
}

#[derive(Debug, Serialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub(super) struct Events {
    events: Vec<Event>,
    /// Pass this value as `after` in the next call.
    next: LogPosition,
    /// More events may be available now.
    more: bool,
}

#[derive(Debug, Serialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
struct Event {
    kind: Kind,
    room: RoomId,
    room_name: String,
    #[serde(flatten)]
    message: Message,
}

impl Tool for News {
    const NAME: &'static str = "news";
    const TITLE: &'static str = "List new activity";

    type Answer = Events;

    async fn run(self, assistant: &Assistant) -> Result<Events, Error> {
        let limit = self.limit.get()?;
        let request = |after| ListNewsRequest {
            user: assistant.user.0,
            after,
            limit,
            since_ms: 0,
        };
        let after = self.after.map(|after| after.position);
        let mut news = assistant.query(request(after)).await?;
        let generation = assistant.replicas().cluster.view().restore_generation;
        if self
            .after
            .is_some_and(|after| after.generation != generation)
        {
            return Err(Error::bad_request(
                "after: this position is no longer valid because the server was restored from \
                 a backup; omit `after` to start from now, and use `history` to read what you \
                 missed",
            ));
        }
        for _ in 1..NEWS_READS_MAX {
            if !news.more || !news.items.is_empty() {
                break;
            }
            news = assistant.query(request(Some(news.through))).await?;
        }
        if after == Some(news.through) {
            require_reached(assistant, request(None), news.through).await?;
        }
        let mut events = Vec::new();
        if !news.items.is_empty() {
            let directory = Directory::load(assistant).await?;
            for linked in news.items.into_iter().filter_map(|item| item.event) {
                let room = RoomId(linked.event.as_ref().map_or(0, |event| event.room));
                let shown = Message::from_event(linked, self.full_text);
                events.extend(shown.map(|(kind, message)| Event {
                    kind,
                    room,
                    room_name: directory.name(room),
                    message,
                }));
            }
        }
        Ok(Events {
            events,
            next: LogPosition {
                generation,
                position: news.through,
            },
            more: news.more,
        })
    }
}

/// After a position that a model has mistyped, nothing would ever be new. Only the leader may refuse
/// one, because it may come from a replica that is ahead of this one.
async fn require_reached(
    assistant: &Assistant,
    newest: ListNewsRequest,
    position: u64,
) -> Result<(), Error> {
    if assistant.query(newest).await?.through >= position {
        return Ok(());
    }
    match assistant.replicas().reads.query_leader(newest).await? {
        Some(newest) if newest.through < position => Err(Error::bad_request(
            "after: the server has not reached this position; pass a `next` value unchanged, \
             or omit `after` to start from now",
        )),
        _ => Ok(()),
    }
}
