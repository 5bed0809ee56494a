//! Brings the log and the state to the same slot before a replica takes part.
//!
//! In: the open log, the file `state.db`, perhaps a snapshot that has arrived. Out: the log and the
//! state at the commit index (which rule D4 in docs/consensus.md defines for a restart), or the
//! slot from which a snapshot is needed. Must hold: only a verified snapshot replaces `state.db`,
//! and the log records this before and after (`wal::Wal::announce_snapshot`). If a crash interrupts
//! any of these steps, the next start completes it. Tests: tests/scenarios kills the process at
//! each failpoint.

use std::path::{Path, PathBuf};

use machine::snapshot::{self, Receiver, Verified};
use machine::{Applied, Machine};
use paxos::ids::Slot;
use wal::{AppliedState, Recovery, Wal};

use crate::errors::Error;
use crate::failpoints;
use crate::lifecycle::rebuilds;
use crate::limits::CHECKED_AT_START_BYTES_MAX;
use crate::metrics::{METRICS, Repaired};
use crate::state::snapshots;

const STATE_FILE: &str = "state.db";

pub(crate) fn state_file(data: &Path) -> PathBuf {
    data.join(STATE_FILE)
}

/// A log and a state that agree.
pub(crate) struct Recovered {
    pub(super) wal: Wal,
    pub(super) machine: Machine,
    pub(super) recovery: Recovery,
    /// Decided entries that are not applied yet, because one of them fails. They wait until the
    /// replica is running and can ask the other voters whether the entry fails for them too.
    pub(super) backlog: Vec<paxos::Verified>,
    /// The damage in the state, and the slot of the copy that was kept.
    pub(super) damage: Option<(machine::Error, Option<Slot>)>,
}

pub(crate) enum RecoveryOutcome {
    Ready(Box<Recovered>),
    /// The log no longer holds the rows that the state needs.
    NeedsSnapshot {
        /// The unchanged log.
        wal: Box<Wal>,
        /// The lowest slot that the snapshot must contain.
        at_least: Slot,
        why: String,
    },
}

impl Recovered {
    /// Opens the state, installs a snapshot if one has arrived, and replays the log. Blocks.
    pub(crate) fn from(
        mut wal: Wal,
        data: &Path,
        arrived: Option<Verified>,
    ) -> Result<RecoveryOutcome, Error> {
        let mut machine = open(data)?;
        let arrived = match arrived {
            Some(arrived) => Some(arrived),
            None => find_complete_snapshot(data)?,
        };
        if let Some(arrived) = arrived
            && arrived.manifest().applied.slot > machine.applied().slot
        {
            machine = install(&mut wal, machine, data, arrived)?;
        }
        let base = base(machine.applied());
        if wal.has_pending_install(&base) {
            wal.install_snapshot(&base)?;
        }
        let recovery = match wal.restore(&base) {
            Ok(recovery) => recovery,
            Err(error @ wal::Error::SnapshotNeeded { at_least, .. }) => {
                drop(machine);
                if snapshot::reinstate(&state_file(data), at_least)? {
                    tracing::warn!("the state.db that was moved aside is intact; using it again");
                    return Self::from(wal, data, None);
                }
                let why = error.to_string();
                let wal = Box::new(wal);
                return Ok(RecoveryOutcome::NeedsSnapshot { wal, at_least, why });
            }
            Err(error) => return Err(error.into()),
        };
        let damage = find_damage(&machine, &state_file(data));
        let backlog = replay(&wal, &base, &mut machine, &recovery)?;
        Ok(RecoveryOutcome::Ready(Box::new(Self {
            wal,
            machine,
            recovery,
            backlog,
            damage,
        })))
    }
}

/// The position of the state machine, in the terms of the log.
fn base(applied: &Applied) -> AppliedState {
    AppliedState {
        slot: applied.slot,
        chain: applied.chain,
        timestamp: applied.timestamp,
        configuration: applied.configuration.clone(),
    }
}

/// Opens the state. A damaged file is moved aside, because the log or a snapshot can replace it.
fn open(data: &Path) -> Result<Machine, Error> {
    let path = state_file(data);
    match Machine::open(&path) {
        Err(error) if error.is_replaceable() => {
            set_state_aside(data, &error.finding())?;
            Ok(Machine::open(&path)?)
        }
        other => Ok(other?),
    }
}

/// Moves a damaged state aside. It must be closed. Blocks.
pub(crate) fn set_state_aside(data: &Path, found: &str) -> Result<(), Error> {
    if snapshot::is_condemned(&state_file(data)) {
        // It was made from the wrong state, and no check would show that.
        snapshot::discard(&snapshots::directory(data))?;
    }
    let aside = snapshot::set_aside(&state_file(data))?;
    rebuilds::note(data, ops::clock::now_ms());
    METRICS.repaired(Repaired::State);
    tracing::error!(
        found, aside = %aside.display(),
        "the damaged state.db was moved aside and is being replaced; check the disk"
    );
    Ok(())
}

/// Reads a small state completely, and a large one without its history. Keeps a copy if it is damaged. Replicas that
/// stopped together then have copies of the same slot, however far each of them can still apply the log.
fn find_damage(machine: &Machine, state: &Path) -> Option<(machine::Error, Option<Slot>)> {
    let check = match machine::occupied_bytes(state) > CHECKED_AT_START_BYTES_MAX {
        true => machine::Reader::check_without_history,
        false => machine::Reader::check_pages,
    };
    let checked = machine.reader().and_then(|mut reader| check(&mut reader));
    let found = checked.err().filter(machine::Error::is_replaceable)?;
    Some((found, machine::salvage::keep_copy(state).ok()))
}

/// Finds a snapshot that had arrived completely before the process ended.
fn find_complete_snapshot(data: &Path) -> Result<Option<Verified>, Error> {
    let directory = snapshots::directory(data);
    let Some(receiver) = Receiver::resume(&directory)?.filter(Receiver::is_complete) else {
        return Ok(None);
    };
    match receiver.finish() {
        Ok(verified) => Ok(Some(verified)),
        // Discard it. The snapshot will be fetched again.
        Err(machine::Error::BadSnapshot { found, .. }) => {
            tracing::warn!(found, "discarded an invalid snapshot received earlier");
            Ok(None)
        }
        Err(error) => Err(error.into()),
    }
}

/// Replaces the state, and the log's rows up to its slot, by the snapshot.
fn install(
    wal: &mut Wal,
    machine: Machine,
    data: &Path,
    arrived: Verified,
) -> Result<Machine, Error> {
    // The file must be closed before it is replaced.
    drop(machine);
    let base = base(&arrived.manifest().applied);
    wal.announce_snapshot(&base)?;
    failpoints::pass(failpoints::AFTER_SNAPSHOT_ANNOUNCED);
    let path = state_file(data);
    snapshot::install(arrived, &path)?;
    failpoints::pass(failpoints::AFTER_STATE_SWAPPED);
    wal.install_snapshot(&base)?;
    failpoints::pass(failpoints::AFTER_SNAPSHOT_INSTALLED);
    Ok(Machine::open(path)?)
}

/// Applies the log to the state up to the commit index, in pages of entries. If an entry fails,
/// returns its page and all later pages unapplied.
fn replay(
    wal: &Wal,
    base: &AppliedState,
    machine: &mut Machine,
    recovery: &Recovery,
) -> Result<Vec<paxos::Verified>, Error> {
    let (before, restored) = (base.slot, &recovery.restored);
    let mut backlog: Vec<paxos::Verified> = Vec::new();
    for page in wal.replay(base, restored.decided) {
        let page = page?;
        let previous = match backlog.last() {
            Some(last) => last.chain(),
            None => match machine.apply(&page) {
                Ok(_) => continue,
                Err(machine::Error::Failed(_) | machine::Error::Damaged { .. }) => {
                    machine.applied().chain
                }
                Err(error) => return Err(error.into()),
            },
        };
        let Some(page) = paxos::Verified::new(previous, page) else {
            unreachable!("the log has compared each row with the one before");
        };
        backlog.push(page);
    }
    let applied = machine.applied();
    let last = backlog.last().and_then(|page| page.last());
    let (slot, chain) = last.map_or((applied.slot, applied.chain), |last| {
        (last.slot, last.chain)
    });
    assert!(
        slot == restored.decided,
        "the replay ends at the commit index"
    );
    if applied.slot > before {
        tracing::info!(from = %before, to = %applied.slot, "applied the log to the state");
    }
    // Both files have a hash over the whole log up to this slot. If these differ, the files have
    // different histories.
    if chain != restored.chain && slot > Slot::GENESIS {
        return Err(machine::Error::Diverged {
            slot,
            found: restored.chain,
            applied: chain,
        }
        .into());
    }
    Ok(backlog)
}
