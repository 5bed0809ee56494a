//! `up` or `join` while the supervisor is running.

use std::path::Path;
use std::time::Duration;

use cluster_client::local::plan::Plan;
use cluster_client::local::server_file::{self, Local};
use cluster_client::local::state::State;
use cluster_client::remote;
use cluster_client::terminal::Output;

use super::Purpose;
use super::launch::await_server;
use crate::args::UpArgs;
use crate::{first_owner, ready, server_ready, server_setup, trial};

pub(super) async fn repeat(
    args: &UpArgs,
    purpose: Purpose,
    data: &Path,
    has_ended_trial: bool,
    output: &mut Output,
) -> anyhow::Result<()> {
    let changes_server = purpose == Purpose::Join || args.replicas.is_some() || args.host.is_some();
    let is_change = args.server.is_any_set() || (changes_server && server_file::exists(data));
    if let Some(local) = Local::load(data).ok().flatten() {
        server_ready::require_member(&local)?;
    }
    let state = State::load(data)?;
    if !is_change {
        let url = state.as_ref().map_or("", |state| &state.url);
        output.line(&format!(
            "Already running: {url}  (chatterbox status, chatterbox down)"
        ))?;
    }
    let Some(state) = state else {
        return Ok(());
    };
    report_ignored(args, data, &state.plan, is_change, output)?;
    if is_change {
        state.require_roster_support()?;
        server_setup::apply(data, &state.plan, args)?;
        return await_server(data, args, purpose, output).await;
    }
    if !state.plan.plain {
        // Without a usable certificate, the check fails and refers to `status`.
        let _ = remote::use_operator_certificate(data);
    }
    if has_ended_trial {
        ready::wait(data, Duration::from_secs(args.timeout), output, || true).await?;
    } else if !ready::is_ready(data, &state).await {
        return Ok(output.line("WARNING: it is not ready. `chatterbox status` shows why.")?);
    }
    first_owner::report(data, false, output).await
}

/// Names the options that differ from the running cluster's, and that it cannot apply.
fn report_ignored(
    args: &UpArgs,
    data: &Path,
    running: &Plan,
    is_change: bool,
    output: &mut Output,
) -> anyhow::Result<()> {
    let differs = |given: Option<u16>, current: u16| given.is_some_and(|given| given != current);
    let moves_host = args.host.is_some_and(|host| host != running.listens_on());
    for (option, is_ignored) in [
        ("--host", moves_host && !is_change),
        ("--port", differs(args.port, running.port)),
        ("--base-port", differs(args.base_port, running.base_port)),
        ("--gateways", differs(args.gateways, running.gateways)),
        ("--metrics", differs(args.metrics, running.metrics_port())),
        ("--plain", args.plain && !running.plain),
        ("--trial", args.trial && !trial::is_on(data)),
    ] {
        if is_ignored {
            output.line(&format!(
                "{option} takes effect only at startup: run `chatterbox down` first."
            ))?;
        }
    }
    if !is_change && differs(args.replicas, running.replicas) {
        output.line("--replicas cannot change the size of this cluster.")?;
    }
    Ok(())
}
