//! What notifies the caller, and whether the caller's browser receives notifications while the page is
//! closed.

use axum::Json;
use axum::extract::State;
use axum::response::NoContent;
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use proto::v1::{self, RecordTestMail, command};

use crate::mail::link;
use crate::preferences::{read_with_key, subscription_of};
use crate::{Notifications, app_url, push, test_push};
use frames::{
    ChangeNotifications, NotificationsAnswer, SendTestMail, SetEmail, SetLanguage, SubscribePush,
    TestMailAnswer,
};
use gateway_core::auth::Auth;
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_shared::api::extract::{Admin, Caller, JsonBody, TrustedOrigin};
use gateway_shared::api::routes::{Routes, api_routes};
use gateway_shared::api::validate;
use gateway_shared::credentials::tokens::require_no_end;
use gateway_shared::i18n::Language;
use gateway_shared::limits::MAIL_QUESTION_PAUSE;
use gateway_shared::mailer::mail_address;
use gateway_shared::outgoing::Senders;

pub fn routes() -> Routes<Notifications> {
    let routes = api_routes! {
        tag "account";
        get "/api/v1/me/notifications" => get, "getMyNotifications",
            "Get your notification preferences";
        put "/api/v1/me/notifications" => change, "setMyNotifications",
            "Replace your notification preferences";
        put "/api/v1/me/push" => subscribe,
            "subscribePush", "Subscribe this browser to push notifications";
        delete "/api/v1/me/push" => unsubscribe,
            "unsubscribePush", "Unsubscribe this browser from push notifications";
        post "/api/v1/me/push/test" => test_push::send,
            "sendTestPush", "Send a test notification to this browser";
        put "/api/v1/me/language" => set_language,
            "setMyLanguage", "Set the language of your emails and push notifications";
        put "/api/v1/me/email" => set_email,
            "setMyEmail", "Request a confirmation email for a new email address";
        delete "/api/v1/me/email" => remove_email, "deleteMyEmail", "Turn off email notifications";
        post "/api/v1/jobs/test-mail" => send_test_mail, "sendTestMail", "Send a test email",
            |op| op.tag("workspace");
    };
    routes
        .merge(link::routes())
        .merge(crate::problems::routes())
}

async fn get(
    State(replicas): State<Replicas>,
    State(senders): State<Senders>,
    Caller(caller): Caller,
) -> Result<Json<NotificationsAnswer>, Error> {
    let found = read_with_key(&replicas, caller.user.id).await?;
    let app_url = subscription_of(&found, &caller)
        .and_then(app_url::of)
        .map(str::to_owned);
    let preferences = found.preferences.unwrap_or_default();
    Ok(Json(NotificationsAnswer {
        app_url,
        language: Some(preferences.language.clone()).filter(|tag| !tag.is_empty()),
        preferences: preferences.into(),
        email: Some(found.mail_address).filter(|address| !address.is_empty()),
        can_mail: senders.mailer.is_some(),
        push_key: push::public_key(&found.private_key).filter(|_| senders.outgoing.is_some()),
        subscribed: found
            .subscribed
            .iter()
            .any(|hash| hash[..] == caller.token_hash[..]),
    }))
}

async fn change(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Caller(caller): Caller,
    JsonBody(request): JsonBody<ChangeNotifications>,
) -> Result<NoContent, Error> {
    let preferences = request.preferences;
    validate::time_zone(&preferences.time_zone)?;
    let body = command::Body::ChangeNotifications(v1::ChangeNotifications {
        preferences: Some(preferences.into()),
    });
    replicas.submit(caller.user.id, request.cid, body).await?;
    Ok(NoContent)
}

async fn set_language(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Caller(caller): Caller,
    JsonBody(SetLanguage { cid, language }): JsonBody<SetLanguage>,
) -> Result<NoContent, Error> {
    let body = command::Body::SetLanguage(v1::SetLanguage { language });
    replicas.submit(caller.user.id, cid, body).await?;
    Ok(NoContent)
}

async fn subscribe(
    State(replicas): State<Replicas>,
    State(senders): State<Senders>,
    _: TrustedOrigin,
    Caller(caller): Caller,
    JsonBody(request): JsonBody<SubscribePush>,
) -> Result<NoContent, Error> {
    let Some(outgoing) = &senders.outgoing else {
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
        endpoint: app_url::attach(url, request.app_url.as_deref())?,
        p256dh,
        auth,
    });
    replicas.submit(caller.user.id, request.cid, body).await?;
    Ok(NoContent)
}

async fn unsubscribe(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Caller(caller): Caller,
) -> Result<NoContent, Error> {
    let body = command::Body::SubscribePush(v1::SubscribePush {
        token_hash: caller.token_hash.to_vec(),
        ..v1::SubscribePush::default()
    });
    replicas.submit_once(caller.user.id, body).await?;
    Ok(NoContent)
}

/// Sends a mail whose link confirms the address.
async fn set_email(
    State(auth): State<Auth>,
    State(senders): State<Senders>,
    _: TrustedOrigin,
    Caller(caller): Caller,
    JsonBody(request): JsonBody<SetEmail>,
) -> Result<NoContent, Error> {
    let Some(mailer) = &senders.mailer else {
        return Err(Error::bad_request("email is not set up on this server"));
    };
    require_no_end(&caller.user, "set an email address")?;
    let address = mail_address(&request.email)?;
    let user = caller.user.id;
    if !mailer.may_ask(user) {
        let message = "an email was just sent: try again in a minute";
        let pause_ms = MAIL_QUESTION_PAUSE.as_millis() as u32;
        return Err(Error::rate_limited(message, pause_ms));
    }
    let language = match request.language.as_str() {
        "" => Language::of_user(&auth.replicas.reads, user).await?,
        tag => Language::of(tag),
    };
    let link = link::confirm(&auth, &caller, &address, language.tag).await?;
    let (subject, body) = language.email("confirm", &[("link", &mailer.link(&link))]);
    match mailer.send_text(&address, &subject, body).await {
        Ok(()) => Ok(NoContent),
        Err(_) => Err(Error::internal(
            "cannot send the email right now; try again later",
        )),
    }
}

async fn remove_email(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Caller(caller): Caller,
) -> Result<NoContent, Error> {
    let body = command::Body::SetMailAddress(v1::SetMailAddress::default());
    replicas.submit_once(caller.user.id, body).await?;
    Ok(NoContent)
}

/// The command comes first, so that no mail leaves without an entry in the audit log.
async fn send_test_mail(
    State(replicas): State<Replicas>,
    State(senders): State<Senders>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    JsonBody(request): JsonBody<SendTestMail>,
) -> Result<Json<TestMailAnswer>, Error> {
    let email = mail_address(&request.email)?;
    let result = match &senders.mailer {
        Some(mailer) => {
            let body = command::Body::RecordTestMail(RecordTestMail {});
            replicas.submit(admin.user.id, request.cid, body).await?;
            let language = Language::of(&request.language);
            let (subject, body) = language.email("test", &[("link", &mailer.link(""))]);
            mailer.send_text(&email, &subject, body).await
        }
        None => Err("no mail server is configured: an operator must set smtp_url".to_owned()),
    };
    Ok(Json(TestMailAnswer {
        sent: result.is_ok(),
        error: result.err(),
    }))
}
