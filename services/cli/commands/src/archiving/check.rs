//! `chatterbox archive check`: verifies every object, and with a key also tests a restore.

use std::path::{Path, PathBuf};

use anyhow::{bail, ensure};
use archive::encryption::Identities;
use archiver::layout::names::{ChunkKind, ChunkName};
use archiver::layout::objects::BadObject;
use archiver::layout::timeline::Timeline;
use clap::Args;
use cluster_client::args::ClusterArgs;
use cluster_client::backup::history::{self, Ancestry};
use cluster_client::backup::keys::IdentityArgs;
use cluster_client::backup::record;
use cluster_client::backup::work::WorkDirectory;
use cluster_client::status::{Services, collect};
use cluster_client::terminal::Output;
use cluster_client::{leader, remote};
use futures_util::{StreamExt as _, stream};
use proto::v1::ArchivePosition;

use super::list::print_spans;
use super::prefetch::{PREFETCH, Prefetcher};
use super::recovery::Recovered;
use super::recovery::catalog::{Catalog, History, TimelineArgs};
use super::recovery::inputs::Recovery;
use super::recovery::replay::breaks_chain;
use super::recovery::target::Target;
use crate::backup;
use crate::interrupt::interruptible;

#[derive(Debug, Args)]
pub(crate) struct CheckArgs {
    /// Archive directory, or s3://BUCKET/FOLDER.
    #[arg(value_name = "ARCHIVE")]
    archive: String,
    #[command(flatten)]
    timeline: TimelineArgs,
    #[command(flatten)]
    identity: IdentityArgs,
    /// Directory for temporary data, including the test restore [default: TMPDIR, or /var/tmp].
    #[arg(long, value_name = "DIR")]
    work: Option<PathBuf>,
    #[command(flatten)]
    cluster: ClusterArgs,
}

pub(super) async fn run(args: &CheckArgs, output: &mut Output) -> anyhow::Result<()> {
    ops::process::unmap_large_blocks();
    let work = WorkDirectory::create(args.work.as_deref())?.outside(&args.archive)?;
    let stop = ops::shutdown::on_signals()?;
    let catalog = interruptible(Catalog::read(&args.archive, &args.timeline)).await?;
    let verified = interruptible(Box::pin(verify(args, &catalog, work.path(), output))).await?;
    if let Some(Recovered { backup, .. }) = &verified {
        backup::check::start_restored(backup, work.path(), &stop).await?;
    }
    // This comes last, because it makes the process use the cluster's TLS certificate for all connections,
    // and the test cluster has no TLS.
    Box::pin(require_same_history(&args.cluster, catalog.newest()?)).await?;
    let Some(Recovered { backup, point, .. }) = verified else {
        return Ok(output.line("To test a restore as well, add --identity.")?);
    };
    let cluster_id = backup.manifest().cluster_id.to_string();
    output.line(&format!(
        "Restored and started cluster {cluster_id} at {point}."
    ))?;
    record::restore_test(&args.cluster, &cluster_id).await;
    Ok(())
}

/// With a key, returns the latest state of the most recently active timeline.
async fn verify(
    args: &CheckArgs,
    catalog: &Catalog,
    work: &Path,
    output: &mut Output,
) -> anyhow::Result<Option<Recovered>> {
    let identities = args.identity.load()?;
    let newest = catalog.newest()?;
    let mut recovered = None;
    if let Some(identities) = &identities {
        let recovery = Recovery {
            history: newest,
            identities,
            work,
        };
        recovered = Some(recovery.run(Target::Latest, false, output).await?);
    }
    let mut tally = Tally::default();
    for history in &catalog.histories {
        tally.problems += u64::from(!print_spans(history, output).await?);
        let key = identities
            .as_ref()
            .filter(|_| history.timeline.keys == newest.timeline.keys);
        tally.check_bases(history, work).await?;
        tally.check_log(&history.timeline, key).await?;
        tally.check_files(&history.timeline).await?;
    }
    ensure!(
        tally.problems == 0,
        "problems found: {}. Use `chatterbox restore --dry-run` to see what can still be restored",
        tally.problems
    );
    output.line(&match tally.intact {
        1 => "The object matches its checksum.".to_owned(),
        count => format!("All {count} objects match their checksums."),
    })?;
    Ok(recovered)
}

/// An abandoned history restores well, but says nothing about the messages of the running cluster.
async fn require_same_history(cluster: &ClusterArgs, newest: &History) -> anyhow::Result<()> {
    let end = ArchivePosition {
        slot: newest.newest.slot,
        time_ms: newest.newest.time_ms,
    };
    let compared = async {
        remote::use_configured_certificate()?;
        let services = Services::of(cluster)?;
        if services.is_guess() {
            return Ok(Ancestry::Unknown);
        }
        let view = collect(&services).await;
        if view.cluster_id != newest.timeline.cluster_id.to_string() {
            return Ok(Ancestry::Unknown);
        }
        history::compare(leader::connect_in(&view).await?, end).await
    };
    match compared.await {
        Ok(Ancestry::Other) => bail!(
            "timeline {} is from another history: the running cluster does not have its last entry, {}. \
             The cluster's disks were probably rolled back. Start the archiver, and wait for the base \
             backup of its new timeline",
            newest.timeline,
            newest.newest
        ),
        Ok(Ancestry::Same | Ancestry::Unknown) => {}
        Err(error) => Output::stderr_line(&format!(
            "warning: cannot compare the archive with the running cluster: {error:#}"
        )),
    }
    Ok(())
}

/// Whether a file lacks a chunk, and has not been deleted since. `names`: all objects of the file.
fn is_lost(names: &[ChunkName]) -> bool {
    let is_settled = |lost: &ChunkName| {
        names.iter().any(|other| match other.kind {
            ChunkKind::Data => other.start == lost.start,
            ChunkKind::Deleted | ChunkKind::Unused => other.slot >= lost.slot,
            ChunkKind::Lost => false,
        })
    };
    let mut lost = names.iter().filter(|name| name.kind == ChunkKind::Lost);
    !lost.all(is_settled)
}

#[derive(Default)]
struct Tally {
    intact: u64,
    problems: u64,
}

impl Tally {
    fn report(&mut self, problem: &str) {
        self.problems += 1;
        Output::stderr_line(&format!("problem: {problem}"));
    }

    fn count<T>(&mut self, read: anyhow::Result<T>) -> anyhow::Result<Option<T>> {
        match read {
            Ok(content) => {
                self.intact += 1;
                Ok(Some(content))
            }
            Err(error) => {
                let bad: BadObject = error.downcast()?;
                // The archiver may have pruned the object since it was listed.
                if !bad.is_missing() {
                    self.report(&bad.to_string());
                }
                Ok(None)
            }
        }
    }

    async fn check_bases(&mut self, history: &History, work: &Path) -> anyhow::Result<()> {
        for name in &history.bases {
            let read = history.timeline.fetch_base(name, work).await;
            if read.is_ok() || history.timeline.bases().await?.contains(name) {
                self.count(read)?;
            }
        }
        Ok(())
    }

    async fn check_log(
        &mut self,
        timeline: &Timeline,
        key: Option<&Identities>,
    ) -> anyhow::Result<()> {
        let mut segments = Prefetcher::after(timeline, 0).await?;
        let mut previous = None;
        while let Some((name, fetched)) = segments.next().await? {
            let read = fetched.and_then(|bytes| match key {
                Some(key) => timeline.open_segment(&name, &bytes, key),
                None => Ok(Vec::new()),
            });
            for entry in self.count(read)?.unwrap_or_default() {
                let slot = entry.slot.0;
                match previous {
                    Some((before, _)) if slot <= before => {}
                    Some((before, chain)) if slot - 1 == before && !entry.follows(chain) => {
                        self.report(&breaks_chain(&timeline.path(&name), slot));
                        break;
                    }
                    _ => previous = Some((slot, entry.chain)),
                }
            }
        }
        Ok(())
    }

    async fn check_files(&mut self, timeline: &Timeline) -> anyhow::Result<()> {
        for group in timeline.file_groups().await? {
            let names = timeline.chunks(group).await?;
            for file in names.chunk_by(|one, next| one.file == next.file) {
                if is_lost(file) {
                    self.report(&format!(
                        "the cluster lost file {} before it could be archived",
                        file[0].file
                    ));
                }
            }
            let mut reads = stream::iter(names)
                .map(|name| async move { timeline.fetch(&name).await })
                .buffered(PREFETCH);
            while let Some(read) = reads.next().await {
                self.count(read)?;
            }
        }
        Ok(())
    }
}
