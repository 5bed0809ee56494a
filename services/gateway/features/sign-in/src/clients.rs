//! What this gateway keeps about each provider: its connections' settings, and what it has published.
//!
//! Must hold: a provider that hangs holds a bounded number of requests, for a bounded time. An owner's
//! choice of address reaches only what `outgoing_networks` allows.

pub(super) mod certificates;

use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};

use proto::v1::Provider;
use tokio::sync::{OnceCell, Semaphore};
use tokio::time::timeout;

use super::openid::discovery::Published;
use super::trouble::Trouble;
use crate::limits::{PROVIDER_TIMEOUT, PROVIDER_WAITING_MAX};
use frames::ProviderProblem;
use frames::limits::PROVIDERS_MAX;
use gateway_core::state::Config;
use gateway_shared::outgoing::{Outgoing, trusting};

#[derive(Debug)]
pub(super) struct Clients {
    config: Config,
    /// For providers without certificates of their own. `None`: this machine cannot do TLS.
    outgoing: Option<Outgoing>,
    /// By the provider's id and version.
    known: Mutex<HashMap<(u64, u64), Arc<Client>>>,
}

/// For one version of a provider's settings.
#[derive(Debug)]
pub(super) struct Client {
    pub(super) outgoing: Outgoing,
    /// Only for OpenID Connect.
    pub(super) published: Published,
    /// Only for a directory.
    pub(super) tls: OnceCell<Arc<rustls::ClientConfig>>,
    waiting: Semaphore,
}

impl Clients {
    pub(super) fn new(config: &Config, outgoing: Option<Outgoing>) -> Self {
        Self {
            config: config.clone(),
            outgoing,
            known: Mutex::default(),
        }
    }

    /// Runs the work of one sign-in with the provider's client.
    pub(super) async fn ask<T, F: Future<Output = Result<T, Trouble>>>(
        &self,
        provider: &Provider,
        work: impl FnOnce(Arc<Client>) -> F,
    ) -> Result<T, Trouble> {
        let client = self.of(provider).await?;
        let busy = |_| {
            Trouble::new(
                ProviderProblem::Timeout,
                "too many sign-ins are waiting for this provider",
            )
        };
        let _waiting = client.waiting.try_acquire().map_err(busy)?;
        let done = timeout(PROVIDER_TIMEOUT, Box::pin(work(Arc::clone(&client)))).await;
        done.map_err(|_| Trouble::timeout())?
    }

    pub(super) async fn of(&self, provider: &Provider) -> Result<Arc<Client>, Trouble> {
        let known = || self.known.lock().unwrap_or_else(PoisonError::into_inner);
        let key = (provider.id, provider.version);
        if let Some(client) = known().get(&key) {
            return Ok(Arc::clone(client));
        }
        let client = Arc::new(self.fresh(provider).await?);
        let mut known = known();
        // Those of earlier versions and of deleted providers go in the end.
        if known.len() > 2 * PROVIDERS_MAX {
            known.clear();
        }
        Ok(Arc::clone(known.entry(key).or_insert(client)))
    }

    /// One that remembers nothing, for settings that are not stored.
    pub(super) async fn fresh(&self, provider: &Provider) -> Result<Client, Trouble> {
        let outgoing = if provider.certificate.is_empty() || provider.directory().is_some() {
            self.outgoing.clone()
        } else {
            let (config, pem) = (self.config.clone(), provider.certificate.clone());
            // It reads the certificates of the system.
            let made = tokio::task::spawn_blocking(move || {
                trusting(&config, &certificates::tls_config(&pem).ok()?).ok()
            });
            made.await.ok().flatten()
        };
        let unusable = || {
            Trouble::new(
                ProviderProblem::Certificate,
                "the gateway cannot load certificates",
            )
        };
        Ok(Client {
            outgoing: outgoing.ok_or_else(unusable)?,
            published: Published::default(),
            tls: OnceCell::new(),
            waiting: Semaphore::new(PROVIDER_WAITING_MAX),
        })
    }
}
