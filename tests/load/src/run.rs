//! A complete run. In each round every system is started, measured and stopped, one after the
//! other, so that other load on the machine affects all of them.

use std::time::Duration;

use anyhow::{Result, bail};
use futures_util::{StreamExt as _, TryStreamExt as _, stream};
use tokio::runtime::Builder;
use tokio::signal::unix::{SignalKind, signal};
use tokio::time::sleep;

use crate::client::Client;
use crate::limits::{
    CONNECTIONS_MAX, IDLE_BEFORE_KILL, IDLE_MESSAGES, LARGE_FILE_BYTES, SMALL_FILE_BYTES,
    TEAM_SIZES,
};
use crate::parts::Threads;
use crate::plan::Plan;
use crate::proc::{memory_kib, own, usage, wait_until_idle};
use crate::record::{Cell, Origin, Record};
use crate::series::chat::{self, Load, slow};
use crate::series::fanout::Stage;
use crate::series::growth::Growth;
use crate::series::{closed, failover, files, memory, open, team};
use crate::system::{CHAT, FANOUT, Programs, REPLICATED, Running, System};

/// The series of the goals' closed loop in the results. It has few levels, and must not replace `commit`.
pub const GOAL_COMMIT: &str = "goal-commit";
/// Its warm-up and its duration.
const GOAL_TIMES: (Duration, Duration) = (Duration::from_millis(500), Duration::from_secs(2));

#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum Series {
    /// Only those parts of `chat` and `commit` that fill the table of goals.
    Goals,
    /// The same chat on each chat server.
    Chat,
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
    /// The same in a cluster that has been idle for a minute.
    IdleFailover,
}

impl Series {
    /// The systems that it compares.
    #[must_use]
    pub fn systems(self) -> &'static [System] {
        match self {
            Self::Goals => &[System::Chatterbox, System::Ejabberd, System::Etcd],
            Self::Chat => &CHAT,
            Self::Commit | Self::Open | Self::Larger => &REPLICATED,
            Self::Fanout | Self::Connections => &FANOUT,
            Self::Failover => &[System::Chatterbox, System::Etcd],
            Self::Web
            | Self::Growth
            | Self::Team
            | Self::Transfers
            | Self::Files
            | Self::IdleFailover
            | Self::Memory => &[System::Chatterbox],
        }
    }
}

pub struct Run {
    pub plan: Plan,
    pub programs: Programs,
    /// The installed systems.
    pub systems: Vec<System>,
    pub origin: Origin,
    pub records: Vec<Record>,
    /// Called with each new record.
    pub on_record: fn(&Record),
}

impl Run {
    /// Runs the series in order. Failures are recorded as skipped, and the run continues. A signal ends
    /// it with an error, after the servers have been stopped.
    pub fn all(&mut self, series: &[Series]) -> Result<()> {
        for one in series {
            match one {
                Series::Goals => self.goals()?,
                Series::Chat => self.rounds("chat", *one, 3)?,
                Series::Commit => self.rounds("commit", *one, 3)?,
                Series::Open => self.rounds("open", *one, 3)?,
                Series::Larger => {
                    for replicas in self.plan.larger.clone() {
                        self.rounds("larger", *one, replicas)?;
                    }
                }
                Series::Web => self.rounds("web", *one, 3)?,
                Series::Fanout => self.rounds("fanout", *one, 3)?,
                Series::Connections => self.once("connections", *one)?,
                Series::Growth => self.once("growth", *one)?,
                Series::Team => self.rounds("team", *one, 3)?,
                Series::Transfers => self.rounds("transfers", *one, 3)?,
                Series::Files => self.once("files", *one)?,
                Series::Memory => self.once("memory", *one)?,
                Series::Failover => self.once("failover", *one)?,
                Series::IdleFailover => self.once("idle-failover", *one)?,
            }
        }
        Ok(())
    }

    fn goals(&mut self) -> Result<()> {
        for round in 1..=self.plan.rounds {
            for (name, system) in [
                ("chat-busy", System::Chatterbox),
                ("chat-busy", System::Ejabberd),
                ("chat-slow", System::Chatterbox),
                (GOAL_COMMIT, System::Chatterbox),
                (GOAL_COMMIT, System::Etcd),
            ] {
                self.one(name, system, 3, round)?;
            }
        }
        Ok(())
    }

    fn rounds(&mut self, name: &str, series: Series, replicas: usize) -> Result<()> {
        for round in 1..=self.plan.rounds {
            for system in series.systems() {
                self.one(name, *system, replicas, round)?;
            }
        }
        Ok(())
    }

    fn once(&mut self, name: &str, series: Series) -> Result<()> {
        let mut systems = series.systems().iter();
        systems.try_for_each(|system| self.one(name, *system, 3, 1))
    }

    fn one(&mut self, series: &str, system: System, replicas: usize, round: usize) -> Result<()> {
        if !self.systems.contains(&system) {
            return Ok(());
        }
        // With one thread, the generator adds no hand-over to the latency of a message that comes alone.
        let mut runtime = if series.starts_with("chat") {
            Builder::new_current_thread()
        } else {
            Builder::new_multi_thread()
        };
        let measured = runtime.enable_all().build()?.block_on(async {
            let mut interrupt = signal(SignalKind::interrupt())?;
            let mut terminate = signal(SignalKind::terminate())?;
            tokio::select! {
                biased;
                _ = interrupt.recv() => bail!("interrupted"),
                _ = terminate.recv() => bail!("terminated"),
                measured = Box::pin(self.measure(series, system, replicas, round)) => Ok(measured),
            }
        })?;
        if let Err(error) = measured {
            let text = format!("{series} of {} in round {round}: {error:#}", system.name());
            self.origin.skipped.push(text);
        }
        Ok(())
    }

    async fn measure(
        &mut self,
        series: &str,
        system: System,
        replicas: usize,
        round: usize,
    ) -> Result<()> {
        match series {
            "chat" => {
                let busy = self.busy_chat(system, round).await;
                busy.and(self.slow_chat(system, round).await)
            }
            "chat-busy" => self.busy_chat(system, round).await,
            "chat-slow" => self.slow_chat(system, round).await,
            GOAL_COMMIT => self.goal_commit(system, round).await,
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
            "idle-failover" => self.failover(series, system, IDLE_BEFORE_KILL).await,
            _ => self.failover(series, system, Duration::ZERO).await,
        }
    }

    async fn busy_chat(&mut self, system: System, round: usize) -> Result<()> {
        let (programs, loads) = (self.programs.clone(), self.plan.loads.clone());
        let kept = self.records.len();
        let measuring = chat::measure(&programs, system, &loads, round, |record| self.keep(record));
        let measured = Box::pin(measuring).await;
        // The check of the archive comes last, and its failure spoils all figures before it.
        if measured.is_err() {
            self.records.truncate(kept);
        }
        measured
    }

    async fn slow_chat(&mut self, system: System, round: usize) -> Result<()> {
        if !self.plan.loads.contains(&Load::Slow) {
            return Ok(());
        }
        let slow = Box::pin(slow::measure(
            &self.programs,
            system,
            self.plan.slow_window,
            round,
        ))
        .await?;
        self.keep(slow.record);
        if let Some(error) = slow.without_syncs {
            let text = format!("syncs of {}: {error:#}", system.name());
            if !self.origin.skipped.contains(&text) {
                self.origin.skipped.push(text);
            }
        }
        Ok(())
    }

    async fn goal_commit(&mut self, system: System, round: usize) -> Result<()> {
        let (running, client) = self.with_history(system).await?;
        wait_until_idle(&running.pids()).await;
        for in_flight in [1, 256] {
            let at = Cell::new(GOAL_COMMIT, system.name(), 3, 128, in_flight);
            self.closed(&running, &client, at, round).await?;
        }
        Ok(())
    }

    async fn memory(&mut self, system: System) -> Result<()> {
        let running = Running::start(&self.programs, system, 3).await?;
        let at = Cell::new("memory", system.name(), 3, 0, self.plan.sign_ins);
        let record = memory::measure(&running, at).await?;
        self.keep(record);
        Ok(())
    }

    fn keep(&mut self, mut record: Record) {
        record.run.clone_from(&self.origin.began);
        (self.on_record)(&record);
        self.records.push(record);
    }

    /// Starts three voters, and stores the messages of an idle cluster in them.
    async fn with_history(&self, system: System) -> Result<(Running, Client)> {
        let running = Running::start(&self.programs, system, 3).await?;
        let client = running.client(CONNECTIONS_MAX, "sender").await?;
        stream::iter(0..usize::try_from(IDLE_MESSAGES)?)
            .map(|lane| client.commit(lane, 128))
            .buffer_unordered(256)
            .try_collect::<()>()
            .await?;
        Ok((running, client))
    }

    async fn commit(&mut self, system: System, round: usize) -> Result<()> {
        let (running, client) = self.with_history(system).await?;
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
        let running = Running::start(&self.programs, system, 3).await?;
        let client = running.client(CONNECTIONS_MAX, "sender").await?;
        for rate in self.plan.rates.clone() {
            let at = Cell::new("open", system.name(), 3, 128, rate);
            self.open(&running, &client, at, round, CONNECTIONS_MAX)
                .await?;
        }
        Ok(())
    }

    async fn larger(&mut self, system: System, replicas: usize, round: usize) -> Result<()> {
        let running = Running::start(&self.programs, system, replicas).await?;
        let client = running.client(CONNECTIONS_MAX, "sender").await?;
        for in_flight in self.plan.in_flight.clone() {
            let level = u64::try_from(in_flight)?;
            let at = Cell::new("commit", system.name(), replicas, 128, level);
            self.closed(&running, &client, at, round).await?;
        }
        Ok(())
    }

    async fn web(&mut self, round: usize) -> Result<()> {
        let running = Running::start(&self.programs, System::Chatterbox, 3).await?;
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
        let times = match at.series.as_str() {
            GOAL_COMMIT => GOAL_TIMES,
            _ => (self.plan.warm, self.plan.lasting),
        };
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
        record.set("pss_mib", memory_kib(&running.pids()) as f64 / 1024.0);
        record.set("cpu_percent", used.percent_of(lasting));
        self.keep(record);
        Ok(())
    }

    async fn fanout(&mut self, system: System, round: usize) -> Result<()> {
        let stage = Stage::start(&self.programs, system).await?;
        for readers in self.plan.readers.clone() {
            let at = Cell::new("fanout", system.name(), 1, 128, readers);
            let record = stage.measure(at, round, self.plan.open_lasting).await?;
            self.keep(record);
        }
        Ok(())
    }

    async fn connections(&mut self, system: System) -> Result<()> {
        let stage = Stage::start(&self.programs, system).await?;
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
        let running = Running::start(&self.programs, System::Chatterbox, 3).await?;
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
            let mut running = Running::start(&self.programs, system, 3).await?;
            let at = Cell::new("team", system.name(), 3, 0, accounts);
            self.keep(team::measure(running.chatterbox_mut()?, at, round).await?);
        }
        Ok(())
    }

    async fn transfers(&mut self, system: System, round: usize) -> Result<()> {
        let running = Running::start(&self.programs, system, 3).await?;
        let at = Cell::new("transfers", system.name(), 3, 0, LARGE_FILE_BYTES);
        self.keep(files::measure_transfers(&running, at, round).await?);
        Ok(())
    }

    async fn files(&mut self, system: System) -> Result<()> {
        for count in self.plan.files.clone() {
            let mut running = Running::start(&self.programs, system, 3).await?;
            let at = Cell::new("files", system.name(), 3, SMALL_FILE_BYTES, count);
            self.keep(files::measure_many(running.chatterbox_mut()?, at).await?);
        }
        Ok(())
    }

    async fn failover(&mut self, series: &str, system: System, idle: Duration) -> Result<()> {
        let at = Cell::new(series, system.name(), 3, 128, 0);
        let record = failover::measure(&self.programs, idle, system, self.plan.kills, at).await?;
        self.keep(record);
        Ok(())
    }
}
