//! Transactions that stay open over several calls.

use crate::support::logs::any_log;
use crate::support::{Fixture, Log, post};
use machine::{Error, Machine};
use paxos::{Chain, Verified};
use proptest::collection::vec;
use proptest::prelude::*;

proptest! {
    #![proptest_config(ProptestConfig { cases: 48, ..ProptestConfig::default() })]

    /// Property: answers, effects and state do not depend on when transactions are committed.
    /// Readers see the last commit only. Entries that were not committed are missing after a
    /// restart, and the log provides them again.
    #[test]
    fn ignores_the_time_of_commits(
        log in any_log(),
        calls in vec((1..5_usize, any::<bool>()), 1..6),
    ) {
        let mut plain = Fixture::new();
        let expected = plain.machine.apply(&log.entries).unwrap();
        let hash = plain.machine.state_hash().unwrap();

        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("state.db");
        let mut machine = Machine::open(&path).unwrap();
        let mut reader = machine.reader().unwrap();
        let (mut found, mut committed) = (Vec::new(), machine.applied().slot);
        let mut rest = log.entries.as_slice();
        for (size, commit) in calls.iter().cycle() {
            if rest.is_empty() {
                break;
            }
            let (now, later) = rest.split_at((*size).min(rest.len()));
            found.extend(machine.advance(now).unwrap());
            prop_assert_eq!(machine.applied().slot, now[now.len() - 1].slot);
            if *commit {
                machine.commit().unwrap();
                committed = machine.applied().slot;
            }
            prop_assert_eq!(reader.applied().unwrap(), committed);
            rest = later;
        }
        prop_assert_eq!(&found, &expected);

        drop((machine, reader));
        let mut machine = Machine::open(&path).unwrap();
        prop_assert_eq!(machine.applied().slot, committed);
        let missing = log.entries.partition_point(|entry| entry.slot <= committed);
        machine.apply(&log.entries[missing..]).unwrap();
        prop_assert_eq!(machine.state_hash().unwrap(), hash);
    }
}

/// Property: an error rolls back the whole open transaction, and nothing that was committed before.
#[test]
fn rolls_back_an_open_transaction() {
    let mut fixture = Fixture::with_people(&["Ann"]);
    let before = (
        fixture.machine.applied().clone(),
        fixture.machine.state_hash().unwrap(),
    );
    let batch = |number| vec![post(number, 1, 1, "hi")];
    let first = fixture.log.batch(batch(1));
    let _skipped = fixture.log.batch(batch(2));
    let after_the_gap = fixture.log.batch(batch(3));
    fixture
        .machine
        .advance(std::slice::from_ref(&first))
        .unwrap();
    let error = fixture.machine.advance(&[after_the_gap]).unwrap_err();
    assert!(matches!(error, Error::Gap { .. }), "{error}");
    let now = (
        fixture.machine.applied().clone(),
        fixture.machine.state_hash().unwrap(),
    );
    assert_eq!(now, before);
    fixture.machine.commit().unwrap();
    fixture.machine.apply(&[first]).unwrap();
    let mut again = Log::new();
    again.entries.clone_from(&fixture.log.entries);
    again.entries.truncate(2);
    let mut clean = Fixture::new();
    clean.machine.apply(&again.entries).unwrap();
    assert_eq!(
        fixture.machine.state_hash().unwrap(),
        clean.machine.state_hash().unwrap()
    );
}

/// Property: a durable checkpoint commits the open transaction, so that everything that it reports
/// is in the file.
#[test]
fn commits_before_a_durable_checkpoint() {
    let mut fixture = Fixture::with_people(&["Ann"]);
    let entry = fixture.log.batch(vec![post(1, 1, 1, "hi")]);
    fixture.machine.advance(&[entry]).unwrap();
    let durable = fixture.machine.checkpoint_durable().unwrap().clone();
    assert_eq!(durable, *fixture.machine.applied());
    let mut reader = fixture.machine.reader().unwrap();
    assert_eq!(reader.applied().unwrap(), durable.slot);
}

#[test]
fn refuses_verified_entries_of_another_log_or_with_damage() {
    let mut fixture = Fixture::with_people(&["Ann"]);
    let applied = fixture.machine.applied().chain;
    let entry = fixture.log.batch(vec![post(1, 1, 1, "hi")]);
    let other = Chain([7; 32]);
    let foreign = entry.reproposed(other, entry.ballot);
    let mut damaged = entry.clone();
    damaged.crc ^= 1;
    let mut advance = |previous, entry| {
        let entries = Verified::new(previous, vec![entry]).unwrap();
        fixture.machine.advance_verified(&entries)
    };
    for (previous, entry) in [(other, foreign), (applied, damaged)] {
        let error = advance(previous, entry).unwrap_err();
        assert!(matches!(error, Error::Diverged { .. }), "{error}");
    }
    assert_eq!(advance(applied, entry).unwrap()[0].effects.len(), 1);
}
