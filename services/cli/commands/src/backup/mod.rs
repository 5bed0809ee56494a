//! `chatterbox backup`: copies the state of a running cluster from one replica. The backup is
//! verified and durable when the command ends.

pub(crate) mod args;
pub(crate) mod check;
mod content;
mod copies;
mod destination;
mod fetch;
pub(crate) mod keygen;
pub(crate) mod readable;
mod retention;
mod rotation;
mod series;
mod shared;
mod size;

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
use cluster_client::backup::record;
use cluster_client::backup::work::WorkDirectory;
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
        Some(BackupCommand::Fetch { url, target }) => {
            fetch::run(url, target, output).await?;
            return Ok(ExitCode::SUCCESS);
        }
        Some(BackupCommand::Keygen(args)) => {
            keygen::run(args, output).await?;
            return Ok(ExitCode::SUCCESS);
        }
        None => {}
    }
    // An encrypted backup has a plain copy of the state in its work directory.
    interruptible(Box::pin(make(&args, output))).await
}

async fn make(args: &BackupArgs, output: &mut Output) -> anyhow::Result<ExitCode> {
    // A wrong setting is reported before the work.
    let recipients = args.recipients.load()?;
    let copy_to = args.copy_to.as_deref().filter(|url| !url.is_empty());
    let bucket = copy_to.map(Bucket::open).transpose()?;
    bucket.iter().try_for_each(Bucket::require_listable)?;
    let target = match (&args.target, &args.into) {
        (Some(target), _) => target.clone(),
        (None, Some(directory)) => series::next(directory, SystemTime::now()),
        (None, None) => bail!("specify the directory to create, or use --into"),
    };
    ensure!(
        bucket.is_none() || !target.ends_with(shared::FOLDER),
        "the name {} is reserved in a bucket: choose another name for the backup",
        shared::FOLDER
    );
    PartialBackup::require_free(&target)?;
    let previous = args.into.as_deref().and_then(series::newest);
    let previous = previous.as_deref();
    let work = match recipients {
        Some(_) => Some(
            WorkDirectory::create(args.work.as_deref())?
                .outside(args.into.as_ref().unwrap_or(&target))?,
        ),
        None => {
            warn_of_plain_text(previous, bucket.as_ref());
            None
        }
    };
    let services = Services::of(&args.cluster)?;
    // SQLite needs the plain state, to verify it and to list its files.
    let plain = work
        .as_ref()
        .map_or_else(|| target.clone(), |work| work.path().join("state"));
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
            block_in_place(|| Destination::encrypted(&partial, previous, &target, &manifest, keys))?
        }
        None => Destination::plain(&partial, previous),
    });
    content::fetch(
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
        Some(bucket) => Box::pin(copies::store(bucket, &backup, args.keep, output)).await,
        None => Ok(()),
    };
    if let (Err(_), Err(error)) = (&copied, &pruned) {
        Output::stderr_line(&format!("error: {error:#}"));
    }
    copied.and(pruned)?;
    record::backup(&args.cluster, length).await;
    Ok(ExitCode::SUCCESS)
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

fn warn_of_plain_text(previous: Option<&Path>, bucket: Option<&Bucket>) {
    let reason = match (bucket, previous.map(StoredBackup::open)) {
        (Some(bucket), _) => format!(
            "so anyone who can read {} can read all messages and the passwords in the settings",
            bucket.url()
        ),
        (None, Some(Ok(StoredBackup::Encrypted(_)))) => "unlike the previous one".to_owned(),
        (None, _) => return,
    };
    Output::stderr_line(&format!(
        "warning: this backup is not encrypted, {reason}. Add --recipient with a public key from \
         `chatterbox backup keygen`."
    ));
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
