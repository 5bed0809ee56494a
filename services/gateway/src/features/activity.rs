//! What concerns the caller in all rooms: mentions and threads.

use std::sync::Arc;

use axum::Json;
use axum::extract::rejection::QueryRejection;
use axum::extract::{Query, State};
use proto::v1::{ListMentionsRequest, ListThreadsRequest};
use serde::Deserialize;

use crate::app::App;
use crate::shared::convert;
use crate::shared::errors::Error;
use crate::shared::extract::Caller;
use crate::shared::limits::{SEARCH_PAGE_DEFAULT, SEARCH_PAGE_MAX};
use crate::shared::replicas::cluster::SHARD;
use crate::shared::replicas::reads::ReplicaClient;
use frames::ids::{Slot, number};
use frames::{MentionsAnswer, ThreadsAnswer};

/// The query parameters of a page.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct PageParams {
    #[serde(deserialize_with = "number")]
    cursor: u64,
    limit: Option<u32>,
    min_slot: Slot,
}

/// The parameters, and the number of entries.
fn page(query: Result<Query<PageParams>, QueryRejection>) -> Result<(PageParams, u32), Error> {
    let Query(params) = query.map_err(|rejection| Error::bad_request(rejection.body_text()))?;
    let limit = params.limit.unwrap_or(SEARCH_PAGE_DEFAULT);
    if !(1..=SEARCH_PAGE_MAX).contains(&limit) {
        return Err(Error::bad_request(format!(
            "limit: 1 to {SEARCH_PAGE_MAX} are allowed"
        )));
    }
    Ok((params, limit))
}

/// `GET /api/v1/mentions`.
pub(crate) async fn mentions(
    State(app): State<Arc<App>>,
    Caller(caller): Caller,
    query: Result<Query<PageParams>, QueryRejection>,
) -> Result<Json<MentionsAnswer>, Error> {
    let (params, limit) = page(query)?;
    let min_slot = app.reads.at_least(params.min_slot);
    let request = ListMentionsRequest {
        shard: SHARD,
        user: caller.user.id.0,
        cursor: params.cursor,
        limit,
        min_slot: min_slot.0,
    };
    let ask = |mut chat: ReplicaClient| async move { chat.list_mentions(request).await };
    let answer = app.reads.read(min_slot, ask).await;
    let answer = answer.map_err(|status| Error::from_status(&status))?;
    Ok(Json(convert::mentions(answer)))
}

/// `GET /api/v1/threads`.
pub(crate) async fn threads(
    State(app): State<Arc<App>>,
    Caller(caller): Caller,
    query: Result<Query<PageParams>, QueryRejection>,
) -> Result<Json<ThreadsAnswer>, Error> {
    let (params, limit) = page(query)?;
    let min_slot = app.reads.at_least(params.min_slot);
    let request = ListThreadsRequest {
        shard: SHARD,
        user: caller.user.id.0,
        cursor: params.cursor,
        limit,
        min_slot: min_slot.0,
    };
    let ask = |mut chat: ReplicaClient| async move { chat.list_threads(request).await };
    let answer = app.reads.read(min_slot, ask).await;
    let answer = answer.map_err(|status| Error::from_status(&status))?;
    Ok(Json(convert::threads(answer)?))
}
