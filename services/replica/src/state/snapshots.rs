//! Makes snapshots of the state on demand, one at a time, and sends them to other replicas and backups.
//!
//! A snapshot is kept while the log still holds the rows that follow it. All receivers share one file, so an
//! interrupted transfer can resume, even after a restart of this replica. Making a snapshot has no time
//! limit, and continues if its caller leaves. `machine::snapshot` writes the files. Tests: snapshots.rs in
//! tests/scenarios.

pub(crate) mod fetch;

use std::fmt::Display;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use machine::FailingEvents;
use machine::snapshot::{self, Snapshot};
use paxos::ids::Slot;
use proto::v1::snapshot_piece::Kind;
use proto::v1::{SnapshotChunk, SnapshotPiece, SnapshotProgress, SnapshotRequest};
use tokio::sync::{Mutex, Semaphore, mpsc};
use tokio::task::spawn_blocking;
use tokio::time::Instant;
use tonic::Status;

use crate::driver::signals::Signals;
use crate::errors::RpcError;
use crate::failpoints;
use crate::limits::{
    SNAPSHOT_BYTES_PER_SECOND, SNAPSHOT_CHUNKS_READY_MAX, SNAPSHOT_PROGRESS_INTERVAL,
    SNAPSHOT_ROWS_KEPT_FOR, SNAPSHOT_ROWS_KEPT_FOR_PEER, SNAPSHOT_TRANSFERS_MAX,
};
use crate::state::reads::wait_for_slot;

/// The subdirectory for the snapshots that this replica makes or receives.
const DIRECTORY: &str = "snapshot";

/// The directory of snapshots. It must be in the same file system as the state.
pub(crate) fn directory(data: &Path) -> PathBuf {
    data.join(DIRECTORY)
}

/// The file of the latest snapshot, which may not exist.
pub(crate) fn stored_file(data: &Path) -> PathBuf {
    directory(data).join(snapshot::NAME)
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
    latest: Arc<Mutex<Latest>>,
    /// Whether the snapshot in progress has been copied and is now being verified.
    is_checking: AtomicBool,
    /// One permit per transfer.
    transfers: Arc<Semaphore>,
    signals: Arc<Signals>,
}

#[derive(Debug, Default)]
struct Latest {
    snapshot: Option<Arc<Snapshot>>,
    /// How long it took to make or find the snapshot.
    took: Duration,
    /// Whether the directory has been searched for a snapshot from before a restart.
    searched: bool,
    /// Events that fail their checksums on a majority too, and therefore do not prevent a snapshot.
    shared: Option<FailingEvents>,
}

type Pieces = mpsc::Sender<Result<SnapshotPiece, Status>>;

impl Snapshots {
    pub(crate) fn new(data: &Path, state: PathBuf, signals: Arc<Signals>) -> Self {
        Self(Arc::new(Inner {
            state,
            directory: directory(data),
            latest: Arc::default(),
            is_checking: AtomicBool::new(false),
            transfers: Arc::new(Semaphore::new(SNAPSHOT_TRANSFERS_MAX)),
            signals,
        }))
    }

    /// Starts a transfer.
    pub(crate) fn serve(
        &self,
        to: impl Display + Send + Sync + 'static,
        request: SnapshotRequest,
    ) -> Result<mpsc::Receiver<Result<SnapshotPiece, Status>>, RpcError> {
        let transfers = Arc::clone(&self.0.transfers);
        let permit = transfers
            .try_acquire_owned()
            .map_err(|_| RpcError::TooMany("snapshot transfers"))?;
        let at_least = Slot(request.at_least);
        let (sender, receiver) = mpsc::channel(SNAPSHOT_CHUNKS_READY_MAX);
        let this = self.clone();
        tokio::spawn(async move {
            let _permit = permit;
            let ready = tokio::select! {
                ready = this.current(at_least) => ready,
                () = this.report_progress(&sender) => return,
            };
            let (snapshot, took) = match ready {
                Ok(ready) => ready,
                Err(error) => return sender.send(Err(error.into())).await.unwrap_or_default(),
            };
            let manifest = snapshot.manifest();
            let is_known = request.sha256 == manifest.sha256;
            let (slot, offset) = (
                manifest.applied.slot,
                if is_known { request.offset } else { 0 },
            );
            tracing::info!(%to, %slot, bytes = manifest.length, offset, "sending a snapshot");
            let kept_for = match request.hello {
                Some(_) => SNAPSHOT_ROWS_KEPT_FOR_PEER,
                None => SNAPSHOT_ROWS_KEPT_FOR,
            };
            match send(&snapshot, kept_for + took, offset, &sender, &this.0.signals).await {
                Some(bytes) => tracing::info!(%to, %slot, bytes, "snapshot sent"),
                None => tracing::info!(%to, %slot, "the receiver of a snapshot has disconnected"),
            }
        });
        Ok(receiver)
    }

    /// Sends progress reports until the receiver disconnects. Stays silent while the disk is stalled, so that
    /// the receiver turns to another replica.
    async fn report_progress(&self, sender: &Pieces) {
        while tokio::time::timeout(SNAPSHOT_PROGRESS_INTERVAL, sender.closed())
            .await
            .is_err()
        {
            if self.0.signals.vitals.is_disk_stalled() {
                continue;
            }
            let inner = Arc::clone(&self.0);
            let sizes =
                spawn_blocking(move || snapshot::copied_bytes(&inner.state, &inner.directory));
            let (copied_bytes, state_bytes) = sizes.await.unwrap_or_default();
            let progress = SnapshotProgress {
                copied_bytes,
                state_bytes,
                is_checking: self.0.is_checking.load(Ordering::Relaxed),
            };
            // If the channel is full, the receiver has enough reports.
            let _ = sender.try_send(Ok(piece(Kind::Progress(progress))));
        }
    }

    /// Returns the latest snapshot and how long it took to make. Makes a new one first if the
    /// latest is too old.
    async fn current(&self, at_least: Slot) -> Result<(Arc<Snapshot>, Duration), RpcError> {
        let mut latest = Arc::clone(&self.0.latest).lock_owned().await;
        let needed = at_least.max(self.0.signals.log_begins_after());
        if let Some(snapshot) = &latest.snapshot
            && snapshot.manifest().applied.slot >= needed
        {
            return Ok((Arc::clone(snapshot), latest.took));
        }
        if let Some(found) = self.0.signals.damage.found() {
            return Err(machine::Error::damaged(&self.0.state, found).into());
        }
        // Wait for a commit: the copy uses a separate connection, which sees only what is
        // committed.
        wait_for_slot(&self.0.signals, Slot::GENESIS).await?;
        let inner = Arc::clone(&self.0);
        // The thread keeps the lock and stores its result, even if this future is dropped.
        let task = spawn_blocking(move || {
            let made = inner.replace(&mut latest, needed);
            made.map(|made| (made, latest.took))
        });
        let (made, took) = task.await.map_err(|_| RpcError::Stopping)??;
        if made.manifest().applied.slot < at_least {
            return Err(RpcError::NotFound("recent snapshot"));
        }
        Ok((made, took))
    }

    /// Allows snapshots although exactly these events fail their checksums, because they fail on a
    /// majority too.
    pub(crate) async fn allow(&self, shared: FailingEvents) {
        self.0.latest.lock().await.shared = Some(shared);
    }

    /// Deletes the stored snapshot unless it is known to include `slot`. A running transfer can
    /// still complete.
    pub(crate) async fn discard_before(&self, slot: Slot) {
        let mut latest = self.0.latest.lock().await;
        latest
            .snapshot
            .take_if(|snapshot| snapshot.manifest().applied.slot < slot);
        if latest.snapshot.is_some() {
            return;
        }
        let directory = self.0.directory.clone();
        let removed = spawn_blocking(move || snapshot::discard(&directory)).await;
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
            let removed = spawn_blocking(move || std::fs::remove_file(path)).await;
            if let Ok(Err(error)) = removed {
                tracing::warn!(%error, "cannot delete an obsolete snapshot");
            }
        }
    }
}

impl Inner {
    /// Finds a snapshot from before a restart, or makes one. Blocks.
    fn replace(&self, latest: &mut Latest, needed: Slot) -> Result<Arc<Snapshot>, machine::Error> {
        let (began, first) = (Instant::now(), self.signals.committed());
        self.signals.keep_rows_after(first, None);
        self.is_checking.store(false, Ordering::Relaxed);
        let found = match latest.searched {
            true => Ok(None),
            false => Snapshot::open(&self.directory),
        };
        let note_copied = || {
            self.is_checking.store(true, Ordering::Relaxed);
            failpoints::pass(failpoints::AFTER_SNAPSHOT_COPIED);
        };
        let made = found.and_then(|found| {
            match found.filter(|found| found.manifest().applied.slot >= needed) {
                Some(found) => Ok(found),
                None => {
                    snapshot::make_despite(&self.state, &self.directory, latest.shared, note_copied)
                }
            }
        });
        self.signals
            .keep_rows_after(first, Some(SNAPSHOT_ROWS_KEPT_FOR));
        let made = Arc::new(made.inspect_err(|error| self.signals.damage.note(error))?);
        (latest.searched, latest.took) = (true, began.elapsed());
        latest.snapshot = Some(Arc::clone(&made));
        Ok(made)
    }
}

/// Sends the rest of the snapshot at a limited rate, and returns the number of bytes. `None` means
/// that the receiver has disconnected or the file cannot be read.
async fn send(
    snapshot: &Arc<Snapshot>,
    kept_for: Duration,
    mut offset: u64,
    sender: &Pieces,
    signals: &Signals,
) -> Option<u64> {
    let manifest = Kind::Manifest(snapshot.manifest().to_wire());
    sender.send(Ok(piece(manifest))).await.ok()?;
    let (started, first) = (Instant::now(), offset);
    loop {
        // Makes the log keep the rows that the receiver will need next.
        let kept_for = kept_for + started.elapsed();
        signals.keep_rows_after(snapshot.manifest().applied.slot, Some(kept_for));
        let read = Arc::clone(snapshot);
        let chunk = spawn_blocking(move || read.chunk(offset, machine::limits::CHUNK_BYTES_MAX));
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
