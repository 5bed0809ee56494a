//! Default rooms, the URL for calls, and the changes that are reported to connected clients.

use machine::{Caller, Role, RoomId, UserId, limits};
use proto::v1::command::Body;
use proto::v1::{
    ArchiveRoom, AuditAction, ChangeProfile, ChangeTeam, CreateInvitation, CreateRoom,
    GetTeamResponse, Ids, LeaveRoom, RefusalCode, SetActive, TeamChanges, outcome,
};

use crate::support::sign_in::{ADMIN, ANN, Team};
use crate::support::team::{GENERAL, OWNER, invitation, new_group};
use crate::support::workspace::{message, set_role};
use crate::support::{Fixture, command};

fn room(f: &mut Fixture, name: &str, private: bool) -> u64 {
    let name = name.to_owned();
    match f.accept(OWNER, Body::CreateRoom(CreateRoom { name, private })) {
        outcome::Result::RoomChanged(changed) => changed.room,
        other => panic!("{other:?}"),
    }
}

fn default_rooms(rooms: &[u64]) -> Body {
    let default_rooms = Some(Ids {
        ids: rooms.to_vec(),
    });
    Body::ChangeTeam(ChangeTeam {
        default_rooms,
        ..ChangeTeam::default()
    })
}

fn call_url(url: &str) -> Body {
    Body::ChangeTeam(ChangeTeam {
        call_url: Some(url.to_owned()),
        ..ChangeTeam::default()
    })
}

fn settings(f: &Fixture, user: u64) -> GetTeamResponse {
    f.machine
        .reader()
        .unwrap()
        .team(UserId(user))
        .unwrap()
        .value
}

/// Signs up, and returns the rooms of the new account, ascending.
fn rooms_of_newcomer(f: &mut Fixture, name: &str, secret: Option<u64>) -> Vec<u64> {
    let body = f.newcomer(name, secret);
    let outcome::Result::AccountCreated(created) = f.accept(0, body) else {
        panic!("no account")
    };
    let state = f.machine.reader().unwrap().user_state(UserId(created.user));
    let rooms = state.unwrap().value.unwrap().rooms.into_iter();
    let mut rooms: Vec<u64> = rooms
        .map(|room| room.room)
        .filter(|room| *room != RoomId::CLUSTER.0)
        .collect();
    rooms.sort_unstable();
    rooms
}

#[test]
fn adds_new_members_but_no_guests_to_the_default_rooms() {
    let mut f = Fixture::with_people(&["Owner"]);
    let [news, old] = ["news", "old"].map(|name| room(&mut f, name, false));
    f.accept(OWNER, default_rooms(&[old, news, GENERAL, news]));
    assert_eq!(rooms_of_newcomer(&mut f, "Ann", None), [GENERAL, news, old]);
    f.accept(
        OWNER,
        Body::ArchiveRoom(ArchiveRoom {
            room: old,
            archived: true,
        }),
    );
    assert_eq!(rooms_of_newcomer(&mut f, "Bob", None), [GENERAL, news]);
    assert_eq!(settings(&f, 2).default_rooms, [GENERAL, news]);
    f.accept(
        OWNER,
        Body::CreateInvitation(invitation(500, 1, Role::Guest)),
    );
    assert!(rooms_of_newcomer(&mut f, "Guest", Some(500)).is_empty());
    assert!(settings(&f, 4).default_rooms.is_empty());
    let private = room(&mut f, "secret", true);
    for wrong in [old, private, RoomId::CLUSTER.0, 0, u64::MAX] {
        assert_eq!(
            f.refusal_code(OWNER, default_rooms(&[news, wrong])),
            RefusalCode::BadRequest
        );
    }
}

#[test]
fn fits_the_most_default_rooms_into_one_sign_up() {
    let mut f = Fixture::with_people(&["Owner"]);
    let rooms =
        (0..=limits::DEFAULT_ROOMS_MAX).map(|number| room(&mut f, &format!("room{number}"), false));
    let rooms: Vec<u64> = rooms.collect();
    assert_eq!(
        f.refusal_code(OWNER, default_rooms(&rooms)),
        RefusalCode::BadRequest
    );
    f.accept(OWNER, default_rooms(&rooms[1..]));
    let to_room = CreateInvitation {
        room: rooms[0],
        ..invitation(500, 1, Role::Member)
    };
    f.accept(OWNER, Body::CreateInvitation(to_room));
    assert_eq!(
        rooms_of_newcomer(&mut f, "Ann", Some(500)),
        [&[GENERAL], rooms.as_slice()].concat()
    );
}

#[test]
fn stores_only_an_https_address_for_calls() {
    let mut f = Fixture::with_people(&["Owner"]);
    f.accept(OWNER, call_url(" https://meet.example/{room} "));
    let long = format!("https://{}", "a".repeat(limits::CALL_URL_BYTES_MAX));
    for wrong in [
        "http://meet.example",
        "javascript:1",
        "https://",
        "https://a b",
        "https://a\u{202e}",
        &long,
    ] {
        assert_eq!(
            f.refusal_code(OWNER, call_url(wrong)),
            RefusalCode::BadRequest,
            "{wrong}"
        );
    }
    f.accept(OWNER, default_rooms(&[]));
    assert_eq!(settings(&f, OWNER).call_url, "https://meet.example/{room}");
    assert_eq!(settings(&f, 99).call_url, "");
    f.accept(OWNER, call_url(""));
    assert_eq!(settings(&f, OWNER).call_url, "");
}

#[test]
fn reports_what_a_command_has_changed_for_the_team() {
    let mut f = Fixture::with_people(&["Owner", "Ann"]);
    let nothing = TeamChanges::default;
    let colour = ChangeProfile {
        colour: Some(3),
        ..ChangeProfile::default()
    };
    for (author, body, expected) in [
        (0, f.newcomer("Bob", None), TeamChanges::of_person(3)),
        (2, Body::ChangeProfile(colour), TeamChanges::of_person(2)),
        (OWNER, set_role(3, Role::Guest), TeamChanges::of_person(3)),
        (
            OWNER,
            Body::SetActive(SetActive {
                user: 3,
                active: false,
                by_token: false,
            }),
            TeamChanges::of_person(3),
        ),
        (
            OWNER,
            new_group("design", &[]),
            TeamChanges {
                groups: true,
                ..nothing()
            },
        ),
        (
            OWNER,
            call_url(""),
            TeamChanges {
                settings: true,
                ..nothing()
            },
        ),
        (OWNER, message(GENERAL, "hello"), nothing()),
        (2, new_group("refused", &[]), nothing()),
    ] {
        let command = command(f.fresh_cid(), author, body);
        assert_eq!(f.apply(vec![command.clone()]).team_changes, expected);
        assert_eq!(f.apply(vec![command]).team_changes, nothing(), "a retry");
    }
    let burst = (0..=limits::CHANGED_PEOPLE_MAX).map(|number| {
        let body = f.newcomer(&format!("New {number}"), None);
        command(f.fresh_cid(), 0, body)
    });
    let burst = burst.collect();
    assert_eq!(
        f.apply(burst).team_changes,
        TeamChanges {
            all_people: true,
            ..nothing()
        }
    );
}

#[test]
fn reads_only_changed_people_whom_the_caller_can_see() {
    let mut f = Fixture::with_people(&["Owner", "Hidden", "Guest"]);
    f.accept(2, Body::LeaveRoom(LeaveRoom { room: GENERAL }));
    f.give_role(3, Role::Guest);
    let mut reader = f.machine.reader().unwrap();
    for (caller, expected) in [
        (0, &[1, 2, 3][..]),
        (2, &[1, 2, 3]),
        (3, &[1, 3]),
        (99, &[]),
    ] {
        let people = reader.some_people(Caller::from_wire(caller), &[3, 2, 1, 1, u64::MAX]);
        let ids: Vec<u64> = people
            .unwrap()
            .value
            .iter()
            .map(|person| person.user)
            .collect();
        assert_eq!(ids, expected, "{caller}");
    }
}

#[test]
fn turns_history_on_devices_off_and_on_with_one_audit_entry_each() {
    let mut team = Team::new();
    let entries = team.audit().len();
    for (enabled, added, action) in [
        (false, 1, AuditAction::DeviceHistoryDisabled),
        (false, 1, AuditAction::DeviceHistoryDisabled),
        (true, 2, AuditAction::DeviceHistoryEnabled),
    ] {
        let change = ChangeTeam {
            device_history: Some(enabled),
            ..ChangeTeam::default()
        };
        team.applied(ADMIN, Body::ChangeTeam(change));
        assert_eq!(settings(&team.fixture, ANN).device_history_off, !enabled);
        let audit = team.audit();
        assert_eq!(
            (audit.len(), audit[0].1.action()),
            (entries + added, action)
        );
    }
}
