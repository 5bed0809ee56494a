//! Slash commands of other programs, as members use them, and their later answers.

use axum::Json;
use axum::body::Bytes;
use axum::extract::{Path, State};
use axum::http::{HeaderMap, StatusCode};
use axum::response::{IntoResponse as _, Response};
use proto::Reason;

use super::{Refused, read_body};
use crate::Integrations;
use crate::programs::answer::from_payload;
use crate::programs::slash_commands::{self, Program};
use crate::programs::{hooks, late_answers};
use frames::ids::UserId;
use frames::{CommandAnswer, CommandEntry, CommandsAnswer, ErrorCode, RunCommand};
use gateway_core::errors::Error;
use gateway_core::limits::MESSAGE_BYTES_MAX;
use gateway_core::limits::writes::in_current_request;
use gateway_core::replicas::Replicas;
use gateway_shared::api::extract::{Caller, JsonBody, READ, TrustedOrigin, WRITE};
use gateway_shared::api::routes::{Routes, api_routes};
use gateway_shared::bots;
use gateway_shared::command_names;
use gateway_shared::rooms::{room_id, writable};

pub(super) fn routes() -> Routes<Integrations> {
    api_routes! {
        tag "workspace";
        get "/api/v1/commands" => list, "getCommands", "List custom slash commands";
        post "/api/v1/rooms/{room}/commands" => run,
            "createRoomCommand", "Run a custom slash command",
            |op| op.tag("rooms").fails(&[NotMember, RoomArchived]);
    }
}

async fn list(
    State(replicas): State<Replicas>,
    Caller(_): Caller<READ>,
) -> Result<Json<CommandsAnswer>, Error> {
    let hooks = hooks(&replicas, UserId(0)).await?.into_iter();
    let mut commands: Vec<CommandEntry> = hooks
        .filter(|hook| !hook.command.is_empty())
        .map(|hook| CommandEntry {
            name: hook.command,
            description: hook.description,
            should_escape: false,
        })
        .collect();
    let bots = bots::list(&replicas, UserId(0)).await?;
    commands.extend(bots.iter().flat_map(bots::commands));
    commands.sort_by(|one, other| one.name.cmp(&other.name));
    Ok(Json(CommandsAnswer { commands }))
}

async fn run(
    State(integrations): State<Integrations>,
    _: TrustedOrigin,
    Caller(caller): Caller<WRITE>,
    Path(room): Path<String>,
    JsonBody(RunCommand { text, tab }): JsonBody<RunCommand>,
) -> Result<Json<CommandAnswer>, Error> {
    let room = room_id(&room)?;
    if text.len() > MESSAGE_BYTES_MAX {
        return Err(
            Error::new(ErrorCode::TooLarge, "text: is too long").because(Reason::MESSAGE_TOO_LONG)
        );
    }
    let text = text.trim();
    let (name, text) = text.split_once(char::is_whitespace).unwrap_or((text, ""));
    let name = command_names::normalised(name);
    let program = slash_commands::find(&integrations, &name).await?;
    let room = writable(&integrations.replicas, caller.user.id, room).await?;
    // Otherwise any member could post through a bot that is allowed to.
    if !room
        .about
        .allows_posting(caller.user.id, caller.user.role, false)
    {
        return Err(Error::new(
            ErrorCode::Forbidden,
            "this is an announcement room: use the command in another room",
        )
        .because(Reason::ANNOUNCEMENT_ROOM));
    }
    // Programs that do not answer must not take the place of other requests.
    let Some(permit) = integrations.slash_commands.try_acquire(caller.user.id) else {
        return Err(Error::overloaded(
            "too many slash commands are in progress",
            3000,
        ));
    };
    let text = text.trim().to_owned();
    // The room gets its answer even if the caller closes the page.
    let running = tokio::spawn(in_current_request(async move {
        let _permit = permit;
        match program {
            Program::Hook(hook) => {
                slash_commands::run(integrations, *hook, caller.user, room, text).await
            }
            Program::Bot(bot) => {
                let (bots, user) = (&integrations.bots, &caller.user);
                bots.run(*bot, user, &room, &name, text, tab).await
            }
        }
    }));
    let answer = running
        .await
        .map_err(|_| Error::internal("the command failed"))?;
    Ok(Json(answer?))
}

/// `POST /hooks/commands/{token}`: a later answer, as to the `response_url` of Slack.
pub(crate) async fn answer(
    State(replicas): State<Replicas>,
    Path(token): Path<String>,
    headers: HeaderMap,
    body: Bytes,
) -> Response {
    let expired = Refused(StatusCode::NOT_FOUND, "expired_url");
    let command_use = match late_answers::verify(&replicas, &token).await {
        Ok(Some(command_use)) => command_use,
        Ok(None) => return expired.into_response(),
        Err(error) => return Refused::from_error(&error).into_response(),
    };
    let answer = match read_body(&headers, body, from_payload).await {
        Ok(Some(answer)) => answer,
        Ok(None) => return Refused(StatusCode::BAD_REQUEST, "no_text").into_response(),
        Err(refused) => return refused.into_response(),
    };
    match late_answers::receive(&replicas, command_use, answer).await {
        Ok(true) => (StatusCode::OK, "ok").into_response(),
        Ok(false) => expired.into_response(),
        // The user who ran the command is deactivated.
        Err(error) if error.code == ErrorCode::Unauthenticated => expired.into_response(),
        Err(error) if error.code == ErrorCode::Forbidden => {
            Refused(StatusCode::FORBIDDEN, "action_prohibited").into_response()
        }
        Err(error) => Refused::from_error(&error).into_response(),
    }
}
