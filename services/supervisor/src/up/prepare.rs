//! Checks that a stopped cluster can start, and writes what its supervisor reads.

use std::collections::BTreeMap;
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

use anyhow::{Context, bail};
use cluster_client::local::archiving::Archiving;
use cluster_client::local::kind::Kind;
use cluster_client::local::plan::{LOCAL_CLUSTER, Plan, certificates};
use cluster_client::local::state::{Process, State};
use cluster_client::local::{ca, lost_data, server_file};
use cluster_client::remote;
use cluster_client::terminal::{Output, counted, shell_word};
use tls::authority::CERTIFICATE_LIFETIME;

use super::ports::check_ports;
use crate::args::UpArgs;
use crate::{server_setup, supervise, trial};

/// `before` is the state of the last start. Returns the plan of this one.
pub(super) async fn run(
    args: &UpArgs,
    data: &Path,
    before: Option<State>,
    archiving: Option<Archiving>,
    output: &mut Output,
) -> anyhow::Result<Plan> {
    let is_server = server_file::exists(data);
    if let Some(state) = before.as_ref().filter(|_| !is_server) {
        supervise::require_local_cluster(state, data)?;
    }
    lost_data::require_replicas(data, before.as_ref())?;
    let plan = plan(args, before.as_ref().map(|state| &state.plan))?.archiving(archiving);
    let mut adopted = Vec::new();
    if let Some(state) = &before {
        adopted = state.running(data);
        require_same_plan(&plan, state, &adopted)?;
    }
    check_ports(&plan, &adopted)?;
    warn_of_other_owner(data, output)?;
    if let Some(state) = &before {
        report_changes(&plan, state, output)?;
    }
    if !is_server {
        output.line(&beginning(&plan, &args.data.data, adopted.len()))?;
    }
    if !plan.plain {
        certify(data, output)?;
    }
    Box::pin(server_setup::require_no_twin(data)).await?;
    server_setup::apply(data, &plan, args)?;
    save_state(data, before, plan.clone())?;
    if args.trial {
        trial::begin(data)?;
    }
    Ok(plan)
}

pub(crate) fn plan(args: &UpArgs, before: Option<&Plan>) -> anyhow::Result<Plan> {
    // The services inherit these settings.
    let setting = |kind: Kind, key| ops::config::inherited(kind.prefix(), key);
    if let Some(listen) = setting(Kind::Gateway, "listen") {
        bail!(
            "CHATTERBOX_GATEWAY_LISTEN is `{listen}`, but `chatterbox up` chooses the addresses: use \
             --host and --port instead"
        );
    }
    if setting(Kind::Gateway, "trial").is_some() {
        bail!("CHATTERBOX_GATEWAY_TRIAL has no effect on `chatterbox up`: use --trial instead");
    }
    let metrics = Kind::SERVICES.into_iter();
    let metrics = metrics.filter_map(|kind| Some((kind, setting(kind, "metrics")?)));
    // On a server, the option sets the cluster's voters instead of the local replicas.
    let is_server = server_file::exists(&args.data.data);
    let plan = Plan::new(
        args.port,
        args.base_port,
        args.replicas.filter(|_| !is_server),
        args.gateways,
        before,
    )
    .host(args.host)
    .plain(args.plain)
    .https(setting(Kind::Gateway, "public_tls").is_some())
    .metrics(args.metrics, metrics.collect::<BTreeMap<_, _>>());
    let replicas_before = before.map(|before| before.replicas);
    if let Some(replicas_before) =
        replicas_before.filter(|replicas_before| *replicas_before != plan.replicas)
    {
        bail!(
            "the data in {} belongs to a cluster of {}, not {}: omit --replicas, \
             choose another --data, or delete the data with `chatterbox purge`",
            args.data.data.display(),
            counted(replicas_before, "replica", "replicas"),
            plan.replicas
        );
    }
    Ok(plan)
}

/// Running processes cannot change their ports, so they can only be adopted unchanged.
fn require_same_plan(plan: &Plan, before: &State, running: &[Process]) -> anyhow::Result<()> {
    let planned = plan.processes().into_iter().map(|one| one.address());
    // The data of a rebuilt plan do not tell whether there was TLS or metrics.
    let is_same = match before.rebuilt {
        true => planned.eq(before.processes.iter().map(|one| one.address.clone())),
        false => *plan == before.plan,
    };
    if is_same || running.is_empty() {
        return Ok(());
    }
    let names: Vec<&str> = running
        .iter()
        .map(|process| process.name.as_str())
        .collect();
    bail!(
        "{} are running without a supervisor and with different options or settings. To keep \
         them running, run `chatterbox up {}` with the same environment variables as last time. \
         To use the new options, run `chatterbox down` first",
        names.join(", "),
        before.plan.options()
    );
}

/// Only a warning, because some operators switch to root for good, to listen on port 443.
fn warn_of_other_owner(data: &Path, output: &mut Output) -> anyhow::Result<()> {
    // The first start creates `logs`, whereas the data directory may be older.
    let owner = data.join("logs").metadata().map_or(0, |logs| logs.uid());
    if owner != 0 && rustix::process::geteuid().is_root() {
        output.line(&format!(
            "WARNING: the data belongs to user {owner}, but new files will belong to root. Before \
             that user starts the cluster again, run `chown -R {owner} {}`.",
            shell_word(data.display())
        ))?;
    }
    Ok(())
}

/// Names what differs from the last start although the operator may not expect it.
fn report_changes(plan: &Plan, before: &State, output: &mut Output) -> anyhow::Result<()> {
    if before.plan.https && !plan.https {
        output.line(
            "WARNING: HTTPS is now off. To keep it on, set CHATTERBOX_GATEWAY_PUBLIC_TLS at every start.",
        )?;
    }
    if before.rebuilt {
        output.line(&format!(
            "cluster.json was missing or corrupt. Options recovered from the data: `chatterbox \
             up {}`.",
            plan.options()
        ))?;
    }
    if let (Some(Archiving { to, .. }), None) = (&before.plan.archiving, &plan.archiving) {
        output.line(&format!(
            "WARNING: archiving to {to} is now off. To keep it on, pass --archive-to or set \
             CHATTERBOX_ARCHIVE_TO at every start."
        ))?;
    }
    Ok(())
}

fn beginning(plan: &Plan, directory: &Path, adopted: usize) -> String {
    let directory = directory.display();
    if adopted > 0 {
        let processes = counted(adopted, "process", "processes");
        return format!(
            "Adopting {processes} running without a supervisor in {directory}. An adopted process \
             keeps its settings until it restarts …"
        );
    }
    let replicas = counted(plan.replicas, "replica", "replicas");
    format!("Starting {replicas} in {directory} …")
}

/// Creates or renews the certificates of the services and the operator. If renewal fails, valid
/// ones are enough to start.
fn certify(data: &Path, output: &mut Output) -> anyhow::Result<()> {
    let directory = certificates(data);
    if let Err(error) = ca::ensure(&directory, LOCAL_CLUSTER, CERTIFICATE_LIFETIME) {
        let Ok(days) = ca::days_left(&directory) else {
            return Err(error).context("cannot create certificates");
        };
        let days = counted(days, "day", "days");
        output.line(&format!(
            "WARNING: the internal TLS certificates expire in {days} and cannot be \
             renewed: {error:#}"
        ))?;
    }
    remote::use_operator_certificate(data)
}

fn save_state(data: &Path, before: Option<State>, plan: Plan) -> anyhow::Result<()> {
    let is_new = before.as_ref().is_none_or(|state| state.is_new);
    let mut state = match before {
        Some(before) => before.restarted(plan),
        None => State::new(plan),
    };
    state.is_new = is_new && !lost_data::has_formed(data);
    state.public_url = ops::config::inherited(Kind::Gateway.prefix(), "public_url");
    state.save(data)
}
