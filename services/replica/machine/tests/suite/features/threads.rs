//! Followers and read markers of threads, and replies that also go to the room.

mod recount;

use machine::{Caller, HistoryRange, RoomId, Seq, UserId, limits};
use proto::v1::{
    Effect, FollowThread, JoinedRoom, MarkRoomsRead, MarkThreadRead, MessageEvent, OpenDirectRoom,
    PostMessage, RefusalCode, RoomEvent, UnreadCounts, command::Body, mark_rooms_read, outcome,
    room_event, user_event,
};

use crate::support::{
    Fixture, command, delete, edit, mark_read, post, reply, room_effects, sign_up, user_effects,
};

const ANN: u64 = 1;
const BEN: u64 = 2;
const CID: u64 = 3;
const GENERAL: u64 = 1;

fn apply(f: &mut Fixture, author: u64, body: Body) -> Vec<Effect> {
    let cid = f.fresh_cid();
    let (answer, effects) = f.one_applied(command(cid, author, body));
    let is_refused = matches!(answer.result, Some(outcome::Result::Refusal(_)));
    assert!(!is_refused, "{answer:?}");
    effects
}

fn message(reply_to: u64, text: &str, also_in_room: bool) -> Body {
    Body::PostMessage(PostMessage {
        room: GENERAL,
        body: text.to_owned(),
        reply_to,
        also_in_room,
        ..PostMessage::default()
    })
}

/// Posts a message and returns its `seq`. `thread` is 0 if it is not a reply.
pub(super) fn replied(f: &mut Fixture, author: u64, thread: u64, text: &str) -> u64 {
    room_effects(&apply(f, author, message(thread, text, false)))[0].seq
}

fn follow_command(thread: u64, following: bool) -> Body {
    Body::FollowThread(FollowThread {
        room: GENERAL,
        thread,
        following,
    })
}

pub(super) fn follow(f: &mut Fixture, user: u64, thread: u64, following: bool) {
    apply(f, user, follow_command(thread, following));
}

fn read_command(thread: u64, seq: u64, unread: bool) -> Body {
    Body::MarkThreadRead(MarkThreadRead {
        room: GENERAL,
        thread,
        seq,
        unread,
    })
}

pub(super) fn read_thread(f: &mut Fixture, user: u64, thread: u64, seq: u64, unread: bool) {
    apply(f, user, read_command(thread, seq, unread));
}

fn room(f: &Fixture, user: u64, room: u64) -> JoinedRoom {
    let state = f.machine.reader().unwrap().user_state(UserId(user));
    let mut rooms = state.unwrap().value.unwrap().rooms.into_iter();
    rooms.find(|joined| joined.room == room).unwrap()
}

/// The first message, unread replies and mentions of each thread with unread replies.
fn news(room: &JoinedRoom) -> Vec<(u64, u32, u32)> {
    let threads = room.threads.iter();
    threads
        .map(|one| (one.thread, one.unread, one.mentions))
        .collect()
}

fn message_of(event: &RoomEvent) -> &MessageEvent {
    match &event.kind {
        Some(room_event::Kind::Message(message)) => message,
        other => panic!("{other:?}"),
    }
}

/// A team with one message by Ann, and its `seq`.
fn fixture() -> (Fixture, u64) {
    let mut f = Fixture::with_people(&["Ann", "Ben", "Cid"]);
    let root = replied(&mut f, ANN, 0, "a plan");
    (f, root)
}

#[test]
fn keeps_a_mention_in_a_reply_unread_until_the_thread_is_read() {
    let (mut f, root) = fixture();
    replied(&mut f, CID, root, "before Ben follows");
    let seq = replied(&mut f, ANN, root, "@Ben, please approve");
    let before = room(&f, BEN, GENERAL);
    assert_eq!((before.unread, before.mentions), (3, 1), "as released");
    let only_root = UnreadCounts {
        unread: 1,
        ..UnreadCounts::default()
    };
    assert_eq!(before.without_threads, Some(only_root));
    f.fresh(|cid| mark_read(cid, BEN, GENERAL, seq));
    assert_eq!(news(&room(&f, BEN, GENERAL)), [(root, 1, 1)]);
    read_thread(&mut f, BEN, root, u64::MAX, false);
    assert_eq!(news(&room(&f, BEN, GENERAL)), []);
    replied(&mut f, ANN, root, "thanks");
    assert_eq!(news(&room(&f, BEN, GENERAL)), [(root, 1, 0)]);
}

#[test]
fn names_the_followers_in_effects_and_only_the_caller_in_history() {
    let (mut f, root) = fixture();
    let before = f.machine.applied().slot;
    let effects = apply(&mut f, BEN, message(root, "an answer", false));
    assert_eq!(message_of(room_effects(&effects)[0]).followers, [ANN]);
    assert_eq!(f.replayed_after(before), effects);
    let mut reader = f.machine.reader().unwrap();
    for (user, following) in [(ANN, true), (CID, false)] {
        let caller = Caller::User(UserId(user));
        let page = reader.history(caller, RoomId(GENERAL), HistoryRange::Newest, 1);
        let events = page.unwrap().value.unwrap().events;
        let reply = message_of(&events[0]);
        assert_eq!((reply.following, reply.followers.len()), (following, 0));
    }
}

#[test]
fn keeps_the_latest_user_event_of_each_thread() {
    let (mut f, first) = fixture();
    let second = replied(&mut f, ANN, 0, "another plan");
    let before = f.machine.applied().slot;
    for (thread, following) in [(first, true), (second, true), (first, false)] {
        follow(&mut f, BEN, thread, following);
    }
    assert_eq!(apply(&mut f, BEN, follow_command(second, true)), []);
    let replayed = f.replayed_after(before);
    let states = user_effects(&replayed)
        .into_iter()
        .map(|event| match &event.kind {
            Some(user_event::Kind::Thread(state)) => (state.thread, state.following),
            other => panic!("{other:?}"),
        });
    assert_eq!(Vec::from_iter(states), [(second, true), (first, false)]);
}

#[test]
fn ignores_a_late_copy_of_a_request() {
    let (mut f, root) = fixture();
    let seq = replied(&mut f, BEN, root, "an answer");
    let late = [
        command(1, ANN, follow_command(root, false)),
        command(2, ANN, read_command(root, 0, true)),
    ];
    f.apply(late.to_vec());
    assert_eq!(news(&room(&f, ANN, GENERAL)), [(root, 1, 0)]);
    read_thread(&mut f, ANN, root, seq, false);
    assert_eq!(f.apply(late.to_vec()).effects, []);
}

#[test]
fn refuses_a_thread_that_is_no_message() {
    let (mut f, _) = fixture();
    for (number, thread) in [(1, 0), (2, 1), (3, 99), (4, u64::MAX)] {
        let refused = f.refused(command(number, BEN, follow_command(thread, true)));
        assert_eq!(refused.code(), RefusalCode::NotFound, "{thread}");
    }
}

#[test]
fn leaves_replies_from_before_the_rule_to_the_marker_of_the_room() {
    let mut f = Fixture::new();
    let people = [("Ann", ANN), ("Ben", BEN), ("Cid", CID)];
    let people = people.map(|(name, user)| sign_up(user, name, user));
    let (root, old) = (5, 6);
    let messages = vec![
        post(4, ANN, GENERAL, "a plan"),
        command(5, BEN, message(root, "ask @Cid", true)),
    ];
    let entries = [people.to_vec(), messages].map(|batch| f.log.released_batch(batch));
    let applied = f.machine.apply(&entries).unwrap();
    let event = room_effects(&applied[1].effects)[1];
    let flags = (
        message_of(event).also_in_room,
        message_of(event).thread_only,
    );
    assert_eq!((event.seq, flags), (old, (false, false)));
    let ann = room(&f, ANN, GENERAL);
    assert_eq!(
        (ann.unread, ann.without_threads, news(&ann)),
        (1, None, vec![])
    );

    replied(&mut f, ANN, root, "the first reply under the rule");
    for user in [BEN, CID] {
        assert_eq!(news(&room(&f, user, GENERAL)), [(root, 1, 0)], "{user}");
    }
    assert_eq!(news(&room(&f, ANN, GENERAL)), []);
}

#[test]
fn means_every_member_of_a_direct_room() {
    let (mut f, _) = fixture();
    let (people, direct) = (vec![BEN], 2);
    apply(&mut f, ANN, Body::OpenDirectRoom(OpenDirectRoom { people }));
    let (_, effects) = f.one_applied(post(1, ANN, direct, "a plan"));
    let root = room_effects(&effects)[0].seq;
    f.one(reply(2, ANN, direct, "an afterthought", root));
    assert_eq!(news(&room(&f, BEN, direct)), [(root, 1, 1)]);
}

#[test]
fn bounds_the_threads_and_the_replies_that_it_counts() {
    let (mut f, oldest) = fixture();
    let more = limits::UNREAD_THREADS_MAX as u64;
    f.apply((0..more).map(|n| post(n, ANN, GENERAL, "more")).collect());
    let newest = oldest + more;
    let busy = std::iter::repeat_n(newest, limits::UNREAD_MAX as usize);
    let threads = (oldest..=newest).chain(busy).zip(100..);
    f.apply(
        threads
            .map(|(thread, n)| reply(n, BEN, GENERAL, "@Ann", thread))
            .collect(),
    );
    let ann = room(&f, ANN, GENERAL);
    assert_eq!((ann.threads.len() as u64, ann.threads_more), (more, true));
    assert_eq!(
        news(&ann)[0],
        (newest, limits::UNREAD_MAX, limits::UNREAD_MAX)
    );
    read_thread(&mut f, ANN, newest, u64::MAX, false);
    let ann = room(&f, ANN, GENERAL);
    assert_eq!(
        (news(&ann).pop(), ann.threads_more),
        (Some((oldest, 1, 1)), false)
    );
}

#[test]
fn finds_a_wrong_flag_in_the_deep_check() {
    let (mut f, root) = fixture();
    replied(&mut f, BEN, root, "an answer");
    f.machine.reader().unwrap().check_deeply().unwrap();
    let connection = crate::support::open_to_change(&f.path());
    connection
        .execute("UPDATE thread_markers SET has_news = 0", [])
        .unwrap();
    let error = f.machine.reader().unwrap().check_deeply().unwrap_err();
    assert!(
        error.finding().contains("contradicts its replies"),
        "{error}"
    );
    // The fixture checks its state at the end.
    connection
        .execute(
            "UPDATE thread_markers SET has_news = 1 WHERE user = ?",
            [ANN.cast_signed()],
        )
        .unwrap();
}

#[test]
fn removes_the_text_only_of_an_own_message_with_files() {
    let (mut f, without_files) = fixture();
    let with_file = Body::PostMessage(PostMessage {
        room: GENERAL,
        body: "the draft".to_owned(),
        files: vec![f.uploaded(ANN, "plan.pdf")],
        ..PostMessage::default()
    });
    let seq = room_effects(&apply(&mut f, ANN, with_file))[0].seq;
    for refused in [
        edit(1, ANN, GENERAL, without_files, ""),
        edit(2, ANN, GENERAL, seq, " "),
        edit(3, BEN, GENERAL, seq, ""),
        edit(4, ANN, u64::MAX, u64::MAX, ""),
    ] {
        assert_eq!(f.refused(refused).code(), RefusalCode::BadRequest);
    }
    f.one(edit(5, ANN, GENERAL, seq, ""));
    let mut reader = f.machine.reader().unwrap();
    let page = reader.history(Caller::Gateway, RoomId(GENERAL), HistoryRange::Newest, 2);
    let events = page.unwrap().value.unwrap().events;
    let edited = message_of(&events[0]);
    assert_eq!((edited.body.as_str(), edited.files.len()), ("", 1));
    f.one(delete(6, ANN, GENERAL, seq));
    let refused = f.refused(edit(7, ANN, GENERAL, seq, ""));
    assert_eq!(refused.code(), RefusalCode::BadRequest);
}

/// Returns the room at which to continue.
fn read_rooms(f: &mut Fixture, user: u64, rooms: &[(u64, u64)]) -> Option<u64> {
    let rooms = rooms
        .iter()
        .map(|&(room, seq)| mark_rooms_read::Room { room, seq });
    let body = Body::MarkRoomsRead(MarkRoomsRead {
        rooms: rooms.collect(),
    });
    let cid = f.fresh_cid();
    match f.one_applied(command(cid, user, body)).0.result {
        Some(outcome::Result::RoomChanged(next)) => Some(next.room),
        Some(outcome::Result::Done(_)) => None,
        other => panic!("{other:?}"),
    }
}

#[test]
fn marks_a_room_with_more_threads_than_fit_one_command_as_read_but_no_later_reply() {
    let (mut f, root) = fixture();
    let mut seen = replied(&mut f, BEN, root, "seen");
    for _ in 0..limits::COMMAND_EFFECTS_MAX {
        let thread = replied(&mut f, ANN, 0, "another plan");
        seen = replied(&mut f, BEN, thread, "seen");
    }
    replied(&mut f, BEN, root, "later");
    let rooms = [(RoomId::CLUSTER.0, 1), (u64::MAX, 1), (GENERAL, seen)];
    assert_eq!(read_rooms(&mut f, ANN, &rooms), Some(GENERAL));
    assert_eq!(read_rooms(&mut f, ANN, &rooms), None);
    let after = room(&f, ANN, GENERAL);
    assert_eq!((after.read_seq, news(&after)), (seen, vec![(root, 1, 0)]));
}

#[test]
fn marks_no_room_that_the_user_is_not_in_and_bounds_the_rooms_of_a_command() {
    let (mut f, _) = fixture();
    f.fresh(|cid| crate::support::create_room(cid, ANN, "lab"));
    let rooms = vec![mark_rooms_read::Room { room: 2, seq: 2 }];
    assert_eq!(
        apply(&mut f, BEN, Body::MarkRoomsRead(MarkRoomsRead { rooms })),
        []
    );
    let mut rooms = vec![(2, 2); limits::MARKED_ROOMS_MAX];
    rooms.push((GENERAL, u64::MAX));
    assert_eq!(read_rooms(&mut f, BEN, &rooms), Some(GENERAL));
}

/// Property: a page without replies has every other event between its ends, and begins where it was asked to.
#[test]
fn pages_a_room_without_the_replies_of_its_threads() {
    let (mut f, root) = fixture();
    let mut replies = Vec::new();
    for run in [5, 1, 0, 3] {
        apply(&mut f, ANN, message(root, "also in the room", true));
        replies.extend((0..run).map(|_| replied(&mut f, BEN, root, "re")));
    }
    let head = replies[replies.len() - 1];
    let mut reader = f.machine.reader().unwrap();
    let mut page = |range, limit| {
        let page = reader.history_without_replies(Caller::Gateway, RoomId(GENERAL), range, limit);
        Vec::from_iter(
            page.unwrap()
                .value
                .unwrap()
                .events
                .iter()
                .map(|event| event.seq),
        )
    };
    for limit in [1, 2, 5, 100] {
        for at in (0..=head + 2).chain([u64::MAX]) {
            let kept = |first: u64, last: u64| {
                let replies = &replies;
                (first..=last)
                    .filter(move |seq| [first, last].contains(seq) || !replies.contains(seq))
            };
            let after = Vec::from_iter(kept(at.saturating_add(1), head).take(limit));
            assert_eq!(page(HistoryRange::After(Seq(at)), limit), after);
            let mut before =
                Vec::from_iter(kept(1, at.saturating_sub(1).min(head)).rev().take(limit));
            before.reverse();
            assert_eq!(page(HistoryRange::Before(Seq(at)), limit), before);
        }
    }
}
