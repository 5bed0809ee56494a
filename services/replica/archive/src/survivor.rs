//! Recovers the state from a stopped replica whose cluster has lost its quorum for good.
//!
//! Must hold: the replica cannot be started meanwhile; its files change only as they would at startup;
//! nothing damaged is used, and what damage has destroyed is listed in the state.
//!
//! Rows above the commit index are recovered, too, as long as they continue the log. Such a row may
//! have been decided and acknowledged by voters that are lost, so dropping it could lose an
//! acknowledged message. If it was not decided, its client never got an answer, so keeping it is
//! safe. A damaged row ends the recovery, because the later rows depend on what it did.
//! Tests: tests/suite/rescue.rs, tests/scenarios.

mod state;

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use machine::{Failure, Machine, snapshot};
use paxos::config::Configuration;
use paxos::entry::Entry;
use paxos::ids::{NodeId, Slot};
use paxos::restored::Restored;
use prost::Message as _;
use proto::v1::Genesis;
use serde::Serialize;
use uuid::Uuid;
use wal::{AppliedState, Wal};

use self::state::UsableState;
use crate::durable::{self, io};
use crate::{Error, Source};

const ALTERNATIVE: &str =
    "`chatterbox restore` can use another replica, an archive or a backup instead";

/// A voter of the lost cluster.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct Voter {
    pub node: u64,
    /// The last known address; may be empty.
    pub address: String,
}

/// Damage in the part of the log that the state has not applied.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize)]
pub struct LogDamage {
    /// The first slot whose row is damaged.
    pub slot: u64,
    /// The slots after [`Report::taken_up_to`] are left out, up to this one.
    pub last_slot: u64,
    /// The slots up to this one are known to be decided.
    pub decided: u64,
}

/// What a surviving replica stores. The report is written to `origin.json`, so its field names are
/// a file format.
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub struct Report {
    pub directory: PathBuf,
    /// The lost cluster.
    pub cluster_id: Uuid,
    pub cluster_name: String,
    pub shard: u32,
    pub restore_generation: u64,
    /// The node id of this replica.
    pub node: u64,
    pub disk_id: Uuid,
    /// The active epoch.
    pub epoch: u64,
    /// The voters of that epoch. This replica may not be one.
    pub voters: Vec<Voter>,
    /// The commit index that this replica knows, or the last usable slot below it.
    pub decided: u64,
    /// The last recovered slot.
    pub taken_up_to: u64,
    /// Number of recovered rows above `decided`. Whether they were decided is not known.
    pub undecided_taken: u64,
    /// Number of rows that are dropped because they do not continue the log.
    pub left_out: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub log_damage: Option<LogDamage>,
    /// Whether the state had to be salvaged.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_state_damaged: bool,
    /// Set if the log has lost its latest writes, so that acknowledged entries may be missing.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub lost_writes: Option<String>,
    /// Unix time in milliseconds of the last recovered row, by the clock of its leader.
    pub last_row_ms: u64,
    /// The highest ballot that this replica promised.
    pub promised: String,
}

/// A stopped replica. It cannot be started while this value exists.
#[derive(Debug)]
pub struct Survivor {
    wal: Wal,
    state: UsableState,
    applied: AppliedState,
    decided: Slot,
    undecided: Vec<Entry>,
    report: Report,
}

impl Survivor {
    /// Opens the data directory of a stopped replica and verifies it.
    ///
    /// # Errors
    /// [`Error::NotRescuable`] when it is not a replica's directory, the replica is running, or its
    /// files are damaged so that no state can be recovered.
    pub fn open(directory: &Path) -> Result<Self, Error> {
        let refuse = |why: String| Error::NotRescuable {
            directory: directory.to_path_buf(),
            why,
        };
        if !directory.join("log.db").is_file() {
            return Err(refuse(format!("it has no log.db; {ALTERNATIVE}")));
        }
        let (mut wal, mut lost_writes) = open_log(directory).map_err(|error| match error {
            wal::Error::InUse { .. } => refuse(format!("stop the replica first: {error}")),
            error => refuse(format!("{error}; {ALTERNATIVE}")),
        })?;
        let genesis = read_genesis(&wal).map_err(&refuse)?;
        let unusable = |error| refuse(format!("{error}; {ALTERNATIVE}"));
        let state = UsableState::find(directory, &wal).map_err(unusable)?;
        let (applied, nodes) = read_state(state.path()).map_err(unusable)?;
        if lost_writes.is_some() && applied.slot > wal.decided() {
            // The state has entries that the log has lost, so it takes the place of a snapshot.
            wal.announce_snapshot(&applied)?;
        }
        if wal.has_pending_install(&applied) {
            // The replica was killed while installing a snapshot. Complete that, as a normal start would.
            wal.install_snapshot(&applied)?;
        }
        let restored = match wal.restore(&applied) {
            // A running replica would need the other replicas now.
            Err(wal::Error::SnapshotNeeded { .. }) => wal.restore_prefix(&applied),
            Err(error @ wal::Error::RowsLost { .. }) => {
                lost_writes.get_or_insert_with(|| error.to_string());
                wal.restore_prefix(&applied)
            }
            recovery => recovery.map(|recovery| recovery.restored),
        };
        let mut restored = restored.map_err(|error| refuse(format!("{error}; {ALTERNATIVE}")))?;
        let left_out = truncate_at_gap(&mut restored);
        let mut report = Report {
            directory: directory.to_path_buf(),
            left_out,
            is_state_damaged: state.is_salvaged(),
            lost_writes,
            ..report(&wal, &genesis, &restored)
        };
        if let Some(slot) = restored.damaged.first() {
            report.left_out = wal.last().0.saturating_sub(report.taken_up_to);
            report.log_damage = Some(LogDamage {
                slot: slot.0,
                last_slot: wal.last().0,
                decided: wal.decided().0,
            });
        }
        for voter in &mut report.voters {
            // The state has the addresses of nodes that registered later.
            if let Some(known) = nodes.iter().find(|known| known.node.0 == voter.node)
                && voter.address.is_empty()
            {
                voter.address.clone_from(&known.address);
            }
        }
        Ok(Self {
            wal,
            state,
            applied,
            decided: restored.decided,
            undecided: restored.undecided,
            report,
        })
    }

    #[must_use]
    pub const fn report(&self) -> &Report {
        &self.report
    }

    /// Copies the state into a scratch directory and applies all recovered rows to the copy. The files
    /// of this replica are only read. Also returns the steps that have failed and are left out, among
    /// them those that [`crate::find_panics`] has recorded in that directory.
    ///
    /// # Errors
    /// When a row cannot be applied, or a disk fails.
    pub fn export_state(&self, scratch: &Path) -> Result<(Source, Vec<Failure>), Error> {
        durable::create_directory(scratch)?;
        let copy = snapshot::make(self.state.path(), scratch)?;
        let advanced = scratch.join("state.db");
        // SQLite must not open the copy with the WAL of a rehearsal that has panicked.
        for suffix in ["-wal", "-shm"] {
            let left = durable::with_suffix(&advanced, suffix);
            if left.exists() {
                fs::remove_file(&left).map_err(io("remove", &left))?;
            }
        }
        fs::rename(copy.path(), &advanced).map_err(io("rename", copy.path()))?;
        drop(copy);
        let mut machine = Machine::open(&advanced)?;
        let mut skipped = Vec::new();
        for page in self.wal.replay(&self.applied, self.decided) {
            skipped.extend(apply_skipping(&mut machine, &page?)?);
        }
        skipped.extend(apply_skipping(&mut machine, &self.undecided)?);
        machine.checkpoint_durable()?;
        let exported = snapshot::make(&advanced, scratch)?;
        tracing::info!(slot = %exported.manifest().applied.slot, "exported the surviving replica's state");
        let source = Source {
            state: exported.path().to_path_buf(),
            files: self.report.directory.clone(),
            manifest: exported.manifest().clone(),
            changes: snapshot::Changes::default(),
            shares_files: false,
        };
        Ok((source, skipped))
    }
}

/// Opens the log. If it has lost writes, returns a copy of what is left, and the evidence.
fn open_log(directory: &Path) -> Result<(Wal, Option<String>), wal::Error> {
    match Wal::open(directory) {
        Err(error) if error.is_lost_write() => {
            Ok((Wal::open_remains(directory)?, Some(error.to_string())))
        }
        opened => Ok((opened?, None)),
    }
}

/// Applies entries, and returns the steps that failed and were skipped. Like a single voter, it
/// skips a failing step at once, because no other replica is left to ask.
fn apply_skipping(
    machine: &mut Machine,
    entries: &[paxos::Entry],
) -> Result<Vec<Failure>, machine::Error> {
    let mut skipped = Vec::new();
    loop {
        match machine.apply(entries) {
            Err(machine::Error::Failed(failure)) => {
                machine.skip(failure.step);
                skipped.push(failure);
            }
            applied => return applied.map(|_| skipped),
        }
    }
}

/// Reads the position of the state and the nodes that it knows.
fn read_state(state: &Path) -> Result<(AppliedState, Vec<machine::Node>), machine::Error> {
    let machine = Machine::open(state)?;
    let nodes = machine.reader()?.nodes()?.value;
    let applied = machine.applied();
    let applied = AppliedState {
        slot: applied.slot,
        chain: applied.chain,
        timestamp: applied.timestamp,
        configuration: applied.configuration.clone(),
    };
    Ok((applied, nodes))
}

/// Drops the undecided rows from the first one that does not continue the log. Returns their
/// number.
fn truncate_at_gap(restored: &mut Restored) -> u64 {
    let (mut chain, mut next) = (restored.chain, restored.decided.next());
    let accepted = restored.undecided.len();
    let continuous = restored.undecided.iter().take_while(|entry| {
        let follows = entry.slot == next && entry.follows(chain);
        (chain, next) = (entry.chain, entry.slot.next());
        follows
    });
    let kept = continuous.count();
    restored.undecided.truncate(kept);
    (accepted - kept) as u64
}

/// The part of the report that the log contains.
fn report(wal: &Wal, genesis: &Genesis, restored: &Restored) -> Report {
    let first_voters = genesis
        .voters
        .iter()
        .map(|voter| (NodeId(voter.node), voter.address.clone()));
    let mut addresses: BTreeMap<NodeId, String> = first_voters.collect();
    // If the newer addresses cannot be read, those of the genesis (the first configuration) will
    // do: they only serve to check whether a voter is alive.
    addresses.extend(wal.peers().unwrap_or_default());
    let configuration = wal.configuration().cloned().unwrap_or_else(|| {
        let first_voters = genesis.voters.iter().map(|voter| NodeId(voter.node));
        Configuration::first(first_voters.collect())
    });
    let voters = configuration.voters.iter().map(|node| Voter {
        node: node.0,
        address: addresses.get(node).cloned().unwrap_or_default(),
    });
    let last = restored.undecided.last();
    let identity = wal.identity();
    let stored = identity.genesis.as_ref();
    Report {
        directory: PathBuf::new(),
        cluster_id: stored.map(|stored| stored.cluster_id).unwrap_or_default(),
        cluster_name: genesis.cluster_name.clone(),
        shard: genesis.shard,
        restore_generation: genesis.client_epoch.max(1),
        node: stored.map_or(0, |stored| stored.node_id.0),
        disk_id: identity.disk_id,
        epoch: configuration.epoch.0,
        voters: voters.collect(),
        decided: restored.decided.0,
        taken_up_to: last.map_or(restored.decided, |entry| entry.slot).0,
        undecided_taken: restored.undecided.len() as u64,
        left_out: 0,
        log_damage: None,
        is_state_damaged: false,
        lost_writes: None,
        last_row_ms: last.map_or(restored.timestamp, |entry| entry.timestamp).0,
        promised: restored.promised.to_string(),
    }
}

/// Reads the confirmed genesis (the cluster's first configuration), or returns why there is none.
pub(crate) fn read_genesis(wal: &Wal) -> Result<Genesis, String> {
    let identity = wal.identity();
    let stored = identity.genesis.as_ref().filter(|_| identity.confirmed);
    let stored = stored.ok_or("it belongs to no cluster, so there is nothing to lose")?;
    Genesis::decode(stored.bytes.as_ref()).map_err(|error| format!("its genesis: {error}"))
}
