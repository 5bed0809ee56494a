//! A complete run. In each round every system is started, measured and stopped, one after the
//! other, so that other load on the machine affects all of them.

use anyhow::Result;
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use tokio::time::sleep;

use crate::client::Client;
use crate::limits::{
    CONNECTIONS_MAX, IDLE_MESSAGES, LARGE_FILE_BYTES, SMALL_FILE_BYTES, TEAM_SIZES,
};
use crate::parts::Threads;
use crate::plan::Plan;
use crate::proc::{own, usage, wait_until_idle};
use crate::record::{Cell, Record, Results};
use crate::series::fanout::Stage;
use crate::series::growth::Growth;
use crate::series::{closed, failover, files, memory, open, team};
use crate::system::{FANOUT, REPLICATED, Running, System};

#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum Series {
    /// The closed loop with three voters, and the cost of an idle cluster.
    Commit,
    /// The open loop: messages at a fixed rate, to a new cluster.
    Open,
    /// The closed loop with more voters.
    Larger,
    /// Chatterbox over WebSocket: latency until the acknowledgement and until the last reader.
    Web,
    Fanout,
    /// The cost of idle connections.
    Connections,
    /// A growing room.
    Growth,
    /// A large team beside a small one.
    Team,
    /// Large files up and down, and messages beside them.
    Transfers,
    /// Many small files.
    Files,
    /// The memory of the services after an hour of requests.
    Memory,
    /// The pause after the death of a leader.
    Failover,
}

pub struct Run {
    pub plan: Plan,
    /// The installed systems.
    pub systems: Vec<System>,
    pub results: Results,
    /// Called with each new record.
    pub on_record: fn(&Record),
}

impl Run {
    /// Runs the series in order. Failures are recorded as skipped, and the run continues.
    pub async fn all(&mut self, series: &[Series]) {
        for one in series {
            match one {
                Series::Commit => self.rounds("commit", &REPLICATED, 3).await,
                Series::Open => self.rounds("open", &REPLICATED, 3).await,
                Series::Larger => {
                    for replicas in self.plan.larger.clone() {
                        self.rounds("larger", &REPLICATED, replicas).await;
                    }
                }
                Series::Web => self.rounds("web", &[System::Chatterbox], 3).await,
                Series::Fanout => self.rounds("fanout", &FANOUT, 3).await,
                Series::Connections => self.once("connections", &FANOUT).await,
                Series::Growth => self.once("growth", &[System::Chatterbox]).await,
                Series::Team => self.rounds("team", &[System::Chatterbox], 3).await,
                Series::Transfers => self.rounds("transfers", &[System::Chatterbox], 3).await,
                Series::Files => self.once("files", &[System::Chatterbox]).await,
                Series::Memory => self.once("memory", &[System::Chatterbox]).await,
                Series::Failover => {
                    let two = [System::Chatterbox, System::Etcd];
                    self.once("failover", &two).await;
                }
            }
        }
    }

    async fn rounds(&mut self, series: &str, systems: &[System], replicas: usize) {
        for round in 1..=self.plan.rounds {
            for system in systems {
                self.one(series, *system, replicas, round).await;
            }
        }
    }

    async fn once(&mut self, series: &str, systems: &[System]) {
        for system in systems {
            self.one(series, *system, 3, 1).await;
        }
    }

    async fn one(&mut self, series: &str, system: System, replicas: usize, round: usize) {
        if !self.systems.contains(&system) {
            return;
        }
        let measured = match series {
            "commit" => self.commit(system, round).await,
            "open" => self.paced(system, round).await,
            "larger" => self.larger(system, replicas, round).await,
            "web" => self.web(round).await,
            "fanout" => self.fanout(system, round).await,
            "connections" => self.connections(system).await,
            "growth" => self.growth().await,
            "team" => self.team(system, round).await,
            "transfers" => self.transfers(system, round).await,
            "files" => self.files(system).await,
            "memory" => self.memory(system).await,
            _ => self.failover(system).await,
        };
        if let Err(error) = measured {
            let text = format!("{series} of {} in round {round}: {error:#}", system.name());
            self.results.skipped.push(text);
        }
    }

    async fn memory(&mut self, system: System) -> Result<()> {
        let running = Running::start(system, 3).await?;
        let at = Cell::new("memory", system.name(), 3, 0, self.plan.sign_ins);
        let record = memory::measure(&running, at).await?;
        self.keep(record);
        Ok(())
    }

    fn keep(&mut self, record: Record) {
        (self.on_record)(&record);
        self.results.records.push(record);
    }

    async fn commit(&mut self, system: System, round: usize) -> Result<()> {
        let running = Running::start(system, 3).await?;
        let client = running.client(CONNECTIONS_MAX, "sender").await?;
        stream::iter(0..usize::try_from(IDLE_MESSAGES)?)
            .map(|lane| client.commit(lane, 128))
            .buffer_unordered(256)
            .try_collect::<()>()
            .await?;
        self.idle(&running, system, round).await?;
        let plan = self.plan.clone();
        for bytes in &plan.bytes {
            for in_flight in &plan.in_flight {
                let level = u64::try_from(*in_flight)?;
                let at = Cell::new("commit", system.name(), 3, *bytes, level);
                self.closed(&running, &client, at, round).await?;
            }
        }
        Ok(())
    }

    async fn paced(&mut self, system: System, round: usize) -> Result<()> {
        let running = Running::start(system, 3).await?;
        let client = running.client(CONNECTIONS_MAX, "sender").await?;
        for rate in self.plan.rates.clone() {
            let at = Cell::new("open", system.name(), 3, 128, rate);
            self.open(&running, &client, at, round, CONNECTIONS_MAX)
                .await?;
        }
        Ok(())
    }

    async fn larger(&mut self, system: System, replicas: usize, round: usize) -> Result<()> {
        let running = Running::start(system, replicas).await?;
        let client = running.client(CONNECTIONS_MAX, "sender").await?;
        for in_flight in self.plan.in_flight.clone() {
            let level = u64::try_from(in_flight)?;
            let at = Cell::new("commit", system.name(), replicas, 128, level);
            self.closed(&running, &client, at, round).await?;
        }
        Ok(())
    }

    async fn web(&mut self, round: usize) -> Result<()> {
        let running = Running::start(System::Chatterbox, 3).await?;
        let plan = self.plan.clone();
        for bytes in &plan.bytes {
            for in_flight in &plan.in_flight {
                let prefix = format!("w{bytes}x{in_flight}x");
                let client = running.web_client(*in_flight, &prefix).await?;
                let level = u64::try_from(*in_flight)?;
                let at = Cell::new("web", System::Chatterbox.name(), 3, *bytes, level);
                self.closed(&running, &client, at, round).await?;
            }
        }
        let client = running.web_client(64, "paced").await?;
        for rate in &plan.rates {
            let at = Cell::new("open-web", System::Chatterbox.name(), 3, 128, *rate);
            self.open(&running, &client, at, round, 64).await?;
        }
        Ok(())
    }

    async fn closed(
        &mut self,
        running: &Running,
        client: &Client,
        at: Cell,
        round: usize,
    ) -> Result<()> {
        let pids = running.pids();
        let lanes = usize::try_from(at.level)?;
        let threads = || running.chatterbox().map(Threads::of).unwrap_or_default();
        let mut before = (usage(&pids), own()?, threads());
        let times = (self.plan.warm, self.plan.lasting);
        let begun = || {
            before = (usage(&pids), own()?, threads());
            drop(client.take_last());
            Ok(())
        };
        let closed = closed::run(client, lanes, at.bytes, times, begun).await?;
        let (mut servers, generator) = (usage(&pids).since(before.0), own()?.since(before.1));
        let mut record = Record::new(at, round);
        let (at_end, count) = (threads(), closed.count.max(1) as f64);
        at_end.charge(&before.2, 1.0 / count, &mut record);
        let cpu_us = (servers.cpu_us + generator.cpu_us) as f64;
        record.set("busy_cores", cpu_us / closed.took.as_micros() as f64);
        // Work that a system has put off counts too, except for the share of the warm-up.
        let share = times.1.div_duration_f64(times.0 + times.1);
        servers.cpu_us += (wait_until_idle(&pids).await.cpu_us as f64 * share) as u64;
        threads().charge(&at_end, share / count, &mut record);
        record.set("per_s", closed.count as f64 / closed.took.as_secs_f64());
        record.set_latencies("", &closed.latencies);
        record.set_usage(servers, generator, closed.count);
        if let Some(last) = client.take_last() {
            record.set_latencies("last_", &last);
        }
        self.keep(record);
        Ok(())
    }

    async fn open(
        &mut self,
        running: &Running,
        client: &Client,
        at: Cell,
        round: usize,
        lanes: usize,
    ) -> Result<()> {
        let pids = running.pids();
        drop(client.take_last());
        let before = (usage(&pids), own()?);
        let lasting = self.plan.open_lasting;
        let open = open::run(client, lanes, at.bytes, at.level, lasting).await?;
        let (servers, generator) = (usage(&pids).since(before.0), own()?.since(before.1));
        let mut record = Record::new(at, round);
        record.set_latencies("", &open.latencies);
        record.set_usage(servers, generator, open.count);
        record.set("overrun", f64::from(u8::from(open.overrun)));
        if let Some(last) = client.take_last() {
            record.set_latencies("last_", &last);
        }
        self.keep(record);
        Ok(())
    }

    /// Measures the processes without load.
    async fn idle(&mut self, running: &Running, system: System, round: usize) -> Result<()> {
        let lasting = self.plan.idle_lasting;
        wait_until_idle(&running.pids()).await;
        let before = usage(&running.pids());
        sleep(lasting).await;
        let used = usage(&running.pids()).since(before);
        let mut record = Record::new(Cell::new("idle", system.name(), 3, 0, 0), round);
        record.set("rss_mib", used.rss_kib as f64 / 1024.0);
        let share = used.cpu_us as f64 / lasting.as_micros() as f64;
        record.set("cpu_percent", share * 100.0);
        self.keep(record);
        Ok(())
    }

    async fn fanout(&mut self, system: System, round: usize) -> Result<()> {
        let stage = Stage::start(system).await?;
        for readers in self.plan.readers.clone() {
            let at = Cell::new("fanout", system.name(), 1, 128, readers);
            let record = stage.measure(at, round, self.plan.open_lasting).await?;
            self.keep(record);
        }
        Ok(())
    }

    async fn connections(&mut self, system: System) -> Result<()> {
        let stage = Stage::start(system).await?;
        let at = Cell::new(
            "connections",
            system.name(),
            1,
            0,
            self.plan.idle_connections,
        );
        let record = stage.idle(at, 1, self.plan.idle_lasting).await?;
        self.keep(record);
        Ok(())
    }

    async fn growth(&mut self) -> Result<()> {
        let running = Running::start(System::Chatterbox, 3).await?;
        let mut growth = Growth::start(running).await?;
        let sizes = self.plan.growth.clone();
        for (number, size) in (1..).zip(&sizes) {
            let at = Cell::new("growth", System::Chatterbox.name(), 3, 128, *size);
            let record = growth.measure(at, number == sizes.len()).await?;
            self.keep(record);
        }
        Ok(())
    }

    async fn team(&mut self, system: System, round: usize) -> Result<()> {
        for accounts in TEAM_SIZES {
            let mut running = Running::start(system, 3).await?;
            let at = Cell::new("team", system.name(), 3, 0, accounts);
            self.keep(team::measure(running.chatterbox_mut()?, at, round).await?);
        }
        Ok(())
    }

    async fn transfers(&mut self, system: System, round: usize) -> Result<()> {
        let running = Running::start(system, 3).await?;
        let at = Cell::new("transfers", system.name(), 3, 0, LARGE_FILE_BYTES);
        self.keep(files::measure_transfers(&running, at, round).await?);
        Ok(())
    }

    async fn files(&mut self, system: System) -> Result<()> {
        for count in self.plan.files.clone() {
            let mut running = Running::start(system, 3).await?;
            let at = Cell::new("files", system.name(), 3, SMALL_FILE_BYTES, count);
            self.keep(files::measure_many(running.chatterbox_mut()?, at).await?);
        }
        Ok(())
    }

    async fn failover(&mut self, system: System) -> Result<()> {
        let at = Cell::new("failover", system.name(), 3, 128, 0);
        let record = failover::measure(system, self.plan.kills, at).await?;
        self.keep(record);
        Ok(())
    }
}
