//! Named faults, each with a bound for the recovery.
//!
//! Quorum loss, constrained election and chained nodes are the partial partitions of Ng et al.,
//! *Omni-Paxos*, section 2. Their bound of four election timeouts is that of the paper.
//! `docs/consensus.md` explains them under *Elections*.

use paxos::limits::ELECTION_TIMEOUT_MS;
use paxos::{Ballot, RoleName};
use simulator::environment::network::Micros;
use simulator::knobs::Knobs;
use simulator::world::World;

const PAPER_BOUND_US: Micros = 4 * ELECTION_TIMEOUT_MS * 1_000;
const SEEDS: u64 = 20;

/// A cluster under load, with a leader that all nodes follow.
fn settled(seed: u64, count: usize) -> (World, usize, Ballot) {
    let mut world = World::new(seed, Knobs::calm(count), 0);
    let elected = world.run_until(3_000_000, 1_000, |world| world.settled_leader().is_some());
    assert!(elected, "seed {seed}: a new cluster elects a leader");
    let pause = world.random.between(300_000, 600_000);
    run_for(&mut world, pause);
    let (leader, ballot) = world
        .settled_leader()
        .expect("without faults the leader stays");
    (world, leader, ballot)
}

/// Runs for a time, and fails on any violation.
pub(crate) fn run_for(world: &mut World, time: Micros) {
    world.run(world.now + time);
    assert_eq!(world.invariants.violation, None);
}

/// Kills a node for good.
pub(crate) fn kill(world: &mut World, node: usize) {
    world.crash(node, None);
    world.replicas[node].permanently_down = true;
}

pub(crate) fn elections(world: &World) -> u64 {
    world.counters.of(simulator::report::Mark::Elections)
}

/// Whether a happy leader above `ballot` has decided slots beyond `decided`.
fn has_leader_above(world: &World, ballot: Ballot, decided: u64) -> bool {
    (0..world.replicas.len())
        .filter_map(|node| world.status(node))
        .any(|status| {
            status.role == RoleName::Leader
                && status.happy
                && status.promised > ballot
                && status.decided.0 > decided
        })
}

/// The highest commit index of all running nodes.
fn highest_decided(world: &World) -> u64 {
    let statuses = (0..world.replicas.len()).filter_map(|node| world.status(node));
    statuses.map(|status| status.decided.0).max().unwrap_or(0)
}

/// Injects a fault in many seeds, and prints the times until a leader decides new slots. Returns
/// the median.
fn measure(
    name: &str,
    count: usize,
    bound_us: Micros,
    elections_max: u64,
    fault: impl Fn(&mut World, usize),
) -> Micros {
    let mut times = Vec::new();
    for seed in 0..SEEDS {
        let (mut world, leader, ballot) = settled(seed, count);
        fault(&mut world, leader);
        let (began, before) = (world.now, elections(&world));
        // Slots that were in flight when the fault struck may still be decided at the old ballot.
        let decided = highest_decided(&world);
        let again = |world: &World| has_leader_above(world, ballot, decided);
        let recovered = world.run_until(20 * bound_us, 1_000, again);
        assert!(recovered, "{name}, seed {seed}: no leader");
        assert_eq!(world.invariants.violation, None, "{name}, seed {seed}");
        times.push(world.now - began);
        let elections = elections(&world) - before;
        assert!(
            elections <= elections_max,
            "{name}, seed {seed}: {elections} elections"
        );
        keeps_its_leader(name, &mut world);
    }
    times.sort_unstable();
    let (median, worst) = (
        times[times.len() / 2] / 1_000,
        times[times.len() - 1] / 1_000,
    );
    println!("{name}: median {median} ms, worst {worst} ms of {SEEDS} seeds");
    assert!(worst * 1_000 <= bound_us, "{name}: {times:?}");
    median * 1_000
}

/// Checks that the new leader stays, and that clients get answers.
fn keeps_its_leader(name: &str, world: &mut World) {
    let (before, acknowledged) = (elections(world), world.clients.acknowledged());
    run_for(world, 3_000_000);
    assert!(elections(world) <= before + 1, "{name}: elections continue");
    assert!(
        world.clients.acknowledged() > acknowledged + 10,
        "{name}: commands are acknowledged"
    );
}

#[test]
fn replaces_a_crashed_leader() {
    for count in [3, 5] {
        let name = format!("leader of {count} crashes");
        measure(&name, count, 450_000, 2, kill);
        let name = format!("leader of {count} loses power");
        measure(&name, count, 450_000, 2, |world, leader| {
            world.lose_power(leader, None);
        });
    }
}

/// Quorum loss: the old leader is alive, but only one other node reaches a majority.
#[test]
fn moves_leadership_to_the_only_connected_node() {
    measure("quorum loss", 5, PAPER_BOUND_US, 1, |world, leader| {
        let hub = (leader + 1) % 5;
        world.network.keep_only(|from, to| from == hub || to == hub);
    });
}

/// Constrained election: the leader is gone, and the only node that reaches a majority lacks rows.
#[test]
fn elects_a_lagging_node_if_only_it_reaches_a_majority() {
    measure(
        "constrained election",
        5,
        PAPER_BOUND_US,
        1,
        |world, leader| {
            let hub = (leader + 1) % 5;
            for node in (0..5).filter(|node| *node != hub) {
                world.network.cut_both(hub, node);
            }
            run_for(world, 150_000);
            let behind = world.status(hub).expect("the hub runs").decided;
            let ahead = world.status(leader).expect("the leader runs").decided;
            assert!(behind < ahead, "the hub lacks rows");
            let gone = move |node| node == leader;
            let linked = move |from, to| (from == hub || to == hub) && !gone(from) && !gone(to);
            world.network.keep_only(linked);
        },
    );
}

/// Chained: the nodes form the row B - A - C. B leads. C cannot reach B, but A reports that there
/// is a leader.
#[test]
fn keeps_the_leader_of_a_chained_network() {
    let mut longest = 0;
    for seed in 0..SEEDS {
        let (mut world, leader, _) = settled(seed, 3);
        let middle = (leader + 1) % 3;
        world
            .network
            .keep_only(|from, to| from == middle || to == middle);
        let (before, done, cut) = (elections(&world), world.clients.acknowledged(), world.now);
        let served = world.run_until(PAPER_BOUND_US, 1_000, |w| {
            w.clients.acknowledged() > done + 4
        });
        assert!(served, "seed {seed}: commands are acknowledged again");
        longest = longest.max(world.now - cut);
        run_for(&mut world, 5_000_000);
        assert!(
            elections(&world) <= before + 1,
            "seed {seed}: at most one election"
        );
        assert!(
            world.clients.acknowledged() > done + 10,
            "seed {seed}: commands are acknowledged"
        );
        let far = world
            .status((leader + 2) % 3)
            .expect("the far node runs")
            .decided
            .0;
        let lag = highest_decided(&world) - far;
        assert!(
            lag <= 200,
            "seed {seed}: the far node catches up through the middle; its lag is {lag}"
        );
    }
    println!(
        "chained: at most {} ms until commands are acknowledged",
        longest / 1_000
    );
}

/// One directed link fails for good.
#[test]
fn settles_on_one_leader_despite_a_one_way_link() {
    let (mut most, mut longest) = (0, 0);
    for count in [3, 5] {
        for seed in 0..SEEDS {
            for inwards in [true, false] {
                let (mut world, leader, _) = settled(seed, count);
                let other = (leader + 1 + seed as usize % (count - 1)) % count;
                let (from, to) = if inwards {
                    (other, leader)
                } else {
                    (leader, other)
                };
                world.network.cut_one_way(from, to);
                let (done, before, cut) =
                    (world.clients.acknowledged(), elections(&world), world.now);
                let served = |world: &World| world.clients.acknowledged() > done + 4;
                let again = world.run_until(PAPER_BOUND_US, 1_000, served);
                assert!(again, "seed {seed}: commands are acknowledged again");
                longest = longest.max(world.now - cut);
                run_for(&mut world, 5_000_000);
                most = most.max(elections(&world) - before);
                assert!(
                    elections(&world) <= before + 1,
                    "seed {seed}: at most one election"
                );
                assert!(
                    world.clients.acknowledged() > done + 10,
                    "seed {seed}: commands are acknowledged"
                );
            }
        }
    }
    let ms = longest / 1_000;
    println!("one-way links: at most {most} elections, {ms} ms until commands are acknowledged");
}

/// The heartbeats of the leader arrive, but its proposals do not.
#[test]
fn replaces_a_leader_whose_proposals_are_stuck() {
    measure("lost proposals", 5, 1_600_000, 1, |world, leader| {
        world.network.muted = Some((world.replicas[leader].host, Micros::MAX));
    });
}

/// A quorum still decides without the leader's disk. But the leader cannot apply, and so cannot
/// answer.
#[test]
fn replaces_a_leader_whose_disk_hangs() {
    measure(
        "hanging disk of the leader",
        5,
        1_600_000,
        1,
        |world, leader| {
            world.replicas[leader].disk.latency_us = (60_000_000, 60_000_000);
        },
    );
}

/// If a commit takes 300 ms, the election timeout grows to three commits, and the paper's bound to
/// four of these timeouts. The median must stay below two, because most elections should need only
/// one candidate.
#[test]
fn elects_a_leader_on_slow_disks() {
    let timeout_us = 3 * 300_000;
    let name = "crash with commits of 300 ms";
    let median_us = measure(name, 5, 4 * timeout_us, 2, |world, leader| {
        for replica in &mut world.replicas {
            replica.disk.latency_us = (250_000, 350_000);
        }
        run_for(world, 3_000_000);
        kill(world, leader);
    });
    assert!(median_us <= 2 * timeout_us, "{name}: median {median_us} us");
}

#[test]
fn recovers_after_a_total_power_loss() {
    measure("power loss of all nodes", 5, 900_000, 2, |world, _| {
        for node in 0..5 {
            world.lose_power(node, Some(1_000));
        }
    });
}

/// While no node is reachable, no other leader can be elected. So the old one resumes at its
/// ballot.
#[test]
fn resumes_the_same_leader_after_a_total_network_failure() {
    for seed in 0..SEEDS {
        let (mut world, leader, ballot) = settled(seed, 5);
        let before = elections(&world);
        world.network.keep_only(|_, _| false);
        run_for(&mut world, 2_000_000);
        let status = world.status(leader).expect("the leader runs");
        let is_paused = !status.accepts_proposals && status.role == RoleName::Leader;
        assert!(
            is_paused,
            "seed {seed}: it keeps leadership, but refuses proposals"
        );
        world.network.heal();
        let done = world.clients.acknowledged();
        run_for(&mut world, 2_500_000);
        assert_eq!(elections(&world), before, "seed {seed}: no election");
        let settled = world.settled_leader();
        assert_eq!(
            settled,
            Some((leader, ballot)),
            "seed {seed}: the same leader"
        );
        assert!(
            world.clients.acknowledged() > done + 10,
            "seed {seed}: commands are acknowledged"
        );
    }
}
