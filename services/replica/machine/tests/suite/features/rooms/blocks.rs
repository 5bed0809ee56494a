//! Hiding a direct room, and blocking a person's direct messages.

use machine::{Role, UserId};
use proto::v1::RefusalCode::{BadRequest, Forbidden, NotFound};
use proto::v1::command::Body;
use proto::v1::*;

use crate::support::team::{GENERAL, OWNER, mentions_in};
use crate::support::workspace::message;
use crate::support::{Fixture, edit, pin, react, room_effects, user_effects};

const ANN: u64 = 2;
const BOB: u64 = 3;
const CY: u64 = 4;

fn team() -> Fixture {
    Fixture::with_people(&["Owner", "Ann", "Bob", "Cy"])
}

fn direct(people: &[u64]) -> Body {
    let people = people.to_vec();
    Body::OpenDirectRoom(OpenDirectRoom { people })
}

fn room_of(f: &mut Fixture, author: u64, body: Body) -> u64 {
    match f.accept(author, body) {
        outcome::Result::RoomChanged(changed) => changed.room,
        other => panic!("{other:?}"),
    }
}

const fn hide(room: u64, hidden: bool) -> Body {
    Body::HideRoom(HideRoom { room, hidden })
}

const fn block(user: u64, blocked: bool) -> Body {
    Body::BlockPerson(BlockPerson { user, blocked })
}

/// Whether the room is hidden for Ann, and her unread count.
fn seen_by_ann(f: &Fixture, room: u64) -> (bool, u32) {
    let mut reader = f.machine.reader().unwrap();
    let state = reader.user_state(UserId(ANN)).unwrap().value.unwrap();
    let found = state.rooms.iter().find(|one| one.room == room).unwrap();
    (found.hidden, found.unread)
}

/// Runs a command. Returns the users who get an event about their room settings, each with whether
/// the room is now hidden.
fn announced(f: &mut Fixture, author: u64, body: Body) -> Vec<(u64, bool)> {
    let effects = f.attempt(author, body).unwrap().1;
    let events = user_effects(&effects).into_iter();
    let changes = events.filter_map(|event| match &event.kind {
        Some(user_event::Kind::Wishes(settings)) => Some((event.user, settings.hidden)),
        _ => None,
    });
    changes.collect()
}

#[test]
fn hides_a_conversation_until_a_message_arrives_or_the_user_opens_it() {
    let f = &mut team();
    let room = room_of(f, BOB, direct(&[ANN]));
    f.accept(BOB, message(room, "hello"));
    assert_eq!(announced(f, ANN, hide(room, true)), [(ANN, true)]);
    assert_eq!(announced(f, ANN, hide(room, true)), []);
    assert_eq!(seen_by_ann(f, room), (true, 0));
    let favourite = Body::SetRoomWishes(SetRoomWishes {
        room,
        favourite: true,
        ..SetRoomWishes::default()
    });
    assert_eq!(announced(f, ANN, favourite), [(ANN, true)]);
    assert_eq!(announced(f, BOB, direct(&[ANN])), []);
    assert_eq!(announced(f, BOB, message(room, "again")), [(ANN, false)]);
    assert_eq!(seen_by_ann(f, room), (false, 1));

    f.accept(ANN, hide(room, true));
    assert_eq!(announced(f, ANN, direct(&[BOB])), [(ANN, false)]);
    assert_eq!(f.refusal_code(ANN, hide(GENERAL, true)), Forbidden);
    assert_eq!(f.refusal_code(CY, hide(room, true)), NotFound);
}

#[test]
fn closes_the_conversation_of_the_two_until_the_block_is_lifted() {
    let f = &mut team();
    let room = room_of(f, BOB, direct(&[ANN]));
    let seq = mentions_in(&f.attempt(BOB, message(room, "hello")).unwrap().1).0;
    f.accept(ANN, block(BOB, true));
    let mut reader = f.machine.reader().unwrap();
    for (user, blocked) in [(ANN, vec![BOB]), (BOB, vec![])] {
        let stored = reader.notification_preferences(UserId(user)).unwrap();
        assert_eq!(stored.value.blocked, blocked);
    }
    let changes = [
        message(room, "more"),
        edit(0, BOB, room, seq, "changed").body.unwrap(),
        react(0, BOB, room, seq, "👍").body.unwrap(),
        pin(0, BOB, room, seq).body.unwrap(),
    ];
    for body in changes.clone() {
        assert_eq!(f.refusal_code(BOB, body.clone()), Forbidden, "{body:?}");
    }
    assert_eq!(f.refusal_code(ANN, message(room, "one way")), Forbidden);
    f.accept(BOB, message(GENERAL, "rooms are not affected"));

    f.accept(ANN, block(BOB, false));
    for body in changes {
        f.accept(BOB, body);
    }
}

#[test]
fn stops_new_conversations_and_invitations_but_silences_no_one_in_a_group() {
    let f = &mut team();
    let group = room_of(f, BOB, direct(&[ANN, CY]));
    f.accept(ANN, block(BOB, true));
    f.accept(ANN, hide(group, true));
    assert_eq!(announced(f, BOB, message(group, "still here")), []);
    assert_eq!(announced(f, CY, message(group, "so am I")), [(ANN, false)]);

    assert_eq!(f.refusal_code(BOB, direct(&[ANN])), Forbidden);
    assert_eq!(f.refusal_code(BOB, direct(&[OWNER, ANN])), Forbidden);
    let name = "own".to_owned();
    let private = true;
    let room = room_of(f, BOB, Body::CreateRoom(CreateRoom { name, private }));
    let add = Body::AddMember(AddMember { room, user: ANN });
    assert_eq!(f.refusal_code(BOB, add.clone()), Forbidden);
    f.give_role(BOB, Role::Moderator);
    f.accept(BOB, add);
}

#[test]
fn blocks_only_another_account_that_the_user_can_see() {
    let f = &mut team();
    assert_eq!(f.refusal_code(ANN, block(ANN, true)), BadRequest);
    f.accept(CY, Body::LeaveRoom(LeaveRoom { room: GENERAL }));
    f.give_role(CY, Role::Guest);
    for user in [BOB, 99] {
        assert_eq!(f.refusal_code(CY, block(user, true)), NotFound);
        f.accept(CY, block(user, false));
    }
}

#[test]
fn counts_and_lists_no_mention_for_a_blocked_person_in_a_group() {
    let f = &mut team();
    let group = room_of(f, BOB, direct(&[ANN, CY]));
    let root = mentions_in(&f.attempt(CY, message(group, "@Ann")).unwrap().1).0;
    f.accept(ANN, block(BOB, true));
    f.accept(BOB, message(group, "@Ann"));
    f.accept(BOB, message(GENERAL, "@Ann"));
    for author in [BOB, CY] {
        let reply = PostMessage {
            room: group,
            body: "reply".to_owned(),
            reply_to: root,
            ..PostMessage::default()
        };
        f.accept(author, Body::PostMessage(reply));
    }
    let seen = |f: &Fixture| {
        let state = f.machine.reader().unwrap().user_state(UserId(ANN));
        let mut rooms = state.unwrap().value.unwrap().rooms.into_iter();
        rooms.find(|one| one.room == group).unwrap()
    };
    let room = seen(f);
    let (in_room, thread) = (room.without_threads.unwrap(), &room.threads[0]);
    assert_eq!((room.unread, room.mentions), (4, 2));
    assert_eq!((in_room.unread, in_room.mentions), (2, 1));
    assert_eq!((thread.unread, thread.mentions), (2, 1));
    let listed = f.machine.reader().unwrap().mentions(UserId(ANN), None, 10);
    let hits = listed.unwrap().value.hits;
    let listed: Vec<_> = hits.iter().map(|hit| (hit.room, hit.author)).collect();
    assert_eq!(listed, [(GENERAL, BOB), (group, CY)]);

    f.accept(ANN, hide(group, true));
    assert_eq!((seen(f).unread, seen(f).threads), (0, vec![]));
}

/// A block would reject a reminder after its first effects, which stops a replica.
#[test]
fn allows_no_block_between_a_user_and_the_reminder_bot() {
    let mut team = crate::support::sign_in::Team::new();
    let text = "Stand-up".to_owned();
    team.applied(ANN, Body::AddReminder(AddReminder { at_ms: 1, text }));
    let reminder = team.fixture.machine.applied().slot.0 << 16;
    let sent = team.applied(0, Body::SendReminder(SendReminder { reminder }));
    let bot = room_effects(&sent.effects).last().unwrap().author;
    assert_eq!(team.send(ANN, block(bot, true)), Err(BadRequest));
    assert_eq!(team.send(bot, block(ANN, true)), Err(BadRequest));
}
