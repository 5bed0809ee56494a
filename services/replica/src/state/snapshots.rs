//! Snapshots for other replicas. They are made on demand, one at a time.
//!
//! A snapshot is kept while the log still holds the rows that follow it. All receivers share one
//! file, so an interrupted transfer can resume, also after a restart of this replica.
//! `machine::snapshot` writes the files. Tests: snapshots.rs in tests/scenarios.

pub(crate) mod fetch;

use std::fmt::Display;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use machine::FailingEvents;
use machine::snapshot::{self, Snapshot};
use paxos::ids::Slot;
use proto::v1::snapshot_piece::Kind;
use proto::v1::{SnapshotChunk, SnapshotPiece};
use tokio::sync::{Mutex, Semaphore, mpsc};
use tokio::time::Instant;
use tonic::Status;

use crate::driver::signals::Signals;
use crate::errors::RpcError;
use crate::limits::{SNAPSHOT_BYTES_PER_SECOND, SNAPSHOT_CHUNKS_READY_MAX, SNAPSHOT_TRANSFERS_MAX};
use crate::state::reads::wait_for_slot;

/// Holds the snapshots that this replica makes, and those that it receives.
const DIRECTORY: &str = "snapshot";

/// The directory of snapshots. It must be in the same file system as the state.
pub(crate) fn directory(data: &Path) -> PathBuf {
    data.join(DIRECTORY)
}

/// Makes and sends snapshots. Cheap to clone.
#[derive(Clone, Debug)]
pub(crate) struct Snapshots(Arc<Inner>);

#[derive(Debug)]
struct Inner {
    /// The file of the state.
    state: PathBuf,
    directory: PathBuf,
    /// Locked while a snapshot is made, so that further receivers wait for it.
    latest: Mutex<Latest>,
    /// One permit per transfer.
    transfers: Arc<Semaphore>,
    signals: Arc<Signals>,
}

#[derive(Debug, Default)]
struct Latest {
    snapshot: Option<Arc<Snapshot>>,
    /// Whether the directory has been searched for a snapshot from before a restart.
    searched: bool,
    /// Events that fail their checksums on a majority, and so do not prevent a snapshot.
    shared: Option<FailingEvents>,
}

type Pieces = mpsc::Sender<Result<SnapshotPiece, Status>>;

impl Snapshots {
    pub(crate) fn new(data: &Path, state: PathBuf, signals: Arc<Signals>) -> Self {
        Self(Arc::new(Inner {
            state,
            directory: directory(data),
            latest: Mutex::default(),
            transfers: Arc::new(Semaphore::new(SNAPSHOT_TRANSFERS_MAX)),
            signals,
        }))
    }

    /// Starts a transfer. The receiver already has the first `offset` bytes of the snapshot with
    /// the hash `known`.
    pub(crate) async fn serve(
        &self,
        to: impl Display + Send + 'static,
        at_least: Slot,
        known: Option<[u8; 32]>,
        offset: u64,
    ) -> Result<mpsc::Receiver<Result<SnapshotPiece, Status>>, RpcError> {
        let transfers = Arc::clone(&self.0.transfers);
        let permit = transfers
            .try_acquire_owned()
            .map_err(|_| RpcError::TooMany("snapshot transfers"))?;
        let snapshot = self.current(at_least).await?;
        let manifest = snapshot.manifest();
        let slot = manifest.applied.slot;
        if slot < at_least {
            return Err(RpcError::NotFound("recent snapshot"));
        }
        let offset = if known == Some(manifest.sha256) {
            offset
        } else {
            0
        };
        tracing::info!(%to, %slot, bytes = manifest.length, offset, "sending a snapshot");
        let (sender, receiver) = mpsc::channel(SNAPSHOT_CHUNKS_READY_MAX);
        let signals = Arc::clone(&self.0.signals);
        tokio::spawn(async move {
            let sent = send(&snapshot, offset, &sender, &signals).await;
            drop(permit);
            match sent {
                Some(bytes) => tracing::info!(%to, %slot, bytes, "snapshot sent"),
                None => tracing::info!(%to, %slot, "the receiver of a snapshot has disconnected"),
            }
        });
        Ok(receiver)
    }

    /// Returns the latest snapshot, or makes a new one if that is too old.
    async fn current(&self, at_least: Slot) -> Result<Arc<Snapshot>, RpcError> {
        let needed = at_least.max(self.0.signals.log_begins_after());
        let mut latest = self.0.latest.lock().await;
        if let Some(snapshot) = &latest.snapshot
            && snapshot.manifest().applied.slot >= needed
        {
            return Ok(Arc::clone(snapshot));
        }
        // The copy is made by a connection of its own, which sees only what is committed.
        wait_for_slot(&self.0.signals, Slot::GENESIS).await?;
        let inner = Arc::clone(&self.0);
        let (search, shared) = (!latest.searched, latest.shared);
        let task = tokio::task::spawn_blocking(move || {
            let found = match search {
                true => Snapshot::open(&inner.directory)?,
                false => None,
            };
            match found.filter(|found| found.manifest().applied.slot >= needed) {
                Some(found) => Ok(found),
                None => snapshot::make_despite(&inner.state, &inner.directory, shared),
            }
        });
        let made: Result<Snapshot, machine::Error> = task.await.map_err(|_| RpcError::Stopping)?;
        let made = made.inspect_err(|error| self.0.signals.note_state_error(error));
        let made = Arc::new(made?);
        latest.searched = true;
        latest.snapshot = Some(Arc::clone(&made));
        Ok(made)
    }

    /// Allows snapshots with exactly these failing events, which a majority has too.
    pub(crate) async fn allow(&self, shared: FailingEvents) {
        self.0.latest.lock().await.shared = Some(shared);
    }

    /// Deletes a snapshot that may be older than this slot. A running transfer still ends.
    pub(crate) async fn discard_before(&self, slot: Slot) {
        let mut latest = self.0.latest.lock().await;
        latest
            .snapshot
            .take_if(|snapshot| snapshot.manifest().applied.slot < slot);
        if latest.snapshot.is_some() {
            return;
        }
        let directory = self.0.directory.clone();
        let removed = tokio::task::spawn_blocking(move || snapshot::discard(&directory)).await;
        if let Ok(Err(error)) = removed {
            tracing::warn!(%error, "cannot delete a snapshot that contains deleted messages");
        }
    }

    /// Deletes the snapshot when the log no longer holds the rows that follow it, or when the disk
    /// is nearly full. A snapshot that is being sent stays.
    pub(crate) async fn sweep(&self) {
        let Ok(mut latest) = self.0.latest.try_lock() else {
            return;
        };
        let signals = &self.0.signals;
        let is_obsolete = |snapshot: &Arc<Snapshot>| {
            let slot = snapshot.manifest().applied.slot;
            slot < signals.log_begins_after() || signals.is_space_low()
        };
        let is_idle = self.0.transfers.available_permits() == SNAPSHOT_TRANSFERS_MAX;
        if is_idle && let Some(snapshot) = latest.snapshot.take_if(|found| is_obsolete(found)) {
            let path = snapshot.path().to_path_buf();
            let removed = tokio::task::spawn_blocking(move || std::fs::remove_file(path)).await;
            if let Ok(Err(error)) = removed {
                tracing::warn!(%error, "cannot delete an obsolete snapshot");
            }
        }
    }
}

/// Sends the rest of the snapshot at a limited rate, and returns the number of bytes. `None` means
/// that the receiver has disconnected or the file cannot be read.
async fn send(
    snapshot: &Arc<Snapshot>,
    mut offset: u64,
    sender: &Pieces,
    signals: &Signals,
) -> Option<u64> {
    let manifest = Kind::Manifest(snapshot.manifest().to_wire());
    sender.send(Ok(piece(manifest))).await.ok()?;
    let (started, first) = (Instant::now(), offset);
    loop {
        // Makes the log keep the rows that the receiver will need next.
        signals.note_snapshot_sent(snapshot.manifest().applied.slot);
        let read = Arc::clone(snapshot);
        let chunk = tokio::task::spawn_blocking(move || {
            read.chunk(offset, machine::limits::CHUNK_BYTES_MAX)
        });
        let chunk = match chunk.await {
            Ok(Ok(Some(chunk))) => chunk,
            Ok(Ok(None)) => return Some(offset - first),
            Ok(Err(error)) => {
                let error = RpcError::State(error);
                sender.send(Err(error.into())).await.ok()?;
                return None;
            }
            Err(_) => return None,
        };
        offset += chunk.bytes.len() as u64;
        let chunk = Kind::Chunk(SnapshotChunk {
            offset: chunk.offset,
            data: chunk.bytes,
            crc: chunk.crc,
        });
        sender.send(Ok(piece(chunk))).await.ok()?;
        let sent = (offset - first) as f64;
        let due = Duration::from_secs_f64(sent / SNAPSHOT_BYTES_PER_SECOND as f64);
        tokio::time::sleep_until(started + due).await;
    }
}

const fn piece(kind: Kind) -> SnapshotPiece {
    SnapshotPiece { kind: Some(kind) }
}
