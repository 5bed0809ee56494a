//! Crashes and their consequences: torn tails, damage inside the WAL, killed processes.
//!
//! A crash is simulated with a copy of the files, a torn tail by truncating the WAL at any byte.

use std::fs;
use std::io::{BufRead as _, BufReader};
use std::path::Path;
use std::process::Stdio;
use std::sync::mpsc::channel;

use crate::support::{ballot, child, child_dir, entries, voter};
use bytes::Bytes;
use paxos::entry::{Chain, Entry, EntryKind};
use paxos::ids::{Ballot, PersistSeq, Slot, Timestamp};
use paxos::output::PersistOp;
use proptest::prelude::*;
use tempfile::TempDir;
use testkit::SmallDisk;
use wal::{AppliedState, Completion, Error, Wal};

/// Several commits, and what a crash after each of them must preserve.
struct Run {
    /// The files after the last commit.
    files: TempDir,
    /// For each commit: the length of the WAL, the promise, and all rows.
    commits: Vec<(usize, Ballot, Vec<Entry>)>,
}

/// Commits one to three rows at a time, each time at a higher ballot, and a promise above that
/// ballot.
fn run(count: u64) -> Run {
    let dir = tempfile::tempdir().unwrap();
    let mut wal = voter(dir.path());
    let wal_length = || {
        let length = fs::metadata(dir.path().join("log.db-wal")).unwrap().len();
        usize::try_from(length).unwrap()
    };
    let mut rows: Vec<Entry> = Vec::new();
    let mut commits = vec![(wal_length(), Ballot::ZERO, Vec::new())];
    for number in 1..=count {
        let (chain, first) = rows.last().map_or((Chain::GENESIS, Slot::FIRST), |row| {
            (row.chain, row.slot.next())
        });
        let new = entries(chain, first, number % 3 + 1, ballot(2 * number, 1));
        rows.extend(new.clone());
        let promised = ballot(2 * number + 1, 3);
        wal.commit(&[PersistOp::Accept(new), PersistOp::Promise(promised)])
            .unwrap();
        commits.push((wal_length(), promised, rows.clone()));
    }
    let files = crate::support::copy(dir.path());
    Run { files, commits }
}

impl Run {
    /// Modifies the WAL in a copy of the files and restores the log there.
    fn open_with(&self, change: impl FnOnce(&mut Vec<u8>)) -> Result<(Ballot, Vec<Entry>), Error> {
        let copy = crate::support::copy(self.files.path());
        let path = copy.path().join("log.db-wal");
        let mut bytes = fs::read(&path).unwrap();
        change(&mut bytes);
        fs::write(&path, bytes).unwrap();
        let restored = Wal::open(copy.path())?
            .restore(&AppliedState::EMPTY)?
            .restored;
        Ok((restored.promised, restored.undecided))
    }

    /// The state that the first `length` bytes of the WAL must give.
    fn expected(&self, length: usize) -> (Ballot, Vec<Entry>) {
        let (_, promised, rows) = self
            .commits
            .iter()
            .rev()
            .find(|(end, ..)| *end <= length)
            .unwrap();
        (*promised, rows.clone())
    }
}

/// Wherever the WAL is truncated, all commits before that point keep their rows and promises, and
/// the torn rest is dropped without an error.
#[test]
fn keeps_persisted_rows_after_torn_tail() {
    let run = run(12);
    let (first, last) = (run.commits[0].0, run.commits.last().unwrap().0);
    let near_commits = run
        .commits
        .iter()
        .flat_map(|(end, ..)| end.saturating_sub(2)..end + 3);
    for cut in near_commits
        .chain((first..last).step_by(2003))
        .filter(|cut| (first..=last).contains(cut))
    {
        let found = run.open_with(|bytes| bytes.truncate(cut)).unwrap();
        assert_eq!(found, run.expected(cut), "cut at {cut}");
    }
}

/// Damage before the last transaction is refused. SQLite alone would drop everything after it
/// without an error.
#[test]
fn refuses_damage_before_last_transaction() {
    let run = run(12);
    let commits = run.commits.len();
    // Damages each byte of the file header, and then every 499th byte before the last transaction.
    let last_begin = run.commits[commits - 2].0;
    for at in (0..32).chain((32..last_begin).step_by(499)) {
        let error = run.open_with(|bytes| bytes[at] ^= 0x04).unwrap_err();
        assert!(
            matches!(error, Error::WalDamaged { .. }),
            "byte {at}: {error}"
        );
    }
    // A frame that the disk never wrote.
    let error = run
        .open_with(|bytes| bytes[last_begin - 4120..last_begin].fill(0))
        .unwrap_err();
    assert!(matches!(error, Error::WalDamaged { .. }), "{error}");
}

/// Damage in the last transaction is either rejected or mistaken for a torn tail, in which case
/// exactly that transaction is dropped. The writer's marker (an empty transaction) keeps
/// acknowledged rows out of this position.
#[test]
fn drops_at_most_the_damaged_last_transaction() {
    let run = run(12);
    let [.., (begin, ..), (end, ..)] = run.commits[..] else {
        panic!("at least two commits")
    };
    let mut dropped = 0;
    for at in (begin..end).step_by(97) {
        match run.open_with(|bytes| bytes[at] ^= 0x04) {
            Ok(found) => {
                assert_eq!(found, run.expected(begin), "byte {at}");
                dropped += 1;
            }
            Err(Error::WalDamaged { .. }) => {}
            Err(error) => panic!("byte {at}: {error}"),
        }
    }
    assert!(
        dropped > 0,
        "at least damage in the frame with the commit mark"
    );
}

/// A refused WAL stays unchanged, and is refused again.
#[test]
fn leaves_refused_wal_unchanged() {
    let run = run(5);
    let path = run.files.path().join("log.db-wal");
    let mut bytes = fs::read(&path).unwrap();
    bytes[5000] ^= 1;
    fs::write(&path, bytes).unwrap();
    let before = crate::support::files(run.files.path());
    for _ in 0..2 {
        let error = Wal::open(run.files.path()).unwrap_err();
        assert!(error.to_string().contains("log.db-wal"), "{error}");
        assert!(crate::support::files(run.files.path()) == before, "{error}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 12, ..ProptestConfig::default() })]

    /// After a crash at any moment the log continues. Later commits survive the next crash,
    /// although the WAL had a torn tail.
    #[test]
    fn keeps_new_commits_after_torn_tail(count in 1_u64..8, cut in 0.0_f64..1.0) {
        let run = run(count);
        let (first, last) = (run.commits[0].0, run.commits.last().unwrap().0);
        let cut = first + ((last - first) as f64 * cut) as usize;
        let path = run.files.path().join("log.db-wal");
        let mut bytes = fs::read(&path).unwrap();
        bytes.truncate(cut);
        fs::write(&path, bytes).unwrap();

        let mut wal = Wal::open(run.files.path()).unwrap();
        let (promised, mut rows) = run.expected(cut);
        let restored = wal.restore(&AppliedState::EMPTY).unwrap().restored;
        prop_assert_eq!((restored.promised, &restored.undecided), (promised, &rows));
        let (chain, next) =
            rows.last().map_or((Chain::GENESIS, Slot::FIRST), |row| (row.chain, row.slot.next()));
        let new = entries(chain, next, 1, ballot(99, 1));
        wal.commit(&[PersistOp::Accept(new.clone())]).unwrap();
        rows.extend(new);
        let crashed = crate::support::copy(run.files.path());
        let restored = Wal::open(crashed.path()).unwrap().restore(&AppliedState::EMPTY).unwrap().restored;
        prop_assert_eq!((restored.promised, restored.undecided), (ballot(99, 1), rows));
    }
}

/// The row `number` of the child process. The rows are large enough to cause checkpoints.
fn child_row(previous: Chain, number: u64) -> Entry {
    let payload = Bytes::from(vec![
        number.to_le_bytes()[0];
        (number as usize * 7919) % 60_000
    ]);
    let slot = Slot(Slot::FIRST.0 + number);
    Entry::new(
        previous,
        slot,
        ballot(1, 1),
        EntryKind::Batch,
        Timestamp(number),
        payload,
    )
}

/// Not a test of its own: writes rows until it is killed, and prints how many are durable after
/// each completion.
#[test]
#[ignore = "runs as a child process of other tests"]
fn child_writes() {
    let Some(dir) = child_dir() else { return };
    let mut wal = voter(&dir);
    let restored = wal.restore(&AppliedState::EMPTY).unwrap().restored;
    let mut chain = restored
        .undecided
        .last()
        .map_or(restored.chain, |row| row.chain);
    let first = restored.decided.distance_above(Slot::GENESIS) + restored.undecided.len() as u64;
    let (sender, completions) = channel();
    let writer = wal
        .spawn(Box::new(move |completion| sender.send(completion).unwrap()))
        .unwrap();
    let handle = writer.handle();
    let mut sent = 0;
    loop {
        for _ in 0..3 {
            let entry = child_row(chain, first + sent);
            // The commit index lags by one row, as it does in a replica.
            let hint = PersistOp::Decided {
                slot: entry.slot.prev(),
                chain,
            };
            chain = entry.chain;
            sent += 1;
            let accept = PersistOp::Accept(vec![entry]);
            let ops = if first + sent > 1 {
                vec![accept, hint]
            } else {
                vec![accept]
            };
            // After an error this fails, and the error itself is among the completions.
            let _ = handle.persist(PersistSeq(sent), ops);
        }
        match completions.recv().unwrap() {
            Completion::Persisted { seq, .. } => println!("durable {}", first + seq.0),
            Completion::Fatal(error) => panic!("{error}"),
        }
    }
}

/// The number of durable rows in a line of the child's output.
fn durable_rows(line: &str) -> Option<u64> {
    line.strip_prefix("durable ")?.parse().ok()
}

/// Compares all rows in the log with those that the child must have written, and returns their
/// number.
fn check_childs_rows(dir: &Path, durable: u64) -> u64 {
    let mut wal = Wal::open(dir).unwrap();
    let restored = wal.restore(&AppliedState::EMPTY).unwrap().restored;
    let decided = wal
        .replay(&AppliedState::EMPTY, restored.decided)
        .flat_map(Result::unwrap);
    let (mut chain, mut count) = (Chain::GENESIS, 0);
    for row in decided.chain(restored.undecided) {
        assert_eq!(row, child_row(chain, count));
        chain = row.chain;
        count += 1;
    }
    assert!(
        count >= durable,
        "{durable} rows were reported durable, {count} are there"
    );
    assert!(durable == 0 || restored.promised == ballot(1, 1));
    count
}

/// Killing the process at any moment loses no row that was reported durable, even when it happens
/// repeatedly to the same files, across checkpoints and restarts of the WAL.
#[test]
fn keeps_acknowledged_rows_after_kill() {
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
        let count = check_childs_rows(dir.path(), durable);
        assert!(count > total, "cycle {cycle} wrote no rows");
        total = count;
    }
}

/// When a real file system fills up, while the WAL is written or during a checkpoint, the writer
/// reports `NoSpace`, and no row that was reported durable is lost. Needs root or a user namespace;
/// `disk_full_tests.rs` covers the same without them.
#[test]
fn keeps_acknowledged_rows_on_full_file_system() {
    let test = concat!(
        module_path!(),
        "::keeps_acknowledged_rows_on_full_file_system"
    );
    let Some(disk) = SmallDisk::mount(72, test) else {
        return;
    };
    let output = child(concat!(module_path!(), "::child_writes"), disk.path())
        .output()
        .unwrap();
    assert!(!output.status.success(), "the child ends with an error");
    let errors = String::from_utf8_lossy(&output.stderr).into_owned();
    assert!(errors.contains("no space left for the log"), "{errors}");
    let durable = String::from_utf8_lossy(&output.stdout)
        .lines()
        .filter_map(durable_rows)
        .next_back()
        .unwrap();
    let refused = Wal::open(disk.path()).unwrap_err();
    assert!(matches!(refused, Error::LowSpace { .. }), "{refused}");
    // The operator enlarges the volume.
    let copy = crate::support::copy(disk.path());
    assert!(check_childs_rows(copy.path(), durable) > 1000);
}
