//! Tests the checks themselves with planted faults, each of which must be caught.
//!
//! A recording is changed as if the disk were worse than it reported, or as if the log had
//! acknowledged too early. If the crash points of `crash.rs` find no violation then, they would
//! miss real faults, too.

use std::collections::BTreeSet;
use std::sync::Arc;

use storage::{Disk, Event, FileId};

use crate::counters::Counters;
use crate::crash::{CrashPoints, WAL};
use crate::model::History;
use crate::recording::Recording;

/// A run with a restart, so that there is a checkpoint.
struct Run {
    disk: Arc<Disk>,
    events: Vec<Event>,
    history: History,
}

fn run(seed: u64) -> Run {
    let mut run = Recording::new(seed);
    run.steps(16).unwrap();
    run.stop();
    Run {
        events: run.disk.events(),
        disk: run.disk,
        history: run.history,
    }
}

impl Run {
    /// All files that ever had this name.
    fn files(&self, named: &str) -> BTreeSet<FileId> {
        let mut medium = self.disk.initial().clone();
        let mut files = BTreeSet::new();
        for event in &self.events {
            medium.apply(event);
            files.extend(medium.file(named));
        }
        files
    }

    /// The first violation in a changed recording.
    fn violation(&self, seed: u64, events: &[Event]) -> Option<String> {
        let points = CrashPoints::every(&self.disk, events, &self.history, seed);
        points.check(&mut Counters::default()).err()
    }

    fn without(&self, dropped: impl Fn(usize, &Event) -> bool) -> Vec<Event> {
        let events = self.events.iter().enumerate();
        events
            .filter(|(number, event)| !dropped(*number, event))
            .map(|(_, event)| event.clone())
            .collect()
    }

    /// The event at which the log first acknowledges something. Faults before it are harmless.
    fn first_acknowledgement(&self) -> usize {
        let marked = |event: &Event| matches!(event, Event::Marked { .. });
        self.events.iter().position(marked).unwrap()
    }

    /// The changed recordings, with a description of each fault.
    fn planted(&self) -> Vec<(&'static str, Vec<Event>)> {
        let start = self.first_acknowledgement();
        let (wals, logs) = (self.files(WAL), self.files("log.db"));
        let synced = |event: &Event, files: &BTreeSet<FileId>| matches!(event, Event::Synced { file } if files.contains(file));
        let any_sync =
            |event: &Event| matches!(event, Event::Synced { .. } | Event::DirectorySynced);
        vec![
            (
                "no sync has an effect (synchronous=OFF)",
                self.without(|number, event| number > start && any_sync(event)),
            ),
            (
                "every third sync has no effect",
                self.without(|number, event| number > start && number % 3 == 0 && any_sync(event)),
            ),
            (
                "no sync of the WAL has an effect",
                self.without(|_, event| synced(event, &wals)),
            ),
            (
                "checkpoints do not sync log.db (synchronous=NORMAL without its sync)",
                self.without(|number, event| number > start && synced(event, &logs)),
            ),
            (
                "directories are not synced",
                self.without(|_, event| *event == Event::DirectorySynced),
            ),
            ("acknowledged before the sync", self.acknowledged_early()),
            ("written without a request", self.unrequested()),
        ]
    }

    fn acknowledged_early(&self) -> Vec<Event> {
        let events = self.events.iter().map(|event| match event {
            Event::Marked { requested, .. } => Event::Marked {
                requested: *requested,
                acked: *requested,
            },
            other => other.clone(),
        });
        events.collect()
    }

    fn unrequested(&self) -> Vec<Event> {
        let events = self.events.iter().map(|event| match event {
            Event::Marked { requested, acked } => Event::Marked {
                requested: requested.saturating_sub(1),
                acked: acked.saturating_sub(1),
            },
            other => other.clone(),
        });
        events.collect()
    }
}

/// Each planted fault is caught, and the unchanged recording has no violation.
#[test]
fn catches_planted_faults() {
    let run = run(3);
    assert_eq!(
        run.violation(3, &run.events),
        None,
        "the recording itself is correct"
    );
    for (fault, events) in run.planted() {
        let violation = run.violation(3, &events);
        println!(
            "{fault}: {:.160}",
            violation.as_deref().unwrap_or("NOT CAUGHT")
        );
        assert!(violation.is_some(), "not caught: {fault}");
    }
}
