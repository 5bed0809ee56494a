//! What a sleeping cluster costs, and how soon it notices each kind of failure.
//!
//! `docs/consensus.md` quotes the bounds under *Sleep*.

use paxos::limits::HEARTBEAT_MS;
use paxos::{Ballot, RoleName};
use simulator::environment::network::Micros;
use simulator::knobs::Knobs;
use simulator::report::Mark;
use simulator::world::World;

use crate::scenarios::{elections, kill, run_for};

const SEEDS: u64 = 20;
const MS: Micros = 1_000;
const SECOND: Micros = 1_000 * MS;
const MINUTE: Micros = 60 * SECOND;
/// After this time without an answer, a gateway asks all replicas for their status.
const GATEWAY_PATIENCE: Micros = 250 * MS;

/// One writer that keeps to the leader, as a gateway does.
fn knobs(voters: usize) -> Knobs {
    Knobs {
        clients: 1,
        strays: 0,
        ..Knobs::calm(voters)
    }
}

/// A cluster that has been under load for some seconds, and its leader.
fn loaded(seed: u64, knobs: Knobs) -> (World, usize, Ballot) {
    let mut world = World::new(seed, knobs, 0);
    let time = world.random.between(5 * SECOND, 6 * SECOND);
    run_for(&mut world, time);
    let (leader, ballot) = world.settled_leader().expect("a leader");
    (world, leader, ballot)
}

/// A cluster that has been idle for a minute, and its leader.
fn idle(seed: u64, knobs: Knobs) -> (World, usize, Ballot) {
    let (mut world, leader, ballot) = loaded(seed, knobs);
    world.clients.active = false;
    let time = world.random.between(MINUTE, MINUTE + SECOND);
    run_for(&mut world, time);
    assert_eq!(world.settled_leader(), Some((leader, ballot)));
    (world, leader, ballot)
}

/// Makes the writer send one command, and returns when it has.
fn send_one(world: &mut World) {
    world.clients.active = true;
    assert!(world.run_until(SECOND, 100, |world| !world.clients.idle()));
    world.clients.active = false;
}

/// The messages and ticks of all nodes while `action` runs.
fn cost(world: &mut World, action: impl FnOnce(&mut World)) -> [u64; 2] {
    let marks = [Mark::Messages, Mark::Ticks];
    let before = world.counters.clone();
    action(world);
    marks.map(|mark| world.counters.of(mark) - before.of(mark))
}

/// The messages of one heartbeat round of all voters.
const fn round_messages(voters: u64) -> u64 {
    2 * voters * (voters - 1)
}

/// Injects a fault in many seeds, and checks the time until another leader is happy.
fn check_pause(
    name: &str,
    bound: Micros,
    start: impl Fn(u64) -> (World, usize, Ballot),
    fault: impl Fn(&mut World, usize),
) {
    let pause = |seed| {
        let (mut world, leader, ballot) = start(seed);
        let (began, before) = (world.now, elections(&world));
        fault(&mut world, leader);
        let is_replaced = |world: &World| {
            let mut leaders = world.leaders().filter_map(|node| world.status(node));
            leaders.any(|status| status.happy && status.promised > ballot)
        };
        assert!(world.run_until(10 * bound, MS, is_replaced), "{name}");
        let pause = world.now - began;
        let acknowledged = world.clients.acknowledged();
        world.clients.active = true;
        run_for(&mut world, 5 * SECOND);
        assert!(elections(&world) <= before + 2, "{name}, seed {seed}");
        assert!(world.clients.acknowledged() > acknowledged, "{name}");
        pause / MS
    };
    let mut pauses: Vec<u64> = (0..SEEDS).map(pause).collect();
    pauses.sort_unstable();
    let (median, worst) = (pauses[pauses.len() / 2], pauses[pauses.len() - 1]);
    println!("{name}: median {median} ms, worst {worst} ms of {SEEDS} seeds");
    assert!(worst * MS <= bound, "{name}: {pauses:?}");
}

fn cut_off(world: &mut World, node: usize) {
    world.network.isolate(world.replicas[node].host, true);
}

fn pause(world: &mut World, node: usize) {
    world.replicas[node].paused_until = world.now + MINUTE;
}

/// Makes one voter run the program of an earlier release.
fn downgrade(world: &mut World, node: usize) {
    let process = world.replicas[node].process.as_mut();
    process.expect("it runs").is_sleepless = true;
    run_for(world, 3 * SECOND);
}

#[test]
fn runs_one_round_a_second_while_idle() {
    for (seed, voters) in (0..SEEDS).zip([3, 5].into_iter().cycle()) {
        let (mut world, ..) = idle(seed, knobs(voters as usize));
        let [messages, ticks] = cost(&mut world, |world| run_for(world, MINUTE));
        let rounds = 58 * round_messages(voters)..=61 * round_messages(voters);
        assert!(rounds.contains(&messages), "seed {seed}: {messages}");
        assert!(ticks <= 61 * voters, "seed {seed}: {ticks} ticks");
    }
}

/// A command takes an `Accept`, an `Accepted` and a commit index per follower. The next round may
/// repeat the commit index, and the simulated client sends some commands twice.
#[test]
fn sleeps_through_lone_commands() {
    for seed in 0..SEEDS {
        let (mut world, ..) = idle(seed, knobs(3));
        let (began, before) = (world.now, world.highest_decided());
        let [messages, ticks] = cost(&mut world, |world| {
            for _ in 0..30 {
                send_one(world);
                run_for(world, 2 * SECOND);
            }
        });
        let rounds = (world.now - began) / SECOND + 1;
        let slots = world.highest_decided().distance_above(before);
        assert!(slots >= 30);
        let bound = rounds * round_messages(3) + slots * 8;
        assert!(messages <= bound, "seed {seed}: {messages} of {bound}");
        assert!(ticks <= rounds * 3, "seed {seed}: {ticks} ticks");
    }
}

#[test]
fn sleeps_under_steady_load() {
    for seed in 0..SEEDS {
        let (mut world, ..) = loaded(seed, knobs(3));
        let acknowledged = world.clients.acknowledged();
        let [_, ticks] = cost(&mut world, |world| run_for(world, 10 * SECOND));
        assert!(world.clients.acknowledged() > acknowledged + 300);
        assert!(ticks <= 11 * 3, "seed {seed}: {ticks} ticks");
    }
}

#[test]
fn sleeps_again_without_a_dead_follower_and_wakes_when_it_returns() {
    for seed in 0..SEEDS {
        let (mut world, leader, ballot) = idle(seed, knobs(3));
        let follower = (leader + 1) % 3;
        world.lose_power(follower, None);
        send_one(&mut world);
        run_for(&mut world, 5 * SECOND);
        let [_, ticks] = cost(&mut world, |world| run_for(world, MINUTE));
        assert!(ticks <= 61 * 2, "seed {seed}: {ticks} ticks");
        world.start(follower);
        run_for(&mut world, 500 * MS);
        let status = world.status(leader).expect("the leader runs");
        assert!(status.peers.values().all(|peer| peer.reachable));
        assert!(world.is_quiet(), "seed {seed}: it has caught up");
        assert_eq!(world.settled_leader(), Some((leader, ballot)));
    }
}

#[test]
fn wakes_a_sleeping_learner_for_each_command() {
    for seed in 0..SEEDS {
        let knobs = Knobs {
            spares: 1,
            ..knobs(3)
        };
        let (mut world, ..) = idle(seed, knobs);
        let [messages, _] = cost(&mut world, |world| run_for(world, MINUTE));
        assert!(messages <= 61 * (round_messages(3) + 6), "{messages}");
        for _ in 0..10 {
            let before = world.replicas[3].state.slot;
            send_one(&mut world);
            run_for(&mut world, (2 * HEARTBEAT_MS + 50) * MS);
            assert!(world.replicas[3].state.slot > before, "seed {seed}");
            assert!(world.is_quiet(), "seed {seed}");
            run_for(&mut world, SECOND);
        }
    }
}

#[test]
fn replaces_a_killed_leader_at_once() {
    for voters in [3, 5] {
        let name = format!("kill of one of {voters}");
        let start = |seed| idle(seed, knobs(voters));
        check_pause(&format!("{name}, idle"), 350 * MS, start, kill);
        let start = |seed| loaded(seed, knobs(voters));
        check_pause(&format!("{name}, under load"), 350 * MS, start, kill);
    }
}

/// The follower that notices wakes the other one.
#[test]
fn replaces_a_killed_leader_if_one_follower_notices() {
    let start = |seed| idle(seed, knobs(3));
    check_pause("one notice", 500 * MS, start, |world, leader| {
        world.lose_power(leader, None);
        world.close_connection(leader, (leader + 1) % 3);
    });
}

#[test]
fn replaces_a_silent_leader_after_the_next_round() {
    let start = |seed| idle(seed, knobs(3));
    check_pause("paused, idle", 1_500 * MS, start, pause);
    check_pause("cut off, idle", 1_500 * MS, start, cut_off);
}

#[test]
fn replaces_a_silent_leader_sooner_if_a_command_waits() {
    let start = |seed| idle(seed, knobs(3));
    check_pause("cut off, probed", 650 * MS, start, |world, leader| {
        cut_off(world, leader);
        run_for(world, GATEWAY_PATIENCE);
        world.probe();
    });
    let start = |seed| loaded(seed, knobs(3));
    check_pause("cut off under load", 450 * MS, start, cut_off);
}

#[test]
fn a_leader_that_is_cut_off_soon_refuses_commands() {
    for (has_command, bound) in [(false, 1_250 * MS), (true, 350 * MS)] {
        for seed in 0..SEEDS {
            let (mut world, leader, _) = idle(seed, knobs(3));
            if has_command {
                send_one(&mut world);
            }
            cut_off(&mut world, leader);
            let refuses = |world: &World| {
                let status = world.status(leader).expect("the leader runs");
                status.role == RoleName::Leader && !status.accepts_proposals
            };
            assert!(world.run_until(bound, MS, refuses), "seed {seed}");
        }
    }
}

/// As when a firewall forgets its connections. The driver opens them again after about 20 ms.
#[test]
fn keeps_a_leader_whose_connections_are_reset() {
    for seed in 0..SEEDS {
        let (mut world, leader, ballot) = idle(seed, knobs(3));
        let campaigns = world.counters.of(Mark::Campaigns);
        for _ in 0..10 {
            world.close_connections(leader);
            (0..3).for_each(|node| world.close_connection(node, leader));
            cut_off(&mut world, leader);
            run_for(&mut world, 30 * MS);
            world.network.heal();
            let time = world.random.between(500 * MS, 4 * SECOND);
            run_for(&mut world, time);
        }
        assert_eq!(world.counters.of(Mark::Campaigns), campaigns, "seed {seed}");
        assert_eq!(world.settled_leader(), Some((leader, ballot)));
    }
}

/// The follower that has lost the leader keeps only its neighbour awake.
#[test]
fn keeps_the_leader_of_a_network_that_becomes_chained_in_sleep() {
    for seed in 0..SEEDS {
        let (mut world, leader, _) = idle(seed, knobs(3));
        let campaigns = world.counters.of(Mark::Campaigns);
        world.network.cut_both(leader, (leader + 1) % 3);
        run_for(&mut world, 10 * SECOND);
        send_one(&mut world);
        let has_reached_all = world.run_until(500 * MS, MS, World::is_quiet);
        assert!(has_reached_all, "seed {seed}");
        assert_eq!(world.counters.of(Mark::Campaigns), campaigns, "seed {seed}");
    }
}

#[test]
fn stays_awake_beside_a_voter_of_an_earlier_release() {
    for (name, offset) in [("old leader", 0), ("old follower", 1)] {
        let start = |seed| {
            let (mut world, leader, ballot) = idle(seed, knobs(3));
            let campaigns = world.counters.of(Mark::Campaigns);
            downgrade(&mut world, (leader + offset) % 3);
            let [_, ticks] = cost(&mut world, |world| run_for(world, 10 * SECOND));
            assert!(ticks >= 3 * 90, "{name}, seed {seed}: {ticks} ticks");
            assert_eq!(world.counters.of(Mark::Campaigns), campaigns);
            (world, leader, ballot)
        };
        check_pause(&format!("{name}, kill"), 450 * MS, start, kill);
        check_pause(&format!("{name}, cut off"), 450 * MS, start, cut_off);
    }
}
