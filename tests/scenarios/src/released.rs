//! What programs rely on that were written against a release: the names and kinds in every answer of
//! a gateway, the settings, commands and metrics of the services, the gRPC contract, the make targets.
//!
//! `fixtures/released/COMMIT` holds them as they were recorded from the programs of each release
//! (src/bin/released.rs); tests/quick/promises.rs asks for all of them. Delete a recording that pins
//! a fault.

mod additions;
mod client;
mod commands;
mod dialogue;
mod grpc;
mod openapi;
mod outside;
mod script;
mod settings;
mod shape;

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};

use crate::process::binary;
use crate::{Cluster, ports};

pub use commands::{flags, operate};
pub use grpc::names as grpc;
pub use outside::Outside;
pub(crate) use outside::{GIF, PREVIEW_NETWORKS};
pub use script::run as run_script;
pub use settings::{accepts as accepts_settings, of as settings};

/// The commits that count as released, oldest first.
pub const RELEASES: &[&str] = &["34fe70b", "2925fb2b", "07c3d153", "6904fd17"];
/// The first release had neither these routes, nor a description of them, nor the program
/// `chatterbox`.
const NOT_IN_FIRST_RELEASE: [&str; 3] = ["additions", "flags", "openapi"];

/// Recorded lines by topic: an answer, a program, a message.
pub type Names = BTreeMap<String, BTreeSet<String>>;

/// The path of a program in this directory, or with `None` of the workspace. A link keeps its name,
/// which selects the program.
pub(crate) fn program(programs: Option<&Path>, name: &str) -> Result<PathBuf> {
    match programs {
        Some(folder) => Ok(std::path::absolute(folder.join(name))?),
        None => binary(name),
    }
}

/// Starts a cluster of these programs (`None`: those of the workspace), uses the routes and frames of
/// the first release, and returns the shapes of its answers and the names of its metrics.
///
/// # Errors
/// When a request is refused that the release granted.
pub async fn observe(programs: Option<&Path>) -> Result<(Names, Names)> {
    let replica = [metrics_setting("CHATTERBOX_REPLICA_METRICS")];
    let gateway = [metrics_setting("CHATTERBOX_GATEWAY_METRICS")];
    let burst = ("CHATTERBOX_GATEWAY_SENDS_BURST", "1000".to_owned());
    let settings = [gateway[0].clone(), burst];
    let mut cluster = Cluster::start_of(programs, 1, &replica, &settings).await?;
    let answers = dialogue::hold(&cluster.gateway_urls[0]).await?;
    let mut metrics = Names::new();
    for (variable, address) in replica.into_iter().chain(gateway) {
        metrics.insert(variable.to_owned(), dialogue::metrics(&address).await?);
    }
    cluster.stop()?;
    Ok((answers, metrics))
}

/// Like [`observe`] for what release 2925fb2b added. Returns the shapes of the answers together with
/// the metrics of all three services, and the gateway's OpenAPI description.
///
/// # Errors
/// When a request is refused that a release granted.
pub async fn observe_additions(programs: Option<&Path>) -> Result<(Names, Names)> {
    let mut outside = Outside::at("127.0.0.1:0").await?;
    let metrics = [
        "CHATTERBOX_REPLICA_METRICS",
        "CHATTERBOX_GATEWAY_METRICS",
        "CHATTERBOX_MEMBERSHIP_METRICS",
    ]
    .map(metrics_setting);
    let replica = [
        metrics[0].clone(),
        ("CHATTERBOX_REPLICA_DEMO", "true".to_owned()),
    ];
    let mut gateway = outside.gateway_settings();
    gateway.extend([
        metrics[1].clone(),
        ("CHATTERBOX_GATEWAY_DEMO", "true".to_owned()),
        ("CHATTERBOX_GATEWAY_SENDS_BURST", "1000".to_owned()),
    ]);
    let mut cluster = Cluster::start_of(programs, 1, &replica, &gateway).await?;
    cluster.membership.stop(Duration::from_secs(20))?;
    cluster.membership.set_env(metrics[2].0, &metrics[2].1);
    cluster.membership.restart()?;
    let base = &cluster.gateway_urls[0];
    let description = reqwest::get(format!("{base}/api/v1/openapi.json")).await?;
    let description = openapi::names(&description.error_for_status()?.json().await?)?;
    let answers = additions::hold(base, &mut outside).await;
    let mut answers = answers.with_context(|| cluster.tails())?;
    for (variable, address) in metrics {
        answers.insert(variable.to_owned(), dialogue::metrics(&address).await?);
    }
    Ok((answers, description))
}

fn metrics_setting(variable: &'static str) -> (&'static str, String) {
    (variable, format!("127.0.0.1:{}", ports::free()))
}

/// The targets of a Makefile that are no files.
pub fn make_targets(makefile: &str) -> Names {
    let rules = makefile.lines().filter_map(|line| line.split_once(':'));
    let is_name =
        |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || b"- ".contains(&byte);
    let targets = rules
        .filter(|(names, rest)| names.bytes().all(is_name) && !rest.starts_with('='))
        .flat_map(|(names, _)| names.split_whitespace().map(str::to_owned));
    Names::from([("make".to_owned(), targets.collect())])
}

/// Where the recordings of a release lie.
pub fn folder(release: &str) -> PathBuf {
    let all = Path::new(env!("CARGO_MANIFEST_DIR")).join("fixtures/released");
    all.join(release)
}

/// What was recorded of one release under this name.
///
/// # Errors
/// When the file cannot be read.
pub fn recorded_of(release: &str, name: &str) -> Result<Names> {
    let path = folder(release).join(format!("{name}.json"));
    let text = std::fs::read(&path).with_context(|| format!("read {}", path.display()))?;
    Ok(serde_json::from_slice(&text)?)
}

/// What was recorded of any release under this name.
///
/// # Errors
/// When a file cannot be read.
pub fn recorded(name: &str) -> Result<Names> {
    let mut all = Names::new();
    let skipped = usize::from(NOT_IN_FIRST_RELEASE.contains(&name));
    for release in &RELEASES[skipped..] {
        for (topic, lines) in recorded_of(release, name)? {
            all.entry(topic).or_default().extend(lines);
        }
    }
    Ok(all)
}

/// Fails with everything that a release had and that is missing in `found`.
///
/// # Errors
/// When something is missing.
pub fn nothing_is_missing(recorded: &Names, found: &Names) -> Result<()> {
    let none = BTreeSet::new();
    let missing: Vec<String> = recorded
        .iter()
        .flat_map(|(topic, lines)| {
            let now = found.get(topic).unwrap_or(&none);
            lines
                .difference(now)
                .map(move |line| format!("{topic}: {line}"))
        })
        .collect();
    ensure!(
        missing.is_empty(),
        "programs written against a release rely on this:\n  {}",
        missing.join("\n  ")
    );
    Ok(())
}
