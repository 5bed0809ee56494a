//! Invitations that expire or have unlimited uses, and what someone without an account learns about one.

use machine::{Role, UserId, limits};
use proto::v1::command::Body;
use proto::v1::{
    CheckInvitationResponse, CreateInvitationWithTerms, InvitationState, RefusalCode,
    RevokeInvitation, SetSignUpMode, SignUpMode, outcome,
};

use crate::support::team::{OWNER, invitation};
use crate::support::{Fixture, token};

const HOUR_MS: u64 = 3_600_000;

fn with_terms(secret: u64, uses: u32, until_ms: u64) -> Body {
    let invitation = Some(invitation(secret, uses, Role::Member));
    Body::CreateInvitationWithTerms(CreateInvitationWithTerms {
        invitation,
        until_ms,
        ..CreateInvitationWithTerms::default()
    })
}

fn check(f: &Fixture, secret: u64, now_ms: u64) -> CheckInvitationResponse {
    let mut reader = f.machine.reader().unwrap();
    reader
        .check_invitation(&token(secret), now_ms)
        .unwrap()
        .value
}

/// The expiry, the remaining uses and `unlimited` of each listed invitation.
fn listed(f: &Fixture, now_ms: u64) -> Vec<(u64, u32, bool)> {
    let mut reader = f.machine.reader().unwrap();
    let found = reader.invitations_at(UserId(OWNER), now_ms).unwrap().value;
    let found = found.unwrap().into_iter();
    found
        .map(|one| (one.until_ms, one.uses_left, one.unlimited))
        .collect()
}

fn join(f: &mut Fixture, name: &str, secret: u64) {
    let body = f.newcomer(name, Some(secret));
    f.accept(0, body);
}

/// Asserts that `check_invitation` and a sign-up both report the invitation as no longer valid. The
/// sign-up uses a taken name, which the error must not reveal.
#[track_caller]
fn assert_ended(f: &mut Fixture, secret: u64, state: InvitationState, words: &str) {
    let body = f.newcomer("Owner", Some(secret));
    let refusal = f.attempt(0, body).unwrap_err();
    assert_eq!(refusal.code(), RefusalCode::SignUpClosed);
    assert!(refusal.message.contains(words), "{refusal:?}");
    let only_state = CheckInvitationResponse {
        state: state.into(),
        ..CheckInvitationResponse::default()
    };
    assert_eq!(check(f, secret, 0), only_state);
}

#[test]
fn ends_an_invitation_at_its_time() {
    let mut f = Fixture::with_people(&["Owner"]);
    let now_ms = f.machine.applied().timestamp.0;
    for past in [1, now_ms, u64::MAX] {
        assert_eq!(
            f.refusal_code(OWNER, with_terms(500, 5, past)),
            RefusalCode::BadRequest
        );
    }
    let end = now_ms + HOUR_MS;
    f.accept(OWNER, with_terms(500, 5, end));
    join(&mut f, "Ann", 500);
    assert_eq!(listed(&f, end - 1), [(end, 4, false)]);
    assert_eq!(check(&f, 500, end - 1).state(), InvitationState::Valid);
    // No entry has advanced the log's time, so only the reader's clock shows that the invitation
    // has expired.
    assert!(listed(&f, end).is_empty());
    assert_eq!(check(&f, 500, end).state(), InvitationState::Expired);
    f.log.later_ms = HOUR_MS;
    assert_ended(&mut f, 500, InvitationState::Expired, "expired");
    assert!(listed(&f, 0).is_empty());
}

#[test]
fn never_uses_up_an_unlimited_invitation() {
    let mut f = Fixture::with_people(&["Owner"]);
    f.accept(OWNER, with_terms(500, 0, 0));
    join(&mut f, "Ann", 500);
    assert_eq!(
        listed(&f, u64::MAX),
        [(0, limits::INVITATION_USES_MAX, true)]
    );
    f.accept(
        OWNER,
        Body::RevokeInvitation(RevokeInvitation { invitation: 1 }),
    );
    assert_ended(&mut f, 500, InvitationState::Revoked, "revoked");
}

#[test]
fn tells_why_an_invitation_has_ended() {
    let mut f = Fixture::with_people(&["Owner", "Admin"]);
    f.give_role(2, Role::Admin);
    let settings = |mode: SignUpMode| {
        let team = Some("Harbour".to_owned());
        Body::SetSignUpMode(SetSignUpMode {
            mode: mode.into(),
            team,
            public_rooms_readable: None,
        })
    };
    f.accept(OWNER, settings(SignUpMode::Invitation));
    for (author, secret) in [(OWNER, 501), (OWNER, 502), (2, 503), (OWNER, 504)] {
        f.accept(
            author,
            Body::CreateInvitation(invitation(secret, 1, Role::Guest)),
        );
    }
    let valid = check(&f, 501, 0);
    assert_eq!(
        (valid.state(), valid.role(), &*valid.team),
        (InvitationState::Valid, Role::Guest.to_wire(), "Harbour")
    );
    join(&mut f, "Ann", 501);
    for invitation in [1, 2] {
        f.accept(
            OWNER,
            Body::RevokeInvitation(RevokeInvitation { invitation }),
        );
    }
    f.give_role(2, Role::Member);
    assert_ended(&mut f, 501, InvitationState::UsedUp, "used up");
    assert_ended(&mut f, 502, InvitationState::Revoked, "revoked");
    assert_ended(&mut f, 503, InvitationState::Revoked, "revoked");
    assert_ended(&mut f, 999, InvitationState::Unspecified, "no such");
    f.accept(OWNER, settings(SignUpMode::Closed));
    assert_ended(&mut f, 504, InvitationState::Closed, "closed");
}

#[test]
fn stores_nothing_new_during_an_upgrade() {
    let mut f = Fixture::new();
    let owner = f.newcomer("Owner", None);
    f.under_released_rules(0, owner);
    f.under_released_rules(
        OWNER,
        Body::CreateInvitation(invitation(500, 1, Role::Member)),
    );
    f.under_released_rules(
        OWNER,
        Body::RevokeInvitation(RevokeInvitation { invitation: 1 }),
    );
    let late = f.newcomer("Ann", Some(500));
    let outcome::Result::Refusal(refusal) = f.under_released_rules(0, late).0 else {
        panic!("a revoked invitation was accepted")
    };
    assert_eq!(
        refusal.message,
        "the invitation is not valid, or is used up"
    );
    assert_eq!(check(&f, 500, 0).state(), InvitationState::UsedUp);
}
