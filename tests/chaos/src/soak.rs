//! What `tests/chaos/soak` needs to add its own load and checks to a run.

use std::io::stdin;
use std::time::Duration;

use anyhow::{Result, ensure};
use clap::{Args, value_parser};
use serde_json::Value;
use tokio::task::spawn_blocking;

use crate::environment::Name;

#[derive(Clone, Debug, Default, Args)]
pub struct Soak {
    /// Print a line of JSON at each stage of the run, and wait for a line on standard input.
    #[arg(long)]
    pub attached: bool,
    /// Multiplies the time between faults, and the time until a silent voter is replaced.
    #[arg(long, default_value_t = 1, value_parser = value_parser!(u64).range(1..=10))]
    pub slowdown: u64,
    /// The pause between two uploads, and between two uses of each other feature, such as 15s.
    #[arg(long, value_parser = humantime::parse_duration)]
    pub feature_pause: Option<Duration>,
    /// Processes that faults may pause or cut off but not stop, such as replica1,gateway1.
    #[arg(long, value_delimiter = ',', requires = "spare_ms")]
    pub spare: Vec<Name>,
    /// How long these processes are spared.
    #[arg(long, default_value_t = 0)]
    pub spare_ms: u64,
}

impl Soak {
    /// Reports a stage to the attached program, and waits until that program has done its part.
    #[allow(clippy::print_stdout, reason = "the attached program reads it")]
    pub(crate) async fn reach(&self, stage: Value) -> Result<()> {
        if self.attached {
            println!("{stage}");
            let read = spawn_blocking(|| stdin().read_line(&mut String::new())).await??;
            ensure!(read > 0, "the attached program has ended");
        }
        Ok(())
    }
}
