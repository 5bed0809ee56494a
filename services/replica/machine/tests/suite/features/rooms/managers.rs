//! Room managers, their webhooks, and what admins can do in rooms that they are not in.

use machine::{Role, RoomId, UserId};
use proto::v1::RefusalCode::{BadRequest, Forbidden, NotFound};
use proto::v1::command::Body;
use proto::v1::*;

use super::controls::control;
use crate::support::sign_in::{ADMIN, ANN, Answer, BEN, OWNER, Team};
use crate::support::token;
use crate::support::workspace::message;

pub(crate) fn set_manager(room: u64, user: u64, manager: bool) -> Body {
    Body::SetManager(SetManager {
        room,
        user,
        manager,
    })
}

fn rename(team: &mut Team, author: u64, room: u64) -> Answer {
    let name = format!("room{}", team.fixture.fresh_cid());
    team.send(author, Body::RenameRoom(RenameRoom { room, name }))
}

/// Ann has created a private room, and added Ben.
fn with_room(mut team: Team) -> (Team, u64) {
    let room = team.new_room(ANN, "plans", true);
    team.applied(ANN, Body::AddMember(AddMember { room, user: BEN }));
    (team, room)
}

fn table(team: &Team, change: impl FnOnce(&mut GetRoomTableRequest)) -> GetRoomTableResponse {
    let mut request = GetRoomTableRequest {
        user: ADMIN,
        page: Some(TablePage {
            text: "plans".to_owned(),
            limit: 10,
            ..TablePage::default()
        }),
        private: true,
        ..GetRoomTableRequest::default()
    };
    change(&mut request);
    team.reader().room_table(&request).unwrap().unwrap()
}

#[test]
fn a_room_can_be_handed_over() {
    let (mut team, room) = with_room(Team::new());
    control(&mut team, ANN, room, |change| {
        change.announcement = Some(true)
    })
    .unwrap();
    assert_eq!(team.send(BEN, set_manager(room, BEN, true)), Err(Forbidden));
    team.applied(ANN, set_manager(room, BEN, true));
    assert_eq!(team.joined(BEN, room).managers, [ANN, BEN]);
    team.applied(BEN, set_manager(room, ANN, false));
    let (author, record) = team.audit().remove(0);
    assert_eq!(
        (author, record.action(), record.user),
        (BEN, AuditAction::ManagerDismissed, ANN)
    );
    for (user, expected) in [(ANN, Err(Forbidden)), (BEN, Ok(()))] {
        assert_eq!(rename(&mut team, user, room), expected);
        assert_eq!(team.send(user, message(room, "news")), expected);
    }
}

#[test]
fn a_manager_who_leaves_returns_as_a_member() {
    let (mut team, room) = with_room(Team::new());
    team.applied(ANN, Body::LeaveRoom(LeaveRoom { room }));
    team.applied(BEN, Body::AddMember(AddMember { room, user: ANN }));
    assert_eq!(team.joined(ANN, room).managers, [0; 0]);
    assert_eq!(rename(&mut team, ANN, room), Err(Forbidden));
}

#[test]
fn creators_become_managers_at_the_upgrade() {
    let (mut team, room) = with_room(Team::of_version(14));
    assert_eq!(team.joined(BEN, room).managers, [ANN]);
    assert_eq!(rename(&mut team, ADMIN, room), Err(NotFound));
    team.fixture.log.version = 15;
    assert_eq!(rename(&mut team, ANN, room), Ok(()));
    assert_eq!(team.joined(BEN, room).managers, [ANN]);
}

#[test]
fn an_admin_appoints_a_successor_without_getting_in() {
    let (mut team, room) = with_room(Team::new());
    let topic = "secret".to_owned();
    team.applied(ANN, Body::SetTopic(SetTopic { room, topic }));
    team.say(ANN, room, "secret", 0);
    assert_eq!(
        table(&team, |request| request.private = false),
        GetRoomTableResponse::default()
    );
    let found = table(&team, |request| request.only_manager = Some(ANN));
    let row = &found.rows[0];
    assert!(found.reveals_private && !format!("{found:?}").contains("secret"));
    assert_eq!((row.active_ms, row.room.as_ref().unwrap().head), (0, 0));

    team.set_active(ANN, false);
    assert_eq!(
        table(&team, |request| request.only_manager = Some(0)).total,
        1
    );
    for user in [ADMIN, OWNER, ANN, 4711] {
        assert_eq!(
            team.send(ADMIN, set_manager(room, user, true)),
            Err(BadRequest)
        );
    }
    for body in [
        Body::AddMember(AddMember { room, user: ADMIN }),
        Body::AddMembers(AddMembers {
            room,
            users: vec![ADMIN],
        }),
        Body::RemoveMember(RemoveMember { room, user: BEN }),
    ] {
        assert_eq!(team.send(ADMIN, body), Err(NotFound));
    }
    team.applied(ADMIN, set_manager(room, BEN, true));
    assert_eq!(
        table(&team, |request| request.only_manager = Some(0)).total,
        0
    );
    assert_eq!(rename(&mut team, BEN, room), Ok(()));
}

#[test]
fn an_admin_learns_nothing_of_direct_rooms() {
    let mut team = Team::new();
    let room = team.direct_room(ANN, BEN);
    assert_eq!(rename(&mut team, ADMIN, room), Err(NotFound));
    assert_eq!(
        team.send(ADMIN, set_manager(room, ANN, true)),
        Err(NotFound)
    );
    let request = GetPeopleTableRequest {
        user: ADMIN,
        room,
        ..GetPeopleTableRequest::default()
    };
    assert_eq!(
        team.reader().people_table(&request).unwrap().unwrap().total,
        0
    );
    let rooms = table(&team, |request| {
        (request.member, request.page) = (ANN, None)
    });
    assert_eq!(rooms.total, 1, "only `general`");
}

fn create_hook(team: &mut Team, author: u64, room: u64, number: u64) -> Answer<u64> {
    let hook = CreateHook {
        name: format!("Hook {number}"),
        secret_hash: token(number),
        room,
        calls_room: false,
    };
    match team.answer(author, Body::CreateHook(hook))? {
        outcome::Result::AccountCreated(created) => Ok(created.user),
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_webhook_works_while_its_manager_could_create_it() {
    let (mut team, room) = with_room(Team::new());
    let hook = create_hook(&mut team, ANN, room, 100).unwrap();
    let works = |team: &Team| team.reader().hook(&token(100)).unwrap().value.is_some();
    for enabled in [false, true] {
        let change = ChangeTeam {
            manager_webhooks: Some(enabled),
            ..ChangeTeam::default()
        };
        team.applied(ADMIN, Body::ChangeTeam(change));
        assert_eq!(works(&team), enabled);
        assert_eq!(create_hook(&mut team, ANN, room, 101).is_ok(), enabled);
    }
    let listed = |team: &Team, user, room| {
        let hooks = team
            .reader()
            .hooks(UserId(user), RoomId(room))
            .unwrap()
            .value;
        hooks.map(|hooks| hooks.len())
    };
    assert_eq!(
        [
            listed(&team, ANN, room),
            listed(&team, ANN, 0),
            listed(&team, BEN, room)
        ],
        [Some(2), None, None]
    );
    assert_eq!(
        team.send(BEN, Body::DeleteHook(DeleteHook { hook })),
        Err(Forbidden)
    );
    team.fixture.give_role(ANN, Role::Guest);
    assert!(!works(&team));
    team.applied(ADMIN, set_manager(room, BEN, true));
    team.applied(BEN, Body::DeleteHook(DeleteHook { hook }));
    assert_eq!(listed(&team, BEN, room), Some(1));

    let created =
        (200..300).take_while(|number| create_hook(&mut team, BEN, room, *number).is_ok());
    assert_eq!(
        created.count() as i64,
        machine::limits::HOOKS_PER_MANAGER_MAX
    );
}
