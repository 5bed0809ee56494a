//! Account recovery by admins and operators, and who can sign in after a restore.

use machine::{Caller, Role, UserId, limits, snapshot};
use proto::v1::change_own_sign_in::Change as Own;
use proto::v1::command::Body;
use proto::v1::proof::First;
use proto::v1::restore_access::Change;
use proto::v1::{AuditAction, CreateBot, RefusalCode, ResetPassword, apply_identity::Occasion};

use crate::support::sign_in::{
    ADMIN, ANN, BEN, NO_ONE, OWNER, Team, identity, mailed_link, new_app, passkey,
};
use crate::support::token;
use crate::support::workspace::{PHC, set_role};

#[test]
fn lets_an_admin_help_only_managed_accounts_from_a_confirmed_session() {
    let mut team = Team::new();
    for user in [OWNER, ADMIN, ANN] {
        team.change_own(user, new_app()).unwrap();
    }
    let clear = || Change::ClearSecondFactor(true);
    for (author, user) in [(OWNER, OWNER), (ADMIN, ADMIN), (ADMIN, OWNER), (BEN, ANN)] {
        assert_eq!(
            team.restore(author, user, clear()),
            Err(RefusalCode::Forbidden)
        );
    }
    assert_eq!(
        team.restore(OWNER, ANN, Change::MakeOwner(true)),
        Err(RefusalCode::Forbidden)
    );
    team.wait(limits::CONFIRMED_FOR_MS);
    assert_eq!(
        team.restore(ADMIN, ANN, clear()),
        Err(RefusalCode::ConfirmationNeeded)
    );
    team.confirm(ADMIN, &token(ADMIN)).unwrap();
    team.restore(ADMIN, ANN, clear()).unwrap();
    assert_eq!(
        team.terms(&token(ANN)),
        None,
        "the lost device is signed out"
    );
    team.start_with_password(ANN, None).unwrap();
    let (author, record) = team.audit().remove(1);
    assert_eq!(
        (author, record.user, record.by_operator),
        (ADMIN, ANN, false)
    );
}

#[test]
fn shows_a_link_only_to_owners_and_lets_admins_have_it_emailed() {
    let mut team = Team::new();
    let forbidden = Err(RefusalCode::Forbidden);
    let is_valid = |team: &Team, secret| {
        let found = team.reader().check_password_link(&token(secret), 0);
        found.unwrap().value.is_some()
    };
    let mailed = |address| mailed_link(token(8), address);
    let (user, password) = (ANN, PHC.to_owned());
    let reset = Body::ResetPassword(ResetPassword { user, password });
    assert_eq!(team.send(ADMIN, reset), forbidden);
    assert_eq!(
        team.restore(ADMIN, ANN, Change::PasswordLink(token(9))),
        forbidden
    );
    assert_eq!(team.restore(ADMIN, ANN, mailed("")), forbidden);
    team.set_address(ANN, "ann@example.org");
    assert_eq!(
        team.restore(ADMIN, ANN, mailed("admin@example.org")),
        forbidden
    );
    team.restore(OWNER, ANN, Change::PasswordLink(token(7)))
        .unwrap();
    assert_eq!(team.restore(ADMIN, ANN, mailed("ann@example.org")), Ok(()));
    assert_eq!(team.audit()[0].1.detail, "emailed");
    assert!(is_valid(&team, 8) && !is_valid(&team, 7));
    team.set_address(ANN, "new@example.org");
    assert!(!is_valid(&team, 8));

    team.applied(OWNER, set_role(BEN, Role::Owner));
    team.restore(BEN, ANN, Change::PasswordLink(token(9)))
        .unwrap();
    assert!(is_valid(&team, 9));
    team.applied(OWNER, set_role(BEN, Role::Admin));
    assert!(!is_valid(&team, 9));
}

#[test]
fn records_each_step_of_an_operator() {
    let mut team = Team::new();
    team.change_own(ANN, new_app()).unwrap();
    team.set_active(ANN, false);
    let link = || Change::PasswordLink(token(9));
    assert_eq!(
        team.restore(NO_ONE, ANN, link()),
        Err(RefusalCode::NotAdmitted)
    );
    let found = team.reader().sign_in_by_name(" ANN").unwrap().value;
    assert_eq!(found, Some(team.summary(ANN)));
    let before = team.audit().len();
    for change in [
        Change::MakeOwner(true),
        Change::MakeOwner(true),
        Change::ClearSecondFactor(true),
        link(),
    ] {
        team.restore(NO_ONE, ANN, change).unwrap();
    }
    let mut added = team.audit();
    added.truncate(added.len() - before);
    assert!(
        added.iter().all(
            |(author, record)| (*author, record.user, record.by_operator) == (NO_ONE, ANN, true)
        )
    );
    let actions: Vec<_> = added.iter().map(|(_, record)| record.action()).collect();
    let expected = [
        AuditAction::PasswordLinkCreated,
        AuditAction::SecondFactorCleared,
        AuditAction::Activated,
        AuditAction::RoleChanged,
    ];
    assert_eq!(actions, expected);
    let ann = team.summary(ANN);
    assert_eq!((ann.active, ann.role), (true, Role::Owner.to_wire().into()));
}

#[test]
fn neither_lists_nor_opens_the_account_of_a_program() {
    let mut team = Team::new();
    let bot = CreateBot {
        name: "Robot".to_owned(),
        token_hash: token(5),
        ..CreateBot::default()
    };
    team.send(OWNER, Body::CreateBot(bot)).unwrap();
    for change in [Change::MakeOwner(true), Change::PasswordLink(token(9))] {
        assert_eq!(
            team.restore(NO_ONE, 5, change.clone()),
            Err(RefusalCode::Forbidden)
        );
        assert_eq!(
            team.restore(NO_ONE, u64::MAX, change),
            Err(RefusalCode::NotFound)
        );
    }
    assert_eq!(team.reader().sign_in_by_name("Robot").unwrap().value, None);
    let listed = |user| {
        team.reader()
            .sign_ins(Caller::User(UserId(user)), 0, 9)
            .unwrap()
            .value
    };
    assert_eq!(listed(ADMIN).map(|people| people.len()), Some(4));
    assert_eq!(listed(ANN), None);
}

#[test]
fn counts_who_can_sign_in_to_a_restored_state() {
    let without_sign_in = |team: &Team| {
        let made = tempfile::tempdir().unwrap();
        let snapshot = snapshot::make(&team.fixture.path(), made.path()).unwrap();
        let access = snapshot::Access::of(snapshot.path()).unwrap();
        assert_eq!(access.owners_with_sign_in, 1);
        access.without_sign_in
    };
    let mut team = Team::new();
    let provider = team.add_provider();
    team.add_provider();
    let cleo = team
        .apply(NO_ONE, identity(Occasion::SignIn, &provider, "cleo"))
        .unwrap();
    let session = team
        .start(cleo, Some(First::Provider(provider.id)), None)
        .unwrap();
    assert_eq!(without_sign_in(&team), 0);
    team.save(&provider, |one| one.enabled = false).unwrap();
    assert_eq!(without_sign_in(&team), 1);
    team.change_own_at(cleo, &session, Own::AddPasskey(passkey(1)))
        .unwrap();
    assert_eq!(without_sign_in(&team), 0);
    team.change_own(BEN, Own::AddPasskey(passkey(1))).unwrap();
    team.set_policy(|policy| policy.passwords_off = true)
        .unwrap();
    assert_eq!(without_sign_in(&team), 3, "all but the owner and Ben");
}

#[test]
fn ends_links_when_a_restore_ends_the_sessions() {
    let mut team = Team::new();
    team.restore(OWNER, ANN, Change::PasswordLink(token(9)))
        .unwrap();
    let made = tempfile::tempdir().unwrap();
    let snapshot = snapshot::make(&team.fixture.path(), made.path()).unwrap();
    for end_sessions in [false, true] {
        let target = tempfile::tempdir().unwrap();
        let copy = target.path().join("copy.db");
        std::fs::copy(snapshot.path(), &copy).unwrap();
        snapshot::prepare_for_new_cluster(
            &copy,
            snapshot.manifest(),
            &snapshot::Changes {
                end_sessions,
                ..Default::default()
            },
        )
        .unwrap();
        let link = machine::Reader::open(&copy)
            .unwrap()
            .check_password_link(&token(9), 0);
        assert_eq!(link.unwrap().value.is_none(), end_sessions);
    }
}
