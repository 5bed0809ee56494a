//! The caller of a tool, and the reads and commands in that user's name.

use axum::extract::FromRequestParts;
use axum::http::header;
use axum::http::request::Parts;
use proto::Query;
use proto::v1::{command, outcome};
use tokio::time::Instant;
use uuid::Uuid;

use super::limits::RETRIES_FOR;
use frames::ids::{Cid, UserId};
use frames::{ErrorCode, TokenScope};
use gateway_core::auth::origin::check_origin;
use gateway_core::auth::{Auth, Credentials};
use gateway_core::errors::Error;
use gateway_core::limits::COMMAND_RETRY_PAUSE;
use gateway_core::replicas::router::accepted;
use gateway_core::replicas::{Replicas, with_retries};
use gateway_core::state::SharedState;
use gateway_shared::api::extract::{Caller, READ};

/// A program with an access token, for the time of one request.
pub(super) struct Assistant {
    pub(super) user: UserId,
    pub(super) name: String,
    pub(super) may_write: bool,
    pub(super) arrived: Instant,
    auth: Auth,
}

impl<S: SharedState> FromRequestParts<S> for Assistant {
    type Rejection = Error;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Error> {
        let arrived = Instant::now();
        // The protocol demands this check also of requests with a token, which the API exempts.
        let public_origins = &state.config().public_origins;
        check_origin(&parts.headers, &Credentials::None, public_origins)?;
        // The session of a device has no scope, so it would give a model all rights of the account.
        parts.headers.remove(header::COOKIE);
        let user = match Caller::<READ>::from_request_parts(parts, state).await {
            Ok(Caller(caller)) if caller.user.scope.is_some() => caller.user,
            Err(error) if error.code != ErrorCode::Unauthenticated => return Err(error),
            _ => {
                let message = "Authorization: must be Bearer followed by a valid access \
                    token; create one under Profile and settings > Tokens";
                return Err(Error::new(ErrorCode::Unauthenticated, message));
            }
        };
        Ok(Self {
            user: user.id,
            name: user.name,
            may_write: matches!(user.scope, Some(TokenScope::Write | TokenScope::All)),
            arrived,
            auth: state.auth().clone(),
        })
    }
}

impl Assistant {
    pub(super) fn replicas(&self) -> &Replicas {
        &self.auth.replicas
    }

    /// Reads, also through a change of leader, before which followers may lack the last slot.
    pub(super) async fn query<Q: Query>(&self, request: Q) -> Result<Q::Response, Error> {
        self.read(|| self.replicas().reads.query(request.clone()))
            .await
    }

    /// As [`Self::query`], for a read that takes several queries.
    pub(super) async fn read<T, F: Future<Output = Result<T, Error>>>(
        &self,
        read: impl Fn() -> F,
    ) -> Result<T, Error> {
        with_retries(self.arrived + RETRIES_FOR, COMMAND_RETRY_PAUSE, read).await
    }

    /// Counts the command against the user's rate, and waits for it through a change of leader.
    pub(super) async fn submit(&self, body: command::Body) -> Result<outcome::Result, Error> {
        self.auth.user_limiter.count_request(self.user)?;
        let (cid, until) = (Cid(Uuid::now_v7()), self.arrived + RETRIES_FOR);
        let router = &self.replicas().router;
        accepted(router.execute_until(self.user, cid, body, until).await?)
    }
}
