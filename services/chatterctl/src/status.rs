//! `chatterbox status`: prints the status of all services.

use std::process::ExitCode;

use clap::Args;
use cluster_client::args::ClusterArgs;
use cluster_client::status::{Services, add_backups, collect, render};
use terminal::Output;

#[derive(Debug, Args)]
pub(crate) struct StatusArgs {
    #[command(flatten)]
    pub(crate) cluster: ClusterArgs,
    /// Print one JSON object.
    #[arg(long)]
    pub(crate) json: bool,
}

pub(crate) async fn run(args: StatusArgs, output: &mut Output) -> anyhow::Result<ExitCode> {
    let services = Services::for_status(&args.cluster)?;
    let mut view = collect(&services).await;
    add_backups(&mut view).await;
    if args.json {
        output.line(&serde_json::to_string(&view)?)?;
    } else {
        output.line(&render::text(&view))?;
    }
    Ok(if view.is_well() {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    })
}
