//! Files: docs/protocol.md, section 1.4. Uploads in parts are in `uploads`.

use std::sync::Arc;

use axum::Json;
use axum::body::{Body, HttpBody as _};
use axum::extract::{Path, Query, State};
use axum::http::{HeaderMap, StatusCode};
use axum::response::{IntoResponse as _, Response};
use proto::v1::{CreateFile, DeleteFile, GetFileRequest, GetFileResponse, command, outcome};
use serde::Deserialize;
use tokio::time::{Instant, sleep};
use uuid::Uuid;

use crate::app::{App, Identity};
use crate::features::files::metadata::Metadata;
use crate::features::files::upload::{Position, receive};
use crate::features::files::{names, no_space, no_such_file};
use crate::shared::convert;
use crate::shared::errors::Error;
use crate::shared::extract::{Caller, TrustedOrigin};
use crate::shared::limits::{FILE_RETRY_DELAY, FILE_STORE_TIMEOUT};
use crate::shared::replicas::cluster::SHARD;
use crate::shared::replicas::router::accepted;
use frames::ids::{Cid, FileId};
use frames::{ErrorCode, FileAnswer};

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(crate) struct DownloadQuery {
    /// Present: as a file, whatever it is.
    save: Option<String>,
    /// Present: a small copy of a picture.
    preview: Option<String>,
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
        return app.files.preview(caller.user.id, found, &headers).await;
    }
    app.files
        .download(caller.user.id, found, &headers, query.save.is_some())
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
    // hyper drops this handler with its connection, and the task has to clean up after that.
    let task = tokio::spawn(upload_whole(app, caller, name, size, body));
    let found = task
        .await
        .map_err(|_| Error::internal("the upload failed"))??;
    let file = convert::file(found.file.unwrap_or_default());
    Ok((StatusCode::CREATED, Json(FileAnswer { file })).into_response())
}

/// Leaves a complete file or none. The client learns the id only with a success, so it could neither
/// continue nor delete a part, which would count against its quota for a day.
async fn upload_whole(
    app: Arc<App>,
    caller: Identity,
    name: String,
    size: u64,
    body: Body,
) -> Result<GetFileResponse, Error> {
    let metadata = Metadata {
        name,
        ..Metadata::default()
    };
    let file = create(&app, &caller, size, metadata).await?;
    let position = Position {
        user: caller.user.id,
        file,
        offset: 0,
        size,
    };
    let stored = match receive(Arc::clone(&app), position, body).await {
        Ok(end) if end < size => Err(Error::bad_request("the body of the request ended early")),
        Ok(_) => find(&app, &caller, file, true).await,
        Err(error) => Err(error),
    };
    // The first attempt precedes the response, so that the client's next upload finds the space.
    if stored.is_err() && delete(&app, position).await.is_err() {
        tokio::spawn(delete_after_outage(app, position));
    }
    stored
}

async fn delete_after_outage(app: Arc<App>, position: Position) {
    let until = Instant::now() + FILE_STORE_TIMEOUT;
    loop {
        sleep(FILE_RETRY_DELAY).await;
        match delete(&app, position).await {
            Ok(()) => return,
            Err(error) if error.is_temporary() && Instant::now() < until => {}
            Err(error) => {
                let file = position.file;
                tracing::warn!(%file, %error, "cannot delete a failed upload; it expires in a day");
                return;
            }
        }
    }
}

/// Deletes an upload that no message contains.
pub(super) async fn delete(app: &App, position: Position) -> Result<(), Error> {
    let body = command::Body::DeleteFile(DeleteFile {
        file: position.file.0,
    });
    let cid = Cid(Uuid::now_v7());
    accepted(app.router.execute(position.user, cid, body).await?)?;
    Ok(())
}

pub(super) async fn create(
    app: &App,
    caller: &Identity,
    size: u64,
    new: Metadata,
) -> Result<FileId, Error> {
    let options = &app.options;
    let bytes = |mib: u32| u64::from(mib) << 20;
    if size > bytes(options.file_mib) {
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
        size,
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
