//! Finds the states that can be restored, without a key and without reading them.

use std::cmp::Reverse;
use std::fmt;
use std::path::{Path, PathBuf};

use anyhow::ensure;
use archive::{Backup, StoredBackup, Survivor};
use archiver::layout::store::Store;
use archiver::layout::timeline::Timeline;
use bucket::Bucket;
use cluster_client::terminal::Output;
use uuid::Uuid;

use super::args::{RecoveryArgs, RestoreArgs};
use crate::archiving::recovery::catalog::Catalog;
use crate::backup::copies::newest_complete;

pub(super) enum Kind {
    Replica(Box<Survivor>),
    Backup {
        is_encrypted: bool,
    },
    /// A backup in a bucket.
    Copy {
        is_encrypted: bool,
    },
    Archive(Catalog),
}

pub(super) struct Found {
    pub(super) kind: Kind,
    pub(super) location: PathBuf,
    pub(super) cluster: Uuid,
    /// The position and the time up to which it has the cluster's changes.
    pub(super) slot: u64,
    pub(super) time_ms: u64,
}

impl Found {
    pub(super) fn of_replica(directory: &Path) -> anyhow::Result<Self> {
        let survivor = Survivor::open(directory)?;
        let report = survivor.report();
        Ok(Self {
            location: directory.to_owned(),
            cluster: report.cluster_id,
            slot: report.taken_up_to,
            time_ms: report.last_row_ms,
            kind: Kind::Replica(Box::new(survivor)),
        })
    }

    /// A damaged description sorts last, and the restore names the damage.
    fn of_backup(location: PathBuf, json: &[u8]) -> Self {
        let (cluster, slot, time_ms, is_encrypted) =
            StoredBackup::describe(json).unwrap_or_default();
        Self {
            kind: match is_bucket(&location) {
                true => Kind::Copy { is_encrypted },
                false => Kind::Backup { is_encrypted },
            },
            location,
            cluster,
            slot,
            time_ms,
        }
    }

    pub(super) const fn needs_key(&self) -> bool {
        match self.kind {
            Kind::Replica(_) => false,
            Kind::Backup { is_encrypted } | Kind::Copy { is_encrypted } => is_encrypted,
            Kind::Archive(_) => true,
        }
    }
}

impl fmt::Display for Found {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let kind = match self.kind {
            Kind::Replica(_) => "replica",
            Kind::Backup { .. } | Kind::Copy { .. } => "backup",
            Kind::Archive(_) => "archive",
        };
        write!(formatter, "the {kind} {}", self.location.display())
    }
}

pub(super) fn is_bucket(location: &Path) -> bool {
    location.to_string_lossy().contains("://")
}

/// Everything at a location that an operator has named. Fails if there is nothing.
pub(super) async fn find(location: &Path, args: &RestoreArgs) -> anyhow::Result<Vec<Found>> {
    let mut found = search(location, args).await?;
    if args.recovery != RecoveryArgs::default() {
        found.retain(|one| matches!(one.kind, Kind::Archive(_)));
        ensure!(
            !found.is_empty(),
            "{} is not an archive: use the location that you gave to the archiver. To restore a single \
             backup, omit the options for archives, such as --to-time",
            location.display()
        );
    }
    let has = |name| location.join(name).try_exists().unwrap_or(true);
    if found.is_empty() && !is_bucket(location) && Backup::FILES.into_iter().any(has) {
        // Says what the backup lacks, or that this user may not read it.
        StoredBackup::open(location)?;
    }
    ensure!(
        !found.is_empty(),
        "{} contains no backup, and no archive with a base backup",
        location.display()
    );
    Ok(found)
}

pub(super) async fn search(location: &Path, args: &RestoreArgs) -> anyhow::Result<Vec<Found>> {
    let text = location.to_string_lossy();
    let store = Store::open(&text)?;
    let mut found = match &store {
        Store::Bucket(bucket) => in_bucket(bucket).await?,
        Store::Directory(_) if location.join("log.db").exists() => {
            return Ok(vec![Found::of_replica(location)?]);
        }
        Store::Directory(_) => in_directory(location),
    };
    let is_single = found.first().is_some_and(|one| one.location == location);
    if !is_single && !Timeline::all(&store).await.unwrap_or_default().is_empty() {
        let catalog = Catalog::read(&text, &args.recovery.timeline).await?;
        let newest = catalog.newest()?;
        found.push(Found {
            location: location.to_owned(),
            cluster: newest.timeline.cluster_id,
            slot: newest.newest.slot,
            time_ms: newest.newest.time_ms,
            kind: Kind::Archive(catalog),
        });
    }
    Ok(found)
}

async fn in_bucket(bucket: &Bucket) -> anyhow::Result<Vec<Found>> {
    let mut url = bucket.url().to_owned();
    if bucket.find(Backup::MANIFEST).await?.is_none() {
        match newest_complete(bucket, None).await? {
            Some(name) => url = format!("{url}/{name}"),
            None => return Ok(Vec::new()),
        }
    }
    let json = Bucket::open(&url)?.find(Backup::MANIFEST).await?;
    Ok(vec![Found::of_backup(
        url.into(),
        &json.unwrap_or_default(),
    )])
}

/// The directory itself if it is a backup, or else the backups and the stopped replicas in it.
fn in_directory(directory: &Path) -> Vec<Found> {
    let backup = |path: &Path| {
        let json = std::fs::read(path.join(Backup::MANIFEST)).ok()?;
        Some(Found::of_backup(path.to_owned(), &json))
    };
    if let Some(found) = backup(directory) {
        return vec![found];
    }
    let mut found = Vec::new();
    for entry in std::fs::read_dir(directory).into_iter().flatten().flatten() {
        let path = entry.path();
        if path.join("log.db").exists() {
            match Found::of_replica(&path) {
                Ok(replica) => found.push(replica),
                Err(error) => Output::stderr_line(&format!("warning: {error:#}")),
            }
        } else if path.extension().is_none_or(|end| end != "partial") {
            found.extend(backup(&path));
        }
    }
    found
}

/// Orders the states of the cluster `own` first, or else those of the most recent cluster.
pub(super) fn newest_first(mut found: Vec<Found>, own: Option<Uuid>) -> Vec<Found> {
    let most_recent = found.iter().max_by_key(|one| one.time_ms);
    let cluster = own.or_else(|| most_recent.map(|one| one.cluster));
    let archived = current_archive(&found).map(|(_, slot)| slot);
    found.sort_by_key(|one| {
        let (slot, rank) = match &one.kind {
            // The archive lacks only the last moments, whereas damage may have cost anything.
            Kind::Replica(survivor) if survivor.report().is_state_damaged => {
                (one.slot.min(archived.unwrap_or(u64::MAX)), 0)
            }
            Kind::Replica(_) => (one.slot, 2),
            _ => (one.slot, 1),
        };
        Reverse((
            (Some(one.cluster) == cluster).then_some((slot, rank)),
            one.time_ms,
        ))
    });
    found
}

/// The cluster and the last slot of an archive that was being written until recently.
pub(super) fn current_archive(found: &[Found]) -> Option<(Uuid, u64)> {
    let mut archives = found
        .iter()
        .filter(|one| matches!(one.kind, Kind::Archive(_)));
    archives
        .find(|one| is_recent(one.time_ms))
        .map(|one| (one.cluster, one.slot))
}

/// An archive that ends earlier may have stopped before its cluster did, and so lack revocations.
pub(super) fn is_recent(end_ms: u64) -> bool {
    ops::clock::now_ms().saturating_sub(end_ms) < 3600 * 1000
}
