//! Small copies of pictures, for the flow of messages.
//!
//! Must hold: a picture that breaks its decoder costs its preview and nothing else. So [`process`]
//! runs as a process of its own, one at a time.

use std::process::ExitStatus;

use axum::http::{HeaderMap, StatusCode};
use axum::response::{IntoResponse as _, Response};
use bytes::Bytes;
use futures_util::StreamExt as _;
use futures_util::stream::BoxStream;
use proto::v1::{FileChunk, GetFileResponse};
use quick_cache::Weighter;
use quick_cache::sync::Cache;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::process::Command;
use tokio::time::timeout;

use super::{Files, download, media_type};
use crate::limits::{PREVIEW_TIMEOUT, PREVIEWS_CACHED_BYTES_MAX, SVG_PREVIEW_BYTES_MAX};
use frames::ErrorCode;
use frames::ids::{FileId, UserId};
use gateway_core::convert;
use gateway_core::errors::Error;
use gateway_core::limits::shares::Shares;
use images::conversion::Purpose;
use images::limits::PREVIEW_SOURCE_MAX;
use images::process;

/// How many previews the cache is laid out for. It can have more.
const PREVIEWS_EXPECTED: usize = 500;

#[derive(Clone, Debug, PartialEq, Eq)]
enum Preview {
    Picture(Bytes),
    /// The picture is small enough.
    Original,
    /// The picture is broken or too large.
    Impossible,
}

#[derive(Clone, Copy, Debug)]
struct Size;

impl Weighter<FileId, Preview> for Size {
    fn weight(&self, _: &FileId, preview: &Preview) -> u64 {
        match preview {
            Preview::Picture(bytes) => bytes.len() as u64 + 100,
            Preview::Original | Preview::Impossible => 100,
        }
    }
}

/// The latest previews. The cache has only what a picture itself determines, never a timeout.
#[derive(Debug)]
pub(super) struct Previews {
    cache: Cache<FileId, Preview, Size>,
    /// One preview is made at a time, and users take turns.
    pub(super) turn: Shares,
}

impl Default for Previews {
    fn default() -> Self {
        let cache = Cache::with_weighter(PREVIEWS_EXPECTED, PREVIEWS_CACHED_BYTES_MAX, Size);
        let turn = Shares::new(1, 1);
        Self { cache, turn }
    }
}

impl Files {
    /// The picture, at most as large as a message shows it.
    pub async fn preview(
        &self,
        user: UserId,
        found: GetFileResponse,
        request: &HeaderMap,
    ) -> Result<Response, Error> {
        let file = convert::file(found.file.clone().unwrap_or_default());
        let preview = match file.media_type.as_str() {
            decoded if process::DECODED.contains(&decoded) && file.size <= PREVIEW_SOURCE_MAX => {
                let chunks = found.chunks.clone();
                self.cached_preview(user, file.id, file.size, chunks)
                    .await?
            }
            "image/avif" => Preview::Original,
            media_type::SVG if file.size <= SVG_PREVIEW_BYTES_MAX => Preview::Original,
            _ => Preview::Impossible,
        };
        let bytes = match preview {
            Preview::Original => return self.download(user, found, request, false).await,
            Preview::Impossible => {
                let message = "this file has no thumbnail";
                return Err(Error::new(ErrorCode::NotFound, message));
            }
            Preview::Picture(bytes) => bytes,
        };
        let tag = download::etag(&found.chunks).replacen('"', "\"preview-", 1);
        let media_type = media_type::of(&bytes);
        let mut response = match download::is_known(request, &tag) {
            true => StatusCode::NOT_MODIFIED.into_response(),
            false => bytes.into_response(),
        };
        download::describe(response.headers_mut(), media_type, &file.name, true, tag);
        Ok(response)
    }

    async fn cached_preview(
        &self,
        user: UserId,
        file: FileId,
        size: u64,
        chunks: Vec<FileChunk>,
    ) -> Result<Preview, Error> {
        let cache = &self.previews.cache;
        if let Some(preview) = cache.get(&file) {
            return Ok(preview);
        }
        // The turn comes first. Other readers of the picture would otherwise wait for this request,
        // and with it for all earlier ones of this user.
        let _turn = self.previews.turn.acquire(user).await;
        let make = self.shrink(user, file, size, chunks);
        cache.get_or_insert_async(&file, make).await
    }

    async fn shrink(
        &self,
        user: UserId,
        file: FileId,
        size: u64,
        chunks: Vec<FileChunk>,
    ) -> Result<Preview, Error> {
        let content = self.content(user, file, chunks, 0..size, true);
        let (picture, status) = run_process(None, content).await?;
        let is_picture = ["image/jpeg", "image/png"].contains(&media_type::of(&picture));
        Ok(match (status.success(), picture.is_empty()) {
            (true, true) => Preview::Original,
            (true, false) if is_picture => Preview::Picture(picture.into()),
            _ => {
                tracing::info!(%file, %status, "cannot create a thumbnail: the image is unreadable");
                Preview::Impossible
            }
        })
    }
}

/// Passes a picture through the process, and returns its output. The caller has the turn.
pub(super) async fn run_process(
    purpose: Option<Purpose>,
    mut content: BoxStream<'static, Result<Bytes, Error>>,
) -> Result<(Vec<u8>, ExitStatus), Error> {
    let failed = |error: std::io::Error| {
        tracing::warn!(%error, "cannot start the thumbnail process");
        Error::internal("cannot create a thumbnail right now; try again later")
    };
    let mut command = Command::from(process::command(purpose).map_err(failed)?);
    let mut child = command.kill_on_drop(true).spawn().map_err(failed)?;
    let (input, output) = (child.stdin.take(), child.stdout.take());
    let write = async {
        let Some(mut input) = input else {
            return Ok::<(), Error>(());
        };
        while let Some(piece) = content.next().await {
            let piece = piece?;
            // It may have seen enough.
            if input.write_all(&piece).await.is_err() {
                break;
            }
        }
        Ok(())
    };
    let read = async {
        let mut picture = Vec::new();
        if let Some(output) = output {
            let mut output = output.take(process::PREVIEW_BYTES_MAX + 1);
            output.read_to_end(&mut picture).await?;
        }
        Ok::<_, std::io::Error>((picture, child.wait().await?))
    };
    let ended = timeout(PREVIEW_TIMEOUT, async { tokio::join!(write, read) }).await;
    let Ok((written, ended)) = ended else {
        // A picture that is too much work ends at the process's limit of CPU time, before this.
        tracing::info!("thumbnail timed out: the replicas or this machine are too slow");
        return Err(Error::overloaded(
            "creating the thumbnail took too long",
            1000,
        ));
    };
    written?;
    ended.map_err(failed)
}
