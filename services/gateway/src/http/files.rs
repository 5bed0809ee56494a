//! Files: docs/protocol.md, section 1.4. Uploads in parts are in `uploads`.

use std::sync::Arc;

use axum::Json;
use axum::body::{Body, HttpBody as _};
use axum::extract::{Path, Query, State};
use axum::http::{HeaderMap, StatusCode};
use axum::response::{IntoResponse as _, Response};
use proto::v1::{CreateFile, GetFileRequest, GetFileResponse, command, outcome};
use serde::Deserialize;
use uuid::Uuid;

use crate::app::{App, Identity};
use crate::errors::Error;
use crate::files::upload::{Position, receive};
use crate::files::{names, no_space, no_such_file};
use crate::frames::{ErrorCode, FileAnswer, convert};
use crate::http::{Caller, TrustedOrigin};
use crate::ids::{Cid, FileId};
use crate::replicas::cluster::SHARD;
use crate::replicas::router::accepted;

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(crate) struct DownloadQuery {
    /// Present: as a file, whatever it is.
    save: Option<String>,
    /// Present: a small copy of a picture.
    preview: Option<String>,
}

/// What a client says of a new file.
#[derive(Debug, Default)]
pub(super) struct NewFile {
    pub(super) name: String,
    pub(super) size: u64,
    pub(super) width: u32,
    pub(super) height: u32,
    pub(super) blurhash: String,
}

/// `GET /api/v1/files/{id}`, and the same with a name behind it, which is for people.
pub(crate) async fn download(
    State(app): State<Arc<App>>,
    Caller(caller): Caller,
    Path(path): Path<Vec<(String, String)>>,
    Query(query): Query<DownloadQuery>,
    headers: HeaderMap,
) -> Result<Response, Error> {
    let id = path.first().map(|(_, id)| id.as_str()).unwrap_or_default();
    let found = find(&app, &caller, file_id(id)?, false).await?;
    if received(&found) < found.file.as_ref().map_or(0, |file| file.size) {
        return Err(Error::new(
            ErrorCode::NotFound,
            "the upload of this file is not complete",
        ));
    }
    if query.preview.is_some() {
        return app.files.preview(found, &headers).await;
    }
    app.files
        .download(found, &headers, query.save.is_some())
        .await
}

/// `PUT /api/v1/files/{name}`: uploads a file with one request, as `curl -T` sends it.
pub(crate) async fn upload(
    State(app): State<Arc<App>>,
    _: TrustedOrigin,
    Caller(caller): Caller,
    Path(name): Path<String>,
    body: Body,
) -> Result<Response, Error> {
    let Some(size) = body.size_hint().exact() else {
        let error = Error::bad_request("the header Content-Length is missing");
        return Ok((StatusCode::LENGTH_REQUIRED, error).into_response());
    };
    let new = NewFile {
        name,
        size,
        ..NewFile::default()
    };
    let file = create(&app, &caller, new).await?;
    let position = Position {
        user: caller.user.id,
        file,
        offset: 0,
        size,
    };
    if receive(Arc::clone(&app), position, body).await? < size {
        return Err(Error::bad_request("the body of the request ended early"));
    }
    let found = find(&app, &caller, file, true).await?;
    let file = convert::file(found.file.unwrap_or_default());
    Ok((StatusCode::CREATED, Json(FileAnswer { file })).into_response())
}

pub(super) async fn create(app: &App, caller: &Identity, new: NewFile) -> Result<FileId, Error> {
    let options = &app.options;
    let bytes = |mib: u32| u64::from(mib) << 20;
    if new.size > bytes(options.file_mib) {
        let message = match options.file_mib {
            0 => "files cannot be sent here".to_owned(),
            mib => format!("a file can have at most {mib} MiB"),
        };
        return Err(Error::new(ErrorCode::TooLarge, message));
    }
    if !app.cluster.view().has_space_for_files() {
        return Err(no_space());
    }
    let create = CreateFile {
        name: names::tidy(&new.name),
        size: new.size,
        width: new.width,
        height: new.height,
        blurhash: new.blurhash,
        account_bytes_max: bytes(options.account_files_mib),
        total_bytes_max: bytes(options.files_mib),
    };
    let body = command::Body::CreateFile(create);
    let cid = Cid(Uuid::now_v7());
    match accepted(app.router.execute(caller.user.id, cid, body).await?)? {
        outcome::Result::FileCreated(created) => Ok(FileId(created.file)),
        other => {
            tracing::error!(?other, "the outcome belongs to another kind of command");
            Err(Error::internal("a replica gave another answer"))
        }
    }
}

/// `latest`: as of now, for an upload that another gateway may have continued.
pub(super) async fn find(
    app: &App,
    caller: &Identity,
    file: FileId,
    latest: bool,
) -> Result<GetFileResponse, Error> {
    let request = GetFileRequest {
        shard: SHARD,
        user: caller.user.id.0,
        file: file.0,
        min_slot: 0,
        linearizable: latest,
    };
    app.reads.file(request).await?.ok_or_else(no_such_file)
}

/// How much of the file has arrived.
pub(super) fn received(found: &GetFileResponse) -> u64 {
    found.chunks.iter().map(|chunk| u64::from(chunk.size)).sum()
}

pub(super) fn file_id(text: &str) -> Result<FileId, Error> {
    text.parse().map(FileId).map_err(|_| no_such_file())
}
