//! Half-broken network links in a [`Cluster`], through a proxy in front of each replica.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use anyhow::{Context as _, Result};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep, sleep_until};

use crate::{Cluster, callers, ports};

/// What a link does to the data in both directions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    /// Holds all data back until the link is repaired, without closing a connection.
    Silent,
    /// A connection delivers nothing more in one direction after a write of more than 1,400 bytes, as on a
    /// path with a wrong MTU.
    LosesLargePackets,
    /// Delays the data, and the first data of a connection by one more round trip for the TCP handshake.
    RoundTrip(Duration),
    /// Each connection carries this many bytes per second.
    Bandwidth(u32),
}

const PACKET_BYTES: usize = 1400;
const READ_BYTES: usize = 16 * 1024;
const QUEUE_READS: usize = 16;
const TIMEOUT: Duration = Duration::from_secs(30);

#[derive(Debug, Default)]
struct State {
    /// The process ids by name, such as `gateway1` or `replica2`.
    processes: BTreeMap<String, u32>,
    /// By the sorted names of the two ends.
    faults: BTreeMap<[String; 2], Fault>,
}

/// The links to the replicas of one cluster. Clones share them.
#[derive(Clone, Debug, Default)]
pub struct Links(Arc<Mutex<State>>);

impl Links {
    /// Restarts each replica behind a proxy that takes over its advertised address. The test itself still
    /// reaches the replicas directly.
    pub async fn insert(cluster: &mut Cluster) -> Result<Self> {
        let links = Self::default();
        links.track_all(cluster)?;
        for (index, replica) in cluster.replicas.iter_mut().enumerate() {
            replica.process.stop(TIMEOUT)?;
            let listener = TcpListener::bind(&replica.address).await?;
            replica.address = format!("127.0.0.1:{}", ports::free());
            let listen = replica.address.clone();
            replica
                .process
                .set_env("CHATTERBOX_REPLICA_LISTEN", &listen);
            replica.process.restart()?;
            links.track(&Self::replica(index), replica.process.id())?;
            tokio::spawn(links.clone().serve(listener, Self::replica(index), listen));
        }
        cluster.ready(TIMEOUT).await?;
        Ok(links)
    }

    /// The name of `cluster.replicas[index]`.
    pub fn replica(index: usize) -> String {
        format!("replica{}", index + 1)
    }

    /// Call this after restarting a process, so that its connections are recognised.
    pub fn track_all(&self, cluster: &Cluster) -> Result<()> {
        for (index, replica) in cluster.replicas.iter().enumerate() {
            self.track(&Self::replica(index), replica.process.id())?;
        }
        for (index, gateway) in cluster.gateways.iter().enumerate() {
            self.track(&format!("gateway{}", index + 1), gateway.id())?;
        }
        Ok(())
    }

    /// Sets the fault of the link between two processes. `None` repairs the link.
    pub fn set(&self, a: &str, b: &str, fault: Option<Fault>) {
        let faults = &mut self.lock().faults;
        match fault {
            Some(fault) => faults.insert(ends(a, b), fault),
            None => faults.remove(&ends(a, b)),
        };
    }

    fn track(&self, name: &str, id: Option<u32>) -> Result<()> {
        let id = id.with_context(|| format!("{name} is not running"))?;
        self.lock().processes.insert(name.to_owned(), id);
        Ok(())
    }

    async fn serve(self, listener: TcpListener, name: String, target: String) -> Result<()> {
        let port = listener.local_addr()?.port();
        loop {
            let (client, from) = listener.accept().await?;
            let processes = self.lock().processes.clone();
            let caller = callers::owner(from.port(), port, &processes).unwrap_or_default();
            let Ok(server) = TcpStream::connect(&target).await else {
                continue;
            };
            client.set_nodelay(true)?;
            server.set_nodelay(true)?;
            let (link, client, server) = (
                ends(&caller, &name),
                client.into_split(),
                server.into_split(),
            );
            tokio::spawn(self.clone().carry(link.clone(), client.0, server.1, 3));
            tokio::spawn(self.clone().carry(link, server.0, client.1, 1));
        }
    }

    /// Carries one direction of a connection. Its first data is delayed by `trips` one-way trips.
    async fn carry(
        self,
        link: [String; 2],
        mut from: OwnedReadHalf,
        mut to: OwnedWriteHalf,
        mut trips: u32,
    ) -> Result<()> {
        let (sender, mut queue) = mpsc::channel(QUEUE_READS);
        tokio::spawn(async move {
            let mut buffer = vec![0; READ_BYTES];
            while let Ok(count @ 1..) = from.read(&mut buffer).await
                && sender
                    .send((Instant::now(), buffer[..count].to_vec()))
                    .await
                    .is_ok()
            {}
        });
        while let Some((sent_at, data)) = queue.recv().await {
            loop {
                let fault = self.lock().faults.get(&link).copied();
                match fault {
                    Some(Fault::Silent) => sleep(Duration::from_millis(20)).await,
                    Some(Fault::LosesLargePackets) if data.len() > PACKET_BYTES => {
                        sleep(Duration::from_millis(20)).await;
                    }
                    Some(Fault::RoundTrip(time)) => {
                        break sleep_until(sent_at + time / 2 * trips).await;
                    }
                    Some(Fault::Bandwidth(rate)) => {
                        break sleep(Duration::from_secs(data.len() as u64) / rate).await;
                    }
                    Some(Fault::LosesLargePackets) | None => break,
                }
            }
            trips = 1;
            to.write_all(&data).await?;
        }
        Ok(())
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn ends(a: &str, b: &str) -> [String; 2] {
    [a.min(b), a.max(b)].map(str::to_owned)
}
