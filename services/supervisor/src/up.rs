//! `chatterbox up`: starts a local cluster and waits until it is ready.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::IsTerminal as _;
use std::net::TcpListener;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode, Stdio};
use std::sync::Mutex;
use std::time::{Duration, Instant};

use anyhow::{Context, bail};
use cluster_client::local::archiving::Archiving;
use cluster_client::local::kind::Kind;
use cluster_client::local::plan::{LOCAL_CLUSTER, PORT, Plan, certificates, log_file};
use cluster_client::local::server_file::{self, Local};
use cluster_client::local::state::{Lock, Process, State};
use cluster_client::local::{ca, lost_data};
use cluster_client::remote;
use cluster_client::terminal::{Output, counted, shell_word};
use tls::authority::CERTIFICATE_LIFETIME;

use crate::archiving::{self, CheckArchive};
use crate::args::UpArgs;
use crate::takeover::OldSupervisor;
use crate::{first_owner, reach, ready, server_ready, server_setup, supervise, trial};

/// A killed process keeps its ports until its last write to the disk has ended.
const DYING_TIMEOUT: Duration = Duration::from_secs(2);

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Purpose {
    Up,
    Join,
}

pub async fn run(
    args: UpArgs,
    check_archive: CheckArchive,
    output: &mut Output,
) -> anyhow::Result<ExitCode> {
    Box::pin(start(args, Purpose::Up, check_archive, output)).await
}

/// Creates the data directory, and returns its absolute path.
pub(crate) fn prepare_directory(directory: &Path) -> anyhow::Result<PathBuf> {
    require_utf8(directory)?;
    // It contains all messages and the key of the authority, so only its owner may read it.
    archive::create_private_directory(&directory.join("logs"))
        .with_context(|| format!("cannot create the directory {}", directory.display()))?;
    let data = directory
        .canonicalize()
        .with_context(|| format!("cannot find {}", directory.display()))?;
    // A symbolic link may lead to another name.
    require_utf8(&data)?;
    Ok(data)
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

pub(crate) async fn start(
    args: UpArgs,
    purpose: Purpose,
    check_archive: CheckArchive,
    output: &mut Output,
) -> anyhow::Result<ExitCode> {
    let started = Instant::now();
    let directory = &args.data.data;
    let data = prepare_directory(directory)?;
    let archiving = archiving::from_args(&args, check_archive)?;
    let starting = lock_start(&data).await?;
    let before = State::load(&data)?;
    trial::check(&args, &data, before.as_ref().map(|state| &state.plan))?;
    let has_ended_trial = !args.trial && trial::end(&data, output).await?;
    let archived = before
        .as_ref()
        .and_then(|state| state.plan.archiving.clone());
    if starting.is_none() {
        if archiving.is_some() && archiving != archived {
            output.line(
                "Archive settings take effect only at startup: run `chatterbox down` first.",
            )?;
        }
        Box::pin(repeat(&args, purpose, &data, has_ended_trial, output)).await?;
        return Ok(ExitCode::SUCCESS);
    }
    if let Some(state) = before.as_ref().filter(|_| !server_file::exists(&data)) {
        supervise::require_local_cluster(state, &data)?;
    }
    lost_data::require_replicas(&data, before.as_ref())?;
    let plan = plan(&args, before.as_ref().map(|state| &state.plan))?.archiving(archiving);
    let adopted = match &before {
        Some(state) => state.running(&data),
        None => Vec::new(),
    };
    if let Some(state) = before.as_ref().filter(|_| !adopted.is_empty()) {
        require_same_plan(&plan, state, &adopted)?;
    }
    check_ports(&plan, &adopted)?;
    warn_of_other_owner(&data, output)?;
    if !plan.https && before.as_ref().is_some_and(|state| state.plan.https) {
        output.line(
            "WARNING: HTTPS is now off. To keep it on, set CHATTERBOX_GATEWAY_PUBLIC_TLS at every start.",
        )?;
    }
    if before.as_ref().is_some_and(|state| state.rebuilt) {
        output.line(&format!(
            "cluster.json was missing or corrupt. Options recovered from the data: `chatterbox \
             up {}`.",
            plan.options()
        ))?;
    }
    if let Some(Archiving { to, .. }) = archived.filter(|_| plan.archiving.is_none()) {
        output.line(&format!(
            "WARNING: archiving to {to} is now off. To keep it on, pass --archive-to or set \
             CHATTERBOX_ARCHIVE_TO at every start."
        ))?;
    }
    if !server_file::exists(&data) {
        output.line(&beginning(&plan, directory, adopted.len()))?;
    }
    if !plan.plain {
        certify(&data, output)?;
    }
    Box::pin(server_setup::require_no_twin(&data)).await?;
    server_setup::apply(&data, &plan, &args)?;
    save_state(&data, before, plan.clone())?;
    if args.trial {
        trial::begin(&data)?;
    }
    let within = Duration::from_secs(args.timeout);
    if args.foreground {
        return Box::pin(foreground(&data, within, &plan, started, output)).await;
    }
    let mut supervisor = supervisor_command(&data)?
        .spawn()
        .context("cannot start the supervisor")?;
    if server_file::exists(&data) {
        await_server(&data, &args, purpose, output).await?;
        return Ok(ExitCode::SUCCESS);
    }
    let is_alive = || matches!(supervisor.try_wait(), Ok(None));
    ready::wait(&data, within, output, is_alive).await?;
    archiving::report(&data, output).await?;
    output.line(&welcome(&plan, directory, started.elapsed()))?;
    first_owner::report(&data, false, output).await?;
    Ok(ExitCode::SUCCESS)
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

/// `up` on a running cluster.
async fn repeat(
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
        let old = OldSupervisor::find(&state, data)?;
        server_setup::apply(data, &state.plan, args)?;
        if let Some(old) = old {
            old.replace(data).await?;
            output.line(
                "Took over from an earlier version. Its gateway keeps running until the next \
                 restart, unless its settings change.",
            )?;
        }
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

async fn await_server(
    data: &Path,
    args: &UpArgs,
    purpose: Purpose,
    output: &mut Output,
) -> anyhow::Result<()> {
    let (within, server) = (Duration::from_secs(args.timeout), &args.server);
    Box::pin(server_ready::wait(
        data,
        within,
        server.domain.is_some(),
        output,
    ))
    .await?;
    archiving::report(data, output).await?;
    let invites = purpose == Purpose::Up && (server.domain.is_some() || server.advertise.is_some());
    output.line(&server_ready::welcome(data, invites)?)?;
    match purpose {
        Purpose::Up => first_owner::report(data, false, output).await,
        Purpose::Join => Ok(()),
    }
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

fn require_utf8(data: &Path) -> anyhow::Result<()> {
    if data.to_str().is_none() {
        bail!(
            "the name of the data directory {} is not valid UTF-8, which the services require: \
             rename the directory",
            data.display()
        );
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

/// Waits until no other `up` is starting this cluster. Returns the lock that keeps the next one
/// waiting, or `None` if the cluster is running.
async fn lock_start(data: &Path) -> anyhow::Result<Option<Lock>> {
    loop {
        let starting = Lock::take_starting(data)?;
        if Lock::is_held(data)? {
            return Ok(None);
        }
        if starting.is_some() {
            return Ok(starting);
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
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

/// Running processes cannot change their ports, so they can only be adopted unchanged.
fn require_same_plan(plan: &Plan, before: &State, running: &[Process]) -> anyhow::Result<()> {
    let planned = plan.processes().into_iter().map(|one| one.address());
    // The data of a rebuilt plan do not tell whether there was TLS or metrics.
    let is_same = match before.rebuilt {
        true => planned.eq(before.processes.iter().map(|one| one.address.clone())),
        false => *plan == before.plan,
    };
    if is_same {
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

/// Fails with a remedy if a port is in use, or is planned twice.
fn check_ports(plan: &Plan, adopted: &[Process]) -> anyhow::Result<()> {
    let mut ports: BTreeMap<u16, String> = BTreeMap::new();
    let mut processes = plan.processes();
    processes.retain(|process| process.kind != Kind::Archiver);
    // Checks the public port first, because users know it.
    processes.sort_by_key(|process| process.port != plan.port);
    for process in processes {
        let metrics = process.metrics.as_deref();
        let metrics = metrics.and_then(|address| address.rsplit_once(':')?.1.parse().ok());
        let metrics = metrics.map(|port| (port, format!("metrics of {}", process.name)));
        for (port, name) in [(process.port, process.name.clone())]
            .into_iter()
            .chain(metrics)
        {
            if !adopted.iter().any(|adopted| adopted.name == process.name) {
                check_port(port, &name, plan)?;
            }
            if let Some(other) = ports.insert(port, name.clone()) {
                bail!(
                    "{other} and {name} would both use port {port}: each process needs its own \
                     ports, which are numbered consecutively from --port, --base-port, \
                     --metrics and the `metrics` settings"
                );
            }
        }
    }
    Ok(())
}

/// Fails with a remedy if the port is in use.
fn check_port(port: u16, name: &str, plan: &Plan) -> anyhow::Result<()> {
    // Browsers try `localhost` with IPv6 first, and would show the page of another program there.
    let is_taken = |error: &std::io::Error| error.kind() == std::io::ErrorKind::AddrInUse;
    let until = Instant::now() + DYING_TIMEOUT;
    let error = loop {
        let taken = TcpListener::bind(("127.0.0.1", port)).err();
        let taken = taken.or_else(|| TcpListener::bind(("::1", port)).err().filter(is_taken));
        match taken {
            None => return Ok(()),
            Some(error) if !is_taken(&error) || Instant::now() >= until => break error,
            Some(_) => std::thread::sleep(Duration::from_millis(50)),
        }
    };
    if !is_taken(&error) {
        return Err(error).with_context(|| format!("cannot listen on port {port} for {name}"));
    }
    let free_port = if plan.port == PORT {
        2050
    } else {
        plan.port.saturating_add(100)
    };
    let remedy = format!("chatterbox up --port {free_port}");
    bail!(
        "port {port} ({name}) is in use by another process: stop that process, or choose \
         other ports: {remedy}"
    );
}

fn supervisor_log(data: &Path) -> anyhow::Result<File> {
    let path = log_file(data, "supervisor");
    let log = File::options().create(true).append(true).open(&path);
    log.with_context(|| format!("cannot open {}", path.display()))
}

pub(crate) fn supervisor_command(data: &Path) -> anyhow::Result<Command> {
    let this = std::env::current_exe().context("cannot locate this binary")?;
    let log = supervisor_log(data)?;
    let errors = log
        .try_clone()
        .context("cannot redirect stderr to the log file")?;
    let mut command = Command::new(this);
    command
        .arg("supervise")
        .arg("--data")
        .arg(data)
        .stdin(Stdio::null())
        .stdout(log)
        .env_remove("CHATTERBOX_JOIN_TOKEN")
        .stderr(errors);
    Ok(command)
}

async fn foreground(
    data: &Path,
    within: Duration,
    plan: &Plan,
    started: Instant,
    output: &mut Output,
) -> anyhow::Result<ExitCode> {
    // The cluster runs on when the terminal is closed, which makes every write fail.
    output.ignore_errors();
    let log = tracing_subscriber::fmt().with_writer(Mutex::new(supervisor_log(data)?));
    // Fails only if the caller logs elsewhere already.
    let _ = log.with_ansi(false).try_init();
    let shutdown = ops::shutdown::on_signals().context("cannot handle signals")?;
    let supervised = tokio::spawn({
        let (data, shutdown) = (data.to_owned(), shutdown.clone());
        async move {
            let _ends_all_waiting = shutdown.clone().drop_guard();
            Box::pin(supervise::run(&data, shutdown)).await
        }
    });
    let is_logged = !std::io::stdout().is_terminal();
    let is_alive = || !supervised.is_finished();
    let waited = shutdown
        .run_until_cancelled(ready::wait(data, within, output, is_alive))
        .await;
    match waited {
        // A server may wait long for the others, and must keep running meanwhile.
        Some(Ok(())) if server_file::exists(data) => {
            output
                .line("This server is starting: see `chatterbox status`. Press Ctrl+C to stop.")?;
            let waiting = Box::pin(server_ready::wait(data, within, false, output));
            match shutdown.run_until_cancelled(waiting).await {
                Some(Ok(())) => {
                    archiving::report(data, output).await?;
                    first_owner::report(data, is_logged, output).await?;
                }
                Some(Err(error)) => output.line(&format!("WARNING: {error:#}"))?,
                None => {}
            }
        }
        Some(Ok(())) => {
            archiving::report(data, output).await?;
            output.line(&welcome(plan, data, started.elapsed()))?;
            first_owner::report(data, is_logged, output).await?;
            output.line("Press Ctrl+C to stop.")?;
        }
        Some(Err(error)) => {
            shutdown.cancel();
            let _ = supervised.await;
            return Err(error);
        }
        None => {}
    }
    supervised.await.context("the supervisor failed")??;
    output.line("Stopped. The data is kept.")?;
    Ok(ExitCode::SUCCESS)
}

fn welcome(plan: &Plan, data: &Path, elapsed: Duration) -> String {
    let default = data.strip_prefix("./").unwrap_or(data) == Path::new("data");
    let option = if default {
        String::new()
    } else {
        format!(" --data {}", shell_word(data.display()))
    };
    let url = plan.url();
    // As it was called, so that the commands can be copied.
    let program = std::env::args().next();
    let program = program.map_or_else(|| "chatterctl".to_owned(), shell_word);
    let at = if plan.port == PORT && !plan.https {
        String::new()
    } else {
        format!(" --url {url}")
    };
    let commands = [
        (
            format!("{program} status{option}"),
            "the leader and all replicas",
        ),
        (format!("{program} chat{at}"), "chat in the terminal"),
        (
            format!("{program} kill r1{option}"),
            "kill -9 a replica; nothing is lost",
        ),
        (format!("{program} log r2{option}"), "the replicated log"),
        (format!("{program} down{option}"), "stop, and keep the data"),
    ];
    let width = commands
        .iter()
        .map(|(command, _)| command.len())
        .max()
        .unwrap_or(0);
    let mut restart = format!("{program} down{option} && {program} up{option}");
    if let Some(archiving) = &plan.archiving {
        let words = archiving.options("--archive-to").map(shell_word);
        restart = format!("{restart} {}", words.join(" "));
    }
    let reach = reach::advice(plan, &restart, &reach::own_addresses());
    let mut text = format!(
        "Ready in {:.1} s:  {url}\n\n{reach}\n\nTry next:",
        elapsed.as_secs_f64()
    );
    for (command, explanation) in commands {
        text.push_str(&format!("\n  {command:width$}  {explanation}"));
    }
    text
}

#[cfg(test)]
mod tests {
    use std::net::TcpListener;

    use super::{Plan, check_port};

    #[test]
    fn names_a_port_in_use_with_the_remedy() {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
        let port = listener.local_addr().expect("bound").port();
        let plan = Plan::new(Some(2050), None, None, None, None);
        let error = check_port(port, "r1", &plan)
            .expect_err("taken")
            .to_string();
        assert!(
            error.contains(&format!("port {port} (r1) is in use")),
            "{error}"
        );
        assert!(error.contains("chatterbox up --port 2150"), "{error}");
        assert!(check_port(testkit::ports::free(), "r1", &plan).is_ok());
        // Browsers would show the page of a program that listens only to IPv6.
        let port = testkit::ports::free();
        match TcpListener::bind(("::1", port)) {
            Ok(_listener) => drop(check_port(port, "gateway-1", &plan).expect_err("taken")),
            Err(error) => testkit::not_run(
                "`up` with a port in use on IPv6",
                &format!("cannot listen on ::1 ({error})"),
            ),
        }
    }
}
