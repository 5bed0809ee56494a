//! The start and end of huddles.

use proto::v1::{command::Body, *};

use crate::support::bots::edit_with;
use crate::support::history::GENERAL;
use crate::support::sign_in::{ADMIN, ANN, Answer, BEN, NO_ONE, Team};

fn join(team: &mut Team, user: u64, room: u64) -> Answer<u64> {
    match team.answer(user, Body::JoinHuddle(JoinHuddle { room }))? {
        outcome::Result::MessagePosted(posted) => Ok(posted.seq),
        outcome::Result::RoomChanged(_) => Ok(running(team, user, room).unwrap()),
        other => panic!("{other:?}"),
    }
}

fn end(team: &mut Team, room: u64, seq: u64, empty_ms: u64) {
    team.applied(
        NO_ONE,
        Body::EndHuddle(EndHuddle {
            room,
            seq,
            empty_ms,
        }),
    );
}

fn running(team: &Team, user: u64, room: u64) -> Option<u64> {
    let found = team.reader().huddle(GetHuddleRequest { user, room });
    found.unwrap().running.map(|running| running.seq)
}

/// The duration of each ended huddle in whole seconds, and whether it was answered.
fn ended(team: &Team, room: u64) -> Vec<(u64, bool)> {
    let summary = |event: RoomEvent| match event.kind? {
        room_event::Kind::Message(message) => {
            let huddle = message.huddle.filter(|huddle| huddle.ended_ms > 0)?;
            Some((
                (huddle.ended_ms - event.timestamp_ms) / 1000,
                huddle.answered,
            ))
        }
        _ => None,
    };
    team.events(room).into_iter().filter_map(summary).collect()
}

fn set_mode(team: &mut Team, mode: i32) -> Answer {
    let change = ChangeTeam {
        huddles: Some(mode),
        ..ChangeTeam::default()
    };
    team.send(ADMIN, Body::ChangeTeam(change))
}

#[test]
fn a_room_has_one_huddle_at_a_time() {
    let mut team = Team::new();
    let seq = join(&mut team, ANN, GENERAL).unwrap();
    assert_eq!(join(&mut team, BEN, GENERAL), Ok(seq));
    assert_eq!(team.head(GENERAL), seq, "joining stores no event");
    team.wait(100_000);
    end(&mut team, GENERAL, seq, 40_000);

    let next = join(&mut team, ANN, GENERAL).unwrap();
    assert_eq!(join(&mut team, ANN, GENERAL), Ok(next));
    end(&mut team, GENERAL, seq, 0);
    assert_eq!(running(&team, BEN, GENERAL), Some(next));
    end(&mut team, GENERAL, next, u64::MAX);
    assert_eq!(ended(&team, GENERAL), [(60, true), (0, false)]);
    assert_eq!(team.reader().huddles().unwrap().running, []);
}

#[test]
fn deleting_its_message_ends_a_huddle() {
    let mut team = Team::new();
    let seq = join(&mut team, ANN, GENERAL).unwrap();
    assert_eq!(
        team.send(ANN, edit_with(GENERAL, seq, "text", "")),
        Err(RefusalCode::BadRequest)
    );
    let room = GENERAL;
    team.applied(ANN, Body::DeleteMessage(DeleteMessage { room, seq }));
    assert_eq!(running(&team, ANN, GENERAL), None);
    assert_eq!(team.messages(GENERAL).pop().unwrap().huddle, None);
}

#[test]
fn no_one_joins_while_huddles_are_off_or_across_a_block() {
    let (mut team, forbidden) = (Team::new(), Err(RefusalCode::Forbidden));
    let room = team.direct_room(ANN, BEN);
    let seq = join(&mut team, ANN, room).unwrap();
    assert_eq!(set_mode(&mut team, 3), Err(RefusalCode::BadRequest));
    set_mode(&mut team, HuddleMode::Off.into()).unwrap();
    assert_eq!(team.audit().remove(0).1.detail, "off");
    assert_eq!(
        (running(&team, BEN, room), join(&mut team, BEN, room)),
        (None, forbidden)
    );

    set_mode(&mut team, HuddleMode::On.into()).unwrap();
    let (user, blocked) = (BEN, true);
    team.applied(ANN, Body::BlockPerson(BlockPerson { user, blocked }));
    assert_eq!(join(&mut team, BEN, room), forbidden);
    assert_eq!([ANN, BEN].map(|user| running(&team, user, room)), [None; 2]);
    end(&mut team, room, seq, 0);
    assert_eq!(join(&mut team, BEN, room), forbidden);
}
