//! Webhooks, as bodies of HTTP requests and answers: docs/protocol.md, section 1.6.

use serde::{Deserialize, Serialize};

use super::ErrorCode;
use crate::ids::{Cid, RoomId, UserId};

#[cfg(feature = "openapi")]
use crate::limits;

/// Request body for `POST /api/v1/hooks`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct CreateHook {
    pub cid: Cid,
    /// The name of the bot that posts the messages.
    #[cfg_attr(feature = "openapi", schemars(length(min = 1, max = limits::PERSON_NAME_CHARS_MAX)))]
    pub name: String,
    /// 32 to 128 random characters that form the end of the webhook URL. The server stores only a
    /// hash.
    #[cfg_attr(feature = "openapi", schemars(regex(pattern = limits::secret_pattern())))]
    pub secret: String,
    pub room: RoomId,
    /// Whether the webhook's messages may notify everyone in the room.
    #[serde(default)]
    pub calls_room: bool,
}

/// Response to `POST /api/v1/hooks`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct HookAnswer {
    pub id: UserId,
}

/// Response to `GET /api/v1/hooks`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct HooksAnswer {
    /// Newest first.
    pub hooks: Vec<HookEntry>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct HookEntry {
    /// The user id of the integration's bot.
    pub id: UserId,
    pub name: String,
    /// Omitted for a private room that the caller is not in.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub room: Option<RoomId>,
    pub room_name: String,
    pub calls_room: bool,
    pub created_by: String,
    pub created_ms: u64,
    /// The integration is suspended because its creator or its bot lost a required permission.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub suspended: bool,
}

/// Request body for `POST /api/v1/outgoing-hooks`. Creates a slash command, or an outgoing webhook
/// for a room.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct CreateOutgoingHook {
    pub cid: Cid,
    /// The name of the bot that posts the responses.
    #[cfg_attr(feature = "openapi", schemars(length(min = 1, max = limits::PERSON_NAME_CHARS_MAX)))]
    pub name: String,
    /// The URL at which the integration receives requests.
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::HOOK_URL_BYTES_MAX)))]
    pub url: String,
    /// The signing secret, 16 to 128 characters. Generate a new secret or reuse the integration's
    /// existing one.
    #[cfg_attr(feature = "openapi", schemars(length(min = *limits::HOOK_SECRET_BYTES.start(), max = *limits::HOOK_SECRET_BYTES.end())))]
    pub secret: String,
    /// The slash command. Send either `command` or `room`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[cfg_attr(feature = "openapi", schemars(length(min = 1, max = limits::SLASH_COMMAND_BYTES_MAX)))]
    pub command: Option<String>,
    /// What the command does.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::HOOK_DESCRIPTION_CHARS_MAX)))]
    pub description: String,
    /// The room whose messages are sent to the webhook.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub room: Option<RoomId>,
    /// Trigger words. A message is sent only if it begins with one of them. If the list is empty,
    /// all messages are sent.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::TRIGGER_WORDS_MAX)))]
    #[cfg_attr(feature = "openapi", schemars(inner(length(min = 1, max = limits::TRIGGER_WORD_CHARS_MAX))))]
    pub words: Vec<String>,
}

/// Response to `GET /api/v1/outgoing-hooks`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct OutgoingHooksAnswer {
    /// Newest first.
    pub hooks: Vec<OutgoingHookEntry>,
}

/// A slash command or an outgoing webhook.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct OutgoingHookEntry {
    /// The user id of the integration's bot.
    pub id: UserId,
    pub name: String,
    pub url: String,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub command: Option<String>,
    pub description: String,
    /// Omitted for a command, and for a private room that the caller is not in.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub room: Option<RoomId>,
    pub room_name: String,
    pub words: Vec<String>,
    pub created_by: String,
    pub created_ms: u64,
    /// The integration is suspended because its creator or its bot lost a required permission.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub suspended: bool,
}

/// Response to `GET /api/v1/commands`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct CommandsAnswer {
    /// Sorted by name.
    pub commands: Vec<CommandEntry>,
}

/// A slash command provided by an integration.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct CommandEntry {
    /// The command name, without the slash.
    pub name: String,
    pub description: String,
    /// Whether a bot receives mentions, rooms and links in the command's text in Slack's markup,
    /// such as `<@U00000007|Ann>`.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub should_escape: bool,
}

/// Request body for `POST /api/v1/rooms/{room}/commands`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct RunCommand {
    /// The command as typed, such as `/deploy web`.
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::MESSAGE_BYTES_MAX)))]
    pub text: String,
    /// The client's tab id. See `ModalQuery`.
    #[serde(default)]
    pub tab: u32,
}

/// Response to `POST /api/v1/rooms/{room}/commands`. Only the caller sees it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct CommandAnswer {
    /// The integration's name.
    pub name: String,
    /// The emoji that the integration uses as its avatar.
    #[serde(skip_serializing_if = "String::is_empty", default)]
    pub emoji: String,
    /// The text to show. Omitted if the response was posted to the room or was empty.
    #[serde(skip_serializing_if = "String::is_empty", default)]
    pub text: String,
    /// Why `text` could not be posted, if it was meant for the whole room.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub not_posted: Option<ErrorCode>,
    /// Why there is no response.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub failure: Option<ProgramFailure>,
    /// The HTTP status with which the integration rejected the command.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub status: Option<u16>,
    /// The response text with its blocks, if a bot responded through Socket Mode.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub ephemeral: Option<crate::Ephemeral>,
}

/// Why a request to an integration failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum ProgramFailure {
    /// The integration did not receive the command.
    Unreachable,
    /// The integration received the command and may still be working on it.
    TimedOut,
    /// The integration returned a non-success status.
    Refused,
    /// The response is too long or is not text.
    Unreadable,
    /// The bot is not in the room.
    NotInRoom,
}
