//! Works out a bot's settings from a manifest, and what an import must skip. It does no I/O.

use proto::limits::{
    BOT_COMMANDS_MAX, BOT_REDIRECTS_MAX, BOT_SHORTCUTS_MAX, HOOK_DESCRIPTION_CHARS_MAX,
    SHORTCUT_NAME_CHARS_MAX, SLASH_COMMAND_BYTES_MAX, VIEW_ID_CHARS_MAX,
};
use reqwest::Url;

use super::document::{Command, Manifest, Shortcut};
use crate::scopes;
use frames::{
    BotPermission, BotUrls, CommandEntry, ManifestReport, ShortcutEntry, ShortcutKind, SkipReason,
    SkippedItem,
};
use gateway_shared::command_names;

/// Where Bolt listens. Many manifests omit their URLs, because Slack contacts them on import.
const DEFAULT_PATH: &str = "/slack/events";

/// The events that a bot can receive: docs/integrate/slack-bots.md#events.
const EVENTS: [&str; 19] = [
    "app_home_opened",
    "app_mention",
    "channel_archive",
    "channel_created",
    "channel_rename",
    "channel_unarchive",
    "group_archive",
    "group_rename",
    "group_unarchive",
    "member_joined_channel",
    "member_left_channel",
    "message",
    "message.channels",
    "message.groups",
    "message.im",
    "message.mpim",
    "reaction_added",
    "reaction_removed",
    "team_join",
];

/// What an import depends on besides the manifest.
#[derive(Debug, Default)]
pub(super) struct Current {
    /// The commands of other bots and integrations.
    pub(super) taken_commands: Vec<String>,
    pub(super) urls: BotUrls,
    pub(super) notifies_everyone: bool,
}

struct Planner<'a> {
    manifest: &'a Manifest,
    current: &'a Current,
    report: ManifestReport,
    /// The name and the manifest's URL of each imported command.
    command_urls: Vec<(String, &'a str)>,
}

/// `base_url` has no slash at its end.
pub(super) fn plan(
    manifest: &Manifest,
    base_url: Option<&str>,
    current: &Current,
) -> ManifestReport {
    let report = ManifestReport {
        name: manifest.name().to_owned(),
        home: manifest.features.app_home.home_tab_enabled,
        ..ManifestReport::default()
    };
    let mut planner = Planner {
        manifest,
        current,
        report,
        command_urls: Vec::new(),
    };
    for command in &manifest.features.slash_commands {
        planner.add_command(command);
    }
    for shortcut in &manifest.features.shortcuts {
        planner.add_shortcut(shortcut);
    }
    planner.add_events();
    planner.add_scopes();
    planner.add_urls(base_url);
    for path in manifest.unsupported_fields() {
        planner.skip(SkipReason::UnsupportedFeature, &path);
    }
    planner.report.skipped.sort_by_key(|item| item.reason);
    planner.report
}

impl<'a> Planner<'a> {
    fn skip(&mut self, reason: SkipReason, name: &str) {
        let name = name.to_owned();
        let item = SkippedItem { reason, name };
        if !self.report.skipped.contains(&item) {
            self.report.skipped.push(item);
        }
    }

    fn add_command(&mut self, command: &'a Command) {
        let name = command_names::normalised(&command.name);
        let shown = format!("/{name}");
        let is_letter = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_');
        let is_valid =
            (1..=SLASH_COMMAND_BYTES_MAX).contains(&name.len()) && name.chars().all(is_letter);
        let earlier = &self.report.commands;
        if !is_valid || earlier.iter().any(|other| other.name == name) {
            return self.skip(SkipReason::InvalidCommand, &shown);
        } else if command_names::is_built_in(&name) {
            return self.skip(SkipReason::BuiltInCommand, &shown);
        } else if self.current.taken_commands.contains(&name) {
            return self.skip(SkipReason::CommandTaken, &shown);
        } else if earlier.len() == BOT_COMMANDS_MAX {
            return self.skip(SkipReason::TooManyCommands, &shown);
        }
        let mut description = one_line(&command.description);
        if let Some((end, _)) = description.char_indices().nth(HOOK_DESCRIPTION_CHARS_MAX) {
            description.truncate(end);
            self.skip(SkipReason::LongDescription, &shown);
        }
        self.command_urls.push((name.clone(), command.url.trim()));
        self.report.commands.push(CommandEntry {
            name,
            description,
            should_escape: command.should_escape,
        });
    }

    fn add_shortcut(&mut self, shortcut: &Shortcut) {
        let (name, id) = (one_line(&shortcut.name), shortcut.callback_id.trim());
        let shown = if name.is_empty() { id } else { &name };
        let kind = match shortcut.kind.as_str() {
            "global" => ShortcutKind::Global,
            "message" => ShortcutKind::Message,
            _ => return self.skip(SkipReason::InvalidShortcut, shown),
        };
        let earlier = &self.report.shortcuts;
        let is_valid = (1..=SHORTCUT_NAME_CHARS_MAX).contains(&name.chars().count())
            && (1..=VIEW_ID_CHARS_MAX).contains(&id.chars().count())
            && !id.contains(char::is_control);
        if !is_valid || earlier.iter().any(|other| other.callback_id == id) {
            return self.skip(SkipReason::InvalidShortcut, shown);
        } else if earlier.len() == BOT_SHORTCUTS_MAX {
            return self.skip(SkipReason::TooManyShortcuts, shown);
        }
        self.report.shortcuts.push(ShortcutEntry {
            name,
            callback_id: id.to_owned(),
            kind,
        });
    }

    fn add_events(&mut self) {
        let events = &self.manifest.settings.event_subscriptions;
        for name in &events.of_bot {
            match EVENTS.contains(&name.as_str()) {
                true => self.report.subscriptions.push(name.clone()),
                false => self.skip(SkipReason::UnsupportedEvent, name),
            }
        }
        self.report.subscriptions.sort_unstable();
        self.report.subscriptions.dedup();
        for name in &events.of_users {
            self.skip(SkipReason::UserEvent, name);
        }
    }

    fn add_scopes(&mut self) {
        let all = &self.manifest.oauth_config.scopes;
        let requested = scopes::requested(all.bot.iter().map(String::as_str));
        self.report.permissions = requested.permissions;
        // No scope expresses this permission, so a manifest cannot withdraw it.
        if self.current.notifies_everyone {
            self.report.permissions.push(BotPermission::NotifyEveryone);
        }
        for name in &requested.unsupported {
            self.skip(SkipReason::UnsupportedScope, name);
        }
        for name in &all.user {
            self.skip(SkipReason::UserScope, name);
        }
    }

    /// A manifest's hosts are placeholders or belong to its author, who must not receive the team's
    /// messages. So only the paths are imported, and only onto a base URL from the admin.
    fn add_urls(&mut self, base_url: Option<&str>) {
        let manifest = self.manifest;
        let mut written = Vec::new();
        let mut rebase = |url: &str| {
            written.push(url.trim().to_owned());
            format!("{}{}", base_url.unwrap_or_default(), path_of(url.trim()))
        };
        let mut urls = match manifest.settings.socket_mode_enabled {
            true => BotUrls::default(),
            false => self.request_urls(&mut rebase),
        };
        for url in &manifest.oauth_config.redirect_urls {
            let url = rebase(url);
            if !urls.redirects.contains(&url) {
                urls.redirects.push(url);
            }
        }
        if urls.redirects.len() > BOT_REDIRECTS_MAX && base_url.is_some() {
            for url in urls.redirects.split_off(BOT_REDIRECTS_MAX) {
                self.skip(SkipReason::TooManyRedirects, &url);
            }
        }
        let current = &self.current.urls;
        if base_url.is_none() {
            urls = match manifest.settings.socket_mode_enabled {
                true => BotUrls {
                    redirects: current.redirects.clone(),
                    ..BotUrls::default()
                },
                false => current.clone(),
            };
            for url in &written {
                self.skip(SkipReason::NeedsBaseUrl, url);
            }
        }
        if urls != BotUrls::default() {
            urls.server.clone_from(&current.server);
        }
        self.report.urls = urls;
    }

    fn request_urls(&self, rebase: &mut impl FnMut(&str) -> String) -> BotUrls {
        let settings = &self.manifest.settings;
        let (events, interactivity) = (&settings.event_subscriptions, &settings.interactivity);
        let mut or_default = |url: &str| rebase(if url.is_empty() { DEFAULT_PATH } else { url });
        let mut urls = BotUrls::default();
        if !self.report.subscriptions.is_empty() {
            urls.events = or_default(&events.request_url);
        }
        let has_url = !interactivity.request_url.is_empty();
        if interactivity.is_enabled.unwrap_or(has_url) {
            urls.interactions = or_default(&interactivity.request_url);
            if !interactivity.message_menu_options_url.is_empty() {
                urls.options = or_default(&interactivity.message_menu_options_url);
            }
        }
        for (name, url) in &self.command_urls {
            let url = or_default(url);
            if urls.commands.is_empty() {
                urls.commands = url;
            } else if url != urls.commands {
                urls.command_urls.insert(name.clone(), url);
            }
        }
        urls
    }
}

/// The path and query. A placeholder such as `https://<your host>/events` or `${URL}/events` is not
/// a valid URL, so a URL parser cannot find them.
fn path_of(url: &str) -> String {
    let rest = match url.split_once("://") {
        Some((scheme, rest)) if !scheme.contains(['/', '?']) => rest,
        _ => url,
    };
    let path = rest.find(['/', '?']).map_or("", |start| &rest[start..]);
    // Resolves `..` now, so that it cannot lead out of the base URL's path.
    match Url::parse(&format!("http://host{path}")) {
        Ok(url) if path.starts_with('/') => url.as_str().replacen("http://host", "", 1),
        _ => path.to_owned(),
    }
}

/// YAML's block scalars contain line breaks, which the state machine rejects.
fn one_line(text: &str) -> String {
    let words = text.split(|c: char| c.is_control() || c == ' ');
    let words: Vec<_> = words.filter(|word| !word.is_empty()).collect();
    words.join(" ")
}
