//! The team's sign-in policy, its identity providers, and invitations by email.

use machine::{Role, limits};
use proto::v1::change_sign_in::Change;
use proto::v1::command::Body;
use proto::v1::proof::First;
use proto::v1::{
    CreateAccount, CreateInvitation, CreateInvitationWithTerms, FinishComparison, GroupMapping,
    LdapDirectory, Provider, RefusalCode, RoleMapping, SignInPolicy, apply_identity::Occasion,
    provider::Kind,
};

use crate::support::sign_in::{ANN, NO_ONE, OWNER, Team, identity, sign_up, staff};
use crate::support::token;

#[test]
fn turns_passwords_off_only_while_a_provider_is_enabled() {
    let mut team = Team::new();
    let off = |policy: &mut SignInPolicy| policy.passwords_off = true;
    assert_eq!(team.set_policy(off), Err(RefusalCode::BadRequest));
    let (first, last) = (team.add_provider(), team.add_provider());
    team.set_policy(off).unwrap();
    team.save(&first, |one| one.enabled = false).unwrap();
    assert_eq!(
        team.save(&last, |one| one.enabled = false),
        Err(RefusalCode::BadRequest)
    );
    assert_eq!(
        team.change_team(Change::DeleteProvider(last.id)),
        Err(RefusalCode::BadRequest)
    );
    assert_eq!(
        team.send(NO_ONE, sign_up("Cleo", 5)),
        Err(RefusalCode::SignUpClosed)
    );
}

#[test]
fn refuses_invalid_settings_and_mappings_to_an_owner() {
    let mut team = Team::new();
    let policies: [fn(&mut SignInPolicy); 4] = [
        |policy| policy.second_factor = 3,
        |policy| policy.session_minutes = 4,
        |policy| policy.idle_minutes = u32::MAX,
        |policy| policy.help = "a\nb".to_owned(),
    ];
    for change in policies {
        assert_eq!(team.set_policy(change), Err(RefusalCode::BadRequest));
    }
    let stored = team.add_provider();
    let providers: [fn(&mut Provider); 7] = [
        |one| {
            one.roles.push(RoleMapping {
                group: "a".to_owned(),
                role: Role::Owner.to_wire().into(),
            })
        },
        |one| {
            one.roles.push(RoleMapping {
                group: "a".to_owned(),
                role: Role::Bot.to_wire().into(),
            })
        },
        |one| one.default_role = Role::Admin.to_wire().into(),
        |one| one.name = " ".to_owned(),
        |one| one.certificate = "x".repeat(limits::PROVIDER_BYTES_MAX),
        |one| one.kind = None,
        |one| one.kind = Some(Kind::Directory(LdapDirectory::default())),
    ];
    for change in providers {
        assert_eq!(team.save(&stored, change), Err(RefusalCode::BadRequest));
    }
    let unknown = GroupMapping {
        group: "a".to_owned(),
        id: u64::MAX,
    };
    assert_eq!(
        team.save(&stored, |one| one.groups.push(unknown)),
        Err(RefusalCode::NotFound)
    );
    let added = (0..99).take_while(|_| team.save(&staff(), |_| {}).is_ok());
    assert_eq!(added.count() + 1, limits::PROVIDERS_MAX);
}

#[test]
fn refuses_what_was_done_with_earlier_settings() {
    let mut team = Team::new();
    let old = team.add_provider();
    let new = team
        .save(&old, |one| one.allowed_groups.push("crew".to_owned()))
        .unwrap();
    let finish = |one: &Provider| {
        Body::FinishComparison(FinishComparison {
            provider: one.id,
            version: one.version,
            ..FinishComparison::default()
        })
    };
    assert_eq!(team.save(&old, |_| {}), Err(RefusalCode::NotAdmitted));
    assert_eq!(
        team.apply(NO_ONE, identity(Occasion::SignIn, &old, "cleo")),
        Err(RefusalCode::NotAdmitted)
    );
    assert_eq!(
        team.send(NO_ONE, finish(&old)),
        Err(RefusalCode::NotAdmitted)
    );
    team.send(NO_ONE, finish(&new)).unwrap();
    let compared = team.providers().remove(0);
    assert_eq!(
        (compared.compared_ms, compared.version),
        (team.now_ms(), new.version)
    );
    assert_eq!(team.save(&compared, |_| {}).unwrap().compared_ms, 0);
}

#[test]
fn lets_a_disabled_or_deleted_provider_vouch_for_no_one() {
    let mut team = Team::new();
    let provider = team.add_provider();
    team.link(ANN, &provider, "ann").unwrap();
    team.save(&provider, |one| one.enabled = false).unwrap();
    assert_eq!(
        team.start(ANN, Some(First::Provider(provider.id)), None),
        Err(RefusalCode::NotAdmitted)
    );
    team.change_team(Change::DeleteProvider(provider.id))
        .unwrap();
    assert_eq!(team.credentials(ANN).sign_in.identities, []);
    assert_ne!(team.add_provider().id, provider.id);
}

#[test]
fn confirms_the_address_of_an_invitation_by_mail() {
    let mut team = Team::new();
    let invite = |uses| {
        Body::CreateInvitationWithTerms(CreateInvitationWithTerms {
            invitation: Some(CreateInvitation {
                secret_hash: token(9),
                uses,
                role: Role::Member.to_wire().into(),
                room: 0,
                ..Default::default()
            }),
            address: "cleo@example.org".to_owned(),
            ..CreateInvitationWithTerms::default()
        })
    };
    assert_eq!(
        [0, 2, 1].map(|uses| team.send(OWNER, invite(uses)).is_ok()),
        [false, false, true]
    );
    let cleo = CreateAccount {
        name: "Cleo".to_owned(),
        token_hash: token(5),
        invitation: token(9),
        ..CreateAccount::default()
    };
    team.send(NO_ONE, Body::CreateAccount(cleo)).unwrap();
    assert_eq!(team.found_by("cleo@example.org"), Some(5));
}
