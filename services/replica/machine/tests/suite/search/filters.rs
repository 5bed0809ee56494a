//! The filters `has:`, `is:` and `with:`, and emoji.

use machine::search::Search;
use proto::v1::command::Body;
use proto::v1::{Command, OpenDirectRoom, SaveMessage, SearchFilter, outcome, room_event};

use super::{find, found, indexed, words};
use crate::support::{Fixture, command, delete, edit, pin, post, react, reply};

fn posted(fixture: &mut Fixture, command: impl FnOnce(u64) -> Command) -> u64 {
    match fixture.fresh(command) {
        outcome::Result::MessagePosted(posted) => posted.seq,
        other => panic!("{other:?}"),
    }
}

fn only(filter: SearchFilter) -> Search {
    Search {
        filters: [filter].into(),
        ..Search::default()
    }
}

fn texts(fixture: &Fixture, user: u64, wanted: &Search) -> String {
    let _index = indexed(fixture);
    Vec::from_iter(found(fixture, user, wanted).into_iter().map(|hit| hit.1)).join(", ")
}

#[test]
fn filters_by_links_pins_reactions_and_own_saved_messages() {
    let mut f = Fixture::with_people(&["Ann", "Bob"]);
    let [link, pinned, liked, loved, seq] =
        ["https://a.example", "pinned", "liked", "loved", "saved"]
            .map(|text| posted(&mut f, |cid| post(cid, 1, 1, text)));
    f.fresh(|cid| pin(cid, 2, 1, pinned));
    f.fresh(|cid| react(cid, 2, 1, liked, "👍🏽"));
    f.fresh(|cid| react(cid, 2, 1, loved, "❤"));
    let (room, saved) = (1, true);
    f.fresh(|cid| command(cid, 1, Body::SaveMessage(SaveMessage { room, seq, saved })));
    for (filter, expected) in [
        (SearchFilter::Link, "https://a.example"),
        (SearchFilter::Pinned, "pinned"),
        (SearchFilter::Reaction, "loved, liked"),
        (SearchFilter::Saved, "saved"),
        (SearchFilter::Image, ""),
    ] {
        assert_eq!(texts(&f, 1, &only(filter)), expected);
    }
    assert_eq!(texts(&f, 2, &only(SearchFilter::Saved)), "");
    for (emoji, expected) in [("👍", "liked"), ("❤\u{fe0f}", "loved"), ("'", "")] {
        let reaction = Some(emoji.to_owned());
        assert_eq!(
            texts(
                &f,
                1,
                &Search {
                    reaction,
                    ..words(&[])
                }
            ),
            expected
        );
    }
    f.fresh(|cid| edit(cid, 1, 1, link, "no link \u{e002}"));
    assert_eq!(texts(&f, 1, &only(SearchFilter::Link)), "");
}

#[test]
fn filters_by_threads_and_their_people() {
    let mut f = Fixture::with_people(&["Ann", "Bob", "Cid"]);
    let people = vec![2];
    f.fresh(|cid| command(cid, 1, Body::OpenDirectRoom(OpenDirectRoom { people })));
    f.fresh(|cid| post(cid, 1, 2, "direct"));
    f.fresh(|cid| post(cid, 2, 1, "alone"));
    let root = posted(&mut f, |cid| post(cid, 3, 1, "question"));
    let answer = posted(&mut f, |cid| reply(cid, 2, 1, "answer", root));
    let with = |name: &str| Search {
        with: Some(name.to_owned()),
        ..Search::default()
    };
    assert_eq!(
        texts(&f, 1, &only(SearchFilter::Thread)),
        "answer, question"
    );
    assert_eq!(texts(&f, 1, &only(SearchFilter::Direct)), "direct");
    assert_eq!(texts(&f, 1, &with("bob")), "answer, question, direct");
    assert_eq!(texts(&f, 1, &with("cid")), "answer, question");
    assert_eq!(texts(&f, 3, &with("ann")), "", "a direct room of others");
    assert_eq!(texts(&f, 1, &with("nobody")), "");
    f.fresh(|cid| delete(cid, 2, 1, answer));
    assert_eq!(texts(&f, 1, &only(SearchFilter::Thread)), "");
}

#[test]
fn finds_emoji_and_returns_the_current_message() {
    let mut f = Fixture::with_people(&["Ann"]);
    f.fresh(|cid| post(cid, 1, 1, "shipped 👍🏽"));
    let seq = posted(&mut f, |cid| post(cid, 1, 1, "soon"));
    f.fresh(|cid| edit(cid, 1, 1, seq, "shipped🎉"));
    assert_eq!(texts(&f, 1, &words(&["👍"])), "shipped 👍🏽");
    assert_eq!(texts(&f, 1, &words(&["shipped", "🎉"])), "shipped🎉");
    let event = find(&f, 1, &words(&["🎉"])).hits.remove(0).message.unwrap();
    assert!(matches!(event.kind, Some(room_event::Kind::Message(one)) if one.body == "shipped🎉"));
}
