//! The routes with which admins help others back in.

use aide::axum::ApiRouter;
use axum::Json;
use axum::extract::{FromRef, Path, State};
use axum::response::NoContent;
use proto::v1::command::Body;
use proto::v1::restore_access::Change;
use proto::v1::{ListSignInsRequest, RestoreAccess};
use uuid::Uuid;

use super::{SignIn, password_links};
use crate::shared::auth::{Identity, secret_hash};
use crate::shared::describe::{Describe as _, api_routes};
use crate::shared::errors::Error;
use crate::shared::extract::{Admin, JsonBody, TrustedOrigin, path_id};
use crate::shared::state::SharedState;
use frames::ErrorCode::{ConfirmationNeeded, NotAdmitted, PasswordsOff};
use frames::ids::{Cid, UserId};
use frames::{PersonSignIn, WithSecret};

pub(super) fn routes<S: SharedState>() -> ApiRouter<S>
where
    SignIn: FromRef<S>,
{
    api_routes! {
        tag "workspace";
        get "/api/v1/people/{id}/sign-in" => get, "getSignInOfPerson",
            "Get a user's sign-in methods";
        post "/api/v1/people/{id}/password-link" => make_link,
            "createPasswordLink", "Create a password reset link for a user",
            |op| op.fails(&[ConfirmationNeeded, PasswordsOff, NotAdmitted]);
        delete "/api/v1/people/{id}/second-factor" => clear_second_factor,
            "clearSecondFactor", "Reset a user's two-factor authentication and revoke their sessions",
            |op| op.fails(&[ConfirmationNeeded]);
        delete "/api/v1/people/{id}/providers/{provider}" => unlink,
            "unlinkProvider", "Unlink a user from an identity provider",
            |op| op.fails(&[ConfirmationNeeded]);
    }
}

async fn get(
    State(state): State<SignIn>,
    Admin(admin): Admin,
    Path(id): Path<String>,
) -> Result<Json<PersonSignIn>, Error> {
    let user = path_id(&id, "person")?;
    let request = ListSignInsRequest {
        user: admin.user.id.0,
        after: user.saturating_sub(1),
        limit: 1,
    };
    let (found, setup) = tokio::try_join!(
        state.replicas().reads.query_as_admin(request),
        state.setup()
    )?;
    let person = found.people.into_iter().find(|one| one.user == user);
    let person = person.ok_or_else(|| Error::no_such("person"))?;
    Ok(Json(PersonSignIn {
        id: UserId(user),
        has_password: person.has_password,
        has_second_factor: person.has_second_factor,
        rejected: person.is_rejected,
        providers: setup.names(&person.providers),
        email: Some(person.address).filter(|address| !address.is_empty()),
    }))
}

async fn make_link(
    State(state): State<SignIn>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    Path(id): Path<String>,
    JsonBody(request): JsonBody<WithSecret>,
) -> Result<NoContent, Error> {
    let change = Change::PasswordLink(secret_hash(password_links::PURPOSE, &request.secret)?);
    restore(&state, &admin, request.cid, &id, change).await
}

async fn clear_second_factor(
    State(state): State<SignIn>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    Path(id): Path<String>,
) -> Result<NoContent, Error> {
    restore(
        &state,
        &admin,
        Cid(Uuid::now_v7()),
        &id,
        Change::ClearSecondFactor(true),
    )
    .await
}

async fn unlink(
    State(state): State<SignIn>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    Path((id, provider)): Path<(String, String)>,
) -> Result<NoContent, Error> {
    let change = Change::UnlinkProvider(path_id(&provider, "provider")?);
    restore(&state, &admin, Cid(Uuid::now_v7()), &id, change).await
}

async fn restore(
    state: &SignIn,
    admin: &Identity,
    cid: Cid,
    id: &str,
    change: Change,
) -> Result<NoContent, Error> {
    let user = path_id(id, "person")?;
    // Before the command, whose refusal would stay with the cid.
    state.auth.require_confirmed(admin).await?;
    let body = Body::RestoreAccess(RestoreAccess {
        session: admin.token_hash.to_vec(),
        user,
        change: Some(change),
    });
    state.replicas().submit(admin.user.id, cid, body).await?;
    state.auth.sessions.remove_all_of(UserId(user));
    Ok(NoContent)
}
