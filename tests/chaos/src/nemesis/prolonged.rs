//! Begins the steps that test the health signals: faults that outlast their deadlines, and quiet
//! periods.

use std::time::Duration;

use anyhow::Result;
use checker::limits::REPORT_DEADLINE_MS;
use fastrand::Rng;
use proto::v1::get_status_response::Phase;
use tokio::time::Instant;

use super::install::Injection;
use super::{End, Nemesis, partition, tolerance};
use crate::environment::{ArchiveFault, Disk, Environment, Name};
use crate::kind::Kind;
use crate::limits::JUDGED_MS;
use crate::watch::View;

impl<G: Environment> Nemesis<G> {
    /// Cuts a gateway off from all replicas, and half of the time from membership too.
    pub(super) fn isolate_gateway(&self, gateway: &Name, random: &mut Rng) -> Injection {
        let mut others = self.replica_names();
        let words = if random.bool() {
            others.push(self.environment.membership());
            "cut off from all replicas and from membership"
        } else {
            "cut off from all replicas"
        };
        Injection {
            cut: partition::between(std::slice::from_ref(gateway), &others),
            ..Injection::of(gateway, End::Network, words)
        }
    }

    /// Hangs the disk of the first voter, and kills or hangs each other one. Pauses the standbys, so
    /// that none of these voters is replaced.
    pub(super) async fn fail_voters(
        &mut self,
        targets: &[Name],
        view: &View,
        random: &mut Rng,
    ) -> Result<Injection> {
        let (voters, standbys): (Vec<&Name>, Vec<&Name>) =
            targets.iter().partition(|name| view.votes(name));
        let mut words = Vec::new();
        for name in standbys {
            self.environment.pause(name).await?;
            words.push(format!("standby {} is paused", view.title(name)));
        }
        for (index, name) in voters.into_iter().enumerate() {
            if index > 0 && random.bool() {
                self.environment.kill(std::slice::from_ref(name)).await?;
                self.done.killed += 1;
                words.push(format!("{} is killed", view.title(name)));
            } else {
                self.environment.set_disk(name, Disk::Hung).await?;
                words.push(format!("the disk of {} hangs", view.title(name)));
            }
        }
        Ok(Injection::new(targets, End::Revive, words.join(", ")))
    }

    pub(super) async fn break_archive(&mut self, fault: ArchiveFault) -> Result<Injection> {
        let words = self.environment.set_archive_fault(Some(fault)).await?;
        Ok(Injection::new(&[], End::Archive, words))
    }

    /// Whether a fault of the archive has reached its deadline, or will before restarted replicas
    /// can report it.
    pub(super) fn is_archive_fault_ending(&self) -> bool {
        let soon = Instant::now() + Duration::from_millis(2 * JUDGED_MS + REPORT_DEADLINE_MS);
        let mut active = self.active.iter();
        active.any(|one| one.fault.kind == Kind::ArchiveUnmount.name() && one.until < soon)
    }

    /// Whether a replica has found damage that an earlier fault left on its disk. The cluster is then
    /// not healthy, although no fault is active.
    pub(super) fn has_found_old_damage(&self) -> bool {
        let view = self.view();
        let mut suspects = self
            .suspect_disks
            .iter()
            .filter_map(|name| view.statuses.get(name));
        suspects.any(|one| {
            one.phase() == Phase::Quarantined || one.damaged_slots > 0 || !one.trouble.is_empty()
        })
    }
}

/// The voters that `no-redundancy` or `no-quorum` breaks, followed by all standbys.
pub(super) fn voters_and_standbys(
    kind: Kind,
    replicas: Vec<Name>,
    view: &View,
    random: &mut Rng,
) -> Result<Vec<Name>, String> {
    let (mut voters, standbys): (Vec<Name>, Vec<Name>) =
        replicas.into_iter().partition(|name| view.votes(name));
    let count = tolerance::minority(view.voters.len()) + usize::from(kind == Kind::NoQuorum);
    if count == 0 || voters.len() < count {
        return Err("there are too few voters".to_owned());
    }
    random.shuffle(&mut voters);
    voters.truncate(count);
    Ok([voters, standbys].concat())
}
