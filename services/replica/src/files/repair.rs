//! Makes the stored files those of the state: fetches missing chunks from other replicas, and removes
//! deleted files.
//!
//! In: the changes that the apply thread reports, and once a day a comparison of the whole state with
//! the storage, which also verifies every chunk on a disk. Tests: files.rs in tests/scenarios.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::Ordering;

use machine::{Chunk, ChunkHash, FileChange, FileId};
use paxos::ids::{NodeId, Slot};
use proto::v1::GetChunkRequest;
use proto::v1::files_client::FilesClient;
use tokio::time::{Instant, sleep, timeout};
use tonic::Code;
use tonic::transport::Channel;

use crate::errors::status_text;
use crate::files::storage::{ChunkKey, Storage};
use crate::lifecycle::stage::Member;
use crate::limits::{
    FILE_CHANGES_MAX, FILE_CHECK_INTERVAL, FILE_CHECK_PAUSE, FILE_CHUNK_TIMEOUT, FILE_CHUNKS_PAGE,
    FILE_REPAIR_INTERVAL, FILE_RETRY_DELAY, PEER_CONNECT_TIMEOUT,
};
use crate::log_throttle::LogThrottle;
use crate::peers::endpoint;

/// Runs until it is dropped.
pub(crate) async fn run(member: &Member) {
    let mut repair = Repair {
        member,
        wanted: BTreeSet::new(),
        unavailable: BTreeSet::new(),
        has_missed_changes: false,
        peers: BTreeMap::new(),
        log_throttle: LogThrottle::default(),
    };
    let mut next_check = Instant::now();
    let mut next_retry = Instant::now();
    let mut verify = false;
    loop {
        if repair.has_missed_changes || Instant::now() >= next_check {
            let is_urgent = std::mem::take(&mut repair.has_missed_changes);
            repair.compare(verify && !is_urgent).await;
            // The first comparison only checks names, so that a start costs little.
            verify = true;
            next_check = Instant::now() + FILE_CHECK_INTERVAL;
        }
        repair.follow_changes().await;
        if Instant::now() >= next_retry {
            repair.wanted.append(&mut repair.unavailable);
            next_retry = Instant::now() + FILE_RETRY_DELAY;
        }
        // Gateways send a chunk to all voters, and the log may name it before it has arrived here.
        sleep(FILE_REPAIR_INTERVAL).await;
    }
}

struct Repair<'a> {
    member: &'a Member,
    /// Chunks that the state has and the storage lacks.
    wanted: BTreeSet<ChunkKey>,
    /// Those that no reachable replica has. They do not delay a standby: all others lack them, too.
    unavailable: BTreeSet<ChunkKey>,
    /// More changes were made than could wait, so only a comparison finds them.
    has_missed_changes: bool,
    /// Connections for files only. Those of the protocol must not wait behind a film.
    peers: BTreeMap<NodeId, FilesClient<Channel>>,
    log_throttle: LogThrottle,
}

impl Repair<'_> {
    async fn follow_changes(&mut self) {
        let changes = self.member.files.take_changes();
        self.has_missed_changes |= changes.overflow;
        for change in changes.list {
            match change {
                FileChange::Added(file, hash) => {
                    if !self.storage().has(file, hash).await.unwrap_or_default() {
                        self.wanted.insert((file, hash));
                    }
                }
                FileChange::Deleted(file) => self.delete(file).await,
            }
        }
        self.fetch_wanted().await;
    }

    async fn delete(&mut self, file: FileId) {
        self.wanted.retain(|(wanted, _)| *wanted != file);
        self.unavailable.retain(|(wanted, _)| *wanted != file);
        if let Err(error) = self.storage().delete(file).await {
            // The next comparison deletes it.
            tracing::warn!(file = file.0, %error, "cannot delete the content of a file");
        }
    }

    /// Compares the whole state with the storage. `verify`: reads every chunk on the disk, and deletes
    /// damaged ones.
    async fn compare(&mut self, verify: bool) {
        for file in self.storage().files().await.unwrap_or_default() {
            // A state that is older than the file cannot know it.
            let slot = file.created_at();
            if self.member.signals.applied() < slot {
                continue;
            }
            let reads = &self.member.reads;
            let known = reads.read_without_deadline(slot.0, move |reader| reader.has_file(file));
            if known.await.is_ok_and(|known| !known.value) {
                self.delete(file).await;
            }
        }
        let in_bucket = match self.storage().in_bucket().await {
            Ok(found) => found,
            Err(error) => {
                tracing::warn!(%error, "cannot list the files in the bucket");
                return;
            }
        };
        let applied = self.member.signals.applied();
        let mut after: Option<Chunk> = None;
        loop {
            let read = move |reader: &mut machine::Reader| reader.chunks(after, FILE_CHUNKS_PAGE);
            let reads = &self.member.reads;
            let Ok(page) = reads.read_without_deadline(Slot::GENESIS.0, read).await else {
                // The process ends, or another state replaces this one.
                return;
            };
            let Some(last) = page.value.last().copied() else {
                break;
            };
            after = Some(last);
            for Chunk { file, hash, .. } in page.value {
                let is_here = match &in_bucket {
                    Some(chunks) => chunks.contains(&(file, hash)),
                    None => self.is_on_disk(file, hash, verify).await,
                };
                if !is_here {
                    self.wanted.insert((file, hash));
                }
            }
            // To verify 100,000 chunks takes more than an hour. Repairs and deletions must not wait so long.
            if verify || self.wanted.len() > FILE_CHANGES_MAX {
                self.follow_changes().await;
            }
        }
        if in_bucket.is_some() {
            self.fetch_wanted().await;
            if self.unavailable.is_empty()
                && let Err(error) = self.storage().empty_disk(applied).await
            {
                tracing::warn!(%error, "cannot delete files that are in the bucket now");
            }
        }
    }

    async fn is_on_disk(&self, file: FileId, hash: ChunkHash, verify: bool) -> bool {
        if !verify {
            return self.storage().has(file, hash).await.unwrap_or_default();
        }
        sleep(FILE_CHECK_PAUSE).await;
        let found = self.storage().get(file, hash).await;
        found.is_ok_and(|data| data.is_some())
    }

    fn storage(&self) -> &Storage {
        &self.member.files.storage
    }

    async fn fetch_wanted(&mut self) {
        while let Some((file, hash)) = self.wanted.pop_first() {
            let missing = self.wanted.len() as u64 + 1;
            self.member.files.missing.store(missing, Ordering::Relaxed);
            let storage = self.storage();
            let is_here = storage.has(file, hash).await.unwrap_or_default()
                || storage.move_to_bucket(file, hash).await.unwrap_or_default();
            if is_here || self.fetch(file, hash).await {
                self.unavailable.remove(&(file, hash));
            } else {
                self.unavailable.insert((file, hash));
            }
        }
        let files = &self.member.files;
        files.missing.store(0, Ordering::Relaxed);
        let unavailable = self.unavailable.len() as u64;
        files.unavailable.store(unavailable, Ordering::Relaxed);
    }

    /// Asks the other replicas in turn, voters first.
    async fn fetch(&mut self, file: FileId, hash: ChunkHash) -> bool {
        let voters = self.member.driver.status().configuration.voters;
        let mut nodes: Vec<NodeId> = self
            .member
            .directory
            .all()
            .into_iter()
            .map(|known| known.0)
            .collect();
        nodes.retain(|node| *node != self.member.cluster.node);
        nodes.sort_by_key(|node| !voters.contains(node));
        let mut failure = "no replica has it".to_owned();
        for node in nodes {
            match self.fetch_from(node, file, hash).await {
                Ok(true) => return true,
                Ok(false) => {}
                Err(error) => failure = error,
            }
        }
        let reads = &self.member.reads;
        let known = reads.read_without_deadline(0, move |reader| reader.has_file(file));
        let was_deleted = known.await.is_ok_and(|known| !known.value);
        if !was_deleted && self.log_throttle.should_log() {
            tracing::warn!(file = file.0, failure, "a part of a file is missing here");
        }
        was_deleted
    }

    /// `Ok(false)`: the node does not have the chunk.
    async fn fetch_from(
        &mut self,
        node: NodeId,
        file: FileId,
        hash: ChunkHash,
    ) -> Result<bool, String> {
        let mut client = match self.peers.get(&node) {
            Some(client) => client.clone(),
            None => self.connect(node).await?,
        };
        let request = GetChunkRequest {
            file: file.0,
            sha256: hash.to_vec(),
        };
        let answer = match timeout(FILE_CHUNK_TIMEOUT, client.get_chunk(request)).await {
            Ok(Ok(answer)) => answer.into_inner(),
            Ok(Err(status)) if status.code() == Code::NotFound => return Ok(false),
            Ok(Err(status)) => {
                self.peers.remove(&node);
                return Err(status_text(&status));
            }
            Err(_) => {
                self.peers.remove(&node);
                return Err(format!("{node} does not answer"));
            }
        };
        let content = self.storage().verify(hash, answer.data).await;
        let content = content.map_err(|error| error.to_string())?;
        let stored = self.storage().put(file, content).await;
        stored.map(|()| true).map_err(|error| error.to_string())
    }

    async fn connect(&mut self, node: NodeId) -> Result<FilesClient<Channel>, String> {
        if self.member.local_node.faults.is_isolated() {
            return Err("this replica is isolated by an injected fault".to_owned());
        }
        let address = self.member.directory.address_of(node);
        let address = address.ok_or_else(|| format!("{node} has no address"))?;
        let endpoint = endpoint(&address).map_err(|error| error.to_string())?;
        let connecting = self
            .member
            .local_node
            .tls
            .connect(&endpoint, &[tls::Role::Replica]);
        let channel = timeout(PEER_CONNECT_TIMEOUT, connecting).await;
        let channel = channel.map_err(|_| format!("{node} does not answer"))?;
        let client = FilesClient::new(channel.map_err(|error| error.to_string())?);
        self.peers.insert(node, client.clone());
        Ok(client)
    }
}
