//! The list of tools, their descriptions, and the call of one.
//!
//! A tool is the type of its arguments. The comments of that type and of its fields are what the model
//! reads about it. After changing them, run
//! `UPDATE=1 cargo test -p gateway-mcp --features openapi descriptions`.

mod arguments;
#[cfg(test)]
#[cfg(feature = "openapi")]
mod descriptions;
mod history;
mod news;
mod rooms;
mod search;
mod writing;

use std::sync::LazyLock;

use futures_util::future::BoxFuture;
use proto::Reason;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use tokio::time::timeout_at;

use super::assistant::Assistant;
use super::limits::CALL_TIMEOUT;
use super::rpc::Fault;
use frames::ErrorCode;
use gateway_core::errors::Error;

/// Stands in for `JsonSchema`, which only the feature `openapi` derives.
#[cfg(not(feature = "openapi"))]
trait Described {}
#[cfg(not(feature = "openapi"))]
impl<T> Described for T {}
#[cfg(feature = "openapi")]
use schemars::JsonSchema as Described;

trait Tool: DeserializeOwned + Described + Send + 'static {
    const NAME: &'static str;
    /// For people, as in the question whether to allow a call.
    #[cfg_attr(not(all(test, feature = "openapi")), expect(dead_code))]
    const TITLE: &'static str;
    const EFFECT: Effect = Effect::Reads;

    type Answer: Serialize + Described;

    fn run(self, assistant: &Assistant)
    -> impl Future<Output = Result<Self::Answer, Error>> + Send;
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Effect {
    Reads,
    /// Each call adds something.
    Adds,
    /// A second call changes nothing more.
    Sets,
}

struct Entry {
    name: &'static str,
    effect: Effect,
    description: Value,
    #[cfg(all(test, feature = "openapi"))]
    describe: fn() -> Value,
    run: for<'a> fn(&'a Assistant, Value) -> BoxFuture<'a, Result<Value, Error>>,
}

static TOOLS: LazyLock<[Entry; 8]> = LazyLock::new(|| {
    let descriptions: Vec<Value> =
        serde_json::from_str(include_str!("tools/descriptions.json")).unwrap_or_default();
    [
        Entry::of::<search::Search>(&descriptions),
        Entry::of::<rooms::Rooms>(&descriptions),
        Entry::of::<history::History>(&descriptions),
        Entry::of::<history::Thread>(&descriptions),
        Entry::of::<rooms::Unread>(&descriptions),
        Entry::of::<news::News>(&descriptions),
        Entry::of::<writing::SendMessage>(&descriptions),
        Entry::of::<writing::React>(&descriptions),
    ]
});

impl Entry {
    fn of<T: Tool>(descriptions: &[Value]) -> Self {
        let described = descriptions.iter().find(|one| one["name"] == T::NAME);
        Self {
            name: T::NAME,
            effect: T::EFFECT,
            description: described.cloned().unwrap_or_default(),
            #[cfg(all(test, feature = "openapi"))]
            describe: descriptions::describe::<T>,
            run: run::<T>,
        }
    }

    fn is_for(&self, assistant: &Assistant) -> bool {
        assistant.may_write || self.effect == Effect::Reads
    }
}

fn run<T: Tool>(assistant: &Assistant, arguments: Value) -> BoxFuture<'_, Result<Value, Error>> {
    Box::pin(async move {
        if T::EFFECT != Effect::Reads {
            assistant.replicas().router.writes.admit(assistant.user)?;
        }
        let tool: T = serde_path_to_error::deserialize(arguments)
            .map_err(|error| Error::bad_request(error.to_string()))?;
        Ok(json!(tool.run(assistant).await?))
    })
}

/// The descriptions of the tools that the scope of the token allows.
pub(super) fn list(assistant: &Assistant) -> Vec<&'static Value> {
    let allowed = TOOLS.iter().filter(|tool| tool.is_for(assistant));
    allowed.map(|tool| &tool.description).collect()
}

/// The result of `tools/call`.
pub(super) async fn call(assistant: &Assistant, params: &Value) -> Result<Value, Fault> {
    let tool = find(assistant, &params["name"])?;
    let arguments = match &params["arguments"] {
        Value::Null => json!({}),
        Value::Object(given) => arguments::as_meant(given, &tool.description["inputSchema"]),
        _ => return Err(Fault::invalid_params("arguments: must be an object")),
    };
    let running = (tool.run)(assistant, arguments);
    let answer = timeout_at(assistant.arrived + CALL_TIMEOUT, running).await;
    let late = |_| Err(Error::internal("the server did not respond in time"));
    let content = |text: String| json!([{"type": "text", "text": text}]);
    Ok(match answer.unwrap_or_else(late) {
        // Clients give the model one of the two forms.
        Ok(answer) => json!({"content": content(answer.to_string()), "structuredContent": answer}),
        Err(error) => {
            let text = explain(&error, tool.effect, &params["arguments"]["room"]);
            json!({"content": content(text), "isError": true})
        }
    })
}

fn find(assistant: &Assistant, name: &Value) -> Result<&'static Entry, Fault> {
    match TOOLS.iter().find(|tool| name == tool.name) {
        Some(tool) if tool.is_for(assistant) => Ok(tool),
        Some(_) => Err(Fault::invalid_params(format!(
            "name: {name} needs an access token with the write scope, but this token is read-only"
        ))),
        None => {
            let allowed = TOOLS.iter().filter(|tool| tool.is_for(assistant));
            let names: Vec<_> = allowed.map(|tool| tool.name).collect();
            Err(Fault::invalid_params(format!(
                "name: {name} is not a tool; the tools are {}",
                names.join(", ")
            )))
        }
    }
}

/// Adds the remedy to an error of the chat. `room` is the argument of that name.
fn explain(error: &Error, effect: Effect, room: &Value) -> String {
    let message = &error.message;
    match error.code {
        ErrorCode::NotFound if error.is(Reason::ROOM_NOT_FOUND) => {
            format!(
                "room: {room} is not a room that the user can see; call `rooms` to \
                list the visible rooms"
            )
        }
        ErrorCode::NotMember => {
            format!("room: the user is not in {room} and must join it in the web app first")
        }
        ErrorCode::RoomArchived => {
            format!("room: {room} is archived and stays read-only until someone restores it")
        }
        ErrorCode::RateLimited => {
            let seconds = error.retry_ms.unwrap_or_default().div_ceil(1000).max(1);
            format!("{message}; nothing was changed, so call again in {seconds} s")
        }
        _ if error.is_temporary() && effect == Effect::Adds => format!(
            "{message}; the message may still arrive, so look for it before you send it again"
        ),
        _ if error.is_temporary() => format!("{message}; call again in a few seconds"),
        _ => message.to_string(),
    }
}
