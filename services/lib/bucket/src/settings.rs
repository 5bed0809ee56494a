//! The settings of the AWS tools: environment variables, and a profile in their two files.

use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::path::PathBuf;

use rusty_s3::UrlStyle;

use crate::Error;

/// Names and values, none of them empty. It has no `Debug`, because some values are secrets.
#[derive(Default)]
pub(crate) struct Values(BTreeMap<String, String>);

impl Values {
    pub(crate) fn of_environment() -> Self {
        let variables = std::env::vars_os().filter_map(|(name, value)| {
            Some((name.into_string().ok()?, value.into_string().ok()?))
        });
        let mut values = Self::default();
        for (name, value) in variables {
            values.set(&name, &value);
        }
        values
    }

    pub(crate) fn set(&mut self, name: &str, value: &str) {
        if !value.trim().is_empty() {
            self.0.insert(name.to_owned(), value.trim().to_owned());
        }
    }

    pub(crate) fn get(&self, name: &str) -> Option<&str> {
        self.0.get(name).map(String::as_str)
    }
}

/// Where a profile is.
#[derive(Clone)]
pub(crate) struct Profile {
    pub(crate) name: String,
    config: Option<PathBuf>,
    credentials: Option<PathBuf>,
}

impl Profile {
    fn of(variables: &Values) -> Self {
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
    for line in text.lines().map(str::trim) {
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

/// A variable takes precedence over the profile.
pub(crate) struct Settings {
    pub(crate) variables: Values,
    pub(crate) profile: Profile,
    pub(crate) of_profile: Values,
}

impl Settings {
    pub(crate) fn load(variables: Values) -> Result<Self, Error> {
        let profile = Profile::of(&variables);
        // A key in the variables must not go to the provider of a profile that was not asked for.
        let is_unused =
            variables.get("AWS_ACCESS_KEY_ID").is_some() && variables.get("AWS_PROFILE").is_none();
        let of_profile = match is_unused {
            true => Values::default(),
            false => profile.read()?,
        };
        Ok(Self {
            variables,
            profile,
            of_profile,
        })
    }

    fn find(&self, variables: &[&str], in_profile: &str) -> Option<&str> {
        let found = variables.iter().find_map(|name| self.variables.get(name));
        found.or_else(|| self.of_profile.get(in_profile))
    }

    fn region(&self) -> &str {
        self.find(&["AWS_REGION", "AWS_DEFAULT_REGION"], "region")
            .unwrap_or("us-east-1")
    }

    /// The address of one of Amazon's services in the region.
    fn amazon(&self, service: &str) -> String {
        let region = self.region();
        let country = if region.starts_with("cn-") { ".cn" } else { "" };
        format!("https://{service}.{region}.amazonaws.com{country}")
    }

    /// The address of the service that exchanges a web identity for a key.
    pub(crate) fn token_service(&self) -> String {
        self.find(
            &["AWS_ENDPOINT_URL_STS", "AWS_ENDPOINT_URL"],
            "endpoint_url",
        )
        .map_or_else(|| self.amazon("sts"), str::to_owned)
    }

    /// The address and the region of a bucket.
    pub(crate) fn locate(&self, name: &str) -> Result<rusty_s3::Bucket, Error> {
        let endpoint = self.find(&["AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"], "endpoint_url");
        // Amazon's certificate covers one label before its own name, so no bucket with a dot.
        let is_label = name
            .chars()
            .all(|c| matches!(c, 'a'..='z' | '0'..='9' | '-'));
        let style = match self.find(&["AWS_S3_ADDRESSING_STYLE"], "addressing_style") {
            Some("virtual") => UrlStyle::VirtualHost,
            // Other providers rarely have a host name per bucket.
            None | Some("auto") if endpoint.is_none() && is_label => UrlStyle::VirtualHost,
            None | Some("auto" | "path") => UrlStyle::Path,
            Some(other) => {
                return Err(Error::Setting(format!(
                    "AWS_S3_ADDRESSING_STYLE is `{other}`: use auto, path or virtual"
                )));
            }
        };
        let endpoint = endpoint.map_or_else(|| self.amazon("s3"), str::to_owned);
        let (name, region) = (name.to_owned(), self.region().to_owned());
        let url = endpoint.parse().ok();
        url.and_then(|url| rusty_s3::Bucket::new(url, style, name, region).ok())
            .ok_or_else(|| {
                Error::Setting(format!(
                    "cannot build a bucket URL from `{endpoint}`: AWS_ENDPOINT_URL must be \
                     http(s)://HOST. With the virtual addressing style, HOST must be a host \
                     name, not an IP address"
                ))
            })
    }
}
