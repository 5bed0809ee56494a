//! The accounts of bots, and what they get through Slack's API.

use axum::Json;
use axum::extract::{Path, State};
use axum::response::NoContent;
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use ops::clock::now_ms;
use proto::Reason;
use proto::v1::{self, BotInfo, BotState, command};

use crate::Integrations;
use crate::limits::BOT_READS_MAX;
use frames::ErrorCode::NameTaken;
use frames::ids::UserId;
use frames::{
    AccountRole, BotEntry, BotEventKind, BotPermission, BotTrouble, BotUrls, BotsAnswer,
    CommandEntry, ConfigureBot, CreateBot, PersonEntry, SetBotPermissions, ShortcutEntry,
    TokenAnswer,
};
use gateway_core::auth::{Auth, Token};
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_shared::api::extract::{Admin, JsonBody, TrustedOrigin, path_id};
use gateway_shared::api::routes::{Created, Routes, api_routes};
use gateway_shared::api::validate;
use gateway_shared::bots::{commands, list};
use gateway_shared::command_names;
use gateway_shared::credentials::tokens::parent_hash;

pub(crate) fn routes() -> Routes<Integrations> {
    api_routes! {
        tag "workspace";
        get "/api/v1/bots" => bots, "getBots", "List active bots";
        post "/api/v1/bots" => create, "createBot", "Create a bot and its access token",
            |op| op.fails(&[NameTaken, ConfirmationNeeded]);
        put "/api/v1/bots/{id}" => configure,
            "configureBot", "Set a bot's slash commands, shortcuts, Home tab and events",
            |op| op.fails(&[NameTaken, NotFound]);
        put "/api/v1/bots/{id}/permissions" => set_permissions,
            "setBotPermissions", "Set a bot's permissions",
            |op| op.fails(&[NotFound, ConfirmationNeeded]);
    }
}

async fn bots(
    State(replicas): State<Replicas>,
    Admin(admin): Admin,
) -> Result<Json<BotsAnswer>, Error> {
    let people = replicas.reads.people(admin.user.id).await?;
    let known = list(&replicas, admin.user.id).await?;
    let is_bot = |person: &PersonEntry| person.role == AccountRole::Bot && person.active;
    let bots = people.into_iter().filter(is_bot);
    let bots = stream::iter(bots.map(|bot| with_token(&replicas, bot, &known)));
    let bots: Vec<_> = bots.buffered(BOT_READS_MAX).try_collect().await?;
    let bots = bots.into_iter().flatten().collect();
    Ok(Json(BotsAnswer { bots }))
}

/// `None` for a webhook, which has an account, but no token, and for a bot whose token has ended unless it
/// is suspended.
async fn with_token(
    replicas: &Replicas,
    bot: PersonEntry,
    known: &[BotInfo],
) -> Result<Option<BotEntry>, Error> {
    let request = v1::ListSessionsRequest { user: bot.id.0 };
    let sessions = replicas.reads.query(request).await?.sessions;
    // A revoked token is deleted, but an expired one stays in the state.
    let is_valid = |token: &&v1::SessionInfo| token.until_ms == 0 || token.until_ms > now_ms();
    let info = known.iter().find(|info| info.bot == bot.id.0);
    let state: BotState = info.and_then(|info| info.state.clone()).unwrap_or_default();
    let without_events = state.without_events().filter_map(BotEventKind::from_wire);
    let troubles = state.troubles.iter().filter_map(BotTrouble::from_wire);
    let token = sessions.iter().find(is_valid);
    let suspended = info.is_some_and(|info| info.suspended);
    Ok((token.is_some() || suspended).then(|| BotEntry {
        id: bot.id,
        name: bot.name,
        admin: Some(UserId(state.admin)).filter(|admin| admin.0 != 0),
        suspended,
        created_ms: token.map_or(0, |token| token.created_ms),
        used_ms: token.map_or(0, |token| token.used_ms),
        socket_opened_ms: state.opened_ms,
        commands: info.into_iter().flat_map(commands).collect(),
        without_events: without_events.collect(),
        home: state.home,
        shortcuts: state
            .shortcuts
            .iter()
            .map(ShortcutEntry::from_wire)
            .collect(),
        permissions: state
            .permissions()
            .filter_map(BotPermission::from_wire)
            .collect(),
        subscriptions: state.subscriptions.clone(),
        urls: state.urls.clone().map(BotUrls::from_wire),
        unknown_methods: state.unknown_methods.clone(),
        troubles: troubles.collect(),
    }))
}

async fn create(
    State(replicas): State<Replicas>,
    State(auth): State<Auth>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    JsonBody(request): JsonBody<CreateBot>,
) -> Result<Created<TokenAnswer>, Error> {
    validate::secret(&request.secret)?;
    let token = Token::for_access(request.cid, &request.secret);
    auth.require_confirmed_if_protected(&admin).await?;
    let body = command::Body::CreateBot(v1::CreateBot {
        name: validate::person_name(&request.name)?.to_owned(),
        token_hash: token.hash().to_vec(),
        parent_hash: parent_hash(&admin),
        ..v1::CreateBot::default()
    });
    replicas.submit(admin.user.id, request.cid, body).await?;
    let token = token.into_text();
    Ok(Created(TokenAnswer { token }))
}

async fn set_permissions(
    State(replicas): State<Replicas>,
    State(auth): State<Auth>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    Path(id): Path<String>,
    JsonBody(SetBotPermissions { mut permissions }): JsonBody<SetBotPermissions>,
) -> Result<NoContent, Error> {
    auth.require_confirmed_if_protected(&admin).await?;
    permissions.sort_unstable();
    permissions.dedup();
    let body = command::Body::SetBotPermissions(v1::SetBotPermissions {
        bot: path_id(&id, "bot")?,
        permissions: permissions.iter().map(|one| one.to_wire().into()).collect(),
    });
    replicas.submit_once(admin.user.id, body).await?;
    Ok(NoContent)
}

async fn configure(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    Path(id): Path<String>,
    JsonBody(mut request): JsonBody<ConfigureBot>,
) -> Result<NoContent, Error> {
    let command = |entry: CommandEntry| {
        let name = command_names::normalised(&entry.name);
        if command_names::is_built_in(&name) {
            let message = format!("commands: /{name} is built in; choose another name");
            return Err(Error::new(NameTaken, message).because(Reason::SLASH_COMMAND_TAKEN));
        }
        Ok(v1::BotCommand {
            name,
            description: entry.description.trim().to_owned(),
            should_escape: entry.should_escape,
        })
    };
    request.without_events.sort_unstable();
    request.without_events.dedup();
    let (commands, kinds) = (request.commands.into_iter(), request.without_events.iter());
    let body = command::Body::ConfigureBot(v1::ConfigureBot {
        bot: path_id(&id, "bot")?,
        commands: commands.map(command).collect::<Result<_, _>>()?,
        without_events: kinds.map(|kind| kind.to_wire().into()).collect(),
        clear_reports: request.clear_reports,
        home: request.home,
        shortcuts: request.shortcuts.map(|all| v1::BotShortcuts {
            all: all.iter().map(ShortcutEntry::to_wire).collect(),
        }),
        subscriptions: request
            .subscriptions
            .map(|all| v1::BotSubscriptions { all }),
    });
    replicas.submit_once(admin.user.id, body).await?;
    Ok(NoContent)
}
