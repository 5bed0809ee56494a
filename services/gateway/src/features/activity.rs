//! What concerns the caller in all rooms: mentions and threads.

use aide::axum::ApiRouter;
use axum::Json;
use axum::extract::State;
use proto::v1::{ListMentionsRequest, ListThreadsRequest};
use schemars::JsonSchema;
use serde::Deserialize;

use crate::shared::convert;
use crate::shared::describe::api_routes;
use crate::shared::errors::Error;
use crate::shared::extract::{Caller, Limit, Params, READ};
use crate::shared::limits::{SEARCH_PAGE_DEFAULT, SEARCH_PAGE_MAX};
use crate::shared::replicas::Replicas;
use crate::shared::state::SharedState;
use frames::ids::{Slot, number};
use frames::{MentionsAnswer, ThreadsAnswer};

pub(crate) fn routes<S: SharedState>() -> ApiRouter<S> {
    api_routes! {
        tag "rooms";
        get "/api/v1/mentions" => mentions, "getMentions", "Messages that mention the caller";
        get "/api/v1/threads" => threads, "getThreads", "The caller's threads";
    }
}

/// The query parameters of a page.
#[derive(Debug, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
struct PageParams {
    /// The `next` of the page before.
    #[serde(deserialize_with = "number")]
    cursor: u64,
    limit: Limit<SEARCH_PAGE_DEFAULT, SEARCH_PAGE_MAX>,
    /// The highest slot that the client has seen from any gateway: the answer is not older.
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
    let answer = replicas.reads.query_at(params.min_slot, request).await?;
    Ok(Json(convert::mentions(answer)))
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
        ..Default::default()
    };
    let answer = replicas.reads.query_at(params.min_slot, request).await?;
    Ok(Json(convert::threads(answer)?))
}
