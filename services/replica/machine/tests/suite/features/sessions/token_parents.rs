//! A token that another token has created is revoked with it.

use machine::limits::TOKENS_PER_PERSON_MAX;
use machine::{Reader, Role, UserId, snapshot};
use paxos::entry::EntryKind;
use prost::Message as _;
use proto::v1::{
    AuditAction, Batch, CreateBot, CreateToken, Effect, RefusalCode, ResetPassword, RevokeSession,
    SetActive, SetPassword, TokenScope, command::Body, outcome, user_event,
};

use crate::support::workspace::{PHC, set_role};
use crate::support::{Fixture, command, sign_up, token, user_effects};

const OWNER: u64 = 1;
const ADMIN: u64 = 2;
/// The account of the bot that is created with the token `CHILD`.
const BOT: u64 = 3;

// The numbers that token hashes are built from. A device session uses its account's id.
const PARENT: u64 = 10;
const CHILD: u64 = 11;
const GRANDCHILD: u64 = 12;
const OF_BOT: u64 = 13;
const OF_FREE_BOT: u64 = 14;
const UNRELATED: u64 = 15;
const NEW: u64 = 100;

const END_MS: u64 = 5000;

fn new_token(number: u64, parent: Option<u64>, until_ms: u64) -> Body {
    Body::CreateToken(CreateToken {
        token_hash: token(number),
        name: String::new(),
        scope: TokenScope::All.into(),
        until_ms,
        parent_hash: parent.map(token).unwrap_or_default(),
    })
}

fn new_bot(number: u64, parent: Option<u64>) -> Body {
    Body::CreateBot(CreateBot {
        name: format!("Bot {number}"),
        token_hash: token(number),
        parent_hash: parent.map(token).unwrap_or_default(),
        ..CreateBot::default()
    })
}

fn revoke(number: u64) -> Body {
    let token_hash = token(number);
    Body::RevokeSession(RevokeSession { token_hash })
}

fn set_password(kept: u64) -> Body {
    Body::SetPassword(SetPassword {
        password: PHC.to_owned(),
        password_slot: 0,
        kept_token_hash: token(kept),
    })
}

fn must(fixture: &mut Fixture, author: u64, body: Body) -> Vec<Effect> {
    let cid = fixture.fresh_cid();
    let (outcome, effects) = fixture.one_applied(command(cid, author, body));
    let is_refused = matches!(outcome.result, Some(outcome::Result::Refusal(_)));
    assert!(!is_refused, "{outcome:?}");
    effects
}

fn refusal(fixture: &mut Fixture, author: u64, body: Body) -> RefusalCode {
    let cid = fixture.fresh_cid();
    fixture.refused(command(cid, author, body)).code()
}

fn admin_with_a_token() -> Fixture {
    let mut fixture = Fixture::new();
    fixture.apply(vec![sign_up(1, "Owner", OWNER), sign_up(2, "Admin", ADMIN)]);
    must(&mut fixture, OWNER, set_role(ADMIN, Role::Admin));
    must(&mut fixture, ADMIN, new_token(PARENT, None, END_MS));
    fixture
}

fn admin_with_a_chain() -> Fixture {
    let mut fixture = admin_with_a_token();
    for body in [
        new_token(CHILD, Some(PARENT), 0),
        new_token(GRANDCHILD, Some(CHILD), END_MS - 1),
        new_bot(OF_BOT, Some(CHILD)),
        new_bot(OF_FREE_BOT, None),
        new_token(UNRELATED, None, 0),
    ] {
        must(&mut fixture, ADMIN, body);
    }
    fixture
}

fn working(reader: &mut Reader) -> Vec<u64> {
    let works = |number: &u64| reader.session(&token(*number)).unwrap().value.is_some();
    (PARENT..=UNRELATED).filter(works).collect()
}

/// The author and the account of each audit log entry about a revoked token, in ascending order.
fn audited(fixture: &Fixture) -> Vec<(u64, u64)> {
    let mut reader = fixture.machine.reader().unwrap();
    let entries = reader.audit(UserId(OWNER), 0, 200).unwrap().value.unwrap();
    let mut ended = Vec::new();
    for entry in entries {
        let record = entry.record.unwrap();
        if record.action() == AuditAction::TokenRevoked {
            ended.push((entry.author, record.user));
        }
    }
    ended.sort_unstable();
    ended
}

#[test]
fn ends_the_descendants_of_a_token_on_every_path() {
    let reset = Body::ResetPassword(ResetPassword {
        user: ADMIN,
        password: PHC.to_owned(),
    });
    let deactivate = Body::SetActive(SetActive {
        user: ADMIN,
        active: false,
        by_token: false,
    });
    let all = vec![PARENT, CHILD, GRANDCHILD, OF_BOT, OF_FREE_BOT, UNRELATED];
    for (author, body, left) in [
        (ADMIN, revoke(PARENT), vec![OF_FREE_BOT, UNRELATED]),
        (ADMIN, revoke(CHILD), vec![PARENT, OF_FREE_BOT, UNRELATED]),
        (ADMIN, revoke(ADMIN), all),
        (ADMIN, set_password(ADMIN), vec![OF_FREE_BOT]),
        (ADMIN, set_password(PARENT), vec![PARENT, OF_FREE_BOT]),
        (ADMIN, set_password(CHILD), vec![OF_FREE_BOT]),
        (OWNER, reset, vec![OF_FREE_BOT]),
        // The bot that the admin created in a session is suspended.
        (OWNER, deactivate, vec![]),
    ] {
        let path = format!("{body:?}");
        let mut fixture = admin_with_a_chain();
        must(&mut fixture, author, body);
        let mut reader = fixture.machine.reader().unwrap();
        assert_eq!(working(&mut reader), left, "{path}");
        let is_audited = audited(&fixture).contains(&(author, BOT));
        assert_eq!(is_audited, !left.contains(&OF_BOT), "{path}");
    }
}

/// Gateways close the sockets of a token when they receive its event.
#[test]
fn announces_and_audits_each_ended_token() {
    let mut fixture = admin_with_a_chain();
    let effects = must(&mut fixture, ADMIN, revoke(PARENT));
    let events = user_effects(&effects).into_iter();
    let events: Vec<_> = events.map(|one| (one.user, one.kind.clone())).collect();
    let ended =
        |user: u64, number: u64| (user, Some(user_event::Kind::SessionRevoked(token(number))));
    let expected = [
        ended(ADMIN, PARENT),
        ended(ADMIN, CHILD),
        ended(BOT, OF_BOT),
        ended(ADMIN, GRANDCHILD),
    ];
    assert_eq!(events, expected);
    let accounts = [ADMIN, ADMIN, ADMIN, BOT];
    assert_eq!(audited(&fixture), accounts.map(|user| (ADMIN, user)));
}

#[test]
fn lets_no_child_expire_after_its_parent() {
    let mut fixture = admin_with_a_chain();
    must(&mut fixture, ADMIN, new_token(NEW, Some(CHILD), u64::MAX));
    let mut reader = fixture.machine.reader().unwrap();
    let ends = [CHILD, GRANDCHILD, OF_BOT, OF_FREE_BOT, NEW].map(|number| {
        reader
            .session(&token(number))
            .unwrap()
            .value
            .unwrap()
            .until_ms
    });
    assert_eq!(ends, [END_MS, END_MS - 1, END_MS, 0, END_MS]);
}

#[test]
fn refuses_a_parent_that_is_no_token_of_the_author() {
    let mut fixture = admin_with_a_chain();
    must(&mut fixture, ADMIN, revoke(GRANDCHILD));
    // Invalid parents: a revoked token, a device session, and another account's token.
    for (author, parent) in [(ADMIN, GRANDCHILD), (ADMIN, ADMIN), (OWNER, PARENT)] {
        for body in [new_token(NEW, Some(parent), 0), new_bot(NEW, Some(parent))] {
            let code = refusal(&mut fixture, author, body);
            assert_eq!(code, RefusalCode::Unauthenticated, "parent {parent}");
        }
    }
    let of_bot = refusal(&mut fixture, BOT, new_token(NEW, Some(OF_BOT), 0));
    assert_eq!(of_bot, RefusalCode::Forbidden);
}

#[test]
fn forgets_the_parent_of_an_ended_token() {
    for end in [revoke(CHILD), set_password(PARENT)] {
        let mut fixture = admin_with_a_chain();
        must(&mut fixture, ADMIN, end);
        must(&mut fixture, ADMIN, new_token(CHILD, None, 0));
        must(&mut fixture, ADMIN, revoke(PARENT));
        assert!(working(&mut fixture.machine.reader().unwrap()).contains(&CHILD));
    }
}

#[test]
fn bounds_the_descendants_and_ends_the_most_at_once() {
    let numbers = NEW..NEW + TOKENS_PER_PERSON_MAX.unsigned_abs() - 1;
    for end in [revoke(PARENT), set_password(ADMIN)] {
        let mut fixture = admin_with_a_token();
        let create = |number| command(number, ADMIN, new_bot(number, Some(PARENT)));
        fixture.apply(numbers.clone().map(create).collect());
        for body in [new_bot(CHILD, Some(PARENT)), new_token(CHILD, None, 0)] {
            assert_eq!(refusal(&mut fixture, ADMIN, body), RefusalCode::BadRequest);
        }
        must(&mut fixture, ADMIN, new_bot(OF_FREE_BOT, None));
        must(&mut fixture, ADMIN, end);
        let of_bots = audited(&fixture)
            .into_iter()
            .filter(|(_, user)| *user != ADMIN);
        assert_eq!(of_bots.count(), numbers.clone().count());
        let mut reader = fixture.machine.reader().unwrap();
        for number in numbers.clone() {
            assert!(reader.session(&token(number)).unwrap().value.is_none());
        }
    }
}

/// A replica of release 2925fb2b does not know `parent_hash`, and must reach the same state.
#[test]
fn ignores_parents_until_all_voters_know_them() {
    let end_of_bot_with = |parent: Option<u64>| {
        let mut fixture = Fixture::new();
        let commands = vec![
            sign_up(1, "Owner", OWNER),
            command(2, OWNER, new_token(PARENT, None, END_MS)),
            command(3, OWNER, new_token(CHILD, parent, 0)),
            command(4, OWNER, new_bot(OF_BOT, parent)),
            command(5, OWNER, revoke(PARENT)),
        ];
        let version = 11;
        let payload = Batch {
            version,
            commands,
            time: None,
        }
        .encode_to_vec()
        .into();
        let entry = fixture.log.push(EntryKind::Batch, payload);
        fixture.machine.apply(&[entry]).unwrap();
        let mut reader = fixture.machine.reader().unwrap();
        assert_eq!(working(&mut reader), [CHILD, OF_BOT]);
        assert_eq!(audited(&fixture), []);
        reader
            .session(&token(OF_BOT))
            .unwrap()
            .value
            .unwrap()
            .until_ms
    };
    assert_eq!(end_of_bot_with(Some(PARENT)), end_of_bot_with(None));
}

#[test]
fn ends_descendants_when_a_restore_ends_the_sessions() {
    let fixture = admin_with_a_chain();
    let (made, target) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let snapshot = snapshot::make(&fixture.path(), made.path()).unwrap();
    let copy = target.path().join("copy.db");
    std::fs::copy(snapshot.path(), &copy).unwrap();
    snapshot::prepare_for_new_cluster(
        &copy,
        snapshot.manifest(),
        &snapshot::Changes {
            end_sessions: true,
            ..Default::default()
        },
    )
    .unwrap();
    assert!(working(&mut Reader::open(&copy).unwrap()).is_empty());
}
