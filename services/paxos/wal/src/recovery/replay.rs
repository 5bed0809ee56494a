//! Decided rows in pages, to bring the state machine up to the commit index at start.

use paxos::entry::{Chain, Entry};
use paxos::ids::Slot;
use paxos::limits::PAGE_BYTES;

use crate::error::Error;
use crate::log::Wal;
use crate::recovery::restore::AppliedState;

/// An iterator over pages of decided rows. It verifies the checksum, slot and chain (the log's
/// running hash) of each row, and ends after the first error.
#[derive(Debug)]
pub struct Replay<'a> {
    wal: &'a Wal,
    /// The next slot to read.
    from: Slot,
    /// The last slot to read; below `from` once the replay has ended.
    up_to: Slot,
    /// The chain at the slot before `from`.
    chain: Chain,
}

impl Wal {
    /// The rows above `applied` up to `decided`, in pages.
    #[must_use]
    pub fn replay(&self, applied: &AppliedState, decided: Slot) -> Replay<'_> {
        Replay {
            wal: self,
            from: applied.slot.next(),
            up_to: decided,
            chain: applied.chain,
        }
    }
}

impl Replay<'_> {
    fn page(&mut self) -> Result<Vec<Entry>, Error> {
        let entries = self.wal.read_rows(self.from, self.up_to, PAGE_BYTES)?;
        for entry in &entries {
            if !entry.follows(self.chain) {
                return Err(Error::Damaged {
                    path: self.wal.path().to_path_buf(),
                    slot: entry.slot,
                    decided: true,
                    why: "it does not follow the row before it".to_owned(),
                });
            }
            self.chain = entry.chain;
            self.from = entry.slot.next();
        }
        Ok(entries)
    }
}

impl Iterator for Replay<'_> {
    type Item = Result<Vec<Entry>, Error>;

    fn next(&mut self) -> Option<Self::Item> {
        if self.from > self.up_to {
            return None;
        }
        let page = self.page();
        if page.is_err() {
            self.up_to = Slot::GENESIS;
        }
        Some(page)
    }
}
