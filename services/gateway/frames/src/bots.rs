//! Bots, as admins manage them: docs/protocol.md, section 1.6.

use proto::v1;
use serde::{Deserialize, Serialize};

use crate::ids::UserId;
use crate::{BotUrls, CommandEntry, ShortcutEntry, is_zero};

#[cfg(feature = "openapi")]
use crate::limits;

/// An active bot with an access token.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct BotEntry {
    pub id: UserId,
    pub name: String,
    /// The admin who holds the bot's token.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub admin: Option<UserId>,
    /// The bot does not work, because that admin, or the one who set its URLs or installed it, is no longer an
    /// active admin. `POST /bots/{id}/token` adopts it.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub suspended: bool,
    pub created_ms: u64,
    /// See the same field in `SessionEntry`.
    #[serde(skip_serializing_if = "is_zero", default)]
    pub used_ms: u64,
    /// When the bot last opened a Socket Mode connection.
    #[serde(skip_serializing_if = "is_zero", default)]
    pub socket_opened_ms: u64,
    /// See the same field in `ConfigureBot`.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub commands: Vec<CommandEntry>,
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub without_events: Vec<BotEventKind>,
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub permissions: Vec<BotPermission>,
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub home: bool,
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub shortcuts: Vec<ShortcutEntry>,
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub subscriptions: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub urls: Option<BotUrls>,
    /// The last 20 unsupported Slack API methods that the bot called.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub unknown_methods: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub troubles: Vec<BotTrouble>,
}

/// Request body for `PUT /api/v1/bots/{id}`. Replaces the commands and events that the bot receives.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ConfigureBot {
    /// The bot's slash commands. The leading slash is optional.
    #[serde(default)]
    #[cfg_attr(feature = "openapi", schemars(length(max = limits::BOT_COMMANDS_MAX)))]
    pub commands: Vec<CommandEntry>,
    /// The event types that the bot does not receive.
    #[serde(default)]
    pub without_events: Vec<BotEventKind>,
    /// Whether the bot has a Home tab. Unchanged if omitted.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub home: Option<bool>,
    /// The bot's shortcuts, at most 10. Unchanged if omitted.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub shortcuts: Option<Vec<ShortcutEntry>>,
    /// Slack's names of the only events that the bot receives, such as `app_mention` or `message.im`.
    /// `without_events` still applies. Empty: all events. Unchanged if omitted.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub subscriptions: Option<Vec<String>>,
    /// Clears the bot's `unknown_methods` and `troubles`.
    #[serde(default)]
    pub clear_reports: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum BotEventKind {
    /// `message` events, including edits and deletions.
    Message,
    /// `app_mention`.
    Mention,
    /// `reaction_added` and `reaction_removed`.
    Reaction,
    /// `member_joined_channel` and `member_left_channel`, and events about new users and changed rooms.
    Member,
}

impl BotEventKind {
    pub const fn to_wire(self) -> v1::BotEventKind {
        match self {
            Self::Message => v1::BotEventKind::Message,
            Self::Mention => v1::BotEventKind::Mention,
            Self::Reaction => v1::BotEventKind::Reaction,
            Self::Member => v1::BotEventKind::Member,
        }
    }

    pub const fn from_wire(kind: v1::BotEventKind) -> Option<Self> {
        match kind {
            v1::BotEventKind::Unspecified => None,
            v1::BotEventKind::Message => Some(Self::Message),
            v1::BotEventKind::Mention => Some(Self::Mention),
            v1::BotEventKind::Reaction => Some(Self::Reaction),
            v1::BotEventKind::Member => Some(Self::Member),
        }
    }
}

/// Request body for `PUT /api/v1/bots/{id}/permissions`. Replaces the bot's permissions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct SetBotPermissions {
    pub permissions: Vec<BotPermission>,
}

/// What a bot may do beyond the rights of a guest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum BotPermission {
    /// List and join public rooms.
    PublicRooms,
    /// See all users and groups, and send direct messages to anyone.
    People,
    /// Read the email addresses of the users that it can see.
    EmailAddresses,
    /// Create rooms, add members and set topics. Rename and archive the rooms that it created, and
    /// remove their members.
    ManageRooms,
    /// Notify people with `@room`, `@here` and mentions of user groups.
    NotifyEveryone,
}

impl BotPermission {
    pub const fn to_wire(self) -> v1::BotPermission {
        match self {
            Self::PublicRooms => v1::BotPermission::PublicRooms,
            Self::People => v1::BotPermission::People,
            Self::EmailAddresses => v1::BotPermission::EmailAddresses,
            Self::ManageRooms => v1::BotPermission::ManageRooms,
            Self::NotifyEveryone => v1::BotPermission::NotifyEveryone,
        }
    }

    pub const fn from_wire(permission: v1::BotPermission) -> Option<Self> {
        match permission {
            v1::BotPermission::Unspecified => None,
            v1::BotPermission::PublicRooms => Some(Self::PublicRooms),
            v1::BotPermission::People => Some(Self::People),
            v1::BotPermission::EmailAddresses => Some(Self::EmailAddresses),
            v1::BotPermission::ManageRooms => Some(Self::ManageRooms),
            v1::BotPermission::NotifyEveryone => Some(Self::NotifyEveryone),
        }
    }
}

/// A problem detected with a bot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct BotTrouble {
    pub kind: BotTroubleKind,
    /// When the problem last occurred, to within ten minutes.
    pub at_ms: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum BotTroubleKind {
    /// The bot exceeded its write rate limit, and calls were rejected.
    Floods,
    /// The bot left 100 consecutive events unacknowledged, or stopped reading its socket.
    Unacknowledged,
    /// The bot posted 50 consecutive messages in a room. It does not receive its own messages until
    /// that streak ends.
    AnswersItself,
    /// The bot was offline for more than 7 days and missed the older events.
    MissedEvents,
    /// A call was rejected because the bot used a name that matches several rooms or users.
    AmbiguousName,
    /// The bot's events URL did not respond to the URL verification. Its events wait.
    Unreachable,
    /// The bot returned an error or timed out four times for one event, which was dropped.
    RejectsEvents,
}

impl BotTrouble {
    pub fn from_wire(trouble: &v1::BotTrouble) -> Option<Self> {
        use v1::bot_trouble::Kind;
        let kind = match trouble.kind() {
            Kind::Unspecified => return None,
            Kind::Floods => BotTroubleKind::Floods,
            Kind::Unacknowledged => BotTroubleKind::Unacknowledged,
            Kind::AnswersItself => BotTroubleKind::AnswersItself,
            Kind::MissedEvents => BotTroubleKind::MissedEvents,
            Kind::AmbiguousName => BotTroubleKind::AmbiguousName,
            Kind::Unreachable => BotTroubleKind::Unreachable,
            Kind::RejectsEvents => BotTroubleKind::RejectsEvents,
        };
        let at_ms = trouble.at_ms;
        Some(Self { kind, at_ms })
    }
}
