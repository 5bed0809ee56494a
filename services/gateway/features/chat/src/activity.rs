//! What concerns the caller: mentions, and the threads that the caller follows.

use axum::Json;
use axum::extract::State;
use proto::v1::{ListMentionsRequest, ListThreadsRequest};
use serde::Deserialize;

use crate::Chat;
use frames::ids::{Slot, number};
use frames::{MentionsAnswer, ThreadsAnswer};
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_shared::api::answers;
use gateway_shared::api::extract::{Caller, Limit, Params, READ};
use gateway_shared::api::routes::{Routes, api_routes};
use gateway_shared::limits::{SEARCH_PAGE_DEFAULT, SEARCH_PAGE_MAX};

pub(crate) fn routes() -> Routes<Chat> {
    api_routes! {
        tag "rooms";
        get "/api/v1/mentions" => mentions, "getMentions", "List messages that mention you";
        get "/api/v1/threads" => threads, "getThreads", "List the threads you follow";
    }
}

/// The query parameters of a page.
#[derive(Debug, Default, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
struct PageParams {
    /// The `next` value from the previous page.
    #[serde(deserialize_with = "number")]
    cursor: u64,
    limit: Limit<SEARCH_PAGE_DEFAULT, SEARCH_PAGE_MAX>,
    /// The highest slot that the client has seen from any gateway. The response is at least this
    /// recent.
    min_slot: Slot,
}

async fn mentions(
    State(replicas): State<Replicas>,
    Caller(caller): Caller<READ>,
    Params(params): Params<PageParams>,
) -> Result<Json<MentionsAnswer>, Error> {
    let request = ListMentionsRequest {
        user: caller.user.id.0,
        cursor: params.cursor,
        limit: params.limit.get()?,
        ..Default::default()
    };
    replicas.router.markers.settle(caller.user.id).await;
    let answer = replicas.reads.query_at(params.min_slot, request).await?;
    Ok(Json(answers::mentions(answer)))
}

async fn threads(
    State(replicas): State<Replicas>,
    Caller(caller): Caller<READ>,
    Params(params): Params<PageParams>,
) -> Result<Json<ThreadsAnswer>, Error> {
    let request = ListThreadsRequest {
        user: caller.user.id.0,
        cursor: params.cursor,
        limit: params.limit.get()?,
    };
    replicas.router.markers.settle(caller.user.id).await;
    let answer = replicas.reads.query_at(params.min_slot, request).await?;
    Ok(Json(answers::threads(answer)?))
}
