//! The tool `search`.

use proto::v1::SearchRequest;
use serde::{Deserialize, Serialize};

use super::Tool;
use crate::assistant::Assistant;
use crate::directory::Directory;
use crate::message::time;
use crate::position::Position;
use frames::ids::{RoomId, Seq};
use gateway_core::errors::Error;
use gateway_shared::api::answers;
use gateway_shared::api::extract::Limit;
use gateway_shared::limits::{SEARCH_PAGE_DEFAULT, SEARCH_PAGE_MAX};
use gateway_shared::search::request;

#[cfg(feature = "openapi")]
use gateway_shared::limits::SEARCH_CHARS_MAX;

/// Searches messages in the user's rooms, newest first. Each result has an excerpt. To read the
/// whole message and its replies, call `thread` with the result's `room` and `seq`.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct Search {
    /// The search query. All words must match. Supports "exact words", pre*, this OR that, -excluded, and
    /// the filters from:ann, from:me, with:ann, in:general, has:file, has:image, has:link, has:pin,
    /// has:reaction, is:thread, is:saved, is:dm, before:2026-11-26, after:2026-11-26, on:today and
    /// during:2026-11. Filters also work without words.
    #[cfg_attr(feature = "openapi", schemars(length(min = 1, max = SEARCH_CHARS_MAX)))]
    q: String,
    /// The time zone for date filters, such as Europe/Berlin. Defaults to UTC.
    time_zone: Option<String>,
    /// The `next` value from the previous page.
    cursor: Option<Position>,
    /// The maximum number of results to return.
    #[serde(default)]
    limit: Limit<SEARCH_PAGE_DEFAULT, SEARCH_PAGE_MAX>,
}

#[derive(Debug, Serialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub(super) struct Hits {
    hits: Vec<Hit>,
    /// Pass this value as `cursor` to get the next page. Omitted on the last page.
    #[serde(skip_serializing_if = "Option::is_none")]
    next: Option<Position>,
    /// The index is behind, so messages may be missing.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    lags: bool,
    /// Parts of the query that are not supported filters. They were searched as text.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    unknown_filters: Vec<String>,
}

#[derive(Debug, Serialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
struct Hit {
    room: RoomId,
    room_name: String,
    /// The number of the message in its room.
    seq: Seq,
    time: String,
    author: String,
    excerpt: String,
    /// For a reply, the `seq` of the thread's first message.
    #[serde(skip_serializing_if = "Option::is_none")]
    reply_to: Option<Seq>,
}

impl Tool for Search {
    const NAME: &'static str = "search";
    const TITLE: &'static str = "Search messages";

    type Answer = Hits;

    async fn run(self, assistant: &Assistant) -> Result<Hits, Error> {
        let time_zone = self.time_zone.unwrap_or_default();
        let (parsed, unknown_filters) = request(assistant.user, &self.q, &time_zone)?;
        let request = SearchRequest {
            cursor: self.cursor.unwrap_or_default().0,
            limit: self.limit.get()?,
            ..parsed
        };
        let found = answers::search(assistant.query(request).await?, unknown_filters);
        let directory = Directory::load(assistant).await?;
        let hits = found.hits.into_iter().map(|hit| Hit {
            room: hit.room,
            room_name: directory.name(hit.room),
            seq: hit.seq,
            time: time(hit.ts),
            author: hit.author.name,
            excerpt: hit
                .snippet
                .into_iter()
                .map(|piece| proto::marks::removed(&piece.text))
                .collect(),
            reply_to: hit.reply_to,
        });
        Ok(Hits {
            hits: hits.collect(),
            next: found.next.map(Position),
            lags: found.lags,
            unknown_filters: found.unknown_filters,
        })
    }
}
