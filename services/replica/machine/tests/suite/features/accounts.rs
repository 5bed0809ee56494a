//! Accounts: passwords, sessions, roles, deactivation.

mod tokens;

use crate::support::{Fixture, cid, code, command, post, revoke, sign_up, token, user_effects};
use machine::{AccountKey, HistoryRange, Role, UserId};
use proto::v1::{
    ChangeProfile, Command, CreateAccount, CreateSession, RefusalCode, ResetPassword, SetActive,
    SetPassword, SetRole, Status, command::Body, outcome, user_event,
};

const PHC: &str = "$argon2id$v=19$m=8,t=1,p=1$c2FsdHNhbHQ$aGFzaGhhc2hoYXNoaGFzaA";
const OTHER_PHC: &str = "$argon2id$v=19$m=8,t=1,p=1$c2FsdHNhbHQ$b3RoZXJvdGhlcm90aGVy";

fn with_password(number: u64, name: &str, password: &str) -> Command {
    let body = CreateAccount {
        name: name.to_owned(),
        token_hash: token(number),
        password: password.to_owned(),
        device: "Firefox, Linux".to_owned(),
        trial: true,
        ..CreateAccount::default()
    };
    command(number, 0, Body::CreateAccount(body))
}

fn sign_in(number: u64, user: u64, token_number: u64, password_slot: u64) -> Command {
    let body = CreateSession {
        token_hash: token(token_number),
        password_slot,
        device: String::new(),
    };
    command(number, user, Body::CreateSession(body))
}

fn set_password(number: u64, user: u64, password_slot: u64, kept: u64) -> Command {
    let body = SetPassword {
        password: OTHER_PHC.to_owned(),
        password_slot,
        kept_token_hash: token(kept),
    };
    command(number, user, Body::SetPassword(body))
}

fn rename(number: u64, user: u64, name: &str) -> Command {
    let body = ChangeProfile {
        name: name.to_owned(),
        ..ChangeProfile::default()
    };
    command(number, user, Body::ChangeProfile(body))
}

fn set_status(number: u64, emoji: &str, text: &str) -> Command {
    let status = Status {
        emoji: emoji.to_owned(),
        text: text.to_owned(),
        until_ms: 1_800_000_000_000,
    };
    let body = ChangeProfile {
        status: Some(status),
        ..ChangeProfile::default()
    };
    command(number, 1, Body::ChangeProfile(body))
}

fn set_role(number: u64, author: u64, user: u64, role: Role) -> Command {
    let role = role.to_wire().into();
    command(number, author, Body::SetRole(SetRole { user, role }))
}

fn set_active(number: u64, author: u64, user: u64, active: bool) -> Command {
    command(
        number,
        author,
        Body::SetActive(SetActive {
            user,
            active,
            by_token: false,
        }),
    )
}

fn is_session(f: &mut Fixture, number: u64) -> bool {
    let mut reader = f.machine.reader().unwrap();
    reader.session(&token(number)).unwrap().value.is_some()
}

fn password_slot(f: &mut Fixture, user: u64) -> u64 {
    let mut reader = f.machine.reader().unwrap();
    let found = reader.credentials(&AccountKey::User(UserId(user))).unwrap();
    found.value.unwrap().password_slot
}

/// Property: a sign-in needs the password that is current when the command is applied. It is
/// rejected if the gateway verified an older password, or if the account has no password.
#[test]
fn signs_in_with_the_current_password_only() {
    let mut f = Fixture::new();
    f.one(with_password(1, "Ann", PHC));
    f.one(sign_up(2, "Bob", 2));
    let slot = password_slot(&mut f, 1);
    assert_eq!(
        f.one(sign_in(3, 1, 3, slot)),
        outcome::Result::Done(Default::default())
    );
    assert!(is_session(&mut f, 3));
    for (number, wrong) in [(4, slot + 1), (5, 0)] {
        assert_eq!(
            code(&f.refused(sign_in(number, 1, number, wrong))),
            RefusalCode::PasswordChanged
        );
    }
    // Bob has no password, so a sign-in as Bob is impossible.
    assert_eq!(
        code(&f.refused(sign_in(6, 2, 6, 0))),
        RefusalCode::PasswordChanged
    );
    f.one(set_password(7, 1, slot, 1));
    assert_eq!(
        code(&f.refused(sign_in(8, 1, 8, slot))),
        RefusalCode::PasswordChanged
    );
    assert!(!is_session(&mut f, 8));
}

/// Property: a new password revokes all other sessions, with an event. It takes effect only if the verified
/// password is still the current one.
#[test]
fn ends_other_sessions_with_a_new_password() {
    let mut f = Fixture::new();
    f.one(with_password(1, "Ann", PHC));
    let slot = password_slot(&mut f, 1);
    f.one(sign_in(2, 1, 2, slot));
    f.one(sign_in(3, 1, 3, slot));
    assert_eq!(
        code(&f.refused(set_password(4, 1, slot + 1, 2))),
        RefusalCode::PasswordChanged
    );
    let (_, effects) = f.one_applied(set_password(5, 1, slot, 2));
    let kinds: Vec<_> = user_effects(&effects)
        .into_iter()
        .map(|event| event.kind.clone().unwrap())
        .collect();
    assert_eq!(
        kinds,
        [
            user_event::Kind::SessionsEnded(token(2)),
            user_event::Kind::ProfileChanged(Default::default())
        ]
    );
    assert_eq!(
        [1, 2, 3].map(|number| is_session(&mut f, number)),
        [false, true, false]
    );
    // An account without a password can set its first one.
    f.one(sign_up(6, "Bob", 6));
    f.one(set_password(7, 2, 0, 6));
    let found = f
        .machine
        .reader()
        .unwrap()
        .credentials(&AccountKey::Name("BOB".to_owned()));
    let found = found.unwrap().value.unwrap();
    assert_eq!(
        (found.user, found.password.as_str()),
        (UserId(2), OTHER_PHC)
    );
    assert!(is_session(&mut f, 6));
}

/// Property: users who can manage an account can reset its password, which revokes its sessions. They cannot
/// reset their own password this way.
#[test]
fn resets_a_forgotten_password() {
    let mut f = Fixture::with_people(&["Owner", "Admin"]);
    f.one(with_password(10, "Ann", PHC));
    f.one(set_role(11, 1, 2, Role::Admin));
    let reset = |number, author, user, password: &str| {
        let password = password.to_owned();
        command(
            number,
            author,
            Body::ResetPassword(ResetPassword { user, password }),
        )
    };
    for (number, author, user) in [
        (20, 3, 1),
        (21, 3, 3),
        (22, 2, 1),
        (23, 2, 2),
        (24, 1, 1),
        (25, 2, 3),
    ] {
        assert_eq!(
            code(&f.refused(reset(number, author, user, OTHER_PHC))),
            RefusalCode::Forbidden,
            "{author} {user}"
        );
    }
    for (number, wrong) in [(30, ""), (31, "secret")] {
        let refusal = f.refused(reset(number, 2, 3, wrong));
        assert_eq!(code(&refusal), RefusalCode::BadRequest);
    }
    let unknown = f.refused(reset(32, 2, 9, OTHER_PHC));
    assert_eq!(code(&unknown), RefusalCode::NotFound);
    let before = password_slot(&mut f, 3);
    assert!(is_session(&mut f, 10));
    let (_, effects) = f.one_applied(reset(40, 1, 3, OTHER_PHC));
    let kinds: Vec<_> = user_effects(&effects)
        .into_iter()
        .map(|event| (event.user, event.kind.clone().unwrap()))
        .collect();
    assert_eq!(
        kinds,
        [
            (3, user_event::Kind::SessionsEnded(Default::default())),
            (3, user_event::Kind::ProfileChanged(Default::default()))
        ]
    );
    assert!(!is_session(&mut f, 10));
    let slot = password_slot(&mut f, 3);
    assert!(slot > before);
    f.one(sign_in(41, 3, 41, slot));
}

/// Property: an account has a limited number of sessions. One more revokes the oldest, with an event.
#[test]
fn limits_sessions() {
    let mut f = Fixture::new();
    f.one(with_password(1, "Ann", PHC));
    let slot = password_slot(&mut f, 1);
    for number in 2..=64 {
        f.one(sign_in(number, 1, number, slot));
    }
    assert!(is_session(&mut f, 1));
    let (_, effects) = f.one_applied(sign_in(65, 1, 65, slot));
    let ended = user_event::Kind::SessionRevoked(token(1));
    assert_eq!(user_effects(&effects)[0].kind, Some(ended));
    assert!(!is_session(&mut f, 1) && is_session(&mut f, 65));
    let sessions = f
        .machine
        .reader()
        .unwrap()
        .sessions(UserId(1))
        .unwrap()
        .value;
    assert_eq!(sessions.len(), 64);
    assert_eq!(sessions[0].token_hash, token(65), "the newest first");
}

/// Property: a session stores the device name from its sign-in. Invalid device names are rejected.
#[test]
fn names_the_device_of_a_session() {
    let mut f = Fixture::new();
    f.one(with_password(1, "Ann", PHC));
    let sessions = |f: &mut Fixture| {
        f.machine
            .reader()
            .unwrap()
            .sessions(UserId(1))
            .unwrap()
            .value
    };
    assert_eq!(sessions(&mut f)[0].device, "Firefox, Linux");
    f.one(revoke(2, 1, 1));
    assert_eq!(sessions(&mut f), []);
    for bad in ["a\nb", &*"x".repeat(65)] {
        let mut body = with_password(3, "Bob", PHC);
        if let Some(Body::CreateAccount(create)) = &mut body.body {
            create.device = bad.to_owned();
        }
        body.cid = cid(bad.len() as u64 + 100);
        assert_eq!(code(&f.refused(body)), RefusalCode::BadRequest);
    }
}

/// Property: the state contains no password except as a PHC string of argon2id.
#[test]
fn stores_no_clear_text_password() {
    let mut f = Fixture::with_people(&["Ann"]);
    let long = format!("{PHC}{}", "x".repeat(256));
    for (number, bad) in ["secret", "$argon2i$v=19$x", "$argon2id$ä", &long]
        .into_iter()
        .enumerate()
    {
        let refusal = f.refused(with_password(10 + number as u64, "Bob", bad));
        assert_eq!(code(&refusal), RefusalCode::BadRequest, "{bad}");
    }
}

/// Property: events keep the name that their author had, in history and replay. Later ones have the
/// new name. A retry of the sign-up returns the first name.
#[test]
fn keeps_former_names_in_events() {
    let mut f = Fixture::new();
    f.one(sign_up(1, "Ann", 1));
    f.one(sign_up(2, "Bob", 2));
    let before = f.machine.applied().slot;
    let mut emitted = f.apply(vec![post(10, 1, 1, "one")]).effects;
    let renamed = f.apply(vec![rename(11, 1, "Anna"), post(12, 1, 1, "two")]);
    emitted.extend(renamed.effects);
    emitted.extend(
        f.apply(vec![rename(13, 1, "Anne"), rename(14, 1, "Änne")])
            .effects,
    );
    emitted.extend(f.apply(vec![post(15, 1, 1, "three")]).effects);

    let mut reader = f.machine.reader().unwrap();
    let history = reader.history(
        machine::Caller::User(UserId(2)),
        machine::RoomId(1),
        HistoryRange::Newest,
        3,
    );
    let events = history.unwrap().value.unwrap().events;
    let names: Vec<_> = events.iter().map(|event| &*event.author_name).collect();
    assert_eq!(names, ["Ann", "Anna", "Änne"]);
    // Of several profile changes, only the latest event is stored.
    let is_own =
        |effect: &proto::v1::Effect| !user_effects(std::slice::from_ref(effect)).is_empty();
    let latest = emitted.iter().rposition(is_own);
    let mut at = 0..;
    emitted.retain(|effect| at.next() == latest || !is_own(effect));
    assert_eq!(f.replayed_after(before), emitted);

    assert_eq!(
        code(&f.refused(rename(16, 2, "änne"))),
        RefusalCode::NameTaken
    );
    assert_eq!(
        f.one(rename(17, 1, "ÄNNE")),
        outcome::Result::Done(Default::default()),
        "the own name in other letters"
    );
    assert_eq!(
        code(&f.refused(rename(18, 1, " "))),
        RefusalCode::BadRequest
    );
    // The old name is available again.
    let (again, _) = f.one_applied(rename(19, 2, "Ann"));
    assert!(!again.duplicate);
    let (first, _) = f.one_applied(sign_up(1, "Ann", 1));
    assert!(first.duplicate);
    let Some(outcome::Result::AccountCreated(created)) = first.result else {
        panic!("{first:?}");
    };
    assert_eq!((created.user, created.name.as_str()), (1, "Ann"));
}

/// Property: an admin can give only lower roles, and only to accounts with a lower role. An owner
/// always remains.
#[test]
fn assigns_roles_to_lower_accounts() {
    let mut f = Fixture::with_people(&["Owner", "Admin", "Mod", "Member", "Other"]);
    let mut number = 100;
    let mut next = || {
        number += 1;
        number
    };
    for (user, role) in [(2, Role::Admin), (3, Role::Moderator)] {
        f.one(set_role(next(), 1, user, role));
    }
    for (author, user, role, allowed) in [
        (2, 4, Role::Moderator, true),
        (2, 4, Role::Guest, true),
        (2, 4, Role::Member, true),
        (2, 4, Role::Admin, false),
        (2, 4, Role::Owner, false),
        (2, 1, Role::Member, false),
        (2, 2, Role::Owner, false),
        (3, 4, Role::Guest, false),
        (4, 5, Role::Guest, false),
        (4, 4, Role::Owner, false),
        // The last owner.
        (1, 1, Role::Member, false),
    ] {
        let command = set_role(next(), author, user, role);
        if allowed {
            assert_eq!(f.one(command), outcome::Result::Done(Default::default()));
        } else {
            assert_eq!(
                code(&f.refused(command)),
                RefusalCode::Forbidden,
                "{author} {user} {role:?}"
            );
        }
    }
    assert_eq!(
        code(&f.refused(set_role(next(), 1, 99, Role::Guest))),
        RefusalCode::NotFound
    );
    f.one(set_role(next(), 1, 2, Role::Owner));
    f.one(set_role(next(), 1, 1, Role::Member));
    assert_eq!(
        code(&f.refused(set_role(next(), 2, 2, Role::Bot))),
        RefusalCode::Forbidden
    );
    let people = f.machine.reader().unwrap().people(UserId(4)).unwrap().value;
    let roles: Vec<_> = people.iter().map(|person| i64::from(person.role)).collect();
    assert_eq!(
        roles,
        [
            Role::Member,
            Role::Owner,
            Role::Moderator,
            Role::Member,
            Role::Member
        ]
        .map(|role| i64::from(role.to_wire() as i32))
    );
}

/// Property: a deactivated account has no session and cannot do anything until it is activated
/// again. An active owner always remains.
#[test]
fn deactivates_accounts() {
    let mut f = Fixture::with_people(&["Owner", "Ann", "Bob"]);
    for (author, user) in [(2, 3), (3, 1), (1, 1)] {
        let command = set_active(20 + author * 10 + user, author, user, false);
        assert_eq!(code(&f.refused(command)), RefusalCode::Forbidden);
    }
    let (_, effects) = f.one_applied(set_active(100, 1, 2, false));
    let ended = user_event::Kind::SessionsEnded(Vec::new());
    assert_eq!(user_effects(&effects)[0].kind, Some(ended));
    assert!(!is_session(&mut f, 2));
    assert_eq!(
        code(&f.refused(post(101, 2, 1, "hi"))),
        RefusalCode::Unauthenticated
    );
    let mut reader = f.machine.reader().unwrap();
    assert!(
        reader
            .credentials(&AccountKey::User(UserId(2)))
            .unwrap()
            .value
            .is_none()
    );
    f.one(set_active(102, 1, 2, true));
    f.one(post(103, 2, 1, "hi"));
    // Users can deactivate themselves.
    f.one(set_active(104, 3, 3, false));
    assert_eq!(
        code(&f.refused(post(105, 3, 1, "hi"))),
        RefusalCode::Unauthenticated
    );
}

fn status_of_ann(f: &Fixture) -> Option<Status> {
    let people = f.machine.reader().unwrap().people(UserId(1)).unwrap().value;
    assert_eq!(people[0].details.as_ref().unwrap().status, people[0].status);
    people[0].status.clone()
}

#[test]
fn keeps_a_status_until_it_is_removed() {
    let mut f = Fixture::with_people(&["Ann"]);
    assert_eq!(status_of_ann(&f), None);
    f.one(set_status(1, "🌴", "On holiday"));
    let status = status_of_ann(&f).unwrap();
    assert_eq!(
        (status.emoji.as_str(), status.text.as_str()),
        ("🌴", "On holiday")
    );
    // Another profile change keeps the status.
    f.one(rename(2, 1, "Anna"));
    assert_eq!(status_of_ann(&f), Some(status));
    for (number, emoji, text) in [(3, "OK", "a"), (4, "", &*"a".repeat(101)), (5, "", "a\nb")] {
        assert_eq!(
            code(&f.refused(set_status(number, emoji, text))),
            RefusalCode::BadRequest
        );
    }
    let removed = ChangeProfile {
        status: Some(Status::default()),
        ..ChangeProfile::default()
    };
    f.one(command(6, 1, Body::ChangeProfile(removed)));
    assert_eq!(status_of_ann(&f), None);
}

/// Replicas of the first release ignore the status field, so all replicas must ignore it until the
/// last voter is upgraded.
#[test]
fn ignores_a_status_in_released_batches() {
    let mut f = Fixture::new();
    let sign_up = f.log.released_batch(vec![sign_up(1, "Ann", 1)]);
    let status = f
        .log
        .released_batch(vec![set_status(2, "🌴", "On holiday")]);
    f.machine.apply(&[sign_up, status]).unwrap();
    assert_eq!(status_of_ann(&f), None);
}

fn set_details(number: u64, [title, pronouns, time_zone]: [Option<&str>; 3]) -> Command {
    let body = ChangeProfile {
        title: title.map(str::to_owned),
        pronouns: pronouns.map(str::to_owned),
        time_zone: time_zone.map(str::to_owned),
        ..ChangeProfile::default()
    };
    command(number, 1, Body::ChangeProfile(body))
}

fn details_of_ann(f: &Fixture) -> [String; 3] {
    let details = f.machine.reader().unwrap().people(UserId(1)).unwrap().value[0]
        .details
        .clone()
        .unwrap();
    [details.title, details.pronouns, details.time_zone]
}

#[test]
fn changes_title_pronouns_and_time_zone_one_by_one() {
    let mut f = Fixture::new();
    f.one(sign_up(1, "Ann", 1));
    let longest = "ü".repeat(100);
    f.one(set_details(
        2,
        [Some(&longest), Some("she/her"), Some("Asia/Tokyo")],
    ));
    f.one(set_details(3, [None, Some(""), None]));
    assert_eq!(details_of_ann(&f), [&*longest, "", "Asia/Tokyo"]);
    let long = "a".repeat(101);
    for (number, details) in [
        (4, [Some(&*long), None, None]),
        (5, [Some("a\nb"), None, None]),
        (6, [Some("Baker"), Some(&long[..41]), None]),
        (7, [Some("Baker"), None, Some(&long[..65])]),
    ] {
        let refusal = f.refused(set_details(number, details));
        assert_eq!(code(&refusal), RefusalCode::BadRequest);
    }
    assert_eq!(details_of_ann(&f), [&*longest, "", "Asia/Tokyo"]);
}

#[test]
fn ignores_a_title_in_released_batches() {
    let mut f = Fixture::new();
    let sign_up = f.log.released_batch(vec![sign_up(1, "Ann", 1)]);
    let title = f
        .log
        .released_batch(vec![set_details(2, [Some("Baker"), None, None])]);
    f.machine.apply(&[sign_up, title]).unwrap();
    assert_eq!(details_of_ann(&f), ["", "", ""]);
}
