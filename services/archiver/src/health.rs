//! What the archiver knows about its archive, shared between its tasks.
//!
//! Must hold: once the archive is found to lack something, it counts as broken until a listing shows
//! that it reaches as far again. A successful write is not enough, because storage may lose writes.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use proto::v1::{ArchivePosition, ArchiveProblem, ArchiverReport};
use tokio::time::Instant;

/// How long an operation must keep failing before it is reported. Longer than an election or a restart.
const FAILING_AFTER: Duration = Duration::from_secs(20);

#[derive(Clone, Default)]
pub(crate) struct Health(Arc<Mutex<Known>>);

#[derive(Default)]
struct Known {
    position: Option<ArchivePosition>,
    verified: Option<Instant>,
    defect: Option<Defect>,
    rolled_back_ms: u64,
    /// By operation: when it began to fail, and its latest error.
    failures: BTreeMap<&'static str, (Instant, String)>,
}

struct Defect {
    problem: ArchiveProblem,
    cause: String,
    /// The slot that the archive must reach to count as repaired.
    until: u64,
}

impl Health {
    fn known(&self) -> MutexGuard<'_, Known> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Sets the newest log entry that can be restored. Slot 0 means that there is no base backup.
    pub(crate) fn set_position(&self, position: ArchivePosition) {
        self.known().position = Some(position);
    }

    /// See `ArchiverReport::rolled_back_ms`.
    pub(crate) fn set_rolled_back(&self, ms: u64) {
        self.known().rolled_back_ms = ms;
    }

    /// Marks the archive as broken until it is verified up to the slot `until`.
    pub(crate) fn found(&self, problem: ArchiveProblem, cause: String, until: u64) {
        tracing::warn!("the archive is broken: {cause}");
        self.known().defect = Some(Defect {
            problem,
            cause,
            until,
        });
    }

    pub(crate) fn has_defect(&self) -> bool {
        self.known().defect.is_some()
    }

    /// Notes that a listing has shown everything that a restore to `slot` needs.
    pub(crate) fn verified(&self, slot: u64) {
        let mut known = self.known();
        known.verified = Some(Instant::now());
        if known
            .defect
            .take_if(|defect| slot >= defect.until)
            .is_some()
        {
            tracing::info!(slot, "the archive is complete again");
        }
    }

    pub(crate) fn failed(&self, operation: &'static str, error: &anyhow::Error) {
        let (mut known, cause) = (self.known(), format!("cannot {operation}: {error:#}"));
        let failure = known.failures.get(operation);
        let since = failure.map_or_else(Instant::now, |(since, _)| *since);
        known.failures.insert(operation, (since, cause));
    }

    pub(crate) fn succeeded(&self, operation: &'static str) {
        self.known().failures.remove(operation);
    }

    /// For a new session, which may never repeat the operations that failed in the last one.
    pub(crate) fn forget_failures(&self) {
        self.known().failures.clear();
    }

    /// Without the cluster's id.
    pub(crate) fn report(&self) -> ArchiverReport {
        let known = self.known();
        let oldest = known.failures.values().min();
        let failure = oldest.filter(|(since, _)| since.elapsed() >= FAILING_AFTER);
        // A lasting failure comes first, because it also prevents the repair of a defect.
        let (problem, cause) = match (failure, &known.defect) {
            (Some((_, cause)), _) => (ArchiveProblem::Failing, cause.clone()),
            (None, Some(defect)) => (defect.problem, defect.cause.clone()),
            (None, None) => (ArchiveProblem::Unspecified, String::new()),
        };
        let milliseconds = |at: Instant| at.elapsed().as_millis().try_into().unwrap_or(u64::MAX);
        ArchiverReport {
            cluster_id: String::new(),
            position: known.position,
            verified_ago_ms: known.verified.map(milliseconds),
            problem: problem.into(),
            cause,
            rolled_back_ms: known.rolled_back_ms,
        }
    }
}
