//! The trial mode of a local cluster, in which anyone on this machine can sign up without a link.
//!
//! The supervisor starts a gateway as a trial only while the file `trial` exists. Every `up` without
//! `--trial` deletes that file and stops the trial's gateways, so a trial never outlives its option.

use std::io::ErrorKind;
use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use cluster_client::local::kind::Kind;
use cluster_client::local::plan::{Plan, trial_file};
use cluster_client::local::roster;
use cluster_client::local::server_file::Local;
use cluster_client::local::state::{Lock, State};
use cluster_client::terminal::Output;
use rustix::process::Signal;

use crate::args::UpArgs;
use crate::process::{STOP_TIMEOUT, TRIAL_OPTION, signal};

pub(crate) const REMEDY: &str = "omit --trial and unset CHATTERBOX_TRIAL";
pub(crate) const NOTICE: &str = "This is a trial: anyone on this computer can sign up, and the first \
    account becomes the owner.\nA start without --trial ends the trial, and keeps the accounts and messages.";

pub(crate) fn is_on(data: &Path) -> bool {
    trial_file(data).exists()
}

/// Rejects a trial that other computers could reach. `before`: the plan of the previous start.
pub(crate) fn check(
    args: &UpArgs,
    data: &Path,
    before: Option<&Plan>,
    local: Option<&Local>,
) -> anyhow::Result<()> {
    if !args.trial {
        return Ok(());
    }
    ensure!(
        !args.server.is_any_set(),
        "a trial is only for this computer, so it cannot have --domain, --advertise or another \
         option for servers: {REMEDY}"
    );
    ensure!(
        !local.is_some_and(|local| roster::is_shared(&local.roster)),
        "a trial is only for this computer, but {} is set up for a domain or for several servers: \
         {REMEDY}, or choose another directory with --data",
        data.display()
    );
    let host = args.host.or_else(|| before.map(Plan::listens_on));
    if let Some(host) = host.filter(|host| !host.is_loopback()) {
        let source = match args.host {
            Some(_) => "cannot have",
            None => "cannot keep the earlier option",
        };
        anyhow::bail!(
            "a trial is only for this computer, so it {source} --host {host}: {REMEDY}, or use \
             --host 127.0.0.1"
        );
    }
    Ok(())
}

/// Call it before the supervisor starts.
pub(crate) fn begin(data: &Path) -> anyhow::Result<()> {
    let path = trial_file(data);
    std::fs::write(&path, "").with_context(|| format!("cannot write {}", path.display()))
}

/// Stops the gateways of a trial, which a running supervisor then starts as closed ones. Returns whether
/// there were any.
pub(crate) async fn end(data: &Path, output: &mut Output) -> anyhow::Result<bool> {
    let path = trial_file(data);
    if let Err(error) = std::fs::remove_file(&path)
        && error.kind() != ErrorKind::NotFound
    {
        return Err(error).with_context(|| format!("cannot delete {}", path.display()));
    }
    let Some(state) = State::load(data)? else {
        return Ok(false);
    };
    // The Debian package's processes have a capability, which hides them from `running`.
    let processes = match Lock::is_held(data)? {
        true => state.processes,
        false => state.running(data),
    };
    let gateways: Vec<u32> = processes
        .iter()
        .filter(|process| process.kind == Kind::Gateway)
        .filter_map(|process| process.pid.filter(|pid| is_trial_gateway(*pid)))
        .collect();
    if gateways.is_empty() {
        return Ok(false);
    }
    output.line("Ending the trial. New accounts now need an invitation.")?;
    let deadline = Instant::now() + STOP_TIMEOUT;
    for pid in &gateways {
        ensure!(
            signal(*pid, Signal::TERM) || !is_trial_gateway(*pid),
            "cannot stop the trial's gateway (pid {pid}): it belongs to another user"
        );
    }
    for pid in gateways {
        while is_trial_gateway(pid) {
            if Instant::now() > deadline {
                signal(pid, Signal::KILL);
            }
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }
    Ok(true)
}

fn is_trial_gateway(pid: u32) -> bool {
    let command = std::fs::read(format!("/proc/{pid}/cmdline")).unwrap_or_default();
    let mut words = command.split(|byte| *byte == 0);
    words.any(|word| word == TRIAL_OPTION.as_bytes())
}
