//! What concerns the caller: mentions, and the threads that the caller follows and reads.

use axum::Json;
use axum::extract::{Path, State};
use axum::response::NoContent;
use proto::v1::{self, ListMentionsRequest, ListThreadsRequest, command};
use serde::Deserialize;

use crate::Chat;
use frames::ids::{Slot, number};
use frames::{FollowThread, MarkThreadRead, MentionsAnswer, ThreadsAnswer};
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_shared::api::answers;
use gateway_shared::api::extract::{
    Caller, JsonBody, Limit, Params, READ, TrustedOrigin, WRITE, path_id,
};
use gateway_shared::api::routes::{Routes, api_routes};
use gateway_shared::limits::{SEARCH_PAGE_DEFAULT, SEARCH_PAGE_MAX};

pub(crate) fn routes() -> Routes<Chat> {
    api_routes! {
        tag "rooms";
        get "/api/v1/mentions" => mentions, "getMentions", "List messages that mention you";
        get "/api/v1/threads" => threads, "getThreads", "List the threads you follow";
        post "/api/v1/rooms/{room}/messages/{seq}/read" => mark_read,
            "markThreadRead", "Move your read marker in a thread",
            |op| op.fails(&[NotMember]);
        post "/api/v1/rooms/{room}/messages/{seq}/follow" => follow,
            "followThread", "Follow or unfollow a thread",
            |op| op.fails(&[NotMember]);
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
        ..Default::default()
    };
    replicas.router.markers.settle(caller.user.id).await;
    let answer = replicas.reads.query_at(params.min_slot, request).await?;
    Ok(Json(answers::threads(answer)?))
}

async fn mark_read(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Caller(caller): Caller<WRITE>,
    Path((room, thread)): Path<(String, String)>,
    JsonBody(request): JsonBody<MarkThreadRead>,
) -> Result<NoContent, Error> {
    let body = command::Body::MarkThreadRead(v1::MarkThreadRead {
        room: path_id(&room, "room")?,
        thread: path_id(&thread, "message")?,
        seq: request.seq.0,
        unread: request.unread,
    });
    replicas.submit(caller.user.id, request.cid, body).await?;
    Ok(NoContent)
}

async fn follow(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Caller(caller): Caller<WRITE>,
    Path((room, thread)): Path<(String, String)>,
    JsonBody(request): JsonBody<FollowThread>,
) -> Result<NoContent, Error> {
    let body = command::Body::FollowThread(v1::FollowThread {
        room: path_id(&room, "room")?,
        thread: path_id(&thread, "message")?,
        following: request.on,
    });
    replicas.submit(caller.user.id, request.cid, body).await?;
    Ok(NoContent)
}
