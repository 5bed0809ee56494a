//! The command line of the load generator.

use std::path::PathBuf;

use anyhow::{Context as _, Result};
use clap::Parser;
use load::run::Run;

/// Compares Chatterbox with ejabberd, etcd and NATS.
#[derive(Parser)]
struct Cli {
    #[command(flatten)]
    run: Run,
    /// The JSON file for the results.
    #[arg(long)]
    out: Option<PathBuf>,
}

fn main() -> Result<()> {
    let Cli { mut run, out } = Cli::parse();
    let program = run.program.canonicalize();
    run.program = program.with_context(|| format!("find {}", run.program.display()))?;
    let results = serde_json::to_string(&run.all()?)?;
    if let Some(out) = out {
        std::fs::write(&out, results).with_context(|| format!("write {}", out.display()))?;
    }
    Ok(())
}
