//! Offboarding through an identity provider: rejected refresh tokens, logouts, unlinking and held syncs.

use proto::v1::apply_identity::Occasion;
use proto::v1::command::Body;
use proto::v1::proof::{First, Second};
use proto::v1::report_identity::Report;
use proto::v1::*;
use sha2::{Digest as _, Sha256};

use crate::features::sessions::revocation::{gets_push, subscribe};
use crate::features::sessions::terms::access_token;
use crate::support::sign_in::{ADMIN, ANN, Answer, NO_ONE, OWNER, Team, identity, passkey};
use crate::support::token;
use crate::support::workspace::set_role;

/// The user is linked, and has this refresh token.
fn linked(user: u64, refresh_token: &str) -> (Team, Provider) {
    let mut team = Team::new();
    let provider = team.add_provider();
    team.link(user, &provider, "subject").unwrap();
    arrive(&mut team, &provider, refresh_token);
    (team, provider)
}

fn arrive(team: &mut Team, provider: &Provider, refresh_token: &str) {
    let person = ApplyIdentity {
        refresh_token: refresh_token.to_owned(),
        address: "me@x".to_owned(),
        ..identity(Occasion::SignIn, provider, "subject")
    };
    team.apply(NO_ONE, person).unwrap();
}

fn report(team: &mut Team, subject: &str, used: &str, report: Report) -> Answer {
    let report = ReportIdentity {
        provider: 1,
        subject: subject.to_owned(),
        used_token_hash: Sha256::digest(used).to_vec(),
        report: Some(report),
    };
    team.send(NO_ONE, Body::ReportIdentity(report))
}

fn reject(team: &mut Team, used: &str) {
    report(team, "subject", used, Report::Rejected(true)).unwrap();
}

fn logout(team: &mut Team, provider_session: Vec<u8>) -> Report {
    Report::Logout(ProviderLogout {
        provider_session,
        nonce: Some(team.nonce()),
    })
}

fn works(team: &Team, session: &[u8]) -> bool {
    team.reader().session(session).unwrap().value.is_some()
}

#[test]
fn blocks_every_sign_in_method_until_the_provider_accepts_the_person_again() {
    let (mut team, provider) = linked(ANN, "first");
    let other = team.add_provider();
    team.link(ANN, &other, "private").unwrap();
    team.change_own(ANN, change_own_sign_in::Change::AddPasskey(passkey(1)))
        .unwrap();
    let personal = access_token(&mut team);
    subscribe(&mut team, &token(ANN));
    reject(&mut team, "first");
    assert_eq!(team.audit()[0].1.action(), AuditAction::AccessRevoked);
    for is_back in [false, true] {
        assert!(!works(&team, &token(ANN)) && !works(&team, &personal) && !gets_push(&team));
        let emailed = team.reader().mail_addresses(&Default::default()).unwrap();
        assert_eq!(emailed.value.len(), usize::from(is_back));
        for first in [None, team.password(ANN), Some(First::Provider(other.id))] {
            assert_eq!(
                team.start(ANN, first, Some(Second::Passkey(passkey(1))))
                    .is_ok(),
                is_back
            );
        }
        arrive(&mut team, &provider, "second");
    }
}

#[test]
fn suspends_the_webhooks_of_a_rejected_admin() {
    let (mut team, _) = linked(ADMIN, "first");
    let hook = CreateOutgoingHook {
        name: "Copy".to_owned(),
        url: "https://example.org".to_owned(),
        secret: "s".repeat(32),
        room: 1,
        ..Default::default()
    };
    team.send(ADMIN, Body::CreateOutgoingHook(hook)).unwrap();
    for delivering in [1, 0] {
        let hooks = team.reader().outgoing_hooks(machine::Caller::Gateway);
        assert_eq!(hooks.unwrap().value.unwrap().len(), delivering);
        reject(&mut team, "first");
    }
}

#[test]
fn ignores_reports_about_a_replaced_token() {
    let (mut team, _) = linked(ANN, "first");
    for new in ["second", "late"] {
        report(
            &mut team,
            "subject",
            "first",
            Report::Rotated(new.to_owned()),
        )
        .unwrap();
    }
    for (used, has_access) in [("first", true), ("late", true), ("second", false)] {
        reject(&mut team, used);
        assert_eq!(works(&team, &token(ANN)), has_access, "{used}");
    }
}

#[test]
fn signs_the_last_owner_out_but_keeps_their_password() {
    let (mut team, _) = linked(OWNER, "first");
    reject(&mut team, "first");
    assert!(!works(&team, &token(OWNER)));
    team.start_with_password(OWNER, None).unwrap();
}

#[test]
fn deactivates_a_rejected_account_when_its_provider_is_deleted() {
    let (mut team, provider) = linked(ANN, "first");
    reject(&mut team, "first");
    team.change_team(change_sign_in::Change::DeleteProvider(provider.id))
        .unwrap();
    assert!(!team.summary(ANN).active);
}

#[test]
fn logs_out_one_provider_session_or_all_and_rejects_a_replay() {
    let (mut team, provider) = linked(ANN, "first");
    let sessions = [70, 71].map(|sid| {
        let proof = Proof {
            provider_session: token(sid),
            ..team.proof(Some(First::Provider(provider.id)), None)
        };
        team.start_with(ANN, proof).unwrap()
    });
    let (one, all) = (logout(&mut team, token(70)), logout(&mut team, Vec::new()));
    report(&mut team, "", "", one).unwrap();
    assert!(!works(&team, &sessions[0]) && works(&team, &sessions[1]));
    report(&mut team, "subject", "", all.clone()).unwrap();
    assert!(!works(&team, &sessions[1]) && !works(&team, &token(ANN)));
    let later = team.start_with_password(ANN, None).unwrap();
    assert!(report(&mut team, "subject", "", all).is_err() && works(&team, &later));
}

#[test]
fn needs_the_provider_under_a_session_limit_if_there_is_no_refresh_token() {
    let (mut team, provider) = linked(ANN, "first");
    team.set_policy(|policy| policy.session_minutes = 60)
        .unwrap();
    team.start_with_password(ANN, None).unwrap();
    assert_eq!(team.reader().unchecked_accounts(1).unwrap().value, 0);
    let moved = OpenIdProvider {
        issuer: "https://other.example".to_owned(),
        ..Default::default()
    };
    team.save(&provider, |one| {
        one.kind = Some(provider::Kind::Openid(moved))
    })
    .unwrap();
    assert_eq!(team.reader().unchecked_accounts(1).unwrap().value, 1);
    assert_eq!(
        team.start_with_password(ANN, None),
        Err(RefusalCode::PasswordsOff)
    );
    team.start(ANN, Some(First::Provider(1)), None).unwrap();
}

#[test]
fn a_second_provider_does_not_bypass_the_session_limit() {
    let (mut team, employer) = linked(ANN, "");
    let other = team.add_provider();
    team.link(ANN, &other, "subject").unwrap();
    arrive(&mut team, &other, "token");
    team.set_policy(|policy| policy.session_minutes = 60)
        .unwrap();
    assert_eq!(
        team.start(ANN, Some(First::Provider(other.id)), None),
        Err(RefusalCode::PasswordsOff)
    );
    team.start(ANN, Some(First::Provider(employer.id)), None)
        .unwrap();
}

#[test]
fn a_logout_cancels_a_sign_in_that_waits_for_its_second_factor() {
    let (mut team, _) = linked(ANN, "first");
    team.send(ANN, Body::IssueTicket(IssueTicket { hash: token(71) }))
        .unwrap();
    let logout = logout(&mut team, token(70));
    report(&mut team, "subject", "", logout).unwrap();
    assert!(team.credentials(ANN).sign_in.tickets.is_empty() && works(&team, &token(ANN)));
}

#[test]
fn lets_only_another_admin_unlink_a_governed_account() {
    let (mut team, provider) = linked(ADMIN, "secret-token");
    let (own, by_admin) = (
        || change_own_sign_in::Change::UnlinkProvider(1),
        || restore_access::Change::UnlinkProvider(1),
    );
    assert_eq!(team.change_own(ADMIN, own()), Err(RefusalCode::Forbidden));
    team.save(&provider, |one| one.enabled = false).unwrap();
    assert_eq!(team.change_own(ADMIN, own()), Err(RefusalCode::Forbidden));
    assert_eq!(
        team.restore(ADMIN, ADMIN, by_admin()),
        Err(RefusalCode::Forbidden)
    );
    team.restore(OWNER, ADMIN, by_admin()).unwrap();
    assert!(team.stored(&["secret-token"]).is_empty());
}

#[test]
fn approves_one_sync_for_the_number_that_the_owner_saw() {
    let (mut team, provider) = linked(ANN, "");
    let finish = |team: &mut Team, held, request| {
        let finish = FinishComparison {
            provider: 1,
            version: provider.version,
            held,
            request,
        };
        team.send(NO_ONE, Body::FinishComparison(finish)).unwrap();
        team.providers().remove(0)
    };
    let approval = |approve| {
        change_sign_in::Change::Sync(RequestSync {
            provider: 1,
            approve,
        })
    };
    let held = Some(HeldSync {
        affected: 6,
        total: 7,
        users: vec![ANN],
    });
    assert_eq!(finish(&mut team, held.clone(), 0).held_sync, held);
    assert_eq!(team.audit()[0].1.action(), AuditAction::SyncHeld);
    assert_eq!(team.change_team(approval(7)), Err(RefusalCode::BadRequest));
    team.change_team(approval(6)).unwrap();
    // A sync that began before the approval does not use it up.
    let approved = finish(&mut team, held, 0);
    assert_eq!(
        (approved.approved_removals, approved.next_sync_ms()),
        (6, Some(0))
    );
    let done = finish(&mut team, None, approved.sync_request);
    assert_eq!(
        (done.approved_removals, done.next_sync_ms()),
        (0, Some(team.now_ms() + 3_600_000))
    );
}

#[test]
fn does_not_count_a_rejected_owner_as_a_successor() {
    let (mut team, _) = linked(ANN, "first");
    team.send(OWNER, set_role(ANN, machine::Role::Owner))
        .unwrap();
    reject(&mut team, "first");
    assert!(team.summary(ANN).is_rejected);
    assert!(
        team.send(OWNER, set_role(OWNER, machine::Role::Member))
            .is_err()
    );
}

#[test]
fn discards_refresh_tokens_that_lack_a_new_scope() {
    let (mut team, provider) = linked(ANN, "first");
    let wider = OpenIdProvider {
        scopes: "groups".to_owned(),
        ..Default::default()
    };
    team.save(&provider, |one| {
        one.kind = Some(provider::Kind::Openid(wider))
    })
    .unwrap();
    assert_eq!(team.reader().unchecked_accounts(1).unwrap().value, 1);
}
