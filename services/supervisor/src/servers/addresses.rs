//! A server is known by its key, and its address in the roster is a hint. This module corrects the hints.
//!
//! A server that cannot reach another one looks for its key at the address from which it last called, and at the
//! addresses of other silent servers. The roster takes the correction to all, including the server that has moved.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use cluster_client::local::roster;
use cluster_client::servers::probe;
use futures_util::future::join_all;
use proto::v1::RosterServer;

use crate::identity;
use crate::network::{ip_address, is_own_address};
use crate::servers::limits::{NAME_KEPT_FOR, SERVER_DOWN_AFTER};
use crate::servers::shared::Shared;

/// Looks for a server that has not been at its address for `missing_for`.
pub(crate) async fn search(shared: &Shared, server: &RosterServer, missing_for: Duration) {
    let (local, reached) = (shared.local(), shared.reached());
    let is_name = ip_address(&server.host).is_none();
    let mut hosts: BTreeSet<String> = {
        let observed = shared.observed();
        // With a broken link, two servers would otherwise take turns at changing the address of a third.
        let mut reports = reached
            .iter()
            .filter_map(|id| observed.peers.get(id)?.report.as_ref());
        if reports.any(|report| report.reaches.contains(&server.id))
            || (is_name && missing_for < NAME_KEPT_FOR)
        {
            return;
        }
        let call = observed
            .peers
            .get(&server.id)
            .and_then(|peer| peer.last_call.clone());
        let call = call.filter(|(_, at)| at.elapsed() < SERVER_DOWN_AFTER);
        call.map(|(host, _)| host).into_iter().collect()
    };
    let silent = roster::members(&local.roster)
        .into_iter()
        .filter(|one| !reached.contains(&one.id));
    hosts.extend(
        silent
            .map(|one| one.host.clone())
            .filter(|host| !is_own_address(host)),
    );
    hosts.remove(&server.host);
    let check = async |host: String| {
        let address = format!("{host}:{}", server.port);
        probe(&address, &server.authority, &local.own)
            .await
            .map(|_| host)
    };
    let Some(host) = join_all(hosts.into_iter().map(check))
        .await
        .into_iter()
        .flatten()
        .next()
    else {
        return;
    };
    tracing::warn!(
        server = server.name,
        from = server.host,
        to = host,
        "a server has a new address"
    );
    shared.update(|local| {
        // Another server may have been faster.
        if let Some(entry) = local.roster.servers.iter_mut().find(|one| *one == server) {
            entry.host = host;
            entry.version += 1;
        }
    });
}

/// Acts on each change of this server's address. It may mean that a clone has taken its place.
pub(crate) async fn follow_own(shared: Arc<Shared>) {
    let mut changes = shared.local.subscribe();
    let mut host = shared.local().server().host;
    loop {
        tls::set_own_host(&host);
        let _ = changes
            .wait_for(|local| local.server().host != host)
            .await
            .is_ok();
        let local = shared.local();
        host = local.server().host;
        if identity::has_twin(&local).await {
            shared.update(|local| local.change_machine(|machine| machine.is_copy = true));
        }
    }
}
