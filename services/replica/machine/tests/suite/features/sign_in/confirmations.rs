//! How long an account has access without a confirmation from its identity provider.

use proto::v1::apply_identity::Occasion;
use proto::v1::command::Body;
use proto::v1::proof::First;
use proto::v1::*;

use super::offboarding::{arrive, linked, reject, works};
use crate::features::sessions::revocation::{gets_push, subscribe};
use crate::features::sessions::terms::access_token;
use crate::support::sign_in::{ANN, Answer, BEN, MINUTE_MS, NO_ONE, OWNER, Team, identity, staff};
use crate::support::token;

const DAY_MS: u64 = 24 * 60 * MINUTE_MS;

fn next_end_ms(team: &Team) -> u64 {
    let jobs = team.reader().jobs(machine::Caller::Gateway).unwrap();
    jobs.value.unwrap().next_session_end_ms
}

/// Waits, and then does what the expiry job does.
fn wait(team: &mut Team, days: u64) {
    team.wait(days * DAY_MS);
    loop {
        team.send(NO_ONE, Body::EndExpiredSessions(EndExpiredSessions {}))
            .unwrap();
        if !(1..=team.now_ms()).contains(&next_end_ms(team)) {
            return;
        }
    }
}

/// Starts a session through the provider, or else with the password.
fn sign_in(team: &mut Team, user: u64, provider: Option<u64>) -> Answer<Vec<u8>> {
    let proof = Proof {
        first: provider
            .map(First::Provider)
            .or_else(|| team.password(user)),
        ..Proof::default()
    };
    team.start_with(user, proof)
}

fn sync(team: &mut Team, unconfirmed: Vec<u64>, unconfirmed_grants: Vec<u64>) {
    let finish = FinishComparison {
        provider: 1,
        version: team.providers()[0].version,
        unconfirmed,
        unconfirmed_grants,
        ..FinishComparison::default()
    };
    team.send(NO_ONE, Body::FinishComparison(finish)).unwrap();
}

#[test]
fn suspends_an_account_without_a_refresh_token_after_a_week_until_it_signs_in_again() {
    let (mut team, provider) = linked(ANN, "");
    assert_eq!(next_end_ms(&team), team.now_ms() + 7 * DAY_MS);
    let personal = access_token(&mut team);
    subscribe(&mut team, &token(ANN));
    wait(&mut team, 6);
    sync(&mut team, vec![], vec![]);
    let by_password = sign_in(&mut team, ANN, None).unwrap();
    assert!(works(&team, &token(ANN)) && works(&team, &personal) && gets_push(&team));

    wait(&mut team, 1);
    assert_eq!(team.audit()[0].1.action(), AuditAction::AccessSuspended);
    for session in [&token(ANN), &by_password, &personal] {
        assert!(!works(&team, session));
    }
    assert!(!gets_push(&team) && works(&team, &token(BEN)));
    assert!(
        team.reader()
            .mail_addresses(&Default::default())
            .unwrap()
            .value
            .is_empty()
    );
    assert_eq!(
        sign_in(&mut team, ANN, None),
        Err(RefusalCode::PasswordsOff)
    );

    arrive(&mut team, &provider, "");
    sign_in(&mut team, ANN, Some(provider.id)).unwrap();
    assert!(works(&team, &personal) && !works(&team, &token(ANN)));
}

#[test]
fn only_a_sync_with_a_complete_answer_extends_or_restores_access() {
    for (unconfirmed, unconfirmed_grants, is_confirmed) in [
        (vec![], vec![], true),
        (vec![BEN], vec![BEN], true),
        (vec![ANN], vec![], false),
        (vec![], vec![ANN], false),
        (vec![], (100..1101).collect(), false),
    ] {
        let (mut team, _) = linked(ANN, "first");
        let personal = access_token(&mut team);
        wait(&mut team, 4);
        sync(&mut team, unconfirmed, unconfirmed_grants);
        wait(&mut team, 4);
        assert_eq!(
            [works(&team, &token(ANN)), works(&team, &personal)],
            [is_confirmed; 2]
        );
        sync(&mut team, vec![], vec![]);
        assert!(works(&team, &personal));
    }
}

#[test]
fn a_sync_does_not_clear_a_rejection() {
    let (mut team, _) = linked(ANN, "first");
    reject(&mut team, "first");
    sync(&mut team, vec![], vec![]);
    assert!(team.summary(ANN).is_rejected);
}

#[test]
fn an_ldap_sync_confirms_for_two_intervals_if_that_is_longer_than_a_week() {
    let mut team = Team::new();
    let provider = team.save(&staff(), |one| {
        one.kind = Some(provider::Kind::Directory(LdapDirectory {
            compare_minutes: 10 * 24 * 60,
            ..LdapDirectory::default()
        }));
    });
    team.link(ANN, &provider.unwrap(), "subject").unwrap();
    for (days, has_access) in [(19, true), (19, true), (20, false)] {
        wait(&mut team, days);
        assert_eq!(works(&team, &token(ANN)), has_access);
        sync(&mut team, vec![], vec![]);
    }
}

#[test]
fn a_sign_in_without_an_allowed_group_suspends_at_once() {
    let (mut team, provider) = linked(ANN, "first");
    let personal = access_token(&mut team);
    team.apply(
        NO_ONE,
        identity(Occasion::Unconfirmed, &provider, "subject"),
    )
    .unwrap();
    assert!(!works(&team, &token(ANN)) && !works(&team, &personal));
    arrive(&mut team, &provider, "second");
    assert!(works(&team, &personal));
}

#[test]
fn only_limits_the_sessions_of_an_owner_and_of_the_users_of_a_disabled_provider() {
    for (user, enabled) in [(OWNER, true), (ANN, false)] {
        let (mut team, provider) = linked(user, "");
        team.save(&provider, |one| one.enabled = enabled).unwrap();
        wait(&mut team, 5);
        let later = sign_in(&mut team, user, None).unwrap();
        for (days, expected) in [(2, [false, true]), (4, [false, true]), (1, [false, false])] {
            wait(&mut team, days);
            assert_eq!([works(&team, &token(user)), works(&team, &later)], expected);
        }
        sign_in(&mut team, user, None).unwrap();
    }
}

#[test]
fn a_second_provider_replaces_only_a_disabled_one() {
    for enabled in [true, false] {
        let (mut team, old) = linked(ANN, "");
        let new = team.add_provider();
        team.link(ANN, &new, "subject").unwrap();
        team.save(&old, |one| one.enabled = enabled).unwrap();
        wait(&mut team, 4);
        arrive(&mut team, &new, "");
        wait(&mut team, 4);
        assert_eq!(works(&team, &token(ANN)), !enabled);
    }
}

#[test]
fn suspends_more_accounts_than_one_command_can_handle_and_audits_each() {
    let mut team = Team::new();
    let provider = team.add_provider();
    for number in 0..90 {
        let person = identity(Occasion::SignIn, &provider, &number.to_string());
        team.apply(NO_ONE, person).unwrap();
    }
    wait(&mut team, 7);
    let audit = team.audit().into_iter();
    assert_eq!(
        audit
            .filter(|(_, one)| one.action() == AuditAction::AccessSuspended)
            .count(),
        90
    );
}

#[test]
fn nothing_stays_due_after_an_unlink_or_the_deletion_of_the_provider() {
    let (mut team, provider) = linked(ANN, "");
    team.restore(
        OWNER,
        ANN,
        restore_access::Change::UnlinkProvider(provider.id),
    )
    .unwrap();
    assert_eq!(next_end_ms(&team), 0);
    team.link(BEN, &provider, "ben").unwrap();
    team.change_team(change_sign_in::Change::DeleteProvider(provider.id))
        .unwrap();
    assert_eq!(next_end_ms(&team), 0);
}
