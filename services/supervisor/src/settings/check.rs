//! Asks the services what they make of the settings. Each runs with `--print-config`, so the rules and the defaults
//! exist only there.

use std::path::Path;
use std::process::Stdio;

use anyhow::{Context as _, ensure};
use cluster_client::local::kind::Kind;
use cluster_client::local::plan::{Plan, REPLICAS_MAX};
use cluster_client::local::roster;
use cluster_client::local::server_file::Local;
use cluster_client::local::settings::{
    ARCHIVE_TO, COPY_TO, COPY_UNENCRYPTED, Environment, FILE_STORAGE, RECIPIENTS, variables,
};
use futures_util::future::try_join_all;
use tokio::process::Command;

use crate::slots;
use crate::spec::{Planner, Spec};

/// One setting of a service.
pub(super) struct Effective {
    pub(super) kind: Kind,
    pub(super) key: String,
    /// In TOML, or a placeholder for a secret.
    pub(super) value: String,
    /// `default`, the name of a variable, or the path of a file.
    pub(super) source: String,
}

impl Effective {
    pub(super) fn variable(&self) -> String {
        format!("{}{}", self.kind.prefix(), self.key.to_uppercase())
    }
}

pub(super) const FILES_IN_BUCKET: &str = "file_storage (CHATTERBOX_REPLICA_FILE_STORAGE) cannot be empty, because the \
    uploaded files are only in the bucket. To move them back to the disks, see docs/operate/s3.md";

/// Fails if a service would not start with these settings.
pub(crate) async fn validate(data: &Path, plan: &Plan, local: &Local) -> anyhow::Result<()> {
    if let Some(directory) = local.look_up(Kind::Gateway, "public_tls") {
        tls::Public::check(Path::new(&directory)).context("the setting public_tls")?;
    }
    let is_in_bucket = |slot| {
        slots::directory(data, slot)
            .join(archive::BUCKET_FILE)
            .exists()
    };
    let is_turned_off = local.setting(FILE_STORAGE).is_some()
        && local.look_up(Kind::Replica, "file_storage").is_none();
    ensure!(
        !is_turned_off || !(1..=REPLICAS_MAX).any(is_in_bucket),
        FILES_IN_BUCKET
    );
    cluster_client::backup::daily::keep(Some(local))?;
    ensure!(
        matches!(local.value(COPY_UNENCRYPTED), None | Some("true")),
        "the setting copy_unencrypted must be true or empty"
    );
    let archives = local.value(ARCHIVE_TO).is_some();
    if let Some(keys) = local.value(RECIPIENTS) {
        archive::encryption::Recipients::parse(keys)?;
    } else {
        ensure!(
            !archives,
            "an archive is always encrypted: create a key with `chatterbox backup keygen`, and give its public key \
             as --recipient or the setting backup_recipients"
        );
    }
    let bytes: usize = local
        .environment()
        .iter()
        .map(|(name, value)| name.len() + value.len())
        .sum();
    ensure!(
        bytes <= BYTES_MAX,
        "the settings must not exceed {} KiB together",
        BYTES_MAX / 1024
    );
    let has_domain = !roster::settings(&local.roster).domain.is_empty();
    ensure!(
        !has_domain || local.look_up(Kind::Gateway, "public_tls").is_none() || plan.https,
        "your own certificate cannot be combined with automatic HTTPS: add `domain=` to turn that off"
    );
    try_join_all(specs(data, plan, local, archives)?.into_iter().map(run))
        .await
        .map(drop)
}

/// Fails if a setting of the backups is invalid, or a bucket that the `changed` variables affect cannot be listed.
/// A start must work offline, so only `set` checks this.
pub(super) async fn storage(local: &Local, changed: &[&str]) -> anyhow::Result<()> {
    let archive = local.value(ARCHIVE_TO).filter(|to| to.starts_with("s3:"));
    let files = local.look_up(Kind::Replica, "file_storage");
    let buckets = [
        (ARCHIVE_TO, archive),
        (COPY_TO, local.value(COPY_TO)),
        (FILE_STORAGE, files.as_deref()),
    ];
    let affected = |(name, url)| {
        let is_affected = changed
            .iter()
            .any(|one| *one == name || one.starts_with("AWS_"));
        Option::filter(url, |_| is_affected)
    };
    let mut command = Command::new(std::env::current_exe()?);
    command
        .args(["archive", "check-settings", "--"])
        .args(buckets.into_iter().filter_map(affected));
    for name in variables().keys() {
        command.env_remove(name);
    }
    let mut settings = local.environment();
    settings.retain(|_, value| !value.is_empty());
    output_of(command.envs(settings)).await.map(drop)
}

/// With their sources and the CA's certificate, they must fit into the roster and into the log's 64 KiB.
const BYTES_MAX: usize = 32 * 1024;

/// All settings of the three services.
pub(super) async fn effective(
    data: &Path,
    plan: &Plan,
    local: &Local,
) -> anyhow::Result<Vec<Effective>> {
    let specs = specs(data, plan, local, false)?;
    let kinds: Vec<Kind> = specs.iter().map(|spec| spec.process.kind).collect();
    let outputs = try_join_all(specs.into_iter().map(run)).await?;
    Ok(kinds
        .into_iter()
        .zip(&outputs)
        .rev()
        .flat_map(|(kind, text)| parse(kind, text))
        .collect())
}

/// One process of each kind.
fn specs(data: &Path, plan: &Plan, local: &Local, archives: bool) -> anyhow::Result<Vec<Spec>> {
    let program = std::env::current_exe().context("cannot locate this binary")?;
    let mut specs = Planner::new(plan, local, &program, data).specs(&[1], archives);
    specs.dedup_by_key(|spec| spec.process.kind);
    Ok(specs)
}

async fn run(mut spec: Spec) -> anyhow::Result<String> {
    spec.args = match spec.process.kind {
        Kind::Archiver => vec!["archive".to_owned(), "check-settings".to_owned()],
        service => vec![service.program().to_owned(), "--print-config".to_owned()],
    };
    // The supervisor does not have the variables of this shell.
    let mut env: Environment = variables()
        .into_keys()
        .map(|name| (name, String::new()))
        .collect();
    env.append(&mut spec.env);
    spec.env = env;
    output_of(&mut spec.command()).await
}

async fn output_of(command: &mut Command) -> anyhow::Result<String> {
    let output = command
        .env_remove(crate::args::TRIAL_VARIABLE)
        .stdin(Stdio::null())
        .output()
        .await?;
    let error = String::from_utf8_lossy(&output.stderr);
    ensure!(
        output.status.success(),
        "{}",
        error.trim().trim_start_matches("error: ")
    );
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

/// Each setting has the line `# From: SOURCE.`, followed by `KEY = VALUE`, which is a comment for a secret.
fn parse(kind: Kind, text: &str) -> impl Iterator<Item = Effective> {
    text.lines()
        .zip(text.lines().skip(1))
        .filter_map(move |(from, line)| {
            let source = from.strip_prefix("# From: ")?.strip_suffix('.')?.to_owned();
            let (key, value) = line.trim_start_matches("# ").split_once(" =")?;
            Some(Effective {
                kind,
                key: key.to_owned(),
                value: value.trim().to_owned(),
                source,
            })
        })
}
