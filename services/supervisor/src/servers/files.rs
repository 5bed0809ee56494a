//! Keeps the roster and the data directory in step: reads what commands changed, and writes the trusted
//! CAs and the HTTPS certificate. The services reload those files by themselves.

use std::path::Path;
use std::sync::Arc;

use anyhow::Context as _;
use cluster_client::local::plan::{LOCAL_CLUSTER, certificates};
use cluster_client::local::server_file::{Local, https_directory};
use cluster_client::local::{ca, roster};
use tls::authority::{CERTIFICATE_LIFETIME, PEERS_FILE};
use tls::{CA_FILE, CERTIFICATE_FILE, KEY_FILE, Pin};
use tokio::sync::watch;
use tokio::time::timeout;

use crate::servers::limits::SYNC_INTERVAL;
use crate::servers::shared::Shared;

/// Sends each new roster to `written` once its files exist.
pub(crate) async fn follow(shared: Arc<Shared>, written: watch::Sender<Local>) {
    let data = &shared.data;
    let own_authority = certificates(data).join(ca::AUTHORITY).join(CA_FILE);
    let mut changes = shared.local.subscribe();
    loop {
        // The CA's certificate changes when it is renewed or rotated.
        let authority = std::fs::read_to_string(&own_authority).unwrap_or_default();
        shared.update(|local| {
            if local.server().authority != authority && !Pin::of_authorities(&authority).is_empty()
            {
                local.change_server(|server| server.authority = authority);
            }
        });
        let local = changes.borrow_and_update().clone();
        let result = write(data, &local);
        // On a full disk, the services keep their old files, but must follow the rest.
        let has_certificate = https_directory(data).join(CERTIFICATE_FILE).exists();
        if result.is_ok() || has_certificate || roster::served_certificate(&local.roster).is_none()
        {
            written.send_if_modified(|known| std::mem::replace(known, local) != *known);
        }
        shared.log_once("write the certificates", result);
        let _ = timeout(SYNC_INTERVAL, changes.changed()).await;
    }
}

pub(crate) fn write(data: &Path, local: &Local) -> anyhow::Result<()> {
    if !roster::is_shared(&local.roster) {
        return Ok(());
    }
    let members = roster::members(&local.roster).into_iter();
    let others = members.filter(|one| one.id != local.own);
    let peers: Vec<&str> = others.map(|one| one.authority.as_str()).collect();
    let certificates = certificates(data);
    let peers_file = certificates.join(ca::AUTHORITY).join(PEERS_FILE);
    if write_if_different(&peers_file, &peers.join("\n"))? {
        ca::ensure(&certificates, LOCAL_CLUSTER, CERTIFICATE_LIFETIME)?;
    }
    if let Some(certificate) = roster::served_certificate(&local.roster) {
        // A gateway that reads between the two writes keeps its old pair, and reads again.
        let directory = https_directory(data);
        write_if_different(&directory.join(KEY_FILE), &certificate.key)?;
        write_if_different(&directory.join(CERTIFICATE_FILE), &certificate.chain)?;
    }
    Ok(())
}

fn write_if_different(path: &Path, text: &str) -> anyhow::Result<bool> {
    if std::fs::read_to_string(path).is_ok_and(|found| found == text) {
        return Ok(false);
    }
    path.parent()
        .map_or(Ok(()), tls::create_directory)
        .and_then(|()| tls::replace(path, text, 0o600))
        .with_context(|| format!("cannot write {}", path.display()))?;
    Ok(true)
}
