//! One round of `make disaster`. `tests/chaos/disaster.mjs` provides the bucket and reports the outcome.

use anyhow::{Result, bail};
use chaos::disaster::Disaster;
use chaos::signals::Signals;
use clap::Parser as _;

#[tokio::main]
async fn main() -> Result<()> {
    let disaster = Disaster::parse();
    let mut signals = Signals::catch()?;
    // Dropping the round ends its processes.
    tokio::select! {
        result = Box::pin(disaster.run()) => result,
        () = signals.received() => bail!("the round was interrupted and has no verdict"),
    }
}
