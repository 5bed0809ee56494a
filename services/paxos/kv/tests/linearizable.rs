//! Clients read, write and compare-and-swap while nodes are killed, paused and replaced. Porcupine then
//! checks that one order of all operations explains every answer and respects real time.

#![allow(clippy::unwrap_used, reason = "tests may panic")]

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::process::Command;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::thread::{self, sleep};
use std::time::{Duration, Instant};

use paxos_kv::cluster::Cluster;
use paxos_kv::network::ask;
use porcupine_rs::{Model, Operation, check_operations};
use rustix::process::{Pid, Signal, kill_process};

const PROGRAM: &str = env!("CARGO_BIN_EXE_paxos-kv");
const CLIENTS: u32 = 5;
/// Operations after which the clients move to a new key. The checker's work grows quickly with the
/// number of operations on one key whose outcome is unknown.
const OPERATIONS_PER_KEY: u64 = 60;

#[derive(Clone, Debug)]
struct Exchange {
    request: Vec<String>,
    answer: String,
}

/// The specification of one key. It shares no code with the store.
#[derive(Clone)]
struct Register;

impl Model for Register {
    type State = String;
    type Op = Exchange;
    type Metadata = ();

    fn partition_operations(history: &[Operation<Self>]) -> Vec<Vec<Operation<Self>>> {
        let mut by_key: BTreeMap<&str, Vec<Operation<Self>>> = BTreeMap::new();
        for operation in history {
            let key = &operation.op.request[1];
            by_key.entry(key).or_default().push(operation.clone());
        }
        by_key.into_values().collect()
    }

    fn init() -> String {
        "-".to_owned()
    }

    fn step(value: &String, Exchange { request, answer }: &Exchange) -> (bool, String) {
        let (expected, next) = match &request[..] {
            [_, _, new] => ("ok".to_owned(), new),
            [_, _, old, new] if old == value => ("ok".to_owned(), new),
            [_, _, _, _] => (format!("differs {value}"), value),
            _ => (format!("value {value}"), value),
        };
        (*answer == expected || answer == "unknown", next.clone())
    }
}

struct Workload {
    addresses: Vec<SocketAddr>,
    /// `get`, or the planted bug `stale-get`.
    read: &'static str,
    began: Instant,
    recorded: AtomicU64,
    is_over: AtomicBool,
}

impl Workload {
    fn now(&self) -> i64 {
        i64::try_from(self.began.elapsed().as_nanos()).unwrap()
    }

    /// Runs one client and returns its history. It asks random nodes, so that requests also reach a
    /// leader that has been deposed.
    fn client(&self, client: u32) -> Vec<Operation<Register>> {
        let (mut history, mut seen) = (Vec::new(), "-".to_owned());
        for number in (0..).take_while(|_| !self.is_over.load(Relaxed)) {
            let key = self.recorded.load(Relaxed) / OPERATIONS_PER_KEY;
            let line = match rand::random_range(0..3) {
                0 => format!("{} {key}", self.read),
                1 => format!("put {key} {client}.{number}"),
                _ => format!("cas {key} {seen} {client}.{number}"),
            };
            let address = self.addresses[rand::random_range(0..self.addresses.len())];
            let call_time = self.now();
            let answer = ask(address, &line, Duration::from_millis(200));
            let is_unknown = answer == "unknown";
            // A request that is reported to have no effect is left out. If it had one, the check fails.
            if answer.starts_with("retry") || (is_unknown && line.starts_with(self.read)) {
                sleep(Duration::from_millis(2));
                continue;
            }
            let request: Vec<String> = line.split(' ').map(str::to_owned).collect();
            seen = match answer.split_once(' ') {
                Some((_, value)) => value.to_owned(),
                None => request.last().unwrap().clone(),
            };
            // An operation without an answer may take effect at any later time, or never.
            let return_time = if is_unknown { i64::MAX } else { self.now() };
            self.recorded
                .fetch_add(if is_unknown { 10 } else { 1 }, Relaxed);
            history.push(Operation {
                client_id: Some(client),
                call_time,
                return_time,
                op: Exchange { request, answer },
                metadata: None,
            });
        }
        history
    }

    fn await_progress(&self) {
        let (before, deadline) = (
            self.recorded.load(Relaxed),
            Instant::now() + Duration::from_secs(60),
        );
        while self.recorded.load(Relaxed) < before + 200 {
            assert!(Instant::now() < deadline, "the clients make no progress");
            sleep(Duration::from_millis(10));
        }
    }
}

/// Stops the clients when dropped, also if `inject_faults` panics.
struct EndOnDrop<'a>(&'a Workload);

impl Drop for EndOnDrop<'_> {
    fn drop(&mut self) {
        self.0.is_over.store(true, Relaxed);
    }
}

fn inject_faults(cluster: &mut Cluster, workload: &Workload, rounds: usize) {
    let _end = EndOnDrop(workload);
    for round in 0..rounds {
        workload.await_progress();
        let (leader, _) = cluster.ask_leader("get unused").unwrap();
        let all: Vec<usize> = cluster.nodes.keys().copied().collect();
        match round % 4 {
            0 => {
                cluster.kill(leader);
                workload.await_progress();
                cluster.start(leader).unwrap();
            }
            1 => {
                let process = Pid::from_child(&cluster.nodes[&leader]);
                kill_process(process, Signal::STOP).unwrap();
                let others: Vec<usize> = all.into_iter().filter(|id| *id != leader).collect();
                cluster
                    .ask_until(&others, "get unused", |answer| answer == "value -")
                    .unwrap();
                workload.await_progress();
                kill_process(process, Signal::CONT).unwrap();
            }
            2 => {
                let others = all
                    .iter()
                    .filter(|id| **id != leader)
                    .map(ToString::to_string);
                cluster
                    .ask_leader(&format!("voters {}", others.collect::<Vec<_>>().join(" ")))
                    .unwrap();
            }
            _ => {
                all.iter().for_each(|id| cluster.kill(*id));
                all.iter().for_each(|id| cluster.start(*id).unwrap());
            }
        }
    }
    workload.await_progress();
    for (id, node) in &mut cluster.nodes {
        assert_eq!(node.try_wait().unwrap(), None, "node {id} has exited");
    }
}

fn record(read: &'static str, rounds: usize) -> Vec<Operation<Register>> {
    let data = tempfile::tempdir().unwrap();
    let address = |_| SocketAddr::from(([127, 0, 0, 1], testkit::ports::free()));
    let addresses: Vec<SocketAddr> = (0..4).map(address).collect();
    let mut cluster = Cluster::new(PROGRAM.into(), data.path().into(), addresses.clone()).unwrap();
    cluster.start(4).unwrap();
    let workload = &Workload {
        addresses,
        read,
        began: Instant::now(),
        recorded: AtomicU64::new(0),
        is_over: AtomicBool::new(false),
    };
    thread::scope(|scope| {
        let clients = (0..CLIENTS).map(|client| scope.spawn(move || workload.client(client)));
        let clients: Vec<_> = clients.collect();
        inject_faults(&mut cluster, workload, rounds);
        clients
            .into_iter()
            .flat_map(|client| client.join().unwrap())
            .collect()
    })
}

#[test]
fn the_history_is_linearizable_while_nodes_are_killed_and_paused() {
    let history = record("get", 12);
    for (request, answer) in [
        ("get", "value"),
        ("put", "ok"),
        ("cas", "ok"),
        ("cas", "differs"),
        ("put", "unknown"),
    ] {
        let mut exchanges = history.iter().map(|one| &one.op);
        let occurs =
            exchanges.any(|one| one.request[0] == request && one.answer.starts_with(answer));
        assert!(occurs, "no `{request}` was answered with `{answer}`");
    }
    for of_key in Register::partition_operations(&history) {
        let shown = || {
            of_key
                .iter()
                .map(|one| format!("{} {} {:?}\n", one.call_time, one.return_time, one.op))
        };
        assert!(check_operations(&of_key), "{}", shown().collect::<String>());
    }
}

#[test]
fn the_checker_finds_stale_reads() {
    assert!(!check_operations(&record("stale-get", 2)));
}

#[test]
fn the_demo_reads_a_write_after_the_leader_is_killed() {
    let output = Command::new(PROGRAM).output().unwrap();
    let text = String::from_utf8(output.stdout).unwrap();
    assert!(
        output.status.success(),
        "{text}{}",
        String::from_utf8_lossy(&output.stderr)
    );
    let (_, after_kill) = text.split_once("Killing the leader").unwrap();
    assert!(after_kill.contains(": value blue\n"), "{text}");
    assert!(text.ends_with(": value green\n"), "{text}");
}
