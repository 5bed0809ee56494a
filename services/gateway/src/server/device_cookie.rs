//! Adds a device cookie to every response that starts a session, whatever the sign-in method. A browser that has
//! a session but no device cookie gets one when it opens the web app, and a new one when it changes the password.

use std::sync::Arc;

use axum::extract::{Request, State};
use axum::http::header;
use axum::middleware::Next;
use axum::response::Response;
use tokio::time::timeout;

use crate::limits::DEVICE_COOKIE_TIMEOUT;
use gateway_core::app::App;
use gateway_core::auth::cookies::started_session;
use gateway_shared::credentials::known_devices;

pub(super) async fn add_device_cookie(
    State(app): State<Arc<App>>,
    request: Request,
    next: Next,
) -> Response {
    let path = request.uri().path();
    let renews = match path {
        "/api/v1/me" => known_devices::cookie(&app.auth, request.headers()).is_none(),
        path => path == "/api/v1/me/password",
    };
    if !renews && !path.starts_with("/api/v1/sign-") {
        return next.run(request).await;
    }
    let (auth, headers) = (&app.auth, request.headers().clone());
    let mut response = next.run(request).await;
    let token = match renews && response.status().is_success() {
        true => auth.cookies().tokens(&headers).into_iter().next(),
        false => started_session(response.headers()),
    };
    let cookie = async {
        let identity = auth.identify(token?.hash()).await.ok()??;
        identity.require_device().ok()?;
        known_devices::issue(auth, identity.user.id, &headers).await
    };
    if let Ok(Some(cookie)) = timeout(DEVICE_COOKIE_TIMEOUT, cookie).await {
        response.headers_mut().append(header::SET_COOKIE, cookie);
    }
    response
}
