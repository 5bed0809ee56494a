//! `chatterbox backup`: copies the state of a running cluster from one replica. The backup is
//! verified and durable when the command ends.

pub(crate) mod args;
pub(crate) mod check;
mod content;
pub(crate) mod copies;
mod daily;
mod destination;
pub(crate) mod fetch;
pub(crate) mod keygen;
mod off_site;
pub(crate) mod readable;
mod retention;
mod rotation;
mod series;
mod shared;
pub(crate) mod size;

use std::cmp::Reverse;
use std::path::Path;
use std::process::ExitCode;
use std::sync::Arc;
use std::time::{Duration, Instant, SystemTime};

use anyhow::{Context, bail, ensure};
use archive::{Manifest, PartialBackup, StoredBackup};
use bucket::Bucket;
use cluster_client::audit;
use cluster_client::backup::download::Download;
use cluster_client::backup::work::WorkDirectory;
use cluster_client::backup::{disk, record};
use cluster_client::local::state::State;
use cluster_client::status::view::{Replica, View};
use cluster_client::status::{Services, collect};
use cluster_client::terminal::{Output, ProgressLine, bytes};
use ops::clock::now_ms;
use proto::v1::record_transfer::Kind;
use tokio::task::block_in_place;

use self::args::{BackupArgs, BackupCommand};
use self::destination::Destination;
use crate::interrupt::interruptible;

/// How often a backup asks for the state, if replicas fail while they make or send their copy.
const COPY_ATTEMPTS: u32 = 3;
/// Between two attempts to find the leader.
const LEADER_POLL_INTERVAL: Duration = Duration::from_millis(500);

pub(crate) async fn run(args: BackupArgs, output: &mut Output) -> anyhow::Result<ExitCode> {
    match &args.command {
        Some(BackupCommand::Check(args)) => return check::run(args, output).await,
        Some(BackupCommand::Fetch { url, target }) => fetch::run(url, target, output).await?,
        Some(BackupCommand::Keygen(args)) => keygen::run(args, output).await?,
        Some(BackupCommand::To(args)) => Box::pin(off_site::run(args, output)).await?,
        // An encrypted backup has a plain copy of the state in its work directory.
        None if args.is_own() || args.daily => {
            interruptible(Box::pin(daily::run(args, output))).await?
        }
        None => interruptible(Box::pin(make_within_reserve(&args, output))).await?,
    }
    Ok(ExitCode::SUCCESS)
}

/// Stops the backup before it fills a disk that the chat uses.
async fn make_within_reserve(args: &BackupArgs, output: &mut Output) -> anyhow::Result<()> {
    let target = match (&args.target, &args.into) {
        (Some(target), _) => target.clone(),
        (None, Some(directory)) => series::next(directory, SystemTime::now()),
        (None, None) => bail!("specify the directory to create, or use --into"),
    };
    PartialBackup::require_free(&target)?;
    let absolute = std::path::absolute(&target)?;
    let existing = absolute
        .ancestors()
        .find(|path| path.exists())
        .unwrap_or(&absolute);
    let is_beside_data = State::is_saved(&args.cluster.data.data)
        && disk::shared_disk_warning(&existing.to_string_lossy(), &args.cluster.data.data)
            .is_some();
    tokio::select! {
        biased;
        Err(error) = daily::watch_reserve(existing), if is_beside_data || args.daily => {
            let mut partial = target.clone().into_os_string();
            partial.push(".partial");
            let _ = std::fs::remove_dir_all(partial);
            Err(error)
        }
        made = Box::pin(make(args, &target, output)) => made,
    }
}

async fn make(args: &BackupArgs, target: &Path, output: &mut Output) -> anyhow::Result<()> {
    // A wrong setting is reported before the work.
    let recipients = args.recipients.load()?;
    let copy_to = args.copy_to.as_deref().filter(|url| !url.is_empty());
    let bucket = copy_to.map(Bucket::open).transpose()?;
    bucket.iter().try_for_each(Bucket::require_listable)?;
    let may_copy = recipients.is_some() || args.copy_unencrypted;
    ensure!(
        bucket.is_none() || !target.ends_with(shared::FOLDER),
        "the name {} is reserved in a bucket: choose another name for the backup",
        shared::FOLDER
    );
    let previous = args.into.as_deref().and_then(series::newest);
    let previous = previous.as_deref();
    let work = match recipients {
        Some(_) => Some(
            WorkDirectory::create(args.work.as_deref())?
                .outside(args.into.as_deref().unwrap_or(target))?,
        ),
        None => {
            warn_of_plain_text(previous);
            None
        }
    };
    let services = Services::of(&args.cluster)?;
    // SQLite needs the plain state, to verify it and to list its files.
    let plain = work
        .as_ref()
        .map_or_else(|| target.to_owned(), |work| work.path().join("state"));
    let mut attempts = 1;
    let (view, manifest, draft) = loop {
        let view = await_leader(&services, Duration::from_secs(args.wait.into())).await;
        let candidates = candidates(&view, args.from.as_deref())?;
        if attempts == 1 {
            audit::record_read(&view, Kind::Backup).await;
        }
        match copy_state(&view, &candidates, &plain, output).await {
            Ok((manifest, draft)) => break (view, manifest, draft),
            // An error of this disk would occur again.
            Err(error) if attempts == COPY_ATTEMPTS || error.is::<archive::Error>() => {
                return Err(error);
            }
            Err(error) => output.line(&format!("{error:#}. Starting again."))?,
        }
        attempts += 1;
    };
    let mut partial = block_in_place(|| draft.finish_state())?;
    let destination = Arc::new(match recipients {
        Some(keys) => {
            block_in_place(|| Destination::encrypted(&partial, previous, target, &manifest, keys))?
        }
        None => Destination::plain(&partial, previous),
    });
    let losses = content::fetch(
        &mut partial,
        &view,
        &destination,
        previous,
        args.allow_missing_files,
        output,
    )
    .await?;
    let backup = block_in_place(|| destination.publish(partial))?;
    drop(work);
    let length = size::bytes_below(backup.directory()).context("cannot measure the backup")?;
    output.line(&summary(&backup, &manifest, length))?;
    // Each step runs whatever became of the other: a bucket that refuses must not fill the disk, and a
    // directory that cannot be deleted must not prevent the copy.
    let pruned = match args.keep {
        Some(keep) => series::prune(&backup, keep, output),
        None => Ok(()),
    };
    let copied = match &bucket {
        Some(bucket) if !may_copy => Err(anyhow::anyhow!(
            "the backup was not copied to {}, because it is not encrypted. Give a public key from `chatterbox backup \
             keygen` as --recipient or the setting backup_recipients, or allow it with --copy-unencrypted",
            bucket.url()
        )),
        Some(bucket) => Box::pin(copies::store(bucket, &backup, args.keep, output)).await,
        None => Ok(()),
    };
    if let (Err(_), Err(error)) = (&copied, &pruned) {
        Output::stderr_line(&format!("error: {error:#}"));
    }
    copied.and(pruned)?;
    record::backup(
        &args.cluster,
        length,
        bucket.is_some() || disk::is_off_site(target),
    )
    .await;
    losses.map_or(Ok(()), |losses| Err(anyhow::anyhow!(losses)))
}

/// Receives the state from the first candidate that delivers a copy. After a failure, nothing is left of it.
async fn copy_state(
    view: &View,
    candidates: &[&Replica],
    plain: &Path,
    output: &mut Output,
) -> anyhow::Result<(Manifest, PartialBackup)> {
    // Everything acknowledged so far was decided on a leader, and one of these replicas leads.
    let at_least = view.replicas.iter().filter_map(|replica| replica.decided);
    let at_least = at_least.max().unwrap_or(0);
    if view.leader.is_none() {
        output.line("No leader is reachable, so the backup may lack the latest messages.")?;
    }
    for bug in view.bugs() {
        output.line(&format!(
            "The replicas report a bug that may also affect the backup: {bug}"
        ))?;
    }
    let download = request_copy(candidates, at_least, output).await?;
    let manifest = Manifest::from_wire(download.header(), now_ms())?;
    let mut draft = PartialBackup::begin(plain, manifest.clone())?;
    let mut line = ProgressLine::default();
    let report =
        |done, total| line.show(|| format!("Received {} of {}", bytes(done), bytes(total)));
    if let Err(error) = download.receive(&mut draft, report).await {
        // Reports the first error, not one of the cleanup.
        let _ = draft.discard();
        return Err(error.context("the incomplete backup was deleted"));
    }
    Ok((manifest, draft))
}

fn warn_of_plain_text(previous: Option<&Path>) {
    if let Some(Ok(StoredBackup::Encrypted(_))) = previous.map(StoredBackup::open) {
        Output::stderr_line(
            "warning: this backup is not encrypted, unlike the previous one. Add --recipient with a public key from \
             `chatterbox backup keygen`.",
        );
    }
}

/// The first view with a leader, or the last one within `patience`.
async fn await_leader(services: &Services, patience: Duration) -> View {
    let began = Instant::now();
    loop {
        let view = collect(services).await;
        if view.leader.is_some() || began.elapsed() >= patience {
            return view;
        }
        tokio::time::sleep(LEADER_POLL_INTERVAL).await;
    }
}

/// The requested replica, or all active ones: followers first, to keep the load off the leader, and
/// among them the most recent one.
fn candidates<'a>(view: &'a View, from: Option<&str>) -> anyhow::Result<Vec<&'a Replica>> {
    let replicas = &view.replicas;
    if let Some(from) = from {
        let requested = format!("r{}", from.strip_prefix('r').unwrap_or(from));
        let found = replicas.iter().find(|replica| replica.name == requested);
        let found = found.filter(|replica| replica.error.is_none());
        let found = found.with_context(|| format!("{requested} is unknown or does not respond"));
        return Ok(vec![found?]);
    }
    let members = replicas.iter().filter(|replica| replica.decided.is_some());
    let mut members: Vec<&Replica> = members.collect();
    members.sort_by_key(|replica| (replica.role == "leader", Reverse(replica.applied)));
    ensure!(
        !members.is_empty(),
        "no replica is available for a backup: {}",
        view.reason()
    );
    Ok(members)
}

/// Tries the replicas in order, because one may lag or be busy with other copies.
async fn request_copy(
    replicas: &[&Replica],
    at_least: u64,
    output: &mut Output,
) -> anyhow::Result<Download> {
    let mut failed = None;
    for replica in replicas {
        let (name, address) = (&replica.name, &replica.address);
        output.line(&format!(
            "Copying the state of {name} at {address}, at least up to slot {at_least} …"
        ))?;
        let report = |progress| Output::stderr_line(&format!("{name} is {progress} …"));
        match Download::begin(address, at_least, report).await {
            Ok(found) => return Ok(found),
            Err(error) => {
                let error = error.context(format!("cannot request a copy from {name}"));
                output.line(&format!("{error:#}"))?;
                failed = Some(error);
            }
        }
    }
    Err(failed.unwrap_or_else(|| anyhow::anyhow!("no replica was available")))
}

fn summary(backup: &StoredBackup, manifest: &Manifest, length: u64) -> String {
    let state = match backup {
        StoredBackup::Plain(_) => "verified",
        StoredBackup::Encrypted(_) => "encrypted and verified",
    };
    let snapshot = &manifest.snapshot;
    format!(
        "{}: cluster {} ({}), everything up to slot {}, {}; {state}",
        backup.directory().display(),
        manifest.cluster_name,
        manifest.cluster_id,
        snapshot.applied.slot.0,
        bytes(length)
    )
}
