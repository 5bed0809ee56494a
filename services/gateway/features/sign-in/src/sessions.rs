//! How every way in ends: with a session, with a wait for the second factor, or with a recorded failure.

use std::time::Duration;

use axum::Json;
use axum::http::{HeaderMap, HeaderValue};
use proto::Reason;
use proto::v1::command::Body;
use proto::v1::proof::First;
use proto::v1::{Nonce, Proof, RecordFailedSignIn, SignInMethod, StartSession};
use serde::{Deserialize, Serialize};

use super::{NO_USER, SignIn};
use crate::devices::device_name;
use crate::limits::PENDING_FOR;
use frames::ids::{Cid, Slot, UserId};
use frames::{ErrorCode, MeAnswer};
use gateway_core::auth::Token;
use gateway_core::auth::cookies;
use gateway_core::auth::cookies::{WithCookies, with_cookies};
use gateway_core::errors::Error;
use gateway_shared::api::validate;
use gateway_shared::credentials::tickets::{has_ticket, issue_ticket};
use gateway_shared::sealed::Content;

const PENDING_COOKIE: &str = "chatterbox_pending";

pub(super) type SignedIn = WithCookies<Json<MeAnswer>>;

/// A sign-in whose first factor is verified.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub(super) struct Pending {
    pub(super) user: UserId,
    pub(super) by: FirstFactor,
    /// SHA-256 of the ID token's `sid`, for back-channel logout.
    #[serde(default)]
    pub(super) provider_session: Option<[u8; 32]>,
}

#[derive(Clone, Copy, Serialize, Deserialize)]
pub(super) enum FirstFactor {
    /// The slot that set it.
    Password(u64),
    Provider(u64),
}

impl Content for Pending {
    const PURPOSE: &'static str = "pending sign-in";
    const VALID_FOR: Duration = PENDING_FOR;
}

impl From<FirstFactor> for Proof {
    fn from(factor: FirstFactor) -> Self {
        let first = match factor {
            FirstFactor::Password(slot) => First::PasswordSlot(slot),
            FirstFactor::Provider(id) => First::Provider(id),
        };
        Self {
            first: Some(first),
            ..Self::default()
        }
    }
}

/// The session that a request asks for.
pub(super) struct NewSession<'a> {
    pub(super) cid: Cid,
    pub(super) token: Token,
    pub(super) headers: &'a HeaderMap,
}

impl<'a> NewSession<'a> {
    pub(super) fn new(
        cid: Cid,
        secret: Option<&str>,
        headers: &'a HeaderMap,
    ) -> Result<Self, Error> {
        secret.map(validate::secret).transpose()?;
        Ok(Self {
            cid,
            token: Token::for_request(cid, secret),
            headers,
        })
    }
}

impl SignIn {
    pub(super) async fn start_session(
        &self,
        new: &NewSession<'_>,
        user: UserId,
        proof: Proof,
    ) -> Result<SignedIn, Error> {
        let body = Body::StartSession(StartSession {
            token_hash: new.token.hash().to_vec(),
            device: device_name(new.headers),
            proof: Some(proof),
        });
        self.replicas().submit(user, new.cid, body).await?;
        // Retrying a sign-in does not revive its session if that has ended.
        let started = self.started(new).await?;
        let started = started.filter(|answer| answer.0.user.id == user);
        tracing::info!(%user, "signed in");
        started.ok_or_else(Error::unauthenticated)
    }

    /// The session, if it exists. An earlier copy of the request may have made it, and used up its code.
    pub(super) async fn started(&self, new: &NewSession<'_>) -> Result<Option<SignedIn>, Error> {
        let Some(user) = self.auth.find_session(new.token.hash(), Slot(0)).await? else {
            return Ok(None);
        };
        let mut cookies = self.auth.cookies().signed_in(new.headers, &new.token);
        if cookies::value(new.headers, PENDING_COOKIE).is_some() {
            cookies.extend(cookies::removal(PENDING_COOKIE, new.headers));
        }
        Ok(Some(with_cookies(
            Json(MeAnswer {
                user,
                claimed: false,
            }),
            cookies,
        )))
    }

    /// The cookie with which the browser can give the second factor.
    pub(super) async fn pending_cookie(
        &self,
        pending: Pending,
        headers: &HeaderMap,
    ) -> Result<Option<HeaderValue>, Error> {
        let sealed = self.key().await?.seal(&pending)?;
        issue_ticket(self.replicas(), pending.user, &sealed).await?;
        Ok(cookies::lasting(
            PENDING_COOKIE,
            &sealed,
            PENDING_FOR,
            headers,
        ))
    }

    pub(super) async fn pending(&self, headers: &HeaderMap) -> Result<(Pending, Nonce), Error> {
        if let Some(sealed) = cookies::value(headers, PENDING_COOKIE)
            && let Some((pending, nonce)) = self.key().await?.open::<Pending>(sealed)
            && has_ticket(self.replicas(), pending.user, sealed).await?
        {
            return Ok((pending, nonce));
        }
        let message = "the sign-in has expired or was not started: sign in again";
        Err(Error::new(ErrorCode::Unauthenticated, message).because(Reason::SIGN_IN_EXPIRED))
    }

    /// Writes a failure into the audit log. The error is what a right attempt would have got, too.
    pub(super) async fn record_failure(
        &self,
        user: UserId,
        method: SignInMethod,
        provider: u64,
        reason: String,
    ) -> Result<(), Error> {
        let body = Body::RecordFailedSignIn(RecordFailedSignIn {
            user: user.0,
            method: method.into(),
            provider,
            reason,
        });
        self.replicas().submit_once(NO_USER, body).await.map(drop)
    }

    /// For a failure that the cluster does not count, so that its answer stands in any case.
    pub(super) async fn note_failure(
        &self,
        user: UserId,
        method: SignInMethod,
        provider: u64,
        reason: String,
    ) {
        if let Err(error) = self.record_failure(user, method, provider, reason).await {
            tracing::debug!(%user, %error, "cannot record a failed sign-in in the audit log");
        }
    }
}
