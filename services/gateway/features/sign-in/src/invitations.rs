//! Invitations by mail.
//!
//! Must hold: only the mailbox learns the link, not even the admin. That is why the new account has this
//! address confirmed.

use axum::extract::State;
use axum::http::HeaderMap;
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD as BASE64;
use proto::v1::command::Body;
use proto::v1::{CreateInvitation, CreateInvitationWithTerms, RevokeInvitation, outcome};

use super::SignIn;
use frames::ErrorCode::SignUpClosed;
use frames::{MailInvitation, MailInvitationAnswer};
use gateway_core::auth::Credentials;
use gateway_core::errors::Error;
use gateway_shared::api::extract::{Admin, JsonBody, TrustedOrigin};
use gateway_shared::api::routes::{Created, Routes, api_routes};
use gateway_shared::credentials::secret_hash;
use gateway_shared::credentials::tokens::parent_hash;
use gateway_shared::i18n::Language;
use gateway_shared::mailer::mail_address;

pub(crate) fn routes() -> Routes<SignIn> {
    api_routes! {
        tag "workspace";
        post "/api/v1/invitations/mail" => invite, "mailInvitation", "Email a single-use invitation",
            |op| op.fails(&[NotFound, NotMember, RoomArchived, SignUpClosed]);
    }
}

async fn invite(
    State(state): State<SignIn>,
    _: TrustedOrigin,
    headers: HeaderMap,
    Admin(admin): Admin,
    JsonBody(request): JsonBody<MailInvitation>,
) -> Result<Created<MailInvitationAnswer>, Error> {
    let (mailer, address) = (state.require_mailer()?, mail_address(&request.email)?);
    let (key, setup) = tokio::try_join!(state.key(), state.setup())?;
    if setup.is_closed {
        let message = "sign-up is currently disabled: allow invitations and password sign-in first";
        return Err(Error::new(SignUpClosed, message));
    }
    // A repeated request mails the same link. With another address it mails one that does not exist.
    // The admin lacks the key, and the reader of a backup lacks the admin's token.
    let credentials = Credentials::from_headers(&headers, &state.auth.cookies());
    let mut tokens = credentials.tokens().iter();
    let token = tokens.find(|token| token.hash() == admin.token_hash);
    let token = token
        .ok_or_else(Error::unauthenticated)?
        .clone()
        .into_text();
    let origin = format!("{token} {} {address}", request.cid.0);
    let secret = BASE64.encode(key.derive("mailed invitation", origin.as_bytes()));
    let body = Body::CreateInvitationWithTerms(CreateInvitationWithTerms {
        invitation: Some(CreateInvitation {
            secret_hash: secret_hash("invitation", &secret)?,
            uses: 1,
            role: request.role.to_wire().into(),
            room: request.room.map_or(0, |room| room.0),
            parent_hash: parent_hash(&admin),
        }),
        until_ms: request.until_ms,
        address: address.clone(),
        language: request.language.clone(),
    });
    let created = state
        .replicas()
        .submit(admin.user.id, request.cid, body)
        .await?;
    let outcome::Result::InvitationCreated(created) = created else {
        return Err(Error::reused_cid());
    };
    let (id, link) = (
        created.invitation,
        mailer.link(&format!("#/invitation/{secret}")),
    );
    let arguments = [
        ("team", setup.title()),
        ("inviter", &admin.user.name),
        ("link", &link),
    ];
    let (subject, text) = Language::of(&request.language).email("invitation", &arguments);
    let error = mailer.send_text(&address, &subject, text).await.err();
    if error.is_some() {
        let body = Body::RevokeInvitation(RevokeInvitation { invitation: id });
        state.replicas().submit_once(admin.user.id, body).await?;
    }
    let sent = error.is_none();
    Ok(Created(MailInvitationAnswer { id, sent, error }))
}
