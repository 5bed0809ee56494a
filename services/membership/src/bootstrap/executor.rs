//! Executes the actions of bootstrapping: identifies replicas, then saves, installs and confirms
//! the genesis (the cluster's first configuration). All actions are idempotent.
//!
//! Input: [`Action`]s. Output: calls of `Admin`, the file, and [`Event`]s. Must hold: a disk counts
//! as holding a genesis only if it reports so under its own disk id. A successful installation does
//! not prove which disk responded, because two replicas may advertise the same address by mistake.

use std::time::Duration;

use ops::backoff::Backoff;
use ops::shutdown::Token;
use proto::v1::{
    ConfirmGenesisRequest, GetIdentityRequest, GetIdentityResponse, InstallGenesisRequest,
};
use tokio::task::JoinSet;

use crate::admin::{self, CallError};
use crate::bootstrap::{Action, Event};
use crate::genesis::{DiskId, Genesis};
use crate::limits::{CALL_TIMEOUT, ROUND_PAUSE};
use crate::service::Service;
use crate::store::Store;

/// Maximum pause between rounds without progress, for example while a replica is down for an hour.
const PAUSE_MAX: Duration = Duration::from_secs(4);

/// Executes the actions that [`Service::next_actions`] returns.
#[derive(Debug, Clone)]
pub struct Executor {
    service: Service,
    store: Store,
    tls: tls::Mutual,
}

impl Executor {
    #[must_use]
    pub fn new(service: Service, store: Store, tls: tls::Mutual) -> Self {
        Self {
            service,
            store,
            tls,
        }
    }

    /// Runs until `shutdown`, waiting while there is nothing to do.
    pub async fn run(self, shutdown: Token) {
        let mut previous: Vec<Action> = Vec::new();
        let mut backoff = Backoff::new(ROUND_PAUSE, PAUSE_MAX);
        while !shutdown.is_cancelled() {
            let actions = self.service.next_actions();
            if actions.is_empty() {
                backoff.reset();
                let _ = shutdown
                    .run_until_cancelled(self.service.wait_for_work())
                    .await;
                previous.clear();
                continue;
            }
            if actions == previous {
                // The previous round made no progress.
                let wait = tokio::time::timeout(backoff.next_pause(), self.service.wait_for_work());
                let _ = shutdown.run_until_cancelled(wait).await;
            } else {
                backoff.reset();
            }
            let round = self.round(&actions);
            let _ = shutdown.run_until_cancelled(round).await;
            previous = actions;
        }
    }

    /// Executes the actions concurrently.
    async fn round(&self, actions: &[Action]) {
        let mut tasks = JoinSet::new();
        for action in actions {
            let (executor, action) = (self.clone(), action.clone());
            tasks.spawn(async move { executor.perform(action).await });
        }
        while tasks.join_next().await.is_some() {}
    }

    /// Executes one action and reports its result as an event.
    pub async fn perform(&self, action: Action) {
        match action {
            Action::Identify { disk, address } => self.identify(disk, &address).await,
            Action::Persist { genesis, held } => self.persist(genesis, held).await,
            Action::Install {
                disk,
                address,
                genesis,
            } => {
                self.install(disk, &address, genesis).await;
            }
            Action::Confirm {
                disk,
                address,
                cluster_id,
            } => {
                self.confirm(disk, &address, cluster_id).await;
            }
        }
    }

    async fn persist(&self, genesis: Genesis, held: bool) {
        let store = self.store.clone();
        let saved = tokio::task::spawn_blocking(move || store.save(&genesis, held)).await;
        match saved {
            Ok(Ok(())) => self.service.on(Event::Persisted { held }),
            Ok(Err(error)) => {
                tracing::error!(%error, "cannot save the genesis; retrying");
            }
            Err(error) => tracing::error!(%error, "bug: the task that saves the genesis failed"),
        }
    }

    async fn identify(&self, expected: Option<DiskId>, address: &str) {
        match call_identity(&self.tls, address).await {
            Ok(identity) => self.on_identity(expected.as_ref(), address, identity),
            Err(error) => self.on_error(expected, address, "did not identify itself", error),
        }
        self.service.probed(address);
    }

    async fn install(&self, disk: DiskId, address: &str, genesis: Genesis) {
        let installed = call_install(&self.tls, address, genesis).await;
        // Trust only what the disk reports, whatever the install call returned. After a rejection, this finds
        // the other genesis that the disk holds.
        match (installed, call_identity(&self.tls, address).await) {
            (Ok(()), Ok(identity)) => self.on_identity(Some(&disk), address, identity),
            (Err(CallError::Refused(reason)), Ok(identity)) => {
                let blank = identity.genesis.is_none();
                let same = identity.disk_id == disk;
                self.on_identity(Some(&disk), address, identity);
                if blank && same {
                    let reason = format!("{address} rejected the genesis: {reason}");
                    self.service.on(Event::Refused { disk, reason });
                }
            }
            (Err(error), _) | (Ok(()), Err(error)) => {
                self.on_error(Some(disk), address, "did not store the genesis", error);
            }
        }
    }

    async fn confirm(&self, disk: DiskId, address: &str, cluster_id: String) {
        let confirmed = match call_confirm(&self.tls, address, cluster_id).await {
            Ok(()) => call_identity(&self.tls, address).await,
            Err(error) => Err(error),
        };
        match confirmed {
            Ok(identity) if identity.disk_id == disk && identity.confirmed => {
                tracing::info!(address, "genesis confirmed");
                self.service.on(Event::Confirmed { disk });
            }
            Ok(identity) => self.on_identity(Some(&disk), address, identity),
            Err(error) => self.on_error(Some(disk), address, "did not confirm the genesis", error),
        }
    }

    /// Handles the identity that a replica reports. `expected`: the disk that should be at this
    /// address.
    fn on_identity(&self, expected: Option<&DiskId>, address: &str, identity: GetIdentityResponse) {
        let GetIdentityResponse {
            disk_id: disk,
            genesis,
            confirmed,
            node,
        } = identity;
        if let Some(expected) = expected.filter(|expected| **expected != disk) {
            let reason = format!(
                "{address} responds with disk {disk}, expected {expected}: two replicas advertise the \
                 same address, or the replica has lost its disk"
            );
            self.service.on(Event::Refused {
                disk: expected.clone(),
                reason,
            });
        }
        let Some(genesis) = genesis.map(Genesis::from) else {
            if expected == Some(&disk) {
                self.service.on(Event::Blank { disk });
            }
            return;
        };
        match self.service.check_genesis(&disk, node, &genesis) {
            Ok(()) => self.service.on(Event::Holds {
                disk,
                genesis,
                confirmed,
            }),
            Err(error) => {
                tracing::warn!(address, %error, "a replica does not belong to this cluster");
                self.service.on(Event::Refused {
                    disk,
                    reason: error.to_string(),
                });
            }
        }
    }

    fn on_error(&self, disk: Option<DiskId>, address: &str, context: &str, error: CallError) {
        match error {
            CallError::Unavailable(reason) => tracing::debug!(address, reason, "{context}"),
            CallError::Refused(reason) => {
                tracing::warn!(address, reason, "{context}");
                if let Some(disk) = disk {
                    let reason = format!("{address} {context}: {reason}");
                    self.service.on(Event::Refused { disk, reason });
                }
            }
        }
    }
}

async fn call_identity(tls: &tls::Mutual, address: &str) -> Result<GetIdentityResponse, CallError> {
    let mut replica = admin::connect(tls, address, CALL_TIMEOUT).await?;
    let response = replica.get_identity(GetIdentityRequest {}).await?;
    Ok(response.into_inner())
}

async fn call_install(tls: &tls::Mutual, address: &str, genesis: Genesis) -> Result<(), CallError> {
    let request = InstallGenesisRequest {
        genesis: Some(genesis.into()),
    };
    let mut replica = admin::connect(tls, address, CALL_TIMEOUT).await?;
    replica.install_genesis(request).await?;
    Ok(())
}

async fn call_confirm(
    tls: &tls::Mutual,
    address: &str,
    cluster_id: String,
) -> Result<(), CallError> {
    let request = ConfirmGenesisRequest { cluster_id };
    let mut replica = admin::connect(tls, address, CALL_TIMEOUT).await?;
    replica.confirm_genesis(request).await?;
    Ok(())
}
