//! Polls: exact counts, their end, anonymity and deletion.

use machine::{QueryError, limits};
use proto::v1::{command::Body, *};

use crate::support::history::{DAY_MS, GENERAL, retention};
use crate::support::sign_in::{ADMIN, ANN, BEN, NO_ONE, OWNER, Team, sign_up};
use crate::support::workspace::{lunch_poll, poll_message};
use crate::support::{command, delete, edit, room_effects};

/// Ann posts the poll in `room`.
fn post_in(team: &mut Team, room: u64, poll: Poll) -> u64 {
    match team.answer(ANN, poll_message(room, poll)) {
        Ok(outcome::Result::MessagePosted(posted)) => posted.seq,
        other => panic!("{other:?}"),
    }
}

fn with_poll(change: impl FnOnce(&mut Poll)) -> (Team, u64) {
    let (mut team, mut poll) = (Team::new(), lunch_poll());
    change(&mut poll);
    let seq = post_in(&mut team, GENERAL, poll);
    (team, seq)
}

fn vote(seq: u64, choices: &[u32]) -> Body {
    let (room, choices) = (GENERAL, choices.to_vec());
    Body::VoteInPoll(VoteInPoll { room, seq, choices })
}

fn close(room: u64, seq: u64) -> Body {
    Body::ClosePoll(ClosePoll { room, seq })
}

fn read(team: &Team, user: u64, seq: u64, after: u64) -> Result<GetPollResponse, QueryError> {
    let (room, limit) = (GENERAL, 2);
    team.reader().poll(&GetPollRequest {
        user,
        room,
        seq,
        after,
        limit,
    })
}

/// The count of each option, and the number of voters.
fn counts(team: &Team, seq: u64) -> (Vec<u32>, u32) {
    let tally = read(team, OWNER, seq, 0).unwrap().tally.unwrap();
    (tally.counts, tally.voters)
}

fn exported(team: &Team) -> String {
    let request = ExportMessagesRequest {
        room: GENERAL,
        head: team.head(GENERAL),
        ..ExportMessagesRequest::default()
    };
    match team.transfer(transfer_request::Kind::Messages(request)) {
        transfer_response::Kind::Messages(mut page) => page.messages.remove(0).body,
        other => panic!("{other:?}"),
    }
}

fn add_members(team: &mut Team, count: u64) -> Vec<u64> {
    let add = |number| match team.answer(NO_ONE, sign_up(&format!("{number:𐐷>30}"), 1000 + number))
    {
        Ok(outcome::Result::AccountCreated(account)) => account.user,
        other => panic!("{other:?}"),
    };
    (0..count).map(add).collect()
}

#[test]
fn counts_each_voter_once_through_changes_and_late_retries() {
    let (mut team, seq) = with_poll(|poll| poll.multiple = true);
    let first = command(team.fixture.fresh_cid(), BEN, vote(seq, &[0, 1, 1]));
    team.fixture.one(first.clone());
    team.applied(ANN, vote(seq, &[1]));
    assert_eq!(counts(&team, seq), (vec![1, 2, 0], 2));

    team.applied(BEN, vote(seq, &[2]));
    assert_eq!(team.fixture.one_applied(first).1, []);
    assert_eq!(team.applied(BEN, vote(seq, &[2])).effects, []);
    assert_eq!(counts(&team, seq), (vec![0, 1, 1], 2));
    assert_eq!(read(&team, BEN, seq, 0).unwrap().choices, [2]);

    team.applied(ANN, vote(seq, &[]));
    let state = team.messages(GENERAL).remove(0).state.unwrap();
    assert_eq!(
        (state.rev, state.poll.unwrap().counts),
        (team.head(GENERAL), vec![0, 0, 1])
    );
    assert_eq!(
        team.joined(OWNER, GENERAL).unread,
        1,
        "votes are never unread"
    );
}

#[test]
fn rejects_invalid_polls_votes_and_edits() {
    let (mut team, seq) = with_poll(|_| ());
    let changes: [fn(&mut Poll, u64); 9] = [
        |poll, _| poll.question = " ".to_owned(),
        |poll, _| poll.question = "Two\nlines".to_owned(),
        |poll, _| poll.question = "x".repeat(limits::POLL_QUESTION_CHARS_MAX + 1),
        |poll, _| poll.options.truncate(1),
        |poll, _| poll.options.push("Pizza".to_owned()),
        |poll, _| {
            poll.options
                .push("x".repeat(limits::POLL_OPTION_CHARS_MAX + 1))
        },
        |poll, _| {
            poll.options = (0..=limits::POLL_OPTIONS_MAX)
                .map(|n| n.to_string())
                .collect()
        },
        |poll, now_ms| poll.ends_ms = now_ms,
        |poll, now_ms| poll.ends_ms = now_ms + (limits::POLL_DAYS_MAX + 1) * DAY_MS,
    ];
    for change in changes {
        let mut poll = lunch_poll();
        change(&mut poll, team.now_ms());
        let answer = team.send(ANN, poll_message(GENERAL, poll.clone()));
        assert_eq!(answer, Err(RefusalCode::BadRequest), "{poll:?}");
    }
    for body in [
        vote(seq, &[3]),
        vote(seq, &[0, 1]),
        edit(0, ANN, GENERAL, seq, "Dinner?").body.unwrap(),
    ] {
        assert_eq!(team.send(ANN, body), Err(RefusalCode::BadRequest));
    }
    for no_poll in [team.say(ANN, GENERAL, "Hello", 0), 0, u64::MAX] {
        assert_eq!(
            team.send(BEN, vote(no_poll, &[0])),
            Err(RefusalCode::NotFound)
        );
        assert!(matches!(
            read(&team, BEN, no_poll, 0),
            Err(QueryError::NotFound("poll"))
        ));
    }
    assert_eq!(counts(&team, seq), (vec![0, 0, 0], 0));
}

#[test]
fn ends_by_the_leaders_clock() {
    let mut team = Team::new();
    let ends_ms = team.now_ms() + DAY_MS;
    let seq = post_in(
        &mut team,
        GENERAL,
        Poll {
            ends_ms,
            ..lunch_poll()
        },
    );
    team.applied(BEN, vote(seq, &[0]));
    team.wait(DAY_MS);
    for choices in [&[1][..], &[]] {
        assert_eq!(
            team.send(BEN, vote(seq, choices)),
            Err(RefusalCode::Forbidden)
        );
    }
    assert_eq!(counts(&team, seq), (vec![1, 0, 0], 1));
}

#[test]
fn lets_the_author_or_a_moderator_close_a_poll() {
    let (mut team, seq) = with_poll(|_| ());
    let is_audited = |team: &Team| {
        let mut records = team.audit().into_iter();
        records.any(|(by, record)| {
            (by, record.action(), record.user) == (ADMIN, AuditAction::PollClosed, ANN)
        })
    };
    assert_eq!(
        team.send(BEN, close(GENERAL, seq)),
        Err(RefusalCode::Forbidden)
    );
    assert_eq!(team.applied(ANN, close(GENERAL, seq)).effects.len(), 1);
    assert_eq!(team.applied(ADMIN, close(GENERAL, seq)).effects, []);
    assert_eq!(team.send(BEN, vote(seq, &[0])), Err(RefusalCode::Forbidden));
    assert!(!is_audited(&team));

    let second = post_in(&mut team, GENERAL, lunch_poll());
    team.applied(ADMIN, close(GENERAL, second));
    assert!(is_audited(&team));
    let direct = team.direct_room(ANN, OWNER);
    let third = post_in(&mut team, direct, lunch_poll());
    assert_eq!(
        team.send(OWNER, close(direct, third)),
        Err(RefusalCode::Forbidden)
    );
    team.applied(ANN, close(direct, third));
}

/// Property: other users read exactly the same, whichever of two members has cast an anonymous vote.
#[test]
fn reveals_nothing_about_an_anonymous_voter() {
    let seen = |voter, anonymous| {
        let (mut team, seq) = with_poll(|poll| poll.anonymous = anonymous);
        let effects = team.applied(voter, vote(seq, &[1])).effects;
        let result = read(&team, OWNER, seq, 0).unwrap();
        (
            effects,
            team.events(GENERAL),
            result,
            exported(&team),
            team.audit(),
        )
    };
    assert_eq!(seen(BEN, true), seen(ADMIN, true));
    assert_ne!(seen(BEN, false), seen(ADMIN, false));
    let options = "📊 Lunch?\n\n1. Pizza: **0**\n2. Ramen: **1**";
    assert_eq!(seen(BEN, true).3, format!("{options}\n3. Salad: **0**"));
    assert_eq!(
        seen(BEN, false).3,
        format!("{options} · Ben\n3. Salad: **0**")
    );
}

#[test]
fn pages_the_voters_of_a_named_poll() {
    let (mut team, seq) = with_poll(|_| ());
    for voter in [BEN, OWNER, ANN] {
        team.applied(voter, vote(seq, &[1]));
    }
    let page = |after| -> Vec<u64> {
        let voters = read(&team, ADMIN, seq, after).unwrap().voters;
        voters[1].people.iter().map(|voter| voter.user).collect()
    };
    assert_eq!(
        [0, ANN, u64::MAX].map(page),
        [vec![OWNER, ANN], vec![BEN], vec![]]
    );
}

#[test]
fn emits_few_events_for_a_large_poll_and_keeps_its_export_within_a_message() {
    let (mut team, seq) = with_poll(|_| ());
    let voters = add_members(&mut team, 250);
    let mut events = 0;
    for voter in &voters {
        events += room_effects(&team.applied(*voter, vote(seq, &[0])).effects).len();
    }
    assert_eq!(events, limits::POLL_LIVE_VOTERS_MAX as usize + 1);
    assert_eq!(counts(&team, seq), (vec![250, 0, 0], 250));

    team.wait(
        read(&team, ANN, seq, 0)
            .unwrap()
            .tally
            .unwrap()
            .quiet_ms
            .into(),
    );
    assert_eq!(team.applied(ANN, vote(seq, &[0])).effects.len(), 1);
    assert_eq!(team.applied(ANN, close(GENERAL, seq)).effects.len(), 1);

    let text = exported(&team);
    let (listed, rest) = text.split_once(" · +").unwrap();
    let unlisted: usize = rest.lines().next().unwrap().parse().unwrap();
    assert_eq!(listed.matches(" · ").count() + unlisted, 251);
    assert!(text.len() <= limits::MESSAGE_BYTES_MAX);
}

#[test]
fn erases_the_poll_and_its_votes_with_the_message() {
    for expires in [false, true] {
        let (mut team, seq) = with_poll(|_| ());
        team.applied(BEN, vote(seq, &[1]));
        assert_eq!(team.stored(&["Ramen"]), ["Ramen"]);
        if expires {
            team.applied(OWNER, retention(GENERAL, 1, false));
            team.wait(2 * DAY_MS);
            team.say(ANN, GENERAL, "Later", 0);
            team.run_retention();
        } else {
            team.fixture.fresh(|cid| delete(cid, ANN, GENERAL, seq));
        }
        assert_eq!(team.send(BEN, vote(seq, &[0])), Err(RefusalCode::NotFound));
        assert_eq!(team.stored(&["Lunch", "Ramen"]), [""; 0]);
        let file = rusqlite::Connection::open(team.fixture.path()).unwrap();
        let query = "SELECT (SELECT count(*) FROM polls) + (SELECT count(*) FROM poll_votes)";
        assert_eq!(file.query_row(query, [], |row| row.get(0)), Ok(0));
    }
}
