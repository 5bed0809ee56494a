//! The directory of users, and what owners and admins manage: roles, settings, invitations, groups.

mod groups;
mod invitations;
pub(crate) mod people;

use axum::Json;
use axum::extract::{Path, State};
use axum::response::NoContent;
use proto::v1::{self, GetSettingsRequest, GetTeamRequest, Ids, SetSignUpMode, command};
use reqwest::Url;

use crate::Chat;
use frames::ids::{RoomId, UserId};
use frames::{ChangeSettings, ChangeTeam, ResetPassword, SettingsAnswer, SignUpMode, TeamAnswer};
use gateway_core::auth::Auth;
use gateway_core::auth::trial::Trial;
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_shared::api::answers;
use gateway_shared::api::extract::{
    Admin, Caller, Freshness, JsonBody, Params, READ, TrustedOrigin, path_id,
};
use gateway_shared::api::routes::{Routes, api_routes};
use gateway_shared::credentials::passwords;

pub(crate) fn routes() -> Routes<Chat> {
    let own = api_routes! {
        tag "workspace";
        get "/api/v1/people" => people::list, "getPeople", "List the users you can see";
        post "/api/v1/people/{id}/password" => reset_password,
            "resetPassword", "Set a user's password (owners only)", |op| op.fails(&[ConfirmationNeeded]);
        get "/api/v1/settings" => settings, "getSettings", "Get the sign-up mode and team name";
        patch "/api/v1/settings" => change_settings,
            "changeSettings", "Change the sign-up mode, team name or access to public rooms";
        get "/api/v1/team" => team, "getTeam", "Get the team settings";
        patch "/api/v1/team" => change_team,
            "changeTeam", "Change the team settings";
    };
    own.merge(invitations::routes()).merge(groups::routes())
}

async fn reset_password(
    State(replicas): State<Replicas>,
    State(auth): State<Auth>,
    State(chat): State<Chat>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    Path(id): Path<String>,
    JsonBody(request): JsonBody<ResetPassword>,
) -> Result<NoContent, Error> {
    let user = path_id(&id, "person")?;
    passwords::require_strong(&request.password)?;
    auth.require_confirmed(&admin).await?;
    let password = chat.passwords.hash(request.password).await?;
    auth.require_session(&admin).await?;
    let body = command::Body::ResetPassword(v1::ResetPassword { user, password });
    replicas.submit(admin.user.id, request.cid, body).await?;
    auth.sessions.remove_all_of(UserId(user));
    Ok(NoContent)
}

/// It needs no session, because the sign-in screen shows it.
async fn settings(
    State(replicas): State<Replicas>,
    trial: Trial,
) -> Result<Json<SettingsAnswer>, Error> {
    let answer = replicas.reads.query(GetSettingsRequest::default()).await?;
    Ok(Json(answers::settings(answer, trial)))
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
        None if request.team.is_none() && request.public_rooms_readable.is_none() => {
            return Err(Error::bad_request(
                "send at least one of sign_up, team and public_rooms_readable",
            ));
        }
        None => v1::SignUpMode::Unspecified,
    };
    let body = command::Body::SetSignUpMode(SetSignUpMode {
        mode: mode.into(),
        team: request.team,
        public_rooms_readable: request.public_rooms_readable,
    });
    replicas.submit(caller.user.id, request.cid, body).await?;
    Ok(NoContent)
}

async fn team(
    State(replicas): State<Replicas>,
    Caller(caller): Caller<READ>,
    Params(query): Params<Freshness>,
) -> Result<Json<TeamAnswer>, Error> {
    let request = GetTeamRequest {
        user: caller.user.id.0,
    };
    let found = replicas.reads.query_at(query.min_slot, request).await?;
    Ok(Json(TeamAnswer {
        huddles: Some(frames::HuddleMode::from_wire(found.huddles())),
        public_rooms_readable: found.public_rooms_readable,
        default_rooms: found.default_rooms.into_iter().map(RoomId).collect(),
        call_url: Some(found.call_url).filter(|url| !url.is_empty()),
        device_history: Some(!found.device_history_off),
        manager_webhooks: Some(!found.manager_webhooks_off),
    }))
}

async fn change_team(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    JsonBody(request): JsonBody<ChangeTeam>,
) -> Result<NoContent, Error> {
    match request.call_url.as_deref().map(str::trim) {
        None if request.default_rooms.is_none()
            && request.device_history.is_none()
            && request.manager_webhooks.is_none()
            && request.huddles.is_none() =>
        {
            return Err(Error::bad_request(
                "send at least one of default_rooms, call_url, device_history, huddles and manager_webhooks",
            ));
        }
        None | Some("") => {}
        Some(url) => require_call_url(url)?,
    }
    let default_rooms = request.default_rooms.map(|rooms| Ids {
        ids: rooms.iter().map(|room| room.0).collect(),
    });
    let body = command::Body::ChangeTeam(v1::ChangeTeam {
        default_rooms,
        call_url: request.call_url,
        device_history: request.device_history,
        manager_webhooks: request.manager_webhooks,
        huddles: request.huddles.map(|mode| mode.to_wire().into()),
    });
    replicas.submit(admin.user.id, request.cid, body).await?;
    Ok(NoContent)
}

/// Every call posts the address into a room, so it must be a link, and must not contain a password.
fn require_call_url(template: &str) -> Result<(), Error> {
    let example = template.replace("{room}", "room");
    let is_valid = !example.contains(['{', '}'])
        && Url::parse(&example).is_ok_and(|url| {
            url.scheme() == "https" && url.username().is_empty() && url.password().is_none()
        });
    is_valid.then_some(()).ok_or_else(|| {
        Error::bad_request(
            "call_url: must be an https URL without a username or password, such as \
             https://meet.example.org; the only placeholder allowed is {room}",
        )
    })
}
