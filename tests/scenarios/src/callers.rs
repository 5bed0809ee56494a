//! Finds the process behind a connection. On loopback all addresses are equal, but the kernel knows
//! which process holds the other end.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{BufRead, BufReader};
use std::path::Path;

/// The process that holds the connection from port `from` to port `to` on loopback. `None` if it is
/// none of `processes` or the connection is closed.
pub fn owner(from: u16, to: u16, processes: &BTreeMap<String, u32>) -> Option<String> {
    let table = BufReader::new(File::open("/proc/net/tcp").ok()?);
    let socket = format!("socket:[{}]", inode(table, from, to)?);
    let holds = |pid: u32| {
        let descriptors = fs::read_dir(format!("/proc/{pid}/fd"));
        descriptors.is_ok_and(|mut all| {
            all.any(|entry| {
                let target = entry.and_then(|entry| fs::read_link(entry.path()));
                target.is_ok_and(|target| target == Path::new(&socket))
            })
        })
    };
    // Gateways come last, because they can have thousands of sockets.
    let mut names = processes.iter().rev();
    names
        .find(|(_, pid)| holds(**pid))
        .map(|(name, _)| name.clone())
}

fn inode(table: impl BufRead, from: u16, to: u16) -> Option<u64> {
    // 127.0.0.1, in the byte order of the machine.
    let loopback = u32::from_ne_bytes([127, 0, 0, 1]);
    let addresses = format!(" {loopback:08X}:{from:04X} {loopback:08X}:{to:04X}");
    table.lines().map_while(Result::ok).find_map(|line| {
        let (_, socket) = line.split_once(':')?;
        let mut fields = socket.strip_prefix(&addresses)?.split_whitespace();
        // The fields are st, queues, timer, retransmits, uid, timeout, inode.
        let inode = fields.nth(6)?.parse().ok()?;
        // A closed socket has inode 0.
        (inode != 0).then_some(inode)
    })
}

#[cfg(test)]
mod tests {
    use std::net::{TcpListener, TcpStream};

    use super::*;

    /// Assigning a connection to the wrong process would cut the wrong link.
    #[test]
    fn finds_the_process_behind_a_connection() -> anyhow::Result<()> {
        let listener = TcpListener::bind("127.0.0.1:0")?;
        let to = listener.local_addr()?.port();
        let client = TcpStream::connect(("127.0.0.1", to))?;
        let from = client.local_addr()?.port();
        let (me, init) = (std::process::id(), 1);
        let processes = BTreeMap::from([("me".to_owned(), me)]);
        assert_eq!(owner(from, to, &processes).as_deref(), Some("me"));
        let others = BTreeMap::from([("init".to_owned(), init)]);
        assert_eq!(owner(from, to, &others), None);
        assert_eq!(owner(to, from.wrapping_add(1), &processes), None);
        Ok(())
    }
}
