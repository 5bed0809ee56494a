//! The routes with which owners find, place and lift legal holds.

use axum::Json;
use axum::extract::{Path, State};
use axum::response::NoContent;
use proto::limits::HOLDS_PAGE_MAX;
use proto::v1::command::Body;
use proto::v1::record_transfer::Kind;
use proto::v1::{self, GetRetentionRequest, HoldRoomFilter, HoldsPage, ListHolds};
use serde::Deserialize;

use super::{subject_id, submit_confirmed};
use crate::Chat;
use frames::ids::{RoomId, UserId};
use frames::{HeldPeopleAnswer, HeldPerson, HoldRoom, HoldRoomsAnswer, RoomKind, SetLegalHold};
use gateway_core::auth::{Auth, Identity};
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_shared::api::extract::{Admin, JsonBody, Limit, Params, TrustedOrigin};
use gateway_shared::api::routes::{Routes, api_routes};
use gateway_shared::audit::record_read;

type PageSize = Limit<50, { HOLDS_PAGE_MAX as u32 }>;

pub(super) fn routes() -> Routes<Chat> {
    api_routes! {
        tag "workspace";
        get "/api/v1/legal-holds/people" => people,
            "getHeldPeople", "List the people on legal hold (owners only)";
        put "/api/v1/legal-holds/people/{id}" => set_for_person,
            "setPersonHold", "Place or lift a legal hold on all conversations of a person",
            |op| op.fails(&[ConfirmationNeeded, NotFound]);
        get "/api/v1/legal-holds/rooms" => rooms,
            "getHoldRooms", "Find rooms and their legal holds, including private ones (owners only)";
        put "/api/v1/legal-holds/rooms/{id}" => set_for_room,
            "setRoomHold", "Place or lift a legal hold on any room",
            |op| op.fails(&[ConfirmationNeeded, NotFound]);
    }
}

#[derive(Debug, Default, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
struct PeopleParams {
    /// The `next` value from the previous page.
    after: u64,
    limit: PageSize,
}

#[derive(Debug, Default, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
struct RoomsParams {
    /// The `next` value from the previous page.
    after: u64,
    limit: PageSize,
    /// Returns only rooms that have a legal hold of their own.
    held: bool,
    /// Returns only rooms that this user is in, or has left while on legal hold.
    person: u64,
    /// Returns only rooms whose name contains this text. Use `person` to find direct messages.
    q: String,
}

async fn people(
    State(replicas): State<Replicas>,
    Admin(owner): Admin,
    Params(params): Params<PeopleParams>,
) -> Result<Json<HeldPeopleAnswer>, Error> {
    let list = ListHolds {
        after: params.after,
        limit: params.limit.get()?,
        rooms: None,
    };
    let page = read(&replicas, &owner, list).await?;
    let person = |account: v1::HeldAccount| HeldPerson {
        id: UserId(account.user),
        name: account.name,
        since_ms: account.since_ms,
    };
    Ok(Json(HeldPeopleAnswer {
        people: page.accounts.into_iter().map(person).collect(),
        next: (page.next > 0).then_some(page.next),
    }))
}

async fn rooms(
    State(replicas): State<Replicas>,
    Admin(owner): Admin,
    Params(params): Params<RoomsParams>,
) -> Result<Json<HoldRoomsAnswer>, Error> {
    let list = ListHolds {
        after: params.after,
        limit: params.limit.get()?,
        rooms: Some(HoldRoomFilter {
            held: params.held,
            person: params.person,
            text: params.q,
        }),
    };
    let page = read(&replicas, &owner, list).await?;
    let is_private = |room: &v1::HoldRoom| room.kind() != v1::RoomKind::Public;
    if page.rooms.iter().any(is_private) {
        record_read(&replicas, &owner, Kind::ListPrivate, None).await?;
    }
    let room = |room: v1::HoldRoom| HoldRoom {
        id: RoomId(room.room),
        kind: match room.kind() {
            v1::RoomKind::Direct => RoomKind::Direct,
            v1::RoomKind::Private => RoomKind::Private,
            _ => RoomKind::Public,
        },
        name: room.name,
        members: room.members,
        hold: room.hold,
        person_hold: room.person_hold,
        deleted: room.deleted,
    };
    Ok(Json(HoldRoomsAnswer {
        rooms: page.rooms.into_iter().map(room).collect(),
        next: (page.next > 0).then_some(page.next),
    }))
}

async fn read(replicas: &Replicas, owner: &Identity, list: ListHolds) -> Result<HoldsPage, Error> {
    let request = GetRetentionRequest {
        user: owner.user.id.0,
        holds: Some(list),
        ..GetRetentionRequest::default()
    };
    let found = replicas.reads.query_as_admin(request).await?;
    Ok(found.holds.unwrap_or_default())
}

async fn set_for_person(
    State(auth): State<Auth>,
    _: TrustedOrigin,
    Admin(owner): Admin,
    Path(id): Path<String>,
    JsonBody(request): JsonBody<SetLegalHold>,
) -> Result<NoContent, Error> {
    let change = v1::SetRetention {
        user: subject_id(&id, "person")?,
        hold: request.hold,
        ..v1::SetRetention::default()
    };
    submit_confirmed(&auth, &owner, request.cid, Body::SetRetention(change)).await
}

async fn set_for_room(
    State(auth): State<Auth>,
    _: TrustedOrigin,
    Admin(owner): Admin,
    Path(id): Path<String>,
    JsonBody(request): JsonBody<SetLegalHold>,
) -> Result<NoContent, Error> {
    let change = v1::SetRetention {
        room: subject_id(&id, "room")?,
        hold: request.hold,
        hold_only: true,
        ..v1::SetRetention::default()
    };
    submit_confirmed(&auth, &owner, request.cid, Body::SetRetention(change)).await
}
