//! One run of a series. In each round every system is started, measured and stopped, one after the
//! other, so that other load on the machine affects all of them.

use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Result, bail};
use clap::{Args, ValueEnum, value_parser};
use tokio::runtime::Builder;
use tokio::signal::unix::{SignalKind, signal};

use crate::limits::SLOW_WINDOW;
use crate::record::Results;
use crate::series::chat::{self, Load, slow};
use crate::series::{commit, failover};
use crate::system::System;

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Series {
    /// The same chat on each chat server.
    Chat,
    /// Messages sent directly to the leader.
    Commit,
    /// The pause after the leader is killed.
    Failover,
}

impl Series {
    fn systems(self) -> &'static [System] {
        match self {
            Self::Chat => &[System::Chatterbox, System::Ejabberd],
            Self::Commit => &[System::Chatterbox, System::Etcd, System::Nats],
            Self::Failover => &[System::Chatterbox, System::Etcd],
        }
    }
}

#[derive(Args)]
pub struct Run {
    series: Series,
    /// The Chatterbox binary to measure.
    pub program: PathBuf,
    /// Systems to measure; by default all that the series compares.
    #[arg(long, value_delimiter = ',')]
    systems: Vec<System>,
    /// Workloads of the series `chat`.
    #[arg(long, value_delimiter = ',', value_enum, default_values_t = Load::value_variants().to_vec())]
    loads: Vec<Load>,
    /// Seconds of the workload `slow`. A window shorter than the default misses deferred work.
    #[arg(long, default_value_t = SLOW_WINDOW.as_secs(), value_parser = value_parser!(u64).range(2..=86_400))]
    window: u64,
    /// How often each system is measured.
    #[arg(long, default_value_t = 5, value_parser = value_parser!(u32).range(1..))]
    rounds: u32,
}

impl Run {
    /// Records failed measurements and continues. A signal ends the run with an error, after the
    /// servers have been stopped.
    pub fn all(&self) -> Result<Results> {
        let mut results = Results::default();
        let mut systems = self.series.systems().to_vec();
        systems.retain(|system| self.systems.is_empty() || self.systems.contains(system));
        systems.retain(|system| match system.version(&self.program) {
            Ok(version) => {
                results.versions.insert(system.name(), version);
                true
            }
            Err(error) => {
                results.add_problem(&error);
                false
            }
        });
        for round in 1..=self.rounds {
            for &system in &systems {
                let measuring = Box::pin(self.measure(system, round, &mut results));
                if let Err(error) = self.until_signal(measuring)? {
                    let place = format!("{} in round {round}", system.name());
                    results.add_problem(&error.context(place));
                }
            }
        }
        Ok(results)
    }

    fn until_signal<T>(&self, work: impl Future<Output = T>) -> Result<T> {
        // With one thread, the generator adds no hand-over to the latency of a message that comes alone.
        let mut runtime = match self.series {
            Series::Chat => Builder::new_current_thread(),
            Series::Commit | Series::Failover => Builder::new_multi_thread(),
        };
        runtime.enable_all().build()?.block_on(async {
            let mut interrupt = signal(SignalKind::interrupt())?;
            let mut terminate = signal(SignalKind::terminate())?;
            tokio::select! {
                biased;
                _ = interrupt.recv() => bail!("interrupted"),
                _ = terminate.recv() => bail!("terminated"),
                output = work => Ok(output),
            }
        })
    }

    async fn measure(&self, system: System, round: u32, results: &mut Results) -> Result<()> {
        let program = &self.program;
        match self.series {
            Series::Chat => {
                results.add(Box::pin(chat::measure(program, system, &self.loads, round)).await?);
                if system == System::Chatterbox && self.loads.contains(&Load::Slow) {
                    let window = Duration::from_secs(self.window);
                    let slow = Box::pin(slow::measure(program, window, round)).await?;
                    results.add([slow.record]);
                    if let Some(error) = slow.without_syncs {
                        results.add_problem(&error.context("count disk syncs"));
                    }
                }
            }
            Series::Commit => results.add(Box::pin(commit::measure(program, system, round)).await?),
            Series::Failover => {
                results.add([Box::pin(failover::measure(program, system, round)).await?]);
            }
        }
        Ok(())
    }
}
