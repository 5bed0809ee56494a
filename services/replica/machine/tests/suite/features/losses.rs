//! Lost events: how they are read, listed and deleted.

use machine::{FileChange, FileId, limits};
use paxos::ids::Slot;
use prost::Message as _;
use proto::v1::command::Body;
use proto::v1::*;
use rusqlite::params;
use rusqlite::types::Value;

use crate::support::history::{DAY_MS, GENERAL, expire, retention};
use crate::support::sign_in::{ANN, BEN, NO_ONE, OWNER, Team};
use crate::support::{command, delete, edit, room_effects, row_crc, token};

fn record(team: &Team, what: &str, room: u64, seq: u64) {
    let applied = team.fixture.machine.applied();
    let numbers = [room, seq, applied.slot.0, applied.timestamp.0].map(u64::cast_signed);
    let [room, seq, slot, at_ms] = numbers;
    let connection = crate::support::open_to_change(&team.fixture.path());
    let insert = "INSERT INTO losses VALUES (?1, ?2, ?3, ?4, ?5)";
    connection
        .execute(insert, params![what, room, seq, slot, at_ms])
        .unwrap();
}

/// Replaces a message or an edit in `general` by a placeholder, and leaves all other rows as they are.
fn lose(team: &Team, seq: u64) {
    let connection = crate::support::open_to_change(&team.fixture.path());
    let select = "SELECT eid, room, seq, kind, author, ts, reply_to, deleted, event FROM events
                  WHERE room = 1 AND seq = ?1";
    let read = |row: &rusqlite::Row<'_>| (0..9).map(|column| row.get(column)).collect();
    let mut row: Vec<Value> = connection
        .query_row(select, [seq.cast_signed()], read)
        .unwrap();
    let Value::Blob(encoded) = &row[8] else {
        panic!("{row:?}");
    };
    let mut event = RoomEvent::decode(&encoded[..]).unwrap();
    let what = match event.kind.as_mut().unwrap() {
        room_event::Kind::Message(message) => {
            (message.body, message.files, message.deleted) = (String::new(), Vec::new(), true);
            row[7] = Value::Integer(1);
            "message"
        }
        room_event::Kind::Edited(edited) => {
            edited.body.clear();
            "event"
        }
        other => panic!("{other:?}"),
    };
    row[8] = Value::Blob(event.encode_to_vec());
    let update = "UPDATE events SET deleted = ?2, event = ?3, crc = ?4 WHERE eid = ?1";
    connection
        .execute(update, params![row[0], row[7], row[8], row_crc(&row)])
        .unwrap();
    record(team, what, GENERAL, seq);
}

/// The text, `deleted` and `lost` of each message.
fn shown(team: &Team) -> Vec<(String, bool, bool)> {
    let messages = team.messages(GENERAL).into_iter();
    messages
        .map(|one| (one.body, one.deleted, one.lost))
        .collect()
}

fn losses(team: &Team) -> Vec<String> {
    team.reader().losses().unwrap()
}

/// Posts a message of Ann with a file, edits it, and returns its `seq` and the file.
fn post_with_file_and_edit(team: &mut Team) -> (u64, FileId) {
    let file = team.fixture.uploaded(ANN, "plan.txt");
    let post = Body::PostMessage(PostMessage {
        room: GENERAL,
        body: "first version".to_owned(),
        files: vec![file],
        ..PostMessage::default()
    });
    team.applied(ANN, post);
    let seq = team.head(GENERAL);
    team.fixture
        .fresh(|cid| edit(cid, ANN, GENERAL, seq, "second version"));
    (seq, FileId(file))
}

#[test]
fn an_export_of_selected_messages_names_a_lost_one() {
    let mut team = Team::new();
    let lost = team.say(ANN, GENERAL, "text", 0);
    lose(&team, lost);
    assert!(team.kept(GENERAL)[0].contains("was lost"));
}

#[test]
fn tells_a_lost_message_from_a_deleted_one() {
    let mut team = Team::new();
    let deleted = team.say(ANN, GENERAL, "deleted", 0);
    team.fixture.fresh(|cid| delete(cid, ANN, GENERAL, deleted));
    let (lost, _) = post_with_file_and_edit(&mut team);
    team.say(BEN, GENERAL, "intact", 0);
    lose(&team, lost);
    let expected = [
        ("", true, false),
        ("", true, true),
        ("intact", false, false),
    ];
    let expected = expected.map(|(text, deleted, lost)| (text.to_owned(), deleted, lost));
    assert_eq!(shown(&team), expected);

    let replayed = team.fixture.replayed_after(Slot::GENESIS);
    let marked = room_effects(&replayed).into_iter().filter(
        |event| matches!(&event.kind, Some(room_event::Kind::Message(message)) if message.lost),
    );
    assert!(marked.map(|event| event.seq).eq([lost]));
}

#[test]
fn shows_no_older_text_in_the_place_of_a_lost_edit() {
    let mut team = Team::new();
    let (seq, _) = post_with_file_and_edit(&mut team);
    lose(&team, seq + 1);
    assert_eq!(shown(&team), [(String::new(), true, true)]);
    team.fixture.fresh(|cid| delete(cid, ANN, GENERAL, seq));
    assert_eq!(shown(&team), [(String::new(), true, false)]);
}

#[test]
fn says_in_an_export_that_a_text_is_lost() {
    let mut team = Team::new();
    let message = team.say(ANN, GENERAL, "lost", 0);
    let (edited, _) = post_with_file_and_edit(&mut team);
    lose(&team, message);
    lose(&team, edited + 1);
    let request = ExportMessagesRequest {
        room: GENERAL,
        head: team.head(GENERAL),
        ..ExportMessagesRequest::default()
    };
    let transfer_response::Kind::Messages(page) =
        team.transfer(transfer_request::Kind::Messages(request))
    else {
        panic!("not a page of messages");
    };
    let named = page
        .messages
        .iter()
        .filter(|one| !one.deleted && one.body.contains("was lost"));
    assert!(named.map(|one| one.seq).eq([message, edited]), "{page:?}");
}

#[test]
fn deletes_the_file_and_the_edits_of_a_lost_message() {
    let by_author = |seq| (ANN, delete(0, ANN, GENERAL, seq).body.unwrap());
    let by_moderator = |seq| {
        let removal = TakeAwayMessage { room: GENERAL, seq };
        (OWNER, Body::TakeAwayMessage(removal))
    };
    let by_retention = |_| (NO_ONE, expire(GENERAL));
    let deletions: [&dyn Fn(u64) -> (u64, Body); 3] = [&by_author, &by_moderator, &by_retention];
    for deletion in deletions {
        let mut team = Team::new();
        let (seq, file) = post_with_file_and_edit(&mut team);
        lose(&team, seq);
        team.applied(OWNER, retention(0, 1, false));
        assert_eq!(team.due_rooms(), [0; 0]);
        team.wait(2 * DAY_MS);
        let (author, body) = deletion(seq);
        let applied = team.applied(author, body.clone());
        assert_eq!(applied.file_changes, [FileChange::Deleted(file)]);
        assert_eq!(shown(&team), [(String::new(), true, false)]);
        assert!(!format!("{:?}", team.events(GENERAL)).contains("version"));
        assert_eq!(losses(&team), [""; 0]);
        assert_eq!(team.applied(author, body).effects, []);
    }
}

#[test]
fn deletes_a_lost_message_with_its_erased_author() {
    let mut team = Team::new();
    let (seq, file) = post_with_file_and_edit(&mut team);
    lose(&team, seq);
    let erasure = Body::EraseAccount(EraseAccount {
        user: ANN,
        messages: true,
        rooms: false,
        session: token(OWNER),
    });
    team.fixture.fresh(|cid| command(cid, OWNER, erasure));
    for _ in 0..10 {
        team.applied(NO_ONE, expire(0));
    }
    assert_eq!(team.reader().file_size(file).unwrap().value, None);
    assert_eq!(losses(&team), [""; 0]);
}

#[test]
fn packs_no_thread_before_its_lost_reply_has_expired() {
    let mut team = Team::new();
    let root = team.say(ANN, GENERAL, "root", 0);
    team.wait(DAY_MS);
    let reply = team.say(BEN, GENERAL, "reply", root);
    lose(&team, reply);
    team.applied(OWNER, retention(0, 1, false));
    team.applied(NO_ONE, expire(GENERAL));
    team.wait(limits::PACK_AFTER_MS);
    team.applied(NO_ONE, expire(0));
    assert_eq!(losses(&team).len(), 1);
    team.wait(DAY_MS);
    team.applied(NO_ONE, expire(GENERAL));
    assert_eq!(losses(&team), [""; 0]);
}

#[test]
fn names_losses_in_a_bounded_list() {
    let mut team = Team::new();
    let (seq, file) = post_with_file_and_edit(&mut team);
    assert_eq!(team.reader().last_loss_ms(7).unwrap(), 0);
    for (what, room, seq) in [
        ("message", GENERAL, 10),
        ("message", GENERAL, 11),
        ("message", GENERAL, 13),
        ("event", GENERAL, 12),
        ("reactions", 0, 0),
    ] {
        record(&team, what, room, seq);
    }
    let expected = [
        "event 12 in room 1 (#general)",
        "messages 10 to 11 in room 1 (#general)",
        "message 13 in room 1 (#general)",
        "some rows of the table reactions",
    ];
    assert_eq!(losses(&team), expected);
    let described = team.reader().describe_files(&[FileId(1), file]).unwrap();
    let place = format!("attached to message {seq} in room 1 (#general)");
    assert_eq!(
        described,
        [format!("file {} \"plan.txt\", {place}", file.0)]
    );

    // The day for which `status` reports a loss begins with the next event.
    assert_eq!(team.reader().last_loss_ms(7).unwrap(), 7);
    team.wait(5 * DAY_MS);
    team.say(ANN, GENERAL, "later", 0);
    assert_eq!(team.reader().last_loss_ms(7).unwrap(), team.now_ms());

    for number in 0..limits::LOSS_LINES_MAX as u64 {
        record(&team, "message", GENERAL, 100 + 2 * number);
    }
    let lines = losses(&team);
    assert_eq!(lines[limits::LOSS_LINES_MAX..], ["more losses: 4"]);
}
