//! Calls that fail: an I/O error or a full disk at any write, sync or change of a name.
//!
//! The log continues differently after an error, so each fault needs a run of its own. It must
//! report the error, accept no more requests and write nothing more, and the acknowledged data must
//! be there, whatever part of the failed call reached the disk. An error may be ignored if it
//! causes no loss.

use std::sync::Arc;

use rustix::process::{Resource, getrlimit, setrlimit};
use storage::{Disk, Fault, FaultKind};
use wal::{AppliedState, Error};

use crate::counters::Counters;
use crate::crash::CrashPoints;
use crate::model::History;
use crate::recording::Recording;
use crate::verdict;

/// Requests of a run.
const REQUESTS: usize = 8;

const KINDS: [FaultKind; 6] = [
    FaultKind::WriteError,
    FaultKind::NoSpace { left_bytes: 0 },
    FaultKind::NoSpace { left_bytes: 700 },
    FaultKind::SyncError,
    FaultKind::SyncDirectoryError,
    FaultKind::NameError,
];

/// A run up to its first error.
struct Run {
    disk: Arc<Disk>,
    /// `None` if the log was not created.
    history: Option<History>,
    error: Option<Error>,
}

fn run(seed: u64, fault: Fault) -> Run {
    let disk = Arc::new(Disk::empty().unwrap());
    disk.inject(fault);
    let mut recording = match Recording::on(Arc::clone(&disk), seed) {
        Ok(recording) => recording,
        Err(error) => {
            return Run {
                disk,
                history: None,
                error: Some(error),
            };
        }
    };
    let error = recording.steps(REQUESTS).err();
    recording.stop();
    Run {
        disk,
        history: Some(recording.history),
        error,
    }
}

/// Whether the error matches the injected fault.
fn is_named(error: &Error, fault: FaultKind) -> bool {
    match fault {
        FaultKind::NoSpace { .. } => matches!(error, Error::NoSpace { .. } | Error::Io { .. }),
        _ => matches!(error, Error::Sqlite { .. } | Error::Io { .. }),
    }
}

/// Injects one fault into one run. Returns the number of the call that failed, or `None` if there
/// was no such call; and the violation, if any.
fn check_fault(
    seed: u64,
    fault: Fault,
    counters: &mut Counters,
) -> (Option<u64>, Result<(), String>) {
    let run = run(seed, fault);
    let Some(call) = run.disk.failed_call() else {
        return (None, Ok(()));
    };
    let what = format!("{:?} of {}", call.kind, call.name);
    match &run.error {
        Some(error) if !is_named(error, fault.kind) => {
            let why = format!("{what} failed, and the log reports: {error}");
            return (Some(call.number), Err(why));
        }
        Some(_) => counters.count("reported"),
        None => counters.count(&format!("ignored: {what}")),
    }
    let empty = History::new(
        verdict::open_image(&storage::Image::default(), &AppliedState::EMPTY)
            .unwrap()
            .state,
        &AppliedState::EMPTY,
    );
    let events = run.disk.events();
    let history = run.history.as_ref().unwrap_or(&empty);
    let points = CrashPoints {
        first: call.event.saturating_sub(1),
        every: 7,
        ..CrashPoints::every(&run.disk, &events, history, seed)
    };
    let checked = points.check(counters);
    let checked = checked.map_err(|why| format!("{what} failed, error {:?}: {why}", run.error));
    (Some(call.number), checked.map(drop))
}

/// Raises the limit of open files, because a log that fails keeps its files open until the process
/// ends.
fn allow_many_files() {
    let mut limit = getrlimit(Resource::Nofile);
    limit.current = limit.maximum;
    setrlimit(Resource::Nofile, limit).unwrap();
}

/// A disk error is reported with the right variant, nothing is written after it, and no
/// acknowledged data is lost (D1, D2).
#[test]
fn keeps_acknowledged_state_after_disk_errors() {
    allow_many_files();
    let mut counters = Counters::default();
    for seed in crate::seeds(0..1) {
        for kind in KINDS {
            let mut fault = Fault {
                from: 0,
                kind,
                lasting: matches!(kind, FaultKind::NoSpace { .. }),
            };
            loop {
                let (failed, checked) = check_fault(seed, fault, &mut counters);
                let Some(number) = failed else { break };
                checked.unwrap_or_else(|why| panic!("{fault:?}: {why}"));
                fault.from = number + 1;
            }
        }
    }
    counters.report("disk errors", &["reported"]);
    assert!(
        counters.get("reported") > 200,
        "every call of a run fails once"
    );
}
