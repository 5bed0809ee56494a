//! The caller's sidebar sections.

use axum::Json;
use axum::extract::State;
use axum::response::NoContent;
use proto::v1::{self, command};

use crate::Chat;
use frames::{SectionsAnswer, SetSections};
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_shared::api::extract::{Caller, JsonBody, TrustedOrigin};
use gateway_shared::api::routes::{Routes, api_routes};

pub(crate) fn routes() -> Routes<Chat> {
    api_routes! {
        tag "account";
        get "/api/v1/me/sections" => list, "getMySections", "List your sidebar sections";
        put "/api/v1/me/sections" => replace, "setMySections", "Replace your sidebar sections";
    }
}

async fn list(
    State(replicas): State<Replicas>,
    Caller(caller): Caller,
) -> Result<Json<SectionsAnswer>, Error> {
    let sections = gateway_shared::sections::of(&replicas, caller.user.id).await?;
    Ok(Json(SectionsAnswer { sections }))
}

async fn replace(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Caller(caller): Caller,
    JsonBody(request): JsonBody<SetSections>,
) -> Result<NoContent, Error> {
    let sections = request.sections.into_iter().map(Into::into).collect();
    let body = command::Body::SetSections(v1::SetSections { sections });
    replicas.submit(caller.user.id, request.cid, body).await?;
    Ok(NoContent)
}
