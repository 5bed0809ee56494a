//! The second half of an installation: `oauth.v2.access`.

use data_encoding::BASE64;
use proto::v1::{InstallBot, command};
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};
use uuid::Uuid;

use super::Client;
use super::redirect::Redirect;
use crate::actor::Actor;
use crate::arguments::Arguments;
use crate::failure::Failure;
use crate::request_url::secrets;
use crate::{Slack, ids};
use frames::ids::Cid;
use gateway_core::auth::Token;
use gateway_core::replicas::router::accepted;

pub(crate) const METHOD: &str = "oauth.v2.access";

pub(crate) async fn run(
    slack: &Slack,
    authorization: Option<&str>,
    arguments: &Arguments,
) -> Result<Value, Failure> {
    if !["", "authorization_code"].contains(&arguments.text("grant_type").as_str()) {
        let remedy = "Chatterbox does not rotate tokens: use the grant_type authorization_code";
        return Err(Failure::new("invalid_grant_type", remedy));
    }
    let Client { bot, state, urls } = authenticate(slack, authorization, arguments).await?;
    let code_hash = Sha256::digest(arguments.text("code")).to_vec();
    let consent = state.consents.iter().find(|one| one.code_hash == code_hash);
    let consent = consent.ok_or_else(invalid_code)?;
    let redirect = Redirect::resolve(&urls.redirects, &arguments.text("redirect_uri"));
    if redirect.is_none_or(|redirect| redirect.hash() != consent.redirect_hash) {
        let remedy = "pass the same redirect_uri as in the authorization request";
        return Err(Failure::new("bad_redirect_uri", remedy));
    }
    // Read first, because nothing may fail once the code is used up.
    let team = bot.team_name().await?;
    let token = Token::for_access(Cid(Uuid::nil()), &Token::random().into_text());
    let body = command::Body::InstallBot(InstallBot {
        bot: bot.id.0,
        code_hash,
        token_hash: token.hash().to_vec(),
    });
    let gateway = Actor::bot(slack, 0, String::new());
    accepted(gateway.execute(body).await?).map_err(|error| match error.is_temporary() {
        true => Failure::from(error),
        false => invalid_code(),
    })?;
    Ok(json!({
        "access_token": format!("xoxb-{}", token.into_text()),
        "token_type": "bot",
        "scope": consent.scope,
        "bot_user_id": ids::user(bot.id.0),
        "app_id": ids::app(bot.id.0),
        "team": {"id": ids::TEAM, "name": team},
        "enterprise": null,
        "is_enterprise_install": false,
        "authed_user": {"id": ids::user(consent.admin)},
    }))
}

fn invalid_code() -> Failure {
    let remedy = "the code is unknown, used or expired, or its admin may no longer install \
        this bot: start the installation again";
    Failure::new("invalid_code", remedy)
}

async fn authenticate(
    slack: &Slack,
    authorization: Option<&str>,
    arguments: &Arguments,
) -> Result<Client, Failure> {
    let (id, secret) = authorization
        .and_then(basic_credentials)
        .unwrap_or_else(|| (arguments.text("client_id"), arguments.text("client_secret")));
    let client = Client::find(slack, &id).await?.ok_or_else(|| {
        let remedy = "no bot has this client ID: an admin gets it by setting the bot's URLs";
        Failure::new("invalid_client_id", remedy)
    })?;
    let expected = secrets::of(slack, client.bot.id.0, &client.urls).await?;
    // Comparing hashes keeps the response time from revealing a prefix of the secret.
    if Sha256::digest(secret) != Sha256::digest(expected.client_secret) {
        let remedy = "the client secret is wrong, or an admin has replaced it";
        return Err(Failure::new("bad_client_secret", remedy));
    }
    Ok(client)
}

fn basic_credentials(authorization: &str) -> Option<(String, String)> {
    let (_, encoded) = authorization
        .split_once(' ')
        .filter(|(scheme, _)| scheme.eq_ignore_ascii_case("basic"))?;
    let text = String::from_utf8(BASE64.decode(encoded.trim().as_bytes()).ok()?).ok()?;
    let (id, secret) = text.split_once(':')?;
    Some((id.to_owned(), secret.to_owned()))
}
