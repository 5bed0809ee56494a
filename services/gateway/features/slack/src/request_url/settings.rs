//! The routes with which admins set and verify a bot's URLs.

use axum::Json;
use axum::extract::{Path, State};
use axum::response::NoContent;
use proto::limits::{BOT_COMMANDS_MAX, BOT_SEED_BYTES};
use proto::v1::{self, command};
use reqwest::Url;

use super::endpoint::Endpoint;
use super::secrets;
use crate::Slack;
use crate::actor::Actor;
use crate::address::Addresses;
use frames::ids::UserId;
use frames::{BotSecrets, BotUrls, BotVerification, SetBotUrls};
use gateway_core::auth::Identity;
use gateway_core::errors::Error;
use gateway_shared::api::extract::{Admin, JsonBody, TrustedOrigin, path_id};
use gateway_shared::api::routes::{Routes, api_routes};
use gateway_shared::bots;
use gateway_shared::credentials::tokens::require_no_end;
use gateway_shared::outgoing::allowed_url;

pub fn routes() -> Routes<Slack> {
    api_routes! {
        tag "workspace";
        put "/api/v1/bots/{id}/urls" => set,
            "setBotUrls", "Set a bot's request and redirect URLs, and get its secrets",
            |op| op.fails(&[NotFound, ConfirmationNeeded]);
        delete "/api/v1/bots/{id}/urls" => remove,
            "removeBotUrls", "Remove a bot's URLs and revoke its secrets",
            |op| op.fails(&[NotFound]);
        post "/api/v1/bots/{id}/urls/verify" => verify,
            "verifyBotUrl", "Send a URL verification to a bot's events URL",
            |op| op.fails(&[NotFound]);
    }
}

async fn set(
    State(slack): State<Slack>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    Path(id): Path<String>,
    addresses: Addresses,
    JsonBody(request): JsonBody<SetBotUrls>,
) -> Result<Json<BotSecrets>, Error> {
    let bot = path_id(&id, "bot")?;
    let urls = validate(&slack, request.urls, &addresses).await?;
    save(&slack, &admin, bot, urls, request.new_secrets)
        .await
        .map(Json)
}

/// Stores the result of [`validate`].
pub(crate) async fn save(
    slack: &Slack,
    admin: &Identity,
    bot: u64,
    urls: v1::BotUrls,
    new_secrets: bool,
) -> Result<BotSecrets, Error> {
    require_no_end(&admin.user, "set a bot's URLs")?;
    slack.auth.require_confirmed_if_protected(admin).await?;
    let by_token = admin.user.scope.is_some();
    let (admin, urls) = (Actor::new(slack, &admin.user), Some(urls));
    let body = command::Body::SetBotUrls(v1::SetBotUrls {
        bot,
        urls,
        new_secrets,
        by_token,
    });
    gateway_core::replicas::router::accepted(admin.execute(body).await?)?;
    // An owner may have taken over since, and this admin must not learn the new secrets.
    let (_, urls) = find(slack, admin.id, bot).await?;
    match urls.filter(|urls| urls.admin == admin.id.0) {
        Some(urls) => secrets::of(slack, bot, &urls).await,
        None => Err(Error::overloaded(
            "another admin has just changed the URLs; try again",
            1000,
        )),
    }
}

/// Normalises the URLs, and rejects those that the gateway may not request. `own`: the addresses of the admin's request.
pub(crate) async fn validate(
    slack: &Slack,
    typed: BotUrls,
    own: &Addresses,
) -> Result<v1::BotUrls, Error> {
    let request_url = async |field: &str, typed: &str| match typed.trim() {
        "" => Ok(String::new()),
        typed => allowed_url(slack.outgoing.as_ref(), field, typed).await,
    };
    if typed.command_urls.len() > BOT_COMMANDS_MAX {
        let message = format!("command_urls: at most {BOT_COMMANDS_MAX} are allowed");
        return Err(Error::bad_request(message));
    }
    let mut command_urls = Vec::new();
    for (name, url) in &typed.command_urls {
        let name = name.trim().trim_start_matches('/').to_lowercase();
        let url = request_url(&format!("command_urls.{name}"), url).await?;
        if !url.is_empty() {
            command_urls.push(v1::BotCommandUrl { name, url });
        }
    }
    let server = match typed.server.trim() {
        "" if slack.config.page_address().is_some() => String::new(),
        "" => own.api.clone(),
        typed => format!("{}/", web_url("server", typed)?.trim_end_matches('/')),
    };
    let redirects = typed.redirects.iter().map(|url| web_url("redirects", url));
    Ok(v1::BotUrls {
        redirects: redirects.collect::<Result<_, _>>()?,
        events: request_url("events", &typed.events).await?,
        interactions: request_url("interactions", &typed.interactions).await?,
        options: request_url("options", &typed.options).await?,
        commands: request_url("commands", &typed.commands).await?,
        command_urls,
        server,
        seed: rand::random::<[u8; BOT_SEED_BYTES]>().to_vec(),
        ..Default::default()
    })
}

/// A URL that the gateway does not request itself.
fn web_url(field: &str, typed: &str) -> Result<String, Error> {
    let url = typed.trim().parse::<Url>().ok();
    let url =
        url.filter(|url| matches!(url.scheme(), "http" | "https") && url.fragment().is_none());
    url.map(String::from).ok_or_else(|| {
        Error::bad_request(format!(
            "{field}: must be a URL that starts with https:// or http:// and has no #"
        ))
    })
}

async fn remove(
    State(slack): State<Slack>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    Path(id): Path<String>,
) -> Result<NoContent, Error> {
    let body = command::Body::SetBotUrls(v1::SetBotUrls {
        bot: path_id(&id, "bot")?,
        ..Default::default()
    });
    slack.replicas.submit_once(admin.user.id, body).await?;
    Ok(NoContent)
}

async fn verify(
    State(slack): State<Slack>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    Path(id): Path<String>,
) -> Result<Json<BotVerification>, Error> {
    let (bot, urls) = find(&slack, admin.user.id, path_id(&id, "bot")?).await?;
    let urls = urls.filter(|urls| !urls.events.is_empty());
    let urls = urls.ok_or_else(|| Error::no_such("events URL"))?;
    let endpoint = Endpoint::of(&bot, urls).await?;
    let error = endpoint
        .ok_or_else(|| Error::no_such("bot"))?
        .verify()
        .await
        .err();
    Ok(Json(BotVerification { error }))
}

async fn find(
    slack: &Slack,
    admin: UserId,
    bot: u64,
) -> Result<(Actor, Option<v1::BotUrls>), Error> {
    let mut bots = bots::list(&slack.replicas, admin).await?.into_iter();
    let info = bots
        .find(|info| info.bot == bot)
        .ok_or_else(|| Error::no_such("bot"))?;
    Ok((
        Actor::bot(slack, bot, info.name),
        info.state.and_then(|state| state.urls),
    ))
}
