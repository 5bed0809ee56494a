//! Joins and leaves rooms, and adds and removes other members.

use std::collections::BTreeSet;

use proto::limits::PEOPLE_REQUESTED_MAX;
use proto::v1::command::Body;
use proto::v1::{AddMember, JoinRoom, LeaveRoom, RemoveMember};
use serde_json::{Value, json};
use tokio::time::Instant;

use super::{about, changed, managed_room, named_room, submit_as_manager};
use crate::failure::{Failure, NO_CHANNEL};
use crate::ids;
use crate::limits::INVITE_PACED_FOR;
use crate::methods::{Answer, Call};
use crate::scopes::MISSING_SCOPE;
use crate::warnings;
use frames::{BotPermission, RoomSummary};

impl Call {
    pub(crate) async fn join(&self, room: &RoomSummary) -> Result<(), Failure> {
        let body = Body::JoinRoom(JoinRoom { room: room.id.0 });
        self.actor.submit(body).await.map(drop)
    }
}

pub(crate) async fn join(call: &Call) -> Answer {
    let room = call.room().await;
    if room
        .as_ref()
        .is_err_and(|failure| failure.word == NO_CHANNEL)
    {
        // Unlike Slack, we return `channel_not_found` here, and bots may rely on it.
        let permitted = call.actor.require(BotPermission::PublicRooms).await;
        permitted.map_err(|failure| failure.renamed(MISSING_SCOPE, NO_CHANNEL))?;
    }
    let room = room?;
    if room.joined {
        let mut answer = about(call, &room);
        warnings::add(
            &mut answer,
            "already_in_channel",
            "The caller is already a member.",
        );
        return Ok(answer);
    }
    call.join(&room).await?;
    changed(call, room.id.0).await
}

pub(crate) async fn leave(call: &Call) -> Answer {
    let room = named_room(call).await?.id.0;
    match call.actor.submit(Body::LeaveRoom(LeaveRoom { room })).await {
        Err(failure) if failure.word == "not_in_channel" => Ok(json!({"not_in_channel": true})),
        result => result.map(|_| json!({})),
    }
}

pub(crate) async fn invite(call: &Call) -> Answer {
    let room = managed_room(call).await?.id.0;
    let (mut added, mut is_paced, began) = (0, true, Instant::now());
    let (mut rejection, mut errors) = (None, Vec::new());
    for user in invitees(call).await? {
        if call.actor.is_member(user, room).await? {
            continue;
        }
        // Waiting between the commands lets the account's other calls through. The call must not fail
        // half way, so without a turn the remaining commands put the account into debt.
        if added + errors.len() > 0 && is_paced {
            is_paced = began.elapsed() < INVITE_PACED_FOR && call.actor.take_turn().await.is_ok();
        }
        let body = Body::AddMember(AddMember { room, user });
        match call.actor.submit(body).await {
            Ok(_) => added += 1,
            // For example, the user has blocked the caller.
            Err(failure) if failure.word == "restricted_action" => {
                errors.push(json!({"user": ids::user(user), "ok": false, "error": failure.word}));
                rejection = Some(failure);
                if !call.arguments.is_set("force") {
                    break;
                }
            }
            Err(failure) => return Err(failure),
        }
    }
    match rejection {
        Some(failure) if added == 0 || !call.arguments.is_set("force") => {
            Err(failure.with_field("errors", errors.into()))
        }
        Some(_) => {
            let mut answer = changed(call, room).await?;
            answer["errors"] = errors.into();
            Ok(answer)
        }
        None if added == 0 => Err(Failure::new(
            "already_in_channel",
            "the users are already in the channel",
        )),
        None => changed(call, room).await,
    }
}

/// The accounts in `users`. Without `force`, one invalid id rejects them all.
async fn invitees(call: &Call) -> Result<BTreeSet<u64>, Failure> {
    let users = call.arguments.words("users");
    if users.is_empty() {
        return Err(Failure::new("no_user", "specify users"));
    }
    if users.len() > PEOPLE_REQUESTED_MAX {
        let remedy = format!("users: invite at most {PEOPLE_REQUESTED_MAX} in one call");
        return Err(Failure::invalid(remedy));
    }
    let numbers = users.iter().filter_map(|id| ids::number(id, "U")).collect();
    let people = call.actor.people(numbers, false).await?;
    let (mut valid, mut invalid) = (BTreeSet::new(), Vec::new());
    for id in &users {
        let number = ids::number(id, "U");
        match people
            .iter()
            .find(|one| one.active && Some(one.id.0) == number)
        {
            None => invalid.push((id, "user_not_found")),
            Some(person) if person.id == call.actor.id => invalid.push((id, "cant_invite_self")),
            Some(person) => valid.extend([person.id.0]),
        }
    }
    match invalid.first() {
        Some(&(_, word)) if valid.is_empty() || !call.arguments.is_set("force") => {
            let errors: Value = invalid
                .iter()
                .map(|(user, error)| json!({"user": user, "ok": false, "error": error}))
                .collect();
            let remedy = "users must be the ids of other active users; a bot needs the permission \
                \"See and message everyone\" for users who share no room with it";
            Err(Failure::new(word, remedy).with_field("errors", errors))
        }
        _ => Ok(valid),
    }
}

pub(crate) async fn kick(call: &Call) -> Answer {
    let room = managed_room(call).await?.id.0;
    let user = ids::number(&call.arguments.required("user")?, "U");
    let user = user.ok_or_else(|| Failure::new("user_not_found", "user must be an id"))?;
    if user == call.actor.id.0 {
        return Err(Failure::new(
            "cant_kick_self",
            "call conversations.leave instead",
        ));
    }
    match submit_as_manager(call, Body::RemoveMember(RemoveMember { room, user })).await {
        Err(failure) if failure.word == NO_CHANNEL => Err(Failure::new(
            "not_in_channel",
            "the user is not in the channel",
        )),
        result => result.map(|()| json!({})),
    }
}
