//! Personal access tokens.

use axum::extract::State;
use proto::v1::{self, command};

use crate::Chat;
use frames::{CreateToken, TokenAnswer};
use gateway_core::auth::{Auth, Token};
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_shared::api::extract::{Caller, JsonBody, TrustedOrigin};
use gateway_shared::api::routes::{Created, Routes, api_routes};
use gateway_shared::api::validate;
use gateway_shared::credentials::tokens::{end_of_new_token, parent_hash};

pub(crate) fn routes() -> Routes<Chat> {
    api_routes! {
        tag "workspace";
        post "/api/v1/me/tokens" => create, "createMyToken", "Create an access token",
            |op| op.tag("account").fails(&[ConfirmationNeeded]);
    }
}

async fn create(
    State(replicas): State<Replicas>,
    State(auth): State<Auth>,
    _: TrustedOrigin,
    Caller(caller): Caller,
    JsonBody(request): JsonBody<CreateToken>,
) -> Result<Created<TokenAnswer>, Error> {
    validate::secret(&request.secret)?;
    let token = Token::for_access(request.cid, &request.secret);
    auth.require_confirmed_if_protected(&caller).await?;
    let body = command::Body::CreateToken(v1::CreateToken {
        token_hash: token.hash().to_vec(),
        name: request.name.trim().to_owned(),
        scope: request.scope.to_wire().into(),
        until_ms: end_of_new_token(&caller.user, request.until_ms),
        parent_hash: parent_hash(&caller),
    });
    replicas.submit(caller.user.id, request.cid, body).await?;
    let token = token.into_text();
    Ok(Created(TokenAnswer { token }))
}
