//! Reading and searching public rooms without joining them.

use machine::search::{Index, Search};
use machine::{Caller, HistoryRange, QueryError, ReadRefusal, Role, RoomId, UserId, limits};
use proto::v1::command::Body;
use proto::v1::read_messages_request::Which;
use proto::v1::{AuditAction, CreateRoom, RefusalCode, SetActive, SetSignUpMode};

use crate::support::bots::request;
use crate::support::team::OWNER;
use crate::support::{Fixture, create_room, post};

const ANN: u64 = 2;
const PUBLIC: u64 = 2;
const PRIVATE: u64 = 3;

fn readable(on: bool) -> Body {
    Body::SetSignUpMode(SetSignUpMode {
        public_rooms_readable: Some(on),
        ..SetSignUpMode::default()
    })
}

fn is_readable(f: &Fixture, user: u64) -> bool {
    let team = f.machine.reader().unwrap().team(UserId(user));
    team.unwrap().value.public_rooms_readable
}

/// The owner has posted in a public and a private room. Ann is in neither.
fn fixture() -> Fixture {
    let mut f = Fixture::with_people(&["Owner", "Ann"]);
    for (room, private) in [(PUBLIC, false), (PRIVATE, true)] {
        let name = format!("lab-{room}");
        f.accept(OWNER, Body::CreateRoom(CreateRoom { name, private }));
        f.fresh(|cid| post(cid, OWNER, room, "quorum"));
    }
    f
}

fn refusal(f: &Fixture, room: u64) -> Option<ReadRefusal> {
    let mut reader = f.machine.reader().unwrap();
    let page = reader.history(
        Caller::User(UserId(ANN)),
        RoomId(room),
        HistoryRange::Newest,
        10,
    );
    page.unwrap().value.err()
}

/// The rooms of Ann's results, which must be the same by word, by author and by room.
fn found(f: &Fixture, with_public_rooms: bool) -> Vec<u64> {
    let mut index = Index::open(&f.path()).unwrap();
    while !index.catch_up().unwrap().is_complete() {}
    let rooms = |narrow: &dyn Fn(&mut Search)| {
        let mut search = Search {
            with_public_rooms,
            ..Search::default()
        };
        narrow(&mut search);
        let page = f
            .machine
            .reader()
            .unwrap()
            .search(UserId(ANN), &search, 10)
            .unwrap();
        page.hits.iter().map(|hit| hit.room).collect::<Vec<_>>()
    };
    let by_word = rooms(&|search| search.words.push("quorum".to_owned()));
    assert_eq!(
        rooms(&|search| search.from = Some("Owner".to_owned())),
        by_word
    );
    assert_eq!(
        rooms(&|search| search.in_room = Some("lab".to_owned())),
        by_word
    );
    let by_id =
        [PUBLIC, PRIVATE].map(|id| rooms(&|search| search.in_room = Some(format!("C{id:08}"))));
    assert_eq!(by_id.concat(), by_word);
    by_word
}

#[test]
fn members_read_public_rooms_only_while_the_setting_is_on() {
    let mut f = fixture();
    for on in [false, true, false] {
        f.accept(OWNER, readable(on));
        assert_eq!(refusal(&f, PUBLIC), (!on).then_some(ReadRefusal::NotMember));
        assert_eq!(refusal(&f, PRIVATE), Some(ReadRefusal::NoSuchRoom));
        assert_eq!(found(&f, true), Vec::from_iter(on.then_some(PUBLIC)));
    }
}

#[test]
fn searches_more_public_rooms_than_the_index_can_filter() {
    let mut f = fixture();
    f.accept(OWNER, readable(true));
    for number in 0..=limits::SEARCH_MARKS_MAX {
        f.fresh(|cid| create_room(cid, OWNER, &format!("empty-{number}")));
    }
    assert_eq!(found(&f, true), [PUBLIC]);
}

#[test]
fn guests_bots_and_deactivated_users_gain_no_access() {
    for (role, active) in [
        (Role::Guest, true),
        (Role::Bot, true),
        (Role::Moderator, false),
    ] {
        let mut f = fixture();
        f.accept(OWNER, readable(true));
        f.give_role(ANN, role);
        f.accept(
            OWNER,
            Body::SetActive(SetActive {
                user: ANN,
                active,
                by_token: false,
            }),
        );
        assert_eq!(refusal(&f, PUBLIC), Some(ReadRefusal::NoSuchRoom));
        assert!(found(&f, true).is_empty() && !is_readable(&f, ANN));
    }
}

#[test]
fn posting_and_the_reads_of_integrations_still_need_membership() {
    let mut f = fixture();
    f.accept(OWNER, readable(true));
    let posted = post(0, ANN, PUBLIC, "hello").body.unwrap();
    assert_eq!(f.refusal_code(ANN, posted), RefusalCode::NotMember);
    assert!(found(&f, false).is_empty());
    let page = f
        .machine
        .reader()
        .unwrap()
        .messages(&request(ANN, PUBLIC, Which::InRoom(true)));
    assert!(matches!(page, Err(QueryError::NotMember)));
}

#[test]
fn only_owners_change_the_setting_and_each_change_is_audited() {
    let mut f = fixture();
    f.give_role(ANN, Role::Admin);
    assert_eq!(f.refusal_code(ANN, readable(true)), RefusalCode::Forbidden);
    for on in [true, false, false] {
        f.accept(OWNER, readable(on));
    }
    let entries = f
        .machine
        .reader()
        .unwrap()
        .audit(UserId(OWNER), 0, 2)
        .unwrap()
        .value
        .unwrap();
    let actions: Vec<_> = entries
        .into_iter()
        .map(|entry| entry.record.unwrap().action())
        .collect();
    assert_eq!(
        actions,
        [
            AuditAction::PublicReadingDisabled,
            AuditAction::PublicReadingEnabled
        ]
    );
}

#[test]
fn only_the_first_sign_up_makes_public_rooms_readable() {
    for (people, expected) in [(&[][..], true), (&["Owner"][..], false)] {
        let mut f = Fixture::with_people(people);
        let Body::CreateAccount(mut account) = f.newcomer("Ann", None) else {
            panic!("not a sign-up")
        };
        account.public_rooms_readable = true;
        f.accept(0, Body::CreateAccount(account));
        assert_eq!(is_readable(&f, OWNER), expected);
    }
}
