//! Files: docs/protocol.md, section 1.4. Uploads in parts are in `tus`.

use axum::body::{Body, HttpBody as _};
use axum::extract::{Path, State};
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse as _, Response};
use futures_util::{StreamExt as _, TryStreamExt as _};
use proto::v1::GetFileResponse;
use serde::Deserialize;
use tokio::time::{Instant, sleep};

use crate::{Chat, tus};
use frames::ids::FileId;
use frames::{ErrorCode, FileAnswer};
use gateway_core::auth::{Auth, Identity};
use gateway_core::convert;
use gateway_core::errors::Error;
use gateway_core::limits::writes::in_current_request;
use gateway_core::replicas::with_retries;
use gateway_shared::api::extract::{Caller, Params, READ, TrustedOrigin, WRITE};
use gateway_shared::api::routes::{Created, Routes, api_routes};
use gateway_shared::files::metadata::Metadata;
use gateway_shared::files::records::{create, delete, find, received};
use gateway_shared::files::upload::{Position, receive};
use gateway_shared::files::{Files, no_such_file};
use gateway_shared::limits::{
    FILE_CHUNK_BYTES, FILE_READ_TIMEOUT, FILE_RETRY_DELAY, FILE_STORE_TIMEOUT,
};

#[cfg(feature = "openapi")]
use {
    aide::transform::TransformOperation,
    gateway_shared::api::describe::{Describe as _, LONG_ID},
};

pub(crate) fn routes() -> Routes<Chat> {
    let routes = api_routes! {
        tag "files";
        get "/api/v1/files/{id}" => download, "getFile", "Download a file", describe_download;
        put "/api/v1/files/{id}" => upload, "uploadFile", "Upload a file with the given name",
            |op| op.path_text("id", ANY_TEXT)
                .takes("application/octet-stream")
                .response::<201, Json<FileAnswer>>()
                .fails(&[TooLarge])
                .fails_with(StatusCode::LENGTH_REQUIRED, BadRequest);
        get "/api/v1/files/{id}/{name}" => download,
            "getNamedFile", "Download a file from a URL that ends in any file name",
            |op| op.with(describe_download).path_text("name", ANY_TEXT);
    };
    routes.merge(tus::routes())
}

#[derive(Debug, Default, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(default)]
struct DownloadQuery {
    /// If present, browsers download the file instead of displaying it.
    save: Option<String>,
    /// If present, returns a thumbnail of at most 800 × 800 pixels.
    preview: Option<String>,
    /// If present, returns the first 4,000 bytes as UTF-8 text, whatever their encoding is.
    text: Option<String>,
}

/// `GET /api/v1/files/{id}`, and the same with a name behind it, which is for people.
async fn download(
    State(files): State<Files>,
    State(auth): State<Auth>,
    Caller(caller): Caller<READ>,
    Path(path): Path<Vec<(String, String)>>,
    Params(query): Params<DownloadQuery>,
    headers: HeaderMap,
) -> Result<Response, Error> {
    let id = path.first().map(|(_, id)| id.as_str()).unwrap_or_default();
    let file = file_id(id)?;
    let found = find(&files, &caller, file, false).await?;
    if received(&found) < found.file.as_ref().map_or(0, |file| file.size) {
        return Err(Error::new(
            ErrorCode::NotFound,
            "this file has not finished uploading",
        ));
    }
    let (user, save) = (caller.user.id, query.save.is_some());
    if query.text.is_some() {
        return Ok(files.text_start(user, found).await?.into_response());
    }
    let response = match query.preview {
        Some(_) => files.preview(user, found, &headers).await?,
        None => files.download(user, found, &headers, save).await?,
    };
    let length = response.headers().get(header::CONTENT_LENGTH);
    let length = length.and_then(|length| length.to_str().ok()?.parse::<usize>().ok());
    if length.is_none_or(|length| length <= FILE_CHUNK_BYTES) {
        return Ok(response);
    }
    // A slow client can keep a download open for hours, so access is checked before each chunk.
    let (head, body) = response.into_parts();
    let chunks = body.into_data_stream().and_then(move |chunk| {
        let (files, auth, caller) = (files.clone(), auth.clone(), caller.clone());
        async move {
            let access = require_access(&files, &auth, &caller, file).await;
            access.map(|()| chunk).map_err(axum::Error::new)
        }
    });
    Ok(Response::from_parts(
        head,
        Body::from_stream(chunks.boxed()),
    ))
}

/// Fails unless the caller can still read the file. Retries on transient errors.
async fn require_access(
    files: &Files,
    auth: &Auth,
    caller: &Identity,
    file: FileId,
) -> Result<(), Error> {
    let check = || async {
        match auth.identify(caller.token_hash).await? {
            Some(caller) if !caller.user.second_factor_missing => {
                find(files, &caller, file, false).await.map(drop)
            }
            _ => Err(Error::unauthenticated()),
        }
    };
    with_retries(Instant::now() + FILE_READ_TIMEOUT, FILE_RETRY_DELAY, check).await
}

/// Uploads a file with one request, as `curl -T` sends it.
async fn upload(
    State(files): State<Files>,
    _: TrustedOrigin,
    Caller(caller): Caller<WRITE>,
    Path(name): Path<String>,
    body: Body,
) -> Result<Response, Error> {
    let Some(size) = body.size_hint().exact() else {
        let error = Error::bad_request("the Content-Length header is missing");
        return Ok((StatusCode::LENGTH_REQUIRED, error).into_response());
    };
    // hyper drops this handler with its connection, and the task has to clean up after that.
    let task = tokio::spawn(in_current_request(upload_whole(
        files, caller, name, size, body,
    )));
    let found = task
        .await
        .map_err(|_| Error::internal("the upload failed"))??;
    let file = convert::file(found.file.unwrap_or_default());
    Ok(Created(FileAnswer { file }).into_response())
}

/// Leaves a complete file or none. The client learns the id only with a success, so it could neither
/// continue nor delete a part, which would count against its quota for a day.
async fn upload_whole(
    files: Files,
    caller: Identity,
    name: String,
    size: u64,
    body: Body,
) -> Result<GetFileResponse, Error> {
    let metadata = Metadata {
        name,
        ..Metadata::default()
    };
    let file = create(&files, caller.user.id, size, metadata).await?;
    let position = Position {
        user: caller.user.id,
        file,
        offset: 0,
        size,
    };
    let stored = match receive(files.clone(), position, body).await {
        Ok(end) if end < size => Err(Error::bad_request("the request body ended early")),
        Ok(_) => find(&files, &caller, file, true).await,
        Err(error) => Err(error),
    };
    // The first attempt precedes the response, so that the client's next upload finds the space.
    if stored.is_err() && delete(&files, position.user, position.file).await.is_err() {
        tokio::spawn(delete_after_outage(files, position));
    }
    stored
}

async fn delete_after_outage(files: Files, position: Position) {
    let until = Instant::now() + FILE_STORE_TIMEOUT;
    let Position { user, file, .. } = position;
    sleep(FILE_RETRY_DELAY).await;
    if let Err(error) = with_retries(until, FILE_RETRY_DELAY, || delete(&files, user, file)).await {
        tracing::warn!(%file, %error, "cannot delete a failed upload; it expires in a day");
    }
}

pub(super) fn file_id(text: &str) -> Result<FileId, Error> {
    text.parse().map(FileId).map_err(|_| no_such_file())
}

#[cfg(feature = "openapi")]
fn describe_download(op: TransformOperation<'_>) -> TransformOperation<'_> {
    // Generated clients return the content only if a concrete type stands beside the wildcard.
    let any = ["application/octet-stream", "*/*"];
    op.path_text("id", LONG_ID)
        .responds(200, "The file content", &any)
        .responds(206, "The byte range requested in `Range`", &any)
        .responds(304, "Not modified: `If-None-Match` matches", &[])
        .responds(
            416,
            "The requested range is beyond the end of the file",
            &[],
        )
}
