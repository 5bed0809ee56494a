//! Rooms, their members and their history.

use std::sync::Arc;

use axum::Json;
use axum::extract::rejection::QueryRejection;
use axum::extract::{Path, Query, State};
use axum::http::StatusCode;
use proto::v1::outcome;
use serde::Deserialize;

use crate::app::{App, Identity};
use crate::shared::errors::Error;
use crate::shared::extract::{Caller, JsonBody, TrustedOrigin};
use crate::shared::limits::{HISTORY_PAGE_DEFAULT, HISTORY_PAGE_MAX};
use crate::shared::replicas::reads::{Page, Related};
use crate::shared::replicas::router::accepted;
use crate::transport::socket::requests;
use frames::ids::{MsgNo, RoomId, Seq, Slot};
use frames::{
    ErrorCode, EventsAnswer, MembersAnswer, MessagesAnswer, NewMessage, Posted, RoomsAnswer,
    UnreadAnswer,
};

/// The query parameters that select a page.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct PageQuery {
    before: Option<Seq>,
    after: Option<Seq>,
    limit: Option<u32>,
    min_slot: Slot,
}

type QueryResult = Result<Query<PageQuery>, QueryRejection>;

fn parse_query(query: QueryResult) -> Result<PageQuery, Error> {
    match query {
        Ok(Query(query)) => Ok(query),
        Err(rejection) => Err(Error::bad_request(rejection.body_text())),
    }
}

impl PageQuery {
    fn limit(&self) -> Result<u32, Error> {
        let limit = self.limit.unwrap_or(HISTORY_PAGE_DEFAULT);
        if (1..=HISTORY_PAGE_MAX).contains(&limit) {
            return Ok(limit);
        }
        Err(Error::bad_request(format!(
            "limit: 1 to {HISTORY_PAGE_MAX} are allowed"
        )))
    }
}

pub(super) fn room_id(room: &str) -> Result<RoomId, Error> {
    let room = room.parse().ok().map(RoomId);
    room.ok_or_else(|| Error::new(ErrorCode::NotFound, "there is no such room"))
}

/// `GET /api/v1/rooms`.
pub(crate) async fn list(
    State(app): State<Arc<App>>,
    Caller(caller): Caller,
    query: QueryResult,
) -> Result<Json<RoomsAnswer>, Error> {
    let min_slot = parse_query(query)?.min_slot;
    let rooms = app.reads.rooms(caller.user.id, min_slot).await?;
    Ok(Json(RoomsAnswer { rooms }))
}

/// `GET /api/v1/rooms/{room}/members`.
pub(crate) async fn members(
    State(app): State<Arc<App>>,
    Caller(caller): Caller,
    Path(room): Path<String>,
    query: QueryResult,
) -> Result<Json<MembersAnswer>, Error> {
    let (room, min_slot) = (room_id(&room)?, parse_query(query)?.min_slot);
    let members = app.reads.members(caller.user.id, room, min_slot).await?;
    Ok(Json(MembersAnswer { members }))
}

/// `GET /api/v1/rooms/{room}/events`.
pub(crate) async fn events(
    State(app): State<Arc<App>>,
    Caller(caller): Caller,
    Path(room): Path<String>,
    query: QueryResult,
) -> Result<Json<EventsAnswer>, Error> {
    let (room, query) = (room_id(&room)?, parse_query(query)?);
    let page = match (query.before, query.after) {
        (Some(_), Some(_)) => {
            return Err(Error::bad_request("use either before or after, not both"));
        }
        (None, Some(after)) => Page::After(after),
        (Some(before), None) => Page::Before(before),
        (None, None) => Page::Before(Seq::END),
    };
    let limit = query.limit()?;
    let reads = &app.reads;
    Ok(Json(
        reads
            .history(caller.user.id, room, page, limit, query.min_slot)
            .await?,
    ))
}

/// `GET /api/v1/rooms/{room}/pins`.
pub(crate) async fn pins(
    State(app): State<Arc<App>>,
    Caller(caller): Caller,
    Path(room): Path<String>,
    query: QueryResult,
) -> Result<Json<MessagesAnswer>, Error> {
    let (room, query) = (room_id(&room)?, parse_query(query)?);
    related(&app, &caller, room, Related::Pinned, &query).await
}

/// `GET /api/v1/rooms/{room}/files`.
pub(crate) async fn files(
    State(app): State<Arc<App>>,
    Caller(caller): Caller,
    Path(room): Path<String>,
    query: QueryResult,
) -> Result<Json<MessagesAnswer>, Error> {
    let (room, query) = (room_id(&room)?, parse_query(query)?);
    let before = query.before.unwrap_or(Seq::END);
    let query = PageQuery {
        before: None,
        ..query
    };
    related(&app, &caller, room, Related::WithFiles(before), &query).await
}

/// `POST /api/v1/rooms/{room}/messages`: what the frame `send` does, with one request.
pub(crate) async fn post(
    State(app): State<Arc<App>>,
    _: TrustedOrigin,
    Caller(caller): Caller,
    Path(room): Path<String>,
    JsonBody(message): JsonBody<NewMessage>,
) -> Result<(StatusCode, Json<Posted>), Error> {
    let room = room_id(&room)?;
    app.user_limiter.count_request(caller.user.id)?;
    let NewMessage {
        cid,
        body,
        reply_to,
        files,
    } = message;
    let body = requests::post(room, body, reply_to, &files)?;
    let outcome = app.router.execute(caller.user.id, cid, body).await?;
    let (slot, dup) = (Slot(outcome.slot), outcome.duplicate);
    match accepted(outcome)? {
        outcome::Result::MessagePosted(posted) => {
            let posted = Posted {
                seq: Seq(posted.seq),
                msg_no: MsgNo(posted.msg_no),
                slot,
                ts: posted.timestamp_ms,
                dup,
            };
            Ok((StatusCode::CREATED, Json(posted)))
        }
        _ => Err(Error::bad_request(
            "cid: already used for another kind of request",
        )),
    }
}

/// `GET /api/v1/rooms/{room}/messages/{seq}/replies`.
pub(crate) async fn replies(
    State(app): State<Arc<App>>,
    Caller(caller): Caller,
    Path((room, seq)): Path<(String, String)>,
    query: QueryResult,
) -> Result<Json<MessagesAnswer>, Error> {
    let (room, query) = (room_id(&room)?, parse_query(query)?);
    related(
        &app,
        &caller,
        room,
        Related::Replies(message_seq(&seq)?),
        &query,
    )
    .await
}

/// `GET /api/v1/rooms/{room}/messages/{seq}/versions`.
pub(crate) async fn versions(
    State(app): State<Arc<App>>,
    Caller(caller): Caller,
    Path((room, seq)): Path<(String, String)>,
    query: QueryResult,
) -> Result<Json<MessagesAnswer>, Error> {
    let (room, query) = (room_id(&room)?, parse_query(query)?);
    related(
        &app,
        &caller,
        room,
        Related::Versions(message_seq(&seq)?),
        &query,
    )
    .await
}

/// `GET /api/v1/unread`.
pub(crate) async fn unread(
    State(app): State<Arc<App>>,
    Caller(caller): Caller,
    query: QueryResult,
) -> Result<Json<UnreadAnswer>, Error> {
    let min_slot = parse_query(query)?.min_slot;
    let state = app.reads.user_state(caller.user.id, min_slot).await?;
    Ok(Json(UnreadAnswer { rooms: state.rooms }))
}

fn message_seq(seq: &str) -> Result<Seq, Error> {
    let seq = seq.parse().ok().map(Seq);
    seq.ok_or_else(|| Error::new(ErrorCode::NotFound, "there is no such message"))
}

async fn related(
    app: &App,
    caller: &Identity,
    room: RoomId,
    which: Related,
    query: &PageQuery,
) -> Result<Json<MessagesAnswer>, Error> {
    if query.before.is_some() {
        return Err(Error::bad_request("before: not supported here"));
    }
    let page = (query.after.unwrap_or_default(), query.limit()?);
    let messages = app
        .reads
        .messages(caller.user.id, room, which, page, query.min_slot);
    Ok(Json(messages.await?))
}
