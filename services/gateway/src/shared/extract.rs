//! The HTTP API: docs/protocol.md, section 1. The extractors that all routes share are here.

use std::convert::Infallible;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::Arc;

use axum::Json;
use axum::extract::{ConnectInfo, FromRequest, FromRequestParts, Request};
use axum::http::request::Parts;
use axum::http::{Extensions, Method};
use serde::de::DeserializeOwned;

use crate::app::{App, Identity};
use crate::shared::errors::Error;
use crate::shared::proxies::ClientAddress;
use frames::ids::Slot;
use frames::{AccountRole, ErrorCode, Me, TokenScope};

/// The authenticated caller.
pub(crate) struct Caller(pub(crate) Identity);

impl FromRequestParts<Arc<App>> for Caller {
    type Rejection = Error;

    async fn from_request_parts(parts: &mut Parts, app: &Arc<App>) -> Result<Self, Error> {
        let caller = app.authenticate(&parts.headers).await?;
        match allows(caller.user.scope, &parts.method, parts.uri.path()) {
            true => Ok(Self(caller)),
            false => Err(Error::new(
                ErrorCode::Forbidden,
                "the scope of the access token does not allow this request",
            )),
        }
    }
}

/// Whether the scope of an access token allows a request. The account itself, other people and settings
/// need a token for everything.
fn allows(scope: Option<TokenScope>, method: &Method, path: &str) -> bool {
    let begins = |paths: &[&str]| paths.iter().any(|one| path.starts_with(one));
    let reads = matches!(*method, Method::GET | Method::HEAD);
    match scope {
        None | Some(TokenScope::All) => true,
        _ if reads => !begins(&[
            "/api/v1/me/",
            "/api/v1/invitations",
            "/api/v1/hooks",
            "/api/v1/outgoing-hooks",
            "/api/v1/bots",
            "/api/v1/audit",
            "/api/v1/storage",
        ]),
        Some(TokenScope::Read) => false,
        Some(TokenScope::Write) => begins(&[
            "/api/v1/rooms/",
            "/api/v1/files/",
            "/api/v1/uploads",
            "/api/v1/reminders",
        ]),
    }
}

/// The authenticated caller, who is an owner or an admin.
pub(crate) struct Admin(pub(crate) Identity);

impl Admin {
    /// Rejects a caller with a lower role. A replica has the last word, because the session cache
    /// may not know of a promotion yet.
    pub(crate) async fn check(app: &App, caller: Identity) -> Result<Self, Error> {
        // The same roles as `Allowed::Admins` in services/replica/machine/src/permissions.rs.
        let is_admin = |user: &Me| matches!(user.role, AccountRole::Owner | AccountRole::Admin);
        if is_admin(&caller.user) {
            return Ok(Self(caller));
        }
        let user = app.find_session(caller.token_hash, Slot(0)).await?;
        let user = user.ok_or_else(Error::unauthenticated)?;
        if is_admin(&user) {
            return Ok(Self(Identity { user, ..caller }));
        }
        Err(Error::new(
            ErrorCode::Forbidden,
            "your role does not allow that",
        ))
    }
}

impl FromRequestParts<Arc<App>> for Admin {
    type Rejection = Error;

    async fn from_request_parts(parts: &mut Parts, app: &Arc<App>) -> Result<Self, Error> {
        let Caller(caller) = Caller::from_request_parts(parts, app).await?;
        Self::check(app, caller).await
    }
}

/// Proves that no other website made the browser send the request. Every route that changes
/// something needs it.
pub(crate) struct TrustedOrigin;

impl FromRequestParts<Arc<App>> for TrustedOrigin {
    type Rejection = Error;

    async fn from_request_parts(parts: &mut Parts, app: &Arc<App>) -> Result<Self, Error> {
        app.check_origin(&parts.headers).map(|()| Self)
    }
}

/// The address of the client, which a trusted proxy may forward. The limits per address count it.
impl FromRequestParts<Arc<App>> for ClientAddress {
    type Rejection = Infallible;

    async fn from_request_parts(parts: &mut Parts, app: &Arc<App>) -> Result<Self, Infallible> {
        let peer = peer(&parts.extensions);
        Ok(app.trusted_proxies.client(peer, &parts.headers))
    }
}

/// The other end of the TCP connection. The public port adds it to every request.
pub(crate) fn peer(extensions: &Extensions) -> IpAddr {
    let peer = extensions.get::<ConnectInfo<SocketAddr>>();
    peer.map_or(IpAddr::V4(Ipv4Addr::UNSPECIFIED), |ConnectInfo(peer)| {
        peer.ip()
    })
}

/// Marks a request that arrived over the gateway's own TLS, and not through a proxy.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Encrypted;

/// A JSON body. It requires the content type, which the form of another website cannot set.
pub(crate) struct JsonBody<T>(pub(crate) T);

impl<T: DeserializeOwned, S: Send + Sync> FromRequest<S> for JsonBody<T> {
    type Rejection = Error;

    async fn from_request(request: Request, state: &S) -> Result<Self, Error> {
        match Json::<T>::from_request(request, state).await {
            Ok(Json(body)) => Ok(Self(body)),
            Err(rejection) => Err(Error::bad_request(rejection.body_text())),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn limits_access_tokens_to_their_scope() {
        for (method, path, needed) in [
            (Method::GET, "/api/v1/rooms", TokenScope::Read),
            (Method::GET, "/api/v1/me", TokenScope::Read),
            (Method::POST, "/api/v1/rooms/1/messages", TokenScope::Write),
            (Method::PUT, "/api/v1/files/plan.pdf", TokenScope::Write),
            (Method::GET, "/api/v1/me/sessions", TokenScope::All),
            (Method::GET, "/api/v1/audit", TokenScope::All),
            (Method::PATCH, "/api/v1/me", TokenScope::All),
            (Method::POST, "/api/v1/me/tokens", TokenScope::All),
            (Method::POST, "/api/v1/bots", TokenScope::All),
            (Method::PATCH, "/api/v1/people/1", TokenScope::All),
            (Method::DELETE, "/api/v1/hooks/1", TokenScope::All),
            (Method::GET, "/api/v1/outgoing-hooks", TokenScope::All),
            (Method::GET, "/api/v1/commands", TokenScope::Read),
            (Method::POST, "/api/v1/rooms/1/commands", TokenScope::Write),
        ] {
            for scope in [TokenScope::Read, TokenScope::Write, TokenScope::All] {
                let expected = scope as u8 >= needed as u8;
                assert_eq!(
                    allows(Some(scope), &method, path),
                    expected,
                    "{scope:?} {path}"
                );
            }
            assert!(allows(None, &method, path));
        }
    }
}
