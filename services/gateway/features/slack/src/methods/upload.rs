//! The second step of an upload: the content, bare or in a form.
//!
//! Must hold: the address is the permission, because one SDK sends no token. It works for one file, at any gateway,
//! and only while the token does.

use std::time::Duration;

use axum::body::Body;
use axum::extract::{Path, State};
use axum::http::{HeaderMap, header};
use axum::response::{IntoResponse as _, Response};
use futures_util::TryStreamExt as _;
use multer::{Constraints, Multipart, SizeLimit};
use serde::{Deserialize, Serialize};
use tokio::time::timeout;

use crate::Slack;
use crate::actor::retrying;
use crate::failure::{EXPIRED, Failure, NO_CHANNEL};
use crate::limits::{UPLOAD_FORM_BYTES_MAX, UPLOAD_VALIDITY};
use frames::ids::FileId;
use gateway_shared::files::records::{find, received};
use gateway_shared::files::upload;
use gateway_shared::files::upload::Position;
use gateway_shared::limits::UPLOAD_STALL_TIMEOUT;
use gateway_shared::sealed::Content;

/// The end of an `upload_url`: the hash of the token, and the file.
#[derive(Serialize, Deserialize)]
pub(super) struct UploadUrl(pub(super) [u8; 32], pub(super) u64);

impl Content for UploadUrl {
    const PURPOSE: &'static str = "upload_url";
    const VALID_FOR: Duration = UPLOAD_VALIDITY;
}

/// `POST /slack/upload/{token}`.
pub(crate) async fn receive(
    State(slack): State<Slack>,
    Path(token): Path<String>,
    headers: HeaderMap,
    body: Body,
) -> Response {
    match store(&slack, &token, &headers, body).await {
        Ok(size) => format!("OK - {size}").into_response(),
        Err(failure) => failure.renamed(NO_CHANNEL, EXPIRED).with_status(),
    }
}

async fn store(
    slack: &Slack,
    token: &str,
    headers: &HeaderMap,
    mut body: Body,
) -> Result<u64, Failure> {
    let expired = || {
        Failure::new(
            EXPIRED,
            "an upload_url expires after an hour, or when its token expires or is revoked",
        )
    };
    let opened = retrying(|| slack.key()).await?.open(token);
    let (UploadUrl(token_hash, file), _) = opened.ok_or_else(expired)?;
    let caller = retrying(|| slack.auth.identify(token_hash))
        .await?
        .ok_or_else(expired)?;
    let found = retrying(|| find(&slack.files, &caller, FileId(file), true)).await?;
    let position = Position {
        user: caller.user.id,
        file: FileId(file),
        offset: received(&found),
        size: found.file.map_or(0, |file| file.size),
    };
    let content_type = headers
        .get(header::CONTENT_TYPE)
        .and_then(|value| value.to_str().ok());
    if let Ok(boundary) = multer::parse_boundary(content_type.unwrap_or_default()) {
        let part = timeout(
            UPLOAD_STALL_TIMEOUT,
            file_in_form(body, boundary, position.size),
        )
        .await;
        let remedy = "send the content as a file, or in the form field named body";
        body = part
            .ok()
            .flatten()
            .ok_or_else(|| Failure::new("invalid_form_data", remedy))?;
    }
    // A client that repeats the request sends all of the content again.
    let mut known = position.offset;
    let rest = body.into_data_stream().map_ok(move |piece| {
        let skipped = known.min(piece.len() as u64);
        known -= skipped;
        piece.slice(skipped as usize..)
    });
    let end = upload::receive(slack.files.clone(), position, Body::from_stream(rest)).await;
    match end.map_err(|error| Failure::from(error).renamed("msg_too_long", "invalid_arguments"))? {
        end if end == position.size => Ok(end),
        end => Err(Failure::invalid(format!(
            "the content has {end} bytes, but length was {}",
            position.size
        ))),
    }
}

async fn file_in_form(body: Body, boundary: String, size: u64) -> Option<Body> {
    let limit = SizeLimit::new().whole_stream(size + UPLOAD_FORM_BYTES_MAX);
    let constraints = Constraints::new().size_limit(limit);
    let mut form = Multipart::with_constraints(body.into_data_stream(), boundary, constraints);
    while let Some(part) = form.next_field().await.ok()? {
        if part.file_name().is_some() || matches!(part.name(), Some("body" | "file")) {
            return Some(Body::from_stream(part));
        }
    }
    None
}
