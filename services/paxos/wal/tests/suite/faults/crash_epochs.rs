//! Crashes around an epoch activation, a compaction and a snapshot installation: each happens
//! completely or not at all.
//!
//! A crash is simulated with a copy of the files, a torn tail by truncating the WAL at any byte.

use std::fs;
use std::io::{BufRead as _, BufReader};
use std::path::Path;
use std::process::Stdio;
use std::sync::mpsc::channel;

use crate::support::{activate, child, child_dir, decided, entries, named_by, seal, voter};
use bytes::Bytes;
use paxos::config::Configuration;
use paxos::entry::{Chain, Entry, EntryKind};
use paxos::ids::{Ballot, Epoch, PersistSeq, Slot, Timestamp};
use paxos::output::PersistOp;
use tempfile::TempDir;
use wal::{AppliedState, Completion, Wal};

/// The state that a crash must preserve.
#[derive(Clone)]
struct Image {
    promised: Ballot,
    /// The rows above `low`.
    rows: Vec<Entry>,
    /// The oldest state machine that can use the log: at the last compacted slot.
    low: AppliedState,
    /// The state machine at the commit index.
    high: AppliedState,
    /// The announced snapshot.
    incoming: Option<AppliedState>,
}

impl Image {
    fn epoch(&self) -> u64 {
        let active = self.high.configuration.as_ref();
        active.map_or(1, |configuration| configuration.epoch.0)
    }

    fn end(&self) -> (Chain, Slot) {
        match self.rows.last() {
            Some(row) => (row.chain, row.slot.next()),
            None => (self.low.chain, self.low.slot.next()),
        }
    }

    fn ballot(&self) -> Ballot {
        Ballot {
            epoch: Epoch(self.epoch()),
            ..crate::support::ballot(1, 2)
        }
    }

    /// Applies one more row.
    fn advance(applied: &mut AppliedState, row: &Entry) {
        let configuration = match row.kind {
            EntryKind::Seal => Some(named_by(row)),
            _ => applied.configuration.clone(),
        };
        *applied = AppliedState {
            configuration,
            ..crate::support::applied_at(row)
        };
    }

    /// The last of the first `count` rows above the commit index.
    fn undecided(&self, count: usize) -> Entry {
        let above = self.rows.iter().filter(|row| row.slot > self.high.slot);
        above.take(count).last().unwrap().clone()
    }

    fn decide(&mut self, up_to: Slot) {
        for row in &self.rows {
            if (self.high.slot.next()..=up_to).contains(&row.slot) {
                Self::advance(&mut self.high, row);
            }
        }
    }

    fn accept(&mut self, count: u64) -> PersistOp {
        let (chain, next) = self.end();
        let rows = entries(chain, next, count, self.ballot());
        self.promised = self.promised.max(self.ballot());
        self.rows.extend(rows.clone());
        PersistOp::Accept(rows)
    }

    /// Adds a row and a `Seal`, both decided, and two rows of the old epoch above them.
    fn end_epoch(&mut self) -> Vec<PersistOp> {
        let accept = self.accept(1);
        let last = self.rows.last().unwrap().clone();
        let end = seal(
            &crate::support::applied_at(&last),
            self.ballot(),
            self.epoch() + 1,
            &[2, 3, 1024 + self.epoch()],
        );
        self.rows.push(end.clone());
        let (chain, next) = self.end();
        let above = entries(chain, next, 2, self.ballot());
        self.decide(end.slot);
        let sealed = PersistOp::Accept([&end].into_iter().chain(&above).cloned().collect());
        vec![accept, sealed, activate(&end)]
    }

    fn compact(&mut self, up_to: Slot) -> PersistOp {
        for row in self.rows.iter().filter(|row| row.slot <= up_to) {
            Self::advance(&mut self.low, row);
        }
        self.rows.retain(|row| row.slot > up_to);
        PersistOp::Compact { up_to }
    }

    /// A snapshot from another replica, `ahead` slots above the last row, perhaps of a later epoch.
    fn snapshot(&self, ahead: u64, later: bool) -> AppliedState {
        let (chain, next) = self.end();
        let others = entries(chain, next, ahead, self.ballot());
        let last = others.last().unwrap();
        let mut applied = AppliedState {
            configuration: self.high.configuration.clone(),
            ..crate::support::applied_at(last)
        };
        if later {
            Self::advance(
                &mut applied,
                &seal(
                    &crate::support::applied_at(last),
                    self.ballot(),
                    self.epoch() + 2,
                    &[3, 4],
                ),
            );
        }
        applied
    }

    fn install(&mut self, applied: &AppliedState) {
        self.rows.clear();
        (self.low, self.high) = (applied.clone(), applied.clone());
        self.incoming = None;
    }

    /// Compares everything that the log returns for a state machine at `applied`.
    fn check(&self, wal: &mut Wal, applied: &AppliedState, context: &str) {
        let restored = wal.restore(applied).unwrap().restored;
        assert_eq!(restored.promised, self.promised, "{context}");
        assert_eq!(
            (restored.decided, restored.chain, restored.compacted_to),
            (self.high.slot, self.high.chain, self.low.slot),
            "{context}"
        );
        assert!(restored.damaged.is_empty(), "{context}");
        let active: Option<&Configuration> = wal.configuration();
        assert_eq!(active, self.high.configuration.as_ref(), "{context}");
        let mut rows: Vec<Entry> = wal
            .replay(applied, restored.decided)
            .flat_map(Result::unwrap)
            .collect();
        rows.extend(restored.undecided);
        let expected = self.rows.iter().filter(|row| row.slot > applied.slot);
        assert!(rows.iter().eq(expected), "{context}: the rows");
    }
}

/// Several commits, and what a crash after each of them must preserve.
struct Run {
    /// The files after the last commit.
    files: TempDir,
    /// For each commit: the length of the WAL, and the expected state.
    commits: Vec<(usize, Image)>,
}

fn run() -> Run {
    let dir = tempfile::tempdir().unwrap();
    let mut wal = voter(dir.path());
    let mut image = Image {
        promised: Ballot::ZERO,
        rows: Vec::new(),
        low: AppliedState::EMPTY,
        high: AppliedState::EMPTY,
        incoming: None,
    };
    let mut commits = Vec::new();
    let mut note = |image: &Image| {
        let length = fs::metadata(dir.path().join("log.db-wal")).unwrap().len();
        commits.push((usize::try_from(length).unwrap(), image.clone()));
    };
    note(&image);
    for round in 0..3 {
        let ops = [image.accept(5)];
        wal.commit(&ops).unwrap();
        note(&image);
        let up_to = image.undecided(3);
        image.decide(up_to.slot);
        wal.commit(&[decided(&up_to)]).unwrap();
        note(&image);
        let ops = image.end_epoch();
        wal.commit(&ops).unwrap();
        note(&image);
        let middle = image.rows[image.rows.len() / 2].slot;
        let ops = [image.compact(middle), image.accept(2)];
        wal.commit(&ops).unwrap();
        note(&image);
        let snapshot = image.snapshot(7 + round, round == 1);
        image.incoming = Some(snapshot.clone());
        wal.announce_snapshot(&snapshot).unwrap();
        note(&image);
        image.install(&snapshot);
        wal.install_snapshot(&snapshot).unwrap();
        note(&image);
    }
    let files = crate::support::copy(dir.path());
    Run { files, commits }
}

/// Wherever the WAL is truncated, all commits before that point are complete and no later one is
/// visible, with the state machine at its oldest and at its newest possible slot. An interrupted
/// snapshot installation is completed.
#[test]
fn keeps_transactions_atomic_after_torn_tail() {
    let run = run();
    let (first, last) = (run.commits[0].0, run.commits.last().unwrap().0);
    let near_commits = run
        .commits
        .iter()
        .flat_map(|(end, ..)| end.saturating_sub(2)..end + 3);
    let mut completed = 0;
    for cut in near_commits
        .chain((first..last).step_by(3001))
        .filter(|cut| (first..=last).contains(cut))
    {
        let at = run.commits.iter().rposition(|(end, ..)| *end <= cut);
        let (_, image) = &run.commits[at.unwrap()];
        let copy = crate::support::copy(run.files.path());
        let path = copy.path().join("log.db-wal");
        let bytes = fs::read(&path).unwrap();
        fs::write(&path, &bytes[..cut]).unwrap();
        let mut wal = Wal::open(copy.path()).unwrap();
        for applied in [&image.low, &image.high] {
            assert!(!wal.has_pending_install(applied), "cut at {cut}");
            image.check(&mut wal, applied, &format!("cut at {cut}"));
        }
        if let Some(snapshot) = &image.incoming {
            assert!(wal.has_pending_install(snapshot), "cut at {cut}");
            wal.install_snapshot(snapshot).unwrap();
            let (_, after) = &run.commits[at.unwrap() + 1];
            after.check(&mut wal, snapshot, &format!("cut at {cut}, completed"));
            completed += 1;
        }
    }
    assert!(completed > 10, "{completed}");
}

/// Number of rows in each epoch of the child.
const EPOCH_ROWS: u64 = 40;

/// The row `number` of the child process. Every [`EPOCH_ROWS`]th one is a `Seal`.
fn child_row(previous: Chain, number: u64) -> Entry {
    let epoch = number / EPOCH_ROWS + 1;
    let slot = Slot(Slot::FIRST.0 + number);
    let ballot = Ballot {
        epoch: Epoch(epoch),
        ..crate::support::ballot(1, 1)
    };
    let mut kind = EntryKind::Batch;
    let length = (number as usize * 7919) % 20_000;
    let mut payload = Bytes::from(vec![number.to_le_bytes()[0]; length]);
    if number % EPOCH_ROWS == EPOCH_ROWS - 1 {
        kind = EntryKind::Seal;
        payload = paxos::Seal {
            epoch: Epoch(epoch + 1),
            starter: paxos::NodeId(2),
            voters: [2, 3, 1024 + epoch].map(paxos::NodeId).into(),
        }
        .encode();
    }
    let at = Timestamp(number + 1);
    Entry::new(previous, slot, ballot, kind, at, payload)
}

/// The child's state machine, which is at the last compacted slot.
fn childs_state(wal: &Wal) -> AppliedState {
    let mut applied = AppliedState::EMPTY;
    while applied.slot < wal.compacted_to() {
        let number = applied.slot.next().0 - Slot::FIRST.0;
        let row = child_row(applied.chain, number);
        Image::advance(&mut applied, &row);
    }
    applied
}

/// Not a test of its own: writes rows, ends epochs and compacts until it is killed, and prints how
/// many rows are durable after each completion.
#[test]
#[ignore = "runs as a child process of other tests"]
fn child_writes() {
    let Some(dir) = child_dir() else { return };
    let mut wal = voter(&dir);
    let applied = childs_state(&wal);
    let restored = wal.restore(&applied).unwrap().restored;
    let mut chain = restored
        .undecided
        .last()
        .map_or(restored.chain, |row| row.chain);
    let mut last = restored.undecided.last().cloned();
    let end = last.as_ref().map_or(restored.decided, |row| row.slot);
    let mut number = end.next().0 - Slot::FIRST.0;
    let (sender, completions) = channel();
    let writer = wal
        .spawn(Box::new(move |completion| sender.send(completion).unwrap()))
        .unwrap();
    let handle = writer.handle();
    let mut seq = 0;
    loop {
        let mut ops = Vec::new();
        if let Some(last) = last.take() {
            // The previous row is decided. If it is a `Seal`, the next epoch begins.
            ops.push(match last.kind {
                EntryKind::Seal => activate(&last),
                _ => decided(&last),
            });
        }
        if number % 25 == 24 {
            let up_to = Slot(Slot::FIRST.0 + number - 15);
            ops.push(PersistOp::Compact { up_to });
        }
        let entry = child_row(chain, number);
        chain = entry.chain;
        last = Some(entry.clone());
        ops.push(PersistOp::Accept(vec![entry]));
        number += 1;
        seq += 1;
        // After an error this fails, and the error itself is among the completions.
        let _ = handle.persist(PersistSeq(seq), ops);
        if seq % 3 == 0 {
            match completions.recv().unwrap() {
                Completion::Persisted { seq: done, .. } => {
                    println!("durable {}", number - (seq - done.0));
                }
                Completion::Fatal(error) => panic!("{error}"),
            }
        }
    }
}

fn durable_rows(line: &str) -> Option<u64> {
    line.strip_prefix("durable ")?.parse().ok()
}

/// Compares all rows in the log with those that the child must have written, and returns their
/// number.
fn check_childs_log(dir: &Path, durable: u64) -> u64 {
    let mut wal = Wal::open(dir).unwrap();
    let applied = childs_state(&wal);
    let restored = wal.restore(&applied).unwrap().restored;
    assert!(restored.damaged.is_empty());
    let mut state = applied.clone();
    let replayed = wal.replay(&applied, restored.decided);
    for row in replayed.flat_map(Result::unwrap) {
        let number = row.slot.0 - Slot::FIRST.0;
        assert_eq!(row, child_row(state.chain, number));
        Image::advance(&mut state, &row);
    }
    assert_eq!(wal.configuration(), state.configuration.as_ref());
    let (mut chain, mut count) = (state.chain, state.slot.next().0 - Slot::FIRST.0);
    for row in restored.undecided {
        assert_eq!(row, child_row(chain, count));
        (chain, count) = (row.chain, count + 1);
    }
    assert!(
        count >= durable,
        "{durable} rows were reported durable, {count} are there"
    );
    count
}

/// Killing the process at any moment loses no row that was reported durable, while epochs end and
/// rows are compacted and deleted, even when it happens repeatedly to the same files.
#[test]
fn keeps_acknowledged_rows_after_kill_across_epochs() {
    let dir = tempfile::tempdir().unwrap();
    let mut total = 0;
    for cycle in 0..8_u64 {
        let mut process = child(concat!(module_path!(), "::child_writes"), dir.path())
            .stdout(Stdio::piped())
            .spawn()
            .unwrap();
        let reports = 1 + (cycle * 37) % 90;
        let mut lines = BufReader::new(process.stdout.take().unwrap()).lines();
        let numbers = lines.by_ref().map_while(Result::ok);
        let durable = numbers
            .filter_map(|line| durable_rows(&line))
            .nth(reports.try_into().unwrap())
            .unwrap();
        process.kill().unwrap();
        process.wait().unwrap();
        // Lines that the child printed before it was killed count as well.
        let rest = lines.map_while(Result::ok);
        let durable = rest
            .filter_map(|line| durable_rows(&line))
            .last()
            .unwrap_or(durable);
        let count = check_childs_log(dir.path(), durable);
        assert!(count > total, "cycle {cycle} wrote no rows");
        total = count;
    }
    let wal = Wal::open(dir.path()).unwrap();
    assert!(wal.configuration().is_some() && wal.compacted_to() > Slot::FIRST);
}
