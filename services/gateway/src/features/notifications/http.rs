//! What notifies the caller, and whether the caller's browser receives notifications while the page is
//! closed.

use std::sync::Arc;

use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use proto::v1::{self, command};
use uuid::Uuid;

use crate::app::{App, Identity};
use crate::features::notifications::mail::link;
use crate::features::notifications::preferences::read_with_key;
use crate::features::notifications::{push, schedule};
use crate::shared::auth::tokens::require_no_end;
use crate::shared::errors::Error;
use crate::shared::extract::{Caller, JsonBody, TrustedOrigin};
use crate::shared::limits::MAIL_QUESTION_PAUSE;
use crate::shared::replicas::router::accepted;
use frames::ids::Cid;
use frames::{ChangeNotifications, NotificationsAnswer, SetEmail, SubscribePush};

/// `GET /api/v1/me/notifications`.
pub(crate) async fn get(
    State(app): State<Arc<App>>,
    Caller(caller): Caller,
) -> Result<Json<NotificationsAnswer>, Error> {
    let found = read_with_key(&app.replicas, caller.user.id).await?;
    let preferences = found.preferences.unwrap_or_default();
    Ok(Json(NotificationsAnswer {
        preferences: preferences.into(),
        email: Some(found.mail_address).filter(|address| !address.is_empty()),
        can_mail: app.mailer.is_some(),
        push_key: push::public_key(&found.private_key).filter(|_| app.outgoing.is_some()),
        subscribed: found
            .subscribed
            .iter()
            .any(|hash| hash[..] == caller.token_hash[..]),
    }))
}

/// `PUT /api/v1/me/notifications`.
pub(crate) async fn change(
    State(app): State<Arc<App>>,
    _: TrustedOrigin,
    Caller(caller): Caller,
    JsonBody(request): JsonBody<ChangeNotifications>,
) -> Result<StatusCode, Error> {
    let preferences = request.preferences;
    if !preferences.time_zone.is_empty() && !schedule::is_zone(&preferences.time_zone) {
        let message = "time_zone: must be a name such as Europe/Berlin";
        return Err(Error::bad_request(message));
    }
    let body = command::Body::ChangeNotifications(v1::ChangeNotifications {
        preferences: Some(preferences.into()),
    });
    submit(&app, &caller, request.cid, body).await
}

/// `PUT /api/v1/me/push`.
pub(crate) async fn subscribe(
    State(app): State<Arc<App>>,
    _: TrustedOrigin,
    Caller(caller): Caller,
    JsonBody(request): JsonBody<SubscribePush>,
) -> Result<StatusCode, Error> {
    let Some(outgoing) = &app.outgoing else {
        return Err(Error::bad_request(
            "this gateway cannot reach push services",
        ));
    };
    let url = request.endpoint.parse();
    let url = url.map_err(|_| Error::bad_request("endpoint: is not a URL"))?;
    outgoing
        .check(&url)
        .map_err(|error| Error::bad_request(format!("endpoint: {error}")))?;
    let decode = |text: &str| URL_SAFE_NO_PAD.decode(text.trim_end_matches('='));
    let keys = (decode(&request.keys.p256dh), decode(&request.keys.auth));
    let (Ok(p256dh), Ok(auth)) = keys else {
        return Err(Error::bad_request("keys: must be base64url"));
    };
    if !push::is_key(&p256dh) {
        return Err(Error::bad_request("keys: p256dh is not a public key"));
    }
    let body = command::Body::SubscribePush(v1::SubscribePush {
        token_hash: caller.token_hash.to_vec(),
        endpoint: request.endpoint,
        p256dh,
        auth,
    });
    submit(&app, &caller, request.cid, body).await
}

/// `DELETE /api/v1/me/push`.
pub(crate) async fn unsubscribe(
    State(app): State<Arc<App>>,
    _: TrustedOrigin,
    Caller(caller): Caller,
) -> Result<StatusCode, Error> {
    let body = command::Body::SubscribePush(v1::SubscribePush {
        token_hash: caller.token_hash.to_vec(),
        ..v1::SubscribePush::default()
    });
    submit(&app, &caller, Cid(Uuid::now_v7()), body).await
}

async fn submit(
    app: &App,
    caller: &Identity,
    cid: Cid,
    body: command::Body,
) -> Result<StatusCode, Error> {
    accepted(app.router.execute(caller.user.id, cid, body).await?)?;
    Ok(StatusCode::NO_CONTENT)
}

/// `PUT /api/v1/me/email`: sends a mail whose link confirms the address.
pub(crate) async fn set_email(
    State(app): State<Arc<App>>,
    _: TrustedOrigin,
    Caller(caller): Caller,
    JsonBody(request): JsonBody<SetEmail>,
) -> Result<StatusCode, Error> {
    let Some(mailer) = &app.mailer else {
        return Err(Error::bad_request("this chat sends no mails"));
    };
    require_no_end(&caller.user, "set a mail address")?;
    let address: Result<lettre::Address, _> = request.email.trim().parse();
    let address = address.map_err(|_| Error::bad_request("email: is not an address"))?;
    let user = caller.user.id;
    if !mailer.may_ask(user) {
        let message = "a mail was sent a moment ago: wait a minute";
        let pause_ms = MAIL_QUESTION_PAUSE.as_millis() as u32;
        return Err(Error::rate_limited(message, pause_ms));
    }
    let (address, language) = (address.to_string(), request.language);
    let link = link::confirm(&app, &caller, &address, &language).await?;
    match mailer.confirm(&address, &language, &link).await {
        Ok(()) => Ok(StatusCode::NO_CONTENT),
        Err(_) => Err(Error::internal("the mail cannot be sent now")),
    }
}

/// `DELETE /api/v1/me/email`.
pub(crate) async fn remove_email(
    State(app): State<Arc<App>>,
    _: TrustedOrigin,
    Caller(caller): Caller,
) -> Result<StatusCode, Error> {
    let body = command::Body::SetMailAddress(v1::SetMailAddress::default());
    submit(&app, &caller, Cid(Uuid::now_v7()), body).await
}
