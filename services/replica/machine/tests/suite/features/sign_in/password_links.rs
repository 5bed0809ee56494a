//! Password reset links.

use machine::{Role, limits};
use proto::v1::command::Body;
use proto::v1::restore_access::Change;
use proto::v1::{
    AccountCreated, ApplyIdentity, ChangeProfile, RefusalCode, RequestPasswordLink,
    UsePasswordLink, apply_identity::Occasion, outcome,
};

use crate::support::sign_in::{
    ADMIN, ANN, Answer, BEN, NO_ONE, OWNER, Team, identity, mailed_link, new_app,
};
use crate::support::workspace::{PHC, set_role};
use crate::support::{command, token};

const ADDRESS: &str = "ann@example.org";

fn mail(team: &mut Team, user: u64, address: &str) -> Answer<Vec<u8>> {
    let secret_hash = team.fresh_hash();
    let request = RequestPasswordLink {
        user,
        secret_hash: secret_hash.clone(),
        address: address.to_owned(),
    };
    team.send(NO_ONE, Body::RequestPasswordLink(request))
        .map(|()| secret_hash)
}

fn hand_over(team: &mut Team, author: u64) -> Vec<u8> {
    let link = team.fresh_hash();
    team.restore(author, ANN, Change::PasswordLink(link.clone()))
        .unwrap();
    link
}

fn is_valid_at(team: &Team, link: &[u8], now_ms: u64) -> bool {
    team.reader()
        .check_password_link(link, now_ms)
        .unwrap()
        .value
        .is_some()
}

fn set_password(team: &mut Team, link: &[u8]) -> Answer {
    let used = UsePasswordLink {
        secret_hash: link.to_vec(),
        password: PHC.to_owned(),
    };
    team.send(NO_ONE, Body::UsePasswordLink(used))
}

#[test]
fn counts_once_ends_the_rest_and_leaves_the_second_factor() {
    // The address is kept only if the emailed link was used, which proves that the address does not
    // belong to an intruder.
    for (used, found) in [(0, Some(ANN)), (1, None)] {
        let mut team = Team::new();
        team.set_address(ANN, ADDRESS);
        team.change_own(ANN, new_app()).unwrap();
        let old = team.password(ANN);
        let links = [
            mail(&mut team, ANN, ADDRESS).unwrap(),
            hand_over(&mut team, OWNER),
        ];
        set_password(&mut team, &links[used]).unwrap();
        for link in &links {
            assert_eq!(set_password(&mut team, link), Err(RefusalCode::NotFound));
        }
        assert_eq!(
            team.reader().sessions(machine::UserId(ANN)).unwrap().value,
            []
        );
        assert_eq!(
            team.start(ANN, old, None),
            Err(RefusalCode::PasswordChanged)
        );
        assert_eq!(
            team.start_with_password(ANN, None),
            Err(RefusalCode::SecondFactorNeeded)
        );
        assert_eq!(team.found_by(ADDRESS), found);
    }
}

#[test]
fn returns_the_same_name_to_a_retry_of_a_renamed_user() {
    let rename = |name: &str| {
        Body::ChangeProfile(ChangeProfile {
            name: name.to_owned(),
            ..Default::default()
        })
    };
    let mut team = Team::new();
    team.send(ANN, rename("Anna")).unwrap();
    let used = Body::UsePasswordLink(UsePasswordLink {
        secret_hash: hand_over(&mut team, OWNER),
        password: PHC.to_owned(),
    });
    let used = command(team.fixture.fresh_cid(), NO_ONE, used);
    let expected = outcome::Result::AccountCreated(AccountCreated {
        user: ANN,
        name: "Anna".to_owned(),
    });
    assert_eq!(team.fixture.one(used.clone()), expected);
    assert_eq!(team.fixture.one(used.clone()), expected);
    team.send(ANN, rename("Annie")).unwrap();
    assert_eq!(team.fixture.one(used), expected);
}

#[test]
fn expires() {
    let mut team = Team::new();
    team.set_address(ANN, ADDRESS);
    let mailed = (
        mail(&mut team, ANN, ADDRESS).unwrap(),
        team.now_ms() + limits::MAILED_LINK_MS,
    );
    let handed = (
        hand_over(&mut team, NO_ONE),
        team.now_ms() + limits::HANDED_LINK_MS,
    );
    for (link, until_ms) in [mailed, handed] {
        assert!(is_valid_at(&team, &link, until_ms - 1) && !is_valid_at(&team, &link, until_ms));
        team.wait(until_ms - team.now_ms());
        assert_eq!(set_password(&mut team, &link), Err(RefusalCode::NotFound));
    }
}

#[test]
fn counts_only_while_its_author_could_make_it() {
    let changes: [fn(&mut Team); 5] = [
        |team| team.send(OWNER, set_role(ADMIN, Role::Member)).unwrap(),
        |team| team.send(OWNER, set_role(ANN, Role::Admin)).unwrap(),
        |team| team.set_active(ADMIN, false),
        |team| {
            team.set_active(ANN, false);
            team.set_active(ANN, true);
        },
        |team| {
            team.add_provider();
            team.set_policy(|policy| policy.passwords_off = true)
                .unwrap();
        },
    ];
    for (index, change) in changes.into_iter().enumerate() {
        let mut team = Team::new();
        let link = team.fresh_hash();
        team.set_address(ANN, ADDRESS);
        team.restore(ADMIN, ANN, mailed_link(link.clone(), ADDRESS))
            .unwrap();
        assert!(is_valid_at(&team, &link, 0));
        change(&mut team);
        assert_eq!(
            set_password(&mut team, &link),
            Err(RefusalCode::NotFound),
            "{index}"
        );
    }
}

#[test]
fn lets_no_visitor_end_a_link() {
    let mut team = Team::new();
    team.set_address(ANN, ADDRESS);
    let replaced = hand_over(&mut team, OWNER);
    let mut links = vec![
        mail(&mut team, ANN, ADDRESS).unwrap(),
        hand_over(&mut team, OWNER),
    ];
    links.extend((1..limits::MAILED_LINKS_MAX).map(|_| mail(&mut team, ANN, ADDRESS).unwrap()));
    assert_eq!(mail(&mut team, ANN, ADDRESS), Err(RefusalCode::Forbidden));
    assert!(links.iter().all(|link| is_valid_at(&team, link, 0)));
    assert!(!is_valid_at(&team, &replaced, 0));
    team.wait(limits::MAILED_LINK_MS);
    mail(&mut team, ANN, ADDRESS).unwrap();
}

#[test]
fn belongs_to_the_address_that_it_was_mailed_to() {
    let mut team = Team::new();
    team.set_address(ANN, ADDRESS);
    let link = mail(&mut team, ANN, ADDRESS).unwrap();
    team.set_address(ANN, "new@example.org");
    assert_eq!(set_password(&mut team, &link), Err(RefusalCode::NotFound));
    assert_eq!(mail(&mut team, ANN, ADDRESS), Err(RefusalCode::Forbidden));
    assert_eq!(mail(&mut team, BEN, ""), Err(RefusalCode::Forbidden));
    assert!(team.terms(&token(ANN)).is_some());
}

#[test]
fn mails_no_first_password_to_the_person_of_a_provider() {
    let mut team = Team::new();
    let provider = team.add_provider();
    let cleo = ApplyIdentity {
        address: ADDRESS.to_owned(),
        ..identity(Occasion::SignIn, &provider, "cleo")
    };
    let cleo = team.apply(NO_ONE, cleo).unwrap();
    assert_eq!(mail(&mut team, cleo, ADDRESS), Err(RefusalCode::Forbidden));
    team.restore(ADMIN, cleo, Change::UnlinkProvider(provider.id))
        .unwrap();
    mail(&mut team, cleo, ADDRESS).unwrap();
}
