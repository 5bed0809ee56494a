//! Saved messages, reminders of messages, and scheduled messages.

mod reminders;

use machine::limits::{
    SAVED_PER_PERSON_MAX, SCHEDULED_AHEAD_MS_MAX, SCHEDULED_PER_PERSON_MAX, UPLOAD_KEPT_MS,
};
use machine::{Role, UserId};
use paxos::entry::EntryKind;
use prost::Message as _;
use proto::v1::command::Body;
use proto::v1::{
    AddReminder, ArchiveRoom, Batch, ChangeScheduled, CreateToken, DeleteFile, DeleteReminder,
    DeleteScheduled, Effect, GetLaterResponse, LaterNote, MessageEvent, MoveReminder, RefusalCode,
    RemindOfMessage, RemoveMember, SaveMessage, ScheduleMessage, SendFailure, SendReminder,
    SendScheduled, SendScheduledNow, SetActive, TokenScope, effect, outcome, room_event,
    user_event,
};

use crate::support::workspace::set_role;
use crate::support::{
    Fixture, cid, command, create_room, delete, edit, join, leave, post, reply, revoke, sign_up,
    token,
};

const ANN: u64 = 1;
const BEN: u64 = 2;
const LAB: u64 = 2;
const HOUR_MS: u64 = 60 * 60 * 1000;

/// Ann and Ben in the room `lab`, where Ann has written one message.
struct Lab {
    fixture: Fixture,
    seq: u64,
}

impl Lab {
    fn new() -> Self {
        let mut fixture = Fixture::with_people(&["Ann", "Ben"]);
        fixture.fresh(|cid| create_room(cid, ANN, "lab"));
        fixture.fresh(|cid| join(cid, BEN, LAB));
        let posted = fixture.fresh(|cid| post(cid, ANN, LAB, "the plan"));
        let outcome::Result::MessagePosted(posted) = posted else {
            panic!("{posted:?}");
        };
        let seq = posted.seq;
        Self { fixture, seq }
    }

    fn run(&mut self, author: u64, body: Body) -> Vec<Effect> {
        let number = self.fixture.fresh_cid();
        let (outcome, effects) = self.fixture.one_applied(command(number, author, body));
        let is_refused = matches!(outcome.result, Some(outcome::Result::Refusal(_)));
        assert!(!is_refused, "{outcome:?}");
        effects
    }

    /// The error code and message of a command that must be rejected.
    fn refused(&mut self, author: u64, body: Body) -> (RefusalCode, String) {
        let number = self.fixture.fresh_cid();
        let refusal = self.fixture.refused(command(number, author, body));
        (refusal.code(), refusal.message)
    }

    fn later(&self, user: u64) -> GetLaterResponse {
        let mut reader = self.fixture.machine.reader().unwrap();
        reader.later(UserId(user), true).unwrap()
    }

    fn in_an_hour(&self) -> u64 {
        self.fixture.log.entries.last().unwrap().timestamp.0 + HOUR_MS
    }

    fn draft(&self) -> ScheduleMessage {
        ScheduleMessage {
            room: LAB,
            body: "good morning".to_owned(),
            at_ms: self.in_an_hour(),
            ..ScheduleMessage::default()
        }
    }

    /// Schedules a message of Ben, and returns its id.
    fn schedule(&mut self, message: ScheduleMessage) -> Vec<u8> {
        let number = self.fixture.fresh_cid();
        let answer = self
            .fixture
            .one(command(number, BEN, Body::ScheduleMessage(message)));
        assert!(matches!(answer, outcome::Result::Done(_)), "{answer:?}");
        cid(number).to_vec()
    }

    /// Moves the clock, and does what the job runner does. Returns the effects.
    fn wait(&mut self, ms: u64) -> Vec<Effect> {
        self.fixture.log.later_ms += ms;
        self.fixture.apply(Vec::new());
        let now_ms = self.in_an_hour() - HOUR_MS;
        let mut reader = self.fixture.machine.reader().unwrap();
        let messages = reader.due_messages(now_ms).unwrap().value.into_iter();
        let reminders = reader.due_reminders(now_ms).unwrap().value.into_iter();
        let reminders = reminders.map(|one| SendReminder {
            reminder: one.reminder,
        });
        let due = messages
            .map(Body::SendScheduled)
            .chain(reminders.map(Body::SendReminder));
        due.flat_map(|body| self.run(0, body)).collect()
    }

    fn create_token(&mut self, number: u64, until_ms: u64) -> Vec<u8> {
        let new = CreateToken {
            token_hash: token(number),
            scope: TokenScope::Write.into(),
            until_ms,
            ..CreateToken::default()
        };
        self.run(BEN, Body::CreateToken(new));
        token(number)
    }
}

/// The messages among the effects, each with its room and author.
fn messages(effects: &[Effect]) -> Vec<(u64, u64, MessageEvent)> {
    let message = |one: &Effect| match one.kind.clone()? {
        effect::Kind::Room(event) => match event.kind? {
            room_event::Kind::Message(message) => Some((event.room, event.author, message)),
            _ => None,
        },
        effect::Kind::User(_) => None,
    };
    effects.iter().filter_map(message).collect()
}

#[test]
fn sends_a_scheduled_message_before_the_backlog_of_another_user_ends() {
    let mut lab = Lab::new();
    for _ in 0..100 {
        lab.schedule(lab.draft());
    }
    lab.run(ANN, Body::ScheduleMessage(lab.draft()));
    let sent = messages(&lab.wait(2 * HOUR_MS));
    let authors = Vec::from_iter(sent.iter().map(|(_, author, _)| *author));
    assert_eq!(authors, [[BEN; 10].as_slice(), &[ANN]].concat());
}

/// The users whose devices are notified of a change.
fn notified(effects: &[Effect]) -> Vec<u64> {
    let user = |one: &Effect| match &one.kind {
        Some(effect::Kind::User(event)) => {
            matches!(event.kind, Some(user_event::Kind::LaterChanged(_))).then_some(event.user)
        }
        _ => None,
    };
    effects.iter().filter_map(user).collect()
}

fn save(seq: u64, saved: bool) -> Body {
    let room = LAB;
    Body::SaveMessage(SaveMessage { room, seq, saved })
}

fn change(id: &[u8]) -> ChangeScheduled {
    ChangeScheduled {
        id: id.to_vec(),
        ..ChangeScheduled::default()
    }
}

fn set_active(active: bool) -> Body {
    Body::SetActive(SetActive {
        user: BEN,
        active,
        by_token: false,
    })
}

#[test]
fn shows_a_saved_message_as_it_is_and_only_while_it_can_be_read() {
    let mut lab = Lab::new();
    let seq = lab.seq;
    let before = lab.fixture.machine.applied().slot;
    assert_eq!(notified(&lab.run(BEN, save(seq, true))), [BEN]);
    assert_eq!(lab.run(BEN, save(seq, true)), []);
    lab.fixture
        .fresh(|cid| edit(cid, ANN, LAB, seq, "the new plan"));
    let saved = format!("{:?}", lab.later(BEN).saved);
    assert!(saved.contains("the new plan"), "{saved}");
    assert_eq!(lab.later(ANN).saved, []);

    lab.fixture.fresh(|cid| leave(cid, BEN, LAB));
    assert_eq!(lab.later(BEN).saved, []);
    assert_eq!(notified(&lab.run(BEN, save(seq, false))), [BEN]);
    lab.fixture.fresh(|cid| join(cid, BEN, LAB));
    assert_eq!(lab.later(BEN).saved, []);

    lab.run(BEN, save(seq, true));
    lab.fixture.fresh(|cid| delete(cid, ANN, LAB, seq));
    assert_eq!(lab.later(BEN).saved, []);
    for no_message in [seq, 1, u64::MAX] {
        assert_eq!(
            lab.refused(BEN, save(no_message, true)).0,
            RefusalCode::NotFound
        );
    }
    let kept = notified(&lab.fixture.replayed_after(before));
    assert_eq!(kept, [BEN], "only the latest event is kept");
}

#[test]
fn limits_saved_messages_without_counting_deleted_ones() {
    let mut lab = Lab::new();
    let (first, count) = (lab.seq, SAVED_PER_PERSON_MAX as u64);
    let posts = (1..=count).map(|number| post(number, ANN, LAB, "more"));
    lab.fixture.apply(posts.collect());
    let saves = (first..first + count).map(|seq| command(seq, BEN, save(seq, true)));
    lab.fixture.apply(saves.collect());
    let last = first + count;
    assert!(lab.refused(BEN, save(last, true)).1.contains("limit"));
    lab.fixture.fresh(|cid| delete(cid, ANN, LAB, first));
    lab.run(BEN, save(last, true));
    let listed: Vec<u64> = lab.later(BEN).saved.iter().map(|one| one.seq).collect();
    assert_eq!(listed, (first + 1..=last).rev().collect::<Vec<_>>());
}

#[test]
fn reminds_of_a_message_at_the_changed_time_without_copying_its_text() {
    let mut lab = Lab::new();
    let (seq, at_ms) = (lab.seq, lab.in_an_hour());
    let remind = |at_ms| {
        let (text, room) = (String::new(), LAB);
        Body::RemindOfMessage(RemindOfMessage {
            at_ms,
            text,
            room,
            seq,
        })
    };
    assert!(lab.refused(BEN, remind(1)).1.contains("has passed"));
    assert_eq!(notified(&lab.run(BEN, remind(at_ms))), [BEN]);
    let waiting = lab.later(BEN).reminders.remove(0);
    assert!(waiting.about.unwrap().message.is_some());

    let reminder = waiting.reminder;
    let moved = |at_ms| Body::MoveReminder(MoveReminder { reminder, at_ms });
    assert_eq!(lab.refused(ANN, moved(at_ms)).0, RefusalCode::NotFound);
    assert!(lab.refused(BEN, moved(1)).1.contains("has passed"));
    assert_eq!(
        lab.run(ANN, Body::DeleteReminder(DeleteReminder { reminder })),
        []
    );
    assert_eq!(notified(&lab.run(BEN, moved(at_ms + HOUR_MS))), [BEN]);
    assert_eq!(lab.wait(HOUR_MS), []);

    lab.fixture.fresh(|cid| leave(cid, BEN, LAB));
    let about = lab.later(BEN).reminders.remove(0).about.unwrap();
    assert_eq!((about.gone, about.message), (true, None));
    let effects = lab.wait(HOUR_MS);
    assert_eq!(notified(&effects), [BEN]);
    let (_, _, sent) = messages(&effects).remove(0);
    assert_eq!(sent.body, "⏰");
    assert_eq!(
        sent.later,
        Some(LaterNote {
            room: LAB,
            seq,
            failure: 0
        })
    );
    assert_eq!(lab.refused(BEN, moved(u64::MAX)).0, RefusalCode::NotFound);
}

/// Older replicas emit no `LaterChanged` event, so emitting it under their rules would make the
/// states diverge.
#[test]
fn emits_no_event_for_a_reminder_under_older_rules() {
    let mut fixture = Fixture::new();
    let (at_ms, text) = (0, "tea".to_owned());
    let add = command(2, ANN, Body::AddReminder(AddReminder { at_ms, text }));
    let (version, commands) = (11, vec![sign_up(1, "Ann", 1), add]);
    let payload = Batch {
        version,
        commands,
        time: None,
    }
    .encode_to_vec();
    let entry = fixture.log.push(EntryKind::Batch, payload.into());
    let applied = fixture.machine.apply(&[entry]).unwrap().remove(0);
    assert!(matches!(
        applied.outcomes[1].result,
        Some(outcome::Result::Done(_))
    ));
    assert!(notified(&applied.effects).is_empty());
}

/// The fixture's final damage check also verifies that the posted message has a stored answer.
#[test]
fn posts_a_scheduled_message_once_as_its_author_and_not_early() {
    let mut lab = Lab::new();
    let reply_to = lab.seq;
    let schedule = command(
        1,
        BEN,
        Body::ScheduleMessage(ScheduleMessage {
            reply_to,
            ..lab.draft()
        }),
    );
    lab.fixture.one(schedule.clone());
    let (user, id) = (BEN, cid(1).to_vec());
    let send = Body::SendScheduled(SendScheduled {
        user,
        id,
        online: None,
    });
    assert_eq!(lab.run(0, send.clone()), [], "it is not due");

    lab.fixture.log.later_ms += HOUR_MS;
    let (first, effects) = lab.fixture.one_applied(command(2, 0, send.clone()));
    let [(LAB, BEN, sent)] = &messages(&effects)[..] else {
        panic!("{effects:?}")
    };
    assert_eq!((&*sent.body, sent.reply_to), ("good morning", reply_to));
    assert_eq!(sent.cid, cid(2).to_vec());
    assert_eq!(notified(&effects), [BEN]);

    // No retry posts the message again: not from the same gateway, from another gateway, or from
    // the author's client with either cid.
    assert_eq!(lab.fixture.one_applied(command(2, 0, send.clone())).1, []);
    assert_eq!(lab.run(0, send), []);
    assert_eq!(lab.fixture.one_applied(schedule).1, []);
    let (again, effects) = lab
        .fixture
        .one_applied(reply(2, BEN, LAB, &sent.body, reply_to));
    assert_eq!((again.result, effects), (first.result, Vec::new()));
    assert_eq!(lab.later(BEN).scheduled, []);
}

#[test]
fn keeps_the_text_and_notifies_the_author_when_a_right_has_ended() {
    type End = fn(&mut Lab, u64);
    let cases: [(SendFailure, End); 7] = [
        (SendFailure::NotMember, |lab, _| {
            lab.fixture.fresh(|cid| leave(cid, BEN, LAB));
        }),
        // A guest who is removed from the room can no longer see it.
        (SendFailure::NotMember, |lab, _| {
            lab.run(ANN, set_role(BEN, Role::Guest));
            lab.run(
                ANN,
                Body::RemoveMember(RemoveMember {
                    room: LAB,
                    user: BEN,
                }),
            );
        }),
        (SendFailure::RoomArchived, |lab, _| {
            lab.run(
                ANN,
                Body::ArchiveRoom(ArchiveRoom {
                    room: LAB,
                    archived: true,
                }),
            );
        }),
        (SendFailure::ThreadDeleted, |lab, _| {
            let seq = lab.seq;
            lab.fixture.fresh(|cid| delete(cid, ANN, LAB, seq));
        }),
        (SendFailure::FileMissing, |lab, file| {
            lab.run(BEN, Body::DeleteFile(DeleteFile { file }));
        }),
        (SendFailure::TokenEnded, |lab, _| {
            lab.fixture.fresh(|cid| revoke(cid, BEN, 7));
        }),
        (SendFailure::TokenEnded, |lab, _| {
            lab.fixture.log.later_ms += 2 * HOUR_MS;
        }),
    ];
    for (failure, end) in cases {
        let mut lab = Lab::new();
        let token_hash = lab.create_token(7, lab.in_an_hour() + HOUR_MS);
        let file = lab.fixture.uploaded(BEN, "plan.pdf");
        let (files, reply_to) = (vec![file], lab.seq);
        lab.schedule(ScheduleMessage {
            reply_to,
            files,
            token_hash,
            ..lab.draft()
        });
        end(&mut lab, file);
        let effects = lab.wait(HOUR_MS);
        let [(room, author, notice)] = &messages(&effects)[..] else {
            panic!("{failure:?}: {effects:?}")
        };
        assert!(*room != LAB && *author != BEN, "{failure:?}");
        assert_eq!(notice.later.unwrap().failure(), failure);
        assert_eq!(notified(&effects), [BEN]);
        let kept = lab.later(BEN).scheduled.remove(0);
        assert_eq!((&*kept.body, kept.failure()), ("good morning", failure));
        assert_eq!(lab.wait(HOUR_MS), [], "{failure:?} is reported once");
    }
}

#[test]
fn shows_a_scheduled_reply_in_the_room_only_if_its_author_chose_that() {
    for also_in_room in [false, true] {
        let mut lab = Lab::new();
        lab.schedule(ScheduleMessage {
            reply_to: lab.seq,
            also_in_room,
            ..lab.draft()
        });
        let effects = lab.wait(HOUR_MS);
        let (_, _, reply) = &messages(&effects)[0];
        assert_eq!(
            (reply.also_in_room, reply.thread_only),
            (also_in_room, !also_in_room)
        );
    }
}

#[test]
fn posts_nothing_for_an_author_who_was_deactivated_until_the_author_asks_again() {
    let mut lab = Lab::new();
    let id = lab.schedule(lab.draft());
    lab.run(ANN, set_active(false));
    assert_eq!(lab.later(BEN).scheduled, []);
    lab.run(ANN, set_active(true));
    assert_eq!(lab.wait(1000 * HOUR_MS), []);
    assert_eq!(
        lab.later(BEN).scheduled[0].failure(),
        SendFailure::Deactivated
    );

    let at_ms = lab.in_an_hour();
    lab.run(
        BEN,
        Body::ChangeScheduled(ChangeScheduled {
            at_ms,
            ..change(&id)
        }),
    );
    assert_eq!(messages(&lab.wait(HOUR_MS))[0].1, BEN);
}

#[test]
fn ends_a_message_with_the_token_that_changed_it_last() {
    let mut lab = Lab::new();
    let token_hash = lab.create_token(7, 0);
    let (changed, confirmed) = (lab.schedule(lab.draft()), lab.schedule(lab.draft()));
    for id in [&changed, &confirmed] {
        let token_hash = token_hash.clone();
        lab.run(
            BEN,
            Body::ChangeScheduled(ChangeScheduled {
                token_hash,
                ..change(id)
            }),
        );
    }
    lab.run(BEN, Body::ChangeScheduled(change(&confirmed)));
    lab.fixture.fresh(|cid| revoke(cid, BEN, 7));
    lab.wait(HOUR_MS);
    let left = lab.later(BEN).scheduled;
    assert_eq!(left.len(), 1);
    assert_eq!(
        (&left[0].id, left[0].failure()),
        (&changed, SendFailure::TokenEnded)
    );
}

#[test]
fn lets_only_the_author_change_send_or_delete_a_scheduled_message() {
    for role in [Role::Member, Role::Guest, Role::Bot] {
        let mut lab = Lab::new();
        lab.run(ANN, set_role(BEN, role));
        let (id, other) = (lab.schedule(lab.draft()), lab.schedule(lab.draft()));
        let body = Some("good evening".to_owned());
        let commands = [
            Body::ChangeScheduled(ChangeScheduled {
                body,
                ..change(&id)
            }),
            Body::SendScheduledNow(SendScheduledNow { id, online: None }),
            Body::DeleteScheduled(DeleteScheduled { id: other }),
        ];
        let mut effects = Vec::new();
        for body in commands.clone() {
            assert_eq!(lab.refused(ANN, body.clone()).0, RefusalCode::NotFound);
            effects.extend(lab.run(BEN, body));
        }
        assert_eq!(notified(&effects), [BEN; 3]);
        assert_eq!(messages(&effects)[0].2.body, "good evening");
        for body in commands {
            assert_eq!(lab.refused(BEN, body).0, RefusalCode::NotFound);
        }
        assert_eq!(lab.wait(HOUR_MS), []);
    }
}

#[test]
fn checks_the_rights_again_for_a_new_time_and_for_sending_now() {
    let mut lab = Lab::new();
    let (id, at_ms) = (lab.schedule(lab.draft()), lab.in_an_hour());
    lab.fixture.fresh(|cid| leave(cid, BEN, LAB));
    for body in [
        Body::ChangeScheduled(ChangeScheduled {
            at_ms,
            ..change(&id)
        }),
        Body::SendScheduledNow(SendScheduledNow { id, online: None }),
    ] {
        assert_eq!(lab.refused(BEN, body).0, RefusalCode::NotMember);
    }
    assert_eq!(lab.later(BEN).scheduled.len(), 1);
}

#[test]
fn keeps_the_files_of_a_scheduled_message_until_it_is_sent_or_deleted() {
    let mut lab = Lab::new();
    let [sent, deleted] = ["a.pdf", "b.pdf"].map(|name| lab.fixture.uploaded(BEN, name));
    let at_ms = lab.in_an_hour() + 3 * UPLOAD_KEPT_MS;
    let draft = ScheduleMessage {
        at_ms,
        body: String::new(),
        ..lab.draft()
    };
    let with = |file| ScheduleMessage {
        files: vec![file],
        ..draft.clone()
    };
    let kept = lab.schedule(with(sent));
    let (_, reason) = lab.refused(BEN, Body::ScheduleMessage(with(sent)));
    assert!(reason.contains("attached to another message"), "{reason}");
    let id = lab.schedule(with(deleted));
    lab.run(BEN, Body::DeleteScheduled(DeleteScheduled { id }));
    assert_eq!(
        lab.refused(BEN, Body::ScheduleMessage(with(deleted))).0,
        RefusalCode::NotFound
    );
    let emptied = ChangeScheduled {
        remove_files: true,
        ..change(&kept)
    };
    assert!(
        lab.refused(BEN, Body::ChangeScheduled(emptied))
            .1
            .contains("empty")
    );

    assert_eq!(lab.wait(2 * UPLOAD_KEPT_MS), []);
    let (_, author, message) = messages(&lab.wait(UPLOAD_KEPT_MS + HOUR_MS)).remove(0);
    assert_eq!((author, message.files[0].file), (BEN, sent));
}

#[test]
fn refuses_a_scheduled_message_beyond_each_limit() {
    let mut lab = Lab::new();
    let at = |at_ms| ScheduleMessage {
        at_ms,
        ..lab.draft()
    };
    let text = |body| ScheduleMessage {
        body,
        ..lab.draft()
    };
    let cases = [
        (at(lab.in_an_hour() - HOUR_MS), "has passed"),
        (at(lab.in_an_hour() + SCHEDULED_AHEAD_MS_MAX), "366 days"),
        (at(u64::MAX), "366 days"),
        (text(" ".to_owned()), "empty"),
        (text("x".repeat(16 * 1024 + 1)), "16384 bytes"),
    ];
    for (message, expected) in cases {
        let (_, reason) = lab.refused(BEN, Body::ScheduleMessage(message));
        assert!(reason.contains(expected), "{reason}");
    }
    for _ in 0..SCHEDULED_PER_PERSON_MAX {
        lab.schedule(lab.draft());
    }
    assert!(
        lab.refused(BEN, Body::ScheduleMessage(lab.draft()))
            .1
            .contains("limit")
    );
}

#[test]
fn posts_scheduled_blocks_only_for_a_bot_and_until_the_text_changes() {
    const BLOCKS: &str = r#"{"blocks":[{"type":"divider"}]}"#;
    for (role, body, expected) in [
        (Role::Bot, None, BLOCKS),
        (Role::Bot, Some("edited".to_owned()), ""),
        (Role::Member, None, ""),
    ] {
        let mut lab = Lab::new();
        lab.run(ANN, set_role(BEN, role));
        let id = lab.schedule(ScheduleMessage {
            blocks: BLOCKS.to_owned(),
            ..lab.draft()
        });
        lab.run(
            BEN,
            Body::ChangeScheduled(ChangeScheduled {
                body,
                ..change(&id)
            }),
        );
        assert_eq!(messages(&lab.wait(HOUR_MS))[0].2.blocks, expected);
    }
}
