//! The invariants `key-once`, `as-due`, `unread` and `erased`.

use std::collections::BTreeSet;

use machine::limits::{EXPIRED_FILES_MAX, EXPIRED_MESSAGES_MAX, UNREAD_MAX};
use machine::{Reader, RoomId};
use proto::v1::command::Body;
use proto::v1::{
    Command, Effect, JoinedRoom, Outline, OutlineRequest, RoomEvent, TransferRequest, effect,
    room_event, transfer_request, transfer_response,
};

use crate::team::{Message, Purpose, Team};
use crate::violation::{Checked, require};

pub(super) fn room_events(effects: &[Effect]) -> impl Iterator<Item = &RoomEvent> {
    effects.iter().filter_map(|one| match &one.kind {
        Some(effect::Kind::Room(event)) => Some(event),
        _ => None,
    })
}

fn kept(team: &Team) -> impl Iterator<Item = &Message> {
    let messages = team.messages.iter();
    messages.filter(|one| !team.deleted.contains(&(one.room, one.seq)))
}

/// `team`: as it was before these effects.
pub(crate) fn check_keys(team: &Team, effects: &[Effect]) -> Checked {
    let mut new = BTreeSet::new();
    for event in room_events(effects) {
        if let Some(room_event::Kind::Message(message)) = &event.kind
            && message.imported
        {
            let key = (event.room, message.cid.clone());
            let is_new = !team.history.keys.contains_key(&key) && new.insert(key);
            require(is_new, "key-once", || format!("imported again: {event:?}"))?;
        }
    }
    Ok(())
}

/// For an accepted command that is alone in its entry; `team` is as it was before. Returns whether a
/// message has expired.
pub(crate) fn check_expiry(
    team: &Team,
    command: &Command,
    effects: &[Effect],
    now_ms: u64,
) -> Checked<bool> {
    let Some(Body::ExpireMessages(step)) = &command.body else {
        return Ok(false);
    };
    let mut expired = BTreeSet::new();
    for event in room_events(effects) {
        if let Some(room_event::Kind::Deleted(deleted)) = &event.kind {
            expired.extend(deleted.expired.iter().map(|seq| (event.room, *seq)));
        }
    }
    let is_certain = |(room, _): &(u64, u64)| !team.history.uncertain.contains(room);
    expired.retain(is_certain);
    let is_due = |message: &&Message| match step.room {
        0 if team.rooms[&message.room].is_deleted => true,
        0 => {
            !(team.version < 15 && team.is_held(message.room))
                && goes_with_an_account(team, message)
        }
        room => message.room == room && team.is_due(message, now_ms),
    };
    let due: BTreeSet<_> = kept(team)
        .filter(is_due)
        .map(|one| (one.room, one.seq))
        .filter(is_certain)
        .collect();
    let files = team.files.values().filter(|file| file.sent).count();
    let fits_a_step =
        step.room != 0 && due.len() <= EXPIRED_MESSAGES_MAX && files < EXPIRED_FILES_MAX;
    let holds = expired == due || !fits_a_step && expired.is_subset(&due);
    require(holds, "as-due", || {
        format!("{expired:?} have expired, but {due:?} are due")
    })?;
    Ok(!expired.is_empty())
}

fn goes_with_an_account(team: &Team, message: &Message) -> bool {
    let erased = &team.history.erased;
    let is_service = |user: &u64| team.accounts[user].purpose == Purpose::Service;
    let members = &team.rooms[&message.room].members;
    let is_reminder = is_service(&message.author)
        && members.len() == 2
        && members.iter().any(|user| erased.contains_key(user));
    is_reminder
        || erased.get(&message.author) == Some(&true)
            && !(team.version < 15 && team.history.is_account_held(message.author))
}

/// No event reports that a step has marked rooms as deleted, so this finds them in the outline. Holds are
/// checked only if the step `is_alone` in its entry.
pub(crate) fn purged_rooms(team: &Team, reader: &mut Reader, is_alone: bool) -> Checked<Vec<u64>> {
    let kind = Some(transfer_request::Kind::Outline(OutlineRequest::default()));
    let found = reader.transfer(TransferRequest { kind })?;
    let Some(transfer_response::Kind::Outline(outline)) = found.kind else {
        unreachable!("the answer has the kind of its request");
    };
    let mut gone = Vec::new();
    for (&id, room) in &team.rooms {
        let is_listed = outline.rooms.iter().any(|one| one.room == id);
        if is_listed || room.is_deleted || id == RoomId::CLUSTER.0 {
            continue;
        }
        let is_covered = team.is_held(id) && !team.history.uncertain.contains(&id);
        let is_held = team.version < 15
            && is_alone
            && (is_covered || team.history.is_account_held(room.creator));
        let may =
            team.history.purged.contains(&room.creator) && id != RoomId::GENERAL.0 && !is_held;
        require(may, "as-due", || {
            format!("the room {id} was deleted: {room:?}")
        })?;
        gone.push(id);
    }
    Ok(gone)
}

pub(super) fn check_unread(team: &Team, user: u64, room: &JoinedRoom) -> Checked {
    let is_unread = |one: &&Message| {
        one.room == room.room && one.seq > room.read_seq && one.author != user && !one.is_imported
    };
    let count = kept(team)
        .filter(is_unread)
        .take(UNREAD_MAX as usize)
        .count();
    require(
        room.unread as usize == count && room.mentions <= room.unread,
        "unread",
        || format!("user {user} has {count} unread messages in {room:?}"),
    )
}

pub(super) fn check_erased(team: &Team, outline: &Outline) -> Checked {
    let people = outline.people.iter();
    for person in people.filter(|one| team.history.erased.contains_key(&one.user)) {
        let is_blank = person.address.is_empty()
            && person.details.iter().all(|one| *one == Default::default());
        let holds = is_blank && !person.active && person.name.starts_with("Former member ");
        require(holds, "erased", || format!("{person:?} is erased"))?;
    }
    Ok(())
}
