//! Parses a manifest in JSON or YAML. The fields follow Slack's schema, `slackapi/manifest-schema`.

use serde::Deserialize;
use serde_json::{Map, Value};

use crate::limits::{MANIFEST_DEPTH_MAX, MANIFEST_NODES_MAX, MANIFEST_TEXT_BYTES_MAX};
use gateway_core::errors::Error;

/// The fields that an import does not use.
type Other = Map<String, Value>;

/// Unused fields that do not affect how a bot works, so a report does not name them.
const HARMLESS: [&str; 10] = [
    "$schema",
    "_metadata",
    "app_directory",
    "features.app_home.messages_tab_enabled",
    "features.app_home.messages_tab_read_only_enabled",
    "features.shortcuts.description",
    "oauth_config.scopes.bot_optional",
    "oauth_config.scopes.user_optional",
    "settings.hermes_app_type",
    "settings.org_deploy_enabled",
];

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct Manifest {
    display_information: DisplayInformation,
    pub(super) features: Features,
    pub(super) oauth_config: Oauth,
    pub(super) settings: Settings,
    #[serde(flatten)]
    other: Other,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct DisplayInformation {
    name: String,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct Features {
    bot_user: BotUser,
    pub(super) app_home: AppHome,
    pub(super) slash_commands: Vec<Command>,
    pub(super) shortcuts: Vec<Shortcut>,
    #[serde(flatten)]
    other: Other,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct BotUser {
    display_name: String,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct AppHome {
    pub(super) home_tab_enabled: bool,
    #[serde(flatten)]
    other: Other,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct Command {
    #[serde(rename = "command")]
    pub(super) name: String,
    pub(super) description: String,
    pub(super) should_escape: bool,
    pub(super) url: String,
    #[serde(flatten)]
    other: Other,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct Shortcut {
    pub(super) name: String,
    pub(super) callback_id: String,
    #[serde(rename = "type")]
    pub(super) kind: String,
    #[serde(flatten)]
    other: Other,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct Oauth {
    pub(super) redirect_urls: Vec<String>,
    pub(super) scopes: Scopes,
    #[serde(flatten)]
    other: Other,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct Scopes {
    pub(super) bot: Vec<String>,
    pub(super) user: Vec<String>,
    #[serde(flatten)]
    other: Other,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct Settings {
    pub(super) socket_mode_enabled: bool,
    pub(super) event_subscriptions: Events,
    pub(super) interactivity: Interactivity,
    #[serde(flatten)]
    other: Other,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct Events {
    pub(super) request_url: String,
    #[serde(rename = "bot_events")]
    pub(super) of_bot: Vec<String>,
    #[serde(rename = "user_events")]
    pub(super) of_users: Vec<String>,
    #[serde(flatten)]
    other: Other,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(super) struct Interactivity {
    pub(super) is_enabled: Option<bool>,
    pub(super) request_url: String,
    pub(super) message_menu_options_url: String,
    #[serde(flatten)]
    other: Other,
}

impl Manifest {
    pub(super) fn parse(text: &str) -> Result<Self, Error> {
        let invalid = |reason: String| Error::bad_request(format!("manifest: {reason}"));
        let mut value = to_value(text).map_err(invalid)?;
        remove_nulls(&mut value);
        // `manifest.json` is also the file name of web app and browser extension manifests. Importing
        // one would remove all of the bot's settings.
        if value.get("display_information").is_none() {
            let reason = "this is not a Slack app manifest, because it has no display_information";
            return Err(invalid(reason.to_owned()));
        }
        serde_path_to_error::deserialize(value).map_err(|error| invalid(error.to_string()))
    }

    pub(super) fn name(&self) -> &str {
        match self.features.bot_user.display_name.trim() {
            "" => self.display_information.name.trim(),
            name => name,
        }
    }

    /// The paths of the fields that turn something on, but that an import does not use.
    pub(super) fn unsupported_fields(&self) -> Vec<String> {
        let (features, oauth, settings) = (&self.features, &self.oauth_config, &self.settings);
        let mut parts = vec![
            ("", &self.other),
            ("features.", &features.other),
            ("features.app_home.", &features.app_home.other),
            ("oauth_config.", &oauth.other),
            ("oauth_config.scopes.", &oauth.scopes.other),
            ("settings.", &settings.other),
            (
                "settings.event_subscriptions.",
                &settings.event_subscriptions.other,
            ),
            ("settings.interactivity.", &settings.interactivity.other),
        ];
        for command in &features.slash_commands {
            parts.push(("features.slash_commands.", &command.other));
        }
        for shortcut in &features.shortcuts {
            parts.push(("features.shortcuts.", &shortcut.other));
        }
        let paths = parts.into_iter().flat_map(|(prefix, other)| {
            let used = other.iter().filter(|(_, value)| is_on(value));
            used.map(move |(name, _)| format!("{prefix}{name}"))
        });
        paths
            .filter(|path| !HARMLESS.contains(&path.as_str()))
            .collect()
    }
}

fn to_value(text: &str) -> Result<Value, String> {
    if text.contains('\0') {
        return Err("the text seems to be UTF-16; save the file as UTF-8".to_owned());
    }
    let text = text.trim_start_matches('\u{feff}');
    if text.trim_start().starts_with('{') {
        return serde_json::from_str(text).map_err(|error| format!("invalid JSON: {error}"));
    }
    let options = serde_saphyr::options! {
        budget: serde_saphyr::budget! {
            max_depth: MANIFEST_DEPTH_MAX,
            max_nodes: MANIFEST_NODES_MAX,
            max_total_scalar_bytes: MANIFEST_TEXT_BYTES_MAX,
        },
        alias_limits: serde_saphyr::alias_limits! {
            max_total_replayed_events: MANIFEST_NODES_MAX,
        },
        // Otherwise a shortcut named `No` would be a boolean.
        strict_booleans: true,
        // A colour such as `1e4000` is not an error.
        non_finite_float_policy: serde_saphyr::NonFiniteFloatPolicy::PassThrough,
        with_snippet: false,
    };
    serde_saphyr::from_str_with_options(text, options)
        .map_err(|error| format!("invalid YAML: {error}"))
}

/// In YAML, a key whose items are all commented out has the value null.
fn remove_nulls(value: &mut Value) {
    match value {
        Value::Object(fields) => {
            fields.retain(|_, field| !field.is_null());
            fields.values_mut().for_each(remove_nulls);
        }
        Value::Array(items) => {
            items.retain(|item| !item.is_null());
            items.iter_mut().for_each(remove_nulls);
        }
        _ => {}
    }
}

fn is_on(value: &Value) -> bool {
    match value {
        Value::Null => false,
        Value::Bool(is_on) => *is_on,
        Value::Number(_) => true,
        Value::String(text) => !text.is_empty(),
        Value::Array(items) => !items.is_empty(),
        Value::Object(fields) => fields
            .values()
            .any(|field| field.is_object() || is_on(field)),
    }
}
