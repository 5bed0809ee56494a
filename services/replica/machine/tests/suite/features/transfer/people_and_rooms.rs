//! The accounts and rooms that an import creates, and how users claim their accounts.

use machine::Role;
use proto::v1::command::Body;
use proto::v1::import_entry::Kind;
use proto::v1::restore_access::Change;
use proto::v1::*;

use crate::support::history::{GENERAL, entry, person, room, said};
use crate::support::sign_in::{ADMIN, ANN, BEN, NO_ONE, OWNER, Team, sign_up};
use crate::support::workspace::PHC;
use crate::support::{Fixture, token};

fn with_address(key: &str, name: &str, address: &str) -> ImportPerson {
    ImportPerson {
        address: address.to_owned(),
        ..person(key, name)
    }
}

fn plan(team: &Team, people: &[&str], rooms: &[&str]) -> (Vec<String>, Vec<(String, u64)>) {
    let owned = |names: &[&str]| names.iter().map(|name| (*name).to_owned()).collect();
    let request = PlanNamesRequest {
        people: owned(people),
        public_rooms: owned(rooms),
        private_rooms: Vec::new(),
    };
    let transfer_response::Kind::PlanNames(planned) =
        team.transfer(transfer_request::Kind::PlanNames(request))
    else {
        panic!("another response");
    };
    let rooms = planned
        .public_rooms
        .into_iter()
        .map(|one| (one.name, one.empty_room));
    (planned.people, rooms.collect())
}

#[test]
fn gives_each_key_one_account_and_changes_none_that_existed() {
    let mut team = Team::new();
    team.set_address(ANN, "ann@example.org");
    let before = team.outline("").people;
    let mapped = ImportPerson {
        account: ANN,
        role: Role::Admin.to_wire().into(),
        active: false,
        ..with_address("s/U1", "Other", "other@example.org")
    };
    assert_eq!(team.import_person(mapped), Ok((ANN, "Ann".to_owned())));
    for name in ["Ann", "Renamed"] {
        let namesake = with_address("s/U2", name, "ANN@example.org");
        assert_eq!(team.import_person(namesake), Ok((5, "Ann 2".to_owned())));
    }
    team.import_person(person("t/U1", "Cleo")).unwrap();

    let outline = team.outline("s/");
    assert_eq!(outline.people[..4], before);
    assert!(outline.people[4].is_unclaimed && outline.people[4].address.is_empty());
    assert_eq!(team.found_by("ann@example.org"), Some(ANN));
    assert_eq!(team.credentials(5).password_slot, 0);
    let keys: Vec<_> = outline.keys.iter().map(|one| (&*one.key, one.id)).collect();
    assert_eq!(keys, [("s/U1", ANN), ("s/U2", 5)]);
}

/// Property: a dry run announces the names that the import then gives.
#[test]
fn gives_the_names_that_it_has_planned() {
    let mut team = Team::new();
    team.say(ANN, GENERAL, "taken", 0);
    let empty = team.new_room(ADMIN, "Lab", false);
    let long = "é".repeat(100);
    let people = ["ann", "Ann", "here", "", "a\u{202e}b\n", &long, &long];
    let rooms = ["general", "cluster", "a b.c", "🎉", "", &long, &long];
    let (planned_people, planned_rooms) = plan(&team, &people, &rooms);
    assert_eq!(
        planned_people[..5],
        ["ann 2", "Ann 3", "here 2", "User", "ab"]
    );
    for (key, (wanted, planned)) in people.iter().zip(planned_people).enumerate() {
        assert_eq!(
            team.import_person(person(&format!("U{key}"), wanted))
                .unwrap()
                .1,
            planned
        );
    }
    let names: Vec<&str> = planned_rooms.iter().map(|one| &*one.0).collect();
    assert_eq!(
        names[..5],
        ["general-2", "cluster-2", "a-b-c", "room", "room-2"]
    );
    for (key, (wanted, planned)) in rooms.iter().zip(names).enumerate() {
        team.import_room(room(&format!("C{key}"), wanted)).unwrap();
        assert_eq!(team.outline("").rooms.last().unwrap().name, planned);
    }

    let taken_over = [("Lab".to_owned(), empty), ("lab-2".to_owned(), 0)];
    assert_eq!(plan(&team, &[], &["lab", "lab"]).1, taken_over);
    assert_eq!(
        team.import_room(ImportRoom {
            room: empty,
            ..room("C9", "lab")
        }),
        Ok(empty)
    );
    assert_eq!(plan(&team, &[], &["lab"]).1, taken_over[1..]);
}

#[test]
fn merges_direct_rooms_and_keeps_their_members() {
    let mut team = Team::new();
    let direct = team.direct_room(ANN, BEN);
    let of = |key, people: &[u64]| ImportRoom {
        people: people.to_vec(),
        ..room(key, "")
    };
    assert_eq!(team.import_room(of("D1", &[ANN, BEN])), Ok(direct));
    assert_eq!(
        team.import_room(of("D2", &[ADMIN, ANN, BEN])),
        Ok(direct + 1)
    );
    team.import(
        direct,
        [
            entry(1, OWNER, 0, Kind::Member(true)),
            entry(2, ANN, 0, Kind::Archive(true)),
        ],
    );
    let outline = team.outline("").rooms.remove(1);
    assert_eq!((outline.members, outline.archived), (vec![ANN, BEN], false));
}

#[test]
fn lets_the_creator_manage_a_room_only_on_request() {
    let mut team = Team::new();
    for (key, creator_manages, expected) in [
        ("C1", false, Err(RefusalCode::Forbidden)),
        ("C2", true, Ok(())),
    ] {
        let new = ImportRoom {
            creator: ANN,
            creator_manages,
            private: true,
            ..room(key, "plans")
        };
        let room = team.import_room(new).unwrap();
        team.import(room, [entry(1, ANN, 0, Kind::Member(true))]);
        assert_eq!(
            team.send(
                ANN,
                Body::ArchiveRoom(ArchiveRoom {
                    room,
                    archived: true
                })
            ),
            expected
        );
    }
}

#[test]
fn makes_the_first_sign_up_after_an_import_into_an_empty_cluster_the_owner() {
    let mut team = Team {
        fixture: Fixture::new(),
    };
    assert_eq!(
        plan(&team, &[], &["General"]).1,
        [("general".to_owned(), GENERAL)]
    );
    let admin = ImportPerson {
        role: Role::Admin.to_wire().into(),
        ..person("U1", "Cleo")
    };
    let (cleo, _) = team.import_person(admin).unwrap();
    assert_eq!(
        team.import_room(ImportRoom {
            room: GENERAL,
            ..room("C1", "General")
        }),
        Ok(GENERAL)
    );
    team.import(GENERAL, [said(1, cleo, "history")]);
    let has_accounts = |team: &Team| team.reader().settings().unwrap().value.has_accounts;
    assert!(!has_accounts(&team));

    assert_eq!(
        team.send(NO_ONE, sign_up("Cleo", 1)),
        Err(RefusalCode::NameTaken)
    );
    team.send(NO_ONE, sign_up("First", 2)).unwrap();
    team.send(NO_ONE, sign_up("Second", 3)).unwrap();
    assert!(has_accounts(&team));
    let outline = team.outline("");
    let roles: Vec<_> = outline.people.iter().map(OutlinePerson::role).collect();
    assert_eq!(
        roles,
        [Role::Admin, Role::Owner, Role::Member].map(Role::to_wire)
    );
    assert_eq!(
        (outline.rooms.len(), team.joined(2, GENERAL).unread),
        (1, 0)
    );
}

#[test]
fn keeps_the_address_of_an_account_that_is_claimed_by_a_link() {
    let mut team = Team::new();
    let (cleo, _) = team
        .import_person(with_address("U1", "Cleo", "cleo@example.org"))
        .unwrap();
    // The second link replaces a password that an intruder may have known, so it also removes the
    // email address.
    for (link, found) in [(50, Some(cleo)), (51, None)] {
        team.restore(OWNER, cleo, Change::PasswordLink(token(link)))
            .unwrap();
        let used = UsePasswordLink {
            secret_hash: token(link),
            password: PHC.to_owned(),
        };
        team.send(NO_ONE, Body::UsePasswordLink(used)).unwrap();
        assert_eq!(team.found_by("cleo@example.org"), found);
        assert!(!team.outline("").people[4].is_unclaimed);
    }
    team.start_with_password(cleo, None).unwrap();
}

#[test]
fn gives_an_imported_bot_no_way_to_sign_in() {
    let mut team = Team::new();
    let bot = ImportPerson {
        role: Role::Bot.to_wire().into(),
        ..with_address("B1", "Builds", "ci@example.org")
    };
    let (bot, _) = team.import_person(bot).unwrap();
    team.import(GENERAL, [entry(1, bot, 0, Kind::Member(true))]);
    assert_eq!(
        team.restore(OWNER, bot, Change::PasswordLink(token(50))),
        Err(RefusalCode::Forbidden)
    );
    assert_eq!(team.found_by("ci@example.org"), None);
}

#[test]
fn ends_memberships_once_and_deactivates_only_unclaimed_accounts() {
    let mut team = Team::new();
    let (cleo, _) = team.import_person(person("s/U1", "Cleo")).unwrap();
    let members = |team: &Team| team.outline("").rooms.remove(0).members;
    let before = members(&team);
    let joined = ImportEntry {
        at_ms: 1,
        ..entry(1, cleo, 0, Kind::Member(true))
    };
    team.import(GENERAL, [joined]);
    assert_eq!(team.events(GENERAL).pop().unwrap().timestamp_ms, 1);
    team.import(GENERAL, [entry(2, cleo, 0, Kind::Member(false))]);
    assert_eq!(members(&team), before);
    team.import(
        GENERAL,
        [
            entry(3, cleo, 0, Kind::Member(true)),
            entry(2, cleo, 0, Kind::Member(false)),
        ],
    );
    assert!(members(&team).contains(&cleo));

    for user in [OWNER, ANN, cleo] {
        team.applied(
            NO_ONE,
            crate::support::history::import(user, import::Step::Deactivate(true)),
        );
    }
    let inactive = team
        .outline("")
        .people
        .into_iter()
        .filter(|one| !one.active);
    assert_eq!(inactive.map(|one| one.user).collect::<Vec<u64>>(), [cleo]);
}
