//! Webhooks: their management by admins and room managers, and the requests of programs.

mod commands;
mod outgoing;

use axum::body::Bytes;
use axum::extract::{Path, State};
use axum::http::{HeaderMap, HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, NoContent, Response};
use axum::{Json, Router, routing};
use content::payload::text;
use proto::names::slack_id;
use proto::v1::outcome::Result as CommandResult;
use proto::v1::{self, DeleteHook, GetHookRequest, ListHooksRequest, PostMessage, command};
use serde::Deserialize;
use serde_json::Value;
use tokio::sync::Semaphore;
use tokio::task::spawn_blocking;
use tokio::time::Instant;
use uuid::Uuid;

use crate::Integrations;
use crate::incoming::{Dialect, body, read};
use crate::limits::HOOK_PARSERS_MAX;
use frames::ids::{Cid, RoomId, UserId};
use frames::{CreateHook, ErrorCode, HookAnswer, HookEntry, HooksAnswer};
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_core::replicas::router::accepted;
use gateway_shared::api::extract::{Caller, JsonBody, Params, TrustedOrigin, path_id};
use gateway_shared::api::routes::{Created, Routes, api_routes};
use gateway_shared::api::validate;
use gateway_shared::credentials::secret_hash;
use gateway_shared::limits::HOOK_WAIT_MAX;

pub fn routes() -> Routes<Integrations> {
    let routes = api_routes! {
        tag "workspace";
        get "/api/v1/hooks" => list, "getHooks", "List incoming webhooks";
        post "/api/v1/hooks" => create, "createHook", "Create an incoming webhook",
            |op| op.fails(&[NameTaken, NotFound, NotMember, RoomArchived]);
        delete "/api/v1/hooks/{id}" => delete, "deleteHook", "Delete a webhook or slash command";
    };
    routes.merge(outgoing::routes()).merge(commands::routes())
}

/// The routes at which other programs post. They follow Slack's API, and are no part of ours.
pub fn incoming_routes(state: &Integrations) -> Router {
    Router::new()
        .route("/hooks/{secret}", routing::post(post))
        .route("/hooks/{secret}/", routing::post(post))
        .route("/hooks/{secret}/{dialect}", routing::post(post))
        .route("/hooks/commands/{token}", routing::post(commands::answer))
        .with_state(state.clone())
}

#[derive(Debug, Default, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(default)]
struct HookFilter {
    /// Lists only the webhooks of this room, which its managers may do too.
    room: u64,
}

async fn list(
    State(replicas): State<Replicas>,
    Caller(caller): Caller,
    Params(HookFilter { room }): Params<HookFilter>,
) -> Result<Json<HooksAnswer>, Error> {
    let user = caller.user.id.0;
    let request = ListHooksRequest { user, room };
    let answer = replicas.reads.query_as_admin(request).await?;
    let hooks = answer.hooks.into_iter().map(|hook| HookEntry {
        id: UserId(hook.hook),
        name: hook.name,
        room: Some(RoomId(hook.room)).filter(|room| room.0 > 0),
        room_name: hook.room_name,
        calls_room: hook.calls_room,
        created_by: hook.created_by,
        created_ms: hook.created_ms,
        suspended: hook.suspended,
    });
    let hooks = hooks.collect();
    Ok(Json(HooksAnswer { hooks }))
}

async fn create(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Caller(caller): Caller,
    JsonBody(request): JsonBody<CreateHook>,
) -> Result<Created<HookAnswer>, Error> {
    let body = command::Body::CreateHook(v1::CreateHook {
        name: validate::person_name(&request.name)?.to_owned(),
        secret_hash: secret_hash("webhook", &request.secret)?,
        room: request.room.0,
        calls_room: request.calls_room,
    });
    match replicas.submit(caller.user.id, request.cid, body).await? {
        CommandResult::AccountCreated(created) => {
            let id = UserId(created.user);
            Ok(Created(HookAnswer { id }))
        }
        _ => Err(Error::reused_cid()),
    }
}

async fn delete(
    State(replicas): State<Replicas>,
    _: TrustedOrigin,
    Caller(caller): Caller,
    Path(id): Path<String>,
) -> Result<NoContent, Error> {
    let hook = path_id(&id, "webhook")?;
    let body = command::Body::DeleteHook(DeleteHook { hook });
    replicas.submit_once(caller.user.id, body).await?;
    Ok(NoContent)
}

/// Why a program's message is not posted: a status, and the word that clients of Slack know.
struct Refused(StatusCode, &'static str);

/// The response to a request that exceeds a limit of its route. `status`: what the API would answer.
pub fn over_limit(status: StatusCode) -> Response {
    let refused = match status {
        StatusCode::REQUEST_TIMEOUT => Refused(status, "request_timeout"),
        _ if status.is_client_error() => Refused(status, "invalid_payload"),
        _ => Refused(StatusCode::SERVICE_UNAVAILABLE, "service_unavailable"),
    };
    refused.into_response()
}

/// `POST /hooks/{secret}`, with the markup of Slack, and `/hooks/{secret}/markdown`.
async fn post(
    State(integrations): State<Integrations>,
    Path(path): Path<Vec<(String, String)>>,
    headers: HeaderMap,
    body: Bytes,
) -> Response {
    let mut path = path.iter().map(|(_, value)| value.as_str());
    let secret = path.next().unwrap_or_default();
    let dialect = match path.next() {
        None => Some(super::incoming::dialect_of_client(&headers)),
        Some("markdown") => Some(Dialect::Markdown),
        Some(_) => None,
    };
    let done = match dialect {
        Some(dialect) => receive(&integrations, secret, dialect, &headers, body).await,
        None => Err(Refused(StatusCode::NOT_FOUND, "no_service")),
    };
    match done {
        // Clients compare the whole body, without a line end.
        Ok(None) => (StatusCode::OK, "ok").into_response(),
        Ok(Some(warning)) => ([("x-chatterbox-warning", warning)], "ok").into_response(),
        Err(refused) => refused.into_response(),
    }
}

/// Posts the payload, and returns a warning if it asks for another room than the webhook's.
async fn receive(
    integrations: &Integrations,
    secret: &str,
    dialect: Dialect,
    headers: &HeaderMap,
    content: Bytes,
) -> Result<Option<&'static str>, Refused> {
    let unknown = Refused(StatusCode::NOT_FOUND, "no_service");
    let unavailable = |_| Refused(StatusCode::SERVICE_UNAVAILABLE, "service_unavailable");
    let Ok(secret_hash) = secret_hash("webhook", secret) else {
        return Err(unknown);
    };
    let request = GetHookRequest { secret_hash };
    // The leader knows a webhook that was created a moment ago.
    let found = integrations.replicas.reads.query_leader(request).await;
    let hook = found.map_err(unavailable)?.ok_or(unknown)?;
    let parse = move |payload: &Value| Ok((read(payload, dialect)?, text(payload, "channel")));
    let (mut message, channel) = read_body(headers, content, parse).await?;
    message
        .resolve_mentions(&integrations.replicas, RoomId(hook.room))
        .await
        .map_err(unavailable)?;
    let until = Instant::now() + HOOK_WAIT_MAX;
    for post in message.posts(&hook.name, RoomId(hook.room), hook.calls_room) {
        send(&integrations.replicas, UserId(hook.hook), post, until).await?;
    }
    let name = channel.trim().trim_start_matches('#');
    let is_own_room = name.is_empty()
        || name.to_lowercase() == hook.room_name.to_lowercase()
        || slack_id(name, "C") == Some(hook.room);
    Ok((!is_own_room).then_some("channel_ignored"))
}

/// Reads the payload in a body. Only for a sender that has proved its secret: this is the expensive part.
async fn read_body<T: Send + 'static>(
    headers: &HeaderMap,
    content: Bytes,
    read: impl FnOnce(&Value) -> Result<T, &'static str> + Send + 'static,
) -> Result<T, Refused> {
    static PARSERS: Semaphore = Semaphore::const_new(HOOK_PARSERS_MAX);
    let kind = headers.get(header::CONTENT_TYPE);
    let kind = kind.and_then(|kind| kind.to_str().ok()).unwrap_or_default();
    let kind = kind.to_owned();
    // The semaphore is never closed.
    let permit = PARSERS.acquire().await;
    // A large payload takes too long for a thread that other requests wait for.
    let reading = spawn_blocking(move || {
        // The thread keeps the permit, because it goes on when the sender disconnects.
        let _permit = permit;
        read(&body::json(&kind, &content).ok_or("invalid_payload")?)
    });
    let found = reading.await.unwrap_or(Err("invalid_payload"));
    found.map_err(|word| Refused(StatusCode::BAD_REQUEST, word))
}

/// Posts when a majority has the message. A flood waits for the write limit until the deadline, because
/// some senders retry only after minutes.
async fn send(
    replicas: &Replicas,
    hook: UserId,
    post: PostMessage,
    until: Instant,
) -> Result<(), Refused> {
    let body = command::Body::PostMessage(post);
    let outcome = replicas
        .router
        .execute_until(hook, Cid(Uuid::now_v7()), body, until);
    match outcome.await.and_then(accepted) {
        Ok(_) => Ok(()),
        Err(error) => Err(Refused::from_error(&error)),
    }
}

impl Refused {
    fn from_error(error: &Error) -> Self {
        match error.code {
            ErrorCode::RoomArchived => Self(StatusCode::GONE, "channel_is_archived"),
            ErrorCode::RateLimited => Self(StatusCode::TOO_MANY_REQUESTS, "rate_limited"),
            ErrorCode::Forbidden => Self(StatusCode::FORBIDDEN, "action_prohibited"),
            ErrorCode::NotMember | ErrorCode::NotFound => {
                Self(StatusCode::NOT_FOUND, "channel_not_found")
            }
            _ if error.is_temporary() => {
                Self(StatusCode::SERVICE_UNAVAILABLE, "service_unavailable")
            }
            _ => Self(StatusCode::BAD_REQUEST, "invalid_payload"),
        }
    }
}

impl IntoResponse for Refused {
    fn into_response(self) -> Response {
        let Self(status, word) = self;
        let mut response = (status, word).into_response();
        if status == StatusCode::TOO_MANY_REQUESTS || status == StatusCode::SERVICE_UNAVAILABLE {
            let seconds = HeaderValue::from_static("10");
            response.headers_mut().insert(header::RETRY_AFTER, seconds);
        }
        response
    }
}
