//! The error type for everything that a client can see fail. This is the only place that translates replica
//! errors into client protocol errors.
//!
//! In: errors from the state machine, rejected submissions and gRPC statuses. Out: HTTP responses and `err`
//! frames as in docs/protocol.md, section 5.

use std::borrow::Cow;

use axum::Json;
use axum::http::{HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use proto::Reason;
use proto::v1::not_accepted::Reason as Rejection;
use proto::v1::{Refusal, RefusalCode};
use tonic::Code;

use crate::limits::overload::OVERLOAD_RETRY_MS;
use crate::limits::{HTTP_RETRY_MS, LOCKED_RETRY_MS, UPGRADE_RETRY_MS};
use crate::telemetry::overload;
use crate::telemetry::overload::Queue;
use frames::ids::Cid;
use frames::{ErrorAnswer, ErrorBody, ErrorCode, ErrorReason, ServerFrame};

/// An error of the client protocol.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{code:?}: {message}")]
pub struct Error {
    pub code: ErrorCode,
    /// `None` if the code says everything. It can come from a newer replica, so it is not a [`Reason`].
    reason: Option<Box<str>>,
    /// Text for people. No code may match on it.
    pub message: Cow<'static, str>,
    /// The invalid request field or search term.
    param: Option<Box<str>>,
    /// How long to wait before trying again.
    pub retry_ms: Option<u32>,
    /// The state machine has stored this result, so only a request with a new `cid` can succeed.
    is_final: bool,
}

impl Error {
    pub fn new(code: ErrorCode, message: impl Into<Cow<'static, str>>) -> Self {
        Self {
            code,
            reason: None,
            message: message.into(),
            param: None,
            retry_ms: None,
            is_final: false,
        }
    }

    /// Sets the reason, for an error that a client may want to tell from others with the same code.
    #[must_use]
    pub fn because(self, reason: Reason) -> Self {
        self.with_reason(Some(reason.as_str()))
    }

    fn with_reason(self, reason: Option<&str>) -> Self {
        let reason = reason.map(Box::from);
        Self { reason, ..self }
    }

    /// Names the invalid request field or search term.
    #[must_use]
    pub fn with_param(self, param: &str) -> Self {
        let param = Some(param.into());
        Self { param, ..self }
    }

    pub fn is(&self, reason: Reason) -> bool {
        self.reason.as_deref() == Some(reason.as_str())
    }

    /// The reason that clients get.
    pub fn reason(&self) -> ErrorReason {
        let specific = self.reason.as_deref();
        ErrorReason(specific.map_or_else(|| self.code.name(), str::to_owned))
    }

    /// An invalid field of a form. `problem` should say what is allowed.
    pub fn invalid_field(field: &str, problem: &str) -> Self {
        Self::bad_request(format!("{field}: {problem}")).with_param(field)
    }

    /// An invalid request. The message should name the field and say what is allowed.
    pub fn bad_request(message: impl Into<Cow<'static, str>>) -> Self {
        Self::new(ErrorCode::BadRequest, message)
    }

    /// A "not found" error. `what` is a noun, such as `room`.
    pub fn no_such(what: &str) -> Self {
        Self::new(ErrorCode::NotFound, format!("there is no such {what}"))
            .with_reason(Reason::not_found(what).map(Reason::as_str))
    }

    /// The error for a `cid` that was already used for another kind of command. The replicas then
    /// return that earlier command's outcome.
    pub fn reused_cid() -> Self {
        Self::bad_request("cid: already used for another kind of request")
            .because(Reason::CID_REUSED)
    }

    pub fn role_too_low() -> Self {
        Self::new(ErrorCode::Forbidden, "your role does not allow that")
            .because(Reason::INSUFFICIENT_ROLE)
    }

    pub fn unauthenticated() -> Self {
        Self::new(
            ErrorCode::Unauthenticated,
            "not signed in, or the session has ended",
        )
    }

    /// The error for a failed sign-in. It has the same text for a wrong name and a wrong password,
    /// so that it does not reveal which names exist.
    pub fn wrong_credentials() -> Self {
        Self::new(ErrorCode::WrongCredentials, "wrong name or password")
    }

    pub fn rate_limited(message: impl Into<Cow<'static, str>>, retry_ms: u32) -> Self {
        Self {
            retry_ms: Some(retry_ms),
            ..Self::new(ErrorCode::RateLimited, message)
        }
    }

    pub fn overloaded(message: impl Into<Cow<'static, str>>, retry_ms: u32) -> Self {
        Self {
            retry_ms: Some(retry_ms),
            ..Self::new(ErrorCode::Overloaded, message)
        }
    }

    /// The error for a full queue. Also counts and logs the overload. The retry time is random, so
    /// that rejected clients do not return together.
    pub fn queue_full(queue: Queue) -> Self {
        overload::queue_full(queue);
        Self::overloaded(
            "the server is overloaded; try again shortly",
            rand::random_range(OVERLOAD_RETRY_MS),
        )
    }

    pub fn no_quorum() -> Self {
        Self::new(
            ErrorCode::NoQuorum,
            "no quorum; the request may not have been committed",
        )
    }

    /// The leader has a quorum, but is too slow. A write may still take effect.
    pub fn leader_timeout() -> Self {
        let retry_ms = rand::random_range(OVERLOAD_RETRY_MS);
        Self::overloaded("the leader did not respond in time", retry_ms)
            .because(Reason::LEADER_TIMEOUT)
    }

    pub fn replicas_unavailable(message: &'static str) -> Self {
        Self::new(ErrorCode::Overloaded, message).because(Reason::REPLICAS_UNAVAILABLE)
    }

    pub fn shutting_down() -> Self {
        Self::new(ErrorCode::Overloaded, "the gateway is shutting down")
            .because(Reason::SHUTTING_DOWN)
    }

    /// A bug. The details belong in the log, not in the answer.
    pub fn internal(message: impl Into<Cow<'static, str>>) -> Self {
        Self::new(ErrorCode::Internal, message)
    }

    pub fn behind() -> Self {
        Self::new(
            ErrorCode::Behind,
            "no replica has caught up with this client yet",
        )
    }

    fn upgrading() -> Self {
        let message = "this feature needs the new version on all replicas: finish the upgrade and \
            make sure that every replica is running";
        Self::overloaded(message, UPGRADE_RETRY_MS).because(Reason::UPGRADE_IN_PROGRESS)
    }

    /// Whether the same request may succeed later.
    pub fn is_temporary(&self) -> bool {
        !self.is_final
            && matches!(
                self.code,
                ErrorCode::RateLimited
                    | ErrorCode::NoQuorum
                    | ErrorCode::Overloaded
                    | ErrorCode::Behind
                    | ErrorCode::NoSpace
                    | ErrorCode::Internal
            )
    }

    /// The HTTP status, as listed in docs/protocol.md, section 5.
    pub fn status(&self) -> StatusCode {
        match self.code {
            ErrorCode::BadRequest => StatusCode::BAD_REQUEST,
            ErrorCode::Unauthenticated | ErrorCode::WrongCredentials => StatusCode::UNAUTHORIZED,
            ErrorCode::ForbiddenOrigin
            | ErrorCode::Forbidden
            | ErrorCode::NotMember
            | ErrorCode::SignUpClosed
            | ErrorCode::SecondFactorNeeded
            | ErrorCode::SecondFactorMissing
            | ErrorCode::ConfirmationNeeded
            | ErrorCode::PasswordsOff
            | ErrorCode::LinkNeeded
            | ErrorCode::NotAdmitted
            | ErrorCode::RoomArchived => StatusCode::FORBIDDEN,
            ErrorCode::NotFound => StatusCode::NOT_FOUND,
            ErrorCode::NameTaken | ErrorCode::HuddleFull | ErrorCode::TurnMissing => {
                StatusCode::CONFLICT
            }
            ErrorCode::TooLarge => StatusCode::PAYLOAD_TOO_LARGE,
            ErrorCode::RateLimited | ErrorCode::Locked => StatusCode::TOO_MANY_REQUESTS,
            ErrorCode::ProviderFailed => StatusCode::BAD_GATEWAY,
            ErrorCode::NoQuorum | ErrorCode::Overloaded | ErrorCode::Behind => {
                StatusCode::SERVICE_UNAVAILABLE
            }
            ErrorCode::NoSpace => StatusCode::INSUFFICIENT_STORAGE,
            ErrorCode::Internal => StatusCode::INTERNAL_SERVER_ERROR,
        }
    }

    /// The retry delay for an HTTP response. Statuses 429 and 503 always have one, because scripts
    /// rely on the `Retry-After` header. WebSocket frames get no default delay, because the web app
    /// has its own backoff.
    fn http_retry_ms(&self) -> Option<u32> {
        let passes = matches!(
            self.status(),
            StatusCode::TOO_MANY_REQUESTS | StatusCode::SERVICE_UNAVAILABLE
        );
        let usual_ms = if self.code == ErrorCode::Locked {
            LOCKED_RETRY_MS
        } else {
            HTTP_RETRY_MS
        };
        self.retry_ms.or_else(|| passes.then_some(usual_ms))
    }

    /// The `err` frame for this error. `reference` is the `cid` of the failed request, if it has
    /// one.
    pub fn frame(&self, reference: Option<Cid>) -> ServerFrame {
        ServerFrame::Err {
            reference,
            code: self.code,
            reason: self.reason(),
            message: self.message.clone().into_owned(),
            temporary: self.is_temporary(),
            retry_ms: self.retry_ms,
        }
    }

    /// Converts the error with which the state machine rejected a command.
    pub fn from_refusal(refusal: &Refusal) -> Self {
        // COMPAT(1.1): delete the filter, which is for replicas that send no reason.
        let reason = Some(&*refusal.reason).filter(|reason| !reason.is_empty());
        let code = match refusal.code() {
            RefusalCode::BadRequest => ErrorCode::BadRequest,
            RefusalCode::NotFound => ErrorCode::NotFound,
            RefusalCode::NotMember => ErrorCode::NotMember,
            RefusalCode::NameTaken => ErrorCode::NameTaken,
            RefusalCode::Forbidden => ErrorCode::Forbidden,
            RefusalCode::Unauthenticated => ErrorCode::Unauthenticated,
            RefusalCode::PasswordChanged => ErrorCode::WrongCredentials,
            RefusalCode::SignUpClosed => ErrorCode::SignUpClosed,
            RefusalCode::RoomArchived => ErrorCode::RoomArchived,
            RefusalCode::TooLarge => ErrorCode::TooLarge,
            RefusalCode::SecondFactorNeeded => ErrorCode::SecondFactorNeeded,
            RefusalCode::ConfirmationNeeded => ErrorCode::ConfirmationNeeded,
            RefusalCode::Locked => ErrorCode::Locked,
            RefusalCode::PasswordsOff => ErrorCode::PasswordsOff,
            RefusalCode::LinkNeeded => ErrorCode::LinkNeeded,
            RefusalCode::NotAdmitted => ErrorCode::NotAdmitted,
            RefusalCode::HourlyLimit => {
                let minutes = refusal.retry_ms.div_ceil(60_000);
                let message = format!("{}: try again in {minutes} min", refusal.message);
                return Self {
                    is_final: true,
                    ..Self::rate_limited(message, refusal.retry_ms).with_reason(reason)
                };
            }
            // Features that need a specific response, such as Slack's streams and views, check for
            // this error code before they call this function.
            RefusalCode::FileOffset => ErrorCode::BadRequest,
            RefusalCode::Unspecified => {
                tracing::error!(
                    ?refusal,
                    "a replica rejected a command with an unknown error code"
                );
                ErrorCode::Internal
            }
        };
        Self::new(code, refusal.message.clone()).with_reason(reason)
    }

    /// The error for a command that timed out or that the router gave up on. `reason` is the latest
    /// rejection by a replica, if there was one.
    pub(crate) fn from_rejection(reason: Option<Rejection>, retry_ms: u32, quorum: bool) -> Self {
        match reason {
            Some(Rejection::TooLarge) => Self::new(
                ErrorCode::TooLarge,
                "the command is too large for the replicas",
            ),
            Some(Rejection::Upgrading) => Self::upgrading(),
            Some(Rejection::NoSpace) => {
                Self::new(ErrorCode::NoSpace, "the replicas' disks are full")
            }
            _ if !quorum => Self::no_quorum(),
            Some(Rejection::Overloaded) => Self::overloaded(
                "the leader is overloaded; try again shortly",
                retry_ms.max(1),
            ),
            _ => Self::leader_timeout(),
        }
    }

    /// Converts the gRPC status of a failed read.
    pub fn from_status(status: &tonic::Status) -> Self {
        let (reason, message) = (reason_of(status), status.message());
        match status.code() {
            Code::NotFound => {
                Self::new(ErrorCode::NotFound, format!("there is {message}")).with_reason(reason)
            }
            Code::PermissionDenied if reason == Some(Reason::INSUFFICIENT_ROLE.as_str()) => {
                Self::role_too_low()
            }
            Code::PermissionDenied => Self::new(ErrorCode::NotMember, "join the room first"),
            Code::InvalidArgument => Self::bad_request(message.to_owned()).with_reason(reason),
            Code::Unavailable if is_behind(status) => Self::behind(),
            Code::ResourceExhausted | Code::DeadlineExceeded => Self::queue_full(Queue::Reads),
            Code::Unimplemented => Self::upgrading(),
            _ if is_storage_damaged(status) => {
                let message =
                    "this data is damaged on disk and is being repaired; try again shortly";
                Self::new(ErrorCode::Overloaded, message).because(Reason::STORAGE_DAMAGED)
            }
            // Only transport errors have a source, so this error is the replica's own response.
            Code::Internal if std::error::Error::source(status).is_none() => {
                Self::internal("a replica failed to process the request")
            }
            _ => Self::replicas_unavailable("no replica is available; try again shortly"),
        }
    }

    /// As [`Self::from_status`], for a read that only admins may do.
    // COMPAT(1.1): delete this and `Reads::query_as_admin`. Newer replicas say that the role is too low.
    pub fn from_admin_status(status: &tonic::Status) -> Self {
        match status.code() {
            Code::PermissionDenied => Self::role_too_low(),
            _ => Self::from_status(status),
        }
    }
}

/// Whether it makes sense to try the same read at another replica.
pub(crate) fn another_replica_may_answer(status: &tonic::Status) -> bool {
    !matches!(
        status.code(),
        Code::NotFound
            | Code::PermissionDenied
            | Code::InvalidArgument
            | Code::ResourceExhausted
            | Code::DeadlineExceeded
    )
}

/// Whether a read failed because the replica needs a leader for it, or is not reachable.
pub(crate) fn lacks_leader(status: &tonic::Status) -> bool {
    matches!(status.code(), Code::FailedPrecondition | Code::Unavailable) && !is_behind(status)
}

pub(crate) fn is_storage_damaged(status: &tonic::Status) -> bool {
    reason_of(status) == Some(Reason::STORAGE_DAMAGED.as_str())
}

fn is_behind(status: &tonic::Status) -> bool {
    reason_of(status) == Some(Reason::BEHIND.as_str())
}

fn reason_of(status: &tonic::Status) -> Option<&str> {
    // COMPAT(1.1): delete the closure and its test. These replicas give the reason only in the message.
    proto::reasons::of_status(status).or_else(|| {
        let reason = match status.message().strip_prefix("no such ") {
            Some(what) => Reason::not_found(what)?,
            None if status.message().starts_with("this replica is behind") => Reason::BEHIND,
            None => return None,
        };
        Some(reason.as_str())
    })
}

impl From<tonic::Status> for Error {
    fn from(status: tonic::Status) -> Self {
        Self::from_status(&status)
    }
}

impl IntoResponse for Error {
    fn into_response(self) -> Response {
        let retry_ms = self.http_retry_ms();
        let body = ErrorBody {
            code: self.code,
            reason: self.reason(),
            message: self.message.clone().into_owned(),
            param: self.param.as_deref().map(str::to_owned),
            temporary: self.is_temporary(),
            retry_ms,
        };
        let mut response = (self.status(), Json(ErrorAnswer { error: body })).into_response();
        if self.status() == StatusCode::UNAUTHORIZED {
            // RFC 9110 requires this header with status 401. Browsers show no sign-in dialog for the `Bearer`
            // scheme.
            let bearer = HeaderValue::from_static("Bearer");
            response
                .headers_mut()
                .insert(header::WWW_AUTHENTICATE, bearer);
        }
        if let Some(retry_ms) = retry_ms {
            let seconds = HeaderValue::from(retry_ms.div_ceil(1000));
            response.headers_mut().insert(header::RETRY_AFTER, seconds);
        }
        response
    }
}

/// Adds nothing to the OpenAPI description: each route lists its own error codes.
#[cfg(feature = "openapi")]
impl aide::OperationOutput for Error {
    type Inner = Self;
}

#[cfg(test)]
mod tests {
    use proto::reasons::status;

    use super::*;

    #[test]
    fn reports_a_missing_quorum_before_other_reasons() {
        let code = |reason, quorum| Error::from_rejection(reason, 5, quorum).code;
        assert_eq!(code(None, false), ErrorCode::NoQuorum);
        assert_eq!(code(Some(Rejection::NotLeader), false), ErrorCode::NoQuorum);
        assert_eq!(
            code(Some(Rejection::Overloaded), false),
            ErrorCode::NoQuorum
        );
        assert_eq!(
            code(Some(Rejection::Overloaded), true),
            ErrorCode::Overloaded
        );
        assert_eq!(code(None, true), ErrorCode::Overloaded);
        assert_eq!(code(Some(Rejection::NoSpace), true), ErrorCode::NoSpace);
        assert_eq!(code(Some(Rejection::TooLarge), true), ErrorCode::TooLarge);
    }

    #[test]
    fn says_when_to_repeat_a_request() {
        for (error, seconds) in [
            (Error::rate_limited("too many requests", 1001), Some("2")),
            (Error::no_quorum(), Some("1")),
            (Error::behind(), Some("1")),
            (Error::bad_request("name: is empty"), None),
        ] {
            let answer = error.into_response();
            let found = answer.headers().get(header::RETRY_AFTER);
            assert_eq!(found.map(|value| value.to_str().unwrap()), seconds);
        }
    }

    #[test]
    fn tells_a_replica_that_is_behind_from_one_that_is_gone() {
        let behind = status(
            Code::Unavailable,
            Some(Reason::BEHIND),
            "any text".to_owned(),
        );
        assert_eq!(Error::from_status(&behind).code, ErrorCode::Behind);
        let gone = tonic::Status::unavailable("connection refused");
        assert!(Error::from_status(&gone).is(Reason::REPLICAS_UNAVAILABLE));
        assert!(another_replica_may_answer(&gone) && another_replica_may_answer(&behind));
        assert!(!another_replica_may_answer(&tonic::Status::not_found(
            "room"
        )));
    }

    #[test]
    fn reserves_status_500_for_bugs() {
        let failed = |code, reason| Error::from(status(code, reason, String::new()));
        let damage = Some(Reason::STORAGE_DAMAGED);
        for (error, http, reason) in [
            (Error::from_rejection(None, 0, true), 503, "leader_timeout"),
            (failed(Code::Unavailable, None), 503, "replicas_unavailable"),
            (
                failed(Code::FailedPrecondition, None),
                503,
                "replicas_unavailable",
            ),
            (failed(Code::Internal, damage), 503, "storage_damaged"),
            (failed(Code::Internal, None), 500, "internal"),
        ] {
            assert_eq!(
                (error.status().as_u16(), &*error.reason().0),
                (http, reason)
            );
            assert!(error.is_temporary());
        }
    }

    #[test]
    fn passes_on_a_reason_of_a_newer_replica_and_defaults_to_the_code() {
        for (sent, passed_on) in [("a_new_reason", "a_new_reason"), ("", "forbidden")] {
            let refusal = Refusal {
                code: RefusalCode::Forbidden.into(),
                reason: sent.to_owned(),
                ..Refusal::default()
            };
            assert_eq!(Error::from_refusal(&refusal).reason().0, passed_on);
        }
        assert_eq!(Error::no_quorum().reason().0, "no_quorum");
    }

    #[test]
    fn finds_the_reason_in_the_message_of_a_previous_replica() {
        let behind = "this replica is behind: slot 5 is applied, 9 is required";
        assert_eq!(
            Error::from(tonic::Status::unavailable(behind)),
            Error::behind()
        );
        let missing = tonic::Status::not_found("no such room");
        assert_eq!(Error::from(missing), Error::no_such("room"));
    }
}
