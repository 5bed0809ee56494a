//! The network of the local mode: a TCP proxy in front of every replica and of membership.
//!
//! Processes announce the address of their proxy, so all traffic between them passes through here.
//! The kernel reports which process opened a connection (`callers.rs`), and each direction of it is
//! a link of its own.
//!
//! A proxy above TCP can only approximate a network. A *cut* link holds its data back and delivers
//! it after healing, as TCP would by retransmission. *Lost* data delays everything behind it. Data is
//! never reordered within a connection or duplicated. A proxy cannot delay or drop a handshake, so
//! `interpose` does that in the calling process, as [`Network::handshake`] prescribes.

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use anyhow::{Context as _, Result};
use scenarios::callers;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep, sleep_until};

use super::controls::Handshake;
use crate::environment::{Impairment, Link, Name};
use crate::limits::{CHUNK_BYTES, CHUNKS_MAX, RETRANSMIT_MS, RETRANSMITS_MAX};

/// The current state of all links.
#[derive(Clone, Default, Debug)]
struct Rules {
    cut: Arc<BTreeSet<Link>>,
    between_replicas: Impairment,
    /// Applies to all links of a process.
    by_process: BTreeMap<Name, Impairment>,
}

impl Rules {
    fn impairment(&self, link: &Link) -> Impairment {
        let ends = [&link.from, &link.to];
        // The caller is none of the cluster's services.
        if ends.iter().any(|name| name.is_empty()) {
            return Impairment::default();
        }
        let are_replicas = ends.iter().all(|name| name.starts_with("replica"));
        let of_ends = ends.iter().filter_map(|name| self.by_process.get(*name));
        let all = of_ends.chain(are_replicas.then_some(&self.between_replicas));
        all.copied().fold(Impairment::default(), Impairment::worst)
    }
}

#[derive(Clone, Debug)]
pub(super) struct Network {
    rules: Arc<watch::Sender<Rules>>,
    /// The process ids by name, to identify the caller of a connection.
    processes: Arc<Mutex<BTreeMap<Name, u32>>>,
}

impl Network {
    pub(super) fn new() -> Self {
        let (rules, _) = watch::channel(Rules::default());
        Self {
            rules: Arc::new(rules),
            processes: Arc::default(),
        }
    }

    /// Replaces the set of cut links.
    pub(super) fn set(&self, cut: &BTreeSet<Link>, impairment: Impairment) {
        self.rules.send_modify(|rules| {
            rules.cut = Arc::new(cut.clone());
            rules.between_replicas = impairment;
        });
    }

    /// Replaces the condition of all links of one process.
    pub(super) fn impair(&self, name: &str, impairment: Impairment) {
        self.rules.send_modify(|rules| {
            rules.by_process.insert(name.to_owned(), impairment);
        });
    }

    /// What a new connection meets. A handshake needs both directions.
    pub(super) fn handshake(&self, from: &str, to: &str) -> Handshake {
        let link = |from: &str, to: &str| Link {
            from: from.to_owned(),
            to: to.to_owned(),
        };
        let (there, back) = (link(from, to), link(to, from));
        let rules = self.rules.borrow();
        let impairment = rules.impairment(&there);
        let is_cut = rules.cut.contains(&there) || rules.cut.contains(&back);
        Handshake {
            round_trip_ms: 2 * impairment.delay_ms + impairment.jitter_ms,
            lost_per_mille: if is_cut {
                1000
            } else {
                impairment.lost_per_mille
            },
        }
    }

    /// Assigns the connections of a process to `name`.
    pub(super) fn set_process(&self, name: &str, pid: Option<u32>) {
        let mut processes = self.lock();
        match pid {
            Some(pid) => processes.insert(name.to_owned(), pid),
            None => processes.remove(name),
        };
    }

    /// Starts a proxy for `name`, which listens at `behind`. It runs until the returned task is
    /// aborted.
    pub(super) async fn start_proxy(
        &self,
        name: &str,
        port: u16,
        behind: SocketAddr,
    ) -> Result<tokio::task::JoinHandle<()>> {
        let listener = TcpListener::bind(("127.0.0.1", port))
            .await
            .with_context(|| format!("listen on port {port} for {name}"))?;
        let (network, name) = (self.clone(), name.to_owned());
        Ok(tokio::spawn(async move {
            loop {
                match listener.accept().await {
                    Ok((client, from)) => {
                        let forward =
                            network
                                .clone()
                                .forward(client, from, name.clone(), port, behind);
                        tokio::spawn(forward);
                    }
                    // Too many open files, or a connection that was closed before it was accepted.
                    Err(_) => sleep(Duration::from_millis(20)).await,
                }
            }
        }))
    }

    async fn forward(
        self,
        client: TcpStream,
        from: SocketAddr,
        to: Name,
        port: u16,
        behind: SocketAddr,
    ) {
        let Ok(server) = TcpStream::connect(behind).await else {
            return;
        };
        let processes = self.lock().clone();
        let lookup =
            tokio::task::spawn_blocking(move || callers::owner(from.port(), port, &processes));
        // The links of other processes, such as `chatterctl`, are never cut.
        let caller = lookup.await.ok().flatten().unwrap_or_default();
        // Small messages must not be delayed here.
        let _ = client.set_nodelay(true);
        let _ = server.set_nodelay(true);
        let (client_read, client_write) = client.into_split();
        let (server_read, server_write) = server.into_split();
        let request = Link { from: caller, to };
        let response = Link {
            from: request.to.clone(),
            to: request.from.clone(),
        };
        let request = self.pump(request, client_read, server_write);
        let response = self.pump(response, server_read, client_write);
        // Ends the connection with the first direction, or the other end would not notice.
        tokio::select! {
            () = request => {}
            () = response => {}
        }
    }

    /// Transfers one direction until one end closes it or an injected fault breaks it.
    async fn pump(&self, link: Link, from: OwnedReadHalf, to: OwnedWriteHalf) {
        let (chunks, arrived) = mpsc::channel(CHUNKS_MAX);
        let reading = read_chunks(self.rules.subscribe(), link.clone(), from, chunks);
        let writing = write_chunks(self.rules.subscribe(), link, to, arrived);
        tokio::select! {
            () = reading => {}
            () = writing => {}
        }
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<Name, u32>> {
        // Every change is complete before the guard is dropped.
        self.processes
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
    }
}

type Chunk = (Instant, Vec<u8>);

/// Reads data and determines when each chunk may be delivered.
async fn read_chunks(
    rules: watch::Receiver<Rules>,
    link: Link,
    mut from: OwnedReadHalf,
    chunks: mpsc::Sender<Chunk>,
) {
    let mut buffer = vec![0; CHUNK_BYTES];
    let mut earliest = Instant::now();
    loop {
        let count = match from.read(&mut buffer).await {
            Ok(count) if count > 0 => count,
            // Chunks that were read before are still delivered.
            _ => break,
        };
        let impairment = rules.borrow().impairment(&link);
        if fastrand::u64(0..100_000) < impairment.broken_per_100k {
            return;
        }
        let mut late = impairment.delay_ms + fastrand::u64(0..=impairment.jitter_ms);
        // TCP doubles its timeout after each loss.
        let losses =
            (0..RETRANSMITS_MAX).take_while(|_| fastrand::u64(0..1000) < impairment.lost_per_mille);
        late += losses.map(|earlier| RETRANSMIT_MS << earlier).sum::<u64>();
        // Chunks of one connection stay in order.
        earliest = earliest.max(Instant::now() + Duration::from_millis(late));
        let chunk = buffer.get(..count).unwrap_or_default().to_vec();
        if chunks.send((earliest, chunk)).await.is_err() {
            return;
        }
    }
    drop(chunks);
    // `write_chunks` ends the connection after the last chunk.
    std::future::pending::<()>().await;
}

/// Writes each chunk when it is due and the link is not cut.
async fn write_chunks(
    mut rules: watch::Receiver<Rules>,
    link: Link,
    mut to: OwnedWriteHalf,
    mut arrived: mpsc::Receiver<Chunk>,
) {
    while let Some((at, bytes)) = arrived.recv().await {
        if at > Instant::now() {
            sleep_until(at).await;
        }
        // An error means that this program is ending.
        let is_open = |rules: &Rules| !rules.cut.contains(&link);
        if rules.wait_for(is_open).await.is_err() {
            return;
        }
        if to.write_all(&bytes).await.is_err() {
            return;
        }
    }
    // While a link is cut, the other end must not learn that the connection was closed.
    let _ = rules.wait_for(|rules| !rules.cut.contains(&link)).await;
    let _ = to.shutdown().await;
}

#[cfg(test)]
mod tests {
    use tokio::time::timeout;

    use super::*;

    const TIMEOUT: Duration = Duration::from_secs(5);
    /// Data that has not arrived after this time is held back.
    const HELD_BACK: Duration = Duration::from_millis(200);

    /// Both ends of a connection through a proxy, from `replica1` (this process) to `replica2`.
    async fn connection(network: &Network) -> Result<(TcpStream, TcpStream)> {
        network.set_process("replica1", Some(std::process::id()));
        let server = TcpListener::bind("127.0.0.1:0").await?;
        let port = scenarios::ports::free();
        network
            .start_proxy("replica2", port, server.local_addr()?)
            .await?;
        let client = TcpStream::connect(("127.0.0.1", port)).await?;
        let (accepted, _) = timeout(TIMEOUT, server.accept()).await??;
        Ok((client, accepted))
    }

    async fn arrives(from: &mut TcpStream, to: &mut TcpStream, within: Duration) -> Result<bool> {
        from.write_all(b"x").await?;
        let mut byte = [0];
        let read = timeout(within, to.read_exact(&mut byte)).await;
        Ok(read.is_ok_and(|read| read.is_ok()))
    }

    /// A cut must hold back one direction only, and deliver everything after healing.
    #[tokio::test]
    async fn cuts_one_direction_and_delivers_after_healing() -> Result<()> {
        let network = Network::new();
        let (mut client, mut server) = connection(&network).await?;
        assert!(arrives(&mut client, &mut server, TIMEOUT).await?);
        let link = Link {
            from: "replica1".to_owned(),
            to: "replica2".to_owned(),
        };
        network.set(&BTreeSet::from([link]), Impairment::default());
        assert!(!arrives(&mut client, &mut server, HELD_BACK).await?);
        assert!(arrives(&mut server, &mut client, TIMEOUT).await?);
        network.set(&BTreeSet::new(), Impairment::default());
        let mut byte = [0];
        timeout(TIMEOUT, server.read_exact(&mut byte)).await??;
        assert!(arrives(&mut client, &mut server, TIMEOUT).await?);
        Ok(())
    }

    #[test]
    fn handshakes_meet_the_cuts_and_delays_of_both_directions() {
        let network = Network::new();
        let link = Link {
            from: "replica1".to_owned(),
            to: "gateway1".to_owned(),
        };
        network.set(&BTreeSet::from([link]), Impairment::default());
        network.impair(
            "replica2",
            Impairment {
                delay_ms: 250,
                ..Impairment::default()
            },
        );
        assert_eq!(
            network.handshake("gateway1", "replica1").lost_per_mille,
            1000
        );
        assert_eq!(network.handshake("gateway1", "replica2").round_trip_ms, 500);
        assert_eq!(
            network.handshake("replica2", "membership").round_trip_ms,
            500
        );
        assert_eq!(
            network.handshake("gateway2", "replica1"),
            Handshake::default()
        );
    }

    #[tokio::test]
    async fn delays_data_and_breaks_connections() -> Result<()> {
        let network = Network::new();
        let (mut client, mut server) = connection(&network).await?;
        let slow = Impairment {
            delay_ms: 300,
            ..Impairment::default()
        };
        network.set(&BTreeSet::new(), slow);
        let sent = Instant::now();
        assert!(arrives(&mut client, &mut server, TIMEOUT).await?);
        assert!(sent.elapsed() >= Duration::from_millis(300));
        let broken = Impairment {
            broken_per_100k: 100_000,
            ..Impairment::default()
        };
        network.set(&BTreeSet::new(), broken);
        client.write_all(b"x").await?;
        let mut rest = Vec::new();
        // Either an end of file or an error: the connection is closed.
        let _ = timeout(TIMEOUT, server.read_to_end(&mut rest)).await?;
        assert!(rest.is_empty());
        Ok(())
    }
}
