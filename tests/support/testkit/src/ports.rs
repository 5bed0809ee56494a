//! Loopback ports that belong to one test process for as long as it lives.
//!
//! A server that a test has killed must find its port free when it restarts, so it is not enough
//! that a port is free when it is chosen. The range is divided into segments, and a process owns a
//! segment while it listens on the segment's first port, the guard. The kernel grants that to one
//! process at a time and releases it however the process ends.

use std::net::{Ipv4Addr, TcpListener};
use std::ops::Range;
use std::sync::{Mutex, PoisonError};

/// The range is below that of outgoing connections and of port 0, so the kernel gives none of its
/// ports away. The browser suite uses 21000 and above.
const RANGE: Range<u16> = 12_000..21_000;

/// The number of ports in a segment, including the guard.
const SEGMENT: u16 = 50;

struct Owned {
    guards: Vec<TcpListener>,
    /// The ports of the newest segment that have not been handed out.
    unused: Range<u16>,
}

static OWNED: Mutex<Owned> = Mutex::new(Owned {
    guards: Vec::new(),
    unused: 0..0,
});

/// A free port on loopback. No other test gets it while this process lives.
///
/// Do not check it again by binding it: a child process that is just being started may keep a copy
/// of that listener for a moment.
pub fn free() -> u16 {
    block(1)
}

/// The first of `count` adjacent ports, each as from [`free`].
///
/// # Panics
///
/// If `count` is not between 1 and 49, or if all segments are taken.
pub fn block(count: u16) -> u16 {
    assert!(
        (1..SEGMENT).contains(&count),
        "cannot reserve {count} adjacent ports"
    );
    let mut owned = OWNED.lock().unwrap_or_else(PoisonError::into_inner);
    if owned.unused.len() < usize::from(count) {
        let (guard, ports) = claim_segment();
        owned.guards.push(guard);
        owned.unused = ports;
    }
    let first = owned.unused.start;
    owned.unused.start += count;
    first
}

/// The guard and the other ports of a segment that no process owns or listens in.
fn claim_segment() -> (TcpListener, Range<u16>) {
    let listen = |port| TcpListener::bind((Ipv4Addr::LOCALHOST, port));
    for first in RANGE.step_by(usize::from(SEGMENT)) {
        let Ok(guard) = listen(first) else { continue };
        let ports = first + 1..first + SEGMENT;
        // An unrelated program, or a server that outlived its test, may listen here.
        if ports.clone().all(|port| listen(port).is_ok()) {
            return (guard, ports);
        }
    }
    panic!("no {SEGMENT} adjacent ports are free in {RANGE:?}");
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;
    use std::process::Command;

    use super::*;

    /// Reserves single ports and blocks from several segments, and binds none of them.
    fn reserve() -> Vec<u16> {
        let mut ports = Vec::new();
        for count in [1, 12, 49, 30, 30] {
            let first = block(count);
            ports.extend(first..first + count);
            ports.push(free());
        }
        ports
    }

    #[test]
    #[ignore = "the child process of the test below"]
    fn child() {
        for port in reserve() {
            println!("\nport {port}");
        }
    }

    /// The ports are unbound, as they are while a test's server is down.
    #[test]
    fn gives_no_port_twice_in_one_process_or_in_two() {
        let mut ports = reserve();
        let own = ports.len();
        let output = Command::new(std::env::current_exe().unwrap())
            .args(["--ignored", "--exact", "--nocapture", "ports::tests::child"])
            .output()
            .unwrap();
        let printed = String::from_utf8_lossy(&output.stdout);
        let numbers = printed
            .lines()
            .filter_map(|line| line.strip_prefix("port "));
        ports.extend(numbers.map(|number| number.parse::<u16>().unwrap()));

        assert_eq!(ports.len(), 2 * own, "{output:?}");
        assert_eq!(BTreeSet::from_iter(&ports).len(), ports.len(), "{ports:?}");
        assert!(ports.iter().all(|port| RANGE.contains(port)), "{ports:?}");
    }
}
