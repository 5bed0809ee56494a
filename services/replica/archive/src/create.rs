//! Creates the data directories of a new cluster whose replicas begin with an existing state.
//!
//! Each directory looks like that of a replica that has just installed a snapshot and received the
//! genesis (the first configuration) while the cluster is bootstrapping. So the membership service
//! treats it like any new cluster: it lets a node vote once *all* disks that the genesis lists
//! store it.
//!
//! Must hold: no disk has the genesis before all disks have the state, and `log.db` is moved into place last.
//! So an interruption at any point cannot produce a cluster without its state.
//! Tests: tests/suite/restore.rs, tests/scenarios.

use std::collections::BTreeSet;
use std::fs::{self, File, TryLockError};
use std::path::{Path, PathBuf};

use machine::snapshot;
use paxos::ids::NodeId;
use paxos::limits::VOTERS_MAX;
use prost::Message as _;
use proto::v1::{ArchiveSettings, Genesis, GenesisVoter};
use serde_json::json;
use uuid::Uuid;
use wal::{AppliedState, Wal};

use crate::durable::{self, io};
use crate::{Access, Audit, Error, content};

/// Subdirectory in which a data directory is prepared. No replica reads it.
const STAGING: &str = ".new";
const LOG: &str = "log.db";
const STATE: &str = "state.db";
/// In [`STAGING`]: the SHA-256 of the state whose chunks are being copied.
const SOURCE: &str = "source.sha256";
/// Records where the state came from: see [`Audit`].
const ORIGIN: &str = "origin.json";

/// The state that a new cluster begins with. The file is only read.
#[derive(Clone, Debug)]
pub struct Source {
    /// A copy of state.db.
    pub state: PathBuf,
    /// The directory that contains `files/`, with the content of files.
    pub files: PathBuf,
    /// Describes the copy, which is verified against it.
    pub manifest: snapshot::Manifest,
    pub changes: snapshot::Changes,
    /// The voters share each file as a hard link, because the disk has no space for their own copies.
    pub shares_files: bool,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PlannedVoter {
    /// Its data directory, which must be missing or empty.
    pub directory: PathBuf,
    /// The address at which the other replicas reach it, as `host:port`.
    pub address: String,
}

#[derive(Clone, Debug)]
pub struct Plan {
    /// Must equal the membership service's `cluster` setting.
    pub cluster_name: String,
    pub shard: u32,
    /// See [`next_restore_generation`].
    pub restore_generation: u64,
    /// The first voters, 1 to 7, in the order of their node ids.
    pub voters: Vec<PlannedVoter>,
}

#[derive(Clone, Debug)]
pub struct CreatedCluster {
    pub cluster_id: Uuid,
    /// The disk ids, in the order of [`Plan::voters`].
    pub disks: Vec<Uuid>,
    pub first_slot: u64,
    pub access: Access,
    /// Whether archiving was on in the old cluster, and so is on in the new one.
    pub expects_archiver: bool,
    /// The old cluster's archiver, if it is expected and has recorded its settings.
    pub archive: Option<ArchiveSettings>,
}

/// The restore generation for a new cluster; clients drop their cache when it rises. It is higher
/// than `before`, the old cluster's generation. It is derived from the Unix time `now_ms`, so that
/// clusters restored from the same backup at different times differ.
#[must_use]
pub fn next_restore_generation(before: u64, now_ms: u64) -> u64 {
    before.saturating_add(1).max(now_ms / 1000)
}

impl Plan {
    /// Checks the plan, and that the directories are available.
    ///
    /// # Errors
    /// [`Error::InvalidPlan`], [`Error::Exists`]; [`Error::Io`] when a directory cannot be read.
    pub fn check(&self) -> Result<(), Error> {
        let count = self.voters.len();
        let invalid = |why: String| Err(Error::InvalidPlan(why));
        if !(1..=VOTERS_MAX).contains(&count) {
            return invalid(format!(
                "{count} voters were given, but a cluster needs 1 to {VOTERS_MAX}"
            ));
        }
        let name = self.cluster_name.len();
        if !(1..=wal::limits::CLUSTER_NAME_BYTES_MAX).contains(&name) {
            return invalid(format!(
                "the cluster name has an invalid length ({name} bytes)"
            ));
        }
        let (mut directories, mut addresses) = (BTreeSet::new(), BTreeSet::new());
        for PlannedVoter { directory, address } in &self.voters {
            if !directories.insert(directory) || !addresses.insert(address) {
                let directory = directory.display();
                return invalid(format!("{directory} or {address} is named twice"));
            }
            if address.len() > wal::limits::ADDRESS_BYTES_MAX || !is_host_and_port(address) {
                return invalid(format!("address `{address}` must be host:port"));
            }
            if !durable::is_empty_besides(directory, STAGING)? {
                return Err(Error::Exists {
                    path: directory.clone(),
                    remedy: "a new cluster needs empty directories: choose different directories, or \
                         move these aside",
                });
            }
        }
        Ok(())
    }

    fn genesis(&self, cluster_id: Uuid, disks: &[Uuid]) -> Genesis {
        let voters = (1..).zip(self.voters.iter().zip(disks));
        Genesis {
            cluster_id: cluster_id.to_string(),
            cluster_name: self.cluster_name.clone(),
            shard: self.shard,
            voters: voters
                .map(|(node, (voter, disk))| GenesisVoter {
                    node,
                    disk_id: disk.to_string(),
                    address: voter.address.clone(),
                })
                .collect(),
            client_epoch: self.restore_generation,
        }
    }
}

fn is_host_and_port(address: &str) -> bool {
    let parts = address.rsplit_once(':');
    parts.is_some_and(|(host, port)| {
        !host.is_empty() && port.parse::<u16>().is_ok_and(|port| port > 0)
    })
}

/// What [`create_cluster`] is doing.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Progress<'a> {
    PreparingState,
    /// Filling a voter's directory, which has this many chunks of files so far.
    Copying(&'a Path, u64),
}

/// Creates the data directories. After a failure, `DIRECTORY/.new` may be left, which no replica
/// reads. The next call keeps the chunks that it finds there.
///
/// # Errors
/// See [`Plan::check`]; [`Error::State`] when the copy does not match its manifest; when a disk
/// fails.
pub fn create_cluster(
    source: &Source,
    plan: &Plan,
    audit: &Audit,
    mut report: impl FnMut(Progress<'_>),
) -> Result<CreatedCluster, Error> {
    plan.check()?;
    // The parent of a new directory has to be synced below. An existing directory may be the
    // mount point of a volume, and its parent is not ours.
    let is_new = |voter: &PlannedVoter| !voter.directory.exists();
    let are_new: Vec<bool> = plan.voters.iter().map(is_new).collect();
    let locks = plan
        .voters
        .iter()
        .map(|voter| begin_staging(&voter.directory.join(STAGING), source));
    let _locks = locks.collect::<Result<Vec<_>, _>>()?;
    report(Progress::PreparingState);
    let first_state = plan.voters[0].directory.join(STAGING).join(STATE);
    let position = prepare_state(source, &first_state)?;
    let mut logs = Vec::new();
    for voter in &plan.voters {
        let staging = voter.directory.join(STAGING);
        let mut note_chunks = |count| report(Progress::Copying(&voter.directory, count));
        note_chunks(0);
        if !logs.is_empty() {
            durable::copy_new(&first_state, &staging.join(STATE))?;
        }
        logs.push(begin_log(&staging, &position)?);
        let first = plan.voters[0].directory.join(STAGING);
        let from = if source.shares_files && logs.len() > 1 {
            &first
        } else {
            &source.files
        };
        content::copy(
            &source.state,
            from,
            &staging,
            source.shares_files,
            note_chunks,
        )?;
    }
    let (first_slot, access) = (position.slot.0 + 1, Access::of(&first_state)?);
    let (backups, _) = machine::Reader::open(first_state)?.backup_status(audit.made_ms, None)?;
    let cluster_id = Uuid::new_v4();
    let disks: Vec<Uuid> = logs.iter().map(|log| log.identity().disk_id).collect();
    let genesis = plan.genesis(cluster_id, &disks);
    let bytes = genesis.encode_to_vec();
    for (node, log) in (1..).zip(&mut logs) {
        log.install_genesis(&wal::Genesis {
            cluster_id,
            cluster_name: plan.cluster_name.clone(),
            node_id: NodeId(node),
            bytes: bytes.clone().into(),
        })?;
    }
    // Closes the logs: SQLite does not support renaming a file that is open.
    drop(logs);
    let audit = Audit {
        new_cluster: json!({
            "cluster_id": cluster_id,
            "cluster_name": plan.cluster_name,
            "client_epoch": plan.restore_generation,
            "first_slot": first_slot,
            "voters": plan.voters.iter().zip(&disks).map(|(voter, disk)| json!({
                "directory": voter.directory, "address": voter.address, "disk_id": disk,
            })).collect::<Vec<_>>(),
        }),
        ..audit.clone()
    };
    for voter in &plan.voters {
        audit.write(&voter.directory.join(STAGING).join(ORIGIN))?;
    }
    for (voter, is_new) in plan.voters.iter().zip(are_new) {
        move_into_place(&voter.directory)?;
        if is_new {
            durable::sync_directory(durable::parent(&voter.directory))?;
        }
    }
    Ok(CreatedCluster {
        cluster_id,
        disks,
        first_slot,
        access,
        expects_archiver: backups.archive.is_some(),
        archive: backups.archive.and(backups.archive_settings),
    })
}

/// Locks the directory, and removes what an interrupted call has left in it, except for chunks of this source.
fn begin_staging(staging: &Path, source: &Source) -> Result<File, Error> {
    durable::create_directory(staging)?;
    let lock = File::open(staging).map_err(io("open", staging))?;
    if matches!(lock.try_lock(), Err(TryLockError::WouldBlock)) {
        return Err(Error::Exists {
            path: staging.to_path_buf(),
            remedy: "another restore is writing to this directory: wait until it ends",
        });
    }
    let sha256 = durable::hex(&source.manifest.sha256);
    let is_same = fs::read_to_string(staging.join(SOURCE)).is_ok_and(|found| found == sha256);
    for entry in fs::read_dir(staging).map_err(io("read", staging))? {
        let path = entry.map_err(io("read", staging))?.path();
        let removed = match path.ends_with(files::DIRECTORY) {
            true if is_same => Ok(()),
            true => fs::remove_dir_all(&path),
            false => fs::remove_file(&path),
        };
        removed.map_err(io("remove", &path))?;
    }
    durable::write_new(&staging.join(SOURCE), sha256.as_bytes())?;
    Ok(lock)
}

/// Verifies and prepares the state once, for all voters. Returns its position in the log.
fn prepare_state(source: &Source, path: &Path) -> Result<AppliedState, Error> {
    let copy = path.with_extension("db.part");
    durable::copy_new(&source.state, &copy)?;
    let state = snapshot::prepare_for_new_cluster(&copy, &source.manifest, &source.changes)?;
    let applied = &state.manifest().applied;
    let position = AppliedState {
        slot: applied.slot,
        chain: applied.chain,
        timestamp: applied.timestamp,
        configuration: applied.configuration.clone(),
    };
    snapshot::install(state, path)?;
    Ok(position)
}

/// Creates a log that begins after the state. It belongs to no cluster yet.
fn begin_log(staging: &Path, position: &AppliedState) -> Result<Wal, Error> {
    let mut log = Wal::open(staging)?;
    log.announce_snapshot(position)?;
    log.install_snapshot(position)?;
    Ok(log)
}

/// Moves the files out of the staging directory. The log comes last, because it is what makes the
/// directory a replica's.
fn move_into_place(directory: &Path) -> Result<(), Error> {
    let staging = directory.join(STAGING);
    fs::remove_file(staging.join(SOURCE)).map_err(io("remove", &staging))?;
    durable::sync_directory(&staging)?;
    let mut names = Vec::new();
    for entry in fs::read_dir(&staging).map_err(io("read", &staging))? {
        names.push(entry.map_err(io("read", &staging))?.file_name());
    }
    names.sort_by_key(|name| name == LOG);
    for name in names {
        let from = staging.join(&name);
        if from.is_file() {
            durable::restrict_to_owner(&from)?;
        }
        if name == LOG {
            durable::sync_directory(directory)?;
        }
        fs::rename(&from, directory.join(&name)).map_err(io("rename", &from))?;
    }
    fs::remove_dir(&staging).map_err(io("remove", &staging))?;
    durable::sync_directory(directory)
}
