//! The sources of keys that the AWS tools know.
//!
//! Must hold: the metadata service of a machine or a container is asked only at an address that a
//! variable names. The program contains no such address, so it never takes a role by accident.

use jiff::Timestamp;
use reqwest::header::{AUTHORIZATION, CONTENT_LENGTH};
use reqwest::redirect::Policy;
use reqwest::{Client, RequestBuilder, Url};
use rusty_s3::Credentials;
use rusty_s3::credentials::Ec2SecurityCredentialsMetadataResponse as RoleKey;

use super::process;
use crate::Error;
use crate::error::element;
use crate::limits::KEY_TIMEOUT;
use crate::settings::{Profile, Settings, Values};

pub(super) struct Key {
    pub(super) credentials: Credentials,
    /// Unix time in seconds; `None` if the source does not name an end.
    pub(super) ends: Option<i64>,
}

/// In the order of precedence.
pub(super) enum Source {
    Variables(Credentials),
    /// The token of a pod's service account, which a token service exchanges for a key.
    WebIdentity {
        http: Client,
        url: String,
        role: String,
        session: String,
        token_file: String,
    },
    Profile(Profile),
    Container {
        http: Client,
        url: String,
        token: Option<String>,
        token_file: Option<String>,
    },
    /// Version 2 of the instance metadata service.
    Machine {
        http: Client,
        url: String,
    },
}

/// Settings with which a profile asks for a key that only the AWS tools can get.
const UNSUPPORTED: [&str; 3] = ["role_arn", "sso_session", "sso_start_url"];

enum ProfileKey<'a> {
    Stored(Credentials),
    /// The command line of a program that prints it.
    Process(&'a str),
}

impl Source {
    pub(super) fn choose(settings: &Settings) -> Result<Self, Error> {
        let variables = &settings.variables;
        let owned = |name: &str| variables.get(name).map(str::to_owned);
        let names = [
            "AWS_ACCESS_KEY_ID",
            "AWS_SECRET_ACCESS_KEY",
            "AWS_SESSION_TOKEN",
        ];
        if let Some(credentials) = key_in(variables, names) {
            return Ok(Self::Variables(credentials));
        }
        if variables.get(names[0]).is_some() || variables.get(names[1]).is_some() {
            return Err(Error::NoKey);
        }
        if let Some(token_file) = owned("AWS_WEB_IDENTITY_TOKEN_FILE") {
            let role = owned("AWS_ROLE_ARN");
            return Ok(Self::WebIdentity {
                role: role.ok_or_else(|| needs("AWS_WEB_IDENTITY_TOKEN_FILE", "AWS_ROLE_ARN"))?,
                http: Client::builder().timeout(KEY_TIMEOUT).build()?,
                url: checked("AWS_ENDPOINT_URL_STS", settings.token_service())?,
                session: owned("AWS_ROLE_SESSION_NAME").unwrap_or_else(|| "chatterbox".to_owned()),
                token_file,
            });
        }
        // A later source would sign as another identity than the profile asks for.
        let is_wanted =
            variables.get("AWS_PROFILE").is_some() || unsupported(&settings.of_profile).is_some();
        match key_of_profile(&settings.profile, &settings.of_profile) {
            Ok(_) => return Ok(Self::Profile(settings.profile.clone())),
            Err(error) if is_wanted => return Err(error),
            Err(_) => {}
        }
        if let Some(url) = container_url(variables)? {
            return Ok(Self::Container {
                http: metadata_client()?,
                url,
                token: owned("AWS_CONTAINER_AUTHORIZATION_TOKEN"),
                token_file: owned("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"),
            });
        }
        let disabled = variables.get("AWS_EC2_METADATA_DISABLED");
        let is_disabled = disabled.is_some_and(|value| value.eq_ignore_ascii_case("true"));
        let variable = "AWS_EC2_METADATA_SERVICE_ENDPOINT";
        match variables.get(variable) {
            Some(url) if !is_disabled => Ok(Self::Machine {
                url: checked(variable, url.trim_end_matches('/').to_owned())?,
                http: metadata_client()?,
            }),
            _ => Err(Error::NoKey),
        }
    }

    pub(super) const fn name(&self) -> &'static str {
        match self {
            Self::Variables(_) => "the environment variables",
            Self::WebIdentity { .. } => "the web identity",
            Self::Profile(_) => "the profile",
            Self::Container { .. } => "the container role",
            Self::Machine { .. } => "the instance role",
        }
    }

    /// Files are read each time, because their platforms replace them.
    pub(super) async fn fetch(&self) -> Result<Key, Error> {
        match self {
            Self::Variables(credentials) => Ok(Key {
                credentials: credentials.clone(),
                ends: None,
            }),
            Self::Profile(profile) => {
                let values = profile.read()?;
                match key_of_profile(profile, &values)? {
                    ProfileKey::Stored(credentials) => Ok(Key {
                        credentials,
                        ends: None,
                    }),
                    ProfileKey::Process(line) => Box::pin(process::run(line)).await,
                }
            }
            Self::WebIdentity {
                http,
                url,
                role,
                session,
                token_file,
            } => {
                let token = read_token(token_file)?;
                let request = http.post(url.as_str()).form(&[
                    ("Action", "AssumeRoleWithWebIdentity"),
                    ("Version", "2011-06-15"),
                    ("RoleArn", role.as_str()),
                    ("RoleSessionName", session.as_str()),
                    ("WebIdentityToken", token.as_str()),
                ]);
                key_in_xml(&text(request).await?).ok_or(Error::Answer)
            }
            Self::Container {
                http,
                url,
                token,
                token_file,
            } => {
                let from_file = token_file.as_deref().map(read_token).transpose()?;
                let mut request = http.get(url.as_str());
                if let Some(token) = from_file.as_deref().or(token.as_deref()) {
                    request = request.header(AUTHORIZATION, token);
                }
                key_in_json(&text(request).await?)
            }
            Self::Machine { http, url } => key_of_machine(http, url).await,
        }
    }
}

async fn key_of_machine(http: &Client, url: &str) -> Result<Key, Error> {
    let session = http
        .put(format!("{url}/latest/api/token"))
        .header("x-aws-ec2-metadata-token-ttl-seconds", "60")
        .header(CONTENT_LENGTH, "0");
    let token = text(session).await?;
    let get = |role: &str| {
        http.get(format!(
            "{url}/latest/meta-data/iam/security-credentials/{role}"
        ))
        .header("x-aws-ec2-metadata-token", token.trim())
    };
    let roles = text(get("")).await?;
    let role = roles.lines().next().ok_or(Error::Answer)?;
    key_in_json(&text(get(role)).await?)
}

fn container_url(variables: &Values) -> Result<Option<String>, Error> {
    let (full, relative, service) = (
        "AWS_CONTAINER_CREDENTIALS_FULL_URI",
        "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI",
        "AWS_CONTAINER_SERVICE_ENDPOINT",
    );
    if let Some(url) = variables.get(full) {
        return checked(full, url.to_owned()).map(Some);
    }
    let Some(path) = variables.get(relative) else {
        return Ok(None);
    };
    let host = variables.get(service);
    let host = host.ok_or_else(|| needs(relative, service))?;
    let (host, path) = (host.trim_end_matches('/'), path.trim_start_matches('/'));
    checked(service, format!("{host}/{path}")).map(Some)
}

/// A proxy would see the key, or answer with that of its own machine.
fn metadata_client() -> Result<Client, Error> {
    let builder = Client::builder().no_proxy().redirect(Policy::none());
    Ok(builder.timeout(KEY_TIMEOUT).build()?)
}

fn checked(variable: &str, url: String) -> Result<String, Error> {
    match Url::parse(&url).is_ok_and(|url| matches!(url.scheme(), "http" | "https")) {
        true => Ok(url),
        false => Err(Error::Setting(format!(
            "`{url}` is not a valid URL: {variable} must be http(s)://HOST"
        ))),
    }
}

fn needs(variable: &str, other: &str) -> Error {
    Error::Setting(format!("{variable} is set, so {other} must be set too"))
}

fn key_in(values: &Values, [id, secret, token]: [&str; 3]) -> Option<Credentials> {
    let (id, secret) = (values.get(id)?, values.get(secret)?);
    Some(match values.get(token) {
        Some(token) => Credentials::new_with_token(id, secret, token),
        None => Credentials::new(id, secret),
    })
}

fn unsupported(values: &Values) -> Option<&'static str> {
    UNSUPPORTED
        .into_iter()
        .find(|name| values.get(name).is_some())
}

fn key_of_profile<'a>(profile: &Profile, values: &'a Values) -> Result<ProfileKey<'a>, Error> {
    let names = [
        "aws_access_key_id",
        "aws_secret_access_key",
        "aws_session_token",
    ];
    let stored = key_in(values, names).map(ProfileKey::Stored);
    let key = stored.or_else(|| values.get("credential_process").map(ProfileKey::Process));
    // The key of a profile with a role is not the one that its author wants to be used.
    let key = key.filter(|_| values.get("role_arn").is_none());
    let name = &profile.name;
    key.ok_or_else(|| {
        Error::Setting(match unsupported(values) {
            Some(setting) => format!(
                "the profile `{name}` has {setting}, which is not supported: set AWS_PROFILE to \
                 another profile with the line `credential_process = aws configure \
                 export-credentials --profile {name} --format process`"
            ),
            None => format!(
                "the profile `{name}` needs aws_access_key_id and aws_secret_access_key, or \
                 credential_process, in a file that this user can read"
            ),
        })
    })
}

fn key_in_xml(xml: &str) -> Option<Key> {
    let ends: Timestamp = element(xml, "Expiration")?.parse().ok()?;
    Some(Key {
        credentials: Credentials::new_with_token(
            element(xml, "AccessKeyId")?,
            element(xml, "SecretAccessKey")?,
            element(xml, "SessionToken")?,
        ),
        ends: Some(ends.as_second()),
    })
}

fn key_in_json(json: &str) -> Result<Key, Error> {
    let key = RoleKey::deserialize(json).map_err(|_| Error::Answer)?;
    Ok(Key {
        ends: Some(key.expiration().as_second()),
        credentials: key.into_credentials(),
    })
}

fn read_token(path: &str) -> Result<String, Error> {
    match std::fs::read_to_string(path) {
        Ok(token) => Ok(token.trim().to_owned()),
        Err(error) => Err(Error::Setting(format!("cannot read {path}: {error}"))),
    }
}

async fn text(request: RequestBuilder) -> Result<String, Error> {
    let response = request.send().await?;
    let status = response.status();
    let text = response.text().await?;
    match status.is_success() {
        true => Ok(text),
        false => Err(Error::of_response(status, &text)),
    }
}
