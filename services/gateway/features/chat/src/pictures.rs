//! Profile photos, custom emoji and the team logo. Each is stored as a file.

use axum::Json;
use axum::body::Body;
use axum::extract::{Path, State};
use axum::http::HeaderMap;
use axum::response::{NoContent, Response};
use content::emoji::is_standard_name;
use proto::Reason;
use proto::v1::{
    AddEmoji, DeleteEmoji, GetFileRequest, GetSettingsRequest, ListEmojiRequest, SetPicture,
    SetTeamLogo, command,
};
use serde::Deserialize;
use uuid::Uuid;

use crate::Chat;
use frames::ErrorCode::{Forbidden, NameTaken};
use frames::ids::{Cid, FileId, UserId};
use frames::limits::{EMOJI_NAME_BYTES_MAX, is_emoji_name};
use frames::{AccountRole, EmojiAnswer, EmojiEntry, Me, TokenScope};
use gateway_core::auth::Auth;
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_shared::api::extract::{
    Admin, Caller, Freshness, Params, READ, TrustedOrigin, WRITE, path_id,
};
use gateway_shared::api::routes::{Routes, api_routes};
use gateway_shared::files::Files;
use images::conversion::Purpose;

#[cfg(feature = "openapi")]
use {
    aide::transform::TransformOperation,
    frames::ErrorCode::{NotFound, Overloaded, TooLarge},
    gateway_shared::api::describe::Describe as _,
};

/// For the description of the API, as [`is_emoji_name`] checks it.
#[cfg(feature = "openapi")]
const EMOJI_NAME: &str = "^[a-z0-9_+-]{1,48}$";
const _: () = assert!(EMOJI_NAME_BYTES_MAX == 48, "as `EMOJI_NAME` has it");

pub(crate) fn routes() -> Routes<Chat> {
    api_routes! {
        tag "workspace";
        delete "/api/v1/people/{id}/picture" => remove_picture,
            "deletePicture", "Remove a profile photo (admins can remove another user's)";
        get "/api/v1/emoji" => list_emoji, "getEmoji", "List custom emoji";
        delete "/api/v1/emoji/{name}" => delete_emoji, "deleteEmoji", "Delete a custom emoji",
            |op| op.path_text("name", EMOJI_NAME);
    }
}

/// The routes whose body is a picture. They have the limits of uploads.
pub(crate) fn upload_routes() -> Routes<Chat> {
    api_routes! {
        tag "files";
        put "/api/v1/me/picture" => set_picture,
            "setPicture", "Set your profile photo", describe_upload;
        get "/api/v1/settings/logo" => logo, "getLogo", "Download the team logo", describe_logo;
        put "/api/v1/settings/logo" => set_logo, "setLogo", "Set the team logo", describe_upload;
        delete "/api/v1/settings/logo" => remove_logo, "deleteLogo", "Remove the team logo";
        put "/api/v1/emoji/{name}/picture" => add_emoji, "createEmoji", "Add a custom emoji",
            |op| op.with(describe_upload).path_text("name", EMOJI_NAME).fails(&[NameTaken]);
    }
}

#[cfg(feature = "openapi")]
fn describe_upload(op: TransformOperation<'_>) -> TransformOperation<'_> {
    op.takes("application/octet-stream")
        .fails(&[TooLarge, Overloaded])
}

#[cfg(feature = "openapi")]
fn describe_logo(op: TransformOperation<'_>) -> TransformOperation<'_> {
    op.responds(200, "The image", &["application/octet-stream", "*/*"])
        .responds(304, "Not modified: `If-None-Match` matches", &[])
        .fails(&[NotFound, Overloaded])
}

#[derive(Debug, Default, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(default)]
struct UploadQuery {
    /// The idempotency key. A retry with the same `cid` has no further effect.
    cid: Option<Cid>,
}

async fn set_picture(
    State(files): State<Files>,
    State(auth): State<Auth>,
    _: TrustedOrigin,
    Caller(caller): Caller<WRITE>,
    Params(query): Params<UploadQuery>,
    body: Body,
) -> Result<NoContent, Error> {
    require_profile_scope(&caller.user)?;
    let user = caller.user.id;
    let file = files.receive_picture(user, Purpose::Profile, body).await?;
    let set = command::Body::SetPicture(SetPicture {
        user: user.0,
        file: file.0,
    });
    submit_with_upload(&auth.replicas, &files, user, query.cid, file, set).await?;
    // The log reports the change to all gateways a moment later, but this caller reads `me` next.
    auth.sessions.remove_all_of(user);
    Ok(NoContent)
}

async fn remove_picture(
    State(auth): State<Auth>,
    _: TrustedOrigin,
    Caller(caller): Caller<WRITE>,
    Path(id): Path<String>,
) -> Result<NoContent, Error> {
    require_profile_scope(&caller.user)?;
    let user = path_id(&id, "person")?;
    let body = command::Body::SetPicture(SetPicture { user, file: 0 });
    auth.replicas.submit_once(caller.user.id, body).await?;
    auth.sessions.remove_all_of(UserId(user));
    Ok(NoContent)
}

/// A profile needs the scope `all`. The token of a bot has only `write`, and is its only way in.
fn require_profile_scope(user: &Me) -> Result<(), Error> {
    if user.role == AccountRole::Bot || user.scope.is_none_or(|scope| scope == TokenScope::All) {
        return Ok(());
    }
    let message = "the access token's scope does not allow this request";
    Err(Error::new(Forbidden, message).because(Reason::INSUFFICIENT_SCOPE))
}

/// It needs no session, because the sign-in page shows it.
async fn logo(
    State(files): State<Files>,
    State(replicas): State<Replicas>,
    headers: HeaderMap,
) -> Result<Response, Error> {
    let stored = replicas.reads.query(GetSettingsRequest::default()).await?;
    let file = stored.settings.unwrap_or_default().logo;
    if file == 0 {
        return Err(Error::no_such("logo"));
    }
    let request = GetFileRequest {
        file,
        ..Default::default()
    };
    let found = replicas.reads.query(request).await?;
    files.download(UserId(0), found, &headers, false).await
}

async fn set_logo(
    State(files): State<Files>,
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    Params(query): Params<UploadQuery>,
    body: Body,
) -> Result<NoContent, Error> {
    let user = admin.user.id;
    let file = files.receive_picture(user, Purpose::Logo, body).await?;
    let set = command::Body::SetTeamLogo(SetTeamLogo { file: file.0 });
    submit_with_upload(&replicas, &files, user, query.cid, file, set).await?;
    Ok(NoContent)
}

async fn remove_logo(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Admin(admin): Admin,
) -> Result<NoContent, Error> {
    let body = command::Body::SetTeamLogo(SetTeamLogo { file: 0 });
    replicas.submit_once(admin.user.id, body).await?;
    Ok(NoContent)
}

async fn list_emoji(
    State(replicas): State<Replicas>,
    Caller(caller): Caller<READ>,
    Params(query): Params<Freshness>,
) -> Result<Json<EmojiAnswer>, Error> {
    let request = ListEmojiRequest {
        user: caller.user.id.0,
    };
    let found = replicas.reads.query_at(query.min_slot, request).await?;
    let emoji = found.emoji.into_iter().map(EmojiEntry::from).collect();
    Ok(Json(EmojiAnswer { emoji }))
}

async fn add_emoji(
    State(files): State<Files>,
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Caller(caller): Caller,
    Path(name): Path<String>,
    Params(query): Params<UploadQuery>,
    body: Body,
) -> Result<NoContent, Error> {
    if !is_emoji_name(&name) {
        return Err(Error::bad_request(format!(
            "name: must have 1 to {EMOJI_NAME_BYTES_MAX} lower-case letters, digits, _, - or +"
        )));
    }
    if is_standard_name(&name) {
        let message = "name: a standard emoji already has this name; choose another one";
        return Err(Error::new(NameTaken, message).because(Reason::EMOJI_NAME_TAKEN));
    }
    let user = caller.user.id;
    let file = files.receive_picture(user, Purpose::Emoji, body).await?;
    let add = command::Body::AddEmoji(AddEmoji { name, file: file.0 });
    submit_with_upload(&replicas, &files, user, query.cid, file, add).await?;
    Ok(NoContent)
}

async fn delete_emoji(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Caller(caller): Caller,
    Path(name): Path<String>,
) -> Result<NoContent, Error> {
    if !is_emoji_name(&name) {
        return Err(Error::no_such("emoji"));
    }
    let body = command::Body::DeleteEmoji(DeleteEmoji { name });
    replicas.submit_once(caller.user.id, body).await?;
    Ok(NoContent)
}

/// Submits a command that takes an upload. A refusal or a retry leaves the upload behind, where it
/// would count against the user's limits for a day.
async fn submit_with_upload(
    replicas: &Replicas,
    files: &Files,
    user: UserId,
    cid: Option<Cid>,
    file: FileId,
    body: command::Body,
) -> Result<(), Error> {
    let cid = cid.unwrap_or_else(|| Cid(Uuid::now_v7()));
    let submitted = replicas.submit(user, cid, body).await;
    files.discard_upload(user, file).await;
    submitted.map(drop)
}
