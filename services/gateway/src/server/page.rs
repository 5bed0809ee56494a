//! Serves the web app, which is embedded in the binary.
//!
//! In: `GET` of any path outside the API. Out: a file, or `index.html` for a path without a dot.

use std::sync::LazyLock;

use axum::http::{HeaderMap, HeaderName, HeaderValue, Method, StatusCode, Uri, header};
use axum::response::{IntoResponse, Response};
use proto::Reason;
use quick_cache::sync::Cache;
use rust_embed::{Embed, EmbeddedFile};

use crate::limits::PAGE_FILES_CACHED_MAX;
use frames::ErrorCode;
use gateway_core::errors::Error;
use gateway_shared::gzip::Gzipped;

const INDEX: &str = "index.html";
/// The folder of the user guide.
const GUIDE: &str = "help";
/// The web build puts files here whose names contain a hash of their content.
const HASHED: &str = "assets/";
const CACHE_FOREVER: &str = "public, max-age=31536000, immutable";
const REVALIDATE: &str = "no-cache";
const NEVER: &str = "no-store";

/// Programs ask here, for example whether MCP has OAuth, and would try to read the page as JSON.
const FOR_PROGRAMS: [&str; 4] = ["api/", "health/", "slack/", ".well-known/"];

/// Where probes of other programs look first. The page as an answer would always mean "healthy".
const GUESSED: [&str; 8] = [
    "health", "healthz", "live", "livez", "metrics", "ready", "readyz", "status",
];

/// Scripts and style sheets by the hash of their content.
static COMPRESSED: LazyLock<Cache<[u8; 32], Gzipped>> =
    LazyLock::new(|| Cache::new(PAGE_FILES_CACHED_MAX));

#[derive(Embed)]
#[folder = "../../web/dist"]
struct Dist;

/// `GET /api/v1/docs`: a page of its own, to try the API.
pub(crate) async fn api_docs(headers: HeaderMap) -> Response {
    const PAGE: &str = "api/v1/docs.html";
    match Dist::get(PAGE) {
        Some(file) => answer(PAGE, file, &headers).await,
        None => no_such_file(),
    }
}

/// Answers all requests that no route matches.
pub(crate) async fn serve(method: Method, uri: Uri, headers: HeaderMap) -> Response {
    let path = uri.path().trim_start_matches('/');
    let is_read = matches!(method, Method::GET | Method::HEAD);
    if !is_read || FOR_PROGRAMS.iter().any(|folder| path.starts_with(folder)) {
        return Error::new(ErrorCode::NotFound, "there is no such address")
            .because(Reason::ROUTE_NOT_FOUND)
            .into_response();
    }
    if GUESSED.contains(&path.trim_end_matches('/')) {
        let hint = "there is no such address: use /health/live or /health/ready for health checks";
        return Error::new(ErrorCode::NotFound, hint)
            .because(Reason::ROUTE_NOT_FOUND)
            .into_response();
    }
    let name = if path.is_empty() { INDEX } else { path };
    if let Some(file) = Dist::get(name) {
        return answer(name, file, &headers).await;
    }
    // A path without a dot is a route of the page, not a file.
    let is_route = !name.rsplit('/').next().unwrap_or_default().contains('.');
    let folders = path.matches('/').count();
    let is_guide = path.split('/').next() == Some(GUIDE);
    if is_route && (folders > 0 || is_guide) {
        // The page's addresses are relative, because a proxy may serve it below a path. So is this
        // one, and browsers keep what follows `#`.
        let root = "../".repeat(folders);
        let target = match is_guide {
            true => format!("{root}{GUIDE}/{INDEX}"),
            false => root,
        };
        let to = (header::LOCATION, target);
        return (StatusCode::TEMPORARY_REDIRECT, [to], [cache(REVALIDATE)]).into_response();
    }
    match Dist::get(INDEX) {
        Some(index) if is_route => answer(INDEX, index, &headers).await,
        _ => no_such_file(),
    }
}

/// Must not be cached: during an upgrade, another gateway may have the file.
fn no_such_file() -> Response {
    let error =
        Error::new(ErrorCode::NotFound, "there is no such file").because(Reason::FILE_NOT_FOUND);
    ([cache(NEVER)], error).into_response()
}

async fn answer(path: &str, file: EmbeddedFile, headers: &HeaderMap) -> Response {
    let caching = cache(if path.starts_with(HASHED) {
        CACHE_FOREVER
    } else {
        REVALIDATE
    });
    let tag = etag(&file.metadata.sha256_hash());
    if is_known(headers, &tag) {
        return (StatusCode::NOT_MODIFIED, [caching, (header::ETAG, tag)]).into_response();
    }
    let kind = HeaderValue::from_str(file.metadata.mimetype())
        .unwrap_or(HeaderValue::from_static("application/octet-stream"));
    let is_code = path.ends_with(".js") || path.ends_with(".css");
    let compresses = is_code && Gzipped::is_accepted(headers);
    let headers = [caching, (header::ETAG, tag), (header::CONTENT_TYPE, kind)];
    if compresses {
        let hash = file.metadata.sha256_hash();
        let body = COMPRESSED
            .get_or_insert_async(&hash, Gzipped::new(file.data))
            .await;
        return body.map(|body| (headers, body)).into_response();
    }
    (headers, file.data).into_response()
}

/// Whether the client has the file already.
fn is_known(headers: &HeaderMap, tag: &HeaderValue) -> bool {
    headers
        .get_all(header::IF_NONE_MATCH)
        .iter()
        .flat_map(|known| known.as_bytes().split(|byte| *byte == b','))
        .any(|known| opaque(known) == opaque(tag.as_bytes()))
}

/// The tag without the mark of a weak one.
fn opaque(tag: &[u8]) -> &[u8] {
    let tag = tag.trim_ascii();
    tag.strip_prefix(b"W/").unwrap_or(tag)
}

fn cache(how: &'static str) -> (HeaderName, HeaderValue) {
    (header::CACHE_CONTROL, HeaderValue::from_static(how))
}

/// A weak tag, since the same file is also sent compressed.
fn etag(hash: &[u8; 32]) -> HeaderValue {
    let hex = data_encoding::HEXLOWER.encode(&hash[..16]);
    HeaderValue::from_str(&format!("W/\"{hex}\"")).unwrap_or(HeaderValue::from_static("W/\"\""))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn leads_from_folders_to_the_page_or_the_guide() {
        for (path, root) in [
            ("/rooms/5", Some("../")),
            ("/rooms/", Some("../")),
            ("/rooms/5/7", Some("../../")),
            ("/rooms", None),
            ("/rooms/5.js", None),
            ("/help", Some("help/index.html")),
            ("/help/", Some("../help/index.html")),
            ("/help/search", Some("../help/index.html")),
            ("/help/index.html", None),
            ("/helpers", None),
            ("/.well-known/oauth-protected-resource/mcp", None),
        ] {
            let answer = serve(Method::GET, Uri::from_static(path), HeaderMap::new()).await;
            let found = answer.headers().get(header::LOCATION);
            assert_eq!(found.map(|to| to.to_str().unwrap()), root, "{path}");
        }
    }
}
