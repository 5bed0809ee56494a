//! Puts a restored cluster in the place of this server's cluster.
//!
//! Must hold: the old replicas are moved aside, not deleted, and never meet the new ones. After an interruption, the
//! next restore finds them there. The other servers count as removed, so they stop when they reach this one.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use anyhow::Context as _;
use cluster_client::backup::daily;
use cluster_client::local::plan::{ARCHIVER, Plan, REPLICAS_MAX};
use cluster_client::local::roster;
use cluster_client::local::server_file::{self, Local};
use cluster_client::local::settings::{ARCHIVE_TO, RECIPIENTS};
use cluster_client::local::state::State;
use cluster_client::terminal::Output;
use proto::v1::{ArchiveSettings, roster_server};

pub use crate::saved::has_quorum_at;
use crate::saved::{self, Successor};
use crate::settings::names::s3_variables;
use crate::{setup, slots, up};

pub const KEPT_DAYS: u64 = 14;
const SET_ASIDE: &str = "replaced-";
pub(crate) const STAGING: &str = "restoring";
const SOURCE: &str = "chatterbox restore";

/// The directory in which the caller creates the new cluster.
pub fn empty_staging(data: &Path) -> anyhow::Result<PathBuf> {
    let staging = up::prepare_directory(data)?.join(STAGING);
    if staging.exists() {
        fs::remove_dir_all(&staging)
            .with_context(|| format!("cannot delete {}", staging.display()))?;
    }
    Ok(staging)
}

/// The directories with the replicas of replaced clusters.
pub fn set_aside(data: &Path) -> Vec<PathBuf> {
    let entries = data.read_dir().into_iter().flatten().flatten();
    let found = entries.filter(|entry| entry.file_name().to_string_lossy().starts_with(SET_ASIDE));
    found.map(|entry| entry.path()).collect()
}

/// They contain text that may have been deleted since.
pub(crate) fn delete_expired(data: &Path) -> anyhow::Result<()> {
    let kept_from = SystemTime::now() - Duration::from_secs(KEPT_DAYS * 24 * 3600);
    for directory in set_aside(data) {
        if directory.metadata()?.modified()? < kept_from {
            slots::delete(data, &directory)?;
        }
    }
    Ok(())
}

/// The server is stopped. `archive`: the one that the state is from.
pub async fn with_staged(
    data: &Path,
    plan: Plan,
    archive: Option<ArchiveSettings>,
    is_test_copy: bool,
    output: &mut Output,
) -> anyhow::Result<()> {
    let staging = data.join(STAGING);
    let local = next_roster(data, &plan, archive, is_test_copy, output).await?;
    let names: Vec<String> = (1..=REPLICAS_MAX)
        .map(|slot| format!("r{slot}"))
        .chain(["membership".to_owned()])
        .collect();
    let move_all = |from: &Path, to: &Path| {
        for name in names.iter().filter(|name| from.join(name).exists()) {
            archive::create_private_directory(to)?;
            fs::rename(from.join(name), to.join(name))?;
        }
        fs::File::open(data)?.sync_all()
    };
    let aside = data.join(SET_ASIDE.to_owned() + &daily::name(SystemTime::now()));
    move_all(data, &aside).context("cannot move the old data aside")?;
    slots::delete(data, &data.join(ARCHIVER))?;
    let _lock = server_file::lock(data);
    local.save(data)?;
    State::new(plan).save(data)?;
    move_all(&staging, data).context("cannot move the restored data into place")?;
    fs::remove_dir_all(&staging)?;
    let domain = roster::settings(&local.roster).domain;
    if !domain.is_empty() {
        output.line(&format!(
            "The DNS records of {domain} must lead to this server. Remove those of servers that are gone."
        ))?;
    }
    Ok(())
}

async fn next_roster(
    data: &Path,
    plan: &Plan,
    archive: Option<ArchiveSettings>,
    is_test_copy: bool,
    output: &mut Output,
) -> anyhow::Result<Local> {
    let new = setup::create(data, plan)?;
    let mut local = Local::load(data)
        .ok()
        .flatten()
        .unwrap_or_else(|| new.clone());
    if local.exclusion().is_some() {
        local.roster.servers.retain(|one| one.id != new.own);
        local.roster.servers.push(new.server());
        (local.own, local.machine.is_copy) = (new.own, false);
    }
    local.change_server(|own| own.set_state(roster_server::State::Active));
    local.roster.tokens.clear();
    (local.discards_data, local.machine.saved) = (false, Vec::new());
    if let Some(settings) = &mut local.roster.settings {
        settings.voters = plan.replicas.into();
    }
    // The credentials that have just worked come before the restored ones, which may have been replaced.
    let archive = archive.filter(|_| !is_test_copy);
    if archive
        .as_ref()
        .is_some_and(|one| one.location.starts_with("s3:"))
        && local.value(ARCHIVE_TO).is_none()
    {
        for (name, value) in s3_variables() {
            local.set(&name, &value, SOURCE);
        }
    }
    let successor = if is_test_copy {
        Successor::No
    } else {
        Successor::Yes
    };
    let had_archive = local.value(ARCHIVE_TO).is_some();
    let successor = saved::restore(&data.join(STAGING), &mut local, successor, output).await?;
    if let Some(archive) = archive.filter(|_| successor == Successor::Yes && !had_archive) {
        local.set(ARCHIVE_TO, &archive.location, SOURCE);
        if local.value(RECIPIENTS).is_none() {
            local.set(RECIPIENTS, &archive.recipients, SOURCE);
        }
    }
    let others: Vec<String> = local
        .roster
        .servers
        .iter()
        .map(|one| one.id.clone())
        .collect();
    for id in others.iter().filter(|id| **id != local.own) {
        roster::advance(&mut local.roster, id, roster_server::State::Removed);
    }
    local.normalise();
    Ok(local)
}
