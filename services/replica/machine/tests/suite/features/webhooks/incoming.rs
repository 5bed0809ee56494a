//! Incoming webhooks: who posts, where, and whom the messages notify.

use machine::{Caller, HistoryRange, RoomId, Seq, UserId};
use proto::v1::{
    Command, CreateHook, DeleteHook, MessageEvent, PostMessage, RefusalCode, command::Body,
    outcome, room_event,
};

use crate::support::{Fixture, command, edit, room_effects};

const ANN: u64 = 1;
const BEN: u64 = 2;
const GENERAL: u64 = 1;

fn create(cid: u64, author: u64, name: &str, calls_room: bool) -> Command {
    let hook = CreateHook {
        name: name.to_owned(),
        secret_hash: vec![u8::try_from(name.len()).unwrap(); 32],
        room: GENERAL,
        calls_room,
    };
    command(cid, author, Body::CreateHook(hook))
}

fn created(fixture: &mut Fixture, name: &str, calls_room: bool) -> u64 {
    match fixture.fresh(|cid| create(cid, ANN, name, calls_room)) {
        outcome::Result::AccountCreated(created) => created.user,
        other => panic!("{other:?}"),
    }
}

fn posted(fixture: &mut Fixture, author: u64, calls_room: bool) -> MessageEvent {
    let message = PostMessage {
        room: GENERAL,
        body: "@room the disk is full, @Ben".to_owned(),
        shown_name: "Alertmanager".to_owned(),
        calls_room,
        ..PostMessage::default()
    };
    let answer = fixture.fresh(|cid| command(cid, author, Body::PostMessage(message)));
    let outcome::Result::MessagePosted(posted) = answer else {
        panic!("{answer:?}")
    };
    let mut reader = fixture.machine.reader().unwrap();
    let range = HistoryRange::After(Seq(posted.seq - 1));
    let page = reader.history(Caller::Gateway, RoomId(GENERAL), range, 1);
    match page.unwrap().value.unwrap().events.remove(0).kind {
        Some(room_event::Kind::Message(message)) => message,
        other => panic!("{other:?}"),
    }
}

#[test]
fn posts_as_a_bot_until_it_is_deleted() {
    let mut fixture = Fixture::with_people(&["Ann", "Ben"]);
    let refused = fixture.refused(create(900, BEN, "CI", false));
    assert_eq!(refused.code(), RefusalCode::Forbidden);
    let hook = created(&mut fixture, "CI", false);
    let mut reader = fixture.machine.reader().unwrap();
    let found = reader.hook(&[2; 32]).unwrap().value.unwrap();
    assert_eq!(
        (found.hook, found.name.as_str(), found.room),
        (hook, "CI", GENERAL)
    );
    assert!(
        reader
            .hooks(UserId(BEN), machine::RoomId(0))
            .unwrap()
            .value
            .is_none()
    );
    assert_eq!(
        reader
            .hooks(UserId(ANN), machine::RoomId(0))
            .unwrap()
            .value
            .unwrap()
            .len(),
        1
    );
    drop(reader);
    assert_eq!(posted(&mut fixture, hook, false).shown_name, "Alertmanager");
    let same = fixture.refused(create(901, ANN, "ci", false));
    assert_eq!(same.code(), RefusalCode::NameTaken);
    fixture.fresh(|cid| command(cid, ANN, Body::DeleteHook(DeleteHook { hook })));
    let mut reader = fixture.machine.reader().unwrap();
    assert!(reader.hook(&[2; 32]).unwrap().value.is_none());
    let late = PostMessage {
        room: GENERAL,
        body: "late".to_owned(),
        ..PostMessage::default()
    };
    let refused = fixture.refused(command(902, hook, Body::PostMessage(late)));
    assert_eq!(refused.code(), RefusalCode::Unauthenticated);
}

/// An integration must not notify everyone unless an admin allowed it. Only bots can set a
/// message's `shown_name`.
#[test]
fn notifies_the_room_only_with_permission() {
    let mut fixture = Fixture::with_people(&["Ann", "Ben"]);
    let quiet = created(&mut fixture, "CI", false);
    assert_eq!(posted(&mut fixture, quiet, false).mentions, [BEN]);
    let loud = created(&mut fixture, "Alarm", true);
    assert_eq!(posted(&mut fixture, loud, true).mentions, [0, BEN]);
    let person = posted(&mut fixture, ANN, false);
    assert_eq!(
        (person.mentions, person.shown_name),
        (vec![0, BEN], String::new())
    );
}

#[test]
fn lets_an_edit_notify_the_room_only_if_the_message_did() {
    let mut fixture = Fixture::with_people(&["Ann", "Ben"]);
    let bot = created(&mut fixture, "CI", true);
    for (author, calls_room, expected) in [
        (bot, false, vec![BEN]),
        (bot, true, vec![0, BEN]),
        (ANN, false, vec![0, BEN]),
    ] {
        let message = PostMessage {
            room: GENERAL,
            body: if author == bot { "@room" } else { "hi" }.to_owned(),
            calls_room,
            ..PostMessage::default()
        };
        let answer = fixture.fresh(|cid| command(cid, author, Body::PostMessage(message)));
        let outcome::Result::MessagePosted(sent) = answer else {
            panic!("{answer:?}")
        };
        let cid = fixture.fresh_cid();
        let change = edit(cid, author, GENERAL, sent.seq, "@room and @Ben");
        let (_, effects) = fixture.one_applied(change);
        let kind = room_effects(&effects)[0].kind.clone();
        let Some(room_event::Kind::Edited(edited)) = kind else {
            panic!("{effects:?}")
        };
        assert_eq!(edited.mentions, expected, "{author} {calls_room}");
    }
}
