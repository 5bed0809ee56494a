//! Entries that cannot be applied: which step failed, and which steps are skipped.
//!
//! The machine cannot tell a bug from damage in its own file. So it reports a [`Failure`], and skips
//! the step only when it is told to ([`crate::Machine::skip`]). The replica does so once a majority
//! has failed alike: docs/adr/0018-a-bug-is-not-a-bad-disk.md
//!
//! A panic ends the process before anyone can be asked. [`note_panic`] therefore writes the step into
//! a file, and the next process reports that failure without running the step again.
//! Tests: below, and tests/suite/apply/failures.rs.

use std::cell::{Cell, RefCell};
use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use paxos::ids::Slot;
use prost::Message as _;
use proto::v1::{ApplyFailure, ApplyStep, apply_step};

use crate::limits;
use crate::model::error::Error;
use crate::storage::durable;

/// How the text of a failure begins if it was a panic.
const PANIC: &str = "a panic: ";

/// A part of the work for an entry that can be left out by itself.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Part {
    /// A registration, a change of voters, or the start of new rules.
    Entry,
    /// The command at this position of the batch.
    Command(u32),
    /// Erasing deleted texts and deleting expired uploads, which follows every entry.
    Upkeep,
    /// Writing the events that say which steps were skipped.
    Report,
}

/// One attempt at one part of an entry.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Step {
    pub slot: Slot,
    pub part: Part,
    /// How often this part was skipped before. Only a command has a second attempt, which stores its
    /// refusal.
    pub attempt: u32,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Failure {
    pub step: Step,
    /// The error, without anything that differs between replicas, such as a path.
    pub what: String,
}

impl Step {
    #[must_use]
    pub fn to_wire(self) -> ApplyStep {
        let (part, index) = match self.part {
            Part::Entry => (apply_step::Part::Entry, 0),
            Part::Command(index) => (apply_step::Part::Command, index),
            Part::Upkeep => (apply_step::Part::Upkeep, 0),
            Part::Report => (apply_step::Part::Report, 0),
        };
        ApplyStep {
            slot: self.slot.0,
            part: part.into(),
            index,
            attempt: self.attempt,
        }
    }

    /// `None` for a part that this program does not know.
    #[must_use]
    pub fn from_wire(step: &ApplyStep) -> Option<Self> {
        let part = match step.part() {
            apply_step::Part::Unspecified => return None,
            apply_step::Part::Entry => Part::Entry,
            apply_step::Part::Command => Part::Command(step.index),
            apply_step::Part::Upkeep => Part::Upkeep,
            apply_step::Part::Report => Part::Report,
        };
        Some(Self {
            slot: Slot(step.slot),
            part,
            attempt: step.attempt,
        })
    }
}

impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let slot = self.slot.0;
        match self.part {
            Part::Entry => write!(f, "the entry at slot {slot}"),
            Part::Command(index) => write!(f, "command {index} of slot {slot}"),
            Part::Upkeep => write!(f, "the upkeep after slot {slot}"),
            Part::Report => write!(f, "the report of what was skipped at slot {slot}"),
        }
    }
}

impl Failure {
    pub(crate) fn new(step: Step, what: &str) -> Self {
        let what = what.chars().take(limits::FAILURE_CHARS_MAX).collect();
        Self { step, what }
    }

    pub(crate) fn is_panic(&self) -> bool {
        self.what.starts_with(PANIC)
    }

    #[must_use]
    pub fn to_wire(&self) -> ApplyFailure {
        ApplyFailure {
            step: Some(self.step.to_wire()),
            what: self.what.clone(),
        }
    }

    #[must_use]
    pub fn from_wire(failure: &ApplyFailure) -> Option<Self> {
        let step = Step::from_wire(failure.step.as_ref()?)?;
        Some(Self::new(step, &failure.what))
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} cannot be applied ({})", self.step, self.what)
    }
}

// A panic hook has no arguments of ours, so it finds the step in the thread that panics.
thread_local! {
    static RUNNING: Cell<Option<Step>> = const { Cell::new(None) };
    static PANICS_FILE: RefCell<Option<Arc<Path>>> = const { RefCell::new(None) };
}

/// What a machine knows about steps of entries that it has not committed yet.
#[derive(Debug)]
pub(crate) struct Steps {
    /// In the order in which they failed, which is the same on all replicas.
    skipped: Vec<Step>,
    /// Steps at which earlier processes ended.
    panics: Vec<Failure>,
    panics_file: Arc<Path>,
}

impl Steps {
    /// Reads the panics beside a state, and forgets those of slots that it contains.
    pub(crate) fn open(state: &Path, applied: Slot) -> Result<Self, Error> {
        let panics_file = panics_file(state);
        let mut panics = read_panics(&panics_file)?;
        panics.retain(|failure| failure.step.slot > applied);
        if panics.is_empty() {
            durable::remove(&panics_file)?;
        }
        Ok(Self {
            skipped: Vec::new(),
            panics,
            panics_file: panics_file.into(),
        })
    }

    pub(crate) fn skip(&mut self, step: Step) {
        if !self.skipped.contains(&step) {
            self.skipped.push(step);
        }
    }

    pub(crate) fn skipped_at(&self, slot: Slot) -> impl Iterator<Item = Step> {
        let skipped = self.skipped.iter().copied();
        skipped.filter(move |step| step.slot == slot)
    }

    pub(crate) fn forget_up_to(&mut self, committed: Slot) {
        self.skipped.retain(|step| step.slot > committed);
    }

    /// To be called by the thread that applies entries, before the first [`Steps::begin`].
    pub(crate) fn enter_thread(&self) {
        RUNNING.set(None);
        PANICS_FILE.set(Some(Arc::clone(&self.panics_file)));
    }

    /// Makes the next error or panic one of this part. Returns how often the part was skipped.
    pub(crate) fn begin(&self, slot: Slot, part: Part) -> Result<u32, Error> {
        let skipped = self.skipped_at(slot).filter(|step| step.part == part);
        let attempt = skipped.count() as u32;
        let step = Step {
            slot,
            part,
            attempt,
        };
        RUNNING.set(Some(step));
        match self.panics.iter().find(|failure| failure.step == step) {
            Some(failure) => Err(Error::Failed(failure.clone())),
            None => Ok(attempt),
        }
    }
}

/// Ends the step that this thread runs, and returns it.
pub(crate) fn end_step() -> Option<Step> {
    RUNNING.take()
}

/// To be called by the panic hook. If this thread runs a step, the next [`crate::Machine`] on its
/// state fails at that step with [`Error::Failed`].
pub fn note_panic(message: &str) -> Result<(), Error> {
    let (Some(step), Some(file)) = (end_step(), PANICS_FILE.take()) else {
        return Ok(());
    };
    // Several steps of one entry may panic, each in a process of its own.
    let mut panics = read_panics(&file)?;
    panics.push(Failure::new(step, &format!("{PANIC}{message}")));
    let newest = &panics[panics.len().saturating_sub(limits::PANICS_KEPT_MAX)..];
    let encoded = newest
        .iter()
        .flat_map(|failure| failure.to_wire().encode_length_delimited_to_vec());
    durable::write_checked(&file, &encoded.collect::<Vec<u8>>())
}

pub(crate) fn panics_file(state: &Path) -> PathBuf {
    durable::with_suffix(state, ".panics")
}

/// What cannot be read counts as missing: the step then panics once more, and is written again.
fn read_panics(file: &Path) -> Result<Vec<Failure>, Error> {
    let bytes = durable::read_checked(file)?.unwrap_or_default();
    let (mut rest, mut panics) = (bytes.as_slice(), Vec::new());
    while let Ok(failure) = ApplyFailure::decode_length_delimited(&mut rest) {
        panics.extend(Failure::from_wire(&failure));
    }
    Ok(panics)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reports_each_panic_of_an_entry_to_the_next_process() {
        let directory = tempfile::tempdir().unwrap();
        let (state, slot) = (directory.path().join("state.db"), Slot(2000));
        let start = |applied| {
            let steps = Steps::open(&state, applied).unwrap();
            steps.enter_thread();
            steps
        };
        for index in [3, 5] {
            start(Slot(1999)).begin(slot, Part::Command(index)).unwrap();
            note_panic("overflow").unwrap();
        }
        let mut steps = start(Slot(1999));
        assert_eq!(steps.begin(slot, Part::Command(4)).unwrap(), 0);
        for index in [3, 5] {
            let Err(Error::Failed(failure)) = steps.begin(slot, Part::Command(index)) else {
                panic!("command {index} would run again");
            };
            assert_eq!(failure.what, "a panic: overflow");
            steps.skip(failure.step);
            assert_eq!(steps.begin(slot, Part::Command(index)).unwrap(), 1);
        }
        start(slot);
        note_panic("outside a step").unwrap();
        assert!(!panics_file(&state).exists());
    }
}
