//! Opens the log after a crash with the production code, and compares its state with the expected
//! one.
//!
//! A panic of the production code is always a failure.

use std::collections::{BTreeMap, BTreeSet};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;

use paxos::entry::Entry;
use paxos::ids::{DiskSeq, Slot};
use storage::Image;
use wal::{AppliedState, Error, Wal};

use crate::model::{History, State};

/// What a process finds at start.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Found {
    pub(crate) state: State,
    /// The `disk_seq` with which it asks its peers whether the disk was rolled back.
    pub(crate) disk_seq_at_open: DiskSeq,
    /// The slots that are reported as damaged.
    pub(crate) damaged: BTreeSet<Slot>,
    /// Whether the rows were returned in slot order, each of them once.
    pub(crate) in_order: bool,
}

/// Starts as a replica does, with a state machine at `applied`, and reads everything that the log
/// has.
pub(crate) fn start(wal: &mut Wal, applied: &AppliedState) -> Result<Found, Error> {
    if wal.has_pending_install(applied) {
        wal.install_snapshot(applied)?;
    }
    let recovery = wal.restore(applied)?;
    let restored = recovery.restored;
    let first = restored.compacted_to.next();
    let mut rows = BTreeMap::new();
    let mut damaged = restored.damaged;
    damaged.extend(recovery.unreadable);
    let below = applied_rows(wal, first, applied.slot, &mut damaged)?;
    let above = wal
        .replay(applied, restored.decided)
        .collect::<Result<Vec<_>, _>>()?;
    let found = below.into_iter().chain(above.into_iter().flatten());
    let mut last = restored.compacted_to;
    let mut in_order = true;
    for entry in found.chain(restored.undecided) {
        in_order &= entry.slot > last;
        last = entry.slot;
        rows.insert(entry.slot, entry);
    }
    let state = State {
        identity: wal.identity().clone(),
        peers: wal.peers()?,
        disk_seq: wal.disk_seq(),
        promised: restored.promised,
        configuration: wal.configuration().cloned(),
        decided: restored.decided,
        chain: restored.chain,
        compacted_to: restored.compacted_to,
        rows,
        witnessed: restored.witnessed,
        incoming: None,
    };
    Ok(Found {
        state,
        disk_seq_at_open: restored.disk_seq,
        damaged,
        in_order,
    })
}

/// Reads the rows up to the applied slot, as a replica does for its peers. A damaged row is noticed
/// then, and the others can still be read.
fn applied_rows(
    wal: &Wal,
    first: Slot,
    last: Slot,
    damaged: &mut BTreeSet<Slot>,
) -> Result<Vec<Entry>, Error> {
    let mut rows = Vec::new();
    let mut next = first;
    while next <= last {
        let page = match wal.read_rows(next, last, usize::MAX) {
            Err(Error::Damaged { .. } | Error::RowMissing { .. }) => {
                wal.read_rows(next, next, usize::MAX)
            }
            page => page,
        };
        match page {
            Ok(page) => {
                next = page.last().map_or(next, |row| row.slot).next();
                rows.extend(page);
            }
            Err(Error::Damaged { .. } | Error::RowMissing { .. }) => {
                damaged.insert(next);
                next = next.next();
            }
            Err(error) => return Err(error),
        }
    }
    Ok(rows)
}

/// Opens a directory and reads everything.
pub(crate) fn open(directory: &Path, applied: &AppliedState) -> Result<Found, Error> {
    let opened = catch_unwind(AssertUnwindSafe(|| {
        start(&mut Wal::open(directory)?, applied)
    }));
    opened.unwrap_or_else(|_| panic!("the production code panicked on {}", directory.display()))
}

/// Opens an image in a temporary directory.
pub(crate) fn open_image(image: &Image, applied: &AppliedState) -> Result<Found, Error> {
    let directory = storage::temp_directory().unwrap();
    image.write_to(directory.path()).unwrap();
    open(directory.path(), applied)
}

/// The state that a process with a state machine at `applied` must find after `number` requests.
pub(crate) fn expected(history: &History, number: usize, applied: &AppliedState) -> State {
    let mut state = history.states[number].opened_with(applied);
    state.incoming = None;
    state
}

/// Finds the request after which the log has this state. On failure, describes the smallest
/// difference.
pub(crate) fn matching(
    history: &History,
    acked: usize,
    requested: usize,
    applied: &AppliedState,
    found: &Found,
) -> Result<usize, String> {
    let wanted = |number: usize| {
        let mut state = expected(history, number, applied);
        if history.groups.is_some() {
            let (lowest, highest) = history.disk_seqs(number, acked);
            state.disk_seq = found.state.disk_seq.clamp(lowest, highest);
        }
        state
    };
    let sound = found.damaged.is_empty() && found.in_order;
    let same = |number: &usize| sound && wanted(*number) == found.state;
    if let Some(number) = (acked..=requested).find(same) {
        return Ok(number);
    }
    // An earlier state shows how much is lost.
    let earlier = earlier(history, acked, applied, found);
    let earlier = earlier.map_or_else(String::new, |number| {
        format!("; it is the state after request {number}: everything later is LOST")
    });
    let difference = (acked..=requested)
        .map(|number| wanted(number).difference(&found.state))
        .min_by_key(String::len)
        .unwrap_or_default();
    Err(format!(
        "acknowledged {acked}, requested {requested}, applied {}: {difference}; damaged {:?}{earlier}",
        applied.slot, found.damaged
    ))
}

/// The request before `acked` after which the log had this state.
pub(crate) fn earlier(
    history: &History,
    acked: usize,
    applied: &AppliedState,
    found: &Found,
) -> Option<usize> {
    let same = |number: &usize| {
        let mut state = expected(history, *number, applied);
        state.disk_seq = found.state.disk_seq;
        state == found.state
    };
    (0..acked).rev().find(same)
}
