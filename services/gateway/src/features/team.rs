//! The directory of users, and what owners and admins manage: roles, settings, invitations.

use std::sync::Arc;

use axum::Json;
use axum::extract::{Path, State};
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use proto::v1::outcome::Result as CommandResult;
use proto::v1::{
    self, GetSettingsRequest, ListInvitationsRequest, RevokeInvitation, SetActive, SetRole,
    SetSignUpMode, command,
};
use uuid::Uuid;

use crate::app::App;
use crate::shared::auth::passwords;
use crate::shared::auth::secret_hash;
use crate::shared::convert;
use crate::shared::errors::Error;
use crate::shared::extract::{Admin, Caller, JsonBody, TrustedOrigin};
use crate::shared::replicas::cluster::SHARD;
use crate::shared::replicas::reads::ReplicaClient;
use crate::shared::replicas::router::accepted;
use frames::ids::{Cid, Slot, UserId};
use frames::{
    ChangePerson, ChangeSettings, CreateInvitation, ErrorCode, InvitationAnswer, InvitationsAnswer,
    PeopleAnswer, ResetPassword, SettingsAnswer, SignUpMode,
};

/// The user id in a path.
fn user_id(id: &str) -> Result<u64, Error> {
    let not_found = |_| Error::new(ErrorCode::NotFound, "there is no such person");
    id.parse().map_err(not_found)
}

/// `GET /api/v1/people`.
pub(crate) async fn list(
    State(app): State<Arc<App>>,
    Caller(caller): Caller,
) -> Result<Json<PeopleAnswer>, Error> {
    let people = app.reads.people(caller.user.id).await?;
    Ok(Json(PeopleAnswer { people }))
}

/// `PATCH /api/v1/people/{id}`.
pub(crate) async fn change(
    State(app): State<Arc<App>>,
    _: TrustedOrigin,
    Caller(caller): Caller,
    Path(id): Path<String>,
    JsonBody(request): JsonBody<ChangePerson>,
) -> Result<StatusCode, Error> {
    let user = user_id(&id)?;
    let body = match (request.role, request.active) {
        (Some(role), None) => command::Body::SetRole(SetRole {
            user,
            role: role.to_wire().into(),
        }),
        (None, Some(active)) => command::Body::SetActive(SetActive { user, active }),
        _ => return Err(Error::bad_request("send either role or active")),
    };
    accepted(
        app.router
            .execute(caller.user.id, request.cid, body)
            .await?,
    )?;
    // The log reports the change to all gateways a moment later, but this caller has the answer
    // now.
    app.sessions.remove_all_of(UserId(user));
    Ok(StatusCode::NO_CONTENT)
}

/// `POST /api/v1/people/{id}/password`.
pub(crate) async fn reset_password(
    State(app): State<Arc<App>>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    Path(id): Path<String>,
    JsonBody(request): JsonBody<ResetPassword>,
) -> Result<StatusCode, Error> {
    let user = user_id(&id)?;
    passwords::require_strong(&request.password)?;
    let password = app.passwords.hash(request.password).await?;
    app.require_session(&admin).await?;
    let body = command::Body::ResetPassword(v1::ResetPassword { user, password });
    accepted(app.router.execute(admin.user.id, request.cid, body).await?)?;
    app.sessions.remove_all_of(UserId(user));
    Ok(StatusCode::NO_CONTENT)
}

/// `GET /api/v1/settings`. It needs no session, because the sign-in screen shows it.
pub(crate) async fn settings(State(app): State<Arc<App>>) -> Result<Json<SettingsAnswer>, Error> {
    let min_slot = app.reads.at_least(Slot(0));
    let request = GetSettingsRequest {
        shard: SHARD,
        min_slot: min_slot.0,
    };
    let ask = |mut chat: ReplicaClient| async move { chat.get_settings(request).await };
    let answer = app.reads.read(min_slot, ask).await;
    let answer = answer.map_err(|status| Error::from_status(&status))?;
    Ok(Json(convert::settings(answer)))
}

/// `PATCH /api/v1/settings`.
pub(crate) async fn change_settings(
    State(app): State<Arc<App>>,
    _: TrustedOrigin,
    Caller(caller): Caller,
    JsonBody(request): JsonBody<ChangeSettings>,
) -> Result<StatusCode, Error> {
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
    accepted(
        app.router
            .execute(caller.user.id, request.cid, body)
            .await?,
    )?;
    Ok(StatusCode::NO_CONTENT)
}

/// `GET /api/v1/invitations`.
pub(crate) async fn invitations(
    State(app): State<Arc<App>>,
    Admin(admin): Admin,
) -> Result<Json<InvitationsAnswer>, Error> {
    let min_slot = app.reads.at_least(Slot(0));
    let request = ListInvitationsRequest {
        shard: SHARD,
        user: admin.user.id.0,
        min_slot: min_slot.0,
    };
    let ask = |mut chat: ReplicaClient| async move { chat.list_invitations(request).await };
    let answer = app.reads.read(min_slot, ask).await;
    let answer = answer.map_err(|status| Error::from_admin_status(&status))?;
    let invitations = answer.invitations.into_iter();
    let invitations = invitations.map(convert::invitation).collect();
    Ok(Json(InvitationsAnswer { invitations }))
}

/// `POST /api/v1/invitations`.
pub(crate) async fn create_invitation(
    State(app): State<Arc<App>>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    JsonBody(request): JsonBody<CreateInvitation>,
) -> Result<Response, Error> {
    let body = command::Body::CreateInvitation(v1::CreateInvitation {
        secret_hash: secret_hash("invitation", &request.secret)?,
        uses: request.uses,
        role: request.role.to_wire().into(),
        room: request.room.map_or(0, |room| room.0),
    });
    match accepted(app.router.execute(admin.user.id, request.cid, body).await?)? {
        CommandResult::InvitationCreated(created) => {
            let id = created.invitation;
            let answer = Json(InvitationAnswer { id });
            Ok((StatusCode::CREATED, answer).into_response())
        }
        _ => Err(Error::bad_request(
            "cid: already used for another kind of request",
        )),
    }
}

/// `DELETE /api/v1/invitations/{id}`.
pub(crate) async fn revoke_invitation(
    State(app): State<Arc<App>>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    Path(id): Path<String>,
) -> Result<StatusCode, Error> {
    let invitation = id
        .parse()
        .map_err(|_| Error::new(ErrorCode::NotFound, "there is no such invitation"))?;
    let body = command::Body::RevokeInvitation(RevokeInvitation { invitation });
    let cid = Cid(Uuid::now_v7());
    accepted(app.router.execute(admin.user.id, cid, body).await?)?;
    Ok(StatusCode::NO_CONTENT)
}
