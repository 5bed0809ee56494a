//! Previews of links to other sites: the team's setting, and the previews of a message.

pub mod job;
mod limits;
mod links;
mod page;

use axum::Json;
use axum::extract::{Path, State};
use axum::response::NoContent;
use proto::v1::{self, ListLinkPreviewsRequest, command};

use frames::{
    EnableLinkPreviews, LinkPreview, LinkPreviewSettingsAnswer, LinkPreviewsAnswer,
    RemoveLinkPreview,
};
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_core::state::BaseState;
use gateway_shared::api::extract::{
    Admin, Caller, Freshness, JsonBody, Params, READ, TrustedOrigin, WRITE, path_id,
};
use gateway_shared::api::routes::{Routes, api_routes};
use gateway_shared::team::has_link_previews;

pub fn routes() -> Routes<BaseState> {
    let of_team = api_routes! {
        tag "workspace";
        get "/api/v1/link-previews" => settings,
            "getLinkPreviewSettings", "Check whether link previews are enabled";
        put "/api/v1/link-previews" => enable,
            "setLinkPreviewSettings", "Turn link previews on or off";
    };
    of_team.merge(api_routes! {
        tag "rooms";
        get "/api/v1/rooms/{room}/messages/{seq}/previews" => list,
            "getLinkPreviews", "List a message's link previews",
            |op| op.fails(&[NotMember]);
        post "/api/v1/rooms/{room}/messages/{seq}/previews/remove" => remove,
            "removeLinkPreview", "Remove a link preview from your message",
            |op| op.fails(&[NotMember, RoomArchived]);
    })
}

async fn settings(
    State(replicas): State<Replicas>,
    _: Admin,
) -> Result<Json<LinkPreviewSettingsAnswer>, Error> {
    let enabled = has_link_previews(&replicas).await?;
    Ok(Json(LinkPreviewSettingsAnswer { enabled }))
}

async fn enable(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    JsonBody(request): JsonBody<EnableLinkPreviews>,
) -> Result<NoContent, Error> {
    let enabled = request.enabled;
    let body = command::Body::EnableLinkPreviews(v1::EnableLinkPreviews { enabled });
    replicas.submit(admin.user.id, request.cid, body).await?;
    Ok(NoContent)
}

async fn list(
    State(replicas): State<Replicas>,
    Caller(caller): Caller<READ>,
    Path((room, seq)): Path<(String, String)>,
    Params(query): Params<Freshness>,
) -> Result<Json<LinkPreviewsAnswer>, Error> {
    let request = ListLinkPreviewsRequest {
        user: caller.user.id.0,
        room: path_id(&room, "room")?,
        seq: path_id(&seq, "message")?,
    };
    let found = replicas
        .reads
        .query_at(query.min_slot, request)
        .await?
        .previews;
    let previews = found.into_iter().map(LinkPreview::from).collect();
    Ok(Json(LinkPreviewsAnswer { previews }))
}

async fn remove(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Caller(caller): Caller<WRITE>,
    Path((room, seq)): Path<(String, String)>,
    JsonBody(request): JsonBody<RemoveLinkPreview>,
) -> Result<NoContent, Error> {
    let body = command::Body::RemoveLinkPreview(v1::RemoveLinkPreview {
        room: path_id(&room, "room")?,
        seq: path_id(&seq, "message")?,
        url: request.url,
    });
    replicas.submit(caller.user.id, request.cid, body).await?;
    Ok(NoContent)
}
