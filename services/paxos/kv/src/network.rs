//! TCP for nodes and clients, on one port, with a thread for each connection.
//!
//! A client sends one line for each request, and gets one line back. A node sends the line `peer ID`,
//! and then packets, each after its length. Nothing is authenticated, so use it only on loopback.

use std::collections::BTreeMap;
use std::io::{self, BufRead as _, BufReader, Read as _, Write as _};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::mpsc::{Receiver, Sender, SyncSender, channel, sync_channel};
use std::thread;
use std::time::Duration;

use paxos_node::{NodeId, PACKET_BYTES_MAX};

/// Where each node listens.
pub type Addresses = BTreeMap<NodeId, SocketAddr>;

const QUEUE_MAX: usize = 256;
const LINE_BYTES_MAX: u64 = 64 * 1024;
const TIMEOUT: Duration = Duration::from_secs(2);

pub(crate) enum Incoming {
    Packet(NodeId, Vec<u8>),
    /// The connection from this node has ended.
    Lost(NodeId),
    /// A client's line, and where its answer goes.
    Request(String, Sender<String>),
}

pub(crate) struct Network {
    incoming: Receiver<Incoming>,
    outgoing: BTreeMap<NodeId, SyncSender<Vec<u8>>>,
}

impl Network {
    pub(crate) fn start(own: NodeId, mut addresses: Addresses) -> io::Result<Self> {
        let address = addresses.remove(&own);
        let address = address.ok_or_else(|| io::Error::other("this node's id has no address"))?;
        let listener = TcpListener::bind(address)
            .map_err(|error| io::Error::other(format!("cannot listen on {address}: {error}")))?;
        let (inbox, incoming) = sync_channel(QUEUE_MAX);
        thread::spawn(move || {
            for connection in listener.incoming().flatten() {
                let inbox = inbox.clone();
                thread::spawn(move || serve(&connection, &inbox));
            }
        });
        let connect = |(peer, address)| {
            let (queue, packets) = sync_channel(QUEUE_MAX);
            thread::spawn(move || {
                // A packet that finds no connection is lost, and Paxos sends it again.
                while let Ok(first) = packets.recv() {
                    let _ = send_all(own, address, std::iter::once(first).chain(&packets));
                }
            });
            (peer, queue)
        };
        let outgoing = addresses.into_iter().map(connect).collect();
        Ok(Self { incoming, outgoing })
    }

    pub(crate) fn receive(&self, timeout: Duration) -> Option<Incoming> {
        self.incoming.recv_timeout(timeout).ok()
    }

    /// Queues a packet. Drops it if the peer's queue is full, so that a slow peer never delays the
    /// others.
    pub(crate) fn send(&self, to: NodeId, packet: Vec<u8>) {
        if let Some(queue) = self.outgoing.get(&to) {
            let _ = queue.try_send(packet);
        }
    }
}

fn send_all(own: NodeId, to: SocketAddr, packets: impl Iterator<Item = Vec<u8>>) -> io::Result<()> {
    let mut connection = TcpStream::connect_timeout(&to, TIMEOUT)?;
    connection.set_nodelay(true)?;
    connection.set_write_timeout(Some(TIMEOUT))?;
    writeln!(connection, "peer {}", own.0)?;
    for packet in packets {
        connection.write_all(&[&(packet.len() as u64).to_le_bytes(), &packet[..]].concat())?;
    }
    Ok(())
}

/// Serves one connection from a client or a node, until it ends.
fn serve(mut connection: &TcpStream, inbox: &SyncSender<Incoming>) -> Option<()> {
    let mut reader = BufReader::new(connection);
    loop {
        let mut line = String::new();
        (&mut reader)
            .take(LINE_BYTES_MAX)
            .read_line(&mut line)
            .ok()?;
        // Half a line must not be executed.
        let line = line.strip_suffix('\n')?;
        if let Some(peer) = line.strip_prefix("peer ") {
            let peer = NodeId(peer.parse().ok()?);
            while let Some(packet) = read_packet(&mut reader) {
                inbox.send(Incoming::Packet(peer, packet)).ok()?;
            }
            return inbox.send(Incoming::Lost(peer)).ok();
        }
        let (client, answer) = channel();
        inbox
            .send(Incoming::Request(line.to_owned(), client))
            .ok()?;
        let answer = answer.recv_timeout(TIMEOUT);
        let answer = answer.unwrap_or_else(|_| "unknown".to_owned()) + "\n";
        connection.write_all(answer.as_bytes()).ok()?;
    }
}

fn read_packet(reader: &mut impl io::Read) -> Option<Vec<u8>> {
    let mut length = [0; 8];
    reader.read_exact(&mut length).ok()?;
    let length = usize::try_from(u64::from_le_bytes(length)).ok();
    let mut packet = vec![0; length.filter(|length| *length <= PACKET_BYTES_MAX)?];
    reader.read_exact(&mut packet).ok()?;
    Some(packet)
}

/// Sends one request and returns the answer. `retry` means that the request had no effect, and
/// `unknown` that it may have had one.
pub fn ask(address: SocketAddr, line: &str, timeout: Duration) -> String {
    let Ok(mut connection) = TcpStream::connect_timeout(&address, timeout) else {
        return "retry".to_owned();
    };
    let mut answer = String::new();
    let _ = connection
        .set_read_timeout(Some(timeout))
        .and_then(|()| connection.write_all(format!("{line}\n").as_bytes()))
        .and_then(|()| BufReader::new(connection).read_line(&mut answer));
    answer.strip_suffix('\n').unwrap_or("unknown").to_owned()
}
