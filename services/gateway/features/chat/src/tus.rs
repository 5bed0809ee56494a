//! Uploads that continue after a break, by the protocol tus 1.0.0: docs/protocol.md, section 1.4, and
//! <https://tus.io/protocols/resumable-upload>.

use std::time::{Duration, UNIX_EPOCH};

use axum::Router;
use axum::body::Body;
use axum::extract::{FromRequestParts, Path, State};
use axum::handler::Handler;
use axum::http::request::Parts;
use axum::http::{HeaderMap, HeaderName, HeaderValue, Method, Request, StatusCode, Uri, header};
use axum::response::{IntoResponse, Response};
use axum::routing::post;
use ops::clock::now_ms;
use proto::limits::FILE_CHUNKS_MAX;
use proto::v1::GetFileResponse;
use tower_http::set_header::SetResponseHeaderLayer;

use crate::Chat;
use crate::files::file_id;
use crate::limits::UPLOAD_KEPT_FOR;
use frames::ErrorCode::TooLarge;
use gateway_core::auth::Identity;
use gateway_core::errors::Error;
use gateway_core::state::{Config, SharedState};
use gateway_shared::api::extract::{Caller, READ, TrustedOrigin, Uncounted, WRITE};
use gateway_shared::api::routes::{Routes, api_routes};
use gateway_shared::files::metadata::{format_metadata, parse_metadata};
use gateway_shared::files::records::{create, delete, find, received};
use gateway_shared::files::upload::{Position, receive};
use gateway_shared::files::{Files, no_such_file};

#[cfg(feature = "openapi")]
use {
    aide::generate::GenContext,
    aide::openapi::Operation,
    aide::operation::ParamLocation,
    aide::transform::TransformOperation,
    aide::{OperationInput, OperationOutput},
    frames::ErrorCode::BadRequest,
    frames::ids::NUMBER_MAX,
    gateway_shared::api::describe::{Describe as _, LONG_ID, add_required},
    serde_json::json,
};

pub fn routes() -> Routes<Chat> {
    let routes = api_routes! {
        tag "files";
        post "/api/v1/uploads" => post_to_all,
            "createUpload", "Start a resumable upload",
            |op| op.extracts::<(Resumable, TrustedOrigin, Caller<WRITE>)>()
                .header("Upload-Length", bytes("The file size in bytes."))
                .responds(201, "Created. The `Location` header ends with the file id", &[])
                .fails(&[TooLarge])
                .fails_with(StatusCode::LENGTH_REQUIRED, BadRequest);
        options "/api/v1/uploads" => options, "optionsUploads",
            "Get the supported tus upload features",
            |op| op.responds(204, "Done", &[]);
        patch "/api/v1/uploads/{id}" => resume, "continueUpload", "Continue an upload", describe_resume;
        post "/api/v1/uploads/{id}" => post_to_one,
            "continueUploadByPost", "Continue an upload through a proxy that does not support PATCH",
            |op| op.extracts::<(Resumable, TrustedOrigin, Caller<WRITE>)>()
                .with(describe_resume)
                .header("X-HTTP-Method-Override", method_override())
                .fails_with(StatusCode::METHOD_NOT_ALLOWED, BadRequest);
        head "/api/v1/uploads/{id}" => progress, "headUpload", "Get the progress of an upload",
            |op| op.path_text("id", LONG_ID)
                .responds(200, "The `Upload-Offset` header contains the number of bytes received", &[]);
        delete "/api/v1/uploads/{id}" => end, "deleteUpload", "Cancel an upload",
            |op| op.path_text("id", LONG_ID).responds(204, "Done", &[]);
        options "/api/v1/uploads/{id}" => options, "optionsUpload",
            "Get the supported tus upload features",
            |op| op.path_text("id", LONG_ID).responds(204, "Done", &[]);
    };
    // Every response must name the protocol version, even an error.
    routes.with_header(RESUMABLE, VERSION)
}

/// The manuals of tus clients write the endpoint with a trailing slash.
pub fn alias_routes(state: &Chat) -> Router {
    let version = SetResponseHeaderLayer::overriding(RESUMABLE, HeaderValue::from_static(VERSION));
    Router::new()
        .route("/api/v1/uploads/", post(post_to_all).options(options))
        .layer(version)
        .with_state(state.clone())
}

/// The header that tus requires on a response for this path, even if no handler accepts the method.
pub fn version_header(path: &str) -> Option<[(HeaderName, &'static str); 1]> {
    path.starts_with("/api/v1/uploads")
        .then_some([(RESUMABLE, VERSION)])
}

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
        let version = [(HeaderName::from_static("tus-version"), VERSION)];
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

#[cfg(feature = "openapi")]
impl OperationOutput for Invalid {
    type Inner = Self;
}

/// Proves that the client speaks this version.
pub(crate) struct Resumable;

#[cfg(feature = "openapi")]
impl OperationInput for Resumable {
    fn operation_input(context: &mut GenContext, operation: &mut Operation) {
        let version = json!({ "type": "string", "enum": [VERSION] });
        add_required(
            context,
            operation,
            ParamLocation::Header,
            "Tus-Resumable",
            version,
        );
        operation.fails_with(StatusCode::PRECONDITION_FAILED, BadRequest);
    }
}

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

async fn options(State(config): State<Config>) -> Response {
    let size_max = u64::from(config.file_mib) << 20;
    let headers = [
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
async fn post_to_all(State(state): State<Chat>, mut request: Request<Body>) -> Response {
    match override_method(&mut request) {
        Method::POST => Handler::call(begin, request, state).await,
        Method::OPTIONS => options(State(state.config().clone())).await,
        _ => invalid(
            StatusCode::METHOD_NOT_ALLOWED,
            "use POST to start an upload",
        )
        .into_response(),
    }
}

/// `POST /api/v1/uploads/{id}`, as the method that `X-HTTP-Method-Override` names. Some clients and
/// proxies know only GET and POST.
async fn post_to_one(State(state): State<Chat>, mut request: Request<Body>) -> Response {
    match override_method(&mut request) {
        Method::HEAD => Handler::call(progress, request, state).await,
        Method::DELETE => Handler::call(end, request, state).await,
        Method::OPTIONS => options(State(state.config().clone())).await,
        _ => Handler::call(resume, request, state).await,
    }
}

/// Returns the method that counts, and sets it in the request for the handler that follows.
fn override_method(request: &mut Request<Body>) -> Method {
    let named = request.headers().get("x-http-method-override");
    if let Some(method) = named.and_then(|name| Method::from_bytes(name.as_bytes()).ok()) {
        *request.method_mut() = method;
    }
    request.method().clone()
}

/// Begins an upload.
async fn begin(
    State(files): State<Files>,
    _: Resumable,
    _: TrustedOrigin,
    Caller(caller): Caller<WRITE>,
    uri: Uri,
    headers: HeaderMap,
) -> Result<Response, Invalid> {
    let size = number(&headers, LENGTH);
    let size = size.ok_or_else(|| {
        invalid(
            StatusCode::LENGTH_REQUIRED,
            "the Upload-Length header is missing",
        )
    })?;
    let metadata = headers.get(METADATA).map(HeaderValue::as_bytes);
    let metadata = parse_metadata(metadata.unwrap_or_default());
    let file = create(&files, caller.user.id, size, metadata).await?;
    // The location is relative, because a proxy may serve the API below a path.
    let location = match uri.path().ends_with('/') {
        true => format!("./{file}"),
        false => format!("uploads/{file}"),
    };
    let answer = [(header::LOCATION, location), (EXPIRES, expiry(now_ms()))];
    Ok((StatusCode::CREATED, answer).into_response())
}

/// How much has arrived.
async fn progress(
    State(files): State<Files>,
    _: Resumable,
    Caller(caller): Caller<READ>,
    Path(id): Path<String>,
) -> Result<Response, Invalid> {
    let (found, position) = upload(&files, &caller, &id).await?;
    let answer = [
        (OFFSET, position.offset.to_string()),
        (LENGTH, position.size.to_string()),
        (EXPIRES, expiry(found.created_ms)),
        (METADATA, format_metadata(&found.file.unwrap_or_default())),
        (header::CACHE_CONTROL, "no-store".to_owned()),
    ];
    Ok((StatusCode::OK, answer).into_response())
}

/// Continues an upload.
async fn resume(
    State(files): State<Files>,
    _: Resumable,
    _: TrustedOrigin,
    Uncounted(Caller(caller)): Uncounted<Caller<WRITE>>,
    Path(id): Path<String>,
    request: Request<Body>,
) -> Result<Response, Invalid> {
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
    let (found, position) = upload(&files, &caller, &id).await?;
    if number(headers, OFFSET) != Some(position.offset) {
        let message = "Upload-Offset does not match the number of bytes received: get the \
            current offset with HEAD";
        return Err(invalid(StatusCode::CONFLICT, message));
    }
    if found.chunks.len() >= FILE_CHUNKS_MAX && position.offset < position.size {
        let message = format!(
            "an upload can have at most {FILE_CHUNKS_MAX} parts: start again with larger \
             parts, such as 1 MiB"
        );
        return Err(Error::new(TooLarge, message).into());
    }
    let offset = receive(files.clone(), position, request.into_body()).await?;
    let answer = [
        (OFFSET, offset.to_string()),
        (EXPIRES, expiry(found.created_ms)),
    ];
    Ok((StatusCode::NO_CONTENT, answer).into_response())
}

/// Gives an upload up.
async fn end(
    State(files): State<Files>,
    _: Resumable,
    _: TrustedOrigin,
    Caller(caller): Caller<WRITE>,
    Path(id): Path<String>,
) -> Result<Response, Invalid> {
    let (_, position) = upload(&files, &caller, &id).await?;
    delete(&files, position.user, position.file).await?;
    Ok(StatusCode::NO_CONTENT.into_response())
}

/// An upload of the caller that no message contains yet.
async fn upload(
    files: &Files,
    caller: &Identity,
    id: &str,
) -> Result<(GetFileResponse, Position), Error> {
    let id = file_id(id)?;
    let found = find(files, caller, id, true).await?;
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

#[cfg(feature = "openapi")]
fn describe_resume(op: TransformOperation<'_>) -> TransformOperation<'_> {
    op.path_text("id", LONG_ID)
        .header(
            "Upload-Offset",
            bytes("The number of bytes that the server has received so far."),
        )
        .takes(CONTENT)
        .responds(204, "Done", &[])
        .fails(&[TooLarge])
        .fails_with(StatusCode::CONFLICT, BadRequest)
        .fails_with(StatusCode::UNSUPPORTED_MEDIA_TYPE, BadRequest)
}

/// The schema of a header that counts bytes.
#[cfg(feature = "openapi")]
fn bytes(description: &str) -> serde_json::Value {
    json!({ "type": "integer", "minimum": 0, "maximum": NUMBER_MAX, "description": description })
}

#[cfg(feature = "openapi")]
fn method_override() -> serde_json::Value {
    json!({
        "type": "string",
        "enum": ["PATCH"],
        "description": "Overrides the request method. `HEAD`, `DELETE` and `OPTIONS` run those \
            operations instead.",
    })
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
