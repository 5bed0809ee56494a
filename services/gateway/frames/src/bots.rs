//! Bots, as admins manage them: docs/protocol.md, section 1.6.

use proto::v1;
use serde::{Deserialize, Serialize};

use crate::ids::UserId;
use crate::{CommandEntry, is_zero, limits};

/// An active bot with an access token.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct BotEntry {
    pub id: UserId,
    pub name: String,
    pub created_ms: u64,
    /// As in `SessionEntry`.
    #[serde(skip_serializing_if = "is_zero", default)]
    pub used_ms: u64,
    /// When it last opened a socket of Slack's Socket Mode.
    #[serde(skip_serializing_if = "is_zero", default)]
    pub socket_opened_ms: u64,
    /// As in `ConfigureBot`.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub commands: Vec<CommandEntry>,
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub without_events: Vec<BotEventKind>,
    /// The methods of Slack's API that it has called and that do not exist here: the last 20.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub unknown_methods: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub troubles: Vec<BotTrouble>,
}

/// `PUT /api/v1/bots/{id}`: replaces what a bot gets through Socket Mode.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct ConfigureBot {
    /// Its slash commands. A name may begin with a slash.
    #[serde(default)]
    #[schemars(length(max = limits::BOT_COMMANDS_MAX))]
    pub commands: Vec<CommandEntry>,
    /// The kinds of events that it does not get.
    #[serde(default)]
    pub without_events: Vec<BotEventKind>,
    /// Forgets its `unknown_methods` and `troubles`.
    #[serde(default)]
    pub clear_reports: bool,
}

#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, schemars::JsonSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum BotEventKind {
    /// `message`, also for edits and deletions.
    Message,
    /// `app_mention`.
    Mention,
    /// `reaction_added` and `reaction_removed`.
    Reaction,
    /// `member_joined_channel` and `member_left_channel`.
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

/// Something that went wrong with a bot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
pub struct BotTrouble {
    pub kind: BotTroubleKind,
    /// When it was last seen, to within ten minutes.
    pub at_ms: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum BotTroubleKind {
    /// It writes faster than its limit allows, and calls were refused.
    Floods,
    /// It has acknowledged none of 100 events in a row, or has stopped reading its socket.
    Unacknowledged,
    /// It has posted 50 messages in a row into a room, and does not get its own ones back until that ends.
    AnswersItself,
    /// It was away for more than 7 days, and has missed the older events.
    MissedEvents,
    /// It used a name that matches several rooms or people, and the call was rejected.
    AmbiguousName,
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
        };
        let at_ms = trouble.at_ms;
        Some(Self { kind, at_ms })
    }
}
