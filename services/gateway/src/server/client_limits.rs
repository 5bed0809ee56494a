//! Limits each client's connections and request rate: per account if it is signed in, otherwise per IP address.
//!
//! These layers use only the session cache, so a rejection costs no read. If a session is not cached, the
//! handler looks it up, and the request is counted afterwards.

use std::sync::Arc;

use axum::extract::{Request, State};
use axum::middleware::Next;
use axum::response::{IntoResponse as _, Response};
use tokio::time::Instant;

use frames::ids::UserId;
use gateway_core::app::App;
use gateway_core::auth::{Credentials, Token};
use gateway_core::errors::Error;
use gateway_core::limits::{quota, writes};
use gateway_core::port::connection_limiter::{Client, Permit, Proxied};
use gateway_core::proxies::{ClientAddress, peer};
use gateway_core::telemetry::metrics::METRICS;

/// The hashes of a request's session tokens.
struct Tokens(Vec<[u8; 32]>);

impl Tokens {
    fn of(app: &App, request: &Request) -> Self {
        let credentials = Credentials::from_headers(request.headers(), &app.auth.cookies());
        Self(credentials.tokens().iter().map(Token::hash).collect())
    }

    fn cached_user(&self, app: &App) -> Option<UserId> {
        let (sessions, now) = (&app.auth.sessions, Instant::now());
        let mut hashes = self.0.iter();
        hashes.find_map(|hash| sessions.account_for_limits(hash, now))
    }
}

/// Also adds the [`Client`] to the request, for the queue of its group, and makes the request's
/// commands succeed or fail together at the write limit.
pub(super) async fn limit_rate(
    State(app): State<Arc<App>>,
    client: ClientAddress,
    mut request: Request,
    next: Next,
) -> Response {
    // Not for every request: the health checks of a proxy are its own and name no client.
    if client.shared && app.auth.proxy_warnings.unnamed.due() {
        let header = &app.auth.trusted_proxies.header;
        // Collected, because the iterator prints all headers of the request, with their secrets.
        let values: Vec<_> = request.headers().get_all(header).iter().collect();
        tracing::warn!(
            proxy = %client.address,
            %header,
            ?values,
            "a trusted proxy sent no client IP address in this header, so all users behind it \
             share the same limits. Configure the proxy to add the client's address, and list \
             only proxies in trusted_proxies"
        );
    }
    let (limiter, tokens) = (&app.auth.rate_limiter, Tokens::of(&app, &request));
    let user = tokens.cached_user(&app);
    let is_unverified = user.is_none() && !tokens.0.is_empty();
    request.extensions_mut().insert(Client::new(user, client));
    let answer = async {
        let allowed = match user {
            Some(user) => limiter.request_of(user),
            None if is_unverified => limiter.check_request_from(client),
            None => limiter.request_from(client),
        };
        if let Err(error) = allowed {
            return error.into_response();
        }
        let _count = is_unverified.then(|| CountUnlessSignedIn(&app, &tokens, client));
        writes::as_one_request(next.run(request)).await
    };
    quota::with_headers(answer).await
}

/// Counts a request for its address when dropped, so also if the client hangs up early.
struct CountUnlessSignedIn<'a>(&'a App, &'a Tokens, ClientAddress);

impl Drop for CountUnlessSignedIn<'_> {
    fn drop(&mut self) {
        let Self(app, tokens, client) = *self;
        if tokens.cached_user(app).is_none() {
            app.auth.rate_limiter.charge_request_from(client);
        }
    }
}

pub(super) async fn limit_connections(
    State(app): State<Arc<App>>,
    mut request: Request,
    next: Next,
) -> Response {
    let (peer, proxies) = (peer(request.extensions()), &app.auth.trusted_proxies);
    let tokens = Tokens::of(&app, &request);
    let user = tokens.cached_user(&app);
    let permit = if proxies.contains(peer) {
        let client = Client::new(user, proxies.client(peer, request.headers()));
        let permit = match app.connection_limiter.acquire_for_request(client) {
            Ok(permit) => Arc::new(permit),
            Err(why) => {
                METRICS.rejected(why);
                return Error::rate_limited("too many connections from this IP address", 1000)
                    .into_response();
            }
        };
        // A WebSocket keeps the permit for as long as it is open.
        request
            .extensions_mut()
            .insert(Proxied::new(Arc::clone(&permit)));
        Some(permit)
    } else {
        app.auth
            .proxy_warnings
            .check_unlisted(peer, request.headers(), &proxies.header);
        request.extensions_mut().remove::<Arc<Permit>>()
    };
    let assign = |user: Option<UserId>| {
        if let (Some(permit), Some(user)) = (&permit, user) {
            permit.assign(user);
        }
    };
    assign(user);
    let response = next.run(request).await;
    if user.is_none() {
        // A WebSocket names its user, because it would keep the address's permit if the cache had missed it.
        assign(
            response
                .extensions()
                .get::<UserId>()
                .copied()
                .or_else(|| tokens.cached_user(&app)),
        );
    }
    response
}
