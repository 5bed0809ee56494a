//! Checks that the ports of the planned processes are free.

use std::collections::BTreeMap;
use std::net::TcpListener;
use std::time::{Duration, Instant};

use anyhow::{Context, bail};
use cluster_client::local::plan::{PORT, Plan};
use cluster_client::local::state::Process;

/// A killed process keeps its ports until its last write to the disk has ended.
const DYING_TIMEOUT: Duration = Duration::from_secs(2);

/// Fails with a remedy if a port is in use, or is planned twice.
pub(super) fn check_ports(plan: &Plan, adopted: &[Process]) -> anyhow::Result<()> {
    let mut ports: BTreeMap<u16, String> = BTreeMap::new();
    let mut processes = plan.processes();
    // Checks the public port first, because users know it.
    processes.sort_by_key(|process| process.port != plan.port);
    for process in processes {
        let metrics = process.metrics.as_deref();
        let metrics = metrics.and_then(|address| address.rsplit_once(':')?.1.parse().ok());
        let metrics = metrics.map(|port| (port, format!("metrics of {}", process.name)));
        for (port, name) in [(process.port, process.name.clone())]
            .into_iter()
            .chain(metrics)
        {
            if !adopted.iter().any(|adopted| adopted.name == process.name) {
                check_port(port, &name, plan)?;
            }
            if let Some(other) = ports.insert(port, name.clone()) {
                bail!(
                    "{other} and {name} would both use port {port}: each process needs its own \
                     ports, which are numbered consecutively from --port, --base-port, \
                     --metrics and the `metrics` settings"
                );
            }
        }
    }
    Ok(())
}

/// Fails with a remedy if the port is in use.
fn check_port(port: u16, name: &str, plan: &Plan) -> anyhow::Result<()> {
    // Browsers try `localhost` with IPv6 first, and would show the page of another program there.
    let is_taken = |error: &std::io::Error| error.kind() == std::io::ErrorKind::AddrInUse;
    let until = Instant::now() + DYING_TIMEOUT;
    let error = loop {
        let taken = TcpListener::bind(("127.0.0.1", port)).err();
        let taken = taken.or_else(|| TcpListener::bind(("::1", port)).err().filter(is_taken));
        match taken {
            None => return Ok(()),
            Some(error) if !is_taken(&error) || Instant::now() >= until => break error,
            Some(_) => std::thread::sleep(Duration::from_millis(50)),
        }
    };
    if !is_taken(&error) {
        return Err(error).with_context(|| format!("cannot listen on port {port} for {name}"));
    }
    let free_port = if plan.port == PORT {
        2050
    } else {
        plan.port.saturating_add(100)
    };
    let remedy = format!("chatterbox up --port {free_port}");
    bail!(
        "port {port} ({name}) is in use by another process: stop that process, or choose \
         other ports: {remedy}"
    );
}

#[cfg(test)]
mod tests {
    use std::net::TcpListener;

    use super::{Plan, check_port};

    #[test]
    fn names_a_port_in_use_with_the_remedy() {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
        let port = listener.local_addr().expect("bound").port();
        let plan = Plan::new(Some(2050), None, None, None, None);
        let error = check_port(port, "r1", &plan)
            .expect_err("taken")
            .to_string();
        assert!(
            error.contains(&format!("port {port} (r1) is in use")),
            "{error}"
        );
        assert!(error.contains("chatterbox up --port 2150"), "{error}");
        assert!(check_port(testkit::ports::free(), "r1", &plan).is_ok());
        // Browsers would show the page of a program that listens only to IPv6.
        let port = testkit::ports::free();
        match TcpListener::bind(("::1", port)) {
            Ok(_listener) => drop(check_port(port, "gateway-1", &plan).expect_err("taken")),
            Err(error) => testkit::not_run(
                "`up` with a port in use on IPv6",
                &format!("cannot listen on ::1 ({error})"),
            ),
        }
    }
}
