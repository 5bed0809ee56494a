//! Checks that a stopped cluster can start, and writes what its supervisor reads.

use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

use anyhow::{Context, bail, ensure};
use cluster_client::local::kind::Kind;
use cluster_client::local::plan::{Archiving, LOCAL_CLUSTER, Plan, certificates};
use cluster_client::local::server_file::{self, Local};
use cluster_client::local::settings::{self, ARCHIVE_TO, Environment, PUBLIC_TLS, RECIPIENTS};
use cluster_client::local::state::{Process, State};
use cluster_client::local::{ca, lost_data, roster};
use cluster_client::terminal::{Output, counted, shell_word};
use tls::authority::CERTIFICATE_LIFETIME;

use super::ports::check_ports;
use crate::args::UpArgs;
use crate::saved::Successor;
use crate::settings::check;
use crate::{backups, identity, saved, setup, trial};
use cluster_client::local::plan::PACKAGE_DATA;

/// `before` is the state of the last start.
pub(super) async fn run(
    args: &UpArgs,
    data: &Path,
    before: Option<State>,
    output: &mut Output,
) -> anyhow::Result<()> {
    let stored = load_roster(data, before.as_ref())?;
    lost_data::require_replicas(data, before.as_ref())?;
    let plan = plan(
        args,
        before.as_ref().map(|state| &state.plan),
        stored.as_ref(),
    )?;
    // A first start that fails leaves no roster, so that the next one may have other options.
    let mut local = match &stored {
        Some(local) => local.clone(),
        None if args.is_test_copy => setup::create(data, &plan)?,
        None => first_roster(data, &plan, before.as_ref(), output).await?,
    };
    let unchanged = local.environment();
    if !args.is_test_copy {
        let mut given = variables(args);
        // The package's variables come from its own file.
        if data != Path::new(PACKAGE_DATA) && local.remove_foreign_credentials(&mut given) {
            output.line(
                "Using the stored S3 credentials, not the AWS_ variables of this shell: see `chatterbox settings`.",
            )?;
        }
        local.import(given);
    }
    Box::pin(apply_options(&mut local, &plan, args)).await?;
    let plan = plan.following(&local);
    if let Some(state) = &before {
        require_https(&plan, &state.plan, &local)?;
    }
    trial::check(args, data, Some(&plan), Some(&local))?;
    if local.environment() != unchanged {
        check::validate(data, &plan, &local).await?;
    }
    let mut adopted = Vec::new();
    if let Some(state) = &before {
        adopted = state.running(data);
        require_same_plan(&plan, state, &adopted)?;
    }
    check_ports(&plan, &adopted)?;
    warn_of_other_owner(data, output)?;
    if before.as_ref().is_some_and(|state| state.rebuilt) {
        output.line(&format!(
            "cluster.json was missing or corrupt. Options recovered from the data: `chatterbox up {}`.",
            plan.options()
        ))?;
    }
    if let Some(to) = unchanged
        .get(ARCHIVE_TO)
        .filter(|to| !to.is_empty() && local.value(ARCHIVE_TO).is_none())
    {
        output.line(&format!(
            "Archiving to {to} is now off, because its setting is empty."
        ))?;
    }
    if adopted.is_empty() {
        backups::before_migration(data, &local, output)?;
    }
    output.line(&beginning(&local, &args.data.data, adopted.len()))?;
    if !plan.plain {
        certify(data, output)?;
    }
    local.normalise();
    if stored.as_ref() != Some(&local) {
        let _lock = server_file::lock(data);
        local.save(data)?;
    }
    save_state(data, before, plan)?;
    if args.trial {
        trial::begin(data)?;
    }
    Ok(())
}

/// `None` if a new one may be created. A server that has lost a shared roster must not start a cluster of its own.
fn load_roster(data: &Path, state: Option<&State>) -> anyhow::Result<Option<Local>> {
    let is_shared = state.is_some_and(State::is_server);
    match Local::load(data) {
        Ok(None) if is_shared => bail!(
            "the roster in {} is missing: see docs/runbooks/server-lost.md",
            server_file::directory(data).display()
        ),
        Err(error)
            if !is_shared
                && state.is_some_and(|state| !state.rebuilt)
                && !error.is::<std::io::Error>() =>
        {
            Ok(None)
        }
        other => other,
    }
}

async fn first_roster(
    data: &Path,
    plan: &Plan,
    before: Option<&State>,
    output: &mut Output,
) -> anyhow::Result<Local> {
    let mut local = setup::create(data, plan)?;
    saved::restore(data, &mut local, Successor::Unknown, output).await?;
    if let Some(Archiving { to, recipients }) =
        before.and_then(|state| state.plan.archiving.clone())
    {
        local.add_old_values([
            (ARCHIVE_TO.to_owned(), to),
            (RECIPIENTS.to_owned(), recipients),
        ]);
    }
    Ok(local)
}

/// The variables of this start, with the options that stand for one.
pub(crate) fn variables(args: &UpArgs) -> Environment {
    let mut variables = settings::variables();
    variables.extend(archive_options(args));
    let absolute = |(name, value): (String, String)| {
        let value = setup::with_absolute_path(&name, value);
        (name, value)
    };
    variables.into_iter().map(absolute).collect()
}

/// Only those on the command line.
pub(super) fn archive_options(args: &UpArgs) -> impl Iterator<Item = (String, String)> + use<> {
    let keys = &args.recipients.recipient;
    let options = [
        (ARCHIVE_TO, args.archive_to.clone()),
        (RECIPIENTS, (!keys.is_empty()).then(|| keys.join(","))),
    ];
    options.into_iter().filter_map(|(name, value)| {
        let value = value.filter(|value| std::env::var(name).ok().as_ref() != Some(value))?;
        Some((name.to_owned(), setup::with_absolute_path(name, value)))
    })
}

/// Applies the options that the roster stores, whether the supervisor runs or not.
pub(super) async fn apply_options(
    local: &mut Local,
    plan: &Plan,
    args: &UpArgs,
) -> anyhow::Result<()> {
    if args.server.is_any_set() || roster::is_shared(&local.roster) {
        setup::require_tls(plan)?;
    }
    // The supervisor would look for the original at the new address.
    if args.server.advertise.is_some() && local.machine.is_copy && !args.foreground {
        let name = local.server().name;
        ensure!(
            !identity::has_twin(local).await,
            "the server {name} is running, so this copy cannot take its place"
        );
    }
    // Under systemd, the options are as old as the variables, and must not undo `chatterbox set`.
    for (name, value) in archive_options(args).filter(|_| !args.foreground) {
        if local.value(&name).unwrap_or_default() != value {
            local.set(&name, &value, "chatterbox up");
        }
    }
    setup::configure(local, args)
}

/// Versions before 1.2.0 did not store where the certificate is.
fn require_https(plan: &Plan, before: &Plan, local: &Local) -> anyhow::Result<()> {
    ensure!(
        plan.https || !before.https || local.setting(PUBLIC_TLS).is_some(),
        "the last start served HTTPS with your own certificate: set {PUBLIC_TLS} to its directory once more, or to \
         an empty value for plain HTTP"
    );
    Ok(())
}

pub(crate) fn plan(
    args: &UpArgs,
    before: Option<&Plan>,
    local: Option<&Local>,
) -> anyhow::Result<Plan> {
    // The services inherit these settings.
    let setting =
        |kind: Kind, key| ops::config::look_up(kind.prefix(), key, |name| std::env::var(name).ok());
    if let Some(listen) = setting(Kind::Gateway, "listen") {
        bail!(
            "CHATTERBOX_GATEWAY_LISTEN is `{listen}`, but `chatterbox up` chooses the addresses: use \
             --host and --port instead"
        );
    }
    if setting(Kind::Gateway, "trial").is_some() {
        bail!("CHATTERBOX_GATEWAY_TRIAL has no effect on `chatterbox up`: use --trial instead");
    }
    // On a server, the option sets the cluster's voters instead of the local replicas.
    let is_server = local.is_some_and(|local| roster::is_shared(&local.roster));
    let plan = Plan::new(
        args.port,
        args.base_port,
        args.replicas.filter(|_| !is_server),
        args.gateways,
        before,
    )
    .host(args.host)
    .plain(args.plain)
    .metrics(args.metrics);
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
        false => plan.options() == before.plan.options(),
    };
    if is_same || running.is_empty() {
        return Ok(());
    }
    let names: Vec<&str> = running
        .iter()
        .map(|process| process.name.as_str())
        .collect();
    bail!(
        "{} are running without a supervisor and with different options. To keep \
         them running, run `chatterbox up {}`. To use the new options, run `chatterbox down` first",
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

fn beginning(local: &Local, directory: &Path, adopted: usize) -> String {
    let directory = directory.display();
    if adopted > 0 {
        let processes = counted(adopted, "process", "processes");
        return format!("Adopting {processes} running without a supervisor in {directory} …");
    }
    let replicas = counted(
        roster::replicas_of(&local.roster, &local.own) as u64,
        "replica",
        "replicas",
    );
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
    Ok(())
}

fn save_state(data: &Path, before: Option<State>, plan: Plan) -> anyhow::Result<()> {
    let is_new = before.as_ref().is_none_or(|state| state.is_new);
    let mut state = match before {
        Some(before) => before.restarted(plan),
        None => State::new(plan),
    };
    state.is_new = is_new && !lost_data::has_formed(data);
    state.save(data)
}
