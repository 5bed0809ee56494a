//! Settings: defaults < TOML file < environment < command line, merged into one serde struct.
//!
//! Input: arguments, environment, a file. Output: [`Loaded`], or all errors at once. Keys are flat:
//! `listen` is `--listen`, `CHATTERBOX_X_LISTEN` and `listen = …`. Tests: config/tests.rs

mod declaration;
mod errors;
mod manual;
mod nearest;
mod open_files;
mod render;
mod source;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::ffi::OsString;

use figment::value::{Dict, Value};
use serde::Serialize;
use serde::de::DeserializeOwned;

pub use declaration::Declared;
pub use errors::{ConfigError, ConfigErrors};
pub use manual::check_manual;
pub use nearest::nearest;
pub use open_files::open_file_limit;
pub use source::look_up;
use source::{RawSetting, RawValue};

/// The settings of one binary, declared by [`settings!`](crate::settings).
///
/// Supported types of fields: strings, numbers, booleans, anything that serde reads from a
/// string (`SocketAddr`, `PathBuf`, `Uuid`, enums), `Option`s and lists of these. In the
/// environment and on the command line a list is written `a,b,c`.
pub trait Settings: Declared + Default + Serialize + DeserializeOwned {
    /// The binary's name, for messages and `--help`.
    const PROGRAM: &'static str;
    /// Prefix of its environment variables, such as `CHATTERBOX_REPLICA_`.
    const PREFIX: &'static str;
    /// One sentence for `--help`.
    const ABOUT: &'static str;
    /// Keys that a variable without the service's name also sets, such as `CHATTERBOX_TRIAL`.
    const GLOBAL: &'static [&'static str] = &[];
    /// Keys whose values are never printed or logged.
    const SECRETS: &'static [&'static str] = &[];

    /// Threads of the runtime; `None`: one per core.
    fn worker_threads(&self) -> Option<usize> {
        None
    }

    /// Adds every value to `errors` that is invalid for another reason than its range; it must not
    /// stop at the first.
    fn validate(&self, errors: &mut ConfigErrors) {
        let _ = errors;
    }

    /// Adds every invalid value to `errors`.
    fn validate_all(&self, errors: &mut ConfigErrors) {
        self.validate(errors);
        self.check_ranges(errors);
    }
}

/// A valid configuration with the source of each value.
#[derive(Debug, Clone)]
pub struct Loaded<T> {
    settings: T,
    /// The source that set a key; keys with their default are absent.
    sources: BTreeMap<&'static str, String>,
}

#[derive(Debug, Clone)]
pub enum Request<T> {
    /// Run with this configuration.
    Run(Loaded<T>),
    /// Print this text (`--help`, `--version`, `--print-config`) and exit.
    Print(String),
}

/// Loads from `args`, which begin with the program's name, and the process's environment. Exits with
/// 0 after `--help` and the like, or with 2 after printing all errors. Raises the limit on open files
/// as far as the system allows.
#[must_use]
pub fn load_or_exit<T: Settings>(args: impl IntoIterator<Item = OsString>) -> Loaded<T> {
    match load::<T>(args, std::env::vars_os()) {
        Ok(Request::Run(loaded)) => {
            open_files::raise_limit();
            loaded
        }
        Ok(Request::Print(text)) => {
            // Ignored: a closed stdout cannot be reported anywhere.
            let _ = std::io::Write::write_all(&mut std::io::stdout(), text.as_bytes());
            std::process::exit(0);
        }
        Err(errors) => {
            let text = format!("{errors}\n");
            let _ = std::io::Write::write_all(&mut std::io::stderr(), text.as_bytes());
            std::process::exit(2);
        }
    }
}

/// Loads from `args`, which begin with the program's name, and `env`.
pub fn load<T: Settings>(
    args: impl IntoIterator<Item = OsString>,
    env: impl IntoIterator<Item = (OsString, OsString)>,
) -> Result<Request<T>, ConfigErrors> {
    let defaults = defaults::<T>();
    let args = match source::arguments::<T>(args, &defaults) {
        Ok(args) => args,
        Err(error) if error.use_stderr() => {
            let mut errors = ConfigErrors::new(T::PROGRAM);
            errors.add("command line", source::sentence(&error));
            return Err(errors);
        }
        Err(help_or_version) => return Ok(Request::Print(help_or_version.render().to_string())),
    };
    let mut errors = ConfigErrors::new(T::PROGRAM);
    let env = source::environment::<T>(env, &mut errors);
    let file = args.config.as_ref().or(env.config.as_ref());
    let mut given = match file {
        Some(path) => source::file(path, &mut errors),
        None => Vec::new(),
    };
    given.extend(env.given);
    given.extend(args.given);
    let loaded = merge::<T>(&defaults, given, &mut errors);
    loaded.settings.validate_all(&mut errors);
    if !errors.is_empty() {
        return Err(errors);
    }
    if args.print {
        return Ok(Request::Print(loaded.to_toml()));
    }
    Ok(Request::Run(loaded))
}

impl<T: Settings> Loaded<T> {
    #[must_use]
    pub fn into_settings(self) -> T {
        self.settings
    }

    #[must_use]
    pub fn settings(&self) -> &T {
        &self.settings
    }

    /// Logs the effective configuration in one line, without secrets.
    pub fn log(&self) {
        tracing::info!(
            program = T::PROGRAM,
            version = crate::version::VERSION,
            commit = crate::version::commit(),
            "configuration: {}",
            render::line::<T>(&values(&self.settings), &self.sources)
        );
    }

    /// The effective configuration as a TOML file that names the source of each value.
    #[must_use]
    pub fn to_toml(&self) -> String {
        render::toml::<T>(&values(&self.settings), &self.sources)
    }
}

fn defaults<T: Settings>() -> Dict {
    values(&T::default())
}

/// The fields of a settings struct by key.
fn values<T: Settings>(settings: &T) -> Dict {
    match Value::serialize(settings) {
        Ok(Value::Dict(_, dict)) => dict,
        Ok(other) => unreachable!("{}: settings serialise to {other:?}", T::PROGRAM),
        Err(error) => unreachable!("{}: settings do not serialise: {error}", T::PROGRAM),
    }
}

/// Overrides the defaults with the given values, later ones winning. An invalid value is reported
/// and skipped, so that validation can still check all others.
fn merge<T: Settings>(
    defaults: &Dict,
    given: Vec<RawSetting>,
    errors: &mut ConfigErrors,
) -> Loaded<T> {
    let mut merged = defaults.clone();
    let mut sources = BTreeMap::new();
    for RawSetting { key, text, source } in given {
        let Some(known) = T::FIELDS
            .iter()
            .map(|(known, _)| *known)
            .find(|known| *known == key)
        else {
            errors.add(&source, unknown_setting::<T>(&key));
            continue;
        };
        let shown = text.shown();
        match resolve::<T>(defaults, known, text) {
            Ok(value) => {
                merged.insert(known.to_owned(), value);
                sources.insert(known, source);
            }
            Err(_) if T::SECRETS.contains(&known) => {
                errors.add(known, format!("the value from {source} cannot be used"));
            }
            Err(reason) => {
                errors.add(
                    known,
                    format!("{shown} from {source} cannot be used: {reason}"),
                );
            }
        }
    }
    match extract::<T>(&merged) {
        Ok(settings) => Loaded { settings, sources },
        // Each value is valid on its own, so a `Deserialize` rejected their combination.
        Err(error) => {
            errors.add(T::PROGRAM, error.kind.to_string());
            Loaded {
                settings: T::default(),
                sources,
            }
        }
    }
}

/// Converts a raw value to what `T` accepts for `key`. Text from the environment or the command
/// line is tried as a string, as a literal and as a list, so the type of the field decides.
fn resolve<T: Settings>(defaults: &Dict, key: &str, text: RawValue) -> Result<Value, String> {
    let fits = |value: &Value| {
        let mut dict = defaults.clone();
        dict.insert(key.to_owned(), value.clone());
        extract::<T>(&dict).map(drop)
    };
    let candidates = match text {
        RawValue::Typed(value) => vec![value],
        RawValue::Untyped(text) => source::interpretations(&text),
    };
    // If no interpretation is accepted, report the error for the one with the type of the default.
    let alike = |value: &Value| {
        let default = defaults.get(key).map(std::mem::discriminant);
        default == Some(std::mem::discriminant(value))
    };
    let mut shown = None;
    for value in candidates {
        match fits(&value) {
            Ok(()) => return Ok(value),
            Err(error) => {
                if shown.is_none() || alike(&value) {
                    shown = Some(error.kind.to_string());
                }
            }
        }
    }
    Err(shown.unwrap_or_else(|| "no value".to_owned()))
}

fn extract<T: Settings>(dict: &Dict) -> Result<T, Box<figment::Error>> {
    T::deserialize(&Value::from(dict.clone())).map_err(Box::new)
}

fn unknown_setting<T: Settings>(key: &str) -> String {
    let known = T::FIELDS.iter().map(|(known, _)| *known);
    match nearest::nearest(key, known) {
        Some(near) => format!("unknown setting `{key}`; did you mean `{near}`?"),
        None => format!(
            "unknown setting `{key}`; `{} --help` lists all settings",
            T::PROGRAM
        ),
    }
}
