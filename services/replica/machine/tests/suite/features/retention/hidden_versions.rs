//! What a legal hold keeps, that nobody can notice it, and the export of selected messages.

use machine::{FileId, UserId, limits};
use proto::v1::command::Body;
use proto::v1::*;

use crate::support::bots::{deletion, edit_with, post_with};
use crate::support::history::{
    DAY_MS, GENERAL, LONG_AGO_MS, all_time, hold_person, hold_room, retention, said,
};
use crate::support::sign_in::{ADMIN, ANN, BEN, OWNER, Team};
use crate::support::workspace::{lunch_poll, poll_message};
use crate::support::{edit, react, token, unreact};

const NOTHING: [&str; 0] = [];

fn erase(user: u64, rooms: bool) -> Body {
    Body::EraseAccount(EraseAccount {
        user,
        messages: true,
        session: token(ADMIN),
        rooms,
    })
}

/// Ann's message with a file, an edit and a reaction, in a room that she has created.
fn write_evidence(team: &mut Team) -> (u64, u64, u64) {
    let room = team.new_room(ANN, "plans", false);
    for user in [OWNER, ADMIN] {
        team.applied(user, Body::JoinRoom(JoinRoom { room }));
    }
    let file = team.fixture.uploaded(ANN, "blueprint");
    let post = PostMessage {
        room,
        body: "zeppelin".to_owned(),
        files: vec![file],
        ..PostMessage::default()
    };
    let seq = team.posted(ANN, Body::PostMessage(post));
    team.fixture
        .fresh(|cid| edit(cid, ANN, room, seq, "quokka"));
    team.fixture.fresh(|cid| react(cid, ANN, room, seq, "👍"));
    team.fixture.fresh(|cid| unreact(cid, ANN, room, seq, "👍"));
    (room, seq, file)
}

/// Each way to remove that message, with the author of the command and of the recorded deletion.
fn removals(room: u64, seq: u64) -> [(u64, Body, u64); 6] {
    let name = "plans".to_owned();
    [
        (ANN, deletion(room, seq), ANN),
        (
            OWNER,
            Body::TakeAwayMessage(TakeAwayMessage { room, seq }),
            OWNER,
        ),
        (OWNER, retention(0, 1, false), 0),
        (ADMIN, Body::DeleteRoom(DeleteRoom { room, name }), 0),
        (ADMIN, erase(ANN, false), 0),
        (ADMIN, erase(ANN, true), 0),
    ]
}

#[test]
fn every_removal_only_hides_and_looks_the_same_until_the_hold_is_lifted() {
    let holds: [fn(u64, bool) -> Body; 2] = [hold_room, |_, hold| hold_person(ANN, hold)];
    for (way, hold) in (0..6).flat_map(|way| holds.map(|hold| (way, hold))) {
        let [(mut team, room, file, by), (free, ..)] = [true, false].map(|is_held| {
            let mut team = Team::new();
            let (room, seq, file) = write_evidence(&mut team);
            team.applied(OWNER, hold(room, is_held));
            let (author, body, by) = removals(room, seq)[way].clone();
            team.applied(author, body);
            team.wait(2 * DAY_MS);
            team.run_retention();
            // Packs the expired thread.
            team.wait(DAY_MS);
            team.run_retention();
            (team, room, file, by)
        });
        assert_eq!(
            team.fixture.replayed_after(Default::default()),
            free.fixture.replayed_after(Default::default())
        );
        let versions = ["zeppelin", "quokka", "+👍", "-👍"].map(|text| format!("{text} (hidden)"));
        assert_eq!(
            team.kept(room),
            [&versions[..], &[format!("deleted by {by}")]].concat(),
            "{way}"
        );
        assert_eq!(free.kept(room), NOTHING);
        assert_eq!(
            team.versions(all_time())[0].versions[0]
                .event
                .as_ref()
                .unwrap()
                .author_name,
            "Ann"
        );
        assert!(team.has_file(file) && !free.has_file(file));
        for user in [OWNER, ANN] {
            assert_eq!(
                team.reader()
                    .file(UserId(user), FileId(file))
                    .unwrap()
                    .value,
                None
            );
        }
        let storage = |team: &Team| team.reader().storage(UserId(OWNER)).unwrap().value.unwrap();
        assert_eq!(storage(&team).accounts, []);
        assert_eq!(team.hits("quokka"), 0);
        team.reader().check_deeply().unwrap();

        assert!(team.applied(OWNER, hold(room, false)).jobs_changed);
        team.run_retention();
        assert_eq!(
            team.stored(&["zeppelin", "quokka", "blueprint"]),
            NOTHING,
            "{way}"
        );
        assert_eq!((team.has_file(file), storage(&team).bytes), (false, 0));
    }
}

#[test]
fn a_person_hold_keeps_only_their_own_words_in_a_room_that_they_left_before() {
    let mut team = Team::new();
    let room = team.new_room(ANN, "earlier", false);
    team.applied(BEN, Body::JoinRoom(JoinRoom { room }));
    team.say(ANN, room, "hers", 0);
    team.say(BEN, room, "his", 0);
    team.applied(ANN, Body::LeaveRoom(LeaveRoom { room }));
    team.applied(OWNER, hold_person(ANN, true));
    team.applied(OWNER, retention(0, 1, false));
    team.wait(2 * DAY_MS);
    team.run_retention();
    assert_eq!(team.kept(room), ["hers (hidden)", "deleted by 0"]);
}

#[test]
fn lifting_a_hold_deletes_nothing_that_another_hold_covers() {
    let holds: [fn(bool) -> Body; 3] = [
        |hold| hold_room(GENERAL, hold),
        |hold| hold_person(ANN, hold),
        |hold| hold_person(BEN, hold),
    ];
    for (lifted, staying) in [(0, 1), (0, 2), (1, 0), (1, 2)] {
        let mut team = Team::new();
        let seq = team.say(ANN, GENERAL, "text", 0);
        for hold in [lifted, staying] {
            team.applied(OWNER, holds[hold](true));
        }
        team.applied(ANN, deletion(GENERAL, seq));
        for (hold, versions) in [(lifted, 2), (staying, 0)] {
            team.applied(OWNER, holds[hold](false));
            team.run_retention();
            assert_eq!(team.kept(GENERAL).len(), versions, "{lifted}, {staying}");
        }
    }
}

#[test]
fn keeps_every_update_of_a_bot_while_they_are_erased_in_steps() {
    let mut team = Team::new();
    let bot = team.new_bot("Status", &[GENERAL]);
    team.applied(OWNER, hold_room(GENERAL, true));
    let seq = team.posted(bot, post_with(GENERAL, "0", "[0]"));
    let count = 2 * limits::ERASED_EDITS_PER_ENTRY.max(limits::EXPORTED_MESSAGES_MAX);
    for numbers in Vec::from_iter(1..=count).chunks(200) {
        let update = |number: &usize| {
            let body = edit_with(GENERAL, seq, &number.to_string(), "[1]");
            crate::support::command(team.fixture.fresh_cid(), bot, body)
        };
        let updates = numbers.iter().map(update).collect();
        team.fixture.apply(updates);
    }
    team.applied(bot, deletion(GENERAL, seq));
    let expected = (0..=count).map(|number| format!("{number} (hidden)"));
    let expected = Vec::from_iter(expected.chain([format!("deleted by {bot}")]));
    assert!(team.rows_in("texts_to_forget") > 0);
    assert_eq!(team.kept(GENERAL), expected);
    team.run_retention();
    assert_eq!(team.kept(GENERAL), expected);
    team.applied(OWNER, hold_room(GENERAL, false));
    assert!(team.run_retention() > 2);
    assert_eq!(team.rows_in("hidden_versions"), 0);
}

#[test]
fn keeps_the_result_of_a_deleted_poll() {
    let mut team = Team::new();
    team.applied(OWNER, hold_room(GENERAL, true));
    let seq = team.posted(ANN, poll_message(GENERAL, lunch_poll()));
    let (room, choices) = (GENERAL, vec![0]);
    team.applied(BEN, Body::VoteInPoll(VoteInPoll { room, seq, choices }));
    team.applied(ANN, deletion(GENERAL, seq));
    assert!(team.kept(GENERAL)[0].contains("**1** · Ben"));
}

#[test]
fn keeps_an_erased_name_and_topic_only_for_held_rooms() {
    let mut team = Team::new();
    for _ in 0..=machine::limits::HELD_NAMES_MAX {
        let change = ChangeProfile {
            name: "Zebulon".to_owned(),
            ..ChangeProfile::default()
        };
        team.applied(ANN, Body::ChangeProfile(change));
    }
    let (held, free) = (team.direct_room(ANN, BEN), team.new_room(ANN, "free", true));
    let topics = team.new_room(ANN, "topics", true);
    team.applied(
        ANN,
        Body::SetTopic(SetTopic {
            room: topics,
            topic: "quokka".to_owned(),
        }),
    );
    for room in [held, free] {
        team.say(ANN, room, "text", 0);
    }
    for room in [held, topics] {
        team.applied(OWNER, hold_room(room, true));
    }
    let Body::EraseAccount(everything) = erase(ANN, false) else {
        unreachable!()
    };
    team.applied(
        ADMIN,
        Body::EraseAccount(EraseAccount {
            messages: false,
            ..everything.clone()
        }),
    );
    team.run_retention();
    let pages = team.versions(all_time());
    let names = pages[..2].iter().map(|page| {
        (
            &*page.room_name,
            &*page.versions[0].event.as_ref().unwrap().author_name,
        )
    });
    assert_eq!(
        Vec::from_iter(names),
        [
            ("Zebulon, Ben", "Zebulon (formerly Ann)"),
            ("free", "Former member 3")
        ]
    );
    team.applied(ADMIN, Body::EraseAccount(everything));
    team.run_retention();
    assert_eq!(team.kept(topics), ["quokka (hidden)", ""]);

    for room in [held, topics] {
        team.applied(OWNER, hold_room(room, false));
    }
    team.run_retention();
    assert_eq!(team.stored(&["Zebulon", "quokka"]), NOTHING);
}

#[test]
fn does_not_attribute_an_erased_topic_to_its_author() {
    let cleared_by_erasure = (String::new(), 0);
    let by_ann = |topic: &str| (topic.to_owned(), ANN);
    for (is_held, written) in [
        (true, vec![by_ann("first"), by_ann(""), by_ann("last")]),
        (false, vec![]),
    ] {
        let mut team = Team::new();
        let room = team.new_room(ANN, "topics", true);
        for topic in ["first", "", "last"].map(str::to_owned) {
            team.applied(ANN, Body::SetTopic(SetTopic { room, topic }));
        }
        team.applied(OWNER, hold_room(room, is_held));
        team.applied(ADMIN, erase(ANN, false));
        team.run_retention();
        let versions = team.versions(all_time()).remove(0).versions;
        let topics = versions.into_iter().map(|version| match version.event {
            Some(RoomEvent {
                kind: Some(room_event::Kind::Topic(set)),
                author,
                ..
            }) => (set.topic, author),
            other => panic!("{other:?} is not a topic"),
        });
        assert_eq!(
            Vec::from_iter(topics),
            [written, vec![cleared_by_erasure.clone()]].concat()
        );
    }
}

#[test]
fn says_who_named_or_deleted_a_room_and_erased_an_author() {
    use export_note::Kind::{AccountErased, RoomDeleted, RoomNamed};
    for is_purged in [false, true] {
        let mut team = Team::new();
        let (room, ..) = write_evidence(&mut team);
        team.applied(OWNER, hold_room(room, true));
        for (author, name) in [(ANN, "schemes"), (OWNER, "ideas")] {
            let name = name.to_owned();
            team.applied(author, Body::RenameRoom(RenameRoom { room, name }));
        }
        team.applied(ADMIN, erase(ANN, is_purged));
        team.run_retention();
        if !is_purged {
            let name = "ideas".to_owned();
            team.applied(OWNER, Body::DeleteRoom(DeleteRoom { room, name }));
        }
        let notes = team.versions(all_time()).remove(0).notes;
        let found = notes
            .iter()
            .map(|note| (note.kind(), note.author, &*note.name));
        let expected = [
            (RoomNamed, ANN, "plans"),
            (RoomNamed, ANN, "schemes"),
            (RoomNamed, OWNER, "ideas"),
            (AccountErased, ADMIN, "Ann"),
            (RoomDeleted, if is_purged { ADMIN } else { OWNER }, ""),
        ];
        assert_eq!(Vec::from_iter(found), expected);
        assert_eq!(notes[0].author_name, "Ann");
    }
}

#[test]
fn selects_by_author_room_and_time_across_imports() {
    let mut team = Team::new();
    let direct = team.direct_room(ANN, BEN);
    let other = team.direct_room(ADMIN, BEN);
    team.import(
        GENERAL,
        [said(5, ANN, "5"), said(6, BEN, "6"), said(9, ANN, "9")],
    );
    team.say(ANN, GENERAL, "today", 0);
    team.import(GENERAL, [said(1, ANN, "1"), said(7, ANN, "7")]);
    team.import(direct, [said(6, BEN, "to Ann")]);
    team.import(other, [said(6, BEN, "to the admin")]);
    let left = team.new_room(ANN, "left", false);
    team.import(left, [said(6, BEN, "before she left")]);
    team.applied(ANN, Body::LeaveRoom(LeaveRoom { room: left }));
    let select = |people: &[u64], rooms: &[u64], conversations: bool| {
        let mut selection = MessageSelection {
            people: people.to_vec(),
            rooms: rooms.to_vec(),
            from_ms: LONG_AGO_MS + 5,
            before_ms: LONG_AGO_MS + 9,
            whole_rooms: Vec::new(),
            conversations,
        };
        let found = team.transfer(transfer_request::Kind::Selection(selection.clone()));
        if let transfer_response::Kind::Outline(outline) = found {
            selection.whole_rooms = outline.joined_rooms;
        }
        team.exported(selection)
    };
    assert_eq!(select(&[ANN], &[], false), ["5", "7"]);
    assert_eq!(
        select(&[ANN], &[], true),
        ["5", "6", "7", "to Ann", "before she left"]
    );
    assert_eq!(
        select(&[BEN], &[other, direct], false),
        ["to Ann", "to the admin"]
    );
    assert_eq!(select(&[], &[u64::MAX], false), NOTHING);
    assert_eq!(team.exported(all_time()).len(), 9);
}

#[test]
fn an_export_ends_at_its_slot_and_reads_only_its_period() {
    let mut team = Team::new();
    let count = 3 * limits::EXPORTED_MESSAGES_MAX as u64;
    team.import(GENERAL, (1..=count).map(|key| said(key, ANN, "old")));
    let seq = team.say(ANN, GENERAL, "new", 0);
    let slot = team.outline("").slot;
    team.fixture
        .fresh(|cid| edit(cid, ANN, GENERAL, seq, "later"));
    team.say(ANN, GENERAL, "later", 0);
    assert_eq!(team.kept(GENERAL).len() as u64, count + 3);
    let selection = Some(MessageSelection {
        from_ms: LONG_AGO_MS + count,
        ..all_time()
    });
    let request = VersionsRequest {
        selection,
        slot,
        from: None,
    };
    let transfer_response::Kind::Versions(page) =
        team.transfer(transfer_request::Kind::Versions(request))
    else {
        panic!("the answer has another kind");
    };
    assert_eq!(page.versions.len(), 2);
}
