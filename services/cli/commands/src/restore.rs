//! `chatterbox restore`: brings a cluster back from a backup, an archive or a surviving replica.
//!
//! `sources` finds what is left, and `prepared` turns the newest of it into a verified state. `new_cluster` creates the
//! replicas' data from that, and `in_place` puts it in the place of a server's cluster. Tests: tests/api/archive,
//! tests/servers/restore.test.mjs.

pub(crate) mod args;
mod from_archive;
mod from_replica;
mod in_place;
pub(crate) mod new_cluster;
mod prepared;
mod sources;
mod space;
mod undone;

use std::process::ExitCode;

use cluster_client::remote;
use cluster_client::terminal::Output;

use self::args::RestoreArgs;
use self::new_cluster::NewCluster;
use self::sources::Kind;
use crate::interrupt::interruptible;

pub(crate) async fn run(args: &RestoreArgs, output: &mut Output) -> anyhow::Result<ExitCode> {
    ops::process::unmap_large_blocks();
    match args.in_place()? {
        Some(data) => Box::pin(in_place::run(args, &data, output)).await?,
        None => interruptible(Box::pin(into_new_directories(args, output))).await?,
    }
    Ok(ExitCode::SUCCESS)
}

/// Stops and starts nothing, so it also serves Compose, Kubernetes and test copies.
async fn into_new_directories(args: &RestoreArgs, output: &mut Output) -> anyhow::Result<()> {
    let Some(location) = &args.source else {
        anyhow::bail!("name the backup, archive or replica to restore");
    };
    if !args.dry_run {
        NewCluster::check(&args.new)?;
    }
    let found = sources::newest_first(sources::find(location, args).await?, None);
    let is_replica = matches!(found.first().map(|one| &one.kind), Some(Kind::Replica(_)));
    if let Some(Kind::Replica(survivor)) = found.first().map(|one| &one.kind) {
        remote::use_configured_certificate()?;
        from_replica::require_no_quorum(survivor.report(), output).await?;
    }
    let mut prepared = prepared::first_usable(found, args, false, output).await?;
    output.line(&prepared.access_notice(args))?;
    if args.dry_run {
        return Ok(output.line("This was a dry run. Nothing was created.")?);
    }
    if is_replica {
        args.confirm(output).await?;
    }
    let mut new = NewCluster::new(&args.new, &prepared.old)?;
    if let Some(data) = &args.new.data {
        space::fit(&mut prepared.source, data, new.replicas())?;
    }
    // Compose and Kubernetes go on archiving by themselves. A new data directory may well be a test copy.
    let replaces = args.new.data.is_none() && !args.test_copy;
    prepared.source.changes.replaces = replaces.then(|| prepared.cluster.to_string());
    new.archive.clone_from(&prepared.archive);
    let created = prepared.create(&new, args, output)?;
    Ok(output.line(&new.how_to_start(&created))?)
}
