//! The invariant `manageable`: someone can rename each active room, and give it a manager if it has a member who
//! could be one. The check sends these commands, so it runs only at the end of a life.

use bytes::Bytes;
use machine::limits::BATCH_VERSION_PREVIOUS;
use paxos::entry::EntryKind;
use prost::Message as _;
use proto::v1::command::Body;
use proto::v1::outcome::Result as Answer;
use proto::v1::{Batch, Command, RefusalCode, RenameRoom, RoomKind, SetManager};

use crate::replica::Replica;
use crate::team::{Account, Team};
use crate::violation::{Checked, require};

pub(crate) fn check(team: &Team, replica: &mut Replica) -> Checked {
    let people: Vec<u64> = team
        .accounts
        .keys()
        .copied()
        .filter(|user| team.is(*user, Account::is_insider))
        .collect();
    // An import can fill a cluster that has no owner yet.
    if team.version < 15 || !people.iter().any(|user| team.is(*user, Account::is_owner)) {
        return Ok(());
    }
    for (&room, known) in &team.rooms {
        if known.is_deleted || known.kind == RoomKind::Direct {
            continue;
        }
        let name = format!("managed-{room}");
        let mut bodies = vec![Body::RenameRoom(RenameRoom { room, name })];
        let member = people.iter().find(|user| known.members.contains(user));
        bodies.extend(member.map(|&user| {
            Body::SetManager(SetManager {
                room,
                user,
                manager: true,
            })
        }));
        for body in bodies {
            require(anyone_may(replica, &people, &body)?, "manageable", || {
                format!("no one may send {body:?}")
            })?;
        }
    }
    Ok(())
}

/// An archived room counts as managed.
fn anyone_may(replica: &mut Replica, people: &[u64], body: &Body) -> Checked<bool> {
    for &author in people {
        let command = Command {
            cid: (u128::MAX - u128::from(replica.applied().slot.0))
                .to_be_bytes()
                .to_vec()
                .into(),
            author,
            body: Some(body.clone()),
            ..Command::default()
        };
        // This version leaves the rules as they are.
        let batch = Batch {
            version: BATCH_VERSION_PREVIOUS,
            commands: vec![command],
            ..Batch::default()
        };
        let applied = replica.append(EntryKind::Batch, 0, Bytes::from(batch.encode_to_vec()))?;
        match &applied.outcomes[0].result {
            Some(Answer::Refusal(refusal)) if refusal.code() != RefusalCode::RoomArchived => {}
            _ => return Ok(true),
        }
    }
    Ok(false)
}
