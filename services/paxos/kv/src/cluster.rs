//! Starts and kills nodes as child processes, for the demo and the tests.

use std::collections::BTreeMap;
use std::io;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::process::{Child, Command};
use std::time::{Duration, Instant};

use crate::network::ask;

const REQUEST_TIMEOUT: Duration = Duration::from_secs(3);
const GIVE_UP_AFTER: Duration = Duration::from_secs(60);

/// The nodes of one cluster, each a child process. Dropping the cluster kills them.
pub struct Cluster {
    program: PathBuf,
    data: PathBuf,
    /// The address of node 1, node 2 and so on.
    pub addresses: Vec<SocketAddr>,
    pub nodes: BTreeMap<usize, Child>,
}

impl Cluster {
    /// Starts the nodes 1 to 3.
    pub fn new(program: PathBuf, data: PathBuf, addresses: Vec<SocketAddr>) -> io::Result<Self> {
        let nodes = BTreeMap::new();
        let mut cluster = Self {
            program,
            data,
            addresses,
            nodes,
        };
        (1..=3).try_for_each(|id| cluster.start(id))?;
        Ok(cluster)
    }

    pub fn start(&mut self, id: usize) -> io::Result<()> {
        let child = Command::new(&self.program)
            .args(["serve", &id.to_string()])
            .arg(self.data.join(id.to_string()))
            .args(self.addresses.iter().map(ToString::to_string))
            .spawn()?;
        self.nodes.insert(id, child);
        Ok(())
    }

    /// Sends SIGKILL.
    pub fn kill(&mut self, id: usize) {
        if let Some(mut child) = self.nodes.remove(&id) {
            let _ = child.kill().and_then(|()| child.wait());
        }
    }

    /// Sends a request to these nodes in turn, until `accepts` returns true for an answer. Returns
    /// the node and its answer.
    pub fn ask_until(
        &self,
        ids: &[usize],
        line: &str,
        accepts: impl Fn(&str) -> bool,
    ) -> io::Result<(usize, String)> {
        let deadline = Instant::now() + GIVE_UP_AFTER;
        for id in ids.iter().cycle().take_while(|_| Instant::now() < deadline) {
            let answer = ask(self.addresses[id - 1], line, REQUEST_TIMEOUT);
            if accepts(&answer) {
                return Ok((*id, answer));
            }
            std::thread::sleep(Duration::from_millis(5));
        }
        Err(io::Error::other(format!("no node has answered `{line}`")))
    }

    /// Finds the leader, and returns it with its answer. The request may be executed twice.
    pub fn ask_leader(&self, line: &str) -> io::Result<(usize, String)> {
        let ids: Vec<usize> = self.nodes.keys().copied().collect();
        self.ask_until(&ids, line, |answer| {
            !answer.starts_with("retry") && answer != "unknown"
        })
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        (1..=self.addresses.len()).for_each(|id| self.kill(id));
    }
}
