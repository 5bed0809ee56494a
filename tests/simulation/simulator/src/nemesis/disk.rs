//! Faults of disks: slow, full or failing; damaged, missing or misplaced rows; wiped or rolled
//! back.

use std::rc::Rc;

use super::random_time;
use crate::environment::disk::LATENCY_US;
use crate::environment::network::Micros;
use crate::replica::DiskStatus;
use crate::report::Mark;
use crate::world::World;

pub(super) fn slow(world: &mut World, victim: usize) {
    let slowest = world.random.pick(&[2_000, 2_000, 20_000, 100_000, 400_000]);
    let apply_us = world.random.pick(&[200, 2_000, 50_000]);
    if slowest > LATENCY_US.1 {
        world.counters.hit(Mark::SlowDisks);
    }
    let replica = &mut world.replicas[victim];
    replica.disk.latency_us = (slowest / 10, slowest);
    replica.apply_us = apply_us;
}

pub(super) fn full(world: &mut World, victim: usize) {
    world.counters.hit(Mark::FullDisks);
    world.replicas[victim].full_until = random_time(world, 100_000, 3_000_000);
}

pub(super) fn sync_error(world: &mut World, victim: usize) {
    world.replicas[victim].disk.next_commit_fails = true;
}

/// The time until a node with a damaged disk restarts.
fn pause(world: &mut World) -> Micros {
    world.random.between(5_000, 800_000)
}

/// Damages one to three rows while the node has no power.
pub(super) fn damage(world: &mut World, victim: usize) {
    if !world.may_lose_data(victim) {
        return;
    }
    let pause = pause(world);
    world.lose_power(victim, Some(pause));
    let count = world.random.between(1, 3);
    for _ in 0..count {
        let rows: Vec<_> = world.replicas[victim]
            .disk
            .image
            .rows
            .keys()
            .copied()
            .collect();
        // Half of the damage goes to the last ten rows, because the undecided ones are there.
        let recent = rows.len().saturating_sub(10);
        let from = if world.random.per_mille(500) {
            recent
        } else {
            0
        };
        if let Some(slot) = world.random.pick_any(&rows[from..]) {
            world.counters.hit(Mark::DamagedRows);
            world.log(victim, || format!("{slot} is damaged on its disk"));
            world.replicas[victim].disk.image.damaged.insert(slot);
        }
    }
}

/// Puts the log into quarantine, as if a write had been lost or misplaced.
pub(super) fn quarantine(world: &mut World, victim: usize) {
    if world.may_lose_data(victim) {
        let pause = pause(world);
        world.lose_power(victim, Some(pause));
        let replica = &mut world.replicas[victim];
        replica.disk.image.quarantined = true;
        replica.disk_status = DiskStatus::Lost;
    }
}

/// Replaces a disk. If some disks are already lost, it replaces one of those.
pub(super) fn wipe(world: &mut World, victim: usize) {
    let lost: Vec<usize> = (world.hosts.iter().copied())
        .filter(|node| world.replicas[*node].disk_status == DiskStatus::Lost)
        .collect();
    if let Some(node) = world.random.pick_any(&lost) {
        world.replace_disk(node);
    } else if world.may_lose_data(victim) {
        world.counters.hit(Mark::WipedDisks);
        world.replace_disk(victim);
    }
}

/// Rolls the disk back to a backup, as if an operator had restored one. If the protocol could not
/// detect that, a new backup may be taken instead.
pub(super) fn roll_back(world: &mut World, victim: usize) {
    let replica = &world.replicas[victim];
    let Some(backup) = &replica.backup else {
        back_up(world, victim);
        return;
    };
    let to = backup.0.disk_seq;
    if !world.may_roll_back(victim, &backup.0) {
        if world.random.per_mille(200) {
            back_up(world, victim);
        }
        return;
    }
    world.counters.hit(Mark::DisksRolledBack);
    let pause = pause(world);
    world.lose_power(victim, Some(pause));
    // Either only the log is rolled back, or the log and the state. A log behind its state goes
    // into quarantine at the next start.
    let log_only = world.random.per_mille(300);
    let replica = &mut world.replicas[victim];
    if let Some((image, stored)) = replica.backup.take().map(|backup| *backup) {
        replica.disk.image = image;
        if !log_only {
            replica.state = (*stored).clone();
            replica.stored = stored;
        }
    }
    replica.disk_status = DiskStatus::Lost;
    replica.rolled_back = true;
    world.log(victim, || {
        format!("its disk is rolled back to transaction {to}")
    });
}

fn back_up(world: &mut World, victim: usize) {
    let replica = &mut world.replicas[victim];
    if replica.can_vote() && replica.id().is_some() {
        let image = replica.disk.image.clone();
        replica.backup = Some(Box::new((image, Rc::clone(&replica.stored))));
    }
}
