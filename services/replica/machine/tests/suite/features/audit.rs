//! The audit log: what it records, and who reads it.

use machine::{UserId, limits};
use proto::v1::{
    AuditAction, AuditEntry, Command, CreateRoom, RemoveMember, SetActive, SetRole, command::Body,
};

use crate::support::{Fixture, command, post};

const ANN: u64 = 1;
const BEN: u64 = 2;

fn from(address: &str, command: Command) -> Command {
    Command {
        address: address.to_owned(),
        ..command
    }
}

fn entries(fixture: &Fixture, caller: u64) -> Option<Vec<AuditEntry>> {
    let mut reader = fixture.machine.reader().unwrap();
    reader.audit(UserId(caller), 0, 100).unwrap().value
}

#[test]
fn records_who_changed_what_and_from_where() {
    let mut fixture = Fixture::with_people(&["Ann", "Ben"]);
    let role = SetRole { user: BEN, role: 3 };
    fixture.fresh(|cid| from("192.0.2.7", command(cid, ANN, Body::SetRole(role))));
    fixture.fresh(|cid| post(cid, BEN, 1, "hi"));
    assert!(entries(&fixture, BEN).is_none(), "only for admins");
    let log = entries(&fixture, ANN).unwrap();
    assert_eq!(
        log.len(),
        3,
        "two people and a role, but no message: {log:?}"
    );
    let record = log[0].record.as_ref().unwrap();
    assert_eq!(record.action(), AuditAction::RoleChanged);
    assert_eq!((record.user, record.role), (BEN, 3));
    assert_eq!(record.address, "192.0.2.7");
    assert_eq!(
        (log[0].author_name.as_str(), log[0].user_name.as_str()),
        ("Ann", "Ben")
    );
    let mut reader = fixture.machine.reader().unwrap();
    let older = reader
        .audit(UserId(ANN), log[0].id, 1)
        .unwrap()
        .value
        .unwrap();
    assert_eq!(older, log[1..2]);
}

#[test]
fn lists_all_entries_below_the_highest_numbers() {
    let fixture = Fixture::with_people(&["Ann", "Ben"]);
    let mut reader = fixture.machine.reader().unwrap();
    for before in [1 << 63, u64::MAX] {
        let found = reader.audit(UserId(ANN), before, 100).unwrap().value;
        assert_eq!(found.unwrap().len(), 2, "{before}");
    }
}

#[test]
fn records_neither_refusals_nor_changes_without_effect() {
    let mut fixture = Fixture::with_people(&["Ann", "Ben"]);
    let before = entries(&fixture, ANN).unwrap().len();
    let foreign = SetActive {
        user: ANN,
        active: false,
        by_token: false,
    };
    fixture.refused(command(900, BEN, Body::SetActive(foreign)));
    let same = SetActive {
        user: BEN,
        active: true,
        by_token: false,
    };
    fixture.fresh(|cid| command(cid, ANN, Body::SetActive(same)));
    assert_eq!(entries(&fixture, ANN).unwrap().len(), before);
}

/// An admin may know that something happened in a private room, but not its name.
#[test]
fn hides_private_rooms() {
    let mut fixture = Fixture::with_people(&["Ann", "Ben", "Eve"]);
    let name = "secret".to_owned();
    let room = CreateRoom {
        name,
        private: true,
    };
    fixture.fresh(|cid| command(cid, BEN, Body::CreateRoom(room)));
    let (room, user) = (2, 3);
    let added = proto::v1::AddMember { room, user };
    fixture.fresh(|cid| command(cid, BEN, Body::AddMember(added)));
    fixture.fresh(|cid| command(cid, BEN, Body::RemoveMember(RemoveMember { room, user })));
    let log = entries(&fixture, ANN).unwrap();
    assert_eq!(
        (log[0].user_name.as_str(), log[0].room_name.as_str()),
        ("Eve", "")
    );
}

#[test]
fn deletes_old_entries() {
    let mut fixture = Fixture::with_people(&["Ann", "Ben"]);
    fixture.log.later_ms += limits::AUDIT_KEPT_MS + 1000;
    let role = SetRole { user: BEN, role: 3 };
    fixture.fresh(|cid| command(cid, ANN, Body::SetRole(role)));
    assert_eq!(entries(&fixture, ANN).unwrap().len(), 1);
}

#[test]
fn records_repeated_lists_of_private_rooms_once_in_ten_minutes() {
    use crate::support::sign_in::{ADMIN, MINUTE_MS, OWNER, Team};
    use proto::v1::{RecordTransfer, record_transfer::Kind};

    let mut team = Team::new();
    let before = team.audit().len();
    for (author, minutes, entries) in [(ADMIN, 0, 1), (ADMIN, 9, 1), (OWNER, 0, 2), (ADMIN, 2, 3)] {
        team.wait(minutes * MINUTE_MS);
        let listed = RecordTransfer {
            kind: Kind::ListPrivate.into(),
            ..RecordTransfer::default()
        };
        team.applied(author, Body::RecordTransfer(listed));
        assert_eq!(team.audit().len(), before + entries);
    }
}
