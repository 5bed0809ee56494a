//! Reads a profile from the two files of the AWS tools.
//!
//! The parser of `reqsign` is not used. It rejects files that the AWS CLI accepts, such as those with indented
//! settings, and it ignores some sections without an error, together with their `endpoint_url`.

use std::io::ErrorKind;
use std::path::PathBuf;

use crate::Error;
use crate::settings::Values;

/// Where a profile is.
#[derive(Clone, Debug)]
pub(crate) struct Profile {
    pub(crate) name: String,
    config: Option<PathBuf>,
    credentials: Option<PathBuf>,
}

impl Profile {
    pub(crate) fn of(variables: &Values) -> Self {
        let path = |variable: &str, file: &str| match variables.get(variable) {
            Some(path) => Some(PathBuf::from(path)),
            None => Some(
                PathBuf::from(variables.get("HOME")?)
                    .join(".aws")
                    .join(file),
            ),
        };
        Self {
            name: variables.get("AWS_PROFILE").unwrap_or("default").to_owned(),
            config: path("AWS_CONFIG_FILE", "config"),
            credentials: path("AWS_SHARED_CREDENTIALS_FILE", "credentials"),
        }
    }

    /// Its values in both files. A service often may not enter its home directory, so a file that
    /// it cannot open counts as missing.
    pub(crate) fn read(&self) -> Result<Values, Error> {
        let mut values = Values::default();
        for path in [&self.config, &self.credentials].into_iter().flatten() {
            let text = match std::fs::read_to_string(path) {
                Ok(text) => text,
                Err(error) => match error.kind() {
                    ErrorKind::NotFound
                    | ErrorKind::NotADirectory
                    | ErrorKind::PermissionDenied => {
                        continue;
                    }
                    _ => {
                        let path = path.display();
                        return Err(Error::Setting(format!("cannot read {path}: {error}")));
                    }
                },
            };
            read_section(&text, &self.name, &mut values);
        }
        Ok(values)
    }
}

/// Adds the lines `name = value` below `[PROFILE]` or `[profile PROFILE]`, indented ones included.
fn read_section(text: &str, profile: &str, values: &mut Values) {
    let mut is_inside = false;
    for line in text.trim_start_matches('\u{feff}').lines().map(str::trim) {
        if let Some(header) = line.strip_prefix('[') {
            let header = header.split(']').next().unwrap_or_default().trim();
            is_inside = header.strip_prefix("profile ").unwrap_or(header).trim() == profile;
        } else if is_inside
            && !line.starts_with(['#', ';'])
            && let Some((name, value)) = line.split_once('=')
        {
            values.set(&name.trim().to_ascii_lowercase(), value);
        }
    }
}
