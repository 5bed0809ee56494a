//! The loop that owns the node: passes on what arrives, and answers clients when their requests end.

use std::collections::{BTreeSet, HashMap};
use std::error::Error;
use std::path::Path;
use std::sync::mpsc::Sender;
use std::time::Duration;

use paxos_node::{Event, Node, NodeId, Options, Outcome, Rejection, RequestId};

use crate::network::{Addresses, Incoming, Network};
use crate::store::Store;

const TICK: Duration = Duration::from_millis(10);
/// Log entries between two snapshots. Unusually few, so that a short demo shows snapshots.
const SNAPSHOT_EVERY: u64 = 50;

/// Runs one node until it fails. The nodes 1 to 3 are the first voters. Any other starts as a
/// learner.
pub fn run(id: NodeId, directory: &Path, addresses: Addresses) -> Result<(), Box<dyn Error>> {
    let mut options = Options::new(id, [1, 2, 3].map(NodeId));
    options.contacts = addresses.keys().copied().collect();
    options.snapshot_every = SNAPSHOT_EVERY;
    let network = Network::start(id, addresses)?;
    let mut node = Node::<Store>::open(directory, options)?;
    // The request's line, and where its answer goes.
    let mut pending: HashMap<RequestId, (String, Sender<String>)> = HashMap::new();
    loop {
        match network.receive(TICK) {
            Some(Incoming::Packet(from, packet)) => node.receive(from, &packet)?,
            Some(Incoming::Lost(peer)) => node.connection_lost(peer)?,
            Some(Incoming::Request(line, client)) => match begin(&mut node, &line)? {
                Begun::Pending(request) => drop(pending.insert(request, (line, client))),
                Begun::Answered(answer) => drop(client.send(answer)),
            },
            None => {}
        }
        node.tick()?;
        for event in node.events() {
            match event {
                Event::Send { to, packet } => network.send(to, packet),
                Event::Warning(text) => eprintln!("warning: {text}"),
                Event::Done { request, outcome } => {
                    if let Some((line, client)) = pending.remove(&request) {
                        // The client may have given up.
                        let _ = client.send(answer(outcome, &line, node.state()));
                    }
                }
            }
        }
    }
}

enum Begun {
    Pending(RequestId),
    Answered(String),
}

fn begin(node: &mut Node<Store>, line: &str) -> Result<Begun, paxos_node::Error> {
    let words: Vec<&str> = line.split_whitespace().collect();
    Ok(match words[..] {
        ["put", _, _] | ["cas", _, _, _] => Begun::Pending(node.propose(line)?),
        ["get", _] => Begun::Pending(node.read()?),
        ["stale-get", key] => Begun::Answered(format!("value {}", node.state().get(key))),
        ["voters", ref ids @ ..] if let Some(voters) = parse_ids(ids) => {
            Begun::Pending(node.set_voters(voters)?)
        }
        ["status"] => {
            let status = node.status();
            let (role, voters) = (status.role, status.configuration.voters);
            let (applied, compacted) = (status.applied, status.compacted_to);
            Begun::Answered(format!("{role:?}, voters {voters:?}, applied {applied}, compacted {compacted}"))
        }
        _ => Begun::Answered(
            "error use put KEY VALUE, cas KEY OLD NEW, get KEY, stale-get KEY, voters ID… or status"
                .to_owned(),
        ),
    })
}

fn parse_ids(words: &[&str]) -> Option<BTreeSet<NodeId>> {
    words.iter().map(|id| id.parse().ok().map(NodeId)).collect()
}

fn answer(outcome: Outcome<String>, line: &str, store: &Store) -> String {
    match outcome {
        Outcome::Applied(response) => response,
        Outcome::Readable => {
            let key = line.split_whitespace().last().unwrap_or_default();
            format!("value {}", store.get(key))
        }
        Outcome::VotersChanged => "ok".to_owned(),
        Outcome::Rejected(Rejection::NotLeader {
            leader: Some(leader),
        }) => format!("retry at {}", leader.0),
        Outcome::Rejected(reason @ (Rejection::BadVoters | Rejection::TooLarge)) => {
            format!("error {reason:?}")
        }
        Outcome::Rejected(_) | Outcome::Overwritten => "retry".to_owned(),
        Outcome::Unreachable(nodes) => format!("retry when {nodes:?} run"),
        Outcome::Unknown => "unknown".to_owned(),
    }
}
