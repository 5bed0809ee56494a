//! Chooses which replicas a server runs. The replica in slot 2 has the directory `r2` and the second
//! replica port.
//!
//! The membership service moves the voters. This module only provides empty replicas for it, and removes
//! those that a server no longer needs. Must hold: a voter is never stopped, and a directory is deleted
//! only if the leader confirms twice, [`KEEP_FOR`] apart, that its replica does not vote.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use anyhow::Context as _;
use cluster_client::local::ca;
use cluster_client::local::plan::{ARCHIVER, LOCAL_CLUSTER, Plan, REPLICAS_MAX, certificates};
use cluster_client::local::server_file::{self, Local};
use cluster_client::remote;
use cluster_client::servers::Leader;
use proto::v1::GetStatusResponse;
use proto::v1::get_status_response::Phase;
use tls::authority::CERTIFICATE_LIFETIME;

/// Longer than a change of voters, which may be promoting the replica just as it is stopped.
const KEEP_FOR: Duration = Duration::from_secs(15);

/// Directories are moved here first, so that a crash leaves no half-deleted replica.
pub(crate) const TRASH: &str = "deleted";

#[derive(Default)]
pub(crate) struct Slots {
    /// The stopped replicas that still have their directories: their node ids, and when they stopped.
    stopped: BTreeMap<u16, (u64, Instant)>,
}

impl Slots {
    /// The slots to run: `wanted` many, or more while the others still vote.
    pub(crate) async fn choose(
        &mut self,
        wanted: usize,
        data: &Path,
        plan: &Plan,
        leader: impl Future<Output = Option<Leader>>,
    ) -> Vec<u16> {
        let runs = |slot: &u16| directory(data, *slot).exists() && !self.stopped.contains_key(slot);
        let (mut running, mut free): (Vec<u16>, Vec<u16>) = (1..=REPLICAS_MAX).partition(runs);
        free.sort_by_key(|slot| !self.stopped.contains_key(slot));
        for slot in free.into_iter().take(wanted.saturating_sub(running.len())) {
            self.stopped.remove(&slot);
            running.push(slot);
        }
        if (running.len() > wanted || !self.stopped.is_empty())
            && let Some(leader) = leader.await
        {
            self.review_stopped(&leader, data);
            for slot in running.clone().into_iter().rev() {
                if running.len() > wanted
                    && let Some(status) = status(plan, slot).await
                    && is_dispensable(&status, &leader)
                {
                    tracing::info!(slot, "stopping a replica that this server no longer needs");
                    self.stopped.insert(slot, (status.node, Instant::now()));
                    running.retain(|other| *other != slot);
                }
            }
        }
        running.sort_unstable();
        running
    }

    fn review_stopped(&mut self, leader: &Leader, data: &Path) {
        self.stopped.retain(|slot, (node, since)| {
            let votes = leader.status.voters.contains(node);
            let is_deleted = !votes
                && since.elapsed() > KEEP_FOR
                && delete(data, &directory(data, *slot)).is_ok();
            !votes && !is_deleted
        });
    }
}

fn is_dispensable(replica: &GetStatusResponse, leader: &Leader) -> bool {
    let is_known = replica.node != 0 && replica.cluster_id == leader.status.cluster_id;
    let votes = replica.voter || leader.status.voters.contains(&replica.node);
    replica.phase() == Phase::Unformed && replica.node == 0 || is_known && !votes
}

pub(crate) fn directory(data: &Path, slot: u16) -> PathBuf {
    data.join(format!("r{slot}"))
}

/// `None` if the replica does not respond.
pub(crate) async fn status(plan: &Plan, slot: u16) -> Option<GetStatusResponse> {
    let address = format!("127.0.0.1:{}", plan.replica_port(slot));
    remote::status(&address).await.ok()
}

/// Deletes a directory of `data` in the background. A missing one is no error.
pub(crate) fn delete(data: &Path, directory: &Path) -> std::io::Result<()> {
    if directory.exists() {
        let target = data.join(TRASH).join(uuid::Uuid::new_v4().to_string());
        std::fs::create_dir_all(data.join(TRASH))?;
        std::fs::rename(directory, &target)?;
        tracing::info!(directory = %directory.display(), "deleted");
        std::thread::spawn(move || std::fs::remove_dir_all(target));
    }
    Ok(())
}

/// Where the CA of a joining server waits until [`discard_data`] installs it.
pub(crate) fn new_authority(data: &Path) -> PathBuf {
    server_file::directory(data).join("joining").join("ca")
}

/// Deletes the cluster that this server had before it joined another one, and installs its new CA. It can be
/// repeated after an interruption.
pub(crate) fn discard_data(data: &Path) -> anyhow::Result<()> {
    let replicas = (1..=REPLICAS_MAX).map(|slot| directory(data, slot));
    let others = [
        data.join("membership"),
        data.join(ARCHIVER),
        server_file::https_directory(data),
    ];
    for directory in replicas.chain(others) {
        delete(data, &directory)
            .with_context(|| format!("cannot delete {}", directory.display()))?;
    }
    let (new_authority, certificates) = (new_authority(data), certificates(data));
    if new_authority.exists() {
        delete(data, &certificates)
            .and_then(|()| tls::create_directory(&certificates))
            .and_then(|()| std::fs::rename(&new_authority, certificates.join(ca::AUTHORITY)))
            .context("cannot install this server's new CA")?;
    }
    ca::ensure(&certificates, LOCAL_CLUSTER, CERTIFICATE_LIFETIME)?;
    std::fs::File::open(data)?.sync_all()?;
    Local::update(data, |local| {
        local.discards_data = false;
        Ok(())
    })
}
