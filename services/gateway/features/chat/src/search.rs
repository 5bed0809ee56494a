//! Full-text search.

use axum::Json;
use axum::extract::State;
use proto::v1::SearchRequest;
use serde::Deserialize;

use crate::Chat;
use frames::SearchAnswer;
use frames::ids::{Slot, number};
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_shared::api::answers;
use gateway_shared::api::extract::{Caller, Limit, Params, READ};
use gateway_shared::api::routes::{Routes, api_routes};
use gateway_shared::limits::{SEARCH_PAGE_DEFAULT, SEARCH_PAGE_MAX};
use gateway_shared::search::request;

#[cfg(feature = "openapi")]
use gateway_shared::limits::SEARCH_CHARS_MAX;

pub(crate) fn routes() -> Routes<Chat> {
    api_routes! {
        tag "rooms";
        get "/api/v1/search" => search, "search", "Search messages", |op| op.fails(&[TooLarge]);
    }
}

/// The query parameters of a search.
#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
struct SearchParams {
    /// Words, "phrases" and filters such as `from:ann`.
    #[cfg_attr(feature = "openapi", schemars(length(min = 1, max = SEARCH_CHARS_MAX)))]
    q: String,
    /// The time zone for date filters, such as `Europe/Berlin`. Defaults to UTC.
    #[serde(default)]
    time_zone: String,
    /// A language tag such as `de`. Words also match their other forms in this language and in English.
    #[serde(default)]
    language: String,
    #[serde(default)]
    sort: SearchOrder,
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

/// The order of search results.
#[derive(Debug, Default, Deserialize, PartialEq, Eq)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
enum SearchOrder {
    #[default]
    Newest,
    Relevance,
}

async fn search(
    State(replicas): State<Replicas>,
    Caller(caller): Caller<READ>,
    Params(params): Params<SearchParams>,
) -> Result<Json<SearchAnswer>, Error> {
    let (parsed, unknown_filters) = request(caller.user.id, &params.q, &params.time_zone)?;
    let request = SearchRequest {
        cursor: params.cursor,
        with_public_rooms: true,
        language: params.language,
        by_relevance: params.sort == SearchOrder::Relevance,
        limit: params.limit.get()?,
        ..parsed
    };
    let found = replicas.reads.query_at(params.min_slot, request).await?;
    Ok(Json(answers::search(found, unknown_filters)))
}
