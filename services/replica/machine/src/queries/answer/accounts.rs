//! Answers the queries about accounts, their sessions, and the settings of the team.

use proto::v1 as pb;
use proto::v1::get_credentials_request::Of;

use super::QueryError::{self, Invalid, NotFound};
use crate::ids::UserId;
use crate::queries::directory::AccountKey;
use crate::queries::reader::Reader;

pub(super) fn session(
    reader: &mut Reader,
    request: &pb::GetSessionRequest,
) -> Result<pb::GetSessionResponse, QueryError> {
    let session = reader.session(&request.token_hash)?.value;
    let session = session.ok_or(NotFound("session"))?;
    Ok(pb::GetSessionResponse {
        user: session.user.0,
        name: session.name,
        profile: Some(session.profile),
        scope: session.scope,
        until_ms: session.until_ms,
    })
}

pub(super) fn user_state(
    reader: &mut Reader,
    request: &pb::GetUserStateRequest,
) -> Result<pb::GetUserStateResponse, QueryError> {
    let view = reader.user_state(UserId(request.user))?;
    let state = view.value.ok_or(NotFound("person"))?;
    Ok(pb::GetUserStateResponse {
        user: request.user,
        name: state.name,
        useq: state.user_seq,
        rooms: state.rooms,
        applied: view.applied.0,
        profile: Some(state.profile),
        team: state.team,
    })
}

pub(super) fn credentials(
    reader: &mut Reader,
    request: pb::GetCredentialsRequest,
) -> Result<pb::GetCredentialsResponse, QueryError> {
    let key = match request.of {
        Some(Of::Name(name)) => AccountKey::Name(name),
        Some(Of::User(user)) => AccountKey::User(UserId(user)),
        None => return Err(Invalid("of is missing: a name or a user".to_owned())),
    };
    let credentials = reader.credentials(&key)?.value.ok_or(NotFound("person"))?;
    Ok(pb::GetCredentialsResponse {
        user: credentials.user.0,
        name: credentials.name,
        password: credentials.password,
        password_slot: credentials.password_slot,
    })
}

pub(super) fn sessions(
    reader: &mut Reader,
    request: &pb::ListSessionsRequest,
) -> Result<pb::ListSessionsResponse, QueryError> {
    let sessions = reader.sessions(UserId(request.user))?.value;
    let sessions = sessions.into_iter().map(|session| pb::SessionInfo {
        token_hash: session.token_hash,
        created_ms: session.created_ms,
        device: session.device,
        scope: session.scope,
        until_ms: session.until_ms,
        used_ms: session.used_ms,
    });
    Ok(pb::ListSessionsResponse {
        sessions: sessions.collect(),
    })
}

pub(super) fn settings(reader: &mut Reader) -> Result<pb::GetSettingsResponse, QueryError> {
    let settings = reader.settings()?.value;
    Ok(pb::GetSettingsResponse {
        sign_up: settings.sign_up.into(),
        has_accounts: settings.has_accounts,
        team: settings.team,
        settings: Some(settings.stored),
    })
}
