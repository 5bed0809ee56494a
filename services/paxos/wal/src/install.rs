//! Replacing rows with a snapshot: announced first, then installed in one transaction.
//!
//! ```text
//! announce_snapshot(snapshot)   durable: "the state is about to be replaced by this snapshot"
//! (replace the state)           rename and fsync of the directory
//! install_snapshot(snapshot)    one transaction: rows up to its slot are compacted
//! ```
//!
//! The announcement makes a crash recognisable. Suppose the log ends at slot 2000 and the snapshot
//! is at 5000. A crash after the second step leaves the state machine ahead of the log. The files
//! look the same if an operator restores an old log.db or deletes its WAL, and such a log may have
//! forgotten votes. With an announcement, the next start only has to finish the installation.
//! Without one, the node must never vote again.
//!
//! At start, [`Wal::has_pending_install`] reports whether to call [`Wal::install_snapshot`] before
//! [`Wal::restore`]. Tests: `storage/snapshot.rs` and `faults/crash_epochs.rs` in `tests/suite`.

use paxos::ids::{Epoch, Slot};

use crate::error::Error;
use crate::log::Wal;
use crate::recovery::restore::AppliedState;
use crate::rows;

impl Wal {
    /// Records durably that the state machine is about to be replaced with `snapshot`. Replaces an
    /// earlier announcement.
    pub fn announce_snapshot(&mut self, snapshot: &AppliedState) -> Result<(), Error> {
        let incoming = Some((snapshot.slot, snapshot.chain));
        self.update_meta(|meta| meta.incoming = incoming)
    }

    /// Whether `snapshot`, which the state machine holds, was announced but not yet installed here,
    /// because the process ended in between.
    #[must_use]
    pub fn has_pending_install(&self, snapshot: &AppliedState) -> bool {
        self.state().meta.incoming == Some((snapshot.slot, snapshot.chain))
    }

    /// Drops all rows up to the slot of `snapshot`. The state machine must already be at that slot.
    ///
    /// One transaction compacts these rows and raises the commit index to at least that slot. If
    /// the snapshot is of a later epoch, its configuration becomes the active one and the rows
    /// above it are deleted, since they belong to earlier epochs. Otherwise they stay, because they
    /// may be votes. The promise never changes. A snapshot at or below the commit index only
    /// compacts. Repeating the call has no effect.
    ///
    /// # Errors
    /// [`Error::Diverged`] when the log has another chain (running hash) at that slot;
    /// [`Error::Contract`] when the snapshot was not announced, or is of an earlier epoch than the
    /// log; [`Error::RowsLost`] when undecided rows are missing.
    pub fn install_snapshot(&mut self, snapshot: &AppliedState) -> Result<(), Error> {
        let decided = self.state().progress.decided;
        let is_decided = snapshot.slot <= decided;
        if is_decided {
            self.require_same_history(snapshot)?;
        } else {
            self.require_announced(snapshot)?;
        }
        let active = self.state().active_epoch();
        let next_epoch = snapshot
            .configuration
            .as_ref()
            .filter(|next| next.epoch > active);
        if next_epoch.is_some_and(|next| next.start > snapshot.slot) {
            return Err(self.contract(format!(
                "a snapshot at {} names an epoch that begins above it",
                snapshot.slot
            )));
        }
        let above = rows::count_above(self.connection()?, self.path(), snapshot.slot)?;
        self.transact("install a snapshot in", |transaction| {
            if is_decided {
                transaction.discard_up_to(snapshot.slot);
            } else {
                let progress = &mut transaction.state().progress;
                progress.decided = snapshot.slot;
                progress.chain = snapshot.chain;
                transaction.discard_up_to(snapshot.slot);
                transaction.state().progress.rows = above;
            }
            if let Some(next) = next_epoch {
                transaction.begin_epoch(next)?;
            }
            transaction.update_meta(|meta| meta.incoming = None);
            Ok(())
        })?;
        tracing::info!(
            path = %self.path().display(), slot = %snapshot.slot, decided_before = %decided,
            "snapshot installed"
        );
        Ok(())
    }

    /// Refuses a snapshot above the commit index that was not announced, that is of an epoch before
    /// the active one, or that would hide the loss of undecided rows.
    fn require_announced(&self, snapshot: &AppliedState) -> Result<(), Error> {
        let state = self.state();
        let epoch = snapshot
            .configuration
            .as_ref()
            .map_or(Epoch::FIRST, |configuration| configuration.epoch);
        let active = state.active_epoch();
        if !self.has_pending_install(snapshot) {
            return Err(self.contract(format!(
                "a snapshot at {} was installed without an announcement",
                snapshot.slot
            )));
        }
        if epoch < active {
            return Err(self.contract(format!(
                "a snapshot at {} is of epoch {epoch}, the log of epoch {active}",
                snapshot.slot
            )));
        }
        self.count_rows(state.progress.decided.max(state.meta.compacted_to))
    }

    /// Refuses a snapshot at or below the commit index if the log has another chain at its slot.
    fn require_same_history(&self, snapshot: &AppliedState) -> Result<(), Error> {
        let state = self.state();
        let found = if snapshot.slot == state.progress.decided {
            Some(state.progress.chain)
        } else if snapshot.slot <= state.meta.compacted_to || snapshot.slot == Slot::GENESIS {
            None
        } else {
            // A damaged row proves nothing about the history.
            let row = self.find(snapshot.slot)?;
            row.and_then(Result::ok).map(|entry| entry.chain)
        };
        match found {
            Some(found) if found != snapshot.chain => Err(Error::Diverged {
                path: self.path().to_path_buf(),
                slot: snapshot.slot,
                found,
                other: "the snapshot",
                expected: snapshot.chain,
            }),
            _ => Ok(()),
        }
    }
}
