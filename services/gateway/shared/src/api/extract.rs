//! The extractors that all routes share. Each checks one part of a request, and adds that part to the
//! description of its route.

use axum::Json;
use axum::extract::{FromRequest, FromRequestParts, Query, Request};
use axum::http::request::Parts;
use proto::Reason;
use serde::Deserialize;
use serde::de::DeserializeOwned;

use frames::ids::Slot;
use frames::{AccountRole, ErrorCode, Me, TokenScope};
use gateway_core::auth::{Auth, Identity};
use gateway_core::errors::Error;
use gateway_core::state::SharedState;

#[cfg(feature = "openapi")]
use {
    crate::api::describe::{Describe as _, TOKEN_SCOPE, add_body, request_schema},
    aide::OperationInput,
    aide::generate::GenContext,
    aide::openapi::Operation,
    aide::operation::{ParamLocation, add_parameters, parameters_from_schema},
    axum::http::StatusCode,
    schemars::JsonSchema,
    serde_json::json,
};

/// The scopes of access tokens, as parameters of [`Caller`]. Each includes those before it.
pub const READ: usize = 0;
pub const WRITE: usize = 1;
pub const ALL: usize = 2;
const SCOPES: [TokenScope; 3] = [TokenScope::Read, TokenScope::Write, TokenScope::All];
/// As the second parameter of [`Caller`]: also an account that has yet to set up a required second factor.
pub const ENROLLING: bool = true;

/// The authenticated caller. An access token must have at least the scope `NEEDED`: [`READ`] is for
/// reading the chat, and [`WRITE`] for messages, files and reminders.
///
/// A request with an unsafe method, such as POST, counts for the caller's write limit here.
pub struct Caller<const NEEDED: usize = ALL, const MAY_ENROL: bool = false>(pub Identity);

impl<S: SharedState, const NEEDED: usize, const MAY_ENROL: bool> FromRequestParts<S>
    for Caller<NEEDED, MAY_ENROL>
{
    type Rejection = Error;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Error> {
        let caller = state.auth().authenticate(&parts.headers).await?;
        if caller.user.second_factor_missing && !MAY_ENROL {
            let message =
                "your team requires two-factor authentication: set it up in the web app first";
            return Err(Error::new(ErrorCode::SecondFactorMissing, message));
        }
        if !parts.method.is_safe() {
            state
                .auth()
                .token_uses
                .note_activity(&caller.user, caller.token_hash);
        }
        let scope = caller.user.scope.unwrap_or(TokenScope::All);
        if !SCOPES[NEEDED..].contains(&scope) {
            return Err(Error::new(
                ErrorCode::Forbidden,
                "the access token's scope does not allow this request",
            )
            .because(Reason::INSUFFICIENT_SCOPE));
        }
        if !parts.method.is_safe() && parts.extensions.get::<Uncounted<()>>().is_none() {
            let router = &state.auth().replicas.router;
            router.writes.admit(caller.user.id)?;
            router.admit(caller.user.id, || None)?;
        }
        Ok(Self(caller))
    }
}

#[cfg(feature = "openapi")]
impl<const NEEDED: usize, const MAY_ENROL: bool> OperationInput for Caller<NEEDED, MAY_ENROL> {
    fn operation_input(_: &mut GenContext, operation: &mut Operation) {
        operation
            .extensions
            .insert(TOKEN_SCOPE.to_owned(), json!(SCOPES[NEEDED]));
        operation.fails(&[
            ErrorCode::Unauthenticated,
            ErrorCode::Forbidden,
            ErrorCode::Behind,
        ]);
        if !MAY_ENROL {
            operation.fails(&[ErrorCode::SecondFactorMissing]);
        }
    }
}

/// A caller whose request does not count for the write limit by itself. The router still counts its
/// commands. tests/api/features/team/write-limit.test.mjs lists the routes that may use it.
#[derive(Clone)]
pub struct Uncounted<C>(pub C);

impl<S: SharedState, C: FromRequestParts<S>> FromRequestParts<S> for Uncounted<C> {
    type Rejection = C::Rejection;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, C::Rejection> {
        parts.extensions.insert(Uncounted(()));
        C::from_request_parts(parts, state).await.map(Self)
    }
}

#[cfg(feature = "openapi")]
impl<C: OperationInput> OperationInput for Uncounted<C> {
    fn operation_input(context: &mut GenContext, operation: &mut Operation) {
        C::operation_input(context, operation);
    }
}

/// The session of a device, for the routes about its account's sign-in. It may lack a required second factor.
pub struct Device(pub Identity);

impl<S: SharedState> FromRequestParts<S> for Device {
    type Rejection = Error;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Error> {
        let Caller(caller) = Caller::<ALL, ENROLLING>::from_request_parts(parts, state).await?;
        caller.require_device().map(|()| Self(caller))
    }
}

#[cfg(feature = "openapi")]
impl OperationInput for Device {
    fn operation_input(context: &mut GenContext, operation: &mut Operation) {
        Caller::<ALL, ENROLLING>::operation_input(context, operation);
    }
}

/// A [`Device`] whose user has proved to be there within the last minutes.
pub struct Confirmed(pub Identity);

impl<S: SharedState> FromRequestParts<S> for Confirmed {
    type Rejection = Error;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Error> {
        let Device(caller) = Device::from_request_parts(parts, state).await?;
        state.auth().require_confirmed(&caller).await?;
        Ok(Self(caller))
    }
}

#[cfg(feature = "openapi")]
impl OperationInput for Confirmed {
    fn operation_input(context: &mut GenContext, operation: &mut Operation) {
        Device::operation_input(context, operation);
        operation.fails(&[ErrorCode::ConfirmationNeeded]);
    }
}

/// The authenticated caller, who is an owner or an admin.
pub struct Admin(pub Identity);

impl Admin {
    /// Rejects a caller with a lower role. A replica has the last word, because the session cache
    /// may not know of a promotion yet.
    pub async fn check(auth: &Auth, caller: Identity) -> Result<Self, Error> {
        // The same roles as `Allowed::Admins` in services/replica/machine/src/permissions.rs.
        let is_admin = |user: &Me| matches!(user.role, AccountRole::Owner | AccountRole::Admin);
        if is_admin(&caller.user) {
            return Ok(Self(caller));
        }
        let user = auth.find_session(caller.token_hash, Slot(0)).await?;
        let user = user.ok_or_else(Error::unauthenticated)?;
        if is_admin(&user) {
            return Ok(Self(Identity { user, ..caller }));
        }
        Err(Error::role_too_low())
    }
}

impl<S: SharedState> FromRequestParts<S> for Admin {
    type Rejection = Error;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Error> {
        let Caller(caller) = Caller::<ALL>::from_request_parts(parts, state).await?;
        Self::check(state.auth(), caller).await
    }
}

#[cfg(feature = "openapi")]
impl OperationInput for Admin {
    fn operation_input(context: &mut GenContext, operation: &mut Operation) {
        Caller::<ALL>::operation_input(context, operation);
    }
}

/// Proves that no other website made the browser send the request. Every route that changes
/// something needs it.
pub struct TrustedOrigin;

impl<S: SharedState> FromRequestParts<S> for TrustedOrigin {
    type Rejection = Error;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Error> {
        state.auth().check_origin(&parts.headers).map(|()| Self)
    }
}

/// A route that changes something also has the errors of a command.
#[cfg(feature = "openapi")]
impl OperationInput for TrustedOrigin {
    fn operation_input(_: &mut GenContext, operation: &mut Operation) {
        use ErrorCode::{BadRequest, ForbiddenOrigin, NoQuorum, NoSpace};
        operation.fails(&[BadRequest, ForbiddenOrigin, NoQuorum, NoSpace]);
    }
}

/// A JSON body. It requires the content type, which the form of another website cannot set.
pub struct JsonBody<T>(pub T);

impl<T: DeserializeOwned, S: Send + Sync> FromRequest<S> for JsonBody<T> {
    type Rejection = Error;

    async fn from_request(request: Request, state: &S) -> Result<Self, Error> {
        match Json::<T>::from_request(request, state).await {
            Ok(Json(body)) => Ok(Self(body)),
            Err(rejection) => Err(Error::bad_request(rejection.body_text())),
        }
    }
}

#[cfg(feature = "openapi")]
impl<T: JsonSchema> OperationInput for JsonBody<T> {
    fn operation_input(context: &mut GenContext, operation: &mut Operation) {
        add_body(
            context,
            operation,
            "application/json",
            request_schema::<T>(),
        );
        operation
            .fails(&[ErrorCode::BadRequest, ErrorCode::TooLarge])
            .fails_with(StatusCode::REQUEST_TIMEOUT, ErrorCode::BadRequest);
    }
}

/// The query of a read that a frame has caused, which may have come from another gateway.
#[derive(Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct Freshness {
    /// The response includes all changes up to this slot. For example, pass the `slot` of a
    /// `changed` frame.
    #[serde(default)]
    pub min_slot: Slot,
}

/// The query parameters. The comments of the fields of `T` describe them.
pub struct Params<T>(pub T);

impl<T: DeserializeOwned, S: Send + Sync> FromRequestParts<S> for Params<T> {
    type Rejection = Error;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, Error> {
        match Query::try_from_uri(&parts.uri) {
            Ok(Query(params)) => Ok(Self(params)),
            Err(rejection) => Err(Error::bad_request(rejection.body_text())),
        }
    }
}

#[cfg(feature = "openapi")]
impl<T: JsonSchema> OperationInput for Params<T> {
    fn operation_input(context: &mut GenContext, operation: &mut Operation) {
        let params = parameters_from_schema(context, request_schema::<T>(), ParamLocation::Query);
        add_parameters(context, operation, params);
        operation.fails(&[ErrorCode::BadRequest]);
    }
}

/// The id of `what` in a path. Nothing exists under a text that is no number.
pub fn path_id(text: &str, what: &str) -> Result<u64, Error> {
    text.parse().map_err(|_| Error::no_such(what))
}

/// The page size.
#[derive(Clone, Copy, Debug, Default, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "openapi", schemars(extend("minimum" = 1, "maximum" = MAX, "default" = DEFAULT)))]
pub struct Limit<const DEFAULT: u32, const MAX: u32>(Option<u32>);

impl<const DEFAULT: u32, const MAX: u32> Limit<DEFAULT, MAX> {
    pub fn get(self) -> Result<u32, Error> {
        let limit = Some(self.0.unwrap_or(DEFAULT)).filter(|limit| (1..=MAX).contains(limit));
        limit.ok_or_else(|| Error::bad_request(format!("limit: must be 1 to {MAX}")))
    }
}
