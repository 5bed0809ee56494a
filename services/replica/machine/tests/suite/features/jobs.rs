//! The lease for jobs, the progress and the results that its holder reports, and how gateways find
//! their work.

use machine::{Caller, Reader, Role, UserId, limits, snapshot};
use proto::v1::job_progress::Kind;
use proto::v1::{command::Body, *};

use crate::support::workspace::{message, outgoing_hook, set_role};
use crate::support::{Fixture, command, delete, mark_read};

const ANN: u64 = 1;
const BEN: u64 = 2;
const GENERAL: u64 = 1;
const LEASE_MS: u32 = 10_000;

fn team() -> Fixture {
    Fixture::with_people(&["Ann", "Ben"])
}

fn run(fixture: &mut Fixture, author: u64, body: Body) -> Result<outcome::Result, RefusalCode> {
    match fixture.fresh(|cid| command(cid, author, body)) {
        outcome::Result::Refusal(refusal) => Err(refusal.code()),
        done => Ok(done),
    }
}

fn lease(holder: u8, for_ms: u32) -> RenewLease {
    RenewLease {
        holder: vec![holder; limits::LEASE_HOLDER_BYTES],
        for_ms,
        ..RenewLease::default()
    }
}

fn renew(fixture: &mut Fixture, lease: RenewLease) -> Result<(), RefusalCode> {
    run(fixture, 0, Body::RenewLease(lease)).map(drop)
}

fn report(fixture: &mut Fixture, kind: Kind) {
    let progress = vec![JobProgress { kind: Some(kind) }];
    renew(
        fixture,
        RenewLease {
            progress,
            ..lease(1, LEASE_MS)
        },
    )
    .unwrap();
}

fn result(kind: i32, error: &str) -> JobResult {
    let error = error.to_owned();
    JobResult { kind, error }
}

fn reader(fixture: &Fixture) -> Reader {
    fixture.machine.reader().unwrap()
}

fn read(fixture: &Fixture) -> GetJobsResponse {
    reader(fixture)
        .jobs(Caller::Gateway)
        .unwrap()
        .value
        .unwrap()
}

/// The time of the last entry.
fn now_ms(fixture: &Fixture) -> u64 {
    fixture.machine.applied().timestamp.0
}

/// Posts a message, and returns its `seq` and time.
fn post(fixture: &mut Fixture, author: u64, room: u64, text: &str) -> (u64, u64) {
    match run(fixture, author, message(room, text)) {
        Ok(outcome::Result::MessagePosted(posted)) => (posted.seq, now_ms(fixture)),
        other => panic!("{other:?}"),
    }
}

fn create_webhook(fixture: &mut Fixture) -> u64 {
    match run(
        fixture,
        ANN,
        Body::CreateOutgoingHook(outgoing_hook(GENERAL, 1)),
    ) {
        Ok(outcome::Result::AccountCreated(created)) => created.user,
        other => panic!("{other:?}"),
    }
}

fn start_push(fixture: &mut Fixture) {
    let private_key = vec![1];
    run(fixture, 0, Body::StartPush(StartPush { private_key })).unwrap();
}

fn mail_address() -> Body {
    Body::SetMailAddress(SetMailAddress {
        address: "someone@example.org".to_owned(),
        ..SetMailAddress::default()
    })
}

fn addresses(fixture: &Fixture, user: u64, only_unread: bool) -> Vec<MailAddress> {
    let request = ListMailAddressesRequest {
        user,
        only_unread,
        ..ListMailAddressesRequest::default()
    };
    reader(fixture).mail_addresses(&request).unwrap().value
}

fn report_mail(fixture: &mut Fixture, through_ms: u64) {
    report(
        fixture,
        Kind::Mail(MailProgress {
            user: BEN,
            through_ms,
        }),
    );
}

fn reminder(at_ms: u64) -> Body {
    let text = "tea".to_owned();
    Body::AddReminder(AddReminder { at_ms, text })
}

#[test]
fn gives_the_lease_to_one_gateway_until_it_ends_or_is_freed() {
    let mut f = team();
    renew(&mut f, lease(1, LEASE_MS)).unwrap();
    renew(&mut f, lease(1, LEASE_MS)).unwrap();
    let held = read(&f).jobs.unwrap();
    assert_eq!(held.lease_until_ms, now_ms(&f) + u64::from(LEASE_MS));
    for for_ms in [LEASE_MS, 0] {
        let results = vec![result(1, "late")];
        let other = RenewLease {
            results,
            ..lease(2, for_ms)
        };
        assert_eq!(renew(&mut f, other), Err(RefusalCode::Forbidden));
    }
    assert_eq!(read(&f).jobs.unwrap(), held);
    f.log.later_ms += u64::from(LEASE_MS);
    renew(&mut f, lease(2, LEASE_MS)).unwrap();
    assert_eq!(
        renew(&mut f, lease(1, LEASE_MS)),
        Err(RefusalCode::Forbidden)
    );
    renew(&mut f, lease(2, 0)).unwrap();
    renew(&mut f, lease(1, LEASE_MS)).unwrap();
}

#[test]
fn refuses_a_lease_beyond_its_limits() {
    let mut f = team();
    let kinds = limits::JOB_KINDS_MAX;
    let error = "ä".repeat(limits::JOB_ERROR_CHARS_MAX);
    let largest = RenewLease {
        progress: vec![JobProgress::default(); limits::JOB_PROGRESS_MAX],
        results: vec![result(kinds as i32, &error); kinds],
        ..lease(1, limits::LEASE_MS_MAX)
    };
    let changes: [fn(&mut RenewLease); 7] = [
        |lease| lease.holder.clear(),
        |lease| lease.for_ms += 1,
        |lease| lease.progress.push(JobProgress::default()),
        |lease| lease.results.push(result(1, "")),
        |lease| lease.results[0].error.push('a'),
        |lease| lease.results[0].kind += 1,
        |lease| lease.results[0].kind = 0,
    ];
    for (number, change) in changes.into_iter().enumerate() {
        let mut invalid = largest.clone();
        change(&mut invalid);
        assert_eq!(
            renew(&mut f, invalid),
            Err(RefusalCode::BadRequest),
            "{number}"
        );
    }
    renew(&mut f, largest).unwrap();
}

/// An older replica would stop at a command that it does not know.
#[test]
fn refuses_the_claims_of_a_release_while_a_lease_runs() {
    let mut f = team();
    start_push(&mut f);
    run(&mut f, BEN, mail_address()).unwrap();
    let (sent_ms, hook) = (now_ms(&f), create_webhook(&mut f));
    let done = reader(&f).notifications(0).unwrap().value.unwrap().done;
    let claims = [
        Body::ClaimNotifications(ClaimNotifications {
            sender: vec![2; 16],
            done,
            claimed: done,
        }),
        Body::ClaimMail(ClaimMail { user: BEN, sent_ms }),
        Body::ClaimDelivery(ClaimDelivery {
            hook,
            ..ClaimDelivery::default()
        }),
    ];
    renew(&mut f, lease(1, LEASE_MS)).unwrap();
    for claim in claims.clone() {
        assert_eq!(run(&mut f, 0, claim), Err(RefusalCode::Forbidden));
    }
    f.log.later_ms += u64::from(LEASE_MS);
    for claim in claims {
        run(&mut f, 0, claim).unwrap();
    }
}

#[test]
fn keeps_a_delayed_push_until_a_report_covers_its_event() {
    let mut f = team();
    start_push(&mut f);
    let push = |event| DelayedPush {
        event,
        user: BEN,
        browser: 7,
    };
    let delayed = |f: &Fixture| reader(f).notifications(0).unwrap().value.unwrap().delayed;
    report(&mut f, Kind::DelayedPush(push(10)));
    report(&mut f, Kind::DelayedPush(push(20)));
    report(&mut f, Kind::PushedThrough(19));
    assert_eq!(delayed(&f), [push(20)]);
    report(&mut f, Kind::PushedThrough(20));
    assert_eq!(delayed(&f), []);
}

#[test]
fn moves_progress_neither_back_nor_beyond_what_exists() {
    let mut f = team();
    start_push(&mut f);
    let hook = create_webhook(&mut f);
    let (seq, _) = post(&mut f, ANN, GENERAL, "build");
    let newest = reader(&f).notifications(0).unwrap().value.unwrap().through;
    for done in [u64::MAX, 1] {
        report(&mut f, Kind::PushedThrough(done));
        report(&mut f, Kind::Webhook(WebhookProgress { hook, done }));
        let page = reader(&f).notifications(0).unwrap().value.unwrap();
        assert_eq!((page.done, page.claimed), (newest, newest));
        let hooks = reader(&f).outgoing_hooks(Caller::Gateway).unwrap().value;
        assert_eq!(hooks.unwrap()[0].done, seq);
    }
    // Progress for a webhook or an email address that does not exist must not make the lease
    // renewal fail.
    report(&mut f, Kind::Webhook(WebhookProgress { hook: 99, done: 1 }));
    report_mail(&mut f, 1);
}

#[test]
fn counts_a_mail_once_and_not_for_a_newer_address() {
    let mut f = team();
    let times = |f: &Fixture| {
        let address = addresses(f, BEN, false).remove(0);
        (address.sent_ms, address.mailed_ms)
    };
    run(&mut f, BEN, mail_address()).unwrap();
    let (_, posted_ms) = post(&mut f, ANN, GENERAL, "@Ben");
    report_mail(&mut f, posted_ms);
    let mailed = (posted_ms, now_ms(&f));
    assert_eq!(times(&f), mailed);
    report_mail(&mut f, posted_ms);
    assert_eq!(times(&f), mailed, "a repetition");

    let (_, posted_ms) = post(&mut f, ANN, GENERAL, "@Ben");
    run(&mut f, BEN, mail_address()).unwrap();
    let confirmed_ms = now_ms(&f);
    report_mail(&mut f, posted_ms);
    assert_eq!(times(&f), (confirmed_ms, 0));
    report_mail(&mut f, u64::MAX);
    assert_eq!(times(&f), (now_ms(&f), now_ms(&f)));
}

#[test]
fn finds_the_oldest_unread_message_that_no_mail_has_covered() {
    let mut f = team();
    let due = |f: &Fixture| -> Vec<(u64, u64)> {
        let all = addresses(f, 0, true).into_iter();
        all.map(|one| (one.user, one.unread_since_ms)).collect()
    };
    post(&mut f, ANN, GENERAL, "@Ben, before the address");
    for user in [ANN, BEN] {
        run(&mut f, user, mail_address()).unwrap();
    }
    assert_eq!(addresses(&f, 0, false).len(), 2);
    assert_eq!(addresses(&f, ANN, false).len(), 1);
    post(&mut f, ANN, GENERAL, "to no one");
    assert_eq!(due(&f), []);

    let (direct, people) = (2, vec![BEN]);
    run(&mut f, ANN, Body::OpenDirectRoom(OpenDirectRoom { people })).unwrap();
    let (_, first_ms) = post(&mut f, ANN, GENERAL, "@Ben");
    let (read, read_ms) = post(&mut f, ANN, GENERAL, "@room");
    let (deleted, deleted_ms) = post(&mut f, ANN, direct, "between us");
    let (_, last_ms) = post(&mut f, ANN, GENERAL, "@Ben, again");
    assert_eq!(due(&f), [(BEN, first_ms)]);
    report_mail(&mut f, first_ms);
    assert_eq!(due(&f), [(BEN, read_ms)]);
    f.fresh(|cid| mark_read(cid, BEN, GENERAL, read));
    assert_eq!(due(&f), [(BEN, deleted_ms)]);
    f.fresh(|cid| delete(cid, ANN, direct, deleted));
    assert_eq!(due(&f), [(BEN, last_ms)]);
    let nothing = SetRoomWishes {
        room: GENERAL,
        level: NotificationLevel::Nothing.into(),
        ..SetRoomWishes::default()
    };
    run(&mut f, BEN, Body::SetRoomWishes(nothing)).unwrap();
    assert_eq!(due(&f), []);
}

#[test]
fn keeps_the_last_error_of_each_kind_for_admins() {
    let mut f = team();
    let (push, mail) = (JobKind::Push.into(), JobKind::Mail.into());
    let mut record = |results| {
        renew(
            &mut f,
            RenewLease {
                results,
                ..lease(1, LEASE_MS)
            },
        )
        .unwrap();
        now_ms(&f)
    };
    let failed_ms = record(vec![result(mail, "451 try later")]);
    let succeeded_ms = record(vec![result(mail, ""), result(push, "")]);
    let error = "451 try later".to_owned();
    let expected = [
        JobStatus {
            kind: push,
            succeeded_ms,
            ..JobStatus::default()
        },
        JobStatus {
            kind: mail,
            succeeded_ms,
            failed_ms,
            error,
        },
    ];
    let shown = |user| reader(&f).jobs(Caller::User(UserId(user))).unwrap().value;
    assert_eq!(shown(ANN).unwrap().jobs.unwrap().statuses, expected);
    assert_eq!(shown(BEN), None);
}

#[test]
fn reports_when_the_next_reminder_is_due() {
    let mut f = team();
    assert_eq!(read(&f).next_reminder_ms, 0);
    let soon_ms = 1_800_000_000_000;
    for (user, at_ms) in [(ANN, soon_ms), (BEN, soon_ms + 1)] {
        run(&mut f, user, reminder(at_ms)).unwrap();
        assert_eq!(read(&f).next_reminder_ms, soon_ms);
    }
    run(&mut f, BEN, reminder(0)).unwrap();
    let now_ms = f.log.entries.last().unwrap().timestamp.0;
    assert_eq!(read(&f).next_reminder_ms, now_ms);
}

#[test]
fn announces_new_work_and_a_freed_lease_but_no_renewal() {
    let mut f = team();
    let hook = create_webhook(&mut f);
    let (room, user) = (GENERAL, hook);
    for (author, body, changed) in [
        (0, Body::RenewLease(lease(1, LEASE_MS)), false),
        (0, Body::RenewLease(lease(1, LEASE_MS)), false),
        (0, Body::RenewLease(lease(2, 0)), false),
        (0, Body::RenewLease(lease(1, 0)), true),
        (0, Body::RenewLease(lease(1, 0)), false),
        (ANN, message(GENERAL, "an effect shows it"), false),
        (BEN, reminder(1), true),
        (BEN, Body::DeleteReminder(DeleteReminder::default()), true),
        (BEN, mail_address(), true),
        (
            BEN,
            Body::ChangeNotifications(ChangeNotifications::default()),
            true,
        ),
        (BEN, set_role(ANN, Role::Guest), false),
        (ANN, set_role(BEN, Role::Admin), true),
        (ANN, Body::RemoveMember(RemoveMember { room, user }), true),
        (ANN, Body::AddMember(AddMember { room, user }), true),
        (
            ANN,
            Body::SetActive(SetActive {
                user,
                active: false,
                by_token: false,
            }),
            true,
        ),
        (ANN, Body::DeleteHook(DeleteHook { hook }), true),
        (
            ANN,
            Body::CreateOutgoingHook(outgoing_hook(GENERAL, 2)),
            true,
        ),
    ] {
        let (cid, description) = (f.fresh_cid(), format!("{body:?}"));
        let applied = f.apply(vec![command(cid, author, body)]);
        assert_eq!(applied.jobs_changed, changed, "{description}");
    }
}

#[test]
fn records_a_test_mail_in_the_audit_log() {
    let mut f = team();
    run(&mut f, ANN, Body::RecordTestMail(RecordTestMail {})).unwrap();
    let entries = reader(&f).audit(UserId(ANN), 0, 1).unwrap().value.unwrap();
    let action = entries[0].record.as_ref().unwrap().action();
    assert_eq!(
        (entries[0].author, action),
        (ANN, AuditAction::TestMailSent)
    );
}

#[test]
fn a_restored_cluster_forgets_the_lease_but_expects_an_archiver() {
    let mut f = team();
    let position = |slot, time_ms| proto::v1::ArchivePosition { slot, time_ms };
    let kind = Some(record_backup::Kind::Archived(position(3, 5)));
    f.accept(0, Body::RecordBackup(RecordBackup { kind, clock_ms: 0 }));
    let results = vec![result(1, "gone")];
    renew(
        &mut f,
        RenewLease {
            results,
            ..lease(1, LEASE_MS)
        },
    )
    .unwrap();
    let (source, target) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let made = snapshot::make(&f.path(), source.path()).unwrap();
    let copy = target.path().join("copy.db");
    std::fs::copy(made.path(), &copy).unwrap();
    snapshot::prepare_for_new_cluster(
        &copy,
        made.manifest(),
        &snapshot::Changes {
            restored_ms: Some(77),
            ..Default::default()
        },
    )
    .unwrap();
    let restored = Reader::open(&copy).unwrap().jobs(Caller::Gateway).unwrap();
    let expected = Jobs {
        lease_until_ms: 0,
        archived: Some(position(0, 77)),
        ..read(&f).jobs.unwrap()
    };
    assert_eq!(restored.value.unwrap().jobs, Some(expected));
}
