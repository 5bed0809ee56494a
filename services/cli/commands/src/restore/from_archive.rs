//! `chatterbox restore ARCHIVE`.

use std::path::Path;

use anyhow::Context as _;
use archive::encryption::Identities;
use archive::{Backup, CLOCK_TOLERANCE_MS};
use archiver::layout::store::Store;
use archiver::layout::timeline::Timeline;
use cluster_client::backup::work::WorkDirectory;
use cluster_client::terminal::{Output, duration};
use proto::v1::ArchiveSettings;

use super::args::RestoreArgs;
use super::create::create;
use super::undone;
use crate::archiving::list::audit_table;
use crate::archiving::recovery::Recovered;
use crate::archiving::recovery::catalog::Catalog;
use crate::archiving::recovery::inputs::Recovery;
use crate::interrupt::interruptible;
use crate::new_cluster::{NewCluster, OldCluster};

pub(crate) async fn is_archive(location: &Path) -> bool {
    if location.join(Backup::MANIFEST).exists() {
        return false;
    }
    location.to_string_lossy().contains("://")
        || Timeline::all(&Store::Directory(location.into()))
            .await
            .is_ok_and(|timelines| !timelines.is_empty())
}

pub(crate) async fn run(args: &RestoreArgs, output: &mut Output) -> anyhow::Result<()> {
    ops::process::unmap_large_blocks();
    interruptible(Box::pin(restore_archive(args, output))).await
}

async fn restore_archive(args: &RestoreArgs, output: &mut Output) -> anyhow::Result<()> {
    let (location, options) = (args.backup.to_string_lossy(), &args.recovery);
    let target = options.target.target();
    let catalog = Catalog::read(&location, &options.timeline).await?;
    let history = catalog.choose(target)?;
    let identities = args.identity.load()?;
    let identities = identities
        .context("an archive is encrypted: pass the private key's file with --identity")?;
    if !options.dry_run {
        NewCluster::check(&args.new)?;
    }
    let work = WorkDirectory::create(args.work.as_deref())?.outside(&args.backup)?;
    let mut recovery = Recovery {
        history,
        identities: &identities,
        work: work.path(),
    };
    output.line(&format!("Replaying timeline {}.", history.timeline))?;
    let (latest, current) = (catalog.continuation(history), &catalog.newest()?.timeline);
    if history.timeline.rollbacks < current.rollbacks {
        output.line(&format!(
            "WARNING: the cluster's disks were rolled back later, so this timeline may contain abandoned \
             changes. The restore leaves out all of timeline {current}."
        ))?;
    }
    let ahead_ms = latest.newest.time_ms.saturating_sub(ops::clock::now_ms());
    if ahead_ms > CLOCK_TOLERANCE_MS {
        output.line(&format!(
            "WARNING: the archive ends {} ahead of this machine's clock, so its latest times are not \
             the real ones.",
            duration(ahead_ms)
        ))?;
    }
    let recovered = recovery
        .run(target, options.allow_missing_files, output)
        .await?;
    let (point, newest) = (recovered.point, latest.newest);
    output.line(&format!("Restore point: {point}"))?;
    if let Some(entry) = &recovered.undone {
        output.line(&format!(
            "This is just before:\n{}",
            audit_table(std::slice::from_ref(entry))
        ))?;
    }
    if point.slot >= newest.slot {
        output.line(
            "This is the latest archived point. Only changes that were not archived are lost.",
        )?;
    } else {
        let span = duration(newest.time_ms.saturating_sub(point.time_ms));
        output.line(&format!(
            "The restore leaves out the last {span} of the archive, up to {newest}."
        ))?;
    }
    // This comes last, because it replays the rest of the archive, and the chat may be down meanwhile.
    if !options.dry_run {
        create_from(args, &catalog, &identities, recovered, output)?;
    }
    if point.slot < newest.slot {
        output.line("Reading the rest of the archive to list what is left out …")?;
        recovery.history = latest;
        let loss = undone::describe(&recovery, point).await;
        output.line(&loss.unwrap_or_else(|error| format!("Cannot list it: {error:#}")))?;
    }
    if options.dry_run {
        output.line("This was a dry run. Nothing was created.")?;
    }
    Ok(())
}

fn create_from(
    args: &RestoreArgs,
    catalog: &Catalog,
    identities: &Identities,
    recovered: Recovered,
    output: &mut Output,
) -> anyhow::Result<()> {
    let manifest = recovered.backup.manifest();
    let old = OldCluster {
        cluster_name: &manifest.cluster_name,
        shard: manifest.shard,
        // Clients may have seen a cluster that was restored from this one.
        restore_generation: manifest.restore_generation.max(catalog.generation),
    };
    let mut new = NewCluster::new(&args.new, &old)?;
    // The state may be older than the archiver's first record of its settings.
    let (recipients, current) = (identities.recipients(), &catalog.newest()?.timeline);
    new.archive = (recipients.fingerprint() == current.keys).then(|| ArchiveSettings {
        location: current.store.location(),
        recipients: recipients.to_string(),
        window_ms: 0,
    });
    create(
        args,
        &new,
        &recovered.backup,
        recovered.deleted_files,
        output,
    )
}
