//! `chatterbox kill`, `pause` and `resume`: sends a signal to a process, to simulate a failure.

use std::process::ExitCode;

use anyhow::{Context, bail};
use cluster_client::local::kind::Kind;
use cluster_client::local::state::{Lock, State};
use cluster_client::terminal::Output;
use rustix::process::Signal;

use crate::args::NameArgs;
use crate::process::signal;

#[derive(Debug, Clone, Copy)]
pub enum Action {
    Kill,
    Pause,
    Resume,
}

pub fn run(args: &NameArgs, action: Action, output: &mut Output) -> anyhow::Result<ExitCode> {
    let data = &args.data.data;
    let state = State::require(data)?;
    if !Lock::is_held(data)? {
        let absolute = data
            .canonicalize()
            .context("cannot find the data directory")?;
        let shown = data.display();
        if state.running(&absolute).is_empty() {
            bail!("the local cluster in {shown} is not running: start it with `chatterbox up`");
        }
        bail!(
            "the local cluster in {shown} has no supervisor to restart {}: run `chatterbox up` \
             to start a supervisor without downtime",
            args.name
        );
    }
    let process = state.process(&args.name)?;
    let name = process.shown_name();
    if process.kind == Kind::Replica && name != args.name {
        bail!("{} is not on this server, which runs {name}", args.name);
    }
    let pid = process
        .pid
        .with_context(|| format!("{name} is not running right now"))?;
    let (sent, message) = match action {
        Action::Kill => (Signal::KILL, "killed {}; the supervisor will restart it"),
        Action::Pause => (
            Signal::STOP,
            "paused {}; run `chatterbox resume` to continue",
        ),
        Action::Resume => (Signal::CONT, "resumed {}"),
    };
    if !signal(pid, sent) {
        bail!("{name} (pid {pid}) exited just now");
    }
    output.line(&message.replace("{}", &format!("{name} (pid {pid})")))?;
    Ok(ExitCode::SUCCESS)
}
