//! The first half of an installation: the authorization URL, and the routes behind the consent page.

use axum::Json;
use axum::extract::{RawQuery, State};
use axum::response::Redirect as SeeOther;
use data_encoding::BASE64URL_NOPAD;
use proto::v1::{AuthorizeBot, BotConsent, command};

use super::Client;
use super::redirect::Redirect;
use crate::Slack;
use crate::actor::Actor;
use crate::scopes::{self, Requested};
use frames::{BotPermission, ConsentAnswer, GrantConsent, GrantConsentAnswer};
use gateway_core::auth::Token;
use gateway_core::errors::Error;
use gateway_core::replicas::router::accepted;
use gateway_shared::api::extract::{Admin, JsonBody, Params, TrustedOrigin};
use gateway_shared::api::routes::{Routes, api_routes};
use gateway_shared::credentials::tokens::parent_hash;

pub fn routes() -> Routes<Slack> {
    api_routes! {
        tag "workspace";
        get "/api/v1/oauth/consent" => describe,
            "getOauthConsent", "Describe what a bot's OAuth installation would grant",
            |op| op.fails(&[NotFound]);
        post "/api/v1/oauth/consent" => grant,
            "grantOauthConsent", "Allow a bot's OAuth installation and get its code",
            |op| op.fails(&[NotFound, ConfirmationNeeded]);
    }
}

/// `GET /slack/oauth/v2/authorize` passes its query to the web app. The location is relative, because a proxy may
/// serve the app below a path. The `?` ensures that the link is never empty.
pub(crate) async fn authorize(RawQuery(query): RawQuery) -> SeeOther {
    let query = format!("?{}", query.unwrap_or_default());
    let link = BASE64URL_NOPAD.encode(query.as_bytes());
    SeeOther::to(&format!("../../../#/oauth/{link}"))
}

fn scopes_of(request: &GrantConsent) -> impl Iterator<Item = &str> {
    let all = request.scope.split([',', ' ']);
    all.filter(|scope| !scope.is_empty())
}

async fn validate(
    slack: &Slack,
    request: &GrantConsent,
) -> Result<(Client, Redirect, Requested), Error> {
    let client = Client::find(slack, &request.client_id).await?;
    let client = client.ok_or_else(|| Error::no_such("bot with this client ID"))?;
    let redirect = Redirect::resolve(&client.urls.redirects, &request.redirect_uri);
    let redirect = redirect.ok_or_else(|| {
        Error::bad_request("redirect_uri: must be one of the bot's redirect URLs, or below one")
    })?;
    Ok((client, redirect, scopes::requested(scopes_of(request))))
}

async fn describe(
    State(slack): State<Slack>,
    Admin(_): Admin,
    Params(request): Params<GrantConsent>,
) -> Result<Json<ConsentAnswer>, Error> {
    let (client, redirect, requested) = validate(&slack, &request).await?;
    let mut permissions = requested.permissions;
    permissions.extend(
        client
            .state
            .permissions()
            .filter_map(BotPermission::from_wire),
    );
    permissions.sort_unstable();
    permissions.dedup();
    Ok(Json(ConsentAnswer {
        bot: client.bot.id,
        name: client.bot.name,
        redirect_uri: redirect.as_str().to_owned(),
        permissions,
        unsupported_scopes: requested.unsupported,
        cancel_url: redirect.with("error", "access_denied", &request.state),
    }))
}

async fn grant(
    State(slack): State<Slack>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    JsonBody(request): JsonBody<GrantConsent>,
) -> Result<Json<GrantConsentAnswer>, Error> {
    let (client, redirect, requested) = validate(&slack, &request).await?;
    slack.auth.require_confirmed_if_protected(&admin).await?;
    let mut supported: Vec<&str> = scopes_of(&request)
        .filter(|scope| scopes::requested([*scope]).unsupported.is_empty())
        .collect();
    supported.sort_unstable();
    supported.dedup();
    let code = Token::random();
    let permissions = requested.permissions.iter();
    let body = command::Body::AuthorizeBot(AuthorizeBot {
        bot: client.bot.id.0,
        consent: Some(BotConsent {
            code_hash: code.hash().to_vec(),
            redirect_hash: redirect.hash(),
            scope: supported.join(","),
            parent_hash: parent_hash(&admin),
            ..BotConsent::default()
        }),
        permissions: permissions.map(|one| one.to_wire().into()).collect(),
    });
    accepted(Actor::new(&slack, &admin.user).execute(body).await?)?;
    let url = redirect.with("code", &code.into_text(), &request.state);
    Ok(Json(GrantConsentAnswer { url }))
}
