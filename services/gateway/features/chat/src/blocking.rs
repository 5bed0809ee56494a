//! Hiding a direct conversation, and blocking a person's direct messages.

use axum::Json;
use axum::extract::{Path, State};
use axum::response::NoContent;
use proto::v1::{self, GetNotificationPreferencesRequest, command};

use crate::Chat;
use frames::ids::UserId;
use frames::{BlockPerson, BlockedAnswer, HideRoom};
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_shared::api::extract::{Caller, JsonBody, TrustedOrigin, WRITE, path_id};
use gateway_shared::api::routes::{Routes, api_routes};
use gateway_shared::rooms::room_id;

pub(crate) fn routes() -> Routes<Chat> {
    api_routes! {
        tag "account";
        get "/api/v1/me/blocked" => list, "getMyBlockedPeople", "List the people you have blocked";
        put "/api/v1/me/blocked/{user}" => block,
            "blockPerson", "Block or unblock a person's direct messages";
        put "/api/v1/rooms/{room}/hidden" => hide,
            "hideRoom", "Hide a direct conversation until its next message",
            |op| op.fails(&[NotMember, Forbidden]);
    }
}

async fn list(
    State(replicas): State<Replicas>,
    Caller(caller): Caller,
) -> Result<Json<BlockedAnswer>, Error> {
    let request = GetNotificationPreferencesRequest {
        user: caller.user.id.0,
    };
    let blocked = replicas.reads.query(request).await?.blocked;
    let people = blocked.into_iter().map(UserId).collect();
    Ok(Json(BlockedAnswer { people }))
}

async fn block(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Caller(caller): Caller,
    Path(user): Path<String>,
    JsonBody(BlockPerson { cid, blocked }): JsonBody<BlockPerson>,
) -> Result<NoContent, Error> {
    let user = path_id(&user, "person")?;
    let body = command::Body::BlockPerson(v1::BlockPerson { user, blocked });
    replicas.submit(caller.user.id, cid, body).await?;
    Ok(NoContent)
}

async fn hide(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Caller(caller): Caller<WRITE>,
    Path(room): Path<String>,
    JsonBody(HideRoom { cid, hidden }): JsonBody<HideRoom>,
) -> Result<NoContent, Error> {
    let room = room_id(&room)?.0;
    let body = command::Body::HideRoom(v1::HideRoom { room, hidden });
    replicas.submit(caller.user.id, cid, body).await?;
    Ok(NoContent)
}
