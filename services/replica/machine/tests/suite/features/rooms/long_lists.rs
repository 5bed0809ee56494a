//! Lists and searches miss no room, however many rooms there are.

use machine::search::Search;
use machine::{UserId, limits};
use proto::v1::query_request::Kind;
use proto::v1::*;

use crate::support::{Fixture, create_room, mark_read, post};

const ANN: u64 = 1;
const BOB: u64 = 2;

/// Ann has created this many public rooms, and then `marketing`, which sorts last.
fn with_rooms(count: usize) -> (Fixture, u64) {
    let mut f = Fixture::with_people(&["Ann", "Bob"]);
    let numbers: Vec<usize> = (0..count).collect();
    for batch in numbers.chunks(200) {
        let create = |number| create_room(f.fresh_cid(), ANN, &format!("0-{number}"));
        let commands = batch.iter().map(create).collect();
        f.apply(commands);
    }
    f.fresh(|cid| create_room(cid, ANN, "marketing"));
    (f, count as u64 + 2)
}

#[test]
fn filters_rooms_before_the_limit_and_pages_the_rest() {
    let (mut f, last) = with_rooms(limits::ROOMS_LISTED_MAX);
    let mut reader = f.machine.reader().unwrap();
    let mut list = |selection, after| {
        let request = ListRoomsRequest {
            user: BOB,
            selection,
            after,
        };
        let page = reader.select_rooms(&request).unwrap();
        let ids: Vec<u64> = page.rooms.iter().map(|room| room.room).collect();
        (ids, page.has_more, page.next)
    };
    let (first, has_more, next) = list(None, String::new());
    assert_eq!((first.len(), has_more), (limits::ROOMS_LISTED_MAX, true));
    // Bob's own room is on the first page, although it sorts after 10,000 others.
    assert_eq!(first[0], 1);
    let (rest, has_more, next) = list(None, next);
    assert_eq!(
        (rest.len(), rest[1], has_more, next),
        (2, last, false, String::new())
    );
    assert!(!first.contains(&rest[0]));
    for (text, ids, offset) in [
        ("market", vec![], 0),
        ("", vec![last, last], 0),
        ("", vec![], 10_001),
    ] {
        let selection = Selection {
            text: text.to_owned(),
            ids,
            offset,
            limit: 5,
        };
        assert_eq!(list(Some(selection), String::new()).0, [last]);
    }
    let table = GetRoomTableRequest {
        user: ANN,
        page: Some(TablePage {
            text: "market".to_owned(),
            limit: 5,
            ..TablePage::default()
        }),
        archived: None,
        ..GetRoomTableRequest::default()
    };
    assert_eq!(reader.room_table(&table).unwrap().unwrap().total, 1);

    f.fresh(|cid| post(cid, ANN, last, "the plan"));
    let _index = crate::search::indexed(&f);
    let in_room = Search {
        in_room: Some("marketing".to_owned()),
        ..Search::default()
    };
    let from = Search {
        from: Some("Ann".to_owned()),
        ..Search::default()
    };
    for wanted in [in_room, from] {
        let found = reader.search(UserId(ANN), &wanted, 5).unwrap();
        assert_eq!(found.hits.len(), 1, "{wanted:?}");
    }
}

#[test]
fn pages_the_rooms_of_a_user_and_ends_with_the_cluster_room() {
    let (f, _) = with_rooms(3);
    let mut reader = f.machine.reader().unwrap();
    let (mut pages, mut after_room) = (Vec::new(), 0);
    loop {
        let request = Kind::GetUserState(GetUserStateRequest {
            user: ANN,
            after_room,
            limit: 2,
            ..GetUserStateRequest::default()
        });
        let Ok(query_response::Kind::GetUserState(page)) = reader.query(request) else {
            panic!("no page after {after_room}");
        };
        pages.push(page.rooms.iter().map(|room| room.room).collect::<Vec<_>>());
        after_room = page.next;
        if after_room == 0 {
            break;
        }
    }
    assert_eq!(pages, [[1, 2], [3, 4], [5, machine::RoomId::CLUSTER.0]]);
}

#[test]
fn bounds_the_search_for_due_emails_for_each_user_and_page() {
    let names: Vec<String> = (1..=13).map(|number| format!("User{number}")).collect();
    let mut f = Fixture::with_people(&names.iter().map(String::as_str).collect::<Vec<_>>());
    let (small, last) = (12, 13);
    for user in 1..=last {
        let address = SetMailAddress {
            address: format!("user{user}@example.org"),
            language: "en".to_owned(),
            ..SetMailAddress::default()
        };
        f.accept(user, command::Body::SetMailAddress(address));
    }
    // Everyone but `small` has too many new messages to examine.
    for batch in 0..=limits::MAIL_USER_ROWS_MAX / 200 {
        let mention = |_| post(f.fresh_cid(), ANN, 1, &format!("@room {batch}"));
        let commands = (0..200).map(mention).collect();
        f.apply(commands);
    }
    f.fresh(|cid| mark_read(cid, small, 1, u64::MAX));
    f.fresh(|cid| post(cid, ANN, 1, "@User12"));
    let posted_ms = f.machine.applied().timestamp.0;

    let mut reader = f.machine.reader().unwrap();
    let mut page = |after_user| {
        let request = ListMailAddressesRequest {
            only_unread: true,
            paged: true,
            after_user,
            ..ListMailAddressesRequest::default()
        };
        reader.mail_address_page(&request).unwrap()
    };
    let first = page(0);
    let second = page(first.next);
    assert_eq!((first.next, second.next), (10, 0));
    let all = [first.addresses, second.addresses].concat();
    assert!(all.iter().map(|one| one.user).eq(1..=last));
    for one in all {
        let expected = match one.user == small {
            true => (false, posted_ms),
            false => (true, one.sent_ms + 1),
        };
        assert_eq!((one.is_estimate, one.unread_since_ms), expected, "{one:?}");
    }
}
