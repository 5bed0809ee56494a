//! Legal holds: what they cover, who can place them, and what their lists reveal.

use machine::{RoomId, UserId, limits};
use proto::v1::command::Body;
use proto::v1::*;

use crate::support::history::{DAY_MS, GENERAL, expire, hold_person, hold_room, retention};
use crate::support::sign_in::{ADMIN, ANN, BEN, NO_ONE, OWNER, Team};
use crate::support::{create_room, elected, token};

fn page(team: &Team, user: u64, list: ListHolds) -> Option<HoldsPage> {
    let request = GetRetentionRequest {
        user,
        holds: Some(list),
        ..GetRetentionRequest::default()
    };
    team.reader().retention(&request).unwrap().value?.holds
}

fn list(rooms: Option<HoldRoomFilter>, after: u64, limit: u32) -> ListHolds {
    ListHolds {
        after,
        limit,
        rooms,
    }
}

fn rooms(team: &Team, held: bool, person: u64, text: &str) -> Vec<HoldRoom> {
    let text = text.to_owned();
    let filter = HoldRoomFilter { held, person, text };
    page(team, OWNER, list(Some(filter), 0, 50)).unwrap().rooms
}

fn ids(rooms: &[HoldRoom]) -> Vec<u64> {
    rooms.iter().map(|one| one.room).collect()
}

fn leave(room: u64) -> Body {
    Body::LeaveRoom(LeaveRoom { room })
}

fn erase_with_messages(team: &mut Team, user: u64) {
    let erase = EraseAccount {
        user,
        messages: true,
        session: token(ADMIN),
        rooms: false,
    };
    team.applied(ADMIN, Body::EraseAccount(erase));
    team.run_retention();
}

/// The room's messages that an owner can export.
fn kept(team: &Team, room: u64) -> usize {
    let lines = team.kept(room);
    lines
        .iter()
        .filter(|line| !line.starts_with("deleted"))
        .count()
}

/// Lets all messages pass the team's retention period.
fn let_expire(team: &mut Team) {
    team.applied(OWNER, retention(0, 1, false));
    team.wait(2 * DAY_MS);
    team.run_retention();
}

#[test]
fn an_owner_holds_and_releases_rooms_from_outside() {
    let mut team = Team::new();
    let (direct, deserted) = (
        team.direct_room(ANN, BEN),
        team.new_room(ANN, "plans", true),
    );
    for room in [direct, deserted] {
        team.say(ANN, room, "evidence", 0);
    }
    team.applied(ANN, leave(deserted));
    team.applied(OWNER, hold_room(direct, true));
    // Place this hold without `hold_only`, as scripts for earlier releases do.
    team.applied(OWNER, retention(deserted, 0, true));
    let_expire(&mut team);
    assert_eq!([direct, deserted].map(|room| kept(&team, room)), [1, 1]);
    assert_eq!(ids(&rooms(&team, true, 0, "")), [direct, deserted]);

    team.applied(OWNER, retention(direct, 0, false));
    team.applied(OWNER, hold_room(deserted, false));
    team.run_retention();
    assert_eq!([direct, deserted].map(|room| kept(&team, room)), [0, 0]);
    assert_eq!(rooms(&team, true, 0, ""), []);
}

#[test]
fn a_hold_leaves_the_retention_period_of_a_room_alone() {
    let mut team = Team::new();
    let room = team.new_room(OWNER, "plans", true);
    team.say(OWNER, room, "kept for a month", 0);
    team.applied(OWNER, retention(room, 30, false));
    for hold in [true, false] {
        team.applied(OWNER, hold_room(room, hold));
    }
    team.applied(OWNER, leave(room));
    for hold in [true, false] {
        team.applied(OWNER, retention(room, 0, hold));
    }
    let_expire(&mut team);
    assert_eq!(team.texts(room), ["kept for a month"]);
}

#[test]
fn a_hold_on_a_person_covers_present_future_and_abandoned_rooms() {
    let mut team = Team::new();
    let (left, removed) = (
        team.new_room(ANN, "left", true),
        team.new_room(BEN, "removed", false),
    );
    let unrelated = team.direct_room(BEN, ADMIN);
    team.applied(ANN, Body::JoinRoom(JoinRoom { room: removed }));
    team.applied(OWNER, hold_person(ANN, true));
    let future = team.direct_room(BEN, ANN);
    for (author, room) in [(ANN, left), (BEN, removed), (BEN, unrelated), (BEN, future)] {
        team.say(author, room, "text", 0);
    }
    team.applied(ANN, leave(left));
    team.applied(
        BEN,
        Body::RemoveMember(RemoveMember {
            room: removed,
            user: ANN,
        }),
    );
    erase_with_messages(&mut team, BEN);
    let name = "removed".to_owned();
    let delete = Body::DeleteRoom(DeleteRoom {
        room: removed,
        name,
    });
    team.applied(ADMIN, delete);
    let_expire(&mut team);
    let step = team.applied(NO_ONE, expire(left));
    assert!(step.effects.is_empty());
    let kept = |team: &Team| [left, removed, future, unrelated].map(|room| kept(team, room));
    assert_eq!(kept(&team), [1, 1, 1, 0]);
    let covered = rooms(&team, false, ANN, "");
    assert_eq!(ids(&covered), [GENERAL, left, removed, future]);
    assert!(covered.iter().all(|one| one.person_hold && !one.hold));
    assert!(
        covered
            .iter()
            .all(|one| one.deleted == (one.room == removed))
    );

    team.applied(OWNER, retention(0, 0, false));
    team.applied(OWNER, hold_room(removed, true));
    team.applied(OWNER, hold_person(ANN, false));
    team.run_retention();
    assert_eq!(kept(&team), [0, 1, 0, 0]);
    team.applied(OWNER, hold_room(removed, false));
    team.run_retention();
    assert_eq!(kept(&team), [0; 4]);
    assert!(!ids(&rooms(&team, false, 0, "")).contains(&removed));
    team.reader().check_deeply().unwrap();
}

#[test]
fn a_room_stays_held_until_the_last_of_its_people_is_released() {
    let mut team = Team::new();
    team.say(ANN, GENERAL, "text", 0);
    for user in [ADMIN, BEN] {
        team.applied(OWNER, hold_person(user, true));
        team.applied(user, leave(GENERAL));
    }
    for (user, count) in [(BEN, 1), (ADMIN, 0)] {
        team.applied(OWNER, hold_person(user, false));
        let_expire(&mut team);
        assert_eq!(kept(&team, GENERAL), count);
    }
}

#[test]
fn erasing_a_held_person_keeps_their_messages_in_every_room() {
    let mut team = Team::new();
    let room = team.new_room(ANN, "earlier", false);
    team.say(ANN, room, "evidence", 0);
    team.applied(ANN, leave(room));
    team.applied(OWNER, hold_person(ANN, true));
    erase_with_messages(&mut team, ANN);
    assert_eq!((team.texts(room).len(), kept(&team, room)), (0, 1));
    team.applied(OWNER, hold_person(ANN, false));
    team.run_retention();
    assert_eq!(kept(&team, room), 0);
}

#[test]
fn a_new_retention_period_leaves_the_hold_of_a_room_alone() {
    let mut team = Team::new();
    let [held, free] = ["held", "free"].map(|name| team.new_room(OWNER, name, true));
    let one_day = |room| SetRetention {
        room,
        days: 1,
        days_only: true,
        ..SetRetention::default()
    };
    team.applied(OWNER, hold_room(held, true));
    for room in [held, free] {
        team.say(OWNER, room, "text", 0);
        team.applied(OWNER, Body::SetRetention(one_day(room)));
        assert_eq!(team.audit().remove(0).1.detail, "1");
    }
    team.wait(2 * DAY_MS);
    team.run_retention();
    assert_eq!([held, free].map(|room| kept(&team, room)), [1, 0]);
    team.applied(OWNER, hold_room(held, false));
    team.run_retention();
    assert_eq!(kept(&team, held), 0);

    let (hold, hold_only, user, days) = (true, true, ANN, 0);
    for invalid in [
        one_day(0),
        SetRetention {
            hold,
            ..one_day(held)
        },
        SetRetention {
            hold_only,
            days,
            ..one_day(held)
        },
        SetRetention {
            user,
            days,
            ..one_day(0)
        },
    ] {
        let sent = team.send(OWNER, Body::SetRetention(invalid));
        assert_eq!(sent, Err(RefusalCode::BadRequest), "{invalid:?}");
    }
}

#[test]
fn the_list_of_holds_names_a_person_who_has_erased_their_account() {
    let mut team = Team::new();
    let erase = Body::EraseAccount(EraseAccount {
        user: ADMIN,
        session: token(ADMIN),
        ..EraseAccount::default()
    });
    team.applied(OWNER, hold_person(ADMIN, true));
    team.applied(ADMIN, erase);
    team.run_retention();
    let held = page(&team, OWNER, list(None, 0, 1)).unwrap().accounts;
    assert_eq!(held[0].name, "Admin");
}

#[test]
fn only_owners_place_and_list_holds() {
    let mut team = Team::new();
    team.fixture.one(elected(1, 1));
    let (hidden, deleted) = (
        team.new_room(ANN, "plans", true),
        team.new_room(ANN, "old", false),
    );
    let name = "old".to_owned();
    team.applied(
        OWNER,
        Body::DeleteRoom(DeleteRoom {
            room: deleted,
            name,
        }),
    );
    let both = SetRetention {
        room: hidden,
        user: ANN,
        hold: true,
        ..SetRetention::default()
    };
    for (author, body, code) in [
        (ADMIN, hold_room(hidden, true), RefusalCode::Forbidden),
        (ADMIN, hold_room(99, true), RefusalCode::Forbidden),
        (ADMIN, hold_person(ANN, true), RefusalCode::Forbidden),
        (OWNER, hold_room(99, true), RefusalCode::NotFound),
        (OWNER, hold_room(u64::MAX, true), RefusalCode::NotFound),
        (OWNER, hold_room(deleted, true), RefusalCode::NotFound),
        (
            OWNER,
            hold_room(RoomId::CLUSTER.0, true),
            RefusalCode::Forbidden,
        ),
        (OWNER, hold_room(0, false), RefusalCode::BadRequest),
        (OWNER, hold_person(u64::MAX, true), RefusalCode::NotFound),
        (OWNER, Body::SetRetention(both), RefusalCode::BadRequest),
    ] {
        assert_eq!(team.send(author, body.clone()), Err(code), "{body:?}");
    }
    for filter in [None, Some(HoldRoomFilter::default())] {
        for user in [ADMIN, ANN] {
            assert_eq!(page(&team, user, list(filter.clone(), 0, 50)), None);
        }
    }
    assert_eq!(ids(&rooms(&team, false, 0, "")), [GENERAL, hidden]);
}

#[test]
fn finds_rooms_by_name_and_direct_rooms_by_person() {
    let mut team = Team::new();
    let (room, direct) = (
        team.new_room(BEN, "Ann\u{e9}e", true),
        team.direct_room(ANN, BEN),
    );
    let name = "Benno".to_owned();
    team.applied(
        BEN,
        Body::ChangeProfile(ChangeProfile {
            name,
            ..ChangeProfile::default()
        }),
    );
    assert_eq!(ids(&rooms(&team, false, 0, " ANNE")), [room]);
    assert_eq!(ids(&rooms(&team, false, 0, "ann")), [room]);
    assert_eq!(ids(&rooms(&team, false, 0, "#ann")), [room]);
    let found = rooms(&team, false, ANN, "").pop().unwrap();
    assert_eq!(
        (found.room, &*found.name, found.kind(), found.members),
        (direct, "Ann, Benno", RoomKind::Direct, 2)
    );
}

#[test]
fn pages_the_lists_and_filters_before_the_limit() {
    let mut team = Team::new();
    let count = limits::HOLDS_PAGE_MAX as u64 + 1;
    let creations =
        (0..count).map(|n| create_room(team.fixture.fresh_cid(), ANN, &format!("room{n}")));
    let creations = creations.collect();
    team.fixture.apply(creations);
    let last = GENERAL + count;
    let all = |after| {
        page(
            &team,
            OWNER,
            list(Some(HoldRoomFilter::default()), after, u32::MAX),
        )
        .unwrap()
    };
    let first = all(0);
    assert_eq!(first.rooms.len(), limits::HOLDS_PAGE_MAX);
    let second = all(first.next);
    assert_eq!((ids(&second.rooms), second.next), (vec![last - 1, last], 0));
    assert_eq!(all(u64::MAX).rooms, []);
    team.applied(OWNER, hold_room(last, true));
    assert_eq!(ids(&rooms(&team, true, ANN, "room")), [last]);

    for user in [ANN, BEN] {
        team.applied(OWNER, hold_person(user, true));
    }
    let people = |after| page(&team, OWNER, list(None, after, 1)).unwrap();
    let summary = |page: HoldsPage| (page.accounts[0].name.clone(), page.next);
    assert_eq!(summary(people(0)), ("Ann".to_owned(), ANN));
    assert_eq!(summary(people(ANN)), ("Ben".to_owned(), 0));
}

#[test]
fn audits_each_change_and_names_its_subject_only_to_owners() {
    use AuditAction::{LegalHoldLifted, LegalHoldPlaced, RetentionChanged};
    let mut team = Team::new();
    let room = team.new_room(ANN, "plans", true);
    team.applied(OWNER, retention(room, 0, true));
    for body in [
        hold_room(room, true),
        hold_room(room, false),
        hold_person(ADMIN, true),
        hold_person(ADMIN, true),
        hold_person(ADMIN, false),
    ] {
        team.applied(OWNER, body);
    }
    let newest = |user, limit| {
        let entries = team.reader().audit(UserId(user), 0, limit).unwrap().value;
        let summary = |entry: AuditEntry| {
            let record = entry.record.unwrap();
            (
                record.action(),
                entry.user_name + &entry.room_name + &record.detail,
            )
        };
        entries
            .unwrap()
            .into_iter()
            .map(summary)
            .collect::<Vec<_>>()
    };
    let owned = |(action, text): (AuditAction, &str)| (action, text.to_owned());
    let for_owners = [
        (LegalHoldLifted, "Admin"),
        (LegalHoldPlaced, "Admin"),
        (LegalHoldLifted, "plans"),
        (RetentionChanged, "hold"),
        (LegalHoldPlaced, "plans"),
    ];
    assert_eq!(newest(OWNER, 5), for_owners.map(owned));
    let for_admins = [
        (LegalHoldLifted, ""),
        (RetentionChanged, "hold"),
        (LegalHoldPlaced, ""),
    ];
    assert_eq!(newest(ADMIN, 3), for_admins.map(owned));
}
