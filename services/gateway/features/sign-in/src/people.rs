//! The routes with which admins change or restore a user's access.

use axum::Json;
use axum::extract::{Path, State};
use axum::response::NoContent;
use proto::v1::command::Body;
use proto::v1::restore_access::Change;
use proto::v1::{
    ChangeProfile, ListSignInsRequest, RestoreAccess, Role, SetActive, SetGuestEnd, SetRole,
    SignInSummary,
};
use uuid::Uuid;

use super::{SignIn, password_links};
use crate::accounts::deactivate_self;
use crate::password_links::LinkEmail;
use frames::ids::{Cid, UserId};
use frames::{AccountRole, ChangePerson, Deactivate, ErrorCode, PersonSignIn, WithSecret};
use gateway_core::auth::{Auth, Identity};
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_shared::api::extract::{Admin, Caller, JsonBody, TrustedOrigin, path_id};
use gateway_shared::api::routes::{Routes, api_routes};
use gateway_shared::api::validate;
use gateway_shared::credentials::secret_hash;
use gateway_shared::i18n::Language;

pub(crate) fn routes() -> Routes<SignIn> {
    api_routes! {
        tag "workspace";
        patch "/api/v1/people/{id}" => change,
            "changePerson", "Change a user's role, name or end date, or deactivate or reactivate the account",
            |op| op.fails(&[ConfirmationNeeded, WrongCredentials]);
        get "/api/v1/people/{id}/sign-in" => get, "getSignInOfPerson",
            "Get a user's sign-in methods";
        post "/api/v1/people/{id}/password-link" => make_link,
            "createPasswordLink", "Create a password reset link for a user (owners only)",
            |op| op.fails(&[ConfirmationNeeded, PasswordsOff, NotAdmitted]);
        post "/api/v1/people/{id}/password-link/mail" => mail_link,
            "mailPasswordLink", "Email a password reset link to a user's own address",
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
    let (person, setup) = tokio::try_join!(summary_of(&state, &admin, user), state.setup())?;
    Ok(Json(PersonSignIn {
        id: UserId(user),
        has_password: person.has_password,
        has_second_factor: person.has_second_factor,
        rejected: person.is_rejected,
        providers: setup.names(&person.providers),
        email: Some(person.address).filter(|address| !address.is_empty()),
    }))
}

async fn summary_of(state: &SignIn, admin: &Identity, user: u64) -> Result<SignInSummary, Error> {
    let request = ListSignInsRequest {
        user: admin.user.id.0,
        after: user.saturating_sub(1),
        limit: 1,
    };
    let found = state.replicas().reads.query_as_admin(request).await?;
    let person = found.people.into_iter().find(|one| one.user == user);
    person.ok_or_else(|| Error::no_such("person"))
}

async fn mail_link(
    State(state): State<SignIn>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    Path(id): Path<String>,
) -> Result<NoContent, Error> {
    let user = UserId(path_id(&id, "person")?);
    state.auth.require_confirmed(&admin).await?;
    let (person, setup) = tokio::try_join!(summary_of(&state, &admin, user.0), state.setup())?;
    let email = LinkEmail {
        user,
        name: &person.name,
        address: &person.address,
        team: setup.title(),
        language: Language::of_user(&state.replicas().reads, user).await?,
        template: "reset",
    };
    state.mail_link_for_admin(&admin, email).await?;
    Ok(NoContent)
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
    let body = match (
        request.role,
        request.active,
        &request.name,
        request.until_ms,
    ) {
        (Some(role), None, None, None) => {
            match is_privileged(role.to_wire()) {
                true => auth.require_confirmed(&caller).await?,
                false => auth.require_confirmed_if_protected(&caller).await?,
            }
            let role = role.to_wire().into();
            Body::SetRole(SetRole { user, role })
        }
        (None, Some(false), None, None) if user == caller.user.id.0 => {
            let request = Deactivate {
                cid: request.cid,
                current: request.current,
            };
            return deactivate_self(&auth, &sign_in, &caller, request).await;
        }
        (None, Some(active), None, None) => {
            if active
                && caller.user.role == AccountRole::Owner
                && is_privileged(role_of(&sign_in, &caller, user).await?)
            {
                caller.require_device()?;
            }
            let by_token = caller.user.scope.is_some();
            Body::SetActive(SetActive {
                user,
                active,
                by_token,
            })
        }
        (None, None, Some(name), None) => Body::ChangeProfile(ChangeProfile {
            name: validate::person_name(name)?.to_owned(),
            user: match user {
                0 => return Err(Error::no_such("person")),
                own if own == caller.user.id.0 => 0,
                other => other,
            },
            ..ChangeProfile::default()
        }),
        (None, None, None, Some(until_ms)) => Body::SetGuestEnd(SetGuestEnd { user, until_ms }),
        _ => {
            return Err(Error::bad_request(
                "send one of role, active, name and until_ms",
            ));
        }
    };
    replicas.submit(caller.user.id, request.cid, body).await?;
    // The log reports the change to all gateways a moment later, but this caller has the answer
    // now.
    auth.sessions.remove_all_of(UserId(user));
    Ok(NoContent)
}

/// Whether the role allows sensitive actions on the team. A token must not hand it to an account that the
/// token's holder has created, or has the password of.
const fn is_privileged(role: Role) -> bool {
    matches!(role, Role::Owner | Role::Admin)
}

async fn role_of(state: &SignIn, admin: &Identity, user: u64) -> Result<Role, Error> {
    match summary_of(state, admin, user).await {
        // Integrations have no sign-in methods.
        Err(error) if error.code == ErrorCode::NotFound => Ok(Role::Bot),
        found => Ok(Role::try_from(found?.role).unwrap_or(Role::Owner)),
    }
}
