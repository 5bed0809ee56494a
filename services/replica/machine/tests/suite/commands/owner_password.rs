//! An operator's reset of an owner's password.

use machine::{AccountKey, UserId};
use paxos::entry::EntryKind;
use prost::Message as _;
use proto::v1::{
    AuditAction, Batch, Command, RefusalCode, ResetPassword, SetMailAddress, command::Body, outcome,
};

use crate::support::{Fixture, code, command, sign_up, token};

const PHC: &str = "$argon2id$v=19$m=8,t=1,p=1$c2FsdHNhbHQ$aGFzaGhhc2hoYXNoaGFzaA";
const OWNER: u64 = 1;

fn reset(number: u64, user: u64, password: &str) -> Command {
    let password = password.to_owned();
    command(
        number,
        0,
        Body::ResetPassword(ResetPassword { user, password }),
    )
}

fn password(fixture: &Fixture, user: u64) -> String {
    let mut reader = fixture.machine.reader().unwrap();
    let found = reader.credentials(&AccountKey::User(UserId(user))).unwrap();
    found.value.unwrap().password
}

#[test]
fn resets_the_password_of_the_only_owner_and_records_it() {
    let mut fixture = Fixture::new();
    fixture.one(sign_up(1, "Ann", 1));
    let result = fixture.one(reset(2, OWNER, PHC));
    assert!(matches!(result, outcome::Result::Done(_)), "{result:?}");
    assert_eq!(password(&fixture, OWNER), PHC);
    let mut reader = fixture.machine.reader().unwrap();
    assert!(reader.session(&token(1)).unwrap().value.is_none());
    let entries = reader.audit(UserId(OWNER), 0, 1).unwrap().value.unwrap();
    let record = entries[0].record.as_ref().unwrap();
    assert_eq!(record.action(), AuditAction::PasswordReset);
    assert_eq!((entries[0].author, record.user), (0, OWNER));
}

#[test]
fn removes_the_mail_address_of_the_owner() {
    let mut fixture = Fixture::with_people(&["Ann"]);
    let address = SetMailAddress {
        address: "intruder@example.org".to_owned(),
        language: String::new(),
    };
    fixture.one(command(1, OWNER, Body::SetMailAddress(address)));
    let mut reader = fixture.machine.reader().unwrap();
    assert_eq!(
        reader
            .mail_addresses(&Default::default())
            .unwrap()
            .value
            .len(),
        1
    );
    fixture.one(reset(2, OWNER, PHC));
    assert!(
        reader
            .mail_addresses(&Default::default())
            .unwrap()
            .value
            .is_empty()
    );
}

#[test]
fn refuses_other_accounts_and_anything_but_a_hash() {
    let mut fixture = Fixture::with_people(&["Ann", "Ben"]);
    for (user, password, expected) in [
        (2, PHC, RefusalCode::Forbidden),
        (0, PHC, RefusalCode::NotFound),
        (9, PHC, RefusalCode::NotFound),
        (OWNER, "", RefusalCode::BadRequest),
        (OWNER, "clear text", RefusalCode::BadRequest),
    ] {
        let number = fixture.fresh_cid();
        let refusal = fixture.refused(reset(number, user, password));
        assert_eq!(code(&refusal), expected, "{user} {password}");
    }
}

/// A replica of an earlier release refuses the command, so this one has to refuse it, too.
#[test]
fn refuses_the_operator_before_version_12() {
    let mut fixture = Fixture::new();
    let batch = Batch {
        version: 11,
        commands: vec![sign_up(1, "Ann", 1), reset(2, OWNER, PHC)],
    };
    let entry = fixture
        .log
        .push(EntryKind::Batch, batch.encode_to_vec().into());
    let mut applied = fixture.machine.apply(&[entry]).unwrap().remove(0);
    let result = applied.outcomes.remove(1).result;
    let Some(outcome::Result::Refusal(refusal)) = result else {
        panic!("not refused: {result:?}");
    };
    assert_eq!(code(&refusal), RefusalCode::Unauthenticated);
    assert_eq!(password(&fixture, OWNER), "");
}
