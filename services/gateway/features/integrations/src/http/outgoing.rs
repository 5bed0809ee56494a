//! Slash commands and outgoing webhooks, as admins manage them.

use axum::Json;
use axum::extract::State;
use proto::Reason;
use proto::v1::outcome::Result as CommandResult;
use proto::v1::{self, command};

use crate::Integrations;
use crate::programs::hooks;
use frames::ids::{RoomId, UserId};
use frames::{CreateOutgoingHook, ErrorCode, HookAnswer, OutgoingHookEntry, OutgoingHooksAnswer};
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_shared::api::extract::{Admin, JsonBody, TrustedOrigin};
use gateway_shared::api::routes::{Created, Routes, api_routes};
use gateway_shared::api::validate;
use gateway_shared::command_names;
use gateway_shared::credentials::tokens::require_no_end;
use gateway_shared::outgoing::allowed_url;

pub(super) fn routes() -> Routes<Integrations> {
    api_routes! {
        tag "workspace";
        get "/api/v1/outgoing-hooks" => list,
            "getOutgoingHooks", "List outgoing webhooks and slash commands";
        post "/api/v1/outgoing-hooks" => create,
            "createOutgoingHook", "Create an outgoing webhook or slash command",
            |op| op.fails(&[NameTaken, NotFound, NotMember, RoomArchived]);
    }
}

async fn list(
    State(replicas): State<Replicas>,
    Admin(admin): Admin,
) -> Result<Json<OutgoingHooksAnswer>, Error> {
    let hooks = hooks(&replicas, admin.user.id).await?.into_iter();
    let hooks = hooks.map(|hook| OutgoingHookEntry {
        id: UserId(hook.hook),
        name: hook.name,
        url: hook.url,
        command: Some(hook.command).filter(|command| !command.is_empty()),
        description: hook.description,
        room: Some(RoomId(hook.room)).filter(|room| room.0 > 0),
        room_name: hook.room_name,
        words: hook.words,
        created_by: hook.created_by,
        created_ms: hook.created_ms,
        suspended: hook.suspended,
    });
    let hooks = hooks.collect();
    Ok(Json(OutgoingHooksAnswer { hooks }))
}

async fn create(
    State(integrations): State<Integrations>,
    _: TrustedOrigin,
    Admin(admin): Admin,
    JsonBody(request): JsonBody<CreateOutgoingHook>,
) -> Result<Created<HookAnswer>, Error> {
    require_no_end(&admin.user, "create an outgoing webhook or slash command")?;
    let command = match (&request.command, request.room) {
        (Some(command), None) => command_name(command)?,
        (None, Some(_)) => String::new(),
        _ => return Err(Error::bad_request("send either command or room")),
    };
    let body = command::Body::CreateOutgoingHook(v1::CreateOutgoingHook {
        name: validate::person_name(&request.name)?.to_owned(),
        url: allowed_url(integrations.outgoing.as_ref(), "url", &request.url).await?,
        secret: request.secret,
        command,
        description: request.description.trim().to_owned(),
        room: request.room.unwrap_or_default().0,
        words: request.words,
    });
    match integrations
        .replicas
        .submit(admin.user.id, request.cid, body)
        .await?
    {
        CommandResult::AccountCreated(created) => {
            let id = UserId(created.user);
            Ok(Created(HookAnswer { id }))
        }
        _ => Err(Error::reused_cid()),
    }
}

fn command_name(typed: &str) -> Result<String, Error> {
    let name = command_names::normalised(typed);
    if name.is_empty() {
        return Err(Error::bad_request("command: is missing"));
    }
    if command_names::is_built_in(&name) {
        let message = format!("command: /{name} is built in; choose another name");
        return Err(Error::new(ErrorCode::NameTaken, message).because(Reason::SLASH_COMMAND_TAKEN));
    }
    Ok(name)
}
