//! Adding guests to rooms, and the end dates of their accounts.

use machine::{Role, UserId};
use proto::v1::RefusalCode::{BadRequest, Forbidden};
use proto::v1::command::Body;
use proto::v1::*;

use crate::features::rooms::managers::set_manager;
use crate::support::history::DAY_MS;
use crate::support::sign_in::{ADMIN, ANN, BEN, NO_ONE, OWNER, Team};
use crate::support::team::invitation;
use crate::support::token;

const GUEST: u64 = BEN;

fn with_guest() -> Team {
    let mut team = Team::new();
    team.fixture.give_role(GUEST, Role::Guest);
    team
}

/// The author, the guest and the room of each `GuestAdded` entry, the oldest first.
fn additions(team: &Team) -> Vec<[u64; 3]> {
    let entries = team.audit().into_iter().rev();
    let entries = entries.filter(|(_, record)| record.action() == AuditAction::GuestAdded);
    entries
        .map(|(author, record)| [author, record.user, record.room])
        .collect()
}

#[test]
fn only_a_manager_adds_a_guest_to_a_private_room() {
    let mut team = with_guest();
    let [public, room] = [false, true].map(|private| team.new_room(OWNER, "plans", private));
    team.invite(public, ANN);
    team.invite(room, ANN);
    team.applied(
        ANN,
        Body::AddMember(AddMember {
            room: public,
            user: GUEST,
        }),
    );
    let both = Body::AddMembers(AddMembers {
        room,
        users: vec![ADMIN, GUEST],
    });
    for body in [
        Body::AddMember(AddMember { room, user: GUEST }),
        both.clone(),
    ] {
        assert_eq!(team.send(ANN, body), Err(Forbidden));
    }
    assert_eq!(team.joined(ANN, room).members, 2);
    team.applied(OWNER, set_manager(room, ANN, true));
    team.applied(ANN, both);
    assert_eq!(additions(&team), [[ANN, GUEST, public], [ANN, GUEST, room]]);
    assert_eq!(
        team.send(ANN, set_manager(room, GUEST, true)),
        Err(BadRequest)
    );

    team.applied(ADMIN, Body::LeaveRoom(LeaveRoom { room }));
    team.applied(OWNER, Body::LeaveRoom(LeaveRoom { room }));
    team.applied(
        ADMIN,
        Body::ArchiveRoom(ArchiveRoom {
            room,
            archived: true,
        }),
    );
    for (reader, name) in [(OWNER, "plans"), (ADMIN, "")] {
        let entries = team.reader().audit(UserId(reader), 0, 1).unwrap().value;
        assert_eq!(entries.unwrap()[0].room_name, name);
    }
    team.applied(
        ADMIN,
        Body::RemoveMember(RemoveMember { room, user: GUEST }),
    );
    assert_eq!(team.joined(ANN, room).members, 1);
}

#[test]
fn audits_guests_that_an_invitation_or_a_group_adds() {
    let mut team = with_guest();
    let [first, second] = ["one", "two"].map(|name| team.new_room(OWNER, name, true));
    let link = CreateInvitation {
        room: first,
        ..invitation(77, 1, Role::Guest)
    };
    team.applied(OWNER, Body::CreateInvitation(link));
    let sign_up = team.fixture.newcomer("Cleo", Some(77));
    team.applied(NO_ONE, sign_up);
    let (cleo, group) = (BEN + 1, team.fixture.group("agency", &[ANN]));
    let follow = ChangeRoomControls {
        room: second,
        group: Some(group),
        ..ChangeRoomControls::default()
    };
    team.applied(OWNER, Body::ChangeRoomControls(follow));
    let change = ChangeGroup {
        group,
        add: vec![GUEST, cleo],
        remove: vec![ANN],
        ..ChangeGroup::default()
    };
    team.applied(OWNER, Body::ChangeGroup(change));

    let mut found = additions(&team);
    found.sort_unstable();
    assert_eq!(
        found,
        [
            [NO_ONE, GUEST, second],
            [NO_ONE, cleo, second],
            [cleo, cleo, first]
        ]
    );
    let mut records = team.audit().into_iter().map(|(_, record)| record);
    let changed = records
        .find(|one| one.action() == AuditAction::GroupChanged)
        .unwrap();
    assert_eq!(
        (changed.added, changed.removed),
        (vec![GUEST, cleo], vec![ANN])
    );
}

fn end(user: u64, until_ms: u64) -> Body {
    Body::SetGuestEnd(SetGuestEnd { user, until_ms })
}

fn is_active_after(team: &mut Team, days: u64) -> bool {
    team.wait(days * DAY_MS);
    team.run_retention();
    let people = team.reader().people(UserId(OWNER)).unwrap().value;
    people.iter().any(|one| one.user == GUEST && one.active)
}

#[test]
fn deactivates_a_guest_at_the_end_date() {
    let mut team = with_guest();
    let until_ms = team.now_ms() + 2 * DAY_MS;
    for (author, body, expected) in [
        (ANN, end(GUEST, until_ms), Forbidden),
        (GUEST, end(GUEST, 0), Forbidden),
        (ADMIN, end(ANN, until_ms), BadRequest),
        (ADMIN, end(GUEST, 1), BadRequest),
        (ADMIN, end(GUEST, 9_000_000_000_000_000), BadRequest),
    ] {
        assert_eq!(team.send(author, body), Err(expected));
    }
    team.applied(ADMIN, end(GUEST, until_ms));
    assert_eq!(team.retention(NO_ONE, None).unwrap().next_ms, until_ms);
    assert!(is_active_after(&mut team, 1));
    team.wait(2 * DAY_MS);
    team.fixture.apply(Vec::new());
    let session = team.reader().session(&token(GUEST)).unwrap().value;
    assert_eq!(
        (session, team.found_by("Ben")),
        (None, None),
        "before the job has run"
    );
    assert!(!is_active_after(&mut team, 0));
    assert_eq!(team.audit()[0].1.action(), AuditAction::GuestExpired);
    team.set_active(GUEST, true);
    assert!(is_active_after(&mut team, 1));
}

#[test]
fn a_guest_who_becomes_a_member_has_no_end_date() {
    let mut team = with_guest();
    team.applied(ADMIN, end(GUEST, team.now_ms() + DAY_MS));
    team.fixture.give_role(GUEST, Role::Member);
    assert!(is_active_after(&mut team, 2));
}
