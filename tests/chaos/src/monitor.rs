//! Watches the cluster as an operator would, and records what is really the case, for the claims
//! C8 and C9.
//!
//! The signals are `chatterbox status` (`signals`) and the alerts (`prometheus`). The facts are
//! messages sent at each gateway (`sends`), restores of the archive (`restores`), and the
//! nemesis's record of its faults.

mod prometheus;
mod restores;
mod sends;
mod signals;

use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};

use anyhow::Result;
use checker::health::{Observations, Span};
use tokio::sync::watch;
use tokio::task::JoinSet;
use workload::Product;

use self::prometheus::Prometheus;
use self::restores::Restorer;
use self::sends::Sender;
use self::signals::Sampler;
use crate::clock::RunStart;
use crate::environment::{Environment, Monitored};
use crate::progress::RunLog;
use crate::watch::Watched;

/// The observations so far, which all tasks of the monitor add to.
#[derive(Clone, Debug)]
struct Journal {
    observed: Arc<Mutex<Observations>>,
    start: RunStart,
    log: RunLog,
}

impl Journal {
    fn with<T>(&self, access: impl FnOnce(&mut Observations) -> T) -> T {
        // Every change is complete before the guard is dropped.
        access(&mut self.observed.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// The time from `from_ms` until now.
    fn since(&self, from_ms: u64) -> Span {
        Span {
            from_ms,
            to_ms: self.start.ms(),
        }
    }
}

/// Dropping it ends its tasks and Prometheus.
#[derive(Debug)]
pub struct Monitor {
    journal: Journal,
    /// They run until they are aborted.
    observers: JoinSet<()>,
    /// Its one task ends after `is_ending` is set.
    restorer: JoinSet<()>,
    is_ending: watch::Sender<bool>,
}

/// The parts of a run that the monitor observes.
#[derive(Debug)]
pub struct Subject<'a, G> {
    pub environment: &'a G,
    pub monitored: Monitored,
    pub watched: &'a Watched,
    pub product: &'a Product,
}

impl Monitor {
    /// Evaluates the alert rules in the file `rules`, if Prometheus is installed.
    pub async fn start<G: Environment>(
        subject: Subject<'_, G>,
        rules: &Path,
        folder: &Path,
        start: RunStart,
        log: &RunLog,
    ) -> Result<Self> {
        let (environment, monitored) = (subject.environment, subject.monitored);
        let journal = Journal {
            observed: Arc::default(),
            start,
            log: log.clone(),
        };
        let prometheus = Prometheus::start(rules, &monitored.metrics_targets, folder).await?;
        match &prometheus {
            Some(prometheus) => journal.with(|all| all.rules = Some(prometheus.rules.clone())),
            None => log.line("absent    alerts                 Prometheus is missing (make setup)"),
        }
        let mut observers = JoinSet::new();
        let sampler = Sampler {
            membership: environment.membership_url(),
            watched: subject.watched.clone(),
            prometheus,
        };
        observers.spawn(sampler.run(journal.clone()));
        for (gateway, url) in environment
            .gateways()
            .into_iter()
            .zip(environment.gateway_urls())
        {
            let sender = Sender {
                gateway,
                url,
                token: subject.product.owner_token.clone(),
                room: subject.product.scratch_room,
            };
            observers.spawn(sender.run(journal.clone()));
        }
        let is_ending = watch::Sender::new(false);
        let restorer = Restorer {
            archive: monitored.archive,
            is_ending: is_ending.subscribe(),
        };
        Ok(Self {
            restorer: JoinSet::from_iter([restorer.run(journal.clone())]),
            journal,
            observers,
            is_ending,
        })
    }

    /// Restores the archive once more. If that fails, keeps observing until the archive is repaired
    /// or the signals can be judged.
    pub async fn finish(mut self) -> Observations {
        self.is_ending.send_replace(true);
        self.restorer.join_all().await;
        self.observers.shutdown().await;
        self.journal.with(std::mem::take)
    }
}
