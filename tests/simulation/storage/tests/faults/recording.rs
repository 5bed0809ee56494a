//! Runs the production log on a recorded disk, and marks in the recording what was requested and
//! acknowledged.

use std::sync::Arc;

use storage::Disk;
use wal::{AppliedState, Error, Wal};

use crate::crash::Survivor;
use crate::model::{History, Request};
use crate::verdict;
use crate::workload::{Payloads, Workload};

/// A production log on a recorded disk, with its expected states.
pub(crate) struct Recording {
    pub(crate) disk: Arc<Disk>,
    wal: Option<Wal>,
    pub(crate) history: History,
    workload: Workload,
    /// Number of acknowledged requests.
    pub(crate) acked: usize,
}

/// Executes a request in its own transaction.
pub(crate) fn execute(wal: &mut Wal, request: &Request) -> Result<(), Error> {
    match request {
        Request::Ops(ops) => wal.commit(ops).map(drop),
        Request::Genesis(genesis) => wal.install_genesis(genesis),
        Request::Confirm => wal.confirm_genesis(),
        Request::Peers(peers) => wal.remember_peers(peers),
        Request::Announce(snapshot) => wal.announce_snapshot(snapshot),
        Request::Install(snapshot) => wal.install_snapshot(snapshot),
    }
}

impl Recording {
    /// A new log on a disk without faults.
    pub(crate) fn new(seed: u64) -> Self {
        Self::on(Arc::new(Disk::empty().unwrap()), seed).unwrap()
    }

    /// A new log on an empty disk.
    ///
    /// # Errors
    /// The errors of the log, if a fault was injected.
    pub(crate) fn on(disk: Arc<Disk>, seed: u64) -> Result<Self, Error> {
        let mut wal = Wal::open(disk.path())?;
        let found = verdict::start(&mut wal, &AppliedState::EMPTY)?;
        disk.mark(0, 0);
        Ok(Self {
            disk,
            wal: Some(wal),
            history: History::new(found.state, &AppliedState::EMPTY),
            workload: Workload::new(seed, Payloads::Mixed, &AppliedState::EMPTY),
            acked: 0,
        })
    }

    /// Continues with the files after a crash.
    pub(crate) fn resume(survivor: &Survivor, seed: u64) -> Self {
        let disk = Arc::new(Disk::with_files(&survivor.image).unwrap());
        disk.mark(0, 0);
        let mut wal = Wal::open(disk.path()).unwrap();
        let found = verdict::start(&mut wal, &survivor.applied).unwrap();
        assert_eq!(found, survivor.found, "the same image, the same state");
        // First, a replica applies the slots that its log knows to be decided.
        let applied = &survivor.caught_up;
        Self {
            disk,
            wal: Some(wal),
            history: History::new(found.state, applied),
            workload: Workload::new(seed, Payloads::Mixed, applied),
            acked: 0,
        }
    }

    /// Executes one more request.
    pub(crate) fn step(&mut self) -> Result<(), Error> {
        let request = self.workload.next_request(&mut self.history, self.acked);
        let requested = self.history.requested();
        self.disk.mark(requested, self.acked);
        let wal = self.wal.as_mut().unwrap();
        if let Err(error) = execute(wal, &request) {
            let calls = self.disk.calls();
            let again = execute(wal, &request);
            assert!(
                matches!(again, Err(Error::Stopped)),
                "{again:?} after {error}"
            );
            self.wal = None;
            assert_eq!(self.disk.calls(), calls, "nothing is written after {error}");
            return Err(error);
        }
        self.acked = requested;
        self.disk.mark(requested, requested);
        Ok(())
    }

    /// Closes the log properly and opens it again.
    ///
    /// # Errors
    /// The errors of the log, if a fault was injected.
    pub(crate) fn restart(&mut self) -> Result<(), Error> {
        self.wal = None;
        let mut wal = Wal::open(self.disk.path())?;
        let applied = self.history.applied_states_after(self.acked, self.acked)[0];
        let found = verdict::start(&mut wal, applied)?;
        let number = verdict::matching(&self.history, self.acked, self.acked, applied, &found);
        assert_eq!(number, Ok(self.acked), "a proper restart changes nothing");
        self.wal = Some(wal);
        Ok(())
    }

    /// Executes `count` requests, with a restart in the middle.
    ///
    /// # Errors
    /// The errors of the log, if a fault was injected.
    pub(crate) fn steps(&mut self, count: usize) -> Result<(), Error> {
        for number in 0..count {
            if number == count / 2 {
                self.restart()?;
            }
            self.step()?;
        }
        Ok(())
    }

    /// Closes the log, and verifies that the recording is complete.
    pub(crate) fn stop(&mut self) {
        self.wal = None;
        self.disk.verify().unwrap();
    }
}
