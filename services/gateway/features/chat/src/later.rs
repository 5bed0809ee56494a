//! "Later": one read of the caller's saved messages, reminders and scheduled messages, and the
//! requests that save a message.

mod scheduled;

use axum::Json;
use axum::extract::{Path, State};
use axum::response::NoContent;
use proto::v1::{SaveMessage, command};
use serde::Deserialize;

use crate::Chat;
use frames::LaterAnswer;
use frames::ids::{Slot, UserId};
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_shared::api::extract::{Caller, Params, READ, TrustedOrigin, WRITE, path_id};
use gateway_shared::api::routes::{Routes, api_routes};
use gateway_shared::later;

pub(crate) fn routes() -> Routes<Chat> {
    let routes = api_routes! {
        tag "account";
        get "/api/v1/later" => list,
            "getLater", "List your saved messages, reminders and scheduled messages";
        put "/api/v1/later/saved/{room}/{seq}" => save, "saveMessage", "Save a message for later",
            |op| op.fails(&[ErrorCode::BadRequest, ErrorCode::NotFound, ErrorCode::NotMember]);
        delete "/api/v1/later/saved/{room}/{seq}" => unsave,
            "unsaveMessage", "Remove a message from your saved messages";
    };
    routes.merge(scheduled::routes())
}

#[derive(Debug, Default, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields)]
struct ListParams {
    /// Whether to include the content of saved messages and of messages with reminders.
    messages: bool,
    /// The highest slot that the client has seen from any gateway. The response is at least this
    /// recent.
    min_slot: Slot,
}

async fn list(
    State(replicas): State<Replicas>,
    Caller(caller): Caller<READ>,
    Params(params): Params<ListParams>,
) -> Result<Json<LaterAnswer>, Error> {
    later::of(&replicas, caller.user.id, params.messages, params.min_slot)
        .await
        .map(Json)
}

async fn save(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Caller(caller): Caller<WRITE>,
    Path((room, seq)): Path<(String, String)>,
) -> Result<NoContent, Error> {
    set_saved(&replicas, caller.user.id, &room, &seq, true).await
}

async fn unsave(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Caller(caller): Caller<WRITE>,
    Path((room, seq)): Path<(String, String)>,
) -> Result<NoContent, Error> {
    set_saved(&replicas, caller.user.id, &room, &seq, false).await
}

async fn set_saved(
    replicas: &Replicas,
    user: UserId,
    room: &str,
    seq: &str,
    saved: bool,
) -> Result<NoContent, Error> {
    let (room, seq) = (path_id(room, "room")?, path_id(seq, "message")?);
    let body = command::Body::SaveMessage(SaveMessage { room, seq, saved });
    replicas.submit_once(user, body).await?;
    Ok(NoContent)
}
