//! The messages of a room as Slack's API lists them. commands/permissions.rs tests who may read
//! them.

use machine::{QueryError, limits};
use proptest::collection::vec;
use proptest::prelude::*;
use proto::v1::command::Body;
use proto::v1::read_messages_request::Which;
use proto::v1::{
    ImportEntry, MessageBound, MessageKey, PostMessage, ReadMessagesRequest, ReadMessagesResponse,
    RoomEvent, RoomKind, mention_span, room_event,
};

use crate::support::bots::{by_seq, deletion, edit_with, event_of, message_of, post_with, request};
use crate::support::history::{GENERAL, said};
use crate::support::sign_in::{ANN, BEN, OWNER, Team};
use crate::support::{command, pin, post, react, reply};

const IN_ROOM: Which = Which::InRoom(true);

fn seqs(page: &ReadMessagesResponse) -> Vec<u64> {
    page.messages.iter().map(|one| event_of(one).seq).collect()
}

/// The `seq` of the messages on each page.
fn pages(team: &Team, mut request: ReadMessagesRequest) -> Vec<Vec<u64>> {
    let (mut reader, mut pages) = (team.reader(), Vec::new());
    loop {
        let page = reader.messages(&request).unwrap();
        assert!(prost::Message::encoded_len(&page) < 3 * 1024 * 1024);
        pages.push(seqs(&page));
        if page.next == 0 {
            return pages;
        }
        assert_ne!(page.next, request.cursor);
        request.cursor = page.next;
    }
}

fn in_pages_of(limit: u32, team: &Team, which: Which) -> Vec<Vec<u64>> {
    let request = request(ANN, GENERAL, which);
    pages(team, ReadMessagesRequest { limit, ..request })
}

/// The bound at a message, which corresponds to its `ts` (message id) in Slack's API.
fn bound_at(event: &RoomEvent) -> MessageBound {
    MessageBound {
        second: event.timestamp_ms / 1000,
        seq_digits: event.seq as u32,
    }
}

fn also_in_room(reply_to: u64) -> Body {
    Body::PostMessage(PostMessage {
        room: GENERAL,
        body: "for all".to_owned(),
        reply_to,
        also_in_room: true,
        ..PostMessage::default()
    })
}

/// Posts more messages than one page examines.
fn flood(team: &mut Team, root: u64) {
    for _ in 0..=limits::BOT_EXAMINED_MAX / 1000 {
        let posts = (0..1000).map(|_| reply(team.fixture.fresh_cid(), ANN, GENERAL, "many", root));
        let posts = posts.collect();
        team.fixture.apply(posts);
    }
}

#[test]
fn finds_one_message_in_its_present_state_by_seq_or_ts() {
    let mut team = Team::new();
    let seq = team.say(ANN, GENERAL, "first", 0);
    let second = team.now_ms() / 1000;
    let last = team.say(BEN, GENERAL, "reply", seq);
    let last_ms = team.now_ms();
    let bot = team.new_bot("Robot", &[GENERAL]);
    team.applied(ANN, edit_with(GENERAL, seq, "@Robot", ""));
    team.fixture
        .fresh(|cid| react(cid, BEN, GENERAL, seq, "👍"));
    let by_ts = |second, seq: u64| MessageKey {
        seq: 0,
        second,
        seq_digits: seq as u32,
    };
    for key in [by_seq(seq), by_ts(second, seq)] {
        let page = team.read(bot, GENERAL, Which::One(key));
        assert_eq!(
            (seqs(&page), page.room_kind()),
            (vec![seq], RoomKind::Public)
        );
        let found = &page.messages[0];
        assert_eq!((found.last_reply_seq, found.last_reply_ms), (last, last_ms));
        assert_eq!(found.mentions[0].of, Some(mention_span::Of::User(bot)));
        let state = message_of(found).state.as_ref().unwrap();
        assert_eq!((state.replies, state.reactions.len()), (1, 1));
    }
    team.applied(BEN, deletion(GENERAL, last));
    for key in [
        by_seq(last),
        by_seq(1),
        by_seq(u64::MAX),
        by_ts(second + 1, seq),
        by_ts(u64::MAX, seq),
        by_ts(second, 0),
    ] {
        let page = team.read(bot, GENERAL, Which::One(key));
        assert_eq!(page.messages, [], "{key:?}");
    }
}

#[test]
fn pages_through_the_room_a_thread_and_the_pins() {
    let mut team = Team::new();
    let [a, b, c] = ["a", "b", "c"].map(|text| team.say(ANN, GENERAL, text, 0));
    let [first, gone] = ["first", "gone"].map(|text| team.say(BEN, GENERAL, text, b));
    let shown = team.posted(BEN, also_in_room(b));
    team.applied(BEN, deletion(GENERAL, gone));
    for seq in [c, a, first] {
        team.fixture.fresh(|cid| pin(cid, ANN, GENERAL, seq));
    }
    assert_eq!(in_pages_of(2, &team, IN_ROOM), [[shown, c], [b, a]]);
    let pinned = in_pages_of(2, &team, Which::Pinned(true));
    assert_eq!(pinned, [vec![first, a], vec![c]]);
    team.applied(ANN, deletion(GENERAL, b));
    assert_eq!(in_pages_of(3, &team, IN_ROOM), [[shown, c, a]]);
    for named in [b, first, gone] {
        let thread = Which::Thread(by_seq(named));
        assert_eq!(in_pages_of(1, &team, thread), [[b], [first], [shown]]);
        assert_eq!(in_pages_of(3, &team, thread), [[b, first, shown]]);
    }
    let events = team.events(GENERAL);
    let after_first = ReadMessagesRequest {
        oldest: Some(bound_at(&events[first as usize - 1])),
        ..request(ANN, GENERAL, Which::Thread(by_seq(b)))
    };
    assert_eq!(pages(&team, after_first), [[b, shown]]);
}

#[test]
fn refuses_malformed_requests() {
    let team = Team::new();
    let valid = request(ANN, GENERAL, IN_ROOM);
    let changes: [fn(&mut ReadMessagesRequest); 5] = [
        |request| request.which = None,
        |request| request.which = Some(Which::Pinned(false)),
        |request| request.limit = 0,
        |request| request.limit = 201,
        |request| request.latest.get_or_insert_default().seq_digits = 1_000_000,
    ];
    for change in changes {
        let mut request = valid;
        change(&mut request);
        let refused = team.reader().messages(&request);
        assert!(
            matches!(refused, Err(QueryError::Invalid(_))),
            "{request:?}"
        );
    }
    let missing = request(ANN, GENERAL, Which::Thread(by_seq(1)));
    let refused = team.reader().messages(&missing);
    assert!(matches!(refused, Err(QueryError::NotFound("message"))));
}

/// A bot that asks for one message by its `ts`, or for the last hour, reads only the first page, so
/// the result must be on that page.
#[test]
fn answers_on_the_first_page_whatever_lies_outside_the_bounds() {
    let mut team = Team::new();
    team.import(GENERAL, [said(1, ANN, "imported")]);
    flood(&mut team, 0);
    let wanted = team.say(ANN, GENERAL, "wanted", 0);
    flood(&mut team, 0);
    team.import(GENERAL, [said(2, ANN, "imported later")]);
    let found = team.read(ANN, GENERAL, Which::One(by_seq(wanted)));
    let bound = Some(bound_at(event_of(&found.messages[0])));
    let request = ReadMessagesRequest {
        oldest: bound,
        latest: bound,
        inclusive: true,
        ..request(ANN, GENERAL, IN_ROOM)
    };
    assert_eq!(pages(&team, request), [[wanted]]);
}

#[test]
fn bounds_the_rows_and_the_bytes_of_a_page() {
    let mut team = Team::new();
    let root = team.say(ANN, GENERAL, "root", 0);
    flood(&mut team, root);
    assert_eq!(in_pages_of(200, &team, IN_ROOM), [vec![], vec![root]]);
    let no_reply = ReadMessagesRequest {
        latest: Some(MessageBound::default()),
        ..request(ANN, GENERAL, Which::Thread(by_seq(root)))
    };
    assert_eq!(pages(&team, no_reply), [vec![root], vec![]]);

    let lab = team.new_room(OWNER, "lab", true);
    let bot = team.new_bot("Robot", &[lab]);
    let (text, blocks) = (limits::MESSAGE_BYTES_MAX, limits::BLOCKS_BYTES_MAX);
    let largest = post_with(lab, &"t".repeat(text), &"b".repeat(blocks));
    for _ in 0..16 {
        let posts = (0..5).map(|_| command(team.fixture.fresh_cid(), bot, largest.clone()));
        let posts = posts.collect();
        team.fixture.apply(posts);
    }
    let large = pages(&team, request(bot, lab, IN_ROOM));
    assert_eq!((large.len(), large.concat().len()), (2, 80));
}

/// The time of the first entry of a log.
const START_MS: u64 = 1_700_000_000_000;

/// A room in which live and imported messages alternate, within the same few seconds. Some are deleted.
/// Each step is a kind and a number.
fn mixed_room(steps: &[(u8, u64)]) -> Team {
    let mut team = Team::new();
    for (key, (kind, number)) in (1..).zip(steps) {
        match kind {
            0..3 => {
                team.wait(number % 3 * 250);
                // These messages have the same timestamp.
                let posts =
                    (0..=*kind).map(|_| post(team.fixture.fresh_cid(), ANN, GENERAL, "live"));
                let posts = posts.collect();
                team.fixture.apply(posts);
            }
            3..6 => {
                let at_ms = START_MS + number * 250;
                let imported = said(key, ANN, "imported");
                team.import(GENERAL, [ImportEntry { at_ms, ..imported }]);
            }
            _ => drop(team.send(ANN, deletion(GENERAL, 6 + number))),
        }
    }
    team
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(24))]

    /// Property: the pages have exactly the messages between the bounds, in whatever order their times are.
    #[test]
    fn has_the_messages_between_any_bounds(
        steps in vec((0..7_u8, 0..16_u64), 1..24),
        reads in vec((0..60_usize, 0..60_usize, any::<bool>(), 1..5_u32), 30),
    ) {
        let team = mixed_room(&steps);
        let is_message = |event: &RoomEvent| matches!(event.kind, Some(room_event::Kind::Message(_)));
        let messages: Vec<RoomEvent> = team.events(GENERAL).into_iter().filter(is_message).collect();
        // The possible bounds, each with its time in microseconds, and its `seq` if it is a
        // message. An index past the end of this list means no bound.
        let at_messages = messages.iter().map(|one| (bound_at(one), one.timestamp_ms * 1000, Some(one.seq)));
        let at_times = (0..16).map(|number| {
            let micros = (START_MS + number * 250) * 1000;
            let (second, seq_digits) = (micros / 1_000_000, (micros % 1_000_000) as u32);
            (MessageBound { second, seq_digits }, micros, None)
        });
        let bounds: Vec<_> = at_messages.chain(at_times).collect();
        for (oldest, latest, inclusive, limit) in reads {
            let (oldest, latest) = (bounds.get(oldest), bounds.get(latest));
            let is_inside = |one: &&RoomEvent| {
                let side = |(_, micros, seq): &(MessageBound, u64, Option<u64>)| {
                    (one.timestamp_ms * 1000, one.seq).cmp(&(*micros, seq.unwrap_or(one.seq)))
                };
                matches!(&one.kind, Some(room_event::Kind::Message(it)) if !it.deleted)
                    && oldest.map(side).is_none_or(|side| side.is_gt() || inclusive && side.is_eq())
                    && latest.map(side).is_none_or(|side| side.is_lt() || inclusive && side.is_eq())
            };
            let expected: Vec<u64> = messages.iter().rev().filter(is_inside).map(|one| one.seq).collect();
            let request = ReadMessagesRequest {
                oldest: oldest.map(|bound| bound.0),
                latest: latest.map(|bound| bound.0),
                inclusive,
                limit,
                ..request(ANN, GENERAL, IN_ROOM)
            };
            prop_assert_eq!(pages(&team, request).concat(), expected, "{:?}", request);

            let mut by_time: Vec<&RoomEvent> = messages.iter().filter(is_inside).collect();
            by_time.sort_by_key(|one| (one.timestamp_ms, one.seq));
            let expected: Vec<u64> = by_time.iter().map(|one| one.seq).collect();
            let request = ReadMessagesRequest { oldest_first: true, ..request };
            prop_assert_eq!(pages(&team, request).concat(), expected, "{:?}", request);
        }
    }
}
