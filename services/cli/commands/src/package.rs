//! Lets each `sudo chatterbox` command work on the cluster of the Debian package, without `--data` and
//! `sudo -u chatterbox`.

use std::os::unix::fs::MetadataExt as _;
use std::os::unix::process::CommandExt as _;
use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use cluster_client::local::plan::PACKAGE_DATA as DATA;
use cluster_client::local::state::Lock;

use crate::backup::args::BackupCommand;
use crate::cli::Command;

const PROGRAM: &str = "/usr/bin/chatterbox";
const UNIT: &str = "chatterbox.service";
const START_TIMEOUT: Duration = Duration::from_secs(20);

/// For a command with `--data`: runs it again on the package's data, if root has called it and nothing names another
/// cluster. Returns only if the command should run as it is.
pub(crate) fn redirect(command: &Command) -> anyhow::Result<()> {
    let names_cluster = |argument: std::ffi::OsString| {
        let argument = argument.to_string_lossy();
        let option = argument.split('=').next().unwrap_or_default();
        ["--data", "--membership", "--replica", "--tls"].contains(&option)
    };
    let is_named = std::env::args_os().any(names_cluster)
        || ["CHATTERBOX_DATA", "CHATTERBOX_TLS"]
            .iter()
            .any(|name| std::env::var_os(name).is_some())
        || Path::new("data/cluster.json").exists();
    let Some(owner) = Path::new(DATA)
        .metadata()
        .ok()
        .filter(|_| is_packaged() && !is_named)
    else {
        return Ok(());
    };
    let (needs_supervisor, changes_data) = match command {
        // With `--port` alone, the command is meant for a second cluster.
        Command::Up(args)
            if args.foreground || (args.port.is_some() && !args.server.is_any_set()) =>
        {
            return Ok(());
        }
        Command::Join(args) if args.up.foreground => return Ok(()),
        Command::Up(_) | Command::Join(_) | Command::SetupLink(_) => (true, true),
        Command::Backup(args)
            if args.is_own() || matches!(args.command, Some(BackupCommand::To(_))) =>
        {
            (false, true)
        }
        Command::Server(_)
        | Command::Set(_)
        | Command::Settings(_)
        | Command::Restore(_)
        | Command::Down(_)
        | Command::Purge(_) => (false, true),
        _ => (false, false),
    };
    if !rustix::process::geteuid().is_root() {
        let is_own_cluster = matches!(command, Command::Up(args) if !args.server.is_any_set());
        ensure!(
            !changes_data || is_own_cluster,
            "run this command with sudo to use the cluster in {DATA}, or choose another directory with --data"
        );
        return Ok(());
    }
    // A machine that runs the services separately has the directory too, with a stopped cluster.
    if !changes_data && !Lock::is_held(Path::new(DATA))? && !systemctl("is-enabled") {
        return Ok(());
    }
    let was_running = Lock::is_held(Path::new(DATA))?;
    if needs_supervisor {
        start()?;
    }
    let mut again = std::process::Command::new(PROGRAM);
    again
        .args(std::env::args_os().skip(1))
        .args((!was_running && matches!(command, Command::Up(_))).then_some("--just-started"))
        .env("CHATTERBOX_DATA", DATA);
    // Other commands stay root, because they read or write the operator's own files.
    if (changes_data && !matches!(command, Command::Restore(_))) || writes_for(command, owner.uid())
    {
        again.uid(owner.uid()).gid(owner.gid());
    }
    Err(again.exec()).with_context(|| format!("cannot run the command on {DATA}"))
}

fn is_packaged() -> bool {
    std::env::current_exe().is_ok_and(|path| path == Path::new(PROGRAM))
}

fn runs_in_unit(data: &Path) -> bool {
    is_packaged() && data == Path::new(DATA)
}

/// Only root can start the unit.
pub(crate) fn require_root_for(data: &Path) -> anyhow::Result<()> {
    ensure!(
        !runs_in_unit(data) || rustix::process::geteuid().is_root(),
        "run this command with sudo, because it restarts the cluster in {DATA}"
    );
    Ok(())
}

/// Gives what root has created in a data directory to the owner of that directory.
pub(crate) fn give_to_owner(data: &Path) -> anyhow::Result<()> {
    let (owner, mut left) = (data.metadata()?, vec![data.to_owned()]);
    while let Some(directory) = left.pop().filter(|_| rustix::process::geteuid().is_root()) {
        for entry in directory.read_dir()? {
            let (path, found) = entry.and_then(|entry| Ok((entry.path(), entry.metadata()?)))?;
            if found.uid() != owner.uid() {
                std::os::unix::fs::lchown(&path, Some(owner.uid()), Some(owner.gid()))
                    .with_context(|| format!("cannot change the owner of {}", path.display()))?;
            }
            left.extend(found.is_dir().then_some(path));
        }
    }
    Ok(())
}

/// This program as the operator would call it for the cluster in `data`.
pub(crate) fn command_for(data: &Path, words: &[&str]) -> anyhow::Result<std::process::Command> {
    let mut command = std::process::Command::new(std::env::current_exe()?);
    command.args(words).env_remove("CHATTERBOX_DATA");
    if !runs_in_unit(data) {
        command.arg("--data").arg(data);
        if rustix::process::geteuid().is_root() {
            let owner = data.metadata()?;
            command.uid(owner.uid()).gid(owner.gid());
        }
    }
    Ok(command)
}

/// Whether this is a backup into a directory of that user, whose daily backups must be able to delete it.
fn writes_for(command: &Command, user: u32) -> bool {
    let Command::Backup(args) = command else {
        return false;
    };
    let mut directories = args
        .into
        .iter()
        .chain(&args.target)
        .flat_map(|path| path.ancestors());
    directories
        .find_map(|path| path.metadata().ok())
        .is_some_and(|found| found.uid() == user)
}

/// The supervisor must run in the unit, which gives it its variables and its privileges.
fn start() -> anyhow::Result<()> {
    let deadline = Instant::now() + START_TIMEOUT;
    let is_started = Lock::is_held(Path::new(DATA))? || systemctl("start");
    while !Lock::is_held(Path::new(DATA))? {
        ensure!(
            is_started && Instant::now() < deadline,
            "Chatterbox does not start: see `sudo journalctl --unit chatterbox`"
        );
        std::thread::sleep(Duration::from_millis(100));
    }
    Ok(())
}

fn systemctl(verb: &str) -> bool {
    let output = std::process::Command::new("systemctl")
        .args([verb, UNIT])
        .output();
    output.is_ok_and(|output| output.status.success())
}
