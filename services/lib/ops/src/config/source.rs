//! Reads settings from the command line, the environment and a file.

use std::ffi::OsString;
use std::path::{Path, PathBuf};

use clap::{Arg, ArgAction, Command};
use figment::providers::{Format, Toml};
use figment::value::{Dict, Tag, Value};

use super::{ConfigErrors, Settings, render};

/// A value before validation.
pub(super) struct RawSetting {
    pub(super) key: String,
    pub(super) text: RawValue,
    /// As shown in errors: `--listen`, `CHATTERBOX_X_LISTEN`, `/etc/x.toml`.
    pub(super) source: String,
}

/// A file knows the types of its values; the environment and the command line do not.
pub(super) enum RawValue {
    Typed(Value),
    Untyped(String),
}

impl RawValue {
    /// Approximately as the operator wrote it.
    pub(super) fn shown(&self) -> String {
        match self {
            Self::Typed(value) => render::literal(value).unwrap_or_default(),
            Self::Untyped(text) => format!("`{text}`"),
        }
    }
}

pub(super) struct Arguments {
    pub(super) config: Option<PathBuf>,
    pub(super) print: bool,
    pub(super) given: Vec<RawSetting>,
}

pub(super) struct Environment {
    pub(super) config: Option<PathBuf>,
    pub(super) given: Vec<RawSetting>,
}

const CONFIG: &str = "config";
const PRINT: &str = "print-config";

pub(super) fn arguments<T: Settings>(
    args: impl IntoIterator<Item = OsString>,
    defaults: &Dict,
) -> Result<Arguments, clap::Error> {
    let matches = command::<T>(defaults).try_get_matches_from(args)?;
    let mut given = Vec::new();
    for (key, _) in T::FIELDS {
        if let Some(text) = matches.get_one::<String>(key) {
            given.push(RawSetting {
                key: (*key).to_owned(),
                text: RawValue::Untyped(text.clone()),
                source: format!("--{}", flag(key)),
            });
        }
    }
    Ok(Arguments {
        config: matches.get_one::<PathBuf>(CONFIG).cloned(),
        print: matches.get_flag(PRINT),
        given,
    })
}

fn command<T: Settings>(defaults: &Dict) -> Command {
    let mut command = Command::new(T::PROGRAM)
        .about(T::ABOUT)
        .version(crate::version::VERSION)
        .long_version(crate::version::with_commit())
        .after_help(format!(
            "Precedence: defaults, then the file, then the environment, then the command line.\n\
             RUST_LOG filters the log, CHATTERBOX_LOG_FORMAT is `text` or `json`, and\n\
             OTEL_EXPORTER_OTLP_ENDPOINT enables traces. {}CONFIG is the same as --config.",
            T::PREFIX
        ))
        .arg(
            Arg::new(CONFIG)
                .long(CONFIG)
                .value_name("FILE")
                .value_parser(clap::value_parser!(PathBuf))
                .help("TOML file with the settings below."),
        )
        .arg(
            Arg::new(PRINT)
                .long(PRINT)
                .action(ArgAction::SetTrue)
                .help("Print the effective configuration as TOML and exit."),
        );
    for (key, doc) in T::FIELDS {
        let default = match defaults.get(*key).and_then(render::literal) {
            Some(_) if T::SECRETS.contains(key) => String::new(),
            Some(value) => format!(" [default: {value}]"),
            None => String::new(),
        };
        let mut arg = Arg::new(*key)
            .long(flag(key))
            .value_name("VALUE")
            .allow_hyphen_values(true)
            .help(format!("{doc}{default} [env: {}]", variable::<T>(key)));
        if matches!(defaults.get(*key), Some(Value::Bool(..))) {
            // `--flag` alone means true; `--flag=false` overrides a `true` from the file.
            arg = arg
                .num_args(0..=1)
                .require_equals(true)
                .default_missing_value("true");
        }
        command = command.arg(arg);
    }
    command
}

/// clap's error on one line, without its usage hints.
pub(super) fn sentence(error: &clap::Error) -> String {
    let text = error.render().to_string();
    let words: Vec<&str> = text
        .lines()
        .map(str::trim)
        .take_while(|line| !line.starts_with("Usage:") && !line.starts_with("For more"))
        .filter(|line| !line.is_empty())
        .collect();
    words.join("; ").trim_start_matches("error: ").to_owned()
}

/// Reads every variable with the prefix. An empty one counts as unset, because compose files pass
/// optional settings as `X: ${X:-}`.
pub(super) fn environment<T: Settings>(
    env: impl IntoIterator<Item = (OsString, OsString)>,
    errors: &mut ConfigErrors,
) -> Environment {
    let mut found = Environment {
        config: None,
        given: Vec::new(),
    };
    for (name, value) in env {
        let Some(name) = name.to_str() else {
            continue;
        };
        let global = name.strip_prefix("CHATTERBOX_");
        let global = global.filter(|key| T::GLOBAL.iter().any(|one| one.eq_ignore_ascii_case(key)));
        let Some(key) = name.strip_prefix(T::PREFIX).or(global) else {
            continue;
        };
        let Some(value) = value.to_str() else {
            // Ignoring it would start a replica on the default directory, which is another disk.
            let shown = value.to_string_lossy();
            errors.add(
                name,
                format!("`{shown}` is not valid UTF-8: rename the file or directory"),
            );
            continue;
        };
        let value = unquoted(value);
        if value.is_empty() || is_service_link(key, value) {
            continue;
        }
        if key.eq_ignore_ascii_case(CONFIG) {
            found.config = Some(PathBuf::from(value));
            continue;
        }
        found.given.push(RawSetting {
            key: key.to_ascii_lowercase(),
            text: RawValue::Untyped(value.to_owned()),
            source: name.to_owned(),
        });
    }
    // The order of environment variables is undefined, but that of errors should be stable. A
    // service's own variable comes after the global one, and so overrides it.
    let order = |one: &RawSetting| (one.key.clone(), one.source.len());
    found.given.sort_by_key(order);
    found
}

/// One setting of a service, from its variable, else from its configuration file. For programs that start services.
/// `prefix` is that of its variables, and `environment` gives the value of a variable.
#[must_use]
pub fn look_up(
    prefix: &str,
    key: &str,
    environment: impl Fn(&str) -> Option<String>,
) -> Option<String> {
    let variable = |key: &str| {
        let value = environment(&format!("{prefix}{}", key.to_ascii_uppercase()))?;
        Some(unquoted(&value).to_owned()).filter(|value| !value.is_empty())
    };
    variable(key).or_else(|| {
        // The service itself reports a file that it cannot read.
        let text = std::fs::read_to_string(variable(CONFIG)?).ok()?;
        let value = Toml::from_str::<Dict>(&text).ok()?.remove(key)?;
        value.into_string().filter(|value| !value.is_empty())
    })
}

/// Files for `docker run --env-file` are not read by a shell: quotes and the carriage return of a
/// Windows line end up in the value, and a data directory with such a name would be a new, empty one.
fn unquoted(value: &str) -> &str {
    let value = value.trim_end_matches('\r');
    let quoted = |quote: char| value.strip_prefix(quote)?.strip_suffix(quote);
    let inner = quoted('"').or_else(|| quoted('\''));
    inner
        // `"a","b"` is a list.
        .filter(|inner| !inner.contains(['"', '\'']))
        .unwrap_or(value)
}

/// Kubernetes sets variables in every pod for each Service of its namespace: a Service named
/// `chatterbox-replica` results in `CHATTERBOX_REPLICA_PORT=tcp://…`. These are not settings.
fn is_service_link(key: &str, value: &str) -> bool {
    let port = key == "PORT" || key.starts_with("PORT_");
    key == "SERVICE_HOST"
        || key == "SERVICE_PORT"
        || key.starts_with("SERVICE_PORT_")
        || (port && (value.starts_with("tcp://") || value.starts_with("udp://")))
        || (key.starts_with("PORT_") && (key.contains("_TCP_") || key.contains("_UDP_")))
}

pub(super) fn file(path: &Path, errors: &mut ConfigErrors) -> Vec<RawSetting> {
    let source = path.display().to_string();
    let text = match std::fs::read_to_string(path) {
        Ok(text) => text,
        Err(error) => {
            errors.add(
                source,
                format!("cannot read the configuration file: {error}"),
            );
            return Vec::new();
        }
    };
    match Toml::from_str::<Dict>(&text) {
        Ok(dict) => dict
            .into_iter()
            .map(|(key, value)| RawSetting {
                key,
                text: RawValue::Typed(value),
                source: source.clone(),
            })
            .collect(),
        Err(error) => {
            errors.add(
                source,
                format!("not valid TOML: {}", error.to_string().trim()),
            );
            Vec::new()
        }
    }
}

/// The possible meanings of a text: a string, a literal such as a number, a list of either, a switch.
///
/// systemd and `docker run --env-file` leave a comment at the end of a line in the value. Only a string
/// that is no URL keeps it, and its spaces: `/srv/chat #2` may be the directory with the data.
pub(super) fn interpretations(text: &str) -> Vec<Value> {
    let comment = [" #", "\t#"]
        .iter()
        .filter_map(|sign| text.find(sign))
        .min();
    let bare = unquoted(text[..comment.unwrap_or(text.len())].trim());
    let is_url = bare.contains("://") || bare.starts_with("mailto:");
    let literal = |text: &str| text.parse::<Value>().unwrap_or_else(|_| Value::from(text));
    let items = || {
        bare.split(',')
            .map(str::trim)
            .filter(|item| !item.is_empty())
    };
    let words = items().map(Value::from).collect();
    let literals = items().map(literal).collect();
    let mut meanings = vec![
        Value::from(if is_url { bare } else { text }),
        literal(bare),
        Value::Array(Tag::Default, words),
        Value::Array(Tag::Default, literals),
    ];
    match bare.to_ascii_lowercase().as_str() {
        "true" | "yes" | "on" | "1" => meanings.push(Value::from(true)),
        "false" | "no" | "off" | "0" => meanings.push(Value::from(false)),
        _ => {}
    }
    meanings
}

fn flag(key: &str) -> String {
    key.replace('_', "-")
}

fn variable<T: Settings>(key: &str) -> String {
    format!("{}{}", T::PREFIX, key.to_ascii_uppercase())
}
