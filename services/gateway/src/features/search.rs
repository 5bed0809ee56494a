//! Full-text search.

pub(crate) mod query;

use aide::axum::ApiRouter;
use axum::Json;
use axum::extract::State;
use jiff::tz::TimeZone;
use proto::v1::SearchRequest;
use schemars::JsonSchema;
use serde::Deserialize;

use crate::features::search::query::parse;
use crate::shared::convert;
use crate::shared::describe::{Describe as _, api_routes};
use crate::shared::errors::Error;
use crate::shared::extract::{Caller, Limit, Params, READ};
use crate::shared::limits::{SEARCH_CHARS_MAX, SEARCH_PAGE_DEFAULT, SEARCH_PAGE_MAX};
use crate::shared::replicas::Replicas;
use crate::shared::state::SharedState;
use crate::shared::validate;
use frames::ErrorCode::TooLarge;
use frames::SearchAnswer;
use frames::ids::{Slot, UserId, number};

pub(crate) fn routes<S: SharedState>() -> ApiRouter<S> {
    api_routes! {
        tag "rooms";
        get "/api/v1/search" => search, "search", "Search messages", |op| op.fails(&[TooLarge]);
    }
}

/// The query parameters of a search.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct SearchParams {
    /// Words, "phrases" and filters such as `from:ann`.
    #[schemars(length(min = 1, max = SEARCH_CHARS_MAX))]
    q: String,
    /// The time zone for `before:`, `after:` and `on:`, such as `Europe/Berlin`. Defaults to UTC.
    #[serde(default)]
    time_zone: String,
    /// The `next` value from the previous page.
    #[serde(default, deserialize_with = "number")]
    cursor: u64,
    #[serde(default)]
    limit: Limit<SEARCH_PAGE_DEFAULT, SEARCH_PAGE_MAX>,
    /// The highest slot that the client has seen from any gateway. The response is at least this
    /// recent.
    #[serde(default)]
    min_slot: Slot,
}

async fn search(
    State(replicas): State<Replicas>,
    Caller(caller): Caller<READ>,
    Params(params): Params<SearchParams>,
) -> Result<Json<SearchAnswer>, Error> {
    let request = SearchRequest {
        cursor: params.cursor,
        limit: params.limit.get()?,
        ..request(caller.user.id, &params.q, &params.time_zone)?
    };
    let found = replicas.reads.query_at(params.min_slot, request).await?;
    Ok(Json(convert::search(found)))
}

/// The request for the text of a search, without `cursor` and `limit`.
pub(super) fn request(user: UserId, q: &str, time_zone: &str) -> Result<SearchRequest, Error> {
    validate::time_zone(time_zone)?;
    let zone = TimeZone::get(time_zone).unwrap_or(TimeZone::UTC);
    let query = parse(q, &zone)?;
    // On the wire, 0 stands for no limit.
    let limit_ms = |ms: Option<u64>| ms.map_or(0, |ms| ms.max(1));
    Ok(SearchRequest {
        user: user.0,
        words: query.words,
        without: query.excluded,
        from: query.from.unwrap_or_default(),
        in_room: query.in_room.unwrap_or_default(),
        before_ms: limit_ms(query.before_ms),
        after_ms: limit_ms(query.after_ms),
        has_file: query.has_file,
        ..Default::default()
    })
}
