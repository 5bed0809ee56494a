//! A bot's event feed: the events of all its rooms, from a position on.

use machine::{Machine, QueryError, Reader, Role, limits};
use proptest::prelude::*;
use proto::v1::command::Body;
use proto::v1::mention_span::Of;
use proto::v1::room_event::Kind;
use proto::v1::{
    ListNewsRequest, ListNewsResponse, NewsItem, RoomEvent, RoomKind, import_entry, user_event,
};

use crate::support::bots::{deletion, edit_with, event_of, message_of, post_with};
use crate::support::history::{DAY_MS, GENERAL, entry, retention, said};
use crate::support::logs::any_log;
use crate::support::sign_in::{ANN, BEN, OWNER, Team};
use crate::support::workspace::set_role;
use crate::support::{command, join, leave, pin, post, react, room_effects, unreact, user_effects};

/// A bot in `general`, and the position after its join.
fn team_with_bot() -> (Team, u64, u64) {
    let mut team = Team::new();
    let bot = team.new_bot("Robot", &[GENERAL]);
    let start = team.news(bot, None).through;
    (team, bot, start)
}

fn event(item: &NewsItem) -> &RoomEvent {
    event_of(item.event.as_ref().unwrap())
}

/// Each item in a few words, with the text of its target.
fn summary(page: &ListNewsResponse) -> Vec<String> {
    let line = |item: &NewsItem| {
        let what = match event(item).kind.as_ref().unwrap() {
            Kind::Message(message) => message.body.clone(),
            Kind::Edited(edited) => format!("edit {}", edited.body),
            Kind::Deleted(_) => "delete".to_owned(),
            Kind::ReactionAdded(reaction) => format!("+{}", reaction.emoji),
            Kind::ReactionRemoved(reaction) => format!("-{}", reaction.emoji),
            Kind::Joined(_) | Kind::Added(_) => format!("{} in", event(item).author_name),
            Kind::Left(_) | Kind::Removed(_) => format!("{} out", event(item).author_name),
            other => panic!("{other:?}"),
        };
        match &item.target {
            Some(target) => format!("{what} ({})", message_of(target).body),
            None => what,
        }
    };
    page.items.iter().map(line).collect()
}

/// The items of all pages from the beginning, and the number of pages.
fn all_pages(reader: &mut Reader, user: u64, limit: u32) -> (Vec<NewsItem>, usize) {
    let (mut items, mut after) = (Vec::new(), 0);
    for pages in 1.. {
        let request = ListNewsRequest {
            user,
            after: Some(after),
            limit,
            since_ms: 0,
        };
        let page = reader.news(&request).unwrap();
        assert!(page.through > after && page.items.len() <= limit as usize);
        assert!(prost::Message::encoded_len(&page) < 3 * 1024 * 1024);
        after = page.through;
        items.extend(page.items);
        if !page.more {
            return (items, pages);
        }
    }
    unreachable!()
}

#[test]
fn lists_each_change_with_the_message_as_it_was_before() {
    let (mut team, bot, start) = team_with_bot();
    let root = team.say(ANN, GENERAL, "question", 0);
    let root_ms = team.now_ms();
    let seq = team.say(bot, GENERAL, "one", root);
    team.applied(bot, edit_with(GENERAL, seq, "two", "buttons"));
    team.fixture
        .fresh(|cid| react(cid, BEN, GENERAL, seq, "👍"));
    team.applied(bot, edit_with(GENERAL, seq, "three", ""));
    team.fixture
        .fresh(|cid| unreact(cid, BEN, GENERAL, seq, "👍"));
    team.fixture.fresh(|cid| pin(cid, BEN, GENERAL, seq));
    team.fixture.fresh(|cid| leave(cid, BEN, GENERAL));
    team.fixture.fresh(|cid| join(cid, BEN, GENERAL));
    team.remove(GENERAL, BEN);
    let page = team.news(bot, Some(start));
    let of_message = [
        "one",
        "edit two (one)",
        "+👍 (two)",
        "edit three (two)",
        "-👍 (three)",
    ];
    let of_members = ["Ben out", "Ben in", "Ben out"];
    assert_eq!(
        summary(&page),
        [&["question"][..], &of_message, &of_members].concat()
    );
    let (reply, before) = (page.items[1].event.as_ref(), page.items[4].target.as_ref());
    for linked in [reply.unwrap(), before.unwrap()] {
        let links = (linked.by_bot, linked.thread_ms, linked.thread_author);
        assert_eq!(links, (true, root_ms, ANN));
        assert_eq!(message_of(linked).state, None);
    }
    assert_eq!(message_of(before.unwrap()).blocks, "buttons");
    let first = &page.items[0];
    assert_eq!((first.room_kind(), first.members), (RoomKind::Public, 4));
    assert!(!first.event.as_ref().unwrap().by_bot);

    team.applied(bot, deletion(GENERAL, seq));
    assert_eq!(
        summary(&team.news(bot, Some(start))),
        [&["question"][..], &of_members, &["delete ()"]].concat()
    );
}

#[test]
fn lists_only_the_rooms_that_the_user_is_in_now_since_its_latest_join() {
    let mut team = Team::new();
    let [lab, secret, public] = [("lab", true), ("secret", true), ("public", false)]
        .map(|(name, private)| team.new_room(OWNER, name, private));
    team.say(OWNER, lab, "before", 0);
    let bot = team.new_bot("Robot", &[lab]);
    let direct = team.direct_room(OWNER, bot);
    for room in [GENERAL, lab, secret, public, direct] {
        team.say(OWNER, room, &format!("in {room}"), 0);
    }
    team.fixture.one(crate::support::elected(1, 1));
    let [in_lab, in_direct] = [lab, direct].map(|room| format!("in {room}"));
    let page = team.news(bot, Some(0));
    assert_eq!(summary(&page), ["Robot in", &in_lab, &in_direct]);
    assert_eq!(page.rooms, [lab, direct]);
    assert_eq!(page.items[2].room_kind(), RoomKind::Direct);

    team.remove(lab, bot);
    assert_eq!(summary(&team.news(bot, Some(0))), [&*in_direct]);
    team.say(OWNER, lab, "while it is out", 0);
    team.invite(lab, bot);
    assert_eq!(summary(&team.news(bot, Some(0))), [&in_direct, "Robot in"]);

    assert_eq!(team.news(ANN, None).bot, None);
    team.set_active(bot, false);
    for user in [bot, 0, 4711] {
        let request = ListNewsRequest {
            user,
            limit: 1,
            ..ListNewsRequest::default()
        };
        let refused = team.reader().news(&request);
        assert!(matches!(refused, Err(QueryError::NotFound(_))), "{user}");
    }
}

#[test]
fn leaves_out_imported_history_and_what_retention_has_deleted() {
    let (mut team, bot, start) = team_with_bot();
    team.say(ANN, GENERAL, "expires", 0);
    team.wait(2 * DAY_MS);
    team.applied(OWNER, retention(GENERAL, 1, false));
    assert_eq!(team.run_retention(), 1);
    let reaction = entry(2, BEN, 1, import_entry::Kind::Reaction("👍".to_owned()));
    team.import(GENERAL, [said(1, ANN, "old"), reaction]);
    let page = team.news(bot, Some(start));
    assert!(page.items.is_empty() && page.through > start && !page.more);
    let imported = team.head(GENERAL) - 1;
    team.applied(ANN, edit_with(GENERAL, imported, "new", ""));
    assert_eq!(summary(&team.news(bot, Some(start))), ["edit new (old)"]);
}

#[test]
fn reports_old_events_only_if_they_were_news() {
    let (mut team, bot, start) = team_with_bot();
    let since = |team: &Team| {
        let request = ListNewsRequest {
            user: bot,
            after: Some(start),
            limit: 200,
            since_ms: team.now_ms(),
        };
        let page = team.reader().news(&request).unwrap();
        (summary(&page), page.too_old)
    };
    let lab = team.new_room(OWNER, "lab", false);
    team.say(OWNER, lab, "elsewhere", 0);
    team.import(GENERAL, [said(1, ANN, "imported")]);
    team.say(ANN, GENERAL, "first", 0);
    assert_eq!(since(&team), (vec!["first".to_owned()], false));
    team.say(ANN, GENERAL, "second", 0);
    assert_eq!(since(&team), (vec!["second".to_owned()], true));
}

#[test]
fn finds_the_mentions_that_the_author_can_make() {
    let (mut team, bot, _) = team_with_bot();
    let hidden = team.new_bot("Zoë Lee", &[]);
    team.fixture.group("design", &[ANN]);
    team.applied(OWNER, set_role(BEN, Role::Guest));
    let text = "é @Robot, @zoe lee @here `@room @Ann` @all-hands @channel @design a@Ann @Late";
    let start = team.news(bot, None).through;
    let seq = team.say(ANN, GENERAL, text, 0);
    team.say(BEN, GENERAL, text, 0);
    let late = team.new_bot("Late", &[]);
    team.applied(ANN, edit_with(GENERAL, seq, "@Late", ""));
    let items = team.news(bot, Some(start)).items;
    let spans = |linked: &Option<proto::v1::LinkedEvent>, text: &'static str| {
        let spans = linked.iter().flat_map(|linked| &linked.mentions);
        let named = spans.map(|one| (&text[one.start as usize..one.end as usize], one.of.unwrap()));
        named.collect::<Vec<_>>()
    };
    let mut expected = vec![
        ("@Robot", Of::User(bot)),
        ("@zoe lee", Of::User(hidden)),
        ("@here", Of::Here(true)),
        ("@Ann", Of::User(ANN)),
        ("@channel", Of::Room(true)),
        ("@design", Of::Group(1)),
    ];
    assert_eq!(spans(&items[0].event, text), expected);
    assert_eq!(spans(&items[2].target, text), expected);
    assert_eq!(spans(&items[2].event, "@Late"), [("@Late", Of::User(late))]);
    expected.remove(1);
    assert_eq!(spans(&items[1].event, text), expected, "of a guest");
}

#[test]
fn bounds_the_rows_and_the_bytes_of_a_page() {
    let (mut team, bot, start) = team_with_bot();
    let lab = team.new_room(OWNER, "lab", false);
    for _ in 0..=limits::BOT_EXAMINED_MAX / 1000 {
        let posts = (0..1000).map(|_| post(team.fixture.fresh_cid(), OWNER, lab, "elsewhere"));
        let posts = posts.collect();
        team.fixture.apply(posts);
    }
    let (text, blocks) = (limits::MESSAGE_BYTES_MAX, limits::BLOCKS_BYTES_MAX);
    let largest = post_with(GENERAL, &"t".repeat(text), &"b".repeat(blocks));
    for _ in 0..16 {
        let posts = (0..5).map(|_| command(team.fixture.fresh_cid(), bot, largest.clone()));
        let posts = posts.collect();
        team.fixture.apply(posts);
    }
    let first = team.news(bot, Some(start));
    assert!(first.items.is_empty() && first.more && first.through > start);
    let (items, pages) = all_pages(&mut team.reader(), bot, 200);
    assert_eq!((items.len(), pages), (81, 3));

    let ahead = team.news(bot, Some(u64::MAX));
    assert!(ahead.items.is_empty() && !ahead.more && ahead.through == u64::MAX);
    for limit in [0, 201] {
        let request = ListNewsRequest {
            user: bot,
            limit,
            ..ListNewsRequest::default()
        };
        let refused = team.reader().news(&request);
        assert!(matches!(refused, Err(QueryError::Invalid(_))));
    }
}

#[test]
fn leaves_out_a_change_of_previews() {
    use proto::v1::{EnableLinkPreviews, LinkPreview, StoreLinkPreviews};
    let (mut team, bot, start) = team_with_bot();
    let enable = EnableLinkPreviews { enabled: true };
    team.applied(OWNER, Body::EnableLinkPreviews(enable));
    let url = "https://example.org/".to_owned();
    let seq = team.say(ANN, GENERAL, &url, 0);
    let previews = StoreLinkPreviews {
        room: GENERAL,
        seq,
        version: seq,
        links: vec![url.clone()],
        previews: vec![LinkPreview {
            url: url.clone(),
            ..LinkPreview::default()
        }],
    };
    let applied = team.applied(0, Body::StoreLinkPreviews(previews));
    assert_eq!(room_effects(&applied.effects).len(), 1);
    assert_eq!(summary(&team.news(bot, Some(start))), [url]);
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(24))]

    /// Property: pages of any size contain exactly the log's effects that bots are told about, in order.
    #[test]
    fn has_the_effects_of_the_log_in_pages_of_any_size(log in any_log(), limit in 1..6_u32) {
        let directory = tempfile::tempdir().unwrap();
        let mut machine = Machine::open(directory.path().join("state.db")).unwrap();
        let applied = machine.apply(&log.entries).unwrap();
        let effects: Vec<_> = applied.into_iter().flat_map(|entry| entry.effects).collect();
        let mut joined = std::collections::BTreeMap::new();
        for own in user_effects(&effects).into_iter().filter(|own| own.user == 2) {
            match &own.kind {
                Some(user_event::Kind::Joined(room)) => joined.insert(room.room, room.head),
                Some(user_event::Kind::Left(room)) => joined.remove(room),
                _ => None,
            };
        }
        let events = room_effects(&effects);
        let is_kept = |room, seq| !events.iter().any(|one| {
            one.room == room && matches!(&one.kind, Some(Kind::Deleted(it)) if it.target == seq)
        });
        let is_news = |one: &&&RoomEvent| match one.kind.as_ref().unwrap() {
            _ if joined.get(&one.room).is_none_or(|joined| one.seq < *joined) => false,
            Kind::Message(_) => is_kept(one.room, one.seq),
            Kind::Edited(edited) => is_kept(one.room, edited.target),
            Kind::ReactionAdded(it) | Kind::ReactionRemoved(it) => is_kept(one.room, it.target),
            other => matches!(other, Kind::Deleted(_) | Kind::Joined(_) | Kind::Left(_)),
        };
        let expected: Vec<_> = events.iter().filter(is_news).map(|one| (one.room, one.seq)).collect();
        let (items, _) = all_pages(&mut machine.reader().unwrap(), 2, limit);
        let listed: Vec<_> = items.iter().map(event).map(|one| (one.room, one.seq)).collect();
        prop_assert_eq!(listed, expected);
    }
}

#[test]
fn names_those_who_have_left_only_to_the_readers_of_their_rooms() {
    let (mut team, bot, _) = team_with_bot();
    let stranger = team.new_bot("Stranger", &[]);
    let absent = team.new_bot("Absent", &[]);
    team.posted(ANN, post_with(GENERAL, "goodbye", ""));
    team.remove(GENERAL, ANN);
    let authors = |reader| {
        let found = team
            .reader()
            .authors(machine::UserId(reader), &[ANN, absent, 999]);
        let people = found.unwrap().value.into_iter();
        people
            .map(|person| (person.user, person.details))
            .collect::<Vec<_>>()
    };
    assert_eq!(authors(bot), [(ANN, None)]);
    assert_eq!(authors(stranger), []);
}
