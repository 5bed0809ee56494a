//! Deleting a room.

use machine::search::Search;
use machine::{Caller, FileId, HistoryRange, ReadRefusal, RoomId, Seq, UserId, limits};
use proto::v1::command::Body;
use proto::v1::import_entry::Kind;
use proto::v1::*;

use super::group_sync::{members, room_of_group};
use crate::support::history::{self, GENERAL, entry, said};
use crate::support::sign_in::{ADMIN, ANN, BEN, OWNER, Team};
use crate::support::workspace::outgoing_hook;

fn delete(room: u64, name: &str) -> Body {
    let name = name.to_owned();
    Body::DeleteRoom(DeleteRoom { room, name })
}

#[test]
fn removes_the_content_and_frees_the_name() {
    let mut team = Team::new();
    let room = team.new_room(OWNER, "plans", false);
    let file = team.fixture.uploaded(OWNER, "blueprint");
    let post = PostMessage {
        room,
        body: "zeppelin".to_owned(),
        files: vec![file],
        ..PostMessage::default()
    };
    team.applied(OWNER, Body::PostMessage(post));
    team.applied(OWNER, Body::CreateOutgoingHook(outgoing_hook(room, 1)));
    let words = ["zeppelin", "blueprint", "ci.example"];
    assert_eq!(team.stored(&words), words);

    assert!(team.applied(ADMIN, delete(room, "plans")).jobs_changed);
    let record = team.audit().remove(0).1;
    assert_eq!(
        (record.action(), &*record.detail),
        (AuditAction::RoomDeleted, "plans")
    );
    assert_eq!(team.hits("zeppelin"), 0);
    let outline = team.outline("");
    assert!(outline.rooms.iter().all(|one| one.room != room));
    assert!(!outline.people.last().unwrap().active, "the webhook's bot");
    assert_ne!(team.new_room(ANN, "plans", false), room);

    team.run_retention();
    assert_eq!(team.stored(&words), [""; 0]);
    assert!(!team.has_file(file));
    team.reader().check_deeply().unwrap();
}

#[test]
fn needs_the_name_and_spares_general() {
    let mut team = Team::new();
    let room = team.new_room(OWNER, "plans", false);
    assert_eq!(
        team.send(OWNER, delete(room, "plan")),
        Err(RefusalCode::BadRequest)
    );
    let sent = team.send(OWNER, delete(GENERAL, "general"));
    assert_eq!(sent, Err(RefusalCode::Forbidden));
}

#[test]
fn deletes_a_large_room_in_steps_that_nobody_can_undo() {
    let mut team = Team::new();
    team.fixture.add_crowd(60);
    let last = BEN + 60;
    team.fixture.give_role(last, machine::Role::Admin);
    let group = team.fixture.group("crew", &Vec::from_iter(BEN..=last));
    let room = room_of_group(&mut team, group);
    team.run_retention();
    let keys = 1..=limits::EXPIRED_MESSAGES_MAX as u64 + 1;
    team.import(room, keys.map(|key| said(key, BEN, "text")));

    team.applied(OWNER, delete(room, "crew"));
    assert_eq!(team.audit()[0].1.detail, "", "the room was private");
    assert!(members(&team, room).contains(&last));
    let reopen = Body::ArchiveRoom(ArchiveRoom {
        room,
        archived: false,
    });
    assert_eq!(team.send(last, reopen), Err(RefusalCode::NotFound));
    assert_eq!(team.run_retention(), 4);
    assert!(members(&team, room).is_empty() && team.texts(room).is_empty());
}

#[test]
fn members_lose_access_before_their_removal() {
    let mut team = Team::new();
    team.fixture.add_crowd(60);
    let last = BEN + 60;
    let group = team.fixture.group("crew", &Vec::from_iter(BEN..=last));
    let room = room_of_group(&mut team, group);
    team.run_retention();
    let file = team.fixture.uploaded(BEN, "blueprint");
    let post = PostMessage {
        room,
        body: "@channel zeppelin".to_owned(),
        files: vec![file],
        ..PostMessage::default()
    };
    team.applied(BEN, Body::PostMessage(post));
    let root = team.head(room);
    team.say(last, room, "a reply", root);
    assert_eq!(team.hits("zeppelin"), 1);
    let user = UserId(last);
    let history = |team: &Team| {
        let range = HistoryRange::After(Seq(0));
        let page = team
            .reader()
            .history(Caller::User(user), RoomId(room), range, 1);
        page.unwrap().value.map(drop)
    };
    let sightings = |team: &Team| {
        let mut reader = team.reader();
        let search = Search {
            words: vec!["zeppelin".to_owned()],
            ..Search::default()
        };
        let state = reader.user_state(user).unwrap().value.unwrap();
        [
            history(team).is_ok(),
            state.rooms.iter().any(|one| one.room == room),
            reader
                .rooms(user)
                .unwrap()
                .value
                .iter()
                .any(|one| one.room == room),
            reader.file(user, FileId(file)).unwrap().value.is_some(),
            !reader.search(user, &search, 1).unwrap().hits.is_empty(),
            reader.mentions(user, None, 1).unwrap().value.hits.len() == 1,
            reader.threads(user, None, 1).unwrap().value.threads.len() == 1,
        ]
    };
    assert_eq!(sightings(&team), [true; 7]);

    team.applied(OWNER, delete(room, "crew"));
    assert!(members(&team, room).contains(&last));
    assert_eq!(sightings(&team), [false; 7]);
    assert_eq!(history(&team), Err(ReadRefusal::NoSuchRoom));
}

#[test]
fn a_later_import_restores_nothing() {
    let mut team = Team::new();
    let room = team.import_room(history::room("key", "old")).unwrap();
    team.applied(OWNER, delete(room, "old"));
    team.run_retention();
    assert_eq!(team.import_room(history::room("key", "old")), Ok(room));
    team.import(
        room,
        [said(1, ANN, "text"), entry(2, ANN, 0, Kind::Member(true))],
    );
    assert!(members(&team, room).is_empty() && team.texts(room).is_empty());
}
