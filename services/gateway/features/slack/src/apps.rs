//! Lists the bots that have a Home tab or shortcuts, and lets a user open or run them.
//!
//! Must hold: a user reaches only the bots that the user can see, so a guest must share a room with the bot.

use axum::Json;
use axum::extract::{Path, State};
use proto::limits::PEOPLE_REQUESTED_MAX;
use proto::v1::get_views_request::Which;
use proto::v1::{BotCall, BotState, OpenDirectRoom, command, outcome};
use serde_json::json;

use crate::actor::Actor;
use crate::calls::interaction;
use crate::ids::{self, Channel};
use crate::views::json::for_bot;
use crate::{Slack, actions};
use frames::ids::UserId;
use frames::{
    AppEntry, AppsAnswer, BlockActionAnswer, ProgramFailure, RoomKind, RunShortcut, ShortcutEntry,
    ViewsAnswer,
};
use gateway_core::errors::Error;
use gateway_core::replicas::router::accepted;
use gateway_shared::api::extract::{Caller, JsonBody, READ, TrustedOrigin, WRITE, path_id};
use gateway_shared::api::routes::{Routes, api_routes};
use gateway_shared::bots;
use gateway_shared::rooms::writable;

pub fn routes() -> Routes<Slack> {
    api_routes! {
        tag "workspace";
        get "/api/v1/apps" => list, "getApps", "List the bots that have a Home tab or shortcuts";
        get "/api/v1/apps/{id}/home" => home, "getAppHome", "Get a bot's Home tab";
        post "/api/v1/apps/{id}/home" => open_home,
            "openAppHome", "Open a bot's Home tab and notify the bot";
        post "/api/v1/apps/{id}/shortcuts" => run_shortcut,
            "runShortcut", "Run a bot's global or message shortcut",
            |op| op.fails(&[NotMember, RoomArchived]);
    }
}

/// The bots with a Home tab or shortcuts that the user can see.
async fn visible(user: &Actor) -> Result<Vec<(Actor, BotState)>, Error> {
    let all = bots::list(&user.slack.replicas, UserId(0))
        .await?
        .into_iter();
    let mut apps: Vec<_> = all
        .filter_map(|bot| Some((Actor::bot(&user.slack, bot.bot, bot.name), bot.state?)))
        .filter(|(_, state)| state.home || !state.shortcuts.is_empty())
        .collect();
    let mut known = Vec::new();
    for some in apps.chunks(PEOPLE_REQUESTED_MAX) {
        let ids = some.iter().map(|(bot, _)| bot.id.0).collect();
        known.extend(user.people(ids, false).await?);
    }
    apps.retain(|(bot, _)| known.iter().any(|person| person.id == bot.id));
    Ok(apps)
}

async fn find(user: &Actor, id: &str) -> Result<(Actor, BotState), Error> {
    let id = path_id(id, "bot")?;
    let found = visible(user)
        .await?
        .into_iter()
        .find(|(bot, _)| bot.id.0 == id);
    found.ok_or_else(|| Error::no_such("bot"))
}

/// Opens the user's direct room with the bot, which also lets the bot see the user and reply.
async fn direct_channel(user: &Actor, bot: &Actor) -> Result<Channel, Error> {
    let people = vec![bot.id.0];
    let body = command::Body::OpenDirectRoom(OpenDirectRoom { people });
    match accepted(user.execute(body).await?)? {
        outcome::Result::RoomChanged(opened) => Ok(Channel::new(opened.room, RoomKind::Direct, 2)),
        _ => Err(Error::reused_cid()),
    }
}

async fn list(
    State(slack): State<Slack>,
    Caller(caller): Caller<READ>,
) -> Result<Json<AppsAnswer>, Error> {
    let apps = visible(&Actor::new(&slack, &caller.user)).await?;
    let apps = apps.into_iter().map(|(bot, state)| AppEntry {
        id: bot.id,
        name: bot.name,
        home: state.home,
        shortcuts: state
            .shortcuts
            .iter()
            .map(ShortcutEntry::from_wire)
            .collect(),
    });
    Ok(Json(AppsAnswer {
        apps: apps.collect(),
    }))
}

async fn home(
    State(slack): State<Slack>,
    Caller(caller): Caller<READ>,
    Path(id): Path<String>,
) -> Result<Json<ViewsAnswer>, Error> {
    let (user, bot) = (Actor::new(&slack, &caller.user), path_id(&id, "bot")?);
    user.shown_views(Which::Home(bot)).await.map(Json)
}

async fn open_home(
    State(slack): State<Slack>,
    _: TrustedOrigin,
    Caller(caller): Caller<WRITE>,
    Path(id): Path<String>,
) -> Result<Json<ViewsAnswer>, Error> {
    let user = Actor::new(&slack, &caller.user);
    let (bot, state) = find(&user, &id).await?;
    if !state.home {
        return Err(Error::no_such("Home tab"));
    }
    let channel = direct_channel(&user, &bot).await?.id();
    let mut event = json!({"type": "app_home_opened", "tab": "home", "user": ids::user(user.id.0), "channel": channel});
    let published = user.views(Which::Home(bot.id.0)).await?.views;
    if let Some(view) = published.iter().find(|view| view.bot == bot.id.0) {
        event["view"] = for_bot(view);
    }
    let failure = bot
        .call(interaction(
            &bot,
            slack.calls.inbox(&state),
            &user,
            0,
            &event,
        ))
        .await?
        .err();
    let mut answer = user.shown_views(Which::Home(bot.id.0)).await?;
    // Bolt for Python does not acknowledge an event that has no listener.
    answer.failure = failure.filter(|failure| *failure != ProgramFailure::TimedOut);
    Ok(Json(answer))
}

async fn run_shortcut(
    State(slack): State<Slack>,
    _: TrustedOrigin,
    Caller(caller): Caller<WRITE>,
    Path(id): Path<String>,
    JsonBody(request): JsonBody<RunShortcut>,
) -> Result<Json<BlockActionAnswer>, Error> {
    let user = Actor::new(&slack, &caller.user);
    let (bot, state) = find(&user, &id).await?;
    let shortcut = state
        .shortcuts
        .iter()
        .find(|one| one.callback_id == request.callback_id);
    let shortcut = shortcut.ok_or_else(|| Error::no_such("shortcut"))?;
    let call_of = |kind: &str| {
        let payload = json!({"type": kind, "callback_id": shortcut.callback_id});
        interaction(
            &bot,
            slack.calls.inbox(&state),
            &user,
            request.tab,
            &payload,
        )
    };
    let call = if shortcut.on_message {
        let missing = || Error::bad_request("a message shortcut needs room and seq");
        let (room, seq) = request.room.zip(request.seq).ok_or_else(missing)?;
        let room = writable(&slack.replicas, user.id, room).await?;
        actions::read(&user, room.id, seq).await?;
        BotCall {
            room: room.id.0,
            room_name: bots::channel_name(&room),
            seq: seq.0,
            ..call_of("message_action")
        }
    } else {
        if bot.people(vec![user.id.0], false).await?.is_empty() {
            direct_channel(&user, &bot).await?;
        }
        call_of("shortcut")
    };
    let failure = bot.call(call).await?.err();
    Ok(Json(BlockActionAnswer { failure }))
}
