//! The HTTP routes and their layers.

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::extract::{Request, State};
use axum::http::{
    Extensions, HeaderMap, HeaderName, HeaderValue, StatusCode, Uri, Version, header,
};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use tower_http::compression::predicate::{DefaultPredicate, Predicate as _, SizeAbove};
use tower_http::compression::{CompressionLayer, CompressionLevel};
use tower_http::set_header::SetResponseHeaderLayer;
use tower_http::trace::{DefaultOnResponse, TraceLayer};
use tracing::Level;

use crate::features::Features;
use crate::openapi;
use crate::server::client_limits::{limit_connections, limit_rate};
use crate::server::device_cookie::add_device_cookie;
use crate::server::request_limits::{Group, RequestLimits, enforce};
use crate::server::{health, page};
use gateway_chat::tus;
use gateway_core::app::App;
use gateway_core::errors::Error;
use gateway_core::limits::overload::COMPRESSED_BYTES_MIN;
use gateway_core::port::Encrypted;
use gateway_core::proxies::ClientAddress;
use gateway_core::replicas::router::for_client;
use gateway_core::socket::upgrade;
use gateway_notifications::problems;
use gateway_shared::api::routes::Routes;

/// Everything that the public port serves. A route belongs into one of the groups, which gives it
/// its limits. The last layer is the outermost.
pub(crate) fn router(app: &Arc<App>, features: &Arc<Features>) -> Router {
    let hooks = gateway_integrations::http::incoming_routes(&features.integrations);
    let files = file_routes()
        .into_router(features)
        .merge(tus::alias_routes(&features.chat));
    let files = with_fallback(files).merge(gateway_slack::upload_routes(&features.slack));
    let sockets = upgrade::routes(app).merge(gateway_slack::socket_routes(&features.slack));
    let groups = [
        (Group::Api, api(app, features)),
        (Group::Hooks, with_fallback(hooks)),
        (Group::Slack, gateway_slack::api_routes(&features.slack)),
        (Group::Files, files),
        (Group::Sockets, sockets),
        (Group::Page, page_and_health(app, features)),
    ];
    groups
        .into_iter()
        .map(|(group, routes)| limited(app, group, routes))
        .fold(Router::new(), |all, routes| all.merge(routes))
        // Behind a proxy, connections are the proxy's, so the limit per address applies to
        // requests.
        .layer(from_fn_with_state(Arc::clone(app), limit_connections))
        // Builds the services once instead of for each request.
        .with_state(())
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
        .layer(from_fn_with_state(Arc::clone(app), add_security_headers))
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

fn limited(app: &Arc<App>, group: Group, routes: Router) -> Router {
    let body_timeout = Duration::from_millis(app.options.body_timeout_ms.into());
    let limits = Arc::new(RequestLimits::new(
        group,
        body_timeout,
        Arc::clone(&app.scheduler.waiting),
        Arc::clone(&app.scheduler.reads),
    ));
    let routes = routes.layer(from_fn_with_state((limits, Arc::clone(app)), enforce));
    match group.has_rate_limit() {
        // Outside the other limits, so that a request is rejected before any work is done.
        true => routes.layer(from_fn_with_state(Arc::clone(app), limit_rate)),
        false => routes,
    }
}

/// The routes of the API, except for the content of files.
pub(crate) fn json_routes() -> Routes<Features> {
    Routes::<Features>::default()
        .mount(gateway_chat::routes(), |all| &all.chat)
        .mount(gateway_integrations::routes(), |all| &all.integrations)
        .mount(gateway_previews::routes(), |all| &all.base)
        .mount(gateway_notifications::http::routes(), |all| {
            &all.notifications
        })
        .mount(gateway_sign_in::routes(), |all| &all.sign_in)
        .mount(gateway_slack::actions::routes(), |all| &all.slack)
        .mount(gateway_slack::apps::routes(), |all| &all.slack)
        .mount(gateway_slack::manifest::routes(), |all| &all.slack)
        .mount(gateway_slack::oauth::consent::routes(), |all| &all.slack)
        .mount(gateway_slack::request_url::settings::routes(), |all| {
            &all.slack
        })
        .mount(gateway_slack::views::http::routes(), |all| &all.slack)
        .mount(gateway_transfer::routes(), |all| &all.transfers)
        .mount(openapi::routes(), |all| &all.base)
}

/// The routes of the API that carry the content of files.
pub(crate) fn file_routes() -> Routes<Features> {
    Routes::<Features>::default()
        .mount(gateway_chat::file_routes(), |all| &all.chat)
        .mount(gateway_slack::images::routes(), |all| &all.slack)
        .mount(gateway_transfer::upload_routes(), |all| &all.transfers)
}

fn api(app: &Arc<App>, features: &Arc<Features>) -> Router {
    with_fallback(json_routes().into_router(features))
        .merge(gateway_mcp::routes(&features.base))
        // Answers depend on the user and the moment, so no cache may keep them.
        .layer(SetResponseHeaderLayer::overriding(
            header::CACHE_CONTROL,
            HeaderValue::from_static("no-store"),
        ))
        .layer(from_fn_with_state(Arc::clone(app), add_device_cookie))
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

fn page_and_health(app: &Arc<App>, features: &Features) -> Router {
    let watch = features.notifications.problems.clone();
    Router::new()
        .route("/health/cluster", get(problems::health).with_state(watch))
        .route("/health/live", get(health::live))
        .route("/health/ready", get(health::ready))
        .fallback(page::serve)
        .with_state(Arc::clone(app))
}

/// Answers other methods with an error of our protocol. axum adds the allowed methods.
fn with_fallback(routes: Router) -> Router {
    routes.method_not_allowed_fallback(async |uri: Uri| {
        let tus = tus::version_header(uri.path());
        let error = Error::bad_request("method not allowed here");
        (StatusCode::METHOD_NOT_ALLOWED, tus, error).into_response()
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
    headers.reserve(8);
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
            "camera=(self), microphone=(self), geolocation=(), payment=(), usb=()",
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
