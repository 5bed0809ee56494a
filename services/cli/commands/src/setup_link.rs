//! `chatterbox setup-link`: prints the link that creates the first owner.

use std::process::ExitCode;

use anyhow::Context as _;
use clap::Args;
use cluster_client::args::ClusterArgs;
use cluster_client::setup_link;
use cluster_client::terminal::Output;

use crate::user::{GUESSED_URL, UrlArgs, page_of};

#[derive(Debug, Args)]
pub(crate) struct SetupLinkArgs {
    #[command(flatten)]
    pub(crate) cluster: ClusterArgs,
    #[command(flatten)]
    pub(crate) page: UrlArgs,
}

pub(crate) async fn run(args: &SetupLinkArgs, output: &mut Output) -> anyhow::Result<ExitCode> {
    let (page, is_guessed) = page_of(args.page.url.as_deref(), &args.cluster)?;
    let link = setup_link::create(&args.cluster, &page).await;
    let link = link.context("cannot create the link; if you started the cluster with --data, pass the same option")?.context(
        "this team already has an owner, who can invite others. If the owner is locked out, use \
         `chatterbox user reset-password`",
    )?;
    output.line(&format!(
        "Open this link to create the owner's account. It works once and expires after 7 days:\n{link}"
    ))?;
    if is_guessed {
        output.line(GUESSED_URL)?;
    }
    Ok(ExitCode::SUCCESS)
}
