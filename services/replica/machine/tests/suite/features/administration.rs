//! The overview, the tables of users and rooms, last activity and the team logo.

use machine::{Caller, FileId, UserId};
use proto::v1::{command::Body, record_backup::Kind as Record, *};

use crate::support::sign_in::{ADMIN, ANN, BEN, MINUTE_MS, NO_ONE, OWNER, Team, sign_up};
use crate::support::workspace::message;

const GENERAL: u64 = 1;
const HOUR_MS: u64 = 60 * MINUTE_MS;
const DAY_MS: u64 = 24 * HOUR_MS;

fn search(text: &str) -> TablePage {
    TablePage {
        text: text.to_owned(),
        limit: 10,
        ..TablePage::default()
    }
}

fn latest_first() -> TablePage {
    TablePage {
        sort: TableSort::Activity.into(),
        descending: true,
        ..search("")
    }
}

fn people(page: TablePage) -> GetPeopleTableRequest {
    GetPeopleTableRequest {
        user: ADMIN,
        page: Some(page),
        ..Default::default()
    }
}

fn table(team: &Team, request: &GetPeopleTableRequest) -> GetPeopleTableResponse {
    team.reader().people_table(request).unwrap().unwrap()
}

fn names(team: &Team, request: &GetPeopleTableRequest) -> Vec<String> {
    let rows = table(team, request).rows.into_iter();
    rows.map(|row| row.person.unwrap().name).collect()
}

fn overview(team: &Team, user: u64) -> Option<GetOverviewResponse> {
    let now_ms = team.now_ms();
    team.reader()
        .overview(GetOverviewRequest { user, now_ms })
        .unwrap()
}

#[test]
fn records_activity_once_an_hour() {
    let mut team = Team::new();
    let active_ms = |team: &Team| table(team, &people(search("ann"))).rows[0].active_ms;
    team.wait(DAY_MS - team.now_ms() % HOUR_MS);
    team.say(ANN, GENERAL, "first", 0);
    let first = team.now_ms();
    team.wait(30 * MINUTE_MS);
    let seq = team.say(ANN, GENERAL, "second", 0);
    assert_eq!(active_ms(&team), first);

    let read = Body::MarkRead(MarkRead {
        room: GENERAL,
        seq: seq + 1,
        ..Default::default()
    });
    team.wait(HOUR_MS);
    team.say(BEN, GENERAL, "third", 0);
    team.send(ANN, read.clone()).unwrap();
    let read_ms = team.now_ms();
    // Neither a retry nor a rejected command counts.
    team.wait(HOUR_MS);
    team.send(ANN, read).unwrap();
    team.send(ANN, message(99, "nowhere")).unwrap_err();
    assert_eq!(active_ms(&team), read_ms);
}

#[test]
fn forgets_the_activity_of_an_erased_account() {
    let mut team = Team::new();
    assert_ne!(table(&team, &people(latest_first())).rows[3].active_ms, 0);
    let session = team.start_with_password(OWNER, None).unwrap();
    let erase = EraseAccount {
        user: ANN,
        session,
        ..Default::default()
    };
    team.send(OWNER, Body::EraseAccount(erase)).unwrap();
    assert_eq!(table(&team, &people(latest_first())).rows[3].active_ms, 0);
}

#[test]
fn searches_filters_sorts_and_pages_people() {
    let mut team = Team::new();
    team.set_address(BEN, "okafor@example.org");
    team.set_active(ANN, false);
    team.wait(DAY_MS);
    team.send(NO_ONE, sign_up("émile", 9)).unwrap();
    let second_page = people(TablePage {
        offset: 2,
        limit: 2,
        ..search("")
    });
    assert_eq!(names(&team, &second_page), ["Ben", "émile"]);
    assert_eq!(table(&team, &second_page).total, 5);
    assert_eq!(names(&team, &people(search(" EMI"))), ["émile"]);
    assert_eq!(names(&team, &people(search("Okafor@"))), ["Ben"]);
    let mut members = people(latest_first());
    (members.role, members.active) = (Role::Member.into(), Some(true));
    assert_eq!(names(&team, &members), ["émile", "Ben"]);
    assert_eq!(table(&team, &members).owners, 1);
    members.user = BEN;
    assert_eq!(team.reader().people_table(&members).unwrap(), None);
}

#[test]
fn lists_no_direct_room_and_no_private_room_of_others() {
    let mut team = Team::new();
    team.new_room(ANN, "secret", true);
    team.direct_room(ADMIN, ANN);
    let (own, public) = (
        team.new_room(ADMIN, "own", true),
        team.new_room(ANN, "busy", false),
    );
    team.say(ADMIN, own, "earlier", 0);
    team.say(ANN, public, "later", 0);
    let mut request = GetRoomTableRequest {
        user: ADMIN,
        page: Some(latest_first()),
        archived: None,
        ..GetRoomTableRequest::default()
    };
    let found = team.reader().room_table(&request).unwrap().unwrap();
    assert_eq!((found.total, found.rows[0].active_ms), (3, team.now_ms()));
    let rooms: Vec<u64> = found
        .rows
        .into_iter()
        .map(|row| row.room.unwrap().room)
        .collect();
    assert_eq!(rooms, [public, own, GENERAL]);
    request.user = ANN;
    assert_eq!(team.reader().room_table(&request).unwrap(), None);
}

fn record(team: &mut Team, kind: Record) {
    let body = Body::RecordBackup(RecordBackup {
        kind: Some(kind),
        clock_ms: 0,
    });
    team.send(NO_ONE, body).unwrap();
}

#[test]
fn counts_active_people_and_reports_the_last_backup() {
    let mut team = Team::new();
    team.new_bot("deploy", &[]);
    team.set_active(BEN, false);
    for (user, days) in [(ADMIN, 10), (ANN, 2)] {
        team.wait(days * DAY_MS);
        team.say(user, GENERAL, "hello", 0);
    }
    record(&mut team, Record::RestoreTested(true));
    let restore_tested_ms = team.now_ms();
    record(&mut team, Record::Bytes(7));
    let expected = GetOverviewResponse {
        people: 3,
        guests: 0,
        deactivated: 1,
        active_day: 1,
        active_week: 2,
        active_month: 3,
        backups: Some(BackupStatus {
            last_backup: Some(FinishedBackup {
                finished_ms: team.now_ms(),
                bytes: 7,
            }),
            restore_tested_ms,
            ..BackupStatus::default()
        }),
    };
    assert_eq!(overview(&team, ADMIN), Some(expected));
    assert_eq!(overview(&team, ANN), None);
}

fn newest_entry(team: &Team) -> ArchivePosition {
    ArchivePosition {
        slot: team.reader().jobs(Caller::Gateway).unwrap().applied.0,
        time_ms: team.now_ms(),
    }
}

/// The archive's lag in minutes, and whether that is too much.
fn lag(team: &mut Team) -> Option<(u64, bool)> {
    // Advances the clock with an entry that needs no archiving.
    record(team, Record::Bytes(1));
    let archive = team
        .reader()
        .backup_status(team.now_ms(), None)
        .unwrap()
        .0
        .archive?;
    Some((archive.lag_ms / MINUTE_MS, archive.behind))
}

#[test]
fn archive_lags_only_while_a_change_waits() {
    let mut team = Team::new();
    let first = newest_entry(&team);
    record(&mut team, Record::Archived(first));
    team.wait(DAY_MS);
    assert_eq!(lag(&mut team), Some((0, false)), "a quiet team");
    for expected in [(4, false), (8, true)] {
        team.say(ANN, GENERAL, "hello", 0);
        team.wait(4 * MINUTE_MS);
        record(&mut team, Record::Archiving(true));
        assert_eq!(lag(&mut team), Some(expected));
    }
    let second = newest_entry(&team);
    record(&mut team, Record::Archived(second));
    record(&mut team, Record::Archived(first));
    assert_eq!(lag(&mut team), Some((0, false)), "a late record is ignored");
    team.send(OWNER, Body::RecordTestMail(RecordTestMail {}))
        .unwrap();
    team.wait(HOUR_MS);
    assert_eq!(lag(&mut team), Some((60, true)), "an audit entry");
    record(&mut team, Record::Archiving(false));
    assert_eq!(lag(&mut team), None);
}

#[test]
fn archive_without_a_base_lags_across_restarts() {
    let mut team = Team::new();
    let empty = Record::Archived(ArchivePosition::default());
    for expected in [(4, false), (8, true)] {
        record(&mut team, Record::Archiving(true));
        record(&mut team, empty.clone());
        team.wait(4 * MINUTE_MS);
        assert_eq!(lag(&mut team), Some(expected));
    }
    let base = newest_entry(&team);
    record(&mut team, Record::Archived(base));
    record(&mut team, empty);
    team.wait(HOUR_MS);
    assert_eq!(lag(&mut team), Some((60, true)), "moved to an empty bucket");
}

#[test]
fn a_log_time_in_the_future_hides_neither_a_lag_nor_a_missing_restore_test() {
    let mut team = Team::new();
    let archived = newest_entry(&team);
    record(&mut team, Record::Archived(archived));
    let clock_ms = team.now_ms();
    team.wait(2 * DAY_MS);
    team.say(ANN, GENERAL, "hello", 0);
    record(&mut team, Record::RestoreTested(true));
    record(&mut team, Record::Bytes(1));
    let status = |team: &Team| team.reader().backup_status(clock_ms, None).unwrap().0;
    let ahead = status(&team);
    assert_eq!(ahead.log_ahead_ms / HOUR_MS, 48);
    assert!(ahead.archive.unwrap().lag_ms > 0);
    assert_eq!((ahead.restore_tested_ms, ahead.last_backup), (0, None));
    let kind = Some(Record::RestoreTested(true));
    team.send(NO_ONE, Body::RecordBackup(RecordBackup { kind, clock_ms }))
        .unwrap();
    assert_eq!(status(&team).restore_tested_ms, clock_ms);
}

#[test]
fn remembers_the_archive_settings_and_starts_over_at_a_new_location() {
    let mut team = Team::new();
    let settings = |location: &str| proto::v1::ArchiveSettings {
        location: location.to_owned(),
        recipients: "age1".to_owned(),
        window_ms: 90 * DAY_MS,
        monthly: 3,
        replaced_clusters: vec!["old".to_owned()],
    };
    let status = |team: &Team| team.reader().backup_status(0, None).unwrap().0;
    let archived = newest_entry(&team);
    record(&mut team, Record::Archived(archived));
    for (location, slot) in [("/a", archived.slot), ("/a", archived.slot), ("/b", 0)] {
        record(&mut team, Record::Settings(settings(location)));
        assert_eq!(status(&team).archive.unwrap().slot, slot, "{location}");
    }
    record(&mut team, Record::Archiving(false));
    let off = status(&team);
    assert_eq!(
        (off.archive, off.archive_settings),
        (None, Some(settings("/b")))
    );
}

#[test]
fn publishes_only_the_current_logo() {
    let mut team = Team::new();
    let set = |file| Body::SetTeamLogo(SetTeamLogo { file });
    let is_public = |team: &Team, file| {
        team.reader()
            .file(UserId(NO_ONE), FileId(file))
            .unwrap()
            .value
            .is_some()
    };
    let [first, second, foreign] =
        [OWNER, OWNER, ANN].map(|user| team.fixture.uploaded(user, "logo.png"));
    assert_eq!(team.send(OWNER, set(foreign)), Err(RefusalCode::NotFound));
    team.send(OWNER, set(first)).unwrap();
    assert!(is_public(&team, first) && !is_public(&team, second));
    team.send(OWNER, set(second)).unwrap();
    assert!(!team.has_file(first) && is_public(&team, second));
    team.send(OWNER, set(0)).unwrap();
    assert!(!team.has_file(second));
}

#[test]
fn tells_an_owner_once_about_a_problem_and_once_about_its_end() {
    let mut team = Team::new();
    team.set_address(OWNER, "olga@example.org");
    let mut is_posted = |owner: u64, has_ended: bool| {
        let report = ReportProblem {
            owner,
            id: "disk-full:chat-1".to_owned(),
            summary: "the disk of chat-1 is full".to_owned(),
            has_ended,
            text: "news".to_owned(),
        };
        let answer = team.answer(NO_ONE, Body::ReportProblem(report)).unwrap();
        let open = team.reader().owners().unwrap().value.problems.len();
        (matches!(answer, outcome::Result::MessagePosted(_)), open)
    };
    assert_eq!(is_posted(OWNER, true), (false, 0), "it has not begun");
    assert_eq!(is_posted(ADMIN, false), (false, 0), "no owner");
    assert_eq!(is_posted(OWNER, false), (true, 1));
    assert_eq!(is_posted(OWNER, false), (false, 1));
    assert_eq!(is_posted(OWNER, true), (true, 0));
    let owners = team.reader().owners().unwrap().value.owners;
    assert_eq!((owners.len(), &*owners[0].address), (1, "olga@example.org"));
}

#[test]
fn keeps_the_settings_of_the_servers_from_gateways() {
    let mut team = Team::new();
    record(&mut team, Record::ServerSettings(b"secret".to_vec()));
    assert_eq!(team.reader().server_settings().unwrap(), b"secret");
    let jobs = team.reader().jobs(Caller::Gateway).unwrap().value.unwrap();
    assert!(jobs.jobs.unwrap().server_settings.is_empty());
}
