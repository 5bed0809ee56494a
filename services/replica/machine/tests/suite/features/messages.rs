//! Commands on messages: edits, deletion, reactions, pins, replies, mentions, read markers.

mod blocks;
mod streams;

use crate::support::{
    Fixture, code, command, create_room, delete, edit, join, leave, mark_read, pin, post, react,
    reply, room_effects, unpin, unreact, user_effects,
};
use machine::limits::{PINS_PER_ROOM_MAX, REACTIONS_PER_MESSAGE_MAX, REACTIONS_PER_PERSON_MAX};
use machine::{Caller, HistoryRange, Related, Role, RoomId, Seq, UserId};
use paxos::ids::Slot;
use proto::v1::{
    Command, Effect, MessageEvent, RefusalCode, RoomEvent, SetRole, TakeAwayMessage, command::Body,
    room_event::Kind, user_event,
};

const GENERAL: u64 = 1;

/// Ann and Bob in `general`, and the `seq` of one message by Ann.
fn with_message(body: &str) -> (Fixture, u64) {
    let mut fixture = Fixture::with_people(&["Ann", "Bob"]);
    let seq = posted(&mut fixture, 1, body, 0);
    (fixture, seq)
}

fn posted(fixture: &mut Fixture, author: u64, body: &str, reply_to: u64) -> u64 {
    let cid = fixture.fresh_cid();
    let (_, effects) = fixture.one_applied(reply(cid, author, GENERAL, body, reply_to));
    room_effects(&effects)[0].seq
}

/// Applies a command that must emit one event.
fn event(fixture: &mut Fixture, command: Command) -> RoomEvent {
    let (_, effects) = fixture.one_applied(command);
    assert_eq!(effects.len(), 1);
    room_effects(&effects)[0].clone()
}

/// Applies a command that must succeed without an event.
fn expect_no_event(fixture: &mut Fixture, command: Command) {
    let (outcome, effects) = fixture.one_applied(command);
    assert_eq!(effects, Vec::<Effect>::new());
    assert!(matches!(
        outcome.result,
        Some(proto::v1::outcome::Result::RoomChanged(_))
    ));
}

fn message(fixture: &Fixture, seq: u64) -> MessageEvent {
    let mut reader = fixture.machine.reader().unwrap();
    let range = HistoryRange::After(Seq(seq - 1));
    let page = reader.history(Caller::Gateway, RoomId(GENERAL), range, 1);
    match page.unwrap().value.unwrap().events.remove(0).kind {
        Some(Kind::Message(message)) => message,
        other => panic!("{other:?}"),
    }
}

/// Removes a message of another user.
fn remove(number: u64, author: u64, room: u64, seq: u64) -> Command {
    let body = TakeAwayMessage { room, seq };
    command(number, author, Body::TakeAwayMessage(body))
}

fn related(fixture: &Fixture, which: Related, limit: usize) -> (Vec<RoomEvent>, bool) {
    let mut reader = fixture.machine.reader().unwrap();
    let caller = Caller::User(UserId(1));
    let view = reader.related(caller, RoomId(GENERAL), which, limit);
    let found = view.unwrap().value.unwrap().unwrap();
    (found.events, found.more)
}

/// Property: an edit is an event with its own `seq`. Readers of the message get the newest text and
/// the `seq` of that event. Earlier texts remain readable as versions.
#[test]
fn edits_a_message_and_keeps_its_versions() {
    let (mut fixture, seq) = with_message("hi");
    let first = event(&mut fixture, edit(1, 1, GENERAL, seq, "hello"));
    assert_eq!(first.seq, seq + 1);
    let Some(Kind::Edited(edited)) = &first.kind else {
        panic!("{first:?}")
    };
    assert_eq!((edited.target, edited.body.as_str()), (seq, "hello"));
    let second = event(&mut fixture, edit(2, 1, GENERAL, seq, "good morning"));
    expect_no_event(&mut fixture, edit(3, 1, GENERAL, seq, "good morning"));
    let now = message(&fixture, seq);
    assert_eq!(now.body, "good morning");
    let state = now.state.unwrap();
    assert_eq!((state.rev, state.edited_seq), (second.seq, second.seq));
    assert_eq!(state.edited_ms, second.timestamp_ms);
    let (versions, more) = related(&fixture, Related::Versions(Seq(seq), Seq(0)), 9);
    let texts: Vec<&str> = versions
        .iter()
        .map(|event| match &event.kind {
            Some(Kind::Message(message)) => message.body.as_str(),
            Some(Kind::Edited(edited)) => edited.body.as_str(),
            other => panic!("{other:?}"),
        })
        .collect();
    assert_eq!((texts, more), (vec!["hi", "hello", "good morning"], false));
}

/// Property: only existing messages can be changed, only by those who may, and only to valid texts.
#[test]
fn refuses_invalid_changes() {
    let (mut fixture, seq) = with_message("hi");
    let mut refused = |command| code(&fixture.refused(command));
    let missing = [0, 1, seq + 1, u64::MAX];
    for (number, wrong) in (10..).zip(missing) {
        let found = refused(edit(number, 1, GENERAL, wrong, "x"));
        assert_eq!(found, RefusalCode::NotFound, "{wrong}");
    }
    assert_eq!(
        refused(edit(1, 2, GENERAL, seq, "x")),
        RefusalCode::Forbidden
    );
    assert_eq!(refused(delete(2, 2, GENERAL, seq)), RefusalCode::Forbidden);
    assert_eq!(
        refused(edit(3, 1, GENERAL, seq, " ")),
        RefusalCode::BadRequest
    );
    let huge = "x".repeat(16 * 1024 + 1);
    assert_eq!(
        refused(edit(4, 1, GENERAL, seq, &huge)),
        RefusalCode::BadRequest
    );
    for (number, emoji) in (20..).zip(["", "ok", "1", " 👍", "a👍", &"👍".repeat(17)]) {
        let found = refused(react(number, 1, GENERAL, seq, emoji));
        assert_eq!(found, RefusalCode::BadRequest, "{emoji:?}");
    }
    fixture.fresh(|cid| leave(cid, 2, GENERAL));
    let mut refused = |command| code(&fixture.refused(command));
    assert_eq!(
        refused(react(5, 2, GENERAL, seq, "👍")),
        RefusalCode::NotMember
    );
    assert_eq!(refused(pin(6, 2, GENERAL, seq)), RefusalCode::NotMember);
    assert_eq!(
        refused(mark_read(7, 2, GENERAL, seq)),
        RefusalCode::NotMember
    );
    fixture.fresh(|cid| delete(cid, 1, GENERAL, seq));
    let mut refused = |command| code(&fixture.refused(command));
    assert_eq!(
        refused(edit(8, 1, GENERAL, seq, "x")),
        RefusalCode::NotFound
    );
    assert_eq!(
        refused(react(9, 1, GENERAL, seq, "👍")),
        RefusalCode::NotFound
    );
    expect_no_event(&mut fixture, delete(40, 1, GENERAL, seq));
}

/// Property: no read returns the text of a deleted message or of its edits: not history, versions
/// or replay, and not the file itself. Its `seq` and its replies stay.
#[test]
fn erases_deleted_texts_everywhere() {
    let (mut fixture, seq) = with_message("first secret @Bob");
    fixture.fresh(|cid| edit(cid, 1, GENERAL, seq, "second secret @room"));
    fixture.fresh(|cid| react(cid, 2, GENERAL, seq, "👍"));
    fixture.fresh(|cid| pin(cid, 2, GENERAL, seq));
    let answer = posted(&mut fixture, 2, "re", seq);
    let deleted = event(&mut fixture, delete(1, 1, GENERAL, seq));
    let now = message(&fixture, seq);
    assert!(now.deleted && now.body.is_empty() && now.mentions.is_empty());
    let state = now.state.unwrap();
    assert_eq!((state.rev, state.replies), (deleted.seq, 1));
    assert_eq!((state.pinned_seq, state.edited_seq), (0, 0));
    assert!(state.reactions.is_empty());
    assert_eq!(related(&fixture, Related::Pinned, 9).0, []);
    let (answers, _) = related(&fixture, Related::Replies(Seq(seq), Seq(0)), 9);
    assert_eq!(answers[0].seq, answer);

    let mut reader = fixture.machine.reader().unwrap();
    let page = reader.history(Caller::Gateway, RoomId(GENERAL), HistoryRange::Newest, 99);
    let versions = related(&fixture, Related::Versions(Seq(seq), Seq(0)), 9);
    let effects = reader
        .effects_between(Slot(0), Slot(u64::MAX), 999)
        .unwrap();
    let everything = format!("{page:?} {versions:?} {effects:?}");
    assert!(!everything.contains("secret"), "{everything}");
    let stored: i64 = rusqlite::Connection::open(fixture.path())
        .unwrap()
        .query_row(
            "SELECT count(*) FROM events WHERE instr(event, CAST('secret' AS BLOB)) > 0",
            [],
            |row| row.get(0),
        )
        .unwrap();
    assert_eq!(stored, 0);
    reader.check().unwrap();
}

/// Property: a moderator can remove a message of another user, with its text and reactions. History
/// shows who removed it, but not after a deletion by the author.
#[test]
fn removes_messages_of_others() {
    let mut f = Fixture::with_people(&["Owner", "Mod", "Ann"]);
    let role = Role::Moderator.to_wire().into();
    f.one(command(1, 1, Body::SetRole(SetRole { user: 2, role })));
    let post_of = |f: &mut Fixture, number, author| {
        let (_, effects) = f.one_applied(post(number, author, GENERAL, "rude"));
        room_effects(&effects)[0].seq
    };
    let of_ann = post_of(&mut f, 2, 3);
    let of_mod = post_of(&mut f, 3, 2);
    f.one(react(4, 1, GENERAL, of_ann, "👍"));
    for (number, author, seq, wanted) in [
        (5, 3, of_mod, RefusalCode::Forbidden),
        (6, 3, of_ann, RefusalCode::BadRequest),
        (7, 2, of_mod, RefusalCode::BadRequest),
        (8, 2, 999, RefusalCode::NotFound),
    ] {
        let refusal = f.refused(remove(number, author, GENERAL, seq));
        assert_eq!(code(&refusal), wanted, "{author} {seq}");
    }
    let (_, effects) = f.one_applied(remove(9, 2, GENERAL, of_ann));
    let events = room_effects(&effects);
    assert_eq!((events.len(), events[0].author), (1, 2));
    assert!(matches!(&events[0].kind, Some(Kind::Deleted(d)) if d.target == of_ann));
    let removed = message(&f, of_ann);
    assert!(removed.deleted && removed.body.is_empty());
    let state = removed.state.unwrap();
    assert_eq!((state.taken_away_by, state.reactions.len()), (2, 0));
    let (_, again) = f.one_applied(remove(10, 1, GENERAL, of_ann));
    assert_eq!(again, [], "it was removed already");
    f.one(delete(11, 2, GENERAL, of_mod));
    assert_eq!(message(&f, of_mod).state.unwrap().taken_away_by, 0);
}

/// Property: a user can give each emoji once per message. Each change is one event, and history has
/// all reactions in order.
#[test]
fn allows_one_reaction_per_user_and_emoji() {
    let (mut fixture, seq) = with_message("hi");
    let first = event(&mut fixture, react(1, 2, GENERAL, seq, "👍"));
    assert!(matches!(&first.kind, Some(Kind::ReactionAdded(added)) if added.emoji == "👍"));
    expect_no_event(&mut fixture, react(2, 2, GENERAL, seq, "👍"));
    event(&mut fixture, react(3, 1, GENERAL, seq, "❤️"));
    event(&mut fixture, react(4, 1, GENERAL, seq, "👍"));
    let reactions = message(&fixture, seq).state.unwrap().reactions;
    let found: Vec<(&str, Vec<&str>)> = reactions
        .iter()
        .map(|reaction| {
            let names = reaction.people.iter().map(|person| person.name.as_str());
            (reaction.emoji.as_str(), names.collect())
        })
        .collect();
    assert_eq!(found, [("👍", vec!["Bob", "Ann"]), ("❤️", vec!["Ann"])]);
    expect_no_event(&mut fixture, unreact(5, 2, GENERAL, seq, "❤️"));
    let last = event(&mut fixture, unreact(6, 2, GENERAL, seq, "👍"));
    let state = message(&fixture, seq).state.unwrap();
    assert_eq!(state.rev, last.seq);
    assert_eq!(state.reactions[0].people.len(), 1);
}

#[test]
fn limits_reactions_and_pins() {
    let (mut fixture, seq) = with_message("hi");
    let emoji = |number: u64| {
        char::from_u32(0x1_f300 + number as u32)
            .unwrap()
            .to_string()
    };
    // Each user reaches the limit per person.
    let people = REACTIONS_PER_MESSAGE_MAX / REACTIONS_PER_PERSON_MAX;
    for user in 3..=people + 1 {
        fixture.fresh(|cid| crate::support::sign_up(cid, &format!("Person {user}"), cid));
    }
    for number in 0..REACTIONS_PER_MESSAGE_MAX {
        let user = 1 + number % people;
        event(
            &mut fixture,
            react(1000 + number, user, GENERAL, seq, &emoji(number)),
        );
    }
    let refused = fixture.refused(react(1, people + 1, GENERAL, seq, "👍"));
    assert_eq!(code(&refused), RefusalCode::BadRequest);
    for number in 0..PINS_PER_ROOM_MAX {
        let seq = posted(&mut fixture, 1, "pin me", 0);
        event(
            &mut fixture,
            pin(5000 + number, 1 + number % 2, GENERAL, seq),
        );
    }
    let refused = fixture.refused(pin(2, 3, GENERAL, seq));
    assert_eq!(code(&refused), RefusalCode::BadRequest);
}

/// Property: pinned messages are listed in their current state, the latest pin first.
#[test]
fn lists_pinned_messages() {
    let (mut fixture, one) = with_message("one");
    let two = posted(&mut fixture, 2, "two", 0);
    event(&mut fixture, pin(1, 2, GENERAL, two));
    event(&mut fixture, pin(2, 2, GENERAL, one));
    expect_no_event(&mut fixture, pin(3, 1, GENERAL, one));
    fixture.fresh(|cid| edit(cid, 2, GENERAL, two, "zwei"));
    let bodies = |fixture: &Fixture| -> Vec<String> {
        let (events, _) = related(fixture, Related::Pinned, 9);
        let body = |event: RoomEvent| match event.kind {
            Some(Kind::Message(message)) => message.body,
            other => panic!("{other:?}"),
        };
        events.into_iter().map(body).collect()
    };
    assert_eq!(bodies(&fixture), ["one", "zwei"]);
    event(&mut fixture, unpin(4, 1, GENERAL, one));
    expect_no_event(&mut fixture, unpin(5, 1, GENERAL, one));
    assert_eq!(bodies(&fixture), ["zwei"]);
}

#[test]
fn does_not_count_deleted_replies() {
    let (mut fixture, root) = with_message("question");
    let answers = ["one", "two"].map(|text| posted(&mut fixture, 2, text, root));
    for (answer, left) in answers.into_iter().zip([1, 0]) {
        let cid = fixture.fresh_cid();
        let deletion = event(&mut fixture, delete(cid, 2, GENERAL, answer));
        let state = message(&fixture, root).state.unwrap();
        assert_eq!((state.replies, state.rev), (left, deletion.seq));
    }
}

/// Property: pages of replies contain each reply once, the message has their number, and only
/// members can read them.
#[test]
fn reads_replies_in_pages() {
    let (mut fixture, root) = with_message("question");
    let answers: Vec<u64> = (0..5)
        .map(|_| posted(&mut fixture, 2, "re", root))
        .collect();
    posted(&mut fixture, 2, "elsewhere", 0);
    let state = message(&fixture, root).state.unwrap();
    assert_eq!((state.replies, state.rev), (5, answers[4]));
    let (mut found, mut after) = (Vec::new(), 0);
    loop {
        let (events, more) = related(&fixture, Related::Replies(Seq(root), Seq(after)), 2);
        after = events.last().unwrap().seq;
        found.extend(events.iter().map(|event| event.seq));
        if !more {
            break;
        }
    }
    assert_eq!(found, answers);
    for (before, expected, has_more) in [
        (u64::MAX, &answers[3..], true),
        (answers[2], &answers[..2], false),
    ] {
        let (events, more) = related(&fixture, Related::NewestReplies(Seq(root), Seq(before)), 2);
        let found = Vec::from_iter(events.iter().map(|event| event.seq));
        assert_eq!((&found[..], more), (expected, has_more));
    }
    let mut reader = fixture.machine.reader().unwrap();
    let none = reader.related(
        Caller::Gateway,
        RoomId(1),
        Related::Replies(Seq(1), Seq(0)),
        9,
    );
    assert_eq!(
        none.unwrap().value,
        Ok(None),
        "the room's creation is no message"
    );
    fixture.fresh(|cid| leave(cid, 2, GENERAL));
    let caller = Caller::User(UserId(2));
    let refused = reader.related(caller, RoomId(1), Related::Pinned, 9);
    assert!(refused.unwrap().value.is_err());
}

/// Property: mentions come with the message and follow its edits. They do not include the author,
/// or accounts that were created later.
#[test]
fn updates_mentions_with_the_text() {
    let (mut fixture, seq) = with_message("@bob, @Ann, a@Bob.org @Eve");
    assert_eq!(message(&fixture, seq).mentions, [2]);
    fixture.fresh(|cid| crate::support::sign_up(cid, "Eve", cid));
    fixture.fresh(|cid| edit(cid, 1, GENERAL, seq, "(@eve) @ROOM!"));
    assert_eq!(message(&fixture, seq).mentions, [0, 3]);
    fixture.fresh(|cid| edit(cid, 1, GENERAL, seq, "nobody"));
    assert_eq!(message(&fixture, seq).mentions, Vec::<u64>::new());
}

/// Property: a read marker only moves forward, and emits an event of the user's own stream. It
/// starts at the join, and is deleted when the user leaves.
#[test]
fn moves_read_markers_forward_only() {
    let (mut fixture, seq) = with_message("hi @Bob");
    let bob = |fixture: &Fixture, room: usize| {
        let mut reader = fixture.machine.reader().unwrap();
        let room = reader.user_state(UserId(2)).unwrap().value.unwrap().rooms[room].clone();
        (room.read_seq, room.unread, room.mentions)
    };
    assert_eq!(
        bob(&fixture, 0),
        (seq - 1, 1, 1),
        "what came after the join"
    );
    let (_, effects) = fixture.one_applied(mark_read(1, 2, GENERAL, 999));
    let moved = user_effects(&effects)[0];
    assert!(matches!(&moved.kind, Some(user_event::Kind::Read(marker))
        if (marker.room, marker.seq) == (GENERAL, seq)));
    assert_eq!((moved.user, effects.len()), (2, 1));
    assert_eq!(bob(&fixture, 0), (seq, 0, 0));
    expect_no_event(&mut fixture, mark_read(2, 2, GENERAL, seq - 1));
    expect_no_event(&mut fixture, mark_read(3, 2, GENERAL, seq));
    assert_eq!(bob(&fixture, 0), (seq, 0, 0));

    fixture.fresh(|cid| create_room(cid, 1, "lab"));
    fixture.fresh(|cid| post(cid, 1, 2, "before Bob"));
    fixture.fresh(|cid| join(cid, 2, 2));
    assert_eq!(bob(&fixture, 1), (4, 0, 0));
    fixture.fresh(|cid| leave(cid, 2, 2));
    fixture.fresh(|cid| post(cid, 1, 2, "without Bob"));
    fixture.fresh(|cid| join(cid, 2, 2));
    assert_eq!(bob(&fixture, 1), (7, 0, 0));
    let cluster = fixture.refused(mark_read(4, 2, RoomId::CLUSTER.0, 1));
    assert_eq!(
        code(&cluster),
        RefusalCode::NotFound,
        "before its first event"
    );
}

/// Property: the unread count is limited, and reports that there may be more. Changes of messages
/// do not count.
#[test]
fn limits_the_unread_count() {
    let (mut fixture, seq) = with_message("hi");
    for _ in 0..150 {
        posted(&mut fixture, 1, "more", 0);
    }
    let room = |fixture: &Fixture| {
        let mut reader = fixture.machine.reader().unwrap();
        reader.user_state(UserId(2)).unwrap().value.unwrap().rooms[0].clone()
    };
    let found = room(&fixture);
    assert_eq!((found.unread, found.unread_more), (100, true));
    let commands = (0..1100).map(|number| {
        let emoji = ["👍", "👎"][number as usize / 2 % 2];
        if number % 2 == 0 {
            react(9_000 + number, 1, GENERAL, seq, emoji)
        } else {
            unreact(9_000 + number, 1, GENERAL, seq, emoji)
        }
    });
    fixture.fresh(|cid| mark_read(cid, 2, GENERAL, u64::MAX));
    fixture.apply(commands.collect());
    posted(&mut fixture, 1, "behind them", 0);
    let found = room(&fixture);
    assert_eq!((found.unread, found.unread_more), (1, false));
}

/// Property: one user cannot use up the reactions of a message or the pins of a room. The error
/// message tells the user what to do.
#[test]
fn reserves_reactions_and_pins_for_others() {
    let (mut fixture, seq) = with_message("hi");
    for number in 0..20_u32 {
        let emoji = char::from_u32(0x1f600 + number).unwrap().to_string();
        event(
            &mut fixture,
            react(u64::from(number) + 1, 1, GENERAL, seq, &emoji),
        );
    }
    let refusal = fixture.refused(react(30, 1, GENERAL, seq, "👍"));
    assert!(refusal.message.contains("remove one first"), "{refusal:?}");
    event(&mut fixture, react(31, 2, GENERAL, seq, "👍"));
    event(&mut fixture, unreact(32, 1, GENERAL, seq, "\u{1f600}"));
    event(&mut fixture, react(33, 1, GENERAL, seq, "👍"));

    let messages: Vec<u64> = (0..52).map(|_| posted(&mut fixture, 2, "x", 0)).collect();
    for (index, seq) in messages[..50].iter().enumerate() {
        event(&mut fixture, pin(100 + index as u64, 1, GENERAL, *seq));
    }
    let refusal = fixture.refused(pin(200, 1, GENERAL, messages[50]));
    assert!(refusal.message.contains("unpin one"), "{refusal:?}");
    event(&mut fixture, pin(201, 2, GENERAL, messages[50]));
    // An unpinned message no longer counts against the limit of the user who pinned it.
    event(&mut fixture, unpin(202, 2, GENERAL, messages[0]));
    event(&mut fixture, pin(203, 1, GENERAL, messages[51]));
}
