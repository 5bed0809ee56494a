//! The routes for retention policies and account erasure.

mod holds;
pub mod job;

use axum::Json;
use axum::extract::{Path, State};
use axum::response::NoContent;
use ops::clock::now_ms;
use proto::limits::RETENTION_DAYS_MAX;
use proto::v1::command::Body;
use proto::v1::{self, GetRetentionRequest};
use serde::Deserialize;

use crate::Chat;
use frames::ids::{Cid, RoomId, UserId};
use frames::{EraseAccount, RetentionAnswer, RoomRetention, SetRetention, SetRoomRetention};
use gateway_core::auth::{Auth, Identity};
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_shared::api::extract::{Admin, Caller, JsonBody, Params, TrustedOrigin, path_id};
use gateway_shared::api::routes::{Routes, api_routes};

pub fn routes() -> Routes<Chat> {
    let routes = api_routes! {
        tag "workspace";
        get "/api/v1/retention" => get, "getRetention",
            "Get retention policies and the number of messages due for deletion";
        put "/api/v1/retention" => set_for_team, "setRetention", "Set the team's retention policy",
            |op| op.fails(&[ConfirmationNeeded]);
        put "/api/v1/rooms/{id}/retention" => set_for_room,
            "setRoomRetention", "Set a room's retention policy or legal hold",
            |op| op.fails(&[ConfirmationNeeded, NotFound]);
        post "/api/v1/people/{id}/erase" => erase, "eraseAccount", "Erase an account permanently",
            |op| op.fails(&[ConfirmationNeeded, NotFound]);
    };
    routes.merge(holds::routes())
}

/// With `days` or `hold`, the answer is a preview of that change.
#[derive(Debug, Default, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
struct Preview {
    /// The room whose retention policy to preview. Omit it for the team's policy.
    room: u64,
    #[cfg_attr(feature = "openapi", schemars(range(max = RETENTION_DAYS_MAX)))]
    days: Option<u32>,
    hold: Option<bool>,
}

async fn get(
    State(replicas): State<Replicas>,
    Admin(admin): Admin,
    Params(preview): Params<Preview>,
) -> Result<Json<RetentionAnswer>, Error> {
    let change = rule(preview.room, preview.days.unwrap_or_default(), preview.hold)?;
    let request = GetRetentionRequest {
        user: admin.user.id.0,
        now_ms: now_ms(),
        preview: (preview.days.is_some() || preview.hold.is_some()).then_some(change),
        holds: None,
        after_room: None,
    };
    let found = replicas.reads.query_as_admin(request).await?;
    let room = |room: v1::RoomRetention| RoomRetention {
        id: RoomId(room.room),
        name: room.name,
        days: room.days,
        hold: room.hold,
        due: room.due,
    };
    Ok(Json(RetentionAnswer {
        days: found.days,
        rooms: found.rooms.into_iter().map(room).collect(),
        due_elsewhere: found.due_elsewhere,
        has_more: found.has_more,
        unlisted_rooms: (found.unlisted_rooms > 0).then_some(found.unlisted_rooms),
        due_unlisted: (found.due_unlisted > 0).then_some(found.due_unlisted),
    }))
}

async fn set_for_team(
    State(auth): State<Auth>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    JsonBody(request): JsonBody<SetRetention>,
) -> Result<NoContent, Error> {
    submit_confirmed(
        &auth,
        &admin,
        request.cid,
        Body::SetRetention(rule(0, request.days, None)?),
    )
    .await
}

async fn set_for_room(
    State(auth): State<Auth>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    Path(id): Path<String>,
    JsonBody(request): JsonBody<SetRoomRetention>,
) -> Result<NoContent, Error> {
    let room = subject_id(&id, "room")?;
    submit_confirmed(
        &auth,
        &admin,
        request.cid,
        Body::SetRetention(rule(room, request.days, request.hold)?),
    )
    .await
}

async fn erase(
    State(auth): State<Auth>,
    _: TrustedOrigin,
    Caller(caller): Caller,
    Path(id): Path<String>,
    JsonBody(request): JsonBody<EraseAccount>,
) -> Result<NoContent, Error> {
    let user = path_id(&id, "person")?;
    let body = Body::EraseAccount(v1::EraseAccount {
        user,
        messages: request.messages,
        rooms: request.rooms,
        session: caller.token_hash.to_vec(),
    });
    submit_confirmed(&auth, &caller, request.cid, body).await?;
    auth.sessions.remove_all_of(UserId(user));
    Ok(NoContent)
}

/// Rejects the id 0, which the state machine would take for the team.
fn subject_id(id: &str, kind: &'static str) -> Result<u64, Error> {
    let id = Some(path_id(id, kind)?).filter(|id| *id != 0);
    id.ok_or_else(|| Error::no_such(kind))
}

/// Without `hold`, a room keeps its legal hold.
fn rule(room: u64, days: u32, hold: Option<bool>) -> Result<v1::SetRetention, Error> {
    match days <= RETENTION_DAYS_MAX {
        true => Ok(v1::SetRetention {
            room,
            days,
            hold: hold.unwrap_or_default(),
            days_only: room != 0 && hold.is_none(),
            ..v1::SetRetention::default()
        }),
        false => Err(Error::bad_request(format!(
            "days: must be 0 to {RETENTION_DAYS_MAX}"
        ))),
    }
}

/// The check comes before the command, whose refusal would stay with the `cid`.
async fn submit_confirmed(
    auth: &Auth,
    caller: &Identity,
    cid: Cid,
    body: Body,
) -> Result<NoContent, Error> {
    auth.require_confirmed(caller).await?;
    auth.replicas.submit(caller.user.id, cid, body).await?;
    Ok(NoContent)
}
