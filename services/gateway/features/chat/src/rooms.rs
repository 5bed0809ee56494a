//! Rooms, their members and their history.

use axum::Json;
use axum::extract::{Path, State};
use proto::v1::get_history_request::Range;
use proto::v1::list_messages_request::Which;
use proto::v1::{
    FindFirstMessageRequest, FindRoomNamesRequest, GetHistoryRequest, ListMembersRequest,
    ListMessagesRequest, ListRoomsRequest,
};
use serde::Deserialize;

use crate::Chat;
use crate::selection::ListQuery;
use frames::ids::{RoomId, Seq, Slot};
use frames::{
    EventsAnswer, FirstMessageAnswer, MembersAnswer, MessagesAnswer, RoomName, RoomNamesAnswer,
    RoomsAnswer, UnreadAnswer,
};
use gateway_core::auth::Identity;
use gateway_core::convert;
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_shared::api::answers;
use gateway_shared::api::extract::{Caller, Limit, Params, READ, path_id};
use gateway_shared::api::routes::{Routes, api_routes};
use gateway_shared::limits::{HISTORY_PAGE_DEFAULT, HISTORY_PAGE_MAX};
use gateway_shared::rooms::room_id;

pub(crate) fn routes() -> Routes<Chat> {
    api_routes! {
        tag "rooms";
        get "/api/v1/rooms" => list, "getRooms", "List the rooms you are in or can join";
        get "/api/v1/room-names" => names, "getRoomNames", "Find rooms by their current and former names";
        get "/api/v1/rooms/{room}/events" => events, "getRoomEvents",
            "Get a page of a room's history",
            |op| op.fails(&[NotMember]);
        get "/api/v1/rooms/{room}/first-message" => first_message, "getRoomFirstMessage",
            "Find a room's first message from a given time on",
            |op| op.fails(&[NotMember]);
        get "/api/v1/rooms/{room}/members" => members, "getRoomMembers", "List a room's members",
            |op| op.fails(&[NotMember]);
        get "/api/v1/rooms/{room}/pins" => pins, "getRoomPins", "List a room's pinned messages",
            |op| op.without(&["before", "after", "skip_replies"]).fails(&[NotMember]);
        get "/api/v1/rooms/{room}/files" => files,
            "getRoomFiles", "List a room's messages with attachments, newest first",
            |op| op.without(&["after", "skip_replies"]).fails(&[NotMember]);
        get "/api/v1/rooms/{room}/messages/{seq}/replies" => replies,
            "getRoomMessageReplies", "List the replies to a message",
            |op| op.without(&["skip_replies"]).fails(&[NotMember]);
        get "/api/v1/rooms/{room}/messages/{seq}/versions" => versions,
            "getRoomMessageVersions", "Get a message's edit history",
            |op| op.without(&["before", "skip_replies"]).fails(&[NotMember]);
        get "/api/v1/unread" => unread,
            "getUnread", "List your rooms with their unread counts",
            |op| op.without(&["before", "after", "limit", "skip_replies"]);
    }
}

/// The query parameters that select a page.
#[derive(Debug, Default, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
struct PageQuery {
    /// Returns the newest entries before this `seq`.
    before: Option<Seq>,
    /// Returns the oldest entries after this `seq`. Cannot be combined with `before`.
    after: Option<Seq>,
    limit: Limit<HISTORY_PAGE_DEFAULT, HISTORY_PAGE_MAX>,
    /// The highest slot that the client has seen from any gateway. The response is at least this
    /// recent.
    min_slot: Slot,
    /// Leaves out replies that appear only in their threads, except as the first or last event of the page.
    /// Every `seq` that is missing between two events is then such a reply.
    skip_replies: bool,
}

async fn list(
    State(replicas): State<Replicas>,
    Caller(caller): Caller<READ>,
    Params(query): Params<ListQuery>,
) -> Result<Json<RoomsAnswer>, Error> {
    let request = ListRoomsRequest {
        user: caller.user.id.0,
        selection: query.selection()?,
        ..Default::default()
    };
    let found = replicas.reads.query_at(query.min_slot, request).await?;
    Ok(Json(RoomsAnswer {
        rooms: found.rooms.into_iter().map(convert::summary).collect(),
        has_more: found.has_more,
    }))
}

#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
struct NamesQuery {
    /// Up to 50 names without `#`, separated by commas. Case is ignored.
    names: String,
    /// The highest slot that the client has seen from any gateway. The response is at least this
    /// recent.
    #[serde(default)]
    min_slot: Slot,
}

async fn names(
    State(replicas): State<Replicas>,
    Caller(caller): Caller<READ>,
    Params(query): Params<NamesQuery>,
) -> Result<Json<RoomNamesAnswer>, Error> {
    let request = FindRoomNamesRequest {
        user: caller.user.id.0,
        names: query.names.split(',').map(str::to_owned).collect(),
    };
    let found = replicas.reads.query_at(query.min_slot, request).await?;
    let names = found.names.into_iter().map(|one| RoomName {
        name: one.name,
        room: RoomId(one.room),
        current_name: one.current_name,
        until_ms: (one.until_ms > 0).then_some(one.until_ms),
    });
    let names = names.collect();
    Ok(Json(RoomNamesAnswer { names }))
}

#[derive(Debug, Default, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(default)]
struct MemberFilter {
    /// Lists only the active guests.
    guests: bool,
}

async fn members(
    State(replicas): State<Replicas>,
    Caller(caller): Caller<READ>,
    Path(room): Path<String>,
    Params(query): Params<ListQuery>,
    Params(MemberFilter { guests }): Params<MemberFilter>,
) -> Result<Json<MembersAnswer>, Error> {
    let request = ListMembersRequest {
        guests,
        user: caller.user.id.0,
        room: room_id(&room)?.0,
        selection: query.selection()?,
    };
    let found = replicas.reads.query_at(query.min_slot, request).await?;
    let members = found.members.into_iter();
    let members = members
        .map(|one| convert::person(one.user, one.name))
        .collect();
    Ok(Json(MembersAnswer {
        members,
        has_more: found.has_more,
    }))
}

async fn events(
    State(replicas): State<Replicas>,
    Caller(caller): Caller<READ>,
    Path(room): Path<String>,
    Params(query): Params<PageQuery>,
) -> Result<Json<EventsAnswer>, Error> {
    let room = room_id(&room)?;
    let range = match (query.before, query.after) {
        (Some(_), Some(_)) => {
            return Err(Error::bad_request("use either before or after, not both"));
        }
        (None, Some(after)) => Range::After(after.0),
        (Some(before), None) => Range::Before(before.0),
        (None, None) => Range::Before(Seq::END.0),
    };
    let request = GetHistoryRequest {
        user: caller.user.id.0,
        room: room.0,
        range: Some(range),
        limit: query.limit.get()?,
        skip_replies: query.skip_replies,
    };
    let reads = &replicas.reads;
    let found = convert::events(reads.query_at(query.min_slot, request).await?);
    if let Some(after) = query.after.filter(|after| *after > found.head) {
        // The replica may only be lagging. If the leader lacks the event too, the client has seen a
        // history that a restore has undone, and would skip new events until the room catches up.
        let request = GetHistoryRequest {
            limit: 1,
            ..request
        };
        if let Ok(Some(latest)) = reads.query_leader(request).await
            && after.0 > latest.head
        {
            return Err(Error::bad_request(format!(
                "after is {}, but the room's head is {}. The chat may have been restored from a \
                 backup, so load the room again",
                after.0, latest.head
            )));
        }
    }
    Ok(Json(found))
}

#[derive(Debug, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
struct FirstMessageQuery {
    /// Unix time in milliseconds. Deleted messages and replies that appear only in a thread are skipped.
    #[serde(default)]
    from_ms: u64,
    /// The highest slot that the client has seen from any gateway. The response is at least this
    /// recent.
    #[serde(default)]
    min_slot: Slot,
}

async fn first_message(
    State(replicas): State<Replicas>,
    Caller(caller): Caller<READ>,
    Path(room): Path<String>,
    Params(query): Params<FirstMessageQuery>,
) -> Result<Json<FirstMessageAnswer>, Error> {
    let request = FindFirstMessageRequest {
        user: caller.user.id.0,
        room: room_id(&room)?.0,
        from_ms: query.from_ms,
    };
    let found = replicas.reads.query_at(query.min_slot, request).await?;
    let seq = (found.seq > 0).then_some(Seq(found.seq));
    Ok(Json(FirstMessageAnswer { seq }))
}

async fn pins(
    State(replicas): State<Replicas>,
    Caller(caller): Caller<READ>,
    Path(room): Path<String>,
    Params(query): Params<PageQuery>,
) -> Result<Json<MessagesAnswer>, Error> {
    let room = room_id(&room)?;
    related(&replicas, &caller, room, Which::Pinned(true), &query).await
}

async fn files(
    State(replicas): State<Replicas>,
    Caller(caller): Caller<READ>,
    Path(room): Path<String>,
    Params(query): Params<PageQuery>,
) -> Result<Json<MessagesAnswer>, Error> {
    let room = room_id(&room)?;
    related(&replicas, &caller, room, Which::WithFiles(true), &query).await
}

async fn replies(
    State(replicas): State<Replicas>,
    Caller(caller): Caller<READ>,
    Path((room, seq)): Path<(String, String)>,
    Params(query): Params<PageQuery>,
) -> Result<Json<MessagesAnswer>, Error> {
    let room = room_id(&room)?;
    let seq = path_id(&seq, "message")?;
    let which = match (query.before, query.after) {
        (Some(_), None) => Which::NewestRepliesTo(seq),
        _ => Which::RepliesTo(seq),
    };
    replicas.router.markers.settle(caller.user.id).await;
    related(&replicas, &caller, room, which, &query).await
}

async fn versions(
    State(replicas): State<Replicas>,
    Caller(caller): Caller<READ>,
    Path((room, seq)): Path<(String, String)>,
    Params(query): Params<PageQuery>,
) -> Result<Json<MessagesAnswer>, Error> {
    let room = room_id(&room)?;
    let which = Which::VersionsOf(path_id(&seq, "message")?);
    related(&replicas, &caller, room, which, &query).await
}

async fn unread(
    State(replicas): State<Replicas>,
    Caller(caller): Caller<READ>,
    Params(query): Params<PageQuery>,
) -> Result<Json<UnreadAnswer>, Error> {
    replicas.router.markers.settle(caller.user.id).await;
    let state = replicas
        .reads
        .user_state(caller.user.id, query.min_slot)
        .await?;
    Ok(Json(UnreadAnswer { rooms: state.rooms }))
}

async fn related(
    replicas: &Replicas,
    caller: &Identity,
    room: RoomId,
    which: Which,
    query: &PageQuery,
) -> Result<Json<MessagesAnswer>, Error> {
    let before = match (&which, query.before) {
        (Which::WithFiles(_), before) => before.unwrap_or(Seq::END).0,
        // To a replica, 0 means no bound.
        (Which::NewestRepliesTo(_), Some(before)) => before.0.max(1),
        (_, None) => 0,
        (_, Some(_)) => return Err(Error::bad_request("before: not supported here")),
    };
    let request = ListMessagesRequest {
        user: caller.user.id.0,
        room: room.0,
        which: Some(which),
        before,
        after: query.after.unwrap_or_default().0,
        limit: query.limit.get()?,
    };
    let found = replicas.reads.query_at(query.min_slot, request).await?;
    Ok(Json(answers::messages(found)))
}
