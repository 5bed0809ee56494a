//! Deleting the rooms that an erased account created.

use machine::{Caller, Role, RoomId, UserId, limits};
use proto::v1::command::Body;
use proto::v1::*;

use crate::support::history::{self, GENERAL, expire, hold_person, hold_room};
use crate::support::sign_in::{ADMIN, ANN, BEN, NO_ONE, OWNER, Team};
use crate::support::team::invitation;
use crate::support::workspace::set_role;
use crate::support::{command, post, token};

fn erasure(author: u64, user: u64, rooms: bool) -> Body {
    Body::EraseAccount(EraseAccount {
        user,
        messages: true,
        session: token(author),
        rooms,
    })
}

fn remaining(team: &Team) -> Vec<u64> {
    team.outline("").rooms.iter().map(|one| one.room).collect()
}

#[test]
fn deletes_what_the_account_created_and_nothing_else() {
    let mut team = Team::new();
    let created = [
        team.new_room(ANN, "public", false),
        team.new_room(ANN, "private", true),
        team.direct_room(ANN, BEN),
    ];
    team.applied(BEN, Body::JoinRoom(JoinRoom { room: created[0] }));
    team.say(BEN, created[0], "quokka", 0);
    team.say(ANN, created[1], "quokka", 0);
    team.say(BEN, created[2], "quokka", 0);
    let opened_by_another = team.direct_room(OWNER, ANN);
    team.say(OWNER, opened_by_another, "kept", 0);
    let imported = ImportRoom {
        people: vec![ANN, BEN + 1],
        ..history::room("key", "")
    };
    team.fixture.add_crowd(1);
    let imported = team.import_room(imported).unwrap();
    let [own, foreign] = [(ANN, "own"), (BEN, "foreign")].map(|(author, name)| {
        let (name, file) = (name.to_owned(), team.fixture.uploaded(author, "emoji.png"));
        team.applied(author, Body::AddEmoji(AddEmoji { name, file }));
        file
    });

    team.applied(ADMIN, erasure(ADMIN, ANN, true));
    let record = team.audit().remove(0).1;
    assert_eq!(
        (record.action(), record.user, &*record.detail),
        (AuditAction::AccountErased, ANN, "rooms")
    );
    team.run_retention();
    assert_eq!(remaining(&team), [GENERAL, opened_by_another, imported]);
    assert_eq!(team.texts(opened_by_another), ["kept"]);
    assert_eq!(team.stored(&["quokka"]), [""; 0]);
    assert_eq!(
        [own, foreign].map(|file| team.has_file(file)),
        [false, true]
    );
    team.reader().check_deeply().unwrap();
}

#[test]
fn invitations_hide_a_deleted_room_before_its_members_are_removed() {
    // From version 15 on, the invitation is revoked.
    for (version, expected) in [(14, &[0][..]), (15, &[])] {
        let mut team = Team::of_version(version);
        let room = team.new_room(ANN, "private", true);
        team.applied(ANN, Body::AddMember(AddMember { room, user: OWNER }));
        let to_room = CreateInvitation {
            room,
            ..invitation(90, 1, Role::Member)
        };
        team.applied(OWNER, Body::CreateInvitation(to_room));
        team.applied(ADMIN, erasure(ADMIN, ANN, true));
        for _ in 0..10 {
            if remaining(&team).contains(&room) {
                team.applied(NO_ONE, expire(0));
            }
        }
        let listed = team.reader().invitations(UserId(OWNER)).unwrap().value;
        let rooms: Vec<u64> = listed.iter().flatten().map(|one| one.room).collect();
        assert_eq!(rooms, expected);
    }
}

#[test]
fn spares_general_and_is_not_for_the_own_account() {
    let mut team = Team::new();
    for user in [ANN, ADMIN] {
        assert_eq!(
            team.send(user, erasure(user, user, true)),
            Err(RefusalCode::Forbidden)
        );
    }
    team.applied(OWNER, set_role(BEN, Role::Owner));
    team.applied(BEN, erasure(BEN, OWNER, true));
    team.run_retention();
    assert_eq!(remaining(&team), [GENERAL]);
}

#[test]
fn a_deleted_direct_room_keeps_no_name_of_its_people() {
    let mut team = Team::new();
    let (zebulon, _) = team
        .import_person(history::person("key", "Zebulon"))
        .unwrap();
    let room = team.direct_room(ANN, zebulon);
    team.applied(ADMIN, erasure(ADMIN, ANN, true));
    team.run_retention();
    let reopen = Body::OpenDirectRoom(OpenDirectRoom { people: vec![ANN] });
    assert_eq!(team.send(zebulon, reopen), Err(RefusalCode::NotFound));
    let again = ImportRoom {
        people: vec![ANN, zebulon],
        ..history::room("direct", "")
    };
    assert!(team.import_room(again).unwrap() > room);

    team.applied(ADMIN, erasure(ADMIN, zebulon, false));
    team.run_retention();
    assert_eq!(team.stored(&["Zebulon"]), [""; 0]);
}

#[test]
fn held_rooms_wait_under_the_rules_of_1_1() {
    let mut team = Team::of_version(14);
    let (held, free) = (
        team.new_room(ANN, "held", true),
        team.new_room(ANN, "free", true),
    );
    let with_ben = team.direct_room(ANN, BEN);
    team.applied(OWNER, hold_room(held, true));
    team.applied(OWNER, hold_person(BEN, true));
    team.applied(ADMIN, erasure(ADMIN, ANN, true));
    assert_eq!(remaining(&team), [GENERAL, held, free, with_ben]);
    team.run_retention();
    assert_eq!(remaining(&team), [GENERAL, held, with_ben]);
    team.applied(OWNER, hold_person(BEN, false));
    team.run_retention();
    assert_eq!(remaining(&team), [GENERAL, held]);
    team.fixture.log.version = limits::BATCH_VERSION;
    team.run_retention();
    assert_eq!(remaining(&team), [GENERAL], "the upgrade resumes the purge");
}

#[test]
fn clears_many_conversations_of_an_earlier_erasure_in_few_steps() {
    let mut team = Team::new();
    team.fixture.add_crowd(8);
    let (mut opens, mut posts) = (Vec::new(), Vec::new());
    for bits in 0..256_u64 {
        let others = (0..8)
            .filter(|bit| bits >> bit & 1 == 1)
            .map(|bit| BEN + 1 + bit);
        let people: Vec<u64> = others.chain([BEN]).collect();
        if people.len() < limits::DIRECT_MEMBERS_MAX {
            let room = GENERAL + 1 + opens.len() as u64;
            let open = Body::OpenDirectRoom(OpenDirectRoom { people });
            opens.push(command(team.fixture.fresh_cid(), ANN, open));
            posts.push(post(team.fixture.fresh_cid(), BEN, room, "quokka"));
        }
    }
    let count = opens.len();
    team.fixture.apply(opens);
    team.fixture.apply(posts);
    let sidebar = |team: &Team| {
        let state = team
            .reader()
            .user_state(UserId(BEN))
            .unwrap()
            .value
            .unwrap();
        let is_closed = |one: &&JoinedRoom| one.kind() != RoomKind::Public;
        state.rooms.iter().filter(is_closed).count()
    };
    team.applied(ADMIN, erasure(ADMIN, ANN, false));
    team.run_retention();
    assert_eq!(sidebar(&team), count);

    team.applied(ADMIN, erasure(ADMIN, ANN, true));
    for _ in 0..count.div_ceil(limits::DELETED_ROOMS_MAX) {
        team.applied(NO_ONE, expire(0));
    }
    assert_eq!(sidebar(&team), 0);
    // One step for each room would be hundreds.
    assert!(team.run_retention() < 50);
    let last = RoomId(GENERAL + count as u64);
    let members = team.reader().members(Caller::Gateway, last).unwrap().value;
    assert_eq!(members, Ok(Vec::new()));
    assert_eq!(team.stored(&["quokka"]), [""; 0]);
}

#[test]
fn a_held_account_keeps_the_rooms_that_it_left_under_the_rules_of_1_1() {
    let mut team = Team::of_version(14);
    let room = team.new_room(ANN, "earlier", true);
    team.say(ANN, room, "evidence", 0);
    team.applied(ANN, Body::LeaveRoom(LeaveRoom { room }));
    team.applied(OWNER, hold_person(ANN, true));
    team.applied(ADMIN, erasure(ADMIN, ANN, true));
    team.run_retention();
    assert_eq!(remaining(&team), [GENERAL, room]);
    assert_eq!(team.texts(room), ["evidence"]);
    team.applied(OWNER, hold_person(ANN, false));
    team.run_retention();
    assert_eq!(remaining(&team), [GENERAL]);
}

#[test]
fn topics_are_deleted_with_the_messages_unless_a_hold_of_1_1_keeps_them() {
    let mut team = Team::of_version(14);
    let [replaced, held] = ["replaced", "held"].map(|name| team.new_room(BEN, name, false));
    for room in [replaced, held] {
        team.applied(ANN, Body::JoinRoom(JoinRoom { room }));
    }
    let many = (0..limits::COMMAND_EFFECTS_MAX).map(|n| (ANN, GENERAL, format!("quokka {n}")));
    let others = [
        (ANN, replaced, "quokka"),
        (BEN, replaced, "plans"),
        (ANN, held, "wombat"),
    ];
    for (author, room, topic) in
        many.chain(others.map(|(author, room, topic)| (author, room, topic.to_owned())))
    {
        team.applied(author, Body::SetTopic(SetTopic { room, topic }));
    }
    let topics =
        |team: &Team| Vec::from_iter(team.outline("").rooms.into_iter().map(|one| one.topic));
    team.applied(OWNER, hold_room(held, true));
    let keep_messages = EraseAccount {
        user: ANN,
        session: token(ADMIN),
        ..EraseAccount::default()
    };
    let before = topics(&team);
    team.applied(ADMIN, Body::EraseAccount(keep_messages));
    team.run_retention();
    assert_eq!(topics(&team), before);

    let head = team.head(GENERAL);
    team.applied(ADMIN, erasure(ADMIN, ANN, true));
    team.run_retention();
    assert_eq!(topics(&team), ["", "plans", "wombat"]);
    assert_eq!(team.head(GENERAL), head + 1, "open clients get an event");
    assert_eq!(team.stored(&["quokka", "wombat"]), ["wombat"]);
    let again = import_entry::Kind::Topic("quokka".to_owned());
    team.import(GENERAL, [history::entry(1, ANN, 0, again)]);
    team.applied(OWNER, hold_room(held, false));
    team.run_retention();
    assert_eq!(topics(&team), ["", "plans", ""]);
    team.reader().check_deeply().unwrap();
}
