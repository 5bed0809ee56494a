//! `make chaos`: see `chaos --help`.

#![allow(clippy::print_stdout, reason = "the output of a command")]

use std::path::Path;
use std::process::ExitCode;

use anyhow::{Result, bail};
use chaos::environment::compose::Compose;
use chaos::environment::kubernetes::Kubernetes;
use chaos::environment::local::{Local, Size};
use chaos::options::Options;
use chaos::progress::RunLog;
use chaos::record::Record;
use chaos::signals::Signals;
use chaos::{report, run, table};
use clap::Parser as _;

#[tokio::main]
async fn main() -> Result<ExitCode> {
    let options = Options::parse();
    options.validate()?;
    if options.plan {
        for step in options.steps(&options.kinds()) {
            let (kind, hold) = (step.kind.name(), step.hold_ms);
            println!("{:>8} ms  {kind:<22} for {hold} ms", step.at_ms);
        }
        return Ok(ExitCode::SUCCESS);
    }
    let folder = options.folder();
    std::fs::create_dir_all(&folder)?;
    let folder = folder.canonicalize()?;
    if let Some(program) = &options.program {
        scenarios::process::use_program(program, &folder.join("bin"))?;
    }
    let log = RunLog::new(&folder.join("run.log"))?;
    let mut signals = Signals::catch()?;
    // Dropping the run drops its environment, which removes the cluster.
    let record = tokio::select! {
        record = Box::pin(start_and_run(&options, &folder, &log)) => record?,
        () = signals.received() => bail!("the run was interrupted and has no verdict"),
    };
    std::fs::write(folder.join("run.json"), serde_json::to_vec(&record)?)?;
    report::write(&record, &folder)?;
    println!("{}", table::table(&record));
    println!(
        "All results are in {}; open report.html there.",
        folder.display()
    );
    Ok(if record.verdict.violations.is_empty() {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    })
}

async fn start_and_run(options: &Options, folder: &Path, log: &RunLog) -> Result<Record> {
    let membership = options.membership_settings();
    match options.mode.as_str() {
        "compose" => {
            let environment =
                Compose::start(folder, options.replicas, &options.image, &membership).await?;
            Box::pin(run::run(options, environment, folder, log)).await
        }
        "k8s" => {
            log.line(&format!("starting  pods with the image {}", options.image));
            let environment = Kubernetes::start(folder, options, &membership).await?;
            Box::pin(run::run(options, environment, folder, log)).await
        }
        _ => {
            let size = Size {
                replicas: options.replicas,
                gateways: options.gateways,
            };
            let environment = Local::start(folder, size, &membership).await?;
            Box::pin(run::run(options, environment, folder, log)).await
        }
    }
}
