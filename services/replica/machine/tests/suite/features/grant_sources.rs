//! What the upgrade to batch version 15 does to the access that version 14 granted.

use proto::v1::command::Body;
use proto::v1::restore_access::Change;
use proto::v1::{CreateAccount, CreateBot, RefusalCode, SetSignUpMode, SignUpMode};

use crate::support::sign_in::{ADMIN, ANN, BEN, NO_ONE, OWNER, Team};
use crate::support::token;

/// Applies the first batch of the current version: a sign-up without an invitation.
fn upgrade_with_a_stranger(team: &mut Team) -> Result<(), RefusalCode> {
    team.fixture.log.version = machine::limits::BATCH_VERSION;
    let stranger = CreateAccount {
        name: "Stranger".to_owned(),
        token_hash: team.fresh_hash(),
        ..CreateAccount::default()
    };
    team.send(NO_ONE, Body::CreateAccount(stranger))
}

#[test]
fn closes_a_team_unless_an_owner_chose_open_sign_up() {
    let closed = Err(RefusalCode::SignUpClosed);
    let change = |mode: SignUpMode, team: Option<&str>, public_rooms_readable| SetSignUpMode {
        mode: mode.into(),
        team: team.map(str::to_owned),
        public_rooms_readable,
    };
    let name = |team| change(SignUpMode::Unspecified, Some(team), None);
    for (commands, expected) in [
        (vec![], closed),
        (vec![name("Team")], closed),
        (vec![name("Team"), name("")], closed),
        (
            vec![change(SignUpMode::Unspecified, None, Some(true))],
            closed,
        ),
        (vec![change(SignUpMode::Invitation, None, None)], closed),
        (vec![change(SignUpMode::Open, None, None)], Ok(())),
    ] {
        let mut team = Team::of_version(14);
        for command in commands.clone() {
            team.applied(OWNER, Body::SetSignUpMode(command));
        }
        assert_eq!(upgrade_with_a_stranger(&mut team), expected, "{commands:?}");
    }
}

#[test]
fn suspends_the_bots_of_an_admin_who_has_already_left() {
    let mut team = Team::of_version(14);
    for (admin, name) in [(OWNER, "Stays"), (ADMIN, "Stops")] {
        let bot = CreateBot {
            name: name.to_owned(),
            token_hash: token(500 + admin),
            ..CreateBot::default()
        };
        team.applied(admin, Body::CreateBot(bot));
    }
    team.set_active(ADMIN, false);
    let working = |team: &Team| {
        [OWNER, ADMIN].map(|admin| {
            team.reader()
                .session(&token(500 + admin))
                .unwrap()
                .value
                .is_some()
        })
    };
    assert_eq!(working(&team), [true, true]);
    upgrade_with_a_stranger(&mut team).unwrap_err();
    assert_eq!(working(&team), [true, false]);
}

#[test]
fn ends_the_reset_links_that_an_admin_has_seen() {
    let mut team = Team::of_version(14);
    for (author, user) in [(OWNER, ANN), (ADMIN, BEN)] {
        let link = Change::PasswordLink(token(500 + author));
        team.restore(author, user, link).unwrap();
    }
    upgrade_with_a_stranger(&mut team).unwrap_err();
    let is_valid = |author: u64| {
        let found = team.reader().check_password_link(&token(500 + author), 0);
        found.unwrap().value.is_some()
    };
    assert_eq!([OWNER, ADMIN].map(is_valid), [true, false]);
}
