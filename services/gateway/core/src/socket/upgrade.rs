//! Upgrades an HTTP request to a WebSocket and starts its session.

use std::sync::Arc;

use axum::Router;
use axum::extract::ws::rejection::WebSocketUpgradeRejection;
use axum::extract::ws::{WebSocket, WebSocketUpgrade};
use axum::extract::{Extension, State};
use axum::http::{HeaderMap, Uri, header};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use futures_util::StreamExt as _;
use proto::Reason;
use tokio::time::{Instant, timeout};
use tokio_util::task::AbortOnDropHandle;

use super::{CloseReason, session, writer};
use crate::app::App;
use crate::auth::{Credentials, Identity, Token};
use crate::errors::Error;
use crate::limits::user_limiter::SocketPermit;
use crate::limits::{
    CLOSE_TIMEOUT, FLUSH_BYTES_MAX, FRAME_BYTES_MAX, ROOMS_FRAME_BYTES_MAX,
    SOCKET_READ_BUFFER_BYTES,
};
use crate::port::connection_limiter::Proxied;
use crate::proxies::ClientAddress;
use crate::replicas::router::for_client;
use frames::{ErrorCode, TokenScope};

/// The WebSocket subprotocol that clients must request. The protocol has only this version.
pub(crate) const SUBPROTOCOL: &str = "chatterbox.v1.json";
/// tungstenite's size limit, above which it closes the socket without a reason. The session's own limit is
/// lower, so that the client learns why.
const FRAME_BYTES_HARD: usize = ROOMS_FRAME_BYTES_MAX + FRAME_BYTES_MAX;

/// The options in the URL's query string. Unknown parameters are ignored.
#[derive(Clone, Copy, Debug)]
pub(super) struct Parameters {
    /// Whether the client gets slot numbers, until it changes that with a `slots` frame.
    pub(super) wants_slots: bool,
    /// Whether the gateway may delay the client's read markers. A client must opt in: if it sends no
    /// marker until the previous one is answered, a delay could lose its last marker when it closes.
    pub(super) markers_may_wait: bool,
}

impl Parameters {
    fn of(uri: &Uri) -> Self {
        let query = uri.query().unwrap_or_default();
        let has = |wanted| query.split('&').any(|parameter| parameter == wanted);
        Self {
            wants_slots: !has("cluster=changes"),
            markers_may_wait: has("markers=wait"),
        }
    }
}

pub fn routes(app: &Arc<App>) -> Router {
    Router::new()
        .route("/ws", get(upgrade))
        .with_state(Arc::clone(app))
}

/// Handles `GET /ws`.
async fn upgrade(
    State(app): State<Arc<App>>,
    client: ClientAddress,
    uri: Uri,
    headers: HeaderMap,
    proxied: Option<Extension<Proxied>>,
    socket: Result<WebSocketUpgrade, WebSocketUpgradeRejection>,
) -> Response {
    let socket = match socket {
        Ok(socket) => socket,
        Err(rejection) => {
            // Proxies remove `Upgrade` and `Connection` unless configured otherwise, but keep
            // `Sec-WebSocket-Key`. So a rejected request with the key points to a proxy.
            if headers.contains_key(header::SEC_WEBSOCKET_KEY)
                && app.auth.proxy_warnings.upgrade.due()
            {
                tracing::warn!(
                    reason = rejection.body_text(),
                    "rejected a WebSocket. If the gateway is behind a proxy, configure the \
                     proxy to use HTTP/1.1 and to forward the Upgrade and Connection headers"
                );
            }
            let message = format!(
                "{}; a proxy must use HTTP/1.1 and forward the Upgrade and Connection headers",
                rejection.body_text()
            );
            return Error::bad_request(message).into_response();
        }
    };
    if let Err(error) = app.auth.check_origin(&headers) {
        return error.into_response();
    }
    if app.stopping.is_cancelled() {
        return Error::overloaded("the gateway is shutting down", 1000)
            .because(Reason::SHUTTING_DOWN)
            .into_response();
    }
    let socket = socket
        .protocols([SUBPROTOCOL])
        .max_message_size(FRAME_BYTES_HARD)
        .max_frame_size(FRAME_BYTES_HARD)
        .read_buffer_size(SOCKET_READ_BUFFER_BYTES)
        .write_buffer_size(FLUSH_BYTES_MAX);
    if socket.selected_protocol().is_none() {
        let message = format!("the subprotocol must be {SUBPROTOCOL}");
        return Error::bad_request(message).into_response();
    }
    let arrived = Instant::now();
    // Run in the sessions' task group, so that a flood of HTTP requests cannot stall reconnects.
    let admitting = app
        .scheduler
        .sessions
        .run(for_client(client, admit(Arc::clone(&app), headers)));
    let admitted = AbortOnDropHandle::new(tokio::spawn(admitting))
        .await
        .unwrap_or(Err(CloseReason::Behind));
    let parameters = Parameters::of(&uri);
    let sockets = app.sockets.clone();
    let user = admitted
        .as_ref()
        .ok()
        .map(|(identity, _)| Extension(identity.user.id));
    let response = socket.on_upgrade(move |socket| {
        // axum drops the tasks of upgraded connections with the server, so a tracker waits for
        // them.
        sockets.track_future(async move {
            // Behind a proxy, the socket counts against its client's connection limit until it
            // closes.
            let _permit = proxied;
            match admitted {
                Ok((identity, permit)) => {
                    let tasks = app.scheduler.sessions.clone();
                    let session = session::run(socket, app, identity, permit, parameters, arrived);
                    for_client(client, tasks.run(session)).await;
                }
                Err(close) => reject(socket, close).await,
            }
        })
    });
    (user, response).into_response()
}

type Admitted = (Identity, SocketPermit);

/// Authenticates a socket and counts it against its user's socket limit. Errors are close codes,
/// because browsers hide the HTTP status of a rejected upgrade.
async fn admit(app: Arc<App>, headers: HeaderMap) -> Result<Admitted, CloseReason> {
    let credentials = Credentials::from_headers(&headers, &app.auth.cookies());
    let is_cached = |token: &Token| app.auth.sessions.get(&token.hash()).is_some();
    let _turn = match credentials.tokens().first().is_some_and(is_cached) {
        true => None,
        false => Some(
            app.admission
                .lookup()
                .await
                .map_err(|_| CloseReason::Behind)?,
        ),
    };
    let identity = app
        .auth
        .authenticate(&headers)
        .await
        .map_err(|error| match error.code {
            ErrorCode::Unauthenticated => CloseReason::Unauthenticated,
            // The session could not be checked. The client tries again, maybe at another gateway.
            _ => CloseReason::Behind,
        })?;
    if identity.user.scope == Some(TokenScope::Read) || identity.user.second_factor_missing {
        return Err(CloseReason::Unauthenticated);
    }
    let permit = app
        .auth
        .user_limiter
        .open_socket(identity.user.id)
        .ok_or(CloseReason::TooManySockets)?;
    Ok((identity, permit))
}

async fn reject(mut socket: WebSocket, close: CloseReason) {
    let close_handshake = async {
        if socket.send(writer::close_message(close)).await.is_ok() {
            while let Some(Ok(_)) = socket.next().await {}
        }
    };
    let _ = timeout(CLOSE_TIMEOUT, close_handshake).await;
}
