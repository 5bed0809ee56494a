//! A forgotten password: the request for a mail, and the link that sets a new one.
//!
//! Must hold: the answer to the request, and its time, are the same for every name. The link is made
//! from `public_url`, never from a header, and its secret travels in bodies, which proxies do not log.

use std::sync::LazyLock;

use axum::Json;
use axum::extract::State;
use axum::http::HeaderMap;
use axum::response::NoContent;
use ops::clock::now_ms;
use proto::Reason;
use proto::v1::command::Body;
use proto::v1::get_credentials_request::Of;
use proto::v1::restore_access::Change;
use proto::v1::{self, CheckPasswordLinkRequest, RequestPasswordLink, RestoreAccess, outcome};
use sha2::{Digest as _, Sha256};
use tokio::sync::Semaphore;
use uuid::Uuid;

use super::password::credentials;
use super::{NO_USER, SignIn};
use crate::limits::LINK_MAILS_MAX;
use frames::ErrorCode::NotFound;
use frames::ids::Cid;
use frames::ids::UserId;
use frames::{CheckPasswordLink, ForgotPassword, Password, PasswordLinkAnswer, UsePasswordLink};
use gateway_core::auth::cookies::{WithCookies, with_cookies};
use gateway_core::auth::{Identity, Token};
use gateway_core::errors::Error;
use gateway_core::proxies::ClientAddress;
use gateway_core::replicas::router::for_client;
use gateway_shared::api::extract::{JsonBody, TrustedOrigin};
use gateway_shared::api::routes::{Routes, api_routes};
use gateway_shared::credentials::{known_devices, passwords, secret_hash};
use gateway_shared::i18n::Language;

/// What the hash of a link's secret is for. `chatterbox user reset-password` computes the same.
pub(super) const PURPOSE: &str = "password link";

static MAILING: LazyLock<Semaphore> = LazyLock::new(|| Semaphore::new(LINK_MAILS_MAX));

pub(crate) fn routes() -> Routes<SignIn> {
    api_routes! {
        tag "account";
        post "/api/v1/sign-in/forgot" => forgot,
            "forgotPassword", "Email a password reset link if the account has an email address";
        post "/api/v1/sign-in/check-link" => check, "checkPasswordLink",
            "Look up the account for a password reset link",
            |op| op.fails(&[NotFound]);
        post "/api/v1/sign-in/password" => set, "usePasswordLink",
            "Set a password with a password reset link",
            |op| op.fails(&[NotFound]);
    }
}

async fn forgot(
    State(state): State<SignIn>,
    _: TrustedOrigin,
    client: ClientAddress,
    JsonBody(request): JsonBody<ForgotPassword>,
) -> Result<NoContent, Error> {
    state.require_mailer()?;
    let limiter = &state.auth.rate_limiter;
    let is_over_limit = match limiter.attempt_from(client) {
        Err(error) if !client.may_be_proxy() => return Err(error),
        counted => counted.is_err(),
    };
    let permit = MAILING.try_acquire();
    let permit = permit
        .map_err(|_| Error::overloaded("too many emails at once; try again shortly", 1000))?;
    // Before the answer, so that a cluster that cannot store a link says so, whatever the name.
    let found = credentials(&state.auth, Of::Name(request.name)).await?;
    let found = found.filter(|one| !is_over_limit || limiter.take_reserved_email(UserId(one.user)));
    let mailing = async move {
        let _permit = permit;
        if let Some(account) = found
            && let Err(error) = state.mail_password_link(account).await
        {
            tracing::info!(%error, "did not send a password reset email");
        }
    };
    tokio::spawn(for_client(client, mailing));
    Ok(NoContent)
}

async fn check(
    State(state): State<SignIn>,
    _: TrustedOrigin,
    JsonBody(request): JsonBody<CheckPasswordLink>,
) -> Result<Json<PasswordLinkAnswer>, Error> {
    let found = look_up(&state, hash_of(&request.link)?).await?;
    found.map(Json).ok_or_else(invalid)
}

async fn look_up(
    state: &SignIn,
    secret_hash: Vec<u8>,
) -> Result<Option<PasswordLinkAnswer>, Error> {
    let request = CheckPasswordLinkRequest {
        secret_hash,
        now_ms: now_ms(),
    };
    let found = state.replicas().reads.query_leader(request).await?;
    let Some(link) = found else {
        return Ok(None);
    };
    let unclaimed = state.unclaimed_account(Of::User(link.user)).await?;
    Ok(Some(PasswordLinkAnswer {
        name: link.name,
        unclaimed: unclaimed.is_some(),
    }))
}

async fn set(
    State(state): State<SignIn>,
    _: TrustedOrigin,
    client: ClientAddress,
    headers: HeaderMap,
    JsonBody(request): JsonBody<UsePasswordLink>,
) -> Result<WithCookies<Json<PasswordLinkAnswer>>, Error> {
    passwords::require_strong(&request.password)?;
    let secret_hash = hash_of(&request.link)?;
    // Someone else behind the same proxy may have used up the limit, so a valid link passes it.
    if let Err(over_limit) = state.auth.rate_limiter.attempt_from(client) {
        look_up(&state, secret_hash.clone())
            .await?
            .ok_or(over_limit)?;
    }
    // All visitors are one author, so the client's own cid could fetch the answer of another.
    let digest = Sha256::new()
        .chain_update(&secret_hash)
        .chain_update(request.cid.0.as_bytes())
        .finalize();
    let cid = Cid(Uuid::from_slice(&digest[..16]).unwrap_or_default());
    let password = state.passwords.hash(request.password).await?;
    let body = Body::UsePasswordLink(v1::UsePasswordLink {
        secret_hash,
        password,
    });
    let outcome::Result::AccountCreated(account) =
        state.replicas().submit(NO_USER, cid, body).await?
    else {
        return Err(Error::reused_cid());
    };
    state
        .auth
        .sessions
        .remove_all_of(frames::ids::UserId(account.user));
    state.auth.rate_limiter.refund_attempt(client);
    // The sign-in that follows must work even while someone guesses at this account.
    let device = known_devices::issue(&state.auth, UserId(account.user), &headers).await;
    let answer = PasswordLinkAnswer {
        name: account.name,
        unclaimed: false,
    };
    Ok(with_cookies(Json(answer), device))
}

/// A link that a mail program has cut off is unknown, like any other wrong one.
fn hash_of(link: &Password) -> Result<Vec<u8>, Error> {
    secret_hash(PURPOSE, &link.0).map_err(|_| invalid())
}

fn invalid() -> Error {
    Error::new(
        NotFound,
        "this link has expired, was already used or is incomplete: request a new one",
    )
    .because(Reason::INVALID_PASSWORD_LINK)
}

/// An email with a link that an admin has requested for another user.
pub(super) struct LinkEmail<'a> {
    pub(super) user: UserId,
    pub(super) name: &'a str,
    /// Empty if the account has none.
    pub(super) address: &'a str,
    pub(super) team: &'a str,
    pub(super) language: &'a Language,
    pub(super) template: &'a str,
}

impl SignIn {
    /// Only the mailbox learns the link, because the admin could otherwise take over the account.
    pub(super) async fn mail_link_for_admin(
        &self,
        admin: &Identity,
        email: LinkEmail<'_>,
    ) -> Result<(), Error> {
        let message = "email is not set up on this server: ask an owner for a link";
        let mailer = self
            .mailer
            .as_ref()
            .ok_or_else(|| Error::bad_request(message))?;
        if email.address.is_empty() {
            let message = "this account has no confirmed email address: ask an owner for a link";
            return Err(Error::bad_request(message));
        }
        let secret = Token::random().into_text();
        let body = Body::RestoreAccess(RestoreAccess {
            session: admin.token_hash.to_vec(),
            user: email.user.0,
            change: Some(Change::MailedLink(RequestPasswordLink {
                user: 0,
                secret_hash: secret_hash(PURPOSE, &secret)?,
                address: email.address.to_owned(),
            })),
        });
        self.replicas().submit_once(admin.user.id, body).await?;
        let link = mailer.link(&format!("#/password/{secret}"));
        let arguments = [("team", email.team), ("name", email.name), ("link", &link)];
        let (subject, text) = email.language.email(email.template, &arguments);
        let sent = mailer.send_text(email.address, &subject, text).await;
        // The SMTP server's error can quote the email.
        sent.map_err(|why| Error::internal(why.replace(&secret, "…")))
    }

    /// The state machine decides whether the account gets one.
    async fn mail_password_link(&self, account: v1::GetCredentialsResponse) -> Result<(), Error> {
        let to = account.sign_in.unwrap_or_default();
        if to.address.is_empty() {
            return Ok(());
        }
        let (mailer, setup) = (self.require_mailer()?, self.setup().await?);
        let language = Language::of_user(&self.replicas().reads, UserId(account.user)).await?;
        let secret = Token::random().into_text();
        let body = Body::RequestPasswordLink(RequestPasswordLink {
            user: account.user,
            secret_hash: secret_hash(PURPOSE, &secret)?,
            address: to.address.clone(),
        });
        self.replicas().submit_once(NO_USER, body).await?;
        let link = mailer.link(&format!("#/password/{secret}"));
        let arguments = [
            ("team", setup.title()),
            ("name", &account.name),
            ("link", &link),
        ];
        let (subject, text) = language.email("password", &arguments);
        mailer
            .send_text(&to.address, &subject, text)
            .await
            .map_err(Error::internal)
    }
}
