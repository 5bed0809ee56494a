//! Signing in: passwords, second factors, providers, and the ways back in.
//!
//! In: what a visitor proves. Out: a session, or a refusal that does not tell whether an account exists.
//! Must hold: any gateway can continue a sign-in that another one began. So what lies between two steps
//! travels with the browser in an encrypted token, and the state machine makes each proof count once
//! (docs/adr/0027). Tests: tests/api/features/team and tests/{api,browser}/sign-in.

mod accounts;
mod admission;
mod claims;
mod clients;
mod codes;
mod confirmation;
mod devices;
mod directory;
pub mod expiry;
mod invitations;
mod limits;
mod openid;
mod own;
mod passkeys;
mod password;
mod password_links;
mod people;
mod provider_settings;
mod second_factor;
mod sessions;
mod settings;
pub mod sync;
mod trouble;

use std::sync::Arc;

use axum::http::{HeaderMap, header};
use proto::v1::{GetSettingsRequest, Provider, SignInPolicy, SignUpMode};
use reqwest::Url;

use clients::Clients;
use frames::ProviderName;
use frames::ids::UserId;
use gateway_core::auth::Auth;
use gateway_core::errors::Error;
use gateway_core::replicas::Replicas;
use gateway_core::state::{Config, SharedState};
use gateway_shared::api::routes::Routes;
use gateway_shared::credentials::passwords::Passwords;
use gateway_shared::mailer::Mailer;
use gateway_shared::outgoing::Senders;
use gateway_shared::sealed::Key;

/// The author of what a visitor or a provider causes.
const NO_USER: UserId = UserId(0);

pub fn routes() -> Routes<SignIn> {
    Routes::default()
        .merge(accounts::routes())
        .merge(claims::routes())
        .merge(confirmation::routes())
        .merge(invitations::routes())
        .merge(openid::routes())
        .merge(own::routes())
        .merge(password::routes())
        .merge(password_links::routes())
        .merge(people::routes())
        .merge(second_factor::routes())
        .merge(settings::routes())
}

/// What the routes of this feature share. Clones share everything.
#[derive(Clone, Debug)]
pub struct SignIn {
    auth: Auth,
    /// Hashes and verifies passwords on a bounded number of threads.
    passwords: Arc<Passwords>,
    config: Config,
    /// `None` if email is not set up.
    mailer: Option<Mailer>,
    clients: Arc<Clients>,
    rechecks: sync::recheck::Locks,
}

/// How the team signs in.
struct Setup {
    policy: SignInPolicy,
    /// With their secrets.
    providers: Vec<Provider>,
    /// Its name; may be empty.
    team: String,
    /// Not even an invitation creates an account.
    is_closed: bool,
}

impl SharedState for SignIn {
    fn auth(&self) -> &Auth {
        &self.auth
    }
}

impl SignIn {
    pub fn new(
        auth: &Auth,
        passwords: &Arc<Passwords>,
        config: &Config,
        senders: &Senders,
    ) -> Self {
        Self {
            auth: auth.clone(),
            passwords: Arc::clone(passwords),
            config: config.clone(),
            mailer: senders.mailer.clone(),
            clients: Arc::new(Clients::new(config, senders.outgoing.clone())),
            rechecks: Arc::default(),
        }
    }

    async fn key(&self) -> Result<Key, Error> {
        Key::read(self.replicas()).await
    }

    const fn replicas(&self) -> &Replicas {
        &self.auth.replicas
    }

    async fn setup(&self) -> Result<Setup, Error> {
        let request = GetSettingsRequest {
            with_providers: true,
        };
        let found = self.replicas().reads.query(request).await?;
        let is_closed = found.sign_up() == SignUpMode::Closed;
        let policy = found
            .settings
            .and_then(|all| all.sign_in)
            .unwrap_or_default();
        Ok(Setup {
            is_closed: is_closed || policy.passwords_off,
            policy,
            providers: found.providers,
            team: found.team,
        })
    }

    /// The address of the page, to which passkeys and providers are bound. A visitor chooses the header
    /// `Host`, so it counts only for `localhost`, where people try the chat without any setting.
    fn page(&self, headers: &HeaderMap) -> Option<Url> {
        match self.config.page_address() {
            Some(address) => address.parse().ok(),
            None => {
                let host = headers.get(header::HOST)?.to_str().ok()?;
                let page: Url = format!("http://{host}/").parse().ok()?;
                (page.domain() == Some("localhost") && page.path() == "/").then_some(page)
            }
        }
    }

    fn require_mailer(&self) -> Result<&Mailer, Error> {
        let mailer = self.mailer.as_ref();
        mailer.ok_or_else(|| {
            Error::bad_request("email is not set up on this server: ask an administrator")
        })
    }
}

impl Setup {
    fn enabled(&self) -> impl Iterator<Item = &Provider> {
        self.providers.iter().filter(|provider| provider.enabled)
    }

    fn enabled_provider(&self, id: u64) -> Result<&Provider, Error> {
        let found = self.enabled().find(|provider| provider.id == id);
        found.ok_or_else(|| Error::no_such("provider"))
    }

    fn names(&self, ids: &[u64]) -> Vec<ProviderName> {
        let named = self.providers.iter().filter(|one| ids.contains(&one.id));
        named.map(ProviderName::from).collect()
    }

    /// For mails and authenticator apps.
    fn title(&self) -> &str {
        match self.team.as_str() {
            "" => "Chatterbox",
            team => team,
        }
    }
}
