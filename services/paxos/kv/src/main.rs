//! The command line: runs the demo, one node, or one request.

#![allow(clippy::print_stdout, reason = "the output is this program's result")]

use std::error::Error;
use std::ffi::OsString;
use std::net::{SocketAddr, TcpListener};
use std::path::Path;
use std::process::ExitCode;
use std::time::Duration;

use paxos_kv::cluster::Cluster;
use paxos_kv::{network, server};
use paxos_node::NodeId;

const USAGE: &str = "usage:
  paxos-kv                                  run the demo
  paxos-kv serve ID DIRECTORY ADDRESS…      run a node; the addresses are those of node 1, 2, 3 …
  paxos-kv ask ADDRESS REQUEST…             send one request, such as: put colour blue";

fn main() -> ExitCode {
    let args: Result<Vec<_>, _> = std::env::args_os()
        .skip(1)
        .map(OsString::into_string)
        .collect();
    let args = args.map_err(|bad| format!("{} must be UTF-8", bad.display()).into());
    let result = args.and_then(|args| run(&args.iter().map(String::as_str).collect::<Vec<_>>()));
    result.map_or_else(
        |error| {
            eprintln!("error: {error}");
            ExitCode::FAILURE
        },
        |()| ExitCode::SUCCESS,
    )
}

fn run(args: &[&str]) -> Result<(), Box<dyn Error>> {
    match args {
        [] => {
            let data = std::env::temp_dir().join(format!("paxos-kv-{}", std::process::id()));
            let shown = demo(&data);
            let _ = std::fs::remove_dir_all(data);
            shown
        }
        ["serve", id, directory, addresses @ ..] if addresses.len() >= 3 => {
            let id = id
                .parse()
                .map_err(|_| format!("the id `{id}` must be a number"))?;
            let numbered = (1..).zip(addresses);
            let addresses = numbered.map(|(id, text)| Ok((NodeId(id), address(text)?)));
            server::run(
                NodeId(id),
                Path::new(directory),
                addresses.collect::<Result<_, String>>()?,
            )
        }
        ["ask", to, words @ ..] => {
            println!(
                "{}",
                network::ask(address(to)?, &words.join(" "), Duration::from_secs(3))
            );
            Ok(())
        }
        _ => Err(USAGE.into()),
    }
}

fn address(text: &str) -> Result<SocketAddr, String> {
    text.parse()
        .map_err(|_| format!("`{text}` must be an address such as 127.0.0.1:7001"))
}

fn demo(data: &Path) -> Result<(), Box<dyn Error>> {
    let free_ports = (0..4).map(|_| TcpListener::bind("127.0.0.1:0"));
    let free_ports = free_ports.collect::<Result<Vec<_>, _>>()?;
    let addresses = free_ports.into_iter().map(|port| port.local_addr());
    let addresses = addresses.collect::<Result<_, _>>()?;
    let show = |line: &str, (node, answer): (usize, String)| {
        println!("  {line:<24} node {node}: {answer}");
        node
    };

    println!("Starting three nodes, each in its own process.");
    let mut cluster = Cluster::new(std::env::current_exe()?, data.to_owned(), addresses)?;
    let leader = show("put colour blue", cluster.ask_leader("put colour blue")?);

    println!("Killing the leader, node {leader}, with SIGKILL. The others elect a new one.");
    cluster.kill(leader);
    for line in ["get colour", "cas colour blue green"] {
        show(line, cluster.ask_leader(line)?);
    }

    println!("Writing 150 keys, so that snapshots replace the start of the log.");
    for number in 0..150 {
        cluster.ask_leader(&format!("put key{number} {number}"))?;
    }

    println!(
        "Starting node 4 with an empty directory. It gets a snapshot, and replaces node {leader}."
    );
    cluster.start(4)?;
    let line = "stale-get colour";
    show(
        line,
        cluster.ask_until(&[4], line, |answer| answer == "value green")?,
    );
    let voters: Vec<String> = cluster.nodes.keys().map(ToString::to_string).collect();
    let line = format!("voters {}", voters.join(" "));
    let leader = show(&line, cluster.ask_leader(&line)?);

    println!("Killing node {leader} too. Only one of the first three nodes is left.");
    cluster.kill(leader);
    show("get colour", cluster.ask_leader("get colour")?);
    Ok(())
}
