//! Private and direct rooms, and commands that manage a room.

mod blocks;
mod controls;
mod deletion;
mod former_names;
mod group_sync;
mod hourly_limits;
mod long_lists;
pub(crate) mod managers;
mod room_settings;
mod sections;

use crate::support::{
    Fixture, code, command, create_room, edit, join, leave, post, react, room_effects, sign_up,
    user_effects,
};
use machine::{Caller, HistoryRange, ReadRefusal, Reader, Related, Role, RoomId, Seq, UserId};
use proptest::prelude::*;
use proto::v1::{
    AddMember, ArchiveRoom, Command, CreateRoom, Effect, OpenDirectRoom, RefusalCode, RemoveMember,
    RenameRoom, RoomKind, SetRole, SetTopic, command::Body, effect, outcome, room_event,
    user_event,
};

const SECRET: &str = "sesame";

fn create_private(number: u64, author: u64, name: &str) -> Command {
    let body = CreateRoom {
        name: name.to_owned(),
        private: true,
    };
    command(number, author, Body::CreateRoom(body))
}

fn direct(number: u64, author: u64, people: &[u64]) -> Command {
    let people = people.to_vec();
    command(
        number,
        author,
        Body::OpenDirectRoom(OpenDirectRoom { people }),
    )
}

fn add(number: u64, author: u64, room: u64, user: u64) -> Command {
    command(number, author, Body::AddMember(AddMember { room, user }))
}

fn remove(number: u64, author: u64, room: u64, user: u64) -> Command {
    command(
        number,
        author,
        Body::RemoveMember(RemoveMember { room, user }),
    )
}

fn rename(number: u64, author: u64, room: u64, name: &str) -> Command {
    let name = name.to_owned();
    command(number, author, Body::RenameRoom(RenameRoom { room, name }))
}

fn topic(number: u64, author: u64, room: u64, topic: &str) -> Command {
    let topic = topic.to_owned();
    command(number, author, Body::SetTopic(SetTopic { room, topic }))
}

fn archive(number: u64, author: u64, room: u64, archived: bool) -> Command {
    command(
        number,
        author,
        Body::ArchiveRoom(ArchiveRoom { room, archived }),
    )
}

fn room_of(answer: &outcome::Result) -> u64 {
    match answer {
        outcome::Result::RoomChanged(changed) => changed.room,
        other => panic!("{other:?}"),
    }
}

/// Property: the same set of users has one direct room, whichever of them opens it, in whatever order and
/// however often. All its members are notified.
#[test]
fn opens_one_direct_room_for_the_same_people() {
    let mut f = Fixture::with_people(&["Ann", "Bob", "Cleo"]);
    let (opened, effects) = f.one_applied(direct(10, 1, &[2]));
    let pair = room_of(&opened.result.unwrap());
    let notified: Vec<_> = user_effects(&effects)
        .into_iter()
        .map(|event| match event.kind.as_ref().unwrap() {
            user_event::Kind::Joined(joined) => (
                event.user,
                joined.kind(),
                joined.people.clone(),
                joined.name.clone(),
            ),
            other => panic!("{other:?}"),
        })
        .collect();
    let of = |user| (user, RoomKind::Direct, vec![1, 2], "Ann, Bob".to_owned());
    assert_eq!(notified, [of(1), of(2)]);
    for (number, author, people) in [(11, 2, &[1_u64][..]), (12, 1, &[1, 2, 2]), (13, 1, &[2])] {
        let (again, effects) = f.one_applied(direct(number, author, people));
        assert_eq!(room_of(&again.result.unwrap()), pair);
        assert_eq!(effects, []);
    }
    let group = room_of(&f.one(direct(14, 3, &[1, 2])));
    assert_ne!(group, pair);
    assert_eq!(room_of(&f.one(direct(15, 1, &[3, 2]))), group);
    // The commands below are rejected even when the room has a message.
    f.one(post(16, 1, pair, "hi"));
    for (number, people) in [(20, &[][..]), (22, &[2; 9])] {
        let refusal = f.refused(direct(number, 1, people));
        assert_eq!(code(&refusal), RefusalCode::BadRequest, "{people:?}");
    }
    assert_eq!(
        code(&f.refused(direct(23, 1, &[99]))),
        RefusalCode::NotFound
    );
    for command in [
        leave(30, 1, pair),
        add(31, 1, pair, 3),
        remove(32, 1, pair, 2),
        rename(33, 1, pair, "x"),
        archive(34, 1, pair, true),
    ] {
        assert_eq!(code(&f.refused(command)), RefusalCode::Forbidden);
    }
}

#[test]
fn opens_one_room_for_notes_that_nobody_else_can_enter() {
    let mut f = Fixture::with_people(&["Owner", "Ann"]);
    let (opened, effects) = f.one_applied(direct(10, 2, &[2]));
    let notes = room_of(&opened.result.unwrap());
    let Some(user_event::Kind::Joined(joined)) = &user_effects(&effects)[0].kind else {
        panic!("{effects:?}");
    };
    assert_eq!(joined.kind(), RoomKind::Direct);
    assert_eq!(joined.people, [2]);
    assert_eq!(room_of(&f.one(direct(11, 2, &[2]))), notes);
    assert_ne!(room_of(&f.one(direct(12, 1, &[2]))), notes);
    let posted = f.one(post(13, 2, notes, "milk"));
    assert!(matches!(posted, outcome::Result::MessagePosted(_)));
    assert_eq!(code(&f.refused(join(14, 1, notes))), RefusalCode::NotFound);
    assert_eq!(
        code(&f.refused(add(15, 2, notes, 1))),
        RefusalCode::Forbidden
    );
}

#[test]
fn rejects_notes_until_all_replicas_are_upgraded() {
    let mut f = Fixture::new();
    let batch = f
        .log
        .released_batch(vec![sign_up(1, "Ann", 1), direct(2, 1, &[1])]);
    let applied = f.machine.apply(&[batch]).unwrap().remove(0);
    let Some(outcome::Result::Refusal(refusal)) = &applied.outcomes[1].result else {
        panic!("{:?}", applied.outcomes);
    };
    assert_eq!(code(refusal), RefusalCode::BadRequest);
}

/// Property: each change of a room is an event, and is visible in every later read.
#[test]
fn emits_an_event_for_each_change() {
    let mut f = Fixture::with_people(&["Owner", "Ann", "Bob"]);
    f.one(create_room(10, 2, "lab"));
    let batch = vec![
        topic(11, 2, 2, " what we do "),
        rename(12, 2, 2, "labor"),
        add(13, 2, 2, 3),
        archive(14, 2, 2, true),
        archive(15, 2, 2, false),
        remove(16, 2, 2, 3),
    ];
    let before = f.machine.applied().slot;
    let applied = f.apply(batch);
    let kinds: Vec<_> = room_effects(&applied.effects)
        .into_iter()
        .map(|event| match event.kind.as_ref().unwrap() {
            room_event::Kind::Topic(topic) => format!("topic {}", topic.topic),
            room_event::Kind::Renamed(renamed) => format!("renamed {}", renamed.name),
            room_event::Kind::Added(added) => format!("{} added by {}", event.author, added.by),
            room_event::Kind::Archived(archived) => format!("archived {}", archived.archived),
            room_event::Kind::Removed(removed) => {
                format!("{} removed by {}", event.author, removed.by)
            }
            other => panic!("{other:?}"),
        })
        .collect();
    assert_eq!(
        kinds,
        [
            "topic what we do",
            "renamed labor",
            "3 added by 2",
            "archived true",
            "archived false",
            "3 removed by 2"
        ]
    );
    let mut reader = f.machine.reader().unwrap();
    assert_eq!(f.replayed_after(before), applied.effects, "word for word");
    let rooms = reader.rooms(UserId(3)).unwrap().value;
    let lab = rooms.iter().find(|room| room.room == 2).unwrap();
    assert_eq!(
        (&*lab.name, &*lab.topic, lab.joined),
        ("labor", "what we do", false)
    );
    // The old name is free, the new one is taken.
    f.one(create_room(20, 3, "lab"));
    assert_eq!(
        code(&f.refused(create_room(21, 3, "LABOR"))),
        RefusalCode::NameTaken
    );
    assert_eq!(
        code(&f.refused(rename(22, 2, 2, "general"))),
        RefusalCode::NameTaken
    );
    assert_eq!(
        code(&f.refused(topic(23, 2, 2, &"x".repeat(251)))),
        RefusalCode::BadRequest
    );
}

/// Property: an archived room can be read, left and, if it is public, joined. Posts, edits,
/// reactions and changes of its members, name or topic are rejected. New members are notified that
/// it is archived, also in a replay.
#[test]
fn keeps_an_archived_room_read_only() {
    let mut f = Fixture::with_people(&["Owner", "Ann", "Bob"]);
    f.one(create_room(10, 2, "lab"));
    f.one(post(11, 2, 2, "hi"));
    f.one(archive(12, 2, 2, true));
    for command in [
        post(13, 2, 2, "again"),
        remove(14, 2, 2, 2),
        add(15, 2, 2, 3),
        rename(16, 2, 2, "x"),
        topic(17, 2, 2, "x"),
        edit(22, 2, 2, 3, "x"),
        react(23, 2, 2, 3, "👍"),
    ] {
        assert_eq!(code(&f.refused(command)), RefusalCode::RoomArchived);
    }
    let mut reader = f.machine.reader().unwrap();
    let history = reader.history(Caller::User(UserId(2)), RoomId(2), HistoryRange::Newest, 9);
    assert_eq!(history.unwrap().value.unwrap().events.len(), 4);
    let before = f.machine.applied().slot;
    let (_, effects) = f.one_applied(join(30, 3, 2));
    let joined = user_effects(&effects)[0].kind.clone();
    assert!(matches!(joined, Some(user_event::Kind::Joined(room)) if room.archived));
    assert_eq!(f.replayed_after(before), effects, "word for word");
    let history = reader.history(Caller::User(UserId(3)), RoomId(2), HistoryRange::Newest, 9);
    assert_eq!(history.unwrap().value.unwrap().events.len(), 5);
    f.one(leave(31, 3, 2));
    f.one(archive(18, 2, 2, false));
    f.one(post(19, 2, 2, "again"));
    f.one(leave(20, 2, 2));
    assert_eq!(
        code(&f.refused(archive(21, 1, 1, true))),
        RefusalCode::Forbidden
    );
}

/// Property: the creator of a room, and moderators who are members, can manage it. Other members
/// cannot.
#[test]
fn lets_creators_and_moderators_manage_a_room() {
    let mut f = Fixture::with_people(&["Owner", "Maker", "Member", "Mod"]);
    let role = Role::Moderator.to_wire().into();
    f.one(command(9, 1, Body::SetRole(SetRole { user: 4, role })));
    f.one(create_room(10, 2, "lab"));
    f.one(join(11, 3, 2));
    for command in [
        rename(12, 3, 2, "x"),
        archive(13, 3, 2, true),
        remove(14, 3, 2, 2),
    ] {
        assert_eq!(code(&f.refused(command)), RefusalCode::Forbidden);
    }
    // A moderator who is not a member.
    assert_eq!(
        code(&f.refused(rename(15, 4, 2, "x"))),
        RefusalCode::NotMember
    );
    f.one(join(16, 4, 2));
    f.one(rename(17, 4, 2, "x"));
    f.one(remove(18, 4, 2, 3));
    f.one(topic(19, 2, 2, "by the maker"));
    assert_eq!(code(&f.refused(remove(20, 4, 2, 3))), RefusalCode::NotFound);
}

/// The reads that reveal the room to the user. Empty if the room is hidden from the user.
fn seen(reader: &mut Reader, user: UserId, room: RoomId) -> Vec<String> {
    let caller = Caller::User(user);
    let mut seen = Vec::new();
    if reader.members(caller, room).unwrap().value != Err(ReadRefusal::NoSuchRoom) {
        seen.push("members".to_owned());
    }
    for range in [
        HistoryRange::Newest,
        HistoryRange::Before(Seq(9)),
        HistoryRange::After(Seq(0)),
    ] {
        let history = reader.history(caller, room, range, 9).unwrap().value;
        if !matches!(history, Err(ReadRefusal::NoSuchRoom)) {
            seen.push(format!("{range:?}"));
        }
    }
    for which in [
        Related::Pinned,
        Related::Replies(Seq(2), Seq(0)),
        Related::Versions(Seq(2), Seq(0)),
    ] {
        let related = reader.related(caller, room, which, 9).unwrap().value;
        if !matches!(related, Err(ReadRefusal::NoSuchRoom)) {
            seen.push(format!("{which:?}"));
        }
    }
    let listed = reader.rooms(user).unwrap().value;
    seen.extend(
        listed
            .iter()
            .filter(|one| one.room == room.0)
            .map(|one| one.name.clone()),
    );
    let own = reader.user_state(user).unwrap().value.unwrap().rooms;
    seen.extend(
        own.iter()
            .filter(|one| one.room == room.0)
            .map(|one| one.name.clone()),
    );
    seen
}

/// A random command: its kind, the author, and the user that it names.
fn any_step() -> impl Strategy<Value = (u8, u64, u64)> {
    (0..9_u8, 1..5_u64, 1..5_u64)
}

fn step_of(number: u64, room: u64, (what, author, user): (u8, u64, u64)) -> Command {
    match what {
        0 | 1 => add(number, author, room, user),
        2 => remove(number, author, room, user),
        3 => leave(number, author, room),
        4 => rename(number, author, room, SECRET),
        5 => topic(number, author, room, SECRET),
        6 => archive(number, author, room, user % 2 == 0),
        7 => join(number, author, room),
        _ => post(number, author, room, SECRET),
    }
}

/// The users who are notified of a change of their membership.
fn notified_users(effects: &[Effect], room: u64) -> Vec<u64> {
    let mut notified = Vec::new();
    for effect in effects {
        if let Some(effect::Kind::User(event)) = &effect.kind {
            match event.kind.as_ref().unwrap() {
                user_event::Kind::Joined(joined) if joined.room == room => {
                    notified.push(event.user)
                }
                user_event::Kind::Left(left) if *left == room => notified.push(event.user),
                _ => {}
            }
        }
    }
    notified
}

fn is_oversight(step: (u8, u64, u64)) -> bool {
    let command = step_of(0, 0, step);
    command.author == 1
        && matches!(
            command.body,
            Some(Body::RenameRoom(_) | Body::ArchiveRoom(_))
        )
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 48, ..ProptestConfig::default() })]

    /// Property: to users outside, a private room looks like an unused id, in every read and every rejection.
    /// Only users who join or leave it are notified. The exception is the owner's oversight.
    #[test]
    fn hides_private_rooms_from_others(steps in prop::collection::vec(any_step(), 0..24)) {
        let mut f = Fixture::with_people(&["Owner", "Ann", "Bob", "Cleo"]);
        let room = room_of(&f.one(create_private(100, 2, SECRET)));
        let mut inside = std::collections::BTreeSet::from([2]);
        for (index, step) in steps.into_iter().enumerate() {
            let (_, author, _) = step;
            let (done, effects) = f.one_applied(step_of(200 + index as u64, room, step));
            let notified = notified_users(&effects, room);
            let refused = matches!(done.result, Some(outcome::Result::Refusal(_)));
            prop_assert!(refused || inside.contains(&author) || is_oversight(step), "{step:?} by an outsider");
            prop_assert!(!refused || effects.is_empty());
            for user in notified {
                prop_assert!(inside.remove(&user) || inside.insert(user));
            }
        }
        let nowhere = RoomId(4711);
        for user in (1..5_u64).filter(|user| !inside.contains(user)) {
            let mut reader = f.machine.reader().unwrap();
            prop_assert_eq!(seen(&mut reader, UserId(user), RoomId(room)), Vec::<String>::new());
            for what in (0..9).filter(|what| !is_oversight((*what, user, 1))) {
                let number = 1000 + user * 100 + u64::from(what);
                let real = f.refused(step_of(number, room, (what, user, 1)));
                let unreal = f.refused(step_of(number + 5000, nowhere.0, (what, user, 1)));
                prop_assert_eq!(real, unreal);
            }
            // Its name is free for other rooms, too.
            let free = f.one(create_private(2000 + user, user, SECRET));
            room_of(&free);
        }
        let public = f.one(create_room(3000, 1, SECRET));
        room_of(&public);
    }
}
