//! Records in the audit log each server that joins or is removed. Every server that sees the change submits it,
//! so the entry does not depend on the server that made the change.

use std::collections::BTreeMap;
use std::sync::Arc;

use anyhow::Context as _;
use cluster_client::audit::record_server;
use cluster_client::local::roster;
use cluster_client::local::server_file::Local;
use proto::v1::record_transfer::Kind;
use tokio::time::sleep;

use crate::servers::limits::SYNC_INTERVAL;
use crate::servers::shared::Shared;

pub(crate) async fn follow(shared: Arc<Shared>) {
    let mut changes = shared.local.subscribe();
    let mut known = names_by_id(&changes.borrow_and_update());
    while changes.changed().await.is_ok() {
        let current = names_by_id(&changes.borrow_and_update());
        let removed = known.iter().filter(|(id, _)| !current.contains_key(*id));
        for (id, name) in removed.collect::<Vec<_>>() {
            record(&shared, Kind::ServerRemoved, id, name).await;
        }
        let joined = current.iter().filter(|(id, _)| !known.contains_key(*id));
        for (id, name) in joined.collect::<Vec<_>>() {
            record(&shared, Kind::ServerJoined, id, name).await;
        }
        known = current;
    }
}

fn names_by_id(local: &Local) -> BTreeMap<String, String> {
    let members = roster::members(&local.roster).into_iter();
    members
        .map(|one| (one.id.clone(), one.name.clone()))
        .collect()
}

/// Retries until the cluster has a quorum.
async fn record(shared: &Shared, kind: Kind, id: &str, name: &str) {
    loop {
        let recorded = async {
            let leader = shared.leader().await.context("there is no leader")?;
            record_server(&leader, kind, id, name).await
        };
        let result = Box::pin(recorded).await;
        let is_done = result.is_ok();
        shared.log_once("record a change of the servers in the audit log", result);
        if is_done {
            return;
        }
        sleep(SYNC_INTERVAL).await;
    }
}
