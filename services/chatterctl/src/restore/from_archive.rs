//! `chatterbox restore ARCHIVE`.

use std::path::Path;

use anyhow::Context as _;
use archive::{Additions, Backup};
use archiver::layout::store::Store;
use archiver::layout::timeline::Timeline;
use cluster_client::backup::work::WorkDirectory;
use terminal::{Output, duration};

use super::args::RestoreArgs;
use super::create::create;
use crate::archiving::list::audit_table;
use crate::archiving::recovery::catalog::Catalog;
use crate::archiving::recovery::inputs::Recovery;
use crate::archiving::recovery::interruptible;
use crate::archiving::recovery::target::{Point, Target};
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
    let recovered = recovery
        .run(target, options.allow_missing_files, output)
        .await?;
    let (point, newest) = (recovered.point, catalog.newest()?.newest);
    output.line(&format!("Restore point: {point}"))?;
    if let Some(entry) = recovered.undone {
        output.line(&format!("This is just before:\n{}", audit_table(&[entry])))?;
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
        if options.dry_run {
            recovery.history = catalog.newest()?;
            let loss = describe_loss(&recovery, point).await;
            output.line(
                &loss.unwrap_or_else(|error| format!("Cannot count what would be lost: {error:#}")),
            )?;
        }
    }
    if options.dry_run {
        return Ok(output.line("This was a dry run. Nothing was created.")?);
    }
    let manifest = recovered.backup.manifest();
    let old = OldCluster {
        cluster_name: &manifest.cluster_name,
        shard: manifest.shard,
        // Clients may have seen a cluster that was restored from this one.
        restore_generation: manifest.restore_generation.max(catalog.generation),
    };
    let new = NewCluster::new(&args.new, &old)?;
    create(args, &new, &recovered.backup, output)?;
    Ok(output.line("To continue archiving, start the new cluster with your archive settings.")?)
}

/// Counts in the latest state, so that a gap between the two points does not matter.
async fn describe_loss(recovery: &Recovery<'_>, point: Point) -> anyhow::Result<String> {
    let latest = recovery.replay(Target::Latest).await?;
    let Additions {
        messages,
        files,
        audit_entries,
    } = latest.state.additions_after(point.slot)?;
    let uncounted = latest.problem.map_or_else(String::new, |problem| {
        format!(
            "\n  and everything after {}, which cannot be counted because {problem}",
            latest.point
        )
    });
    Ok(format!(
        "Would be lost:\n  messages: {messages}\n  files: {files}\n  audit entries: {audit_entries}{uncounted}"
    ))
}
