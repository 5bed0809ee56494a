//! Random logs with few users, rooms and cids, so that commands often conflict or repeat.

use machine::RoomId;
use paxos::entry::EntryKind;
use proptest::collection::vec;
use proptest::prelude::*;
use proto::v1::{Command, command::Body};

use crate::support::{
    Log, command, create_room, delete, edit, elected, join, leave, mark_read, node_unreachable,
    pin, react, register, reply, revoke, seal, sign_up, unpin, unreact,
};

fn any_body() -> impl Strategy<Value = Body> {
    let person = prop::sample::select(vec!["Ann", "ann", "Bob", "Zoë", "ZOË", "日本", " ", "Eve"]);
    let room_name = prop::sample::select(vec![
        "lab", "LAB", "general", "küche", "a b", "x", "Cluster",
    ]);
    let text = prop::sample::select(vec![
        "hi",
        "",
        " \n",
        "ja\0nein",
        "👩‍👩‍👧",
        "@Second, hi",
        "@room",
    ]);
    let emoji = prop::sample::select(vec!["👍", "❤️", "ok"]);
    let (token, seq) = (0..6_u64, 0..12_u64);
    let room = any_room();
    prop_oneof![
        2 => (person, token.clone()).prop_map(|(name, token)| sign_up(0, name, token)),
        1 => token.prop_map(|token| revoke(0, 0, token)),
        2 => room_name.prop_map(|name| create_room(0, 0, name)),
        3 => room.clone().prop_map(|room| join(0, 0, room)),
        2 => room.clone().prop_map(|room| leave(0, 0, room)),
        8 => (room, text.clone(), seq).prop_map(|(room, text, seq)| {
            // Most messages are not replies.
            reply(0, 0, room, text, if seq < 6 { 0 } else { seq })
        }),
        1 => Just(reply(0, 0, 1, &"é".repeat(8 * 1024 + 1), 0)),
        4 => any_change(),
        2 => (any_room(), text, 0..14_u64).prop_map(|(room, text, seq)| edit(0, 0, room, seq, text)),
        2 => (any_room(), 0..14_u64, emoji, any::<bool>()).prop_map(|(room, seq, emoji, on)| {
            if on {
                react(0, 0, room, seq, emoji)
            } else {
                unreact(0, 0, room, seq, emoji)
            }
        }),
    ]
    .prop_map(|command| command.body.unwrap())
}

fn any_room() -> impl Strategy<Value = u64> + Clone {
    prop_oneof![9 => 0..5_u64, 1 => Just(RoomId::CLUSTER.0)]
}

/// Changes that name only a room and a message.
fn any_change() -> impl Strategy<Value = Command> {
    (any_room(), 0..14_u64, 0..6_u8).prop_map(|(room, seq, kind)| match kind {
        0 => delete(0, 0, room, seq),
        1 => pin(0, 0, room, seq),
        2 => unpin(0, 0, room, seq),
        _ => mark_read(0, 0, room, seq),
    })
}

fn any_command() -> impl Strategy<Value = Command> {
    (0..48_u64, 0..5_u64, any_body(), 0..20).prop_map(|(number, author, body, oddity)| {
        let is_sign_up = matches!(body, Body::CreateAccount(_));
        // Some sign-ups have an author, and some other commands have none.
        let author = if is_sign_up && oddity != 0 { 0 } else { author };
        let mut sample = command(number, author, body);
        if oddity == 1 {
            sample.cid = sample.cid.slice(..7);
        }
        sample
    })
}

/// A log of batches, mixed with no-ops, node registrations, changes of voters and cluster events.
pub(crate) fn any_log() -> impl Strategy<Value = Log> {
    vec((vec(any_command(), 0..8), 0..8), 1..24).prop_map(|batches| {
        let mut log = Log::new();
        // Most logs begin with an account, or nearly everything would be rejected.
        log.batch(vec![
            sign_up(999, "Owner", 999),
            sign_up(998, "Second", 998),
        ]);
        let mut epoch = 1;
        for (batch, oddity) in batches {
            log.batch(batch);
            match oddity {
                0 => {
                    log.push(EntryKind::Noop, bytes::Bytes::new());
                }
                // Few disk numbers are used, so some disks register twice.
                1 => {
                    let address = format!("host-{}:1", log.entries.len());
                    let number = log.entries.len() as u64 % 4;
                    log.push(EntryKind::RegisterNode, register(number, &address));
                }
                2 => {
                    epoch += 1;
                    log.push(EntryKind::Seal, seal(epoch, &[1, 2, 2 + epoch]).encode());
                    log.push(EntryKind::Ready, bytes::Bytes::new());
                }
                // Few rounds and nodes are used, so some of these reports are duplicates.
                3 => {
                    let round = log.entries.len() as u64 % 6;
                    log.batch(vec![elected(round, 1 + round % 3)]);
                }
                4 => {
                    let node = log.entries.len() as u64 % 4;
                    log.batch(vec![node_unreachable(node, 2_000)]);
                }
                _ => {}
            }
        }
        log
    })
}
