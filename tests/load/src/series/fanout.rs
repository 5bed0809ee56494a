//! Measures one room with many readers: the deliveries per second when messages are sent without
//! pause, the latency until the last reader at a fixed rate, and the cost of idle connections.

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use rumqttc::{AsyncClient, QoS};
use tokio::task::{JoinHandle, JoinSet};
use tokio::time::{Instant, interval, sleep, timeout};

use crate::board::{Board, body};
use crate::client::{Grpc, Stream};
use crate::limits::{COMMIT_TIMEOUT, FANOUT_WINDOW, POLL_INTERVAL};
use crate::proc::{memory_kib, own, usage};
use crate::record::{Cell, Record};
use crate::subscriber::{Server, TOPIC, mqtt};
use crate::system::{Programs, Running, System};

/// The accounts that all subscribers of Chatterbox share.
const ACCOUNTS: usize = 50;
/// Deliveries per second at the fixed rate, for any number of readers.
const PACED_DELIVERIES: u64 = 20_000;

/// Publishes messages to all readers.
enum Sender {
    Chatterbox(Arc<Grpc>),
    Nats(async_nats::Client),
    Mosquitto(AsyncClient, JoinHandle<()>),
}

impl Sender {
    async fn send(&self, number: u64, bytes: usize) -> Result<()> {
        let body = body(number, bytes);
        match self {
            Self::Chatterbox(grpc) => grpc.commit(0, body).await,
            Self::Nats(client) => Ok(client.publish(TOPIC, body.into()).await?),
            Self::Mosquitto(client, _) => {
                Ok(client.publish(TOPIC, QoS::AtMostOnce, false, body).await?)
            }
        }
    }
}

impl Drop for Sender {
    fn drop(&mut self) {
        if let Self::Mosquitto(_, task) = self {
            task.abort();
        }
    }
}

/// A running server with its sender.
pub struct Stage {
    running: Running,
    server: Server,
    sender: Sender,
    /// The processes that make the deliveries; for Chatterbox, the gateway.
    deliverers: Vec<u32>,
}

impl Stage {
    pub async fn start(programs: &Programs, system: System) -> Result<Self> {
        let replicas = if system == System::Chatterbox { 3 } else { 1 };
        let running = Running::start(programs, system, replicas).await?;
        let (server, sender, deliverers) = match system {
            System::Chatterbox => {
                let chatterbox = running.chatterbox()?;
                let accounts = chatterbox.accounts("reader", ACCOUNTS).await?;
                let stream = Stream::open(&chatterbox.leader().await?).await?;
                let room = chatterbox.room(&stream, "fan-out", &accounts).await?;
                let grpc = Grpc {
                    streams: vec![stream],
                    authors: vec![(accounts[0].user, room)],
                };
                let base = chatterbox.gateway().to_owned();
                let server = Server::Gateway {
                    base,
                    accounts,
                    room,
                };
                (
                    server,
                    Sender::Chatterbox(Arc::new(grpc)),
                    chatterbox.gateway_pids(),
                )
            }
            System::Nats => {
                let port = running.fanout_port().context("a port")?;
                // A client that only publishes uses plain TCP.
                let url = running.nats_url().context("a url")?;
                let client = connect_nats(&url).await?;
                (Server::Nats(port), Sender::Nats(client), running.pids())
            }
            _ => {
                let port = running.fanout_port().context("a port")?;
                let (client, mut events) = mqtt(port, "writer");
                let task = tokio::spawn(async move { while events.poll().await.is_ok() {} });
                let sender = Sender::Mosquitto(client, task);
                (Server::Mosquitto(port), sender, running.pids())
            }
        };
        Ok(Self {
            running,
            server,
            sender,
            deliverers,
        })
    }

    /// Measures with this number of readers.
    pub async fn measure(&self, cell: Cell, round: usize, lasting: Duration) -> Result<Record> {
        let readers = usize::try_from(cell.level)?;
        let board = Arc::new(Board::new(usize::try_from(FANOUT_WINDOW)?)?);
        let open = self.server.open(readers, &board).await?;
        let bytes = cell.bytes;
        let mut record = Record::new(cell, round);
        self.measure_throughput(&board, readers, bytes, lasting, &mut record)
            .await?;
        self.measure_paced(&board, readers, bytes, lasting, &mut record)
            .await?;
        drop(open);
        // Gives the server time to close the connections before the next measurement.
        sleep(Duration::from_millis(500)).await;
        Ok(record)
    }

    async fn measure_throughput(
        &self,
        board: &Arc<Board>,
        readers: usize,
        bytes: usize,
        lasting: Duration,
        record: &mut Record,
    ) -> Result<()> {
        let receivers = u32::try_from(readers)?;
        let from = Instant::now() + lasting / 4;
        let mut measured = None;
        let mut sends = JoinSet::new();
        while Instant::now() < from + lasting {
            if measured.is_none() && Instant::now() >= from {
                measured = Some((self.mark()?, board.deliveries(), Instant::now()));
            }
            let next = timeout(COMMIT_TIMEOUT, board.send_windowed(receivers)).await;
            let number = next.context("messages stopped arriving")??;
            match &self.sender {
                // The window limits the messages in flight, not the acknowledgement of the sender.
                Sender::Chatterbox(grpc) => {
                    let (grpc, body) = (Arc::clone(grpc), body(number, bytes));
                    sends.spawn(async move { grpc.commit(0, body).await });
                    while let Some(sent) = sends.try_join_next() {
                        sent??;
                    }
                }
                other => other.send(number, bytes).await?,
            }
        }
        let (before, deliveries, began) = measured.context("too short")?;
        let after = self.mark()?;
        let count = board.deliveries() - deliveries;
        let seconds = began.elapsed().as_secs_f64();
        record.set("deliveries_per_s", count as f64 / seconds);
        let per = |at: usize| after[at].since(before[at]).cpu_us as f64 / count.max(1) as f64;
        record.set("server_us_per_delivery", per(0));
        record.set("all_servers_us_per_delivery", per(1));
        record.set("generator_us_per_delivery", per(2));
        while let Some(sent) = sends.join_next().await {
            sent??;
        }
        self.settle(board).await?;
        board.take_last();
        Ok(())
    }

    /// The resources used by the delivering processes, by all servers and by the generator.
    fn mark(&self) -> Result<[crate::proc::Usage; 3]> {
        let all = usage(&self.running.pids());
        Ok([usage(&self.deliverers), all, own()?])
    }

    /// Waits until every message is delivered, so that the next part begins with empty queues.
    async fn settle(&self, board: &Board) -> Result<()> {
        let deadline = Instant::now() + COMMIT_TIMEOUT * 2;
        while board.under_way() > 0 {
            let left = board.under_way();
            ensure!(
                Instant::now() < deadline,
                "{left} messages did not reach all readers"
            );
            sleep(POLL_INTERVAL).await;
        }
        Ok(())
    }

    async fn measure_paced(
        &self,
        board: &Arc<Board>,
        readers: usize,
        bytes: usize,
        lasting: Duration,
        record: &mut Record,
    ) -> Result<()> {
        let receivers = u32::try_from(readers)?;
        let per_second = (PACED_DELIVERIES / u64::from(receivers)).max(1);
        let mut ticks = interval(Duration::from_secs(1) / u32::try_from(per_second)?);
        let until = Instant::now() + lasting;
        while Instant::now() < until {
            ticks.tick().await;
            let number = board.send(receivers);
            self.sender.send(number, bytes).await?;
        }
        self.settle(board).await?;
        record.set("paced_per_s", per_second as f64);
        record.set_latencies("last_", &board.take_last());
        Ok(())
    }

    /// Measures the cost of idle connections.
    pub async fn idle(&self, cell: Cell, round: usize, lasting: Duration) -> Result<Record> {
        let count = usize::try_from(cell.level)?;
        let mut record = Record::new(cell, round);
        let before_kib = memory_kib(&self.deliverers);
        let began = Instant::now();
        let board = Arc::new(Board::new(1)?);
        let open = self.server.open(count, &board).await?;
        record.set("opened_per_s", count as f64 / began.elapsed().as_secs_f64());
        sleep(Duration::from_secs(2)).await;
        let opened = usage(&self.deliverers);
        sleep(lasting).await;
        let used = usage(&self.deliverers).since(opened);
        let grown = memory_kib(&self.deliverers).saturating_sub(before_kib) as f64;
        record.set("kib_per_connection", grown / count as f64);
        record.set("cpu_percent", used.percent_of(lasting));
        drop(open);
        Ok(record)
    }
}

async fn connect_nats(url: &str) -> Result<async_nats::Client> {
    let deadline = Instant::now() + COMMIT_TIMEOUT;
    loop {
        match async_nats::connect(url).await {
            Ok(client) => return Ok(client),
            Err(error) if Instant::now() > deadline => return Err(error.into()),
            Err(_) => sleep(POLL_INTERVAL).await,
        }
    }
}
