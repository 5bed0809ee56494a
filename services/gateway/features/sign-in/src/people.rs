//! The routes with which admins change or restore a user's access.

use axum::Json;
use axum::extract::{Path, State};
use axum::response::NoContent;
use proto::v1::command::Body;
use proto::v1::restore_access::Change;
use proto::v1::{ListSignInsRequest, RestoreAccess, SetActive, SetRole};
use uuid::Uuid;

use super::{SignIn, password_links};
use crate::accounts::deactivate_self;
use frames::ids::{Cid, UserId};
use frames::{ChangePerson, Deactivate, PersonSignIn, WithSecret};
use gateway_core::auth::{Auth, Identity};
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_shared::api::extract::{Admin, Caller, JsonBody, TrustedOrigin, path_id};
use gateway_shared::api::routes::{Routes, api_routes};
use gateway_shared::credentials::secret_hash;

pub(crate) fn routes() -> Routes<SignIn> {
    api_routes! {
        tag "workspace";
        patch "/api/v1/people/{id}" => change,
            "changePerson", "Change a user's role, or deactivate or reactivate the account",
            |op| op.fails(&[ConfirmationNeeded, WrongCredentials]);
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

async fn change(
    State(sign_in): State<SignIn>,
    State(replicas): State<Replicas>,
    State(auth): State<Auth>,
    _: TrustedOrigin,
    Caller(caller): Caller,
    Path(id): Path<String>,
    JsonBody(request): JsonBody<ChangePerson>,
) -> Result<NoContent, Error> {
    let user = path_id(&id, "person")?;
    let body = match (request.role, request.active) {
        (Some(role), None) => {
            auth.require_confirmed_if_protected(&caller).await?;
            let role = role.to_wire().into();
            Body::SetRole(SetRole { user, role })
        }
        (None, Some(false)) if user == caller.user.id.0 => {
            let request = Deactivate {
                cid: request.cid,
                current: request.current,
            };
            return deactivate_self(&auth, &sign_in, &caller, request).await;
        }
        (None, Some(active)) => Body::SetActive(SetActive { user, active }),
        _ => return Err(Error::bad_request("send either role or active")),
    };
    replicas.submit(caller.user.id, request.cid, body).await?;
    // The log reports the change to all gateways a moment later, but this caller has the answer
    // now.
    auth.sessions.remove_all_of(UserId(user));
    Ok(NoContent)
}
