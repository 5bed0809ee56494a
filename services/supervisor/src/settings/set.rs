//! `chatterbox set`: validates new values, stores them, and waits until all servers have applied them.

use std::io::IsTerminal as _;
use std::path::Path;
use std::process::ExitCode;
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use cluster_client::args::ClusterArgs;
use cluster_client::backup::record;
use cluster_client::local::plan::trial_file;
use cluster_client::local::roster;
use cluster_client::local::server_file::Local;
use cluster_client::local::settings::{
    ARCHIVE_TO, COPY_TO, COPY_UNENCRYPTED, FILE_STORAGE, OF_BACKUPS, RECIPIENTS,
};
use cluster_client::local::state::{Lock, State};
use cluster_client::terminal::Output;
use cluster_client::{remote, servers};
use futures_util::future::join_all;
use proto::v1::{RosterServer, SyncRosterRequest};

use super::{check, names, show};
use crate::args::{self, ServerArgs, SetArgs};
use crate::{archiving, saved, setup};

const POLL_INTERVAL: Duration = Duration::from_millis(100);

pub async fn run(args: &SetArgs, output: &mut Output) -> anyhow::Result<ExitCode> {
    let state = State::require(&args.data.data)?;
    let data = args.data.data.canonicalize()?;
    state.require_current_supervisor(&data)?;
    if Local::load(&data)?.is_none() {
        // A restored cluster, before its first start.
        let mut local = setup::create(&data, &state.plan)?;
        saved::restore(&data, &mut local, saved::Successor::Unknown, output).await?;
        local.save(&data)?;
    }
    let before = Local::require(&data)?;
    before.require_member()?;
    // Without the stored values, so that an invalid one can be corrected.
    let bare = Local {
        own: before.own.clone(),
        ..Local::default()
    };
    let known = check::effective(&data, &state.plan, &bare).await?;
    let known: Vec<String> = known.iter().map(check::Effective::variable).collect();
    let mut changes = Vec::new();
    for assignment in &args.assignments {
        changes.push(parse(assignment, &known, output)?);
    }
    let mut after = before.clone();
    apply(&mut after, &changes)?;
    if roster::is_shared(&after.roster) {
        setup::require_tls(&state.plan)?;
        ensure!(
            !trial_file(&data).exists(),
            "a trial cannot have a domain: end it with `chatterbox up`"
        );
    }
    check::validate(&data, &state.plan, &after)
        .await
        .context("nothing was changed")?;
    let changed: Vec<&str> = changes.iter().map(|(name, _)| name.as_str()).collect();
    let is_about_storage = |name: &&str| {
        name.starts_with("AWS_") || *name == FILE_STORAGE || OF_BACKUPS.contains(name)
    };
    if changed.iter().any(is_about_storage) {
        check::storage(&after, &changed)
            .await
            .context("nothing was changed")?;
    }
    ensure!(
        after.value(COPY_TO).is_none()
            || after.value(RECIPIENTS).is_some()
            || after.value(COPY_UNENCRYPTED).is_some()
            || !changes
                .iter()
                .any(|(name, _)| [COPY_TO, RECIPIENTS].contains(&name.as_str())),
        "copy_to would upload all messages and passwords unencrypted: add backup_recipients= with a public key from \
         `chatterbox backup keygen`, or copy_unencrypted=true"
    );
    // The replicas of this server may not use the bucket, while those of the others do.
    let has_bucket = |local: &Local| {
        let mut shared = local.roster.values.iter();
        shared.any(|one| one.name == FILE_STORAGE && !one.value.is_empty())
    };
    ensure!(
        !roster::has_grown(&before.roster) || !has_bucket(&before) || has_bucket(&after),
        check::FILES_IN_BUCKET
    );
    Local::update(&data, |local| apply(local, &changes))?;
    let is_changed = |name: &str| {
        changes
            .iter()
            .any(|(variable, _)| names::long(variable) == name)
    };
    output.line(&show::text(&data, is_changed).await?)?;
    if !Lock::is_held(&data)? {
        output.line("\nChatterbox is not running. The change applies from its next start.")?;
        return Ok(ExitCode::SUCCESS);
    }
    if !state.plan.plain {
        remote::use_operator_certificate(&data)?;
    }
    wait_until_applied(&data, Duration::from_secs(args.timeout), output).await?;
    // The supervisor tries again.
    let _ = saved::save(&data).await;
    match after.value(ARCHIVE_TO) {
        _ if !is_changed("archive_to") => {}
        None => Box::pin(record::archiving(&ClusterArgs::local(&data), false)).await?,
        Some(_) => archiving::report(&data, output).await?,
    }
    Ok(ExitCode::SUCCESS)
}

/// The variable and its value.
fn parse(
    assignment: &str,
    known: &[String],
    output: &mut Output,
) -> anyhow::Result<(String, String)> {
    let (name, given) = assignment.split_once('=').unzip();
    let variable = names::resolve(name.unwrap_or(assignment), known)?;
    let value = match given {
        Some(value) => value.to_owned(),
        None => {
            if std::io::stdin().is_terminal() {
                output.prompt(&format!("{assignment}: "))?;
            }
            let line = std::io::stdin().lines().next().transpose()?;
            let line = line.with_context(|| format!("give a value, as in {assignment}=VALUE"))?;
            let value = line.trim_start_matches('\u{feff}').trim().to_owned();
            ensure!(
                !value.is_empty(),
                "the value is empty: to restore the default, use {assignment}="
            );
            value
        }
    };
    ensure!(
        !value.contains(char::is_control),
        "the value of {} must be one line",
        names::long(&variable)
    );
    let value = setup::with_absolute_path(&variable, value);
    Ok((variable, value))
}

fn apply(local: &mut Local, changes: &[(String, String)]) -> anyhow::Result<()> {
    let source = format!("chatterbox set on {}", local.server().name);
    let mut https = ServerArgs::default();
    for (name, value) in changes {
        let invalid = || format!("invalid {name}");
        match name.as_str() {
            "domain" => https.domain = Some(args::domain(value).with_context(invalid)?),
            "acme_email" => https.acme_email = Some(args::email(value).with_context(invalid)?),
            "acme_directory" => {
                https.acme_directory = Some(args::directory(value).with_context(invalid)?)
            }
            "acme_ca" => https.acme_ca = Some(value.into()),
            variable => local.set(variable, value, &source),
        }
    }
    setup::configure_https(local, &https, false)
}

async fn wait_until_applied(
    data: &Path,
    within: Duration,
    output: &mut Output,
) -> anyhow::Result<()> {
    let started = Instant::now();
    loop {
        let (state, local) = (State::require(data)?, Local::require(data)?);
        let digest = roster::settings_digest(&local.roster);
        // `None`: the server is down.
        // COMPAT(1.1): its reports have no digest, which also gives `None`. Delete that condition.
        let is_done = async |server: &RosterServer| {
            if server.id == local.own {
                return Some(state.follows(&local));
            }
            let report = servers::ask(server, SyncRosterRequest::default())
                .await
                .ok()?
                .report?;
            (!report.settings_digest.is_empty())
                .then(|| report.settings_digest == digest && report.applying.is_empty())
        };
        let members = roster::members(&local.roster);
        let results = join_all(members.iter().map(|server| is_done(server))).await;
        let names = |wanted: Option<bool>| {
            let found = members
                .iter()
                .zip(&results)
                .filter(|(_, result)| **result == wanted);
            found
                .map(|(server, _)| server.name.as_str())
                .collect::<Vec<_>>()
                .join(", ")
        };
        let (done, waiting, absent) = (names(Some(true)), names(Some(false)), names(None));
        if waiting.is_empty() {
            let others = match absent.as_str() {
                "" => String::new(),
                _ => format!(" It applies to {absent} once that runs this version and responds."),
            };
            return Ok(output.line(&format!("\nApplied on {done}.{others}"))?);
        }
        ensure!(
            started.elapsed() < within,
            "the change is stored, but not yet applied on {waiting}. A service restarts only while the others \
             work: see `chatterbox status`, or set the earlier value again"
        );
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}
