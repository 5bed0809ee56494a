//! A restore gives back content, but no id and no access.

use std::collections::BTreeSet;

use bytes::Bytes;
use machine::{Machine, Role, snapshot};
use proto::v1::change_own_sign_in::Change as Own;
use proto::v1::command::Body;
use proto::v1::{
    AddMember, Command, ConvertToPrivate, CreateRoom, DeleteRoom, RefusalCode, RemoveMember,
    RevokeSession, outcome,
};

use crate::support::sign_in::{ADMIN, ANN, BEN, NO_ONE, OWNER, Team, new_app, passkey, sign_up};
use crate::support::workspace::set_role;
use crate::support::{Fixture, open_to_change, post, reply, token};

struct Backup {
    snapshot: snapshot::Snapshot,
    _directory: tempfile::TempDir,
}

fn back_up(team: &Team) -> Backup {
    let directory = tempfile::tempdir().unwrap();
    Backup {
        snapshot: snapshot::make(&team.fixture.path(), directory.path()).unwrap(),
        _directory: directory,
    }
}

fn restore(backup: &Backup, restored_ms: u64, later: Option<&Backup>) -> Team {
    let mut fixture = Fixture::new();
    let directory = tempfile::tempdir().unwrap();
    let [copy, state] = ["copy.db", "state.db"].map(|name| directory.path().join(name));
    std::fs::copy(backup.snapshot.path(), &copy).unwrap();
    let changes = snapshot::Changes {
        restored_ms: Some(restored_ms),
        later: later.map(|later| later.snapshot.path().to_owned()),
        ..Default::default()
    };
    let prepared = snapshot::prepare_for_new_cluster(&copy, backup.snapshot.manifest(), &changes);
    snapshot::install(prepared.unwrap(), &state).unwrap();
    (fixture.machine, fixture.directory) = (Machine::open(&state).unwrap(), directory);
    let applied = fixture.machine.applied();
    (fixture.log.slot, fixture.log.chain) = (applied.slot, applied.chain);
    // The backup has answers for the first generated cids.
    (0..1000).for_each(|_| _ = fixture.fresh_cid());
    Team { fixture }
}

fn numbers(team: &Team, query: &str) -> Vec<u64> {
    let state = open_to_change(&team.fixture.path());
    let mut statement = state.prepare(query).unwrap();
    let rows = statement.query_map([], |row| row.get::<_, i64>(0)).unwrap();
    rows.map(|number| number.unwrap().cast_unsigned()).collect()
}

fn room(team: &mut Team, name: &str, private: bool, members: &[u64]) -> u64 {
    let name = name.to_owned();
    team.send(OWNER, Body::CreateRoom(CreateRoom { name, private }))
        .unwrap();
    let room = numbers(team, "SELECT max(id) FROM rooms WHERE id < 4294967295")[0];
    for &user in members {
        team.send(OWNER, Body::AddMember(AddMember { room, user }))
            .unwrap();
    }
    room
}

/// Creates an account, a room and a file, and returns their ids.
fn create_things(team: &mut Team) -> [u64; 3] {
    team.send(NO_ONE, sign_up("Newcomer", 99)).unwrap();
    let user = numbers(team, "SELECT max(id) FROM accounts")[0];
    [
        user,
        room(team, "new", false, &[user]),
        team.fixture.uploaded(OWNER, "a.txt"),
    ]
}

#[test]
fn assigns_no_id_of_the_lost_cluster_or_of_another_restore() {
    let mut original = Team::new();
    let backup = back_up(&original);
    let mut teams = [1, 2].map(|restored_ms| restore(&backup, restored_ms, None));
    let ids = [&mut original]
        .into_iter()
        .chain(&mut teams)
        .map(create_things);
    let ids: Vec<[u64; 3]> = ids.collect();
    for kind in 0..3 {
        let distinct: BTreeSet<u64> = ids.iter().map(|one| one[kind]).collect();
        assert_eq!(distinct.len(), 3, "{ids:?}");
        assert!(distinct.iter().all(|id| *id < 1 << 53), "{ids:?}");
    }
    let twice = restore(&back_up(&teams[0]), 3, None);
    let rooms = twice
        .reader()
        .user_state(machine::UserId(ANN))
        .unwrap()
        .value
        .unwrap()
        .rooms;
    assert_eq!(rooms.last().unwrap().members, 5, "the cluster room");
}

#[test]
fn rejects_a_waiting_reply_to_a_message_that_is_lost() {
    let mut original = Team::new();
    original.fixture.fresh(|cid| post(cid, ANN, 1, "kept"));
    let kept = numbers(&original, "SELECT head FROM rooms WHERE id = 1")[0];
    let written_ms = original.now_ms() + 1000;
    let mut team = restore(&back_up(&original), written_ms + 1000, None);
    team.fixture
        .fresh(|cid| post(cid, BEN, 1, "has the number of the lost one"));
    let mut send = |time_ms: u64, target: u64| {
        let cid = u128::from(time_ms) << 80 | u128::from(target);
        let cid = Bytes::copy_from_slice(&cid.to_be_bytes());
        match team.fixture.one(Command {
            cid,
            ..reply(0, ANN, 1, "yes", target)
        }) {
            outcome::Result::Refusal(refusal) => Err(refusal.code()),
            _ => Ok(()),
        }
    };
    assert_eq!(send(written_ms, kept), Ok(()));
    assert_eq!(send(written_ms, kept + 1), Err(RefusalCode::BadRequest));
    assert_eq!(send(written_ms + 2000, kept + 1), Ok(()));
}

#[test]
fn repeats_later_revocations_and_no_later_grants() {
    let mut original = Team::new();
    let secret = room(&mut original, "secret", true, &[ANN, BEN]);
    let opened = room(&mut original, "opened", false, &[ANN]);
    let deleted = room(&mut original, "deleted", true, &[ANN, ADMIN]);
    original
        .change_own(OWNER, Own::AddPasskey(passkey(1)))
        .unwrap();
    let backup = back_up(&original);

    original
        .change_own(OWNER, Own::AddPasskey(passkey(2)))
        .unwrap();
    original.change_own(ANN, new_app()).unwrap();
    let token_hash = token(ADMIN);
    original
        .send(ADMIN, Body::RevokeSession(RevokeSession { token_hash }))
        .unwrap();
    for body in [
        set_role(ADMIN, Role::Member),
        set_role(ANN, Role::Admin),
        Body::RemoveMember(RemoveMember {
            room: secret,
            user: ANN,
        }),
        Body::AddMember(AddMember {
            room: secret,
            user: ADMIN,
        }),
        Body::ConvertToPrivate(ConvertToPrivate { room: opened }),
        Body::RemoveMember(RemoveMember {
            room: deleted,
            user: ANN,
        }),
        Body::DeleteRoom(DeleteRoom {
            room: deleted,
            name: "deleted".to_owned(),
        }),
    ] {
        original.send(OWNER, body).unwrap();
    }
    original.set_active(BEN, false);

    let mut team = restore(&backup, 1, Some(&back_up(&original)));
    let members = |room| format!("SELECT user FROM members WHERE room = {room}");
    for (query, expected) in [
        ("SELECT role FROM accounts", &[1, 4, 4, 4][..]),
        ("SELECT id FROM accounts WHERE deactivated_slot > 0", &[BEN]),
        (
            "SELECT DISTINCT user FROM sessions ORDER BY user",
            &[OWNER, ANN],
        ),
        // Her password alone would bypass the second factor that she has added.
        ("SELECT id FROM accounts WHERE password = ''", &[ANN]),
        (&members(secret), &[OWNER, BEN]),
        (&members(deleted), &[OWNER, ADMIN]),
        (
            "SELECT id FROM rooms WHERE kind = 2",
            &[secret, opened, deleted],
        ),
    ] {
        assert_eq!(numbers(&team, query), expected, "{query}");
    }
    assert_eq!(team.factors(OWNER).passkeys.len(), 1);
    team.send(
        OWNER,
        Body::AddMember(AddMember {
            room: secret,
            user: ANN,
        }),
    )
    .unwrap();
    team.reader().check().unwrap();
}
