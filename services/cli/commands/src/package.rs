//! Lets `sudo chatterbox join` and similar commands work on the cluster of the Debian package, without
//! `--data` and `sudo -u chatterbox`.

use std::os::unix::fs::MetadataExt as _;
use std::os::unix::process::CommandExt as _;
use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use cluster_client::local::plan::PACKAGE_DATA as DATA;
use cluster_client::local::server_file;
use cluster_client::local::state::Lock;

use crate::cli::Command;

const PROGRAM: &str = "/usr/bin/chatterbox";
/// The unit may have been started a moment ago, by the installation.
const START_TIMEOUT: Duration = Duration::from_secs(10);

/// Runs the command again as the package's user, if root has called it and nothing names another cluster.
/// Returns only if the command should run as it is.
pub(crate) fn redirect(command: &Command) -> anyhow::Result<()> {
    let needs_supervisor = match command {
        Command::Up(args) if args.server.is_any_set() && !args.foreground => true,
        // With `--port`, the command is meant for a second cluster.
        Command::Up(args) if args.port.is_none() && !args.foreground && is_in_use() => true,
        Command::Join(args) => !args.up.foreground,
        Command::SetupLink(_) => true,
        Command::Server(_) | Command::Logs(_) => false,
        // A machine that runs the services separately has the directory too, with a stopped cluster.
        Command::Status(_) | Command::Node(_) if is_in_use() => false,
        _ => return Ok(()),
    };
    let names_cluster = |argument: std::ffi::OsString| {
        let argument = argument.to_string_lossy();
        let option = argument.split('=').next().unwrap_or_default();
        ["--data", "--membership", "--replica", "--tls"].contains(&option)
    };
    let variables = ["CHATTERBOX_DATA", "CHATTERBOX_TLS"];
    let is_named = std::env::args_os().any(names_cluster)
        || variables
            .iter()
            .any(|name| std::env::var_os(name).is_some())
        || Path::new("data/cluster.json").exists();
    let is_packaged = std::env::current_exe().is_ok_and(|path| path == Path::new(PROGRAM));
    let owner = Path::new(DATA).metadata().ok();
    let Some(owner) = owner.filter(|_| is_packaged && !is_named) else {
        return Ok(());
    };
    if !rustix::process::geteuid().is_root() {
        ensure!(
            !needs_supervisor && !matches!(command, Command::Server(_)),
            "run this command with sudo to use the cluster in {DATA}, or choose another directory \
             with --data"
        );
        return Ok(());
    }
    let deadline = Instant::now() + START_TIMEOUT;
    while needs_supervisor && !Lock::is_held(Path::new(DATA))? {
        ensure!(
            Instant::now() < deadline,
            "Chatterbox is not running: start it with `systemctl start chatterbox`"
        );
        std::thread::sleep(Duration::from_millis(100));
    }
    let error = std::process::Command::new(PROGRAM)
        .args(std::env::args_os().skip(1))
        .env("CHATTERBOX_DATA", DATA)
        .uid(owner.uid())
        .gid(owner.gid())
        .exec();
    Err(error).with_context(|| format!("cannot run as the owner of {DATA}"))
}

fn is_in_use() -> bool {
    let data = Path::new(DATA);
    server_file::exists(data) || Lock::is_held(data).unwrap_or(false)
}
