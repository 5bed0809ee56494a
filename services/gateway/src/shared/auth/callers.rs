//! Finds out who sends a request, and holds the limits on what a caller may do.

use std::sync::Arc;
use std::sync::atomic::AtomicU32;

use axum::http::{HeaderMap, header};

use super::Credentials;
use super::cookies::SessionCookies;
use super::origin::check_origin;
use super::passwords::Passwords;
use super::rate_limiter::RateLimiter;
use super::session_cache::SessionCache;
use super::token_uses::TokenUses;
use crate::shared::errors::Error;
use crate::shared::limits::user_limiter::UserLimiter;
use crate::shared::proxies::TrustedProxies;
use crate::shared::replicas::Replicas;
use crate::shared::state::Config;
use crate::shared::telemetry::logs::ProxyWarnings;
use frames::Me;
use frames::ids::Slot;

/// An authenticated user, and the session that proves it.
#[derive(Clone, Debug)]
pub(crate) struct Identity {
    pub(crate) user: Me,
    pub(crate) token_hash: [u8; 32],
}

/// A handle for authentication. Clones share everything.
#[derive(Clone, Debug)]
pub(crate) struct Auth {
    config: Config,
    /// The replicas, which hold the accounts and their sessions.
    pub(crate) replicas: Replicas,
    /// Sessions that a replica has confirmed recently. Dropping an entry costs one read.
    pub(crate) sessions: Arc<SessionCache>,
    /// Access tokens whose use is not reported yet. Losing them makes a token look unused for longer.
    pub(crate) token_uses: Arc<TokenUses>,
    /// Limits sockets and requests per user. Each socket holds a permit and returns it on drop.
    pub(crate) user_limiter: Arc<UserLimiter>,
    /// Hashes and verifies passwords on a bounded number of threads.
    pub(crate) passwords: Arc<Passwords>,
    /// Counts password attempts and HTTP requests per account and per address.
    pub(crate) rate_limiter: Arc<RateLimiter>,
    /// Finds the address of a client behind a proxy, for the limits per address.
    pub(crate) trusted_proxies: Arc<TrustedProxies>,
    /// Throttles the warnings about misconfigured proxies, which every request would repeat.
    pub(crate) proxy_warnings: Arc<ProxyWarnings>,
}

impl Auth {
    /// `connections` counts the open sockets, for the membership service.
    pub(crate) fn new(config: Config, replicas: Replicas, connections: Arc<AtomicU32>) -> Self {
        Self {
            replicas,
            sessions: Arc::default(),
            token_uses: Arc::default(),
            user_limiter: Arc::new(UserLimiter::new(&config, connections)),
            passwords: Arc::new(Passwords::new(
                config.argon2_memory_kib,
                config.argon2_passes,
            )),
            rate_limiter: Arc::new(RateLimiter::new(&config)),
            trusted_proxies: Arc::new(TrustedProxies::new(&config)),
            proxy_warnings: Arc::new(ProxyWarnings::new()),
            config,
        }
    }

    /// The user whose session token the request carries.
    pub(crate) async fn authenticate(&self, headers: &HeaderMap) -> Result<Identity, Error> {
        for token in Credentials::from_headers(headers, &self.cookies()).tokens() {
            let token_hash = token.hash();
            let user = match self.sessions.get(&token_hash) {
                Some(user) => Some(user),
                None => self.find_session(token_hash, Slot(0)).await?,
            };
            if let Some(user) = user {
                self.token_uses.note(&user, token_hash);
                return Ok(Identity { user, token_hash });
            }
        }
        Err(Error::unauthenticated())
    }

    /// The names of this cluster's session cookies.
    pub(crate) fn cookies(&self) -> SessionCookies {
        SessionCookies::new(&self.replicas.cluster.view().cluster_id)
    }

    /// Looks a session up at the replicas, bypassing the cache, in a state that contains
    /// `min_slot`. `None`: there is no such session.
    pub(crate) async fn find_session(
        &self,
        token_hash: [u8; 32],
        min_slot: Slot,
    ) -> Result<Option<Me>, Error> {
        let lookup = self.sessions.begin_lookup();
        let found = self
            .replicas
            .reads
            .find_session(token_hash, min_slot)
            .await?;
        if let Some(user) = &found {
            self.sessions.insert(lookup, token_hash, user.clone());
        }
        Ok(found)
    }

    /// Checks again that the session of a request exists, after work that took long enough for it
    /// to have ended. Commands in the log carry no session, so the state machine cannot check this.
    pub(crate) async fn require_session(&self, caller: &Identity) -> Result<(), Error> {
        let found = self.find_session(caller.token_hash, Slot(0)).await?;
        found.map(drop).ok_or_else(Error::unauthenticated)
    }

    /// Rejects requests that another website made the browser send: see [`check_origin`].
    pub(crate) fn check_origin(&self, headers: &HeaderMap) -> Result<(), Error> {
        let credentials = Credentials::from_headers(headers, &self.cookies());
        check_origin(headers, &credentials, &self.config.public_origins).inspect_err(|_| {
            if self.proxy_warnings.origin.due() {
                tracing::warn!(
                    origin = ?headers.get(header::ORIGIN),
                    host = ?headers.get(header::HOST),
                    forwarded_host = ?headers.get("x-forwarded-host"),
                    "rejected a request of another website. If the page is yours, configure the \
                     proxy to forward the Host header, or add the origin to public_origins"
                );
            }
        })
    }
}
