//! Answers the queries that span all rooms of a user: search, mentions and threads.

use std::time::Duration;

use proto::v1 as pb;

use crate::limits::SEARCH_HITS_MAX;
use crate::model::error::QueryError;
use crate::model::ids::{RoomId, UserId};
use crate::search::Search;
use crate::shared::reader::Reader;
use crate::shared::validation::{optional, page_limit};

impl Reader {
    /// Answers a search. After `time_limit`, the page may end early.
    pub fn search_page(
        &mut self,
        request: pb::SearchRequest,
        time_limit: Option<Duration>,
    ) -> Result<pb::SearchResponse, QueryError> {
        let limit = page_limit(request.limit, SEARCH_HITS_MAX)?;
        let given = |name: String| (!name.is_empty()).then_some(name);
        let search = Search {
            filters: request.filters().collect(),
            with: given(request.with),
            reaction: given(request.reaction),
            words: request.words,
            exact: request.exact,
            alternatives: request.alternatives,
            language: request.language,
            by_relevance: request.by_relevance,
            time_limit,
            has_file: request.has_file,
            without: request.without,
            from: given(request.from),
            in_room: given(request.in_room),
            with_public_rooms: request.with_public_rooms,
            before_ms: optional(request.before_ms),
            after_ms: optional(request.after_ms),
            cursor: optional(request.cursor),
        };
        let page = self.search(UserId(request.user), &search, limit)?;
        Ok(pb::SearchResponse {
            hits: page.hits,
            next: page.next.unwrap_or(0),
            indexed: page.indexed.0,
            applied: page.applied.0,
            missing_percent: page.missing_percent,
        })
    }
}

pub(crate) fn mentions(
    reader: &mut Reader,
    request: &pb::ListMentionsRequest,
) -> Result<pb::ListMentionsResponse, QueryError> {
    let limit = page_limit(request.limit, SEARCH_HITS_MAX)?;
    let (user, cursor) = (UserId(request.user), optional(request.cursor));
    let room = optional(request.room).map(RoomId);
    Ok(reader.mentions_in(user, room, cursor, limit)?.value)
}

pub(crate) fn threads(
    reader: &mut Reader,
    request: &pb::ListThreadsRequest,
) -> Result<pb::ListThreadsResponse, QueryError> {
    let limit = page_limit(request.limit, SEARCH_HITS_MAX)?;
    let (user, cursor) = (UserId(request.user), optional(request.cursor));
    Ok(reader.threads(user, cursor, limit)?.value)
}
