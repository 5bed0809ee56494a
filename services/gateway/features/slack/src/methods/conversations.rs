//! `conversations.*`: rooms, their members and their history.

pub(super) mod management;
pub(super) mod membership;

use std::collections::BTreeSet;

use proto::limits::BOT_PAGE_MAX;
use proto::v1::read_messages_request::Which;
use proto::v1::{ListMembersRequest, ReadMessagesRequest, ReadMessagesResponse, command};
use serde_json::{Value, json};

use super::{Answer, Call, next_cursor};
use crate::failure::{Failure, NO_CHANNEL};
use crate::ids;
use crate::ids::{Channel, Ts};
use crate::limits::MESSAGE_PAGE_DEFAULT;
use crate::objects;
use frames::{BotPermission, RoomKind, RoomSummary};

pub(super) async fn list(call: &Call) -> Answer {
    listed(call, call.actor.rooms().await?)
}

pub(super) async fn own(call: &Call) -> Answer {
    let user = call.arguments.text("user");
    if !user.is_empty() && user != ids::user(call.actor.id.0) {
        return Err(Failure::new(
            "restricted_action",
            "omit user: you can list only your own rooms",
        ));
    }
    let mut rooms = call.actor.rooms().await?;
    rooms.retain(|room| room.joined);
    listed(call, rooms)
}

fn listed(call: &Call, mut rooms: Vec<RoomSummary>) -> Answer {
    let kind = |name: &String| match name.as_str() {
        "public_channel" => Ok("channel"),
        "private_channel" => Ok("group"),
        "im" => Ok("im"),
        "mpim" => Ok("mpim"),
        _ => Err(Failure::new(
            "invalid_types",
            "valid types are public_channel, private_channel, im and mpim",
        )),
    };
    let mut kinds: Vec<&str> = call
        .arguments
        .words("types")
        .iter()
        .map(kind)
        .collect::<Result<_, _>>()?;
    if kinds.is_empty() {
        kinds.push("channel");
    }
    let hides_archived = call.arguments.is_set("exclude_archived");
    rooms.retain(|room| {
        kinds.contains(&Channel::of(room).kind) && !(hides_archived && room.about.archived)
    });
    call.page(
        "channels",
        rooms,
        |room| room.id.0,
        |room| objects::channel(room, call.actor.id),
    )
}

pub(super) async fn info(call: &Call) -> Answer {
    Ok(about(call, &call.room().await?))
}

fn about(call: &Call, room: &RoomSummary) -> Value {
    json!({"channel": objects::channel(room, call.actor.id)})
}

pub(super) async fn open(call: &Call) -> Answer {
    let users = call.arguments.words("users");
    if users.is_empty() && call.arguments.has("channel") {
        return info(call).await;
    }
    if users.is_empty() {
        return Err(Failure::new(
            "users_list_not_supplied",
            "specify users or channel",
        ));
    }
    let people: Option<Vec<u64>> = users.iter().map(|user| ids::number(user, "U")).collect();
    let people = people.ok_or_else(|| Failure::new("user_not_found", "users must be ids"))?;
    if call.arguments.is_set("prevent_creation") {
        return existing_direct_room(call, people).await;
    }
    let room = call.actor.direct_room(people).await;
    Ok(about(
        call,
        &room.map_err(|failure| failure.renamed(NO_CHANNEL, "user_not_found"))?,
    ))
}

async fn existing_direct_room(call: &Call, people: Vec<u64>) -> Answer {
    let wanted: BTreeSet<u64> = people.into_iter().chain([call.actor.id.0]).collect();
    let rooms = call.actor.rooms().await?;
    let room = rooms.iter().find(|room| {
        let members: BTreeSet<u64> = room.about.people.iter().map(|user| user.0).collect();
        room.about.kind == RoomKind::Direct && members == wanted
    });
    let remedy = "these users have no conversation yet: omit prevent_creation to start one";
    room.map(|room| about(call, room))
        .ok_or_else(|| Failure::new(NO_CHANNEL, remedy))
}

/// Reads the room again after a change.
async fn changed(call: &Call, room: u64) -> Answer {
    Ok(about(call, &call.actor.room(&ids::room(room)).await?))
}

/// The room of the argument `channel`, unless it is a direct room.
async fn named_room(call: &Call) -> Result<RoomSummary, Failure> {
    let room = call.room().await?;
    if room.about.kind == RoomKind::Direct {
        let remedy = "a direct message cannot be changed: use a channel";
        return Err(Failure::new(
            "method_not_supported_for_channel_type",
            remedy,
        ));
    }
    Ok(room)
}

/// As [`named_room`], for a caller who is a member and may manage rooms.
async fn managed_room(call: &Call) -> Result<RoomSummary, Failure> {
    call.actor.require(BotPermission::ManageRooms).await?;
    let room = named_room(call).await?;
    match room.joined {
        true => Ok(room),
        false => Err(Failure::new("not_in_channel", "join the channel first")),
    }
}

/// Submits a command that is reserved for the room's managers and for moderators.
async fn submit_as_manager(call: &Call, body: command::Body) -> Result<(), Failure> {
    match call.actor.submit(body).await {
        Err(failure) if failure.word == "restricted_action" && call.actor.is_bot => {
            let remedy = "a bot can do this only in channels that it created: ask a moderator";
            Err(Failure::new(failure.word, remedy))
        }
        result => result.map(drop),
    }
}

pub(super) async fn members(call: &Call) -> Answer {
    let request = ListMembersRequest {
        user: call.actor.id.0,
        room: call.room().await?.id.0,
        ..Default::default()
    };
    let members = call.actor.query(request).await?.members;
    call.page(
        "members",
        members,
        |one| one.user,
        |one| ids::user(one.user).into(),
    )
}

pub(super) async fn history(call: &Call) -> Answer {
    let mut request = request(call, Which::InRoom(true), MESSAGE_PAGE_DEFAULT).await?;
    // Slack pages forward from `oldest` if it is the only bound, but each page is still newest first.
    request.oldest_first = request.oldest.is_some() && request.latest.is_none();
    let mut found = call.actor.query(request).await?;
    if request.oldest_first {
        found.messages.reverse();
    }
    Ok(messages(call, &found))
}

pub(super) async fn replies(call: &Call) -> Answer {
    let ts = call.arguments.ts("ts", "thread_not_found")?;
    let ts = ts.ok_or_else(|| Failure::invalid("missing required field: ts"))?;
    // Slack's default is 1,000, so many bots never ask for a second page.
    let mut request = request(call, Which::Thread(ts.key()), BOT_PAGE_MAX).await?;
    // Bots fetch one reply with its `ts` as a bound and `limit=1`, so the root must not fill the page.
    if request.cursor == 0 && request.oldest.or(request.latest).is_some() {
        request.limit = request.limit.max(2);
    }
    // Only the first page is sure to have a message.
    let mut found = match request.cursor {
        0 => call.actor.read(request).await,
        _ => call.actor.query(request).await.map_err(Failure::from),
    };
    // For the `ts` of a reply, Slack returns only that reply. Bots fetch a reaction's message this way.
    let is_of_reply = |page: &ReadMessagesResponse| {
        page.messages.first().map(objects::ts) != Some(ts.to_string())
    };
    if request.cursor == 0 && found.as_ref().is_ok_and(is_of_reply) {
        found = call
            .actor
            .read(call.actor.reading(request.room, Which::One(ts.key())))
            .await;
    }
    let found = found.map_err(|failure| failure.renamed("message_not_found", "thread_not_found"));
    Ok(messages(call, &found?))
}

async fn request(
    call: &Call,
    which: Which,
    default_limit: usize,
) -> Result<ReadMessagesRequest, Failure> {
    let arguments = &call.arguments;
    Ok(ReadMessagesRequest {
        oldest: arguments
            .ts("oldest", "invalid_ts_oldest")?
            .and_then(Ts::bound),
        latest: match arguments.text("latest").as_str() {
            // Slack documents this as the default value, so some clients send it.
            "now" => None,
            _ => arguments
                .ts("latest", "invalid_ts_latest")?
                .and_then(Ts::bound),
        },
        inclusive: arguments.is_set("inclusive"),
        cursor: arguments.cursor()?,
        limit: arguments.limit(default_limit, BOT_PAGE_MAX)? as u32,
        ..call.actor.reading(call.room().await?.id.0, which)
    })
}

fn messages(call: &Call, found: &ReadMessagesResponse) -> Value {
    let messages = found
        .messages
        .iter()
        .map(|one| objects::message(one, &call.addresses));
    json!({
        "messages": messages.collect::<Value>(),
        "has_more": found.next > 0,
        "response_metadata": next_cursor(found.next),
    })
}
