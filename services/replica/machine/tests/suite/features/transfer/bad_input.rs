//! A malformed import step is rejected as a whole, and a malformed query gets an error or an empty
//! answer.

use machine::{QueryError, Role, RoomId, limits};
use proto::v1::command::Body;
use proto::v1::import::Step;
use proto::v1::import_entry::Kind;
use proto::v1::*;

use crate::support::history::{GENERAL, entries, entry, import, person, room, said, text};
use crate::support::sign_in::{ANN, BEN, NO_ONE, Team};
use crate::support::{command, elected};

/// Checks that each step is rejected, and that the team is as before.
fn refuses(team: &mut Team, steps: Vec<Body>) {
    let outline = |team: &Team| Outline {
        slot: 0,
        at_ms: 0,
        ..team.outline("s")
    };
    let before = outline(team);
    for step in steps {
        let cid = team.fixture.fresh_cid();
        team.fixture.refused(command(cid, NO_ONE, step));
    }
    assert_eq!(outline(team), before);
}

#[test]
fn refuses_malformed_people_rooms_and_pictures() {
    let mut team = Team::new();
    let private = team.new_room(ANN, "plans", true);
    team.import_room(room("s/C1", "lab")).unwrap();
    let file = team.fixture.uploaded(ANN, "picture.png");
    let (cleo, lab) = (|| person("s/U1", "Cleo"), || room("s/C2", "lab"));
    let people = [
        person("", "Cleo"),
        person(&"s".repeat(limits::IMPORT_KEY_BYTES_MAX + 1), "Cleo"),
        person("s/C1", "Cleo"),
        ImportPerson {
            role: Role::Owner.to_wire().into(),
            ..cleo()
        },
        ImportPerson { role: -1, ..cleo() },
        ImportPerson {
            account: u64::MAX,
            ..cleo()
        },
        ImportPerson {
            address: "a\n@b".to_owned(),
            ..cleo()
        },
        ImportPerson {
            title: "t".repeat(limits::TITLE_CHARS_MAX + 1),
            ..cleo()
        },
    ];
    let rooms = [
        ImportRoom {
            creator: 0,
            ..lab()
        },
        ImportRoom {
            room: private,
            ..lab()
        },
        ImportRoom {
            room: u64::MAX,
            ..lab()
        },
        ImportRoom {
            people: vec![ANN],
            ..lab()
        },
        ImportRoom {
            people: vec![BEN, ANN],
            ..lab()
        },
        ImportRoom {
            people: vec![ANN, ANN],
            ..lab()
        },
        ImportRoom {
            people: vec![ANN, 99],
            ..lab()
        },
    ];
    let picture = |owner, emoji: &str| {
        import(
            owner,
            Step::Picture(ImportPicture {
                key: "s/P1".to_owned(),
                file,
                emoji: emoji.to_owned(),
            }),
        )
    };
    let mut steps = vec![
        Body::Import(Import::default()),
        picture(0, ""),
        picture(BEN, ""),
        picture(ANN, "No name"),
    ];
    steps.extend(people.map(|one| import(0, Step::Person(one))));
    steps.extend(rooms.map(|one| import(0, Step::Room(one))));
    for (kind, detail) in [(99, "slack"), (0, "a\nb"), (0, &"a".repeat(65))] {
        steps.push(Body::RecordTransfer(RecordTransfer {
            kind,
            detail: detail.to_owned(),
            ..Default::default()
        }));
    }
    refuses(&mut team, steps);
}

#[test]
fn writes_no_entry_of_a_step_with_a_malformed_one() {
    let mut team = Team::new();
    team.fixture.one(elected(1, 1));
    let file = team.fixture.uploaded(ANN, "plan.pdf");
    let good = || {
        entry(
            1,
            ANN,
            0,
            Kind::Message(ImportedMessage {
                files: vec![file],
                ..text("good")
            }),
        )
    };
    let missing = |name: &str, count| {
        let missing_files = vec![
            MissingFile {
                name: name.to_owned(),
                reason: 0
            };
            count
        ];
        Kind::Message(ImportedMessage {
            missing_files,
            ..text("")
        })
    };
    let large = "x".repeat(limits::MESSAGE_BYTES_MAX + 1);
    let kinds = [
        Kind::Message(text(&large)),
        Kind::Edit(large),
        Kind::Reaction("word".to_owned()),
        Kind::Topic("two\nlines".to_owned()),
        Kind::File(file),
        Kind::File(u64::MAX),
        missing("../plan.pdf", 1),
        missing("plan.pdf", limits::FILES_PER_MESSAGE_MAX + 1),
    ];
    let mut bad = vec![
        said(2, 0, "no author"),
        said(2, u64::MAX, "no author"),
        ImportEntry {
            key: vec![2; 15],
            ..said(2, ANN, "short key")
        },
        ImportEntry {
            kind: None,
            ..said(2, ANN, "")
        },
    ];
    bad.extend(kinds.map(|kind| entry(2, ANN, 1, kind)));
    let mut steps: Vec<Body> = bad
        .into_iter()
        .map(|bad| entries(GENERAL, vec![good(), bad]))
        .collect();
    steps.extend([0, 99, RoomId::CLUSTER.0, u64::MAX].map(|room| entries(room, vec![good()])));
    steps.push(entries(
        GENERAL,
        (1..=51).map(|key| said(key, ANN, "many")).collect(),
    ));
    steps.push(entries(
        GENERAL,
        (1..=26)
            .map(|key| entry(key, ANN, 0, Kind::Member(true)))
            .collect(),
    ));
    refuses(&mut team, steps);

    team.import(GENERAL, [good()]);
    assert_eq!(team.texts(GENERAL), ["good"]);
}

/// Property: there are enough event ids in one slot for the largest batch of the largest steps.
#[test]
fn applies_a_full_batch_of_full_steps() {
    let mut team = Team::new();
    let (steps, size) = (
        paxos::limits::BATCH_COMMANDS_MAX as u64,
        limits::IMPORT_EVENTS_MAX as u64,
    );
    let step = |number: u64| {
        let keys = number * size..(number + 1) * size;
        command(
            number,
            NO_ONE,
            entries(GENERAL, keys.map(|key| said(key, ANN, "")).collect()),
        )
    };
    let applied = team.fixture.apply((1..=steps).map(step).collect());
    assert_eq!(applied.effects.len() as u64, steps * size);
    assert_eq!(team.joined(BEN, GENERAL).unread, 0);
}

#[test]
fn lets_no_bot_join_in_the_slot_of_its_creation() {
    let mut team = Team::new();
    let bot = ImportPerson {
        role: Role::Bot.to_wire().into(),
        ..person("B1", "Builds")
    };
    let joins = entries(GENERAL, vec![entry(1, 5, 0, Kind::Member(true))]);
    let applied = team.fixture.apply(vec![
        command(1, NO_ONE, import(0, Step::Person(bot))),
        command(2, NO_ONE, joins),
    ]);
    assert!(matches!(
        applied.outcomes[1].result,
        Some(outcome::Result::Refusal(_))
    ));
}

#[test]
fn answers_queries_with_edge_numbers() {
    use transfer_request::Kind as Request;
    let mut team = Team::new();
    team.import(GENERAL, [said(1, ANN, "history")]);
    let keys = vec![Vec::new(); limits::IMPORT_KEYS_REQUESTED_MAX + 1];
    for kind in [
        None,
        Some(Request::FindImported(FindImportedRequest {
            room: GENERAL,
            keys,
        })),
    ] {
        let answer = team.reader().transfer(TransferRequest { kind });
        assert!(matches!(answer, Err(QueryError::Invalid(_))), "{answer:?}");
    }
    let all = ExportMessagesRequest {
        room: GENERAL,
        head: u64::MAX,
        ..ExportMessagesRequest::default()
    };
    let nothing = transfer_response::Kind::Messages(ExportedMessages::default());
    assert_ne!(team.transfer(Request::Messages(all)), nothing);
    for edge in [1 << 32, 1 << 63, u64::MAX] {
        for request in [
            ExportMessagesRequest { room: edge, ..all },
            ExportMessagesRequest { after: edge, ..all },
            ExportMessagesRequest {
                replies_to: edge,
                ..all
            },
            ExportMessagesRequest {
                author: edge,
                ..all
            },
        ] {
            assert_eq!(team.transfer(Request::Messages(request)), nothing);
        }
        assert_eq!(
            team.transfer(Request::Content(edge)),
            transfer_response::Kind::Content(FileContent::default())
        );
    }
}
