//! Groups to mention: their names, members and limits, and who sees them.

use machine::{Role, UserId, limits};
use proto::v1::command::Body;
use proto::v1::{
    AuditAction, ChangeGroup, ChangeProfile, CreateBot, DeleteGroup, LeaveRoom, RefusalCode,
};

use crate::support::team::{GENERAL, OWNER, new_group};
use crate::support::{Fixture, command, token};

/// Each group as `name: members`.
fn listed(f: &Fixture, user: u64) -> Vec<String> {
    let groups = f.machine.reader().unwrap().groups(UserId(user)).unwrap();
    let groups = groups.value.into_iter();
    groups
        .map(|group| format!("{}: {:?}", group.name, group.members))
        .collect()
}

fn change(group: u64, name: Option<&str>, add: &[u64], remove: &[u64]) -> Body {
    Body::ChangeGroup(ChangeGroup {
        group,
        name: name.map(str::to_owned),
        description: None,
        add: add.to_vec(),
        remove: remove.to_vec(),
        ..Default::default()
    })
}

#[test]
fn creates_changes_and_deletes_a_group_with_audit_entries() {
    let mut f = Fixture::with_people(&["Owner", "Ann", "Bob"]);
    let create = command(10, OWNER, new_group(" design ", &[3, 2, 3]));
    assert_eq!(f.one(create.clone()), f.one(create), "a retry");
    assert_eq!(listed(&f, 2), ["design: [2, 3]"]);
    f.accept(OWNER, change(1, Some("Design"), &[1], &[3, 99]));
    assert_eq!(listed(&f, 2), ["Design: [1, 2]"]);
    for _ in 0..2 {
        f.accept(OWNER, Body::DeleteGroup(DeleteGroup { group: 1 }));
    }
    assert!(listed(&f, 2).is_empty());
    let audit = f.machine.reader().unwrap().audit(UserId(OWNER), 0, 3);
    let records = audit
        .unwrap()
        .value
        .unwrap()
        .into_iter()
        .filter_map(|entry| entry.record);
    let records: Vec<_> = records
        .map(|record| (record.action(), record.group))
        .collect();
    let expected = [
        (AuditAction::GroupDeleted, "Design"),
        (AuditAction::GroupChanged, "Design"),
        (AuditAction::GroupCreated, "design"),
    ];
    assert_eq!(
        records,
        expected.map(|(action, name)| (action, name.to_owned()))
    );
    // A client that still shows the deleted group must not change the new group of that name.
    assert_eq!(f.group("design", &[]), 2);
    assert_eq!(
        f.refusal_code(OWNER, change(1, None, &[2], &[])),
        RefusalCode::NotFound
    );
}

#[test]
fn shares_the_names_of_people_in_both_directions() {
    let mut f = Fixture::with_people(&["Owner", "Ann"]);
    f.group("design", &[]);
    let other = f.group("sales", &[]);
    let name = "DESIGN".to_owned();
    let bot = CreateBot {
        name: name.clone(),
        token_hash: token(7),
        ..CreateBot::default()
    };
    for (author, body) in [
        (0, f.newcomer(&name, None)),
        (OWNER, Body::CreateBot(bot)),
        (OWNER, new_group(&name, &[])),
        (OWNER, change(other, Some(&name), &[], &[])),
        (
            2,
            Body::ChangeProfile(ChangeProfile {
                name,
                ..ChangeProfile::default()
            }),
        ),
        (OWNER, new_group("ann", &[])),
        (OWNER, change(other, Some("ann"), &[], &[])),
    ] {
        assert_eq!(f.refusal_code(author, body), RefusalCode::NameTaken);
    }
    f.accept(OWNER, Body::DeleteGroup(DeleteGroup { group: other }));
    let sign_up = f.newcomer("Sales", None);
    f.accept(0, sign_up);
}

#[test]
fn shows_guests_and_bots_only_members_of_shared_rooms() {
    let mut f = Fixture::with_people(&["Owner", "Ann", "Hidden", "Visitor"]);
    f.accept(3, Body::LeaveRoom(LeaveRoom { room: GENERAL }));
    f.group("design", &[2, 3]);
    f.group("board", &[3]);
    assert_eq!(listed(&f, 4), ["board: [3]", "design: [2, 3]"]);
    for role in [Role::Guest, Role::Bot] {
        f.give_role(4, role);
        assert_eq!(listed(&f, 4), ["design: [2]"]);
    }
    assert!(listed(&f, 99).is_empty());
}

#[test]
fn refuses_groups_beyond_the_limits_and_changes_nothing() {
    let mut f = Fixture::with_people(&["Owner"]);
    f.add_crowd(limits::GROUP_MEMBERS_MAX);
    let most: Vec<u64> = (2..).take(limits::GROUP_MEMBERS_MAX).collect();
    let group = f.group("crowd", &most);
    let before = listed(&f, OWNER);
    let described = |text: String| {
        Body::ChangeGroup(ChangeGroup {
            group,
            description: Some(text),
            ..ChangeGroup::default()
        })
    };
    for (body, code) in [
        (
            change(group, Some("more"), &[OWNER], &[]),
            RefusalCode::BadRequest,
        ),
        (
            new_group("more", &[most.as_slice(), &[OWNER]].concat()),
            RefusalCode::BadRequest,
        ),
        (new_group("ghosts", &[u64::MAX]), RefusalCode::NotFound),
        (new_group(" ", &[]), RefusalCode::BadRequest),
        (described("a\nb".to_owned()), RefusalCode::BadRequest),
        (
            described("é".repeat(limits::GROUP_DESCRIPTION_CHARS_MAX + 1)),
            RefusalCode::BadRequest,
        ),
    ] {
        assert_eq!(f.refusal_code(OWNER, body), code);
    }
    assert_eq!(listed(&f, OWNER), before);
    f.accept(OWNER, change(group, None, &[OWNER], &[2]));
    for number in 1..limits::GROUPS_MAX {
        f.group(&format!("group {number}"), &[]);
    }
    assert_eq!(
        f.refusal_code(OWNER, new_group("last", &[])),
        RefusalCode::BadRequest
    );
    f.accept(OWNER, Body::DeleteGroup(DeleteGroup { group }));
    f.group("last", &[]);
}
