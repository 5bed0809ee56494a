//! The directory of users, and what owners and admins manage: roles, settings, invitations.

use aide::axum::ApiRouter;
use axum::Json;
use axum::extract::{Path, State};
use axum::response::NoContent;
use proto::v1::outcome::Result as CommandResult;
use proto::v1::{
    self, GetSettingsRequest, ListInvitationsRequest, RevokeInvitation, SetActive, SetRole,
    SetSignUpMode, command,
};
use uuid::Uuid;

use crate::shared::auth::Auth;
use crate::shared::auth::passwords;
use crate::shared::auth::secret_hash;
use crate::shared::convert;
use crate::shared::describe::{Created, Describe as _, api_routes};
use crate::shared::errors::Error;
use crate::shared::extract::{Admin, Caller, JsonBody, READ, TrustedOrigin, path_id};
use crate::shared::replicas::Replicas;
use crate::shared::state::SharedState;
use frames::ErrorCode::{NotFound, NotMember, RoomArchived};
use frames::ids::{Cid, UserId};
use frames::{
    ChangePerson, ChangeSettings, CreateInvitation, InvitationAnswer, InvitationsAnswer,
    PeopleAnswer, ResetPassword, SettingsAnswer, SignUpMode,
};

pub(crate) fn routes<S: SharedState>() -> ApiRouter<S> {
    api_routes! {
        tag "workspace";
        get "/api/v1/people" => list, "getPeople", "The people whom the caller can see";
        patch "/api/v1/people/{id}" => change,
            "changePerson", "Changes a role, or deactivates or reactivates an account";
        post "/api/v1/people/{id}/password" => reset_password,
            "resetPassword", "Replaces a forgotten password";
        get "/api/v1/settings" => settings, "getSettings", "Who can sign up, and the name of the team";
        patch "/api/v1/settings" => change_settings,
            "changeSettings", "Changes who can sign up, or the name of the team";
        get "/api/v1/invitations" => invitations, "getInvitations", "The valid invitations";
        post "/api/v1/invitations" => create_invitation, "createInvitation", "Creates an invitation",
            |op| op.fails(&[NotFound, NotMember, RoomArchived]);
        delete "/api/v1/invitations/{id}" => revoke_invitation, "deleteInvitation", "Revokes an invitation";
    }
}

async fn list(
    State(replicas): State<Replicas>,
    Caller(caller): Caller<READ>,
) -> Result<Json<PeopleAnswer>, Error> {
    let people = replicas.reads.people(caller.user.id).await?;
    Ok(Json(PeopleAnswer { people }))
}

async fn change(
    State(replicas): State<Replicas>,
    State(auth): State<Auth>,
    _: TrustedOrigin,
    Caller(caller): Caller,
    Path(id): Path<String>,
    JsonBody(request): JsonBody<ChangePerson>,
) -> Result<NoContent, Error> {
    let user = path_id(&id, "person")?;
    let body = match (request.role, request.active) {
        (Some(role), None) => command::Body::SetRole(SetRole {
            user,
            role: role.to_wire().into(),
        }),
        (None, Some(active)) => command::Body::SetActive(SetActive { user, active }),
        _ => return Err(Error::bad_request("send either role or active")),
    };
    replicas.submit(caller.user.id, request.cid, body).await?;
    // The log reports the change to all gateways a moment later, but this caller has the answer
    // now.
    auth.sessions.remove_all_of(UserId(user));
    Ok(NoContent)
}

async fn reset_password(
    State(replicas): State<Replicas>,
    State(auth): State<Auth>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    Path(id): Path<String>,
    JsonBody(request): JsonBody<ResetPassword>,
) -> Result<NoContent, Error> {
    let user = path_id(&id, "person")?;
    passwords::require_strong(&request.password)?;
    let password = auth.passwords.hash(request.password).await?;
    auth.require_session(&admin).await?;
    let body = command::Body::ResetPassword(v1::ResetPassword { user, password });
    replicas.submit(admin.user.id, request.cid, body).await?;
    auth.sessions.remove_all_of(UserId(user));
    Ok(NoContent)
}

/// It needs no session, because the sign-in screen shows it.
async fn settings(State(replicas): State<Replicas>) -> Result<Json<SettingsAnswer>, Error> {
    let answer = replicas.reads.query(GetSettingsRequest::default()).await?;
    Ok(Json(convert::settings(answer)))
}

async fn change_settings(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Caller(caller): Caller,
    JsonBody(request): JsonBody<ChangeSettings>,
) -> Result<NoContent, Error> {
    let mode = match request.sign_up {
        Some(SignUpMode::Open) => v1::SignUpMode::Open,
        Some(SignUpMode::Invitation) => v1::SignUpMode::Invitation,
        Some(SignUpMode::Closed) => v1::SignUpMode::Closed,
        None if request.team.is_none() => {
            return Err(Error::bad_request("send sign_up, team or both"));
        }
        None => v1::SignUpMode::Unspecified,
    };
    let body = command::Body::SetSignUpMode(SetSignUpMode {
        mode: mode.into(),
        team: request.team,
    });
    replicas.submit(caller.user.id, request.cid, body).await?;
    Ok(NoContent)
}

async fn invitations(
    State(replicas): State<Replicas>,
    Admin(admin): Admin,
) -> Result<Json<InvitationsAnswer>, Error> {
    let request = ListInvitationsRequest {
        user: admin.user.id.0,
        ..Default::default()
    };
    let answer = replicas.reads.query_as_admin(request).await?;
    let invitations = answer.invitations.into_iter();
    let invitations = invitations.map(convert::invitation).collect();
    Ok(Json(InvitationsAnswer { invitations }))
}

async fn create_invitation(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    JsonBody(request): JsonBody<CreateInvitation>,
) -> Result<Created<InvitationAnswer>, Error> {
    let body = command::Body::CreateInvitation(v1::CreateInvitation {
        secret_hash: secret_hash("invitation", &request.secret)?,
        uses: request.uses,
        role: request.role.to_wire().into(),
        room: request.room.map_or(0, |room| room.0),
    });
    match replicas.submit(admin.user.id, request.cid, body).await? {
        CommandResult::InvitationCreated(created) => {
            let id = created.invitation;
            Ok(Created(InvitationAnswer { id }))
        }
        _ => Err(Error::reused_cid()),
    }
}

async fn revoke_invitation(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    Path(id): Path<String>,
) -> Result<NoContent, Error> {
    let invitation = path_id(&id, "invitation")?;
    let body = command::Body::RevokeInvitation(RevokeInvitation { invitation });
    let cid = Cid(Uuid::now_v7());
    replicas.submit(admin.user.id, cid, body).await?;
    Ok(NoContent)
}
