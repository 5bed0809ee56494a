//! Imports a Slack app manifest: docs/integrate/slack-manifest.md.
//!
//! Must hold: a host in a manifest is never saved or contacted. Everything that can be checked is checked
//! before the first write. Tests: tests/api/bots/manifests.test.mjs.

mod document;
mod plan;

use axum::Json;
use axum::extract::{Path, State};
use proto::limits::HOOK_URL_BYTES_MAX;
use proto::v1::{self, BotEventKind, ListOutgoingHooksRequest, command::Body};
use reqwest::Url;

use self::document::Manifest;
use self::plan::{Current, plan};
use crate::Slack;
use crate::actor::Actor;
use crate::address::Addresses;
use crate::request_url::settings;
use frames::{AccountRole, BotUrls, ImportManifest, ManifestReport, ShortcutEntry};
use gateway_core::auth::Identity;
use gateway_core::errors::Error;
use gateway_core::replicas::router::accepted;
use gateway_shared::api::extract::{Admin, JsonBody, TrustedOrigin, path_id};
use gateway_shared::api::routes::{Routes, api_routes};
use gateway_shared::bots;

pub fn routes() -> Routes<Slack> {
    api_routes! {
        tag "workspace";
        put "/api/v1/bots/{id}/manifest" => import,
            "importBotManifest", "Set up a bot from a Slack app manifest",
            |op| op.fails(&[NameTaken, NotFound, ConfirmationNeeded]);
        post "/api/v1/bot-manifests/preview" => preview,
            "previewBotManifest", "Preview a Slack app manifest for a new bot";
    }
}

/// What an import does with the bot's URLs.
enum UrlChange {
    Keep,
    Remove,
    Set(Box<v1::BotUrls>),
}

async fn preview(
    State(slack): State<Slack>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    addresses: Addresses,
    JsonBody(request): JsonBody<ImportManifest>,
) -> Result<Json<ManifestReport>, Error> {
    let admin = Actor::new(&slack, &admin.user);
    let (report, _) = prepare(&admin, None, &request, &addresses).await?;
    Ok(Json(report))
}

async fn import(
    State(slack): State<Slack>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    Path(id): Path<String>,
    addresses: Addresses,
    JsonBody(request): JsonBody<ImportManifest>,
) -> Result<Json<ManifestReport>, Error> {
    let (bot, actor) = (path_id(&id, "bot")?, Actor::new(&slack, &admin.user));
    let account = actor.people(vec![bot], false).await?.pop();
    if !account.is_some_and(|account| account.role == AccountRole::Bot && account.active) {
        return Err(Error::no_such("bot"));
    }
    let (mut report, urls) = prepare(&actor, Some(bot), &request, &addresses).await?;
    if !request.dry_run {
        slack.auth.require_confirmed_if_protected(&admin).await?;
        apply(&slack, &admin, bot, urls, &mut report).await?;
    }
    Ok(Json(report))
}

async fn prepare(
    admin: &Actor,
    bot: Option<u64>,
    request: &ImportManifest,
    addresses: &Addresses,
) -> Result<(ManifestReport, UrlChange), Error> {
    let manifest = Manifest::parse(&request.manifest)?;
    let base_url = base_url(&request.base_url)?;
    let current = current(admin, bot).await?;
    let report = plan(&manifest, base_url.as_deref(), &current);
    let is_empty = report.urls == BotUrls::default();
    // With a base URL, unchanged URLs are saved too, so that a repeated import returns the secrets again.
    let change = if report.urls == current.urls && (is_empty || base_url.is_none()) {
        UrlChange::Keep
    } else if is_empty {
        UrlChange::Remove
    } else {
        let urls = settings::validate(&admin.slack, report.urls.clone(), addresses).await?;
        let redirects = urls.redirects.iter().map(String::as_str);
        let lengths = urls.request_urls().chain(redirects).map(str::len);
        if lengths.max().unwrap_or_default() > HOOK_URL_BYTES_MAX {
            let message = format!("manifest: a URL is longer than {HOOK_URL_BYTES_MAX} bytes");
            return Err(Error::bad_request(message));
        }
        UrlChange::Set(Box::new(urls))
    };
    Ok((report, change))
}

fn base_url(typed: &str) -> Result<Option<String>, Error> {
    if typed.trim().is_empty() {
        return Ok(None);
    }
    let url = typed.trim().parse::<Url>().ok().filter(|url| {
        matches!(url.scheme(), "http" | "https")
            && url.query().is_none()
            && url.fragment().is_none()
    });
    let message = "base_url: must be a URL such as https://bot.example.org, without ? or #";
    let url = url.ok_or_else(|| Error::bad_request(message))?;
    Ok(Some(url.as_str().trim_end_matches('/').to_owned()))
}

async fn current(admin: &Actor, bot: Option<u64>) -> Result<Current, Error> {
    let request = ListOutgoingHooksRequest { user: admin.id.0 };
    let hooks = admin.query(request).await?.hooks.into_iter();
    let mut current = Current {
        taken_commands: hooks.map(|hook| hook.command).collect(),
        ..Current::default()
    };
    for info in bots::list(&admin.slack.replicas, admin.id).await? {
        let state = info.state.unwrap_or_default();
        if Some(info.bot) == bot {
            let notify = v1::BotPermission::NotifyEveryone.into();
            current.notifies_everyone = state.permissions.contains(&notify);
            current.urls = state.urls.map(BotUrls::from_wire).unwrap_or_default();
        } else {
            let names = state.commands.into_iter().map(|command| command.name);
            current.taken_commands.extend(names);
        }
    }
    Ok(current)
}

/// The URLs come first, because only the state machine knows whether this admin may set them.
async fn apply(
    slack: &Slack,
    admin: &Identity,
    bot: u64,
    urls: UrlChange,
    report: &mut ManifestReport,
) -> Result<(), Error> {
    let actor = Actor::new(slack, &admin.user);
    let mut saved = Vec::new();
    match urls {
        UrlChange::Keep => {}
        UrlChange::Remove => {
            let removal = v1::SetBotUrls {
                bot,
                ..Default::default()
            };
            accepted(actor.execute(Body::SetBotUrls(removal)).await?)?;
            saved.push("URLs");
        }
        UrlChange::Set(urls) => {
            report.secrets = Some(settings::save(slack, admin, bot, *urls, false).await?);
            saved.push("URLs");
        }
    }
    let permissions = report.permissions.iter().map(|one| one.to_wire().into());
    let permissions = permissions.collect();
    let permissions = Body::SetBotPermissions(v1::SetBotPermissions { bot, permissions });
    for (part, body) in [
        ("settings", Body::ConfigureBot(configuration(bot, report))),
        ("permissions", permissions),
    ] {
        if let Err(mut error) = actor.execute(body).await.and_then(accepted) {
            if !saved.is_empty() {
                let (cause, saved) = (&error.message, saved.join(" and "));
                error.message =
                    format!("{cause}; the {saved} were already saved, so repeat the import").into();
            }
            return Err(error);
        }
        saved.push(part);
    }
    report.applied = true;
    Ok(())
}

fn configuration(bot: u64, report: &ManifestReport) -> v1::ConfigureBot {
    use BotEventKind::{Member, Mention, Message, Reaction};
    let commands = report.commands.iter().map(|command| v1::BotCommand {
        name: command.name.clone(),
        description: command.description.clone(),
        should_escape: command.should_escape,
    });
    let shortcuts = report.shortcuts.iter().map(ShortcutEntry::to_wire);
    v1::ConfigureBot {
        bot,
        commands: commands.collect(),
        // An empty list of subscriptions alone would mean all events.
        without_events: match report.subscriptions.is_empty() {
            true => [Message, Mention, Reaction, Member].map(i32::from).into(),
            false => Vec::new(),
        },
        clear_reports: false,
        home: Some(report.home),
        shortcuts: Some(v1::BotShortcuts {
            all: shortcuts.collect(),
        }),
        subscriptions: Some(v1::BotSubscriptions {
            all: report.subscriptions.clone(),
        }),
    }
}
