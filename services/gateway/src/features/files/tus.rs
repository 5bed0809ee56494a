//! Uploads that continue after a break, by the protocol tus 1.0.0: docs/protocol.md, section 1.4, and
//! <https://tus.io/protocols/resumable-upload>.

use std::sync::Arc;
use std::time::{Duration, UNIX_EPOCH};

use axum::body::Body;
use axum::extract::{FromRequestParts, Path, State};
use axum::handler::Handler;
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderName, HeaderValue, Method, Request, StatusCode, Uri, header};
use axum::response::{IntoResponse, Response};
use ops::clock::now_ms;
use proto::v1::GetFileResponse;

use super::http::{create, delete, file_id, find, received};
use crate::app::{App, Identity};
use crate::features::files::metadata::{format_metadata, parse_metadata};
use crate::features::files::no_such_file;
use crate::features::files::upload::{Position, receive};
use crate::shared::errors::Error;
use crate::shared::extract::{Caller, TrustedOrigin};
use crate::shared::limits::UPLOAD_KEPT_FOR;

const VERSION: &str = "1.0.0";
const RESUMABLE: HeaderName = HeaderName::from_static("tus-resumable");
const OFFSET: HeaderName = HeaderName::from_static("upload-offset");
const LENGTH: HeaderName = HeaderName::from_static("upload-length");
const METADATA: HeaderName = HeaderName::from_static("upload-metadata");
const EXPIRES: HeaderName = HeaderName::from_static("upload-expires");
const CONTENT: &str = "application/offset+octet-stream";
/// The end of the year 9999, since 1970. `httpdate` panics for a later time.
const HTTP_DATE_MAX: Duration = Duration::from_secs(253_402_300_799);

/// Why a request is no valid one of the protocol. Each has a status of its own: clients repeat a
/// request that is answered with 400.
pub(crate) struct Invalid(StatusCode, Error);

impl IntoResponse for Invalid {
    fn into_response(self) -> Response {
        let version = [
            (HeaderName::from_static("tus-version"), VERSION),
            (RESUMABLE, VERSION),
        ];
        (self.0, version, self.1).into_response()
    }
}

impl From<Error> for Invalid {
    fn from(error: Error) -> Self {
        Self(error.status(), error)
    }
}

fn invalid(status: StatusCode, message: &'static str) -> Invalid {
    Invalid(status, Error::bad_request(message))
}

/// The caller. A handler returns the refusal as [`Invalid`], because every response must name the
/// version of the protocol.
pub(crate) type Authenticated = Result<Caller, Error>;

/// Proves that the client speaks this version.
pub(crate) struct Resumable;

impl<S: Send + Sync> FromRequestParts<S> for Resumable {
    type Rejection = Invalid;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, Invalid> {
        if parts
            .headers
            .get(RESUMABLE)
            .is_some_and(|version| version == VERSION)
        {
            return Ok(Self);
        }
        let message = "the header Tus-Resumable: 1.0.0 is missing";
        Err(invalid(StatusCode::PRECONDITION_FAILED, message))
    }
}

/// `OPTIONS /api/v1/uploads`.
pub(crate) async fn options(State(app): State<Arc<App>>) -> Response {
    let size_max = u64::from(app.options.file_mib) << 20;
    let headers = [
        ("tus-resumable", VERSION.to_owned()),
        ("tus-version", VERSION.to_owned()),
        (
            "tus-extension",
            "creation,termination,expiration".to_owned(),
        ),
        ("tus-max-size", size_max.to_string()),
    ];
    (StatusCode::NO_CONTENT, headers).into_response()
}

/// `POST /api/v1/uploads`, as the method that `X-HTTP-Method-Override` names.
pub(crate) async fn post_to_all(
    State(app): State<Arc<App>>,
    mut request: Request<Body>,
) -> Response {
    match override_method(&mut request) {
        Method::POST => Handler::call(begin, request, app).await,
        Method::OPTIONS => options(State(app)).await,
        _ => invalid(
            StatusCode::METHOD_NOT_ALLOWED,
            "use POST to begin an upload",
        )
        .into_response(),
    }
}

/// `POST /api/v1/uploads/{id}`, as the method that `X-HTTP-Method-Override` names. Some clients and
/// proxies know only GET and POST.
pub(crate) async fn post_to_one(
    State(app): State<Arc<App>>,
    mut request: Request<Body>,
) -> Response {
    match override_method(&mut request) {
        Method::HEAD => Handler::call(progress, request, app).await,
        Method::DELETE => Handler::call(end, request, app).await,
        Method::OPTIONS => options(State(app)).await,
        _ => Handler::call(resume, request, app).await,
    }
}

/// Returns the method that counts. It is set in the request, because the scope of a token depends on it.
fn override_method(request: &mut Request<Body>) -> Method {
    let named = request.headers().get("x-http-method-override");
    if let Some(method) = named.and_then(|name| Method::from_bytes(name.as_bytes()).ok()) {
        *request.method_mut() = method;
    }
    request.method().clone()
}

/// Begins an upload.
async fn begin(
    State(app): State<Arc<App>>,
    _: Resumable,
    _: TrustedOrigin,
    caller: Authenticated,
    uri: Uri,
    headers: HeaderMap,
) -> Result<Response, Invalid> {
    let Caller(caller) = caller?;
    let size = number(&headers, LENGTH);
    let size = size.ok_or_else(|| {
        invalid(
            StatusCode::LENGTH_REQUIRED,
            "the header Upload-Length is missing",
        )
    })?;
    let metadata = headers.get(METADATA).map(HeaderValue::as_bytes);
    let metadata = parse_metadata(metadata.unwrap_or_default());
    let file = create(&app, &caller, size, metadata).await?;
    // The location is relative, because a proxy may serve the API below a path.
    let location = match uri.path().ends_with('/') {
        true => format!("./{file}"),
        false => format!("uploads/{file}"),
    };
    let answer = [
        (RESUMABLE, VERSION.to_owned()),
        (header::LOCATION, location),
        (EXPIRES, expiry(now_ms())),
    ];
    Ok((StatusCode::CREATED, answer).into_response())
}

/// `HEAD /api/v1/uploads/{id}`: how much has arrived.
pub(crate) async fn progress(
    State(app): State<Arc<App>>,
    _: Resumable,
    caller: Authenticated,
    Path(id): Path<String>,
) -> Result<Response, Invalid> {
    let Caller(caller) = caller?;
    let (found, position) = upload(&app, &caller, &id).await?;
    let answer = [
        (RESUMABLE, VERSION.to_owned()),
        (OFFSET, position.offset.to_string()),
        (LENGTH, position.size.to_string()),
        (EXPIRES, expiry(found.created_ms)),
        (METADATA, format_metadata(&found.file.unwrap_or_default())),
        (header::CACHE_CONTROL, "no-store".to_owned()),
    ];
    Ok((StatusCode::OK, answer).into_response())
}

/// `PATCH /api/v1/uploads/{id}`: continues an upload.
pub(crate) async fn resume(
    State(app): State<Arc<App>>,
    _: Resumable,
    _: TrustedOrigin,
    caller: Authenticated,
    Path(id): Path<String>,
    request: Request<Body>,
) -> Result<Response, Invalid> {
    let Caller(caller) = caller?;
    let headers = request.headers();
    if request.method() != Method::PATCH {
        return Err(invalid(
            StatusCode::METHOD_NOT_ALLOWED,
            "use PATCH to continue an upload",
        ));
    }
    if headers
        .get(header::CONTENT_TYPE)
        .is_none_or(|kind| kind != CONTENT)
    {
        let message = "the content type must be application/offset+octet-stream";
        return Err(invalid(StatusCode::UNSUPPORTED_MEDIA_TYPE, message));
    }
    let (found, position) = upload(&app, &caller, &id).await?;
    if number(headers, OFFSET) != Some(position.offset) {
        let message = "the header Upload-Offset is not what the file has so far";
        return Err(invalid(StatusCode::CONFLICT, message));
    }
    let offset = receive(Arc::clone(&app), position, request.into_body()).await?;
    let answer = [
        (RESUMABLE, VERSION.to_owned()),
        (OFFSET, offset.to_string()),
        (EXPIRES, expiry(found.created_ms)),
    ];
    Ok((StatusCode::NO_CONTENT, answer).into_response())
}

/// `DELETE /api/v1/uploads/{id}`: gives an upload up.
pub(crate) async fn end(
    State(app): State<Arc<App>>,
    _: Resumable,
    _: TrustedOrigin,
    caller: Authenticated,
    Path(id): Path<String>,
) -> Result<Response, Invalid> {
    let Caller(caller) = caller?;
    let (_, position) = upload(&app, &caller, &id).await?;
    delete(&app, position).await?;
    Ok((StatusCode::NO_CONTENT, [(RESUMABLE, VERSION)]).into_response())
}

/// An upload of the caller that no message contains yet.
async fn upload(
    app: &App,
    caller: &Identity,
    id: &str,
) -> Result<(GetFileResponse, Position), Error> {
    let id = file_id(id)?;
    let found = find(app, caller, id, true).await?;
    if found.sent {
        return Err(no_such_file());
    }
    let position = Position {
        user: caller.user.id,
        file: id,
        offset: received(&found),
        size: found.file.as_ref().map_or(0, |file| file.size),
    };
    Ok((found, position))
}

fn number(headers: &HeaderMap, name: HeaderName) -> Option<u64> {
    headers.get(name)?.to_str().ok()?.parse().ok()
}

/// `created_ms` comes from the leader's clock, which can show any time.
fn expiry(created_ms: u64) -> String {
    let since_1970 = Duration::from_millis(created_ms).saturating_add(UPLOAD_KEPT_FOR);
    httpdate::fmt_http_date(UNIX_EPOCH + since_1970.min(HTTP_DATE_MAX))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn writes_an_expiry_for_any_time_of_the_leader() {
        assert_eq!(expiry(0), "Fri, 02 Jan 1970 00:00:00 GMT");
        for created_ms in [253_402_300_799_000, u64::MAX] {
            assert_eq!(expiry(created_ms), "Fri, 31 Dec 9999 23:59:59 GMT");
        }
    }
}
