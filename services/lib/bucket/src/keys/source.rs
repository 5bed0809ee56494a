//! Chooses the source of keys, among those that the AWS tools know.
//!
//! Must hold: the metadata service of a machine or a container is asked only at an address that a
//! variable names, so the program never takes a role by accident. The providers of `reqsign` have default
//! addresses, so each is given its endpoint explicitly, and the default chain is not used.

use reqsign_aws_core::{
    AssumeRoleWithWebIdentityCredentialProvider, Credential, ECSCredentialProvider,
    EnvCredentialProvider, IMDSv2CredentialProvider,
};
use reqsign_core::{Context, ProvideCredential, ProvideCredentialDyn};
use reqwest::redirect::Policy;
use reqwest::{Client, ClientBuilder, Url};

use super::process;
use crate::Error;
use crate::context::Http;
use crate::limits::KEY_TIMEOUT;
use crate::profile::Profile;
use crate::settings::{Settings, Values};

const VARIABLES: &str = "the environment variables";
const PROFILE: &str = "the profile";
/// Settings with which a profile asks for a key that only the AWS tools can get.
const UNSUPPORTED: [&str; 3] = ["role_arn", "sso_session", "sso_start_url"];

pub(super) struct Source {
    pub(super) name: &'static str,
    provider: Box<dyn ProvideCredentialDyn<Credential = Credential>>,
    context: Context,
}

impl Source {
    /// Takes the first source that is configured. A chain of providers would go on after a failure, and sign
    /// as another identity.
    pub(super) fn choose(settings: &Settings) -> Result<Self, Error> {
        let variables = &settings.variables;
        match ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"].map(|name| variables.get(name)) {
            [Some(_), Some(_)] => return Ok(Self::new(VARIABLES, EnvCredentialProvider, settings)),
            [None, None] => {}
            _ => return Err(Error::NoKey),
        }
        if let Some(token_file) = variables.get("AWS_WEB_IDENTITY_TOKEN_FILE") {
            let role = variables.get("AWS_ROLE_ARN");
            let role = role.ok_or_else(|| needs("AWS_WEB_IDENTITY_TOKEN_FILE", "AWS_ROLE_ARN"))?;
            let session = variables
                .get("AWS_ROLE_SESSION_NAME")
                .unwrap_or("chatterbox");
            let provider = AssumeRoleWithWebIdentityCredentialProvider::new()
                .with_role_arn(role)
                .with_web_identity_token_file(token_file)
                .with_role_session_name(session.to_owned())
                .with_sts_endpoint(checked("AWS_ENDPOINT_URL_STS", settings.token_service())?);
            return Self::new("the web identity", provider, settings).with_http(Client::builder());
        }
        if let Some(source) = Self::of_profile(settings)? {
            return Ok(source);
        }
        // A proxy would see the key, or answer with that of its own machine.
        let direct = Client::builder().no_proxy().redirect(Policy::none());
        if let Some(url) = container_url(variables)? {
            let mut provider = ECSCredentialProvider::new().with_endpoint(url);
            // The file takes precedence over AWS_CONTAINER_AUTHORIZATION_TOKEN.
            if let Some(file) = variables.get("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE") {
                provider = provider.with_auth_token_file(file);
            }
            return Self::new("the container role", provider, settings).with_http(direct);
        }
        let disabled = variables.get("AWS_EC2_METADATA_DISABLED");
        let is_disabled = disabled.is_some_and(|value| value.eq_ignore_ascii_case("true"));
        let variable = "AWS_EC2_METADATA_SERVICE_ENDPOINT";
        let url = variables
            .get(variable)
            .filter(|_| !is_disabled)
            .ok_or(Error::NoKey)?;
        let url = checked(variable, url.trim_end_matches('/').to_owned())?;
        let provider = IMDSv2CredentialProvider::new().with_endpoint(url);
        Self::new("the instance role", provider, settings).with_http(direct)
    }

    /// `None`: no profile was asked for, and the default one has no key.
    fn of_profile(settings: &Settings) -> Result<Option<Self>, Error> {
        let has = |name: &str| settings.of_profile.get(name).is_some();
        let has_key = stored_key(&settings.of_profile).is_some() || has("credential_process");
        // The key of a profile with a role is not the one that its author wants to be used.
        if has_key && !has("role_arn") {
            return Ok(Some(Self::new(PROFILE, settings.profile.clone(), settings)));
        }
        let (named, name) = (
            settings.variables.get("AWS_PROFILE"),
            &settings.profile.name,
        );
        match UNSUPPORTED.into_iter().find(|setting| has(setting)) {
            Some(setting) => Err(Error::Setting(format!(
                "the profile `{name}` has {setting}, which is not supported: set AWS_PROFILE to \
                 another profile with the line `credential_process = aws configure \
                 export-credentials --profile {name} --format process`"
            ))),
            None if named.is_some() => Err(Error::Setting(format!(
                "the profile `{name}` needs aws_access_key_id and aws_secret_access_key, or \
                 credential_process, in a file that this user can read"
            ))),
            None => Ok(None),
        }
    }

    fn new(
        name: &'static str,
        provider: impl ProvideCredential<Credential = Credential>,
        settings: &Settings,
    ) -> Self {
        Self {
            name,
            provider: Box::new(provider),
            context: settings.context.clone(),
        }
    }

    fn with_http(mut self, client: ClientBuilder) -> Result<Self, Error> {
        let client = client.timeout(KEY_TIMEOUT).build()?;
        self.context = self.context.with_http_send(Http(client));
        Ok(self)
    }

    /// Whether the source always has the same key.
    pub(super) fn is_fixed(&self) -> bool {
        self.name == VARIABLES
    }

    /// Files are read each time, because their platforms replace them.
    pub(super) async fn fetch(&self) -> Result<Credential, Error> {
        let key = self.provider.provide_credential_dyn(&self.context).await?;
        key.ok_or(Error::NoKey)
    }
}

impl ProvideCredential for Profile {
    type Credential = Credential;

    async fn provide_credential(&self, _: &Context) -> reqsign_core::Result<Option<Credential>> {
        let values = self.read();
        let values =
            values.map_err(|error| reqsign_core::Error::config_invalid(error.to_string()))?;
        match (stored_key(&values), values.get("credential_process")) {
            (None, Some(line)) => process::run(line).await.map(Some),
            (key, _) => Ok(key),
        }
    }
}

fn stored_key(profile: &Values) -> Option<Credential> {
    Some(Credential {
        access_key_id: profile.get("aws_access_key_id")?.to_owned(),
        secret_access_key: profile.get("aws_secret_access_key")?.to_owned(),
        session_token: profile.get("aws_session_token").map(str::to_owned),
        expires_in: None,
    })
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
