//! The routes that choose the managers of a room, restrict it or delete it.

use axum::extract::{Path, State};
use axum::response::NoContent;
use proto::v1::{self, command::Body};

use crate::Chat;
use frames::{ChangeRoomControls, DeleteRoom, MakeRoomPrivate, SetManager};
use gateway_core::auth::Auth;
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_shared::api::extract::{Admin, Caller, JsonBody, TrustedOrigin, path_id};
use gateway_shared::api::routes::{Routes, api_routes};
use gateway_shared::rooms::room_id;

pub(crate) fn routes() -> Routes<Chat> {
    api_routes! {
        tag "rooms";
        patch "/api/v1/rooms/{room}/controls" => change,
            "changeRoomControls", "Change who can post in a room, or the group that it follows",
            |op| op.fails(&[NotMember, RoomArchived]);
        put "/api/v1/rooms/{room}/managers/{user}" => set_manager,
            "setRoomManager", "Appoint or dismiss a manager of a room",
            |op| op.fails(&[NotMember]);
        post "/api/v1/rooms/{room}/make-private" => make_private,
            "makeRoomPrivate", "Make a public room private",
            |op| op.fails(&[NotMember]);
        post "/api/v1/rooms/{room}/delete" => delete,
            "deleteRoom", "Permanently delete a room with its messages and files",
            |op| op.fails(&[ConfirmationNeeded]);
    }
}

async fn change(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Caller(caller): Caller,
    Path(room): Path<String>,
    JsonBody(request): JsonBody<ChangeRoomControls>,
) -> Result<NoContent, Error> {
    let room = room_id(&room)?.0;
    let body = Body::ChangeRoomControls(v1::ChangeRoomControls {
        room,
        announcement: request.announcement,
        allow_replies: request.allow_replies,
        restrict_mentions: request.restrict_mentions,
        exempt: request.exempt.map(|users| v1::Ids {
            ids: users.iter().map(|user| user.0).collect(),
        }),
        group: request.group,
    });
    replicas.submit(caller.user.id, request.cid, body).await?;
    Ok(NoContent)
}

async fn set_manager(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Caller(caller): Caller,
    Path((room, user)): Path<(String, String)>,
    JsonBody(SetManager { cid, manager }): JsonBody<SetManager>,
) -> Result<NoContent, Error> {
    let body = Body::SetManager(v1::SetManager {
        room: room_id(&room)?.0,
        user: path_id(&user, "person")?,
        manager,
    });
    replicas.submit(caller.user.id, cid, body).await?;
    Ok(NoContent)
}

async fn make_private(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Admin(caller): Admin,
    Path(room): Path<String>,
    JsonBody(request): JsonBody<MakeRoomPrivate>,
) -> Result<NoContent, Error> {
    let room = room_id(&room)?.0;
    let body = Body::ConvertToPrivate(v1::ConvertToPrivate { room });
    replicas.submit(caller.user.id, request.cid, body).await?;
    Ok(NoContent)
}

async fn delete(
    State(replicas): State<Replicas>,
    State(auth): State<Auth>,
    _: TrustedOrigin,
    Admin(caller): Admin,
    Path(room): Path<String>,
    JsonBody(request): JsonBody<DeleteRoom>,
) -> Result<NoContent, Error> {
    let room = room_id(&room)?.0;
    auth.require_confirmed(&caller).await?;
    let body = Body::DeleteRoom(v1::DeleteRoom {
        room,
        name: request.name,
    });
    replicas.submit(caller.user.id, request.cid, body).await?;
    Ok(NoContent)
}
