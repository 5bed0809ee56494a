//! A new server admits only the holder of a setup link, and after that only invited people.

use machine::{Reader, Role, snapshot};
use proto::v1::command::Body;
use proto::v1::{CreateAccount, InvitationState, RefusalCode, SetSignUpMode, SignUpMode};

use crate::support::team::{OWNER, invitation};
use crate::support::{Fixture, token};

const CLOSED: RefusalCode = RefusalCode::SignUpClosed;

fn sign_up(f: &mut Fixture, secret: Option<u64>, trial: bool) -> Body {
    let number = f.fresh_cid();
    Body::CreateAccount(CreateAccount {
        name: format!("Visitor {number}"),
        token_hash: token(number),
        invitation: secret.map(token).unwrap_or_default(),
        trial,
        ..CreateAccount::default()
    })
}

fn refusal(f: &mut Fixture, secret: Option<u64>, trial: bool) -> Option<RefusalCode> {
    let body = sign_up(f, secret, trial);
    f.attempt(0, body).err().map(|refusal| refusal.code())
}

fn setup_link(secret: u64) -> Body {
    Body::CreateInvitation(invitation(secret, 1, Role::Owner))
}

fn state(f: &Fixture, secret: u64) -> InvitationState {
    let found = f
        .machine
        .reader()
        .unwrap()
        .check_invitation(&token(secret), 0);
    found.unwrap().value.state()
}

#[test]
fn gives_the_team_to_one_holder_of_a_setup_link() {
    let mut f = Fixture::new();
    f.accept(0, setup_link(1));
    f.accept(0, setup_link(2));
    assert_eq!(state(&f, 1), InvitationState::Valid);
    assert_eq!(refusal(&mut f, None, false), Some(CLOSED));
    assert_eq!(refusal(&mut f, Some(3), false), Some(CLOSED));
    assert_eq!(refusal(&mut f, Some(1), false), None);
    for secret in [1, 2] {
        assert_eq!(state(&f, secret), InvitationState::UsedUp);
        assert_eq!(refusal(&mut f, Some(secret), false), Some(CLOSED));
        assert_eq!(refusal(&mut f, Some(secret), true), Some(CLOSED));
    }
    assert_eq!(f.refusal_code(0, setup_link(4)), RefusalCode::Forbidden);
    assert_eq!(
        f.refusal_code(OWNER, setup_link(4)),
        RefusalCode::BadRequest
    );
    let member = Body::CreateInvitation(invitation(4, 1, Role::Member));
    assert_eq!(
        f.refusal_code(0, member.clone()),
        RefusalCode::Unauthenticated
    );
    assert_eq!(refusal(&mut f, None, false), Some(CLOSED));
    f.accept(OWNER, member);
    assert_eq!(refusal(&mut f, Some(4), false), None);
}

#[test]
fn rejects_an_expired_setup_link() {
    let mut f = Fixture::new();
    f.accept(0, setup_link(1));
    f.log.later_ms += machine::limits::SETUP_LINK_MS;
    assert_eq!(refusal(&mut f, Some(1), false), Some(CLOSED));
    assert_eq!(state(&f, 1), InvitationState::Expired);
}

#[test]
fn admits_a_trial_without_remembering_it_until_an_owner_chooses() {
    let mut f = Fixture::new();
    assert_eq!(refusal(&mut f, None, true), None);
    assert_eq!(refusal(&mut f, None, true), None);
    let change = |mode: SignUpMode, team: Option<&str>| {
        Body::SetSignUpMode(SetSignUpMode {
            mode: mode.into(),
            team: team.map(str::to_owned),
            ..SetSignUpMode::default()
        })
    };
    f.accept(OWNER, change(SignUpMode::Unspecified, Some("Team")));
    assert_eq!(refusal(&mut f, None, false), Some(CLOSED));
    f.accept(OWNER, change(SignUpMode::Invitation, None));
    assert_eq!(refusal(&mut f, None, true), Some(CLOSED));
    f.accept(OWNER, change(SignUpMode::Open, None));
    assert_eq!(refusal(&mut f, None, false), None);
}

#[test]
fn does_not_restore_a_setup_link() {
    let mut f = Fixture::new();
    f.accept(0, setup_link(1));
    let directory = tempfile::tempdir().unwrap();
    let backup = snapshot::make(&f.path(), directory.path()).unwrap();
    let copy = directory.path().join("copy.db");
    std::fs::copy(backup.path(), &copy).unwrap();
    snapshot::prepare_for_new_cluster(&copy, backup.manifest(), &snapshot::Changes::default())
        .unwrap();
    let found = Reader::open(&copy).unwrap().check_invitation(&token(1), 0);
    assert_eq!(found.unwrap().value.state(), InvitationState::UsedUp);
}
