//! Gets the problems from `chatterbox status --json`, in a child process. So operators and owners see the same list,
//! and a check that hangs on a disk cannot affect the gateway.

use std::ffi::OsString;
use std::path::PathBuf;
use std::process::Stdio;

use anyhow::Context as _;
use serde::Deserialize;
use tokio::process::Command;
use tokio::time::timeout;

use crate::limits::PROBLEM_CHECK_TIMEOUT;
use frames::{Problem, ProblemLevel};
use gateway_config::Options;

#[derive(Debug)]
pub(super) struct Checker {
    /// Found at the start, because an upgrade replaces the file.
    program: Option<PathBuf>,
    arguments: Vec<OsString>,
    gateway: String,
    /// The data of a trial is not meant to last, so it has no risks.
    is_trial: bool,
}

#[derive(Debug, Default)]
pub(super) struct Findings {
    /// The most urgent first.
    pub(super) problems: Vec<Problem>,
    /// Without a quorum, a problem may be missing only because nothing can report it.
    pub(super) is_complete: bool,
    /// How many gateways come before this one in telling the owners. In a partition, each side has a first.
    pub(super) rank: usize,
}

#[derive(Deserialize)]
struct Status {
    quorum: bool,
    issues: Vec<Issue>,
    risks: Vec<Issue>,
    gateways: Vec<Gateway>,
}

#[derive(Deserialize)]
struct Issue {
    id: String,
    message: String,
    /// Replaces a message that names private rooms.
    summary: Option<String>,
    remedy: String,
    severe: bool,
}

#[derive(Deserialize)]
struct Gateway {
    name: String,
    /// `None` if it has not reported recently.
    can_send: Option<bool>,
}

impl Checker {
    /// `program` is the `chatterbox` binary. Without one, the list is always empty.
    pub(super) fn new(program: Option<PathBuf>, options: &Options) -> Self {
        let mut arguments: Vec<OsString> = vec!["status".into(), "--json".into()];
        // A supervisor sets this variable.
        if let Some(data) = std::env::var_os("CHATTERBOX_SERVER_DATA") {
            arguments.extend(["--data".into(), data]);
        } else {
            arguments.extend(["--membership".into(), options.membership.clone().into()]);
            arguments.extend(["--tls".into(), options.tls.clone().into()]);
            for replica in &options.replicas {
                arguments.extend(["--replica".into(), replica.into()]);
            }
        }
        let gateway = options.name.clone();
        Self {
            program,
            arguments,
            gateway,
            is_trial: options.trial,
        }
    }

    pub(super) async fn run(&self) -> Findings {
        let Some(program) = &self.program else {
            return Findings::default();
        };
        let mut command = Command::new(program);
        // The name of the file may select a service.
        command.arg0("chatterbox").args(&self.arguments);
        command
            .env_remove("CHATTERBOX_TLS")
            .stdin(Stdio::null())
            .kill_on_drop(true);
        match status(command).await {
            Ok(status) => self.findings(status),
            Err(error) => Findings {
                problems: vec![Problem {
                    id: format!("check:{}", self.gateway),
                    level: ProblemLevel::Warning,
                    message: format!(
                        "gateway {} cannot check the cluster: {error:#}",
                        self.gateway
                    ),
                    remedy: "run `chatterbox status` on its server".to_owned(),
                }],
                ..Findings::default()
            },
        }
    }

    fn findings(&self, status: Status) -> Findings {
        let problem = |issue: Issue, level: ProblemLevel| Problem {
            id: issue.id,
            level: if issue.severe {
                ProblemLevel::Outage
            } else {
                level
            },
            message: issue.summary.unwrap_or(issue.message),
            remedy: issue.remedy,
        };
        let issues = status
            .issues
            .into_iter()
            .map(|one| problem(one, ProblemLevel::Warning));
        let risks = status.risks.into_iter().filter(|_| !self.is_trial);
        let risks = risks.map(|one| problem(one, ProblemLevel::Risk));
        let mut problems: Vec<Problem> = issues.chain(risks).collect();
        problems.sort_by_key(|one| one.level != ProblemLevel::Outage);
        let mut alive = status.gateways;
        alive.retain(|one| one.can_send.is_some());
        alive.sort_by_key(|one| (one.can_send != Some(true), one.name.clone()));
        let before = alive.iter().take_while(|one| one.name != self.gateway);
        Findings {
            problems,
            is_complete: status.quorum,
            rank: before.count(),
        }
    }
}

async fn status(mut command: Command) -> anyhow::Result<Status> {
    let output = timeout(PROBLEM_CHECK_TIMEOUT, command.output()).await;
    let output = output.ok().context("the check did not finish in time")??;
    let error = || String::from_utf8_lossy(&output.stderr).trim().to_owned();
    serde_json::from_slice(&output.stdout)
        .ok()
        .with_context(error)
}
