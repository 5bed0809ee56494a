//! The routes for invitations: admins manage them, and a visitor checks one before signing up.

use axum::Json;
use axum::extract::{Path, State};
use axum::response::NoContent;
use proto::Reason;
use proto::limits::INVITATION_USES_MAX;
use proto::v1::{
    self, CheckInvitationRequest, CheckInvitationResponse, CreateInvitationWithTerms,
    ListInvitationsRequest, RevokeInvitation, command, outcome,
};

use crate::Chat;
use frames::{
    CheckInvitation, CreateInvitation, InvitationAnswer, InvitationCheck, InvitationsAnswer,
};
use gateway_core::auth::Auth;
use gateway_core::errors::Error;
use gateway_core::proxies::ClientAddress;
use gateway_core::replicas::Replicas;
use gateway_shared::api::answers;
use gateway_shared::api::extract::{Admin, JsonBody, TrustedOrigin, path_id};
use gateway_shared::api::routes::{Created, Routes, api_routes};
use gateway_shared::credentials::secret_hash;
use gateway_shared::credentials::tokens::parent_hash;

pub(super) fn routes() -> Routes<Chat> {
    api_routes! {
        tag "workspace";
        get "/api/v1/invitations" => list, "getInvitations", "List valid invitations";
        post "/api/v1/invitations" => create, "createInvitation", "Create an invitation",
            |op| op.fails(&[NotFound, NotMember, RoomArchived]);
        delete "/api/v1/invitations/{id}" => revoke, "deleteInvitation", "Revoke an invitation";
        post "/api/v1/check-invitation" => check,
            "checkInvitation", "Check whether an invitation is valid",
            |op| op.fails(&[Behind]);
    }
}

async fn list(
    State(replicas): State<Replicas>,
    Admin(admin): Admin,
) -> Result<Json<InvitationsAnswer>, Error> {
    let request = ListInvitationsRequest {
        user: admin.user.id.0,
        now_ms: ops::clock::now_ms(),
    };
    let answer = replicas.reads.query_as_admin(request).await?;
    let invitations = answer.invitations.into_iter();
    let invitations = invitations.map(answers::invitation).collect();
    Ok(Json(InvitationsAnswer { invitations }))
}

async fn create(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    JsonBody(request): JsonBody<CreateInvitation>,
) -> Result<Created<InvitationAnswer>, Error> {
    let body = create_command(&request, parent_hash(&admin))?;
    match replicas.submit(admin.user.id, request.cid, body).await? {
        outcome::Result::InvitationCreated(created) => {
            let id = created.invitation;
            Ok(Created(InvitationAnswer { id }))
        }
        _ => Err(Error::reused_cid()),
    }
}

fn create_command(
    request: &CreateInvitation,
    parent_hash: Vec<u8>,
) -> Result<command::Body, Error> {
    let secret_hash = secret_hash("invitation", &request.secret)?;
    let uses = match (request.uses, request.max_uses) {
        (Some(0), None) => {
            let message = format!("uses: must be 1 to {INVITATION_USES_MAX}");
            return Err(Error::bad_request(message).because(Reason::INVALID_INVITATION_USES));
        }
        (Some(uses), None) | (None, Some(uses)) => uses,
        _ => return Err(Error::bad_request("send either uses or max_uses")),
    };
    let invitation = v1::CreateInvitation {
        secret_hash,
        uses,
        role: request.role.to_wire().into(),
        room: request.room.map_or(0, |room| room.0),
        parent_hash,
    };
    let terms = CreateInvitationWithTerms {
        invitation: Some(invitation),
        until_ms: request.until_ms,
        ..Default::default()
    };
    Ok(command::Body::CreateInvitationWithTerms(terms))
}

async fn revoke(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    Path(id): Path<String>,
) -> Result<NoContent, Error> {
    let invitation = path_id(&id, "invitation")?;
    let body = command::Body::RevokeInvitation(RevokeInvitation { invitation });
    replicas.submit_once(admin.user.id, body).await?;
    Ok(NoContent)
}

/// It needs no session. The secret is in the body, because proxies log addresses.
async fn check(
    State(auth): State<Auth>,
    _: TrustedOrigin,
    client: ClientAddress,
    JsonBody(request): JsonBody<CheckInvitation>,
) -> Result<Json<InvitationCheck>, Error> {
    auth.rate_limiter.invitation_check_from(client)?;
    // A link that a mail program has cut off is unknown, like any other wrong one.
    let Ok(secret_hash) = secret_hash("invitation", &request.invitation) else {
        return Ok(Json(CheckInvitationResponse::default().into()));
    };
    let request = CheckInvitationRequest {
        secret_hash,
        now_ms: ops::clock::now_ms(),
    };
    let reads = &auth.replicas.reads;
    let mut found = reads.query(request.clone()).await?;
    // A replica that lags does not know a new invitation yet.
    if found.state() == v1::InvitationState::Unspecified {
        found = reads.query_leader(request).await?.unwrap_or_default();
    }
    Ok(Json(found.into()))
}
