//! Queries, and who may see what.

use crate::support::{Fixture, create_room, join, leave, post, revoke, sign_up, token};
use machine::{Caller, HistoryRange, ReadRefusal, Reader, RoomId, Seq, UserId, limits};
use paxos::ids::Slot;
use proto::v1::{JoinedRoom, Member, RoomKind, RoomSummary};

const LAB: RoomId = RoomId(2);
const ANN: Caller = Caller::User(UserId(1));
const BOB: Caller = Caller::User(UserId(2));

/// Ann and Bob in `general`, and Ann alone in `Lab` with some messages.
fn fixture(messages: u64) -> (Fixture, Reader) {
    let mut f = Fixture::with_people(&["Ann", "Bob"]);
    f.one(create_room(1, 1, "Lab"));
    f.apply(
        (0..messages)
            .map(|n| post(100 + n, 1, 2, &format!("message {n}")))
            .collect(),
    );
    let reader = f.machine.reader().unwrap();
    (f, reader)
}

/// Property: a session is found by its token's hash until it is revoked.
#[test]
fn finds_sessions() {
    let mut f = Fixture::new();
    f.one(sign_up(1, "Zoë", 5));
    let mut reader = f.machine.reader().unwrap();
    let view = reader.session(&token(5)).unwrap();
    assert_eq!(view.applied, f.machine.applied().slot);
    let found = view.value.unwrap();
    assert_eq!((found.user, found.name.as_str()), (1, "Zoë"));
    assert_eq!(reader.session(&token(6)).unwrap().value, None);
    assert_eq!(reader.session(b"short").unwrap().value, None);
    f.one(revoke(2, 1, 5));
    assert_eq!(reader.session(&token(5)).unwrap().value, None);
}

/// Property: a user's rooms have their heads and members as of one slot.
#[test]
fn reads_the_state_of_a_user() {
    let (mut f, mut reader) = fixture(3);
    f.one(join(2, 2, 2));
    f.one(leave(3, 2, 1));
    let view = reader.user_state(UserId(2)).unwrap();
    assert_eq!(view.applied, f.machine.applied().slot);
    let state = view.value.unwrap();
    assert_eq!((state.name.as_str(), state.useq), ("Bob", 3));
    let lab = JoinedRoom {
        room: 2,
        name: "Lab".to_owned(),
        head: 6,
        members: 2,
        read_seq: 6,
        managers: vec![1],
        kind: RoomKind::Public.into(),
        ..JoinedRoom::default()
    };
    let cluster = JoinedRoom {
        room: u64::from(u32::MAX),
        name: "cluster".to_owned(),
        head: 0,
        members: 2,
        system: true,
        kind: RoomKind::Public.into(),
        ..JoinedRoom::default()
    };
    assert_eq!(state.rooms, [lab, cluster]);
    assert_eq!(reader.user_state(UserId(3)).unwrap().value, None);
    assert_eq!(reader.user_state(UserId(u64::MAX)).unwrap().value, None);
}

/// Property: rooms are sorted by name, ignoring case, and show which ones the user is in.
#[test]
fn lists_rooms() {
    let (mut f, mut reader) = fixture(1);
    f.one(create_room(2, 1, "alpha"));
    let summary = |room, name: &str, members, joined, head| RoomSummary {
        room,
        name: name.to_owned(),
        members,
        joined,
        head,
        kind: RoomKind::Public.into(),
        created_by: 1,
        managers: if joined { vec![1] } else { Vec::new() },
        ..RoomSummary::default()
    };
    let mut found = reader.rooms(UserId(2)).unwrap().value;
    for room in &mut found {
        assert!(std::mem::take(&mut room.created_ms) > 0);
    }
    let expected = [
        summary(3, "alpha", 1, false, 2),
        summary(1, "general", 2, true, 3),
        summary(2, "Lab", 1, false, 3),
    ];
    assert_eq!(found, expected);
}

/// Property: by default, only members and gateways can read a room. The error tells other users
/// whether they could join it.
#[test]
fn shows_rooms_to_members_only() {
    let (_f, mut reader) = fixture(1);
    let member = |user, name: &str| Member {
        user,
        name: name.to_owned(),
    };
    let found = reader.members(BOB, RoomId::GENERAL).unwrap().value;
    assert_eq!(found, Ok(vec![member(1, "Ann"), member(2, "Bob")]));
    for (caller, room, expected) in [
        (BOB, LAB, Some(ReadRefusal::NotMember)),
        (Caller::User(UserId(99)), LAB, Some(ReadRefusal::NoSuchRoom)),
        (ANN, LAB, None),
        (Caller::Gateway, LAB, None),
        (Caller::from_wire(0), LAB, None),
        (ANN, RoomId(9), Some(ReadRefusal::NoSuchRoom)),
        (
            Caller::Gateway,
            RoomId(u64::MAX),
            Some(ReadRefusal::NoSuchRoom),
        ),
    ] {
        let members = reader.members(caller, room).unwrap().value;
        assert_eq!(members.err(), expected, "{caller:?} {room}");
        let history = reader
            .history(caller, room, HistoryRange::Newest, 10)
            .unwrap()
            .value;
        assert_eq!(history.err(), expected, "{caller:?} {room}");
    }
}

/// Property: a page begins next to the requested `seq`, is ascending, and no longer than requested
/// or allowed.
#[test]
fn pages_through_history() {
    let (f, mut reader) = fixture(600);
    let mut seqs = |range, limit| {
        let view = reader.history(ANN, LAB, range, limit).unwrap();
        assert_eq!(view.applied, f.machine.applied().slot);
        let history = view.value.unwrap();
        assert_eq!(history.head, Seq(602));
        history
            .events
            .iter()
            .map(|event| event.seq)
            .collect::<Vec<_>>()
    };
    assert_eq!(seqs(HistoryRange::Newest, 3), [600, 601, 602]);
    assert_eq!(seqs(HistoryRange::Before(Seq(10)), 3), [7, 8, 9]);
    assert_eq!(seqs(HistoryRange::Before(Seq(2)), 3), [1]);
    assert_eq!(seqs(HistoryRange::Before(Seq(u64::MAX)), 1), [602]);
    assert_eq!(seqs(HistoryRange::After(Seq(0)), 2), [1, 2]);
    assert_eq!(seqs(HistoryRange::After(Seq(600)), 9), [601, 602]);
    assert_eq!(seqs(HistoryRange::After(Seq(u64::MAX)), 9), [0; 0]);
    assert_eq!(seqs(HistoryRange::Before(Seq(0)), 9), [0; 0]);
    assert_eq!(seqs(HistoryRange::Newest, 0), [0; 0]);
    assert_eq!(
        seqs(HistoryRange::Newest, 9999).len(),
        limits::HISTORY_EVENTS_MAX
    );
}

/// Property: pages of large messages end before they exceed a gRPC message, and have no gap.
#[test]
fn limits_pages_in_bytes() {
    let (mut f, mut reader) = fixture(0);
    let large = "x".repeat(limits::MESSAGE_BYTES_MAX);
    for n in 0..30 {
        f.apply(
            (0..10)
                .map(|m| post(100 + n * 10 + m, 1, 2, &large))
                .collect(),
        );
    }
    let events_max = limits::PAGE_BYTES_MAX / limits::MESSAGE_BYTES_MAX;
    let newest = reader
        .history(ANN, LAB, HistoryRange::Newest, 500)
        .unwrap()
        .value
        .unwrap();
    assert_eq!(newest.events.last().unwrap().seq, 302);
    assert!(newest.events.len() <= events_max, "{}", newest.events.len());
    assert!(
        newest
            .events
            .windows(2)
            .all(|pair| pair[1].seq == pair[0].seq + 1)
    );
    let oldest = reader
        .history(ANN, LAB, HistoryRange::After(Seq(0)), 500)
        .unwrap();
    assert_eq!(oldest.value.unwrap().events[0].seq, 1);

    let page = reader
        .effects_between(Slot::GENESIS, Slot(u64::MAX), usize::MAX)
        .unwrap()
        .value;
    let effects: usize = page.slots.iter().map(|(_, effects)| effects.len()).sum();
    assert!(
        (events_max..events_max + 20).contains(&effects),
        "{effects}"
    );
    assert!(page.up_to < f.machine.applied().slot);
    assert_eq!(page.up_to, page.slots.last().unwrap().0);
}

/// Property: an empty range of slots has an empty page, also on a replica that is behind the
/// caller.
#[test]
fn reads_empty_ranges_of_effects() {
    let (f, mut reader) = fixture(1);
    let applied = f.machine.applied().slot;
    for (after, up_to) in [
        (applied, applied),
        (applied, Slot(u64::MAX)),
        (applied.next(), applied),
        (applied, Slot(5)),
    ] {
        let page = reader.effects_between(after, up_to, 10).unwrap().value;
        assert_eq!((page.slots, page.up_to), (vec![], after));
    }
    let first = reader
        .effects_between(Slot::GENESIS, Slot::FIRST, 1)
        .unwrap()
        .value;
    assert_eq!((first.slots[0].1.len(), first.up_to), (3, Slot::FIRST));
}

/// Property: while the writer keeps running, readers see all of an `apply` call or none of it.
#[test]
fn reads_whole_calls_only() {
    let (mut f, _) = fixture(0);
    let path = f.path();
    std::thread::scope(|scope| {
        let readers: Vec<_> = (0..2)
            .map(|_| {
                scope.spawn(|| {
                    let mut reader = Reader::open(&path).unwrap();
                    loop {
                        let view = reader.history(ANN, LAB, HistoryRange::Newest, 1).unwrap();
                        let head = view.value.unwrap().head.0;
                        // Slot 1027 is the last one of the fixture. Each later slot has 7 messages,
                        // and each call has two slots.
                        assert_eq!(head, 2 + (view.applied.0 - 1027) * 7);
                        assert_eq!((view.applied.0 - 1027) % 2, 0);
                        if head == 2 + 7 * 100 {
                            break;
                        }
                    }
                })
            })
            .collect();
        for call in 0..50 {
            let entries: Vec<_> = (0..2)
                .map(|slot| {
                    let first = 1000 + call * 14 + slot * 7;
                    f.log
                        .batch((first..first + 7).map(|n| post(n, 1, 2, "hi")).collect())
                })
                .collect();
            f.machine.apply(&entries).unwrap();
        }
        for reader in readers {
            reader.join().unwrap();
        }
    });
}
