//! The steps of an import: each takes effect once, and none notifies anyone.

mod access;
mod bad_input;
mod bot_tokens;
mod corrections;
mod exports;
mod people_and_rooms;
mod quiet;

use machine::{Role, UserId};
use proto::v1::import::Step;
use proto::v1::import_entry::Kind;
use proto::v1::*;
use sha2::{Digest as _, Sha256};

use crate::support::history::{
    GENERAL, LONG_AGO_MS, entries, entry, import, person, room, said, text,
};
use crate::support::sign_in::{ANN, BEN, NO_ONE, OWNER, Team};
use crate::support::{cid, delete, edit, leave, unpin, unreact};

fn every_kind() -> Vec<ImportEntry> {
    vec![
        entry(1, ANN, 0, Kind::Member(true)),
        entry(2, BEN, 0, Kind::Member(true)),
        entry(3, ANN, 0, Kind::Topic("Plans".to_owned())),
        said(4, ANN, "first"),
        entry(5, BEN, 4, Kind::Message(text("an answer"))),
        entry(6, ANN, 4, Kind::Edit("better".to_owned())),
        entry(7, BEN, 4, Kind::Reaction(":unknown:".to_owned())),
        entry(8, BEN, 4, Kind::Pin(true)),
    ]
}

fn found(team: &Team, room: u64, keys: &[u64]) -> Vec<FoundEntry> {
    let keys = keys.iter().map(|key| cid(*key).to_vec()).collect();
    match team.transfer(transfer_request::Kind::FindImported(FindImportedRequest {
        room,
        keys,
    })) {
        transfer_response::Kind::FindImported(found) => found.entries,
        other => panic!("{other:?}"),
    }
}

#[test]
fn writes_history_with_its_authors_and_times() {
    let mut team = Team::new();
    let lab = team.import_room(room("C1", "lab")).unwrap();
    let before = team.fixture.machine.applied().slot;
    let applied = team.applied(NO_ONE, entries(lab, every_kind()));
    assert_eq!(team.fixture.replayed_after(before), applied.effects);

    let events = team.events(lab);
    let times = [0, 4, 5].map(|at| (events[at].author, events[at].timestamp_ms - LONG_AGO_MS));
    assert_eq!(times, [(OWNER, 0), (ANN, 4), (BEN, 5)]);
    let [first, answer] = <[_; 2]>::try_from(team.messages(lab)).unwrap();
    assert!(first.imported && answer.imported);
    assert_eq!(
        (&*first.body, first.msg_no, answer.msg_no, answer.reply_to),
        ("better", 1, 2, 5)
    );
    let state = first.state.unwrap();
    assert_eq!(
        (state.replies, state.edited_ms, state.pinned_seq),
        (1, LONG_AGO_MS + 6, 9)
    );
    assert_eq!(state.reactions[0].emoji, ":unknown:");
    assert_eq!(team.joined(BEN, lab).topic, "Plans");

    let [message, edited, unknown] = <[_; 3]>::try_from(found(&team, lab, &[4, 6, 99])).unwrap();
    assert_eq!(
        (message.author, message.text_sha256),
        (ANN, Sha256::digest("first").to_vec())
    );
    assert_eq!(edited.text_sha256, Sha256::digest("better").to_vec());
    assert!(message.is_known && !unknown.is_known);
}

/// Property: a repeated import adds nothing, and undoes nothing that users have done since.
#[test]
fn takes_each_key_once() {
    let mut team = Team::new();
    let lab = team.import_room(room("C1", "lab")).unwrap();
    team.import(lab, every_kind().into_iter().take(5));
    team.import(lab, [every_kind(), every_kind()].concat());
    assert_eq!(team.head(lab), 9);

    team.fixture
        .fresh(|cid| unreact(cid, BEN, lab, 5, ":unknown:"));
    team.fixture.fresh(|cid| unpin(cid, BEN, lab, 5));
    team.fixture.fresh(|cid| delete(cid, BEN, lab, 6));
    team.fixture.fresh(|cid| leave(cid, BEN, lab));
    assert_eq!(team.head(lab), 13);
    assert_eq!(team.applied(NO_ONE, entries(lab, every_kind())).effects, []);

    let deleted = found(&team, lab, &[5]).remove(0);
    assert!(deleted.is_known && !deleted.has_text);
    // Import keys are unique only per room, so this key is new in `general`.
    team.import(GENERAL, [said(4, ANN, "first")]);
    assert_eq!(team.texts(GENERAL), ["first"]);
}

#[test]
fn keeps_the_newest_text() {
    let mut team = Team::new();
    let edited = |key, author, body: &str| entry(key, author, 1, Kind::Edit(body.to_owned()));
    team.import(GENERAL, [said(1, ANN, "first")]);
    let seq = team.head(GENERAL);
    team.import(
        GENERAL,
        [
            edited(5, ANN, "June"),
            edited(3, ANN, "May"),
            edited(6, BEN, "foreign"),
        ],
    );
    assert_eq!(team.texts(GENERAL), ["June"]);
    team.fixture
        .fresh(|cid| edit(cid, ANN, GENERAL, seq, "here"));
    let future = ImportEntry {
        at_ms: u64::MAX,
        ..edited(7, ANN, "July")
    };
    team.import(GENERAL, [future]);
    assert_eq!(team.texts(GENERAL), ["here"]);
}

#[test]
fn remembers_entries_that_cannot_take_effect() {
    let mut team = Team::new();
    team.import(GENERAL, [said(1, ANN, "gone")]);
    let seq = team.head(GENERAL);
    team.fixture.fresh(|cid| delete(cid, ANN, GENERAL, seq));
    let file = team.fixture.uploaded(ANN, "late.pdf");
    let idle = vec![
        entry(2, ANN, 1, Kind::Edit("back".to_owned())),
        entry(3, BEN, 1, Kind::Reaction("👍".to_owned())),
        entry(4, BEN, 99, Kind::Pin(true)),
        entry(5, ANN, 1, Kind::File(file)),
        entry(6, ANN, 0, Kind::Member(true)),
        entry(7, ANN, 0, Kind::Archive(true)),
    ];
    assert_eq!(team.applied(NO_ONE, entries(GENERAL, idle)).effects, []);
    assert!(
        found(&team, GENERAL, &[2, 3, 4, 5, 6, 7])
            .iter()
            .all(|one| one.is_known)
    );
    assert!(
        !team.has_file(file),
        "its upload would count against the limit"
    );

    let orphans =
        [(8, 99), (9, 3)].map(|(key, root)| entry(key, BEN, root, Kind::Message(text("alone"))));
    team.import(GENERAL, orphans);
    assert!(team.messages(GENERAL).iter().all(|one| one.reply_to == 0));
}

#[test]
fn adds_files_for_a_deactivated_author_and_those_that_were_missing() {
    let mut team = Team::new();
    let former = ImportPerson {
        active: false,
        ..person("U1", "Cleo")
    };
    let (cleo, _) = team.import_person(former).unwrap();
    let upload = |team: &mut Team, name: &str| {
        let create = CreateFile {
            name: name.to_owned(),
            size: 10,
            ..CreateFile::default()
        };
        let Ok(outcome::Result::FileCreated(FileCreated { file })) =
            team.answer(NO_ONE, import(cleo, Step::CreateFile(create)))
        else {
            panic!("no file");
        };
        let chunks = vec![FileChunk {
            sha256: vec![1; 32],
            size: 10,
            holders: Vec::new(),
        }];
        team.applied(
            NO_ONE,
            import(
                cleo,
                Step::AppendFile(AppendFile {
                    file,
                    chunks,
                    ..AppendFile::default()
                }),
            ),
        );
        file
    };
    let missing = MissingFile {
        name: "budget.pdf".to_owned(),
        reason: 0,
    };
    let first = upload(&mut team, "plan.pdf");
    let message = ImportedMessage {
        files: vec![first],
        missing_files: vec![missing],
        ..text("attached")
    };
    let with_files = entry(1, cleo, 0, Kind::Message(message));
    team.import(GENERAL, [with_files.clone()]);
    team.import(GENERAL, [with_files]);
    assert_eq!(found(&team, GENERAL, &[1])[0].missing_files.len(), 1);
    assert_eq!([team.hits("plan"), team.hits("budget")], [1, 0]);

    let second = upload(&mut team, "budget.pdf");
    team.import(GENERAL, [entry(2, cleo, 1, Kind::File(second))]);
    let message = team.messages(GENERAL).remove(0);
    assert_eq!(
        message.files.iter().map(|one| one.file).collect::<Vec<_>>(),
        [first, second]
    );
    assert_eq!(message.missing_files, []);
    assert_eq!([team.hits("attached"), team.hits("budget")], [1, 1]);
    assert!(
        team.reader()
            .file(UserId(BEN), machine::FileId(second))
            .unwrap()
            .value
            .is_some()
    );
}

#[test]
fn replaces_no_picture_and_no_emoji() {
    let mut team = Team::new();
    let picture = |team: &mut Team, key: &str, emoji: &str| {
        let file = team.fixture.uploaded(ANN, "picture.png");
        let picture = ImportPicture {
            key: key.to_owned(),
            file,
            emoji: emoji.to_owned(),
        };
        team.applied(NO_ONE, import(ANN, Step::Picture(picture)));
        team.has_file(file)
    };
    let steps = [
        ("P1", ""),
        ("P2", ""),
        ("E1", "ship"),
        ("E2", "ship"),
        ("E1", "boat"),
    ];
    assert_eq!(
        steps.map(|(key, emoji)| picture(&mut team, key, emoji)),
        [true, false, true, false, false]
    );
    assert_eq!(team.outline("").emoji.len(), 1);
}

#[test]
fn shows_a_name_of_its_own_only_for_a_bot() {
    let mut team = Team::new();
    let bot = ImportPerson {
        role: Role::Bot.to_wire().into(),
        ..person("B1", "Builds")
    };
    let (bot, _) = team.import_person(bot).unwrap();
    let named = |key, author, name: &str| {
        entry(
            key,
            author,
            0,
            Kind::Message(ImportedMessage {
                shown_name: name.to_owned(),
                ..text("green")
            }),
        )
    };
    team.import(
        GENERAL,
        [
            named(1, bot, "Nightly"),
            named(2, bot, ""),
            named(3, ANN, "Owner"),
        ],
    );
    let names: Vec<String> = team
        .messages(GENERAL)
        .into_iter()
        .map(|one| one.shown_name)
        .collect();
    assert_eq!(names, ["Nightly", "Builds", ""]);
}

#[test]
fn records_imports_and_exports_in_the_audit_log() {
    use record_transfer::Kind as Transfer;
    let mut team = Team::new();
    for (author, kind, detail, action) in [
        (
            NO_ONE,
            Transfer::Import,
            "slack",
            AuditAction::ImportStarted,
        ),
        (OWNER, Transfer::ExportAll, "", AuditAction::ExportStarted),
        (OWNER, Transfer::ExportAll, "0a", AuditAction::ExportedAll),
        (
            NO_ONE,
            Transfer::ExportPublic,
            "0b",
            AuditAction::ExportedPublic,
        ),
        (ANN, Transfer::ExportOwn, "0c", AuditAction::ExportedOwn),
    ] {
        let record = RecordTransfer {
            kind: kind.into(),
            detail: detail.to_owned(),
            ..Default::default()
        };
        team.applied(author, command::Body::RecordTransfer(record));
        let (by, record) = team.audit().remove(0);
        assert_eq!(
            (by, record.action(), &*record.detail),
            (author, action, detail)
        );
        assert_eq!(record.by_operator, author == NO_ONE);
    }
}
