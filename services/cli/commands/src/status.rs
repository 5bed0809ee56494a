//! `chatterbox status`: prints the status of all services.

use std::process::ExitCode;

use clap::Args;
use cluster_client::args::ClusterArgs;
use cluster_client::status::{Services, examine, render};
use cluster_client::terminal::Output;
use cluster_client::{leader, owner};

#[derive(Debug, Args)]
pub(crate) struct StatusArgs {
    #[command(flatten)]
    pub(crate) cluster: ClusterArgs,
    /// Print one JSON object.
    #[arg(long)]
    pub(crate) json: bool,
    /// Exit with 1 on any problem, such as a voter that is down or a broken archive.
    ///
    /// Without this flag, the exit code is 0 as long as users can send.
    #[arg(long)]
    pub(crate) strict: bool,
}

pub(crate) async fn run(args: StatusArgs, output: &mut Output) -> anyhow::Result<ExitCode> {
    let services = Services::for_status(&args.cluster)?;
    let view = examine(&services).await;
    if args.json {
        output.line(&serde_json::to_string(&view)?)?;
    } else {
        output.line(&render::text(&view))?;
        if view.quorum
            && let Ok(leader) = leader::connect_in(&view).await
            && let Ok(false) = owner::exists(leader).await
        {
            output.line(&format!("\n{}", services.adapt(owner::MISSING)))?;
        }
    }
    let is_well = if args.strict {
        view.healthy
    } else {
        view.is_well()
    };
    Ok(if is_well {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    })
}
