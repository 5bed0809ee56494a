//! Finding a room's first message from a given time on.

use machine::QueryError;
use proto::v1::{FindFirstMessageRequest, room_event};

use crate::support::delete;
use crate::support::history::{DAY_MS, GENERAL, said};
use crate::support::sign_in::{ANN, BEN, Team};

fn first(team: &Team, user: u64, room: u64, from_ms: u64) -> Result<u64, QueryError> {
    let request = FindFirstMessageRequest {
        user,
        room,
        from_ms,
    };
    team.reader().first_message(&request).map(|found| found.seq)
}

/// Property: for every time, the result equals a scan of the history, although two imports have added older messages
/// between newer ones.
#[test]
fn finds_the_earliest_message_that_the_room_shows() {
    let mut team = Team::new();
    for imported in [[50, 60, 70], [10, 55, 80]] {
        for day in 0..4 {
            let seq = team.say(ANN, GENERAL, "Root", 0);
            team.wait(DAY_MS);
            team.say(BEN, GENERAL, "Reply", seq);
            if day == 2 {
                team.fixture.fresh(|cid| delete(cid, ANN, GENERAL, seq));
            }
        }
        team.import(GENERAL, imported.map(|key| said(key, ANN, "Old")));
    }
    let events = team.events(GENERAL);
    let shown = events.iter().filter(|event| {
        matches!(&event.kind, Some(room_event::Kind::Message(one)) if !one.deleted && one.reply_to == 0)
    });
    let shown: Vec<(u64, u64)> = shown.map(|event| (event.timestamp_ms, event.seq)).collect();
    assert_eq!(shown.len(), 12);
    let times = events
        .iter()
        .flat_map(|event| [event.timestamp_ms, event.timestamp_ms + 1]);
    for from_ms in times.chain([0, u64::MAX]) {
        let expected = shown.iter().filter(|(at_ms, _)| *at_ms >= from_ms).min();
        let found = first(&team, BEN, GENERAL, from_ms).unwrap();
        assert_eq!(found, expected.map_or(0, |(_, seq)| *seq), "from {from_ms}");
    }
}

#[test]
fn hides_a_private_room() {
    let mut team = Team::new();
    let room = team.new_room(ANN, "secret", true);
    let seq = team.say(ANN, room, "Hello", 0);
    assert_eq!(first(&team, ANN, room, 0).unwrap(), seq);
    assert!(matches!(
        first(&team, BEN, room, 0),
        Err(QueryError::NotFound("room"))
    ));
}
