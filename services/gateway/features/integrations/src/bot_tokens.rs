//! Tokens for existing bots: the first one of an imported bot, and a new one for an admin who adopts a bot.

use axum::Json;
use axum::extract::{Path, State};
use proto::v1::{self, command};

use crate::Integrations;
use frames::ids::UserId;
use frames::{CreateBotToken, ImportedBot, ImportedBotsAnswer, TokenAnswer};
use gateway_core::auth::{Auth, Identity, Token};
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_shared::api::extract::{Admin, JsonBody, TrustedOrigin, path_id};
use gateway_shared::api::routes::{Created, Routes, api_routes};
use gateway_shared::api::validate;

pub(crate) fn routes() -> Routes<Integrations> {
    api_routes! {
        tag "workspace";
        get "/api/v1/imported-bots" => list, "getImportedBots", "List imported bots that have no token";
        post "/api/v1/imported-bots/{id}/token" => create_token,
            "createImportedBotToken", "Create an access token for an imported bot",
            |op| op.fails(&[NotFound, ConfirmationNeeded]);
        post "/api/v1/bots/{id}/token" => adopt,
            "adoptBot", "Adopt a bot: get a new token, and revoke its other tokens and its URLs",
            |op| op.fails(&[NotFound, ConfirmationNeeded]);
    }
}

async fn list(
    State(replicas): State<Replicas>,
    Admin(admin): Admin,
) -> Result<Json<ImportedBotsAnswer>, Error> {
    let request = v1::ListBotsRequest {
        user: admin.user.id.0,
    };
    let found = replicas.reads.query(request).await?.imported;
    let bots = found.into_iter().map(|bot| ImportedBot {
        id: UserId(bot.bot),
        name: bot.name,
        needs_owner: bot.needs_owner,
    });
    Ok(Json(ImportedBotsAnswer {
        bots: bots.collect(),
    }))
}

async fn create_token(
    State(auth): State<Auth>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    Path(id): Path<String>,
    JsonBody(request): JsonBody<CreateBotToken>,
) -> Result<Created<TokenAnswer>, Error> {
    issue(&auth, &admin, &id, &request, false).await
}

async fn adopt(
    State(auth): State<Auth>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    Path(id): Path<String>,
    JsonBody(request): JsonBody<CreateBotToken>,
) -> Result<Created<TokenAnswer>, Error> {
    issue(&auth, &admin, &id, &request, true).await
}

async fn issue(
    auth: &Auth,
    admin: &Identity,
    id: &str,
    request: &CreateBotToken,
    adopt: bool,
) -> Result<Created<TokenAnswer>, Error> {
    validate::secret(&request.secret)?;
    // An owner's token can open private rooms, so it needs the same proof as an export.
    auth.require_confirmed(admin).await?;
    let account = path_id(id, "bot")?;
    if account == 0 {
        return Err(Error::no_such("bot"));
    }
    let token = Token::for_access(request.cid, &request.secret);
    let body = command::Body::CreateBot(v1::CreateBot {
        account,
        adopt,
        token_hash: token.hash().to_vec(),
        ..v1::CreateBot::default()
    });
    auth.replicas
        .submit(admin.user.id, request.cid, body)
        .await?;
    auth.sessions.remove_all_of(UserId(account));
    let token = token.into_text();
    Ok(Created(TokenAnswer { token }))
}
