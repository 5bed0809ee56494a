//! The settings of the AWS tools: environment variables, and a profile in their two files.

use std::collections::HashMap;

use reqsign_core::Context;
use rusty_s3::UrlStyle;

use crate::profile::Profile;
use crate::{Error, context};

/// Names and values, none of them empty. It has no `Debug`, because some values are secrets.
#[derive(Default)]
pub(crate) struct Values(HashMap<String, String>);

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

/// A variable takes precedence over the profile.
pub(crate) struct Settings {
    pub(crate) variables: Values,
    pub(crate) context: Context,
    pub(crate) profile: Profile,
    /// Empty if the variables have the key and name no profile.
    pub(crate) of_profile: Values,
}

impl Settings {
    pub(crate) fn load(variables: Values) -> Result<Self, Error> {
        let context = context::of(variables.0.clone());
        // A key in the variables must not go to the provider of a profile that was not asked for.
        let is_unused =
            variables.get("AWS_ACCESS_KEY_ID").is_some() && variables.get("AWS_PROFILE").is_none();
        let profile = Profile::of(&variables);
        let of_profile = match is_unused {
            true => Values::default(),
            false => profile.read()?,
        };
        Ok(Self {
            variables,
            context,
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
