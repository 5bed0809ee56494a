//! Runs a slash command of another program: sends it, and shows or posts the answer.

use proto::Reason;
use proto::v1::{BotInfo, OutgoingHook};
use tokio::time::Instant;
use uuid::Uuid;

use super::answer::{Answer, to_command};
use super::request::{Failure, Field, send};
use super::{hooks, late_answers, new_cid, posts};
use crate::Integrations;
use frames::ids::{Slot, UserId};
use frames::{CommandAnswer, ErrorCode, Me, ProgramFailure, RoomSummary};
use gateway_core::errors::Error;
use gateway_shared::bots;
use gateway_shared::bots::channel_name;
use gateway_shared::limits::{HOOK_WAIT_MAX, SLASH_COMMAND_TIMEOUT};
use gateway_shared::team::team_domain;

/// The program that answers a slash command.
pub(crate) enum Program {
    /// The hook includes its secret.
    Hook(Box<OutgoingHook>),
    Bot(Box<BotInfo>),
}

pub(crate) async fn find(integrations: &Integrations, name: &str) -> Result<Program, Error> {
    let mut hooks = hooks(&integrations.replicas, UserId(0)).await?.into_iter();
    if let Some(hook) = hooks.find(|hook| !hook.command.is_empty() && hook.command == name) {
        return Ok(Program::Hook(Box::new(hook)));
    }
    let has_it = |bot: &BotInfo| bots::commands(bot).any(|command| command.name == name);
    let bots = bots::list(&integrations.replicas, UserId(0)).await?;
    let found = bots
        .into_iter()
        .find(has_it)
        .map(Box::new)
        .map(Program::Bot);
    found.ok_or_else(|| {
        Error::new(ErrorCode::NotFound, format!("there is no command /{name}"))
            .because(Reason::SLASH_COMMAND_NOT_FOUND)
    })
}

/// Sends the command once: a second time could do its work twice.
pub(crate) async fn run(
    integrations: Integrations,
    hook: OutgoingHook,
    caller: Me,
    room: RoomSummary,
    text: String,
) -> Result<CommandAnswer, Error> {
    let Some(outgoing) = &integrations.outgoing else {
        return Err(Error::internal(
            "this gateway cannot send requests: it has no CA certificates",
        ));
    };
    let mut fields: Vec<Field> = vec![
        (
            "team_id",
            integrations.replicas.cluster.view().cluster_id.clone(),
        ),
        ("team_domain", team_domain(&integrations.replicas).await?),
        ("channel_id", room.id.to_string()),
        ("channel_name", channel_name(&room)),
        ("user_id", caller.id.to_string()),
        ("user_name", caller.name.clone()),
        ("command", format!("/{}", hook.command)),
        ("text", text),
        ("trigger_id", Uuid::new_v4().to_string()),
    ];
    if let Some(address) = late_answers::address(&integrations, &hook, room.id, caller.id).await? {
        fields.push(("response_url", address));
    }
    let reply = send(outgoing, &hook, &fields, SLASH_COMMAND_TIMEOUT).await;
    let mut answer = reply.and_then(|reply| to_command(&reply));
    if let Ok(Some(answer)) = &mut answer {
        answer
            .resolve_mentions(&integrations.replicas, room.id)
            .await;
    }
    match answer {
        Ok(None) => Ok(shown(&hook, None)),
        Ok(Some(answer)) if answer.is_for_room => {
            post(&integrations, &hook, &caller, &room, answer).await
        }
        Ok(Some(answer)) => Ok(shown(&hook, Some(answer))),
        Err(failure) => Ok(CommandAnswer {
            failure: Some(kind(&failure)),
            status: match failure {
                Failure::Status(status, _) => Some(status.as_u16()),
                _ => None,
            },
            ..shown(&hook, None)
        }),
    }
}

async fn post(
    integrations: &Integrations,
    hook: &OutgoingHook,
    caller: &Me,
    room: &RoomSummary,
    answer: Answer,
) -> Result<CommandAnswer, Error> {
    let until = Instant::now() + HOOK_WAIT_MAX;
    let posts = answer.message.clone().posts(&hook.name, room.id, false);
    let posted = match posts::join(&integrations.replicas, hook, room.id, caller.id, until).await {
        Ok(Slot(_)) => posts::post(&integrations.replicas, hook, posts, |_| new_cid(), until).await,
        Err(refusal) => Err(refusal),
    };
    Ok(match posted {
        Ok(()) => shown(hook, answer.for_caller(true)),
        Err(error) => CommandAnswer {
            not_posted: Some(error.code),
            ..shown(hook, answer.for_caller(false))
        },
    })
}

/// What the caller alone sees.
fn shown(hook: &OutgoingHook, answer: Option<Answer>) -> CommandAnswer {
    let posts = answer.map(|answer| answer.message.posts(&hook.name, Default::default(), false));
    let posts = posts.unwrap_or_default();
    let first = posts.first().cloned().unwrap_or_default();
    let texts: Vec<String> = posts.into_iter().map(|post| post.body).collect();
    CommandAnswer {
        name: match first.shown_name.as_str() {
            "" => hook.name.clone(),
            name => name.to_owned(),
        },
        emoji: first.shown_emoji,
        text: texts.join("\n"),
        not_posted: None,
        failure: None,
        status: None,
        ephemeral: None,
    }
}

fn kind(failure: &Failure) -> ProgramFailure {
    match failure {
        Failure::Unreachable => ProgramFailure::Unreachable,
        Failure::TimedOut => ProgramFailure::TimedOut,
        Failure::Status(..) => ProgramFailure::Refused,
        Failure::Broken | Failure::Unreadable => ProgramFailure::Unreadable,
    }
}
