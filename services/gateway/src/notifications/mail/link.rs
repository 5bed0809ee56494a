//! Links in mails that work without signing in.
//!
//! Must hold: only this cluster can make one, and each does one thing for one user and one address. So the
//! link is signed with the key that the cluster also uses for push services. A link shows a page with a
//! button first: programs that check mails open every link.

use std::sync::Arc;

use axum::extract::{Path, State};
use axum::http::StatusCode;
use axum::response::{Html, IntoResponse as _, Response};
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64;
use ops::clock::now_ms;
use proto::v1::{SetMailAddress, command};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

use crate::app::App;
use crate::errors::Error;
use crate::ids::{Cid, UserId};
use crate::limits::MAIL_LINK_VALIDITY;
use crate::notifications::preferences::private_key;
use crate::notifications::push;
use crate::replicas::router::accepted;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Action {
    /// The address is the user's.
    Confirm,
    /// No more mails.
    Stop,
}

#[derive(Debug, Serialize, Deserialize)]
struct Content {
    action: Action,
    user: u64,
    address: String,
    /// Of the mails.
    language: String,
    /// Seconds since 1970.
    until: u64,
}

/// The address of the link below that of the page.
pub(crate) async fn make(
    app: &App,
    action: Action,
    user: UserId,
    address: &str,
    language: &str,
) -> Result<String, Error> {
    let key = private_key(app, user).await?;
    let content = Content {
        action,
        user: user.0,
        address: address.to_owned(),
        language: language.to_owned(),
        until: now_ms() / 1000 + MAIL_LINK_VALIDITY.as_secs(),
    };
    let content = serde_json::to_vec(&content).map_err(|_| Error::internal("no link"))?;
    let content = BASE64.encode(content);
    let proof = push::sign(&key, content.as_bytes());
    let proof = proof.ok_or_else(|| Error::internal("the key of the cluster is damaged"))?;
    Ok(format!("api/v1/mail/{content}.{}", BASE64.encode(proof)))
}

async fn read(app: &App, link: &str) -> Option<Content> {
    let (signed, proof) = link.split_once('.')?;
    let content: Content = serde_json::from_slice(&BASE64.decode(signed).ok()?).ok()?;
    let key = private_key(app, UserId(content.user)).await.ok()?;
    let is_genuine = push::is_signed(&key, signed.as_bytes(), &BASE64.decode(proof).ok()?);
    (is_genuine && content.until > now_ms() / 1000).then_some(content)
}

/// `GET /api/v1/mail/{link}`.
pub(crate) async fn show(State(app): State<Arc<App>>, Path(link): Path<String>) -> Response {
    match read(&app, &link).await {
        Some(content) => {
            let (question, button) = match content.action {
                Action::Confirm => ("Get mails about unread messages?", "Yes / Ja"),
                Action::Stop => ("No more mails about unread messages?", "Stop / Beenden"),
            };
            page(
                StatusCode::OK,
                &format!("<p>{question}</p><form method=\"post\"><button>{button}</button></form>"),
            )
        }
        None => invalid(),
    }
}

/// `POST /api/v1/mail/{link}`, by the button or by a mail program.
pub(crate) async fn follow(
    State(app): State<Arc<App>>,
    Path(link): Path<String>,
) -> Result<Response, Error> {
    let Some(content) = read(&app, &link).await else {
        return Ok(invalid());
    };
    let user = UserId(content.user);
    let address = match content.action {
        Action::Confirm => content.address,
        Action::Stop => String::new(),
    };
    let body = command::Body::SetMailAddress(SetMailAddress {
        address,
        language: content.language,
    });
    accepted(app.router.execute(user, Cid(Uuid::now_v7()), body).await?)?;
    Ok(page(StatusCode::OK, "<p>Done. / Erledigt.</p>"))
}

fn invalid() -> Response {
    let text = "<p>This link is not valid any more. / Dieser Link gilt nicht mehr.</p>";
    page(StatusCode::NOT_FOUND, text)
}

fn page(status: StatusCode, content: &str) -> Response {
    let page = format!(
        "<!doctype html><meta charset=utf-8><meta name=viewport content=\"width=device-width\">\
         <title>Chatterbox</title>{content}"
    );
    (status, Html(page)).into_response()
}
