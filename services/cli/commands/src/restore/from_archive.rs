//! Prepares a restore from an archive.

use std::path::Path;

use archive::CLOCK_TOLERANCE_MS;
use archive::encryption::Identities;
use cluster_client::backup::work::WorkDirectory;
use cluster_client::terminal::{Output, duration};
use ops::clock::now_ms;
use proto::v1::ArchiveSettings;
use serde_json::json;

use super::args::RestoreArgs;
use super::prepared::{Prepared, lost_since};
use super::{sources, undone};
use crate::archiving::list::audit_table;
use crate::archiving::recovery::catalog::Catalog;
use crate::archiving::recovery::inputs::Recovery;
use crate::archiving::recovery::target::Target;

/// `asks`: the operator will confirm the choice of the timeline.
pub(super) async fn prepare(
    catalog: Catalog,
    location: &Path,
    args: &RestoreArgs,
    identities: &Identities,
    asks: bool,
    output: &mut Output,
) -> anyhow::Result<Prepared> {
    let target = args.recovery.target.target();
    let history = match asks && catalog.is_one_lineage() {
        true => catalog.covering(target)?,
        false => catalog.choose(target)?,
    };
    let work = WorkDirectory::create(args.work.as_deref())?.outside(location)?;
    let mut recovery = Recovery {
        history,
        identities,
        work: work.path(),
    };
    output.line(&format!("Replaying timeline {}.", history.timeline))?;
    let (latest, current) = (catalog.continuation(history), &catalog.newest()?.timeline);
    if history.timeline.cluster_id == current.cluster_id
        && history.timeline.rollbacks < current.rollbacks
    {
        output.line(&format!(
            "WARNING: the cluster's disks were rolled back later, so this timeline may contain abandoned \
             changes. The restore leaves out all of timeline {current}."
        ))?;
    }
    let ahead_ms = latest.newest.time_ms.saturating_sub(now_ms());
    if ahead_ms > CLOCK_TOLERANCE_MS {
        output.line(&format!(
            "WARNING: the archive ends {} ahead of this machine's clock, so its latest times are not \
             the real ones.",
            duration(ahead_ms)
        ))?;
    }
    let recovered = recovery
        .run(target, args.allow_missing_files, output)
        .await?;
    let (point, newest) = (recovered.point, latest.newest);
    output.line(&format!("Restore point: {point}"))?;
    if let Some(entry) = &recovered.undone {
        output.line(&format!(
            "This is just before:\n{}",
            audit_table(std::slice::from_ref(entry))
        ))?;
    }
    let mut prepared =
        Prepared::of_backup(&recovered.backup, json!({ "backup": location }), Vec::new());
    prepared.source.changes.deleted_files = recovered.deleted_files;
    prepared.is_current = history.timeline.rollbacks == current.rollbacks
        && prepared.old.restore_generation >= catalog.generation
        && sources::is_recent(newest.time_ms);
    if prepared.old.restore_generation < catalog.generation {
        output.line("The archive also has a cluster that was restored later. All of its changes are left out too.")?;
    }
    // Clients may have seen a cluster that was restored from this one.
    prepared.old.restore_generation = prepared.old.restore_generation.max(catalog.generation);
    if point.slot >= newest.slot {
        output.line(&format!(
            "This is the latest archived point. {}",
            lost_since(point.time_ms)
        ))?;
    } else {
        let span = duration(newest.time_ms.saturating_sub(point.time_ms));
        output.line(&format!(
            "The restore leaves out the last {span} of the archive, up to {newest}.\nReading the rest of the archive …"
        ))?;
        recovery.history = latest;
        // The latest state, so that a gap between the two points does not matter.
        match recovery.replay(Target::Latest).await {
            Ok(replayed) => {
                output.line(&undone::describe(&replayed, point)?)?;
                prepared.is_current &= replayed.problem.is_none();
                let later = replayed.state.export(&work.path().join("later"))?;
                prepared.later = Some((later.source().state, replayed.point.slot))
                    .filter(|(_, slot)| *slot > point.slot);
            }
            Err(error) => {
                output.line(&format!("Cannot read it: {error:#}"))?;
                prepared.is_current = false;
            }
        }
    }
    // The state may be older than the archiver's first record of its settings.
    let recipients = identities.recipients();
    prepared.archive = (recipients.fingerprint() == current.keys).then(|| ArchiveSettings {
        location: current.store.location(),
        recipients: recipients.to_string(),
        ..ArchiveSettings::default()
    });
    prepared.work.push(work);
    Ok(prepared)
}
