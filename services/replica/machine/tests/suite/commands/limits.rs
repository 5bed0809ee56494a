//! The work per command, and the rows that it leaves behind, are limited.

use crate::support::{Fixture, command, delete, edit, mark_read, post, room_effects, user_effects};
use machine::search::{Index, Search};
use machine::{Caller, HistoryRange, Related, RoomId, Seq, UserId};
use paxos::ids::Slot;
use proto::v1::{
    ChangeProfile, Command, Effect, NotificationLevel, SetRoomWishes, command::Body, outcome,
    room_event::Kind, user_event,
};

const GENERAL: u64 = 1;
/// How often the tests edit one message.
const EDITS: u64 = 600;
const EDITS_WITH_TEXT: &str = "events WHERE kind = 70 AND instr(event, CAST('status' AS BLOB)) > 0";

fn count(fixture: &Fixture, of: &str) -> u32 {
    let connection = rusqlite::Connection::open(fixture.path()).unwrap();
    let count = format!("SELECT count(*) FROM {of}");
    connection.query_row(&count, [], |row| row.get(0)).unwrap()
}

/// A message with many edits, and its `seq`.
fn with_edits() -> (Fixture, u64) {
    let mut fixture = Fixture::with_people(&["Ann", "Bob"]);
    let cid = fixture.fresh_cid();
    let (_, effects) = fixture.one_applied(post(cid, 1, GENERAL, "status 0"));
    let seq = room_effects(&effects)[0].seq;
    let edits = (1..=EDITS).map(|n| edit(n, 1, GENERAL, seq, &format!("status {n}")));
    fixture.apply(edits.collect());
    (fixture, seq)
}

fn texts(events: &[proto::v1::RoomEvent]) -> usize {
    let text = |event: &proto::v1::RoomEvent| match &event.kind {
        Some(Kind::Message(message)) => message.body.contains("status"),
        Some(Kind::Edited(edited)) => edited.body.contains("status"),
        _ => false,
    };
    events.iter().filter(|event| text(event)).count()
}

/// How many of the message's texts are returned by versions, history, replay and search together.
fn shown(fixture: &Fixture, seq: u64) -> usize {
    let mut reader = fixture.machine.reader().unwrap();
    let (caller, room) = (Caller::User(UserId(1)), RoomId(GENERAL));
    let versions = reader.related(caller, room, Related::Versions(Seq(seq), Seq(0)), 500);
    let history = reader.history(caller, room, HistoryRange::Newest, 500);
    let mut index = Index::open(&fixture.path()).unwrap();
    while !index.catch_up().unwrap().is_complete() {}
    let wanted = Search {
        words: vec!["status".to_owned()],
        ..Search::default()
    };
    let replayed = fixture.replayed_after(Slot::GENESIS);
    let replayed: Vec<_> = room_effects(&replayed).into_iter().cloned().collect();
    texts(&versions.unwrap().value.unwrap().unwrap().events)
        + texts(&history.unwrap().value.unwrap().events)
        + texts(&replayed)
        + reader.search(UserId(1), &wanted, 50).unwrap().hits.len()
}

/// Property: a deletion erases the texts of a message's edits in batches, over the next entries. No read
/// returns them after the deletion.
#[test]
fn erases_texts_in_portions() {
    let (mut fixture, seq) = with_edits();
    assert!(shown(&fixture, seq) > 1000);
    let mut found = Vec::new();
    fixture.fresh(|cid| delete(cid, 1, GENERAL, seq));
    for _ in 0..3 {
        assert_eq!(shown(&fixture, seq), 0);
        found.push(count(&fixture, EDITS_WITH_TEXT));
        fixture.fresh(|cid| post(cid, 2, GENERAL, "and on"));
    }
    assert_eq!(found, [344, 88, 0]);
    assert_eq!(count(&fixture, "texts_to_forget"), 0);
    fixture.machine.reader().unwrap().check().unwrap();
}

/// Property: while a voter runs the first release, a deletion erases all texts at once, as that
/// release does.
#[test]
fn erases_texts_at_once_in_released_batches() {
    let mut fixture = Fixture::new();
    let mut entries = vec![fixture.log.released_batch(vec![
        crate::support::sign_up(1, "Ann", 1),
        post(2, 1, GENERAL, "status 0"),
    ])];
    let edits = (10..10 + EDITS).map(|n| edit(n, 1, GENERAL, 3, &format!("status {n}")));
    entries.push(fixture.log.released_batch(edits.collect()));
    entries.push(fixture.log.released_batch(vec![delete(3, 1, GENERAL, 3)]));
    fixture.machine.apply(&entries).unwrap();
    assert_eq!(count(&fixture, EDITS_WITH_TEXT), 0);
    assert_eq!(count(&fixture, "events WHERE kind = 70"), EDITS as u32);
}

fn set_level(number: u64, level: NotificationLevel) -> Command {
    let body = SetRoomWishes {
        room: GENERAL,
        level: level.into(),
        favourite: false,
        muted_until_ms: 0,
    };
    command(number, 1, Body::SetRoomWishes(body))
}

fn own_events(effects: &[Effect]) -> Vec<&user_event::Kind> {
    user_effects(effects)
        .into_iter()
        .filter(|event| event.user == 1)
        .filter_map(|event| event.kind.as_ref())
        .collect()
}

/// Property: the number of rows does not grow with the number of changed read markers and settings.
/// A replay has the latest values.
#[test]
fn replaces_events_of_settings() {
    let mut fixture = Fixture::with_people(&["Ann", "Bob"]);
    let levels = [NotificationLevel::All, NotificationLevel::Nothing];
    let mut rows = Vec::new();
    for round in 0..10 {
        for n in 0..20 {
            fixture.fresh(|cid| post(cid, 2, GENERAL, "hi"));
            fixture.fresh(|cid| mark_read(cid, 1, GENERAL, u64::MAX));
            fixture.fresh(|cid| set_level(cid, levels[n % 2]));
            let colour = ChangeProfile {
                colour: Some(n as u32 % 12 + 1),
                ..ChangeProfile::default()
            };
            fixture.fresh(|cid| command(cid, 1, Body::ChangeProfile(colour)));
        }
        if round >= 3 {
            let answers = "dedupe WHERE author = 1";
            rows.push((count(&fixture, "user_events"), count(&fixture, answers)));
        }
    }
    assert!(rows.iter().all(|found| *found == rows[0]), "{rows:?}");
    let replayed = fixture.replayed_after(Slot::GENESIS);
    let own = own_events(&replayed);
    assert_eq!(own.len(), 1 + 3, "{own:?}");
    let read = own.iter().find_map(|kind| match kind {
        user_event::Kind::Read(marker) => Some(marker.seq),
        _ => None,
    });
    let mut reader = fixture.machine.reader().unwrap();
    let state = reader.user_state(UserId(1)).unwrap().value.unwrap();
    assert_eq!(read, Some(state.rooms[0].read_seq));
    assert_eq!(state.rooms[0].read_seq, state.rooms[0].head);
    reader.check().unwrap();
}

/// Property: a read marker that is sent again never moves back, and a repeated setting does not
/// undo a later one.
#[test]
fn ignores_late_copies_of_settings() {
    let mut fixture = Fixture::with_people(&["Ann", "Bob"]);
    for _ in 0..4 {
        fixture.fresh(|cid| post(cid, 2, GENERAL, "hi"));
    }
    let first = mark_read(1, 1, GENERAL, 4);
    let second = mark_read(2, 1, GENERAL, 6);
    for command in [&first, &second, &first, &second] {
        let answer = fixture.one(command.clone());
        assert!(
            matches!(answer, outcome::Result::RoomChanged(_)),
            "{answer:?}"
        );
    }
    let old = set_level(3, NotificationLevel::All);
    fixture.one(old.clone());
    fixture.one(set_level(4, NotificationLevel::Nothing));
    assert!(fixture.one_applied(old).0.duplicate);
    let mut reader = fixture.machine.reader().unwrap();
    let state = reader.user_state(UserId(1)).unwrap().value.unwrap();
    assert_eq!(state.rooms[0].read_seq, 6);
    assert_eq!(state.rooms[0].level(), NotificationLevel::Nothing);
}

/// Property: while a voter runs the first release, answers to read markers are stored, as that
/// release does.
#[test]
fn stores_answers_to_markers_in_released_batches() {
    let mut fixture = Fixture::new();
    let batch = vec![
        crate::support::sign_up(1, "Ann", 1),
        post(2, 1, GENERAL, "a"),
        post(3, 1, GENERAL, "b"),
        mark_read(4, 1, GENERAL, 3),
        mark_read(5, 1, GENERAL, 4),
    ];
    let entry = fixture.log.released_batch(batch);
    fixture.machine.apply(&[entry]).unwrap();
    assert_eq!(count(&fixture, "dedupe"), 5);
    // The join, and both markers.
    assert_eq!(count(&fixture, "user_events"), 3);
}
