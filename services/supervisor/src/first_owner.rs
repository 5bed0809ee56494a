//! Tells the operator how the first owner gets an account.

use std::path::Path;

use cluster_client::args::ClusterArgs;
use cluster_client::local::kind::Kind;
use cluster_client::local::server_file::Local;
use cluster_client::local::state::State;
use cluster_client::status::remedies::for_directory;
use cluster_client::terminal::Output;
use cluster_client::{leader, owner, setup_link};

use crate::{network, reach, trial};

/// Prints a setup link, unless the team has an owner. The cluster must be ready.
///
/// `is_logged`: the output goes to a log, which more people can read. It gets only the command.
pub(crate) async fn report(
    data: &Path,
    is_logged: bool,
    output: &mut Output,
) -> anyhow::Result<()> {
    // The cluster runs, so a failure here must not fail `up`, or stop it in the foreground.
    let text = Box::pin(text(data, is_logged))
        .await
        .unwrap_or_else(|error| {
            Some(format!(
                "WARNING: cannot check for an owner: {error:#}. If there is none yet, run `{}`.",
                command(data)
            ))
        });
    if let Some(text) = text {
        output.line(&format!("\n{text}"))?;
    }
    Ok(())
}

async fn text(data: &Path, is_logged: bool) -> anyhow::Result<Option<String>> {
    if trial::is_on(data) {
        return Ok(Some(trial::NOTICE.to_owned()));
    }
    let cluster = ClusterArgs::local(data);
    if owner::exists(leader::connect(&cluster).await?).await? {
        return Ok(None);
    }
    let command = command(data);
    if is_logged {
        return Ok(Some(format!(
            "This server has no owner yet. To get the link that creates one, run `{command}`."
        )));
    }
    let link = setup_link::create(&cluster, &page_url(data)?).await?;
    Ok(link.map(|link| {
        format!(
            "Open this link to create the owner's account. It works once and expires after 7 days:\
             \n\n  {link}\n\nFor a link with another URL, run `{command} --url URL`."
        )
    }))
}

fn command(data: &Path) -> String {
    for_directory("`chatterbox setup-link`", data).replace('`', "")
}

/// The URL at which users open the local cluster in `data`.
pub fn page_url(data: &Path) -> anyhow::Result<String> {
    let state = State::require(data)?;
    let public_url =
        Local::load(data)?.and_then(|local| local.look_up(Kind::Gateway, "public_url"));
    // With a domain, the state has a URL of its own.
    let urls = reach::urls(&state.plan, &network::own_addresses());
    let on_network = urls.into_iter().find(|_| state.url == state.plan.url());
    Ok(public_url.or(on_network).unwrap_or(state.url))
}
