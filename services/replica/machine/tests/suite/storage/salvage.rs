//! Merging damaged copies of a state.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use machine::salvage::{Salvage, Tolerance, keep_copy, kept_copy};
use machine::{Caller, Error, HistoryRange, Machine, Reader, RoomId, Seq, StateHash, snapshot};
use paxos::entry::Entry;
use paxos::ids::Slot;
use proptest::prelude::*;
use proto::v1::{RoomEvent, outcome, room_event};
use rusqlite::Connection;

use crate::support::{Log, post, sign_up};

const PAGE: usize = 8192;
/// The number of entries that the older copy lacks.
const LAG: usize = 3;

struct States {
    log: Log,
    latest: Vec<u8>,
    older: Vec<u8>,
    /// The latest state as a snapshot, whose rows are in other pages.
    compacted: Vec<u8>,
    hash: StateHash,
    history: Vec<RoomEvent>,
}

fn text(number: u64) -> String {
    format!("message {number:03} {}", "text ".repeat(30))
}

static STATES: LazyLock<States> = LazyLock::new(|| {
    let mut log = Log::new();
    log.batch(vec![sign_up(1, "ada", 1), sign_up(2, "bob", 2)]);
    for batch in 0..30 {
        let numbers = batch * 10..batch * 10 + 10;
        log.batch(
            numbers
                .map(|n| post(100 + n, n % 2 + 1, 1, &text(n)))
                .collect(),
        );
    }
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("state.db");
    let (first, rest) = log.entries.split_at(log.entries.len() - LAG);
    let [older, latest] = [first, rest].map(|entries| {
        Machine::open(&path).unwrap().apply(entries).unwrap();
        fs::read(&path).unwrap()
    });
    let compacted = snapshot::make(&path, directory.path()).unwrap();
    States {
        compacted: fs::read(compacted.path()).unwrap(),
        hash: hash(&path),
        history: history(&path),
        log,
        latest,
        older,
    }
});

fn hash(path: &Path) -> StateHash {
    Reader::open(path).unwrap().state_hash().unwrap().value
}

fn history(path: &Path) -> Vec<RoomEvent> {
    let (mut reader, mut events) = (Reader::open(path).unwrap(), Vec::<RoomEvent>::new());
    loop {
        let after = HistoryRange::After(Seq(events.last().map_or(0, |event| event.seq)));
        let page = reader.history(Caller::Gateway, RoomId(1), after, 100);
        let page = page.unwrap().value.unwrap().events;
        if page.is_empty() {
            return events;
        }
        events.extend(page);
    }
}

/// A log that has been compacted up to the older copy.
fn recent_log(from: Slot, up_to: Slot) -> Vec<Entry> {
    let kept = &STATES.log.entries[STATES.log.entries.len() - LAG..];
    let wanted = kept.iter().skip_while(|entry| entry.slot != from);
    wanted
        .filter(|entry| entry.slot <= up_to)
        .cloned()
        .collect()
}

/// Merges the copies, and returns the directory and the merged file.
fn merge(copies: &[Vec<u8>], tolerance: Tolerance) -> Result<(tempfile::TempDir, PathBuf), Error> {
    let directory = tempfile::tempdir().unwrap();
    let mut salvage = Salvage::begin(&directory.path().join("salvage")).unwrap();
    for (number, copy) in copies.iter().enumerate() {
        let file = directory.path().join(format!("{number}.db"));
        fs::write(&file, copy).unwrap();
        salvage.add(&file).unwrap();
    }
    let at_least = STATES.log.entries.last().unwrap().slot;
    let merged = match salvage.whole(&recent_log, at_least) {
        Err(_) if tolerance != Tolerance::Nothing => salvage.with_losses(at_least, tolerance),
        merged => merged,
    };
    Ok((directory, merged?.path().to_path_buf()))
}

fn assert_whole(copies: &[Vec<u8>]) {
    let (_directory, merged) = merge(copies, Tolerance::Nothing).unwrap();
    assert_eq!(hash(&merged), STATES.hash);
}

fn position(file: &[u8], message: u64) -> usize {
    let text = text(message);
    let mut windows = file.windows(text.len());
    windows.position(|bytes| bytes == text.as_bytes()).unwrap()
}

/// Overwrites more of each message than a page's checksum can correct.
fn without_messages(file: &[u8], messages: &[u64]) -> Vec<u8> {
    let mut copy = file.to_vec();
    for message in messages {
        copy[position(file, *message)..][..20].fill(b'#');
    }
    copy
}

fn without_page(file: &[u8], index: usize) -> Vec<u8> {
    let mut copy = file.to_vec();
    copy[index * PAGE..][..PAGE].fill(0);
    copy
}

fn query(file: &Path, sql: &str) -> String {
    let connection = Connection::open(file).unwrap();
    let sql = format!("SELECT coalesce(group_concat(found), '') FROM ({sql})");
    connection.query_row(&sql, [], |row| row.get(0)).unwrap()
}

fn query_bytes(file: &[u8], sql: &str) -> String {
    let directory = tempfile::tempdir().unwrap();
    fs::write(directory.path().join("state.db"), file).unwrap();
    query(&directory.path().join("state.db"), sql)
}

fn without_root(file: &[u8], table: &str) -> Vec<u8> {
    let sql = format!("SELECT rootpage - 1 AS found FROM sqlite_schema WHERE name = '{table}'");
    without_page(file, query_bytes(file, &sql).parse().unwrap())
}

fn losses(file: &Path) -> String {
    query(file, "SELECT what || ' ' || seq AS found FROM losses")
}

#[test]
fn takes_each_message_of_one_page_from_a_copy_that_has_it() {
    let damaged = [[10, 11], [11, 12], [10, 12]];
    assert_whole(&damaged.map(|messages| without_messages(&STATES.latest, &messages)));
}

#[test]
fn takes_a_table_whose_only_page_is_zeroed_from_another_copy() {
    let tables = ["reactions", "polls", "accounts"];
    assert_whole(&tables.map(|table| without_root(&STATES.latest, table)));
}

#[test]
fn repairs_a_byte_an_index_the_position_and_the_schema_without_another_copy() {
    for file in [&STATES.latest, &STATES.compacted] {
        let mut copy = without_root(&without_root(file, "events_by_room"), "applied");
        copy[position(file, 10)] ^= 0x41;
        let roots = query_bytes(file, "SELECT rootpage - 1 AS found FROM sqlite_schema");
        let roots: Vec<usize> = roots.split(',').map(|root| root.parse().unwrap()).collect();
        let schema = (0..*roots.iter().max().unwrap()).filter(|page| !roots.contains(page));
        assert_whole(&[schema.fold(copy, |copy, page| without_page(&copy, page))]);
    }
}

#[test]
fn brings_an_older_copy_to_the_slot_of_the_latest() {
    let latest = without_root(&STATES.latest, "rooms");
    assert_whole(&[latest.clone(), without_root(&STATES.older, "audit")]);
    // This copy cannot apply the log, and its `rooms` has an old head.
    let stuck = without_root(&STATES.older, "dedupe");
    let error = merge(&[latest, stuck.clone()], Tolerance::AnyLosses).unwrap_err();
    assert!(error.finding().contains("table rooms"), "{error}");
    assert_whole(&[without_messages(&STATES.latest, &[10]), stuck]);
}

/// The pages of `dedupe` that contain the answer to this message.
fn without_answer(file: &[u8], message: u64) -> Vec<u8> {
    let cid = post(100 + message, 1, 1, "").cid;
    let is_answer = |page: &&mut [u8]| page[0] == 10 && page.windows(16).any(|bytes| bytes == cid);
    let mut copy = file.to_vec();
    copy.chunks_mut(PAGE)
        .filter(is_answer)
        .for_each(|page| page.fill(0));
    assert!(copy != file);
    copy
}

#[test]
fn takes_unchanged_rows_from_a_copy_at_another_slot() {
    let stuck = without_root(&STATES.older, "rooms");
    assert_whole(&[without_root(&STATES.latest, "accounts"), stuck.clone()]);
    // The table has changed since, but not in this page.
    assert_whole(&[without_answer(&STATES.latest, 10), stuck.clone()]);
    let changed = [without_answer(&STATES.latest, 299), stuck];
    assert!(merge(&changed, Tolerance::Nothing).is_err());
}

#[test]
fn takes_no_event_from_before_a_rewrite() {
    let rewritten =
        "UPDATE fingerprints SET value = (SELECT slot FROM applied) WHERE name = 'last rewrite'";
    let latest = without_messages(&changed(&STATES.latest, rewritten), &[10]);
    let copies = [latest, without_root(&STATES.older, "rooms")];
    assert!(merge(&copies, Tolerance::Nothing).is_err());
}

fn changed(file: &[u8], sql: &str) -> Vec<u8> {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("state.db");
    fs::write(&path, file).unwrap();
    Connection::open(&path).unwrap().execute_batch(sql).unwrap();
    fs::read(path).unwrap()
}

#[test]
fn proves_that_a_destroyed_page_or_part_of_it_had_no_rows() {
    let mut copy = without_root(&STATES.latest, "second_factors");
    let sql = "SELECT rootpage - 1 AS found FROM sqlite_schema WHERE name = 'accounts'";
    let page: usize = query_bytes(&copy, sql).parse().unwrap();
    copy[page * PAGE + 1000..][..100].fill(b'#');
    assert_whole(&[copy]);
}

/// The pages have valid checksums, as after a write that the disk has lost.
#[test]
fn does_not_copy_an_outdated_page() {
    for (change, is_history) in [
        ("UPDATE rooms SET head = head - 1", false),
        ("DELETE FROM events WHERE seq = 20", true),
    ] {
        let outdated = changed(&STATES.latest, change);
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("state.db");
        fs::write(&path, &outdated).unwrap();
        let error = snapshot::make(&path, directory.path()).unwrap_err();
        assert!(error.finding().contains("fingerprint"), "{error}");
        let mut reader = Reader::open(&path).unwrap();
        assert!(reader.check_pages().is_err());
        assert_eq!(reader.check_without_history().is_ok(), is_history);
        assert!(merge(std::slice::from_ref(&outdated), Tolerance::SafeLosses).is_err());
        assert_whole(&[outdated, without_root(&STATES.latest, "accounts")]);
    }
}

#[test]
fn keeps_no_outdated_row_that_gives_access() {
    for (table, row, count) in [("members", "1, 9, 1, 1", "2"), ("tickets", "1, x'00'", "0")] {
        let outdated = changed(
            &STATES.latest,
            &format!("INSERT INTO {table} VALUES ({row})"),
        );
        let (_directory, merged) = merge(&[outdated], Tolerance::SafeLosses).unwrap();
        let rows = query(&merged, &format!("SELECT count(*) AS found FROM {table}"));
        assert_eq!((losses(&merged), &*rows), (format!("{table} 0"), count));
    }
}

#[test]
fn loses_only_the_message_without_a_good_copy() {
    let copies = [without_messages(&STATES.latest, &[10, 299])];
    assert!(merge(&copies, Tolerance::Nothing).is_err());
    let (_directory, merged) = merge(&copies, Tolerance::SafeLosses).unwrap();
    let mut machine = Machine::open(&merged).unwrap();
    machine.reader().unwrap().check_deeply().unwrap();
    let found = history(&merged);
    assert_eq!(found.len(), STATES.history.len());
    let mut lost = Vec::new();
    for (found, sent) in found.iter().zip(&STATES.history) {
        if let (Some(room_event::Kind::Message(now)), Some(room_event::Kind::Message(before))) =
            (&found.kind, &sent.kind)
            && now.lost
        {
            assert!([text(10), text(299)].contains(&before.body) && now.body.is_empty());
            assert_eq!((now.msg_no, &now.cid), (before.msg_no, &before.cid));
            assert_eq!((found.seq, found.author), (sent.seq, sent.author));
            lost.push(format!("message {}", found.seq));
        } else {
            assert_eq!(found, sent);
        }
    }
    assert_eq!((lost.len(), losses(&merged)), (2, lost.join(",")));
    assert_retry_posts_nothing(&mut machine);
}

fn assert_retry_posts_nothing(machine: &mut Machine) {
    let mut log = STATES.log.clone();
    let retry = log.batch(vec![post(110, 1, 1, &text(10))]);
    let applied = machine.apply(&[retry]).unwrap().remove(0);
    let result = &applied.outcomes[0].result;
    assert!(matches!(result, Some(outcome::Result::MessagePosted(_))));
    assert!(applied.effects.is_empty());
}

#[test]
fn makes_the_loss_of_a_table_safe_or_leaves_it_to_an_operator() {
    // The fingerprints would show that some of these tables are empty.
    let unproven = without_root(&STATES.latest, "fingerprints");
    let lose = |table, tolerance| merge(&[without_root(&unproven, table)], tolerance);
    for (table, sql, expected) in [
        (
            "room_retention",
            "SELECT hold AS found FROM room_retention",
            "1",
        ),
        ("tokens", "SELECT count(*) AS found FROM sessions", "0"),
        (
            "read_markers",
            "SELECT count(*) AS found FROM read_markers",
            "2",
        ),
        ("dedupe", "SELECT count(*) AS found FROM dedupe", "300"),
    ] {
        let (_directory, merged) = lose(table, Tolerance::SafeLosses).unwrap();
        assert_eq!(losses(&merged), format!("{table} 0"));
        assert_eq!(query(&merged, sql), expected, "{table}");
        assert_retry_posts_nothing(&mut Machine::open(&merged).unwrap());
    }
    assert!(lose("second_factors", Tolerance::SafeLosses).is_err());
    assert!(lose("second_factors", Tolerance::AnyLosses).is_ok());
    assert!(lose("accounts", Tolerance::AnyLosses).is_err());
}

#[test]
fn keeps_a_copy_of_an_open_state_with_its_damage() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("state.db");
    fs::write(&path, without_messages(&STATES.older, &[10])).unwrap();
    let mut machine = Machine::open(&path).unwrap();
    machine
        .apply(&STATES.log.entries[STATES.log.entries.len() - LAG..])
        .unwrap();
    assert_eq!(keep_copy(&path).unwrap(), machine.applied().slot);
    let kept = fs::read(kept_copy(&path).unwrap()).unwrap();
    assert!(merge(std::slice::from_ref(&kept), Tolerance::Nothing).is_err());
    assert_whole(&[kept, without_root(&STATES.latest, "rooms")]);
    let why = machine.reader().unwrap().check_pages().unwrap_err();
    snapshot::condemn(&path, &why).unwrap();
    assert_eq!(kept_copy(&path), None);
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 12, max_shrink_iters: 0, ..ProptestConfig::default() })]

    /// Property: if each page is intact in one of three copies, the merge is the original state.
    #[test]
    fn needs_only_one_good_copy_of_each_page(
        good in prop::collection::vec(0..3_usize, STATES.latest.len() / PAGE),
        zeroed in prop::collection::vec(prop::bool::weighted(0.3), 3 * STATES.latest.len() / PAGE),
    ) {
        // A copy is reached through its position and the roots of the large tables.
        let needed = "SELECT rootpage - 1 AS found FROM sqlite_schema
                      WHERE name IN ('applied', 'events', 'dedupe')";
        let needed = query_bytes(&STATES.latest, needed);
        let copies = [0, 1, 2].map(|replica| {
            let mut copy = STATES.latest.clone();
            for (index, page) in copy.chunks_mut(PAGE).enumerate() {
                let is_needed = needed.split(',').any(|root| root == index.to_string());
                if good[index] != replica && zeroed[3 * index + replica] && !is_needed {
                    page.fill(0);
                }
            }
            copy
        });
        assert_whole(&copies);
    }

    /// Property: whatever is overwritten, a merge fails, equals the original or names what it has lost.
    #[test]
    fn never_hides_a_loss(
        damages in prop::collection::vec((any::<prop::sample::Index>(), 1..20_000_usize, any::<u8>()), 1..6),
    ) {
        let mut copy = STATES.compacted.clone();
        for (index, length, byte) in damages {
            // The rows of the large tables are at the end.
            let start = copy.len() - 1 - index.index(copy.len() / 4);
            copy[start..].iter_mut().take(length).for_each(|old| *old = byte);
        }
        if let Ok((_directory, merged)) = merge(&[copy], Tolerance::SafeLosses) {
            let losses = losses(&merged);
            prop_assert_eq!(losses.is_empty(), hash(&merged) == STATES.hash);
            let found = history(&merged);
            prop_assert_eq!(found.len(), STATES.history.len());
            for (found, sent) in found.iter().zip(&STATES.history) {
                let is_named = losses.split(',').any(|loss| loss.ends_with(&format!(" {}", sent.seq)));
                prop_assert!(found == sent || is_named, "{found:?}");
            }
        }
    }
}
