//! Importing a Slack app manifest: docs/integrate/slack-manifest.md.

use serde::{Deserialize, Serialize};

use crate::{BotPermission, BotSecrets, BotUrls, CommandEntry, ShortcutEntry};

/// Request body for `PUT /api/v1/bots/{id}/manifest` and `POST /api/v1/bot-manifests/preview`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ImportManifest {
    /// The text of the manifest, in JSON or YAML.
    pub manifest: String,
    /// Where the bot runs. It replaces the scheme, host and port of the manifest's URLs. Without
    /// it, no URL is imported.
    #[serde(default)]
    pub base_url: String,
    /// Returns the report, and changes nothing.
    #[serde(default)]
    pub dry_run: bool,
}

/// The bot's settings after the import, and what the import skips.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct ManifestReport {
    /// False for a dry run or a preview.
    pub applied: bool,
    /// The bot's name in the manifest. An import does not rename a bot.
    pub name: String,
    pub commands: Vec<CommandEntry>,
    pub shortcuts: Vec<ShortcutEntry>,
    pub home: bool,
    /// The events that the bot receives. If there are none, the import turns off all event types.
    pub subscriptions: Vec<String>,
    pub permissions: Vec<BotPermission>,
    pub urls: BotUrls,
    /// Present if the import has saved URLs.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub secrets: Option<BotSecrets>,
    pub skipped: Vec<SkippedItem>,
}

/// A part of a manifest that is not imported.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
pub struct SkippedItem {
    pub reason: SkipReason,
    /// The URL, event, scope, command or shortcut, or the path of the manifest's field.
    pub name: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum SkipReason {
    /// The request has no `base_url`.
    NeedsBaseUrl,
    TooManyRedirects,
    BuiltInCommand,
    /// Another bot or integration has the command.
    CommandTaken,
    /// The name is invalid or repeated.
    InvalidCommand,
    TooManyCommands,
    /// The command is imported, with the first 100 characters of its description.
    LongDescription,
    /// The name, type or callback ID is invalid, or the callback ID is repeated.
    InvalidShortcut,
    TooManyShortcuts,
    /// An unsupported or unknown field.
    UnsupportedFeature,
    UnsupportedEvent,
    UnsupportedScope,
    /// A bot receives no events on behalf of users.
    UserEvent,
    /// A bot gets no user tokens.
    UserScope,
}
