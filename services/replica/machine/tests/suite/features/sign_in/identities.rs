//! Which account an identity provider's user gets, and what the provider changes about it.

use machine::{Role, UserId, limits};
use proto::v1::apply_identity::Occasion;
use proto::v1::command::Body;
use proto::v1::{
    ApplyIdentity, CreateGroup, DeleteGroup, Grants, GroupMapping, Provider, RefusalCode,
};

use crate::support::sign_in::{ADMIN, ANN, Answer, BEN, NO_ONE, OWNER, Team, identity, staff};
use crate::support::{Fixture, token};

fn arrive(team: &mut Team, provider: &Provider, subject: &str, address: &str) -> Answer<u64> {
    let person = ApplyIdentity {
        address: address.to_owned(),
        ..identity(Occasion::SignIn, provider, subject)
    };
    team.apply(NO_ONE, person)
}

#[test]
fn finds_a_person_by_subject_and_never_by_name() {
    let mut team = Team::new();
    let (first, second) = (team.add_provider(), team.add_provider());
    let long = "x".repeat(limits::PERSON_NAME_CHARS_MAX);
    let numbered = format!("{} 2", &long[2..]);
    for (provider, subject, name, user, shown) in [
        (&first, "a", "Ann", 5, "Ann 2"),
        (&first, "A", "ann", 6, "ann 3"),
        (&second, "a", "\u{202e}Cleo\n", 7, "Cleo"),
        (&first, "a", "Owner", 5, "Owner 2"),
        (&first, "b", " ", 8, "User"),
        (&first, "c", &format!("{long}y"), 9, &long),
        (&first, "d", &long, 10, &numbered),
    ] {
        let person = ApplyIdentity {
            name: name.to_owned(),
            ..identity(Occasion::SignIn, provider, subject)
        };
        assert_eq!(team.apply(NO_ONE, person), Ok(user));
        assert_eq!(team.summary(user).name, shown);
    }
    let closed = team
        .save(&first, |one| one.creates_accounts = false)
        .unwrap();
    assert_eq!(
        arrive(&mut team, &closed, "e", ""),
        Err(RefusalCode::NotAdmitted)
    );
    assert_eq!(arrive(&mut team, &closed, "a", ""), Ok(5));
    assert_eq!(
        arrive(&mut team, &closed, "", ""),
        Err(RefusalCode::BadRequest)
    );
}

#[test]
fn links_by_address_only_if_allowed_and_never_an_owner() {
    let mut team = Team::new();
    for (user, address) in [
        (OWNER, "owner@x"),
        (ANN, "ann@x"),
        (ADMIN, "both@x"),
        (BEN, "both@x"),
    ] {
        team.set_address(user, address);
    }
    let provider = team.add_provider();
    assert_eq!(
        arrive(&mut team, &provider, "a", "ann@x"),
        Err(RefusalCode::LinkNeeded)
    );
    let provider = team
        .save(&provider, |one| one.links_by_address = true)
        .unwrap();
    team.set_active(ANN, false);
    assert_eq!(
        arrive(&mut team, &provider, "a", "ann@x"),
        Err(RefusalCode::NotAdmitted)
    );
    team.set_active(ANN, true);
    assert_eq!(arrive(&mut team, &provider, "a", "ANN@x"), Ok(ANN));
    for address in ["owner@x", "both@x"] {
        assert_eq!(
            arrive(&mut team, &provider, "b", address),
            Err(RefusalCode::LinkNeeded),
            "{address}"
        );
    }
}

#[test]
fn admits_no_stranger_from_an_unrestricted_public_provider() {
    let mut team = Team::new();
    team.set_address(BEN, "ben@x");
    let mut provider = team.add_provider();
    team.link(ANN, &provider, "ann").unwrap();
    for (subject, address, trusts_addresses, expected) in [
        ("ann", "", false, Ok(ANN)),
        (
            "stranger",
            "stranger@x",
            false,
            Err(RefusalCode::NotAdmitted),
        ),
        ("stranger", "ben@x", true, Err(RefusalCode::LinkNeeded)),
        ("ben", "ben@x", false, Ok(BEN)),
    ] {
        let change = |one: &mut Provider| {
            (one.links_by_address, one.trusts_addresses) = (true, trusts_addresses)
        };
        provider = team.save(&provider, change).unwrap();
        let person = ApplyIdentity {
            address: address.to_owned(),
            rejects_strangers: true,
            ..identity(Occasion::SignIn, &provider, subject)
        };
        assert_eq!(team.apply(NO_ONE, person), expected, "{subject} {address}");
    }
}

#[test]
fn creates_no_owner() {
    let mut team = Team {
        fixture: Fixture::new(),
    };
    let unsaved = identity(Occasion::SignIn, &staff(), "first");
    assert!(team.apply(NO_ONE, unsaved).is_err());

    let mut team = Team::new();
    let person = ApplyIdentity {
        grants: Some(Grants {
            role: Role::Owner.to_wire().into(),
            ..Grants::default()
        }),
        ..identity(Occasion::SignIn, &team.add_provider(), "first")
    };
    let user = team.apply(NO_ONE, person).unwrap();
    assert_eq!(team.summary(user).role, Role::Member.to_wire() as i32);
}

#[test]
fn links_one_person_to_one_account_from_a_confirmed_session() {
    let mut team = Team::new();
    let provider = team.add_provider();
    assert_eq!(
        team.link(NO_ONE, &provider, "a"),
        Err(RefusalCode::Unauthenticated)
    );
    assert_eq!(team.link(ANN, &provider, "a"), Ok(ANN));
    assert_eq!(team.link(ANN, &provider, "a"), Ok(ANN));
    assert_eq!(team.link(ANN, &provider, "b"), Err(RefusalCode::NameTaken));
    assert_eq!(team.link(BEN, &provider, "a"), Err(RefusalCode::NameTaken));
    team.wait(limits::CONFIRMED_FOR_MS);
    assert_eq!(
        team.link(BEN, &provider, "b"),
        Err(RefusalCode::ConfirmationNeeded)
    );
}

#[test]
fn follows_a_changed_address_unless_the_user_has_chosen_one() {
    let mut team = Team::new();
    let provider = team.add_provider();
    team.link(ANN, &provider, "a").unwrap();
    for (named, expected) in [("old@x", "old@x"), ("", "old@x"), ("new@x", "new@x")] {
        assert_eq!(arrive(&mut team, &provider, "a", named), Ok(ANN));
        assert_eq!(team.summary(ANN).address, expected);
    }
    team.set_address(ANN, "own@x");
    arrive(&mut team, &provider, "a", "newest@x").unwrap();
    assert_eq!(team.summary(ANN).address, "own@x");
}

#[test]
fn grants_roles_and_mapped_groups_but_leaves_owners_their_role() {
    let mut team = Team::new();
    for name in ["a", "b", "unmapped"] {
        let group = CreateGroup {
            name: name.to_owned(),
            members: vec![ANN],
            ..CreateGroup::default()
        };
        team.send(OWNER, Body::CreateGroup(group)).unwrap();
    }
    let mappings = [1, 2].map(|id| GroupMapping {
        group: "crew".to_owned(),
        id,
    });
    let provider = team
        .save(&staff(), |one| one.groups = mappings.into())
        .unwrap();
    team.link(ANN, &provider, "ann").unwrap();
    team.link(OWNER, &provider, "owner").unwrap();
    let grant = |team: &mut Team, subject, grants: Option<(Role, Vec<u64>)>| {
        let grants = grants.map(|(role, groups)| Grants {
            role: role.to_wire().into(),
            groups,
            is_default_role: false,
        });
        let user = team
            .apply(
                NO_ONE,
                ApplyIdentity {
                    grants,
                    ..identity(Occasion::Present, &provider, subject)
                },
            )
            .unwrap();
        let groups = team
            .reader()
            .groups(UserId(OWNER))
            .unwrap()
            .value
            .into_iter();
        let groups = groups.filter(|group| group.members.contains(&user));
        let names: Vec<String> = groups.map(|group| group.name).collect();
        (team.summary(user).role, names.join(" "))
    };
    for (subject, grants, role, groups) in [
        ("ann", None, Role::Member, "a b unmapped"),
        (
            "ann",
            Some((Role::Member, vec![1, 2])),
            Role::Member,
            "a b unmapped",
        ),
        (
            "ann",
            Some((Role::Admin, vec![2])),
            Role::Admin,
            "b unmapped",
        ),
        (
            "ann",
            Some((Role::Owner, vec![1])),
            Role::Admin,
            "a unmapped",
        ),
        ("owner", Some((Role::Guest, vec![1, 3])), Role::Owner, "a"),
    ] {
        assert_eq!(
            grant(&mut team, subject, grants),
            (role.to_wire().into(), groups.to_owned())
        );
    }
    team.send(OWNER, Body::DeleteGroup(DeleteGroup { group: 1 }))
        .unwrap();
    assert_eq!(
        grant(&mut team, "ann", Some((Role::Admin, vec![1, 2]))).1,
        "b unmapped"
    );
    let listed = team
        .reader()
        .linked_accounts(provider.id, "")
        .unwrap()
        .value;
    assert_eq!(
        listed[0].grants,
        Some(Grants {
            role: Role::Admin.to_wire().into(),
            groups: vec![2],
            is_default_role: false,
        })
    );
    assert_eq!(
        team.reader()
            .linked_accounts(provider.id, "ann")
            .unwrap()
            .value,
        listed[1..]
    );
}

#[test]
fn deactivates_no_last_owner_and_activates_only_whom_it_has_deactivated() {
    let mut team = Team::new();
    let (directory, other) = (team.add_provider(), team.add_provider());
    team.link(OWNER, &directory, "owner").unwrap();
    team.link(ANN, &directory, "ann").unwrap();
    team.link(ANN, &other, "ann").unwrap();
    let compare = |team: &mut Team, occasion, subject| {
        team.apply(NO_ONE, identity(occasion, &directory, subject))
    };
    assert!(compare(&mut team, Occasion::Absent, "owner").is_err() && team.summary(OWNER).active);
    assert_eq!(
        compare(&mut team, Occasion::Present, "stranger"),
        Err(RefusalCode::NotFound)
    );

    compare(&mut team, Occasion::Absent, "ann").unwrap();
    assert!(!team.summary(ANN).active && team.terms(&token(ANN)).is_none());
    assert_eq!(
        arrive(&mut team, &other, "ann", ""),
        Err(RefusalCode::NotAdmitted)
    );
    compare(&mut team, Occasion::Present, "ann").unwrap();
    assert!(team.summary(ANN).active);

    // An admin's decision stays, whether it came before or after the sync.
    for is_absent_first in [true, false] {
        team.set_active(ANN, is_absent_first);
        compare(&mut team, Occasion::Absent, "ann").unwrap();
        if is_absent_first {
            team.set_active(ANN, false);
        }
        assert_eq!(
            compare(&mut team, Occasion::Present, "ann"),
            Err(RefusalCode::NotAdmitted)
        );
    }
}

#[test]
fn lets_no_guest_rise_to_the_default_role() {
    let mut team = Team::new();
    let provider = team.add_provider();
    team.link(ANN, &provider, "ann").unwrap();
    for (role, is_default_role, expected) in [
        (Role::Guest, true, Role::Guest),
        (Role::Member, true, Role::Guest),
        (Role::Member, false, Role::Member),
    ] {
        let grants = Some(Grants {
            role: role.to_wire().into(),
            groups: Vec::new(),
            is_default_role,
        });
        let present = identity(Occasion::Present, &provider, "ann");
        team.apply(NO_ONE, ApplyIdentity { grants, ..present })
            .unwrap();
        assert_eq!(team.summary(ANN).role, expected.to_wire() as i32);
    }
}

fn notified_at(team: &Team, user: u64) -> String {
    team.reader()
        .notification_preferences(UserId(user))
        .unwrap()
        .value
        .mail_address
}

#[test]
fn gives_a_newcomer_a_new_account_and_the_address_of_someone_who_left() {
    let mut team = Team::new();
    let provider = team
        .save(&staff(), |one| one.links_by_address = true)
        .unwrap();
    let leaver = arrive(&mut team, &provider, "old", "dan@x").unwrap();
    let newcomer = arrive(&mut team, &provider, "new", "dan@x").unwrap();
    assert_ne!(newcomer, leaver);
    assert_eq!(team.found_by("dan@x"), Some(leaver));
    team.apply(NO_ONE, identity(Occasion::Absent, &provider, "old"))
        .unwrap();
    assert_eq!(arrive(&mut team, &provider, "new", "dan@x"), Ok(newcomer));
    team.set_active(leaver, true);
    assert_eq!(team.found_by("dan@x"), Some(newcomer));
    assert_eq!(
        [leaver, newcomer].map(|user| notified_at(&team, user)),
        ["", "dan@x"]
    );
}

#[test]
fn moves_notifications_with_the_address_but_never_to_a_colleague() {
    let mut team = Team::new();
    let provider = team.add_provider();
    team.set_address(BEN, "ben@x");
    for (reported, expected) in [("old@x", "old@x"), ("new@x", "new@x"), ("BEN@x", "")] {
        let user = arrive(&mut team, &provider, "a", reported).unwrap();
        assert_eq!(
            [team.summary(user).address, notified_at(&team, user)],
            [expected; 2]
        );
    }
    assert_eq!(team.found_by("ben@x"), Some(BEN));
}

#[test]
fn follows_a_rename_unless_the_user_chose_the_name() {
    let mut team = Team::new();
    let provider = team.add_provider();
    let report = |team: &mut Team, subject, name: &str| {
        let person = ApplyIdentity {
            name: name.to_owned(),
            ..identity(Occasion::SignIn, &provider, subject)
        };
        let user = team.apply(NO_ONE, person).unwrap();
        team.summary(user).name
    };
    for (name, expected) in [
        ("", "User"),
        ("Cleo", "Cleo"),
        ("", "Cleo"),
        ("cleo", "cleo"),
        ("Ben", "Ben 2"),
    ] {
        assert_eq!(report(&mut team, "a", name), expected);
    }
    let own = proto::v1::ChangeProfile {
        name: "Cee".to_owned(),
        ..Default::default()
    };
    team.send(BEN + 1, Body::ChangeProfile(own)).unwrap();
    assert_eq!(report(&mut team, "a", "Cleo Ray"), "Cee");
    team.link(ANN, &provider, "b").unwrap();
    assert_eq!(report(&mut team, "b", "Annabel"), "Ann");
}
