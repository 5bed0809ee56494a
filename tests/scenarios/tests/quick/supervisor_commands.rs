//! Goal: the commands for a local cluster work, without the real services. Method: the real
//! `chatterbox` with services that only sleep, so that the cluster never becomes ready.

#![allow(clippy::expect_used, reason = "tests may panic")]

use std::fs;
use std::io::{Read as _, Write as _};
use std::net::TcpListener;
use std::process::{Command, Output};
use std::sync::Arc;
use std::sync::atomic::{AtomicU16, Ordering};
use std::time::{Duration, Instant};

use serde_json::Value;

/// A working directory, whose cluster is stopped at the end.
struct Sandbox {
    directory: tempfile::TempDir,
}

impl Sandbox {
    fn new() -> Self {
        let directory = tempfile::tempdir().expect("directory");
        Self { directory }
    }

    fn command(&self) -> Command {
        let mut command = Command::new(env!("CARGO_BIN_EXE_chatterbox"));
        command
            .current_dir(self.directory.path())
            .env("TEST_IDLE_SERVICES", "1");
        command
    }

    fn run(&self, args: &[&str]) -> Output {
        let mut command = self.command();
        command.args(args).env_remove("CHATTERBOX_DATA");
        command.output().expect("runs")
    }

    fn state(&self) -> Value {
        let path = self.directory.path().join("data/cluster.json");
        let text = fs::read_to_string(path).expect("cluster.json");
        serde_json::from_str(&text).expect("json")
    }

    fn pid(&self, name: &str) -> Option<u64> {
        let state = self.state();
        let processes = state["processes"].as_array().expect("processes");
        processes.iter().find(|process| process["name"] == name)?["pid"].as_u64()
    }
}

impl Drop for Sandbox {
    fn drop(&mut self) {
        self.run(&["down"]);
    }
}

fn stdout(output: &Output) -> String {
    String::from_utf8_lossy(&output.stdout).into_owned()
}

fn stderr(output: &Output) -> String {
    String::from_utf8_lossy(&output.stderr).into_owned()
}

/// The first of the 20 ports of a local cluster.
fn ports() -> u16 {
    testkit::ports::block(20)
}

fn wait_until(what: &str, mut reached: impl FnMut() -> bool) {
    let deadline = Instant::now() + Duration::from_secs(60);
    while !reached() {
        assert!(Instant::now() < deadline, "never: {what}");
        std::thread::sleep(Duration::from_millis(20));
    }
}

#[test]
fn names_a_port_in_use_with_the_remedy() {
    let sandbox = Sandbox::new();
    let taken = TcpListener::bind("127.0.0.1:0").expect("a free port");
    let port = taken.local_addr().expect("bound").port().to_string();
    let output = sandbox.run(&["up", "--base-port", &port, "--port", &ports().to_string()]);
    let error = stderr(&output);
    assert!(
        !output.status.success() && error.contains(&format!("port {port} (r1)")),
        "{error}"
    );
    assert!(error.contains("chatterbox up --port"), "{error}");
}

#[test]
fn starts_controls_and_stops_a_cluster() {
    let sandbox = Sandbox::new();
    let port = ports().to_string();
    let output = sandbox.run(&["up", "--port", &port, "--timeout", "1"]);
    let error = stderr(&output);
    assert!(
        !output.status.success() && error.contains("not ready within 1 s"),
        "{error}"
    );
    assert!(
        error.contains("runs"),
        "the end of the log is shown: {error}"
    );

    let again = sandbox.run(&["up"]);
    assert!(
        again.status.success() && stdout(&again).contains("Already running"),
        "{again:?}"
    );
    assert!(!stdout(&again).contains("only at startup"), "{again:?}");
    assert!(stdout(&again).contains("it is not ready"), "{again:?}");
    let plain = stdout(&sandbox.run(&["up", "--plain"]));
    assert!(plain.contains("--plain takes effect only"), "{plain}");
    let changed = stdout(&sandbox.run(&["up", "--gateways", "2", "--metrics", "0"]));
    assert!(
        changed.contains("--gateways takes effect only at startup")
            && !changed.contains("--metrics"),
        "{changed}"
    );

    let first = sandbox.pid("r2").expect("runs");
    let killed = sandbox.run(&["kill", "r2"]);
    assert!(killed.status.success(), "{killed:?}");
    wait_until("restarted", || {
        sandbox.pid("r2").is_some_and(|pid| pid != first)
    });
    let wrong = sandbox.run(&["kill", "r9"]);
    assert!(stderr(&wrong).contains("unknown process `r9`"), "{wrong:?}");

    let status = sandbox.run(&["status", "--json"]);
    assert!(!status.status.success(), "no quorum is a failure");
    let view: Value = serde_json::from_str(&stdout(&status)).expect("json");
    assert_eq!(view["quorum"], false);
    assert_eq!(view["replicas"].as_array().map(Vec::len), Some(3));
    assert_eq!(view["replicas"][0]["role"], "unreachable");
    assert_eq!(view["membership"]["reachable"], false);

    let logs = stdout(&sandbox.run(&["logs"]));
    assert!(
        logs.contains("r1         | ") && logs.contains("gateway-1  | "),
        "{logs}"
    );
    let purge = sandbox.run(&["purge", "--yes"]);
    assert!(
        !purge.status.success() && stderr(&purge).contains("down"),
        "{purge:?}"
    );

    let pids: Vec<u64> = ["membership", "r1", "r2", "r3", "gateway-1"]
        .iter()
        .filter_map(|name| sandbox.pid(name))
        .collect();
    assert_eq!(pids.len(), 5);
    let down = sandbox.run(&["down"]);
    assert!(
        down.status.success() && stdout(&down).contains("Stopped"),
        "{down:?}"
    );
    for pid in pids {
        let state = fs::read_to_string(format!("/proc/{pid}/stat")).unwrap_or_default();
        assert!(!state.contains("(chatterbox)"), "{pid} still runs");
    }
    assert!(stdout(&sandbox.run(&["down"])).contains("No cluster is running"));

    let other = sandbox.run(&["up", "--replicas", "5"]);
    assert!(
        stderr(&other).contains("belongs to a cluster of 3 replicas"),
        "{other:?}"
    );
    let purge = sandbox.run(&["purge", "--yes"]);
    assert!(purge.status.success(), "{purge:?}");
    assert!(!sandbox.directory.path().join("data").exists());
}

#[test]
fn stops_in_the_foreground_by_a_signal() {
    let sandbox = Sandbox::new();
    let port = ports().to_string();
    let mut child = sandbox
        .command()
        .args(["up", "--foreground", "--port", &port])
        .stdout(std::process::Stdio::piped())
        .spawn()
        .expect("starts");
    let started = || sandbox.directory.path().join("data/cluster.json").exists();
    wait_until("started", || {
        started()
            && ["r1", "gateway-1"]
                .iter()
                .all(|name| sandbox.pid(name).is_some())
    });
    let pid = rustix::process::Pid::from_child(&child);
    let signal = |signal| rustix::process::kill_process(pid, signal).expect("signalled");
    // The terminal was closed: the cluster runs on, and writing to the terminal fails.
    drop(child.stdout.take());
    signal(rustix::process::Signal::HUP);
    let first = sandbox.pid("r1");
    assert!(sandbox.run(&["kill", "r1"]).status.success());
    wait_until("restarted", || {
        sandbox.pid("r1").is_some_and(|pid| Some(pid) != first)
    });
    signal(rustix::process::Signal::INT);
    assert!(child.wait().expect("ends").success());
    assert_eq!(sandbox.pid("r1"), None);
}

/// A server that sends the same response to every request and counts them.
fn server(answer: &'static str) -> (u16, Arc<AtomicU16>) {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
    let port = listener.local_addr().expect("bound").port();
    let asked = Arc::new(AtomicU16::new(0));
    let counted = Arc::clone(&asked);
    std::thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
            counted.fetch_add(1, Ordering::Relaxed);
            let _ = stream.read(&mut [0; 1024]);
            let _ = stream.write_all(answer.as_bytes());
        }
    });
    (port, asked)
}

/// The proxy is used for other machines, never for this one.
#[test]
fn bypasses_the_proxy_for_this_machine() {
    let sandbox = Sandbox::new();
    let (port, direct) = server("HTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n");
    let (proxy, proxied) = server("HTTP/1.1 502 X\r\ncontent-length: 5\r\n\r\nproxy");
    let check_health = |host: &str| {
        let mut command = sandbox.command();
        for name in ["http_proxy", "HTTP_PROXY", "all_proxy"] {
            command.env(name, format!("http://127.0.0.1:{proxy}"));
        }
        command.env_remove("no_proxy").env_remove("NO_PROXY");
        command.args(["health", &format!("http://{host}:{port}/health/ready")]);
        command.output().expect("runs")
    };
    for host in ["127.0.0.1", "localhost"] {
        let output = check_health(host);
        assert!(output.status.success(), "{output:?}");
    }
    assert_eq!(
        (
            direct.load(Ordering::Relaxed),
            proxied.load(Ordering::Relaxed)
        ),
        (2, 0)
    );
    // Only the proxy would resolve this name.
    let output = check_health("chat.example.org");
    assert!(stderr(&output).contains("502"), "{output:?}");
}

/// Two concurrent starts result in one cluster with complete certificates.
#[test]
fn starts_one_cluster_from_two_commands() {
    let sandbox = Sandbox::new();
    let port = ports().to_string();
    let start = || sandbox.run(&["up", "--port", &port, "--timeout", "5"]);
    let (first, second) = std::thread::scope(|scope| {
        let other = scope.spawn(start);
        (start(), other.join().expect("ends"))
    });
    let error = [stdout(&first), stdout(&second)];
    let already = error
        .iter()
        .filter(|error| error.contains("Already running"));
    assert_eq!(already.count(), 1, "{first:?} {second:?}");
    wait_until("all run", || sandbox.pid("gateway-1").is_some());
    let checked = sandbox.run(&["ca", "ensure", "--dir", "data/tls", "--cluster", "local"]);
    assert!(
        checked.status.success() && stdout(&checked).is_empty(),
        "{checked:?}"
    );
}

/// The services would get another name, and start on a new, empty directory.
#[test]
fn refuses_a_directory_whose_name_is_not_utf8() {
    use std::os::unix::ffi::OsStrExt as _;
    let sandbox = Sandbox::new();
    let mut command = sandbox.command();
    command.args(["up", "--data"]);
    command.arg(std::ffi::OsStr::from_bytes(b"b\xfcro"));
    let output = command.output().expect("runs");
    assert!(!output.status.success(), "{output:?}");
    assert!(stderr(&output).contains("is not valid UTF-8"), "{output:?}");
}

/// Another directory is not another state of the chat.
#[test]
fn names_the_place_that_was_asked() {
    let sandbox = Sandbox::new();
    let free = ports();
    let mut command = sandbox.command();
    command
        .args(["status", "--json"])
        .env_remove("CHATTERBOX_DATA")
        .env(
            "CHATTERBOX_GATEWAY_MEMBERSHIP",
            format!("http://127.0.0.1:{free}"),
        );
    let output = command.output().expect("runs");
    assert_eq!(output.status.code(), Some(1));
    let view: Value = serde_json::from_str(&stdout(&output)).expect("json");
    let address = format!("127.0.0.1:{free}");
    assert_eq!(view["membership"]["address"], address);
    for command in [["kill", "r1"], ["logs", "r1"]] {
        let output = sandbox.run(&command);
        assert!(
            !output.status.success() && stderr(&output).contains("no local cluster in ./data"),
            "{output:?}"
        );
    }
}

/// An exiting supervisor has removed its id from cluster.json, but still holds its lock.
#[test]
fn down_succeeds_while_the_supervisor_exits() {
    let sandbox = Sandbox::new();
    sandbox.run(&["up", "--port", &ports().to_string(), "--timeout", "1"]);
    assert!(sandbox.run(&["down"]).status.success());
    assert_eq!(sandbox.state()["supervisor"], Value::Null);

    let lock = sandbox.directory.path().join("data/supervisor.lock");
    let lock = fs::File::open(lock).expect("the lock file");
    lock.lock().expect("not locked");
    let output = std::thread::scope(|scope| {
        let down = scope.spawn(|| sandbox.run(&["down"]));
        // `down` prints nothing while it waits for the lock.
        std::thread::sleep(Duration::from_secs(1));
        lock.unlock().expect("unlocked");
        down.join().expect("no panic")
    });
    assert!(output.status.success(), "{output:?}");
}
