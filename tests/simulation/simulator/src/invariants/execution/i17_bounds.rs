//! I17: no message, queue, window or log exceeds its limit.
//!
//! A queue without a limit grows as long as a peer or a disk is slow, and then takes the whole
//! process down. Van Renesse, Altinbüken, *Paxos Made Moderately Complex* (2015), section 2.3,
//! bound the slots in flight by a window for the same reason.

use paxos::limits::{
    APPLY_LAG_SLOTS_MAX, BATCH_BYTES_MAX, ENTRY_OVERHEAD_BYTES, PAGE_BYTES, PERSISTS_IN_FLIGHT_MAX,
    PROMISE_PAGES_MAX, WINDOW_SLOTS_MAX,
};
use paxos::{Entry, Message, Slot};

use crate::invariants::Identity;
use crate::violation::{Verdict, ensure};

const NAME: &str = "I17";

/// A page holds at least one row, and ends before the first row that does not fit.
const PAGE_BYTES_MAX: usize = PAGE_BYTES + BATCH_BYTES_MAX + ENTRY_OVERHEAD_BYTES;
/// Disk requests in flight. The core stops accepting at `PERSISTS_IN_FLIGHT_MAX`, but one step may
/// still add requests for inputs that it has already taken.
const REQUESTS_MAX: usize = 2 * PERSISTS_IN_FLIGHT_MAX;

/// Slots that the state machine may lag behind. A replica stops learning at `APPLY_LAG_SLOTS_MAX`,
/// but it takes the last page of rows as a whole.
const UNAPPLIED_MAX: u64 = APPLY_LAG_SLOTS_MAX + (PAGE_BYTES / ENTRY_OVERHEAD_BYTES) as u64;

/// Checks sizes, and records nothing.
#[derive(Clone, Copy, Debug, Default)]
pub struct Bounds;

impl Bounds {
    pub fn on_send(&self, identity: Identity, message: &Message, commit: Slot) -> Verdict {
        match message {
            Message::Promise(promise) => {
                let pages = promise.pages;
                ensure!(
                    NAME,
                    pages <= PROMISE_PAGES_MAX,
                    "{}: a promise of {pages} pages",
                    identity.id
                );
                check_rows(identity, &promise.entries)
            }
            Message::Accept(accept) => {
                let last = accept.entries.last().map_or(commit, |entry| entry.slot);
                let window = last.distance_above(commit.max(accept.base.prev()));
                ensure!(
                    NAME,
                    window <= WINDOW_SLOTS_MAX,
                    "{}: {window} undecided slots",
                    identity.id
                );
                check_rows(identity, &accept.entries)
            }
            Message::Rows(rows) => check_rows(identity, &rows.entries),
            _ => Ok(()),
        }
    }

    /// Checks the requests that a disk has not completed, and the slots that a state machine has
    /// not applied.
    pub fn on_queues(&self, identity: Identity, requests: usize, unapplied: u64) -> Verdict {
        ensure!(
            NAME,
            requests <= REQUESTS_MAX,
            "{}: {requests} disk requests in flight",
            identity.id
        );
        ensure!(
            NAME,
            unapplied <= UNAPPLIED_MAX,
            "{}: {unapplied} slots are not applied",
            identity.id
        );
        Ok(())
    }

    /// Called at the end of a run: `limit` is the number of rows that compaction may leave in the
    /// log.
    pub fn at_end(&self, identity: Identity, rows: usize, limit: u64) -> Verdict {
        ensure!(
            NAME,
            rows as u64 <= limit,
            "{}: the log has {rows} rows; the limit is {limit}",
            identity.id
        );
        Ok(())
    }
}

fn check_rows(identity: Identity, rows: &[Entry]) -> Verdict {
    let bytes: usize = rows.iter().map(Entry::weight_bytes).sum();
    ensure!(
        NAME,
        bytes <= PAGE_BYTES_MAX,
        "{}: a message of {bytes} bytes",
        identity.id
    );
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::Bounds;
    use crate::invariants::testing::{at, ballot, entries, entry, identity, violation};
    use bytes::Bytes;
    use paxos::message::{Accept, Rows};
    use paxos::{Chain, Epoch, Message};

    #[test]
    fn detects_an_oversized_message() {
        let large = entry(
            Chain::GENESIS,
            1,
            ballot(1, 1),
            Bytes::from(vec![0; 200_000]),
        );
        let rows = |count| {
            let (epoch, decided, compacted_to) = (Epoch::FIRST, at(1), at(0));
            let entries = vec![large.clone(); count];
            Message::Rows(Rows {
                epoch,
                entries,
                decided,
                compacted_to,
            })
        };
        assert_eq!(Bounds.on_send(identity(1), &rows(5), at(1)), Ok(()));
        assert_eq!(
            violation(Bounds.on_send(identity(1), &rows(9), at(1))),
            Some("I17")
        );
    }

    #[test]
    fn detects_an_oversized_window() {
        let entries = entries(ballot(1, 1), 1_100, b'a');
        let send = |count: usize| {
            let (ballot, entries) = (ballot(1, 1), entries[..count].to_vec());
            let accept = Accept {
                ballot,
                base: at(1),
                first: at(1),
                entries,
                decided: at(0),
            };
            Bounds.on_send(identity(1), &Message::Accept(accept), at(0))
        };
        assert_eq!(send(1_024), Ok(()));
        assert_eq!(violation(send(1_025)), Some("I17"));
    }

    #[test]
    fn detects_oversized_queues_and_logs() {
        assert_eq!(Bounds.on_queues(identity(1), 8_192, 10_240), Ok(()));
        assert_eq!(
            violation(Bounds.on_queues(identity(1), 8_193, 0)),
            Some("I17")
        );
        assert_eq!(
            violation(Bounds.on_queues(identity(1), 0, 10_241)),
            Some("I17")
        );
        assert_eq!(violation(Bounds.at_end(identity(1), 101, 100)), Some("I17"));
    }
}
