//! Rooms whose members are synced from a group.

use machine::{Caller, RoomId};
use proto::v1::apply_identity::Occasion;
use proto::v1::command::Body;
use proto::v1::*;

use super::controls::control;
use crate::support::sign_in::{ADMIN, ANN, BEN, NO_ONE, OWNER, Team, identity, staff};

/// Creates a private room of the owner that follows the group.
pub(super) fn room_of_group(team: &mut Team, group: u64) -> u64 {
    let room = team.new_room(OWNER, "crew", true);
    control(team, OWNER, room, |change| change.group = Some(group)).unwrap();
    room
}

pub(super) fn members(team: &Team, room: u64) -> Vec<u64> {
    let found = team.reader().members(Caller::Gateway, RoomId(room));
    found
        .unwrap()
        .value
        .unwrap()
        .iter()
        .map(|one| one.user)
        .collect()
}

fn change(team: &mut Team, group: u64, add: &[u64], remove: &[u64]) {
    let change = ChangeGroup {
        group,
        add: add.to_vec(),
        remove: remove.to_vec(),
        ..ChangeGroup::default()
    };
    assert!(team.applied(OWNER, Body::ChangeGroup(change)).jobs_changed);
}

#[test]
fn applies_only_the_changes_of_the_group() {
    let mut team = Team::new();
    let group = team.fixture.group("crew", &[ANN]);
    let room = room_of_group(&mut team, group);
    assert_eq!(members(&team, room), [OWNER, ANN]);
    change(&mut team, group, &[BEN], &[ANN]);
    assert_eq!(members(&team, room), [OWNER, BEN]);
    team.applied(BEN, Body::LeaveRoom(LeaveRoom { room }));
    change(&mut team, group, &[ANN], &[]);
    team.applied(OWNER, Body::DeleteGroup(DeleteGroup { group }));
    assert_eq!(team.run_retention(), 0);
    assert_eq!(members(&team, room), [OWNER, ANN]);
    assert_eq!(team.joined(ANN, room).controls.unwrap().group, 0);
    let again = control(&mut team, OWNER, room, |change| change.group = Some(group));
    assert_eq!(again, Err(RefusalCode::NotFound));
}

#[test]
fn only_admins_choose_a_group() {
    let mut team = Team::new();
    let (group, room) = (
        team.fixture.group("crew", &[BEN]),
        team.new_room(ANN, "own", false),
    );
    let answer = control(&mut team, ANN, room, |change| change.group = Some(group));
    assert_eq!(answer, Err(RefusalCode::Forbidden));
}

#[test]
fn adds_a_deactivated_member_after_reactivation() {
    let mut team = Team::new();
    let group = team.fixture.group("crew", &[ANN]);
    let set_active = |active| {
        Body::SetActive(SetActive {
            user: ANN,
            active,
            by_token: false,
        })
    };
    team.applied(OWNER, set_active(false));
    let room = room_of_group(&mut team, group);
    assert_eq!(members(&team, room), [OWNER]);
    team.applied(OWNER, set_active(true));
    team.run_retention();
    assert_eq!(members(&team, room), [OWNER, ANN]);
}

#[test]
fn follows_an_identity_provider() {
    let mut team = Team::new();
    let id = team.fixture.group("crew", &[]);
    let room = room_of_group(&mut team, id);
    let group = "crew".to_owned();
    let provider = team
        .save(&staff(), |one| {
            one.groups = vec![GroupMapping { group, id }]
        })
        .unwrap();
    team.link(ANN, &provider, "ann").unwrap();
    for (groups, expected) in [(vec![id], vec![OWNER, ANN]), (vec![], vec![OWNER])] {
        let mut report = identity(Occasion::Present, &provider, "ann");
        report.grants = Some(Grants {
            groups,
            ..Grants::default()
        });
        team.apply(NO_ONE, report).unwrap();
        assert_eq!(members(&team, room), expected);
    }
}

#[test]
fn applies_a_large_change_in_steps() {
    let mut team = Team::new();
    team.fixture.add_crowd(60);
    let crowd: Vec<u64> = (BEN + 1..=BEN + 60).collect();
    let group = team.fixture.group("crew", &[]);
    let rooms = [(); 2].map(|()| room_of_group(&mut team, group));
    change(&mut team, group, &crowd, &[]);
    assert_eq!(team.run_retention(), 4);
    assert_eq!(rooms.map(|room| members(&team, room).len()), [61, 61]);
    change(&mut team, group, &[], &crowd);
    team.run_retention();
    assert_eq!(rooms.map(|room| members(&team, room).len()), [1, 1]);
}

#[test]
fn lets_no_outsider_reactivate_an_account_into_a_private_room() {
    let mut team = Team::new();
    let group = team.fixture.group("crew", &[ANN, BEN]);
    team.set_active(ANN, false);
    room_of_group(&mut team, group);
    team.set_active(BEN, false);
    let reactivate = |user| {
        Body::SetActive(SetActive {
            user,
            active: true,
            by_token: false,
        })
    };
    assert_eq!(
        team.send(ADMIN, reactivate(ANN)),
        Err(RefusalCode::Forbidden)
    );
    assert_eq!(team.send(ADMIN, reactivate(BEN)), Ok(()));
    assert_eq!(team.send(OWNER, reactivate(ANN)), Ok(()));
}

#[test]
fn lets_no_outsider_change_who_is_in_a_private_room() {
    let mut team = Team::new();
    let group = team.fixture.group("crew", &[ANN]);
    let room = room_of_group(&mut team, group);
    let change = |add: &[u64], remove: &[u64], by_token| {
        Body::ChangeGroup(ChangeGroup {
            group,
            add: add.to_vec(),
            remove: remove.to_vec(),
            by_token,
            description: Some("Sails".to_owned()),
            name: None,
        })
    };
    team.applied(OWNER, Body::LeaveRoom(LeaveRoom { room }));
    for (author, body) in [
        (ADMIN, change(&[ADMIN], &[], false)),
        (ADMIN, change(&[BEN], &[], false)),
        (ADMIN, change(&[], &[ANN], false)),
        (OWNER, change(&[OWNER], &[], true)),
    ] {
        assert_eq!(team.send(author, body), Err(RefusalCode::Forbidden));
    }
    assert_eq!(team.send(ADMIN, change(&[ANN], &[], false)), Ok(()));
    assert_eq!(team.send(OWNER, change(&[ADMIN], &[], false)), Ok(()));
    assert_eq!(team.send(ADMIN, change(&[BEN], &[], true)), Ok(()));
    assert_eq!(members(&team, room), [ADMIN, ANN, BEN]);
}
