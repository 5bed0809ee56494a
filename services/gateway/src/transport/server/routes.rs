//! The HTTP routes and their layers.

use std::sync::Arc;
use std::time::Duration;

use aide::axum::ApiRouter;
use axum::Router;
use axum::extract::{Request, State};
use axum::http::{Extensions, HeaderMap, HeaderName, HeaderValue, StatusCode, Version, header};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use tower_http::compression::predicate::{DefaultPredicate, Predicate as _, SizeAbove};
use tower_http::compression::{CompressionLayer, CompressionLevel};
use tower_http::set_header::SetResponseHeaderLayer;
use tower_http::trace::{DefaultOnResponse, TraceLayer};
use tracing::Level;

use crate::app::App;
use crate::features::{
    accounts, activity, audit, bots, cluster, files, integrations, jobs, later, link_previews, mcp,
    notifications, pictures, reminders, retention, rooms, search, sign_in, slack, team, tokens,
    transfer,
};
use crate::shared::errors::Error;
use crate::shared::extract::Encrypted;
use crate::shared::limits::overload::COMPRESSED_BYTES_MIN;
use crate::shared::proxies::ClientAddress;
use crate::shared::replicas::router::for_client;
use crate::transport::openapi;
use crate::transport::server::client_limits::{limit_connections, limit_rate};
use crate::transport::server::request_limits::{Group, RequestLimits, enforce};
use crate::transport::server::{health, page};
use crate::transport::socket::upgrade::upgrade;

/// Everything that the public port serves. A route belongs into one of the groups, which gives it
/// its limits. The last layer is the outermost.
pub(super) fn router(app: Arc<App>) -> Router {
    let groups = [
        (Group::Api, api(&app)),
        (
            Group::Hooks,
            with_fallback(integrations::http::incoming_routes()),
        ),
        (Group::Slack, slack::api_routes()),
        (
            Group::Files,
            with_fallback(file_routes()).merge(slack::upload_routes()),
        ),
        (
            Group::Sockets,
            Router::new()
                .route("/ws", get(upgrade))
                .merge(slack::socket_routes()),
        ),
        (Group::Page, page_and_health()),
    ];
    groups
        .into_iter()
        .map(|(group, routes)| limited(&app, group, routes))
        .fold(Router::<Arc<App>>::new(), |all, routes| all.merge(routes))
        // Behind a proxy, connections are the proxy's, so the limit per address applies to
        // requests.
        .layer(from_fn_with_state(Arc::clone(&app), limit_connections))
        .with_state(Arc::clone(&app))
        // Text shrinks to a quarter. Sockets are not affected, since an upgrade has no body.
        .layer(
            CompressionLayer::new()
                .gzip(true)
                .quality(CompressionLevel::Fastest)
                .compress_when(
                    DefaultPredicate::new()
                        .and(SizeAbove::new(COMPRESSED_BYTES_MIN))
                        .and(is_no_file),
                ),
        )
        // On every answer, even errors: a page that an attacker smuggles in cannot run scripts.
        .layer(from_fn_with_state(app, add_security_headers))
        // Outermost, so that it sees every request, whatever happens to it.
        .layer(
            TraceLayer::new_for_http()
                .make_span_with(|request: &Request| {
                    let (method, path) = (request.method(), shown_path(request.uri().path()));
                    tracing::debug_span!("request", %method, path)
                })
                .on_response(DefaultOnResponse::new().level(Level::DEBUG))
                // A 503 is not a fault of the HTTP layer. The code that produced it has logged the
                // reason.
                .on_failure(()),
        )
}

fn limited(app: &Arc<App>, group: Group, routes: Router<Arc<App>>) -> Router<Arc<App>> {
    let body_timeout = Duration::from_millis(app.options.body_timeout_ms.into());
    let limits = Arc::new(RequestLimits::new(
        group,
        body_timeout,
        Arc::clone(&app.scheduler.reads),
    ));
    let routes = routes.layer(from_fn_with_state(limits, enforce));
    match group.has_rate_limit() {
        // Outside the other limits, so that a request is rejected before any work is done.
        true => routes.layer(from_fn_with_state(Arc::clone(app), limit_rate)),
        false => routes,
    }
}

/// The routes of the API, except for the content of files.
pub(crate) fn json_routes() -> ApiRouter<Arc<App>> {
    ApiRouter::new()
        .merge(accounts::routes())
        .merge(activity::routes())
        .merge(audit::routes())
        .merge(bots::routes())
        .merge(cluster::routes())
        .merge(files::storage::routes())
        .merge(integrations::http::routes())
        .merge(jobs::routes())
        .merge(link_previews::routes())
        .merge(notifications::http::routes())
        .merge(later::routes())
        .merge(pictures::routes())
        .merge(reminders::routes())
        .merge(retention::routes())
        .merge(rooms::routes())
        .merge(search::routes())
        .merge(sign_in::routes())
        .merge(slack::actions::routes())
        .merge(team::routes())
        .merge(tokens::routes())
        .merge(transfer::routes())
        .merge(openapi::routes())
}

/// The routes of the API that carry the content of files.
pub(crate) fn file_routes() -> ApiRouter<Arc<App>> {
    files::http::routes()
        .merge(pictures::upload_routes())
        .merge(slack::images::routes())
        .merge(transfer::upload_routes())
}

fn api(app: &Arc<App>) -> Router<Arc<App>> {
    with_fallback(json_routes())
        .merge(mcp::routes())
        // Answers depend on the user and the moment, so no cache may keep them.
        .layer(SetResponseHeaderLayer::overriding(
            header::CACHE_CONTROL,
            HeaderValue::from_static("no-store"),
        ))
        // For the audit log.
        .layer(from_fn_with_state(Arc::clone(app), name_client))
}

/// For logs: some paths end with a secret.
fn shown_path(path: &str) -> &str {
    let secret = [
        "/hooks/",
        "/api/v1/mail/",
        "/slack/upload/",
        "/slack/response/",
    ];
    let begin = secret.iter().find(|begin| path.starts_with(**begin));
    begin.copied().unwrap_or(path)
}

fn page_and_health() -> Router<Arc<App>> {
    Router::new()
        .route("/health/live", get(health::live))
        .route("/health/ready", get(health::ready))
        .fallback(page::serve)
}

/// Answers other methods with an error of our protocol. axum adds the allowed methods.
fn with_fallback(routes: impl Into<Router<Arc<App>>>) -> Router<Arc<App>> {
    routes.into().method_not_allowed_fallback(async || {
        let error = Error::bad_request("method not allowed here");
        (StatusCode::METHOD_NOT_ALLOWED, error).into_response()
    })
}

/// Files are sent as they are: most are compressed already, and a part of one has no meaning in a
/// compressed stream.
fn is_no_file(_: StatusCode, _: Version, headers: &HeaderMap, _: &Extensions) -> bool {
    !headers.contains_key(header::ACCEPT_RANGES)
}

async fn name_client(client: ClientAddress, request: Request, next: Next) -> Response {
    for_client(client, next.run(request)).await
}

async fn add_security_headers(
    State(app): State<Arc<App>>,
    request: Request,
    next: Next,
) -> Response {
    let policy = content_security_policy(request.headers());
    let encrypted = request.extensions().get::<Encrypted>().is_some();
    let mut response = next.run(request).await;
    let headers = response.headers_mut();
    // A file has a stricter one.
    headers
        .entry(header::CONTENT_SECURITY_POLICY)
        .or_insert(policy);
    // Browsers ignore it over plain HTTP, and behind a proxy it is up to the proxy.
    if encrypted {
        let hsts = format!("max-age={}", app.options.hsts_seconds);
        if let Ok(hsts) = HeaderValue::from_str(&hsts) {
            headers.insert(header::STRICT_TRANSPORT_SECURITY, hsts);
        }
    }
    for (name, value) in [
        (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
        (header::REFERRER_POLICY, "no-referrer"),
        (header::X_FRAME_OPTIONS, "DENY"),
        (
            HeaderName::from_static("cross-origin-opener-policy"),
            "same-origin",
        ),
        (
            HeaderName::from_static("cross-origin-resource-policy"),
            "same-origin",
        ),
        (
            HeaderName::from_static("permissions-policy"),
            "camera=(), microphone=(), geolocation=(), payment=(), usb=()",
        ),
    ] {
        headers.insert(name, HeaderValue::from_static(value));
    }
    response
}

/// `'self'` includes our WebSocket in current browsers, but older versions of Safari need its
/// address.
fn content_security_policy(headers: &HeaderMap) -> HeaderValue {
    let is_plain = |host: &&str| {
        host.bytes()
            .all(|byte| byte.is_ascii_alphanumeric() || b".-:[]".contains(&byte))
    };
    let host = headers
        .get(header::HOST)
        .and_then(|host| host.to_str().ok())
        .filter(is_plain);
    let sockets = host.map_or(String::new(), |host| format!(" ws://{host} wss://{host}"));
    let policy = format!(
        "default-src 'self'; script-src 'self'; style-src 'self'; connect-src 'self'{sockets}; \
         img-src 'self' data: blob:; media-src 'self' blob:; base-uri 'none'; frame-ancestors 'none'; \
         form-action 'self'; object-src 'none'; require-trusted-types-for 'script'"
    );
    HeaderValue::from_str(&policy).unwrap_or(HeaderValue::from_static("default-src 'self'"))
}
