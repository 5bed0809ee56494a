//! `up` or `join` while the supervisor is running.

use std::path::Path;
use std::time::{Duration, Instant};

use cluster_client::local::plan::Plan;
use cluster_client::local::roster;
use cluster_client::local::server_file::{self, Local};
use cluster_client::local::settings;
use cluster_client::local::state::State;
use cluster_client::remote;
use cluster_client::status::remedies::for_directory;
use cluster_client::terminal::Output;
use proto::v1::Machine;

use super::{Purpose, launch, prepare};
use crate::args::UpArgs;
use crate::settings::check;
use crate::{first_owner, ready, trial};

pub(super) async fn repeat(
    args: &UpArgs,
    purpose: Purpose,
    data: &Path,
    has_ended_trial: bool,
    output: &mut Output,
) -> anyhow::Result<()> {
    let state = State::require(data)?;
    // COMPAT(1.1): its local cluster runs without a roster. Use `Local::require`.
    let local = Local::load(data).ok().flatten().unwrap_or_default();
    let changes_server = purpose == Purpose::Join || args.replicas.is_some() || args.host.is_some();
    let changes_archive = prepare::archive_options(args)
        .any(|(name, value)| local.value(&name).unwrap_or_default() != value);
    let is_change = args.server.is_any_set()
        || changes_archive
        || (changes_server && roster::is_shared(&local.roster));
    if !is_change {
        local.require_member()?;
        if args.just_started {
            return launch::finish(args, purpose, data, Instant::now(), output, || true).await;
        }
        output.line(&format!(
            "Already running: {}  (chatterbox status, chatterbox down)",
            state.url
        ))?;
    }
    if state.program != ops::version::with_commit() {
        let version = if state.program.is_empty() {
            "An older version"
        } else {
            &state.program
        };
        let text = format!(
            "WARNING: {version} is still running, but this is {}. To upgrade, run `chatterbox down && chatterbox up`.",
            ops::version::with_commit()
        );
        output.line(&for_directory(&text, &args.data.data))?;
    }
    report_ignored(args, data, &state.plan, is_change, output)?;
    let is_unused = |(name, value): &(String, String)| {
        !name.starts_with("AWS_")
            && local.machine.seen.get(name) != Some(&settings::hash(value))
            && local.value(name).unwrap_or_default() != value
    };
    for (name, _) in prepare::variables(args)
        .into_iter()
        .filter(|one| !is_change && is_unused(one))
    {
        output.line(&format!(
            "{name} takes effect only at startup: use `chatterbox set` to change it now."
        ))?;
    }
    if is_change {
        state.require_current_supervisor(data)?;
        Box::pin(change(args, data, &state.plan, local)).await?;
        return launch::finish(args, purpose, data, Instant::now(), output, || true).await;
    }
    if !state.plan.plain {
        // Without a usable certificate, the check fails and refers to `status`.
        let _ = remote::use_operator_certificate(data);
    }
    if has_ended_trial && !state.program.is_empty() {
        ready::wait(
            data,
            Duration::from_secs(args.timeout),
            false,
            output,
            || true,
        )
        .await?;
    } else if !ready::is_ready(&state, &local).await {
        return Ok(output.line("WARNING: it is not ready. `chatterbox status` shows why.")?);
    }
    first_owner::report(data, false, output).await
}

async fn change(args: &UpArgs, data: &Path, plan: &Plan, before: Local) -> anyhow::Result<()> {
    let mut after = before.clone();
    prepare::apply_options(&mut after, plan, args).await?;
    after.require_member()?;
    if after.environment() != before.environment() {
        check::validate(data, plan, &after).await?;
    }
    let _lock = server_file::lock(data);
    // The supervisor may have changed the file meanwhile.
    let mut stored = Local::require(data)?;
    let unchanged = stored.clone();
    roster::merge(&mut stored.roster, &after.roster);
    if after.machine != before.machine {
        stored.change_machine(|machine| {
            *machine = Machine {
                version: machine.version,
                ..after.machine
            }
        });
    }
    if stored == unchanged {
        Ok(())
    } else {
        stored.save(data)
    }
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
