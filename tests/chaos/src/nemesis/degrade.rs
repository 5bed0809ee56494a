//! Begins faults that leave a process running but half broken: its disk, or some of its links.

use anyhow::{Context as _, Result};
use fastrand::Rng;

use super::install::Injection;
use super::{End, Nemesis, partition};
use crate::environment::{Disk, Environment, Impairment, Link, Name};
use crate::limits::{ROUND_TRIP_MS, SILENT_LOSS_PER_MILLE, SLOW_SYNC_MS};
use crate::watch::View;

impl<G: Environment> Nemesis<G> {
    pub(super) async fn slow_disk(&mut self, one: &Name, random: &mut Rng) -> Result<Injection> {
        let sync_ms = random.u32(SLOW_SYNC_MS);
        self.environment
            .set_disk(one, Disk::Slow { sync_ms })
            .await?;
        Ok(Injection::of(
            one,
            End::Disk,
            format!("each sync takes {sync_ms} ms"),
        ))
    }

    pub(super) async fn hang_disk(&mut self, one: &Name) -> Result<Injection> {
        self.environment.set_disk(one, Disk::Hung).await?;
        Ok(Injection::of(one, End::Disk, "its disk hangs"))
    }

    /// Cuts the link between a process and one replica, which is usually the leader.
    pub(super) fn cut_link(
        &self,
        one: &Name,
        is_one_way: bool,
        view: &View,
        random: &mut Rng,
    ) -> Result<Injection> {
        let mut others = self.replica_names();
        others.retain(|name| name != one);
        let leader = view
            .leader
            .clone()
            .filter(|leader| leader != one && random.u8(0..4) > 0);
        let other = leader.or_else(|| random.choice(others));
        let other = other.context("there is no other replica")?;
        let mut ends = [one.clone(), other];
        random.shuffle(&mut ends);
        let [a, b] = ends.each_ref().map(|name| view.title(name));
        let (cut, words) = if is_one_way {
            let [from, to] = ends;
            (
                [Link { from, to }].into(),
                format!("nothing from {a} reaches {b}"),
            )
        } else {
            let cut = partition::between(&ends[..1], &ends[1..]);
            (cut, format!("{a} and {b} cannot reach each other"))
        };
        Ok(Injection {
            cut,
            ..Injection::of(one, End::Network, words)
        })
    }

    /// Drops some or all packets of a process, and resets no connection.
    pub(super) async fn lose_packets(&mut self, one: &Name, random: &mut Rng) -> Result<Injection> {
        if random.u8(0..3) == 0 {
            let mut others = self.replica_names();
            others.extend(self.environment.gateways());
            others.push(self.environment.membership());
            others.retain(|name| name != one);
            return Ok(Injection {
                cut: partition::between(std::slice::from_ref(one), &others),
                ..Injection::of(one, End::Network, "all its packets are lost")
            });
        }
        let lost_per_mille = random.u64(SILENT_LOSS_PER_MILLE);
        let impairment = Impairment {
            lost_per_mille,
            ..Impairment::default()
        };
        self.environment.impair(one, impairment).await?;
        let words = format!("{} % of its packets are lost", lost_per_mille / 10);
        Ok(Injection::of(one, End::Impairment, words))
    }

    /// Restarts a process far from all others, so that it must open every connection over that distance.
    pub(super) async fn move_away(&mut self, one: &Name, random: &mut Rng) -> Result<Injection> {
        let delay_ms = random.u64(ROUND_TRIP_MS) / 2;
        let impairment = Impairment {
            delay_ms,
            ..Impairment::default()
        };
        self.environment.stop(one).await?;
        self.environment.impair(one, impairment).await?;
        self.environment.start(one).await?;
        let words = format!("restarted with a round trip of {} ms", 2 * delay_ms);
        Ok(Injection::of(one, End::Impairment, words))
    }
}
