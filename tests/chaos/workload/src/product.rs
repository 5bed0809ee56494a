//! Uses the rest of the product beside the load of messages, and judges each feature.
//!
//! Each feature has a task and a room of its own, and works in rounds. It repeats every request
//! with the same `cid` until there is an answer, so it knows exactly what must have happened. A
//! round fails on a wrong answer; at the end the feature compares the cluster with its [`ledger`].

mod api;
mod ledger;

mod bots;
mod incoming_webhooks;
mod outgoing_webhooks;
mod push;
mod reminders;
mod roles;
mod threads;
mod tokens;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use anyhow::{Context as _, Result};
use tokio::task::JoinSet;
use tokio::time::sleep;

use self::api::Api;
use self::bots::Bots;
use self::incoming_webhooks::IncomingWebhooks;
use self::outgoing_webhooks::OutgoingWebhooks;
use self::push::Push;
use self::reminders::Reminders;
use self::roles::Roles;
use self::threads::Threads;
use self::tokens::Tokens;
use crate::limits::ROUND_INTERVAL;

/// A part of the product, together with what its use must have caused.
trait Feature: Sized + Send + 'static {
    /// Its name in the report.
    const NAME: &'static str;

    /// Creates its accounts and its room.
    fn prepare(api: Api) -> impl Future<Output = Result<Self>> + Send;

    /// Uses the feature once. `number` counts the rounds from 0.
    fn round(&mut self, number: u64) -> impl Future<Output = Result<()>> + Send;

    /// Fails unless the cluster has the effects of all rounds. There was at least one.
    fn judge(&mut self) -> impl Future<Output = Result<()>> + Send;
}

/// The result for one feature.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Usage {
    pub feature: &'static str,
    /// How often it was used with success.
    pub rounds: u64,
    /// The first wrong answer, or what the judgement at the end has found.
    pub violation: Option<String>,
}

/// The running features. [`Product::finish`] ends them.
#[derive(Debug)]
pub struct Product {
    pub owner_token: String,
    /// A room in which the owner may post anything, because no feature checks it.
    pub scratch_room: u64,
    pause: Duration,
    is_ending: Arc<AtomicBool>,
    features: JoinSet<Usage>,
    not_run: Vec<&'static str>,
}

impl Product {
    /// Starts all features on a cluster without accounts: the first one becomes the owner.
    /// `reaches_loopback`: whether the gateways can and may send requests to 127.0.0.1 of this
    /// machine. Otherwise outgoing webhooks and notifications are [not run](Product::not_run).
    /// `pause` replaces the default time between two rounds.
    ///
    /// # Errors
    ///
    /// If the cluster refuses a preparation, or does not answer it in time.
    pub async fn start(
        gateways: Vec<String>,
        reaches_loopback: bool,
        pause: Option<Duration>,
    ) -> Result<Self> {
        let api = Api::sign_up_owner(gateways).await?;
        let mut product = Self {
            owner_token: api.owner.token.clone(),
            scratch_room: api.create_room("scratch", &[]).await?,
            pause: pause.unwrap_or(ROUND_INTERVAL),
            is_ending: Arc::default(),
            features: JoinSet::new(),
            not_run: Vec::new(),
        };
        product.add::<Threads>(&api).await?;
        product.add::<Roles>(&api).await?;
        product.add::<Tokens>(&api).await?;
        product.add::<Bots>(&api).await?;
        product.add::<IncomingWebhooks>(&api).await?;
        product.add::<Reminders>(&api).await?;
        if reaches_loopback {
            product.add::<OutgoingWebhooks>(&api).await?;
            product.add::<Push>(&api).await?;
        } else {
            product.not_run = vec![OutgoingWebhooks::NAME, Push::NAME];
        }
        Ok(product)
    }

    async fn add<F: Feature>(&mut self, api: &Api) -> Result<()> {
        let feature = Box::pin(F::prepare(api.clone())).await;
        let feature = feature.with_context(|| format!("prepare {}", F::NAME))?;
        let is_ending = Arc::clone(&self.is_ending);
        self.features.spawn(drive(feature, self.pause, is_ending));
        Ok(())
    }

    /// The features that need a receiver which the gateways cannot reach.
    #[must_use]
    pub fn not_run(&self) -> Vec<&'static str> {
        self.not_run.clone()
    }

    /// Lets each feature complete its round, and judges it. The cluster should be healthy by then.
    ///
    /// # Errors
    ///
    /// If a task has panicked. Violations are part of the result.
    pub async fn finish(mut self) -> Result<Vec<Usage>> {
        self.is_ending.store(true, Ordering::Relaxed);
        let mut all = Vec::new();
        while let Some(usage) = self.features.join_next().await {
            all.push(usage.context("the task of a feature")?);
        }
        all.sort_unstable_by_key(|usage| usage.feature);
        Ok(all)
    }
}

async fn drive<F: Feature>(mut feature: F, pause: Duration, is_ending: Arc<AtomicBool>) -> Usage {
    let (mut rounds, mut violation) = (0, None);
    while violation.is_none() && !is_ending.load(Ordering::Relaxed) {
        match Box::pin(feature.round(rounds)).await {
            Ok(()) => rounds += 1,
            Err(error) => violation = Some(format!("in round {rounds}: {error:#}")),
        }
        sleep(pause).await;
    }
    if violation.is_none() && rounds > 0 {
        let judged = Box::pin(feature.judge()).await;
        violation = judged.err().map(|error| format!("at the end: {error:#}"));
    }
    Usage {
        feature: F::NAME,
        rounds,
        violation,
    }
}
