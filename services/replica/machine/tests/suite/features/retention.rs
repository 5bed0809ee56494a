//! Retention: which messages expire, the steps that delete them, and what stays true afterwards.

mod erased_accounts;
mod hidden_versions;
mod holds;
mod packing;
mod purges;

use machine::{FileChange, RoomId, Seq, UserId, limits};
use paxos::ids::Slot;
use proto::v1::command::Body;
use proto::v1::import_entry::Kind;
use proto::v1::*;

use crate::support::history::{DAY_MS, GENERAL, entries, entry, expire, retention, said, text};
use crate::support::sign_in::{ADMIN, ANN, BEN, NO_ONE, OWNER, Team};
use crate::support::{create_room, delete, edit, pin, post, react, room_effects};

const NOTHING: [&str; 0] = [];

/// Runs one retention step, and returns the `seq` of each message that it deleted.
fn step(team: &mut Team, room: u64) -> Vec<u64> {
    let applied = team.applied(NO_ONE, expire(room));
    let is_idle = matches!(applied.outcomes[0].result, Some(outcome::Result::Done(_)));
    assert_eq!(is_idle, applied.effects.is_empty());
    match &room_effects(&applied.effects)[..] {
        [] => Vec::new(),
        [
            RoomEvent {
                kind: Some(room_event::Kind::Deleted(deleted)),
                ..
            },
        ] => {
            assert_eq!(deleted.target, deleted.expired[0]);
            deleted.expired.clone()
        }
        other => panic!("{other:?}"),
    }
}

#[test]
fn deletes_by_the_clock_of_the_entry() {
    let mut team = Team::new();
    let first = team.say(ANN, GENERAL, "first", 0);
    team.say(ANN, GENERAL, "second", 0);
    assert!(team.applied(OWNER, retention(0, 1, false)).jobs_changed);
    let record = team.audit().remove(0).1;
    assert_eq!(
        (record.action(), &*record.detail),
        (AuditAction::RetentionChanged, "1")
    );
    // Each slot takes a millisecond, so the next entry is exactly a day after the first message.
    team.wait(DAY_MS - 3);
    assert_eq!(step(&mut team, GENERAL), [0; 0]);
    assert_eq!(step(&mut team, GENERAL), [first]);
    assert_eq!(team.texts(GENERAL), ["second"]);
}

#[test]
fn follows_the_rule_of_a_room_before_that_of_the_team() {
    // A hold that version 1.1 has placed goes on stopping expiry after the upgrade.
    let mut team = Team::of_version(14);
    let rooms = ["shorter", "longer", "held"].map(|name| team.new_room(OWNER, name, false));
    let [shorter, longer, held] = rooms;
    let direct = team.direct_room(ANN, BEN);
    for (author, room) in [
        (ANN, direct),
        (OWNER, shorter),
        (OWNER, longer),
        (OWNER, held),
    ] {
        team.say(author, room, "text", 0);
    }
    for (room, days, hold) in [
        (0, 10, false),
        (shorter, 1, false),
        (longer, 20, false),
        (held, 1, true),
    ] {
        team.applied(OWNER, retention(room, days, hold));
    }
    team.fixture.log.version = limits::BATCH_VERSION;
    team.applied(OWNER, retention(held, 1, true));
    team.applied(
        OWNER,
        Body::ArchiveRoom(ArchiveRoom {
            room: longer,
            archived: true,
        }),
    );
    for (days, due) in [(2, shorter), (9, direct), (10, longer)] {
        team.wait(days * DAY_MS);
        assert_eq!(step(&mut team, held), [0; 0]);
        // Packs what expired in the round before.
        team.applied(NO_ONE, expire(0));
        assert_eq!(team.due_rooms(), [due]);
        assert_eq!(step(&mut team, due).len(), 1);
    }
    team.applied(OWNER, retention(held, 0, false));
    assert_eq!(team.due_rooms(), [held]);
    team.applied(OWNER, retention(0, 0, false));
    assert_eq!(team.due_rooms(), [0; 0]);
}

#[test]
fn previews_what_a_change_would_delete_without_naming_hidden_rooms() {
    let mut team = Team::new();
    let hidden = team.new_room(ANN, "plans", true);
    team.import(hidden, [said(1, ANN, "old")]);
    team.import(GENERAL, [said(1, ANN, "old"), said(2, ANN, "old")]);
    team.say(ANN, GENERAL, "new", 0);
    let preview = |team: &Team, room, days, hold| {
        let found = team
            .retention(
                ADMIN,
                Some(SetRetention {
                    room,
                    days,
                    hold,
                    ..SetRetention::default()
                }),
            )
            .unwrap();
        let rooms: Vec<_> = found.rooms.iter().map(|one| (one.room, one.due)).collect();
        (rooms, found.due_elsewhere)
    };
    assert_eq!(preview(&team, 0, 30, false), (vec![(GENERAL, 2)], 1));
    assert_eq!(preview(&team, 0, u32::MAX, false), (vec![], 0));
    assert_eq!(preview(&team, GENERAL, 30, false), (vec![(GENERAL, 2)], 0));
    assert_eq!(preview(&team, hidden, 30, false), (vec![], 0));
    assert_eq!(
        team.retention(NO_ONE, None),
        Some(GetRetentionResponse::default())
    );
    assert_eq!(team.retention(ANN, None), None);

    team.applied(OWNER, retention(0, 30, false));
    assert_eq!(preview(&team, GENERAL, 0, true), (vec![(GENERAL, 2)], 1));
    assert!(team.retention(NO_ONE, None).unwrap().is_on);
}

#[test]
fn counts_the_rooms_that_a_preview_cannot_list() {
    let mut team = Team::new();
    let creations = (0..limits::RETENTION_LISTED_MAX + 2).map(|number| format!("room{number}"));
    let creations = creations.map(|name| create_room(team.fixture.fresh_cid(), ANN, &name));
    let creations = creations.collect();
    team.fixture.apply(creations);
    let last = GENERAL + limits::RETENTION_LISTED_MAX as u64 + 2;
    let posts = (GENERAL + 1..=last).map(|room| post(team.fixture.fresh_cid(), ANN, room, "old"));
    let posts = posts.collect();
    team.fixture.apply(posts);
    team.wait(2 * DAY_MS);
    team.applied(OWNER, retention(0, 1, false));
    team.applied(OWNER, retention(last, 1, false));

    let found = team.retention(ADMIN, None).unwrap();
    assert_eq!(found.rooms.len(), limits::RETENTION_LISTED_MAX + 1);
    assert_eq!(found.rooms.last().unwrap().room, last);
    assert_eq!(
        (
            found.unlisted_rooms,
            found.due_unlisted,
            found.due_elsewhere
        ),
        (1, 1, 1)
    );
}

#[test]
fn refuses_invalid_rules() {
    let mut team = Team::new();
    team.fixture.one(crate::support::elected(1, 1));
    let hidden = team.new_room(ANN, "plans", true);
    for (rule, code) in [
        (
            retention(0, limits::RETENTION_DAYS_MAX + 1, false),
            RefusalCode::BadRequest,
        ),
        (retention(0, 1, true), RefusalCode::BadRequest),
        (retention(hidden, 1, false), RefusalCode::NotFound),
        (retention(u64::MAX, 1, false), RefusalCode::NotFound),
        (
            retention(RoomId::CLUSTER.0, 1, false),
            RefusalCode::Forbidden,
        ),
    ] {
        assert_eq!(team.send(OWNER, rule), Err(code));
    }
    team.applied(OWNER, retention(0, 1, false));
    team.wait(2 * DAY_MS);
    for room in [0, 99, RoomId::CLUSTER.0, u64::MAX] {
        assert_eq!(step(&mut team, room), [0; 0]);
    }
}

#[test]
fn finds_old_history_behind_and_between_new_messages() {
    let mut team = Team::new();
    team.applied(OWNER, retention(0, 30, false));
    let new = |key| ImportEntry {
        at_ms: u64::MAX,
        ..said(key, ANN, "new")
    };
    assert!(
        !team
            .applied(NO_ONE, entries(GENERAL, vec![new(1)]))
            .jobs_changed
    );
    team.say(ANN, GENERAL, "new", 0);
    team.say(ANN, GENERAL, "new", 0);
    let mixed = vec![
        said(9, ANN, "old"),
        new(2),
        new(3),
        said(8, ANN, "old"),
        said(7, ANN, "old"),
        new(4),
    ];
    assert!(team.applied(NO_ONE, entries(GENERAL, mixed)).jobs_changed);
    team.say(ANN, GENERAL, "new", 0);
    team.import(GENERAL, [said(6, ANN, "old")]);

    assert_eq!(team.run_retention(), 1);
    assert_eq!(team.texts(GENERAL), ["new"; 7]);
    assert!(
        team.messages(GENERAL)
            .iter()
            .all(|one| one.expired == one.deleted && !one.none_before)
    );
    team.import(GENERAL, [said(6, ANN, "old")]);
    assert_eq!(
        team.due_rooms(),
        [0; 0],
        "a repeated import brings nothing back"
    );
}

#[test]
fn deletes_a_bounded_number_of_messages_and_files_in_a_step() {
    let mut team = Team::new();
    let most = limits::EXPIRED_MESSAGES_MAX;
    team.import(GENERAL, (1..=most as u64).map(|key| said(key, ANN, "old")));
    for key in 0..=limits::EXPIRED_FILES_MAX as u64 {
        let files = vec![team.fixture.uploaded(ANN, "plan.pdf")];
        team.import(
            GENERAL,
            [entry(
                1000 + key,
                ANN,
                0,
                Kind::Message(ImportedMessage { files, ..text("") }),
            )],
        );
    }
    team.applied(OWNER, retention(0, 30, false));
    assert_eq!(
        [(); 4].map(|()| step(&mut team, GENERAL).len()),
        [most, limits::EXPIRED_FILES_MAX, 1, 0]
    );
    assert!(
        team.messages(GENERAL)
            .iter()
            .all(|one| one.expired && one.none_before)
    );
}

/// Property: after messages expire, numbering continues without gaps, a retry gets its first
/// answer, and unread counts are correct (claims C1, C2 and C5 in docs/consensus.md).
#[test]
fn keeps_numbers_answers_and_unread_counts() {
    let mut team = Team::new();
    let old = post(1, ANN, GENERAL, "old @Ben");
    let (first, _) = team.fixture.one_applied(old.clone());
    let root = team.say(BEN, GENERAL, "old question", 0);
    team.say(ANN, GENERAL, "old answer", root);
    team.wait(2 * DAY_MS);
    team.say(ANN, GENERAL, "new answer", root);
    team.say(ANN, GENERAL, "new @Ben", 0);
    let counts = |team: &Team| {
        let joined = team.joined(BEN, GENERAL);
        (joined.unread, joined.mentions, joined.threads[0].unread)
    };
    assert_eq!(counts(&team), (4, 2, 2));
    let head = team.head(GENERAL);

    team.applied(OWNER, retention(0, 1, false));
    assert_eq!(step(&mut team, GENERAL), [root - 1, root, root + 1]);
    assert_eq!(counts(&team), (2, 1, 1));
    let (again, effects) = team.fixture.one_applied(old);
    assert_eq!(
        (again, effects),
        (
            Outcome {
                duplicate: true,
                ..first
            },
            vec![]
        )
    );
    assert_eq!(team.say(ANN, GENERAL, "next", root), head + 2);
    let numbers: Vec<u64> = team
        .messages(GENERAL)
        .iter()
        .map(|one| one.msg_no)
        .collect();
    assert_eq!(numbers, [1, 2, 3, 4, 5, 6]);
}

#[test]
fn leaves_no_copy_of_a_text_in_any_file() {
    const LINK: &str = "https://a.example/quokka";
    let mut team = Team::new();
    team.applied(
        OWNER,
        Body::EnableLinkPreviews(EnableLinkPreviews { enabled: true }),
    );
    let missing_files = vec![MissingFile {
        name: "wombat.pdf".to_owned(),
        reason: 0,
    }];
    team.import(
        GENERAL,
        [entry(
            1,
            ANN,
            0,
            Kind::Message(ImportedMessage {
                missing_files,
                ..text("numbat")
            }),
        )],
    );
    let file = team.fixture.uploaded(ANN, "dugong.pdf");
    let message = PostMessage {
        room: GENERAL,
        body: "platypus".to_owned(),
        files: vec![file],
        ..PostMessage::default()
    };
    team.applied(ANN, Body::PostMessage(message));
    let (room, seq) = (GENERAL, team.head(GENERAL));
    // More edits than the retention steps' own entries would erase.
    let edits = (1..=3 * limits::ERASED_EDITS_PER_ENTRY as u64)
        .map(|cid| edit(cid, ANN, room, seq, &format!("echidna {cid} {LINK}")));
    team.fixture.apply(edits.collect());
    team.fixture.fresh(|cid| react(cid, BEN, room, seq, "👍"));
    team.fixture.fresh(|cid| pin(cid, BEN, room, seq));
    let job = team
        .reader()
        .link_preview_jobs(RoomId(0), Seq(0))
        .unwrap()
        .value
        .remove(0);
    let picture = team.fixture.uploaded(ANN, "bilby.png");
    let previews = vec![LinkPreview {
        url: LINK.to_owned(),
        title: "Kookaburra".to_owned(),
        picture,
        ..LinkPreview::default()
    }];
    let links = vec![LINK.to_owned()];
    team.applied(
        NO_ONE,
        Body::StoreLinkPreviews(StoreLinkPreviews {
            room,
            seq,
            version: job.version,
            links,
            previews,
        }),
    );
    team.applied(
        BEN,
        Body::SaveMessage(SaveMessage {
            room,
            seq,
            saved: true,
        }),
    );
    for days in [1, 9] {
        let at_ms = team.now_ms() + days * DAY_MS;
        team.applied(
            BEN,
            Body::RemindOfMessage(RemindOfMessage {
                at_ms,
                text: String::new(),
                room,
                seq,
            }),
        );
    }
    team.wait(2 * DAY_MS);
    let reminder = team.reader().reminders_of(UserId(BEN)).unwrap().value[0].reminder;
    assert_ne!(
        team.applied(NO_ONE, Body::SendReminder(SendReminder { reminder }))
            .effects,
        []
    );
    team.say(ANN, GENERAL, "wallaby", 0);
    let words = [
        "numbat",
        "wombat",
        "dugong",
        "platypus",
        "echidna",
        "quokka",
        "bilby",
        "kookaburra",
    ];
    assert_eq!(team.stored(&words), words);

    team.applied(OWNER, retention(0, 1, false));
    let applied = team.applied(NO_ONE, expire(GENERAL));
    let deleted = [file, picture].map(|file| FileChange::Deleted(machine::FileId(file)));
    assert_eq!(applied.file_changes, deleted);
    assert_eq!(team.due_rooms(), [0]);
    team.run_retention();
    assert_eq!(team.stored(&words), NOTHING);
    assert_eq!(
        ["numbat", "echidna", "wallaby"].map(|word| team.hits(word)),
        [0, 0, 1]
    );
    let state = team.messages(GENERAL).remove(1).state.unwrap();
    assert_eq!((state.pinned_seq, state.reactions), (0, vec![]));
}

#[test]
fn asks_for_entries_while_edits_of_a_deleted_message_remain_also_without_a_rule() {
    let mut team = Team::new();
    let seq = team.say(ANN, GENERAL, "status", 0);
    let edits = (1..=3 * limits::ERASED_EDITS_PER_ENTRY as u64)
        .map(|cid| edit(cid, ANN, GENERAL, seq, &format!("echidna {cid}")));
    team.fixture.apply(edits.collect());
    assert!(
        team.fixture
            .apply(vec![delete(5000, ANN, GENERAL, seq)])
            .jobs_changed
    );
    assert_eq!(team.due_rooms(), [0]);
    team.run_retention();
    assert_eq!(team.stored(&["echidna"]), NOTHING);
}

/// Property: each deletion is reported once, by the time of its entry and not the earlier time of
/// the imported messages. The replica uses this to wipe deleted texts from its log.
#[test]
fn reports_each_deletion_once_when_it_is_old_enough() {
    let mut team = Team::new();
    team.applied(OWNER, retention(0, 1, false));
    let steps = [1, 2].map(|key| {
        team.import(GENERAL, [said(key, ANN, "old")]);
        team.applied(NO_ONE, expire(GENERAL))
    });
    team.import(GENERAL, [said(3, ANN, "old")]);
    let mut after = Slot::GENESIS;
    for applied in steps {
        for (until_ms, last) in [
            (applied.time.now_ms - 1, None),
            (applied.time.now_ms, Some(applied.slot)),
        ] {
            let found = team.reader().deletions(after, until_ms).unwrap();
            assert_eq!(found.last, last);
            after = found.searched_to;
        }
    }
    assert_eq!(after, team.fixture.machine.applied().slot);
}

#[test]
fn pages_back_to_the_expired_first_message_of_a_live_thread() {
    let mut team = Team::new();
    team.say(ANN, GENERAL, "earlier", 0);
    let root = team.say(ANN, GENERAL, "root", 0);
    team.say(ANN, GENERAL, "later", 0);
    team.wait(2 * DAY_MS);
    let reply = team.say(BEN, GENERAL, "reply", root);
    team.applied(OWNER, retention(0, 1, false));
    team.run_retention();
    let flags =
        |team: &Team| Vec::from_iter(team.messages(GENERAL).iter().map(|one| one.none_before));
    assert_eq!(flags(&team), [true, true, false, false]);
    team.fixture.fresh(|cid| delete(cid, BEN, GENERAL, reply));
    assert_eq!(flags(&team), [true, true, true, false]);
}

#[test]
fn blanks_the_reactions_of_expired_and_deleted_messages() {
    let mut team = Team::new();
    let emoji = ["🦀", "🐙", "🦊"];
    let [_, deleted, _] = emoji.map(|emoji| {
        team.wait(DAY_MS);
        let seq = team.say(ANN, GENERAL, "text", 0);
        team.fixture
            .fresh(|cid| react(cid, BEN, GENERAL, seq, emoji));
        team.fixture
            .fresh(|cid| crate::support::unreact(cid, BEN, GENERAL, seq, emoji));
        seq
    });
    team.fixture.fresh(|cid| delete(cid, ANN, GENERAL, deleted));
    team.applied(OWNER, retention(0, 2, false));
    team.run_retention();
    let history = format!("{:?}", team.events(GENERAL));
    assert_eq!(emoji.map(|one| history.contains(one)), [false, false, true]);
    assert_eq!(team.stored(&emoji), ["🦊"]);
}

#[test]
fn wipes_the_log_after_a_reminder_or_a_scheduled_text_is_discarded() {
    let mut team = Team::new();
    let (at_ms, text) = (team.now_ms() + DAY_MS, "draft".to_owned());
    let new = ScheduleMessage {
        room: GENERAL,
        body: text.clone(),
        at_ms,
        ..Default::default()
    };
    let id = team.applied(ANN, Body::ScheduleMessage(new)).outcomes[0]
        .cid
        .clone();
    let added = team.applied(ANN, Body::AddReminder(AddReminder { at_ms, text }));
    let last = |team: &Team| team.reader().deletions(Slot::GENESIS, at_ms).unwrap().last;
    assert_eq!(last(&team), None);
    for body in [
        Body::DeleteReminder(DeleteReminder {
            reminder: added.slot.0 << 16,
        }),
        Body::ChangeScheduled(ChangeScheduled {
            id: id.clone(),
            body: Some("final".to_owned()),
            ..Default::default()
        }),
        Body::DeleteScheduled(DeleteScheduled { id }),
    ] {
        let slot = team.applied(ANN, body).slot;
        assert_eq!(last(&team), Some(slot));
    }
}
